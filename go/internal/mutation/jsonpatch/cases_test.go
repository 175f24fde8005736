package jsonpatch

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
)

type (
	object = map[string]any
	list   = []any
)

func op(op, path string, value ...any) Operation {
	o := Operation{Op: op, Path: path}
	if len(value) > 0 {
		o.Value, o.HasValue = value[0], true
	}
	return o
}

var sidecar = object{"name": "log", "image": "log:1", "env": list{object{"name": "LEVEL", "value": "info"}},
	"resources": object{"limits": object{"cpu": "100m", "memory": int64(1 << 20)}}, "restartPolicy": "Always",
	"livenessProbe": object{"httpGet": object{"port": 8080.0, "path": "/"}}, "securityContext": object{"runAsUser": int64(1000)}}

// Each of the usual policies has to fit.
var usual = []struct {
	name, object string
	want         Outcome
	operations   []Operation
}{
	{"add a label", "pod", Changed, []Operation{op("add", "/metadata/labels/team", "a")}},
	{"add several labels", "deployment", Changed, []Operation{op("add", "/metadata/labels/a", "1"), op("add", "/metadata/labels/b", "2"),
		op("add", "/spec/template/metadata/labels/a", "1")}},
	{"add a label that exists", "pod", Changed, []Operation{op("add", "/metadata/labels/app", "other")}},
	{"replace a label by the same value", "pod", Unchanged, []Operation{op("replace", "/metadata/labels/app", "web")}},
	{"create labels, then add one", "config map", Changed, []Operation{op("add", "/metadata/labels", object{}),
		op("add", "/metadata/labels/example.com~1a", "1"),
		op("add", "/metadata/labels/b", "2")}},
	{"rename a label", "namespace", Changed, []Operation{op("remove", "/metadata/labels/team"), op("add", "/metadata/labels/owner", "shop")}},
	{"remove an annotation", "pod", Changed, []Operation{op("remove", "/metadata/annotations/checksum~1config")}},
	{"remove all annotations", "pod", Changed, []Operation{op("remove", "/metadata/annotations")}},
	{"test, then replace", "deployment", Changed, []Operation{op("test", "/spec/replicas", 2.0), op("replace", "/spec/replicas", int64(3))}},
	{"test fails", "deployment", TestFailed, []Operation{op("test", "/spec/replicas", int64(1)), op("replace", "/spec/replicas", int64(3))}},
	{"test fails after a change", "pod", TestFailed, []Operation{op("add", "/metadata/labels/a", "1"), op("test", "/spec/nodeName", "x")}},
	{"test for a missing label", "pod", TestFailed, []Operation{op("test", "/metadata/labels/none", "x")}},
	{"set a missing scalar", "pod", Changed, []Operation{op("add", "/spec/priorityClassName", "high")}},
	{
		"set an optional scalar", "bare pod", Changed,
		[]Operation{op("add", "/spec/automountServiceAccountToken", false), op("add", "/spec/enableServiceLinks", false)},
	},
	{"set a scalar to what it is", "bare pod", Unchanged, []Operation{op("add", "/spec/hostNetwork", false)}},
	{"append a container", "pod", Changed, []Operation{op("add", "/spec/containers/-", sidecar)}},
	{"insert a container", "pod", Changed, []Operation{op("add", "/spec/containers/1", sidecar)}},
	{"create init containers", "pod", Changed, []Operation{op("add", "/spec/initContainers", list{sidecar})}},
	{
		"create init containers, then append", "pod", Changed,
		[]Operation{op("add", "/spec/initContainers", list{}), op("add", "/spec/initContainers/-", sidecar)},
	},
	{"add variables to all containers", "pod", Changed, []Operation{op("add", "/spec/containers/0/env/-", object{"name": "A", "value": "a"}),
		op("add", "/spec/containers/1/env", list{}), op("add", "/spec/containers/1/env/-", object{"name": "A", "value": "a"})}},
	{"add a container, a volume and its mount", "pod", Changed, []Operation{op("add", "/spec/containers/-", sidecar),
		op("add", "/spec/volumes/-", object{"name": "tmp", "emptyDir": object{"sizeLimit": "1Gi"}}),
		op("add", "/spec/containers/0/volumeMounts/-", object{"name": "tmp", "mountPath": "/tmp"})}},
	{"add a toleration", "pod", Changed, []Operation{op("add", "/spec/tolerations/-", object{"key": "gpu", "operator": "Exists"})}},
	{"add a node selector", "pod", Changed, []Operation{op("add", "/spec/nodeSelector/disk", "ssd")}},
	{"replace an image", "pod", Changed, []Operation{op("replace", "/spec/containers/1/image", "mirror/proxy:2.1")}},
	{"replace a pull policy", "pod", Changed, []Operation{op("replace", "/spec/containers/0/imagePullPolicy", "Always")}},
	{"set a limit", "pod", Changed, []Operation{op("add", "/spec/containers/0/resources/limits/cpu", "1")}},
	{"set resources", "bare pod", Changed, []Operation{op("add", "/spec/containers/0/resources", object{"requests": object{"cpu": 0.5}})}},
	{
		"set a security context", "bare pod", Changed,
		[]Operation{op("add", "/spec/securityContext", object{"runAsNonRoot": true, "seccompProfile": object{"type": "RuntimeDefault"}})},
	},
	{"set a member of a security context", "pod", Changed, []Operation{op("add", "/spec/containers/0/securityContext/privileged", false)}},
	{"add a topology constraint", "deployment", Changed, []Operation{op("add", "/spec/template/spec/topologySpreadConstraints", list{object{"maxSkew": int64(1),
		"topologyKey": "zone", "whenUnsatisfiable": "DoNotSchedule", "labelSelector": object{"matchLabels": object{"app": "web"}}}})}},
	{"set annotations of a template", "deployment", Changed, []Operation{op("add", "/spec/template/metadata/annotations", object{"a": "b"})}},
	{"change a service", "service", Changed, []Operation{op("replace", "/spec/type", "ClusterIP"), op("add", "/spec/ports/0/name", "http"),
		op("add", "/spec/ports/0/targetPort", int64(8080))}},
	{"change data", "config map", Changed, []Operation{op("replace", "/data/mode", "test"), op("add", "/data/b", "<b>")}},
	{"add secret data", "secret", Changed, []Operation{op("add", "/data/token", "dG9rZW4=")}},
	{"change a claim", "claim", Changed, []Operation{op("add", "/spec/storageClassName", "fast"), op("replace", "/spec/resources/requests/storage", "2Gi")}},
	{"change a role", "role", Changed, []Operation{op("add", "/rules/0/verbs/-", "list"), op("remove", "/rules/0/resources/0")}},
	{
		"change an ingress", "ingress", Changed,
		[]Operation{op("add", "/spec/ingressClassName", "nginx"), op("add", "/spec/tls", list{object{"hosts": list{"a"}}})},
	},
	{"change a custom object", "custom object", Changed, []Operation{op("add", "/metadata/labels/c", "d"), op("replace", "/spec/size", 4.0),
		op("add", "/spec/parts/-", object{"name": "y"}), op("add", "/spec/parts/1/new", object{}), op("add", "/spec/parts/1/new/x", 0.5)}},
	{"test a custom object", "custom object", TestFailed, []Operation{op("test", "/spec/ratio", 0.5), op("test", "/spec/parts/0", object{"name": "y"})}},
	{"leave a custom object", "custom object", Unchanged, []Operation{op("add", "/spec/size", 3.0), op("replace", "/metadata/labels/a", "b")}},
	{"no operations", "pod", Unchanged, nil},
}

