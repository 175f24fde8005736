package kubectl

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
)

func TestOnlyOverlaysStoreTheirObjects(t *testing.T) {
	const objects = `{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {generateName: a, annotations: {argocd.argoproj.io/hook: PreSync}}}
---
{apiVersion: v1, kind: [}
`
	c, err := cluster.New(t.Context(), cluster.Description{})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	for name, second := range map[string]string{"": "create admitted", "overlay": "update admitted"} {
		d := &deployment.Deployment{Name: name}
		for document, err := range manifests.Read("f", strings.NewReader(objects), nil) {
			d.Entries = append(d.Entries, deployment.NewEntry(document, err))
		}
		var got []string
		target := &deployer.Target{Cluster: c, Report: func(v *deployer.Delivery) error {
			got = append(got, fmt.Sprintf("%s %s", &v.Operation, v.Decision))
			return nil
		}}
		target.Request.Request = settings.Request{Operation: settings.Apply, AsDeployed: true}
		rollback := c.Checkpoint()
		if err := (&Deployer{}).Deploy(t.Context(), d, target); err != nil || !slices.Equal(got, []string{"create admitted", second, "create admitted", " undecided"}) {
			t.Errorf("%q: got %q, %v", name, got, err)
		}
		rollback()
	}
}
