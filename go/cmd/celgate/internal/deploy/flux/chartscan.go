package flux

import (
	"bytes"
	"cmp"
	"regexp"

	chart "helm.sh/helm/v4/pkg/chart/v2"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/helmclient"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
)

var (
	// sharedKind matches the kinds that a published chart makes for the whole cluster, and those of units and their sources.
	sharedKind = regexp.MustCompile(`kind["']?:\s*["']?(CustomResourceDefinition|Namespace|LimitRange|ServiceCIDR|\w+Class|(Validating|Mutating)\w+|` +
		`Kustomization|Helm\w+|\w+Repository|Bucket|ArtifactGenerator|FluxInstance|ResourceSet|Application\w*|AppProject)\b`)
	// sharedValue matches the values for whole objects, and for node ports.
	sharedValue = regexp.MustCompile(`apiVersion"?:|odePorts?":`)
)

// needsTemplates reports whether the templates are worth rendering before the install. The other objects of a published chart,
// such as its ConfigMaps, are visible only to the units that depend on its release.
func (r *releaseRendering) needsTemplates(built *builtChart, v *releaseValues) bool {
	isShared := func(text []byte) bool { return sharedKind.Match(text) || bytes.Contains(text, []byte(`"crds/`)) }
	return r.WantsAll || r.IsComplete || len(v.Secrets) > 0 || built.dir != "" || v.describeUnknown() != "" ||
		sharedValue.MatchString(asJSON(v.Tree)) || helmclient.AnyFile(built.Chart, isShared)
}

// guardsDefinition reports whether a template may have a CRD only if the cluster lacks its kind.
func guardsDefinition(text []byte) bool {
	return bytes.Contains(text, []byte(deployment.DefinitionKind)) && bytes.Contains(text, []byte(".APIVersions"))
}

// lookupCall captures the kind if it is a literal.
var lookupCall = regexp.MustCompile(`\blookup\s+(?:\([^()]*\)\s+"(\w+)"|["$.]\S*\s+"(\w+)"|["$.(` + "`" + `])`)

// lookedUpKinds returns a value for deployment.Part.LooksUp.
func lookedUpKinds(c *chart.Chart) (kinds []string) {
	for _, file := range c.Templates {
		for _, call := range lookupCall.FindAllSubmatch(file.Data, -1) {
			kinds = append(kinds, cmp.Or(string(call[1]), string(call[2]), deployment.AnyKind))
		}
	}
	for _, subchart := range c.Dependencies() {
		kinds = append(kinds, lookedUpKinds(subchart)...)
	}
	return kinds
}
