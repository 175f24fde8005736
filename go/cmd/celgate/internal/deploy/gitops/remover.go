package gitops

import (
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
)

// Remover has the rules by which a unit deletes what it has deployed.
type Remover interface {
	// Prune is for an object that an earlier version of the unit has, and this one lacks.
	Prune(Leftover) Fate
	// Finalize is for an object of this version, when the unit is deleted or its release is installed anew.
	Finalize(Leftover) Fate
	// AsUser adapts a request to the account that deletes.
	AsUser(cluster.Request) cluster.Request
}

// Leftover is an object as a unit has sent it. Phase is that of its verdict.
type Leftover struct {
	*unstructured.Unstructured
	Phase string
	// IsReinstalled is true if the unit stays, with another release.
	IsReinstalled bool
}

// Fate is what happens to a leftover. The zero value means that there is nothing to report.
type Fate struct {
	IsDeleted bool
	Reason    string
}

// Deleted returns the fate of an object that the tool deletes.
func Deleted(format string, args ...any) Fate {
	return Fate{IsDeleted: true, Reason: fmt.Sprintf(format, args...)}
}

// Kept returns the fate of an object that stays in the cluster.
func Kept(format string, args ...any) Fate { return Fate{Reason: fmt.Sprintf(format, args...)} }

// IsKept reports whether the object is known to stay.
func (f Fate) IsKept() bool { return !f.IsDeleted && f.Reason != "" }
