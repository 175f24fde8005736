// Package assessment has the verdict on an object, which is all that the stages have found out about it:
//
//	cluster.Response        what its requests result in; package cluster writes it
//	deployer.Origin         where it comes from; package deployer writes it
//	assessment.Assessment   what it means compared with a base; package comparison writes it
package assessment

import (
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/deployer"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// Verdict joins the three parts. It may have secrets, so reports take only what package redact makes of it.
type Verdict struct {
	*deployer.Delivery
	Assessment
	// Pod is the verdict for Response.Pod.
	Pod *Verdict
}

// Assessment is the zero value if there is no base.
type Assessment struct {
	// Effect is nil for a Pod.
	Effect *Effect
	// Existing is true if the base has all findings on the object, too. A Pod has its own.
	Existing bool
	// Risks are warnings about the change, such as a loss of data.
	Risks []string
	// Race says why the effect is only one of several that are possible, or is "".
	Race string
	// Added has the IDs of the new findings if others are existing ones. A doubtful finding among them is confirmed.
	Added []string
	// Fingerprint is equal for equal manifests, and for equal failures of two versions.
	Fingerprint string
}

// Effect is what deploying the checked version over its base does to an object. If the request is denied, it is what the tool tries.
type Effect struct {
	Type deployment.EffectType `json:"type"`
	// Fields are those that differ. Their secrets are hidden already, as only the comparison knows those of all
	// versions.
	Fields []FieldChange `json:"fields,omitempty" redact:"public"`
	// Restarts is true if a controller replaces the Pods of the workload.
	Restarts bool `json:"restarts,omitempty"`
	// Reason says why an object is deleted, recreated, orphaned or unknown, or why an unchanged one has a new finding.
	Reason string `json:"reason,omitempty"`
}

// FieldChange is a field with both values. Old is nil if it is added, and New if it is removed.
type FieldChange struct {
	Path string `json:"path"`
	Old  any    `json:"old,omitempty"`
	New  any    `json:"new,omitempty"`
	// Refused is true if the server's denial names the field, or one that contains it.
	Refused bool `json:"refused,omitempty"`
}

// Of returns the verdict on a delivery that is not compared yet.
func Of(d *deployer.Delivery) *Verdict {
	v := &Verdict{Delivery: d}
	if d.Pod != nil {
		v.Pod = OfResponse(d.Pod)
	}
	return v
}

// OfResponse is like Of for an object about which no deployer has stated anything.
func OfResponse(response *cluster.Response) *Verdict {
	return Of(deployer.NewDelivery(response, deployer.Origin{}))
}

// HasEffect reports whether the effect is one of some types.
func (v *Verdict) HasEffect(types ...deployment.EffectType) bool {
	return v.Effect != nil && slices.Contains(types, v.Effect.Type)
}

// IsWarned also counts the risks.
func (v *Verdict) IsWarned() bool { return v.Response.IsWarned() || len(v.Risks) > 0 }

// IsWaived reports whether the findings leave the exit status as it is.
func (v *Verdict) IsWaived() bool { return v.Excepted || v.Existing }

// IsRejected reports whether the object is denied or undecided.
func (v *Verdict) IsRejected() bool {
	return v.Decision == cluster.Denied || v.Decision == cluster.Undecided
}

// HasFinding does not look at the Pod.
func (v *Verdict) HasFinding() bool { return v.IsRejected() || v.IsWarned() || v.IsAudited() }

// ShownFindings returns a copy of the findings without the doubtful ones.
func (v *Verdict) ShownFindings() []diagnosis.Finding {
	return lists.Filter(v.Findings, func(f diagnosis.Finding) bool { return !f.IsDoubtful || slices.Contains(v.Added, f.ID) })
}

// AllSecrets returns the values that the texts about the object or its Pod may quote.
func (v *Verdict) AllSecrets() *secrets.Values {
	if v.Pod == nil || v.Pod.Secrets.IsEmpty() {
		return v.Secrets
	}
	all := &secrets.Values{}
	all.AddAll(v.Secrets)
	all.AddAll(v.Pod.Secrets)
	return all
}
