# Included by the Makefile at the root, after go/cmd/kube-apiserver/targets.mk.
#
#   make celgate         bin/celgate: the verdicts of an API server, without a server
#   make release-celgate bin/celgate-$GOOS-$GOARCH. Only Linux has the library; elsewhere upstream's engine evaluates policies
#   make tools           installs helm, pre-commit, skopeo and bubblewrap with micromamba, for the tests that need them
#   make test-celgate    tests it, and compares its answers with those of bin/kubectl and bin/kube-apiserver

celgate_dir := go/cmd/celgate
# It shares the server's flags and patched module, and so most of its build cache.
# kubectl's libraries import kustomize, whose Go plugins would need dlopen and keep the linker from dropping unused code.
celgate_build_flags := -modfile=../../../build/celgate.mod $(subst -tags=,-tags=kustomize_disable_go_plugin_support$(comma),$(shared_build_flags))

.PHONY: celgate celgate-packages celgate-program release-celgate celgate-module test-celgate
celgate-module: patched-apiserver
	@[ -e $(celgate_dir)/$(go_mod).mod ] || { echo "the command is not built with Kubernetes $(KUBERNETES): build it without KUBERNETES, and pass --kubernetes $(KUBERNETES)" >&2; exit 2; }
	$(call patched_module,$(celgate_dir),celgate,../../..)

celgate_build = @mkdir -p bin && cd $(celgate_dir) && $(GO) build $(VERBOSE) $(celgate_build_flags) -o "$(CURDIR)/bin/$(1)" \
	-ldflags "-s -w $(2) $(server_version_flags) -X main.version=$(version)" .

celgate: progress
	$(call progress_of,celgate-program,.,$(celgate_dir),$(celgate_build_flags),bin/celgate)

celgate-packages: static-libc celgate-module
	$(call compile_imports_of,.,$(celgate_dir),$(celgate_build_flags),bin/celgate)

celgate-program: lib celgate-packages
	$(call celgate_build,celgate,$(server_link_flags))

# For any GOOS and GOARCH on make's command line. `lib` and `celgate-module` come first.
GOOS ?= $(shell $(GO) env GOOS)
release-celgate: export CGO_ENABLED = $(if $(filter linux,$(GOOS)),1,0)
release-celgate: export CC = $(release_cc)
release-celgate:
	$(call celgate_build,celgate-$(GOOS)-$(GOARCH),$(if $(filter linux,$(GOOS)),$(server_link_flags)))

conda := $(CURDIR)/build/tools/conda
.PHONY: tools
tools:
	@command -v micromamba >/dev/null || { echo "missing: micromamba. Install it, or put helm, pre-commit, skopeo and bwrap into PATH" >&2; exit 1; }
	[ -e $(conda)/bin/bwrap ] || micromamba create --yes --quiet --prefix $(conda) --channel conda-forge kubernetes-helm pre-commit skopeo bubblewrap

# CELGATE_REQUESTS requests are compared with a server's answers, from seed SEED.
CELGATE_REQUESTS ?= 5000
# CELGATE_PAIRS pairs of files are compared with what kubectl makes of them.
CELGATE_PAIRS ?= 2000
celgate_docs := $(addprefix docs/,lint-rules.md upstream-behaviour.md clusters.md reference.md output.md output.schema.json celgate.schema.json)
celgate_test = cd $(celgate_dir) && PATH="$$PATH:$(conda)/bin" CELGATE_KUBE_APISERVER="$(CURDIR)/bin/kube-apiserver" CELGATE_REQUESTS=$(CELGATE_REQUESTS) CELGATE_SEED=$(SEED) \
	CELGATE_ETCD="$(CURDIR)/bin/etcd" CELGATE_KUBECTL="$(CURDIR)/bin/kubectl" CELGATE_PAIRS=$(CELGATE_PAIRS) \
	$(call go_test,bin/kube-apiserver $(celgate_docs) action.yml .pre-commit-hooks.yaml packaging) $(celgate_build_flags)
# Deployments are checked concurrently. This compiles all of Kubernetes again, so it is not part of test-all.
.PHONY: check-celgate-races
check-celgate-races: lib celgate-module
	export GOMAXPROCS=4 && $(celgate_test) -race ./internal/parallel ./internal/pipeline

test-celgate: server etcd kubectl celgate-module
	$(celgate_test) ./...
