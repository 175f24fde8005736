package comparison

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/objectdiff"
)

// admittedWith returns the verdict on an object that is stored as it is written, or nil if there are no fields.
func admittedWith(t *testing.T, kind, fields string) *verdict {
	if fields == "" {
		return nil
	}
	version, kind, _ := strings.Cut(kind, " ")
	stored, err := yaml.YAMLToJSON([]byte("{apiVersion: " + version + ", kind: " + kind + ", metadata: {name: web}, " + fields + "}"))
	object := &unstructured.Unstructured{}
	if err != nil || object.UnmarshalJSON(stored) != nil {
		t.Fatal(fields, err)
	}
	v := cluster.Unchanged(&manifests.Document{Object: object})
	v.Unchanged = false
	v.Stored = stored
	return assessment.OfResponse(v)
}

func expectFields(t *testing.T, o versions, want string) {
	t.Helper()
	effect := o.describe()
	var lines []string
	for _, f := range effect.Fields {
		lines = append(lines, objectdiff.FieldLines(f.Path, f.Old, f.New, 80)...)
	}
	if got := strings.Join(lines, "; "); got != want || (effect.Type == deployment.NoEffect) != (want == "") {
		t.Errorf("%s with\n%s\nwant\n%s", effect.Type, got, want)
	}
}

func TestChangedFields(t *testing.T) {
	long := strings.Repeat("x", 100)
	for name, c := range map[string]struct{ kind, base, update, want string }{
		"status":         {"v1 A", "status: {a: 1}", "status: {a: 2}, spec: null", ""},
		"by name":        {"v1 A", "l: [{name: a, v: 1}]", "l: [{name: b}, {name: a, v: 2}]", "+ l[b]: {name: b}; ~ l[a].v: 1 -> 2"},
		"order":          {"v1 A", "l: [a, b]", "l: [b, a]", "+ l[0]: b; - l[1]: b"},
		"zero values":    {"v1 A", "a: 0, b: false", "a: '0', c: {}", `~ a: 0 -> "0"; - b: false; + c: {}`},
		"lines":          {"v1 A", `t: "a\nb\nc\nd"`, `t: "a\nb\nc\ne"`, "~ t:;     c; -   d; +   e"},
		"long value":     {"v1 A", "t: " + long + "1", "t: " + long + "2", "~ t: …" + long[:20] + "1 -> …" + long[:20] + "2"},
		"secret":         {"v1 Secret", "stringData: {user: user}", "stringData: {user: b, pin: 1}", "+ data.pin: (not shown); ~ data.user: (a secret value changes)"},
		"same secret":    {"v1 Secret", "stringData: {a: b}", "data: {a: Yg==}", ""},
		"ciphertext":     {"v1 A", "a: 'ENC[AES256_GCM,data:a]', sops: {mac: a}", "a: 'ENC[AES256_GCM,data:b]', sops: {mac: b}", "~ a: (a secret value changes)"},
		"inner secret":   {"v1 A", "l: []", "l: [{kind: Secret, metadata: {}, data: {a: b}}]", "+ l[0]: {data: {a: (not shown)}, kind: Secret, metadata: {}}"},
		"reference":      {"v1 A", "r: {kind: Secret, name: a}", "r: {kind: Secret, name: b}", "~ r.name: a -> b"},
		"secret's text":  {"v1 A", "a: b", `a: "kind: Secret\nstringData: {a: b}"`, "~ a: b -> (not shown)"},
		"secret's patch": {"v1 A", "p: {target: {kind: Secret}, patch: a}", "p: {target: {kind: Secret}, patch: b}", "~ p.patch: (a secret value changes)"},
	} {
		t.Run(name, func(t *testing.T) {
			expectFields(t, versions{base: admittedWith(t, c.kind, c.base), update: admittedWith(t, c.kind, c.update)}, c.want)
		})
	}
}

