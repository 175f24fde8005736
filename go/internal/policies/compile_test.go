package policies

import (
	"errors"
	"fmt"
	"testing"

	v1 "k8s.io/api/admissionregistration/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

func storedPolicy(name, uid, version string) *v1.ValidatingAdmissionPolicy {
	return &v1.ValidatingAdmissionPolicy{ObjectMeta: metav1.ObjectMeta{Name: name, UID: types.UID(uid), ResourceVersion: version}}
}

func TestCompiledOncePerVersion(t *testing.T) {
	compilations := 0
	create := func(*v1.ValidatingAdmissionPolicy) (int, error) { compilations++; return compilations, nil }
	var cache compiled[*v1.ValidatingAdmissionPolicy, int]
	first := storedPolicy("a", "u", "1")
	for _, step := range []struct {
		what   string
		object *v1.ValidatingAdmissionPolicy
		want   int
	}{
		{"first", first, 1},
		{"same object", first, 1},
		{"same version listed anew", storedPolicy("a", "u", "1"), 1},
		{"new version", storedPolicy("a", "u", "2"), 2},
		{"another object of that name", storedPolicy("a", "v", "2"), 3},
		{"no version", storedPolicy("a", "v", ""), 4},
		{"no version either", storedPolicy("a", "v", ""), 5},
	} {
		if got, err := cache.get(step.object, create); err != nil || got != step.want {
			t.Errorf("%s: %d, want %d (%v)", step.what, got, step.want, err)
		}
	}
	cache.sweep()
	cache.sweep()
	if len(cache.entries) != 0 {
		t.Errorf("%d entries are kept that nothing uses", len(cache.entries))
	}
}

func TestCompileErrorsAreNotCached(t *testing.T) {
	var cache compiled[*v1.ValidatingAdmissionPolicy, int]
	policy := storedPolicy("a", "u", "1")
	if _, err := cache.get(policy, func(*v1.ValidatingAdmissionPolicy) (int, error) { return 0, errors.New("x") }); err == nil {
		t.Error("no error")
	}
	if got, err := cache.get(policy, func(*v1.ValidatingAdmissionPolicy) (int, error) { return 7, nil }); err != nil || got != 7 {
		t.Errorf("%d %v", got, err)
	}
}

func TestFill(t *testing.T) {
	var cache compiled[*v1.ValidatingAdmissionPolicy, string]
	var objects []*v1.ValidatingAdmissionPolicy
	for i := range 100 {
		objects = append(objects, storedPolicy(fmt.Sprint(i), "u", "1"))
	}
	cache.fill(objects, func(p *v1.ValidatingAdmissionPolicy) (string, error) {
		if p.Name == "7" {
			return "", errors.New("x")
		}
		return "filled " + p.Name, nil
	})
	for _, object := range objects {
		got, err := cache.get(object, func(*v1.ValidatingAdmissionPolicy) (string, error) { return "got", nil })
		if want := map[bool]string{true: "got", false: "filled " + object.Name}[object.Name == "7"]; err != nil || got != want {
			t.Errorf("%s: %q %v", object.Name, got, err)
		}
	}
}
