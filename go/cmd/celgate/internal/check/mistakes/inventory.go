package mistakes

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/sets"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Object is an object of one version of a deployment. Its namespace is not empty.
type Object struct {
	deployment.Manifest
	Part string
	// Verdict is nil unless its part is selected.
	Verdict *assessment.Verdict
}

// The kinds that are referred to.
const (
	secret    = "Secret"
	configMap = "ConfigMap"
	claim     = "PersistentVolumeClaim"
	service   = "Service"
)

// Target is what a reference names.
type Target struct{ Kind, Namespace, Name string }

// need is a target, and one of its keys or ports or "".
type need struct {
	Target
	entry string
}

type reference struct {
	need
	from  *Object
	field diagnosis.Path
}

// provider is a target, or an object from which a controller makes it.
type provider struct {
	*Object
	// entries are the keys or ports. They are empty if they are not known.
	entries sets.Set[string]
}

// inventory has what some objects provide and require.
type inventory struct {
	providers  map[Target][]provider
	references []reference
	users      map[Target][]reference
	// creators may create further targets.
	creators []*Object
}

func newInventory(objects []*Object) *inventory {
	in := &inventory{providers: map[Target][]provider{}, creators: lists.Filter(objects, (*Object).mayCreateTargets)}
	for _, o := range objects {
		var content map[string]any
		_ = utiljson.Unmarshal([]byte(o.JSON), &content) // it was encoded from such a map
		if kind, name, entries := provided(o, content); kind != "" {
			if strings.Contains(fmt.Sprint(entries), "${") || slices.Contains(in.creators, o) {
				entries = nil
			}
			target := Target{kind, o.Namespace, name}
			in.providers[target] = append(in.providers[target], provider{o, sets.New(entries...)})
		}
		if !deployment.IsUnit(o.Kind) { // its controller checks what it requires, and its values are for a chart
			walk(content, nil, func(path diagnosis.Path, value any) { in.addReferences(o, path, value) })
		}
	}
	in.users = lists.Index(in.references, func(r reference) Target { return r.Target })
	return in
}

func (in *inventory) satisfies(n need) bool {
	return slices.ContainsFunc(in.providers[n.Target], func(p provider) bool {
		return n.entry == "" || len(p.entries) == 0 || p.entries.Has(n.entry)
	})
}

func at(value any, path ...any) any { return diagnosis.Path(path).In(value) }

// textAt returns a string or a number as a text, and otherwise "".
func textAt(value any, path ...any) string {
	return fmt.Sprint(cmp.Or(diagnosis.Scalar(at(value, path...)), ""))
}

func keysOf(values ...any) (keys []string) {
	for _, value := range values {
		fields, _ := value.(map[string]any)
		keys = append(keys, sets.KeySet(fields).UnsortedList()...)
	}
	return keys
}

// column returns a field of each element of a list.
func column(value any, field string) (texts []string) {
	list, _ := value.([]any)
	for _, element := range list {
		if text := textAt(element, field); text != "" {
			texts = append(texts, text)
		}
	}
	return texts
}

// provided returns the target that an object is or stands for. The kind is "" if there is none.
func provided(o *Object, content map[string]any) (kind, name string, entries []string) {
	spec := content["spec"]
	switch o.Kind.String() {
	case secret, claim:
		return o.Kind.Kind, o.Name, keysOf(content["data"], content["stringData"])
	case configMap: // unlike an empty Secret, an empty ConfigMap is seldom filled later
		return configMap, o.Name, append(keysOf(content["data"], content["binaryData"]), "")
	case service:
		if textAt(spec, "externalName") != "" {
			return service, o.Name, nil
		}
		return service, o.Name, append(column(at(spec, "ports"), "name"), column(at(spec, "ports"), "port")...)
	case "SealedSecret.bitnami.com":
		return secret, o.Name, keysOf(at(spec, "encryptedData"), at(spec, "template", "data"))
	case "Certificate.cert-manager.io":
		return secret, textAt(spec, "secretName"), nil
	case "ExternalSecret.external-secrets.io":
		template := at(spec, "target", "template")
		entries = keysOf(at(template, "data"))
		if len(entries) == 0 || textAt(template, "mergePolicy") == "Merge" {
			entries = append(entries, column(at(spec, "data"), "secretKey")...)
			if at(spec, "dataFrom") != nil {
				entries = nil
			}
		}
		if at(template, "templateFrom") != nil || textAt(spec, "target", "creationPolicy") == "Merge" {
			entries = nil
		}
		return cmp.Or(textAt(spec, "target", "manifest", "kind"), secret), cmp.Or(textAt(spec, "target", "name"), o.Name), entries
	}
	return "", "", nil
}

