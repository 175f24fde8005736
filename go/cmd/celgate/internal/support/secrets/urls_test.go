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
