package helm

import (
	"strings"
	"testing"

	"github.com/celgate/celgate/go/cmd/celgate/internal/input/repository"
)

func TestFilesBelongToTheOutermostChartThatUsesThem(t *testing.T) {
	byDir := map[string]*repository.File{"/a": {}, "/a/charts/b": {}, "/a/examples/c": {}}
	for path, want := range map[string][2]string{
		"/a/templates/web.yaml": {"/a", "templates"}, "/a/charts/b/Chart.yaml": {"/a", "charts"}, "/a/prod-values.yaml": {"/a", "prod-values.yaml"},
		"/a/examples/c/values.yaml": {"/a/examples/c", "values.yaml"}, "/a/examples/templates/web.yaml": {}, "/a/namespace.yaml": {},
	} {
		if owner, entry := ownerOf(path, byDir); owner != byDir[want[0]] || entry != want[1] {
			t.Errorf("%s: got the entry %q, want %q", path, entry, want)
		}
	}
}

func TestOnlyMissingValuesGetTheHintAboutValues(t *testing.T) {
	for text, want := range map[string]bool{
		"execution error at (c/templates/a.yaml:1:3): host is required": true, "parse error at (c/templates/a.yaml:1): unclosed action": false,
		"validation: chart.metadata.version is required": false,
	} {
		if failure := new(release).failure(nil, text); strings.Contains(failure.Text, "Give it values") != want {
			t.Errorf("got %q", failure.Text)
		}
	}
}