// referenceFields match the keys that lead to a reference. Custom resources mostly copy the names of Kubernetes' fields.
var referenceFields = []struct {
	kind    string
	pattern *regexp.Regexp
}{
	{secret, regexp.MustCompile(`([sS]ecret(KeyRef|Ref|s)?|\.certificateRefs|^spec\.tls)$`)},
	{configMap, regexp.MustCompile(`([cC]onfigMap(Key)?Ref|\.(volumes|sources)\.configMap)$`)},
	{claim, regexp.MustCompile(`\.persistentVolumeClaim$`)},
	{service, regexp.MustCompile(`(\.backendRefs|([bB]ackend|clientConfig)\.service|^spec\.routes\.services)$`)},
}

func (in *inventory) addReferences(o *Object, path diagnosis.Path, value any) {
	fields, _ := value.(map[string]any)
	if isOptional, _ := fields["optional"].(bool); fields == nil || isOptional {
		return
	}
	if fields["containers"] != nil {
		in.addPodReferences(o, fields)
	}
	for _, key := range []string{"configSecret", "existingSecret"} {
		if name := textAt(fields, key); name != "" && !apiserver.IsBuiltIn(o.Kind.Group) {
			in.references = append(in.references, reference{need{Target: Target{secret, o.Namespace, name}}, o, append(slices.Clip(path), key)})
		}
	}
	keys := strings.Join(path.Keys(), ".")
	for _, field := range referenceFields {
		if !field.pattern.MatchString(keys) || cmp.Or(textAt(fields, "kind"), field.kind) != field.kind {
			continue
		}
		for _, key := range []string{"name", "secretName", "claimName"} {
			if name := textAt(fields, key); name != "" {
				target := Target{field.kind, cmp.Or(textAt(fields, "namespace"), o.Namespace), name}
				in.references = append(in.references, reference{need{Target: target}, o, append(slices.Clip(path), key)})
				in.addEntries(o, target, path, fields)
			}
		}
	}
}

var entryField = regexp.MustCompile(`^(key|items\.key|port|port\.name|port\.number)$`)

func (in *inventory) addEntries(o *Object, target Target, path diagnosis.Path, fields map[string]any) {
	walk(fields, nil, func(inner diagnosis.Path, value any) {
		if entry := textAt(value); entry != "" && entryField.MatchString(strings.Join(inner.Keys(), ".")) {
			in.references = append(in.references, reference{need{target, entry}, o, slices.Concat(path, inner)})
		}
	})
}

// addPodReferences adds what Kubernetes' visitors find in a Pod's spec. They know all kinds of volumes, but tell neither the
// field nor whether a reference is optional.
func (in *inventory) addPodReferences(o *Object, spec map[string]any) {
	var pod corev1.Pod
	_ = runtime.DefaultUnstructuredConverter.FromUnstructured(spec, &pod.Spec) // the server reports the error
	optional := sets.New[string]()
	walk(spec, nil, func(_ diagnosis.Path, value any) {
		if textAt(value, "optional") == "true" {
			optional.Insert(textAt(value, "name"), textAt(value, "secretName"))
		}
	})
	visitor := func(kind string) podutil.Visitor {
		return func(name string) bool {
			if !optional.Has(name) {
				in.references = append(in.references, reference{need: need{Target: Target{kind, o.Namespace, name}}, from: o})
			}
			return true
		}
	}
	podutil.VisitPodSecretNames(&pod, visitor(secret))
	podutil.VisitPodConfigmapNames(&pod, visitor(configMap))
}
