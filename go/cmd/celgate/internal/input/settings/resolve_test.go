package settings

import (
	"errors"
	"fmt"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"
	"github.com/spf13/pflag"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
)

// resolveIn resolves arguments in a directory with some files.
func resolveIn(t *testing.T, archive string, args ...string) *Settings {
	t.Chdir(t.TempDir())
	s, flags := New(), pflag.NewFlagSet("", pflag.ContinueOnError)
	s.AddPipelineFlags(flags)
	if err := errors.Join(txtar.Write(txtar.Parse([]byte(archive)), "."), flags.Parse(args)); err != nil {
		t.Fatal(err)
	}
	if err := s.Resolve(Invocation{Flags: flags, Paths: flags.Args(), Keys: KeysExcept()}); err != nil {
		t.Fatal(err)
	}
	return s
}

func TestVariablesKeepTheirText(t *testing.T) {
	s := resolveIn(t, "-- celgate.yaml --\nvariables: {A: 1.10, B: 010, C: yes, N: 0x1F, E: &e 1e3, F: *e, G: 2001-01-01}")
	if got, want := fmt.Sprint(s.Variables), "map[A:1.10 B:010 C:yes E:1e3 F:1e3 G:2001-01-01 N:0x1F]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestRootDoesNotDependOnTheSettings(t *testing.T) {
	const archive = `-- repo/.git/HEAD --
-- repo/deploy/celgate.yaml --
-- repo/trusted/.git/HEAD --
-- repo/trusted/celgate.yaml --
-- main/.git/HEAD --
-- main/deploy/celgate.yaml --
-- copy.yaml --
`
	for config, scope := range map[string]string{
		"": "repo/deploy", "repo/deploy/celgate.yaml": "repo/deploy", "main/deploy/celgate.yaml": "repo/deploy", "repo/trusted/celgate.yaml": "repo", "copy.yaml": "repo",
	} {
		if s := resolveIn(t, archive, "--config="+config, "repo/deploy"); s.Root != files.Canonical("repo") || s.Scope != files.Canonical(scope) {
			t.Errorf("--config=%s: the root is %s, and the scope %s", config, s.Root, s.Scope)
		}
	}
}
