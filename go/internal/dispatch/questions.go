package dispatch

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/celgate/celgate/go/internal/authz"
	"github.com/celgate/celgate/go/internal/timezone"
)

// Question is something that only Go can answer (docs/reference/abi.md, "Questions and answers").
type Question struct {
	ID   uint32 `json:"id"`
	Kind string `json:"kind"`

	// Check is what authorize asks. Its namespace and name are also those of a param, and its name that of a time zone.
	authz.Check

	// Params is the number of the param set that param and paramSync ask about.
	Params uint32 `json:"params"`
	// Seconds is the time that timeZone asks about, since the epoch.
	Seconds int64 `json:"seconds"`
	// Version is the index of the plan's version that convert asks for.
	Version uint32 `json:"version"`
}

// Kinds of questions, besides timezone.Kind.
const (
	askAuthorize = "authorize"
	askNamespace = "namespace"
	askConvert   = "convert"
	// AskParam asks for a param that its informer does not know.
	AskParam = "param"
	// AskParamSync asks to wait until a param set has synced.
	AskParamSync = "paramSync"
)

// answers are the kinds of questions that the core asks only if it is told that they are answered (docs/reference/abi.md,
// "Plan").
var answers = []string{timezone.Kind, askConvert}

func parseQuestions(data []byte) ([]Question, error) {
	var questions []Question
	if err := json.Unmarshal(data, &questions); err != nil {
		return nil, fmt.Errorf("celgate: internal error: malformed questions: %w", err)
	}
	if len(questions) == 0 {
		return nil, errors.New("celgate: internal error: input is needed, but nothing is asked")
	}
	return questions, nil
}
