package main

import (
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// helpWidth is the number of columns that every help text fits.
const helpWidth = 100

// checkFlagGroups arranges the flags of check in its help.
var checkFlagGroups = []struct{ title, names string }{
	{"What to check", "filename exclude no-ignore skip-kind skip-unknown"},
	{"What to compare with", "base old full"},
	{"What the cluster has", "policies with snapshot complete kubernetes"},
	{"Output", "output report verbose all debug"},
	{"Exit status", "fail-on strict pods"},
	{"How objects are sent", "namespace as as-group as-uid as-user-extra operation subresource dry-run server-side force-conflicts field-manager helm-client-side"},
	{"Builds", "enable-remote enable-helm enable-plugins worker-memory worker-timeout"},
	{"Connection to a real cluster", "kubeconfig context request-timeout"},
	{"General", "config no-config root help"},
}

// setUsage replaces the lists of flags in cobra's template, which are neither wrapped nor grouped.
func setUsage(root *cobra.Command) {
	cobra.AddTemplateFunc("flagSections", flagSections)
	before, _, _ := strings.Cut(root.UsageTemplate(), "{{if .HasAvailableLocalFlags}}")
	_, after, _ := strings.Cut(root.UsageTemplate(), "{{.InheritedFlags.FlagUsages | trimTrailingWhitespaces}}{{end}}")
	root.SetUsageTemplate(before + "{{flagSections .}}" + after)
}

func flagSections(command *cobra.Command) (text string) {
	if command.Name() != "check" {
		return flagSection("Flags", command.LocalFlags()) + flagSection("Global Flags", command.InheritedFlags())
	}
	for _, group := range checkFlagGroups {
		flags := &pflag.FlagSet{} // it keeps the order of the names
		for name := range strings.FieldsSeq(group.names) {
			flags.AddFlag(command.Flag(name))
		}
		text += flagSection(group.title, flags)
	}
	return text
}

func flagSection(title string, flags *pflag.FlagSet) string {
	if !flags.HasAvailableFlags() {
		return ""
	}
	return "\n\n" + title + ":\n" + strings.TrimSuffix(flags.FlagUsagesWrapped(helpWidth), "\n")
}
