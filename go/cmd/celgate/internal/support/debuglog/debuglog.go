// Package debuglog writes the log of --debug: a line for each build, and for each request to the in-process API server.
//
// The log must be safe to publish. So it takes only names, numbers and times, and no body, query or error, which may quote a
// Secret. It does not use klog or slog's default logger, to which Kubernetes and Helm write whole objects.
package debuglog

import (
	"context"
	"io"
	"log/slog"
	"time"

	"github.com/celgate/celgate/go/cmd/celgate/internal/support/display"
	"github.com/celgate/celgate/go/cmd/celgate/internal/support/secrets"
)

var (
	logger = slog.New(slog.DiscardHandler)
	output = io.Discard
)

// Enable turns the log on, before any build or request. Each line is one call of out.Write, and has the attributes.
func Enable(out io.Writer, attributes ...any) {
	output = out
	logger = slog.New(slog.NewTextHandler(out, &slog.HandlerOptions{Level: slog.LevelDebug, ReplaceAttr: clean})).With(attributes...)
}

// IsEnabled reports whether the log is on.
func IsEnabled() bool { return logger.Enabled(context.Background(), slog.LevelDebug) }

// clean omits empty texts, and removes credentials and workflow commands from the others.
func clean(_ []string, a slog.Attr) slog.Attr {
	switch {
	case a.Value.Kind() != slog.KindString:
		return a
	case a.Value.String() == "":
		return slog.Attr{}
	}
	return slog.String(a.Key, display.Printable(secrets.StripFromURLs(a.Value.String())))
}

type subjectKey struct{}

// For names what the work in a context is for, such as a directory or a release.
func For(ctx context.Context, subject string) context.Context {
	return context.WithValue(ctx, subjectKey{}, subject)
}

// Done logs work that has just ended. The attributes are pairs of a key and a value, as for slog.
func Done(ctx context.Context, work string, started time.Time, attributes ...any) {
	subject, _ := ctx.Value(subjectKey{}).(string)
	logger.With("for", subject).Debug(work, append(attributes, "took", time.Since(started).Round(10*time.Microsecond))...)
}

// Relay writes a line of a worker's log.
func Relay(line []byte) {
	_, _ = output.Write(line) // like slog, as the log must not change the result
}
