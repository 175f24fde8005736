# Included by the Makefile at the root. packaging/targets.mk has the target `lib`.
#
#   make server          bin/kube-apiserver: upstream's server with celgate's plugins, statically linked
#   make kubectl etcd    bin/kubectl and bin/etcd, in the versions that belong to the server
#   make run             starts a server with an embedded etcd in build/run; RUN_FLAGS adds flags
#   make test-server     tests the server's own packages and the built binary
#   make test-restarts   kills etcd and the server under load; both engines must answer as before
#   make test-two-servers   sends SERVER_REQUESTS requests to a server with each engine, under mutating policies
#   make test-histories   takes a server with each engine through HISTORIES sequences of changes, each of ROUNDS rounds
#   make test-verify-mode   runs verify mode under load for TIME while policies and params change
#   make test-server-nocgo   builds without cgo; that server must refuse to start without an engine
#   make test-upstream   runs upstream's integration tests with celgate's plugin; SUITE_FLAGS adds flags
#   make test-upstream-sabotage   the same with an engine that allows everything; the tests must fail

GO ?= go

server_dir := go/cmd/kube-apiserver
server_k8s_version := $(word 2,$(upstream_$(KUBERNETES)))
server_k8s_minor := $(word 2,$(subst ., ,$(server_k8s_version)))

# Everything that uses the patched apiserver module is built with the same flags, so that the server, its tests and
# upstream's suite share Go's build cache. netgo and osusergo replace glibc's resolver and user database, which do not
# work in a static binary. Without DWARF compiling is faster, and released servers have none either.
comma := ,
shared_tags := netgo,osusergo
shared_build_flags := -trimpath -tags=$(shared_tags) -gcflags=all=-dwarf=false

# For go in $(server_dir). The target patched-apiserver writes that go.mod file.
server_build_flags := -modfile=../../../build/server.mod $(shared_build_flags)

# Sets the variables $(1) of /version.
version_flags = $(foreach package,k8s.io/component-base/version k8s.io/client-go/pkg/version, \
	$(addprefix -X $(package).,gitMajor=1 gitMinor=$(server_k8s_minor) $(1)))
# Fixed values, so that the same source gives the same binary.
server_version_flags := $(call version_flags,gitVersion=$(server_k8s_version)+celgate gitCommit=)

# Go does not notice a changed C library. So the flags contain the library's checksum, which makes Go link again.
library_flag = -X main.celgateLibrary=$(shell cksum <$(library) | tr -d ' ')

# Static, as the released kube-apiserver is. cgo needs an external linker.
server_link_flags = -linkmode external -extldflags -static $(library_flag)

server_build = mkdir -p bin && cd $(server_dir) && $(GO) build $(VERBOSE) $(server_build_flags)

# The demo is built in the server's module to share its build cache.
demo_package := github.com/celgate/celgate/go/testing/cmd/demo

# Compiles the imports of the package $(1), of the module in $(2) with the flags $(3). Cargo can build the core's library at
# the same time. If the program $(4) exists, little is left to compile, and the check would take longer. GOGC=400 makes Go's
# compiler faster.
compile_imports_of = $(if $(wildcard $(4)),,@$(library_placeholder); cd $(2) && \
	imports=$$($(GO) list $(3) -f '{{join .Imports " "}}' $(1)) && GOGC=400 $(GO) build $(VERBOSE) $(3) $$imports)
compile_imports = $(call compile_imports_of,$(1),$(server_dir),$(server_build_flags),bin/kube-apiserver)

.PHONY: server server-packages kubectl etcd run patched-apiserver static-libc \
	demo-program demo-packages first-verdicts progress \
	test-server test-restarts test-two-servers test-histories test-verify-mode test-server-nocgo test-upstream test-upstream-sabotage

# The committed go.mod files name the released k8s.io/apiserver, so that a fresh checkout opens in an editor. Builds use
# these copies, in which the patched module replaces it. Go resolves relative paths from the committed file's directory.
patched-apiserver: prerequisites
	@cd go/testing && $(GO) run $(shared_build_flags) ./cmd/patched-apiserver --patch=../../patches/kubernetes-$(KUBERNETES).patch ../../build/apiserver
	@$(call patched_module,$(server_dir),server,../../..)
	@$(call patched_module,benchmarks,benchmarks,..)

# Writes build/$(2).mod for the module in $(1), from which $(3) is the root. $(4) are more flags of `go mod edit`. Another make may
# be reading the files, so each is replaced at once.
patched_module = sort -u go/$(go_mod).sum $(1)/$(go_mod).sum >build/$$$$.sum && mv build/$$$$.sum build/$(2).sum && \
	$(GO) mod edit -print -replace=k8s.io/apiserver=$(3)/build/apiserver $(4) $(1)/$(go_mod).mod >build/$$$$.mod && mv build/$$$$.mod build/$(2).mod

