// Package fluxtest has only tests. They let Flux's controllers deploy repositories to a real kube-apiserver, and compare
// the failed Kustomizations and HelmReleases, and the stored objects, with the output of the celgate program.
//
// Each archive in testdata has the files of a repository whose entry point is the directory cluster. Some names are special:
//
//	Kustomization             specs by name, for each kind of testdata/defaults.yaml. A unit gets a Namespace of its name
//	LINK -> TARGET            a symlink
//	cluster/*-controller.yaml a Deployment whose arguments the controller gets
//	/existing.yaml            objects that kubectl has created before
//	/charts.yaml              directories to publish as charts, with the chart's version for each tag
//	/git/NAME/TAG/...         a commit of another repository
//	/artifacts/NAME/TAG/...   an OCI artifact
//	/next                     patterns of files to remove. The files after it make a second commit, checked with --base
//	/differences.yaml         the units for which celgate is known to differ, with the reasons
//
// The .jsonl file beside an archive has the controllers' results. `make test-flux ARGS=-update` writes it.
//
// The files pair_*.go generate pairs of commits, of which many share one server. These parts are unlike a real cluster:
//
//   - The controllers retry only when the test asks, which it does until nothing changes any more.
//   - Releases have the strategy RetryOnFailure, and do not wait. Otherwise races would decide whether they stall.
//   - A unit gets another directory if both its spec and its contents change, as it may see the commit before its new spec.
//   - A changed chart gets a new version. Hooks are ConfigMaps, as no Pod runs.
//   - The test empties deleted namespaces. There is no garbage collector.
package fluxtest
