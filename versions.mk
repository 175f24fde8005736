# The minor versions of Kubernetes that the plugins support: the version of k8s.io/* and that of k8s.io/kubernetes. After a
# change here, `make go-mod` writes them into all go.mod files.
upstream_1.36 := v0.36.8 v1.36.8
upstream_1.37 := v0.37.4 v1.37.3
upstream_1.38 := v0.38.0 v1.38.0-rc.0

# The Go of the images, for versions that need a newer one than go/go.mod names. Otherwise they would get its first release.
image_go_1.38 := go1.27.1

# CI uses exactly this Rust, as each release of clippy has new warnings. Builds need only the oldest one, of Cargo.toml.
pinned_rust := 1.95.0
oldest_rust = $(shell sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml)
go_version = $(shell sed -n 's/^go \(1\.[0-9]*\).*/\1/p' go/go.mod)

# The linters and scanners.
staticcheck := honnef.co/go/tools/cmd/staticcheck@v0.8.2
govulncheck := golang.org/x/vuln/cmd/govulncheck@v1.11.0
cargo_deny := cargo-deny=0.19.0

all_kubernetes := $(sort $(patsubst upstream_%,%,$(filter upstream_1.%,$(.VARIABLES))))
# The default is the version that the committed Go files and go.mod files are for.
default_kubernetes := $(shell sed -n 's|^	k8s.io/apiserver v0\(\.[0-9]*\).*|1\1|p' go/go.mod)
other_kubernetes := $(filter-out $(default_kubernetes),$(all_kubernetes))

# For the server's image, VERSION=v1.36.3 selects a patch version, and with it the minor version.
image_release = $(word 2,$(upstream_$(KUBERNETES)))
ifneq (,$(and $(VERSION),$(filter image image-licenses image-programs test-control-plane,$(MAKECMDGOALS))))
image_release := v$(VERSION:v%=%)
image_minor := $(filter $(all_kubernetes),$(shell echo '$(image_release)' | sed -nE 's/^v(1\.[0-9]+)\.[0-9]+(-(alpha|beta|rc)\.[0-9]+)?$$/\1/p'))
ifeq ($(image_minor),)
$(error VERSION is $(VERSION), but must be a release of Kubernetes $(firstword $(all_kubernetes)) to $(lastword $(all_kubernetes)), such as $(word 2,$(upstream_$(default_kubernetes))))
endif
KUBERNETES ?= $(image_minor)
ifneq ($(KUBERNETES),$(image_minor))
$(error VERSION is $(VERSION), but KUBERNETES is $(KUBERNETES): set only one of them)
endif
endif

# KUBERNETES=1.36 selects the version that all targets build, test and compare with.
KUBERNETES ?= $(default_kubernetes)
ifeq ($(upstream_$(KUBERNETES)),)
$(error KUBERNETES is $(KUBERNETES), but must be one of $(all_kubernetes))
endif

# The requirements of another version are in files such as kubernetes-1.36.mod. An overlay changes the sources for every go
# command.
go_mod := go
ifneq ($(KUBERNETES),$(default_kubernetes))
go_mod := kubernetes-$(KUBERNETES)
go_of = go$(shell sed -n 's/^go //p' go/$(1).mod)
ifneq ($(call go_of,go),$(lastword $(sort $(call go_of,go) $(call go_of,$(go_mod)))))
export GOTOOLCHAIN := $(call go_of,$(go_mod))
endif
export GOFLAGS := $(shell $(GO) env GOFLAGS) -overlay=$(CURDIR)/build/kubernetes-$(KUBERNETES)/overlay.json
endif

# Prints the compilers of CI as environment variables.
.PHONY: toolchains
toolchains:
	@echo RUSTUP_TOOLCHAIN=$(pinned_rust)
	@echo GO_VERSION=$(go_version)

.PHONY: upstream
upstream:
	@[ $(KUBERNETES) = $(default_kubernetes) ] || packaging/upstream-overlay $(KUBERNETES)

.PHONY: go-mod
go-mod:
	@$(foreach minor,$(default_kubernetes) $(other_kubernetes),packaging/upstream-versions $(upstream_$(minor)) &&) true
