# Publishes the tag that `make release-tag` has made. `make release` runs the same steps on one machine.
name: release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
env:
  RELEASE_FILES: build/release/files
jobs:
  plan:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    outputs:
      platforms: ${{ steps.jobs.outputs.platforms }}
      servers: ${{ steps.jobs.outputs.servers }}
    steps:
    - uses: actions/checkout@v4
      with:
        persist-credentials: false
    - id: jobs
      run: make -s release-jobs TAG="$GITHUB_REF_NAME" >>"$GITHUB_OUTPUT"

  # Each job of the two matrices compiles all of Kubernetes, at most twice.
  programs:
    needs: plan
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      matrix:
        platform: ${{ fromJSON(needs.plan.outputs.platforms) }}
    steps:
    - uses: actions/checkout@v4
      with:
        persist-credentials: false
    - uses: ./.github/actions/setup
      with:
        purpose: release
    - run: make release-programs RELEASE_PLATFORMS=${{ matrix.platform }}
    - uses: actions/upload-artifact@v4
      with:
        name: part-${{ matrix.platform }}
        path: ${{ env.RELEASE_FILES }}
  server-images:
    needs: plan
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      matrix:
        server: ${{ fromJSON(needs.plan.outputs.servers) }}
    steps:
    - uses: actions/checkout@v4
      with:
        persist-credentials: false
    - uses: ./.github/actions/setup
      with:
        purpose: release
    - run: make release-server-images RELEASE_SERVERS=${{ matrix.server }}
    - uses: actions/upload-artifact@v4
      with:
        name: part-${{ matrix.server }}
        path: ${{ env.RELEASE_FILES }}

  assemble:
    needs: [programs, server-images]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
    - uses: actions/checkout@v4
      with:
        # The tool for SBOMs reads the history.
        fetch-depth: 0
        persist-credentials: false
    - uses: ./.github/actions/setup
      with:
        purpose: release
    - uses: actions/download-artifact@v4
      with:
        pattern: part-*
        merge-multiple: true
        path: ${{ env.RELEASE_FILES }}
    - run: make release-assemble
    - uses: actions/upload-artifact@v4
      with:
        name: release
        path: ${{ env.RELEASE_FILES }}

  # Only this job may write, and it builds nothing. The runner has gh and skopeo.
  publish:
    needs: assemble
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      attestations: write
      contents: write
      id-token: write
      packages: write
    steps:
    - uses: actions/checkout@v4
      with:
        fetch-depth: 0
    - uses: actions/download-artifact@v4
      with:
        name: release
        path: ${{ env.RELEASE_FILES }}
    - uses: actions/attest-build-provenance@v3
      with:
        subject-checksums: ${{ env.RELEASE_FILES }}/SHA256SUMS
    - uses: actions/attest-build-provenance@v3
      with:
        subject-checksums: ${{ env.RELEASE_FILES }}/IMAGE_DIGESTS
    - uses: docker/login-action@v3
      with:
        registry: ghcr.io
        username: ${{ github.actor }}
        password: ${{ github.token }}
    # Names of images are in lower case.
    - run: make release-publish RELEASE_REPOSITORY=origin RELEASE_REGISTRY="ghcr.io/${GITHUB_REPOSITORY_OWNER,,}" RELEASE_GITHUB="$GITHUB_REPOSITORY"
      env:
        GH_TOKEN: ${{ github.token }}
