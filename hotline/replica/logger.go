package replica

import (
	"context"
	"fmt"
	"io"
	"log"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
	"golang.org/x/time/rate"
)

// raftLogger passes Raft's log lines, written for hclog, to slog.
type raftLogger struct {
	to      *slog.Logger
	name    string
	args    []any
	repeats *repeatLimiter
}

// Raft repeats its messages at each election timeout, for as long as a node is down or removed.
// Except at debug level, a message is logged repeatBurst times, and then once in repeatInterval.
const (
	repeatBurst    = 3
	repeatInterval = 10 * time.Minute
	maxMessages    = 256 // more than Raft has
)

// repeatLimiter limits how often each message is logged.
type repeatLimiter struct {
	mu       sync.Mutex
	messages map[string]*repeatedMessage
}

type repeatedMessage struct {
	limiter *rate.Limiter
	skipped int
}

// allow reports whether to log msg now, and how often it was skipped since it was last logged.
func (r *repeatLimiter) allow(msg string) (skipped int, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	m := r.messages[msg]
	if m == nil {
		if len(r.messages) == maxMessages {
			clear(r.messages)
		}
		m = &repeatedMessage{limiter: rate.NewLimiter(rate.Every(repeatInterval), repeatBurst)}
		r.messages[msg] = m
	}
	if !m.limiter.Allow() {
		m.skipped++
		return 0, false
	}
	skipped, m.skipped = m.skipped, 0
	return skipped, true
}

var _ hclog.Logger = (*raftLogger)(nil)

func newRaftLogger(to *slog.Logger, name string) *raftLogger {
	return &raftLogger{to: to.With("component", name), name: name,
		repeats: &repeatLimiter{messages: map[string]*repeatedMessage{}}}
}

func slogLevel(level hclog.Level) slog.Level {
	switch level {
	case hclog.Trace:
		return slog.LevelDebug - 4
	case hclog.Debug:
		return slog.LevelDebug
	case hclog.Warn:
		return slog.LevelWarn
	case hclog.Error:
		return slog.LevelError
	default:
		return slog.LevelInfo
	}
}

// stringifyArgs returns log arguments with hclog's own types as text, since slog does not know
// them.
func stringifyArgs(args []any) []any {
	out := make([]any, len(args))
	for i, a := range args {
		switch v := a.(type) {
		case hclog.Format:
			if len(v) > 0 {
				out[i] = fmt.Sprintf(fmt.Sprint(v[0]), v[1:]...)
			}
		case hclog.Hex:
			out[i] = fmt.Sprintf("%#x", int(v))
		case hclog.Octal:
			out[i] = fmt.Sprintf("%#o", int(v))
		case hclog.Binary:
			out[i] = fmt.Sprintf("%#b", int(v))
		default:
			out[i] = a
		}
	}
	return out
}

func (l *raftLogger) Log(level hclog.Level, msg string, args ...any) {
	if !l.enabled(level) {
		return
	}
	args = stringifyArgs(args)
	if !l.IsDebug() {
		skipped, ok := l.repeats.allow(msg)
		if !ok {
			return
		}
		if skipped > 0 {
			args = append(args, "skipped_repeats", skipped)
		}
	}
	l.to.Log(context.Background(), slogLevel(level), msg, args...)
}

func (l *raftLogger) Trace(msg string, args ...any) { l.Log(hclog.Trace, msg, args...) }
func (l *raftLogger) Debug(msg string, args ...any) { l.Log(hclog.Debug, msg, args...) }
func (l *raftLogger) Info(msg string, args ...any)  { l.Log(hclog.Info, msg, args...) }
func (l *raftLogger) Warn(msg string, args ...any)  { l.Log(hclog.Warn, msg, args...) }
func (l *raftLogger) Error(msg string, args ...any) { l.Log(hclog.Error, msg, args...) }

func (l *raftLogger) enabled(level hclog.Level) bool {
	return l.to.Enabled(context.Background(), slogLevel(level))
}

func (l *raftLogger) IsTrace() bool { return l.enabled(hclog.Trace) }
func (l *raftLogger) IsDebug() bool { return l.enabled(hclog.Debug) }
func (l *raftLogger) IsInfo() bool  { return l.enabled(hclog.Info) }
func (l *raftLogger) IsWarn() bool  { return l.enabled(hclog.Warn) }
func (l *raftLogger) IsError() bool { return l.enabled(hclog.Error) }

func (l *raftLogger) ImpliedArgs() []any { return l.args }
func (l *raftLogger) Name() string       { return l.name }

func (l *raftLogger) With(args ...any) hclog.Logger {
	return &raftLogger{to: l.to.With(stringifyArgs(args)...), name: l.name, args: slices.Concat(l.args, args),
		repeats: l.repeats}
}

func (l *raftLogger) Named(name string) hclog.Logger {
	return &raftLogger{to: l.to.With("part", name), name: l.name + "." + name, args: l.args, repeats: l.repeats}
}

func (l *raftLogger) ResetNamed(name string) hclog.Logger { return l.Named(name) }

// SetLevel does nothing: the slog handler alone filters lines.
func (l *raftLogger) SetLevel(hclog.Level) {}

func (l *raftLogger) GetLevel() hclog.Level {
	for _, level := range []hclog.Level{hclog.Trace, hclog.Debug, hclog.Info, hclog.Warn} {
		if l.enabled(level) {
			return level
		}
	}
	return hclog.Error
}

func (l *raftLogger) StandardLogger(opts *hclog.StandardLoggerOptions) *log.Logger {
	return log.New(l.StandardWriter(opts), "", 0)
}

func (l *raftLogger) StandardWriter(*hclog.StandardLoggerOptions) io.Writer {
	return slog.NewLogLogger(l.to.Handler(), slog.LevelInfo).Writer()
}
