// Package provenance leads from a finding to the line to edit. Neither Helm nor kustomize tells where a value comes
// from, so the package reads their inputs itself:
//
//  1. It outlines the files (outline.go), and notes which values each line of a template reads (template.go).
//  2. It selects the documents that reach the object (reach.go).
//  3. For each finding (locate.go), it follows the field's path in these documents (follow.go) and on into a chart's
//     values (values.go). Where no path leads, it searches for the value (search.go).
//  4. Failed builds have only a message (failure.go), which may be about a syntax error (syntax.go).
//
// It names no line if too many fit, and shows no value except the finding's own (mention.go).
package provenance

import (
	"cmp"
	"slices"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

const (
	// maxMentions is the number of lines above which a search says nothing.
	maxMentions = 3
	// maxSources is the number of findings on one object whose lines are looked up, and of edits that count.
	maxSources = 100
	// maxVisits limits the nodes that all searches for one object visit together.
	maxVisits = 20_000_000
)

// Leads say where to edit.
type Leads struct {
	// Sources has the lines of findings by their IDs.
	Sources map[string]*diagnosis.Source
	// Mentions are lines of patches and values that have what is rejected.
	Mentions []Mention
	// Inputs has the files that reach the object, if no line is found.
	Inputs []string
	// Unset are the variables that Flux has replaced with an empty text, in a rejected object or in its values.
	Unset []string
}

// Mention is a line with a rejected value or field, or one that the change edits.
type Mention struct {
	diagnosis.Source
	// Text is what is rejected. It is empty if the line is only known to be edited, or if Helm names it.
	Text   string `json:"text"`
	IsEdit bool   `json:"edited,omitempty"`
}

// tracer finds the leads for one verdict.
type tracer struct {
	*assessment.Verdict
	*Inputs
	hidden *secrets.Values
	// own is the canonical path of the object's file, and chart that of its chart or "".
	own, chart string
	// built has each file that a failed build has read.
	built []string
	// inputs shape the object. They begin with its own document, and go on towards the entry point.
	inputs []*node
	// above are the kustomizations and units on that way, which can set names, labels and images for many objects.
	above []*node
	// subjects are the object, and the units and ConfigMaps with its values.
	subjects []deployment.Unit
	// nodes are searched for lines. They begin with the document that overrides all others.
	nodes []*node
	// visits counts towards maxVisits.
	visits int
	// edits are empty unless there is a base, and the findings are new.
	edits []manifests.Place
	leads Leads
	// named has all lines that are found, also those that are too many to list.
	named []manifests.Place
}

// Trace returns the leads for a verdict on an object of a deployment.
func (in *Inputs) Trace(v *assessment.Verdict, d *deployment.Deployment) Leads {
	defer in.survive(v.Place.String())
	rejected := rejectedPart(v)
	if rejected == nil || v.Entry.Failure == nil && v.Entry.Document == nil {
		return Leads{}
	}
	builds := buildsOf(v, d)
	t := in.newTracer(v, builds)
	if v.Effect != nil && !rejected.Existing {
		t.findEdits()
	}
	t.followFindings(rejected)
	t.followText(cmp.Or(rejected.Remaining, rejected.Response))
	t.mentionEdits()
	if builds == nil || rejected.Decision == cluster.Admitted {
		return Leads{Sources: t.leads.Sources, Mentions: t.leads.Mentions}
	}
	t.leads.Unset = slices.Compact(slices.Sorted(slices.Values(t.leads.Unset)))
	t.listInputs()
	return t.leads
}

// buildsOf returns the builds of an object's route, or else those of its deployment.
func buildsOf(v *assessment.Verdict, d *deployment.Deployment) []deployment.Build {
	if v.Builds == nil {
		return d.Builds
	}
	return v.Builds
}

// survive recovers from a panic, as a report without some lines is better than none.
func (in *Inputs) survive(subject string) {
	if recover() != nil { // the value may quote a secret
		in.warn("a bug in celgate keeps it from finding the lines to edit for " + subject + ". Please report it")
	}
}

// listInputs names the files that reach the object, unless a line or the result's title says enough.
func (t *tracer) listInputs() {
	isNamedByTitle := t.Builds == nil && !t.isUnit() // as in "chart with values.yaml"
	// A line of a template is not enough, as values may fill it in.
	isFound := slices.ContainsFunc(t.named, func(line manifests.Place) bool { return !isTemplate(line.File) })
	if isNamedByTitle || isFound && len(t.leads.Unset) == 0 {
		return
	}
	for _, path := range filesOf(t.inputs) {
		if path != t.own {
			t.leads.Inputs = lists.AppendNew(t.leads.Inputs, t.settings.NameOf(path))
		}
	}
}

// causesInFiles are the causes of an undecided verdict that an edit can remove.
var causesInFiles = []cause.Cause{cause.BuildFailed, cause.Unreadable, cause.UnknownKind}

// rejectedPart returns the verdict on the object or on its Pod that has a finding, or nil.
func rejectedPart(v *assessment.Verdict) *assessment.Verdict {
	switch {
	case v == nil || v.Operation == settings.Delete || v.Removal.Effect != "":
		return nil
	case v.Excepted:
	case v.Decision == cluster.Denied:
		return v
	case v.Decision == cluster.Undecided && slices.Contains(causesInFiles, v.Cause):
		return v
	case v.Decision == cluster.Admitted && len(warningsWithFields(v)) > 0:
		return cmp.Or(rejectedPart(v.Pod), v)
	}
	return rejectedPart(v.Pod)
}

func warningsWithFields(v *assessment.Verdict) (found []diagnosis.Finding) {
	for _, warning := range v.ServerWarnings() {
		if f := diagnosis.OfWarning(warning, v.Entry.Document.Object.Object); len(f.Path) > 0 && !f.IsMissing {
			found = append(found, f)
		}
	}
	return found
}

func (in *Inputs) newTracer(v *assessment.Verdict, builds []deployment.Build) *tracer {
	t := &tracer{Verdict: v, Inputs: in, hidden: v.AllSecrets(), own: files.Canonical(v.File)}
	t.leads.Sources = map[string]*diagnosis.Source{}
	if v.Entry.Failure != nil && len(builds) > 0 {
		t.built = slices.Clip(builds[0].Files)
	}
	t.chart = chartOf(append([]string{t.own}, t.built...))
	if v.Entry.Failure == nil {
		t.leads.Unset = slices.Clone(v.Entry.Document.Unset)
	} else {
		t.leads.Unset = slices.Clone(v.Entry.Failure.Unset)
		t.built = lists.AppendNew(t.built, t.templates("*")...)
	}
	t.reach(builds)
	for _, n := range slices.Backward(slices.Concat(t.documents(t.helpers()...), t.above, t.inputs)) {
		t.nodes = n.appendAll(t.nodes, t.skips)
	}
	return t
}

// skips reports whether a node is a patch for other objects, or has secrets: naming their line would confirm a guess.
func (t *tracer) skips(n *node) bool {
	isForOthers := n.isPatch() && t.Entry.Failure == nil && !t.isUnit() && !slices.ContainsFunc(t.subjects, n.isFor)
	if isForOthers || n.key == "secretGenerator" {
		return true
	}
	isSecretData := n.key == "stringData" || n.key == "data" && n.parent.get("kind").value == "Secret"
	patchesSecret := n.get("target").get("kind").value == "Secret"
	return t.Kind != "Secret" && (isSecretData || patchesSecret)
}

// visit returns the nodes for one search, or none if the searches have exceeded their limit.
func (t *tracer) visit() []*node {
	t.visits += len(t.nodes)
	if t.visits > maxVisits {
		return nil
	}
	return t.nodes
}

func (t *tracer) isUnit() bool { return deployment.IsUnit(t.GroupVersionKind().GroupKind()) }

// isPlain reports whether no build has changed the object.
func (t *tracer) isPlain() bool { return t.BuiltFrom == "" && len(t.Chain) == 0 && t.chart == "" }
