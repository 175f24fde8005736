package flux

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	chart "helm.sh/helm/v4/pkg/chart/v2"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/sets"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/kustomize/kyaml/resid"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/gitops"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/helm"
	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/helmclient"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/charts"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/startup"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/worker"
)

// releaseRendering asks a worker for a first install without a cluster.
type releaseRendering struct {
	helmclient.Rendering
	Chart   *chartBuild
	Sources valueSources
	// WantsAll is false if only the objects that affect other units are wanted.
	WantsAll bool
	// IsComplete is true if an object that nothing is known to deploy counts as missing.
	IsComplete bool
}

// renderedRelease is the reply to a releaseRendering.
type renderedRelease struct {
	// Dir, Used and Downloads are as in builtChart.
	Dir       string
	Used      []string
	Downloads []pulled.Request
	Values    *releaseValues
	// These are for the gitops.Result.
	ChartName, ChartVersion, ChartContent, Trigger string
	LooksUp, OtherNamespaces                       []string

	// Fatal is an error that no cluster changes. Error is one that the cluster's objects and APIs may avoid.
	Fatal, Error string
	// IsDoubtful is true if unknown values may have caused Error.
	IsDoubtful bool
	// HasRemoteSchema is true if the values are not validated, as the schema refers to a URL.
	HasRemoteSchema bool

	// The files of CRDs and Objects are the names of templates. CRDs are those of crds/.
	CRDs, Objects []gitops.Object
	// MayDefine is true if a CRD may depend on the kinds of the cluster.
	MayDefine bool
	// Derived has the fields that depend on unknown values, by derivedID.
	Derived map[string][][]string
}

// Outcome is for the debug log. The reply may have only some of the objects.
func (reply *renderedRelease) Outcome() (objects int, failed bool) {
	return -1, reply.Fatal != "" || reply.Error != "" || len(reply.Downloads) > 0
}

// releaseBudget is the memory in which a worker handles typical releases. Post-rendering makes much garbage.
const releaseBudget = 144 << 20

var releaseRenderTask = worker.Register("rendering the HelmRelease", renderRelease)

func renderRelease(ctx context.Context, r *releaseRendering) (*renderedRelease, error) {
	startup.Economize(releaseBudget)
	built, err := r.Chart.load()
	reply := &renderedRelease{Dir: built.dir, Used: built.Used, Downloads: built.Requests, Values: &releaseValues{}}
	if err != nil {
		reply.Fatal = "the chart cannot be loaded: " + err.Error()
		return reply, nil
	}
	if reply.Values, err = r.Sources.compose(ctx, r.Flux); err != nil {
		reply.Fatal = err.Error()
	}
	if err != nil || len(built.Requests) > 0 {
		return reply, nil
	}
	reply.ChartName = built.Chart.Name()
	reply.ChartVersion = built.Chart.Metadata.Version
	if r.Chart.Path != "" {
		reply.ChartContent = contentOf(built.Chart)
	}
	// These are what helm-controller's DetermineReleaseState compares.
	reply.Trigger = deployment.Digest(reply.ChartName, built.Chart.Metadata.Version, reply.Values.Tree, r.Flux.Spec.PostRenderers, r.Flux.Spec.CommonMetadata)
	built.Values = runtime.DeepCopyJSON(reply.Values.Tree)
	r.IsValidated = true
	r.SkipTemplates = !r.needsTemplates(built, reply.Values)
	rendered := r.Run(&built.Loaded)
	reply.LooksUp = lookedUpKinds(built.Chart) // Helm has removed the disabled subcharts
	if lookupInValues.MatchString(asJSON(built.Values)) {
		reply.LooksUp = append(reply.LooksUp, deployment.AnyKind)
	}
	if !r.SkipSchemaValidation {
		reply.judgeSchema(charts.Validate(built.Chart, reply.Values.Tree))
	}
	reply.Error = rendered.Error
	reply.MayDefine = helmclient.AnyFile(built.Chart, guardsDefinition)
	r.traceUnknown(rendered, reply)
	r.traceSecrets(built, rendered, reply.Values)
	r.addObjects(rendered, reply)
	return reply, nil
}

const schemaFailure = "helm: values don't meet the specifications of the schema(s)"

func (reply *renderedRelease) judgeSchema(err error) {
	if err == nil {
		return
	}
	message := err.Error()
	reply.HasRemoteSchema = charts.IsRemoteSchemaError(message)
	if certain := reply.Values.certainViolations(message); len(certain) > 0 {
		reply.Fatal = schemaFailure + ":\n" + strings.Join(certain, "\n")
	} else if !reply.HasRemoteSchema && !violationLine.MatchString(message) {
		reply.Fatal = schemaFailure + ":\n" + message
	}
}

