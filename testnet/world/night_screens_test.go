package world

import (
	"fmt"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
)

// This file is the part of somebodyIsWoken that judges what the woken officer sees.

// screen is what an officer saw at one moment.
type screen struct {
	party *Party
	post  string
	span
	status, now []screenRow
	alarms      int // how many of the first rows of now ring
}

// screenRow is one item, or several similar ones.
type screenRow struct {
	desk.DutyView
	cause desk.Cause
	count uint64
	// If Now shows a draft, these are its header and the officer who must sign it.
	draft  *hotline.Header
	signer string
}

func (d *atDesk) screen() (*screen, error) {
	from := d.n.Now()
	status, agenda, err := d.look()
	if err != nil {
		return nil, err
	}
	s := &screen{party: d.p, post: d.post, span: span{from, d.n.Now()}, alarms: len(agenda.Alarms)}
	for _, it := range status.Attention.Items {
		s.status = append(s.status, screenRow{DutyView: it.Duty, cause: it.Cause, count: it.Count})
	}
	for _, t := range slices.Concat(agenda.Alarms, agenda.Tasks, agenda.Waits) {
		parts := t.Parts // one card shows those of a correction, at the place of the most urgent
		if parts == nil {
			parts = []board.Task{t}
		}
		for _, part := range parts {
			part.Precedence = t.Precedence
			s.now = append(s.now, rowOfTask(&part))
		}
		s.alarms += len(parts) - 1
	}
	return s, nil
}

func rowOfTask(t *board.Task) screenRow {
	row := screenRow{DutyView: t.DutyView, cause: t.Item.Cause, count: t.Count}
	if t.Kind == board.DraftTask {
		row.cause, row.draft, row.signer = desk.CauseDraft, t.Header, t.Signer
	}
	return row
}

var causeOfSort = map[string]desk.Cause{refused: desk.CauseRejected, unreadable: desk.CauseUnreadable,
	waitingDraft: desk.CauseDraft}

// shows reports whether a row stands for an item.
func (row *screenRow) shows(it *item) bool {
	if row.draft != nil && it.sort == overdueDuty { // the draft that would do the duty
		request := it.subject.ID
		if it.subject.Header.Disposition != 0 { // an interim answer opened the duty
			request = *it.subject.Header.Re
		}
		return row.draft.Re != nil && *row.draft.Re == request
	}
	similar := row.count > 1 && row.Precedence == it.precedence && row.Status == hotline.Actual
	return (row.Subject == it.subject.ID || similar) && row.Class == it.duty && slices.Contains(it.peers, row.Peer) &&
		(it.duty != 0 || row.cause == causeOfSort[it.sort])
}

// canWait reports whether a row is surely less urgent than an item.
func (row *screenRow) canWait(it *item, now hotline.Time) bool {
	return row.Status != hotline.Actual || row.Precedence > it.precedence ||
		row.Class >= hotline.DutySupplement && row.draft == nil && row.Deadline > now+day
}

// isTurnOf reports whether an item needs this officer at the moment of the screen.
func (r *partyRecord) isTurnOf(s *screen, it *item) bool {
	if it.waitsForPeer() {
		return it.due < s.from-2*second && !slices.ContainsFunc(r.taken(it, it.made), s.overlaps)
	}
	return it.canAct(r.Name(s.post), s.from)
}

// checkScreen checks that both views have each urgent item. In the status it stands above all that
// can wait. So it does on Now, if it is this officer's turn.
func (r *partyRecord) checkScreen(s *screen) (list []breach) {
	for _, it := range r.items {
		// The log may take an entry while the desk reads it.
		if !urgent(it.precedence) || it.pagesOnce() || it.open.from > s.from-2*second || it.open.until <= s.until {
			continue
		}
		list = append(list, s.checkView("status", s.status, it, true)...)
		list = append(list, s.checkView("Now", s.now, it, r.isTurnOf(s, it))...)
		if it.sort == waitingDraft && r.wasPaged(s, it) &&
			!slices.ContainsFunc(s.now[:s.alarms], func(row screenRow) bool { return row.draft != nil }) {
			list = append(list, breach{"page without an alarm", s.party, s.until,
				fmt.Sprintf("%s was paged for %s, but no draft rings at the desk", s.post, it)})
		}
	}
	return list
}

// wasPaged reports whether the officer at a screen has got a page that names a draft.
func (r *partyRecord) wasPaged(s *screen, draft *item) bool {
	return slices.ContainsFunc(r.Pages, func(x SentPage) bool {
		return x.Event == "draft" && x.At < s.from-2*second && x.Statement == draft.subject.ID.String() &&
			slices.Contains(x.Targets, r.Name(s.post))
	})
}

func (s *screen) checkView(name string, rows []screenRow, it *item, ordered bool) []breach {
	at := slices.IndexFunc(rows, func(row screenRow) bool { return row.shows(it) })
	if at < 0 {
		return []breach{{name + " lacks " + it.sort, s.party, s.until, fmt.Sprintf("%s does not see %s", s.post, it)}}
	}
	if signer := rows[at].signer; signer != "" && signer != s.party.Name(s.post) {
		return nil // a colleague has drafted it, and it is the signer's turn
	}
	for _, row := range rows[:at] {
		if ordered && row.canWait(it, s.until) {
			return []breach{{name + " buries " + it.sort, s.party, s.until, fmt.Sprintf("%s sees %s below %s %s %s %s %s",
				s.post, it, row.Status, row.Precedence, row.cause, row.Class, row.Subject.Short())}}
		}
	}
	return nil
}
