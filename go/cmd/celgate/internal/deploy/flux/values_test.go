package flux

import (
	"slices"
	"strings"
	"testing"
)

// valuesOf merges the values of a spec. objects is valueSources.Texts in YAML.
func valuesOf(t *testing.T, spec, objects string, standIns map[string]string) (*releaseValues, error) {
	t.Helper()
	sources := valueSources{Texts: parse[map[string]map[string]*string](t, objects), StandIns: standIns}
	return sources.compose(t.Context(), &releaseOf(t, "v2", spec, controllerFlags{}).HelmRelease)
}

// The cases follow "Values" of the HelmRelease's documentation, and chartutil.ChartValuesFromReferences.
func TestMergingValues(t *testing.T) {
	const (
		objects = `{
			ConfigMap/a: {values.yaml: "{m: {p: 1, q: 1}, l: [1, 2]}", other: "p: 3", broken: "["},
			ConfigMap/b: {values.yaml: "{m: {q: 2}, l: [3]}"},
			Secret/a: {values.yaml: "m: {p: 4}"}}`
		a = "{kind: ConfigMap, name: a}"
		b = "{kind: ConfigMap, name: b}"
	)
	for name, c := range map[string]struct{ from, inline, want, wantErr string }{
		"inline values need no references":        {inline: "p: 1", want: "{p: 1}"},
		"maps are merged, and lists are replaced": {from: a + "," + b, want: "{m: {p: 1, q: 2}, l: [3]}"},
		"the later reference wins":                {from: b + "," + a, want: "{m: {p: 1, q: 1}, l: [1, 2]}"},
		"inline values win over references":       {from: b, inline: "m: {q: 5}", want: "{m: {q: 5}, l: [3]}"},
		"an inline null is left for Helm":         {from: b, inline: "m: null", want: "{m: null, l: [3]}"},
		"valuesKey selects another key": {
			from: "{kind: ConfigMap, name: a, valuesKey: other}", want: "{p: 3}"},
		"a Secret may be named like a ConfigMap": {from: "{kind: Secret, name: a}", want: "{m: {p: 4}}"},
		"a missing object fails":                 {from: "{kind: ConfigMap, name: c}", wantErr: "not found"},
		"an optional object may be missing":      {from: "{kind: ConfigMap, name: c, optional: true}", want: "{}"},
		"a missing key fails": {
			from: "{kind: Secret, name: a, valuesKey: c}", wantErr: "key not found"},
		// The documentation says otherwise.
		"an optional key may be missing": {from: "{kind: Secret, name: a, valuesKey: c, optional: true}", want: "{}"},
		"optional does not forgive invalid YAML": {
			from: "{kind: ConfigMap, name: a, valuesKey: broken, optional: true}", wantErr: "yaml"},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := valuesOf(t, "valuesFrom: ["+c.from+"], values: {"+c.inline+"}", objects, nil)
			checkError(t, err, c.wantErr)
			if err == nil {
				checkYAML(t, got.Tree, c.want)
			}
		})
	}
}

// The cases follow "Values references" of the HelmRelease's documentation, and chartutil.ReplacePathValue.
func TestTargetPaths(t *testing.T) {
	for name, c := range map[string]struct{ fields, text, inline, want, wantErr string }{
		"a path creates maps":               {fields: "targetPath: tls.crt", text: "a", want: "{tls: {crt: a}}"},
		"a path may have an index":          {fields: "targetPath: 'l[0].p'", text: "a", want: "{l: [{p: a}]}"},
		"a dot can be escaped":              {fields: `targetPath: 'a\.b'`, text: "c", want: "{a.b: c}"},
		"a number is typed as by --set":     {fields: "targetPath: p", text: "3", want: "{p: 3}"},
		"a boolean is typed as by --set":    {fields: "targetPath: p", text: "true", want: "{p: true}"},
		"quotes make a string":              {fields: "targetPath: p", text: `"3"`, want: "{p: '3'}"},
		"braces make a list":                {fields: "targetPath: p", text: "{a,b}", want: "{p: [a, b]}"},
		"the text is not read as YAML":      {fields: "targetPath: p", text: "a: b", want: "{p: 'a: b'}"},
		"a comma begins another assignment": {fields: "targetPath: p", text: "a,b", wantErr: "has no value"},
		"literal keeps the text": {
			fields: "targetPath: p, literal: true", text: "{a,b}", want: "{p: '{a,b}'}"},
		"literal needs a targetPath": {fields: "literal: true", text: "p: 3", want: "{p: 3}"},
		"a nested path wins over inline values": {
			fields: "targetPath: m.p", text: "new", inline: "m: {p: old, q: old}", want: "{m: {p: new, q: old}}"},
		// The documentation says otherwise, but the inline values are merged again at the end.
		"a path at the top loses to inline values": {
			fields: "targetPath: p", text: "new", inline: "p: old", want: "{p: old}"},
	} {
		t.Run(name, func(t *testing.T) {
			spec := "valuesFrom: [{kind: ConfigMap, name: a, " + c.fields + "}], values: {" + c.inline + "}"
			got, err := valuesOf(t, spec, "ConfigMap/a: {values.yaml: "+asJSON(c.text)+"}", nil)
			checkError(t, err, c.wantErr)
			if err == nil {
				checkYAML(t, got.Tree, c.want)
			}
		})
	}
}

