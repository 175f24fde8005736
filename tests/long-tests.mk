# The Go tests that take the most CPU time. `make test` skips them, and `make test-long` runs them.

# The plugins, beside upstream and beside plain mode.
long_tests := TestCopiedListsAsUpstream TestSmallPatchesAsInPlainMode TestSmallSequencesAsInPlainMode \
	TestLimitsAreErrorsUnderTheFailurePolicy TestUnicodeClasses TestWebhookClusters TestClustersInPlainMode \
	TestCasesInPlainMode TestVariablesAsUpstream TestSoak TestFaultsAreFound
# The server.
long_tests += TestQueryFindsCostlyPolicy TestNamedMetricsExist TestRandomObjects TestMutationsWithTheDefaultsOfKubernetes
# The command.
long_tests += TestCommands TestComparisons TestPull TestUpgradeFindsEachCause TestSuitesAreFreed TestSnapshotOfServer \
	TestSameAnswersAsServer TestTraceImpliesAnswer TestSameObjectsAreDeniedAsByServer TestAdvice

long_pattern := ($(shell echo $(long_tests) | tr ' ' '|'))
test-quick test-celgate: skipped_tests = |^$(long_pattern)$$

# The arguments of `go test` for the long tests in the directories $(1). Other packages are not linked.
only_long = -count=1 -skip= -run='^$(long_pattern)$$' $$(grep -rlE --include='*_test.go' '^func $(long_pattern)\>' $(1) | xargs dirname | sort -u)

.PHONY: test-long
test-long: server test-rust-long test-celgate-long
	@cd go && $(go_test) $(call only_long,./admission ./internal)
	@cd go/testing && $(go_test) $(call only_long,.)
	@$(server_test) $(call only_long,.)
