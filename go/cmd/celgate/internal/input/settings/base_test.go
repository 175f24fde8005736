//go:build unix

package settings

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
)

// openBase runs a script in a new directory, and opens the base in the directory in which the script ends.
func openBase(t *testing.T, script, args string) (b *Base, top string, err error) {
	top = files.Canonical(t.TempDir())
	t.Chdir(top)
	t.Setenv("GIT_CONFIG_GLOBAL", "/dev/null")
	output, err := exec.Command("sh", "-ec", `put() { mkdir -p "$(dirname "$1")"; echo "$2" >"$1"; }
		commit() { git init -q; git add -A; git -c user.name=test -c user.email=test@example.com commit -qm test; }
		pin() { put celgate.lock "{format: 1, downloads: [{kind: file, url: $1, digest: 'sha256:$(printf %064d $2)'}]}"; }
		mkdir repo; cd repo; put apps/a.yaml; `+script+"; pwd").Output()
	if err != nil {
		t.Fatalf("%s: %s", script, err)
	}
	t.Chdir(strings.TrimSpace(string(output)))
	s := New()
	flags := pflag.NewFlagSet("", pflag.PanicOnError)
	s.AddPipelineFlags(flags)
	s.AddBaseFlag(flags)
	_ = flags.Parse(strings.Fields(args)) // it panics
	if err := s.Resolve(Invocation{Flags: flags, Paths: flags.Args(), Keys: KeysExcept()}); err != nil {
		return nil, "", err
	}
	closeBase, err := s.OpenBase()
	if err == nil {
		t.Cleanup(closeBase)
	}
	return s.Base, top, err
}

// describe writes BASE for the copy of a commit.
func describe(b *Base, top string) string {
	text := fmt.Sprintf("root=%s paths=%s as=%s policies=%s with=%s namespace=%s same=%t pins=%d excluded=%t %s", b.Root, b.Paths, mapPaths(b.Paths, b.Rename),
		b.Policies, b.With, b.Namespace, b.HasSameSettings(), len(b.Downloads.Lock), b.Exclude.Match(b.Root+"/apps/a.yaml"), b.Warnings)
	for _, c := range b.Charts {
		text += fmt.Sprintf(" %s=%s%s", c.Release, c.Path, c.Values)
	}
	if !b.IsDirectory {
		text = strings.ReplaceAll(text, b.Root, "BASE")
	}
	return strings.ReplaceAll(text, top+"/", "")
}

