# Included by the Makefile at the root, after go/cmd/kube-apiserver/targets.mk.
#
#   make celgate         bin/celgate: the verdicts of an API server, without a server. Only on Linux it has the core
#   make release-celgate bin/celgate-$GOOS-$GOARCH. Only Linux has the library; elsewhere upstream's engine evaluates policies
#   make tools           installs helm, pre-commit, skopeo and bubblewrap with micromamba, and promtool with apt, for the tests that need them
#   make test-celgate    tests it, and compares its answers with those of bin/kubectl, bin/helm and bin/kube-apiserver
#   make test-celgate-without-core   runs its scripts with the build that macOS gets, and compiles it for macOS
#   make test-base       compares `check --base` with bin/kubectl and bin/helm on generated commits; ARGS adds flags of go test
#   make test-charts     compares it with bin/helm on the charts of CELGATE_CHARTS; ARGS adds flags of go test
#   make test-flux       compares it with Flux's controllers; ARGS=-update records their results for test-celgate
#   make test-argo       compares `check --base` with Argo CD's controller on generated commits; ARGS adds flags of the test
#   make helm            bin/helm, in the version of the command's Helm libraries

celgate_dir := go/cmd/celgate
# It shares the server's flags, patched module and versions of libraries, and so most of its build cache.
# kubectl's libraries import kustomize, whose Go plugins would need dlopen and keep the linker from dropping unused code.
celgate_build_flags := -modfile=../../../build/celgate.mod $(subst -tags=,-tags=kustomize_disable_go_plugin_support$(comma),$(shared_build_flags))

.PHONY: celgate celgate-packages celgate-program release-celgate celgate-module test-celgate
celgate-module: patched-apiserver
	@[ -e $(celgate_dir)/$(go_mod).mod ] || { echo "the command is not built with Kubernetes $(KUBERNETES): build it without KUBERNETES, and pass --kubernetes $(KUBERNETES)" >&2; exit 2; }
	@pinned=$$(GO="$(GO)" packaging/pinned-versions $(celgate_dir) $(go_mod)) && $(call patched_module,$(celgate_dir),celgate,../../..,$$pinned)

celgate_build = @mkdir -p bin && cd $(celgate_dir) && $(GO) build $(VERBOSE) $(celgate_build_flags) -o "$(CURDIR)/bin/$(1)" \
	-ldflags "-s -w $(2) $(server_version_flags) -X main.version=$(version) -X main.sourceCommit=$(short_commit)" .

celgate: progress
	$(call progress_of,celgate-program,.,$(celgate_dir),$(celgate_build_flags),bin/celgate)

ifeq ($(system),Linux)
celgate-packages: static-libc celgate-module
	$(call compile_imports_of,.,$(celgate_dir),$(celgate_build_flags),bin/celgate)

celgate-program: lib celgate-packages
	$(call celgate_build,celgate,$(server_link_flags))
else
# Upstream's engine evaluates the policies, so Go is the only compiler.
celgate celgate-program: export CGO_ENABLED = 0
celgate-program: celgate-module
	$(call celgate_build,celgate)
endif

# For any GOOS and GOARCH on make's command line. `lib` and `celgate-module` come first.
GOOS ?= $(shell $(GO) env GOOS)
release-celgate: export CGO_ENABLED = $(if $(filter linux,$(GOOS)),1,0)
release-celgate: export CC = $(release_cc)
release-celgate:
	$(call celgate_build,celgate-$(GOOS)-$(GOARCH),$(if $(filter linux,$(GOOS)),$(server_link_flags)))

.PHONY: helm
helm: celgate-module
	cd $(celgate_dir) && $(GO) build $(celgate_build_flags) -o "$(CURDIR)/bin/helm" -ldflags "-s -w" helm.sh/helm/v4/cmd/helm

conda := $(CURDIR)/build/tools/conda
.PHONY: tools
tools:
	@command -v micromamba >/dev/null || { echo "missing: micromamba. Install it, or put helm, pre-commit, skopeo and bwrap into PATH" >&2; exit 1; }
	[ -e $(conda)/bin/bwrap ] || micromamba create --yes --quiet --prefix $(conda) --channel conda-forge kubernetes-helm pre-commit skopeo bubblewrap
	command -v promtool >/dev/null || [ -e $(promtool_dir)/promtool ] || packaging/prometheus/install-promtool $(promtool_dir) || \
		echo "promtool is not installed: put it into PATH, or 'make test-alerts' skips" >&2

