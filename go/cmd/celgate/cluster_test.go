package main

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
)

// TestCommandsWithCluster runs the scripts of testdata/cluster against a server that answers GET /a/b with the script's file
// server/a/b.json. A file with the text "hang" never answers, and one with "fail" is an error.
func TestCommandsWithCluster(t *testing.T) {
	testscript.Run(t, testscript.Params{
		Dir: "testdata/cluster", RequireExplicitExec: true, Cmds: map[string]func(*testscript.TestScript, bool, []string){"status": status},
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
