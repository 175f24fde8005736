name: setup
description: Install the compilers of versions.mk on a runner for Linux, and what tests or a release need
inputs:
  purpose:
    description: tests or release
    default: tests
runs:
  using: composite
  steps:
  # A runner promises only 14 GB of disk, and each further build of Kubernetes adds gigabytes to Go's cache.
  - name: Free the disk
    shell: bash
    run: sudo rm -rf /usr/local/lib/android /usr/local/.ghcup /usr/share/dotnet /opt/hostedtoolcache/CodeQL
  # The tests of Flux and of the images run in namespaces of their own.
  - name: Allow user namespaces
    shell: bash
    run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
  - name: Read the versions
    shell: bash
    run: make -s toolchains >>"$GITHUB_ENV"
  - name: Install Rust
    shell: bash
    run: rustup toolchain install "$RUSTUP_TOOLCHAIN" --profile minimal --component clippy,rustfmt
  # All jobs would share one cache, although each builds with other flags.
  - uses: actions/setup-go@v5
    with:
      go-version: ${{ env.GO_VERSION }}
      check-latest: true
      cache: false
  - if: inputs.purpose == 'tests'
    uses: mamba-org/setup-micromamba@v2
  - if: inputs.purpose == 'tests'
    name: Download the public policies
    shell: bash
    run: make corpus
  - if: inputs.purpose == 'release'
    name: Install the compiler and the emulator for arm64
    shell: bash
    run: sudo apt-get update && sudo apt-get install --yes gcc-aarch64-linux-gnu qemu-user-static skopeo
