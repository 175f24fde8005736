package harness

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apiserver/pkg/admission"

	"github.com/celgate/celgate/go/internal/objecttest"
)

// Upstream builds the variables of expressions anew for each caller and section, with small differences. Each variable is the
// same in both engines: as a whole, field by field, and as the value of a patch.
func TestVariablesAsUpstream(t *testing.T) {
	c := newVariableComparison(t)
	for _, s := range sections {
		t.Run("whole/"+s.name, func(t *testing.T) { c.compareWhole(t, s) })
	}
	for _, s := range sections {
		t.Run("fields/"+s.name, func(t *testing.T) { c.compareFields(t, s) })
	}
	t.Run("patches/without matchConditions", func(t *testing.T) { c.comparePatches(t, nil) })
	t.Run("patches/after matchConditions", func(t *testing.T) { c.comparePatches(t, []string{"true"}) })
}

// variableComparison has all plugins of both engines in one cluster.
type variableComparison struct {
	state *State
	// upstream and celgate have a function for each caller.
	upstream, celgate [3]func(*Request) Outcome
	refresh           []func() error
	requests          []namedRequest
}

func newVariableComparison(t *testing.T) *variableComparison {
	ctx := t.Context()
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	mutators, err := NewMutatingPair(ctx)
	must(err)
	state := mutators.State
	fillVariableCluster(t, state)
	for _, binding := range probeBindings() {
		must(state.Apply(Change{Apply: binding}))
	}
	oracle, err := NewOracleOf(state)
	must(err)
	celgate, err := NewCelgateOf(ctx, state)
	must(err)
	server, err := StartWebhookServer()
	must(err)
	t.Cleanup(server.Close)
	webhooks, err := NewWebhookPair(state, server)
	must(err)

	validate := func(v Validator) func(*Request) Outcome {
		return func(request *Request) Outcome { return Observe(ctx, v, request.Copy(), state.Objects()) }
	}
	mutate := func(m Mutator) func(*Request) Outcome {
		return func(request *Request) Outcome { return Mutate(ctx, m, request.Copy(), state.Objects()) }
	}
	return &variableComparison{
		state:    state,
		upstream: [3]func(*Request) Outcome{validate(oracle), mutate(mutators.Upstream), validate(webhooks.Upstream)},
		celgate:  [3]func(*Request) Outcome{validate(celgate), mutate(mutators.Celgate), validate(webhooks.Celgate)},
		refresh: []func() error{
			func() error { return oracle.Refresh(ctx) }, func() error { return celgate.Refresh(ctx) }, func() error { return mutators.refresh(ctx) },
		},
		requests: namedRequests(t, variableRequests()...),
	}
}

// install replaces a policy or the webhook configuration.
func (c *variableComparison) install(t *testing.T, object runtime.Object, params richKind, probes []string) {
	declare(object, params, slices.ContainsFunc(probes, func(probe string) bool { return strings.Contains(probe, "variables") }))
	if err := c.state.Apply(Change{Apply: object}); err != nil {
		t.Fatal(err)
	}
	for _, refresh := range c.refresh {
		if err := refresh(); err != nil {
			t.Fatal(err)
		}
	}
}

// send returns upstream's outcome, and how celgate's differs, "" if it does not.
func (c *variableComparison) send(caller caller, request *Request) (want Outcome, difference string) {
	if caller == mutatingCaller && request.Operation == admission.Delete {
		return Outcome{}, "" // the plugins do not handle deletions
	}
	want, got := c.upstream[caller](request), c.celgate[caller](request)
	if want.Equal(&got) || want.Status != "" && got.Status != "" && canDeny(got.Status, func() string { return c.upstream[caller](request).Status }) {
		return want, ""
	}
	if want.Object != nil && got.Object != nil {
		return want, objecttest.Diff(got.Object, want.Object)
	}
	want.Object, got.Object = nil, nil
	return want, fmt.Sprintf("upstream: %s\ncelgate: %s", want, got)
}

// sendAll sends all requests. It returns upstream's answers as one text, and the first difference.
func (c *variableComparison) sendAll(caller caller) (answers, difference string) {
	for _, request := range c.requests {
		want, difference := c.send(caller, request.Request)
		if difference != "" {
			return answers, request.description + "\n" + difference
		}
		answers += fmt.Sprint(want.Status, want.Warnings, want.Annotations)
	}
	return answers, ""
}

// compareTexts compares the values of string expressions, which share one policy. It returns upstream's answers. If the engines
// differ, it tries each expression alone to name the culprits.
func (c *variableComparison) compareTexts(t *testing.T, s section, params richKind, probes []string) string {
	c.install(t, s.show(probes), params, probes)
	answers, difference := c.sendAll(s.caller)
	if difference == "" {
		return answers
	}
	found := false
	for _, probe := range probes {
		c.install(t, s.show([]string{probe}), params, []string{probe})
		if _, alone := c.sendAll(s.caller); alone != "" {
			found = true
			t.Errorf("%s\nwith a %s as param, in the %s", probe, params.kind, strings.ReplaceAll(alone, probe, "..."))
		}
	}
	if !found {
		t.Errorf("with a %s as param, in the %s", params.kind, difference)
	}
	return answers
}

