package apiserver

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/initializer"
	"k8s.io/apiserver/pkg/admission/plugin/policy/generic"
	"k8s.io/apiserver/pkg/admission/plugin/policy/matching"
	upstream "k8s.io/apiserver/pkg/admission/plugin/policy/mutating"
	"k8s.io/apiserver/pkg/admission/plugin/policy/mutating/patch"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/util/compatibility"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	basecompatibility "k8s.io/component-base/compatibility"
	controlplaneadmission "k8s.io/kubernetes/pkg/controlplane/apiserver/admission"
	"k8s.io/kubernetes/pkg/kubeapiserver/admission/exclusion"

	"github.com/celgate/celgate/go/admission/policy/mutating"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/internal/objecttest"
	"github.com/celgate/celgate/go/internal/ordered"
)

// conditions are match conditions. Some read what an earlier policy may have added, and some fail.
var conditions = []any{
	"request.userInfo.username == 'alice'", "!has(object.metadata.labels)",
	"has(object.metadata.labels) && 'added' in object.metadata.labels", "object.metadata.name.startsWith('web')",
	"object.spec.replicas > 2", "variables.team == 'a'", "request.operation == 'CREATE'", "true", "true", "false", "oldObject != null",
	"authorizer.group('').resource('secrets').check('get').allowed()", "nothing",
}

// mutations are those of testdata/mutations.txt. Some fail, and some fit only a few kinds.
var mutations = sync.OnceValue(func() (all []any) {
	text, err := os.ReadFile("testdata/mutations.txt")
	if err != nil {
		panic(err)
	}
	for line := range strings.Lines(string(text)) {
		line = strings.TrimSpace(line)
		switch {
		case strings.HasPrefix(line, "#"):
		case strings.Contains(line, "JSONPatch{") || line == "[]":
			all = append(all, map[string]any{"patchType": "JSONPatch", "jsonPatch": map[string]any{"expression": line}})
		default:
			all = append(all, map[string]any{"patchType": "ApplyConfiguration", "applyConfiguration": map[string]any{"expression": line}})
		}
	}
	return all
})

func (g *generator) mutatingPolicies(count int) (objects []*unstructured.Unstructured) {
	for i := range count {
		name := fmt.Sprintf("generated-%02d", i)
		rule := pick(g,
			map[string]any{"apiGroups": []any{"*"}, "apiVersions": []any{"*"}, "operations": []any{"*"}, "resources": []any{"*"}},
			map[string]any{
				"apiGroups": []any{"apps"}, "apiVersions": []any{"v1"}, "operations": []any{"CREATE", "UPDATE"},
				"resources": []any{"deployments", "statefulsets"},
			},
			map[string]any{
				"apiGroups": []any{""}, "apiVersions": []any{"v1"}, "operations": []any{"CREATE"},
				"resources": []any{"pods", "configmaps", "secrets", "services"},
			},
		)
		constraints := map[string]any{"resourceRules": []any{rule}, "matchPolicy": pick(g, "Exact", "Equivalent")}
		if g.IntN(4) == 0 {
			constraints["namespaceSelector"] = map[string]any{"matchLabels": map[string]any{"team": pick(g, "open", "shop")}}
		}
		if g.IntN(4) == 0 {
			constraints["objectSelector"] = map[string]any{"matchExpressions": []any{map[string]any{
				"key": "added", "operator": pick(g, "Exists", "DoesNotExist"),
			}}}
		}
		spec := map[string]any{
			"failurePolicy":      pick(g, "Fail", "Ignore", "Ignore", "Ignore", "Ignore", "Ignore", "Ignore", "Ignore"),
			"reinvocationPolicy": pick(g, "Never", "IfNeeded"), "matchConstraints": constraints,
			"variables": []any{map[string]any{"name": "team", "expression": "object.metadata.?labels.team.orValue('')"}},
		}
		var changes []any
		for range 1 + g.IntN(3) {
			choice := mutations()
			if g.IntN(2) == 0 {
				choice = choice[:10] // these fit all kinds
			}
			changes = append(changes, pick(g, choice...))
		}
		spec["mutations"] = changes
		var matchConditions []any
		for n := range g.IntN(3) {
			matchConditions = append(matchConditions, map[string]any{"name": fmt.Sprint("c", n), "expression": pick(g, conditions...)})
		}
		spec["matchConditions"] = matchConditions
		binding := map[string]any{"policyName": name}
		if g.IntN(6) == 0 {
			spec["paramKind"] = map[string]any{"apiVersion": "v1", "kind": "ConfigMap"}
			binding["paramRef"] = map[string]any{"name": pick(g, "limits", "missing"), "namespace": "open", "parameterNotFoundAction": pick(g, "Allow", "Deny")}
		}
		objects = append(objects, policyObject("MutatingAdmissionPolicy", name, spec))
		if g.IntN(8) > 0 {
			objects = append(objects, policyObject("MutatingAdmissionPolicyBinding", name, binding))
		}
	}
	return objects
}

