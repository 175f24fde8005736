package appset

import (
	"fmt"
	"strings"
	"text/template"

	"github.com/Masterminds/sprig/v3"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/yaml"
)

// functions returns those of Argo CD's Go templates, except tpl.
func functions() template.FuncMap {
	all := sprig.TxtFuncMap()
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
		t, err := parent.Clone()
		if err != nil {
			return "", err
		}
		depth++
		output, err := execute(t.New(parent.Name()), text, data)
		depth--
		return strings.ReplaceAll(output, "<no value>", ""), err
	}
}
