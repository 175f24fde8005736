package clustergen

import (
	"context"
	"fmt"
	"os"
	"sync"

	"github.com/celgate/celgate/go/testing/harness"
)

// RunWebhooks compares both webhook plugins in generated clusters. They see the same state and call the same server.
func RunWebhooks(ctx context.Context, options Options) (*Report, error) {
	report := newReport(notMatched, allowed, denied, failed)
	servers := &servers{byWorker: map[int]*harness.WebhookServer{}}
	defer servers.close()
	return report, follow(options, report, func(done func()) error {
		return eachCluster(ctx, options, options.Workers, func(ctx context.Context, worker, cluster int) error {
			defer done()
			server, err := servers.of(worker)
			if err != nil {
				return err
			}
			return compareWebhooks(ctx, options, cluster, workerPrefix(worker), server, report)
		})
	})
}

// servers has a webhook server for each worker.
type servers struct {
	lock     sync.Mutex
	byWorker map[int]*harness.WebhookServer
}

func (s *servers) of(worker int) (*harness.WebhookServer, error) {
	s.lock.Lock()
	defer s.lock.Unlock()
	if s.byWorker[worker] == nil {
		server, err := harness.StartWebhookServer()
		if err != nil {
			return nil, err
		}
		s.byWorker[worker] = server
	}
	return s.byWorker[worker], nil
}

func (s *servers) close() {
	for _, server := range s.byWorker {
		server.Close()
	}
}

// webhookRun is the comparison in one cluster.
type webhookRun struct {
	pair   *harness.WebhookPair
	prefix string
	report *Report
}

func compareWebhooks(ctx context.Context, options Options, cluster int, prefix string, server *harness.WebhookServer, report *Report) error {
	g := NewWebhookGenerator(options.Seed, uint64(cluster), prefix, server)
	state, err := harness.NewState(g.Cluster())
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	pair, manifests, err := makePair(ctx, g, state, server)
	if err != nil {
		return err
	}
	run := webhookRun{pair: pair, prefix: prefix, report: report}
	// The requests between two changes go to one plugin first and then to the other, so that their metrics can be
	// separated.
	var requests []*harness.Request
	first := 0
	for i := range options.Requests {
		if i > 0 && g.oneIn(5) {
			if done, err := run.send(ctx, cluster, first, requests); done || err != nil {
				return err
			}
			first, requests = i, nil
			for range 1 + g.random.IntN(2) {
				if manifests != nil && g.oneIn(4) {
					err = manifests.Set(g.manifests(true), g.oneIn(4))
				} else {
					err = state.Apply(g.Change())
				}
				if err != nil {
					return err
				}
			}
		}
		requests = append(requests, g.withOutage(g.Request()))
	}
	_, err = run.send(ctx, cluster, first, requests)
	return err
}

// makePair returns both plugins. In some clusters they have manifests, otherwise the manifests are nil.
func makePair(ctx context.Context, g *WebhookGenerator, state *harness.State,
	server *harness.WebhookServer) (*harness.WebhookPair, *harness.WebhookManifests, error) {
	if !g.oneIn(3) {
		pair, err := harness.NewWebhookPair(state, server)
		return pair, nil, err
	}
	dir, err := os.MkdirTemp("", "celgate-manifests-")
	if err != nil {
		return nil, nil, err
	}
	// An error would only leave an empty directory behind.
	context.AfterFunc(ctx, func() { _ = os.RemoveAll(dir) })
	// Plugins do not start with rejected manifests.
	manifests := harness.NewWebhookManifests(g.manifests(false))
	pair, err := harness.NewManifestWebhookPair(ctx, state, server, manifests, dir)
	return pair, manifests, err
}

// send sends requests to both plugins. done means that there was a difference.
func (r *webhookRun) send(ctx context.Context, cluster, first int, requests []*harness.Request) (done bool, err error) {
	theirs, ours, metrics, err := harness.InTurn(r.prefix, requests,
		func(request *harness.Request) harness.WebhookOutcome { return r.pair.Do(ctx, r.pair.Upstream, request) },
		func(request *harness.Request) harness.WebhookOutcome { return r.pair.Do(ctx, r.pair.Celgate, request) })
	if err != nil {
		return false, err
	}
	for i := range requests {
		r.report.addWebhooks(&theirs[i])
		if theirs[i].Status == harness.TimedOut {
			metrics = nil
		}
		if extra := harness.ExtraCalls(&theirs[i].Outcome, &ours[i].Outcome); extra != "" {
			r.report.found(&Found{Cluster: cluster, Difference: harness.Difference{Step: first + i, What: "calls", Text: extra}})
			return true, nil
		}
		same, err := r.same(ctx, requests[i], &theirs[i], &ours[i])
		if err != nil {
			return false, err
		}
		if !same {
			text := fmt.Sprintf("upstream: %s\ncelgate: %s", theirs[i].Text(), ours[i].Text())
			r.report.found(&Found{Cluster: cluster, Difference: harness.Difference{Step: first + i, What: "outcome", Text: text}})
			return true, nil
		}
	}
	if metrics != nil {
		metrics.Step = first
		r.report.found(&Found{Cluster: cluster, Difference: *metrics})
		return true, nil
	}
	return false, nil
}

// same reports whether outcomes are the same. If several webhooks deny a request, any of them may be first.
func (r *webhookRun) same(ctx context.Context, request *harness.Request, theirs, ours *harness.WebhookOutcome) (bool, error) {
	if theirs.Equal(ours) {
		return true, nil
	}
	if !theirs.OnlyStatus(ours) {
		return false, nil
	}
	return r.pair.Refuses(ctx, request, ours.Status)
}
