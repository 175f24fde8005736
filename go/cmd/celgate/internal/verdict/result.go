package verdict

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	v1 "k8s.io/api/admissionregistration/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/report"
	"github.com/celgate/celgate/go/internal/trace"
)

// Result returns the verdict's entry in a report. podsCount is true if a denied Pod is an error.
func (v *Verdict) Result(podsCount bool) report.Result {
	r := v.ownResult()
	if v.BuiltFrom != "" && v.BuiltFrom != filepath.Dir(v.File) {
		r.Title += " in " + v.BuiltFrom
	}
	if v.Pod == nil || v.Pod.Decision == Admitted && len(v.Pod.Causing(v1.Warn))+len(v.Pod.Causing(v1.Audit)) == 0 {
		return r
	}
	if v.Decision != Admitted && v.Pod.Excepted {
		return r
	}
	pod := v.Pod.ownResult()
	r.Text = strings.TrimPrefix(r.Text+"\n"+v.Pod.Kind+": "+pod.Text, "\n")
	if !podsCount {
		pod.Level = min(pod.Level, report.Warning)
	}
	if pod.Level >= r.Level {
		verb := " is "
		if v.Pod.Decision == Undecided {
			verb = " "
		}
		r.Level, r.Rule, r.RuleDescription = pod.Level, pod.Rule, pod.RuleDescription
		if v.Decision == Admitted {
			r.Outcome = string(Admitted)
		}
		r.Outcome += ", but its " + v.Pod.Kind + verb + pod.Outcome
	}
	return r
}

func (v *Verdict) ownResult() report.Result {
	r := report.Result{Place: v.Place, Title: v.Object(), Outcome: string(v.Decision), Text: strings.Join(v.lines(), "\n"), Details: v}
	var reasons []trace.Violation
	switch {
	case v.BuildError != nil:
		r.Level, r.Outcome, r.RuleDescription = report.Error, "cannot be built", "The kustomization or chart gives no objects"
	case v.Kind == "":
		r.Level, r.Outcome, r.RuleDescription = report.Error, "cannot be read", "The document is not a valid Kubernetes manifest"
	case v.Decision == Undecided:
		r.Level, r.Outcome, r.RuleDescription = report.Error, "cannot be decided", "The verdict depends on something that is not known"
	case v.Decision == Denied:
		r.Level, r.RuleDescription = report.Error, "The API server or kubectl rejects the object"
		if denial, ok := v.Denial(); ok {
			reasons = append(reasons, denial)
		}
	case v.IsWarned():
		r.Level, r.Outcome, r.RuleDescription = report.Warning, "admitted with warnings", "The API server warns about the object"
		reasons = v.Causing(v1.Warn)
	case v.IsAudited():
		r.Level, r.Outcome, reasons = report.Notice, "admitted and audited", v.Causing(v1.Audit)
	case v.Unchanged:
		r.Outcome = "unchanged"
	}
	if v.Excepted {
		r.Level, r.Outcome = report.Notice, r.Outcome+" (excepted)"
	}
	if len(reasons) > 0 {
		r.Rule, r.RuleDescription = reasons[0].Policy, "The object violates the admission policy "+reasons[0].Policy
	}
	return r
}

// IsWarned reports whether the server has warnings, even if it does not send them.
func (v *Verdict) IsWarned() bool { return len(v.Warnings)+v.TruncatedWarnings > 0 }

// IsAudited reports whether a binding with the action Audit has a failure.
func (v *Verdict) IsAudited() bool { return len(v.Causing(v1.Audit)) > 0 }

// lines returns the reasons of the verdict.
func (v *Verdict) lines() (lines []string) {
	lines = append(lines, v.Message)
	for _, reason := range v.Exceptions {
		lines = append(lines, "Exception: "+reason)
	}
	lines = slices.DeleteFunc(append(lines, v.Hint), func(line string) bool { return line == "" })
	if v.listsViolations {
		return append(lines, v.allLines()...)
	}
	if v.Decision != Undecided {
		for _, violation := range v.Causing(v1.Audit) {
			if !slices.Contains(v.Warnings, violation.WarningText()) {
				lines = append(lines, fmt.Sprintf("Audit: %s: %s", violation.Policy, violation.Message))
			}
		}
	}
	for _, warning := range v.Warnings {
		lines = append(lines, "Warning: "+warning)
	}
	if v.TruncatedWarnings > 0 {
		lines = append(lines,
			fmt.Sprintf("The server truncates or drops %s. --all lists those of policies in full", display.Count(v.TruncatedWarnings, "warning", "warnings")))
	}
	return lines
}

// allLines returns a line for each violation, and for the warnings that are not those of policies.
func (v *Verdict) allLines() (lines []string) {
	for _, violation := range v.Violations {
		var actions []string
		for _, action := range violation.Actions {
			actions = append(actions, string(action))
		}
		where := violation.Policy
		if violation.Binding != "" && violation.Binding != violation.Policy {
			where += ", binding " + violation.Binding
		}
		if violation.Param != "" {
			where += ", param " + violation.Param
		}
		lines = append(lines, fmt.Sprintf("%s: %s: %s", strings.Join(actions, ", "), where, violation.Message))
	}
	for _, warning := range v.ServerWarnings() {
		lines = append(lines, "Warning: "+warning)
	}
	if v.Decision == Denied && !v.Evaluated.Validated {
		lines = append(lines, "The request is rejected before validating policies are evaluated.")
	}
	return lines
}

// ServerWarnings returns the warnings that no policy has caused.
func (v *Verdict) ServerWarnings() []string {
	ofPolicies := v.Causing(v1.Warn)
	return slices.DeleteFunc(slices.Clone(v.Warnings), func(warning string) bool {
		// The server may have truncated the warning.
		return slices.ContainsFunc(ofPolicies, func(violation trace.Violation) bool { return strings.HasPrefix(violation.WarningText(), warning) })
	})
}
