package workload_test

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/flowcontrol"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/controller/cronjob"
	"k8s.io/kubernetes/pkg/controller/daemon"
	"k8s.io/kubernetes/pkg/controller/deployment"
	"k8s.io/kubernetes/pkg/controller/job"
	"k8s.io/kubernetes/pkg/controller/replicaset"
	"k8s.io/kubernetes/pkg/controller/replication"
	"k8s.io/kubernetes/pkg/controller/statefulset"
	"sigs.k8s.io/yaml"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/testing/testserver"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// startControllers runs Kubernetes' controllers as kube-controller-manager does: with protobuf, and each under its account.
func startControllers(ctx context.Context, config *rest.Config) {
	config = rest.CopyConfig(config)
	config.ContentType, config.UserAgent = runtime.ContentTypeProtobuf, "kube-controller-manager/v1"
	as := func(account string) kubernetes.Interface {
		own := rest.CopyConfig(config)
		own.Impersonate.UserName = "system:serviceaccount:kube-system:" + account
		return kubernetes.NewForConfigOrDie(own)
	}
	factory := informers.NewSharedInformerFactory(kubernetes.NewForConfigOrDie(config), 0)
	apps, batch, core := factory.Apps().V1(), factory.Batch().V1(), factory.Core().V1()
	for _, controller := range []interface{ Run(context.Context, int) }{
		must(deployment.NewDeploymentController(ctx, apps.Deployments(), apps.ReplicaSets(), core.Pods(), as("deployment-controller"))),
		replicaset.NewReplicaSetController(ctx, apps.ReplicaSets(), core.Pods(), as("replicaset-controller"), 1),
		replication.NewReplicationManager(ctx, core.Pods(), core.ReplicationControllers(), as("replication-controller"), 1),
		statefulset.NewStatefulSetController(ctx, core.Pods(), apps.StatefulSets(), core.PersistentVolumeClaims(), apps.ControllerRevisions(),
			as("statefulset-controller")),
		must(daemon.NewDaemonSetsController(ctx, apps.DaemonSets(), apps.ControllerRevisions(), core.Pods(), core.Nodes(), as("daemon-set-controller"),
			flowcontrol.NewBackOff(time.Second, time.Minute))),
		must(job.NewController(ctx, as("job-controller"), core.Pods(), batch.Jobs(), nil, nil)),
		must(cronjob.NewControllerV2(ctx, batch.Jobs(), batch.CronJobs(), as("cronjob-controller"))),
	} {
		go controller.Run(ctx, 1)
	}
	factory.Start(ctx.Done())
}

func create(t *testing.T, client dynamic.Interface, file string) (documents []*manifests.Document) {
	for document, err := range (manifests.Source{Files: files.New(file), Name: file}).Documents(nil) {
		if err != nil {
			t.Fatal(err)
		}
		resource, _ := meta.UnsafeGuessKindToResource(document.Object.GroupVersionKind())
		objects := client.Resource(resource).Namespace(document.Object.GetNamespace())
		must(objects.Create(t.Context(), document.Object, metav1.CreateOptions{FieldManager: "kubectl-create", FieldValidation: "Strict"}))
		if document.Object.GetKind() == "CronJob" { // it has missed a run
			must(objects.Patch(t.Context(), document.Object.GetName(), types.MergePatchType,
				fmt.Appendf(nil, `{"status": {"lastScheduleTime": %q}}`, time.Now().Add(-25*time.Hour).Format(time.RFC3339)), metav1.PatchOptions{}, "status"))
		}
		documents = append(documents, document)
	}
	return documents
}

