# Everything that developers and CI run. `make demo` and `make test` need Rust (cargo), Go, a C compiler and make. They
# download everything else.

GO ?= go
CARGO ?= cargo
CC ?= cc
# The public policies. `make corpus` writes build/corpus.
export CELGATE_CORPUS ?= $(abspath $(or $(wildcard ../shared/corpus),build/corpus))
# All programs are built here.
BIN := bin
# On systems other than Linux, `make celgate` builds the command without the core. macOS has make 3.81 and BSD's tools.
system := $(shell uname -s)

.DEFAULT_GOAL := help

define help
Build and try
  make demo                     run the scenarios of examples/ on a real kube-apiserver, beside upstream's answers
  make celgate                  build the command bin/celgate
  make server                   build bin/kube-apiserver
  make run                      start a kube-apiserver with etcd and controllers inside
  make image                    build an image that replaces upstream's kube-apiserver: VERSION=$(server_k8s_version) ARCHITECTURES='amd64 arm64'
  make lib                      build the library for Go and C programs; GOARCH=arm64 for another machine
  make install                  install library, header and celgate.pc: PREFIX=/usr/local DESTDIR=

Test
  make test                     unit tests, comparisons with upstream, end-to-end tests
  make test-long                the longer tests that make test skips, among them the command's scripts
  make go-test DIR=go/...       the tests of one Go package; ARGS='-run NAME -v'
  make tools                    install helm, pre-commit, skopeo, bubblewrap and promtool, for the tests that need them
  make test-alerts              the Prometheus alert rules, with promtool
  make lint                     formatting and linters
  make test-all                 make test and test-long, long comparisons, sanitizers, installation, and the other Kubernetes versions
  make test-ci                  test-all, but no plugins under AddressSanitizer, and no installation for other versions
  make test-oldest-rust         build the core with Rust $(oldest_rust)
  make test-celgate-without-core  the command's scripts with the build that macOS gets, and its compilation for macOS
  make test-repeatable          the command's scripts print the same in CELGATE_RUNS=20 runs, with one and four threads
  make check-celgate-races      the command under the race detector
  make test-release             rehearse a release, and use all that it publishes
  make check-vulnerabilities    known vulnerabilities of Go modules and Rust crates

Search for differences from upstream (SEED=1)
  make differential             generated expressions: CASES=100000
  make differential-cases       the expressions of tests/cases
  make differential-admission   generated clusters with validating policies: CLUSTERS=20000 REQUESTS=50
  make differential-mutating    the same with mutating policies: CLUSTERS=60
  make differential-webhooks    the same with webhooks: CLUSTERS=4000
  make differential-gatekeeper  the same with Gatekeeper's policies of CELGATE_CORPUS: CLUSTERS=25 REQUESTS=200
  make test-shortcuts           all small policies with and without the shortcuts of the core: SIZE=5
  make test-two-servers         a real server with each engine: SERVER_REQUESTS=5000
  make test-histories           two real servers while CRDs, params and policies change: HISTORIES=200 ROUNDS=2
  make test-growth              the work of every CEL function on small and large inputs, beside upstream's
  make test-verify-mode         verify mode under load: TIME=30s
  make test-control-plane       the image in a control plane of kubeadm, with the policies of CELGATE_CORPUS: VERIFIED_REQUESTS=50000
  make test-celgate             the command beside kubectl, helm and a real server: CELGATE_PAIRS=2000 CELGATE_RELEASES=200
  make test-base                check --base beside kubectl and helm, on generated pairs of commits: CELGATE_COMMITS=500
  make test-charts              the command beside helm, on the charts in new/ and old/ of CELGATE_CHARTS
  make test-flux                the command beside Flux's controllers, which it builds; ARGS=-update records their results
  make test-selection           check --base with and without --full, on generated commits
  make test-argo                check --base beside Argo CD's controller, which it builds, on generated commits
  make test-upstream            upstream's own integration tests with celgate's plugins
  make conformance              the tests of cel-spec
  make soak                     both plugins under load while everything changes: TIME=1m; also soak-race, soak-asan
  make fuzz                     every fuzz target: TIME=60s

Maintain
  make corpus                   download the public policies that benchmarks and tests use to build/corpus
  make bench                    measure celgate beside upstream, and write all of benchmarks/results
  make bench-overhead           only what policies add to a whole server: the README's table, and a mix of writes
  make bench-server             only whole servers; bench-server-realistic leaves out synthetic policies
  make bench-realistic          only realistic policies in one process, with those of CELGATE_CORPUS
  make bench-repository         measure the command on generated repositories
  make bench-charts             measure the command on releases of the charts of CELGATE_CHARTS
  make bench-base               measure check --base on a change of one line among 1,000 objects
  make bench-expressions        measure the evaluator alone
  make record                   record examples/*/expected.json from upstream's engine
  make go-mod                   write the versions of versions.mk into all go.mod files
  make release-tag              commit and tag a version, for the release workflow: VERSION=0.2.0
  make release                  make a release on this machine: VERSION=0.2.0 RELEASE_REPOSITORY=<a bare git repository>

KUBERNETES=$(firstword $(other_kubernetes)) selects the version of upstream to build and compare with, one of $(all_kubernetes). The default is $(default_kubernetes).
endef

.PHONY: help
help:
	@: $(info $(help))

.PHONY: prerequisites
prerequisites: upstream
	@missing=; for tool in $(GO) $(if $(filter Linux,$(system)),$(CARGO) $(CC)); do command -v $$tool >/dev/null 2>&1 || missing="$$missing $$tool"; done; \
	if [ -n "$$missing" ]; then echo "missing:$$missing. celgate needs Go $(go_version) or newer, and on Linux also Rust $(oldest_rust) or newer (cargo) and a C compiler" >&2; exit 1; fi

include versions.mk
include packaging/targets.mk
include go/cmd/kube-apiserver/targets.mk
include go/cmd/celgate/targets.mk
include packaging/image/targets.mk
include packaging/release/targets.mk

.PHONY: demo
demo: progress
	@[ -e $(BIN)/kube-apiserver ] || echo 'Compiling kube-apiserver with celgate in it. This takes minutes the first time.'
	$(call with_progress,$(if $(wildcard $(BIN)/kube-apiserver),,first-verdicts) server demo-program,$(demo_package) .)
	@$(BIN)/demo $(DEMO_FLAGS)
	@echo
	@echo 'To try your own policies, start a server that keeps running (the first time, this also compiles kubectl):'
	@echo
	@echo '  make run'
	@echo
	@echo 'and in another terminal, in this directory:'
	@echo
	@echo '  export KUBECONFIG=build/run/kubeconfig'
	@echo '  bin/kubectl apply -f examples/01-replica-limit/policies.yaml'
	@echo '  sleep 3   # a new policy takes a moment to be in force'
	@echo '  bin/kubectl create deployment web --image=nginx --replicas=6 --namespace=replica-limit   # is denied'

.PHONY: record
record: server demo-program
	$(BIN)/demo --admission-engine=upstream --record

include tests/targets.mk
include benchmarks/targets.mk
include benchmarks/corpus/targets.mk

.PHONY: clean
clean:
	rm -rf $(BIN) build target
