package findings

import (
	"slices"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/mistakes"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/redact"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/report"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/lists"
)

// Mistake is a warning about a change that the server accepts.
type Mistake struct {
	manifests.Place `redact:"public"`
	Cause           cause.Cause `json:"cause"`
	// Subject names the object, or what deploys the chart.
	Subject    string   `json:"subject" redact:"public"`
	Message    string   `json:"message"`
	Exceptions []string `json:"exceptions,omitempty" redact:"public"`
}

// AddMistake adds a mistake at a line, unless another cluster has the same.
func (s *Summary) AddMistake(m mistakes.Mistake, source *diagnosis.Source) {
	added := Mistake{Place: source.Place, Cause: m.Cause, Message: m.Message}
	var subject settings.Subject
	if m.Object != nil {
		added.Subject = m.Object.Object()
		subject = m.Object.Subject()
	} else {
		unit := m.User.Builds[0].Unit
		added.Subject = m.User.Title
		subject = settings.Subject{
			File: source.File, BuiltFrom: m.Deployment.Name, Namespace: unit.Namespace, Name: unit.Name,
			Kinds: []schema.GroupVersionKind{schema.FromAPIVersionAndKind(unit.APIVersion, unit.Kind)},
		}
	}
	exceptions := s.settings.Exceptions.About(subject).OfCause(m.Cause)
	subject.File = source.File
	added.Exceptions = append(exceptions, s.settings.Exceptions.About(subject).OfCause(m.Cause)...).Reasons()
	isSame := func(other Mistake) bool {
		return other.Place == added.Place && other.Message == added.Message && len(other.Exceptions) <= len(added.Exceptions)
	}
	if !slices.ContainsFunc(s.Comparison.Mistakes, isSame) {
		s.Comparison.Mistakes = append(s.Comparison.Mistakes, added)
	}
}

// warnings counts the mistakes without an exception.
func (c *Comparison) warnings() int {
	return len(lists.Filter(c.Mistakes, func(m Mistake) bool { return len(m.Exceptions) == 0 }))
}

// Result returns its entry in a report. JSON has it in the summary.
func (m Mistake) Result() redact.Safe[report.Result] {
	described := lists.Find(cause.Mistakes, func(d cause.Description) bool { return d.Cause == m.Cause })
	r := report.Result{
		Place: m.Place, Level: report.Warning, Title: m.Subject, Outcome: "probable mistake", Baseline: report.NewFinding,
		Rule: string(m.Cause), RuleDescription: described.Text, Text: report.Say("Warning: " + m.Message + " (" + string(m.Cause) + ")"),
	}
	for _, reason := range m.Exceptions {
		r.Level = report.Notice
		r.Outcome = "probable mistake (excepted)"
		r.Text = append(r.Text, report.Cite("Exception: "+reason)...)
	}
	return redact.Hide(r, nil)
}
