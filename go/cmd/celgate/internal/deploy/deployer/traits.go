package deployer

// Traits are what a comparison must know about a deployment, whichever tool deploys it.
type Traits struct {
	Scope Scope
	// IsNamed is true for a release whose name the user has chosen. Another release may never have been installed.
	IsNamed bool
	// IsClientSide is true for a release without server-side apply.
	IsClientSide bool
}

// Scope is how much a deployment is responsible for.
type Scope int

// The scopes.
const (
	// Objects are applied one by one, with the user's flags. Nothing owns or deletes them.
	Objects Scope = iota
	// Release is installed and upgraded as a whole, whenever someone runs the tool.
	Release
	// Cluster is all that the units below an entry point deploy. No other deployment takes over its objects.
	Cluster
)

// Transition tells what becomes of the objects of units between two versions of a deployment.
type Transition interface {
	// Deletes and Keeps report what happens to an object that leaves its unit. Both are false if that is not known.
	Deletes(old *Delivery) bool
	Keeps(old *Delivery) bool
	// Frees reports whether an object that moves is deleted even if its new unit cannot take it over.
	Frees(before, after *Delivery) bool
	// RaceOf says why the timing of two units decides what happens to a changed object, or returns "". before may be nil.
	RaceOf(before, after *Delivery) string
	// RiskOf returns a warning about an object that moves between units, or "".
	RiskOf(before, after *Delivery) string
}
