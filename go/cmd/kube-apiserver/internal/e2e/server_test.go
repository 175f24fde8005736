package e2e

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	baseversion "k8s.io/component-base/version"

	"github.com/celgate/celgate/go/cmd/kube-apiserver/internal/bootstrap"
)

// effectTimeout is how long a change may take to have an effect.
const effectTimeout = 2 * time.Minute

func config(t *testing.T, kubeconfig, user string) *rest.Config {
	t.Helper()
	restConfig, err := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(
		&clientcmd.ClientConfigLoadingRules{ExplicitPath: kubeconfig},
		&clientcmd.ConfigOverrides{CurrentContext: user},
	).ClientConfig()
	if err != nil {
		t.Fatal(err)
	}
	restConfig.WarningHandler = rest.NoWarnings{}
	return restConfig
}

func client(t *testing.T, kubeconfig, user string) kubernetes.Interface {
	t.Helper()
	c, err := kubernetes.NewForConfig(config(t, kubeconfig, user))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// TestServer runs a server with each engine: start, users, policies and webhooks that deny, Ctrl-C, and a second start
// with the same data.
func TestServer(t *testing.T) {
	for _, engine := range []string{"celgate", "upstream"} {
		t.Run(engine, func(t *testing.T) {
			ctx := context.Background()
			dir := filepath.Join(t.TempDir(), "data")
			flag := "--admission-engine=" + engine

			p := start(t, dir, flag)
			if !strings.Contains(p.stdout.String(), "Admission engine: "+engine+"\n") {
				t.Errorf("announced: %s", p.stdout.String())
			}
			if children := p.children(t); children != "" {
				t.Errorf("the server has child processes: %s", children)
			}
			admin := client(t, p.kubeconfig, "admin")
			version, err := admin.Discovery().ServerVersion()
			if err != nil {
				t.Fatal(err)
			}
			released := regexp.MustCompile(`^v` + regexp.QuoteMeta(baseversion.DefaultKubeBinaryVersion) + `\.\d+(-rc\.\d+)?\+celgate$`)
			if !released.MatchString(version.GitVersion) || version.Major+"."+version.Minor != baseversion.DefaultKubeBinaryVersion {
				t.Errorf("/version is %+v", version)
			}
			checkUsers(ctx, t, p)
			makePolicy(ctx, t, admin)
			checkDenial(ctx, t, admin)
			checkTypes(ctx, t, admin)
			checkScenarios(ctx, t, p)
			t.Run("webhooks take effect", func(t *testing.T) { checkWebhooks(ctx, t, engine, admin) })
			t.Run("controllers run", func(t *testing.T) { checkControllers(ctx, t, p) })
			checkRenewal(t, dir, p)
			p.stop(t, syscall.SIGINT)

			// A plugin that the user enables is added to the default ones.
			p = start(t, dir, flag, "--enable-admission-plugins=AlwaysPullImages")
			checkDenial(ctx, t, client(t, p.kubeconfig, "admin"))
			checkPod(ctx, t, client(t, p.kubeconfig, "admin"), corev1.PullAlways)
			p.stop(t, syscall.SIGTERM)
		})
	}
}

func checkUsers(ctx context.Context, t *testing.T, p *process) {
	t.Helper()
	checkPod(ctx, t, client(t, p.kubeconfig, "admin"), corev1.PullIfNotPresent)
	for _, user := range []string{"alice", "bob"} {
		_, err := client(t, p.kubeconfig, user).CoreV1().Secrets("default").List(ctx, metav1.ListOptions{})
		if !apierrors.IsForbidden(err) || !strings.Contains(err.Error(), user) {
			t.Errorf("%s lists secrets: %v", user, err)
		}
	}
}

// checkPod checks that a pod can be created, and that it gets the expected imagePullPolicy.
func checkPod(ctx context.Context, t *testing.T, admin kubernetes.Interface, pull corev1.PullPolicy) {
	t.Helper()
	pod, err := admin.CoreV1().Pods("default").Create(ctx, &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{GenerateName: "p-"},
		Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "c", Image: "i:v1"}}},
	}, metav1.CreateOptions{})
	if err != nil {
		t.Errorf("a pod cannot be created: %v", err)
	} else if got := pod.Spec.Containers[0].ImagePullPolicy; got != pull {
		t.Errorf("the image is pulled %s, not %s", got, pull)
	}
}

