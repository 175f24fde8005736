package main

import (
	"context"
	"errors"
	"fmt"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/celgate/celgate/go/cmd/celgate/internal/check/findings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/draft"
	"github.com/celgate/celgate/go/cmd/celgate/internal/command/pull"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/deployment"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/files"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/pulled"
	"github.com/celgate/celgate/go/cmd/celgate/internal/input/settings"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/worker"
)

func newPullCommand(s *settings.Settings) *cobra.Command {
	options := &pull.Options{}
	command := &cobra.Command{
		Use:   "pull [DIRECTORY...]",
		Short: "Download remote charts, bases and files, so that check can use them offline",
		Long: `Download what a repository refers to into a cache: charts and their dependencies, the remote bases,
files and helmCharts of kustomizations, the charts, git repositories and OCI artifacts that Flux and
Argo CD deploy from, and the sources of CRDs. Defaults to the current directory.

Versions and digests are recorded in celgate.lock, which you should commit. Later pulls get the same
content, or fail. The logins of Helm, Docker and git are used. $CELGATE_CACHE names another
directory for the cache. $CELGATE_MIRRORS can list values for --mirror, separated by commas.

The exit status is 2 if any download fails, and otherwise 0. Without a celgate.yaml, a download that
only test data needs gives a warning instead.`,
		Example: `  celgate pull
  celgate pull --update
  celgate pull --base main
  celgate pull --frozen --allow-host ghcr.io,'*.githubusercontent.com'
  celgate pull --mirror oci://ghcr.io=oci://mirror.example.com/ghcr`,
		RunE: func(command *cobra.Command, args []string) error {
			if len(args) == 0 && !command.Flags().Changed("filename") {
				args = []string{"."}
			}
			options.AddMirrorsOfEnvironment()
			if err := options.Validate(command.Flags()); err != nil {
				return err
			}
			if err := resolve(command, s, args); err != nil {
				return err
			}
			closeBase, err := s.OpenBase()
			if err != nil {
				return err
			}
			defer closeBase()
			return runPull(command, s, options)
		},
	}
	options.AddFlags(command.Flags())
	addFlagsOfCheck(command.Flags(), s)
	return command
}

// addFlagsOfCheck lets one list of arguments serve both subcommands. It hides the flags that do not matter to pull.
func addFlagsOfCheck(flags *pflag.FlagSet, s *settings.Settings) {
	shown := []string{"config", "no-config", "root", "exclude", "no-ignore", "policies", "with", "old", "base", "enable-plugins", "worker-memory", "worker-timeout"}
	newCheckCommand(s).Flags().VisitAll(func(flag *pflag.Flag) {
		flag.Hidden = !slices.Contains(shown, flag.Name)
		flags.AddFlag(flag)
	})
}

func runPull(command *cobra.Command, s *settings.Settings, options *pull.Options) error {
	if s.Workers.Network && len(options.AllowedHosts) > 0 {
		return errors.New("--allow-host cannot restrict builds with --enable-remote, --enable-helm or --enable-plugins. Omit those flags")
	}
	ctx, stop := signal.NotifyContext(command.Context(), syscall.SIGINT, syscall.SIGTERM) // to end git, and remove its clones
	defer stop()
	parser := worker.NewPool(1, s.Workers)
	defer parser.Close()
	puller, err := pull.New(options, s.Downloads, s.LockFile, parser)
	if err != nil {
		return err
	}
	log := &pullLog{command: command, settings: s, isNeeded: map[pulled.Reference]bool{}}
	failures, err := pullAll(ctx, s, puller, log)
	if err != nil {
		return err
	}
	for _, failure := range failures {
		warn(command, fmt.Sprintf("%s cannot be built, so it may need more downloads: %s", failure.File, strings.ReplaceAll(failure.Message(), "\n", ". ")))
	}
	if log.failed+log.tolerated+len(failures) == 0 && coversLock(command, s) {
		if err := puller.Prune(); err != nil {
			return err
		}
	}
	hasChangedLock := puller.HasChangedLock()
	if s.Base != nil && len(s.Base.Paths) > 0 {
		puller = puller.ForBase(s.Base.OwnLock)
		if err := pullBase(ctx, s.Base, puller, log); err != nil {
			return err
		}
	}
	if hasChangedLock || puller.HasChangedLock() {
		fmt.Fprintf(command.OutOrStdout(), "Wrote %s.\n", display.Printable(s.LockFile))
	}
	return log.finish()
}

