package gitops

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
)

// reportUsers reports the units of the new version that require a deleted object.
func (r *removal) reportUsers(deleted *cluster.Verdict) error {
	key := sentKey(deleted)
	if r.current == nil || r.remaining[key] {
		return nil
	}
	isAboutKey := func(e deployment.Entry) bool {
		return !e.Failure.IsUnchecked && strings.Contains(e.Failure.Text, key.String()+",")
	}
	for _, u := range r.current.sorted {
		if u.home != r.old.destination || !slices.Contains(u.required, key) {
			continue
		}
		if slices.Contains(r.current.selected, u) && slices.ContainsFunc(r.current.failuresOf(u), isAboutKey) {
			continue
		}
		if provider := r.providerOf(key); provider != "" {
			r.target.Cluster.Warnf("this change deletes %s, so %s fails unless %s creates it again", deleted.Object(), u.title(), provider)
			continue
		}
		failure := &deployment.Failure{
			Place: u.Origin.Place, What: deployment.Contents, Cause: cause.BuildFailed, IsFromDeletion: true,
			Text: fmt.Sprintf("it needs %s, which this change deletes. Keep that object, or remove the reference", deleted.Object()),
		}
		v, err := r.target.Cluster.SendEntry(r.ctx, deployment.Entry{Failure: failure, Route: r.current.routeOf(u)}, r.target.Request)
		if err != nil {
			return err
		}
		v.Part = deleted.Part
		if err := r.target.Report(v); err != nil {
			return err
		}
	}
	return nil
}

// providerOf names something in the new version that may create an object in a way that celgate does not see, or returns "".
func (r *removal) providerOf(key Key) string {
	before := r.old.states.byDestination[r.old.destination].objects
	for o, owner := range r.current.all {
		isNew := before[o.Key] == nil
		isChanged := isNew || before[o.Key].JSON != o.JSON
		// Operators and hooks make Secrets and ConfigMaps, but no sources.
		isInReach := key.Group == "" && (o.Key.Namespace == key.Namespace || o.Key.Namespace == "" || strings.HasPrefix(o.Key.Kind, "Cluster"))
		mayProvide := false
		switch units := r.current.byKey[homeKey{r.old.destination, o.Key}]; {
		case len(units) > 0:
			u := units[0]
			mayProvide = !slices.Contains(u.required, key) && (isChanged && len(u.Unchecked) > 0 || isNew && isInReach && u.controller.IsLate)
		case deployment.IsUnit(o.Key.GroupKind): // it is not followed
			mayProvide = isChanged
		case isInReach && !apiserver.IsBuiltIn(o.Key.Group):
			mayProvide = (isChanged || strings.Contains(o.Key.Kind, key.Kind)) && strings.Contains(o.JSON, strconv.Quote(key.Name))
		}
		if mayProvide {
			return owner.secrets().Hide(o.Key.String())
		}
	}
	return ""
}
