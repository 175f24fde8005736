package appset

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"
	"strings"
	"text/template"

	"github.com/Masterminds/sprig/v3"
	"github.com/valyala/fasttemplate"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/yaml"
)

// renderer renders both kinds of templates.
type renderer struct {
	// base has the functions and options of Go templates. It is nil for the default templates.
	base *template.Template
}

func newRenderer(s *spec, repeatable template.FuncMap) (renderer, error) {
	if !s.GoTemplate {
		return renderer{}, nil
	}
	known := []string{"missingkey=default", "missingkey=invalid", "missingkey=zero", "missingkey=error"}
	for _, option := range s.GoTemplateOptions {
		if !slices.Contains(known, option) { // Option would panic
			return renderer{}, fmt.Errorf("goTemplateOptions: %q is not one of %s", option, strings.Join(known, ", "))
		}
	}
	return renderer{base: template.New("base").Funcs(functions(repeatable)).Option(s.GoTemplateOptions...)}, nil
}

// text mirrors Render.Replace.
func (r renderer) text(text string, row parameters, options ...string) (string, error) {
	if !strings.Contains(text, "{{") {
		return text, nil
	}
	if r.base == nil {
		return substitute(text, row)
	}
	t := template.Must(r.base.Clone()) // only html/template can fail
	return execute(t.Option(options...).Funcs(template.FuncMap{"tpl": tplOf(t)}), text, row)
}

func execute(t *template.Template, text string, data any) (string, error) {
	parsed, err := t.Parse(text)
	if err != nil {
		return "", err
	}
	var output strings.Builder
	err = parsed.Execute(&output, data)
	return output.String(), err
}

// substitute renders a default template. An unknown parameter stays as it is written.
func substitute(text string, row parameters) (string, error) {
	if !slices.ContainsFunc(strings.Split(text, "\n"), hasTag) {
		return text, nil
	}
	t, err := fasttemplate.NewTemplate(text, "{{", "}}")
	if err != nil {
		return "", errors.New(`a "{{" is not closed`)
	}
	return t.ExecuteFuncStringWithErr(func(w io.Writer, tag string) (int, error) {
		name := strings.TrimSpace(tag)
		if value, ok := row[name].(string); ok && name != "" {
			return io.WriteString(w, value)
		}
		return io.WriteString(w, "{{"+tag+"}}")
	})
}

func hasTag(line string) bool {
	_, rest, _ := strings.Cut(line, "{{")
	return strings.Contains(rest, "}}")
}

// render returns a copy in which each string and map key is rendered. Without parameters, Argo CD renders nothing.
func render[T any](r renderer, original *T, row parameters) (*T, error) {
	copied, err := convert[T](original)
	if err != nil || len(row) == 0 {
		return copied, err
	}
	return copied, r.replace(reflect.ValueOf(copied), row)
}

// replace mirrors deeplyReplace, but works in place. It keeps the order of fields, as templates can change the parameters.
func (r renderer) replace(value reflect.Value, row parameters) error {
	if !value.IsValid() || !value.CanInterface() || value.IsZero() {
		return nil
	}
	switch special := value.Interface().(type) {
	case *runtime.RawExtension:
		return r.replaceInJSON(special, row)
	case generatorValues:
		return r.replaceInValues(special, row)
	}
	switch value.Kind() {
	case reflect.String:
		text, err := r.text(value.String(), row)
		value.SetString(text)
		return err
	case reflect.Pointer:
		return r.replace(value.Elem(), row)
	case reflect.Interface:
		content, err := r.replaced(value.Elem(), row)
		value.Set(content)
		return err
	case reflect.Map:
		return r.replaceInMap(value, row)
	case reflect.Slice:
		for i := range value.Len() {
			if err := r.replace(value.Index(i), row); err != nil {
				return within(fmt.Sprintf("[%d]", i), err)
			}
		}
	case reflect.Struct:
		for field, content := range value.Fields() {
			if err := r.replace(content, row); err != nil {
				name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
				return within(strings.TrimSuffix("."+name, "."), err)
			}
		}
	}
	return nil
}

// replaced is replace for a value that cannot be set.
func (r renderer) replaced(value reflect.Value, row parameters) (reflect.Value, error) {
	settable := reflect.New(value.Type()).Elem()
	settable.Set(value)
	return settable, r.replace(settable, row)
}

