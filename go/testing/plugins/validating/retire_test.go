package validating_test

import (
	"fmt"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/celgate/celgate/go/admission/policy/validating"
	"github.com/celgate/celgate/go/testing/harness"
)

// untilChanged refreshes the plugin until it judges by another snapshot.
func untilChanged(t testing.TB, cluster *harness.Cluster, change func()) {
	t.Helper()
	plugin := cluster.Plugin.(*validating.Plugin)
	plugin.Refresh(t.Context()) // waits until the last snapshot is counted
	before := snapshotsBuilt(t)
	change()
	for deadline := time.Now().Add(2 * time.Minute); snapshotsBuilt(t) == before; plugin.Refresh(t.Context()) {
		if time.Now().After(deadline) {
			t.Fatal("the change has not come")
		}
	}
}

// edit changes what a policy checks.
func edit(t testing.TB, cluster *harness.Cluster, name string, version int) {
	t.Helper()
	policy := podPolicy(name, fmt.Sprintf("object.metadata.name != 'bad-%d'", version))
	policy.ResourceVersion = fmt.Sprint(version)
	spec := clusterOf(policy)
	spec.Default()
	if _, err := cluster.Client.AdmissionregistrationV1().ValidatingAdmissionPolicies().Update(t.Context(), policy, metav1.UpdateOptions{}); err != nil {
		t.Fatal(err)
	}
}

// BenchmarkAfterChange is the first request after the change of one of 100 policies.
func BenchmarkAfterChange(b *testing.B) {
	cluster := startCluster(b, clusterOf(manyPolicies(100)...))
	a := attributes(pod("good").Object, "pods", "Pod")
	validate := func() {
		if err := cluster.Plugin.Validate(b.Context(), a, cluster.Objects); err != nil {
			b.Fatal(err)
		}
	}
	validate()
	var took time.Duration
	for i := 0; b.Loop(); i++ {
		untilChanged(b, cluster, func() { edit(b, cluster, "p7", 10+i) })
		start := time.Now()
		validate()
		took += time.Since(start)
	}
	b.ReportMetric(float64(took.Nanoseconds())/float64(b.N), "ns/first-request")
}
