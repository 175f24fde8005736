package roundtrip_test

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/celgate/celgate/go/internal/mutation/roundtrip"
)

// BenchmarkIsStillNoOp measures what each mutation costs that follows a change with defaults.
func BenchmarkIsStillNoOp(b *testing.B) {
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "web", Labels: map[string]string{"app": "web", "tier": "front"}}}
	for range 3 {
		limits := corev1.ResourceList{"cpu": resource.MustParse("500m"), "memory": resource.MustParse("256Mi")}
		pod.Spec.Containers = append(pod.Spec.Containers, corev1.Container{
			Name: "web", Image: "web:1", Env: make([]corev1.EnvVar, 5), Ports: make([]corev1.ContainerPort, 2),
			Resources: corev1.ResourceRequirements{Limits: limits, Requests: limits.DeepCopy()},
		})
	}
	for trip := range roundtrip.Count {
		b.Run(fmt.Sprint("trip ", trip), func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if !trip.IsStillNoOp(pod) {
					b.Fatal("the trip changes the Pod")
				}
			}
		})
	}
}
