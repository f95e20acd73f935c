package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"sync"

	"github.com/coreos/go-systemd/v22/journal"

	"example.org/hotline/ops/party/config"
)

func stderrIsJournal() bool {
	is, _ := journal.StderrIsJournalStream() // false after an error
	return is
}

func newLogger(c config.Log) *slog.Logger { return newLoggerTo(c, os.Stderr, stderrIsJournal()) }

// newLoggerTo returns the node's logger. For systemd's journal each line gets its priority, so that
// journalctl -p finds it. The journal removes that prefix, and the line stays as it is elsewhere.
func newLoggerTo(c config.Log, out io.Writer, toJournal bool) *slog.Logger {
	var level slog.Level
	_ = level.UnmarshalText([]byte(c.Level)) // config.Load has validated the log level
	format := func(out io.Writer) slog.Handler {
		if c.Format == "json" {
			return slog.NewJSONHandler(out, &slog.HandlerOptions{Level: level})
		}
		return slog.NewTextHandler(out, &slog.HandlerOptions{Level: level})
	}
	if !toJournal {
		return slog.New(format(out))
	}
	w := &priorityWriter{to: out}
	return slog.New(priorityHandler{format(w), w})
}

// priorityWriter puts the syslog priority of its level before each line, as sd-daemon(3) describes.
type priorityWriter struct {
	to    io.Writer
	mu    sync.Mutex // held from setting level until the record is written
	level slog.Level
}

func (w *priorityWriter) Write(p []byte) (int, error) {
	priority := journal.PriDebug
	switch {
	case w.level >= slog.LevelError:
		priority = journal.PriErr
	case w.level >= slog.LevelWarn:
		priority = journal.PriWarning
	case w.level >= slog.LevelInfo:
		priority = journal.PriInfo
	}
	for line := range bytes.Lines(p) {
		if _, err := fmt.Fprintf(w.to, "<%d>%s", priority, line); err != nil {
			return 0, err
		}
	}
	return len(p), nil
}

// priorityHandler tells the writer of its handler the level of each record.
type priorityHandler struct {
	slog.Handler
	out *priorityWriter
}

func (h priorityHandler) Handle(ctx context.Context, r slog.Record) error {
	h.out.mu.Lock()
	defer h.out.mu.Unlock()
	h.out.level = r.Level
	return h.Handler.Handle(ctx, r)
}

func (h priorityHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return priorityHandler{h.Handler.WithAttrs(attrs), h.out}
}

func (h priorityHandler) WithGroup(name string) slog.Handler {
	return priorityHandler{h.Handler.WithGroup(name), h.out}
}
