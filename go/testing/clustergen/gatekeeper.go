package clustergen

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	v1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/testing/corpus"
	"github.com/celgate/celgate/go/testing/harness"
)

// Gatekeeper has the policies that Gatekeeper generates, in the forms that a corpus has.
type Gatekeeper struct {
	// Forms names the directories that were read, and Missing those that the corpus lacks.
	Forms, Missing []string

	templates []*template
	pods      []*corev1.Pod
}

// template is a constraint template, as its policy in each form and a sample constraint.
type template struct {
	policies []*v1.ValidatingAdmissionPolicy
	sample   *unstructured.Unstructured
}

// LoadGatekeeper reads Gatekeeper's policies from the corpus in root, which may be empty.
func LoadGatekeeper(root string) (*Gatekeeper, error) {
	library := &Gatekeeper{}
	for _, name := range corpus.GatekeeperForms {
		form, err := corpus.ReadGatekeeper(filepath.Join(root, name))
		if root == "" || errors.Is(err, fs.ErrNotExist) {
			library.Missing = append(library.Missing, name)
			continue
		}
		if err != nil {
			return nil, err
		}
		if len(library.Forms) == 0 {
			library.pods = form.Pods
			for _, sample := range form.Constraints {
				library.templates = append(library.templates, &template{sample: sample})
			}
		}
		library.Forms = append(library.Forms, name)
		for _, t := range library.templates {
			i := slices.IndexFunc(form.Policies, func(p *v1.ValidatingAdmissionPolicy) bool {
				return p.Spec.ParamKind != nil && p.Spec.ParamKind.Kind == t.sample.GetKind()
			})
			if i < 0 {
				return nil, fmt.Errorf("%s has no policy for the constraints of kind %q", filepath.Join(root, name), t.sample.GetKind())
			}
			t.policies = append(t.policies, form.Policies[i])
		}
	}
	return library, nil
}

// Run compares both plugins in clusters with some of the policies, and generated constraints. It needs at least one form.
func (library *Gatekeeper) Run(ctx context.Context, options Options) (*Report, error) {
	report := newReport(notMatched, allowed, denied, failed)
	// These clusters have no outages, because one that hangs prevents the comparison of metrics.
	report.outages = nil
	// A denial takes a matching constraint with the action Deny, and a Pod that violates its template.
	report.minShare = 0.02
	return report, runScripts(ctx, options, report, func(cluster int, prefix string) *harness.Script {
		return library.script(NewGenerator(options.Seed, uint64(cluster), prefix, nil), options.Requests)
	})
}

// manyConstraints is more bindings than the core keeps together in one entry of a cache.
const manyConstraints = 20

// gatekeeperGenerator generates one cluster with Gatekeeper's policies.
type gatekeeperGenerator struct {
	*Generator
	library *Gatekeeper
	// templates are those of the cluster. They are few, because upstream needs about 0.3 ms for each binding.
	templates []*template
	// constraints has the latest version of each constraint, also if it is deleted.
	constraints []*constraint
}

// constraint is a param with its binding.
type constraint struct {
	template *template
	param    *unstructured.Unstructured
	binding  *v1.ValidatingAdmissionPolicyBinding
}

func (library *Gatekeeper) script(generator *Generator, requests int) *harness.Script {
	g := &gatekeeperGenerator{Generator: generator, library: library}
	script := &harness.Script{Cluster: g.cluster()}
	for range requests {
		step := harness.Step{}
		if g.oneIn(8) {
			step.Changes = g.changes()
		}
		step.Request = g.recurringRequest(g.request, busyNamespaces, gatekeeperNames)
		script.Steps = append(script.Steps, step)
	}
	return script
}

func (g *gatekeeperGenerator) cluster() *harness.ClusterSpec {
	cluster := &harness.ClusterSpec{Kinds: g.someKinds(), Authorize: harness.AuthorizeByVerb}
	for _, name := range gatekeeperNamespaces {
		cluster.Namespaces = append(cluster.Namespaces, g.namespace(name))
	}
	for _, i := range g.random.Perm(len(g.library.templates))[:min(pick(g.Generator, 1, 2, 2, 3), len(g.library.templates))] {
		t := g.library.templates[i]
		g.templates = append(g.templates, t)
		resource, _ := meta.UnsafeGuessKindToResource(t.sample.GroupVersionKind())
		cluster.Kinds = append(cluster.Kinds, harness.Kind{Kind: t.sample.GroupVersionKind(), Resource: resource})
		cluster.Policies = append(cluster.Policies, g.policy(t))
		count := pick(g.Generator, 1, 2, 2, 3)
		if g.oneIn(30) {
			count = manyConstraints
		}
		for j := range count {
			c := &constraint{template: t, param: g.param(t, fmt.Sprintf("constraint-%d", j))}
			c.binding = g.binding(c)
			g.constraints = append(g.constraints, c)
			cluster.Params = append(cluster.Params, c.param)
			cluster.Bindings = append(cluster.Bindings, c.binding)
		}
	}
	return cluster
}

