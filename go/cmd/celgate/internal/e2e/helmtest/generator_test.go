package helmtest

import (
	_ "embed"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"strings"
	"testing/fstest"
)

//go:embed testdata/policies.yaml
var policies string

// generator builds a case from valid features and at most one mistake.
type generator struct {
	*rand.Rand
	*testCase
	old, new        chart
	namespaceLabels string
	hasNamespace    bool
}

type chart fstest.MapFS

// add appends to a file.
func (c chart) add(name string, texts ...string) {
	if c[name] == nil {
		c[name] = &fstest.MapFile{}
	}
	c[name].Data = append(c[name].Data, strings.Join(texts, "")...)
}

// generate plants a mistake in three of four cases. The mistakes take turns, so that a short run has many kinds.
func generate(seed uint64, n int) *testCase {
	g := &generator{Rand: rand.New(rand.NewPCG(seed, uint64(n))), old: chart{}, new: chart{}, hasNamespace: true}
	g.testCase = &testCase{
		name: fmt.Sprintf("%d-valid", n), charts: map[string]fs.FS{"new": fstest.MapFS(g.new)}, IsUpgrade: g.IntN(5) < 2, HasPolicies: g.oneIn(2),
		Release: release{
			Path: "new", Name: g.pick("web", "shop-eu"), Namespace: fmt.Sprint("case-", n),
			CreateNamespace: g.oneIn(4), ClientSide: g.oneIn(3),
		},
	}
	if n%4 != 0 {
		order := rand.New(rand.NewPCG(seed, 0)).Perm(len(mistakes))
		mistake := mistakes[order[(n-n/4)%len(order)]]
		g.name = fmt.Sprint(n, "-", mistake.name)
		mistake.plant(g)
	}
	g.addBase(g.old, 1)
	g.addBase(g.new, 2)
	for _, addFeature := range []func(){g.addHooks, g.addCRDs, g.addSubchart, g.addLookups, g.addRemovals, g.addAdoption, g.addWebhook} {
		if g.oneIn(3) {
			addFeature()
		}
	}
	if g.hasNamespace && (!g.Release.CreateNamespace || g.Existing+g.namespaceLabels != "" || g.oneIn(3)) {
		g.Existing = namespace(g.Release.Namespace, g.namespaceLabels) + g.Existing
	}
	if g.IsUpgrade {
		g.charts["old"] = fstest.MapFS(g.old)
	}
	return g.testCase
}

func (g *generator) oneIn(n int) bool              { return g.IntN(n) == 0 }
func (g *generator) pick(choices ...string) string { return choices[g.IntN(len(choices))] }

func (g *generator) addToBoth(name string, texts ...string) {
	g.old.add(name, texts...)
	g.new.add(name, texts...)
}

func (g *generator) addExisting(name, metadata, data string) {
	if g.hasNamespace {
		g.Existing += configMap(name, "namespace: "+g.Release.Namespace+", "+metadata, data)
	}
}

func (g *generator) addBase(c chart, version int) {
	c.add("Chart.yaml", fmt.Sprintf("apiVersion: v2\nname: app\nversion: %d.0.0\n", version))
	c.add("values.yaml", fmt.Sprintf("replicas: %d\nglobal: {zone: %s}\n", g.IntN(3), g.pick("a", "b")))
	if g.oneIn(2) {
		c.add("ci/test-values.yaml", fmt.Sprintf("replicas: %d\n", 3+g.IntN(9)))
		if version == 2 {
			g.Release.Values = []string{"new/ci/test-values.yaml"}
		}
	}
	c.add("templates/app.yaml",
		deployment(`"{{ .Release.Name }}"`, "web", "replicas: {{ .Values.replicas }}, "+g.pick("", "minReadySeconds: 5"),
			g.pick("", "env: [{name: A, value: a}, {name: B, value: b}]", "env: [{name: B, value: c}]", "ports: [{containerPort: 80}]")),
		manifest("v1", "Service", "web", "", "spec: {ports: [{port: 80}], type: "+g.pick("ClusterIP", "NodePort", "LoadBalancer")+"}"),
		manifest("v1", "ConfigMap", "facts", "", `data:
  release: {{ toJson .Release | quote }}
  values: {{ toJson .Values | quote }}
  kubernetes: "{{ .Capabilities.KubeVersion.Major }}.{{ .Capabilities.KubeVersion.Minor }}"
  apis: {{ .Capabilities.APIVersions | sortAlpha | join "\n" | quote }}`),
		"{{ if .Release.IsUpgrade }}\n", configMap("upgraded", "", ""), "{{ else }}\n", configMap("installed", "", ""), "{{ end }}\n")
}

