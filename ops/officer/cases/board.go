package cases

import (
	"cmp"
	"context"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
)

// BoardRequest says what [Reader.ReadBoard] reads.
type BoardRequest struct {
	Parts board.Parts
	// Asked is this machine's time at which the status was requested, if the caller has done that
	// in advance.
	Asked hotline.Time
	// Index keeps the cases of attacks from one read to the next. It may be nil.
	Index *Index
	// Unsent reads board.UnsentPart. It comes from package flood, which builds on this one.
	Unsent func(context.Context) ([]board.UnsentList, error)
	// Timeout limits the wait for board.SlowParts, unless it is 0.
	Timeout time.Duration
}

// ReadBoard brings some parts of an overview up to date, and leaves the others as they are. Every
// screen that says what is open reads it here. One that rings asks for the status and the agenda
// first, and for board.SlowParts in another call, so that no alarm waits for those.
//
// It fails only if it gets no status, and then changes nothing. Any other part that cannot be read
// is among [board.Overview.Failures], and a slow one keeps what it had. ReadBoard never writes to
// the lists that o had, so a copy of o can be shown meanwhile.
func (s *Reader) ReadBoard(ctx context.Context, o *board.Overview, r BoardRequest) error {
	if r.Parts.Has(board.StatusPart) {
		asked := cmp.Or(r.Asked, s.Time())
		status, err := s.StatusWithAllDuties(ctx)
		if err != nil {
			return err
		}
		o.Status, o.At, o.Drift = status, s.Now(), s.DriftSince(asked, status)
		o.NoteRead(board.StatusPart, nil)
	}

	switch {
	case r.Parts.Has(board.MarksPart):
		s.readMarks(ctx, o, r.Parts.Has(board.AgendaPart))
	case r.Parts.Has(board.AgendaPart):
		s.readAgenda(ctx, o)
	}

	s.readSlowParts(ctx, o, r)
	return nil
}

func (s *Reader) readAgenda(ctx context.Context, o *board.Overview) {
	var last *board.Agenda
	if o.IsRead(board.AgendaPart) {
		last = &o.Agenda
	}
	o.Agenda = *s.Agenda(ctx, o.Status, last)
	o.NoteRead(board.AgendaPart, nil)
}

// readMarks reads the live cases that are disputed or late. The tasks of an agenda that is read
// with them say what is retracted, and who calls the director.
func (s *Reader) readMarks(ctx context.Context, o *board.Overview, withAgenda bool) {
	ctx, act := desk.BeginAct(ctx)
	defer act.End()

	r, tasks := s.requestForMarks(o.Status), new(board.Agenda)
	if withAgenda {
		s.Conn.Client.Expect(ctx, &desk.Request{Inbox: new(r)})
		s.readAgenda(ctx, o)
		tasks = &o.Agenda
	}
	o.NoteRead(board.MarksPart, s.findMarked(ctx, o, tasks, r))
}

// readSlowParts reads the requested slow parts at the same time.
func (s *Reader) readSlowParts(ctx context.Context, o *board.Overview, r BoardRequest) {
	if r.Timeout != 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, r.Timeout)
		defer cancel()
	}

	var wg sync.WaitGroup
	defer wg.Wait()
	read := func(part board.Parts, fill func() error) {
		if r.Parts.Has(part) {
			wg.Go(func() { o.NoteRead(part, fill()) })
		}
	}
	read(board.AttacksPart, func() error {
		rows, unread, err := s.Attacks(ctx, cmp.Or(r.Index, new(Index)), o.Status)
		if o.UnreadCases = unread; err == nil {
			o.Attacks = rows
		}
		return err
	})
	read(board.BusinessPart, func() error {
		entries, tasks, older, err := s.readBusiness(ctx, o.Status)
		if err == nil {
			o.Business, o.OlderBusiness = tasks, older
			err = s.readExercises(ctx, o, entries)
		}
		return err
	})
	read(board.UnsentPart, func() error {
		lists, err := r.Unsent(ctx)
		if err == nil {
			o.Unsent = lists
		}
		return err
	})
}
