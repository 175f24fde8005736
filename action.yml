name: celgate
description: Check manifests, kustomizations and charts as the Kubernetes API server would, without a cluster
branding: {icon: check-circle, color: blue}
inputs:
  paths:
    description: Files and directories to check, one on each line
    default: .
  args:
    description: Further flags of `celgate check`, separated by spaces
    default: ""
  base:
    description: Whether to check a pull request, merge group or push as an update of its base, so that only new findings fail
    default: "true"
  summary:
    description: Whether to write the report to the job's summary
    default: "true"
  pull:
    description: Whether to download remote charts and bases with `celgate pull`
    default: "true"
  pull-args:
    description: Further flags of `celgate pull`, such as --frozen and --allow-host, separated by spaces
    default: ""
  cache:
    description: Whether to keep the downloads in GitHub's cache, which the workflows of pull requests can read
    default: "true"
  version:
    description: Release to download, such as 0.2.0. Without it, celgate comes from PATH, or is built from the action's source and cached
    default: ""
  releases:
    description: URL of the releases, for a mirror
    default: https://github.com/celgate/celgate/releases/download
runs:
  using: composite
  steps:
  - name: Choose the cache key of the build
    id: build
    shell: bash
    env:
      VERSION: ${{ inputs.version }}
    run: |
      if [ -z "$VERSION" ] && ! command -v celgate >/dev/null; then
        key=$("$GITHUB_ACTION_PATH/packaging/cache-key")
        echo "key=$key" >>"$GITHUB_OUTPUT"
      fi
  - name: Restore the build
    id: restore
    if: steps.build.outputs.key != ''
    uses: actions/cache/restore@v4
    with:
      path: ${{ runner.temp }}/celgate/celgate
      key: ${{ steps.build.outputs.key }}
  - name: Install celgate
    shell: bash
    env:
      VERSION: ${{ inputs.version }}
      CELGATE_RELEASES: ${{ inputs.releases }}
    run: |
      celgate=$("$GITHUB_ACTION_PATH/packaging/command" "$VERSION" "$RUNNER_TEMP/celgate")
      dirname "$celgate" >>"$GITHUB_PATH"
      echo "CELGATE_CACHE=${CELGATE_CACHE:-$RUNNER_TEMP/celgate-cache}" >>"$GITHUB_ENV"
  # actions/cache would save the build only at the end of a job without findings.
  - name: Save the build
    if: steps.build.outputs.key != '' && steps.restore.outputs.cache-hit != 'true'
    uses: actions/cache/save@v4
    with:
      path: ${{ runner.temp }}/celgate/celgate
      key: ${{ steps.build.outputs.key }}
  - name: Cache downloads
    if: inputs.pull == 'true' && inputs.cache == 'true' && hashFiles('**/celgate.lock') != ''
    uses: actions/cache@v4
    with:
      path: ${{ env.CELGATE_CACHE }}
      key: celgate-${{ hashFiles('**/celgate.lock') }}
  - name: Pull and check
    shell: bash
    env:
      PATHS: ${{ inputs.paths }}
      ARGS: ${{ inputs.args }}
      PULL: ${{ inputs.pull }}
      PULL_ARGS: ${{ inputs.pull-args }}
      USE_BASE: ${{ inputs.base }}
      SUMMARY: ${{ inputs.summary }}
      BASE: ${{ github.event.pull_request.base.sha || github.event.merge_group.base_sha }}
      HEAD: ${{ github.event.pull_request.head.sha }}
      QUEUE: ${{ github.event.merge_group.base_ref }}
      BEFORE: ${{ github.event.before }}
      DEFAULT_BRANCH: ${{ github.event.repository.default_branch }}
    run: '"$GITHUB_ACTION_PATH/packaging/action"'
