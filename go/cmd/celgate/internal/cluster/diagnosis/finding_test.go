package diagnosis

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/internal/trace"
)

func parse(t *testing.T, text string) (object map[string]any) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(text), &object); err != nil {
		t.Fatal(err)
	}
	return object
}

func messagesOf(found []Finding) (messages []string) {
	for _, f := range found {
		messages = append(messages, f.Message)
	}
	return messages
}

func inPod(t *testing.T, text string) []Finding {
	return Undecodable(parse(t, text), func() any { return &corev1.Pod{} })
}

func TestEachUndecodableFieldIsNamed(t *testing.T) {
	for text, want := range map[string][]string{
		`{spec: {containers: [{name: a, image: null}]}}`:     nil,
		`{spec: {b: {c: 1}, a: 1, hostPID: "yes"}}`:          {`unknown field "spec.a"`, `unknown field "spec.b"`, "spec.hostPID is a string, but must be a boolean"},
		`{spec: {containers: {name: a}}}`:                    {"spec.containers is a map, but must be a list"},
		`{spec: {containers: [{}, {args: [a, 1]}]}}`:         {"spec.containers[1].args[1] is a number, but must be a string. Put the value in quotes"},
		`{spec: {priority: 3000000000}}`:                     {"spec.priority is a number, but must be an integer of 32 bits"},
		`{spec: {overhead: {example.com/gpu: 1GB, cpu: 1}}}`: {`spec.overhead.example.com/gpu is "1GB", but quantities look like 250m, 512Mi or 1G`},
		`{spec: {overhead: {cpu: {a: 1}}}}`:                  {"spec.overhead.cpu is a map, but quantities look like 250m, 512Mi or 1G"},
	} {
		if got := messagesOf(inPod(t, text)); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func TestUndecodableFieldsAreLimited(t *testing.T) {
	spec := map[string]any{}
	for i := range 3 * MaxUndecodable {
		spec[strconv.Itoa(i)] = i
	}
	if found := Undecodable(map[string]any{"spec": spec}, func() any { return &appsv1.Deployment{} }); len(found) != MaxUndecodable {
		t.Errorf("got %d findings", len(found))
	}
}

func TestIdentityHasTheFieldAndTheValue(t *testing.T) {
	const base = `{spec: {containers: [{name: a, tty: 1}]}}`
	for text, isSame := range map[string]bool{
		`{spec: {containers: [{name: a, tty: 1, image: new}]}}`:    true,
		`{spec: {containers: [{name: first}, {name: a, tty: 1}]}}`: true,
		`{spec: {containers: [{name: a, tty: 2}]}}`:                false,
		`{spec: {containers: [{name: a, tty: "1"}]}}`:              false,
		`{spec: {containers: [{name: b, tty: 1}]}}`:                false,
		`{spec: {containers: [{name: a, stdin: 1}]}}`:              false,
	} {
		if got := inPod(t, text)[0].ID == inPod(t, base)[0].ID; got != isSame {
			t.Errorf("%s: the same finding: %t, want %t", text, got, isSame)
		}
	}
}

func TestEqualMistakesAreCounted(t *testing.T) {
	one := inPod(t, `{spec: {containers: [{args: [a, 80]}]}}`)
	two := inPod(t, `{spec: {containers: [{args: [b, a, 80, 80]}]}}`)
	Number(two)
	if two[0].ID != one[0].ID || two[1].ID == one[0].ID {
		t.Errorf("got %q and %q after %q", two[0].ID, two[1].ID, one[0].ID)
	}
}

func TestACauseHasOnlyTheValueThatItQuotes(t *testing.T) {
	object := parse(t, `{labels: {a: x, b: "not valid", "c d": x}, data: {a/b: sample}, size: -1}`)
	for _, test := range []struct{ field, message, want string }{
		{"size", "Invalid value: -1: too small", "size -1"},
		{"size", "Forbidden: it is immutable", "size <nil>"},
		{"labels", `Invalid value: "not valid": it has a space`, "labels.b not valid"},
		{"labels", `Invalid value: "c d": it has a space`, "labels.c d <nil>"},
		{"data[a/b]", `Invalid value: "a/b": it has a slash`, "data.a/b <nil>"},
	} {
		f := ofCause(metav1.StatusCause{Field: test.field, Message: test.message}, object)
		if got := fmt.Sprint(f.Path, " ", f.Value); got != test.want {
			t.Errorf("%s: %s: got %s, want %s", test.field, test.message, got, test.want)
		}
	}
	if f := inPod(t, `{spec: {containers: [{env: [{value: 1234}]}]}}`)[0]; f.Value != nil {
		t.Errorf("a finding has the variable's value %v", f.Value)
	}
}

func TestFieldsResolveAsTheServerWritesThem(t *testing.T) {
	object := parse(t, `{a: {b: 1, b.c: 2}, ports: [{port: 80}, {port: 81, name: x}], template: {metadata: {labels: {}}}}`)
	for field, want := range map[string]string{
		"a.b":                                 "[a b] ",
		"a.b.c":                               "[a b.c] ",
		"a[b.c]":                              "[a b.c] ",
		"a.bc":                                "[a] .bc",
		"ports[1].name":                       "[ports 1 name] ",
		"ports[2].name":                       "[ports] [2].name",
		"ports[-1]":                           "[ports] [-1]",
		`.ports[port=81,protocol="TCP"].name`: "[ports 1 name] ",
		"template.labels":                     "[template metadata labels] ",
		"other":                               "[] .other",
	} {
		if path, missing := Resolve(object, field); fmt.Sprint([]any(path), " ", missing) != want {
			t.Errorf("%s: got %v and %q, want %s", field, []any(path), missing, want)
		}
	}
}

func TestErrorsOfApplyHaveOneOrder(t *testing.T) {
	object := parse(t, `{spec: {a: 1, b c: x}}`)
	lines := []string{
		"  .spec.a: expected string, got &value.valueUnstructured{Value:1}",
		"  .spec.b c: expected numeric (int or float), got string",
	}
	want := []string{"spec.a is a number, but must be a string. Put the value in quotes", "spec.b c is a string, but must be a number"}
	for range 2 {
		status := &metav1.Status{Message: "failed to create typed patch object (a/b; c/v1, Kind=D): errors:\n" + strings.Join(lines, "\n")}
		if got := messagesOf(OfStatus(status, object)); !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
		slices.Reverse(lines)
	}
}

func TestOnlyRandomOrdersAreSorted(t *testing.T) {
	for name, c := range map[string]struct {
		isCustom     bool
		causes, want string
	}{
		"fields of a struct": {false, `spec.selector: a; metadata.name: b`, `spec.selector: a; metadata.name: b`},
		"elements of a list": {false, `ports[9]: a; ports[10]: b`, `ports[9]: a; ports[10]: b`},
		"keys of a map":      {false, `x: a; limits[memory]: b; limits[cpu]: c`, `x: a; limits[cpu]: c; limits[memory]: b`},
		"labels": {
			false, `labels: Invalid value: "b": long; labels: Invalid value: "b": bad; labels: Invalid value: "a": bad`,
			`labels: Invalid value: "a": bad; labels: Invalid value: "b": long; labels: Invalid value: "b": bad`,
		},
		"a custom resource": {true, `spec.b: a; spec.a: b; <nil>: c`, `spec.a: b; spec.b: a; <nil>: c`},
	} {
		message := func(causes string) string { return "it is invalid: [" + strings.ReplaceAll(causes, "; ", ", ") + "]" }
		status := &metav1.Status{Message: message(c.causes), Details: &metav1.StatusDetails{}}
		for cause := range strings.SplitSeq(c.causes, "; ") {
			field, text, _ := strings.Cut(cause, ": ")
			status.Details.Causes = append(status.Details.Causes, metav1.StatusCause{Field: field, Message: text})
		}
		if got := InOrder(status, c.isCustom); got != message(c.want) {
			t.Errorf("%s: got %s", name, got)
		}
	}
}

func TestAShortNameHidesNoNewViolation(t *testing.T) {
	findings := func(name, message string) []Finding {
		violation := trace.Violation{Evaluation: &trace.Evaluation{}, Failure: &trace.Failure{Message: message}}
		return Admitted{Name: name}.OfViolation(violation, nil)
	}
	for _, test := range []struct {
		oldName, oldMessage, name, message string
		added                              int
	}{
		{"1", "6 replicas", "1", "16 replicas", 1},
		{"a", "team dt is unknown", "a", "team data is unknown", 1},
		{"a", "a has 6 replicas", "a", "a has 6 replicas", 0},
		{"job-x7k2p", "job-x7k2p-data is too large", "job-b9q4z", "job-b9q4z-data is too large", 0},
	} {
		if got := Added(findings(test.oldName, test.oldMessage), findings(test.name, test.message)); len(got) != test.added {
			t.Errorf("%q after %q: got %d new findings, want %d", test.message, test.oldMessage, len(got), test.added)
		}
	}
}
