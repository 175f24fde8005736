package settings

// Base is the version of the repository that the checked one is deployed over.
type Base struct {
	// Settings are the base's own. Their paths lead to its files. Paths is empty if it has none of the checked ones.
	*Settings
	// Name is for the user, as in "main (1a2b3c4)".
	Name string
	// IsDirectory is true for --old, and false for --base.
	IsDirectory bool
	// Warnings say where it differs from what the user may expect.
	Warnings []string
}
