package cluster

import (
	"context"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
)

// deleteFirst returns the verdict on the deletion that Request.Recreate begins with, or nil if there is none. The deletion
// is not stored, as the creation replaces the object.
func (c *Cluster) deleteFirst(ctx context.Context, document *manifests.Document, r Request) (*Verdict, error) {
	if !r.Recreate || r.Operation == settings.Delete || r.Subresource != "" || c.OldVersion(ctx, document) == nil {
		return nil, nil
	}
	r.Operation = settings.Delete
	r.Recreate = false
	v, _, err := c.sendWithExceptions(ctx, document, &r, nil, (*attempt).send)
	return v, err
}

// AddDeletion adds the warnings and assumptions of a deletion, which may be nil, to the verdict on the creation that follows it.
func (v *Verdict) AddDeletion(deletion *Verdict) {
	if deletion == nil {
		return
	}
	v.Secrets.AddAll(deletion.Secrets)
	v.Assumptions = append(v.Assumptions, deletion.Assumptions...)
	v.addExceptions(deletion.Applied)
	for _, warning := range deletion.Warnings {
		if !deletion.Excepted && !slices.Contains(v.Warnings, warning) {
			v.Warnings = append(v.Warnings, warning)
		}
	}
}

// SetRecreated records that a tool deletes and creates an object because its update is refused.
func (v *Verdict) SetRecreated(tool string, refused *Verdict) {
	why := "the server refuses the update"
	if denial, byPolicy := refused.Denial(); byPolicy {
		why = "the policy " + denial.Policy + " denies the update"
	} else if status := refused.Status; status != nil && status.Details != nil && len(status.Details.Causes) > 0 {
		why += " of " + status.Details.Causes[0].Field
	}
	v.Secrets.AddAll(refused.Secrets)
	v.Effect = &Effect{Type: Recreated, Reason: v.Secrets.Hide(tool + " replaces it, as " + why)}
}
