package main

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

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
	switch scenario.Traffic {
	case realistic.LeaseUpdates:
		return s.leaseRenewer(ctx, requests)
	case realistic.WriteMix:
		return newMixSender(ctx, s.client, requests, clients)
	default:
		return s.creator(requests), nil
	}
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
	return renewer(s.client, leases), nil
}

func renewer(client kubernetes.Interface, leases []*coordinationv1.Lease) sender {
	return inRotation(leases, func(ctx context.Context, lease *coordinationv1.Lease) (*coordinationv1.Lease, error) {
		lease.Spec.RenewTime = new(metav1.NowMicro())
		return client.CoordinationV1().Leases(lease.Namespace).Update(ctx, lease, metav1.UpdateOptions{})
	})
}

// inRotation writes one of the objects after the other, and keeps what the server returns.
func inRotation[T any](objects []T, write func(context.Context, T) (T, error)) sender {
	next := 0
	return func(ctx context.Context) (err error) {
		next = (next + 1) % len(objects)
		objects[next], err = write(ctx, objects[next])
		return err
	}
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
