package cluster

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/internal/trace"
)

// isEncrypted reports whether SOPS has encrypted values of an object.
func isEncrypted(object *unstructured.Unstructured) bool {
	sops, _ := object.Object["sops"].(map[string]any)
	return sops["version"] != nil || sops["mac"] != nil
}

// isEncryptedFile reports whether a value is an encrypted file that kustomize has put into a Secret.
func isEncryptedFile(encoded string) bool {
	decoded, _ := base64.StdEncoding.DecodeString(encoded)
	return bytes.Contains(decoded, []byte(manifests.Encrypted))
}

// encryptedKey identifies an existing object by what a policy knows about it.
type encryptedKey struct{ kind, namespace, name string }

// addKnownPart adds an existing object, of which it takes ownership. SOPS marks all documents of a file, also those in which
// it has encrypted nothing, such as a Namespace beside a Secret.
//
// For namespaces and params, checkEncryptedInputs knows who reads which field. Other plugins read the kinds in declaring, so
// such an object with an encrypted value is left out, with a warning.
func (c *Cluster) addKnownPart(document *manifests.Document, object *unstructured.Unstructured, encrypted []unknownValue) (added bool, err error) {
	key := encryptedKey{object.GetKind(), object.GetNamespace(), object.GetName()}
	if len(hiddenFromPlugins(key.kind, encrypted)) > 0 {
		err = errors.New("it has encrypted values")
	} else {
		err = c.add(object)
	}
	if err != nil && len(encrypted) > 0 {
		c.Warnf("%s %s (%s) is not in force for other objects, as SOPS has encrypted %s", key.kind, key.name, document.Place, encrypted[0].field())
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("%s %s: %w", key.kind, key.name, err)
	}
	delete(c.encrypted, key)
	if len(encrypted) > 0 {
		c.encrypted[key] = encrypted
	}
	if len(encrypted) == 0 || slices.Contains(declaring, key.kind) { // placeholders must not serve as params elsewhere
		c.loaded(document)
	}
	return true, nil
}

// hiddenFromPlugins returns the encrypted values without which an object cannot be in force for others.
func hiddenFromPlugins(kind string, unknown []unknownValue) []unknownValue {
	// Of the last three, mostly the existence matters, and their other fields may well be secret.
	if slices.Contains([]string{"Namespace", "ServiceAccount", "StorageClass", "IngressClass"}, kind) || !slices.Contains(declaring, kind) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(unknown), func(u unknownValue) bool { return len(u.variables) > 0 || u.isIn("annotations") })
}

// isIn reports whether a value is one of an object's labels or annotations.
func (u *unknownValue) isIn(field string) bool {
	return len(u.path) == 4 && u.path[1] == "metadata" && u.path[2] == field
}

// checkEncryptedInputs makes a response undecided if it depends on an encrypted value of a param, the namespace or the
// old object.
func (c *Cluster) checkEncryptedInputs(v *Response) {
	if v.Operation == settings.Update && v.Decision == Denied && !v.Evaluated.DeniedByPolicy {
		for _, u := range c.encrypted[encryptedKey{v.Kind, v.Namespace, v.Name}] {
			if u.isNamedBy(v) {
				v.setUnknownValues([]unknownValue{u}, "the server compares with its old value")
				return
			}
		}
	}
	if len(c.encrypted) == 0 || !v.Evaluated.Validated && !v.Evaluated.DeniedByPolicy && !v.Evaluated.DeniedByPodSecurity {
		return
	}
	inputs := c.encryptedAs("namespaceObject", encryptedKey{"Namespace", "", v.Namespace})
	for _, u := range inputs {
		if reader := c.labelReader(v, u); reader != "" {
			v.setUnknownValues([]unknownValue{u}, reader+" reads")
			return
		}
	}
	if v.Operation != settings.Create {
		inputs = append(inputs, c.encryptedAs("oldObject", encryptedKey{v.Kind, v.Namespace, v.Name})...)
	}
	denial, byPolicy := v.Denial()
	for _, e := range v.Evaluated.Trace.Evaluations {
		if v.Decision == Denied && !e.Mutating && (!byPolicy || e.Policy != denial.Policy) {
			continue
		}
		params, labels := c.encryptedParams(e)
		isRead := func(u unknownValue) bool { return c.server.ReadsOf(e).Includes(u.path) }
		read := append(lists.Filter(slices.Concat(inputs, params), isRead), labels...)
		if len(read) > 0 {
			v.setUnknownValues(read, "policy "+e.Policy+" reads")
			return
		}
	}
}

// labelReader returns what selects by a label of the namespace, or "" if the value is not such a label.
func (c *Cluster) labelReader(v *Response, u unknownValue) string {
	if !u.isIn("labels") {
		return ""
	}
	if v.Kind == "Pod" && strings.HasPrefix(u.path[3], "pod-security.kubernetes.io/") {
		return "Pod Security"
	}
	if policy := c.server.SelectingByNamespaceLabels(&v.Evaluated, func(key string) bool { return key == u.path[3] }); policy != nil {
		return "policy " + policy.Name
	}
	return ""
}

// encryptedParams returns the encrypted values of an evaluation's param, and the encrypted labels by which its binding
// selects params.
func (c *Cluster) encryptedParams(e *trace.Evaluation) (values, labels []unknownValue) {
	policy := c.server.Policies().Of(e)
	if policy == nil || policy.Spec.ParamKind == nil {
		return nil, nil
	}
	if param, ok := e.Param.(metav1.Object); ok {
		values = c.encryptedAs("params", encryptedKey{policy.Spec.ParamKind.Kind, param.GetNamespace(), param.GetName()})
	}
	binding := policy.Binding(e.Binding)
	if binding == nil || binding.Spec.ParamRef == nil {
		return values, nil
	}
	selector, err := metav1.LabelSelectorAsSelector(binding.Spec.ParamRef.Selector)
	if err != nil {
		return values, nil
	}
	requirements, _ := selector.Requirements()
	for _, requirement := range requirements {
		isSelected := func(u unknownValue) bool { return u.isIn("labels") && u.path[3] == requirement.Key() }
		for key, encrypted := range c.encrypted {
			if key.kind == policy.Spec.ParamKind.Kind && slices.ContainsFunc(encrypted, isSelected) {
				labels = append(labels, unknownValue{path: policyset.Path{"params", "metadata", "labels", requirement.Key()}})
			}
		}
	}
	return values, labels
}

// encryptedAs returns the encrypted values of an existing object, as a policy reaches them through a variable.
func (c *Cluster) encryptedAs(variable string, key encryptedKey) (values []unknownValue) {
	for _, u := range c.encrypted[key] {
		u.path = append(policyset.Path{variable}, u.path[1:]...)
		values = append(values, u)
	}
	return values
}
