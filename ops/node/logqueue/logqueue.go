// Package logqueue keeps a process working while nobody reads its log, as after Ctrl-S in a
// terminal, or with a hung journal. Lines wait in a limited queue. Those that do not fit, or that
// the log refuses, are dropped, and a later line says how many. Start with [New].
package logqueue

import (
	"context"
	"fmt"
	"log/slog"
	"reflect"
	"slices"
	"sync/atomic"
	"time"
)

const (
	size = 4096 // lines that may wait
	// patience is how long one line may take before the log counts as stalled.
	patience = 5 * time.Second
)

// Queue writes lines to a log in the background.
type Queue struct {
	to     slog.Handler
	lines  chan line
	closed chan struct{}
	done   chan struct{}

	dropped atomic.Uint64
	writing atomic.Pointer[time.Time] // when the write in progress began, or nil
	refused atomic.Bool               // the last write failed
}

type line struct {
	to     slog.Handler
	record slog.Record
}

// New returns a logger that never waits for the log, and its queue, which the caller must close.
func New(log *slog.Logger) (*slog.Logger, *Queue) {
	q := &Queue{to: log.Handler(), lines: make(chan line, size), closed: make(chan struct{}), done: make(chan struct{})}
	go q.run()
	return slog.New(handler{q.to, q}), q
}

func (q *Queue) run() {
	defer close(q.done)
	var named uint64
	for {
		if dropped := q.dropped.Load(); dropped > named && len(q.lines) == 0 {
			r := slog.NewRecord(time.Now(), slog.LevelError, "lines were dropped, because the log was not read", 0)
			r.AddAttrs(slog.Uint64("lines", dropped-named))
			if q.write(line{q.to, r}) == nil {
				named = dropped
			}
		}
		select {
		case l := <-q.lines:
			if q.write(l) != nil {
				q.dropped.Add(1)
			}
		case <-q.closed:
			if len(q.lines) == 0 {
				return
			}
		}
	}
}

func (q *Queue) write(l line) error {
	q.writing.Store(new(time.Now()))
	defer q.writing.Store(nil)
	err := l.to.Handle(context.Background(), l.record)
	q.refused.Store(err != nil)
	return err
}

// Dropped returns the number of lines that were dropped so far.
func (q *Queue) Dropped() uint64 { return q.dropped.Load() }

// Stalled reports whether the log has refused the last line, or has kept one waiting for some
// seconds.
func (q *Queue) Stalled() bool { return q.refused.Load() || q.isBlocked() }

func (q *Queue) isBlocked() bool {
	began := q.writing.Load()
	return began != nil && time.Since(*began) >= patience
}

// Close writes the lines that wait. It gives up on a blocked log, because a write cannot be
// interrupted.
func (q *Queue) Close() {
	close(q.closed)
	for !q.isBlocked() {
		select {
		case <-q.done:
			return
		case <-time.After(time.Second):
		}
	}
}

type handler struct {
	slog.Handler
	queue *Queue
}

func (h handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return handler{h.Handler.WithAttrs(attrs), h.queue}
}

func (h handler) WithGroup(name string) slog.Handler {
	return handler{h.Handler.WithGroup(name), h.queue}
}

func (h handler) Handle(_ context.Context, r slog.Record) error {
	kept := slog.NewRecord(r.Time, r.Level, r.Message, r.PC)
	r.Attrs(func(a slog.Attr) bool {
		kept.AddAttrs(slog.Attr{Key: a.Key, Value: detach(a.Value.Resolve())})
		return true
	})
	select {
	case h.queue.lines <- line{h.Handler, kept}:
	default:
		h.queue.dropped.Add(1)
	}
	return nil
}

// detach returns a value that stays the same when the caller changes what it has logged.
func detach(v slog.Value) slog.Value {
	if v.Kind() != slog.KindAny {
		return v
	}
	switch x := v.Any().(type) {
	case error:
		return slog.StringValue(x.Error())
	case []string:
		return slog.AnyValue(slices.Clone(x))
	}
	switch reflect.ValueOf(v.Any()).Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Map, reflect.Struct:
		return slog.StringValue(fmt.Sprintf("%+v", v.Any()))
	}
	return v
}
