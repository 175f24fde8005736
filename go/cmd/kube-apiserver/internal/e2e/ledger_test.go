package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

const ledgerPods = "/api/v1/namespaces/ledger/pods"

// ledger creates Pods that comply with the policies and Pods that violate them, and records the answers. It does not wait
// for /readyz, so a starting server gets its requests before it has read the policies.
type ledger struct {
	cluster *cluster
	// acknowledged has the metadata of the created Pods by name. Only one goroutine writes it.
	acknowledged                map[string]metav1.ObjectMeta
	created, denied, unanswered atomic.Int64
}

// compliantPod meets the restricted Pod Security Standard. No scheduler takes it, so it stays as it was created.
func compliantPod() *corev1.Pod {
	return &corev1.Pod{Spec: corev1.PodSpec{
		SchedulerName: "none",
		SecurityContext: &corev1.PodSecurityContext{
			RunAsNonRoot: new(true), RunAsUser: new(int64(1000)), SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
		},
		Containers: []corev1.Container{{Name: "main", Image: "registry.example.com/main:1", SecurityContext: &corev1.SecurityContext{
			AllowPrivilegeEscalation: new(false), Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
		}}},
	}}
}

// violations each break a policy: the first one with a param, and the others public ones.
var violations = []func(*corev1.PodSpec){
	func(spec *corev1.PodSpec) { spec.Containers[0].Image = "elsewhere.example.com/main:1" },
	func(spec *corev1.PodSpec) { spec.HostPID = true },
	func(spec *corev1.PodSpec) { spec.HostNetwork = true },
	func(spec *corev1.PodSpec) { spec.SecurityContext.RunAsUser = new(int64) },
	func(spec *corev1.PodSpec) { spec.Containers[0].SecurityContext.AllowPrivilegeEscalation = new(true) },
	func(spec *corev1.PodSpec) {
		spec.Containers[0].SecurityContext.Capabilities.Add = []corev1.Capability{"NET_ADMIN"}
	},
}

func (l *ledger) create(name string, pod *corev1.Pod) response {
	pod.Name = name
	body, _ := json.Marshal(pod)
	return l.cluster.call(http.MethodPost, ledgerPods, runtime.ContentTypeJSON, body)
}

// wait pauses before the next request. It hurries while the server does not decide.
func (l *ledger) wait(ctx context.Context, decided bool) {
	if decided {
		pause(ctx, time.Second)
		return
	}
	l.unanswered.Add(1)
	pause(ctx, 20*time.Millisecond)
}

func startLedger(ctx context.Context, t *testing.T, all *sync.WaitGroup, c *cluster) *ledger {
	l := &ledger{cluster: c, acknowledged: map[string]metav1.ObjectMeta{}}
	all.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			var pod corev1.Pod
			got := l.create(fmt.Sprint("compliant-", i), compliantPod())
			if succeeded(got) && json.Unmarshal([]byte(got.body), &pod) == nil {
				l.acknowledged[pod.Name] = pod.ObjectMeta
				l.created.Add(1)
			} else if strings.Contains(got.body, "denied request") && !(&answer{Code: got.code, Message: got.body}).undecided() {
				t.Errorf("a compliant Pod is denied: %v", got)
			}
			l.wait(ctx, succeeded(got))
		}
	})
	all.Go(func() {
		for i := 0; ctx.Err() == nil; i++ {
			pod := compliantPod()
			violations[i%len(violations)](&pod.Spec)
			got := l.create(fmt.Sprint("violating-", i), pod)
			denied := got.code == http.StatusUnprocessableEntity && strings.Contains(got.body, "denied request")
			if denied {
				l.denied.Add(1)
			} else if succeeded(got) {
				t.Errorf("a violating Pod is admitted: %v", got)
			}
			l.wait(ctx, denied)
		}
	})
	return l
}

// check compares the stored Pods with the answers. A Pod may also be stored although its answer was lost.
func (l *ledger) check(t *testing.T) {
	t.Helper()
	var pods corev1.PodList
	got := l.cluster.call(http.MethodGet, ledgerPods, "", nil)
	if err := json.Unmarshal([]byte(got.body), &pods); err != nil || !succeeded(got) {
		t.Fatalf("%s: %v: %v", ledgerPods, err, got)
	}
	stored := map[string]metav1.ObjectMeta{}
	for _, pod := range pods.Items {
		stored[pod.Name] = pod.ObjectMeta
		if !strings.HasPrefix(pod.Name, "compliant-") {
			t.Errorf("the violating Pod %s is stored", pod.Name)
		}
		if pod.Labels["stamp"] != "stamped" {
			t.Errorf("the Pod %s is stored without its mutation", pod.Name)
		}
	}
	for name, want := range l.acknowledged {
		if got := stored[name]; got.UID != want.UID || got.ResourceVersion != want.ResourceVersion {
			t.Errorf("the Pod %s was created as %+v, but is stored as %+v", name, want, got)
		}
	}
	t.Logf("ledger: %d compliant Pods were acknowledged and %d are stored, %d violating Pods were denied, %d requests met no ready server",
		len(l.acknowledged), len(stored), l.denied.Load(), l.unanswered.Load())
}
