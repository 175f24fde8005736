package findings

import (
	"fmt"
	"maps"
	"slices"

	v1 "k8s.io/api/admissionregistration/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/check/provenance"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/kube/objectdiff"
)

// Details is a verdict in JSON output. docs/reference/output.md explains the fields.
type Details struct {
	Identity `redact:"public"`
	Mentions []provenance.Mention `json:"mentions,omitempty" redact:"public"`
	Inputs   []string             `json:"inputs,omitempty" redact:"public"`
	Unset    []string             `json:"unsetVariables,omitempty" redact:"public"`

	Decision          cluster.Decision    `json:"decision"`
	Message           string              `json:"message,omitempty"`
	Reason            string              `json:"reason,omitempty" redact:"public"`
	Findings          []diagnosis.Finding `json:"findings,omitempty"`
	Hint              string              `json:"hint,omitempty"`
	Unchanged         bool                `json:"unchanged,omitempty"`
	Warnings          []string            `json:"warnings,omitempty"`
	TruncatedWarnings int                 `json:"truncatedWarnings,omitempty"`
	Annotations       map[string]string   `json:"auditAnnotations,omitempty"`
	Changes           []objectdiff.Change `json:"changes,omitempty"`
	Webhooks          []string            `json:"webhooks,omitempty" redact:"public"`
	Violations        []Violation         `json:"violations,omitempty"`
	Pod               *Details            `json:"pod,omitempty"`
	Exceptions        []string            `json:"exceptions,omitempty" redact:"public"`
	Excepted          bool                `json:"excepted,omitempty"`
	Variables         []string            `json:"variables,omitempty" redact:"public"`
	Cause             cause.Cause         `json:"cause,omitempty"`
	Effect            *assessment.Effect  `json:"effect,omitempty"`
	Existing          bool                `json:"existing,omitempty"`
}

// Identity names a request. A name that a chart has made from a Secret is hidden already: see
// cluster.Response.HideInNames.
type Identity struct {
	manifests.Place
	BuiltFrom  string             `json:"builtFrom,omitempty"`
	APIVersion string             `json:"apiVersion,omitempty"`
	Kind       string             `json:"kind,omitempty"`
	Namespace  string             `json:"namespace,omitempty"`
	Name       string             `json:"name,omitempty"`
	Operation  settings.Operation `json:"operation,omitempty"`
	Release    string             `json:"release,omitempty"`
	Phase      string             `json:"phase,omitempty"`
	Template   string             `json:"template,omitempty"`
	deployment.Route
}

// Violation is a failure of a policy that its failurePolicy does not ignore.
type Violation struct {
	Policy  string `json:"policy" redact:"public"`
	Binding string `json:"binding,omitempty" redact:"public"`
	Param   string `json:"param,omitempty" redact:"public"`
	// Field is the validation or mutation that has failed, such as spec.validations[0].
	Field   string                `json:"field,omitempty" redact:"public"`
	Message string                `json:"message"`
	Actions []v1.ValidationAction `json:"actions"`
}

// DetailsOf returns the details of a verdict. If all is true, they list each violation, and not only the first denial.
func DetailsOf(v *assessment.Verdict, leads provenance.Leads, all bool) *Details {
	d := &Details{
		Identity: Identity{
			Place: v.Place, BuiltFrom: v.BuiltFrom, Release: v.Release, Phase: v.Phase, Template: v.Template, Route: v.Route,
			APIVersion: v.APIVersion, Kind: v.Kind, Namespace: v.Namespace, Name: v.Name, Operation: v.Operation,
		},
		Mentions: leads.Mentions, Inputs: leads.Inputs, Unset: leads.Unset,
		Decision: v.Decision, Message: v.Stable(v.Message), Reason: v.Reason, Findings: v.ShownFindings(),
		Hint: v.Stable(v.Hint), Cause: v.Cause, Variables: v.Variables, Unchanged: v.Unchanged,
		Warnings: slices.Concat(v.Warnings, v.Risks), TruncatedWarnings: v.TruncatedWarnings,
		Annotations: maps.Clone(v.Annotations), Changes: v.Evaluated.Changes, Webhooks: v.Webhooks,
		Exceptions: v.Exceptions, Excepted: v.Excepted, Effect: v.Effect, Existing: v.Existing,
	}
	for key, value := range d.Annotations {
		d.Annotations[key] = v.WithoutRandomName(value)
	}
	for i, warning := range d.Warnings {
		d.Warnings[i] = v.Stable(warning)
	}
	for i, f := range d.Findings {
		d.Findings[i].Message = v.Stable(f.Message)
		d.Findings[i].Source = leads.Sources[f.ID]
	}
	if all && v.Decision != cluster.Undecided {
		d.Violations = violationsOf(v)
	}
	if v.Pod != nil {
		d.Pod = DetailsOf(v.Pod, provenance.Leads{Sources: leads.Sources}, all)
	}
	return d
}

func violationsOf(v *assessment.Verdict) (all []Violation) {
	for found := range v.Evaluated.Trace.Violations() {
		violation := Violation{
			Policy: found.Policy, Binding: found.Binding, Param: found.ParamName(),
			Message: v.Stable(found.Message), Actions: found.Actions,
		}
		if found.Index >= 0 && found.Mutating {
			violation.Field = fmt.Sprintf("spec.mutations[%d]", found.Index)
		} else if found.Index >= 0 {
			violation.Field = fmt.Sprintf("spec.validations[%d]", found.Index)
		}
		all = append(all, violation)
	}
	return all
}
