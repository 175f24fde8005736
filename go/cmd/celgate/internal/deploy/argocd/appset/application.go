package appset

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd/api"
)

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
	original, err := json.Marshal(app)
	if err != nil {
		return nil, err
	}
	merged, err := strategicpatch.StrategicMergePatch(original, patch, api.Application{})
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
