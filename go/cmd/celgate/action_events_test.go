//go:build unix

package main

import (
	"maps"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"testing"
)

// runGit runs a script in which `add FILE NAME` commits a ConfigMap, and returns the words that it prints.
func runGit(t *testing.T, dir, script string) []string {
	t.Helper()
	const prelude = `git() { command git -c user.name=test -c user.email=test@example.com -c protocol.file.allow=always "$@"; }
		add() { echo "{apiVersion: v1, kind: ConfigMap, metadata: {name: $2}}" >$1.yaml; git add .; git commit -qm $1; }
		`
	output, status := runIn(dir, []string{"GIT_CONFIG_GLOBAL=/dev/null"}, "sh", "-ec", prelude+script)
	if status != 0 {
		t.Fatalf("%s: %s", script, output)
	}
	return strings.Fields(output)
}

func expectAction(t *testing.T, workspace string, with map[string]string, wantStatus int, wantLog string) {
	t.Helper()
	if log, status := runAction(t, workspace, with); status != wantStatus || !regexp.MustCompile(wantLog).MatchString(log) {
		t.Errorf("exit status %d, want %d and %q in\n%s", status, wantStatus, wantLog, log)
	}
}

func TestActionComparesWithTheBase(t *testing.T) {
	t.Parallel()
	origin := writeFiles(t, t.TempDir(), map[string]string{"bad.yaml": manifestsToCommit["bad/map.yaml"]})
	commits := runGit(t, origin, `git init -qb main; git config uploadpack.allowFilter true
		add a first; git checkout -qb change; add a second; add b third
		git checkout -qb wrong main; add d Early; add e fine
		git checkout -q main; add c Later; git checkout -qb merge; git merge -q --no-edit change
		git rev-parse main^ change main wrong^`)
	type with = map[string]string
	pull := with{"github.event.pull_request.base.sha": commits[0], "github.event.pull_request.head.sha": commits[1]}
	queue := with{"github.event.pull_request.base.sha": commits[2]}
	target := with{"GITHUB_EVENT_NAME": "pull_request_target", "GITHUB_SHA": commits[2]}
	push := func(ref, before string) with {
		return with{
			"GITHUB_EVENT_NAME": "push", "GITHUB_REF": ref, "github.event.before": before,
			"github.event.repository.default_branch": "main",
		}
	}
	const noOrigin = "-b merge .; git remote remove origin"
	for _, test := range []struct {
		name, clone   string
		event, inputs with
		status        int
		log           string
	}{
		{"a merge commit", "-b merge .", pull, nil, 0, `(?s)Summary:\n.*second`},
		{"a partial clone", "-b change --filter=blob:none .", pull, nil, 0, `(?s)Summary:\n.*second`},
		{"no base", "-b merge .", pull, with{"base": "false"}, 1, `(?s)Summary:\n.*Bad`},
		{"an operation", "-b merge .", pull, with{"args": "--operation create"}, 1, `::error file=bad.yaml`},
		{"no fetch", noOrigin, pull, with{"summary": "false"}, 1, `(?s)::warning::All objects are checked as new.*Summary:\n$`},
		{"no fetch with --strict", noOrigin, pull, with{"args": "--strict"}, 2, `--strict needs the base.*fetch-depth`},
		{"no fetch with strict settings", noOrigin + "; echo 'strict: true' >celgate.yaml", pull, nil, 2, `--strict needs the base`},
		{"a merge group", "-b merge .", queue, nil, 0, `(?s)Summary:\n.*second`},
		{"a target without the pull request", "-b main .", pull, target, 2, `::error::The checkout lacks the pull request`},
		{"a target without a base", "-b main .", target, with{"base": "false"}, 2, `::error::The checkout lacks`},
		{"a target with it", "-b merge .", pull, target, 0, `(?s)Summary:\n.*second`},
		{"a push to main", "-b main .", push("refs/heads/main", commits[0]), nil, 1, `\A[^:]*::error file=c.yaml[^\n]*\n[^:]`},
		{"a second push to a branch", "-b wrong .", push("refs/heads/wrong", commits[3]), nil, 1, `::error file=d.yaml`},
		{"a protected branch", "-b wrong .", push("refs/heads/wrong", commits[3]), with{"GITHUB_REF_PROTECTED": "true"}, 0, `fine`},
		{"a new branch", "-b change .", push("refs/heads/change", "0000000"), nil, 0, `(?s)Summary:\n.*second`},
		{"a tag", "-b change .", push("refs/tags/v1", "0000000"), nil, 1, `::error file=bad.yaml`},
		{"a path", "-b wrong in/repo", push("refs/heads/wrong", ""), with{"paths": "./in/repo"}, 1, `::error file=d.yaml,`},
		{"a path that paths lacks", "-b merge repo", pull, nil, 1, `::warning::.*Set the input paths`},
	} {
		t.Run(test.name, func(t *testing.T) {
			workspace := t.TempDir()
			runGit(t, workspace, "git clone -q --depth=1 file://"+origin+" "+test.clone)
			all := maps.Clone(test.event)
			maps.Copy(all, test.inputs)
			expectAction(t, workspace, all, test.status, test.log)
		})
	}
}

