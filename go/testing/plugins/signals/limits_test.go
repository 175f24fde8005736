package signals

import (
	"strings"
	"testing"
	"time"
)

// Both limits admit the request under Ignore. Only that which upstream does not have is a signal.
func TestHitsOfOwnLimitsAreCountedAndLogged(t *testing.T) {
	const metric = "celgate_limit_hits_total"
	for kind, start := range plugins {
		t.Run(kind, func(t *testing.T) {
			send := start(t,
				"lists.range(999999).all(i, i > -size(object.data.text))",
				"object.data.text.replace('b', object.data.text) != ''")
			before := counter(t, metric, nil)
			if outcome := send("b"); outcome.Status != "" || counter(t, metric, nil) != before {
				t.Errorf("upstream's cost limit counts, or denies: %s", outcome.Status)
			}
			time.Sleep(time.Second) // at most one line a second is logged
			log := logged(func() { send(strings.Repeat("b", 40_000)) })
			if hits := counter(t, metric, nil) - before; hits != 1 {
				t.Errorf("%v hits, want 1", hits)
			}
			if !strings.Contains(log, `kind="`+kind+`"`) || !strings.Contains(log, `name="p1"`) || strings.Contains(log, "bbb") {
				t.Errorf("the log must name the policy, and no part of the object: %.1000s", log)
			}
		})
	}
}