// replaceInMap drops null values as Argo CD does, even in valuesObject.
func (r renderer) replaceInMap(original reflect.Value, row parameters) error {
	result := reflect.MakeMap(original.Type())
	keys := original.MapKeys()
	slices.SortFunc(keys, func(a, b reflect.Value) int { return cmp.Compare(a.String(), b.String()) })
	for _, key := range keys {
		if original.MapIndex(key).Interface() == nil {
			continue
		}
		value, valueErr := r.replaced(original.MapIndex(key), row)
		newKey, keyErr := r.replaced(key, row)
		if err := cmp.Or(valueErr, keyErr); err != nil {
			return within("."+key.String(), err)
		}
		result.SetMapIndex(newKey, value)
	}
	original.Set(result)
	return nil
}

func (r renderer) replaceInJSON(encoded *runtime.RawExtension, row parameters) (err error) {
	var tree any
	if err := json.Unmarshal(encoded.Raw, &tree); err != nil {
		return err
	}
	if err := r.replace(reflect.ValueOf(&tree), row); err != nil {
		return err
	}
	encoded.Raw, err = json.Marshal(tree)
	return err
}

// replaceInValues mirrors the filter of RenderGeneratorParams: a value that needs other parameters is left for its own generator.
func (r renderer) replaceInValues(values generatorValues, row parameters) error {
	for _, key := range slices.Sorted(maps.Keys(values)) {
		text, err := r.text(values[key], row, "missingkey=error")
		if err == nil {
			values[key] = text
		} else if !strings.Contains(err.Error(), "map has no entry for key") && !strings.Contains(err.Error(), "can't evaluate field") {
			return within("."+key, err)
		}
	}
	return nil
}

// fieldError is the error of the template in a field.
type fieldError struct {
	path string
	err  error
}

func (e *fieldError) Error() string { return strings.TrimPrefix(e.path, ".") + ": " + e.err.Error() }

// within prepends a step to the path of an error.
func within(step string, err error) error {
	if inner, ok := errors.AsType[*fieldError](err); ok {
		return &fieldError{step + inner.path, inner.err}
	}
	return &fieldError{step, err}
}

// functions returns those of Argo CD's Go templates, except tpl. Its YAML functions report errors, unlike Helm's among the repeatable ones.
func functions(repeatable template.FuncMap) template.FuncMap {
	all := sprig.TxtFuncMap()
	maps.Copy(all, repeatable)
	delete(all, "env")
	delete(all, "expandenv")
	delete(all, "getHostByName")
	all["normalize"] = normalize
	all["slugify"] = slugify
	all["toYaml"] = toYAML
	all["fromYaml"] = func(text string) (map[string]any, error) { return fromYAML(text, map[string]any{}) }
	all["fromYamlArray"] = func(text string) ([]any, error) { return fromYAML(text, []any{}) }
	return all
}

// normalize mirrors SanitizeName.
func normalize(name string) string {
	name = strings.Map(func(r rune) rune {
		if 'a' <= r && r <= 'z' || '0' <= r && r <= '9' || r == '.' {
			return r
		}
		return '-'
	}, strings.ToLower(name))
	return strings.Trim(truncate(name, validation.DNS1123SubdomainMaxLength), "-.")
}

func truncate(text string, length int) string { return text[:min(len(text), length)] }

// slugify mirrors SlugifyName, whose arguments are [length [keepsWords]] name. text/template reports the panic for an
// argument of a wrong type as an error.
func slugify(args ...any) string {
	if len(args) == 0 {
		return ""
	}
	name := normalize(args[len(args)-1].(string))
	length := 50
	if len(args) > 1 {
		length = args[0].(int)
	}
	if len(args) > 2 && !args[1].(bool) {
		name = truncate(name, length)
	}
	words := strings.FieldsFunc(name, func(r rune) bool { return r == '-' || r == '.' })
	slug := strings.Join(words, "-")
	if length <= 0 || len(slug) <= length {
		return slug
	}
	if end := strings.LastIndex(slug[:length+1], "-"); end >= 0 {
		return slug[:end]
	}
	return slug[:length]
}

func toYAML(value any) (string, error) {
	encoded, err := yaml.Marshal(value)
	return strings.TrimSuffix(string(encoded), "\n"), err
}

func fromYAML[T any](text string, value T) (T, error) {
	err := yaml.Unmarshal([]byte(text), &value)
	return value, err
}

// tplOf mirrors tplFun.
func tplOf(parent *template.Template) func(string, any) (string, error) {
	const limit = 3
	depth := 0
	return func(text string, data any) (string, error) {
		if depth == limit {
			return "", fmt.Errorf("tpl is nested more than %d times", limit)
		}
		t := template.Must(parent.Clone())
		depth++
		output, err := execute(t.New(parent.Name()), text, data)
		depth--
		return strings.ReplaceAll(output, "<no value>", ""), err
	}
}
