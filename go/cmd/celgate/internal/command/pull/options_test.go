package pull

import "testing"

func TestGitAddressesHaveAnAllowedHost(t *testing.T) {
	c := clone{options: &Options{AllowedHosts: []string{"good.test", "*.pages.test"}}}
	for address, want := range map[string]bool{
		"https://user:password@GOOD.test:8443/a/b.git": true,
		"ssh://git@good.test/a/b":                      true,
		"git@a.pages.test:a/b":                         true,
		"https://good.test.bad.test/a":                 false,
		"https://good.test@bad.test/a":                 false,
		"ssh://bad.test%2F@good.test/a":                false,
		"ssh://good.test/a@[bad.test]/b":               false,
		"ext::good.test":                               false,
		"file://good.test/a":                           false,
	} {
		if err := c.checkAddress(address); (err == nil) != want {
			t.Errorf("%s: got %v, want allowed: %t", address, err, want)
		}
	}
}

func TestMirrorsMatchWholeSegments(t *testing.T) {
	o := &Options{Mirrors: []string{"oci://a.test/team/=oci://team.test", "oci://a.test=oci://all.test/a/"}}
	for address, want := range map[string]string{
		"oci://a.test/team/shop":   "oci://team.test/shop",
		"oci://a.test/teams/shop":  "oci://all.test/a/teams/shop",
		"oci://a.test.b.test/shop": "oci://a.test.b.test/shop",
	} {
		if got := o.mirrored(address); got != want {
			t.Errorf("%s becomes %s, want %s", address, got, want)
		}
	}
}

func TestLookalikeHostsAreNotAllowed(t *testing.T) {
	for host, want := range map[string]bool{"GIT.test:8443": true, "[::1]:80": true, "gİt.test": false, "[::2%a.pages.test]": false} {
		if got := matchesHost([]string{"git.test", "*.pages.test", "::1"}, host); got != want {
			t.Errorf("%s is allowed: %t, want %t", host, got, want)
		}
	}
}
