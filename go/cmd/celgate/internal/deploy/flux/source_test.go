package flux

import (
	"testing"

	sourcev1 "github.com/fluxcd/source-controller/api/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
)

// The cases follow Client.clone of fluxcd/pkg/git/gogit.
func TestRevisionsOfGitRepositories(t *testing.T) {
	for name, c := range map[string]struct{ ref, version, versions string }{
		"the default branch is master": {"null", "refs/heads/master", ""},
		"a branch is not a tag":        {"{branch: v1}", "refs/heads/v1", ""},
		"a range wins over a branch":   {"{branch: main, semver: 1.x}", "", "1.x"},
		// The documentation says otherwise.
		"a tag wins over a range":   {"{semver: 1.x, tag: v2}", "refs/tags/v2", ""},
		"a name wins over a tag":    {"{tag: v2, name: refs/pull/1/head}", "refs/pull/1/head", ""},
		"a commit wins over a name": {"{name: refs/pull/1/head, commit: abc}", "abc", ""},
	} {
		t.Run(name, func(t *testing.T) {
			got := gitReference(parse[sourcev1.GitRepositorySpec](t, "ref: "+c.ref))
			if got.Kind != pulled.Git || got.Version != c.version || got.Range != c.versions {
				t.Errorf("got %#v", got)
			}
		})
	}
}

func TestSubmodulesNeedAField(t *testing.T) {
	for _, recurses := range []bool{false, true} {
		got := gitReference(sourcev1.GitRepositorySpec{RecurseSubmodules: recurses})
		if got.SkipSubmodules == recurses {
			t.Errorf("recurseSubmodules: %t gives %#v", recurses, got)
		}
	}
}

// The cases follow the comments of OCIRepositoryRef and OCILayerSelector.
func TestRevisionsOfOCIRepositories(t *testing.T) {
	for name, c := range map[string]struct {
		spec string
		want pulled.Reference
	}{
		"a tag selects an artifact":  {"ref: {tag: v1}", pulled.Reference{Version: "v1"}},
		"a range wins over a tag":    {"ref: {tag: v1, semver: 2.x}", pulled.Reference{Range: "2.x"}},
		"a digest wins over a range": {"ref: {semver: 2.x, digest: 'sha256:a'}", pulled.Reference{Version: "sha256:a"}},
		"a filter narrows a range": {
			"ref: {semver: 2.x, semverFilter: rc}", pulled.Reference{Range: "2.x", Filter: "rc"}},
		"a filter needs a range": {"ref: {tag: v1, semverFilter: rc}", pulled.Reference{Version: "v1"}},
		"a media type selects a layer": {
			"ref: {tag: v1}, layerSelector: {mediaType: a/b}", pulled.Reference{Version: "v1", MediaType: "a/b"}},
	} {
		t.Run(name, func(t *testing.T) {
			c.want.Kind = pulled.OCI
			if got := ociReference(parse[*sourcev1.OCIRepository](t, "spec: {"+c.spec+"}")); got != c.want {
				t.Errorf("got %#v, want %#v", got, c.want)
			}
		})
	}
}
