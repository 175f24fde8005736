//go:build unix

package main

import (
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/cgi"
	"net/http/httptest"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"helm.sh/helm/v4/pkg/chart/v2/loader"
	chartutil "helm.sh/helm/v4/pkg/chart/v2/util"
	"helm.sh/helm/v4/pkg/registry"
	repo "helm.sh/helm/v4/pkg/repo/v1"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
)

// TestPull runs the scripts of testdata/pull. Each has two servers on the loopback interface. $HOST and $OTHER are their
// addresses, also in files. The condition [oracles] holds if there are a kubectl and a helm to compare with.
func TestPull(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("skipped: the git server needs git")
	}
	testscript.Run(t, testscript.Params{
		Dir: "testdata/pull", RequireExplicitExec: true, Setup: startOrigins,
		Cmds: map[string]func(*testscript.TestScript, bool, []string){"status": status, "publish": publish, "commit": commit, "edit": edit},
		Condition: func(string) (bool, error) {
			_, noHelm := exec.LookPath("helm")
			_, noKubectl := exec.LookPath(os.Getenv("CELGATE_KUBECTL"))
			return noHelm == nil && noKubectl == nil, nil
		},
	})
}

func startOrigins(env *testscript.Env) error {
	for _, name := range []string{"HOST", "OTHER"} {
		server := httptest.NewServer(&origin{name: name, env: env})
		env.Defer(server.Close)
		env.Setenv(name, server.Listener.Addr().String())
	}
	env.Setenv("HOME", filepath.Join(env.WorkDir, "home"))
	env.Setenv("CELGATE_CACHE", filepath.Join(env.WorkDir, "cache"))
	env.Setenv("KUBECTL", os.Getenv("CELGATE_KUBECTL"))
	env.Setenv("PATH_WITHOUT_TOOLS", filepath.Dir(must(exec.LookPath("celgate"))))
	hosts := strings.NewReplacer("$HOST", env.Getenv("HOST"), "$OTHER", env.Getenv("OTHER"), "$WORK", env.WorkDir)
	return filepath.WalkDir(env.WorkDir, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		return os.WriteFile(name, []byte(hosts.Replace(string(must(os.ReadFile(name))))), 0o600)
	})
}

// publish packages a directory in each of some versions into www/charts. $DIGEST is that of the last version's manifest.
func publish(ts *testscript.TestScript, _ bool, args []string) {
	c, dir := must(loader.LoadDir(ts.MkAbs(args[0]))), ts.MkAbs("www/charts")
	for _, c.Metadata.Version = range args[1:] {
		archive := must(chartutil.Save(c, dir))
		ts.Setenv("DIGEST", pulled.Digest(manifestOf(must(os.ReadFile(archive)))))
	}
	ts.Check(must(repo.IndexDirectory(dir, "")).WriteFile(filepath.Join(dir, "index.yaml"), 0o600))
}

// commit commits the files of a directory to the branch main.
func commit(ts *testscript.TestScript, _ bool, args []string) {
	ts.Check(ts.Exec("sh", "-ec", `cd "$0"; git init -q -b main; git add .; git -c user.name=test -c user.email=test@example.com commit -qm test`, args[0]))
}

// edit replaces a text in a file.
func edit(ts *testscript.TestScript, _ bool, args []string) {
	text := ts.ReadFile(args[0])
	if !strings.Contains(text, args[1]) {
		ts.Fatalf("%s lacks %q", args[0], args[1])
	}
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), []byte(strings.ReplaceAll(text, args[1], args[2])), 0o600))
}

// origin serves the directory www as files, as a chart repository and as an OCI registry, and the repositories in git. It
// appends each request to the file HOST.log or OTHER.log. The first segment of a path can select a behaviour.
type origin struct {
	name string
	env  *testscript.Env

	lock     sync.Mutex
	attempts int
}

func (o *origin) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	o.lock.Lock()
	defer o.lock.Unlock()
	log := must(os.OpenFile(filepath.Join(o.env.WorkDir, o.name+".log"), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600))
	defer log.Close()
	fmt.Fprintln(log, r.URL.Path, r.Header.Get("Authorization"))
	o.serve(w, r)
}

