package mobile

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/board"
)

const sealedWords = "words of the statement"

// Promise: the words of a statement, its card and its button reach a telephone only up to the
// ministry's label.
func TestLabelLimitsWhatATelephoneShows(t *testing.T) {
	strictestFirst := []hotline.TLP{hotline.TLPRed, hotline.TLPAmberStrict, hotline.TLPAmber, hotline.TLPGreen, hotline.TLPClear}
	b := newBed(t, "L1")
	for n, label := range strictestFirst {
		st := b.receive(label, sealedWords)
		task := about(st, alarm)
		b.desk.board.Rings = []board.Task{task}
		for _, limit := range strictestFirst {
			b.site.config.label = limit
			shown := slices.Contains(strictestFirst[:n+1], limit)
			b.shows(new(screen), map[string]bool{cardWords: shown})
			b.shows(b.open(task), map[string]bool{sealedWords: shown, cardWords: shown, `id="acknowledge"`: shown,
				"withheld": !shown, `id="parts"`: false})
			b.shows(b.open(about(st, unanswered)), map[string]bool{sealedWords: shown, "statement " + task.Subject.Short(): !shown,
				`id="telephoned"`: true, `id="tell"`: true})
		}
	}
}

// Promise: a statement is withheld if it cannot be read or verified, or if what it answers is above
// the label or unknown.
func TestDoubtfulStatementIsWithheld(t *testing.T) {
	b := newBed(t, "L1")
	answer := func(st *hotline.Statement) *hotline.Statement { return b.log(b.XB.Acknowledgement(bedTime, st)) }
	ours := func(label hotline.TLP) *hotline.Statement { return b.XA.Text(bedTime, "XB", "Ours.", labelled(label)) }
	closed := b.receive(hotline.TLPAmber, sealedWords)
	b.node.log[closed.ID.String()].Body = nil
	forged := b.XB.Make(closed.Header, &hotline.Note{Text: sealedWords}, b.XA.Officer("O1"))
	for name, c := range map[string]struct {
		*hotline.Statement
		why codebook.Key
	}{
		"without its body":    {closed, "mobile.unreadable"},
		"with a wrong key":    {b.log(forged), "mobile.unreadable"},
		"answers AMBER":       {answer(b.log(ours(hotline.TLPAmber))), ""},
		"answers RED":         {answer(b.log(ours(hotline.TLPRed))), "mobile.above-label"},
		"answers the unknown": {answer(ours(hotline.TLPClear)), "mobile.above-label"},
	} {
		if st, _, err := b.site.read(t.Context(), &b.desk.state, c.ID); err != nil || !says(st.withheld, c.why) {
			t.Errorf("%s: want the reason %q; error: %v", name, c.why, err)
		}
	}
}

// Promise: a screen counts the statements that it lacks. It does not wait for a lost group once for
// each of them, and does not blame the label for the loss.
func TestUnfetchedStatementsAreCounted(t *testing.T) {
	b := newBed(t, "L1")
	good := b.receive(hotline.TLPAmber, sealedWords).ID
	lost := b.XA.Text(bedTime, "XB", "Ours.")
	b.node.faults[lost.ID.String()] = desk.ErrUnreachable
	for name, c := range map[string]struct {
		ids            []hotline.ID
		shown, missing int
	}{
		"one is unknown":                 {[]hotline.ID{{1}, good}, 1, 1},
		"the group is lost":              {[]hotline.ID{good, lost.ID, good}, 1, 2},
		"lost before the label is known": {[]hotline.ID{b.log(b.XB.Acknowledgement(bedTime, lost)).ID, good}, 0, 2},
		"too many":                       {slices.Repeat([]hotline.ID{good}, maxShown+2), maxShown, 2},
	} {
		if list, missing := b.site.readSome(t.Context(), &b.desk.state, c.ids); len(list) != c.shown || missing != c.missing {
			t.Errorf("%s: %d shown and %d missing, want %d and %d", name, len(list), missing, c.shown, c.missing)
		}
	}
}

// Promise: a retraction shows the title of its case and what it takes back only if their own label
// allows it.
func TestBackgroundKeepsItsOwnLabel(t *testing.T) {
	for label, shown := range map[hotline.TLP]bool{hotline.TLPAmber: true, hotline.TLPRed: false} {
		b := newBed(t, "L1")
		old := b.receive(label, sealedWords, hotlinetest.In(someCase))
		h := b.XB.Header(hotline.KindRetract, bedTime, hotlinetest.To("XA"), hotlinetest.In(someCase), hotlinetest.Re(old.ID),
			hotlinetest.Reason("mistaken"))
		retraction := b.log(b.XB.By(h, &hotline.Note{Text: "We were wrong."}, "O1", "R1"))
		b.shows(b.open(alarm(retraction.ID)), map[string]bool{"We were wrong.": true, sealedWords: shown,
			sealedWords + "</blockquote>": shown, "</q>": shown, `<details class="meta">`: false})
	}
}

// Promise: one button acknowledges exactly the statements of a folded row that were shown.
func TestWithheldStatementIsNotAcknowledged(t *testing.T) {
	b := newBed(t, "L1")
	red := b.receive(hotline.TLPRed, sealedWords)
	amber := b.log(b.XB.Alert(bedTime, b.XB.Detection(bedTime), []hotline.Party{"XA"}))
	b.desk.state.Status.Duties = []desk.DutyView{alarm(red.ID).DutyView, alarm(amber.ID).DutyView}
	task := alarm(red.ID)
	task.Count = 2
	d := &deed{offer: b.open(task).offers[0], state: &b.desk.state}
	next, err := d.acknowledge(t.Context(), &task)
	b.must(err)
	if len(b.node.signed) != 1 || *b.node.signed[0].Header.Re != amber.ID {
		t.Errorf("signed %v, want only the acknowledgement of %s", b.node.signed, amber.ID)
	}
	b.shows(next, map[string]bool{"TLP:AMBER": true, `id="director"`: true})
}
