package applyconfiguration

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
)

// Benchmarks take the schemas of all kinds, which have all fields of the Go types like those of a server.

var benchmarks = []struct{ name, configuration string }{
	{"NewLabel", `{"metadata":{"labels":{"team":"a"}}}`},
	{"SameLabel", `{"metadata":{"labels":{"app":"web"}}}`},
	{"NewEnv", `{"spec":{"containers":[{"name":"web","env":[{"name":"REGION","value":"eu"}]}]}}`},
}

func BenchmarkApply(b *testing.B) {
	object := pod()
	for _, test := range benchmarks {
		configuration := parse(b, test.configuration)
		b.Run(test.name, func(b *testing.B) {
			change := Compile(builtin(), object, configuration)
			b.ReportAllocs()
			for b.Loop() {
				if _, _, supported := change.Apply(object); !supported {
					b.Fatal("does not fit")
				}
			}
		})
	}
}

func BenchmarkUpstream(b *testing.B) {
	object := pod()
	for _, test := range benchmarks {
		configuration := parse(b, test.configuration)
		b.Run(test.name, func(b *testing.B) {
			converter := builtin()
			b.ReportAllocs()
			for b.Loop() {
				if _, err := upstream(converter, object, configuration); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

func BenchmarkCompile(b *testing.B) {
	object := pod()
	for _, test := range benchmarks {
		configuration := parse(b, test.configuration)
		b.Run(test.name, func(b *testing.B) {
			converter := builtin()
			b.ReportAllocs()
			for b.Loop() {
				if Compile(converter, object, configuration) == nil {
					b.Fatal("does not compile")
				}
			}
		})
	}
}

func BenchmarkAccepts(b *testing.B) {
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(pod())
	if err != nil {
		b.Fatal(err)
	}
	for name, object := range map[string]runtime.Object{"Pod": pod(), "CustomResource": &unstructured.Unstructured{Object: content}} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if !Accepts(builtin(), object) {
					b.Fatal("does not fit")
				}
			}
		})
	}
}