func (g *generator) addHooks() {
	for i := range 1 + g.IntN(4) {
		name := fmt.Sprint("hook-", i)
		metadata := hook(g.pick(before, after, before+","+after, "pre-install", "post-upgrade", "pre-delete", "test", "test,"+after), g.IntN(5)-2,
			g.pick("", "hook-succeeded", "before-hook-creation", "before-hook-creation,hook-succeeded", "hook-succeeded,hook-failed"))
		g.addToBoth("templates/hooks.yaml", g.pick(
			job(name, metadata, "app:{{ .Chart.Version }}", ""),
			configMap(name, metadata, `revision: "{{ .Release.Revision }}"`), claim(name, metadata, "1Gi"),
			manifest("v1", "Pod", name, metadata, `spec: {containers: [{name: c, image: "app:{{ .Chart.Version }}"}]}`),
			manifest("v1", "ServiceAccount", name, hook(before, -5, "hook-succeeded"), "")+job(name, hook(before, 0, ""), "app:1", "serviceAccountName: "+name)))
	}
}

func (g *generator) addCRDs() {
	g.Release.SkipCRDs = g.oneIn(4) && g.new["crds/gadget.yaml"] == nil // it would hide that mistake
	g.addToBoth(g.pick("crds/widget.yaml", "crds/widget.yaml", "templates/crd.yaml"), crd("Widget", "size: {type: integer}, colour: {type: string, default: red}"))
	for _, c := range []chart{g.old, g.new} {
		c.add("templates/widget.yaml", `{{ if .Capabilities.APIVersions.Has "example.com/v1/Widget" }}`+"\n",
			manifest("example.com/v1", "Widget", "first", "", g.pick("spec: {size: 1}", "spec: {colour: blue}")), "{{ end }}\n")
	}
}

func (g *generator) addSubchart() {
	g.addToBoth("Chart.yaml", "dependencies: [{name: db, version: 1.0.0, alias: store, condition: store.enabled}]\n")
	g.addToBoth("charts/db/Chart.yaml", "apiVersion: v2\nname: db\nversion: 1.0.0\n")
	g.addToBoth("charts/db/templates/db.yaml", configMap(`"{{ .Chart.Name }}"`, "", `zone: "{{ .Values.global.zone }}"`), claim("db", "", "1Gi"))
	if g.oneIn(3) {
		g.addToBoth("charts/db/crds/table.yaml", crd("Table", "rows: {type: integer}"))
	}
	for _, c := range []chart{g.old, g.new} {
		c.add("values.yaml", fmt.Sprintf("store: {enabled: %t}\n", !g.oneIn(3)))
	}
}

func (g *generator) addLookups() {
	if g.oneIn(2) {
		g.addExisting("foreign", "", "key: found")
	}
	g.addToBoth("templates/lookups.yaml", manifest("v1", "ConfigMap", "lookups", "", `data:
  foreign: {{ lookup "v1" "ConfigMap" .Release.Namespace "foreign" | dig "data" "key" "none" }}
  namespace: {{ lookup "v1" "Namespace" "" .Release.Namespace | dig "metadata" "labels" dict | toJson | quote }}
  configMaps: "{{ range (lookup "v1" "ConfigMap" .Release.Namespace "").items }}{{ .metadata.name }} {{ end }}"
  secrets: "{{ range (lookup "v1" "Secret" .Release.Namespace "").items }}{{ .metadata.name }} {{ end }}"`),
		manifest("v1", "Secret", "password", "", `immutable: true
data:
  password: {{ lookup "v1" "Secret" .Release.Namespace "password" | dig "data" "password" (randAlphaNum 16 | b64enc) }}`))
}

