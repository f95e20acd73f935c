package ledger_test

import (
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/testnet/quick"
)

// statement makes the statement of a story line, without submitting it.
func (w *world) statement(m *member, line string) *hotline.Statement {
	w.t.Helper()
	w.now++
	words := strings.Fields(line)
	return w.made(m, words[0], parseArgs(words[1:]))
}

// send logs the statement of a story line, and delivers it to each addressee.
func (w *world) send(m *member, line string) *hotline.Statement {
	w.t.Helper()
	st := w.statement(m, line)
	if r := w.submit(m, st); r.Code != "" {
		w.t.Fatalf("%s: %s: %s", line, r.Code, r.Text)
	}
	for _, p := range st.Header.To {
		w.deliver(st, w.members[p])
	}
	return st
}

// wantRoom checks the leader's answer to the statement of a story line. refusal is a part of its
// text, or "" if the statement may leave.
func (w *world) wantRoom(m *member, line, refusal string) {
	w.t.Helper()
	err := m.state.CheckDeliverable(w.statement(m, line), w.now)
	if (err == nil) != (refusal == "") || err != nil && !strings.Contains(err.Error(), refusal) {
		w.t.Errorf("%s: got %v, want %q", line, err, refusal)
	}
}

const (
	keptForUrgent = "kept for urgent statements"
	noRoom        = "telephone"
)

// Promise: lesser statements cannot use up the room that an ACTUAL FLASH needs, at any limit. An
// officer whose FLASH finds no room is told to telephone.
func TestLastRoomIsKeptForUrgentStatements(t *testing.T) {
	quick.Omit(t, "fills a limit")
	draftsBy := func(post string) func(*world, *member, int) {
		return func(w *world, a *member, n int) {
			if len(a.state.Drafts()) == 0 {
				st := w.statement(a, "inquiry to=XB unsigned by="+post+",R1")
				w.must(a, &ledger.Command{Type: ledger.Draft, Statement: st.Raw})
			}
			a.state.FillDrafts(n)
		}
	}
	for _, c := range []struct {
		name, line string
		// the limit, and how many of its slots are closed to IMMEDIATE and to the rest
		limit, immediate, rest int
		fill                   func(w *world, a *member, n int)
	}{
		{"all cases", "detect", hotline.MaxOpenCases, 2048, 4096,
			func(_ *world, a *member, n int) { a.state.FillCases("XZ", n) }},
		{"our cases at the peer", "inquiry to=XB", hotline.MaxCasesOfOne, 128, 256,
			func(_ *world, a *member, n int) { a.state.FillCasesAt("XB", n, true) }},
		{"statements in a case", "text to=XB in=d", hotline.MaxInCase, 128, 256,
			func(w *world, a *member, n int) { a.state.FillTold(hotlinetest.CaseOf(w.st("d")), "XB", n, true) }},
		{"outbox", "text to=XB", hotline.MaxOutbox, hotline.FlashReserve, hotline.FlashReserve,
			func(_ *world, a *member, n int) { a.state.FillOutbox("XB", n) }},
		{"unacknowledged", "inquiry to=XB", hotline.MaxUnanswered, hotline.FlashReserve, hotline.FlashReserve,
			func(_ *world, a *member, n int) {
				a.state.FillOutboxWith("XB", hotline.KindInquiry, n)
				a.state.ReceiptOutbox("XB")
			}},
		{"drafts", "inquiry to=XB unsigned", hotline.MaxDrafts, 16, 32, draftsBy("O2")},
		{"drafts of one officer", "inquiry to=XB unsigned", hotline.MaxDraftsOfOne, 4, 8, draftsBy("O1")},
	} {
		t.Run(c.name, func(t *testing.T) {
			w, a, _ := pairWorld(t, nil)
			w.send(a, "detect as=d")
			answer := func(refused bool, text string) string {
				if refused {
					return text
				}
				return ""
			}
			for _, closed := range slices.Compact([]int{c.rest, c.immediate, 0}) {
				for _, free := range []int{closed + 1, closed} {
					c.fill(w, a, c.limit-free)
					w.wantRoom(a, c.line+" prec=priority", answer(free <= c.rest, keptForUrgent))
					w.wantRoom(a, c.line+" prec=flash status=exercise", answer(free <= c.rest, keptForUrgent))
					w.wantRoom(a, c.line+" prec=immediate", answer(free <= c.immediate, "room"))
					w.wantRoom(a, c.line+" prec=flash", answer(free == 0, noRoom))
				}
			}
		})
	}
}

// Promise: an IMMEDIATE takes not even one of the slots that are kept for a FLASH.
func TestImmediateLeavesTheRoomOfAFlash(t *testing.T) {
	w, a, _ := pairWorld(t, nil)
	a.state.FillOutbox("XB", hotline.MaxOutbox-hotline.FlashReserve-1)
	w.wantRoom(a, "text to=XB prec=immediate", "")
	a.state.FillOutbox("XB", hotline.MaxOutbox-hotline.FlashReserve)
	w.wantRoom(a, "text to=XB prec=immediate", keptForUrgent)
}

