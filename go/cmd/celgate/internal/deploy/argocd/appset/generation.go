package appset

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"dario.cat/mergo"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd/api"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/sourcetree"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/charts"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// maxApplications limits the units that one ApplicationSet adds, as each is built in turn.
const maxApplications = 5000

type request struct {
	// Owner has the name, namespace and UID of the ApplicationSet.
	Owner metav1.ObjectMeta
	Spec  json.RawMessage
	// Unresolved are Flux's variables that are still in the spec.
	Unresolved   []string
	Installation installation
	Downloads    pulled.Store
}

type reply struct {
	Applications        []*api.Application
	Failures, Unchecked []*deployment.Failure
	Assumptions         []apiserver.Assumption
	Used                []string
	// EmptyGenerators are indices of spec.generators.
	EmptyGenerators []int
}

// Outcome is for the debug log.
func (r *reply) Outcome() (objects int, failed bool) {
	return len(r.Applications), len(r.Failures)+len(r.Unchecked) > 0
}

// generation generates the Applications of one ApplicationSet. It runs in a worker.
type generation struct {
	*request
	open     func(location) (*sourcetree.FS, error)
	clusters func() registry

	spec     spec
	renderer renderer
	// usesClusters is true once the current item of spec.generators has asked for the clusters.
	usesClusters bool
	reply        reply
}

// run mirrors ApplicationSetReconciler.Reconcile. If a generator or template fails, no Application is created.
func (g *generation) run() *reply {
	repeatable, restore := charts.RepeatableFunctions(g.Owner.Namespace+"/"+g.Owner.Name, charts.Epoch)
	defer restore()
	err := decode(g.Spec, &g.spec)
	if err == nil {
		g.renderer, err = newRenderer(&g.spec, repeatable)
	}
	if err != nil {
		g.report(fmt.Errorf("spec: %w", err))
		return &g.reply
	}
	var all []*api.Application
	for i, encoded := range g.spec.Generators {
		g.usesClusters = false
		apps, err := g.applications(encoded)
		if err == nil && g.usesClusters {
			err = g.checkClusters(len(apps))
		}
		if err != nil {
			g.report(fmt.Errorf("spec.generators[%d]: %w", i, err))
		} else if len(apps) == 0 {
			g.reply.EmptyGenerators = append(g.reply.EmptyGenerators, i)
		}
		all = append(all, apps...)
	}
	if len(all) > maxApplications {
		g.report(uncheckedf(cause.NotRendered, "it generates more than %d Applications, which is the limit", maxApplications))
	} else if len(g.reply.Failures) == 0 {
		g.addValid(all)
	}
	return &g.reply
}

// applications mirrors GenerateApplications for one item of spec.generators.
func (g *generation) applications(encoded []byte) (apps []*api.Application, err error) {
	for _, name := range manifests.VariablesIn(string(encoded)) {
		if slices.Contains(g.Unresolved, name) {
			return nil, uncheckedf(cause.UnknownVariable, "the variable %s has no value", name)
		}
	}
	var item entry
	if err := decode(encoded, &item); err != nil {
		return nil, err
	}
	generators, err := item.generators()
	if err != nil {
		return nil, err
	}
	for _, from := range generators {
		merged := from.overrides()
		if err := mergo.Merge(&merged, g.spec.Template); err != nil {
			return nil, err
		}
		rows, err := g.selected(from, item.Selector, 0)
		if err != nil {
			return nil, err
		}
		for _, row := range rows[:min(len(rows), maxApplications+1)] {
			app, err := g.application(&merged, row)
			if err != nil {
				return nil, err
			}
			apps = append(apps, app)
		}
	}
	return apps, nil
}

// checkClusters fails if unknown clusters are likely to get Applications, too.
func (g *generation) checkClusters(applications int) error {
	switch registry := g.clusters(); {
	case registry.Missing != "":
		return unknownClusters(registry.Missing)
	case registry.IsDeclared:
		return nil
	case applications == 0:
		return unknownClusters("the cluster Secrets in the repository give no Application")
	}
	g.assume("the repository has the Secrets of all clusters that are registered in Argo CD", listClusters)
	return nil
}

// addValid adds the Applications that the controller creates, in its order.
func (g *generation) addValid(all []*api.Application) {
	byName := lists.Index(all, func(app *api.Application) string { return app.Name })
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		if err := validate(byName[name]); err != nil {
			g.report(err)
			continue
		}
		g.reply.Applications = append(g.reply.Applications, g.created(byName[name][0]))
	}
}

