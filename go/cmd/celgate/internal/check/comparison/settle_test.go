package comparison

import (
	"strings"
	"testing"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/assessment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/diagnosis"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
)

// option changes a verdict for a case.
type option func(*verdict)

func verdictWith(t *testing.T, fields string, options ...option) *verdict {
	v := admittedWith(t, "v1 ConfigMap", fields)
	v.Operation = settings.Update
	v.Fingerprint = fields
	for _, o := range options {
		o(v)
	}
	return v
}

func denied(ids ...string) option {
	return func(v *verdict) {
		v.Decision = cluster.Denied
		for _, id := range ids {
			v.Findings = append(v.Findings, diagnosis.Finding{ID: id, IsDoubtful: strings.HasSuffix(id, "?")})
		}
	}
}

func warned(warning string) option { return func(v *verdict) { v.Warn(warning) } }

func undecided(message string) option {
	return func(v *verdict) {
		v.Message = message
		v.Doubt(cause.UnknownObject)
	}
}

func living(lifecycle deployment.Lifecycle) option {
	return func(v *verdict) { v.Lifecycle = lifecycle }
}

func created(v *verdict) { v.Operation = settings.Create }

func newSettlement() *settlement {
	c := &Comparison{base: &settings.Base{}, WasExcluded: func(string) bool { return false }}
	return &settlement{Comparison: c, pair: &pair{old: version{Deployment: &deployment.Deployment{}}}}
}

func TestExistingFindings(t *testing.T) {
	with := func(options ...option) *verdict { return verdictWith(t, "a: 1", options...) }
	withPorts := func(ports, warning string) *verdict { return verdictWith(t, "ports: ["+ports+"]", warned(warning)) }
	excepted := func(v *verdict) { v.Applied = settings.Exceptions{{}} }
	for name, c := range map[string]struct {
		old, current *verdict
		want         bool
		added        string
	}{
		"no finding":                         {with(), with(), false, ""},
		"a new object":                       {nil, with(denied("a")), false, ""},
		"the same findings in another order": {with(denied("a", "b")), with(denied("b", "a")), true, ""},
		"one of two is repaired":             {with(denied("a", "b")), with(denied("b")), true, ""},
		"one more":                           {with(denied("a")), with(denied("a", "b")), false, "b"},
		"only a doubtful one is new":         {with(denied("a")), with(denied("a", "b?")), false, "b?"},
		"a new one may cause a doubtful one": {with(denied("a")), with(denied("c", "b?")), false, ""},
		"the change ends an exception":       {with(denied("a"), excepted), with(denied("a")), false, ""},
		"an error moves to another line":     {with(undecided("line 3: no")), with(undecided("line 4: no")), true, ""},
		"a warning's element moves": {
			withPorts("{name: a}", "ports[0]: old"), withPorts("{name: b}, {name: a}", "ports[1]: old"), true, "",
		},
		"a warning is about another element": {
			withPorts("{name: a}", "ports[0]: old"), withPorts("{name: b}", "ports[0]: old"), false, "",
		},
	} {
		newSettlement().markExisting(c.current, c.old)
		if got := strings.Join(c.current.Added, " "); c.current.Existing != c.want || got != c.added {
			t.Errorf("%s: existing is %t, and %q is added", name, c.current.Existing, got)
		}
	}
}

