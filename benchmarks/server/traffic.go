package main

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/celgate/celgate/go/benchmarks/realistic"
)

// sender sends the next request of one client.
type sender func(ctx context.Context) error

// newSender returns one of a number of clients. No two of them write the same object.
func (s *workloadServer) newSender(ctx context.Context, scenario *realistic.Scenario, client, clients int) (sender, error) {
	var requests []realistic.Request
	for i := client; i < len(scenario.Validating.Requests); i += clients {
		requests = append(requests, scenario.Validating.Requests[i])
	}
	if len(requests) == 0 {
		return nil, fmt.Errorf("--clients must be at most %d", len(scenario.Validating.Requests))
	}
	if scenario.Traffic == realistic.LeaseUpdates {
		return s.leaseRenewer(ctx, requests)
	}
	return s.creator(requests), nil
}

// creator creates the objects in rotation as dry runs, each time under a new name.
func (s *workloadServer) creator(requests []realistic.Request) sender {
	sent := 0
	return func(ctx context.Context) error {
		sent++
		request, err := s.dryRun(requests[sent%len(requests)].Renamed(fmt.Sprintf("-%x", sent)))
		if err != nil {
			return err
		}
		return request.Do(ctx).Error()
	}
}

// leaseRenewer updates the stored Leases in rotation, as kubelets and leader election do.
func (s *workloadServer) leaseRenewer(ctx context.Context, requests []realistic.Request) (sender, error) {
	var leases []*coordinationv1.Lease
	for _, request := range requests {
		lease, err := s.client.CoordinationV1().Leases(request.Object.GetNamespace()).Get(ctx, request.Object.GetName(), metav1.GetOptions{})
		if err != nil {
			return nil, err
		}
		leases = append(leases, lease)
	}
	next := 0
	return func(ctx context.Context) (err error) {
		next = (next + 1) % len(leases)
		lease := leases[next]
		lease.Spec.RenewTime = new(metav1.NowMicro())
		leases[next], err = s.client.CoordinationV1().Leases(lease.Namespace).Update(ctx, lease, metav1.UpdateOptions{})
		return err
	}, nil
}

// sendDuring lets all clients send one request after the other until wait returns, and returns the latencies. The first error
// ends all of them.
func sendDuring(ctx context.Context, senders []sender, wait func(context.Context) error) ([]time.Duration, error) {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	// Requests in flight are completed, so that the clients know the state of their objects.
	running, stop := context.WithCancel(ctx)
	latencies := make([][]time.Duration, len(senders))
	var group sync.WaitGroup
	for n, send := range senders {
		group.Go(func() {
			for running.Err() == nil {
				began := time.Now()
				if err := send(ctx); err != nil {
					fail(err)
					return
				}
				latencies[n] = append(latencies[n], time.Since(began))
			}
		})
	}
	if err := wait(ctx); err != nil {
		fail(err)
	}
	stop()
	group.Wait()
	return slices.Concat(latencies...), context.Cause(ctx)
}