// Promise: an ACTUAL FLASH leaves unless the peer is certain to have no room, and a full peer holds
// up nothing for another.
func TestFlashGetsTheBenefitOfTheDoubt(t *testing.T) {
	for name, fill := range map[string]func(w *world, a *member){
		"cases without a receipt": func(_ *world, a *member) { a.state.FillCasesAt("XB", hotline.MaxCasesOfOne, false) },
		"cases that the peer may have forgotten": func(w *world, a *member) {
			a.state.FillCasesAt("XB", hotline.MaxCasesOfOne, true)
			w.now += hotline.Time(hotline.SettledMemory.Milliseconds())
		},
		"statements of the case without a receipt": func(w *world, a *member) {
			a.state.FillTold(hotlinetest.CaseOf(w.st("d")), "XB", hotline.MaxInCase, false)
		},
		"requests without a receipt": func(_ *world, a *member) {
			a.state.FillOutboxWith("XB", hotline.KindInquiry, hotline.MaxUnanswered)
		},
	} {
		t.Run(name, func(t *testing.T) {
			w, a, _ := pairWorld(t, nil)
			w.send(a, "detect as=d")
			fill(w, a)
			w.wantRoom(a, "inquiry to=XB in=d prec=flash", "")
			w.wantRoom(a, "inquiry to=XB in=d prec=immediate", noRoom)
			w.wantRoom(a, "inquiry to=XC in=d prec=routine", "")
		})
	}
}

// Promise: a desk that lost the answer may submit again although the room has run out since, and an
// acknowledgement may use the last slots.
func TestRepeatsAndAcknowledgementsFindRoom(t *testing.T) {
	w, a, b := pairWorld(t, nil)
	w.send(b, "inquiry to=XA prec=routine as=i")
	logged, draft := w.send(a, "text to=XB prec=routine"), w.statement(a, "inquiry to=XC prec=routine unsigned")
	w.must(a, &ledger.Command{Type: ledger.Draft, Statement: draft.Raw})
	a.state.FillOutbox("XB", hotline.MaxOutbox-1)
	a.state.FillDrafts(hotline.MaxDrafts)
	for _, st := range []*hotline.Statement{logged, draft} {
		if err := a.state.CheckDeliverable(st, w.now); err != nil {
			t.Errorf("the same %s again: %v", st.Header.Kind, err)
		}
	}
	w.wantRoom(a, "text to=XB prec=routine", keptForUrgent)
	w.wantRoom(a, "ack i", "")
}

// Promise: an officer learns at once that the addressee does not know a third party's case, also
// if an earlier statement to it was logged and rejected.
func TestStatementInACaseUnknownToItsAddresseeIsRefused(t *testing.T) {
	w, a, b := pairWorld(t, nil)
	c := w.members["XC"]
	w.send(b, "inquiry to=XA as=i")
	w.wantRoom(a, "text to=XB in=i", "")
	w.wantRoom(a, "text to=XC in=i", "XC does not know case")

	w.send(a, "text to=XC in=i")
	asks := c.state.Asks(w.now)
	if len(asks) != 1 || asks[0].Kind != hotline.KindReject {
		t.Fatalf("XC does not reject the statement: %v", asks)
	}
	reject := w.answer(c, asks[0])
	w.submit(c, reject)
	w.deliver(reject, a)
	w.wantRoom(a, "text to=XC in=i", "XC does not know case")
}

// Promise: the leader refuses at exactly the counts of SPEC §6.19 rule 10.
func TestRoomEndsAtItsCount(t *testing.T) {
	w, a, _ := pairWorld(t, nil)
	want := func(line string, code hotline.Code) {
		t.Helper()
		wantCode(t, line, hotline.CodeOf(a.state.CheckDeliverable(w.statement(a, line), w.now)), code)
	}
	// A statement to both seats waits for two acknowledgements.
	for _, c := range []struct {
		statements int
		code       hotline.Code
	}{{3072/2 - 1, ""}, {3072 / 2, hotline.CodeBusy}} {
		a.state.FillOutboxWith("XB", hotline.KindInquiry, c.statements)
		for _, sent := range a.state.Pair("XB").Sent {
			sent.Seats = hotline.BothSeats
		}
		want("inquiry to=XB prec=routine", c.code)
	}
	a.state.FillOutbox("XB", hotline.MaxOutbox-1)
	want("text to=XB prec=flash", "")
	a.state.FillOutbox("XB", hotline.MaxOutbox)
	want("text to=XB prec=flash", hotline.CodeBusy)

	a.state.FillCasesAt("XC", hotline.MaxCasesOfOne, true)
	w.now = a.state.Time() + hotline.Time(hotline.SettledMemory.Milliseconds()) - 2 // a statement takes 1 ms
	want("inquiry to=XC prec=flash", hotline.CodeBusy)
	want("inquiry to=XC prec=flash", "")

	a.state.FillCases("XZ", 61_440-1)
	want("detect prec=routine", "")
	a.state.FillCases("XY", 61_440)
	want("detect prec=routine", hotline.CodeBusy)
	want("text to=XC prec=routine", "") // opens no case
}
