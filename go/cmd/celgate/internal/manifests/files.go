package manifests

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// HasExtension reports whether kubectl reads a file that it finds in a directory.
func HasExtension(file string) bool {
	return slices.Contains([]string{".json", ".yaml", ".yml"}, strings.ToLower(filepath.Ext(file)))
}

// Source is a file that can be read more than once.
type Source struct {
	Name string
	// Named is true if the user named the file itself, rather than its directory. A named file must contain objects.
	Named bool
	// IsPipe is true if the name is not that of a file in which the text can be found again.
	IsPipe bool
	Reader
	open func() (io.ReadCloser, error)
	// skipped is set once the file was read, and had no objects.
	skipped *bool
}

// Find returns the files that paths name, in order. Directories are read recursively. "-" is stdin.
func Find(paths []string, stdin io.Reader) ([]Source, error) { return Texts(nil).Find(paths, stdin) }

// Find is like the function Find, but prefers the texts to files of their names.
func (t Texts) Find(paths []string, stdin io.Reader) ([]Source, error) {
	var sources []Source
	for _, path := range paths {
		if text, ok := t[path]; ok {
			sources = append(sources, Source{Name: path, Named: true, skipped: new(false), open: func() (io.ReadCloser, error) {
				return io.NopCloser(bytes.NewReader(text)), nil
			}})
			continue
		}
		if path == "-" {
			source, err := spool(path, stdin)
			if err != nil {
				return nil, err
			}
			sources = append(sources, source)
			continue
		}
		info, err := os.Stat(path)
		if err != nil {
			return nil, pathError(err)
		}
		if !info.IsDir() {
			source, err := namedSource(path, info)
			if err != nil {
				return nil, err
			}
			sources = append(sources, source)
			continue
		}
		found := len(sources)
		// The trailing separator makes WalkDir follow a symlink to a directory.
		err = filepath.WalkDir(path+string(filepath.Separator), func(file string, entry fs.DirEntry, err error) error {
			if err != nil {
				return pathError(err)
			}
			if !entry.IsDir() && HasExtension(file) {
				sources = append(sources, File(file))
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
		if len(sources) == found {
			return nil, fmt.Errorf("%s has no files that end in .yaml, .yml or .json", path)
		}
	}
	return sources, nil
}

func pathError(err error) error {
	if pathErr := (*fs.PathError)(nil); errors.As(err, &pathErr) {
		return fmt.Errorf("%s: %w", pathErr.Path, pathErr.Err)
	}
	return err
}

// File returns the source for a file that was found in a directory.
func File(path string) Source {
	return Source{Name: path, skipped: new(false), open: func() (io.ReadCloser, error) {
		file, err := os.Open(path)
		if err != nil {
			return nil, pathError(err)
		}
		return file, nil
	}}
}

// namedSource returns the source for a file, or for a pipe such as the shell's <(command).
func namedSource(path string, info fs.FileInfo) (Source, error) {
	if info.Mode().IsRegular() {
		source := File(path)
		source.Named = true
		return source, nil
	}
	pipe, err := os.Open(path)
	if err != nil {
		return Source{}, pathError(err)
	}
	defer pipe.Close()
	return spool(path, pipe)
}

// spool copies a pipe to an unlinked temporary file, which no other process can open, because the input is read twice
// and may not fit in memory.
func spool(name string, pipe io.Reader) (Source, error) {
	file, err := os.CreateTemp("", "celgate-")
	if err != nil {
		return Source{}, err
	}
	if err := os.Remove(file.Name()); err != nil {
		return Source{}, err
	}
	size, err := io.Copy(file, pipe)
	if err != nil {
		return Source{}, fmt.Errorf("%s: %w", name, pathError(err))
	}
	return Source{Name: name, Named: true, IsPipe: true, skipped: new(false), open: func() (io.ReadCloser, error) {
		return io.NopCloser(io.NewSectionReader(file, 0, size)), nil
	}}, nil
}

// Text returns a file's text in UTF-8, with lines that end with \n.
func (s Source) Text() ([]byte, error) {
	stream, err := s.open()
	if err != nil {
		return nil, err
	}
	defer stream.Close()
	text, err := io.ReadAll(stream)
	if err == nil {
		text, err = Normalize(text)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", s.Name, pathError(err))
	}
	return text, nil
}

// Documents returns the objects of a file, or only those of some kinds. A file that was found in a directory is skipped if
// all its documents are for other programs. If one of them is an object, the others are errors, as they are for kubectl.
func (s Source) Documents(kinds []string) iter.Seq2[*Document, error] {
	return func(yield func(*Document, error) bool) {
		stream, err := s.open()
		if err != nil {
			yield(nil, err)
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
			if foreign, hasManifests = nil, true; !yield(document, err) {
				return
			}
		}
		if kinds == nil {
			*s.skipped = !hasManifests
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
		results, done := make(chan result, readAhead), make(chan struct{})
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

// Skipped returns the names of the files that were read and had no objects.
func Skipped(sources []Source) (names []string) {
	for _, source := range sources {
		if *source.skipped {
			names = append(names, source.Name)
		}
	}
	return names
}