// random matches what differs between two runs of a controller, and the day of a CronJob's run.
var random = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|kube-api-access-\w{5}|\d{4}-\d\d-\d\dT[\d:]+(Z|[+-]\d\d:\d\d)|-\d{8}\b`)

func normalized(text []byte) string {
	var object unstructured.Unstructured
	if err := object.UnmarshalJSON(text); err != nil {
		return err.Error()
	}
	if object.SetResourceVersion(""); object.GetGenerateName() != "" && len(object.GetName()) > len(object.GetGenerateName())+4 {
		object.SetName("")
	}
	return random.ReplaceAllString(string(must(yaml.Marshal(object.Object))), "RANDOM")
}

// TestSamePodsAsControllers compares the Pods of testdata/workloads.yaml, or their denials, with those that Kubernetes'
// controllers get from a server with upstream's engine. Policies write the user and the request's options into the objects.
func TestSamePodsAsControllers(t *testing.T) {
	binary, etcd := os.Getenv("CELGATE_KUBE_APISERVER"), os.Getenv("CELGATE_ETCD")
	if binary == "" || etcd == "" {
		t.Skip("skipped: CELGATE_KUBE_APISERVER and CELGATE_ETCD name no server to compare with")
	}
	klog.SetLogger(klog.Logger{})
	server := must(testserver.Start(t.Context(), testserver.Options{Binary: binary, Etcd: etcd, Engine: "upstream", Dir: t.TempDir(), Port: "16590"}))
	t.Cleanup(server.Stop)
	config := must(server.Config(""))
	config.QPS, config.WarningHandler = -1, rest.NoWarnings{}
	client, typed := dynamic.NewForConfigOrDie(config), kubernetes.NewForConfigOrDie(config)
	create(t, client, "testdata/cluster.yaml")
	time.Sleep(2500 * time.Millisecond) // plugins look for new policies every second
	startControllers(t.Context(), config)
	workloads := create(t, client, "testdata/workloads.yaml")

	existing := must(manifests.Collect([]manifests.Source{{Files: files.New("testdata"), Name: "testdata/cluster.yaml"}}))
	checker := must(cluster.New(t.Context(), cluster.Description{With: existing, Cluster: settings.Cluster{Complete: true}}))
	defer checker.Close()
	for _, document := range workloads {
		name := document.Object.GetName()
		t.Run(name, func(t *testing.T) {
			v := must(checker.Send(t.Context(), document, cluster.Request{Request: settings.Request{Operation: settings.Create}, Pods: true}))
			if v.Pod == nil || (v.Pod.Decision == cluster.Denied) != strings.HasPrefix(name, "denied") {
				t.Fatalf("%s: %s, and the Pod: %+v", v.Decision, v.Message, v.Pod)
			}
			pod, refusal := await(t, client, typed, document.Object)
			if v.Pod.Decision == cluster.Denied {
				if want := withoutNames(v.Pod.Message); !strings.Contains(withoutNames(refusal), want) {
					t.Errorf("the controller reports %q, want %q", refusal, want)
				}
			} else if diff := cmp.Diff(normalized(pod), normalized(v.Pod.Stored)); diff != "" {
				t.Errorf("-controller's +ours: %s\n%s", refusal, diff)
			}
		})
	}
}

func withoutNames(message string) string {
	return regexp.MustCompile(`"denied[^"]*"`).ReplaceAllString(message, "NAME")
}

// await returns a workload's first Pod, or the event that tells why there is none.
func await(t *testing.T, client dynamic.Interface, typed kubernetes.Interface, workload *unstructured.Unstructured) (pod []byte, refusal string) {
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(100 * time.Millisecond) {
		pods := must(client.Resource(corev1.SchemeGroupVersion.WithResource("pods")).Namespace(workload.GetNamespace()).
			List(t.Context(), metav1.ListOptions{LabelSelector: "app=" + workload.GetName()}))
		if len(pods.Items) > 0 {
			return must(pods.Items[0].MarshalJSON()), ""
		}
		for _, event := range must(typed.CoreV1().Events(workload.GetNamespace()).List(t.Context(), metav1.ListOptions{})).Items {
			if event.Type == corev1.EventTypeWarning && strings.Contains(event.Reason, "Create") && strings.HasPrefix(event.InvolvedObject.Name, workload.GetName()) {
				return nil, event.Message
			}
		}
	}
	t.Fatal("the controller has neither created a Pod nor failed")
	return nil, ""
}
