# Included by the Makefile at the root, after go/cmd/kube-apiserver/targets.mk.
#
#   make image           build/kube-apiserver-VERSION.oci.tar, which can replace upstream's image (docs/server/clusters.md)
#   make test-image      tests the program that writes the images, without building a server
#   make test-control-plane   runs the image in a control plane that kubeadm sets up; verify mode compares VERIFIED_REQUESTS requests

image_dir := packaging/image

# The program is for this machine, whatever the images are for.
.PHONY: image-writer test-image
image-writer: upstream
	@cd $(image_dir) && GOOS= GOARCH= $(GO) build $(shared_build_flags) -o "$(CURDIR)/bin/image" .

test-image:
	cd $(image_dir) && $(GO) test -vet=off $(shared_build_flags) .

# versions.mk derives KUBERNETES and image_release from VERSION.
image_work = build/image/$(image_release)
image_archive = build/kube-apiserver-$(image_release).oci.tar
ARCHITECTURES ?= $(GOARCH)
# IMAGE_LICENSES names a file that replaces the licences which packaging/licenses collects.
image_licenses = $(or $(IMAGE_LICENSES),$(image_work)/LICENSES.txt)
collect_licenses = $(if $(IMAGE_LICENSES),,GO="$(GO)" CARGO="$(CARGO)" packaging/licenses $(1) '$(strip $(2))')

# Upstream's tags (hack/lib/golang.sh) and ours. notest changes apimachinery, so little of the build cache is shared with
# other targets. The released k8s.io/apiserver is enough, as the server registers its plugins itself.
image_build_flags = -modfile=../../../$(image_work)/server.mod -mod=mod $(subst -tags=,-tags=selinux$(comma)notest$(comma)grpcnotrace$(comma),$(shared_build_flags))
image_build = cd $(server_dir) && GOGC=400 $(GO) build $(VERBOSE) $(image_build_flags)
log_runner := k8s.io/component-base/logs/kube-log-runner

# The variables of upstream's hack/lib/version.sh, for the version $(1). Commit, state and date are those of celgate's
# checkout, so that the same commit gives the same image.
source_date = $(or $(SOURCE_DATE_EPOCH),$(call git_here,log -1 --format=%ct),0)
image_version_flags = $(call version_flags,gitVersion=$(1) gitCommit=$(commit) gitTreeState=$(tree_state) \
	buildDate=$(shell date -u -d @$(source_date) +%Y-%m-%dT%H:%M:%SZ))
image_version = $(image_release)+celgate.$(version)

ifdef image_go_$(KUBERNETES)
image-licenses image-programs: export GOTOOLCHAIN := $(image_go_$(KUBERNETES))
endif

.PHONY: image image-licenses image-module image-programs release-images
image: image-writer image-licenses
	@for arch in $(ARCHITECTURES); do \
		case $$arch in amd64 | arm64) ;; *) echo "make image: the architecture is '$$arch', but must be amd64 or arm64" >&2; exit 2 ;; esac; \
		$(MAKE) --no-print-directory GOARCH=$$arch image-programs || exit; done
	SOURCE_DATE_EPOCH=$(source_date) bin/image server --version=$(image_version) --licenses="$(image_licenses)" --output=$(image_archive) \
		$(addprefix $(image_work)/,$(ARCHITECTURES))

image-licenses: image-module
	$(call collect_licenses,$(image_licenses),$(server_dir) $(image_build_flags) . $(log_runner))

image-module: prerequisites
	@cd / && $(GO) mod download k8s.io/kubernetes@$(image_release) || { echo "make image: Kubernetes $(image_release) cannot be downloaded: check VERSION" >&2; exit 1; }
	@packaging/server-module $(image_release) $(server_dir)/$(go_mod).mod $(image_work)/server.mod

image-programs: image-module static-libc lib
	export CGO_ENABLED=1 CC=$(release_cc) && $(image_build) -o "$(CURDIR)/$(image_work)/$(GOARCH)/kube-apiserver" \
		-ldflags "-s -w -buildid= $(server_link_flags) $(call image_version_flags,$(image_version))" .
	export CGO_ENABLED=0 && $(image_build) -o "$(CURDIR)/$(image_work)/$(GOARCH)/kube-log-runner" -ldflags "-s -w -buildid=" $(log_runner)

# An image for each of RELEASE_SERVERS. Unlike release-server-images, it needs no tag, and checks nothing.
release-images:
	for release in $(RELEASE_SERVERS); do \
		$(MAKE) --no-print-directory image VERSION=$$release ARCHITECTURES='amd64 arm64' || exit; done

# Upstream's programs have the image's release and flags, and so share its build cache.
control_plane = $(CURDIR)/$(image_work)/control-plane
.PHONY: control-plane-programs test-control-plane
control-plane-programs: image-module
	export CGO_ENABLED=0 && $(image_build) -o "$(control_plane)/" -ldflags "-s -w $(call image_version_flags,$(image_release))" \
		$(addprefix k8s.io/kubernetes/cmd/,kubeadm kube-apiserver kube-controller-manager kube-scheduler)
	export CGO_ENABLED=0 && $(image_build) -o "$(control_plane)/etcd" -ldflags "-s -w" go.etcd.io/etcd/server/v3

VERIFIED_REQUESTS ?= 50000
test-control-plane: image control-plane-programs patched-apiserver
	cd $(server_dir) && PATH="$$PATH:$(conda)/bin" CELGATE_CONTROL_PLANE="$(control_plane)" \
		CELGATE_IMAGE="$(CURDIR)/$(image_archive)" CELGATE_IMAGE_VERSION=$(image_version) \
		$(GO) test -vet=off -count=1 -v -timeout=2h $(server_build_flags) -exec="$(CURDIR)/tests/control-plane/isolated" \
		-run='^TestControlPlane$$' ./internal/e2e -verified-requests=$(VERIFIED_REQUESTS)
