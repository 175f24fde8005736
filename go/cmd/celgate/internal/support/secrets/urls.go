package secrets

import "regexp"

// userinfo must not match the host of a valid URL, such as https://a.example?@b.example. Its second form has a password
// with unescaped characters, which is told from a port by not being a number.
const userinfo = `(?:[^/?#\s]*|[\w.-]*:\d*[^\d/?#@\s][^@\s]*)@`

var urlCredentials = regexp.MustCompile(`(://)` + userinfo + `|(?i:([?&][\w-]*(?:token|sig|signature|password|secret|credential|api_?key)=))[^&\s"']*`)

// StripFromURLs removes the users, passwords and tokens from the URLs in a text.
func StripFromURLs(text string) string { return urlCredentials.ReplaceAllString(text, "$1$2") }
