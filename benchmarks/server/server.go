package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"

	"github.com/celgate/celgate/go/testing/testserver"
)

// measuredServer is a running server with one engine and a number of policies.
type measuredServer struct {
	engine  string
	load    load
	server  *testserver.Server
	client  kubernetes.Interface
	clients int
	rounds  []round
	// ratios has for each round the CPU time per request, divided by that of the server with the fewest policies.
	ratios []float64
}

// round is the sum of a server's turns in one round.
type round struct {
	cpu, elapsed time.Duration
	// latencies has an entry for each request.
	latencies []time.Duration
}

// startServer starts a server, waits until it enforces all policies, and pauses it.
func startServer(ctx context.Context, o testserver.Options, l load, clients int) (*measuredServer, error) {
	server, err := testserver.Start(ctx, o)
	if err != nil {
		return nil, err
	}
	m := &measuredServer{engine: o.Engine, load: l, server: server, clients: clients}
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

const (
	// warmUp is how long a server is under load before its first pause.
	warmUp = 5 * time.Second
	// wakeUp is how long a server is under load after a long pause, before it is measured. In this time it opens its
	// watches and connections again.
	wakeUp = 500 * time.Millisecond
	// turnsPerRound is the number of turns that each of two servers has in a round. Turns are short, so that other load
	// on the machine slows both servers equally.
	turnsPerRound = 25
)

// measureRound measures one round of two servers that take turns, and adds it to their results.
func measureRound(ctx context.Context, pair [2]*measuredServer, duration time.Duration) error {
	var rounds [2]round
	for _, m := range pair {
		if _, err := m.takeTurn(ctx, wakeUp); err != nil {
			return err
		}
	}
	for i := range 2 * turnsPerRound {
		// The order is a b b a a b and so on, so that neither server always comes first.
		n := (i + 1) / 2 % 2
		turn, err := pair[n].takeTurn(ctx, duration/turnsPerRound)
		if err != nil {
			return err
		}
		rounds[n].add(turn)
	}
	for n, m := range pair {
		m.rounds = append(m.rounds, rounds[n])
	}
	pair[1].ratios = append(pair[1].ratios, rounds[1].cpuMs()/rounds[0].cpuMs())
	return nil
}

// takeTurn resumes the server, measures it under load, and pauses it again.
func (m *measuredServer) takeTurn(ctx context.Context, duration time.Duration) (r round, err error) {
	if err := m.signal(syscall.SIGCONT); err != nil {
		return r, err
	}
	before, err := cpuTime(m.server.PID())
	if err != nil {
		return r, err
	}
	began := time.Now()
	if r.latencies, err = m.sendRequests(ctx, duration); err != nil {
		return r, fmt.Errorf("%s, %s: %w", m.engine, m.load, err)
	}
	r.elapsed = time.Since(began)
	after, err := cpuTime(m.server.PID())
	if err != nil {
		return r, err
	}
	r.cpu = after - before
	return r, m.signal(syscall.SIGSTOP)
}

func (r *round) add(turn round) {
	r.cpu += turn.cpu
	r.elapsed += turn.elapsed
	r.latencies = append(r.latencies, turn.latencies...)
}

// cpuMs returns the CPU time per request in milliseconds.
func (r *round) cpuMs() float64 { return milliseconds(r.cpu) / float64(len(r.latencies)) }

func (m *measuredServer) signal(s syscall.Signal) error { return syscall.Kill(m.server.PID(), s) }

// stop resumes the server, as a paused process cannot exit, and stops it.
func (m *measuredServer) stop() {
	_ = m.signal(syscall.SIGCONT)
	m.server.Stop()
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

// cpuTime returns the CPU time that a process has used. It works only on Linux.
func cpuTime(pid int) (time.Duration, error) {
	// The ID that clock_getcpuclockid(3) returns for the CPU-time clock of a process.
	clock := int32(^pid<<3 | 2)
	var t unix.Timespec
	if err := unix.ClockGettime(clock, &t); err != nil {
		return 0, fmt.Errorf("CPU time of process %d: %w", pid, err)
	}
	return time.Duration(t.Nano()), nil
}
