# A changed or deleted file may be a patch, a template or a policy, so the hooks always check whole directories. `args` replaces the directory.
- id: celgate
  name: celgate check
  description: Check manifests, kustomizations and charts as the Kubernetes API server would
  entry: packaging/pre-commit check
  language: script
  args: [.]
  always_run: true
  pass_filenames: false
- id: celgate-test
  name: celgate test
  description: Run the tests of admission policies
  entry: packaging/pre-commit test
  language: script
  always_run: true
  pass_filenames: false
