package flux

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// The cases follow ResourceManager.ApplyAllStaged and ssa.ReconcileOrder.
func TestOrderOfApplying(t *testing.T) {
	const rbac = "rbac.authorization.k8s.io/v1 "
	for name, want := range map[string][]string{
		"definitions come first": {
			"apiextensions.k8s.io/v1 CustomResourceDefinition a", "v1 Namespace a", rbac + "ClusterRole a",
			"storage.k8s.io/v1 StorageClass a", rbac + "ClusterRoleBinding a"},
		"any kind that ends in Class precedes the other objects": {"shop.example/v1 CartClass a", "v1 ResourceQuota a"},
		"a workload follows what it needs": {
			"v1 ServiceAccount a", rbac + "Role a", rbac + "RoleBinding a", "v1 ConfigMap a", "v1 Secret a",
			"v1 Service a", "apps/v1 Deployment a"},
		"other kinds follow the listed ones, and webhooks come last": {
			"policy/v1 PodDisruptionBudget a", "shop.example/v1 Cart a",
			"admissionregistration.k8s.io/v1 ValidatingWebhookConfiguration a"},
		"names order the objects of a kind": {"v1 ConfigMap a", "v1 ConfigMap b"},
	} {
		t.Run(name, func(t *testing.T) {
			var objects []*preparedObject
			for _, id := range slices.Backward(want) {
				parts := strings.Fields(id)
				text := fmt.Sprintf("{apiVersion: %s, kind: %s, metadata: {name: %s}}", parts[0], parts[1], parts[2])
				objects = append(objects, prepare(kustomizationOf(t, ""), documentOf(t, text)))
			}
			sortForApply(objects)
			var got []string
			for _, o := range objects {
				got = append(got, o.APIVersion+" "+o.Key.Kind+" "+o.Key.Name)
			}
			if !slices.Equal(got, want) {
				t.Errorf("got %q", got)
			}
		})
	}
}

// The cases follow KustomizationReconciler.reconcile and apply.
func TestObjectsThatAreRefusedOrIgnored(t *testing.T) {
	const (
		group     = "kustomize.toolkit.fluxcd.io"
		encrypted = "data: {a: 'ENC[AES256_GCM,data:AA==,type:str]'}, sops: {mac: 'ENC[AES256_GCM,data:AA==,type:str]'}"
	)
	for name, c := range map[string]struct {
		spec, kind, annotations, content string
		isRefused, isIgnored, isWarned   bool
	}{
		"a plain Secret is applied":            {kind: "Secret", content: "stringData: {a: b}"},
		"an encrypted Secret needs decryption": {kind: "Secret", content: encrypted, isRefused: true},
		"spec.decryption decrypts a Secret": {
			spec: "decryption: {provider: sops}", kind: "Secret", content: encrypted},
		"a Secret may stay encrypted": {
			kind: "Secret", annotations: group + "/decrypt: Disabled", content: encrypted},
		"another kind is applied encrypted":  {kind: "ConfigMap", content: encrypted, isWarned: true},
		"normalizing drops an unknown field": {kind: "ConfigMap", content: "date: {a: b}", isWarned: true},
		"a wrong type is left to the server": {kind: "ConfigMap", content: "data: {a: 1}"},
		"reconcile: disabled skips an object": {
			kind: "ConfigMap", annotations: group + "/reconcile: disabled", isIgnored: true},
		"ssa: Ignore skips an object": {
			kind: "ConfigMap", annotations: group + "/ssa: Ignore", isIgnored: true},
		"ssa: IfNotPresent creates an object": {kind: "ConfigMap", annotations: group + "/ssa: IfNotPresent"},
		"prune: disabled creates an object":   {kind: "ConfigMap", annotations: group + "/prune: disabled"},
	} {
		t.Run(name, func(t *testing.T) {
			const format = "{apiVersion: v1, kind: %s, metadata: {name: a, annotations: {%s}}, %s}"
			d := documentOf(t, fmt.Sprintf(format, c.kind, c.annotations, c.content))
			got := prepare(kustomizationOf(t, c.spec), d)
			isWarned := len(got.Warnings) > 0
			if (got.Refusal != "") != c.isRefused || got.IsIgnored != c.isIgnored || isWarned != c.isWarned {
				t.Errorf("refusal: %q, ignored: %t, warnings: %q", got.Refusal, got.IsIgnored, got.Warnings)
			}
		})
	}
}

// The test follows "Common metadata" of the Kustomization's documentation, and ResourceManager.SetOwnerLabels.
func TestCommonMetadataOverridesThatOfAnObject(t *testing.T) {
	k := kustomizationOf(t, "commonMetadata: {labels: {team: new}, annotations: {note: new}}")
	d := documentOf(t, `{apiVersion: v1, kind: ConfigMap,
		metadata: {name: a, labels: {team: old, app: web}, annotations: {note: old}}}`)
	got := prepare(k, d).Document().Object
	checkYAML(t, got.GetAnnotations(), "{note: new}")
	checkYAML(t, got.GetLabels(), `{team: new, app: web,
		kustomize.toolkit.fluxcd.io/name: apps, kustomize.toolkit.fluxcd.io/namespace: shop}`)
}
