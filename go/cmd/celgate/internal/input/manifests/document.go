// Package manifests reads Kubernetes objects from files, directories and pipes, as kubectl does, and tracks the position of each.
package manifests

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/cli-runtime/pkg/resource"
)

// Place is a line of a file. Stdin is the file "-". Objects that are not in a file have the line 0.
type Place struct {
	File string `json:"file"`
	Line int    `json:"line"`
}

func (p Place) String() string {
	if p.Line == 0 {
		return p.File
	}
	return fmt.Sprintf("%s:%d", p.File, p.Line)
}

// Document is an object in a file.
type Document struct {
	Place
	Object *unstructured.Unstructured
	// BuiltFrom is the directory of the kustomization or chart that has produced the object, or "".
	BuiltFrom string
	// Rendered is true if the file is a template, in which the lines of fields are unknown.
	Rendered bool
	// Substituted is true if variables were replaced. Unresolved are those without a value, which are still in the object.
	Substituted bool
	Unresolved  []string
	Derived     *Derived
	// Unset are the variables that Flux has replaced with an empty text.
	Unset []string
	// Secrets are values of Secrets that a template may have copied into the object.
	Secrets []string
}

// Derived has the fields that a template has computed from unresolved variables, which they no longer show.
type Derived struct {
	// Fields are paths without the indexes of lists.
	Fields    [][]string
	Variables []string
}

// AddMetadata sets labels and annotations, as deployers do to mark their objects.
func (d *Document) AddMetadata(newLabels, newAnnotations map[string]string) {
	if len(newLabels) > 0 {
		d.Object.SetLabels(labels.Merge(d.Object.GetLabels(), newLabels))
	}
	if len(newAnnotations) > 0 {
		d.Object.SetAnnotations(labels.Merge(d.Object.GetAnnotations(), newAnnotations))
	}
}

// Error reports an unreadable document. The other documents of its file can still be read.
type Error struct {
	Place
	Err error
}

func (e *Error) Error() string { return fmt.Sprintf("%s: %s", e.Place, e.Err) }

func (e *Error) Unwrap() error { return e.Err }

// Reader has the options for reading a stream.
type Reader struct {
	Variables Variables
	// Template, which may be nil, returns the file for the path in a line "# Source:" of Helm's output. The documents
	// from that line on are then placed in this file.
	Template func(path string) string
}

// Read is Reader.Read without options.
func Read(file string, stream io.Reader, kinds []string) iter.Seq2[*Document, error] {
	return Reader{}.Read(file, stream, kinds)
}

var helmSource = regexp.MustCompile(`\A\s*# Source: (\S[^\n]*)`)

// Read returns the objects of a stream, holding one document in memory at a time. If kinds is not nil, it returns only
// objects of these kinds, and may omit errors.
func (r Reader) Read(file string, stream io.Reader, kinds []string) iter.Seq2[*Document, error] {
	return func(yield func(*Document, error) bool) {
		aliases := &AliasLimit{}
		template := ""
		for chunk, err := range chunksOf(stream) {
			var unresolved []string
			if err == nil {
				chunk.Text, unresolved, err = r.Variables.substitute(chunk.Text)
			}
			place := Place{file, chunk.Line}
			if err != nil {
				yield(nil, &Error{place, err})
				return
			}
			if path := chunk.Template(); path != "" && r.Template != nil {
				template = r.Template(path)
			}
			if kinds != nil && !mayHave(chunk.Text, kinds) {
				continue
			}
			for document, err := range parse(place, chunk.Text, aliases) {
				if unreadable, ok := errors.AsType[*Error](err); ok && template != "" {
					unreadable.Place = Place{template, 1}
				} else if err == nil {
					document.Substituted = r.Variables != nil
					document.Unresolved = unresolved
					document.Rendered = template != ""
					if document.Rendered {
						document.Place = Place{template, 1} // Helm does not tell which line has produced what
					}
				}
				if (err != nil || kinds == nil || slices.Contains(kinds, document.Object.GetKind())) && !yield(document, err) {
					return
				}
			}
		}
	}
}

// mayHave reports whether text may contain an object of one of the kinds, which avoids parsing most documents. Only
// escapes and tags can spell a kind differently.
func mayHave(text []byte, kinds []string) bool {
	return bytes.ContainsAny(text, `\!`) || slices.ContainsFunc(kinds, func(kind string) bool { return bytes.Contains(text, []byte(kind)) })
}

