// Package helmtest has only tests. They install and upgrade charts with the helm program on a real kube-apiserver, and
// compare the decision and the stored objects with the output of the celgate program.
//
// The files base_* do that for `celgate check --base`, on git repositories that helm and kubectl deploy.
package helmtest
