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
	upstream "k8s.io/apiserver/pkg/admission/plugin/policy/validating"
	"k8s.io/kubernetes/pkg/kubeapiserver/admission/exclusion"
)

// whyUnmatched returns why constraints do not match a request, or "" if they match or are nil. It runs upstream's
// matcher on all constraints, and then on one at a time.
func (p *policyExplainer) whyUnmatched(constraints *admissionregistrationv1.MatchResources) string {
	a := p.request.Request
	resource := a.GetResource().GroupResource()
	if slices.Contains(exclusion.Excluded(), resource) ||
		resource.Group == admissionregistrationv1.GroupName && strings.Contains(resource.Resource, "admissionpolic") {
		return "no policy applies to " + resource.String()
	}
	type criteria = admissionregistrationv1.MatchResources
	fails := func(part criteria) bool {
		part.NamespaceSelector = cmp.Or(part.NamespaceSelector, &metav1.LabelSelector{})
		part.ObjectSelector = cmp.Or(part.ObjectSelector, &metav1.LabelSelector{})
		binding := &admissionregistrationv1.ValidatingAdmissionPolicyBinding{}
		binding.Spec.MatchResources = &part
		matches, err := p.matcher.BindingMatches(a, p.request.Interfaces, upstream.NewValidatingAdmissionPolicyBindingAccessor(binding))
		return err == nil && !matches
	}
	if constraints == nil || !fails(*constraints) {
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
			metav1.FormatLabelSelector(constraints.NamespaceSelector), a.GetNamespace(),
			labelText(p.server.Informers().Core().V1().Namespaces().Lister().Get(a.GetNamespace())))
	case fails(criteria{ObjectSelector: constraints.ObjectSelector}):
		return fmt.Sprintf("objectSelector requires %s, but the object has %s",
			metav1.FormatLabelSelector(constraints.ObjectSelector), p.redactor.Hide(labelText(meta.Accessor(a.GetObject()))))
	}
	return "its constraints do not match"
}

// labelText describes the labels of an object that may not have been found.
func labelText(object metav1.Object, err error) string {
	if err != nil || len(object.GetLabels()) == 0 {
		return "no labels"
	}
	return labels.Set(object.GetLabels()).String()
}