func TestActionFetchesTheBaseOfASubmodule(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	base := runGit(t, dir, `git init -qb main library; cd library; add a first; cd ..
		git init -qb main origin; cd origin; git submodule -q add "file://$PWD/../library" 'the lib'; add b own
		(cd ../library; add a second); git submodule -q update --remote 2>/dev/null; git commit -qam change; git rev-parse HEAD^
		git clone -q --depth=1 --recurse-submodules --shallow-submodules "file://$PWD" ../workspace`)[0]
	with := map[string]string{"github.event.pull_request.base.sha": base, "args": "--strict"}
	expectAction(t, dir+"/workspace", with, 0, `orphaned +ConfigMap default/first`)
}

func TestActionAcceptsAnExceptedDownload(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("jq"); err != nil {
		t.Skip("skipped: it needs jq")
	}
	const remote = "resources: ['https://example.com/map.yaml']"
	workspace := writeFiles(t, t.TempDir(), map[string]string{
		"private/kustomization.yaml": remote, "public/kustomization.yaml": remote,
		"celgate.yaml": "exceptions: [{path: private, cause: needs-download, reason: needs a login}]",
	})
	base := runGit(t, workspace, "git init -q; add map first; git rev-parse HEAD; add map second")[0]
	with := map[string]string{
		"github.event.pull_request.base.sha": base, "paths": "private\nmap.yaml", "pull-args": "--allow-host none.example.com",
	}
	expectAction(t, workspace, with, 0, "have exceptions")
	with["paths"] = "."
	expectAction(t, workspace, with, 2, "(?s)Cannot pull.*::error::celgate pull has failed.*Summary:\n❌")
	with["paths"] = "private"
	with["pull-args"] = "--wrong"
	expectAction(t, workspace, with, 2, "unknown flag")
}

func TestActionSendsItsTokenOnlyToItsRepository(t *testing.T) {
	t.Parallel()
	var headers sync.Map
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		headers.Store(strings.TrimSuffix(r.URL.Path, "/info/refs"), strings.Join(r.Header.Values("Authorization"), ","))
		http.NotFound(w, r)
	}))
	defer server.Close()
	workspace := writeFiles(t, t.TempDir(), map[string]string{
		"own/kustomization.yaml":   "resources: ['" + server.URL + "/acme/fleet.git//a?ref=production']",
		"other/kustomization.yaml": "resources: ['" + server.URL + "/acme/fleet2.git//a?ref=production']",
	})
	runGit(t, workspace, "git init -q; git remote add origin "+server.URL+"/acme/fleet; git config http."+server.URL+"/.extraheader 'Authorization: token'")
	expectAction(t, workspace, nil, 2, "Cannot pull")
	for path, want := range map[string]string{"/acme/fleet.git": "token", "/acme/fleet2.git": ""} {
		if got, _ := headers.Load(path); got != want {
			t.Errorf("%s got the header %v, want %q", path, got, want)
		}
	}
}
