package lint

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apiserver/pkg/admission"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

// adviceCase is an entry of testdata/advice.yaml.
type adviceCase struct {
	Rule, Quote, Changes string
	Policy               shortPolicy
	Edits                []any
	// Add is a second policy that the advice asks for.
	Add *shortPolicy
}

// shortPolicy is a policy with one rule, such as "pods,secrets CREATE", and its binding.
type shortPolicy struct {
	Rule, Validation, Version string
	// Labelled has it select objects with the label owner.
	Labelled bool
	// More has further fields of the validation.
	Mutation, Spec, More, Binding map[string]any
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// text returns the policy and its binding as JSON.
func (p *shortPolicy) text(name string) string {
	resources, operations, _ := strings.Cut(p.Rule, " ")
	groups := []string{""}
	if resources == "*" {
		groups = []string{"*"}
	} else if strings.Contains(resources, "deployments") {
		groups = []string{"apps", ""}
	}
	constraints := map[string]any{"resourceRules": []any{map[string]any{
		"apiGroups": groups, "apiVersions": []string{"v1"}, "operations": strings.Split(operations, ","), "resources": strings.Split(resources, ","),
	}}}
	if p.Labelled {
		constraints["objectSelector"] = map[string]any{"matchLabels": map[string]any{"owner": "ann"}}
	}
	kind := "ValidatingAdmissionPolicy"
	spec, binding := map[string]any{"matchConstraints": constraints, "failurePolicy": "Fail"}, map[string]any{"policyName": name}
	if p.Mutation != nil {
		kind, spec["mutations"], spec["reinvocationPolicy"] = "MutatingAdmissionPolicy", []any{p.Mutation}, "Never"
	} else {
		validation := map[string]any{"expression": p.Validation}
		maps.Copy(validation, p.More)
		spec["validations"], binding["validationActions"] = []any{validation}, []string{"Deny"}
	}
	maps.Copy(spec, p.Spec)
	maps.Copy(binding, p.Binding)
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	for kind, spec := range map[string]any{kind: spec, kind + "Binding": binding} {
		must(0, encoder.Encode(map[string]any{
			"apiVersion": "admissionregistration.k8s.io/" + cmp.Or(p.Version, "v1"), "kind": kind,
			"metadata": map[string]any{"name": name}, "spec": spec,
		}))
	}
	return text.String()
}

const param = `{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "param"}, "data": {"a": "b"}}`

// TestAdvice follows the advice of each rule. The finding must go without a new one, and no request may be decided
// otherwise but those that the finding is about.
func TestAdvice(t *testing.T) {
	var cases []adviceCase
	must(0, yaml.UnmarshalStrict(must(os.ReadFile("testdata/advice.yaml")), &cases))
	for _, rule := range Rules {
		if !slices.ContainsFunc(cases, func(c adviceCase) bool { return c.Rule == rule.Name }) {
			t.Errorf("rule %s has no case", rule.Name)
		}
	}
	l := &linter{ctx: t.Context(), found: map[Finding]Finding{}}
	must(0, l.prepare())
	defer l.server.Close()
	requests := variedRequests(l)
	findingsOf := func(text string) []Finding {
		findings, _, err := Run(t.Context(), &Options{Policies: textSource(text)})
		return must(findings, err)
	}
	for _, c := range cases {
		t.Run(c.Rule, func(t *testing.T) {
			before := c.Policy.text("p") + param
			findings := findingsOf(before)
			at := slices.IndexFunc(findings, func(f Finding) bool { return f.Rule == c.Rule })
			if at < 0 || !strings.Contains(findings[at].Advice, c.Quote) {
				t.Fatalf("no finding has the advice %q: %v", c.Quote, findings)
			}
			after := c.follow(t, before, findings[at].Advice)
			for _, left := range findingsOf(after) {
				if left.Rule == c.Rule || !slices.ContainsFunc(findings, func(f Finding) bool { return f.Rule == left.Rule }) {
					t.Errorf("afterwards: %v", left)
				}
			}
			old, current := decisions(l, before, requests), decisions(l, after, requests)
			changed := 0
			for _, name := range slices.Sorted(maps.Keys(requests)) {
				if change := fmt.Sprintf("%s: %s -> %s", name, old[name], current[name]); old[name] != current[name] {
					if changed++; c.Changes == "" || !regexp.MustCompile(c.Changes).MatchString(change) {
						t.Error(change)
					}
				}
			}
			if c.Changes != "" && changed == 0 {
				t.Error("no decision has changed")
			}
		})
	}
}

func (c *adviceCase) follow(t *testing.T, text, advice string) string {
	for _, edit := range c.Edits {
		pair, _ := edit.([]any)
		if edit == "ADVISED_CONDITION" {
			_, condition, _ := strings.Cut(advice, "a matchCondition: ")
			pair = []any{`"matchConstraints"`, fmt.Sprintf(`"matchConditions":[{"name":"advised","expression":%q}],"matchConstraints"`, condition)}
		}
		if !strings.Contains(text, pair[0].(string)) {
			t.Fatalf("the policy has no %s", pair[0])
		}
		text = strings.ReplaceAll(text, pair[0].(string), pair[1].(string))
	}
	if c.Add != nil {
		text += c.Add.text("added")
	}
	return text
}

// variedRequests returns the linter's trials for all samples, and the changes that advice could let slip through.
func variedRequests(l *linter) map[string]*Request {
	all := map[string]*Request{}
	for _, kind := range l.sampleKinds {
		for i, sample := range must(l.samplesOf(kind)) {
			labels := map[string]string{"owner": "ann", "example.com": "yes"}
			for variant, object := range map[string]*unstructured.Unstructured{"": sample, " with labels": withLabels(sample, labels)} {
				if host, _, _ := unstructured.NestedBool(object.Object, "spec", "hostNetwork"); host {
					variant += " on the host"
				}
				add := func(t Request, what string) {
					resource := strings.TrimSuffix(t.Resource.Resource+"/"+t.Subresource, "/")
					all[fmt.Sprintf("%s %s %s/%d%s by %s%s", t.Operation, resource, object.GetNamespace(), i, variant, t.User.GetName(), what)] = t.labelled(nil, nil)
				}
				held := object.DeepCopy()
				held.SetFinalizers([]string{"example.com/hold"})
				for _, t := range slices.Concat(requestsFor(must(l.server.Find(kind)).Resource, object),
					requestsFor(must(l.server.Find(kind)).Resource, held)) {
					addVariations(*t, add)
				}
			}
		}
	}
	return all
}

func addVariations(t Request, add func(Request, string)) {
	what := map[bool]string{true: " removing a finalizer"}[t.removesFinalizer]
	add(t, what)
	changed := func(what string, change func(*unstructured.Unstructured)) {
		other := t
		other.Object = t.Object.DeepCopy()
		if change(other.Object); !reflect.DeepEqual(other.Object, t.Object) {
			add(other, what)
		}
	}
	if t.Resource.Resource == "pods" && t.Subresource == "status" {
		resized := t
		resized.Subresource = "resize"
		resized.Object = t.OldObject.DeepCopy()
		containers, _, _ := unstructured.NestedFieldNoCopy(resized.Object.Object, "spec", "containers")
		containers.([]any)[0].(map[string]any)["resources"] = map[string]any{"limits": map[string]any{"cpu": "8"}}
		add(resized, " to 8 CPUs")
	}
	switch {
	case t.Subresource == "scale":
		changed(" to 0", func(o *unstructured.Unstructured) { o.Object["spec"] = map[string]any{} })
		changed(" to 9", func(o *unstructured.Unstructured) { o.Object["spec"] = map[string]any{"replicas": int64(9)} })
	case t.Operation == admission.Create:
		t.User = node
		add(t, "")
	case t.Operation == admission.Update:
		changed(what+" and the labels", func(o *unstructured.Unstructured) { o.SetLabels(map[string]string{"other": "yes"}) })
		changed(what+" and changing the image", func(o *unstructured.Unstructured) {
			if containers, _, _ := unstructured.NestedFieldNoCopy(o.Object, "spec", "containers"); containers != nil {
				containers.([]any)[0].(map[string]any)["image"] = "changed"
			}
		})
	}
}

// decisions returns what the server's engine makes of requests while the objects of a text exist.
func decisions(l *linter, text string, requests map[string]*Request) map[string]string {
	s := &stage{linter: l, namespaces: map[string]bool{}, rollback: l.server.Checkpoint()}
	defer s.clear()
	for document, err := range manifests.Read("-", strings.NewReader(text), nil) {
		object := must(document, err).Object
		object.SetUID(types.UID(rand.Text())) // so that any version is taken
		must(0, s.add(object))
	}
	all := map[string]string{}
	for name, t := range requests {
		evaluated := must(s.evaluate(t))
		switch denial, denied := evaluated.Trace.Denial(); {
		case denied && denial.IsError:
			all[name] = "denied by an error"
		case denied:
			all[name] = "denied"
		case len(evaluated.Changes) > 0:
			all[name] = "changed"
		default:
			all[name] = "admitted"
		}
	}
	return all
}
