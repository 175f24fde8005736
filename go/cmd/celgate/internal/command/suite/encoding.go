package suite

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
)

// editText applies edit to the text of a file, and preserves the file's encoding and byte-order mark.
func editText(file []byte, edit func(text string) (string, error)) ([]byte, error) {
	codec := encodingOf(file)
	decoded, err := codec.NewDecoder().Bytes(file)
	if err != nil {
		return nil, fmt.Errorf("decoding the file: %w", err)
	}
	if encoded, err := codec.NewEncoder().Bytes(decoded); err != nil || !bytes.Equal(encoded, file) {
		return nil, errors.New("the file is not valid UTF-16")
	}
	text, hasMark := strings.CutPrefix(string(decoded), "\ufeff")
	text, err = edit(text)
	if err != nil {
		return nil, err
	}
	if hasMark {
		text = "\ufeff" + text
	}
	return codec.NewEncoder().Bytes([]byte(text))
}

// encodingOf detects the same encodings as package manifests.
func encodingOf(file []byte) encoding.Encoding {
	switch {
	case len(file) < 2:
	case file[0] == 0, file[0] == 0xfe && file[1] == 0xff:
		return unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)
	case file[1] == 0, file[0] == 0xff && file[1] == 0xfe:
		return unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)
	}
	return encoding.Nop
}

var lineEnding = regexp.MustCompile(`\r\n|[\r\n]`)

// newlineOf returns the line ending for lines that are added to a text.
func newlineOf(text string) string { return cmp.Or(lineEnding.FindString(text), "\n") }
