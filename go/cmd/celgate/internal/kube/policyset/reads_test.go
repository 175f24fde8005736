package policyset

import (
	"strings"
	"testing"

	v1 "k8s.io/api/admissionregistration/v1"
)

func TestReads(t *testing.T) {
	variables := []v1.Variable{
		{Name: "pod", Expression: "object.kind == 'Pod' ? object.spec : object.spec.template.spec"},
		{Name: "all", Expression: "variables.pod.containers + variables.pod.?initContainers.orValue([])"},
		{Name: "unused", Expression: "object.data.a == ''"},
		{Name: "loop", Expression: "variables.loop"},
	}
	for _, test := range []struct{ expression, read, unread string }{
		{"object.data.a == 'x'", "data.a", "data.b"},
		{"object.data['a'] == 'x' && object != null", "data.a", "data.b"},
		{"object.data[request.name] == 'x'", "data.b", "spec.a"},
		{"has(object.data.a) && size(object.data) > 1 && 'a' in object.data && size(object.type) > 1", "type", "data.a"},
		{"object.spec == oldObject.spec", "spec.containers.image", "data.a"},
		{"variables.all.all(c, c.image != '')", "spec.template.spec.initContainers.image", "spec.containers.args"},
		{"variables.all.filter(c, has(c.env)).map(c, c.env).flatten().exists(e, e.value == '')", "spec.containers.env.value", "spec.containers.env.name"},
		{"object.spec.containers.map(c, c.name == '', c.image).join() == ''", "spec.containers.name", "spec.containers.args"},
		{"object.data.all(k, v, v != '')", "data.a", "spec.a"},
		{"object.spec.containers.all(i, c, c.image != '')", "spec.containers.image", "spec.replicas"},
		{"'-x' in object.spec.containers[0].args", "spec.containers.args", "spec.containers.image"},
		{"object.?spec.optMap(s, s.a).orValue('') == ''", "spec.a", "spec.b"},
		{"[1].all(object, object == 1) && {'k': .object.spec}.k.a == variables.loop", "spec.a", "data.a"},
		{"object.spec.containers.sortBy(c, c.name)[0].image == ''", "spec.containers.image", "data.a"},
	} {
		policy := &Policy{Spec: v1.ValidatingAdmissionPolicySpec{Variables: variables, Validations: []v1.Validation{{Expression: test.expression}}}}
		reads := policy.Reads(Validation)
		for path, want := range map[string]bool{test.read: true, test.unread: false} {
			if got := reads.Includes(strings.Split("object."+path, ".")); got != want {
				t.Errorf("%s reads %s: %t, want %t", test.expression, path, got, want)
			}
		}
	}
}

func TestPresenceTests(t *testing.T) {
	for expression, want := range map[string][2]bool{
		"has(object.data.a)": {true, true}, "object.data[?'a'].hasValue()": {true, true}, "has(object.data)": {true, false}, "object != null": {},
	} {
		reads := new(Policy).ReadsOf(expression)
		if got := [2]bool{reads.Tests(Path{"object", "data"}), reads.TestsKeys(Path{"object", "data"})}; got != want {
			t.Errorf("%s: got %v, want %v", expression, got, want)
		}
	}
}
