package upgrade

import (
	"fmt"
	"slices"
	"strings"

	celast "github.com/google/cel-go/common/ast"
	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/kubernetes/pkg/kubeapiserver/admission/exclusion"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/lint"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/upgrade/sides"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
)

// checkManifest finds the changes of the manifest of a policy or binding. before and after are the errors with which the
// versions refuse to create it, or "".
func (c *comparison) checkManifest(scope *scope, d *manifests.Document, before, after string) {
	name := d.Object.GetKind() + " " + d.Object.GetName()
	if kind := d.Object.GroupVersionKind(); !apiserver.CanServe(c.to, kind) {
		c.addUnserved(d.Place, name, kind)
	}
	s := scope.subjectOf(d)
	if s != nil {
		s.refused = before != ""
	}
	switch {
	case after == "", s != nil && s.compilesDifferently:
	case before == "":
		c.add(&Change{Place: d.Place, Change: Rejected, Object: name, Text: after, Explanation: Explanation{
			"new-expressions", "a new policy may use only what the previous version has, so that a rollback works", "rewrite the expression",
		}})
	default:
		c.addUnknown(d.Place, name, after, "")
	}
}

func (c *comparison) addUnserved(place manifests.Place, object string, kind schema.GroupVersionKind) {
	change := &Change{Place: place, Change: Unserved, Object: object, Field: "apiVersion", Explanation: c.unservedCause(kind)}
	if !apiserver.CanServe(c.from, kind) {
		change.Change = Risk
	}
	c.add(change)
}

func (c *comparison) unservedCause(kind schema.GroupVersionKind) Explanation {
	fix := fmt.Sprintf("remove it, as %s has no version of this kind", c.to)
	for _, other := range apiserver.KindsOf(kind.Group) {
		if other.Kind == kind.Kind && apiserver.CanServe(c.to, other) {
			fix = "use " + other.GroupVersion().String()
			break
		}
	}
	return Explanation{"api-version", fmt.Sprintf("%s does not have %s of %s", c.to, kind.Kind, kind.GroupVersion()), fix}
}

// checkPolicy finds expressions that no longer compile, and references to APIs that are no longer served.
func (c *comparison) checkPolicy(s *subject) error {
	before, err := apiserver.CompileErrors(c.from, s.Policy)
	if err != nil {
		return fmt.Errorf("compiling for %s: %w", c.from, err)
	}
	after, err := apiserver.CompileErrors(c.to, s.Policy)
	if err != nil {
		return fmt.Errorf("compiling for %s: %w", c.to, err)
	}
	s.compilesDifferently = len(before) != len(after)
	for _, e := range after {
		if !slices.ContainsFunc(before, func(old apiserver.CompileError) bool { return old.Field == e.Field }) {
			s.uncompilable = append(s.uncompilable, e.Field)
			explanation := c.explain(&difference{subject: s, field: e.Field, after: sides.Outcome{IsError: true, Text: e.Error}})
			c.addAbout(s, &Change{Change: Compilation, Field: e.Field, Text: e.Error, Explanation: explanation})
		}
	}
	unserved := func(field, effect string, kind schema.GroupVersionKind) {
		c.addAbout(s, &Change{Change: Unserved, Field: field, Text: effect, Explanation: c.unservedCause(kind)})
	}
	if param := s.Spec.ParamKind; param != nil {
		if kind := schema.FromAPIVersionAndKind(param.APIVersion, param.Kind); apiserver.CanServe(c.from, kind) && !apiserver.CanServe(c.to, kind) {
			unserved("spec.paramKind", "the policy cannot be configured, and its failurePolicy applies", kind)
		}
	}
	if s.Spec.MatchConstraints != nil {
		for i, rule := range s.Spec.MatchConstraints.ResourceRules {
			for _, kind := range c.lostKinds(&rule.Rule) {
				unserved(fmt.Sprintf("spec.matchConstraints.resourceRules[%d]", i), "the rule no longer matches "+kind.Kind, kind)
			}
		}
	}
	return nil
}

// lostKinds returns the kinds that a rule names only in versions that are no longer served.
func (c *comparison) lostKinds(rule *v1.Rule) (lost []schema.GroupVersionKind) {
	for _, group := range rule.APIGroups {
		named := slices.DeleteFunc(apiserver.KindsOf(group), func(kind schema.GroupVersionKind) bool {
			resource, _ := meta.UnsafeGuessKindToResource(kind)
			isAboutResource := func(entry string) bool { // or about its subresources
				name, _, _ := strings.Cut(entry, "/")
				return name == resource.Resource || name == "*"
			}
			return !slices.Contains(rule.APIVersions, kind.Version) || !slices.ContainsFunc(rule.Resources, isAboutResource)
		})
		for _, kind := range named {
			remains := func(other schema.GroupVersionKind) bool {
				return other.Kind == kind.Kind && apiserver.CanServe(c.to, other)
			}
			if apiserver.CanServe(c.from, kind) && !slices.Contains(rule.APIVersions, "*") && !slices.ContainsFunc(named, remains) {
				lost = append(lost, kind)
			}
		}
	}
	return lost
}