// parse returns the objects of the text between two separators: JSON values, or one YAML document.
func parse(place Place, chunk []byte, aliases *AliasLimit) iter.Seq2[*Document, error] {
	return func(yield func(*Document, error) bool) {
		if trimmed := bytes.TrimLeft(chunk, " \t\n"); len(trimmed) > 0 && trimmed[0] == '{' {
			decoder := json.NewDecoder(bytes.NewReader(chunk))
			for count := 0; ; count++ {
				start := decoder.InputOffset()
				var value json.RawMessage
				err := decoder.Decode(&value)
				if errors.Is(err, io.EOF) {
					return
				}
				at := place
				start += int64(len(chunk[start:]) - len(bytes.TrimLeft(chunk[start:], " \t\n")))
				at.Line += bytes.Count(chunk[:start], []byte("\n"))
				if err != nil && count == 0 {
					break // a YAML document may begin with a brace, too
				}
				if err != nil {
					if !textResemblesObject(chunk) {
						err = foreignError{err}
					}
					yield(nil, &Error{at, err})
					return
				}
				if !yieldObjects(yield, at, value, value) {
					return
				}
			}
		}
		if err := checkLarge(chunk); err != nil {
			yield(nil, &Error{place, err})
			return
		}
		value, wrong := toJSON(place, chunk, aliases)
		if wrong != nil {
			yield(nil, wrong)
			return
		}
		start := startOf(chunk)
		place.Line += bytes.Count(chunk[:start], []byte("\n"))
		yieldObjects(yield, place, value, chunk[start:])
	}
}

// The YAML parser takes some 500 bytes for each value. It gets a document above largeDocument bytes only if that may be an
// object, and has at most maxValues values.
const (
	largeDocument = 1 << 20
	maxValues     = 3_000_000
)

func checkLarge(chunk []byte) error {
	if len(chunk) < largeDocument {
		return nil
	}
	content := bytes.TrimSpace(chunk[startOf(chunk):])
	switch {
	case len(content) == 0 || content[0] == '#':
		return nil
	case content[0] == '[' || bytes.HasPrefix(content, []byte("- ")) || bytes.HasPrefix(content, []byte("-\n")):
		return errNotMapping
	case !bytes.Contains(content, []byte("apiVersion")) && !topLevelField.Match(content) && !textResemblesObject(content[:min(len(content), 256)]):
		return foreignError{errors.New("not a Kubernetes object: apiVersion is not set")}
	case bytes.Count(content, []byte("\n"))+bytes.Count(content, []byte(",")) > maxValues:
		return fmt.Errorf("the document has more than %d lines and commas, which is the limit. Split it, or exclude it", maxValues)
	}
	return nil
}

var topLevelField = regexp.MustCompile(`\n(kind|metadata):`)

// startOf returns the offset of the first line that is neither blank nor a comment.
func startOf(chunk []byte) int {
	start := 0
	for line := range bytes.Lines(chunk) {
		if trimmed := bytes.TrimSpace(line); len(trimmed) > 0 && trimmed[0] != '#' {
			return start
		}
		start += len(line)
	}
	return 0
}

// yieldObjects yields the object of a JSON value, or those of a list. Source is the document's text. It returns false
// if yield does.
func yieldObjects(yield func(*Document, error) bool, place Place, value, source []byte) bool {
	if bytes.Equal(bytes.TrimSpace(value), []byte("null")) {
		return true
	}
	if err := identify(value); err != nil {
		return yield(nil, &Error{place, err})
	}
	// This is how kubectl decodes objects, checks their metadata, and flattens lists.
	builder := resource.NewLocalBuilder().Unstructured().ContinueOnError()
	infos, err := builder.Stream(bytes.NewReader(value), streamName).Flatten().Do().Infos()
	var lines []int
	if len(infos) > 1 || bytes.Contains(value, []byte(`"items"`)) {
		lines = LinesOf(source, "items")
	}
	for i, info := range infos {
		at := place
		if len(lines) == len(infos) {
			at.Line += lines[i] - 1
		}
		if !yield(&Document{Place: at, Object: info.Object.(*unstructured.Unstructured)}, nil) {
			return false
		}
	}
	return err == nil || yield(nil, &Error{place, decodingError(value, err)})
}

// streamName is what kubectl's errors call a document.
const streamName = "document"

// decodingError returns kubectl's error without the Go types that it names.
func decodingError(value []byte, err error) error {
	var typed metav1.PartialObjectMetadata
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](utiljson.Unmarshal(value, &typed)); ok {
		field := strings.TrimPrefix(strings.TrimPrefix(wrong.Field, "ObjectMeta."), "TypeMeta.")
		switch wrong.Type.Kind() {
		case reflect.String:
			return fmt.Errorf("%s has a %s where it needs a string. Put the value in quotes", field, wrong.Value)
		case reflect.Struct, reflect.Map:
			return fmt.Errorf("%s is a %s, but must be a mapping", field, wrong.Value)
		}
	}
	if strings.Contains(err.Error(), "unable to get type info") {
		return errors.New("an item of the list has no apiVersion or no kind")
	}
	if mayBeSecret(value) { // the error may quote the document
		return errors.New("it has a Secret that cannot be decoded. Check apiVersion, kind and metadata")
	}
	return errors.New(strings.TrimPrefix(err.Error(), "unable to decode "+strconv.Quote(streamName)+": "))
}

// Encode returns the JSON of a value that was decoded from JSON or YAML, or that is other plain data. That cannot fail.
func Encode(value any) []byte {
	encoded, _ := json.Marshal(value)
	return encoded
}
