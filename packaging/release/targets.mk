# Included by the Makefile at the root. docs/maintaining.md describes a release.
#
#   make release-tag VERSION=0.2.0   commits the version and tags the commit. Pushing the tag starts the workflow
#   make release VERSION=0.2.0 RELEASE_REPOSITORY=PATH   runs all of the workflow's steps on this machine
#   make test-release   rehearses a release for this machine and one Kubernetes, and uses it as the docs say
#
# The steps, in the checkout of a tag. Each reads and writes the directory RELEASE_FILES:
#
#   make release-programs        the command, the server and the library, for each of RELEASE_PLATFORMS
#   make release-server-images   an image for each of RELEASE_SERVERS
#   make release-assemble        all other files, with their checksums
#   make release-publish         to RELEASE_REPOSITORY, and if they are set, to RELEASE_REGISTRY and RELEASE_GITHUB

RELEASE_PLATFORMS ?= linux-amd64 linux-arm64 darwin-amd64 darwin-arm64
RELEASE_SERVERS ?= $(foreach minor,$(all_kubernetes),$(word 2,$(upstream_$(minor))))
RELEASE_FILES ?= build/release/$(version)

release_script = @GO="$(GO)" CARGO="$(CARGO)" RELEASE_PLATFORMS='$(RELEASE_PLATFORMS)' RELEASE_SERVERS='$(RELEASE_SERVERS)' \
	RELEASE_FILES='$(abspath $(RELEASE_FILES))' packaging/release/$(1)

.PHONY: release release-tag release-programs release-server-images release-assemble release-publish release-jobs test-release
release: prerequisites
	@[ -n "$(VERSION)" ] && [ -n "$(RELEASE_REPOSITORY)" ] || { echo "usage: make release VERSION=0.2.0 RELEASE_REPOSITORY=<a bare git repository>" >&2; exit 2; }
	$(call release_script,all) "$(VERSION)"

release-tag:
	@[ -n "$(VERSION)" ] || { echo "usage: make release-tag VERSION=0.2.0" >&2; exit 2; }
	$(call release_script,tag) "$(VERSION)"

release-programs release-server-images release-assemble release-publish:
	$(call release_script,$(@:release-%=%))

# Prints the matrices of the workflow's jobs, as GITHUB_OUTPUT takes them.
json_list = [$(subst " ","$(comma)",$(patsubst %,"%",$(1)))]
release-jobs:
	@[ "$(TAG)" = v$(version) ] || { echo "the tag is '$(TAG)', but Cargo.toml has the version $(version). Use 'make release-tag'" >&2; exit 2; }
	@echo 'platforms=$(call json_list,$(RELEASE_PLATFORMS))'
	@echo 'servers=$(call json_list,$(RELEASE_SERVERS))'

test-release: kubectl
	GO="$(GO)" BUILD_FLAGS="$(shared_build_flags)" tests/install/release $(server_k8s_version)

# The static kube-apiserver of a release, for any GOARCH. `lib` and `patched-apiserver` come first.
.PHONY: release-server
release-server: export CGO_ENABLED = 1
release_cc = $(if $(filter $(GOARCH),$(shell GOARCH= $(GO) env GOHOSTARCH)),cc,$(if $(filter arm64,$(GOARCH)),aarch64,x86_64)-linux-gnu-gcc)
release-server: export CC = $(release_cc)
release-server:
	$(server_build) -o "$(CURDIR)/bin/kube-apiserver-linux-$(GOARCH)" -ldflags "-s -w -buildid= $(server_link_flags) \
		$(call version_flags,gitVersion=$(server_k8s_version)+celgate gitCommit=$(commit) gitTreeState=$(tree_state))" .
