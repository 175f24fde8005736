package findings

import (
	"path/filepath"

	v1 "k8s.io/api/admissionregistration/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/check/provenance"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/redact"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/report"
	"github.com/celgate/celgate/go/internal/trace"
)

// Result returns a verdict's entry in a report.
func Result(v *assessment.Verdict, leads provenance.Leads, s *settings.Settings) redact.Safe[report.Result] {
	details := DetailsOf(v, leads, s.All)
	r := ownResult(v, details, s)
	r.Edit = details.placeToEdit()
	r.Details = details
	if v.BuiltFrom != "" && v.BuiltFrom != filepath.Dir(v.File) {
		r.Title += " in " + v.BuiltFrom
	}
	if showsPod(v) {
		addPod(&r, v, ownResult(v.Pod, details.Pod, s), s)
	}
	if r.Level != report.OK {
		r.Text = append(r.Text, originText(v, details)...)
	}
	if v.Effect != nil {
		addEffect(&r, v, s)
	}
	if r.Level != report.OK && !s.Verbose {
		r.Group = groupOf(v, s.All)
	}
	return redact.Hide(r, v.AllSecrets())
}

// failsByPod reports whether a tool waits for a Pod that is denied.
func failsByPod(v *assessment.Verdict) bool {
	return v.AwaitsPod && v.Pod != nil && v.Pod.Decision == cluster.Denied && !v.Pod.Excepted
}

// showsPod reports whether there is anything to say about a workload's Pod.
func showsPod(v *assessment.Verdict) bool {
	if v.Pod == nil || v.Decision != cluster.Admitted && v.Pod.Excepted {
		return false
	}
	return v.Pod.Decision != cluster.Admitted || len(v.Pod.Causing(v1.Warn)) > 0 || v.Pod.IsAudited()
}

func addPod(r *report.Result, v *assessment.Verdict, pod report.Result, s *settings.Settings) {
	if len(pod.Text) > 0 {
		pod.Text[0].Said = v.Pod.Kind + ": " + pod.Text[0].Said
	}
	r.Text = append(r.Text, pod.Text...)
	if !s.Pods && !failsByPod(v) {
		pod.Level = min(pod.Level, report.Warning)
	}
	if pod.Level >= r.Level {
		verb := " is "
		if v.Pod.Decision == cluster.Undecided {
			verb = " "
		}
		r.Level = pod.Level
		r.Rule = pod.Rule
		r.RuleDescription = pod.RuleDescription
		if v.Decision == cluster.Admitted {
			r.Outcome = string(cluster.Admitted)
		}
		r.Outcome += ", but its " + v.Pod.Kind + verb + pod.Outcome
	}
}

func ownResult(v *assessment.Verdict, d *Details, s *settings.Settings) report.Result {
	r := report.Result{Place: v.Place, Title: v.Object(), Outcome: string(v.Decision), Text: reasonText(v, d, s)}
	var reasons []trace.Violation
	switch {
	case v.Entry.Failure != nil && v.Cause != cause.Unreadable:
		r.Level = report.Error
		r.Outcome = "cannot be built"
		r.RuleDescription = "The kustomization or chart gives no objects"
	case v.Entry.Failure != nil:
		r.Level = report.Error
		r.Outcome = "cannot be read"
		r.RuleDescription = "The document is not a valid Kubernetes manifest"
	case v.Decision == cluster.Undecided:
		r.Level = report.Error
		r.Outcome = "cannot be decided"
		r.RuleDescription = "The verdict depends on something that is not known"
	case v.Decision == cluster.Denied:
		r.Level = report.Error
		r.RuleDescription = "The API server or kubectl rejects the object"
		if denial, ok := v.Denial(); ok {
			reasons = append(reasons, denial)
		}
	case v.IsWarned():
		r.Level = report.Warning
		r.Outcome = "admitted with warnings"
		if v.HasEffect(deployment.Deleted, deployment.Recreated, deployment.Orphaned) {
			r.Outcome = string(v.Effect.Type) + " with warnings"
		}
		r.RuleDescription = "The API server warns about the object"
		reasons = v.Causing(v1.Warn)
	case v.IsAudited():
		r.Level = report.Notice
		r.Outcome = "admitted and audited"
		reasons = v.Causing(v1.Audit)
	case v.Unchanged:
		r.Outcome = "unchanged"
	}
	if v.Excepted && v.Decision != cluster.Skipped {
		r.Level = report.Notice
		r.Outcome = r.Outcome + " (excepted)"
	}
	if v.StillWarned {
		r.Level = report.Warning
	}
	if v.Existing && r.Level != report.OK {
		r.Level = report.Notice
		r.Rule = r.Outcome // as for a new finding, so that SARIF's readers can match the two
		r.Outcome += " (existing)"
	}
	if len(reasons) > 0 {
		r.Rule = reasons[0].Policy
		r.RuleDescription = "The object violates the admission policy " + reasons[0].Policy
	}
	return r
}
