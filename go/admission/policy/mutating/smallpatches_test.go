package mutating

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/client-go/openapi"
	"k8s.io/client-go/openapi/openapitest"
	"k8s.io/kube-openapi/pkg/validation/spec"

	"github.com/celgate/celgate/go/internal/dispatch"

	"github.com/celgate/celgate/go/internal/objecttest"
	"github.com/celgate/celgate/go/internal/wire"
)

// alphabet is a set of related paths and values. Its patches are enumerated exhaustively.
type alphabet struct {
	name   string
	custom bool
	// paths, values and configurations are separated by spaces. A value is JSON, or "none" for an operation without one. Each
	// value takes the place of % in each apply configuration.
	paths, values, configurations string
}

var alphabets = []alphabet{
	{"maps", false, `/metadata/labels /metadata/labels/a /metadata/labels/a~1b /metadata/annotations/a`, `none null "b" {} {"a":null}`,
		`{"metadata":%} {"metadata":{"labels":%}} {"metadata":{"labels":{"a":%}}} {"metadata":{"Labels":%}}`},
	{"lists", false, `/spec/containers /spec/containers/0 /spec/containers/- /spec/containers/1/name`, `null "b" [] {"name":"a"} [{},{"name":""}]`,
		`{"spec":{"containers":%}} {"spec":{"containers":[%]}} {"spec":{"containers":[{"name":"a","args":%}]}}`},
	{"structs", false, `/spec/securityContext /spec/securityContext/runAsUser /spec/restartPolicy /spec/overhead/cpu`, `none null 0 "0.50" {}`,
		`{"spec":{"securityContext":%}} {"spec":{"securityContext":{"runAsUser":%}}} {"spec":{"restartPolicy":%}} {"spec":{"overhead":{"cpu":%}}}`},
	// Package poddefaults lists these fields, or others beside them.
	{"defaults", false, `/spec/containers/0/imagePullPolicy /spec/containers/0 /spec`, `null "" "b" {"name":"b"}`,
		`{"spec":{"containers":[{"name":%}]}} {"spec":{"containers":[{"name":"a","imagePullPolicy":%}]}} {"spec":{"dnsPolicy":%}}`},
	{"empty values", false, `/spec/containers/0/env /spec/containers/0/env/0`, `[] [{"name":"b"}] {"valueFrom":{"fieldRef":{"fieldPath":"a"}}}`,
		`{"spec":{"containers":[{"name":"a","env":%}]}} {"spec":{"imagePullSecrets":%}} {"spec":{"imagePullSecrets":[{"name":""},%]}}`},
	{"type", false, `/kind /Kind /apiversion`, `null 5 "ConfigMap" "v2"`, `{"kind":%} {"Kind":%}`},
	{"maps", true, `/spec /spec/a /spec/a/a /spec/~0`, `none null 1.5 {} {"a":null} {"a":{}}`, `{"spec":%} {"spec":{"a":%}} {"spec":{"a":{"a":%}}}`},
	{"lists", true, `/items /items/0 /items/- /items/-1/name`, `null "b" [] {"name":"a"} [null]`, `{"items":%} {"items":[%]} {"items":[{"name":%}]}`},
	{"zeros", true, `/spec/a /spec/b`, `0.0 -0.0 [0.0] [-0.0]`, `{"spec":{"a":%}}`},
	// Go's JSON decoder matches the Kelvin sign with k, and the long s with s.
	{"type", true, "/kind /Kind /apiversion /\u212aind /apiVer\u017fion", `null 5 "a/b/c"`, `{"kind":%} {"Kind":%} {"apiversion":%}`},
	{"metadata", true, `/metadata /metadata/managedFields/0 /api_version x/metadata/name`, `null 5 {}`, `{"metadata":%} {"metadata":{"managedFields":%}}`},
}