// checkWebhooks finds webhooks for token reviews and access reviews.
func (c *comparison) checkWebhooks(d *manifests.Document) {
	var configuration struct {
		Webhooks []struct {
			Name  string    `json:"name"`
			Rules []v1.Rule `json:"rules"`
		} `json:"webhooks"`
	}
	if !c.crosses(37) || runtime.DefaultUnstructuredConverter.FromUnstructured(d.Object.Object, &configuration) != nil {
		return // the server has decoded it
	}
	for i, webhook := range configuration.Webhooks {
		for _, rule := range webhook.Rules {
			for _, review := range exclusion.Excluded() {
				if !slices.Contains(rule.APIGroups, review.Group) && !slices.Contains(rule.APIGroups, "*") ||
					!slices.ContainsFunc(rule.Resources, func(name string) bool { return name == review.Resource || name == "*" || name == "*/*" }) {
					continue
				}
				change := &Change{
					Place: d.Place, Change: Risk, Object: d.Object.GetKind() + " " + d.Object.GetName(), Field: fmt.Sprintf("webhooks[%d].rules", i),
					Text: fmt.Sprintf("the rules of webhook %s match token reviews or access reviews", webhook.Name),
					Explanation: Explanation{
						"webhook-reviews", "since 1.37, webhooks are not called for these",
						"if the webhook must see them, set the feature gate ExcludeAdmissionWebhookVirtualResources=false",
					},
				}
				if slices.Contains(rule.Resources, review.Resource) {
					change.Change = Decision
				}
				c.add(change)
			}
		}
	}
}

// checkSyntax finds what changes for requests that were not sent. It runs last, so that it can leave out what a request has shown.
func (c *comparison) checkSyntax(s *subject) {
	if !c.crosses(37) {
		return
	}
	for _, call := range s.orCalls {
		change := &Change{
			Change: Risk, Field: call.Field, lineInField: call.Line,
			Text:        fmt.Sprintf("%s is not optional, so requests that reach this call of %s have another result", call.Receiver, call.Function),
			Explanation: Explanation{orValueCause.Cause, orValueCause.Reason, call.Advice},
		}
		if !s.reached && s.enforces() && s.decides(call) {
			change.Change = Decision
		}
		if !slices.ContainsFunc(c.changes, func(shown *Change) bool {
			return shown.Count > 0 && slices.Contains(shown.subjects, s) && shown.Cause == change.Cause &&
				shown.level() >= change.level() && slices.Contains(s.orCallsOf(shown.Field), call)
		}) {
			c.addAbout(s, change)
		}
	}
	for _, e := range s.Expressions() {
		if line := reusedQuantity(&e); line > 0 {
			c.addAbout(s, &Change{
				Change: Risk, Field: e.Field, lineInField: line,
				Text: "add or sub is called on a quantity that may be read again. This command cannot reproduce the old result",
				Explanation: Explanation{
					"quantity-receiver", "since 1.37, add and sub never change their receiver. Before, they could change one such as 1.5Gi",
					"call them on a new quantity, as in quantity(x).add(y)",
				},
			})
		}
	}
}

// decides reports whether an expression other than a message depends on a call.
func (s *subject) decides(call lint.OrCall) bool {
	return slices.ContainsFunc(s.Expressions(), func(e policyset.Expression) bool {
		return e.Role != policyset.Variable && e.Role != policyset.Message && slices.Contains(s.orCallsOf(e.Field), call)
	})
}

// reusedQuantity returns the line of a call of add or sub on a variable, or 0.
func reusedQuantity(e *policyset.Expression) (line int) {
	if tree := e.Parse(); tree != nil {
		celast.PostOrderVisit(tree.Expr(), celast.NewExprVisitor(func(node celast.Expr) {
			call := node.AsCall()
			if name := call.FunctionName(); (name == "add" || name == "sub") && call.IsMemberFunction() && call.Target().Kind() != celast.CallKind {
				line = max(tree.SourceInfo().GetStartLocation(node.ID()).Line(), 1)
			}
		}))
	}
	return line
}

// addGeneralNotes describes changes that affect no decision about a given request.
func (c *comparison) addGeneralNotes() {
	has := func(wanted func(*policyset.Binding) bool) bool {
		return c.crosses(37) && slices.ContainsFunc(c.subjects, func(s *subject) bool { return slices.ContainsFunc(s.Bindings, wanted) })
	}
	if has(func(b *policyset.Binding) bool { return slices.Contains(b.Spec.ValidationActions, v1.Audit) }) {
		c.note("since 1.37, the audit annotation validation_failure lists up to 50 failures of a request, and not only the first")
	}
	if has(func(b *policyset.Binding) bool { return b.Spec.ParamRef != nil && b.Spec.ParamRef.Name != "" }) {
		c.note("since 1.37, a param that a binding names is found as soon as it is created. Before, it is missing for a moment")
	}
}
