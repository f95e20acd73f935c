package console

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/quick"
)

// Promise: the reply to a call offers the three phrases, and proposes none. The chosen one is
// signed as an English line before the officer's words.
func TestReplyToACallOffersAttendance(t *testing.T) {
	t.Parallel()
	b := newDoorBed(t, false)
	call := b.XB.By(b.XB.Header(hotline.KindConsult, hotlinetest.Epoch, hotlinetest.To("XA")),
		&hotline.Consult{Subject: "Meet."}, "A1")
	b.Group.Take(call)
	form := b.Browser.Get("/write/hotline/reply?about=" + call.ID.String())
	for _, value := range []string{"take-part", "not-take-part", "another-time"} {
		form.Has(`name="attendance" value="` + value + `"`).Lacks(`value="` + value + `" checked`)
	}
	b.Browser.submit(form, "do", "review", "attendance", "another-time", "text", "Friday.", "disposition", "final",
		"releaser", "XA-R1").Has(`action="/sheet/`, "We propose another time for the consultations.\nFriday.")
}

// Promise: the conversation says a reply's phrase in the reader's language, beside its own words.
func TestConversationTranslatesAttendance(t *testing.T) {
	t.Parallel()
	b := newDoorBed(t, false)
	call := b.XA.By(b.XA.Header(hotline.KindConsult, hotlinetest.Epoch, hotlinetest.To("XB")),
		&hotline.Consult{Subject: "Meet."}, "A1")
	h := b.XB.Header(hotline.KindReply, hotlinetest.Epoch+1, hotlinetest.To("XA"), hotlinetest.In(*call.InCase()),
		hotlinetest.Re(call.ID))
	h.Disposition = hotline.Conclusive
	b.Group.Take(call, b.XB.By(h, &hotline.Words{Text: "We will take part in the consultations.\nGladly."}, "O1", "R1"))
	b.Browser.Post("/language", "language", "ru")
	b.Browser.Get(casePathOf(call)).Has("<b>"+codebook.Open(codebook.Russian).Text("phrase.take-part"), ">Gladly.<")
}

// Promise: a call does not wait for a state that has left the convention.
func TestCallDoesNotWaitForAStateThatHasLeft(t *testing.T) {
	quick.Omit(t, "runs a network")
	t.Parallel()
	memberRow{}.meet(t, func(m *meeting) {
		m.say("XA-A1", hotline.KindConsult, nil, "to=XC", "text=Meet.")
		for _, hasLeft := range []bool{false, true} {
			if hasLeft {
				m.amend(func(c *hotline.Convention) { c.Parties = c.Parties[:2] })
				m.openDesks()
			}
			s := m.desks["XA-A1"].refreshed().session()
			tasks, _, err := s.Reader().Business(m.Context(), s.CurrentStatus().Status)
			if m.must(err); len(tasks) != 1 {
				m.Fatalf("%d rows", len(tasks))
			}
			if row := tasks[0].Business; row.Answers[0].HasLeft != hasLeft || (row.Until != 0) != hasLeft {
				m.Errorf("XC has left: %t; the row is %+v", hasLeft, row)
			}
		}
	})
}
