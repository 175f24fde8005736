package jsonpatch

import "testing"

// BenchmarkPatch compares a prepared patch with upstream's patcher.
func BenchmarkPatch(b *testing.B) {
	for _, c := range []struct {
		name       string
		operations []Operation
	}{
		{"add-label", []Operation{op("add", "/metadata/labels/team", "a")}},
		{"same-label", []Operation{op("replace", "/metadata/labels/app", "web")}},
		{"add-three-labels", []Operation{op("add", "/metadata/labels/a", "a"), op("add", "/metadata/labels/b", "a"), op("add", "/metadata/labels/c", "a")}},
		{"append-container", []Operation{op("add", "/spec/containers/-", sidecar)}},
	} {
		pod := decodeObject(b, "pod")
		b.Run(c.name+"/celgate", func(b *testing.B) {
			p := Compile(pod, c.operations)
			b.ReportAllocs()
			for b.Loop() {
				p.Apply(pod)
			}
		})
		b.Run(c.name+"/celgate-compile", func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				Compile(pod, c.operations)
			}
		})
		b.Run(c.name+"/upstream", func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if _, err := upstream(pod, c.operations); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
