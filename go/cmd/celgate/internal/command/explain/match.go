package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apiserver/pkg/admission"
	"k8s.io/kubernetes/pkg/kubeapiserver/admission/exclusion"
)

// criteria adapts match constraints, or a subset of them, to matching.MatchCriteria.
type criteria admissionregistrationv1.MatchResources

// GetParsedNamespaceSelector implements matching.MatchCriteria.
func (c *criteria) GetParsedNamespaceSelector() (labels.Selector, error) {
	return selector(c.NamespaceSelector)
}

// GetParsedObjectSelector implements matching.MatchCriteria.
func (c *criteria) GetParsedObjectSelector() (labels.Selector, error) {
	return selector(c.ObjectSelector)
}

// GetMatchResources implements matching.MatchCriteria.
func (c *criteria) GetMatchResources() admissionregistrationv1.MatchResources {
	return admissionregistrationv1.MatchResources(*c)
}

func selector(s *metav1.LabelSelector) (labels.Selector, error) {
	if s == nil {
		return labels.Everything(), nil
	}
	return metav1.LabelSelectorAsSelector(s)
}

// whyUnmatched returns why constraints do not match a request, or "" if they match or are nil. It runs upstream's
// matcher on all constraints, and then on one at a time.
func (p *policyExplainer) whyUnmatched(constraints *admissionregistrationv1.MatchResources) string {
	a := p.request.Request
	resource := a.GetResource().GroupResource()
	if slices.Contains(exclusion.Excluded(), resource) ||
		resource.Group == admissionregistrationv1.GroupName && strings.Contains(resource.Resource, "admissionpolic") {
		return "no policy applies to " + resource.String()
	}
	fails := func(part criteria) bool {
		matches, _, _, err := p.matcher.Matches(a, p.request.Interfaces, &part)
		return err == nil && !matches
	}
	if constraints == nil || !fails(criteria(*constraints)) {
		return ""
	}
	request := fmt.Sprintf("%s of %s", a.GetOperation(), resource)
	if a.GetSubresource() != "" {
		request += "/" + a.GetSubresource()
	}
	switch {
	case fails(criteria{ResourceRules: constraints.ResourceRules, MatchPolicy: constraints.MatchPolicy}):
		return "no resource rule matches " + request + " in " + a.GetResource().Version
	case fails(criteria{ExcludeResourceRules: constraints.ExcludeResourceRules, MatchPolicy: constraints.MatchPolicy}):
		return "excludeResourceRules have " + request
	case fails(criteria{NamespaceSelector: constraints.NamespaceSelector}):
		return fmt.Sprintf("namespaceSelector requires %s, but namespace %s has %s",
			metav1.FormatLabelSelector(constraints.NamespaceSelector), a.GetNamespace(), p.namespaceLabels(a))
	case fails(criteria{ObjectSelector: constraints.ObjectSelector}):
		return fmt.Sprintf("objectSelector requires %s, but the object has %s",
			metav1.FormatLabelSelector(constraints.ObjectSelector), p.redactor.Hide(objectLabels(a)))
	}
	return "its constraints do not match"
}

func (e *Explainer) namespaceLabels(a admission.Attributes) string {
	namespace, err := e.server.Informers().Core().V1().Namespaces().Lister().Get(a.GetNamespace())
	if err != nil {
		return "no labels"
	}
	return labelText(namespace.Labels)
}

func objectLabels(a admission.Attributes) string {
	accessor, err := meta.Accessor(a.GetObject())
	if err != nil {
		return "no labels"
	}
	return labelText(accessor.GetLabels())
}

func labelText(set labels.Set) string { return cmp.Or(set.String(), "no labels") }