func (g *generator) addRemovals() {
	g.old.add("templates/removed.yaml", configMap("kept", "annotations: {helm.sh/resource-policy: keep}", ""), claim("removed", "", "1Gi"),
		manifest("rbac.authorization.k8s.io/v1", "ClusterRole", "removed", "", ""))
	for _, c := range []chart{g.old, g.new} {
		c.add("templates/list.yaml", "apiVersion: v1\nkind: List\nitems:\n",
			"- {apiVersion: v1, kind: ConfigMap, metadata: {name: item, namespace: "+g.pick("default", `""`)+"}}\n",
			"- {apiVersion: v1, kind: ServiceAccount, metadata: {name: "+g.pick("reader", "writer")+"}}\n")
	}
}

func (g *generator) addAdoption() {
	g.addExisting("adopted", g.ownedBy(g.Release.Name), "theirs: a")
	g.new.add("templates/adopted.yaml", configMap("adopted", "", "ours: b"))
}

func (g *generator) addWebhook() {
	g.addToBoth("templates/webhook.yaml", manifest("admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration", "web", "", `webhooks:
- name: web.example.com
  sideEffects: None
  admissionReviewVersions: [v1]
  clientConfig: {service: {name: web, namespace: "{{ .Release.Namespace }}"}}
  rules: [{apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [configmaps]}]`))
}

func (g *generator) ownedBy(release string) string {
	return fmt.Sprintf("labels: {app.kubernetes.io/managed-by: Helm}, annotations: {meta.helm.sh/release-name: %s, meta.helm.sh/release-namespace: %s}",
		release, g.Release.Namespace)
}

const (
	before = "pre-install,pre-upgrade"
	after  = "post-install,post-upgrade"
)

func hook(events string, weight int, deletePolicy string) string {
	if deletePolicy != "" {
		deletePolicy = fmt.Sprintf("helm.sh/hook-delete-policy: %q", deletePolicy)
	}
	return fmt.Sprintf(`annotations: {helm.sh/hook: %q, helm.sh/hook-weight: "%d", %s}`, events, weight, deletePolicy)
}

func manifest(apiVersion, kind, name, metadata, rest string) string {
	return fmt.Sprintf("---\napiVersion: %s\nkind: %s\nmetadata: {name: %s, %s}\n%s\n", apiVersion, kind, name, metadata, rest)
}

func namespace(name, labels string) string {
	return manifest("v1", "Namespace", name, "labels: {"+labels+"}", "")
}

func configMap(name, metadata, data string) string {
	return manifest("v1", "ConfigMap", name, metadata, "data: {"+data+"}")
}

func claim(name, metadata, size string) string {
	return manifest("v1", "PersistentVolumeClaim", name, metadata, "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: "+size+"}}}")
}

func deployment(name, label, spec, container string) string {
	return manifest("apps/v1", "Deployment", name, "", fmt.Sprintf(`spec: {selector: {matchLabels: {app: %[1]s}},
  template: {metadata: {labels: {app: %[1]s}}, spec: {containers: [{name: c, image: "app:1", %s}]}}, %s}`, label, container, spec))
}

func job(name, metadata, image, podSpec string) string {
	return manifest("batch/v1", "Job", name, metadata,
		fmt.Sprintf("spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: %q}], %s}}}", image, podSpec))
}

func crd(kind, properties string) string {
	plural := strings.ToLower(kind) + "s"
	return manifest("apiextensions.k8s.io/v1", "CustomResourceDefinition", plural+".example.com", "", fmt.Sprintf(`spec:
  group: example.com
  scope: Namespaced
  names: {kind: %s, plural: %s}
  versions:
  - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, properties: {spec: {type: object, properties: {%s}}}}}}`,
		kind, plural, properties))
}
