# Included by the Makefile at the root.

# The architecture of the library and of the programs that are linked with it, by Go's name.
GOARCH ?= $(shell $(GO) env GOARCH)

# Link-time optimisation needs a build without an rlib, which tests and fuzz targets use. Both builds have the same file
# names, so each has its own directory.
.PHONY: lib
lib: prerequisites
	@CARGO="$(CARGO)" packaging/library $(GOARCH)

# Go compiles our packages only if the library exists, and needs its content only to link. For commands that do not link
# or run beside `lib`, this is a linker script that fails.
library := go/internal/cabi/libcelgate_linux_$(GOARCH).a
library_placeholder = [ -e $(library) ] || echo "INPUT(\"celgate's library: run 'make lib'\")" >$(library)

# Installs the library for distributions that build Go programs with -tags celgate_pkgconfig, and for C programs.
PREFIX ?= /usr/local
LIBDIR ?= $(PREFIX)/lib
INCLUDEDIR ?= $(PREFIX)/include
version = $(shell sed -n 's/^version = "\(.*\)"/\1/p' Cargo.toml)

# The commit that programs report. In a source archive, git has written it into packaging/commit.
git_here = $(if $(wildcard .git),$(shell git $(1)))
commit = $(or $(call git_here,rev-parse HEAD),$(shell grep -x '[0-9a-f]*' packaging/commit))
tree_state = $(if $(wildcard .git),$(if $(call git_here,--no-optional-locks status --porcelain),dirty,clean),archive)
short_commit = $(shell echo $(commit) | cut -c 1-12)$(if $(filter dirty,$(tree_state)),-dirty)

.PHONY: install
install: lib
	install -d "$(DESTDIR)$(INCLUDEDIR)" "$(DESTDIR)$(LIBDIR)/pkgconfig"
	install -m 644 include/celgate.h "$(DESTDIR)$(INCLUDEDIR)/celgate.h"
	install -m 644 $(library) "$(DESTDIR)$(LIBDIR)/libcelgate.a"
	sed 's|@PREFIX@|$(PREFIX)|; s|@INCLUDEDIR@|$(INCLUDEDIR)|; s|@LIBDIR@|$(LIBDIR)|; s|@VERSION@|$(version)|' packaging/celgate.pc.in \
		>"$(DESTDIR)$(LIBDIR)/pkgconfig/celgate.pc"

# Builds and runs the programs of docs/server/install.md in modules outside the checkout, with a release of the last commit.
.PHONY: test-outside-module
test-outside-module: lib
	GO="$(GO)" BUILD_FLAGS="$(shared_build_flags)" tests/install/run $(firstword $(upstream_$(KUBERNETES)))

# Also runs the server that results beside ours.
.PHONY: test-install
test-install: server test-outside-module
	cd $(server_dir) && CELGATE_KUBE_APISERVER="$(CURDIR)/bin/kube-apiserver" CELGATE_SAMPLE_APISERVER="$(CURDIR)/build/install/sample/sample-apiserver" \
		$(GO) test -vet=off -count=1 -v $(server_build_flags) -run='^TestSampleServer$$' ./internal/e2e

# Makes the krew plugin and the image of this machine's command, and checks them as `make release` does.
.PHONY: test-packages
test-packages: celgate image-writer
	rm -rf build/packages && mkdir build/packages && cp bin/celgate build/packages/celgate-linux-$(GOARCH)
	$(or $(call collect_licenses,build/packages/LICENSES.txt,$(celgate_dir) $(celgate_build_flags) .),cp "$(IMAGE_LICENSES)" build/packages/LICENSES.txt)
	packaging/krew $(version) build/packages
	bin/image command --version=$(version) --licenses=build/packages/LICENSES.txt --output=build/packages/celgate-$(version).oci.tar bin/celgate
	tests/install/packages $(version) build/packages

# Puts celgate into a Kubernetes tree that is made of released modules, builds kube-apiserver there, and runs the demo on
# it. The first run compiles all of kube-apiserver. Later ones take a minute or two. TREE_VERSION=v1.37.2 chooses another
# release of Kubernetes.
.PHONY: test-kubernetes-tree
test-kubernetes-tree: lib demo-program etcd
	GO_MOD=$(go_mod) tests/install/kubernetes-tree $(TREE_VERSION)

# Checks the alert rules, and runs their unit tests. `make tools` installs promtool.
promtool_dir := $(CURDIR)/build/tools/bin
.PHONY: test-alerts
test-alerts:
	@PATH="$$PATH:$(promtool_dir)"; cd packaging/prometheus; \
	if command -v promtool >/dev/null; then promtool check rules alerts.yaml && promtool test rules alerts_test.yaml; \
	else echo "make test-alerts: skipped, as promtool is missing: put it into PATH, or run 'make tools'"; fi
