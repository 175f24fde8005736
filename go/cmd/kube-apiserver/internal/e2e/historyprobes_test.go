package e2e

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"path"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/celgate/celgate/go/testing/harness"
)

// historyProbe is a dry run whose answers are compared.
type historyProbe struct {
	method, contentType string
	object              *historyObject
}

// probes generates the requests that follow a step: a built-in object and two Widgets for each slot of bindings.
func (h *history) probes() (probes []historyProbe) {
	for _, slot := range bindingSlots {
		probes = append(probes, h.builtInProbe(h.selecting(slot)))
		if crd := h.crds[widgetKind]; crd != nil {
			probes = append(probes, h.widgetProbe(crd, h.selecting(slot)), h.widgetProbe(crd, h.selecting(slot)))
		}
	}
	return probes
}

// selecting returns the labels that select the bindings of a slot with their policies. Each plugin is left out at times, as a
// denial hides the later plugins.
func (h *history) selecting(slot string) fields {
	labels := fields{}
	if !h.oneIn(3) {
		labels["history"] = h.name
	}
	for _, plugin := range policyPlugins {
		if h.oneIn(4) {
			continue
		}
		policy := h.pick(policySlots...)
		if binding := h.objects[plugin+slot]; binding != nil {
			policy = binding.policy
		}
		labels[plugin] = h.name + policy
		labels[plugin+"Binding"] = slot
	}
	return labels
}

// someNamespace prefers a namespace that exists.
func (h *history) someNamespace() string {
	slot := h.pick(namespaceSlots...)
	for try := 0; try < 3 && h.objects[slot] == nil; try++ {
		slot = h.pick(namespaceSlots...)
	}
	return h.name + "-" + slot
}

func (h *history) builtInProbe(labels fields) historyProbe {
	namespace := h.someNamespace()
	object := newObject("v1", "ConfigMap", "configmaps", namespace, "probe", fields{"data": fields{"key": "value"}})
	if h.oneIn(3) {
		object = newObject("autoscaling/"+h.pick("v1", "v2"), "HorizontalPodAutoscaler", "horizontalpodautoscalers", namespace, "probe", fields{
			"spec": fields{"maxReplicas": 3, "scaleTargetRef": fields{"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"}},
		})
	}
	return historyProbe{http.MethodPost, h.pick(runtime.ContentTypeJSON, runtime.ContentTypeProtobuf), object.labelled(labels)}
}

// widgetProbe creates a Widget, or updates one that may have been stored under an earlier version of the CRD.
func (h *history) widgetProbe(crd *crdSpec, labels fields) historyProbe {
	namespace := h.pick(crd.scopeOf([]string{h.someNamespace()})...)
	if h.objects[widgetKind+" "+namespace+"/stored"] != nil && h.oneIn(2) {
		patch := h.customObject(crd, namespace, "stored")
		if h.oneIn(2) {
			delete(patch.content, "spec")
		}
		return historyProbe{http.MethodPatch, "application/merge-patch+json", patch.labelled(labels)}
	}
	name := h.pick("probe", "probe", "probe", unconvertible)
	return historyProbe{http.MethodPost, runtime.ContentTypeJSON, h.customObject(crd, namespace, name).labelled(labels)}
}

func (p historyProbe) send(c *cluster) response {
	target := p.object.path
	if p.method == http.MethodPost {
		target = path.Dir(target)
	}
	body := p.object.json()
	if p.contentType == runtime.ContentTypeProtobuf {
		var encoded bytes.Buffer
		typed, err := harness.Decode(body)
		if err == nil {
			err = protobuf.NewSerializer(scheme.Scheme, scheme.Scheme).Encode(typed, &encoded)
		}
		if err != nil {
			return response{body: err.Error()}
		}
		body = encoded.Bytes()
	}
	return c.call(p.method, target+"?dryRun=All", p.contentType, body)
}

func (p historyProbe) String() string {
	return fmt.Sprintf("%s %s as %s: %s", p.method, p.object.path, p.contentType, p.object.json())
}

func (o *historyObject) json() []byte {
	text, _ := json.Marshal(o.content) // it has only maps, slices and scalars
	return text
}

// probeOutcomes are texts that some answers must contain.
var probeOutcomes = map[string]string{
	"admitted":              `"creationTimestamp":`,
	"mutated with a param":  `.x":"edition`,
	"mutated by a manifest": `"static":"edition`,
	"warned with a param":   `.x edition`,
	"judged by a manifest":  `static edition`,
	"denied by a policy":    `"message":"ValidatingAdmissionPolicy `,
	"seen by a webhook":     `webhook /`,
	"unknown paramKind":     `failed to find resource referenced by paramKind`,
	"missing param":         `no params found`,
	"failed conversion":     `cannot convert`,
}

func (r response) timedOut() bool { return strings.Contains(r.body, "context deadline exceeded") }

// outcomes returns the keys of probeOutcomes that an answer has.
func (r response) outcomes() (found []string) {
	text := r.body + strings.Join(r.warnings, "\n")
	for outcome, sign := range probeOutcomes {
		if strings.Contains(text, sign) {
			found = append(found, outcome)
		}
	}
	return found
}
