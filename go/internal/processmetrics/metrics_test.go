package processmetrics

import (
	"maps"
	"os"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
)

func TestSourceVersionIsCargos(t *testing.T) {
	manifest, err := os.ReadFile("../../../Cargo.toml")
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(manifest), "\nversion = \""+sourceVersion+"\"\n") {
		t.Errorf("Cargo.toml has another version than %s", sourceVersion)
	}
}

func TestVersionOfRequiredModule(t *testing.T) {
	for want, required := range map[string]debug.Module{
		"7.1.0":       {Path: module, Version: "v7.1.0"},
		"7.2.0-rc.1":  {Path: module, Version: "v7.2.0-rc.1-k8s1.36"},
		sourceVersion: {Path: module, Version: "v0.0.0", Replace: &debug.Module{Path: "../.."}},
	} {
		if got := versionAmong([]*debug.Module{{Path: module + "/testing", Version: "v9.0.0"}, &required}); got != want {
			t.Errorf("%+v has the version %s, want %s", required, got, want)
		}
	}
}

func TestModes(t *testing.T) {
	for _, test := range []struct{ added, want []Mode }{
		{[]Mode{Normal, Normal}, []Mode{Normal}},
		{[]Mode{Normal, Verify, Normal}, []Mode{Verify}},
		{[]Mode{Plain, Verify}, []Mode{Plain, Verify}},
	} {
		c := &collector{modes: map[Mode]bool{}}
		for _, mode := range test.added {
			c.add(mode)
		}
		if got := slices.Sorted(maps.Keys(c.currentModes())); !slices.Equal(got, test.want) {
			t.Errorf("plugins in %v give %v, want %v", test.added, got, test.want)
		}
	}
}