// Flux would read these values in the cluster, so none of them may count as known or as missing.
func TestUnknownValues(t *testing.T) {
	const sops = `"{p: 'ENC[AES256_GCM,data:AA==,type:int]', q: 1, sops: {version: 3}}"`
	for name, c := range map[string]struct {
		fields, text string
		standIns     map[string]string
		want         string
		isLacking    bool
	}{
		"an unknown document is lacking":  {text: "null", want: "{}", isLacking: true},
		"an unknown value is a variable":  {fields: "targetPath: p", text: "null", want: "p: ${db_values_yaml}"},
		"an encrypted leaf is a variable": {text: sops, want: "{p: '${web_p}', q: 1}"},
		"a stand-in gets the type from SOPS": {
			text: sops, standIns: map[string]string{"web_p": "2"}, want: "{p: 2, q: 1}"},
		"a stand-in replaces a document": {
			text: "null", standIns: map[string]string{"db_values_yaml": "p: 2"}, want: "p: 2"},
	} {
		t.Run(name, func(t *testing.T) {
			spec := "valuesFrom: [{kind: Secret, name: db, " + c.fields + "}]"
			got, err := valuesOf(t, spec, "Secret/db: {values.yaml: "+c.text+"}", c.standIns)
			checkError(t, err, "")
			checkYAML(t, got.Tree, c.want)
			if len(got.Lacking) > 0 != c.isLacking {
				t.Errorf("%q are lacking", got.Lacking)
			}
		})
	}
}

func TestOnlyTheValuesOfSecretsAreHidden(t *testing.T) {
	const objects = `{Secret/a: {values.yaml: "p: swordfish", broken: "a,swordfish"},
		ConfigMap/a: {values.yaml: "q: public"}}`
	got, err := valuesOf(t, "valuesFrom: [{kind: Secret, name: a}, {kind: ConfigMap, name: a}]", objects, nil)
	if err != nil || !slices.Equal(got.Secrets, []string{"swordfish"}) {
		t.Errorf("got %q and %v", got.Secrets, err)
	}
	_, err = valuesOf(t, "valuesFrom: [{kind: Secret, name: a, valuesKey: broken, targetPath: p}]", objects, nil)
	if err == nil || strings.Contains(err.Error(), "swordfish") {
		t.Errorf("got the error %v", err)
	}
}

// Flux reads .data of the stored object, into which the API server has merged stringData.
func TestTextsOfValues(t *testing.T) {
	for name, c := range map[string]struct{ object, want string }{
		"the data of a ConfigMap is plain": {"kind: ConfigMap, data: {k: YQ==}", "{k: YQ==}"},
		"the data of a Secret is base64":   {"kind: Secret, data: {k: YQ==}", "{k: a}"},
		"stringData overrides data":        {"kind: Secret, data: {k: YQ==}, stringData: {k: b}", "{k: b}"},
		"binaryData is not read":           {"kind: ConfigMap, binaryData: {k: YQ==}", "{}"},
		"encrypted data is unknown":        {"kind: Secret, data: {k: 'ENC[AES256_GCM,data:AA==]'}", "{k: null}"},
	} {
		t.Run(name, func(t *testing.T) {
			checkYAML(t, wantedText(documentOf(t, "{apiVersion: v1, "+c.object+"}"), "k"), c.want)
		})
	}
}