func TestUsualPoliciesFit(t *testing.T) {
	fit := 0
	for _, c := range usual {
		t.Run(c.name, func(t *testing.T) {
			got := compare(t, decodeObject(t, c.object), c.operations)
			if got != c.want {
				t.Errorf("outcome %d, want %d", got, c.want)
			}
			if got != Fallback {
				fit++
			}
		})
	}
	t.Logf("%d of %d patches of usual policies fit", fit, len(usual))
}

// In these cases a simpler rule would differ from upstream.
func TestExactness(t *testing.T) {
	for _, c := range []struct {
		name, object string
		want         Outcome
		operations   []Operation
	}{
		{"no labels to add to", "config map", Fallback, []Operation{op("add", "/metadata/labels/a", "b")}},
		{"no entry to remove", "pod", Fallback, []Operation{op("remove", "/metadata/labels/none")}},
		{"no field to remove", "pod", Fallback, []Operation{op("remove", "/spec/nodeName")}},
		{"replace a missing entry", "pod", Changed, []Operation{op("replace", "/metadata/labels/none", "x")}},
		{"replace a missing field", "pod", Changed, []Operation{op("replace", "/spec/nodeName", "x")}},
		{"replace at the end of a list", "pod", Fallback, []Operation{op("replace", "/spec/containers/-", sidecar)}},
		{"index beyond the list", "pod", Fallback, []Operation{op("add", "/spec/containers/3", sidecar)}},
		{"negative index", "pod", Fallback, []Operation{op("remove", "/spec/containers/-1")}},
		{"index with a sign", "pod", Changed, []Operation{op("remove", "/spec/containers/+1")}},
		{"escaped tilde before a one", "pod", Changed, []Operation{op("add", "/metadata/labels/a~01~1", "x")}},
		{"null as a label", "pod", Changed, []Operation{op("add", "/metadata/labels/a", nil)}},
		{"no value", "pod", Changed, []Operation{op("add", "/metadata/labels/app")}},
		{"null removes an optional field", "deployment", Changed, []Operation{op("add", "/spec/replicas", nil)}},
		{"a missing field is not null", "pod", TestFailed, []Operation{op("test", "/spec/nodeName", nil)}},
		{"a missing field has no value", "pod", Unchanged, []Operation{op("test", "/spec/nodeName")}},
		{"an empty struct is null", "bare pod", Unchanged, []Operation{op("test", "/spec/containers/0/resources", nil)}},
		{"a number is no text", "pod", Fallback, []Operation{op("add", "/metadata/labels/a", int64(1))}},
		{"a fraction is no integer", "deployment", Fallback, []Operation{op("add", "/spec/replicas", 1.5)}},
		{"too large a number", "deployment", Fallback, []Operation{op("add", "/spec/replicas", int64(1)<<40)}},
		{"CEL writes large numbers as text", "custom object", Fallback, []Operation{op("add", "/spec/size", int64(1)<<60)}},
		{"unknown field", "pod", Fallback, []Operation{op("add", "/spec/unknown", "x")}},
		{"unknown field in a value", "pod", Fallback, []Operation{op("add", "/spec/containers/-", object{"name": "x", "Image": "y"})}},
		{"the kind", "custom object", Fallback, []Operation{op("replace", "/kind", "Other")}},
		{"the whole object", "pod", Fallback, []Operation{op("replace", "", object{})}},
		{"path without a slash", "pod", Fallback, []Operation{op("add", "metadata/labels/a", "x")}},
		{"a null has no members", "custom object", Fallback, []Operation{op("add", "/spec/none/a", "x")}},
		{"a value without the field that its type always has", "pod", Fallback,
			[]Operation{op("add", "/spec/containers/2", object{"name": "x"}), op("add", "/spec/containers/2/resources/limits", object{"cpu": "1"})}},
		{"an appended element without the field", "pod", Fallback,
			[]Operation{op("add", "/spec/containers/-", object{"name": "x"}), op("add", "/spec/containers/2/resources/limits", object{"cpu": "1"})}},
		{"a removed field that its type always has", "bare pod", Fallback,
			[]Operation{op("remove", "/spec/containers/0/resources"), op("remove", "/spec/containers/0/resources")}},
		{"emptied labels still exist", "namespace", TestFailed, []Operation{op("remove", "/metadata/labels/team"), op("test", "/metadata/labels/x", "y")}},
		{
			"emptied labels compare as an object", "namespace", Fallback,
			[]Operation{op("remove", "/metadata/labels/team"), op("test", "/metadata/labels", object{})},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := compare(t, decodeObject(t, c.object), c.operations); got != c.want {
				t.Errorf("outcome %d, want %d", got, c.want)
			}
		})
	}
}

