package cluster

// Effect is what deploying the checked version over its base does to an object. If the request is denied, it is what the tool tries.
type Effect struct {
	Type EffectType `json:"type"`
	// Fields are those that differ. They have no secret values.
	Fields []FieldChange `json:"fields,omitempty"`
	// Restarts is true if a controller replaces the Pods of the workload.
	Restarts bool `json:"restarts,omitempty"`
	// Reason says why an object is deleted, recreated, orphaned or unknown, or why an unchanged one has a new finding.
	Reason string `json:"reason,omitempty"`
}

// EffectType classifies an effect. Scripts may depend on the texts.
type EffectType string

// The types of effects.
const (
	NoEffect  EffectType = "unchanged"
	Created   EffectType = "created"
	Updated   EffectType = "updated"
	Recreated EffectType = "recreated"
	Deleted   EffectType = "deleted"
	// Orphaned objects leave the repository, but stay in the cluster.
	Orphaned EffectType = "orphaned"
	// UnknownEffect is for an object that cannot be compared with its base, as when that cannot be built. It is checked as a creation.
	UnknownEffect EffectType = "unknown"
)

// FieldChange is a field with both values. Old is nil if it is added, and New if it is removed.
type FieldChange struct {
	Path string `json:"path"`
	Old  any    `json:"old,omitempty"`
	New  any    `json:"new,omitempty"`
	// Refused is true if the server's denial names the field, or one that contains it.
	Refused bool `json:"refused,omitempty"`
}

// Orphan returns the verdict on an object of the base that no tool deletes.
func Orphan(old *Verdict, reason string) *Verdict {
	v := Unchanged(old.Entry.Document)
	v.SetRemoved(old, Orphaned, reason)
	return v
}

// SetRemoved gives a verdict the names and the origin of an object of the base.
func (v *Verdict) SetRemoved(old *Verdict, effect EffectType, reason string) {
	v.Effect = &Effect{Type: effect, Reason: reason}
	v.Place = old.Place
	v.BuiltFrom = old.BuiltFrom
	v.Route = old.Route
	v.Namespace = old.Namespace
	v.Name = old.Name
	v.Part = old.Part
	v.Stored = nil
	v.Entry.Followed = true
	v.Secrets.AddAll(old.Secrets)
}