// renderWith loads the chart again, as Helm changes it.
func (r *releaseRendering) renderWith(values map[string]any) *helmclient.Rendered {
	built, err := r.Chart.load()
	if err != nil || built.Chart == nil {
		return &helmclient.Rendered{Error: "the chart has changed while it was rendered"}
	}
	built.Values = runtime.DeepCopyJSON(values)
	return r.Run(&built.Loaded)
}

// regardlessOfValues matches the errors that no value causes.
var regardlessOfValues = regexp.MustCompile(`^helm: (parse error|chart requires kubeVersion|release name)`)

// traceUnknown renders with samples, to see what depends on unknown values. A template can hide one, as with int, b64enc or if.
func (r *releaseRendering) traceUnknown(rendered *helmclient.Rendered, reply *renderedRelease) {
	const sample = "1" // it is valid as a name, a number and a quantity
	v := reply.Values
	u := v.unknownLeaves()
	switch {
	case len(u.variables)+len(v.Lacking) == 0 || regardlessOfValues.MatchString(rendered.Error):
	case rendered.Error != "":
		reply.IsDoubtful = len(u.whole)+len(v.Lacking) > 0 || r.renderWith(v.withSample(sample)).Error != rendered.Error
	case len(u.variables) > 0:
		reply.Derived = map[string][][]string{}
		reply.compare(rendered, r.renderWith(v.withSample(sample)))
		shown := namesAmong(v.Unresolved, fmt.Sprint(rendered.Manifest, rendered.Hooks))
		if !sets.New(shown...).HasAll(u.whole...) { // one may be a condition
			reply.compare(rendered, r.renderWith(v.withSample("")))
		}
	}
}

// compare adds to Derived. Objects are paired by their templates, as their names may differ.
func (reply *renderedRelease) compare(rendered, sampled *helmclient.Rendered) {
	others := textsByTemplate(sampled)
	for template, text := range textsByTemplate(rendered) {
		if text == others[template] {
			continue
		}
		own := parseRendered(helmclient.Manifest{Text: text})
		other := parseRendered(helmclient.Manifest{Text: others[template]})
		for i, d := range own {
			id := derivedID(d)
			if len(own) != len(other) {
				i = slices.IndexFunc(other, func(o *manifests.Document) bool { return derivedID(o) == id })
			}
			if i >= 0 {
				reply.Derived[id] = append(reply.Derived[id], reply.Values.derivedFields(d.Object.Object, other[i].Object.Object, nil)...)
			}
		}
	}
}

func derivedID(d *manifests.Document) string { return d.Object.GetKind() + "/" + d.Object.GetName() }

func textsByTemplate(rendered *helmclient.Rendered) map[string]string {
	texts := map[string]string{}
	for _, m := range slices.Concat(rendered.Manifest, rendered.Hooks) {
		texts[m.Template] += "\n---\n" + m.Text
	}
	return texts
}

// parseRendered ends at an unreadable document, which the install reports.
// It is faster than package manifests, which matters for megabytes of CRDs.
func parseRendered(m helmclient.Manifest) (documents []*manifests.Document) {
	decoder := utilyaml.NewYAMLOrJSONDecoder(strings.NewReader(m.Text), 4096)
	add := func(object runtime.Object) error {
		documents = append(documents, &manifests.Document{Place: manifests.Place{File: m.Template}, Rendered: true, Object: object.(*unstructured.Unstructured)})
		return nil
	}
	for {
		var encoded json.RawMessage
		object := &unstructured.Unstructured{}
		switch {
		case decoder.Decode(&encoded) != nil:
			return documents
		case utiljson.Unmarshal(encoded, &object.Object) != nil || object.GetKind() == "":
		case object.IsList():
			_ = object.EachListItem(add)
		default:
			_ = add(object)
		}
	}
}

func (r *releaseRendering) addObjects(rendered *helmclient.Rendered, reply *renderedRelease) {
	origin := helmclient.OriginLabels(r.Flux)
	for _, file := range rendered.CRDs {
		for _, d := range parseRendered(file) {
			if d.Object.GetKind() == deployment.DefinitionKind {
				d.AddMetadata(origin, nil)
				reply.CRDs = append(reply.CRDs, gitops.NewObject(d))
			}
		}
	}
	for i, m := range slices.Concat(rendered.Manifest, rendered.Hooks) {
		for _, d := range parseRendered(m) {
			kind := d.Object.GroupVersionKind()
			isHook := i >= len(rendered.Manifest)
			reply.OtherNamespaces = lists.AppendNew(reply.OtherNamespaces, d.Object.GetNamespace())
			if !r.WantsAll && (!gitops.AffectsOthers(kind.GroupKind()) || isHook && !outlastsInstall(d)) {
				continue
			}
			if r.SkipPostRendering {
				d.AddMetadata(origin, nil)
			}
			if !isHook {
				helm.AddOwnership(d, r.Name, r.Namespace)
			}
			if kind.Group != "admissionregistration.k8s.io" && !resid.NewGvk(kind.Group, kind.Version, kind.Kind).IsClusterScoped() {
				d.Object.SetNamespace(cmp.Or(d.Object.GetNamespace(), r.Namespace))
			}
			reply.mark(d)
			reply.Objects = append(reply.Objects, gitops.NewObject(d))
		}
	}
}

