package main

import (
	"cmp"
	"fmt"
	"runtime/debug"
	"strings"

	baseversion "k8s.io/component-base/version"

	"github.com/celgate/celgate/go/cmd/celgate/internal/cluster/apiserver"
)

// make sets these through the linker. In other builds they are empty.
var version, sourceCommit string

// versionText returns what --version prints after the command's name.
func versionText() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		info = &debug.BuildInfo{}
	}
	text := fmt.Sprintf("%s (Kubernetes %s, policies evaluated by %s",
		cmp.Or(version, moduleVersion(info)), baseversion.DefaultKubeBinaryVersion, apiserver.Engine())
	if source := cmp.Or(sourceCommit, recordedCommit(info)); source != "" {
		text += ", commit " + source
	}
	return text + ")"
}

// moduleVersion returns the version that `go install` has built.
func moduleVersion(info *debug.BuildInfo) string {
	if number, ok := strings.CutPrefix(info.Main.Version, "v"); ok {
		return number
	}
	return "from source"
}

// recordedCommit returns the commit that `go build` records in a checkout. A module that `go install` downloads has
// none, but its version is a tag.
func recordedCommit(info *debug.BuildInfo) string {
	var revision, suffix string
	for _, setting := range info.Settings {
		switch {
		case setting.Key == "vcs.revision":
			revision = setting.Value
		case setting.Key == "vcs.modified" && setting.Value == "true":
			suffix = "-dirty"
		}
	}
	if revision == "" {
		return ""
	}
	return fmt.Sprintf("%.12s%s", revision, suffix)
}
