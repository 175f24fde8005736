package mistakes

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// ObjectsChange has the objects of a deployment.
type ObjectsChange struct {
	// Old and New are the objects of the changed parts. All returns the whole new version.
	Old, New []*Object
	All      func() []*Object
	// ExistsElsewhere reports whether something outside the deployment has a target. isLost is true if the change removes it.
	ExistsElsewhere func(target Target, isLost bool) bool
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
	mentions := func(o *Object) bool { return strings.Contains(o.JSON, strconv.Quote(target.Name)) }
	return newInventory(lists.Filter(objects, mentions)).satisfies(need{Target: target})
}

// BrokenReferences compares the versions.
func (c *ObjectsChange) BrokenReferences() (broken BrokenReferences) {
	old := newInventory(c.Old)
	current := newInventory(c.New)
	needOf := func(r reference) need { return r.need }
	added := sets.New(lists.Map(current.references, needOf)...).Delete(lists.Map(old.references, needOf)...)
	for target, providers := range old.providers {
		isLost := func(entry string) bool { return !current.satisfies(need{target, entry}) }
		if slices.ContainsFunc(append(providers[0].entries.UnsortedList(), ""), isLost) {
			broken.Missing = append(broken.Missing, target)
		}
	}
	if len(broken.Missing)+len(added) == 0 {
		return broken
	}

	objects := c.All()
	all := newInventory(objects)
	// A Pod's reference is found twice, the second time with its field.
	for _, group := range lists.GroupBy(all.references, func(r reference) any { return [2]any{r.need, r.from} }) {
		r := group[min(len(group)-1, 1)]
		isLost := old.satisfies(r.need)
		exists := all.providers[r.Target] != nil
		switch {
		case all.satisfies(r.need), !isLost && !added.Has(r.need), strings.Contains(r.Name+r.entry, "${"):
			continue
		case !exists && (r.entry != "" || slices.ContainsFunc(objects, r.mayComeFrom) || c.ExistsElsewhere(r.Target, isLost)):
			continue
		}
		broken.Missing = append(broken.Missing, r.Target)
		switch message := c.describe(r, all, isLost); {
		case message == "":
		case r.from.Verdict == nil:
			broken.Unselected = append(broken.Unselected, r.from.Part)
		default:
			needsLine := !isLost || old.providers[r.Target][0].File == r.from.File
			broken.Mistakes = append(broken.Mistakes, Mistake{
				Cause: cause.BrokenReference, Message: message, Object: r.from.Verdict, Field: r.field, NeedsLine: needsLine,
			})
		}
	}
	return broken
}

// describe returns "" for a new reference to an object that something else may create.
func (c *ObjectsChange) describe(r reference, all *inventory, isLost bool) string {
	what := fmt.Sprintf("the %s %s/%s", r.Kind, r.Namespace, r.Name)
	advice := ""
	if r.entry != "" {
		what = fmt.Sprintf("the %s %q of %s", map[bool]string{true: "port", false: "key"}[r.Kind == service], r.entry, what)
		advice = ". It has " + display.Names(sets.List(all.providers[r.Target][0].entries))
	} else if similar := all.similarName(r); similar != "" {
		advice = ". Did you mean " + similar + "?"
	}
	switch {
	case isLost:
		return fmt.Sprintf("it requires %s, which the change removes%s", what, advice)
	case advice != "" || c.IsComplete:
		return fmt.Sprintf("it requires %s, which nothing in the repository provides%s", what, advice)
	}
	return ""
}

// decoration matches what people add to the name of an application, and the hash that kustomize adds.
var decoration = regexp.MustCompile(`([-.](secrets?|config(map)?|cm|env|pvc|claim|svc|service|tls))*(-[245-9bcdfghkmt]{10})?$|[-_.]`)

// similarName returns the name of a target that a reference may have meant, or "". One that its object uses, too, is another.
func (in *inventory) similarName(r reference) string {
	var similar []string
	withoutDigits := strings.NewReplacer(strings.Split("0,,1,,2,,3,,4,,5,,6,,7,,8,,9,", ",")...).Replace
	for other, providers := range in.providers {
		isUsed := func(own reference) bool { return own.from == r.from && own.Target == other }
		if other.Kind != r.Kind || other.Namespace != r.Namespace {
			continue
		}
		isTypo := manifests.IsMisspelling(r.Name, other.Name) && withoutDigits(r.Name) != withoutDigits(other.Name)
		hasSameStem := decoration.ReplaceAllString(r.Name, "") == decoration.ReplaceAllString(other.Name, "")
		if (isTypo || hasSameStem || providers[0].Name == r.Name) && !slices.ContainsFunc(in.references, isUsed) {
			similar = append(similar, other.Name)
		}
	}
	slices.Sort(similar)
	return strings.Join(similar, " or ")
}

var (
	// createsNoTargets matches the groups of custom resources whose controllers create no targets, or only those of provided.
	createsNoTargets = regexp.MustCompile(`(fluxcd\.io|argoproj\.io|k8s\.io|traefik\.io|containo\.us|cilium\.io|keda\.sh|backube|bitnami\.com)$|` +
		`^cert-manager\.io$|Monitor\.|Rule\.|^ExternalSecret\.|^Certificate\.|^GrafanaDa|Policy\.`)
	// copyingAnnotation matches the annotations for which controllers create or copy Secrets and ConfigMaps.
	copyingAnnotation = regexp.MustCompile(`"(reflector|replicator|kubed)\.|cert-manager\.io/(cluster-)?issuer"|/tls-acme"|serving-cert-secret-name"`)
)

// mayComeFrom reports whether a controller may create the target for an object.
func (t Target) mayComeFrom(o *Object) bool {
	isNamed := strings.Contains(o.JSON, strconv.Quote(t.Name))
	switch {
	case strings.Contains(o.Name, "${"):
		return manifests.MayExpandTo(o.Name, t.Name)
	case o.Kind.Kind == "StatefulSet":
		return t.Kind == claim && strings.Contains(t.Name, "-"+o.Name+"-")
	case deployment.IsUnit(o.Kind):
		return false
	case apiserver.IsBuiltIn(o.Kind.Group) || createsNoTargets.MatchString(o.Kind.Group) || createsNoTargets.MatchString(o.Kind.String()):
		return isNamed && t.Kind != service && t.Kind != claim && copyingAnnotation.MatchString(o.JSON)
	}
	return isNamed || o.Namespace == t.Namespace && (strings.HasPrefix(t.Name, o.Name+"-") || strings.HasSuffix(t.Name, "-"+o.Name))
}
