// The controllers of Flux 2.10. One module lets them share their compiled dependencies.
module controllers

go 1.27.3

require (
	github.com/fluxcd/helm-controller v1.7.3
	github.com/fluxcd/kustomize-controller v1.10.3
	github.com/fluxcd/source-controller v1.10.3
)

// These are from the controllers' own go.mod files.
replace (
	github.com/opencontainers/go-digest => github.com/opencontainers/go-digest v1.0.1-0.20231025023718-d50d2fec9c98
	sigs.k8s.io/kustomize/api => sigs.k8s.io/kustomize/api v0.21.1
	sigs.k8s.io/kustomize/kyaml => sigs.k8s.io/kustomize/kyaml v0.21.1
)
