// Package taint finds what policies derive from the values of Secrets, so that it can be kept out of the output.
package taint

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/types"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"
	plugincel "k8s.io/apiserver/pkg/admission/plugin/cel"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/objectdiff"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/policyset"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
	"github.com/celgate/celgate/go/internal/trace"
)

// Redactor keeps the values of Secrets out of the output about one request.
//
// Searching the output for the values is not enough, because an expression can split or convert them. So an expression
// that may read a secret field is tainted, and its result shows only booleans and strings that are known to be public.
type Redactor struct {
	values *secrets.Values
	// objectFields are the secret fields of object and oldObject. They include fields that a tainted mutation writes.
	objectFields []policyset.Path
	paramFields  map[*trace.Evaluation][]policyset.Path
	// public has the keys of the inputs, the values of their other fields, and the literals of the policies.
	public map[string]bool
}

// AddSecrets adds the values of the Secrets that a request's policies could read, and the texts that they have derived from these.
func AddSecrets(values *secrets.Values, request *apiserver.Evaluated, policies *policyset.Set) error {
	if len(request.Trace.Evaluations) == 0 { // nothing is derived
		values.AddAll(request.Secrets())
		return nil
	}
	r, err := New(request, policies)
	if err != nil {
		return fmt.Errorf("finding the values of Secrets: %w", err)
	}
	if !r.values.IsEmpty() {
		r.addDerivedTexts(&request.Trace, policies)
		values.AddAll(r.values)
	}
	return nil
}

// New returns the redactor for a request.
func New(request *apiserver.Evaluated, policies *policyset.Set) (*Redactor, error) {
	r := &Redactor{values: request.Secrets(), paramFields: map[*trace.Evaluation][]policyset.Path{}, public: map[string]bool{}}
	if r.values.IsEmpty() {
		return r, nil
	}
	if err := r.addRequest(request); err != nil {
		return nil, err
	}
	for _, e := range request.Trace.Evaluations {
		policy := policies.Of(e)
		if policy == nil {
			continue
		}
		r.addLiterals(policy)
		fields, err := r.addObject(plugincel.ParamsVarName, e.Param)
		if err != nil {
			return nil, err
		}
		r.paramFields[e] = fields
		for i, mutation := range e.Mutations {
			if err := r.addMutation(mutation, r.IsTainted(policy, e, policyset.ExpressionOf(policy.Mutations[i]))); err != nil {
				return nil, err
			}
		}
	}
	return r, nil
}

// addRequest adds the old object, and the object as it was before any mutation.
func (r *Redactor) addRequest(request *apiserver.Evaluated) error {
	versioned, err := admission.NewVersionedAttributes(request.Request, request.Request.GetKind(), request.Interfaces)
	if err != nil {
		return err
	}
	original := versioned.VersionedObject.Object()
	for _, e := range request.Trace.Evaluations {
		if len(e.Mutations) > 0 {
			original = e.Mutations[0].Before
			break
		}
	}
	fields, err := r.addObject(plugincel.ObjectVarName, original)
	if err != nil {
		return err
	}
	oldFields, err := r.addObject(plugincel.OldObjectVarName, versioned.VersionedOldObject.Object())
	r.objectFields = slices.Concat(fields, oldFields)
	return err
}

// addObject adds the public strings of an object, which may be nil, and returns its secret fields.
func (r *Redactor) addObject(variable string, object runtime.Object) (fields []policyset.Path, err error) {
	if object == nil {
		return nil, nil
	}
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
	if err != nil {
		return nil, err
	}
	visitScalars(policyset.Path{variable}, content, func(path policyset.Path, value any) {
		for _, key := range path {
			r.public[key] = true
		}
		if r.containsSecret(value) {
			fields = append(fields, path)
		} else if text, ok := value.(string); ok {
			r.public[text] = true
		}
	})
	return fields, nil
}

func (r *Redactor) addLiterals(policy *policyset.Policy) {
	for _, e := range policy.Expressions() {
		tree := e.Parse()
		if tree == nil {
			continue
		}
		ast.PreOrderVisit(tree.Expr(), ast.NewExprVisitor(func(node ast.Expr) {
			for _, field := range node.AsStruct().Fields() {
				r.public[field.AsStructField().Name()] = true
			}
			if literal, ok := node.AsLiteral().(types.String); ok {
				r.public[string(literal)] = true
				for key := range strings.SplitSeq(string(literal), "/") { // it may be a JSON pointer
					r.public[unescapePointer.Replace(key)] = true
				}
			}
		}))
	}
}

var unescapePointer = strings.NewReplacer("~1", "/", "~0", "~")

// addMutation marks the fields to which a mutation writes secrets, because later policies may read them.
func (r *Redactor) addMutation(mutation trace.Mutation, tainted bool) error {
	before, err := runtime.DefaultUnstructuredConverter.ToUnstructured(mutation.Before)
	if err != nil {
		return err
	}
	after, err := runtime.DefaultUnstructuredConverter.ToUnstructured(mutation.After)
	if err != nil {
		return err
	}
	for _, change := range objectdiff.Compare(before, after) {
		if !tainted && !r.containsSecret(change.New) {
			continue
		}
		visitScalars(fieldOf(change), change.New, func(path policyset.Path, value any) {
			if text, ok := value.(string); ok && !r.public[text] {
				r.values.Add(text)
			}
			for i, key := range path {
				if !r.public[key] {
					r.values.Add(key)
					r.objectFields = append(r.objectFields, path[:i])
				}
			}
			r.objectFields = append(r.objectFields, path)
		})
	}
	return nil
}

