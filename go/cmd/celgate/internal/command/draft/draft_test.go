package draft

import (
	"errors"
	"os"
	"testing"

	"github.com/xeipuuv/gojsonschema"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/cause"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/manifests"
)

func TestOnlyUnambiguousDirectoriesAreTestData(t *testing.T) {
	for file, want := range map[string]string{
		"pkg/testdata/a/fixtures/b.yaml": "pkg/testdata", "src/__fixtures__/a.yaml": "src/__fixtures__", "test/e2e/a.yaml": "test/e2e", "tests/a.yaml": "tests",
		"test/a.yaml": "", "overlays/tests/a.yaml": "", "clusters/e2e/a.yaml": "", "testdata.yaml": "",
	} {
		if got := TestDirOf(file); got != want {
			t.Errorf("%s: got %q, want %q", file, got, want)
		}
	}
}

func TestTextFollowsTheSchema(t *testing.T) {
	full := &Draft{
		Snapshot: "s", notes: []note{{path: "a chart", variables: []string{"A"}, lacksCRD: true, isTooLarge: true, isChart: true, isBinding: true}},
		blocked: []*deployment.Failure{{Place: manifests.Place{File: "a, b"}, Cause: cause.NeedsPlugin}},
	}
	full.Exclude("a: #b", "why")
	schema, readErr := os.ReadFile("../../../../../../docs/celgate.schema.json")
	for _, d := range []*Draft{{}, full} {
		text, _ := d.Text()
		value, decodeErr := manifests.DecodeSettings([]byte(text))
		result, err := gojsonschema.Validate(gojsonschema.NewBytesLoader(schema), gojsonschema.NewBytesLoader(value))
		if err := errors.Join(readErr, decodeErr, err); err != nil || !result.Valid() {
			t.Errorf("%v, %v in\n%s", result, err, text)
		}
	}
}