func (o *origin) serve(w http.ResponseWriter, r *http.Request) {
	first, rest, _ := strings.Cut(r.URL.Path[1:], "/")
	next := http.StripPrefix("/"+first, http.HandlerFunc(o.serve))
	switch first {
	case "private":
		if isLoggedIn(w, r) {
			next.ServeHTTP(w, r)
		}
	case "moved":
		http.Redirect(w, r, "http://"+o.env.Getenv("OTHER")+"/"+rest+"?"+r.URL.RawQuery, http.StatusFound)
	case "flaky":
		switch o.attempts++; o.attempts {
		case 1:
			w.WriteHeader(http.StatusServiceUnavailable)
		case 2:
			w.Header().Set("Content-Length", "10")
		default:
			next.ServeHTTP(w, r)
		}
	case "huge":
		w.Header().Set("Content-Length", "1000000000")
	case "token":
		fmt.Fprint(w, `{"token": "granted"}`)
	case "git":
		env := []string{"GIT_PROJECT_ROOT=" + o.env.WorkDir, "GIT_HTTP_EXPORT_ALL=1"}
		(&cgi.Handler{Path: must(exec.LookPath("git")), Args: []string{"http-backend"}, Env: env, Stderr: io.Discard}).ServeHTTP(w, r)
	case "v2":
		o.serveRegistry(w, r, strings.Split(rest, "/"))
	default:
		if path.Ext(r.URL.Path) == ".tgz" && !strings.Contains(r.Header.Get("Accept"), "application/octet-stream") {
			w.WriteHeader(http.StatusNotAcceptable)
			return
		}
		http.ServeFile(w, r, filepath.Join(o.env.WorkDir, "www", r.URL.Path))
	}
}

func isLoggedIn(w http.ResponseWriter, r *http.Request) bool {
	_, password, _ := r.BasicAuth()
	if password != "sesame" {
		w.Header().Set("WWW-Authenticate", `Basic realm="test"`)
		w.WriteHeader(http.StatusUnauthorized)
	}
	return password == "sesame"
}

// serveRegistry serves paths such as public/shop/manifests/1.0.0.
func (o *origin) serveRegistry(w http.ResponseWriter, r *http.Request, segments []string) {
	if segments[0] == "private" && !isLoggedIn(w, r) {
		return
	}
	if segments[0] == "bearer" && r.Header.Get("Authorization") != "Bearer granted" {
		w.Header().Set("WWW-Authenticate", `Bearer realm="http://`+o.env.Getenv("OTHER")+`/token"`)
		w.WriteHeader(http.StatusUnauthorized)
		return
	}
	contents := map[string][]byte{}
	var tags []string
	prefix := filepath.Join(o.env.WorkDir, "www/charts", segments[1]+"-")
	for _, name := range must(filepath.Glob(prefix + "*.tgz")) {
		packed := must(os.ReadFile(name))
		tag := strings.NewReplacer(prefix, "", ".tgz", "", "+", "_").Replace(name)
		tags = append(tags, tag)
		contents[pulled.Digest(packed)] = packed
		contents[tag] = manifestOf(packed)
		contents[pulled.Digest(contents[tag])] = contents[tag]
	}
	contents["list"] = must(json.Marshal(map[string]any{"tags": tags}))
	content, found := contents[path.Base(r.URL.Path)]
	if !found {
		http.NotFound(w, r)
		return
	}
	w.Header().Set("Content-Type", "application/vnd.oci.image.manifest.v1+json")
	w.Header().Set("Docker-Content-Digest", pulled.Digest(content))
	w.Write(content)
}

func manifestOf(packed []byte) []byte {
	return fmt.Appendf(nil, `{"layers": [{"mediaType": %q, "digest": %q, "size": %d}]}`, registry.ChartLayerMediaType, pulled.Digest(packed), len(packed))
}

func TestActionPulls(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.FileServer(http.Dir(writeFiles(t, t.TempDir(), manifestsToCommit))))
	defer server.Close()
	for _, test := range []struct {
		with   map[string]string
		status int
		log    string
	}{
		{map[string]string{"args": "--strict"}, 1, "ConfigMap default/Bad"},
		{map[string]string{"pull": "false"}, 2, "is not downloaded"},
		{map[string]string{"pull-args": "--frozen"}, 2, "celgate.lock lacks it"},
		{map[string]string{"pull-args": "--frozen"}, 2, "is not downloaded"},
	} {
		workspace := writeFiles(t, t.TempDir(), map[string]string{"kustomization.yaml": "resources: ['" + server.URL + "/bad/map.yaml']"})
		if log, status := runAction(t, workspace, test.with); status != test.status || !strings.Contains(log, test.log) {
			t.Errorf("with %v: exit status %d, want %d and %q in\n%s", test.with, status, test.status, test.log, log)
		}
	}
}
