// Package poddefaults recognizes changes after which a Pod needs neither defaults nor a round trip (package roundtrip), if it
// needed none before. These take longer than the change itself, and most policies for Pods set only such fields.
//
// A change qualifies if it only sets the fields below, none of them to an empty string, has no null and no empty list or map,
// and adds no container. A test in go/cmd/kube-apiserver/internal/mutations checks the fields against Kubernetes' defaults.
package poddefaults

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/celgate/celgate/go/internal/mutation/jsonpatch"
)

// fields has the members of an object that a change may set. nil allows any value that is filled. The key element is for
// those of a list.
type fields map[string]fields

const element = "*"

// pod has fields that no default reads or writes once they are not empty. They contain no quantities, times or raw JSON.
var pod = fields{
	"metadata": {"annotations": nil, "labels": nil},
	"spec": {
		"affinity": nil, "automountServiceAccountToken": nil, "dnsConfig": nil, "dnsPolicy": nil, "enableServiceLinks": nil,
		"hostAliases": nil, "imagePullSecrets": nil, "nodeSelector": nil, "priorityClassName": nil, "runtimeClassName": nil,
		"schedulerName": nil, "securityContext": nil, "tolerations": nil, "topologySpreadConstraints": nil,
		"containers": {element: container}, "initContainers": {element: container},
	},
}

// container must not have terminationMessagePath, by which HasNewContainer tells.
var container = fields{
	"args": nil, "command": nil, "envFrom": nil, "image": nil, "imagePullPolicy": nil, "name": nil, "securityContext": nil,
	"volumeMounts": nil,
	"env":          {element: {"name": nil, "value": nil, "valueFrom": {"configMapKeyRef": nil, "secretKeyRef": nil}}},
}

// IgnoreConfiguration reports whether an apply configuration qualifies, provided that it adds no container.
func IgnoreConfiguration(configuration map[string]any) bool { return pod.allow(configuration) }

// IgnoreOperation reports whether an operation of a JSON patch qualifies, provided that it adds no container. The patch must
// compile for Pods.
func IgnoreOperation(o jsonpatch.Operation) bool {
	if o.Op == "test" {
		return true
	}
	tokens := o.Tokens()
	// Replacing the spec removes its defaults.
	if o.Op != "add" && o.Op != "replace" || len(tokens) < 2 {
		return false
	}
	target := pod
	for _, token := range tokens {
		if target == nil {
			return isFilled(o.Value)
		}
		if _, isList := target[element]; isList {
			token = element
		}
		var known bool
		if target, known = target[token]; !known {
			return false
		}
	}
	return target.allow(o.Value)
}

// HasNewContainer reports whether a change that otherwise qualifies has added or replaced a container, which lacks its defaults.
func HasNewContainer(changed *corev1.Pod) bool {
	for _, containers := range [...][]corev1.Container{changed.Spec.Containers, changed.Spec.InitContainers} {
		for i := range containers {
			if containers[i].TerminationMessagePath == "" {
				return true
			}
		}
	}
	return false
}

// allow reports whether a value sets only these fields.
func (f fields) allow(value any) bool {
	if f == nil {
		return value != "" && isFilled(value)
	}
	elements, isList := f[element]
	switch value := value.(type) {
	case []any:
		return isList && len(value) > 0 && !slices.ContainsFunc(value, func(v any) bool { return !elements.allow(v) })
	case map[string]any:
		for name, member := range value {
			if inner, known := f[name]; !known || !inner.allow(member) {
				return false
			}
		}
		return !isList && len(value) > 0
	}
	return false
}

// isFilled reports whether a value has no null, which removes a field, and no empty list or map, which a round trip removes.
func isFilled(value any) bool {
	switch value := value.(type) {
	case string, bool, int64:
		return true
	case []any:
		return len(value) > 0 && !slices.ContainsFunc(value, func(v any) bool { return !isFilled(v) })
	case map[string]any:
		for _, member := range value {
			if !isFilled(member) {
				return false
			}
		}
		return len(value) > 0
	}
	return false
}
