package deployment

// Lifecycle says how a tool treats an object over time. The deployer that sends the object states it, as the same
// annotation can mean different things to different tools. The zero value is for an object that is kept up to date.
type Lifecycle struct {
	Role Role
	// IsFirstInstall is true for the manifest of a release that is installed, and not upgraded.
	IsFirstInstall bool
	// PreventsInstall is true if no cluster can have the release, as the tool fails at the object before it stores anything.
	PreventsInstall bool
	// Stays is true if a release leaves the object in the cluster once its chart no longer has it.
	Stays bool
	// Accumulates is true for a hook that stays under another name each time.
	Accumulates bool
	// IsDormant is true if the tool does not send the object now.
	IsDormant bool
	// AwaitsPod is true if the tool fails when the object's Pod is denied.
	AwaitsPod bool
}

// Role is what an object is to the tool that sends it.
type Role int

// The roles.
const (
	// Managed objects are kept up to date.
	Managed Role = iota
	// Hook objects are created anew whenever the tool deploys.
	Hook
	// InstalledOnce objects are created, but neither updated nor deleted, like those in a chart's crds/.
	InstalledOnce
	// Prerequisite objects are created if they are missing, and not owned, like the namespace of a release.
	Prerequisite
	// Record objects hold the tool's own state. Their names and contents differ each time.
	Record
)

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
