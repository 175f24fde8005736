package helmtest

import (
	"fmt"
	"strings"
)

// The patterns are those of pairtest.Text. In a chart, VALUE comes from the values.
// No pattern says what a change of its choices does: the server decides.

const (
	metadataPattern = `labels: {app: shop, «||tier: web|tier: protected|tier: legacy»}, annotations: {team: a, «||note: b|helm.sh/resource-policy: keep»}`
	podPattern      = `template: {metadata: {labels: {app: a, part: b}}, spec: {«|dnsPolicy: ClusterFirst,|dnsPolicy: Default,» containers: [
    {name: main, image: "app:«1|2|VALUE»", «|env: [{name: A, value: a}, {name: B, value: b}]|env: [{name: B, value: c}]|args: [a, b]|envFrom: [{configMapRef: {name: generated}}]»},
    «|{name: side, image: side, resources: {limits: {cpu: 0.5}}}|{name: side, image: side, resources: {limits: {cpu: 500m}}}»]}}`
	selectorPattern = `selector: {matchLabels: {«app: a|part: b|!app: b»}}`
	overlayPattern  = `resources: [../base]
namePrefix: «""|""|eu-»
labels: [«|{pairs: {stage: a}}|{pairs: {stage: b}, includeTemplates: true}|{pairs: {stage: a}, includeSelectors: true}»]
images: [«|{name: app, newTag: "7"}|{name: side, newName: other}»]
configMapGenerator: [{name: generated, literals: [key=«a|b», source=NAME]}]
patches: [«|{target: {kind: Deployment}, patch: '[{"op": "add", "path": "/spec/minReadySeconds", "value": 9}]'}»]
`
	valuesPattern = "value: «3|4|5»\nunused: «a|b»\n"
	// secretWord is in all literal values of Secrets.
	secretWord = "hunter"
)

func objectPattern(apiVersion, kind, rest string) string {
	return manifest(apiVersion, kind, "NAME", metadataPattern, rest)
}

var (
	configMapPattern = objectPattern("v1", "ConfigMap", "data: {a: \"«1|2|VALUE»\", «|b: c|b: d|!b: 1»}\n«||immutable: true»")
	claimPattern     = claim("NAME", metadataPattern, "«1Gi|2Gi|1024Mi»")
	nodePortPattern  = objectPattern("v1", "Service", "spec: {type: «NodePort|LoadBalancer», ports: [{port: «80|81», nodePort: PORT}]}")
	widgetPattern    = objectPattern("GROUP/v1", "Widget", "spec: {size: «1|2|5|VALUE|!-1», zone: «a|b», «|colour: red|colour: blue|!shape: round»}")
	crdPattern       = strings.ReplaceAll(crd("Widget", `colour: {type: string, default: red},
      size: {type: integer, minimum: 0, «maximum: 9|!maximum: 0|!maximum: 1», x-kubernetes-validations: [{rule: self >= oldSelf, message: breaks a rule on oldSelf}]},
      zone: {type: string, «|x-kubernetes-validations: [{rule: self == oldSelf, message: breaks a rule on oldSelf}]»}`), "example.com", "GROUP")
	deploymentPattern = objectPattern("apps/v1", "Deployment", "spec: {«|replicas: 1,|replicas: 2,|replicas: VALUE,|!replica: 2,» "+
		"«||strategy: {type: Recreate},» "+selectorPattern+",\n  "+podPattern+"}")

	namespacedPatterns = []string{
		configMapPattern, configMapPattern, deploymentPattern, deploymentPattern, claimPattern,
		objectPattern("apps/v1", "StatefulSet", "spec: {serviceName: «a|b», "+selectorPattern+",\n  "+podPattern+"}"),
		objectPattern("v1", "Secret", "type: «Opaque|example.com/key»\nstringData: {a: "+secretWord+"-«one|two», «|b: "+secretWord+"-three»}"),
		objectPattern("v1", "Service", "spec: {«|type: NodePort,|clusterIP: None,» ports: [{name: a, port: «80|81»}, «|{name: b, port: 443}»]}"),
		objectPattern("rbac.authorization.k8s.io/v1", "RoleBinding", "roleRef: {kind: Role, name: «a|b»}\nsubjects: [«|{kind: User, name: a}|{kind: Group, name: a}»]"),
		objectPattern("autoscaling/v2", "HorizontalPodAutoscaler", "spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: a}, maxReplicas: «2|VALUE»}"),
		job("NAME", metadataPattern, "app:«1|2|VALUE»", ""),
	}
	// uniquePatterns can be deployed only once in a cluster.
	uniquePatterns = []string{
		nodePortPattern,
		objectPattern("storage.k8s.io/v1", "StorageClass", "provisioner: «a|b»\n«|allowVolumeExpansion: true»"),
	}
	hookMetadata = hook("«"+before+"|"+after+"|pre-upgrade»", 0, "«before-hook-creation|before-hook-creation|hook-succeeded|hook-failed»")
	hookPatterns = []string{job("NAME", hookMetadata, "app:«1|2|VALUE»", ""), configMap("NAME", hookMetadata, `a: "«1|2|VALUE»"`)}
	// randomPattern has a value that is no change.
	randomPattern = objectPattern("v1", "Secret", `data: {random: "{{ randAlphaNum 16 | b64enc }}"}`)
)

// pairPolicy is a policy that a repository may have.
type pairPolicy struct{ name, kind, operations, resources, rule string }

// The server loads them in this order, and cluster.start waits for the last.
var pairPolicies = []pairPolicy{
	{"owner", "Mutating", "CREATE, UPDATE", "configmaps, services, deployments",
		"Object{metadata: Object.metadata{labels: {'owner': object.metadata.?labels.tier.orValue('nobody')}}}"},
	{"history", "Mutating", "CREATE", "deployments, statefulsets", "Object{spec: Object.spec{revisionHistoryLimit: 3}}"},
	{"fixed-tier", "Validating", "UPDATE", `"*"`, "object.metadata.?labels.tier == oldObject.metadata.?labels.tier"},
	{"protected", "Validating", "DELETE", `"*"`, "oldObject.metadata.?labels.tier.orValue('') != 'protected'"},
	{"no-legacy", "Validating", "CREATE, UPDATE", "configmaps", "object.metadata.?labels.tier.orValue('') != 'legacy'"},
}

// manifests returns the policy with a match condition, which may be empty, and its binding.
func (p pairPolicy) manifests(condition string) string {
	rules := fmt.Sprintf("validations: [{expression: %q}]", p.rule)
	actions := "validationActions: [Deny]"
	if p.kind == "Mutating" {
		rules = fmt.Sprintf("reinvocationPolicy: Never, mutations: [{patchType: ApplyConfiguration, applyConfiguration: {expression: %q}}]", p.rule)
		actions = ""
	}
	const version = "admissionregistration.k8s.io/v1"
	return manifest(version, p.kind+"AdmissionPolicy", p.name, "", fmt.Sprintf(`spec: {matchConditions: [%s],
  matchConstraints: {resourceRules: [{apiGroups: ["*"], apiVersions: ["*"], operations: [%s], resources: [%s]}]},
  %s}`, condition, p.operations, p.resources, rules)) +
		manifest(version, p.kind+"AdmissionPolicyBinding", p.name, "", "spec: {policyName: "+p.name+", "+actions+"}")
}

// serverPolicies apply only to users whose name has theirs. So pairs share a server, and never wait for it to load a policy.
func serverPolicies() (text string) {
	for _, p := range pairPolicies {
		text += p.manifests(fmt.Sprintf(`{name: user, expression: "request.userInfo.username.contains('%s')"}`, p.name))
	}
	return text
}