# Not every system has the static C library. Without this check, the linker would miss it only at the end.
static-libc: prerequisites
	@mkdir -p build && echo 'int main(void) { return 0; }' | $(CC) -static -x c -o build/static-libc - 2>/dev/null || \
		{ echo "missing: the static C library, which kube-apiserver is linked with (Fedora: glibc-static)" >&2; exit 1; }

server-packages: static-libc patched-apiserver
	$(call compile_imports,.)

server: lib server-packages
	$(server_build) -o "$(CURDIR)/bin/kube-apiserver" -ldflags "$(server_link_flags) $(server_version_flags)" .

demo-packages: static-libc patched-apiserver
	$(call compile_imports,$(demo_package))

demo-program: lib demo-packages
	$(server_build) -o "$(CURDIR)/bin/demo" -ldflags "$(library_flag)" $(demo_package)

# Runs one after the other, as two go commands at once would compile the same packages twice.
ifneq (,$(filter first-verdicts,$(MAKECMDGOALS)))
server-packages: demo-packages
endif

first-verdicts: demo-program
	@bin/demo --without-server

progress: prerequisites
	@mkdir -p bin && cd go/testing && $(GO) build $(shared_build_flags) -o ../../bin/progress ./cmd/progress

# Makes the targets $(1) and shows the progress. $(2) are the packages to compile, in order, of the module in $(3) with the
# flags $(4). If the program $(5) does not exist yet, it makes several targets at once.
progress_of = +@bin/progress --module=$(3) --build-flags="$(4)" --packages="$(2)" -- \
	$(MAKE) -s --no-print-directory VERBOSE=-v $(if $(wildcard $(5)),,-j3) $(1)
with_progress = $(call progress_of,$(1),$(2),$(server_dir),$(server_build_flags),bin/kube-apiserver)

kubectl: patched-apiserver
	export CGO_ENABLED=0 && $(server_build) -o "$(CURDIR)/bin/kubectl" -ldflags "$(strip $(server_version_flags))" k8s.io/kubernetes/cmd/kubectl

etcd: patched-apiserver
	export CGO_ENABLED=0 && $(server_build) -o "$(CURDIR)/bin/etcd" go.etcd.io/etcd/server/v3

run: progress
	$(call with_progress,server,.)
	$(call with_progress,kubectl,k8s.io/kubernetes/cmd/kubectl)
	bin/kube-apiserver --embedded-etcd --data-dir=build/run $(RUN_FLAGS)

server_test = cd $(server_dir) && CELGATE_KUBE_APISERVER="$(CURDIR)/bin/kube-apiserver" \
	$(call go_test,bin/kube-apiserver docs/server/operations.md docs/server/clusters.md packaging/prometheus) $(server_build_flags)
test-server: server
	$(server_test) ./...

# Runs the test $(1), which needs an etcd of its own, with the flags $(2).
test_with_etcd = cd $(server_dir) && CELGATE_KUBE_APISERVER="$(CURDIR)/bin/kube-apiserver" CELGATE_ETCD="$(CURDIR)/bin/etcd" \
	$(GO) test -vet=off -count=1 -v -timeout=1h $(server_build_flags) -run='^$(1)$$' ./internal/e2e $(2)

test-restarts: server etcd
	$(call test_with_etcd,TestRestarts)

SERVER_REQUESTS ?= 5000
test-two-servers: server etcd
	$(call test_with_etcd,TestTwoServers,-requests=$(SERVER_REQUESTS) -seed=$(SEED))

# Each round waits for upstream to read discovery, which it does every 30 seconds. HISTORY=N repeats one history of a failed run.
HISTORIES ?= 200
ROUNDS ?= 2
test-histories: server etcd
	$(call test_with_etcd,TestHistories,-histories=$(HISTORIES) -rounds=$(ROUNDS) -seed=$(SEED) $(if $(HISTORY),-history=$(HISTORY)))

test-verify-mode: server etcd
	$(call test_with_etcd,TestVerifyModeWhilePoliciesChange,-verify-time=$(or $(TIME),30s) -seed=$(SEED))

test-server-nocgo: patched-apiserver
	export CGO_ENABLED=0 && $(server_build) -o "$(CURDIR)/build/kube-apiserver-nocgo" .
	@! build/kube-apiserver-nocgo >build/kube-apiserver-nocgo.log 2>&1 || { echo "the server without cgo must not start, but did"; exit 1; }
	@grep -- '--admission-engine=celgate' build/kube-apiserver-nocgo.log

# A few tests are enough. The whole suite would take long, as each test waits for a denial until a timeout.
SABOTAGE_FLAGS ?= '-test.run=^(TestPolicyAdmission|Test_ValidateNamespace_.*)$$'

suite = GO="$(GO)" BUILD_FLAGS="$(server_build_flags)" MODULE="$(CURDIR)/$(server_dir)" \
	LIBRARY="$(CURDIR)/$(library)" tests/upstream/run

test-upstream: lib patched-apiserver etcd
	$(suite) $(SUITE_FLAGS)

test-upstream-sabotage: lib patched-apiserver etcd
	$(suite) --sabotage $(SABOTAGE_FLAGS)
