package mobile

import (
	"cmp"
	"context"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/words"
)

// maxRows limits each list on a telephone.
const maxRows = 8

// pageShownFor is how long the list says that the last page needs nobody any more.
const pageShownFor = time.Hour

// lists is the screen with all that waits.
type lists struct {
	Rings, Why, OurTurn, ForColleague, Owed, ForOthers []taskRow

	Attacks        []attackRow
	More           uint64 // tasks that are left out
	MoreAttacks    int    // cases that are left out
	Calm           bool
	PageIsOver     []string // says so, and who has acknowledged
	Broken, Faults []string // see Board
	Incomplete     bool     // something may wait that the rows do not show
	Certificate    string   // warns of its end
}

func (w *rowWriter) lists(ctx context.Context) *lists {
	b := &w.board
	l := &lists{More: b.More, MoreAttacks: b.UnreadCases + max(0, len(b.Attacks)-maxRows),
		Incomplete: b.Incomplete, Broken: b.Broken, Faults: b.Faults, PageIsOver: w.pageIsOver()}
	for _, t := range b.Rings[:min(len(b.Rings), maxRows)] {
		l.Rings = append(l.Rings, w.task(ctx, &t))
	}
	l.More += uint64(len(b.Rings) - len(l.Rings))
	for _, s := range b.Attacks[:min(len(b.Attacks), maxRows)] {
		l.Attacks = append(l.Attacks, w.attack(ctx, s))
	}
	l.Why = w.rowsUnder(ctx, l, whyPaged)
	l.OurTurn = w.rowsUnder(ctx, l, ourTurn)
	l.ForColleague = w.rowsUnder(ctx, l, forColleague)
	l.Owed = w.rowsUnder(ctx, l, owed)
	l.ForOthers = w.rowsUnder(ctx, l, forOthers)
	hasRows := len(slices.Concat(l.Why, l.OurTurn, l.ForColleague, l.Owed, l.ForOthers)) > 0
	l.Calm = b.Calm && !hasRows && !b.IsPagedForFindings
	if ends := w.port.health().CertificateEnds; ends != 0 {
		l.Certificate = CertificateNotice(w.format, ends)
	}
	return l
}

// rowsUnder returns the first rows under a heading, and counts the others in l, which has its
// attacks already. What can wait is left to the card of its attack.
func (w *rowWriter) rowsUnder(ctx context.Context, l *lists, h heading) (rows []taskRow) {
	entries := w.board.under(h)
	if h == owed || h == forOthers {
		for _, a := range l.Attacks {
			entries = slices.DeleteFunc(entries, a.shows)
		}
	}
	// The newest page comes first, since it is the one that has just woken the officer.
	slices.SortStableFunc(entries, func(x, y entry) int { return cmp.Compare(y.pagedAt, x.pagedAt) })
	for _, e := range entries[:min(len(entries), maxRows)] {
		rows = append(rows, w.entry(ctx, &e, l.Attacks))
	}
	l.More += uint64(len(entries) - len(rows))
	return rows
}

// entry returns the row of an entry. It names its attack, and does not repeat that attack's words.
func (w *rowWriter) entry(ctx context.Context, e *entry, attacks []attackRow) taskRow {
	if e.Task == nil { // Its name quotes no statement.
		return taskRow{marks: marks{Status: e.Status, Precedence: e.Precedence}, Card: Card{Heading: e.Name(w.format)},
			Step: w.format.Text("mobile.only-named")}
	}
	r := w.task(ctx, e.Task)
	n := slices.IndexFunc(attacks, func(a attackRow) bool { return a.hasCase(e.Case) })
	if n >= 0 && r.Step != "" && r.Trouble == "" {
		r.Card, r.Step = Card{Heading: r.Step}, ""
		r.Title, r.Label = attacks[n].Text.Title, hotline.StrictestTLP(r.Label, attacks[n].Label)
	}
	if e.pagedAt != 0 {
		r.When = w.format.Text("mobile.paged-at", "time", words.Minute(e.pagedAt))
	}
	return r
}

// pageIsOver tells an officer who was just woken, and finds nothing, what has become of the page.
func (w *rowWriter) pageIsOver() []string {
	f, page := w.format, w.state.LastPage
	isRecent := page != nil && w.state.Time()+w.state.Drift-page.Time < hotline.Time(pageShownFor.Milliseconds())
	if !isRecent || !w.state.hasGroup() || !w.state.IsOver(page) {
		return nil
	}
	if acts := w.telephone.Acts; len(acts) > 0 && acts[0].At+w.state.Drift >= page.Time {
		return nil // The officer has been awake since.
	}
	lines := []string{f.Text("mobile.page-over", "time", words.Minute(page.Time))}
	for _, a := range w.state.Answers {
		if a.Subject == page.ID {
			lines = append(lines, f.Text("console.answered-by", "officer", a.By, "party", f.PartyName(a.From)))
		}
	}
	return lines
}

func (l *lists) whatToDo(f *words.Formatter, isComplete bool) string {
	switch {
	case l.Rings != nil || l.Why != nil || l.OurTurn != nil || l.ForColleague != nil:
		return f.Text("mobile.do-first")
	case l.Calm || l.Broken != nil || !isComplete:
		return ""
	}
	return f.Text("mobile.do-open")
}
