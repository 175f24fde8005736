package helmclient

import (
	"context"
	"fmt"
	"log/slog"
)

// unknownHooks is a log handler. Helm drops an object with an unknown hook, and only its log says so.
type unknownHooks struct{ slog.Handler }

// warnAboutUnknownHooks passes that on, until restore is called.
func warnAboutUnknownHooks() (restore func()) {
	slog.SetDefault(slog.New(unknownHooks{slog.DiscardHandler}))
	return func() { slog.SetDefault(slog.New(slog.DiscardHandler)) }
}

// Enabled implements slog.Handler.
func (unknownHooks) Enabled(_ context.Context, level slog.Level) bool { return level >= slog.LevelInfo }

// Handle implements slog.Handler.
func (unknownHooks) Handle(_ context.Context, record slog.Record) error {
	for attribute := range record.Attrs {
		if attribute.Key == "hookTypes" {
			warn.Send(fmt.Sprintf("Helm never sends an object with the unknown hook %q", attribute.Value))
		}
	}
	return nil
}
