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
  version:
    description: Release to download, such as 0.2.0. Without it, celgate comes from PATH, or is built from the action's source
    default: ""
  releases:
    description: URL of the releases, for a mirror
    default: https://github.com/celgate/celgate/releases/download
runs:
  using: composite
  steps:
  - name: Install celgate
    shell: bash
    env:
      VERSION: ${{ inputs.version }}
      CELGATE_RELEASES: ${{ inputs.releases }}
    run: |
      celgate=$("$GITHUB_ACTION_PATH/packaging/command" "$VERSION" "$RUNNER_TEMP/celgate")
      dirname "$celgate" >>"$GITHUB_PATH"
  - name: Check
    shell: bash
    env:
      PATHS: ${{ inputs.paths }}
      ARGS: ${{ inputs.args }}
    run: |
      set -f
      paths=()
      while IFS= read -r path; do [ -z "$path" ] || paths+=("$path"); done <<<"$PATHS"
      # shellcheck disable=SC2086 # ARGS has several words
      celgate check --output github $ARGS -- "${paths[@]}"