// operations returns all JSON patch operations of the alphabet.
func (a *alphabet) operations() (all []string) {
	paths := strings.Fields(a.paths)
	for _, path := range paths {
		all = append(all, fmt.Sprintf(`{"op":"remove","path":%q}`, path))
		for _, op := range []string{"add", "replace", "test"} {
			for value := range strings.FieldsSeq(a.values) {
				all = append(all, strings.Replace(fmt.Sprintf(`{"op":%q,"path":%q,"value":%s}`, op, path, value), `,"value":none`, "", 1))
			}
		}
		for _, from := range paths[:2] {
			all = append(all, fmt.Sprintf(`{"op":"copy","path":%q,"from":%q}`, path, from), fmt.Sprintf(`{"op":"move","path":%q,"from":%q}`, path, from))
		}
	}
	return all
}

// patches returns all apply configurations of the alphabet, and its JSON patches with at most one operation.
func (a *alphabet) patches() []string {
	all := []string{"{}", "[]"}
	for _, operation := range a.operations() {
		all = append(all, "["+operation+"]")
	}
	for configuration := range strings.FieldsSeq(a.configurations) {
		for value := range strings.FieldsSeq(a.values) {
			if value != "none" {
				all = append(all, strings.Replace(configuration, "%", value, 1))
			}
		}
	}
	return all
}

// Each patch of up to two operations, each apply configuration, and each sequence of two mutations has the same result with
// and without shortcuts. So has each mutation between two empty ones.
func TestSmallPatchesAsInPlainMode(t *testing.T) {
	typed, custom := smallPod(t), smallCustomResource(t)
	for _, a := range alphabets {
		subject := typed
		if a.custom {
			subject = custom
		}
		t.Run(subject.object.GetObjectKind().GroupVersionKind().Kind+"/"+a.name, func(t *testing.T) {
			t.Parallel()
			c := newModeComparison(t, subject)
			patches, operations := a.patches(), a.operations()
			// Patches that leave the object and its known round trips in the same state have the same effect on a second one.
			firsts := map[string]string{}
			for _, patch := range slices.Backward(patches) {
				result := c.compare(patch)
				firsts[fmt.Sprint(c.json(result), result.trips)] = patch
			}
			for _, first := range firsts {
				for _, second := range patches {
					c.compare(first, second)
				}
			}
			// Only a third mutation shows what a second one has wrongly taken to be normalized.
			for _, empty := range patches[:2] {
				for _, second := range patches {
					c.compare(empty, second, empty)
				}
			}
			for _, first := range operations {
				for _, second := range operations {
					c.compare("[" + first + "," + second + "]")
				}
			}
			t.Logf("%d comparisons", c.count)
		})
	}
}

// patchSubject is an object with its schema and defaults.
type patchSubject struct {
	object     runtime.Object
	converter  managedfields.TypeConverter
	interfaces admission.ObjectInterfaces
}

func smallPod(t *testing.T) patchSubject {
	converter, err := openapi.NewTypeConverter(openapitest.NewEmbeddedFileClient(), false)
	if err != nil {
		t.Fatal(err)
	}
	types := runtime.NewScheme()
	types.AddKnownTypes(corev1.SchemeGroupVersion, &corev1.Pod{}, &corev1.ConfigMap{})
	types.AddTypeDefaultingFunc(&corev1.Pod{}, func(object any) {
		spec := &object.(*corev1.Pod).Spec
		spec.RestartPolicy = cmp.Or(spec.RestartPolicy, corev1.RestartPolicyAlways)
		spec.DNSPolicy = cmp.Or(spec.DNSPolicy, corev1.DNSClusterFirst)
		for i := range spec.Containers {
			c := &spec.Containers[i]
			c.ImagePullPolicy = cmp.Or(c.ImagePullPolicy, corev1.PullIfNotPresent)
			c.TerminationMessagePath = cmp.Or(c.TerminationMessagePath, corev1.TerminationMessagePathDefault)
			for _, variable := range c.Env {
				if from := variable.ValueFrom; from != nil && from.FieldRef != nil {
					from.FieldRef.APIVersion = cmp.Or(from.FieldRef.APIVersion, "v1")
				}
			}
		}
	})
	object := &corev1.Pod{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"},
		ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{"a": "b"}, Annotations: map[string]string{}},
		Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "a"}}},
	}
	// Only an apply configuration sorts these keys.
	object.ManagedFields = []metav1.ManagedFieldsEntry{{FieldsV1: metav1.NewFieldsV1(`{"f:b":{},"f:a":{}}`)}}
	return patchSubject{object, converter, admission.NewObjectInterfacesFromScheme(types)}
}

