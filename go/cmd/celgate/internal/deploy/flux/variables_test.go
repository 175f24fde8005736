package flux

import (
	"slices"
	"strings"
	"testing"
)

// configMapJSON returns an object as kustomize builds it, with a text under data.a.
func configMapJSON(t *testing.T, metadata, text string) []byte {
	t.Helper()
	object := configMapWith(t, metadata)
	object.Object["data"] = map[string]any{"a": text}
	return []byte(asJSON(object.Object))
}

// The cases follow "Post build variable substitution" of the Kustomization's documentation, and fluxcd/pkg/envsubst.
func TestSubstitution(t *testing.T) {
	const disabled = "{kustomize.toolkit.fluxcd.io/substitute: disabled}"
	values := map[string]string{
		"region": "eu-central-1", "empty": "", "count": "3", "lines": "a\nb", "other": "${count}",
	}
	for name, c := range map[string]struct {
		text, metadata string
		isStrict       bool
		want, wantErr  string
	}{
		"a variable gets its value":             {text: "in ${region}", want: "in eu-central-1"},
		"a default is for an unset variable":    {text: "${env:=dev}", want: "dev"},
		"a default is for an empty variable":    {text: "${empty:=dev}", want: "dev"},
		"a value overrides a default":           {text: "${region:=us}", want: "eu-central-1"},
		"a default may be a variable":           {text: "${env:=${region}}", want: "eu-central-1"},
		"a position cuts a value":               {text: "${region:3}", want: "central-1"},
		"a length cuts a value":                 {text: "${region:0:2}", want: "eu"},
		"a substring is replaced":               {text: "${region/central/west}", want: "eu-west-1"},
		"a variable needs braces":               {text: "$region ${count}", want: "$region 3"},
		"two dollar signs escape a variable":    {text: "$${region}", want: "${region}"},
		"a value is not substituted again":      {text: "${other}", want: "${count}"},
		"a value loses its line breaks":         {text: "${lines}", want: "ab"},
		"a value becomes a number in YAML":      {text: "${count}", want: "3"},
		"an unset variable is empty":            {text: "a${env}b", want: "ab"},
		"strict mode refuses an unset variable": {text: "${env}", isStrict: true, wantErr: "strict mode"},
		"strict mode accepts a default":         {text: "${env:=dev}", isStrict: true, want: "dev"},
		"strict mode accepts an empty variable": {text: "a${empty}b", isStrict: true, want: "ab"},
		"strict mode accepts an escaped name":   {text: "$${env}", isStrict: true, want: "${env}"},
		"a variable must be closed":             {text: "${region", wantErr: "variable substitution failed"},
		"an annotation disables substitution": {
			text: "${region}", metadata: "annotations: " + disabled, want: "${region}"},
		"a label disables substitution": {text: "$${env}", metadata: "labels: " + disabled, want: "$${env}"},
	} {
		t.Run(name, func(t *testing.T) {
			v := &variables{Values: values, IsActive: true, IsStrict: c.isStrict}
			got, unresolved, err := v.substitute(t.Context(), configMapJSON(t, c.metadata, c.text))
			checkError(t, err, c.wantErr)
			if err == nil {
				checkYAML(t, mapAt(parse[any](t, string(got)), "data")["a"], c.want)
			}
			if len(unresolved) > 0 {
				t.Errorf("%q are unresolved", unresolved)
			}
		})
	}
}

// Flux skips the substitution if there is no variable. The other cases need values that only the cluster has.
func TestVariablesThatStayInAnObject(t *testing.T) {
	secret := variables{IsActive: true, Values: map[string]string{"key": "${key}"}, Unknown: []string{"key"}}
	required := variables{IsActive: true, IsStrict: true, LacksRequired: true}
	optional := variables{IsActive: true, IsStrict: true, LacksOptional: true}
	for name, c := range map[string]struct {
		variables              variables
		text, want, unresolved string
	}{
		"without any variable, defaults are not applied":  {variables{IsStrict: true}, "${a:=b} $$", "${a:=b} $$", ""},
		"the value of a Secret is unknown":                {secret, "${key}", "${key}", "key"},
		"an unknown value overrides a default":            {secret, "${key:=b}", "${key}", "key"},
		"a part of an unknown value is unknown":           {secret, "${key:0:3}", "${key}", "key"},
		"a required source may have any variable":         {required, "${b} ${a:=c}", "${b} ${a}", "a b"},
		"an optional source is assumed to leave defaults": {optional, "${b} ${a:=c}", "${b} c", "b"},
	} {
		t.Run(name, func(t *testing.T) {
			got, unresolved, err := c.variables.substitute(t.Context(), configMapJSON(t, "", c.text))
			checkError(t, err, "")
			checkYAML(t, mapAt(parse[any](t, string(got)), "data")["a"], c.want)
			if strings.Join(unresolved, " ") != c.unresolved {
				t.Errorf("%q are unresolved, want %q", unresolved, c.unresolved)
			}
		})
	}
}

func TestUnsetVariablesAreThoseThatBecomeEmpty(t *testing.T) {
	v := &variables{Values: map[string]string{"set": "a"}, IsActive: true}
	const text = "${set} ${second} ${first} ${first} ${optional:=a} $${escaped} $plain"
	if got := v.unsetIn(configMapJSON(t, "", text)); !slices.Equal(got, []string{"first", "second"}) {
		t.Errorf("got %q", got)
	}
	disabled := configMapJSON(t, "labels: {kustomize.toolkit.fluxcd.io/substitute: disabled}", text)
	if got := v.unsetIn(disabled); got != nil {
		t.Errorf("got %q, although substitution is disabled", got)
	}
}

// The documentation has the pattern ^[_[:alpha:]][_[:alpha:][:digit:]]*$.
func TestNamesOfVariables(t *testing.T) {
	for name, c := range map[string]struct{ variable, wantErr string }{
		"a name has letters, digits and underscores": {"_Region_1", ""},
		"a name cannot begin with a digit":           {"1st", "name is invalid"},
		"a name cannot have a hyphen":                {"my-region", "name is invalid"},
		"a name cannot have a dot":                   {"values.yaml", "name is invalid"},
	} {
		t.Run(name, func(t *testing.T) {
			v := &variables{Values: map[string]string{c.variable: "a"}, IsActive: true}
			checkError(t, v.checkNames(t.Context()), c.wantErr)
		})
	}
}
