package flux

import (
	"strings"
	"testing"

	"helm.sh/helm/v4/pkg/chart/common"
	chart "helm.sh/helm/v4/pkg/chart/v2"
)

// The cases follow "Release name" and "Target namespace" of the HelmRelease's documentation.
func TestNamesAndNamespacesOfReleases(t *testing.T) {
	longest := strings.Repeat("a", 53)
	for name, c := range map[string]struct {
		spec, want string
		creates    bool
	}{
		"the defaults are those of the object":    {"", "shop/web", false},
		"a target namespace prefixes the name":    {"targetNamespace: prod", "prod/prod-web", false},
		"releaseName gets no prefix":              {"targetNamespace: prod, releaseName: a", "prod/a", false},
		"a name may have 53 characters":           {"releaseName: " + longest, "shop/" + longest, false},
		"createNamespace needs a targetNamespace": {"install: {createNamespace: true}", "shop/web", false},
		"createNamespace creates the target": {
			"targetNamespace: prod, install: {createNamespace: true}", "prod/prod-web", true},
		// This is from the test of release.ShortenName. The example in the documentation has 55 characters.
		"a longer name ends with a hash": {
			"releaseName: release-name-with-very-long-name-which-is-longer-than-53-characters",
			"shop/release-name-with-very-long-name-which-i-788ca0d0d7b0", false},
	} {
		t.Run(name, func(t *testing.T) {
			got := releaseOf(t, "v2", c.spec, controllerFlags{}).arguments()
			if got.Namespace+"/"+got.Name != c.want || got.CreateNamespace != c.creates {
				t.Errorf("got %s/%s, creates the namespace: %t", got.Namespace, got.Name, got.CreateNamespace)
			}
		})
	}
}

// The cases follow "Install configuration" and "Post-render strategy" of the HelmRelease's documentation. Only
// controllers with Helm 3 serve the beta versions.
func TestDefaultsOfHelm3(t *testing.T) {
	const explicit = "install: {serverSideApply: true}, postRenderStrategy: combined"
	for name, c := range map[string]struct {
		version, spec                           string
		helm3Defaults, isClientSide, skipsHooks bool
	}{
		"Helm 4 applies on the server, and post-renders hooks": {"v2", "", false, false, false},
		"a release may opt out of server-side apply": {
			"v2", "install: {serverSideApply: false}", false, true, false},
		"UseHelm3Defaults changes both defaults": {"v2", "", true, true, true},
		"a release overrides UseHelm3Defaults":   {"v2", explicit, true, false, false},
		"a beta version implies Helm 3":          {"v2beta2", "", false, true, true},
	} {
		t.Run(name, func(t *testing.T) {
			h := releaseOf(t, c.version, c.spec, controllerFlags{helm3Defaults: c.helm3Defaults})
			if h.arguments().ClientSide != c.isClientSide || (h.Spec.PostRenderStrategy == "nohooks") != c.skipsHooks {
				t.Errorf("client-side: %t, strategy: %q", h.arguments().ClientSide, h.Spec.PostRenderStrategy)
			}
		})
	}
}

// In the beta versions, valuesFile "is merged before" valuesFiles, and kustomize orders the three kinds of patches.
func TestFieldsOfBetaVersions(t *testing.T) {
	h := releaseOf(t, "v2beta1", `chart: {spec: {valuesFiles: [b.yaml], valuesFile: a.yaml}},
		postRenderers: [{kustomize: {
			patchesJson6902: [{target: {kind: C}, patch: [{op: remove, path: /c}]}],
			patches: [{patch: b}],
			patchesStrategicMerge: [{kind: A}]}}]`, controllerFlags{})
	checkYAML(t, h.Spec.Chart.Spec.ValuesFiles, "[a.yaml, b.yaml]")
	checkYAML(t, h.Spec.PostRenderers[0].Kustomize.Patches,
		`[{patch: '{"kind":"A"}'}, {patch: b}, {patch: '[{"op":"remove","path":"/c"}]', target: {kind: C}}]`)
}

// The cases follow helm-controller's mutateChartWithSourceRevision.
func TestVersionsOfCharts(t *testing.T) {
	for name, c := range map[string]struct{ version, tag, metadata, want, wantErr string }{
		"a version stays without a revision":  {version: "1.2.3+own", want: "1.2.3+own"},
		"a digest replaces the metadata":      {version: "1.2.3+own", metadata: "abc", want: "1.2.3+abc"},
		"a tag may be the version":            {version: "1.2.3", tag: "1.2.3", metadata: "abc", want: "1.2.3+abc"},
		"a tag has an underscore for a plus":  {version: "1.2.3+own", tag: "1.2.3_own", want: "1.2.3+own"},
		"a tag that is no version is ignored": {version: "1.2.3", tag: "latest", metadata: "abc", want: "1.2.3+abc"},
		"a tag must not be another version": {
			version: "1.2.3", tag: "1.2.4", wantErr: "does not match chart version"},
	} {
		t.Run(name, func(t *testing.T) {
			metadata := &chart.Metadata{Version: c.version}
			err := (&chartBuild{Tag: c.tag, Metadata: c.metadata}).setVersion(metadata)
			checkError(t, err, c.wantErr)
			if err == nil && metadata.Version != c.want {
				t.Errorf("got %s, want %s", metadata.Version, c.want)
			}
		})
	}
}

// The cases follow the comments of ValuesFiles and IgnoreMissingValuesFiles in HelmChartSpec.
func TestValuesFiles(t *testing.T) {
	for name, c := range map[string]struct {
		files          string
		ignoresMissing bool
		want, wantErr  string
	}{
		"the default is values.yaml":       {want: "{p: 1, q: 1}"},
		"other files replace values.yaml":  {files: "prod.yaml", want: "{q: 2}"},
		"the later file wins":              {files: "values.yaml ./prod.yaml", want: "{p: 1, q: 2}"},
		"a missing file fails":             {files: "none.yaml", wantErr: "none.yaml"},
		"a field allows for missing files": {files: "none.yaml prod.yaml", ignoresMissing: true, want: "{q: 2}"},
	} {
		t.Run(name, func(t *testing.T) {
			loaded := &chart.Chart{Values: map[string]any{"p": 1, "q": 1}, Raw: []*common.File{
				{Name: "values.yaml", Data: []byte("{p: 1, q: 1}")}, {Name: "prod.yaml", Data: []byte("q: 2")},
			}}
			b := &chartBuild{ValuesFiles: strings.Fields(c.files), IgnoreMissingValuesFiles: c.ignoresMissing}
			b.Remote.URL = "https://charts.example"
			err := b.replaceValues(loaded, nil)
			checkError(t, err, c.wantErr)
			if err == nil {
				checkYAML(t, loaded.Values, c.want)
			}
		})
	}
}
