# shellcheck shell=sh disable=SC2034 # the scripts use the variables
# What the scripts of this directory share. targets.mk passes them its RELEASE_ variables in the environment.
set -eu
cd "$(dirname "$0")/../.."
GO=${GO:-go}
PATH=$PATH:$PWD/build/tools/conda/bin
unset MAKEFLAGS
# The same commit gives the same files in every directory, with the same compilers.
SOURCE_DATE_EPOCH=$(git log -1 --format=%ct)
export SOURCE_DATE_EPOCH TZ=UTC LC_ALL=C
version=$(sed -n 's/^version = "\(.*\)"/\1/p' Cargo.toml)
out=${RELEASE_FILES:-}

fail() { echo "packaging/release/${0##*/}: $1" >&2; exit 1; }
step() { echo "== $1" >&2; }
make() { command make --no-print-directory "$@"; }

is_prerelease() { [ "$version" != "${version%-*}" ]; }

require_clean_checkout() {
  [ -z "$(git status --porcelain)" ] || fail 'commit your changes first: a release is made of the last commit'
}

require_release_commit() {
  require_clean_checkout
  git tag --points-at HEAD | grep -qxF "v$version" ||
    fail "Cargo.toml has the version $version, but the last commit has no tag v$version. Use 'make release-tag'"
}

require_skopeo() {
  command -v skopeo >/dev/null || fail "missing: skopeo, which reads the images (Debian: skopeo, or 'make tools')"
}

# The architectures of RELEASE_PLATFORMS that have the core, and so a library, a server and images.
linux_architectures() {
  for platform in $RELEASE_PLATFORMS; do
    case $platform in
      linux-amd64 | linux-arm64) printf '%s ' "${platform#*-}" ;;
      darwin-amd64 | darwin-arm64) ;;
      *) fail "RELEASE_PLATFORMS has '$platform', but a platform is linux or darwin with -amd64 or -arm64" ;;
    esac
  done
}
architectures=$(linux_architectures)

require_file() {
  [ -e "$out/$1" ] || fail "$out/$1 is missing. 'make $2' writes it"
}

# archive NAME DIRECTORY writes NAME.tar.gz, whose files have fixed owners and times.
archive() {
  tar --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" -C "$2" -c . | gzip -n -9 >"$out/$1.tar.gz"
}

# Puts the release's libraries where packaging/module takes them from.
unpack_libraries() {
  [ -n "$architectures" ] || fail 'RELEASE_PLATFORMS has no platform of Linux, but the Go module needs a library'
  rm -f go/internal/cabi/libcelgate_linux_*.a
  for arch in $architectures; do
    require_file "celgate-$version-linux-$arch.tar.gz" release-programs
    tar -xzOf "$out/celgate-$version-linux-$arch.tar.gz" ./usr/local/lib/libcelgate.a >"go/internal/cabi/libcelgate_linux_$arch.a"
  done
}

# Prints a line for each image: its archive, its name, and its tag that names this release.
images() {
  echo "celgate-$version.oci.tar celgate $version"
  for kubernetes in $RELEASE_SERVERS; do
    echo "kube-apiserver-$kubernetes.oci.tar kube-apiserver ${kubernetes}_celgate.$version"
  done
}