# CELGATE_REQUESTS requests are compared with a server's answers, from seed SEED. `make test-long` sends fewer.
test-celgate: CELGATE_REQUESTS ?= 5000
# CELGATE_PAIRS pairs of files are compared with what kubectl makes of them.
CELGATE_PAIRS ?= 2000
celgate_docs := README.md $(addprefix docs/,reference/*.md server/clusters.md checking/*.md output.schema.json celgate.schema.json)
celgate_test = cd $(celgate_dir) && PATH="$$PATH:$(conda)/bin" CELGATE_KUBE_APISERVER="$(CURDIR)/bin/kube-apiserver" CELGATE_REQUESTS=$(CELGATE_REQUESTS) CELGATE_SEED=$(SEED) \
	$(1) $(call go_test,bin/kube-apiserver $(celgate_docs) action.yml .pre-commit-hooks.yaml packaging) $(celgate_build_flags)
# `make test` does not build these programs. Go runs a test again if a variable that it reads has changed.
with_kubectl = CELGATE_ETCD="$(CURDIR)/bin/etcd" CELGATE_KUBECTL="$(CURDIR)/bin/kubectl" CELGATE_PAIRS=$(CELGATE_PAIRS)
# Deployments are checked concurrently. This compiles all of Kubernetes again, so it is not part of test-all.
.PHONY: check-celgate-races
check-celgate-races: lib celgate-module
	export GOMAXPROCS=4 && $(celgate_test) -race ./internal/support/parallel ./internal/check/pipeline
	export GOMAXPROCS=4 && $(celgate_test) -race -run=TestComparisons .

# Each of the three builds compiles all of Kubernetes again, so this is not part of test-all either.
.PHONY: test-celgate-without-core
test-celgate-without-core: server celgate-module
	export CGO_ENABLED=0 && $(celgate_test) -run='^(TestCommands|TestCommandsWithCluster|TestComparisons|TestAction.*|TestPreCommit)$$' .
	for arch in amd64 arm64; do $(MAKE) --no-print-directory release-celgate GOOS=darwin GOARCH=$$arch || exit; done

# Runs each script CELGATE_RUNS times, and compares all that it prints.
.PHONY: test-repeatable
test-repeatable: lib celgate-module
	export CELGATE_RUNS=$(or $(CELGATE_RUNS),20) && $(celgate_test) -timeout=3h -run='^(TestCommands|TestComparisons)$$' .

# CELGATE_RELEASES generated charts are installed or upgraded by both helm and the command. 52 include each kind of mistake.
CELGATE_RELEASES ?= 200
# $(1) is a command that runs go.
helm_test = cd $(celgate_dir) && CELGATE_COMMAND="$(CURDIR)/bin/celgate" CELGATE_HELM="$(CURDIR)/bin/helm" CELGATE_ETCD="$(CURDIR)/bin/etcd" \
	CELGATE_KUBE_APISERVER="$(CURDIR)/bin/kube-apiserver" CELGATE_CHARTS="$(abspath $(CELGATE_CHARTS))" CELGATE_RELEASES=$(CELGATE_RELEASES) CELGATE_SEED=$(SEED) \
	CELGATE_KUBECTL="$(CURDIR)/bin/kubectl" CELGATE_COMMITS=$(CELGATE_COMMITS) $(1) $(GO) test -vet=off -count=1 -timeout=3h $(celgate_build_flags) ./internal/e2e/helmtest

.PHONY: test-celgate-long
test-celgate-long: server etcd kubectl celgate-module
	@$(call celgate_test,$(with_kubectl)) $(call only_long,.)

# The results of the short tests that need no kubectl may be in the cache, from `make test`.
test-celgate: server etcd kubectl helm celgate-program test-celgate-long
	@$(call celgate_test,$(with_kubectl)) ./...
	$(call helm_test) -run='TestSameResultsAsHelm|TestSameChangesAsTools'
	cd $(celgate_dir) && CELGATE_COMMAND="$(CURDIR)/bin/celgate" $(GO) test -vet=off -count=1 $(celgate_build_flags) ./internal/e2e/fluxtest ./internal/e2e/argotest

# CELGATE_COMMITS pairs of commits are deployed by both the tools and the command. Without it, test-celgate has one for each theme.
.PHONY: test-base
test-base test-argo: CELGATE_COMMITS ?= 500
test-base: server etcd kubectl helm celgate-program
	$(call helm_test) -v -run=TestSameChangesAsTools $(ARGS)

# CELGATE_COMMITS pairs from each of the three generators are checked with and without --full.
.PHONY: test-selection
test-selection: CELGATE_COMMITS ?= 700
test-selection: celgate-program
	cd $(celgate_dir) && CELGATE_COMMAND="$(CURDIR)/bin/celgate" CELGATE_COMMITS=$(CELGATE_COMMITS) CELGATE_SEED=$(SEED) \
	$(GO) test -vet=off -count=1 -timeout=3h -p=1 $(celgate_build_flags) $(addprefix ./internal/e2e/,helmtest fluxtest argotest) -v -run=TestSelectionAgreesWithFull $(ARGS)

without_network = unshare --map-root-user --net sh -c 'ip link set lo up && exec "$$@"' -
need_charts = @[ -d "$(CELGATE_CHARTS)/new" ] || { echo "set CELGATE_CHARTS to a directory with charts in new/NAME" >&2; exit 2; }
# Helm downloads the schemas that a chart refers to, so the test has only the loopback interface.
.PHONY: test-charts
test-charts: server etcd helm celgate-program
	$(need_charts)
	$(call helm_test,$(without_network)) -v -run=TestPublicCharts $(ARGS)

# Flux and Argo CD need a newer Go. They run only briefly, so they are compiled without optimizations.
in_tool_module = cd $(@D) && export GOFLAGS=-mod=mod GOTOOLCHAIN=go$$(sed -n 's/^go //p' go.mod) CGO_ENABLED=0
build_tool = $(GO) build -buildvcs=false -gcflags='all=-N -l -dwarf=false' -ldflags='-s -w' -o .
flux_controllers := $(foreach name,helm kustomize source,github.com/fluxcd/$(name)-controller)
build/flux/crds.yaml: $(celgate_dir)/internal/e2e/fluxtest/controllers.mod
	mkdir -p $(@D) && cp $< $(@D)/go.mod
	$(in_tool_module) && $(build_tool) $(flux_controllers) && cat $$($(GO) list -f '{{.Dir}}/config/crd/bases/*.yaml' $(flux_controllers)) >$(@F)

build/argo/crds.yaml: $(wildcard $(celgate_dir)/internal/e2e/argotest/driver/*)
	mkdir -p $(@D) && cp $^ $(@D)
	$(in_tool_module) && $(build_tool) . && crds=$$($(GO) list -m -f '{{.Dir}}/manifests/crds' github.com/argoproj/argo-cd/v3) && \
	{ cat $$crds/application-crd.yaml && echo --- && cat $$crds/appproject-crd.yaml; } >$(@F)

.PHONY: test-flux test-argo
test-flux test-argo: test-%: server etcd celgate-program build/%/crds.yaml
	cd $(celgate_dir) && $(GO) test -vet=off $(celgate_build_flags) -c -o "$(CURDIR)/build/$*/test" ./internal/e2e/$*test
	cd $(celgate_dir)/internal/e2e/$*test && CELGATE_COMMAND="$(CURDIR)/bin/celgate" CELGATE_FLUX="$(CURDIR)/build/flux" CELGATE_ARGO="$(CURDIR)/build/argo" \
	CELGATE_ETCD="$(CURDIR)/bin/etcd" CELGATE_KUBE_APISERVER="$(CURDIR)/bin/kube-apiserver" CELGATE_COMMITS=$(CELGATE_COMMITS) CELGATE_SEED=$(SEED) \
	$(without_network) "$(CURDIR)/build/$*/test" -test.v -test.run='AsControllers|AsArgoCD' $(ARGS)
