package mistakes

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

// ObjectsChange has the objects of a deployment.
type ObjectsChange struct {
	// Old and New are the objects of the changed parts. All returns the whole new version.
	Old, New []*Object
	All      func() []*Object
	// ExistsElsewhere reports whether something outside the deployment has a target. isLost is true if the change removes it.
	ExistsElsewhere func(target Target, isLost bool) bool
	// Beside returns the objects of the files in a directory.
	Beside func(dir string) []*Object
	// IsComplete is true if a cluster has no other objects.
	IsComplete bool
}

// BrokenReferences are the references that a change breaks.
type BrokenReferences struct {
	Mistakes []Mistake
	// Missing are the targets that the change removes or newly requires, as far as the objects tell.
	Missing []Target
	// Unselected are the parts with a mistake whose object has no verdict yet.
	Unselected []string
}

// Provides reports whether one of some objects is a target, or stands for it.
func Provides(objects []*Object, target Target) bool {
	return newInventory(lists.Filter(objects, target.isNamedBy)).satisfies(need{Target: target})
}

// BrokenReferences compares the versions.
func (c *ObjectsChange) BrokenReferences() (broken BrokenReferences) {
	old := newInventory(c.Old)
	current := newInventory(c.New)
	added := needsOf(current.references).Difference(needsOf(old.references))
	isAdmitted := func(r reference) bool { return r.from.Verdict.Decision != cluster.Denied }
	added = added.Union(needsOf(lists.Filter(current.references, isAdmitted)).Difference(needsOf(lists.Filter(old.references, isAdmitted))))
	for target, providers := range old.providers {
		isLost := func(entry string) bool { return !current.satisfies(need{target, entry}) }
		if slices.ContainsFunc(append(providers[0].entries.UnsortedList(), ""), isLost) {
			broken.Missing = append(broken.Missing, target)
		}
	}
	if len(broken.Missing)+len(added) == 0 {
		return broken
	}

	all := newInventory(c.All())
	// A Pod's references are found twice, and only once with their fields.
	for _, group := range lists.GroupBy(all.references, func(r reference) any { return [2]any{r.need, r.from} }) {
		r := slices.MaxFunc(group, func(a, b reference) int { return len(a.field) - len(b.field) })
		isLost := old.satisfies(r.need)
		exists := all.providers[r.Target] != nil
		creators := all.creators
		if isLost {
			creators = lists.Filter(current.creators, func(o *Object) bool { return r.mayPassTo(o, old) })
		}
		switch {
		case all.satisfies(r.need), !isLost && !added.Has(r.need), strings.Contains(r.Name+r.entry, "${"), r.Name == rootCA:
			continue
		case r.from.isClusterWide() && r.Namespace == r.from.Namespace: // its controller chooses the namespace
			continue
		case !exists && (r.entry != "" || slices.ContainsFunc(old.providers[r.Target], isKept)):
			continue
		case !exists && slices.ContainsFunc(creators, r.mayComeFrom) && c.unlistedProvider(r) == "":
			continue
		}
		broken.Missing = append(broken.Missing, r.Target)
		if message, advice := c.describe(r, all, isLost); message != "" && (exists || !c.ExistsElsewhere(r.Target, isLost)) {
			needsLine := !isLost || old.providers[r.Target][0].File == r.from.File
			broken.add(Mistake{Cause: cause.BrokenReference, Message: message, Object: r.from.Verdict, Field: r.field, NeedsLine: needsLine}, advice, r, all)
		}
	}
	return broken
}

func needsOf(references []reference) sets.Set[need] {
	return sets.New(lists.Map(references, func(r reference) need { return r.need })...)
}

// rootCA is the ConfigMap that each namespace has.
const rootCA = "kube-root-ca.crt"

// clusterKind matches kinds such as ClusterIssuer, whose CRDs are often not known.
var clusterKind = regexp.MustCompile(`^Cluster[A-Z]`)

func (o *Object) isClusterWide() bool {
	return clusterKind.MatchString(o.Kind.Kind) || o.Verdict != nil && o.Verdict.Decision == cluster.Admitted && o.Verdict.Namespace == ""
}

// keepingAnnotation matches the annotations with which a user leaves an object in the cluster.
var keepingAnnotation = regexp.MustCompile(`/resource-policy":"keep"|/prune":"disabled"|Prune=false`)

func isKept(p provider) bool { return keepingAnnotation.MatchString(p.JSON) }

// add needs the verdicts on the objects that it names, as a name or a key may have a secret. Otherwise it omits the advice.
func (b *BrokenReferences) add(m Mistake, advice string, r reference, all *inventory) {
	named := []*Object{r.from}
	for target, providers := range all.providers {
		if target.Kind == r.Kind && target.Namespace == r.Namespace && strings.Contains(m.Message+advice, target.Name) {
			named = append(named, providers[0].Object)
		}
	}
	hidden := &secrets.Values{}
	for _, o := range named {
		if o.Verdict == nil {
			b.Unselected = append(b.Unselected, o.Part)
			advice = ""
		} else {
			hidden.AddAll(o.Verdict.AllSecrets())
		}
	}
	if m.Object != nil {
		m.Message = hidden.Redact(m.Message + advice)
		b.Mistakes = append(b.Mistakes, m)
	}
}

