# The test targets, cheapest first. The Makefile at the root includes this file.

# These compile Kubernetes' libraries with the server's flags, and so share its build cache.
lint-go test-quick test-long test-go test-plugins check-races check-boundary check-addresses conformance differential differential-cases differential-frontend differential-admission \
differential-webhooks differential-gatekeeper test-growth differential-mutants differential-admission-mutants soak soak-race soak-asan soak-mutants: \
	export GOFLAGS := $(or $(GOFLAGS),$(shell $(GO) env GOFLAGS)) $(shared_build_flags)
# Go's compiler and the tests need a quarter less CPU time with a larger heap.
test test-long test-ci test-all: export GOGC ?= 400

# Go caches the results of tests, but does not notice a changed C library, program, or file of another module. The flag
# -skip is part of the cache's key, so it carries a checksum of those, and of the files $(1). It matches no test.
# `make lint` runs vet, which first analyses all of Kubernetes. Many tests wait, so more run at once than there are cores.
test_inputs = $(shell find $(CURDIR)/go $(CURDIR)/examples $(CURDIR)/tests/cases $(wildcard $(CELGATE_CORPUS)/.) $(addprefix $(CURDIR)/,$(1)) \
	-type f ! -name '*.go' -exec cksum {} + | sort | cksum | tr -d ' ')
go_test = $(GO) test -vet=off -timeout=30m -parallel=8 -skip='inputs-$(call test_inputs,$(1))$(skipped_tests)'

.PHONY: test
test: server demo-program celgate-module
	@$(MAKE) --no-print-directory -j2 -o lib -o server -o demo-program -o celgate-module test-rust-quick test-image test-quick
	@echo "make test: all tests passed. The longer tests are in 'make test-long'"

include tests/long-tests.mk

# CI has an hour on two cores, so it leaves two checks that compile much to test-all.
.PHONY: test-ci test-all
test-ci: test test-celgate test-long test-c conformance test-differential test-growth-sample test-examples test-restarts test-two-servers test-histories \
	test-verify-mode test-server-nocgo test-alerts test-install check-races check-boundary test-versions-plugins
test-all: test-ci check-addresses test-versions

# All Go packages, without their long tests. Many of the others wait, so more packages run at once than there are cores.
all_packages = -p=$$(($$(nproc) + 1)) ./...
.PHONY: test-quick
test-quick: server demo-program celgate-module
	@cd go && $(go_test) $(all_packages)
	@cd go/testing && $(go_test) $(all_packages)
	@cd benchmarks && $(go_test) $(all_packages)
	@$(server_test) $(all_packages)
	@$(celgate_test) $(all_packages)
	$(compare_cases) --sample=23
	$(BIN)/demo

.PHONY: lint
lint: lint-core lint-go

.PHONY: lint-core
lint-core:
	$(CARGO) fmt --all --check
	$(CARGO) fmt --all --check --manifest-path tests/fuzz/Cargo.toml
	@unformatted=$$(gofmt -l go tests benchmarks packaging 2>/dev/null); if [ -n "$$unformatted" ]; then echo "gofmt: $$unformatted" >&2; exit 1; fi
	tests/house-rules
	$(CARGO) clippy --workspace --all-targets --locked -- -D warnings
	for minor in $(other_kubernetes); do tests/install/overlay $$minor || exit; done