func fieldOf(change objectdiff.Change) policyset.Path {
	return append(policyset.Path{plugincel.ObjectVarName}, diagnosis.Path(change.Path).Keys()...)
}

// visitScalars visits the scalars of a decoded JSON value. An empty map is visited as nil.
func visitScalars(path policyset.Path, value any, visit func(policyset.Path, any)) {
	switch value := value.(type) {
	case map[string]any:
		if len(value) == 0 {
			visit(path, nil)
		}
		for key, inner := range value {
			visitScalars(append(slices.Clip(path), key), inner, visit)
		}
	case []any:
		for _, element := range value {
			visitScalars(path, element, visit)
		}
	default:
		visit(path, value)
	}
}

func (r *Redactor) containsSecret(value any) bool {
	return !reflect.DeepEqual(r.values.HideTree(value), value)
}

// IsTainted reports whether an expression may read a secret field in an evaluation of a policy.
func (r *Redactor) IsTainted(policy *policyset.Policy, e *trace.Evaluation, text string) bool {
	fields := slices.Concat(r.objectFields, r.paramFields[e])
	return len(fields) > 0 && slices.ContainsFunc(fields, policy.ReadsOf(text).Includes)
}

// Hide hides the values of Secrets in a text that no expression has derived from them.
func (r *Redactor) Hide(text string) string { return r.values.Hide(text) }

// Text returns a string, a message or an error as it may be shown.
func (r *Redactor) Text(text string, tainted bool) string {
	if tainted && text != "" && !r.public[text] {
		return secrets.Hidden
	}
	return r.values.Hide(text)
}

// Tree returns a decoded JSON value as it may be shown.
func (r *Redactor) Tree(value any, tainted bool) any {
	switch value := value.(type) {
	case nil, bool:
		return value
	case string:
		return r.Text(value, tainted)
	case map[string]any:
		shown := make(map[string]any, len(value))
		for key, inner := range value {
			if shownKey := r.Text(key, tainted); shownKey == key {
				shown[key] = r.Tree(inner, tainted)
			} else {
				shown[shownKey] = secrets.Hidden // several keys may collapse into this one
			}
		}
		return shown
	case []any:
		shown := make([]any, len(value))
		for i, element := range value {
			shown[i] = r.Tree(element, tainted)
		}
		return shown
	}
	if tainted {
		return secrets.Hidden
	}
	return value
}

// Changes returns changes of the object as they may be shown.
func (r *Redactor) Changes(all []objectdiff.Change) (shown []objectdiff.Change) {
	for _, change := range all {
		tainted := slices.ContainsFunc(r.objectFields, fieldOf(change).Overlaps)
		path := slices.Clone(change.Path)
		for i, step := range path {
			if key, ok := step.(string); ok {
				path[i] = r.Text(key, tainted)
			}
		}
		shown = append(shown, objectdiff.Change{Op: change.Op, Path: path, Old: r.Tree(change.Old, tainted), New: r.Tree(change.New, tainted)})
	}
	return shown
}

// Failure returns a copy of a failure with the message as it may be shown. It returns nil for nil.
func (r *Redactor) Failure(policy *policyset.Policy, e *trace.Evaluation, failure *trace.Failure) *trace.Failure {
	if failure == nil {
		return nil
	}
	tainted := slices.ContainsFunc(policy.Expressions(), func(x policyset.Expression) bool {
		return mayCause(x, failure) && r.IsTainted(policy, e, x.Text)
	})
	shown := *failure
	shown.Message = r.Text(failure.Message, tainted)
	return &shown
}

// mayCause reports whether the message of a failure may come from the evaluation of an expression.
func mayCause(x policyset.Expression, failure *trace.Failure) bool {
	switch {
	case failure.Index < 0:
		return true
	case failure.IsError:
		return x.Index == failure.Index && (x.Role == policyset.Validation || x.Role == policyset.Mutation)
	}
	return x.Index == failure.Index && x.Role == policyset.Message
}

// minPublicEnd keeps short literals from matching a part of a secret value by chance.
const minPublicEnd = 4

// withoutPublicEnds removes the longest public strings from both ends of a message, which are usually its literals.
func (r *Redactor) withoutPublicEnds(message string) string {
	var prefix, suffix int
	for text := range r.public {
		if len(text) >= minPublicEnd && strings.HasPrefix(message, text) {
			prefix = max(prefix, len(text))
		}
		if len(text) >= minPublicEnd && strings.HasSuffix(message, text) {
			suffix = max(suffix, len(text))
		}
	}
	rest := message[prefix:max(prefix, len(message)-suffix)]
	var probe secrets.Values
	probe.Add(rest)
	if rest != "" && strings.Contains(probe.Hide(message), strings.TrimSpace(rest)) { // a short part of a word
		return message
	}
	return rest
}

// addDerivedTexts adds the texts of a trace that come from tainted expressions to the secret values.
func (r *Redactor) addDerivedTexts(t *trace.Trace, policies *policyset.Set) {
	for _, e := range t.Evaluations {
		policy := policies.Of(e)
		if policy == nil {
			continue
		}
		for _, failure := range e.Failures {
			if r.Failure(policy, e, &failure).Message == secrets.Hidden {
				r.values.Add(r.withoutPublicEnds(failure.Message))
			}
		}
		for _, annotation := range e.Annotations {
			for _, declared := range policy.Spec.AuditAnnotations {
				if declared.Key == annotation.Key && !r.public[annotation.Value] && r.IsTainted(policy, e, declared.ValueExpression) {
					r.values.Add(annotation.Value)
				}
			}
		}
	}
}
