package settings

// Flux says how Flux's controllers are started. What is nil is read from their Deployments.
type Flux struct {
	StrictSubstitution    *bool   `json:"strictSubstitution"`
	DefaultServiceAccount *string `json:"defaultServiceAccount"`
	NoCrossNamespaceRefs  *bool   `json:"noCrossNamespaceRefs"`
}
