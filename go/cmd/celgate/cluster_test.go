package main

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/dynamic"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
	"github.com/celgate/celgate/go/testing/testserver"
)

// TestCommandsWithCluster runs the scripts of testdata/cluster against a server that answers GET /a/b with the script's file
// server/a/b.json. A file with the text "hang" never answers, and one with "fail" is an error.
func TestCommandsWithCluster(t *testing.T) {
	testscript.Run(t, testscript.Params{
		Dir: "testdata/cluster", RequireExplicitExec: true, Cmds: map[string]func(*testscript.TestScript, bool, []string){"status": status},
		Condition: coreCondition,
		Setup: func(env *testscript.Env) error {
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				text, err := os.ReadFile(filepath.Join(env.WorkDir, "server", r.URL.Path+".json"))
				switch word := strings.TrimSpace(string(text)); {
				case err != nil:
					http.NotFound(w, r)
				case word == "hang":
					<-r.Context().Done()
				case word == "fail":
					http.Error(w, "it is down", http.StatusServiceUnavailable)
				default:
					w.Header().Set("Content-Type", "application/json")
					_, _ = io.WriteString(w, word)
				}
			}))
			env.Defer(server.Close)
			kubeconfig := filepath.Join(env.WorkDir, "kubeconfig")
			env.Setenv("KUBECONFIG", kubeconfig)
			return os.WriteFile(kubeconfig, fmt.Appendf(nil, `{clusters: [{name: c, cluster: {server: %q}}],
				contexts: [{name: test, context: {cluster: c, namespace: shop}}], current-context: test}`, server.URL), 0o600)
		},
	})
}

// TestSnapshotOfServer compares the verdicts with a snapshot, once the server is gone, with the server's own answers.
func TestSnapshotOfServer(t *testing.T) {
	binary := os.Getenv("CELGATE_KUBE_APISERVER")
	if binary == "" {
		t.Skip("skipped: CELGATE_KUBE_APISERVER names no server to compare with")
	}
	t.Parallel()
	server, err := testserver.Start(t.Context(), testserver.Options{Binary: binary, Engine: "upstream", Dir: t.TempDir(), Port: "16591"})
	if err != nil {
		t.Fatal(err)
	}
	stop := sync.OnceFunc(server.Stop)
	defer stop()
	create(t, server, "testdata/snapshot/cluster.yaml", nil)
	time.Sleep(2 * time.Second) // the plugins look for new policies every second
	var want []string
	// The server takes a while to serve a new kind, and longer to mutate it.
	ready := func() bool { return want[0] == "" && !strings.Contains(strings.Join(want, "\n"), "Resource kind") }
	for deadline := time.Now().Add(time.Minute); want == nil || !ready() && time.Now().Before(deadline); {
		time.Sleep(time.Second)
		want = create(t, server, "testdata/snapshot/objects.yaml", []string{metav1.DryRunAll})
	}
	saved := filepath.Join(t.TempDir(), "saved")
	if output, err := exec.Command("celgate", "snapshot", "--kubeconfig", server.Kubeconfig(), saved).CombinedOutput(); err != nil {
		t.Fatalf("%s: %s", err, output)
	}
	stop()
	if found, _ := exec.Command("grep", "-rlE", "hunter2|aHVudGVyMg", saved).Output(); len(found) > 0 {
		t.Errorf("a Secret is in %s", found)
	}
	output, _ := exec.Command("celgate", "check", "--operation=create", "--snapshot", saved, "-o", "json", "testdata/snapshot/objects.yaml").Output()
	var report struct {
		Results []struct{ Kind, Name, Message string }
	}
	if err := json.Unmarshal(output, &report); err != nil || len(report.Results) != len(want) {
		t.Fatalf("%v: %s", err, output)
	}
	for i, v := range report.Results {
		if v.Message != want[i] || (v.Message == "") != strings.HasPrefix(v.Name, "good") {
			t.Errorf("%s %s: %q, but the server answers %q", v.Kind, v.Name, v.Message, want[i])
		}
	}
}

// create returns the server's error for each object of a file, or "". Only a dry run may fail.
func create(t *testing.T, server *testserver.Server, file string, dryRun []string) (answers []string) {
	config, err := server.Config("")
	if err != nil {
		t.Fatal(err)
	}
	config.QPS = -1
	for document, err := range (manifests.Source{Files: files.New(file), Name: file}).Documents(nil) {
		if err != nil {
			t.Fatal(err)
		}
		resource, _ := meta.UnsafeGuessKindToResource(document.Object.GroupVersionKind())
		_, err = dynamic.NewForConfigOrDie(config).Resource(resource).Namespace(document.Object.GetNamespace()).
			Create(t.Context(), document.Object, metav1.CreateOptions{DryRun: dryRun, FieldValidation: "Strict"})
		if answers = append(answers, ""); err != nil && dryRun == nil {
			t.Fatalf("%s: %s", document.Place, err)
		} else if err != nil {
			answers[len(answers)-1] = err.Error()
		}
	}
	return answers
}
