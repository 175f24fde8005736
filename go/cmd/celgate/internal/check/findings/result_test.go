package findings

import (
	"cmp"
	"testing"

	v1 "k8s.io/api/admissionregistration/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/check/provenance"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/output/report"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
	"github.com/celgate/celgate/go/internal/trace"
)

// verdictOn completes a response for the object web in web.yaml, for which the word "shop" is a secret.
func verdictOn(response cluster.Response) *assessment.Verdict {
	object := &unstructured.Unstructured{Object: map[string]any{"metadata": map[string]any{"name": "web"}}}
	response.Entry.Document = &manifests.Document{Place: manifests.Place{File: "web.yaml", Line: 1}, Object: object}
	response.Kind = cmp.Or(response.Kind, "Deployment")
	response.Name = cmp.Or(response.Name, "web")
	response.Secrets = secrets.Of([]string{"shop"})
	if response.Pod != nil {
		response.Pod.Kind = "Pod"
		response.Pod = verdictOn(*response.Pod).Response
	}
	return assessment.OfResponse(&response)
}

func TestResults(t *testing.T) {
	denied := cluster.Response{Decision: cluster.Denied, Message: "no"}
	admitted := cluster.Response{Decision: cluster.Admitted}
	withPod := cluster.Response{Decision: cluster.Admitted, Pod: new(denied)}
	excepted := denied
	excepted.Waiver = cluster.Waiver{Excepted: true, Exceptions: []string{"old"}}
	undecodable := denied
	undecodable.Findings = []diagnosis.Finding{
		{Rule: diagnosis.WrongType, Message: "shop is wrong", ID: "sure"}, {Message: "behind", ID: "doubtful", IsDoubtful: true},
	}
	effect := func(effect deployment.EffectType, reason string) *assessment.Effect {
		return &assessment.Effect{Type: effect, Reason: reason}
	}
	const wrong = "(not shown) is wrong\n  --> shop/web.yaml:7\n   |  size: big\n   |        ^^^"
	for name, c := range map[string]struct {
		response   cluster.Response
		assessment assessment.Assessment
		settings   settings.Settings
		level      report.Level
		want       string
	}{
		"admitted":         {response: admitted, want: "admitted: "},
		"denied":           {response: denied, level: report.Error, want: "denied: no"},
		"undecided":        {response: cluster.Response{Decision: cluster.Undecided}, level: report.Error, want: "cannot be decided: "},
		"excepted":         {response: excepted, level: report.Notice, want: "denied (excepted): no\nException: old"},
		"a Pod only warns": {response: withPod, level: report.Warning, want: "admitted, but its Pod is denied: Pod: no"},
		"a Pod counts with --pods": {
			response: withPod, settings: settings.Settings{Pods: true},
			level: report.Error, want: "admitted, but its Pod is denied: Pod: no",
		},
		"findings replace the message, and their files keep their names": {response: undecodable, level: report.Error, want: "denied: " + wrong},
		"--verbose has the message, too": {
			response: undecodable, settings: settings.Settings{Verbose: true},
			level: report.Error, want: "denied: " + wrong + "\nServer: no",
		},
		"a doubtful finding is shown once it is confirmed": {
			response: undecodable, assessment: assessment.Assessment{Added: []string{"doubtful"}},
			level: report.Error, want: "denied: " + wrong + "\nbehind",
		},
		"an existing finding on a changed object is a notice": {
			response: denied, assessment: assessment.Assessment{Existing: true, Effect: effect(deployment.Updated, "")},
			level: report.Notice, want: "denied (existing): no",
		},
		"an existing finding on an unchanged object is not printed": {
			response: denied, assessment: assessment.Assessment{Existing: true, Effect: effect(deployment.NoEffect, "")},
			want: "denied (existing): no",
		},
		"a risk is a warning": {
			response: admitted, assessment: assessment.Assessment{Risks: []string{"lost"}, Effect: effect(deployment.Deleted, "shop prunes")},
			level: report.Warning, want: "deleted with warnings: Warning: lost\nDeleted: (not shown) prunes",
		},
	} {
		v := verdictOn(c.response)
		v.Assessment = c.assessment
		source := &diagnosis.Source{Place: manifests.Place{File: "shop/web.yaml", Line: 7}, Excerpt: "size: big", Marked: "big"}
		r := Result(v, provenance.Leads{Sources: map[string]*diagnosis.Source{"sure": source}}, &c.settings).Value()
		if got := r.Outcome + ": " + r.Text.String(); got != c.want || r.Level != c.level {
			t.Errorf("%s: got level %d and %q, want %d and %q", name, r.Level, got, c.level, c.want)
		}
	}
}

func TestGroups(t *testing.T) {
	byPolicy := func(name, policy, message string) cluster.Response {
		failure := trace.Failure{Message: message, Actions: []v1.ValidationAction{v1.Deny}}
		r := cluster.Response{Name: name, Decision: cluster.Denied}
		r.Evaluated.DeniedByPolicy = true
		r.Evaluated.Trace.Evaluations = []*trace.Evaluation{{Policy: policy, Failures: []trace.Failure{failure}}}
		return r
	}
	undecided := func(why cause.Cause, message string) cluster.Response {
		return cluster.Response{Decision: cluster.Undecided, Cause: why, Message: message}
	}
	for name, c := range map[string]struct {
		a, b cluster.Response
		want bool
	}{
		"names and numbers do not matter": {byPolicy("a", "p", "a has 6"), byPolicy("b", "p", "b has 7"), true},
		"the policy does":                 {byPolicy("a", "p", "no"), byPolicy("a", "q", "no"), false},
		"so do the causes in one message": {byPolicy("a", "p", "no limits"), byPolicy("a", "p", "no probes"), false},
		"all kinds without a CRD":         {undecided(cause.NoCRD, "Lamp"), undecided(cause.NoCRD, "Desk"), true},
		"other unknown objects":           {undecided(cause.UnknownObject, "Lamp"), undecided(cause.UnknownObject, "Desk"), false},
	} {
		if got := groupOf(verdictOn(c.a), false) == groupOf(verdictOn(c.b), false); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
