# The Go tests that take the most CPU time. `make test` skips them, and `make test-long` runs them.

# The plugins, beside upstream and beside plain mode.
long_tests := TestCopiedListsAsUpstream TestSmallPatchesAsInPlainMode TestSmallSequencesAsInPlainMode \
	TestLimitsAreErrorsUnderTheFailurePolicy TestUnicodeClasses TestWebhookClusters TestClustersInPlainMode \
	TestCasesInPlainMode TestVariablesAsUpstream TestSoak TestFaultsAreFound
# The server.
long_tests += TestQueryFindsCostlyPolicy TestNamedMetricsExist TestRandomObjects TestMutationsWithTheDefaultsOfKubernetes
# The command.
long_tests += TestCommands TestComparisons TestPull TestUpgradeFindsEachCause TestSuitesAreFreed TestSnapshotOfServer \
	TestSameAnswersAsServer TestTraceImpliesAnswer TestSameObjectsAreDeniedAsByServer TestAdvice TestNoOutputHasSecrets

long_pattern := ($(shell echo $(long_tests) | tr ' ' '|'))
test-quick test-celgate: skipped_tests = |^$(long_pattern)$$

# The arguments of `go test` for the long tests in the directories $(1). Other packages are not linked.
only_long = -count=1 -skip= -run='^$(long_pattern)$$' $$(grep -rlE --include='*_test.go' '^func $(long_pattern)\>' $(1) | xargs dirname | sort -u)
long_plugin_dirs := ./admission ./internal

# A listed test that lies elsewhere would run in neither target.
long_dirs = $(long_plugin_dirs:./%=go/%) go/testing $(server_dir) $(celgate_dir)
.PHONY: check-long-tests
check-long-tests:
	@count() { name=$$1; shift; grep -rE --include='*_test.go' "^func $$name\(" "$$@" | wc -l; }; \
	for name in $(long_tests); do covered=$$(count $$name $(long_dirs)); \
		[ $$covered -gt 0 ] && [ $$covered = $$(count $$name go benchmarks) ] || { echo "tests/long-tests.mk: $$name must exist, and only in $(long_dirs)" >&2; exit 1; }; \
	done

.PHONY: test-long
test-long: check-long-tests server test-rust-long test-celgate-long
	@cd go && $(go_test) $(call only_long,$(long_plugin_dirs))
	@cd go/testing && $(go_test) $(call only_long,.)
	@$(server_test) $(call only_long,.)
