# Included by the Makefile at the root.

# The directory for the results. Each version but the default has its own.
bench_results := benchmarks/results$(if $(filter-out $(default_kubernetes),$(KUBERNETES)),/kubernetes-$(KUBERNETES))

# Writes all committed results, one after the other. BENCH_FLAGS, SERVER_FLAGS and EXPRESSIONS_FLAGS add flags; --help lists them.
.PHONY: bench
bench: bench-program
	$(MAKE) bench-server-realistic
	$(BIN)/bench --out=$(bench_results) $(BENCH_FLAGS)
	$(MAKE) bench-expressions
ifneq ($(KUBERNETES),$(default_kubernetes))
	@echo 'The command is not measured: it has one build for all versions.'
else ifeq ($(wildcard $(CELGATE_CORPUS)/pod-security-standards),)
	@echo 'The command is not measured: it needs the policies of make corpus.'
else
	$(MAKE) bench-repository BENCH_FLAGS=
endif

# Go does not notice a changed core library, so the program is removed first.
.PHONY: bench-program
bench-program: lib patched-apiserver
	rm -f $(BIN)/bench
	cd benchmarks && $(GO) build -modfile=../build/benchmarks.mod $(shared_build_flags) -o ../$(BIN)/bench ./admission

# Only the realistic workloads in one process, which takes minutes.
.PHONY: bench-realistic
bench-realistic: bench-program
	$(BIN)/bench --filter='^realistic' --out=$(bench_results)/realistic $(BENCH_FLAGS)

# EXPRESSIONS_FLAGS=-cpp adds the C++ runtime, which needs the Python package cel-expr-python.
.PHONY: bench-expressions
bench-expressions: prerequisites
	$(CARGO) build --release --locked -p celgate-k8s --example bench_expressions
	cd benchmarks && $(GO) build -o ../$(BIN)/bench-expressions ./expressions
	$(BIN)/bench-expressions --out=$(bench_results) $(EXPRESSIONS_FLAGS)

.PHONY: bench-server-program
bench-server-program: patched-apiserver
	cd benchmarks && $(GO) build -modfile=../build/benchmarks.mod $(shared_build_flags) -o ../$(BIN)/bench-server ./server

# What realistic policies add to a whole server. It writes only server-overhead.*, in less than five minutes.
.PHONY: bench-overhead
bench-overhead: server etcd bench-server-program
	$(BIN)/bench-server --overhead --time=10s --out=$(bench_results) $(SERVER_FLAGS)

# The same, and the time of each policy in the plugins.
.PHONY: bench-server-realistic
bench-server-realistic: bench-overhead
	$(BIN)/bench-server --realistic --rounds=5 --out=$(bench_results) $(SERVER_FLAGS)

# The same, and synthetic policies under load.
.PHONY: bench-server
bench-server: bench-server-realistic
	$(BIN)/bench-server --out=$(bench_results) $(SERVER_FLAGS)
	$(BIN)/bench-server --mutating --out=$(bench_results) $(SERVER_FLAGS)

# The command on repositories with 50 and 500 overlays. It needs the corpus.
.PHONY: bench-repository
bench-repository: celgate
	cd benchmarks && $(GO) build -modfile=../build/benchmarks.mod $(shared_build_flags) -o ../$(BIN)/bench-repository ./repository
	$(BIN)/bench-repository $(BENCH_FLAGS)

# The command on releases and HelmReleases of the charts in $(CELGATE_CHARTS)/new.
.PHONY: bench-charts
bench-charts:
	$(need_charts)
	$(MAKE) bench-repository BENCH_FLAGS='--charts=$(CELGATE_CHARTS)/new $(BENCH_FLAGS)'

# `celgate check --base` on a change of one line in repositories of 1,000 objects.
.PHONY: bench-base
bench-base:
	$(MAKE) bench-repository BENCH_FLAGS='--change $(BENCH_FLAGS)'