func (g *generation) assume(fact, advice string) {
	g.reply.Assumptions = lists.AppendNew(g.reply.Assumptions, apiserver.Assumption{Fact: fact, Advice: advice})
}

// unchecked is an error that Argo CD would not have.
type unchecked struct{ deployment.Failure }

func (u *unchecked) Error() string { return u.Text }

func uncheckedf(why cause.Cause, format string, args ...any) error {
	return &unchecked{deployment.Failure{Cause: why, Text: fmt.Sprintf(format, args...)}}
}

func (g *generation) report(err error) {
	if u, ok := errors.AsType[*unchecked](err); ok {
		failure := u.Failure
		failure.Text = err.Error()
		g.reply.Unchecked = append(g.reply.Unchecked, &failure)
		return
	}
	if len(g.Unresolved) > 0 {
		g.report(uncheckedf(cause.UnknownVariable, "without values for the variables %s: %s", strings.Join(g.Unresolved, ", "), err))
		return
	}
	g.reply.Failures = append(g.reply.Failures, &deployment.Failure{Cause: cause.BuildFailed, Text: secrets.StripFromURLs(manifests.WithoutValues(err.Error()))})
}

// application mirrors RenderTemplateParams and renderTemplatePatch.
func (g *generation) application(t *applicationTemplate, row parameters) (*api.Application, error) {
	rendered, err := render(g.renderer, t, row)
	if err != nil {
		return nil, within("template", err)
	}
	app := &api.Application{Spec: rendered.Spec}
	app.Name = rendered.Metadata.Name
	app.Labels = rendered.Metadata.Labels
	app.Annotations = rendered.Metadata.Annotations
	app.Finalizers = rendered.Metadata.Finalizers
	if len(row) > 0 && len(app.Finalizers) == 0 && !g.spec.SyncPolicy.PreserveResourcesOnDeletion {
		app.Finalizers = []string{argocd.ResourcesFinalizer}
	}
	if g.spec.TemplatePatch == nil {
		return app, nil
	}
	patched, err := g.patch(app, row)
	if err != nil {
		return nil, fmt.Errorf("templatePatch for %q: %w", app.Name, err)
	}
	return patched, nil
}

// patch mirrors applyTemplatePatch.
func (g *generation) patch(app *api.Application, row parameters) (*api.Application, error) {
	text, err := g.renderer.text(*g.spec.TemplatePatch, row)
	if err != nil {
		return nil, err
	}
	patch := []byte(text)
	if !strings.HasPrefix(strings.TrimSpace(text), "{") { // Argo CD takes YAML's flow style for JSON
		if patch, err = yaml.YAMLToJSON(patch); err != nil {
			return nil, err
		}
	}
	if err := json.Unmarshal(patch, &api.Application{}); err != nil {
		return nil, err
	}
	merged, err := strategicpatch.StrategicMergePatch(manifests.Encode(app), patch, api.Application{})
	if err != nil {
		return nil, err
	}
	patched := &api.Application{}
	if err := decode(merged, patched); err != nil {
		return nil, err
	}
	patched.Spec.Project = app.Spec.Project
	return patched, nil
}

// validate mirrors validateGeneratedApplications, except that projects and clusters may exist outside the repository.
// It gets the Applications with one name.
func validate(namesakes []*api.Application) error {
	app := namesakes[0]
	switch {
	case app.Name == "":
		return errors.New("a generated Application has no name")
	case len(namesakes) > 1:
		return fmt.Errorf("%d generated Applications have the name %q", len(namesakes), app.Name)
	case app.Spec.Project == "":
		return fmt.Errorf("the generated Application %q has no project", app.Name)
	case (app.Spec.Destination.Name == "") == (app.Spec.Destination.Server == ""):
		return fmt.Errorf("the destination of the generated Application %q must have either a name or a server", app.Name)
	}
	return nil
}

// created returns the object that createOrUpdateInCluster sends. It drops all other metadata of a patch.
func (g *generation) created(app *api.Application) *api.Application {
	app.Spec.Normalize()
	return &api.Application{
		TypeMeta: metav1.TypeMeta{APIVersion: setKind.GroupVersion().String(), Kind: "Application"},
		ObjectMeta: metav1.ObjectMeta{
			Name: app.Name, Namespace: g.Owner.Namespace, Labels: app.Labels, Annotations: app.Annotations, Finalizers: app.Finalizers,
			OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(&g.Owner, setKind)},
		},
		Spec: app.Spec, Operation: app.Operation,
	}
}