// changes returns the changes before a request. Most are of constraints.
func (g *gatekeeperGenerator) changes() []harness.Change {
	c := pick(g.Generator, g.constraints...)
	switch n := g.random.IntN(40); {
	case n == 0:
		return []harness.Change{{Apply: g.policy(c.template)}}
	case n < 4:
		c.binding = g.binding(c)
		return []harness.Change{{Apply: c.binding}}
	case n < 10:
		return []harness.Change{{Apply: g.namespace(pick(g.Generator, gatekeeperNamespaces...))}}
	case n == 10:
		return []harness.Change{{Delete: c.param}}
	case n == 11:
		return []harness.Change{{Delete: c.binding}}
	case n < 14:
		// The informer lacks the new constraint, so requests read it from the API server until its next change.
		deleted := c.param
		c.param = g.editedParam(c)
		return []harness.Change{{Delete: deleted}, {Apply: c.param, Unseen: true}}
	case n < 17:
		c.param = g.param(c.template, c.param.GetName())
		return []harness.Change{{Apply: c.param}, {Apply: c.binding}}
	default:
		c.param = g.editedParam(c)
		return []harness.Change{{Apply: c.param, Unseen: g.oneIn(10)}}
	}
}

func (g *gatekeeperGenerator) namespace(name string) *corev1.Namespace {
	labels := map[string]string{corev1.LabelMetadataName: name, "env": pick(g.Generator, "prod", "prod", "dev")}
	if g.oneIn(20) {
		labels["admission.gatekeeper.sh/ignore"] = "yes"
	}
	return namespace(name, labels)
}

// policyName is the same in all clusters, because the process's metrics keep each name.
func (g *gatekeeperGenerator) policyName(t *template) string {
	return fmt.Sprintf("%stemplate-%d", g.prefix, slices.Index(g.templates, t))
}

// policy returns the policy of a template in a random form, with what Gatekeeper's settings can add to it.
func (g *gatekeeperGenerator) policy(t *template) *v1.ValidatingAdmissionPolicy {
	policy := pick(g.Generator, t.policies...).DeepCopy()
	policy.Name = g.policyName(t)
	policy.Spec.FailurePolicy = pointer(pick(g.Generator, v1.Fail, v1.Fail, v1.Ignore))
	if g.oneIn(2) {
		policy.Spec.MatchConstraints.ResourceRules[0].Operations = []v1.OperationType{v1.OperationAll}
	}
	if g.oneIn(6) {
		policy.Spec.MatchConstraints.MatchPolicy = pointer(v1.Equivalent)
	}
	if g.oneIn(5) {
		addCondition(policy, pick(g.Generator, "request.userInfo.username != 'bob'", "request.operation != 'UPDATE'",
			"!['kube-.*', 'dev'].exists(pattern, variables.anyObject.metadata.namespace.matches(pattern))"))
	}
	// The annotation shows for each request which constraints have matched. Otherwise only the metrics show that for Pods that pass.
	if g.oneIn(2) {
		addAnnotation(policy, "string(params.metadata.name)")
	}
	(&harness.ClusterSpec{Policies: []*v1.ValidatingAdmissionPolicy{policy}}).Default()
	return policy
}

func (g *gatekeeperGenerator) binding(c *constraint) *v1.ValidatingAdmissionPolicyBinding {
	policy, name := g.policyName(c.template), c.param.GetName()
	binding := &v1.ValidatingAdmissionPolicyBinding{ObjectMeta: metav1.ObjectMeta{Name: policy + "-" + name}}
	binding.Spec = v1.ValidatingAdmissionPolicyBindingSpec{
		PolicyName:     policy,
		ParamRef:       &v1.ParamRef{Name: name, ParameterNotFoundAction: pointer(v1.AllowAction)},
		MatchResources: g.emptyMatch(),
		ValidationActions: pick(g.Generator, []v1.ValidationAction{v1.Deny}, []v1.ValidationAction{v1.Deny}, []v1.ValidationAction{v1.Warn},
			[]v1.ValidationAction{v1.Audit}, []v1.ValidationAction{v1.Warn, v1.Audit}, []v1.ValidationAction{v1.Deny, v1.Audit}),
	}
	if g.oneIn(5) {
		binding.Spec.MatchResources.NamespaceSelector = &metav1.LabelSelector{MatchLabels: map[string]string{"env": "prod"}}
	}
	if g.oneIn(10) {
		binding.Spec.MatchResources.ObjectSelector = &metav1.LabelSelector{MatchLabels: map[string]string{"app": "web"}}
	}
	return binding
}
