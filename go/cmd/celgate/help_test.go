package main

import (
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// helpOf returns what --help prints for a subcommand, and that subcommand.
func helpOf(t *testing.T, path ...string) (string, *cobra.Command) {
	var help strings.Builder
	root := newCommand()
	root.SetOut(&help)
	root.SetArgs(append(path, "--help"))
	command, err := root.ExecuteC()
	if err != nil {
		t.Fatal(err)
	}
	return help.String(), command
}

func TestHelpFitsAndListsEachFlagOnce(t *testing.T) {
	var visit func(path ...string)
	visit = func(path ...string) {
		help, command := helpOf(t, path...)
		for line := range strings.SplitSeq(help, "\n") {
			if width := utf8.RuneCountInString(line); width > helpWidth {
				t.Errorf("the help of %s has a line of %d columns: %s", command.CommandPath(), width, line)
			}
		}
		command.Flags().VisitAll(func(flag *pflag.Flag) {
			entry := regexp.MustCompile(`(?m)^  (-\w,|   ) --` + flag.Name + ` `)
			if count := len(entry.FindAllString(help, -1)); count != 1 && !flag.Hidden {
				t.Errorf("the help of %s lists --%s %d times. Each flag of check needs a group in checkFlagGroups", command.CommandPath(), flag.Name, count)
			}
		})
		for _, subcommand := range command.Commands() {
			visit(append(path, subcommand.Name())...)
		}
	}
	visit()
}

func TestHelpOfCheckHasOnlyGroups(t *testing.T) {
	help, _ := helpOf(t, "check")
	if strings.Contains(help, "Flags:") || !strings.Contains(help, "\n\nWhat to compare with:\n      --base ") {
		t.Errorf("the flags are not in their groups:\n%s", help)
	}
}