// TestMutatingPluginChangesAsUpstream compares celgate's plugin MutatingAdmissionPolicy with upstream's. The test is here
// because both need a server: upstream's plugin reads the schemas of all kinds.
func TestMutatingPluginChangesAsUpstream(t *testing.T) {
	if Engine() != "celgate" {
		t.Skip("skipped: the program was built without celgate's engine")
	}
	objects := readObjects(t, "objects.yaml")
	changed, failed, total := 0, 0, 0
	for cluster := uint64(0); total < int(requests); cluster++ {
		g := &generator{rand.New(rand.NewPCG(seed+cluster, 2)), nil}
		policies := g.mutatingPolicies(1 + g.IntN(12))
		pair := newPair(t, policies)
		// A new cluster must read all schemas again, which takes as long as hundreds of requests.
		for range min(500, int(requests)-total) {
			total++
			object := pick(g, objects...).DeepCopy()
			object.SetNamespace(pick(g, "open", "open", "shop", "missing"))
			name := pick(g, "alice", "bob")
			update := g.IntN(3) == 0
			request := pair.request(t, object, update, name)
			theirs, theirErr := pair.admit(pair.upstream, request)
			ours, ourErr := pair.admit(pair.celgate, request)
			if difference := objecttest.Diff(ours, theirs); difference != "" || sortedWords(theirErr) != sortedWords(ourErr) {
				for _, policy := range policies {
					text, _ := json.Marshal(policy)
					t.Logf("%s", text)
				}
				t.Fatalf("seed %d: %s %s as %s, update %t: %s\n%s\nupstream:\n%s", seed+cluster, object.GetKind(), object.GetName(), name,
					update, difference, ourErr, theirErr)
			}
			if theirErr != "" {
				failed++
			} else if !equality.Semantic.DeepEqual(request.GetObject(), theirs) {
				changed++
			}
		}
	}
	t.Logf("%d requests, none different: %d changed, %d denied", total, changed, failed)
	if changed == 0 || failed == 0 || changed+failed == total {
		t.Error("the requests must have each outcome")
	}
}

var misfit = regexp.MustCompile(`(?s)typed object:.*`)

// sortedWords makes texts comparable that list things in the random order of a map.
func sortedWords(text string) string {
	// Upstream names any of the fields that do not fit a schema.
	text = misfit.ReplaceAllString(text, "typed object")
	words := strings.FieldsFunc(text, func(r rune) bool { return r == ' ' || r == ',' })
	slices.Sort(words)
	return strings.Join(words, " ")
}

func readObjects(t *testing.T, name string) (objects []*unstructured.Unstructured) {
	t.Helper()
	file, err := os.Open("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	for document, err := range manifests.Read(name, file, nil) {
		if err != nil {
			t.Fatal(err)
		}
		objects = append(objects, document.Object)
	}
	return objects
}

// pair is both plugins over the same objects.
type pair struct {
	server   *Server
	celgate  *mutating.Plugin
	upstream admission.MutationInterface
}

func newPair(t *testing.T, policies []*unstructured.Unstructured) *pair {
	t.Helper()
	server, err := New()
	if err != nil {
		t.Fatal(err)
	}
	namespaces := []*unstructured.Unstructured{}
	for _, name := range []string{"open", "shop"} {
		namespaces = append(namespaces,
			&unstructured.Unstructured{Object: map[string]any{
				"apiVersion": "v1", "kind": "Namespace", "metadata": map[string]any{"name": name, "labels": map[string]any{"team": name}},
			}})
	}
	param := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1", "kind": "ConfigMap", "metadata": map[string]any{"name": "limits", "namespace": "open"},
	}}
	definitions := slices.DeleteFunc(readObjects(t, "cluster.yaml"), func(object *unstructured.Unstructured) bool {
		return object.GetKind() != "CustomResourceDefinition"
	})
	for _, object := range slices.Concat(namespaces, definitions, []*unstructured.Unstructured{param}, policies) {
		if err := server.Add(object); err != nil {
			t.Fatal(err)
		}
	}
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Close)
	p := &pair{server: server}
	p.celgate = p.start(t)
	p.upstream = &upstream.Plugin{Plugin: generic.NewPlugin(admission.NewHandler(admission.Create, admission.Update, admission.Connect), newOrderedSource,
		func(authz authorizer.UnconditionalAuthorizer, matcher *matching.Matcher, client kubernetes.Interface) generic.Dispatcher[upstream.PolicyHook] {
			return upstream.NewDispatcher(authz, matcher, patch.NewTypeConverterManager(nil, client.Discovery().OpenAPIV3()))
		})}
	p.initialize(t, p.upstream)
	return p
}

