package argocd

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/deploy/argocd/api"
)

func encode(value any) []byte {
	encoded, _ := json.Marshal(value) // it was decoded from JSON
	return encoded
}

var validRef = regexp.MustCompile(`^[\w-]*$`)

// validate mirrors Argo CD's GetDestinationServer, validateSourcePermissions and GetRefSources.
func (a *application) validate() error {
	if (a.Destination.Server == "") == (a.Destination.Name == "") {
		return errors.New("spec.destination needs exactly one of server and name")
	}
	refs := map[string]bool{}
	for i, s := range a.allSources() {
		field := "spec.source"
		if len(a.Sources) > 0 {
			field = fmt.Sprintf("spec.sources[%d]", i)
		}
		switch tools := toolsOf(&s); {
		case s.RepoURL == "":
			return fmt.Errorf("%s needs a repoURL", field)
		case s.Path+s.Chart == "" && (s.Ref == "" || len(a.Sources) == 0):
			return fmt.Errorf("%s needs a path or a chart", field)
		case s.Chart != "" && s.TargetRevision == "":
			return fmt.Errorf("%s needs the chart's version as targetRevision", field)
		case len(tools) > 1 && !isOnlyRef(&s):
			return fmt.Errorf("%s sets %s, but may set only one of them", field, strings.Join(tools, " and "))
		case !validRef.MatchString(s.Ref):
			return fmt.Errorf("%s.ref is %q, but may only have letters, digits, _ and -", field, s.Ref)
		case s.Ref != "" && refs[s.Ref]:
			return fmt.Errorf("%s.ref: another source has the ref %q, too", field, s.Ref)
		}
		refs[s.Ref] = true
	}
	return nil
}

// toolsOf returns the tools that a source selects explicitly.
func toolsOf(s *api.Source) []string {
	tools := map[string]bool{"directory": s.Directory != nil, "helm": s.Helm != nil, "kustomize": s.Kustomize != nil, "plugin": s.Plugin != nil}
	maps.DeleteFunc(tools, func(_ string, isSet bool) bool { return !isSet })
	return slices.Sorted(maps.Keys(tools))
}