func outlastsInstall(hook *manifests.Document) bool {
	annotations := hook.Object.GetAnnotations()
	return strings.Contains(annotations["helm.sh/hook"], "-install") && !strings.Contains(annotations["helm.sh/hook-delete-policy"], "hook-succeeded")
}

// mark records the unknown values of a rendered object.
func (reply *renderedRelease) mark(d *manifests.Document) {
	d.Substituted = true
	d.Unresolved = slices.Compact(slices.Sorted(slices.Values(reply.Values.Unresolved)))
	if fields := reply.Derived[derivedID(d)]; len(fields) > 0 {
		d.Derived = &manifests.Derived{Fields: fields, Variables: reply.Values.unknownLeaves().variables}
	}
}

// releaseInstall asks a worker for the install or upgrade. It merges the values again, as JSON would change their types.
type releaseInstall struct {
	*helmclient.Release
	Chart   *chartBuild
	Sources valueSources
}

func (r *releaseInstall) load(ctx context.Context) (*builtChart, *releaseValues, error) {
	built, err := r.Chart.load()
	if err != nil {
		return nil, nil, err
	}
	values, err := r.Sources.compose(ctx, r.Flux)
	return built, values, err
}

var releaseInstallTask = worker.Register("installing the HelmRelease", func(ctx context.Context, r *releaseInstall) (*helmclient.Deployed, error) {
	startup.Economize(releaseBudget)
	built, values, err := r.load(ctx)
	if err != nil {
		return nil, err
	}
	built.Values = values.Tree
	return helmclient.Run(r.Release, &built.Loaded)
})

var (
	// sharedKind matches the kinds that a published chart makes for the whole cluster, and those of units and their sources.
	// It begins with a literal, as the search through all charts is slow otherwise.
	sharedKind = regexp.MustCompile(`kind["']?:\s*["']?(CustomResourceDefinition|Namespace|LimitRange|ResourceQuota|ServiceCIDR|\w+Class|(Validating|Mutating)\w+|` +
		`Kustomization|Helm\w+|\w+Repository|Bucket|ArtifactGenerator|FluxInstance|ResourceSet|Application\w*|AppProject)\b`)
	// sharedValue matches the values for whole objects, and for node ports.
	sharedValue = regexp.MustCompile(`apiVersion"?:|odePorts?":`)
)

// needsTemplates reports whether the templates are worth rendering before the install. The other objects of a published chart,
// such as its ConfigMaps, are visible only to the units that depend on its release.
func (r *releaseRendering) needsTemplates(built *builtChart, v *releaseValues) bool {
	isShared := func(text []byte) bool {
		has := func(marker string) bool { return bytes.Contains(text, []byte(marker)) }
		return sharedKind.Match(text) || has(`"crds/`) || has("kyverno.io/v") || has("gatekeeper.sh/v")
	}
	return r.WantsAll || r.IsComplete || len(v.Secrets) > 0 || built.dir != "" || v.describeUnknown() != "" ||
		sharedValue.MatchString(asJSON(v.Tree)) || helmclient.AnyFile(built.Chart, isShared)
}

// guardsDefinition reports whether a template may have a CRD only if the cluster lacks its kind.
func guardsDefinition(text []byte) bool {
	return bytes.Contains(text, []byte(deployment.DefinitionKind)) && bytes.Contains(text, []byte(".APIVersions"))
}

// lookupCall captures the kind if it is a literal.
var lookupCall = regexp.MustCompile(`\blookup\s+(?:\([^()]*\)\s+"(\w+)"|["$.]\S*\s+"(\w+)"|["$.(` + "`" + `])`)

// lookupInValues matches the JSON of a value that a chart may render with tpl.
var lookupInValues = regexp.MustCompile(`\{\{[^}]*\blookup `)

// lookedUpKinds returns a value for deployment.Part.LooksUp.
func lookedUpKinds(c *chart.Chart) (kinds []string) {
	for _, file := range c.Templates {
		if !bytes.Contains(file.Data, []byte("lookup")) { // the expression takes long for megabytes of CRDs
			continue
		}
		for _, call := range lookupCall.FindAllSubmatch(file.Data, -1) {
			kinds = append(kinds, cmp.Or(string(call[1]), string(call[2]), deployment.AnyKind))
		}
	}
	for _, subchart := range c.Dependencies() {
		kinds = append(kinds, lookedUpKinds(subchart)...)
	}
	return kinds
}