func TestSettingsOfTheBase(t *testing.T) {
	const chart = "put c/Chart.yaml 'name: shop'; put v.yaml; "
	const listed = "put celgate.yaml 'charts: [{path: c, release: r, values: [v.yaml]}]'; "
	for _, test := range []struct{ name, script, args, want string }{
		{"own file", "put celgate.yaml 'namespace: old'; commit; put celgate.yaml 'namespace: new'", "--base HEAD .", "paths=[BASE]|namespace=old same=false"},
		{"flags win", "put celgate.yaml 'namespace: old'; commit", "--base HEAD -n flag --exclude apps/a.yaml .", "namespace=flag same=true|excluded=true"},
		{"named file", "put x.yaml 'namespace: old'; commit; put x.yaml 'namespace: new'", "--base HEAD --config x.yaml .", "namespace=old"},
		{"only charts differ", chart + "put celgate.yaml '{}'; commit; " + listed + ":", "--base HEAD .", "same=true"},
		{"no file", chart + "commit; " + listed + ":", "--base HEAD .", "has no celgate.yaml|r=BASE/c[BASE/v.yaml]"},
		{"invalid file", "put celgate.yaml 'x: y'; commit; put celgate.yaml 'exclude: [/apps]'", "--base HEAD .", "cannot be read: celgate.yaml:|excluded=true"},
		{"protected file", chart + listed + "echo 'policies: [apps]' >>celgate.yaml; commit; cp -R . ../main; rm -r c", "--base HEAD --config ../main/celgate.yaml .",
			"policies=[../main/apps]|r=BASE/c[BASE/v.yaml]|same=true"},
		{"paths of flags", "put .gitignore ignored; commit; put added/a.yaml; put ignored/a.yaml; put ../other/a.yaml",
			"--base HEAD -p apps -p added -p ignored -p ../other -w cluster apps added ignored",
			"paths=[BASE/apps]|policies=[BASE/apps ignored ../other] with=[cluster]|objects in ignored are checked as new"},
		{"paths that leave the checkout", "put ../other/a.yaml; put celgate.yaml 'policies: [apps, ../other]'; commit", "--base HEAD .", "policies=[BASE/apps other]"},
		{"chart outside the checkout", "put ../c/Chart.yaml; put celgate.yaml 'crds: [{path: ../c}]'; commit", "--base HEAD .", "excluded=false []"},
		{"subdirectory", "commit; cd apps", "--base HEAD a.yaml", "root=BASE paths=[BASE/apps/a.yaml] as=[a.yaml]"},
		{"other pin", "pin a 1; commit; pin a 2", "--base HEAD .", "same=false"},
		{"other reference", "pin a 1; commit; pin b 2", "--base HEAD .", "same=true pins=2"},
		{"no git", ":", "--base HEAD .", "not in a git checkout"},
		{"no revision", "commit", "--base other .", "no such branch"},
		{"option", "commit", "--base=--all .", "must be one branch"},
		{"empty", ":", "--base= .", "needs a branch"},
		{"with old", ":", "--base HEAD --old apps .", "mutually exclusive"},
		{"with stdin", ":", "--base HEAD -", "standard input"},
		{"with dry run", ":", "--base HEAD --dry-run .", "does not work with"},

		{"old repository", chart + "cp -R . ../before; " + listed + ":", "--old ../before .", "root=before paths=[before] as=[.]|r=before/c[before/v.yaml]"},
		{"old repository for a part", "cp -R . ../before; commit", "--old ../before apps", "root=before paths=[before/apps] as=[apps]"},
		{"old part", "commit; cp -R . ../before", "--old ../before/apps .", "root=before paths=[before/apps] as=[apps]"},
		{"old sibling", "put old/b.yaml; commit", "--old old apps", "paths=[repo/old] as=[apps]"},
		{"old inside", "put tmp/old/apps/a.yaml", "--old tmp/old --exclude tmp .", "paths=[repo/tmp/old]|excluded=false"},
		{"several old", "put db/b.yaml; cp -R apps ../x; cp -R db ../y", "--old ../y --old ../x apps db", "paths=[y x] as=[db apps]"},
		{"old chart", chart + listed + "cp -R c ../shop-1", "--old ../shop-1 .", "paths=[shop-1] as=[c]|r=shop-1[repo/v.yaml]"},
		{"old chart beside its values", chart + "cp -R . ../before; " + listed + "commit; git init -q ../before", "--old ../before/c c", "r=before/c[before/v.yaml]"},
		{"moved chart", chart + "put celgate.yaml '{}'; cp -R . ../before; " + listed + "mv ../before/c ../before/d", "--old ../before .", "r=before/d[before/v.yaml]"},
	} {
		t.Run(test.name, func(t *testing.T) {
			b, top, err := openBase(t, test.script, test.args)
			got := fmt.Sprint(err)
			if err == nil {
				got = describe(b, top)
			}
			for want := range strings.SplitSeq(test.want, "|") {
				if !strings.Contains(got, want) {
					t.Errorf("want %q in %s", want, got)
				}
			}
		})
	}
}

func TestNamesOfTheBase(t *testing.T) {
	b, top, err := openBase(t, "commit; cd apps", "--base HEAD .")
	if err != nil {
		t.Fatal(err)
	}
	for _, root := range []string{b.Root, files.Relative(files.Canonical("."), b.Root)} {
		text := strings.ReplaceAll(`BASE/apps/a.yaml:1 needs "BASE/apps2/b.yaml" in BASE/apps`, "BASE", root)
		if got := b.Rename(text); got != `a.yaml:1 needs "../apps2/b.yaml" in .` {
			t.Errorf("Rename(%s) = %s", text, got)
		}
		if got := b.Current(root + "/apps/a.yaml"); got != top+"/repo/apps/a.yaml" || got != b.Current("a.yaml") {
			t.Errorf("Current returns %s", got)
		}
	}
}