// checkRenewal renews the certificates of a running server, as the server does after eleven months. The server must
// use the new one, and the kubeconfig's CA must verify it.
func checkRenewal(t *testing.T, dir string, p *process) {
	t.Helper()
	later := time.Now().Add(340 * 24 * time.Hour)
	if _, err := bootstrap.Prepare(dir, []string{"localhost", "127.0.0.1"}, later); err != nil {
		t.Fatal(err)
	}
	config := config(t, p.kubeconfig, "admin")
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(config.CAData)
	eventually(t, "the new certificate is served", func() bool {
		conn, err := tls.Dial("tcp", strings.TrimPrefix(config.Host, "https://"), &tls.Config{
			RootCAs: roots, Time: func() time.Time { return later.Add(30 * 24 * time.Hour) },
		})
		if err != nil {
			return false
		}
		conn.Close()
		return true
	})
}

func makePolicy(ctx context.Context, t *testing.T, admin kubernetes.Interface) {
	t.Helper()
	denyUnless(ctx, t, admin, "no-secrets", created(corev1.SchemeGroupVersion.WithResource("configmaps")), "!has(object.data) || !('password' in object.data)")
}

// denyUnless creates a policy with one validation, and binds it.
func denyUnless(ctx context.Context, t *testing.T, admin kubernetes.Interface, name string, match *admissionregistrationv1.MatchResources, expression string) {
	t.Helper()
	api := admin.AdmissionregistrationV1()
	fail := admissionregistrationv1.Fail
	_, err := api.ValidatingAdmissionPolicies().Create(ctx, &admissionregistrationv1.ValidatingAdmissionPolicy{
		ObjectMeta: metav1.ObjectMeta{Name: name},
		Spec: admissionregistrationv1.ValidatingAdmissionPolicySpec{
			FailurePolicy: &fail, MatchConstraints: match, Validations: []admissionregistrationv1.Validation{{Expression: expression}},
		},
	}, metav1.CreateOptions{})
	if err != nil {
		t.Fatal(err)
	}
	_, err = api.ValidatingAdmissionPolicyBindings().Create(ctx, &admissionregistrationv1.ValidatingAdmissionPolicyBinding{
		ObjectMeta: metav1.ObjectMeta{Name: name + "-everywhere"},
		Spec: admissionregistrationv1.ValidatingAdmissionPolicyBindingSpec{
			PolicyName: name, ValidationActions: []admissionregistrationv1.ValidationAction{admissionregistrationv1.Deny},
		},
	}, metav1.CreateOptions{})
	if err != nil {
		t.Fatal(err)
	}
}

// checkDenial waits until makePolicy's policy denies a request, and compares the message with upstream's.
func checkDenial(ctx context.Context, t *testing.T, admin kubernetes.Interface) {
	t.Helper()
	const words = "ValidatingAdmissionPolicy 'no-secrets' with binding 'no-secrets-everywhere' denied request: " +
		"failed expression: !has(object.data) || !('password' in object.data)"
	bad := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "bad"}, Data: map[string]string{"password": "x"}}
	good := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "good"}, Data: map[string]string{"user": "x"}}
	dryRun := metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}}

	eventually(t, "the policy is in force", func() bool {
		_, err := admin.CoreV1().ConfigMaps("default").Create(ctx, bad, dryRun)
		if err != nil && (!apierrors.IsInvalid(err) || !strings.Contains(err.Error(), words)) {
			t.Errorf("denied with: %v", err)
		}
		return err != nil
	})
	if _, err := admin.CoreV1().ConfigMaps("default").Create(ctx, good, dryRun); err != nil {
		t.Errorf("a good object is denied: %v", err)
	}
}

// The server starts in a directory with a very unusual name, and the printed commands work in a shell.
func TestEveryDataDirectoryWorks(t *testing.T) {
	parent := t.TempDir()
	t.Chdir(parent)
	name := "-C#,100%zz $HOME 'q' \"d\" `b`;?&*\\!\n\xff büro" + strings.Repeat("x", 150)
	for _, dir := range []string{name, filepath.Join(parent, name)} { // both are the same directory
		p := start(t, dir)
		printed := regexp.MustCompile(`(?m)^  export KUBECONFIG=.*$`).FindString(p.stdout.String())
		said, err := exec.Command("bash", "-c", printed+"\nprintf %s \"$KUBECONFIG\"").Output()
		if want := filepath.Join(parent, name, "kubeconfig"); err != nil || string(said) != want {
			t.Errorf("a shell reads %q as %q, not as %q: %v", printed, said, want, err)
		}
		checkPod(context.Background(), t, client(t, string(said), "admin"), corev1.PullIfNotPresent)
		p.stop(t, syscall.SIGTERM)
	}
}
