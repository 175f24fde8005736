// Package startup reduces process startup time, most of which goes to initializing Kubernetes' packages, and tunes the
// garbage collector.
//
// Go initializes packages in the order of their paths, each once its imports are ready. So this one runs before those of
// k8s.io as long as it imports few of them.
package startup

import "k8s.io/kubectl/pkg/util/i18n"

// Ballast makes garbage collections rare while the heap is small. A short command would spend a third of its time on them.
// Nothing touches it, so it takes no memory.
var Ballast = make([]byte, 48<<20)

func init() {
	// Kubectl's packages would unpack translations for their help texts. It fails only if they have done so already.
	_ = i18n.SetLoadTranslationsFunc(func() error { return nil })
}