// pullAll downloads until the builds ask for nothing new. It returns the failures that no download mends.
func pullAll(ctx context.Context, s *settings.Settings, puller *pull.Puller, log *pullLog) ([]*deployment.Failure, error) {
	p := newPipeline(log.command, s)
	defer p.Close()
	log.progress = p.Progress
	for {
		p.Progress.Say("looking for remote charts and bases")
		requests, failures, err := p.Downloads(ctx, puller.Store(), log.ask)
		if err != nil {
			return nil, err
		}
		p.Progress.Say("downloading")
		if count, err := puller.Pull(ctx, requests, log.add); err != nil || count == 0 {
			return failures, err
		}
	}
}

// pullBase only warns about the problems of a commit, as no change can mend them. check reports what is then unknown.
func pullBase(ctx context.Context, base *settings.Base, puller *pull.Puller, log *pullLog) error {
	log.onlyWarns = !base.IsDirectory
	_, err := pullAll(ctx, base.Settings, puller, log)
	if err == nil || !log.onlyWarns || ctx.Err() != nil {
		return err
	}
	warn(log.command, "the base may need more downloads: "+base.Rename(err.Error()))
	return nil
}

// coversLock reports whether a pull sees everything that the lock file is for.
func coversLock(command *cobra.Command, s *settings.Settings) bool {
	isWhole := func(path string) bool { return files.Same(path, filepath.Dir(s.LockFile)) }
	narrowing := []string{"config", "no-config", "exclude", "policies", "with", "old", "base", "enable-remote", "enable-helm"}
	return slices.ContainsFunc(s.Paths, isWhole) && !slices.ContainsFunc(narrowing, command.Flags().Changed)
}

// pullLog prints and counts the results.
type pullLog struct {
	command                               *cobra.Command
	progress                              *display.Progress
	downloaded, cached, failed, tolerated int
	onlyWarns                             bool
	settings                              *settings.Settings
	// isNeeded is false for what only test data refers to. Its failures are tolerated.
	isNeeded map[pulled.Reference]bool
}

// ask notes which downloads must succeed. Until there are settings, test data counts as excluded, as `celgate init` will propose.
func (l *pullLog) ask(file string, requests []pulled.Request) {
	isTestData := file != "" && l.settings.File == "" && !slices.ContainsFunc(l.settings.Paths, func(path string) bool {
		return draft.TestDirOf(files.Relative(files.Canonical(path), files.Canonical(file))) == ""
	})
	for _, request := range requests {
		l.isNeeded[request.Reference] = l.isNeeded[request.Reference] || !isTestData
		l.isNeeded[request.Fallback] = l.isNeeded[request.Fallback] || !isTestData
	}
}

func (l *pullLog) add(result pull.Result) {
	l.progress.End()
	line := result.Reference.String()
	isNeeded, isKnown := l.isNeeded[result.Reference]
	switch {
	case result.Err != nil && l.onlyWarns:
		warn(l.command, "cannot pull "+line+" for the base: "+secrets.StripFromURLs(result.Err.Error()))
	case result.Err != nil && isKnown && !isNeeded:
		l.tolerated++
		warn(l.command, "cannot pull "+line+" for test data: "+secrets.StripFromURLs(result.Err.Error()))
	case result.Err != nil:
		l.failed++
		fmt.Fprintln(l.command.ErrOrStderr(), "Cannot pull", display.Printable(line+": "+secrets.StripFromURLs(result.Err.Error())))
	case result.Cached:
		l.cached++
	default:
		l.downloaded++
		if result.Pin.Resolved != result.Reference.Version {
			line += " (" + result.Pin.Resolved + ")"
		}
		fmt.Fprintln(l.command.ErrOrStderr(), "Pulled", display.Printable(line))
	}
	l.progress.Say(fmt.Sprintf("downloading: %d done", l.downloaded+l.cached+l.failed))
}

func (l *pullLog) finish() error {
	_, err := fmt.Fprintf(l.command.OutOrStdout(), "%d downloaded, %d already cached, %d failed.\n", l.downloaded, l.cached, l.failed)
	if err == nil && l.failed > 0 {
		return exit(findings.Incomplete)
	}
	return err
}
