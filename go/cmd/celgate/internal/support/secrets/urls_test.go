package secrets

import "testing"

func TestURLsKeepTheHostAndPath(t *testing.T) {
	for address, want := range map[string]string{
		"https://user:p@ss@a.test/x":   "https://a.test/x",
		"https://user:p/s#s@a.test/x":  "https://a.test/x",
		"https://a.test:443?@b.test/x": "https://a.test:443?@b.test/x",
		"https://a.test//shop@1/x":     "https://a.test//shop@1/x",
	} {
		if got := StripFromURLs(address); got != want {
			t.Errorf("%s becomes %s, want %s", address, got, want)
		}
	}
}

func TestHidingInURLsIsVisibleAndRepeatable(t *testing.T) {
	for address, want := range map[string]string{
		"postgres://user:sample@a.test/x":   "postgres://(not shown)@a.test/x",
		"https://sample@a.test/x":           "https://(not shown)@a.test/x",
		"https://a.test/x?token=sample&b":   "https://a.test/x?token=(not shown)&b",
		"https://(not shown):sample@a.test": "https://(not shown)@a.test",
		"ssh://git@a.test/x":                "ssh://git@a.test/x",
	} {
		if got := HideInURLs(address); got != want || HideInURLs(got) != want {
			t.Errorf("%s becomes %s, want %s", address, got, want)
		}
	}
}