func smallCustomResource(t *testing.T) patchSubject {
	var schema spec.Schema
	if err := json.Unmarshal([]byte(`{
		"type": "object", "x-kubernetes-preserve-unknown-fields": true,
		"x-kubernetes-group-version-kind": [{"group": "example.com", "version": "v1", "kind": "Thing"}],
		"properties": {"items": {"type": "array", "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["name"],
			"items": {"type": "object", "properties": {"name": {"type": "string"}}}}}
	}`), &schema); err != nil {
		t.Fatal(err)
	}
	converter, err := managedfields.NewTypeConverter(map[string]*spec.Schema{"Thing": &schema}, false)
	if err != nil {
		t.Fatal(err)
	}
	object := &unstructured.Unstructured{}
	if err := object.UnmarshalJSON([]byte(`{"apiVersion": "example.com/v1", "kind": "Thing", "metadata": {"managedFields": [{}]},
		"spec": {"a": {"a": null}}, "items": [{"name": "a"}]}`)); err != nil {
		t.Fatal(err)
	}
	types := runtime.NewScheme()
	types.AddTypeDefaultingFunc(object, func(object any) {
		if content := object.(*unstructured.Unstructured).Object; content["spec"] == nil {
			content["spec"] = map[string]any{}
		}
	})
	return patchSubject{object, converter, admission.NewObjectInterfacesFromScheme(types)}
}

// modeComparison applies patches in both modes, as if the core had reported them.
type modeComparison struct {
	t *testing.T
	patchSubject
	normal, plainMode pass
	count, failures   int
}

func newModeComparison(t *testing.T, subject patchSubject) *modeComparison {
	policy := &Policy{Spec: v1.MutatingAdmissionPolicySpec{
		Mutations: []v1.Mutation{{PatchType: v1.PatchTypeApplyConfiguration}, {PatchType: v1.PatchTypeJSONPatch}},
	}}
	c := &modeComparison{t: t, patchSubject: subject}
	for _, p := range []*pass{&c.normal, &c.plainMode} {
		*p = pass{ctx: t.Context(), plan: &plan{}}
		p.plan.States = []any{newEvaluator(policy)}
	}
	c.plainMode.plan.PlainMode = true
	return c
}

// compare returns the result of the normal mode.
func (c *modeComparison) compare(patches ...string) *object {
	c.count++
	got, gotErrors := c.apply(&c.normal, patches)
	want, wantErrors := c.apply(&c.plainMode, patches)
	diff := objecttest.Diff(got.VersionedObject.Object(), want.VersionedObject.Object())
	// Only JSON tells 0 from -0.
	if diff == "" && c.json(got) != c.json(want) {
		diff = fmt.Sprintf("got %s, want %s", c.json(got), c.json(want))
	}
	if diff != "" || got.Dirty != want.Dirty || !slices.Equal(gotErrors, wantErrors) {
		c.t.Errorf("%s: %s\nnormal mode: %v\nplain mode:  %v", patches, diff, gotErrors, wantErrors)
		if c.failures++; c.failures == 10 {
			c.t.FailNow()
		}
	}
	return got
}

func (c *modeComparison) json(o *object) string {
	content, err := json.Marshal(o.VersionedObject.Object())
	if err != nil {
		c.t.Fatal(err)
	}
	return string(content)
}

func (c *modeComparison) apply(p *pass, patches []string) (result *object, errs []string) {
	all := objects{Request: dispatch.NewRequest(create(c.object.DeepCopyObject(), "Pod", "pods"), c.interfaces)}
	result, err := all.inVersion(c.object.GetObjectKind().GroupVersionKind())
	if err != nil {
		c.t.Fatal(err)
	}
	result.converter, result.convertible = c.converter, true
	for i, patch := range patches {
		entry := wire.Entry{Patched: true, Text: patch}
		if patch[0] == '[' {
			entry.Mutation = 1
		}
		if _, err := p.mutate(&entry, result); err != nil {
			errs = append(errs, fmt.Sprintf("mutation %d: %T %v", i, err, err))
		}
	}
	return result, errs
}
