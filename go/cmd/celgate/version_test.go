package main

import (
	"runtime/debug"
	"strings"
	"testing"
)

func TestVersionNamesTheCommit(t *testing.T) {
	version, sourceCommit = "0.2.0", "0123456789ab"
	t.Cleanup(func() { version, sourceCommit = "", "" })
	if text := versionText(); !strings.HasPrefix(text, "0.2.0 (Kubernetes 1.") || !strings.HasSuffix(text, ", commit 0123456789ab)") {
		t.Errorf("the version is %q", text)
	}

	revision := debug.BuildSetting{Key: "vcs.revision", Value: "0123456789abcdef0123456789abcdef01234567"}
	for want, settings := range map[string][]debug.BuildSetting{
		"":                   {{Key: "vcs.modified", Value: "true"}},
		"0123456789ab":       {revision, {Key: "vcs.modified", Value: "false"}},
		"0123456789ab-dirty": {revision, {Key: "vcs.modified", Value: "true"}},
	} {
		if got := recordedCommit(&debug.BuildInfo{Settings: settings}); got != want {
			t.Errorf("the commit of %v is %q, want %q", settings, got, want)
		}
	}
}
