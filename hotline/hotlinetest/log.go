package hotlinetest

import (
	"context"
	"log/slog"
)

// JammedLog blocks every error line until Free is closed, like a log on a stalled disk.
type JammedLog struct {
	slog.Handler
	Free chan struct{}
}

// WithAttrs, Enabled and Handle make JammedLog a slog.Handler.
func (j *JammedLog) WithAttrs([]slog.Attr) slog.Handler { return j }

// Enabled drops lines below the level error.
func (j *JammedLog) Enabled(_ context.Context, l slog.Level) bool { return l >= slog.LevelError }

// Handle discards the log record, but first blocks the caller until the test closes the channel
// j.Free.
func (j *JammedLog) Handle(context.Context, slog.Record) error { <-j.Free; return nil }