func TestRandomValues(t *testing.T) {
	for name, c := range map[string]struct{ base, repeat, fresh, update, want string }{
		"same stream":     {"aa", "bb", "aa", "bb", ""},
		"shifted":         {"k=aa", "k=bb", "k=cc", "k=dd", ""},
		"shifted number":  {"1", "2", "3", "4", ""},
		"partly random":   {"k=aa v=1 l=ee", "k=bb v=1 l=ff", "k=cc v=2 l=gg", "k=dd v=2 l=hh", "~ a: k=(random) v=1 l=(random) -> k=(random) v=2 l=(random)"},
		"becomes fixed":   {"aa", "bb", "cc", "cc", "~ a: aa -> cc"},
		"becomes random":  {"aa", "aa", "cc", "dd", "~ a: aa -> dd"},
		"only on upgrade": {"new", "old", "new", "other", "~ a: new -> other"},
		"moved in a list": {"[aa]", "[bb]", "[x, aa]", "[x, bb]", "+ a[0]: x"},
		"only on install": {"aa", "null", "aa", "null", ""},
	} {
		t.Run(name, func(t *testing.T) {
			with := func(value string) *verdict { return admittedWith(t, "v1 A", "a: "+value) }
			expectFields(t, versions{with(c.base), with(c.repeat), with(c.fresh), with(c.update)}, c.want)
		})
	}
}

func TestCopiedSecretsOfTheBaseAreHidden(t *testing.T) {
	base := admittedWith(t, "v1 A", `hunter2: 4711, l: [{name: hunter2}], t: "  first-line\n  second-line"`)
	base.Secrets.AddTree([]any{"hunter2", 4711, "first-line\nsecond-line"})
	expectFields(t, versions{base: base, update: admittedWith(t, "v1 A", "a: hunter2")},
		"+ a: (not shown); - [(not shown)]: (not shown); - l[(not shown)]: {name: (not shown)}; - t:; -     (not shown); -     (not shown)")
}

func TestRefusedFieldsOfCompactedDefinition(t *testing.T) {
	const kind = "apiextensions.k8s.io/v1 CustomResourceDefinition"
	base := admittedWith(t, kind, "spec: {conversion: {strategy: None}, names: {kind: A, listKind: AList, singular: a}, scope: Cluster}")
	base.Compact()
	update := admittedWith(t, kind, "spec: {names: {kind: A, shortNames: [b]}, scope: Namespaced}")
	update.Decision = cluster.Denied
	update.Status = &metav1.Status{Details: &metav1.StatusDetails{Causes: []metav1.StatusCause{{Field: "spec.scope"}}}}
	expectFields(t, versions{base: base, update: update}, "~ spec.scope: Cluster -> Namespaced; + spec.names.shortNames[0]: b")
}

func TestRestarts(t *testing.T) {
	for _, c := range []struct{ kind, spec, whyNot string }{
		{"apps/v1 Deployment", "", ""},
		{"apps/v1 Deployment", "paused: true", "paused"},
		{"apps/v1 Deployment", "replicas: 0", "no replicas"},
		{"apps/v1 DaemonSet", "updateStrategy: {type: OnDelete}", "OnDelete"},
		{"apps/v1 StatefulSet", "replicas: 2, updateStrategy: {rollingUpdate: {partition: 1}}", ""},
		{"apps/v1 StatefulSet", "replicas: 2, updateStrategy: {rollingUpdate: {partition: 2}}", "partition"},
		{"apps/v1 ReplicaSet", "", "new Pods"},
	} {
		with := func(digit string) *verdict {
			return admittedWith(t, c.kind, "spec: {template: {metadata: {annotations: {sum: "+strings.Repeat(digit, 64)+"}}}, "+c.spec+"}")
		}
		effect := versions{with("a"), with("b"), with("c"), with("d")}.describe()
		if effect.Restarts != (c.whyNot == "") || !strings.Contains(effect.Reason, c.whyNot) {
			t.Errorf("%v: %+v", c, effect)
		}
	}
}
