# Included by the Makefile at the root.

# Downloads and converts the public policies of sources.yaml. CORPUS_BASE_URL names a mirror, which has them as OWNER/NAME.
# Go modules come from GOPROXY.
.PHONY: corpus
corpus: upstream
	@cd benchmarks && $(GO) run $(shared_build_flags) ./corpus --out=../build/corpus $(if $(CORPUS_BASE_URL),--base-url='$(CORPUS_BASE_URL)')
	@[ '$(abspath $(CELGATE_CORPUS))' = '$(abspath build/corpus)' ] || \
		echo 'Tests and benchmarks read $(CELGATE_CORPUS). To use the new corpus, set CELGATE_CORPUS=$(abspath build/corpus).'