// orderedSource is upstream's source with celgate's order, as its own is random.
type orderedSource struct {
	generic.Source[upstream.PolicyHook]
}

func newOrderedSource(
	factory informers.SharedInformerFactory, _ kubernetes.Interface, client dynamic.Interface, mapper meta.RESTMapper,
) generic.Source[upstream.PolicyHook] {
	api := factory.Admissionregistration().V1()
	return orderedSource{generic.NewPolicySource(api.MutatingAdmissionPolicies().Informer(), api.MutatingAdmissionPolicyBindings().Informer(),
		upstream.NewMutatingAdmissionPolicyAccessor, upstream.NewMutatingAdmissionPolicyBindingAccessor, ordered.Compile, factory, client, mapper)}
}

func (s orderedSource) Hooks() []upstream.PolicyHook {
	return ordered.Hooks(s.Source.Hooks(), ordered.IsFirst)
}

func (p *pair) start(t *testing.T) *mutating.Plugin {
	t.Helper()
	plugin, err := mutating.NewPlugin(nil)
	if err != nil {
		t.Fatal(err)
	}
	p.initialize(t, plugin)
	return plugin
}

func (p *pair) initialize(t *testing.T, plugin admission.Interface) {
	t.Helper()
	s, version := p.server, compatibility.DefaultComponentGlobalsRegistry.EffectiveVersionFor(basecompatibility.DefaultKubeComponent)
	initializer.New(s.client, s.dynamic, s.informers, s.authorizer, utilfeature.DefaultFeatureGate, version, s.ctx.Done(), s.mapper).Initialize(plugin)
	controlplaneadmission.NewPluginInitializer(nil, exclusion.Excluded()).Initialize(plugin)
	if err := plugin.(admission.InitializationValidator).ValidateInitialization(); err != nil {
		t.Fatal(err)
	}
}

func (p *pair) request(t *testing.T, object *unstructured.Unstructured, update bool, name string) admission.Attributes {
	t.Helper()
	mapping, err := p.server.Find(object.GroupVersionKind())
	if err != nil {
		t.Fatal(err)
	}
	decoded, err := p.server.decode(object.DeepCopy(), mapping.Resource.GroupResource())
	if err != nil {
		t.Fatal(err)
	}
	operation, old := admission.Create, runtime.Object(nil)
	if update {
		operation, old = admission.Update, decoded.DeepCopyObject()
	}
	return admission.NewAttributesRecord(decoded, old, object.GroupVersionKind(), object.GetNamespace(), object.GetName(), mapping.Resource,
		"", operation, nil, false, &user.DefaultInfo{Name: name})
}

// admit returns a copy of the request's object after a plugin has seen it, or the plugin's error.
func (p *pair) admit(plugin admission.MutationInterface, r admission.Attributes) (result runtime.Object, problem string) {
	result = r.GetObject().DeepCopyObject()
	attributes := admission.NewAttributesRecord(result, r.GetOldObject(), r.GetKind(), r.GetNamespace(), r.GetName(), r.GetResource(), "",
		r.GetOperation(), nil, false, r.GetUserInfo())
	interfaces := interfacesOf(&Admission{Kind: r.GetKind(), Equivalent: p.server.equivalent})
	err := plugin.Admit(context.Background(), attributes, interfaces)
	for tries := 0; err != nil && strings.Contains(err.Error(), "There can be a delay") && tries < 100; tries++ {
		time.Sleep(20 * time.Millisecond) // upstream's plugin still reads schemas
		err = plugin.Admit(context.Background(), attributes, interfaces)
	}
	if again := attributes.GetReinvocationContext(); err == nil && again.ShouldReinvoke() {
		again.SetIsReinvoke()
		err = plugin.Admit(context.Background(), attributes, interfaces)
	}
	if err != nil {
		return nil, err.Error()
	}
	return result, ""
}
