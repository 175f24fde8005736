package manifests

import (
	"errors"
	"fmt"
	"iter"
	"path/filepath"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
)

// HasExtension reports whether kubectl reads a file that it finds in a directory.
func HasExtension(file string) bool {
	return slices.Contains([]string{".json", ".yaml", ".yml"}, strings.ToLower(filepath.Ext(file)))
}

// Source is a file with manifests.
type Source struct {
	Files *files.FS
	Name  string
	// Named is true if the user named the file itself, rather than its directory. A named file must contain objects.
	Named bool
	Reader
	// Skipped, which may be nil, is called once the file was read and had no objects. encrypted is true if SOPS hides them.
	Skipped func(encrypted bool)
}

// ReadText returns a file's text in UTF-8, with lines that end with \n.
func ReadText(fsys *files.FS, name string) ([]byte, error) {
	content, err := fsys.ReadFile(name)
	if err != nil {
		return nil, err
	}
	text, err := Normalize(content)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return text, nil
}

// Documents returns the objects of a file, or only those of some kinds. Each error is an *Error. A file that was found in
// a directory is skipped if all its documents are for other programs. If one of them is an object, the others are errors,
// as they are for kubectl.
func (s Source) Documents(kinds []string) iter.Seq2[*Document, error] {
	return func(yield func(*Document, error) bool) {
		stream, err := s.Files.Open(s.Name)
		if err != nil {
			yield(nil, &Error{Place{File: s.Name}, errors.Unwrap(err)})
			return
		}
		defer stream.Close()
		var foreign []error
		hasManifests := false
		for document, err := range s.Read(s.Name, stream, kinds) {
			if !s.Named && !hasManifests && isForeign(err) {
				foreign = append(foreign, err)
				continue
			}
			for _, err := range foreign {
				if !yield(nil, err) {
					return
				}
			}
			foreign = nil
			hasManifests = true
			if !yield(document, err) {
				return
			}
		}
		if kinds == nil && !hasManifests && s.Skipped != nil {
			s.Skipped(errors.Is(errors.Join(foreign...), errEncrypted))
		}
	}
}

// HasObjects reports whether a file has a document that is meant to be an object.
func (s Source) HasObjects() bool {
	for range s.Documents(nil) {
		return true
	}
	return false
}

// readAhead is how many documents are parsed before they are needed.
const readAhead = 8

// All returns the objects of all sources. It parses the next ones while the caller works.
func All(sources []Source) iter.Seq2[*Document, error] {
	type result struct {
		document *Document
		err      error
	}
	return func(yield func(*Document, error) bool) {
		results := make(chan result, readAhead)
		done := make(chan struct{})
		defer close(done)
		go func() {
			defer close(results)
			for _, source := range sources {
				for document, err := range source.Documents(nil) {
					select {
					case results <- result{document, err}:
					case <-done:
						return
					}
				}
			}
		}()
		for r := range results {
			if !yield(r.document, r.err) {
				return
			}
		}
	}
}

// Collect returns the objects of all sources, or the first error.
func Collect(sources []Source) (documents []*Document, err error) {
	for document, err := range All(sources) {
		if err != nil {
			return nil, err
		}
		documents = append(documents, document)
	}
	return documents, nil
}
