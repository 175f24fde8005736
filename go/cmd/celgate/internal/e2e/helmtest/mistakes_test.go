package helmtest

import (
	"encoding/binary"
	"strings"
)

const mistakeFile = "templates/mistake.yaml"

// mistakes do not say what must happen: Helm decides. Some fail with only one apply method, and some never.
var mistakes = []struct {
	name  string
	plant func(*generator)
}{
	{"unknown-field", template(deployment("bad", "a", "replica: 2", ""))},
	{"wrong-type", template(configMap("bad", "", "port: 80"))},
	{"invalid-objects", template(configMap("Bad_Name", "", ""), deployment("bad", "a", "replicas: -1", ""))},
	{"duplicate-env", template(deployment("bad", "a", "", "env: [{name: A, value: a}, {name: A, value: b}]"))},
	{"duplicate-key", template(configMap("bad", "", "a: b, a: c"))},
	{"other-namespace-missing", template(configMap("bad", "namespace: absent", ""))},
	{"removed-api", template(manifest("policy/v1beta1", "PodDisruptionBudget", "bad", "", ""))},
	{"required-value", template(`{{ required "set the host" .Values.host }}`)},
	{"invalid-yaml", template("kind: ConfigMap\n  metadata: [\n")},
	{"hook-before-account", template(manifest("v1", "ServiceAccount", "late", "", ""), job("bad", hook(before, 0, ""), "app:1", "serviceAccountName: late"))},
	{"hook-weights-reversed", template(
		manifest("v1", "ServiceAccount", "late", hook(after, 10, ""), ""), job("bad", hook(after, 9, "hook-failed"), "app:1", "serviceAccountName: late"))},
	{"hook-account-deleted", template(
		manifest("v1", "ServiceAccount", "early", hook(before, -9, "hook-succeeded"), ""), job("bad", hook(after, 0, ""), "app:1", "serviceAccountName: early"))},
	{"hook-invalid", template(job("bad", hook(after, 0, ""), "", ""))},
	{"hook-of-other-event-invalid", template(job("bad", hook("pre-delete", 0, ""), "", ""))},
	{"hook-generate-name", template(job(`""`, "generateName: bad-, "+hook(before, 0, "hook-succeeded"), "app:1", ""))},
	{"hook-not-deleted", change(configMap("bad", hook(before, 0, "hook-failed"), "a: VALUE"), "b", "c")},
	{"selector-changed", change(deployment("bad", "VALUE", "", ""), "a", "b")},
	{"job-changed", change(job("bad", "", "VALUE", ""), "app:1", "app:2")},
	{"claim-shrunk", change(claim("bad", "", "VALUE"), "2Gi", "1Gi")},
	{"strategy-changed", change(deployment("bad", "a", "VALUE", ""), "", "strategy: {type: Recreate}")},
	{"immutable-random-value", change(manifest("v1", "Secret", "bad", "", "immutable: true\nstringData: {key: \"{{ randAlpha 16 }}\"}"), "", "")},
	{"policy-denies-object", withPolicies(template(configMap("bad", "labels: {tier: legacy}", "")))},
	{"policy-denies-update", withPolicies(change(configMap("bad", "labels: {tier: legacy}", ""), "", ""))},
	{"policy-denies-hook-pod", withPolicies(template(job("bad", hook(after, 0, ""), "app:latest", "")))},
	{"policy-denies-other-pod", withPolicies(template(job("bad", "", "app:latest", "")))},
	{"policy-denies-deletion", withPolicies(change(configMap("VALUE", "labels: {tier: protected}", ""), "first", "second"))},
	{"policy-denies-hook-deletion", withPolicies(template(configMap("bad", "labels: {tier: protected}, "+hook(before, 0, "hook-succeeded"), "")))},
	{"policy-denies-release", withPolicies(func(g *generator) { g.Release.Name = "banned" })},
	{"hook-violates-pod-security", func(g *generator) {
		g.namespaceLabels = "pod-security.kubernetes.io/enforce: baseline"
		g.new.add(mistakeFile, job("bad", hook(before, 0, ""), "app:1", "hostNetwork: true"))
	}},
	{"namespace-missing", func(g *generator) {
		g.IsUpgrade = false
		g.hasNamespace = false
		g.Release.CreateNamespace = false
	}},
	{"foreign-object", func(g *generator) {
		g.addExisting("taken", g.pick("", g.ownedBy("other")), "")
		g.new.add(mistakeFile, configMap("taken", "", ""))
	}},
	{"field-conflict", func(g *generator) {
		g.addExisting("taken", g.ownedBy(g.Release.Name), "key: theirs")
		g.new.add(mistakeFile, configMap("taken", "", "key: ours"))
	}},
	{"crd-beside-object", func(g *generator) {
		g.isCRDLate = true
		g.new.add(mistakeFile, crd("Gadget", ""), gadget(""))
	}},
	{"crd-not-upgraded", func(g *generator) {
		g.IsUpgrade = true
		g.old.add("crds/gadget.yaml", crd("Gadget", "size: {type: integer}"))
		g.new.add("crds/gadget.yaml", crd("Gadget", "size: {type: integer}, shape: {type: string}"))
		g.new.add(mistakeFile, gadget("shape: round"))
	}},
	{"crd-invalid", func(g *generator) {
		g.IsUpgrade = false
		g.new.add("crds/gadget.yaml", crd("Gadget", "size: {}"))
	}},
	{"custom-resource-invalid", func(g *generator) {
		g.addToBoth("crds/gadget.yaml", crd("Gadget", "size: {type: integer, maximum: 3}"))
		g.new.add(mistakeFile, gadget("size: 4"))
	}},
	{"values-violate-schema", func(g *generator) { g.new.add("values.schema.json", `{"required": ["host"]}`) }},
	{"release-too-large", func(g *generator) {
		var noise []byte
		for len(noise) < 900_000 {
			noise = binary.LittleEndian.AppendUint64(noise, g.Uint64())
		}
		g.new.add("files/noise", string(noise))
	}},
}

func template(texts ...string) func(*generator) {
	return func(g *generator) { g.new.add(mistakeFile, texts...) }
}

// change makes the case an upgrade, with a value for VALUE in each version of the template.
func change(text, oldValue, newValue string) func(*generator) {
	return func(g *generator) {
		g.IsUpgrade = true
		g.old.add(mistakeFile, strings.ReplaceAll(text, "VALUE", oldValue))
		g.new.add(mistakeFile, strings.ReplaceAll(text, "VALUE", newValue))
	}
}

func withPolicies(plant func(*generator)) func(*generator) {
	return func(g *generator) {
		g.HasPolicies = true
		plant(g)
	}
}

func gadget(spec string) string {
	return manifest("example.com/v1", "Gadget", "bad", "", "spec: {"+spec+"}")
}
