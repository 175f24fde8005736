package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/celgate/celgate/go/testing/testserver"
)

// measuredServer is a running server with one engine and a number of policies.
type measuredServer struct {
	contender
	engine  string
	load    load
	client  kubernetes.Interface
	clients int
	rounds  []round
	// ratios has for each round the CPU time per request, divided by that of the server with the fewest policies.
	ratios []float64
}

// startServer starts a server, waits until it enforces all policies, and pauses it.
func startServer(ctx context.Context, o testserver.Options, l load, clients int) (*measuredServer, error) {
	server, err := testserver.Start(ctx, o)
	if err != nil {
		return nil, err
	}
	m := &measuredServer{engine: o.Engine, load: l, clients: clients}
	m.contender = contender{name: fmt.Sprintf("%s, %s", o.Engine, l), server: server, send: m.sendRequests}
	if err := m.prepare(ctx); err != nil {
		m.stop()
		return nil, err
	}
	return m, nil
}

func (m *measuredServer) prepare(ctx context.Context) error {
	config, err := m.server.Config("")
	if err != nil {
		return err
	}
	if m.client, err = kubernetes.NewForConfig(config); err != nil {
		return err
	}
	if err := m.load.apply(ctx, m.client); err != nil {
		return err
	}
	// Work that a server does only once after its start must not be measured.
	_, err = m.takeTurn(ctx, warmUp)
	return err
}

// measureBeside measures one round in turns with the baseline, and adds it to the results of both.
func (m *measuredServer) measureBeside(ctx context.Context, baseline *measuredServer, duration time.Duration) error {
	rounds, err := measureRound(ctx, []contender{baseline.contender, m.contender}, duration)
	if err != nil {
		return err
	}
	baseline.rounds = append(baseline.rounds, rounds[0])
	m.rounds = append(m.rounds, rounds[1])
	m.ratios = append(m.ratios, rounds[1].cpuMs()/rounds[0].cpuMs())
	return nil
}

// createPod sends a dry-run request that creates a Pod with three containers.
func createPod(ctx context.Context, client kubernetes.Interface, name string) (*corev1.Pod, error) {
	yes, no := true, false
	var containers []corev1.Container
	for i := range 3 {
		containers = append(containers, corev1.Container{
			Name: fmt.Sprintf("c%d", i), Image: fmt.Sprintf("registry.example.com/app:%d", i),
			Command: []string{"/bin/server"}, Args: []string{"--listen=:8080"},
			Env:   []corev1.EnvVar{{Name: "A", Value: "1"}, {Name: "B", Value: "2"}, {Name: "C", Value: "3"}},
			Ports: []corev1.ContainerPort{{ContainerPort: int32(8080 + i)}},
			SecurityContext: &corev1.SecurityContext{
				AllowPrivilegeEscalation: &no, RunAsNonRoot: &yes, Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
			},
		})
	}
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{"app": name, "owner": "me"}},
		Spec:       corev1.PodSpec{Containers: containers, AutomountServiceAccountToken: &no},
	}
	return client.CoreV1().Pods("default").Create(ctx, pod, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
}

// sendRequests sends requests from all clients for the given time, and returns their latencies.
func (m *measuredServer) sendRequests(ctx context.Context, duration time.Duration) ([]time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, duration+30*time.Second)
	defer cancel()
	deadline := time.Now().Add(duration)
	latencies := make([][]time.Duration, m.clients)
	errs := make([]error, m.clients)
	var group sync.WaitGroup
	for n := range m.clients {
		group.Go(func() {
			for i := 0; time.Now().Before(deadline); i++ {
				began := time.Now()
				if _, errs[n] = createPod(ctx, m.client, fmt.Sprintf("pod-%d-%d", n, i%64)); errs[n] != nil {
					return
				}
				latencies[n] = append(latencies[n], time.Since(began))
			}
		})
	}
	group.Wait()
	return slices.Concat(latencies...), errors.Join(errs...)
}
