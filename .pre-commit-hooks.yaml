# A changed file may be a patch, a template or a policy, so the hooks check whole directories. `args` replaces the directory.
- id: celgate
  name: celgate check
  description: Check manifests, kustomizations and charts as the Kubernetes API server would
  entry: packaging/pre-commit check
  language: script
  args: [.]
  files: (\.(ya?ml|json|tpl|env)|Kustomization)$
  pass_filenames: false
- id: celgate-test
  name: celgate test
  description: Run the tests of admission policies
  entry: packaging/pre-commit test
  language: script
  files: \.(ya?ml|json)$
  pass_filenames: false
