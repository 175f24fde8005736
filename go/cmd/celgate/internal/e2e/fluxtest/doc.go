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
package fluxtest
