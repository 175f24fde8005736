package flux

import (
	"maps"
	"strings"
	"testing"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/settings"
)

func TestPrecedenceOfVariables(t *testing.T) {
	const objects = `{apiVersion: v1, kind: ConfigMap, metadata: {name: s, namespace: own}, data: {A: map, B: map, C: map}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: s, namespace: other}, data: {C: other}}
---
{apiVersion: v1, kind: Secret, metadata: {name: s, namespace: own}, stringData: {D: secret}}
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: k, namespace: own}
spec:
  sourceRef: {kind: GitRepository}
  postBuild: {substitute: {A: inline}, substituteFrom: [{kind: ConfigMap, name: s}, {kind: Secret, name: s}]}
`
	var entries []deployment.Entry
	for document, err := range manifests.Read("f", strings.NewReader(objects), nil) {
		entries = append(entries, deployment.NewEntry(document, err))
	}
	l := &layout{Workspace: &deployer.Workspace{Settings: settings.New()}}
	got := l.parse(entries[3].Document).variables(manifests.Variables{"A": "configured", "B": "configured"}, entries)
	if want := (manifests.Variables{"A": "inline", "B": "configured", "C": "map", "D": manifests.Hidden}); !maps.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
