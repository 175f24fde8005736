# The targets that take too long for each commit, or whose results change without a commit. Most compile Kubernetes with
# flags of their own, so each has its own runner.
name: scheduled
on:
  schedule:
  - cron: "17 3 * * 1"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  linux:
    name: ${{ matrix.make }}
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        make:
        - check-go-vulnerabilities
        - check-rust-vulnerabilities
        - test-oldest-rust
        - check-celgate-races
        - check-addresses
        - tools test-celgate-without-core
        - test-flux
        - test-argo SEED=3 CELGATE_COMMITS=19
        - test-base
        - test-selection
        - test-shortcuts
        - test-upstream
        - test-versions
        - test-kubernetes-tree
        - tools test-release
        - tools test-control-plane
        - soak TIME=30m
    steps:
    - uses: actions/checkout@v4
      with:
        # test-kubernetes-tree pushes the last commit to a local repository, which refuses a shallow history.
        fetch-depth: 0
        persist-credentials: false
    - uses: ./.github/actions/setup
    - run: make ${{ matrix.make }}
  macos:
    runs-on: macos-latest
    timeout-minutes: 60
    steps:
    - uses: actions/checkout@v4
      with:
        persist-credentials: false
    - uses: actions/setup-go@v5
      with:
        go-version-file: go/go.mod
        cache: false
    - run: make celgate