func (c *variableComparison) compareWhole(t *testing.T, s section) {
	for _, variable := range celVariables {
		answers := c.compareTexts(t, s, builtinKind, wholeProbes(variable))
		if variable == "params" || variable == "variables" {
			c.compareTexts(t, s, customKind, wholeProbes(variable))
		}
		// These parts of the longest texts show that the probes compile, and that no limit hides their values.
		for _, part := range []string{"uid:string u", "memory:string 64Mi", "kind=kind", "true,false,false,true"} {
			if variable == "object" && !t.Failed() && !strings.Contains(answers, part) {
				t.Errorf("upstream's answers lack %q: %s", part, answers)
			}
		}
	}
}

// variableContent is a variable with a value that has all its fields.
type variableContent struct {
	variable string
	// kind is that of params, and of the objects of requests.
	kind    richKind
	content []byte
}

func variableContents() (all []variableContent) {
	for _, kind := range []richKind{builtinKind, customKind} {
		all = append(all,
			variableContent{"object", kind, kind.object(objectVariant, usualNamespace, "web")},
			variableContent{"oldObject", kind, kind.object(oldObjectVariant, usualNamespace, "web")},
			variableContent{"params", kind, kind.object(paramVariant, usualNamespace, paramName)})
	}
	return append(all,
		variableContent{"request", builtinKind, []byte(requestContent)},
		variableContent{"namespaceObject", builtinKind, namespaceKind.object(namespaceVariant, "", usualNamespace)})
}

// compareFields selects each field by its name, so that the core gets only a part of each variable.
func (c *variableComparison) compareFields(t *testing.T, s section) {
	for _, v := range variableContents() {
		probes := fieldProbes("dyn("+v.variable+")", v.content)
		c.compareTexts(t, s, v.kind, each(probes, func(condition string) string { return "string(" + condition + ")" }))
		if s.test == nil || v.variable != "request" && v.variable != "namespaceObject" {
			continue
		}
		// The core composes these two variables, depending on the fields that a plan reads. The prefilter does so, too.
		for _, probe := range probes {
			c.install(t, s.test(probe), v.kind, nil)
			if _, difference := c.sendAll(s.caller); difference != "" {
				t.Errorf("%s\nin the %s", probe, difference)
			}
		}
	}
}

// comparePatches writes variables and their parts into a custom resource, which has a field for any value, and into the fields
// of a built-in object that have their type.
func (c *variableComparison) comparePatches(t *testing.T, conditions []string) {
	anything := []string{"spec", "anything", "value"}
	write := func(v variableContent, into richKind, target []string) {
		jsonPatches, configurations := patchProbes(v.variable, v.content, target)
		request := namedRequests(t, richUpdate(into, usualNamespace))[0]
		c.compareMutations(t, conditions, v.kind, request, jsonPatches)
		c.compareMutations(t, conditions, v.kind, request, configurations)
	}
	for _, v := range variableContents() {
		isObject := v.variable == "object" || v.variable == "oldObject"
		if v.variable != "request" && (v.kind == builtinKind || !isObject) {
			write(v, builtinKind, nil)
		}
		// Match conditions do not change how a custom resource is read.
		if conditions == nil && (v.kind == customKind || !isObject) {
			write(v, customKind, anything)
		}
	}
	for _, variable := range []string{"authorizer", "authorizer.requestResource", "variables", "variables.param", "variables.space"} {
		write(variableContent{variable, builtinKind, []byte("{}")}, customKind, anything)
	}
}

// compareMutations applies each mutation alone. They are branches of one expression, because policies take long to compile, and
// the name of a request selects the branch.
func (c *variableComparison) compareMutations(t *testing.T, conditions []string, params richKind, request namedRequest, mutations []string) {
	for chunk := range slices.Chunk(mutations, 20) {
		var expression string
		for i, mutation := range chunk[:len(chunk)-1] {
			expression += fmt.Sprintf("request.name == '%d' ? %s : ", i, mutation)
		}
		expression += chunk[len(chunk)-1]
		c.install(t, mutatingWith(conditions, expression), params, chunk)
		for i, mutation := range chunk {
			request.Name = fmt.Sprint(i)
			want, difference := c.send(mutatingCaller, request.Request)
			if difference != "" {
				t.Errorf("%s\nwith a %s as param, in the %s\n%s", mutation, params.kind, request.description, difference)
			}
			if strings.Contains(want.Status, "compilation failed") {
				t.Fatal(want.Status)
			}
		}
	}
}
