package processmetrics

import (
	"runtime/debug"
	"strings"
	"sync"
)

const module = "github.com/celgate/celgate/go"

// sourceVersion is the version in Cargo.toml. packaging/release/tag sets both.
const sourceVersion = "0.1.0"

// version returns celgate's version.
var version = sync.OnceValue(func() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return sourceVersion
	}
	return versionAmong(info.Deps)
})

// versionAmong prefers the version that a program requires, as packaging/module can give a commit any version.
func versionAmong(dependencies []*debug.Module) string {
	for _, dependency := range dependencies {
		if release, ok := strings.CutPrefix(dependency.Version, "v"); ok && dependency.Path == module && dependency.Replace == nil {
			release, _, _ = strings.Cut(release, "-k8s")
			return release
		}
	}
	return sourceVersion
}
