// Command celgate checks manifests as the API server would, without a cluster.
//
// Each subcommand has a file here. internal/check/pipeline connects the stages that they share.
package main

import (
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	_ "time/tzdata" // as kube-apiserver does, for CronJobs. The image has no zoneinfo

	"github.com/spf13/cobra"
	"k8s.io/klog/v2"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/findings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/debuglog"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	_ "github.com/celgate/celgate/go/cmd/celgate/internal/support/startup"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/worker"
)

func main() {
	klog.SetLogger(klog.Logger{})
	worker.ServeIfRequested()
	endOnSignals()
	err := newCommand().Execute()
	if status, ok := errors.AsType[exitStatus](err); ok {
		os.Exit(int(status))
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "celgate:", display.Lines(err.Error()))
		os.Exit(int(findings.Incomplete))
	}
}

// endOnSignals makes SIGINT and SIGTERM terminate the process. That is the default, but a shell starts background jobs
// with SIGINT ignored. Exiting at once is safe: workers end with this process, writes are atomic, and the result of a cancelled request cannot be
// mistaken for a verdict.
func endOnSignals() {
	for _, number := range []syscall.Signal{syscall.SIGINT, syscall.SIGTERM} {
		if signal.Ignored(number) {
			received := make(chan os.Signal, 1)
			signal.Notify(received, number)
			go func() {
				<-received
				files.RemoveScratchDirs()
				os.Exit(128 + int(number))
			}()
		}
	}
}

func newCommand() *cobra.Command {
	root := &cobra.Command{
		Use:           "celgate",
		Short:         "Check Kubernetes objects with the API server's own code, locally and in CI",
		Version:       versionText(),
		SilenceUsage:  true,
		SilenceErrors: true,
	}
	if strings.HasPrefix(filepath.Base(os.Args[0]), "kubectl-") {
		root.Annotations = map[string]string{cobra.CommandDisplayNameAnnotation: "kubectl celgate"}
	}
	s := settings.New()
	s.AddVersionFlag(root.PersistentFlags())
	logs := root.PersistentFlags().Bool("debug", false, "Log each build and each request to the in-process API server to stderr, without the contents of objects")
	root.PersistentPreRun = func(command *cobra.Command, _ []string) {
		if *logs {
			debuglog.Enable(command.ErrOrStderr())
		}
	}
	setUsage(root)
	root.AddCommand(newCheckCommand(s), newTestCommand(s), newExplainCommand(s), newLintCommand(s), newAuditCommand(s), newUpgradeCommand(s),
		newInitCommand(s), newPullCommand(s), newSnapshotCommand(s))
	return root
}
