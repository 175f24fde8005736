package deployment

import (
	"context"
	"crypto/sha256"
	"fmt"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/charts"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

// Part is the smallest thing that a tool deploys by itself: an applied object, or a release. A failure is a part, too.
// A part is deployed in the same way in two versions of a repository if all its fields are equal.
type Part struct {
	// ID is the same in each version. Parts with one ID count as one.
	ID string
	// Inputs stands for all that the part depends on, beside Objects and the cluster.
	Inputs string
	// Objects may be incomplete for a release.
	Objects   []Manifest
	IsRelease bool
	// Namespace is that of a release among other parts.
	Namespace string
	// MayReach is nil unless it is such a release. It reports whether that may have objects in a namespace.
	MayReach func(namespace string) bool
	// MayName is set with MayReach. It reports whether the release may have or require an object with a name.
	MayName func(name string) bool
	// Charts is nil unless the part renders charts.
	Charts *ChartUser
	// Trigger differs if a release is upgraded even though its manifests stay the same.
	Trigger string
	// LooksUp has the kinds that the chart of a release may look up among the other parts. AnyKind stands for a computed one.
	LooksUp []string
	// After has the IDs of the releases that are deployed first, so that the part may find any of their objects.
	After []string
	// RunsWith is for an object that is created anew whenever it is sent, such as a hook. It is the ID of the part whose change
	// makes the tool send it.
	RunsWith string
	// Unit is the same for the objects that a controller applies together, so that a failure of one can stop the others.
	Unit string
	// IsSparedIfEqual is true if the tool would replace the object, but sends it only if its manifest changes.
	IsSparedIfEqual bool
	// MayHaveParams, which may be nil, reports whether Objects may lack a policy with params.
	MayHaveParams func() bool
	// MayHaveForeignPolicies is true if Objects may lack a policy of another engine, which the summary must list.
	MayHaveForeignPolicies bool
}

// ChartUser is a release, an Application or a kustomization that renders charts.
type ChartUser struct {
	Title string
	// Builds have its values, as in Route.
	Builds  []Build
	Capture Capture
}

// Capture returns the charts that are downloaded, with their values.
type Capture func(context.Context) ([]charts.Captured, error)

// AnyKind is for Part.LooksUp.
const AnyKind = "*"

// Unsent is the ID of a part with objects that are not checked, but that the others depend on.
const Unsent = "unsent"

// Manifest is an encoded object.
type Manifest struct {
	Kind                        schema.GroupKind
	Namespace, Name, File, JSON string
}

// ManifestOf encodes a document.
func ManifestOf(d *manifests.Document) Manifest {
	encoded := manifests.Encode(d.Object.Object)
	return Manifest{d.Object.GroupVersionKind().GroupKind(), d.Object.GetNamespace(), d.Object.GetName(), d.File, string(encoded)}
}

// Digest returns a short text that differs if the JSON of the values does.
func Digest(values ...any) string {
	return fmt.Sprintf("%x", sha256.Sum256(manifests.Encode(values)))
}
