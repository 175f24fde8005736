package clustergen

import (
	"context"
	"io"
	"testing"

	"github.com/celgate/celgate/go/internal/plainmode"
)

// Without shortcuts, too, all plugins answer as upstream's in generated clusters.
func TestClustersInPlainMode(t *testing.T) {
	t.Setenv(plainmode.Variable, plainmode.Plain)
	for _, kind := range []struct {
		name     string
		run      func(context.Context, Options) (*Report, error)
		clusters int
	}{{"validating", Run, 25}, {"mutating", RunMutating, 5}, {"webhooks", RunWebhooks, 15}} {
		t.Run(kind.name, func(t *testing.T) {
			report, err := kind.run(t.Context(),
				Options{Clusters: clusters(kind.clusters), Requests: 50, Seed: 2, Workers: 2, Corpus: testCorpus(t), Shrunk: 3, Progress: io.Discard})
			if err != nil {
				t.Fatal(err)
			}
			report.Print(t.Output())
			if len(report.differences) > 0 {
				t.Error("there are differences")
			}
		})
	}
}
