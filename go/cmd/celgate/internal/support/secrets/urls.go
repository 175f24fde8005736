package secrets

import (
	"regexp"
	"strings"
)

// userinfo must not match the host of a valid URL, such as https://a.example?@b.example. Its second form has a password
// with unescaped characters, which is told from a port by not being a number.
const userinfo = `(?:[^/?#\s]*|[\w.-]*:\d*[^\d/?#@\s][^@\s]*)@`

var urlCredentials = regexp.MustCompile(`(://)` + userinfo + `|(?i:([?&][\w-]*(?:token|sig|signature|password|secret|credential|api_?key)=))[^&\s"']*`)

// StripFromURLs removes the users, passwords and tokens from the URLs in a text.
func StripFromURLs(text string) string { return urlCredentials.ReplaceAllString(text, "$1$2") }

// HideInURLs is like StripFromURLs, but shows where something is hidden. It keeps the user of ssh://git@host.
func HideInURLs(text string) string {
	if !strings.Contains(text, "://") {
		return text
	}
	// The space in Hidden would end a URL whose user is hidden already, before its password.
	const unbroken = "(not\x00shown)"
	text = strings.ReplaceAll(text, Hidden, unbroken)
	text = urlCredentials.ReplaceAllStringFunc(text, func(found string) string {
		switch {
		case found == "://git@":
			return found
		case strings.HasPrefix(found, "://"):
			return "://" + Hidden + "@"
		}
		name, _, _ := strings.Cut(found, "=")
		return name + "=" + Hidden
	})
	return strings.ReplaceAll(text, unbroken, Hidden)
}
