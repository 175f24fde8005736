package fluxtest

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/rogpeppe/go-internal/txtar"
	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/yaml"
)

// testCase is an unpacked archive.
type testCase struct {
	dir, repository string
	// digest covers all input of the controllers.
	digest string
	// known has the reasons of known differences, by unit.
	known map[string]string
	// hasBase is true if the repository has two commits.
	hasBase bool
}

// bootstrap is added to each archive. Variables in the other units are not substituted, as it has no postBuild.
const bootstrap = `
-- GitRepository --
flux-system: {}
-- Kustomization --
flux-system: {path: ./cluster, targetNamespace: null, serviceAccountName: kustomize-controller}
-- celgate.yaml --
clusters: [{name: test, entryPoints: [cluster]}]
`

// The tags of the repository's commits.
const (
	firstTag  = "repository"
	secondTag = "next"
)

const rootUnit = "Kustomization flux-system/flux-system"

func unpack(archive, dir string) *testCase {
	tc := &testCase{dir: dir, repository: filepath.Join(dir, "git", "repository")}
	var defaults map[string]json.RawMessage
	check(yaml.Unmarshal(must(os.ReadFile("testdata/defaults.yaml")), &defaults))
	hash := sha256.New()
	for _, file := range append(txtar.Parse([]byte(bootstrap)).Files, must(txtar.ParseFile(archive)).Files...) {
		name, target, isLink := strings.Cut(file.Name, " -> ")
		path := filepath.Join(tc.repository, name)
		if strings.HasPrefix(name, "/") {
			path = filepath.Join(dir, name)
		}
		switch {
		case name == "/differences.yaml":
			check(yaml.Unmarshal(file.Data, &tc.known))
			continue
		case name == "/next":
			tc.beginSecondVersion(strings.Fields(string(file.Data)))
		case defaults[name] != nil:
			tc.writeObjects(name, defaults[name], file.Data)
		case isLink:
			check(os.MkdirAll(filepath.Dir(path), 0o700))
			check(os.Symlink(target, path))
		default:
			writeFile(path, file.Data)
		}
		fmt.Fprintf(hash, "%q %q %q", file.Name, file.Data, defaults[name])
	}
	tc.digest = fmt.Sprintf("%x", hash.Sum(nil))
	if tc.hasBase {
		commitTree(tc.repository, tc.repository, secondTag)
	} else {
		tc.commit()
	}
	return tc
}

func (tc *testCase) beginSecondVersion(removed []string) {
	tc.commit()
	tc.hasBase = true
	for _, pattern := range removed {
		for _, path := range glob(tc.repository, pattern) {
			check(os.RemoveAll(path))
		}
	}
}

func (tc *testCase) writeObjects(kind string, defaults, text []byte) {
	var specs map[string]json.RawMessage
	check(yaml.UnmarshalStrict(text, &specs))
	for name, spec := range specs {
		own := fmt.Appendf(nil, `{"kind": %q, "metadata": {"name": %q, "namespace": "flux-system"}, "spec": %s}`, kind, name, spec)
		merged := must(jsonpatch.MergePatch(bytes.ReplaceAll(defaults, []byte("NAME"), []byte(name)), own))
		writeFile(tc.fileOf(kind, name), must(yaml.JSONToYAML(merged)))
		if isUnit(kind) {
			writeFile(tc.fileOf("Namespace", name), fmt.Appendf(nil, "apiVersion: v1\nkind: Namespace\nmetadata: {name: %s}\n", name))
		}
	}
}

func (tc *testCase) fileOf(kind, name string) string {
	return filepath.Join(tc.repository, "cluster", kind+"-"+name+".yaml")
}

// flags returns the arguments of the controllers' Deployments, by name.
func (tc *testCase) flags() map[string][]string {
	flags := map[string][]string{}
	for _, file := range glob(tc.repository, "cluster/*-controller.yaml") {
		var d appsv1.Deployment
		check(yaml.Unmarshal(must(os.ReadFile(file)), &d))
		flags[d.Name] = d.Spec.Template.Spec.Containers[0].Args
	}
	return flags
}

func isUnit(kind string) bool { return kind == "Kustomization" || kind == "HelmRelease" }

// commit makes the git repositories. Their commits have the same hashes in each run, as these reach charts.
func (tc *testCase) commit() {
	for _, dir := range glob(tc.dir, "git/*") {
		trees := glob(dir, "*")
		if dir == tc.repository {
			trees = []string{dir}
		}
		initRepository(dir)
		for _, tree := range trees {
			commitTree(dir, tree, filepath.Base(tree))
		}
	}
}

func initRepository(dir string) {
	git(dir, "init", "--initial-branch=main", "--object-format=sha1")
	git(dir, "remote", "add", "origin", "http://"+originHost+"/git/"+filepath.Base(dir))
}

func commitTree(dir, tree, tag string) {
	git(dir, "read-tree", "--empty")
	git(dir, "--work-tree="+tree, "add", "--all", "--force")
	git(dir, "-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "--allow-empty", "--message=test")
	git(dir, "tag", tag)
}

func git(dir string, args ...string) {
	command := exec.Command("git", args...)
	command.Dir = dir
	command.Env = []string{"GIT_CONFIG_NOSYSTEM=1", "GIT_AUTHOR_DATE=2020-01-01T00:00:00Z", "GIT_COMMITTER_DATE=2020-01-01T00:00:00Z"}
	if output, err := command.CombinedOutput(); err != nil {
		panic(fmt.Sprintf("git %s: %s: %s", args, err, output))
	}
}

func glob(dir, pattern string) []string { return must(filepath.Glob(filepath.Join(dir, pattern))) }

func writeFile(path string, content []byte) {
	check(os.MkdirAll(filepath.Dir(path), 0o700))
	check(os.WriteFile(path, content, 0o600))
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