// describe returns "" for a new reference to an object that something else may create.
func (c *ObjectsChange) describe(r reference, all *inventory, isLost bool) (message, advice string) {
	what := fmt.Sprintf("the %s %s/%s", r.Kind, r.Namespace, r.Name)
	if r.entry != "" {
		noun := "key"
		if r.Kind == service {
			noun = "port"
		}
		what = fmt.Sprintf("the %s %q of %s", noun, r.entry, what)
		entries := sets.List(all.providers[r.Target][0].entries.Clone().Delete(""))
		advice = ". It has " + cmp.Or(strings.Join(entries, ", "), "none")
	} else if file := c.unlistedProvider(r); file != "" {
		advice = ". " + file + " has it, but is not deployed there"
	} else if similar := all.similarName(r); similar != "" {
		advice = ". Did you mean " + similar + "?"
	}
	switch {
	case isLost:
		message = "it requires " + what + ", which the change removes"
	case r.entry != "":
		message = "it requires " + what + ", which lacks it"
	case advice != "" || c.IsComplete:
		message = "it requires " + what + ", which nothing is known to create"
	}
	return message, advice
}

// unlistedProvider returns a file beside a reference that has its target, or "". A Secret in plain text may be an example.
func (c *ObjectsChange) unlistedProvider(r reference) string {
	for _, o := range c.Beside(filepath.Dir(r.from.File)) {
		o.Namespace = r.Namespace
		if (o.Kind.Kind != secret || strings.Contains(o.JSON, manifests.Encrypted)) && Provides([]*Object{o}, r.Target) {
			return filepath.Base(o.File)
		}
	}
	return ""
}

var (
	// decoration matches what people add to the name of an application, and the hash that kustomize adds.
	decoration = regexp.MustCompile(`([-.](secrets?|config(map)?|cm|env|pvc|claim|svc|service))*(-[245-9bcdfghkmt]{10})?$`)
	// variant matches what tells siblings apart, as in db-1 or db-ro.
	variant = regexp.MustCompile(`\d|-\w\w?$`)
)

// similarName returns the names of the targets that a reference may have meant, or "". Secrets and Services often come from
// elsewhere, so their names must be closer.
func (in *inventory) similarName(r reference) string {
	var similar []string
	stem := decoration.ReplaceAllString(r.Name, "")
	for other, providers := range in.providers {
		if other.Kind != r.Kind || other.Namespace != r.Namespace {
			continue
		}
		users := in.users[other]
		isTypo := manifests.IsMisspelling(r.Name, other.Name) && variant.ReplaceAllString(r.Name, "") != variant.ReplaceAllString(other.Name, "")
		switch {
		case r.Kind == secret && slices.ContainsFunc(users, func(used reference) bool { return used.from == r.from }):
		case isTypo, stem == decoration.ReplaceAllString(other.Name, ""), providers[0].Name == r.Name,
			r.Kind == service && len(users) == 0 && strings.HasSuffix(r.Name, "-"+other.Name),
			(r.Kind == configMap || r.Kind == claim) && len(users) == 0 && strings.HasPrefix(other.Name, stem+"-"):
			similar = append(similar, other.Name)
		}
	}
	slices.Sort(similar)
	return strings.Join(similar, " or ")
}

var (
	// createsNoTargets matches the groups of custom resources whose controllers create no targets, or only those of provided.
	createsNoTargets = regexp.MustCompile(`(fluxcd\.io|argoproj\.io|k8s\.io|traefik\.io|containo\.us|cilium\.io|keda\.sh|backube|bitnami\.com)$|` +
		`^cert-manager\.io$|(Monitor|Rule|Policy|SecretStore|PushSecret|^ExternalSecret)\.|^GrafanaDa`)
	// fillingAnnotation matches the annotations for which controllers create, copy or fill Secrets and ConfigMaps.
	fillingAnnotation = regexp.MustCompile(`"(reflector|replicator|secret-generator|kubed)\.|/inject-\w+bundle"|cert-manager\.io/(cluster-)?issuer"|/tls-acme"|serving-cert-secret-name"`)
)

// mayCreateTargets reports whether a controller may create targets for an object, or their names are not known.
func (o *Object) mayCreateTargets() bool {
	isKnown := apiserver.IsBuiltIn(o.Kind.Group) || createsNoTargets.MatchString(o.Kind.Group) || createsNoTargets.MatchString(o.Kind.String())
	return !deployment.IsUnit(o.Kind) && (!isKnown || o.Kind.Kind == "StatefulSet" || strings.Contains(o.Name, "${") || fillingAnnotation.MatchString(o.JSON))
}

// mayComeFrom is for an object that may create targets.
func (t Target) mayComeFrom(o *Object) bool {
	switch {
	case strings.Contains(o.Name, "${"):
		return manifests.MayExpandTo(o.Name, t.Name)
	case o.Kind.Kind == "StatefulSet":
		return t.Kind == claim && strings.Contains(t.Name, "-"+o.Name+"-")
	case t.isNamedBy(o):
		return t.Kind == secret || t.Kind == configMap || !fillingAnnotation.MatchString(o.JSON)
	}
	isNamedAfter := strings.HasPrefix(t.Name, o.Name+"-") || strings.HasSuffix(t.Name, "-"+o.Name)
	return isNamedAfter && o.Namespace == t.Namespace && !fillingAnnotation.MatchString(o.JSON)
}

func (t Target) isNamedBy(o *Object) bool { return strings.Contains(o.JSON, strconv.Quote(t.Name)) }

// mayPassTo reports whether a changed object may take over a removed target. It must be new, or one of its versions must name that.
func (t Target) mayPassTo(o *Object, old *inventory) bool {
	before := lists.Find(old.creators, func(other *Object) bool {
		return other.Kind == o.Kind && other.Namespace == o.Namespace && other.Name == o.Name
	})
	return before == nil || t.isNamedBy(before) || t.isNamedBy(o) || o.Kind.Kind == "StatefulSet"
}
