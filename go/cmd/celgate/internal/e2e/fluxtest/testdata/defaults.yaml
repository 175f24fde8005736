# The objects of the cases are merged into these. NAME is the object's name.
Kustomization:
  apiVersion: kustomize.toolkit.fluxcd.io/v1
  spec: {interval: 1h, prune: true, path: ./NAME, targetNamespace: NAME, sourceRef: {kind: GitRepository, name: flux-system}}
HelmRelease:
  apiVersion: helm.toolkit.fluxcd.io/v2
  spec:
    interval: 1h
    targetNamespace: NAME
    chart: {spec: {chart: ./chart, sourceRef: {kind: GitRepository, name: flux-system}}}
    install: {disableWait: true} # no Pod runs
GitRepository:
  apiVersion: source.toolkit.fluxcd.io/v1
  spec: {interval: 1h, url: "http://127.0.0.1:5000/git/repository", ref: {branch: main}}
OCIRepository:
  apiVersion: source.toolkit.fluxcd.io/v1
  spec: {interval: 1h, url: "oci://127.0.0.1:5000/charts/shop", insecure: true}
HelmRepository:
  apiVersion: source.toolkit.fluxcd.io/v1
  spec: {interval: 1h}
HelmChart:
  apiVersion: source.toolkit.fluxcd.io/v1
  spec: {interval: 1h}
