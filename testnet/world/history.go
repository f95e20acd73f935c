package world

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
)

// runHistory holds every page of a run, every end of pages, and the newest lines about events.
type runHistory struct {
	mu    sync.Mutex
	lines []string
	Heard []Heard
	rolls sync.Mutex // guards the random numbers of the plan
}

// lastLines is the number of lines shown when a run fails.
const lastLines = 200

func (h *runHistory) Note(at hotline.Time, format string, args ...any) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.lines = append(h.lines, at.Std().Format("01-02 15:04:05.000 ")+fmt.Sprintf(format, args...))
	if len(h.lines) > 2*lastLines {
		h.lines = append(h.lines[:0], h.lines[len(h.lines)-lastLines:]...)
	}
}

func (h *runHistory) Last() string {
	h.mu.Lock()
	defer h.mu.Unlock()
	return strings.Join(h.lines[max(0, len(h.lines)-lastLines):], "\n")
}

// Matter identifies a duty as pages do.
type Matter struct {
	Duty    hotline.Duty
	Subject string // short id
	Peer    hotline.Party
}

// Heard is a page, or the end of all pages about a matter.
type Heard struct {
	Party hotline.Party
	Node  string
	At    hotline.Time // by the node's clock
	About Matter
	Page  bool
	Told  bool // from a watching desk; false: from the leader's log output
}

func (h *runHistory) hear(x Heard) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.Heard = append(h.Heard, x)
}

// hear records an event at a watching desk.
func (p *Party) hear(node string, e *desk.Event) {
	now := p.World.Now()
	switch e.Type {
	case desk.EventPage, desk.EventStop:
		page := e.Type == desk.EventPage
		if strings.HasPrefix(e.Text, "rejected: ") {
			break // this page only reports an outcome
		}
		p.World.History.hear(Heard{p.Code, node, now, Matter{e.Duty, e.ID.Short(), e.Peer}, page, true})
	case desk.EventReceived:
		p.mu.Lock()
		first := !p.seen[e.ID]
		p.seen[e.ID] = true
		p.mu.Unlock()
		if first && p.World.OnReceived != nil {
			p.World.OnReceived(p, e)
		}
	case desk.EventLost:
		p.World.T.Errorf("%s missed %d events of %s", p.Code, e.Index, node)
	}
	if e.Type != desk.EventBegin {
		p.World.History.Note(now, "%s: %s %s %s %s of %s, due %d, entry %d", node, e.Type, e.Kind, e.Duty, e.ID.Short(), e.Peer, e.Due, e.Index)
	}
}

// listener reads a node's log output for the leader and the woken officers.
type listener struct {
	p    *Party
	seat *Seat
	node string
}

func (l *listener) Enabled(_ context.Context, level slog.Level) bool { return level >= slog.LevelInfo }
func (l *listener) WithAttrs([]slog.Attr) slog.Handler               { return l }
func (l *listener) WithGroup(string) slog.Handler                    { return l }

func (l *listener) Handle(_ context.Context, r slog.Record) error {
	l.seat.turned(LogReader)
	now := l.p.World.Now()
	values := map[string]any{}
	var text strings.Builder
	r.Attrs(func(a slog.Attr) bool {
		values[a.Key] = a.Value.Any()
		fmt.Fprintf(&text, " %s=%v", a.Key, a.Value)
		return true
	})
	switch {
	case r.Message == "this node leads its group":
		l.p.up(l.node)
	case r.Message == "page" && strings.HasPrefix(fmt.Sprint(values["note"]), "rejected: "):
	case r.Message == "page":
		about := Matter{values["duty"].(hotline.Duty), values["statement"].(string), values["peer"].(hotline.Party)}
		l.p.World.History.hear(Heard{l.p.Code, l.node, now, about, true, false})
	case r.Level < slog.LevelWarn:
		return nil
	}
	l.p.World.History.Note(now, "%s: log: %s%s", l.node, r.Message, text.String())
	return nil
}