# Runs the command $(1) in each Go module, with the go.mod file that builds use. The program that writes the images imports
# nothing of Kubernetes, and is left out.
in_modules = for module in go: go/testing: $(server_dir):server $(celgate_dir):celgate benchmarks:benchmarks; do \
	file=$${module\#*:}; (cd $${module%:*} && export GOFLAGS="$$GOFLAGS $${file:+-modfile=$(CURDIR)/build/$$file.mod}" && $(1)) || exit; done

# If two modules had different versions of a package, Go would compile all that imports it twice.
.PHONY: check-compiled-once
check-compiled-once: celgate-module
	@$(library_placeholder)
	@$(call in_modules,$(GO) list -deps -f '{{with .Module}}{{$$.ImportPath}} {{.Version}}{{end}}' ./...) >build/package-versions
	@twice=$$(grep -v '^github.com/celgate/' build/package-versions | sort -u | cut -d' ' -f1 | uniq -d); \
	[ -z "$$twice" ] || { echo "the Go modules require different versions of these packages (see build/package-versions):" $$twice >&2; exit 1; }

# staticcheck does not work with -modfile, so one workspace has all modules. It has the newer libraries that Helm asks for.
# The program that writes the images stays outside, as its requirements would upgrade those of Kubernetes. lint-celgate is an
# older name.
go_modules := go go/testing $(server_dir) $(celgate_dir) benchmarks
.PHONY: lint-go lint-celgate
lint-celgate: lint-go
lint-go: check-compiled-once
	@printf '%s\n' "$$(grep '^go ' go/go.mod)" $(foreach module,$(go_modules),'use ../$(module)') 'replace k8s.io/apiserver => ./apiserver' >build/lint.work
	GOBIN="$(CURDIR)/build" $(GO) install $(staticcheck)
	GOWORK="$(CURDIR)/build/lint.work" $(GO) vet $(go_modules:%=./%/...)
	GOWORK="$(CURDIR)/build/lint.work" build/staticcheck $(go_modules:%=./%/...)
	cd $(image_dir) && $(GO) vet . && "$(CURDIR)/build/staticcheck" .

# These two download the databases of advisories. govulncheck reports only functions that our code can reach.
.PHONY: check-vulnerabilities check-go-vulnerabilities check-rust-vulnerabilities
check-vulnerabilities: check-rust-vulnerabilities check-go-vulnerabilities

VULNERABILITY_MODULES ?= go $(server_dir) $(celgate_dir) $(image_dir)
check-go-vulnerabilities: prerequisites
	@$(library_placeholder)
	GOBIN="$(CURDIR)/build" $(GO) install $(govulncheck)
	status=0; for module in $(VULNERABILITY_MODULES); do build/govulncheck -C $$module $(GOVULNCHECK_FLAGS) ./... || status=1; done; exit $$status

# Also checks the licences and the origins of the crates.
DENY_CHECKS ?= advisories licenses sources
deny_dir := $(CURDIR)/build/tools/$(subst =,-,$(cargo_deny))
check-rust-vulnerabilities: prerequisites
	command -v cargo-deny >/dev/null || [ -e $(deny_dir)/bin/cargo-deny ] || micromamba create --yes --quiet --prefix $(deny_dir) --channel conda-forge $(cargo_deny)
	PATH="$$PATH:$(deny_dir)/bin" cargo-deny --locked check --config packaging/deny.toml $(DENY_CHECKS)

# Builds the core with the oldest Rust that Cargo.toml allows, and checks that the tests compile. Without rustup, put that
# Rust into PATH, and set OLDEST_CARGO=cargo.
OLDEST_CARGO ?= rustup run --install $(oldest_rust) cargo
.PHONY: test-oldest-rust
test-oldest-rust:
	$(OLDEST_CARGO) --version | grep '^cargo $(oldest_rust)\.'
	$(OLDEST_CARGO) check --workspace --all-targets --locked --target-dir target/oldest-rust
	$(OLDEST_CARGO) build --lib --locked --target-dir target/oldest-rust

.PHONY: test-rust test-rust-quick test-rust-long test-rust-memory
test-rust:
	$(CARGO) test --workspace --locked

# The hostile policies of rust/policy/tests/memory.rs and the enumeration of tests/shortcuts take most of the time.
long_rust_tests := stays_within_its_bound no_shortcut_changes_the_answer_of_a_small_policy

# The Go tests print at the same time, so the log is shown only for a failure. Cargo would warn about the jobserver in
# MAKEFLAGS, which it cannot reach.
test-rust-quick:
	@mkdir -p build
	MAKEFLAGS= MFLAGS= nice $(CARGO) test --workspace --locked --quiet -- $(long_rust_tests:%=--skip %) >build/test-rust.log 2>&1 || { cat build/test-rust.log; exit 1; }
	@awk '/^test result:/ { passed += $$4 } END { print "test result: ok. " passed " passed; 0 failed (Rust)" }' build/test-rust.log

test-rust-long:
	$(CARGO) test --workspace --locked --tests -- $(long_rust_tests)

test-rust-memory:
	$(CARGO) test --workspace --locked --test memory -- stays_within_its_bound

# Runs the fuzz targets with their seeds, without a fuzzer. test-rust includes this.
.PHONY: test-fuzz
test-fuzz:
	$(CARGO) test --workspace --locked --test replay

# Decides all policies up to SIZE for all small objects, with and without the core's shortcuts. See tests/shortcuts/README.md.
.PHONY: test-shortcuts
test-shortcuts:
	$(CARGO) run --profile differential --locked --package celgate-shortcuts -- $(if $(SIZE),--size=$(SIZE)) $(SHORTCUTS_FLAGS)

# Fuzzes every target for TIME (60s, 10m), one target per core at a time. See tests/fuzz/README.md.
.PHONY: fuzz
fuzz: prerequisites
	TIME=$(TIME) tests/fuzz/run

# Compiles the C programs as C11 and the header as C++17. SANITIZE=1 enables AddressSanitizer and UBSan.
.PHONY: test-c
test-c: lib
	tests/abi/symbols
	tests/c/run

.PHONY: test-go
test-go: test-plugins
	cd go/testing && $(go_test) ./cmd/...

.PHONY: test-plugins
test-plugins: lib
	cd go && $(go_test) $(TEST_FLAGS) ./...
	cd go/testing && $(go_test) $(TEST_FLAGS) $(or $(TESTING_PACKAGES),$$($(GO) list ./... | grep -v /cmd/))

# Tests the Go package in DIR with the build flags of its module, so that Kubernetes is in the build cache.
go_test_flags = $(if $(filter $(celgate_dir)%,$(DIR)),$(celgate_build_flags),$(if $(filter $(server_dir)%,$(DIR)),$(server_build_flags),$(shared_build_flags)))
.PHONY: go-test
go-test: lib $(if $(filter $(celgate_dir)%,$(DIR)),celgate-module,patched-apiserver)
	@[ -d "$(DIR)" ] || { echo "usage: make go-test DIR=go/admission/policy/mutating [ARGS='-run NAME -v']" >&2; exit 2; }
	@cd $(DIR) && cd "$$(dirname "$$($(GO) env GOMOD)")" && $(GO) test -vet=off -count=1 $(go_test_flags) "$(abspath $(DIR))" $(ARGS)

# Tests the plugins with each other minor version of Kubernetes, and compares them and the core with upstream's. It compares
# few cases and builds no kube-apiserver, so that CI has time for it. The targets without -plugins also build the programs
# of docs/server/install.md. test-next is an older name.
.PHONY: test-versions test-versions-plugins test-version test-version-plugins test-next
test-next: test-versions
test-versions: test-versions-plugins
	for minor in $(other_kubernetes); do $(MAKE) KUBERNETES=$$minor test-outside-module || exit; done

test-versions-plugins:
	for minor in $(other_kubernetes); do $(MAKE) KUBERNETES=$$minor test-version-plugins || exit; done

test-version: test-version-plugins test-outside-module

test-version-plugins:
	$(MAKE) CASES=20000 CLUSTERS=200 SAMPLE=11 differential-cases differential differential-admission differential-webhooks
	$(MAKE) TEST_FLAGS=-short TESTING_PACKAGES='./harness ./plugins/... ./differential/...' test-plugins
	$(MAKE) differential-mutating differential-gatekeeper

# Builds the core with the bugs of tests/mutants, which programs can plant one at a time, from a changed copy of the
# sources. Warnings are off, as the changes leave needless parentheses.
.PHONY: lib-mutants
lib-mutants: prerequisites
	$(CARGO) run --quiet --locked --package celgate-mutants
	RUSTFLAGS=-Awarnings $(CARGO) build --profile differential --locked --manifest-path build/mutants/Cargo.toml --target-dir target/mutants

CASES ?= 100000
SEED ?= 1

# Builds go/testing/cmd/$(1) as bin/$(2) with the flags $(3). The library of planted bugs has no checksum in the flags, so
# programs that are linked with it are removed first.
build_tool = mkdir -p $(BIN) && cd go/testing && $(GO) build -ldflags="$(library_flag)" $(3) -o ../../$(BIN)/$(or $(2),$(1)) ./cmd/$(1)
build_with_mutants = rm -f $(BIN)/$@ && $(call build_tool,$(1),$@,-tags=$(shared_tags)$(comma)mutants)

# Comparisons run in a time zone other than UTC, unless TZ is set.
#
# Evaluates generated expressions over generated values in the core and in cel-go, and compares the results. Every
# difference becomes a case.
.PHONY: differential
differential: lib
	@$(call build_tool,differential)
	TZ=$${TZ-Asia/Kolkata} $(BIN)/differential --cases=$(CASES) --seed=$(SEED) --found=tests/cases/expressions/found.txt $(DIFFERENTIAL_FLAGS)

# Compares the expressions of tests/cases, and those of the corpus if it exists. SAMPLE=11 takes one in eleven.
define compare_cases
@$(call build_tool,differential)
TZ=$${TZ-Europe/Berlin} $(BIN)/differential --cases-from=tests/cases/expressions $(if $(wildcard $(CELGATE_CORPUS)),--policies-from=$(CELGATE_CORPUS))
endef
.PHONY: differential-cases
differential-cases: lib
	$(compare_cases) $(if $(SAMPLE),--sample=$(SAMPLE))

# Checks that no function grows faster than upstream's, up to the largest object, and that the core's own limits end nothing
# that upstream finishes in a second. See tests/cases/growth/README.md.
.PHONY: test-growth test-growth-sample
test-growth: lib
	@$(call build_tool,growth)
	$(BIN)/growth $(GROWTH_FLAGS)

test-growth-sample: GROWTH_FLAGS = --sample=13 --largest=2000
test-growth-sample: test-growth

# Plants bugs of expressions in the core. The comparison must find each within CASES cases.
# MUTANTS=size-in-bytes,modulo-is-euclidean plants only these.
MUTANTS ?= all
.PHONY: differential-mutants
differential-mutants: lib-mutants
	@$(call build_with_mutants,differential)
	cd go/testing && $(GO) test -vet=off -count=1 -tags=$(shared_tags),mutants -run='^TestFoundDifferenceBecomesACase$$' ./differential
	$(BIN)/differential-mutants --mutants=$(MUTANTS) --cases=$(CASES) --seed=$(SEED)

# WORLDS and MUTANT_WORLDS are the older names of CLUSTERS and MUTANT_CLUSTERS.
CLUSTERS ?= $(or $(WORLDS),20000)
REQUESTS ?= 50

# Sends requests to our plugin and to upstream's in generated clusters, whose policies change in between. A difference
# is reduced to a small case and saved where `make test` finds it. With DIFFERENTIAL_FLAGS=--mode=order, upstream's
# plugin has its own order of events, and each of our outcomes must be a possible one. With --mode=real, both plugins
# run with their own informers and timers. With --mode=mutating, the policies are MutatingAdmissionPolicies.
.PHONY: differential-admission
differential-admission: lib
	@$(call build_tool,differential-admission)
	$(BIN)/differential-admission --clusters=$(CLUSTERS) --requests=$(REQUESTS) --seed=$(SEED) --save=go/testing/harness/testdata $(DIFFERENTIAL_FLAGS)

# The same for MutatingAdmissionPolicies. Without CLUSTERS, it takes seconds.
.PHONY: differential-mutating
differential-mutating: CLUSTERS = 60
differential-mutating: DIFFERENTIAL_FLAGS = --mode=mutating
differential-mutating: differential-admission

# The same for webhooks. Both plugins call a server, and the requests that it receives are compared, too.
.PHONY: differential-webhooks
differential-webhooks: CLUSTERS = $(or $(WORLDS),4000)
differential-webhooks: lib
	@$(call build_tool,differential-admission)
	$(BIN)/differential-admission --mode=webhooks --clusters=$(CLUSTERS) --requests=$(REQUESTS) --seed=$(SEED)

# The same for the policies that Gatekeeper generates, in each form that the corpus has, with generated constraints.
# CLUSTERS=500 sends 100,000 requests. A reduced case contains public policies, so it is saved outside the sources.
.PHONY: differential-gatekeeper
differential-gatekeeper: CLUSTERS = 25
differential-gatekeeper: REQUESTS = 200
differential-gatekeeper: export GOGC ?= 400
differential-gatekeeper: lib
	@$(call build_tool,differential-admission)
	$(BIN)/differential-admission --mode=gatekeeper --clusters=$(CLUSTERS) --requests=$(REQUESTS) --seed=$(SEED) --save=build/differences $(DIFFERENTIAL_FLAGS)

# Plants bugs of policies and webhooks in the core. The comparison must find each within MUTANT_CLUSTERS clusters.
MUTANT_CLUSTERS ?= $(or $(MUTANT_WORLDS),1000)
.PHONY: differential-admission-mutants
differential-admission-mutants: lib-mutants
	@$(call build_with_mutants,differential-admission)
	$(BIN)/differential-admission-mutants --mutants=$(MUTANTS) --clusters=$(MUTANT_CLUSTERS) --requests=$(REQUESTS) --seed=$(SEED)
	$(BIN)/differential-admission-mutants --mutants=$(MUTANTS) --mode=webhooks --clusters=$(MUTANT_CLUSTERS) --requests=$(REQUESTS) --seed=$(SEED)

# Runs both plugins under load for TIME (1m, 30m) while everything changes, and checks decisions, memory, handles and
# latency (go/testing/soak/doc.go). soak-race adds the race detector. soak-asan adds AddressSanitizer and a garbage
# collection before every use of a handle, which makes each request slow.
gcstress = -tags=$(shared_tags),gcstress
soak_time = --duration=$(or $(TIME),1m) --seed=$(SEED)

.PHONY: soak soak-race soak-asan
soak: lib
	@$(call build_tool,soak)
	$(BIN)/$@ $(soak_time) $(SOAK_FLAGS)

soak-race: lib
	@$(call build_tool,soak,$@,-race)
	$(BIN)/$@ $(soak_time) --pace=10 $(SOAK_FLAGS)

soak-asan: lib
	@$(call build_tool,soak,$@,-asan $(gcstress))
	$(BIN)/$@ $(soak_time) --pace=2 --requests=16 --changes=20 $(SOAK_FLAGS)

# Plants bugs of policies in the core, by name. The run must find each, most within seconds, and ends when it has. It
# cannot find condition-errors-uncounted, which changes only a metric.
SOAK_MUTANTS ?= namespaces-are-namespaced exclude-ignores-names namespace-error-is-ignored name-and-selector \
	variables-are-free messages-see-authorizer
soak_mutant_flags = --pace=5 --requests=16 --interval=2s --rounds=1
.PHONY: soak-mutants
soak-mutants: lib-mutants
	@$(call build_with_mutants,soak)
	@mkdir -p build; for mutant in $(SOAK_MUTANTS); do ! $(BIN)/$@ $(soak_time) --mutant=$$mutant $(soak_mutant_flags) $(SOAK_FLAGS) >build/soak-mutant.log 2>&1 || { echo "bug $$mutant is not found"; exit 1; }; \
	grep '^soak: .* wrong answers' build/soak-mutant.log | sed "s/^soak/bug $$mutant/" | grep . || { cat build/soak-mutant.log; exit 1; }; done

# Runs cel-spec's tests in the core and in cel-go. CONFORMANCE_FLAGS=--propose prints the exclusions that follow from
# cel-go's results.
.PHONY: conformance
conformance: lib
	@$(call build_tool,conformance)
	cd go/testing && ../../$(BIN)/conformance $(CONFORMANCE_FLAGS)

.PHONY: test-differential
test-differential: differential differential-cases differential-frontend differential-mutating differential-gatekeeper

# Compares the core's parser and type checker with cel-go's, over the corpus, cel-spec's and cel-go's tests, tests/cases
# and mutations of all of them.
.PHONY: differential-frontend
differential-frontend: prerequisites
	$(CARGO) build --workspace --examples --locked
	cd go/testing && CELGATE_DUMP_AST=$(abspath target/debug/examples/dump_ast) CELGATE_CHECK_DUMP=$(abspath target/debug/examples/check_dump) \
		$(GO) test -vet=off -count=1 -v ./differential/frontend

.PHONY: test-examples
test-examples: server demo-program kubectl
	tests/guides/verify-mode
	$(BIN)/demo --without-server
	$(BIN)/demo
	$(BIN)/demo --admission-engine=plain
	$(BIN)/demo --admission-engine=upstream
	$(BIN)/demo --admission-engine=verify
	@! $(BIN)/demo --without-policies >build/demo-without-policies.log || { echo "bin/demo --without-policies must fail, but did not"; exit 1; }
	@grep -q 'unexpected results' build/demo-without-policies.log

# The race detector makes these tests several times slower. So it runs with -short, which has fewer generated cases and
# leaves out long tests that share nothing between threads.
#
# Instrumented code takes twice as long to compile. So the race detector skips client-go's generated clients, and
# AddressSanitizer skips the Go code of other projects, which never sees the core's memory.
race = -race $(foreach generated,applyconfigurations informers kubernetes listers,'-gcflags=k8s.io/client-go/$(generated)/...=-dwarf=false -race=false -l')
asan = -asan '-gcflags=all=-dwarf=false -asan=false -l' -gcflags=std=-dwarf=false -gcflags=github.com/celgate/...=-dwarf=false
.PHONY: check-memory check-races check-boundary check-addresses
check-memory: check-races check-addresses

# These repeat the same calls for thousands of inputs. The other Kubernetes versions run them, although with -short.
check-races check-addresses: skipped_tests = |TestVariablesAsUpstream|TestSmallPatchesAsInPlainMode|TestCopiedListsAsUpstream

check-races: lib
	cd go && $(go_test) $(race) -short ./internal/... ./admission/...
	cd go/testing && $(go_test) $(race) -short ./clustergen ./harness ./plugins/... ./soak

# The part of check-addresses that calls the core directly, and so needs no instrumented plugins.
check-boundary: lib
	cd go && GOEXPERIMENT=cgocheck2 $(go_test) ./internal/cabi
	cd go && $(go_test) $(asan) -short ./internal/cabi
	cd go && $(go_test) $(asan) $(gcstress) ./internal/cabi/...
	SANITIZE=1 tests/c/run

check-addresses: check-boundary
	cd go && $(go_test) $(asan) -short ./internal/policies ./admission/...
	cd go/testing && $(go_test) $(asan) -short ./plugins/...
	cd go/testing && $(go_test) $(asan) $(gcstress) -run='^TestSoak$$' ./soak
