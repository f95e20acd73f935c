package mobile

import (
	"context"
	"slices"
	"strconv"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/query"
)

const (
	// readAgainFor is how long after its acknowledgement a telephone still shows a statement.
	readAgainFor = 24 * time.Hour
	// maxSearched limits the acknowledgements of our party that are fetched to learn who signed.
	maxSearched = 200
)

// acknowledged is what an officer has acknowledged lately.
type acknowledged struct {
	tasks []board.Task // the newest first; Opened is the time of the acknowledgement
	more  string       // how many others there are, or ""
}

func keyOfAcknowledged(t *board.Task) string { return againScreen + "-" + t.Subject.String() }

// newAgainScreen lists the newest statements that this officer has acknowledged, also at a desk.
func newAgainScreen(ctx context.Context, state *State) *screen {
	ctx, act := desk.BeginAct(ctx)
	defer act.End()
	acks, isCut, err := state.recentAcknowledgements(ctx)
	if err != nil {
		return &screen{failure: err}
	}
	a, more := new(acknowledged), 0
	for _, ack := range acks {
		switch {
		case slices.ContainsFunc(a.tasks, func(t board.Task) bool { return slices.Contains(state.subjectsOf(&t), *ack.Re) }):
		case len(a.tasks) == maxShown:
			more++
		default:
			t, err := state.readAcknowledged(ctx, &ack)
			if err != nil {
				return &screen{failure: err}
			}
			a.tasks = append(a.tasks, *t)
		}
	}
	if more > 0 || isCut {
		a.more = strconv.Itoa(more)
	}
	if isCut {
		a.more = "≥ " + a.more
	}
	return &screen{again: a}
}

// recentAcknowledgements returns those that this officer has signed, the newest first. isCut is set
// if there may be more.
func (s *State) recentAcknowledgements(ctx context.Context) (own []desk.InboxItem, isCut bool, err error) {
	since := s.Time() + s.Drift - hotline.Time(readAgainFor.Milliseconds())
	var ours []desk.InboxItem
	var needs query.Needs
	request := desk.InboxRequest{Kinds: []hotline.Kind{hotline.KindAcknowledgement}, Since: since}
	err = s.Log().Conn.ScanLog(ctx, request, func(it *desk.InboxItem) (bool, error) {
		if it.Kind == hotline.KindAcknowledgement && it.From == s.Party() && it.Time >= since {
			ours = append(ours, *it)
			needs.Statements = append(needs.Statements, it.ID.String())
		}
		return it.Time >= since && len(ours) < maxSearched, nil
	})
	if err != nil {
		return nil, false, err
	}
	s.Reader().Expect(ctx, needs)
	for _, it := range ours {
		_, st, err := s.Connection().Find(ctx, it.ID.String())
		if err != nil {
			return nil, false, err
		}
		if it.Re != nil && s.Profile().AuthorName(st) == s.Self.Name {
			own = append(own, it)
		}
	}
	return own, len(ours) == maxSearched, nil
}

// readAcknowledged returns the task that an acknowledgement has ended. For a part of a correction
// that is the whole correction, since one part would mislead without the others.
func (s *State) readAcknowledged(ctx context.Context, ack *desk.InboxItem) (*board.Task, error) {
	id := *ack.Re
	var correction *casefile.Correction
	if ack.Case != nil {
		f, err := s.Reader().FileOfCase(ctx, *ack.Case)
		if err != nil {
			return nil, err
		}
		for _, c := range f.Corrections() {
			if slices.Contains(c.Parts(), f.Find(id)) {
				correction = c
			}
		}
	}
	t := &board.Task{Count: 1, Correction: correction}
	if correction != nil {
		id = correction.Main.ID
		for _, part := range correction.Parts() {
			t.Parts = append(t.Parts, board.Task{DutyView: desk.DutyView{Subject: part.ID}})
		}
	}
	_, st, body, err := s.Reader().Read(ctx, id.String())
	if st == nil {
		return nil, err
	}
	h := &st.Header
	t.Header, t.Body, t.Quoted = h, body, st.Label()
	t.DutyView = desk.DutyView{Class: hotline.DutyAcknowledge, Subject: id, Case: st.InCase(), Peer: h.From,
		Status: h.Status, Precedence: h.Precedence, Opened: ack.Time}
	return t, nil
}

// find returns the task with a key, or nil. a may be nil. A telephone can read again only what it
// has just listed, so a thief cannot ask for an older statement by its id.
func (a *acknowledged) find(key string) *board.Task {
	if a == nil {
		return nil
	}
	for n := range a.tasks {
		if keyOfAcknowledged(&a.tasks[n]) == key {
			return &a.tasks[n]
		}
	}
	return nil
}
