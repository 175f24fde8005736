package deployment

// Build has the inputs from which a unit, a release or an entry point makes its objects.
type Build struct {
	// Unit is empty for a release or an entry point. JSON is its object, and Unset is as in manifests.Document.
	Unit  Unit
	JSON  string
	Unset []string
	// Files are canonical paths.
	Files []string
	// ConfigMaps have the unit's values or variables.
	ConfigMaps []Unit
}
