package argotest

import (
	"encoding/json"
	"strings"

	"github.com/celgate/celgate/go/cmd/celgate/internal/e2e/pairtest"
	"github.com/celgate/celgate/go/cmd/celgate/internal/e2e/storedtest"
)

// result is an element of celgate's JSON output.
type result struct {
	Kind, Namespace, Name, Decision, Cause, Message, Phase string
	Existing                                               bool
	Warnings                                               []string
	Chain                                                  []struct{ Name string }
	Effect                                                 struct{ Type, Reason string }
}

func (r result) application() string {
	if len(r.Chain) == 0 {
		return "root"
	}
	return r.Chain[len(r.Chain)-1].Name
}

// isHypothetical reports whether a denial is about a new cluster, and not about the sync.
func (r result) isHypothetical() bool {
	return strings.HasPrefix(r.Effect.Reason, "it could not be created again")
}

// report is what celgate says about a pair. Its maps are by ID.
type report struct {
	status  int
	results map[string]result
	stored  map[string]*object
	// unchecked has the objects that are listed under "Not checked".
	unchecked map[string]bool
	// shared has the namespaces that existed from the start, or whose metadata several Applications overwrite.
	shared map[string]bool
	// racing has the Applications for which celgate reports a race.
	racing map[string]bool
}

func (c *comparison) runCelgate() {
	repository := pairtest.NewRepository(c.T, repositoryURL, c.old.files, c.new.files)
	c.report = report{results: map[string]result{}, stored: map[string]*object{}, unchecked: map[string]bool{}, shared: map[string]bool{}}
	c.racing = map[string]bool{}
	text, status := repository.Check("--output=json")
	c.status = status
	var output struct {
		Results []result
		Summary struct {
			Unchecked []struct{ What, Cause, Kind, Namespace, Name, Message string }
		}
	}
	if err := json.Unmarshal([]byte(text), &output); err != nil {
		c.Fatalf("celgate exits with %d, and has no JSON output: %s", status, err)
	}
	for _, r := range output.Results {
		id := id(r.Kind, r.Namespace, r.Name)
		switch first, isRepeated := c.results[id]; {
		case r.Kind == "Namespace" && (isRepeated || strings.HasSuffix(r.Name, "-a")) && r.Decision == "admitted" && r.Effect.Type != "deleted":
			c.shared[id] = true
			continue
		case isRepeated && strings.HasSuffix(id, "-") && r.Effect.Type == "deleted": // it is the old hook, with another name
			if r.Decision == "admitted" {
				continue
			}
		case isRepeated:
			c.Errorf("%s is both %s and %s", id, first.Effect.Type, r.Effect.Type)
		}
		c.results[id] = r
		if r.Effect.Type == "unknown" || r.Cause != "" {
			c.unchecked[id] = true
		}
	}
	for _, u := range output.Summary.Unchecked {
		if u.Cause == "race" {
			c.unchecked[id(u.Kind, u.Namespace, u.Name)] = true
			c.racing[c.results[id(u.Kind, u.Namespace, u.Name)].application()] = true
		}
		if u.What == "contents" {
			c.Errorf("an Application is not built: %s", u.Message)
		}
	}
	text, _ = repository.Check("--output=yaml")
	for _, o := range must(storedtest.Parse(text)) {
		removeState(o)
		c.stored[idOf(o)] = o
	}
}
