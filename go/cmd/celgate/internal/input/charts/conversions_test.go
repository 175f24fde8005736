package charts

import (
	"fmt"
	"math"
	"testing"
	"text/template"

	"helm.sh/helm/v4/pkg/chart/common"
	chart "helm.sh/helm/v4/pkg/chart/v2"
	"helm.sh/helm/v4/pkg/engine"
)

func TestConversionsAreHelms(t *testing.T) {
	values := []any{
		nil, "", "null", "a: {b: [1, yes, ~]}", "- a", "a: [", "\x7f", 1e21, 3, math.NaN(), []string{"a"}, []any{}, []any(nil), map[string]any(nil),
		map[string]any{"a": map[string]any{"b": nil}}, common.Values{"a": common.Values{}}, (*chart.Metadata)(nil), chart.Metadata{Name: "a"},
	}
	own, restore := RepeatableFunctions("", Epoch)
	defer restore()
	for _, text := range []string{
		`{{ toYaml $v }} {{ toYaml $v }} {{ toYaml (dict "k" $v) | fromYaml }}`,
		`{{ fromYaml $v | printf "%#v" }}`,
		`{{ set (fromYaml $v).a "c" 1 }} {{ fromYaml $v }}`,
		`{{ deepCopy $v | printf "%#v" }}`,
		`{{ deepCopy (dict "k" $v "l" (list $v 1)) | printf "%#v" }}`,
		`{{ set (deepCopy $v).a "c" 1 }} {{ $v }}`,
		`{{ deepCopy . | toJson }}`,
	} {
		c := &chart.Chart{Metadata: &chart.Metadata{Name: "a"}, Templates: []*common.File{{Name: "templates/a", Data: []byte("{{ $v := .Values.v }}" + text)}}}
		for _, value := range values {
			render := func(functions template.FuncMap) string {
				return fmt.Sprint(engine.Engine{CustomTemplateFuncs: functions}.RenderWithContext(t.Context(), c, common.Values{"Values": common.Values{"v": value}}))
			}
			want := render(nil)
			if got := render(own); got != want {
				t.Errorf("%s with %#v:\n got %s\nwant %s", text, value, got, want)
			}
		}
	}
}