func TestEffects(t *testing.T) {
	one := func(options ...option) *verdict { return verdictWith(t, "a: 1", options...) }
	two := func(options ...option) *verdict { return verdictWith(t, "a: 2", options...) }
	inCRDs := living(deployment.Lifecycle{Role: deployment.InstalledOnce, IsDormant: true})
	hook := func(v *verdict) {
		v.Role = deployment.Hook
		v.Phase = "pre-upgrade"
	}
	for name, c := range map[string]struct {
		versions
		exists bool
		want   string
	}{
		"equal":                      {versions{base: one(), update: one()}, true, "unchanged"},
		"different":                  {versions{base: one(), update: two()}, true, "updated"},
		"denied":                     {versions{base: one(), update: two(denied("a"))}, true, "updated"},
		"new":                        {versions{update: one(created)}, false, "created"},
		"existing outside the base":  {versions{update: one()}, false, "updated: it exists, although this deployment of the base lacks it"},
		"part of each upgrade":       {versions{repeat: one(created), update: one(created)}, false, "unchanged"},
		"created over itself":        {versions{base: one(), update: one(created, hook)}, true, "recreated: it is a pre-upgrade hook"},
		"a hook that deletes itself": {versions{base: one(), update: one(created, hook)}, false, "created: it is a pre-upgrade hook"},
		"repaired":                   {versions{base: one(denied("a")), update: two(created)}, false, "created"},
		"undecided in both":          {versions{base: one(undecided("")), update: one(created, undecided(""))}, false, "unchanged"},
		"undecided only in the base": {versions{base: one(undecided("")), update: two(created)}, false, "unknown: its old version has no verdict"},
		"changed in crds/":           {versions{base: one(), update: two(inCRDs)}, true, "unchanged: Helm does not apply changes in crds/ when it upgrades"},
		"unchanged in crds/":         {versions{base: one(), update: one(inCRDs)}, true, "unchanged"},
		"the tool's record":          {versions{base: one(), update: two(living(deployment.Lifecycle{Role: deployment.Record}))}, true, "unchanged"},
	} {
		s := newSettlement()
		if c.exists {
			s.moved = append(s.moved, c.base)
		}
		effect := s.effectOf(c.versions)
		if got := strings.TrimSuffix(string(effect.Type)+": "+effect.Reason, ": "); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestLosses(t *testing.T) {
	for _, c := range []struct {
		kind     string
		effect   deployment.EffectType
		decision cluster.Decision
		want     bool
	}{
		{"v1 PersistentVolumeClaim", deployment.Deleted, cluster.Admitted, true},
		{"v1 PersistentVolumeClaim", deployment.Deleted, cluster.Undecided, true},
		{"v1 PersistentVolumeClaim", deployment.Deleted, cluster.Denied, false},
		{"v1 PersistentVolumeClaim", deployment.Recreated, cluster.Denied, true},
		{"v1 PersistentVolumeClaim", deployment.Orphaned, cluster.Admitted, false},
		{"v1 Namespace", deployment.Deleted, cluster.Admitted, true},
		{"example.com/v1 Namespace", deployment.Deleted, cluster.Admitted, false},
		{"apiextensions.k8s.io/v1 CustomResourceDefinition", deployment.Deleted, cluster.Admitted, true},
		{"v1 ConfigMap", deployment.Deleted, cluster.Admitted, false},
	} {
		v := admittedWith(t, c.kind, "a: 1")
		v.Decision = c.decision
		v.Assessment = assessment.Assessment{Effect: &assessment.Effect{Type: c.effect}, Existing: true}
		warnAboutLoss(v)
		if v.IsWarned() != c.want || v.Existing == c.want {
			t.Errorf("%+v: the risks are %q, and existing is %t", c, v.Risks, v.Existing)
		}
	}
}

func TestRenamedDeploymentsShareHalfOfTheirObjects(t *testing.T) {
	of := func(tool, objects string) version {
		v := version{Deployment: &deployment.Deployment{Deployer: tool}, parts: map[string]*deployment.Part{}}
		for _, id := range strings.Fields(objects) {
			v.parts[id] = &deployment.Part{Objects: []deployment.Manifest{{JSON: id}}}
		}
		return v
	}
	for _, c := range []struct {
		tool, objects string
		want          bool
	}{
		{"kubectl", "a b c d", true}, {"kubectl", "a b x y z", true}, {"kubectl", "a x", false}, {"helm", "a b c d", false},
	} {
		if got := similarity(of("kubectl", "a b c d"), of(c.tool, c.objects)) > 0; got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}