// A passed test sorts the keys of raw JSON upstream.
func TestRawJSONIsNotCompared(t *testing.T) {
	revision := decodeObject(t, "config map").(*corev1.ConfigMap)
	revision.ManagedFields = []metav1.ManagedFieldsEntry{{Manager: "x", FieldsV1: metav1.NewFieldsV1(`{"f:b":{},"f:a":{}}`)}}
	metadata := content(revision)["metadata"]
	if got := compare(t, revision, []Operation{op("test", "/metadata", metadata)}); got != Fallback {
		t.Error(got)
	}
	if got := compare(t, revision, []Operation{op("add", "/metadata/labels", object{"a": "b"})}); got != Changed {
		t.Error(got)
	}
}

func TestEmptyMapIsAbsent(t *testing.T) {
	pod := decodeObject(t, "bare pod").(*corev1.Pod)
	pod.Labels = map[string]string{}
	if got := compare(t, pod, []Operation{op("add", "/metadata/labels/a", "b")}); got != Fallback {
		t.Error(got)
	}
}

func TestResultsShareNoValues(t *testing.T) {
	pod := decodeObject(t, "pod")
	p := Compile(pod, []Operation{op("add", "/spec/containers/-", sidecar)})
	apply := func() *corev1.Container {
		result, outcome := p.Apply(pod)
		if outcome != Changed {
			t.Fatal(outcome)
		}
		return &result.(*corev1.Pod).Spec.Containers[2]
	}
	first := apply()
	want := first.DeepCopy()
	first.Env[0].Value = "changed"
	*first.SecurityContext.RunAsUser = 0
	first.LivenessProbe.HTTPGet.Path = "changed"
	delete(first.Resources.Limits, corev1.ResourceCPU)
	if second := apply(); second.Env[0] != want.Env[0] || *second.SecurityContext.RunAsUser != 1000 || len(second.Resources.Limits) != 2 ||
		second.LivenessProbe.HTTPGet.Path != "/" {
		t.Errorf("%v, want %v", second, want)
	}
}

func TestPathsNearUpstreamsDepthLimitDoNotFit(t *testing.T) {
	if Compile(&unstructured.Unstructured{}, []Operation{op("add", strings.Repeat("/a", 9999), list{list{}})}) != nil {
		t.Error("the patch compiles, although upstream cannot encode its result")
	}
}

func TestOtherTypesDoNotFit(t *testing.T) {
	p := Compile(&corev1.Pod{}, nil)
	for _, object := range []runtime.Object{nil, &corev1.Service{}, (*corev1.Pod)(nil), decodeObject(t, "custom object")} {
		if _, outcome := p.Apply(object); outcome != Fallback {
			t.Errorf("%T: outcome %d", object, outcome)
		}
	}
	if Compile(nil, nil) != nil {
		t.Error("a patch for nothing")
	}
}
