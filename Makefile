# Everything that developers and CI run. `make demo` and `make test` need Rust (cargo), Go, a C compiler and make. They
# download everything else.

GO ?= go
CARGO ?= cargo
CC ?= cc
export CELGATE_CORPUS ?= $(abspath ../shared/corpus)
# All programs are built here.
BIN := bin

.DEFAULT_GOAL := help

.PHONY: help
help:
	@echo 'make demo                       run every scenario of examples/ against a real kube-apiserver (minutes cold, seconds warm)'
	@echo 'make test                       run lints, unit tests, comparisons with upstream and end-to-end tests'
	@echo 'make test-next                  run the plugins'"'"' tests and comparisons with the next minor version of Kubernetes'
	@echo 'make run                        start a kube-apiserver with etcd and controllers inside, to try policies'
	@echo 'make lib                        build the library that Go and C programs are linked with; GOARCH=arm64 for another machine'
	@echo 'make install                    install library, header and celgate.pc: PREFIX=/usr/local DESTDIR='
	@echo 'make release                    make all files of a release: VERSION=0.2.0 RELEASE_REPOSITORY=<a bare git repository>'
	@echo 'make bench                      measure upstream'"'"'s plugins and ours side by side; results go to benchmarks/results'
	@echo 'make differential               compare generated expressions in cel-go and the core: CASES=100000 SEED=1'
	@echo 'make differential-cases         compare the expressions of tests/cases in cel-go and the core'
	@echo 'make differential-admission     compare our plugin and upstream'"'"'s in generated clusters with policies: CLUSTERS=20000 REQUESTS=50 SEED=1'
	@echo 'make differential-mutating      the same with MutatingAdmissionPolicies: CLUSTERS=4000 REQUESTS=50 SEED=1'
	@echo 'make differential-webhooks      the same with webhooks and a server that they call: CLUSTERS=4000 REQUESTS=50 SEED=1'
	@echo 'make test-two-servers           send the same requests to a server with each engine, under mutating policies: SERVER_REQUESTS=5000 SEED=1'
	@echo 'make test-verify-mode           run verify mode under load while policies and params change: TIME=10m SEED=1'
	@echo 'make test-outside-module        build and run the programs of docs/install.md with a release of the last commit'
	@echo 'make soak                       compare both plugins under load while everything changes: TIME=30m SEED=1; also soak-race, soak-asan'
	@echo 'make bench-expressions          measure the evaluator alone beside cel-go, the cel crate and the C++ runtime'
	@echo 'make test-upstream              run upstream'"'"'s own integration tests with our plugin compiled in'
	@echo 'make conformance                run the tests of cel-spec in the core and in cel-go'
	@echo 'make check-memory               test the C ABI with the race detector, AddressSanitizer and forced garbage collections'
	@echo 'make fuzz                       run every fuzz target for TIME (default 60s); see tests/fuzz/README.md'
	@echo 'make record                     record examples/*/expected.json from upstream'"'"'s engine'
	@echo
	@echo 'KUBERNETES=1.38 chooses the version of upstream that commands build and compare with. The default is 1.37.'

.PHONY: prerequisites
prerequisites: upstream
	@missing=; for tool in $(CARGO) $(GO) $(CC); do command -v $$tool >/dev/null 2>&1 || missing="$$missing $$tool"; done; \
	if [ -n "$$missing" ]; then echo "missing:$$missing. celgate needs Rust 1.90 or newer (cargo), Go 1.26 or newer and a C compiler" >&2; exit 1; fi

include versions.mk
include packaging/targets.mk
include go/cmd/kube-apiserver/targets.mk
include go/cmd/celgate/targets.mk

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
	@echo '  bin/kubectl create deployment web --image=nginx --replicas=6 --namespace=replica-limit   # is denied'

.PHONY: record
record: server demo-program
	$(BIN)/demo --admission-engine=upstream --record

include tests/targets.mk
include benchmarks/targets.mk

.PHONY: clean
clean:
	rm -rf $(BIN) build target
