package fluxtest

import (
	"flag"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/celgate/celgate/go/cmd/celgate/internal/e2e/pairtest"
)

var update = flag.Bool("update", false, "record the results of the controllers")

func TestSameResultsAsControllers(t *testing.T) {
	pairtest.Need(t, "test-flux", "CELGATE_FLUX", "CELGATE_KUBE_APISERVER", "CELGATE_ETCD")
	eachCase(t, func(t *testing.T, tc *testCase, recording string) {
		entries := record(t, tc)
		if *update {
			writeRecording(recording, entries)
		}
		compare(t, tc, entries)
	})
}

func TestSameResultsAsRecorded(t *testing.T) {
	eachCase(t, func(t *testing.T, tc *testCase, recording string) {
		t.Parallel()
		entries := readRecording(recording)
		if entries[0].Digest != tc.digest {
			t.Fatal("the case has changed: run `make test-flux ARGS=-update`")
		}
		compare(t, tc, entries)
	})
}

func eachCase(t *testing.T, run func(t *testing.T, tc *testCase, recording string)) {
	pairtest.Need(t, "test-flux", "CELGATE_COMMAND")
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("skipped: the git server needs git")
	}
	for _, archive := range glob("testdata", "*.txtar") {
		name := strings.TrimSuffix(archive, ".txtar")
		// The flag -artifacts of go test keeps the files.
		t.Run(filepath.Base(name), func(t *testing.T) { run(t, unpack(archive, t.ArtifactDir()), name+".jsonl") })
	}
}
