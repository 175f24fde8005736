package argotest

// The patterns are those of pairtest.Text. PAIR, NAME and PORT are replaced. No pattern says what a change of its choices
// does: Argo CD decides. Only the namespace PAIR-a exists from the start.

const (
	automated = "automated: {prune: true},"
	finalizer = "resources-finalizer.argocd.argoproj.io"

	// The default retries would take minutes.
	applicationPattern = `apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: NAME, namespace: argocd, finalizers: [«` + finalizer + `|` + finalizer + `|»]}
spec:
  project: default
  source: {repoURL: "` + repositoryURL + `", path: DIRECTORY}
  destination: {server: "https://kubernetes.default.svc", namespace: PAIR-«a|a|a|a|b»}
  syncPolicy: {
    «` + automated + `|` + automated + `|` + automated + `|automated: {prune: true, allowEmpty: true},|automated: {},|»
    retry: {limit: «1|1|2», backoff: {duration: 1s, factor: 1}},
    «||||||managedNamespaceMetadata: {labels: {team: a}},|managedNamespaceMetadata: {labels: {team: b}},»
    syncOptions: [
      «CreateNamespace=true,|CreateNamespace=true,|CreateNamespace=true,|»
      «||ServerSideApply=true,»
      «|||||||Replace=true,»
      «|||PruneLast=true,»
      «|||ApplyOutOfSyncOnly=true,»
      «|||||||Prune=false,|Delete=false,|Validate=false,|SkipDryRunOnMissingResource=true,|PrunePropagationPolicy=background,»
    ]}
`

	wave    = "argocd.argoproj.io/sync-wave: "
	options = "argocd.argoproj.io/sync-options: "
	hook    = "argocd.argoproj.io/hook: "
	policy  = "argocd.argoproj.io/hook-delete-policy: "

	// The server's policies deny the legacy tier, and the deletion of the protected tier.
	labelsPattern = `labels: {pair: PAIR, «|||||||tier: web|tier: web|tier: protected|!tier: legacy»}`
	wavePattern   = `«|||||` + wave + `"-1",|` + wave + `"1",|` + wave + `"2",»`
	optionPattern = `«||||||||||` + options + `Replace=true,|` + options + `Force=true,|` + options + `"Replace=true,Force=true",|` +
		options + `ServerSideApply=true,|` + options + `ServerSideApply=false,|` + options + `Prune=false,|` +
		options + `PruneLast=true,|` + options + `Delete=false,|helm.sh/resource-policy: keep,»`
	// An object can become a hook, and a hook an ordinary object.
	rareHookPattern = `«|!` + hook + `Skip,|!` + hook + `PreSync,»`
	hookPattern     = `«` + hook + `PreSync,|` + hook + `PreSync,|` + hook + `Sync,|` + hook + `PostSync,|` + hook + `SyncFail,|` +
		hook + `"PreSync,PostSync",|helm.sh/hook: pre-upgrade,|helm.sh/hook: post-install,|!»
  «||` + policy + `BeforeHookCreation,|` + policy + `HookSucceeded,|` + policy + `HookFailed,|` +
		policy + `"HookSucceeded,BeforeHookCreation",|helm.sh/hook-delete-policy: hook-succeeded,»`

	configMapBody = "data: {a: \"«1|2|3»\", «|b: c|b: d|!b: 1»}\n«|||immutable: true»"
	jobBody       = `spec: {«|backoffLimit: 1,|!backoffLimit: -1,» template: {spec: {restartPolicy: Never, containers: [{name: a, image: "job:«1|2»"}]}}}`
)

func manifest(apiVersion, kind, name, annotations, body string) string {
	return "---\napiVersion: " + apiVersion + "\nkind: " + kind + "\nmetadata: {" + name + ", " + labelsPattern +
		", annotations: {note: «first|second»,\n  " + wavePattern + "\n  " + optionPattern + "\n  " + annotations + "}}\n" + body + "\n"
}

func objectPattern(apiVersion, kind, body string) string {
	return manifest(apiVersion, kind, "name: NAME", rareHookPattern, body)
}

var (
	configMapPattern  = objectPattern("v1", "ConfigMap", configMapBody)
	jobPattern        = objectPattern("batch/v1", "Job", jobBody)
	deploymentPattern = objectPattern("apps/v1", "Deployment", `spec: {«|replicas: 1,|replicas: 2,|!replicas: -1,|!replica: 2,»
  «||strategy: {type: Recreate},» selector: {matchLabels: {«app: a|part: b»}},
  template: {metadata: {labels: {app: a, part: b}}, spec: {containers: [
    {name: main, image: "app:«1|2»", «|env: [{name: A, value: a}, {name: B, value: b}]|env: [{name: B, value: c}]»}]}}}`)
	claimPattern = objectPattern("v1", "PersistentVolumeClaim",
		"spec: {storageClassName: standard, accessModes: [«ReadWriteOnce|ReadWriteMany»], resources: {requests: {storage: 1Gi}}}")
	bindingPattern = objectPattern("rbac.authorization.k8s.io/v1", "RoleBinding",
		"roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: «view|edit»}\n"+
			"subjects: [{apiGroup: rbac.authorization.k8s.io, kind: User, name: «ann|bob»}]")
	servicePattern = objectPattern("v1", "Service",
		"spec: {«|type: NodePort,|clusterIP: None,» ports: [{name: a, port: «80|81»}, «|{name: b, port: 443}»]}")
	nodePortPattern  = objectPattern("v1", "Service", "spec: {type: NodePort, ports: [{port: «80|81», nodePort: PORT}]}")
	classPattern     = objectPattern("storage.k8s.io/v1", "StorageClass", "provisioner: «one|two»\n«|allowVolumeExpansion: true»")
	namespacePattern = manifest("v1", "Namespace", "name: PAIR-b", "", "")
	widgetPattern    = manifest("PAIR.example.com/v1", "Widget", "name: NAME", "", "spec: {size: «1|2|5|!-1», zone: «east|west», «|colour: blue|!shape: round»}")
	crdPattern       = manifest("apiextensions.k8s.io/v1", "CustomResourceDefinition", "name: widgets.PAIR.example.com", "", `spec:
  group: PAIR.example.com
  scope: Namespaced
  names: {kind: Widget, plural: widgets}
  versions:
  - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {spec: {type: object, properties: {
      colour: {type: string, «|default: red»},
      size: {type: integer, minimum: 0, «maximum: 9|!maximum: 1»},
      zone: {type: string, «|x-kubernetes-validations: [{rule: self == oldSelf}]»}}}}}}}`)

	objectPatterns = []string{
		configMapPattern, configMapPattern, configMapPattern, deploymentPattern, deploymentPattern,
		jobPattern, claimPattern, bindingPattern, servicePattern, classPattern,
	}
	hookPatterns = []string{
		manifest("batch/v1", "Job", "name: NAME", hookPattern, jobBody),
		manifest("batch/v1", "Job", "name: NAME", hookPattern, jobBody),
		manifest("batch/v1", "Job", "generateName: NAME-", hookPattern, jobBody),
		manifest("v1", "ConfigMap", "name: NAME", hookPattern, configMapBody),
	}
)
