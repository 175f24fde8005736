package fluxtest

// The patterns are those of pairtest.Text. PAIR, NAME, SPACE, PORT, DIRECTORY and DEPENDENCIES are replaced. No pattern says
// what a change of its choices does: Flux decides. Flux's objects are in the namespace PAIR, and all others in PAIR-a or PAIR-b.
const (
	bootstrapPattern = `---
{apiVersion: v1, kind: Namespace, metadata: {name: PAIR}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: PAIR-a}}
---
apiVersion: source.toolkit.fluxcd.io/v1
kind: GitRepository
metadata: {name: fleet, namespace: PAIR}
spec: {interval: 1h, url: "http://` + originHost + `/git/PAIR", ref: {branch: main}}
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: root, namespace: PAIR}
spec: {interval: 1h, path: cluster, prune: true, sourceRef: {kind: GitRepository, name: fleet}}
`

	kustomizationPattern = `---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: NAME, namespace: PAIR}
spec: {interval: 1h, path: DIRECTORY, sourceRef: {kind: GitRepository, name: fleet}, dependsOn: [DEPENDENCIES],
  «prune: true|prune: true|prune: true|prune: false», «force: false|force: false|force: false|force: true»,
  «||||deletionPolicy: Delete|deletionPolicy: Orphan»}
`

	retried        = "disableWait: true, strategy: {name: RetryOnFailure, retryInterval: 1h},"
	releasePattern = `---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: NAME, namespace: PAIR}
spec: {interval: 1h, chart: {spec: {chart: DIRECTORY, sourceRef: {kind: GitRepository, name: fleet}}}, dependsOn: [DEPENDENCIES],
  targetNamespace: PAIR-a, values: {unused: «1|2»}, uninstall: {disableWait: true},
  install: {` + retried + ` «|||serverSideApply: false,» «||||crds: CreateReplace|!crds: Skip»},
  upgrade: {` + retried + ` «|||||force: true,|disableHooks: true,» «||crds: Create,|crds: CreateReplace,|crds: Skip,»}}
`

	flux         = "kustomize.toolkit.fluxcd.io/"
	forced       = flux + "force: enabled"
	ifNotPresent = flux + "ssa: IfNotPresent"
	ignored      = flux + "ssa: Ignore"
	unpruned     = flux + "prune: disabled"
	kept         = "helm.sh/resource-policy: keep"

	optionPattern = "«||||||||||" + forced + "|" + ifNotPresent + "|" + unpruned + "|" + kept + "|" + flux + "ssa: Merge|!" +
		ignored + "|!" + flux + "reconcile: disabled»"
	hookOptions = `helm.sh/hook: "«pre-install|pre-upgrade|pre-install,pre-upgrade|post-install,post-upgrade»",
  «||helm.sh/hook-delete-policy: hook-succeeded|helm.sh/hook-delete-policy: hook-failed»`

	inNamespace   = "name: NAME, namespace: SPACE"
	configMapBody = "data: {a: \"«1|2|3»\", «|b: c|b: d|!b: 1»}\n«||immutable: true»"
)

func manifest(apiVersion, kind, name, annotations, body string) string {
	return "---\napiVersion: " + apiVersion + "\nkind: " + kind + "\nmetadata: {" + name +
		", labels: {pair: PAIR}, annotations: {note: «first|second»,\n  " + annotations + "}}\n" + body + "\n"
}

var (
	configMapPattern = manifest("v1", "ConfigMap", inNamespace, optionPattern, configMapBody)
	hookPattern      = manifest("v1", "ConfigMap", inNamespace, hookOptions, configMapBody)
	jobPattern       = manifest("batch/v1", "Job", inNamespace, optionPattern, `spec: {«|backoffLimit: 1,|!backoffLimit: -1,»
  template: {spec: {restartPolicy: Never, containers: [{name: a, image: "job:«1|2»"}]}}}`)
	deploymentPattern = manifest("apps/v1", "Deployment", inNamespace, optionPattern, `spec: {«|replicas: 1,|replicas: 2,|!replicas: -1,»
  «||strategy: {type: Recreate},» selector: {matchLabels: {«app: a|part: b»}},
  template: {metadata: {labels: {app: a, part: b}}, spec: {containers: [{name: main, image: "app:«1|2»"}]}}}`)
	bindingPattern = manifest("rbac.authorization.k8s.io/v1", "RoleBinding", inNamespace, optionPattern,
		"roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: «view|edit»}\n"+
			"subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: «ann|bob»}]")
	servicePattern = manifest("v1", "Service", inNamespace, optionPattern,
		"spec: {«type: ClusterIP,|clusterIP: None,» ports: [{name: a, port: «80|81»}, «|{name: b, port: 443}»]}")
	nodePortPattern  = manifest("v1", "Service", inNamespace, optionPattern, "spec: {type: NodePort, ports: [{port: «80|81», nodePort: PORT}]}")
	classPattern     = manifest("storage.k8s.io/v1", "StorageClass", "name: NAME", optionPattern, "provisioner: «one|two»")
	namespacePattern = manifest("v1", "Namespace", "name: PAIR-b", optionPattern, "")
	widgetPattern    = manifest("PAIR.example.com/v1", "Widget", inNamespace, optionPattern, "spec: {size: «1|2|5|!-1», «|!colour: blue»}")
	crdPattern       = manifest("apiextensions.k8s.io/v1", "CustomResourceDefinition", "name: widgets.PAIR.example.com", optionPattern, `spec:
  group: PAIR.example.com
  scope: Namespaced
  names: {kind: Widget, plural: widgets}
  versions:
  - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {spec: {type: object, properties: {
      size: {type: integer, minimum: 0, «maximum: 9|!maximum: 1»}, «|!colour: {type: string}»}}}}}}`)

	objectPatterns = []string{configMapPattern, configMapPattern, deploymentPattern, jobPattern, bindingPattern, servicePattern, classPattern}
)
