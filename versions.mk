# The Kubernetes versions that celgate follows: the version of k8s.io/* and that of k8s.io/kubernetes. After a change here,
# `make go-mod` writes them into all go.mod files.
upstream_1.37 := v0.37.4 v1.37.3
upstream_1.38 := v0.38.0 v1.38.0-rc.0
# The versions besides 1.37, separated by spaces.
next_kubernetes := 1.38

# KUBERNETES=1.38 selects the version that all targets build, test and compare with.
KUBERNETES ?= 1.37
ifeq ($(upstream_$(KUBERNETES)),)
$(error KUBERNETES is $(KUBERNETES), but must be one of $(patsubst upstream_%,%,$(filter upstream_1.%,$(.VARIABLES))))
endif

# The committed Go files are for 1.37, and so are the requirements in go.mod. For another version, they are in
# kubernetes-1.38.mod, and an overlay changes the sources for every go command.
go_mod := go
ifneq ($(KUBERNETES),1.37)
go_mod := kubernetes-$(KUBERNETES)
export GOTOOLCHAIN := go$(shell sed -n 's/^go //p' go/$(go_mod).mod)
export GOFLAGS := $(shell $(GO) env GOFLAGS) -overlay=$(CURDIR)/build/kubernetes-$(KUBERNETES)/overlay.json
endif

.PHONY: upstream
upstream:
	@[ $(KUBERNETES) = 1.37 ] || packaging/upstream-overlay $(KUBERNETES)

.PHONY: go-mod
go-mod:
	@packaging/upstream-versions $(upstream_1.37)
	@$(foreach minor,$(next_kubernetes),packaging/upstream-versions $(upstream_$(minor)) &&) true
