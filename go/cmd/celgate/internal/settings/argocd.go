package settings

// ArgoCD describes the installation of Argo CD.
type ArgoCD struct {
	// Namespace is where it runs, or "".
	Namespace string `json:"namespace"`
	// Config overrides keys of the ConfigMap argocd-cm.
	Config map[string]string `json:"config"`
	// UnknownFields is FailOnDeny or FailOnWarn. If it is empty, only the unknown fields of downloads are warnings.
	UnknownFields string `json:"unknownFields"`
}
