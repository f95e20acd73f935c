package console

import (
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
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

// Promise: the reply to a call shows the proposed time, and can name another. That time is signed
// on a line of its own, so that earlier desks still find the phrase.
func TestReplyToACallNamesAnotherTime(t *testing.T) {
	t.Parallel()
	b := newDoorBed(t, false)
	proposed := b.Time() + 72*hour
	call := b.XB.By(b.XB.Header(hotline.KindConsult, hotlinetest.Epoch, hotlinetest.To("XA")),
		&hotline.Consult{Subject: "Meet.", Means: "The voice line", Proposed: proposed}, "A1")
	b.Group.Take(call)
	form := b.Browser.Get("/write/hotline/reply?about=" + call.ID.String()).Has(`name="proposed"`)
	about := wordsOf(form.Text, `id="about".*?</section>`)
	if !strings.Contains(about, proposed.Std().Format("15:04")) || !strings.Contains(about, "The voice line") {
		t.Errorf("the form says of the call: %s", about)
	}

	other := (proposed + 24*hour).Std().Format("2006-01-02 15:04")
	answers := []string{"do", "review", "proposed", other, "disposition", "final", "releaser", "XA-R1", "attendance"}
	b.Browser.submit(form, append(answers, "take-part")...).Lacks(`action="/sheet/`).Has(other)
	b.Browser.submit(form, append(answers, "another-time")...).Has(`action="/sheet/`,
		"We propose another time for the consultations.\nThe time that we propose is "+other+" UTC.")
}

// Promise: a state that has agreed to a call is not said to take part in the one that replaces it.
func TestSupersededCallLosesItsAnswer(t *testing.T) {
	t.Parallel()
	b := newDoorBed(t, false)
	first := b.XA.By(b.XA.Header(hotline.KindConsult, b.Time()-2, hotlinetest.To("XB")),
		&hotline.Consult{Subject: "Meet on Monday.", Proposed: b.Time() + 72*hour}, "A1")
	inCase := hotlinetest.In(*first.InCase())
	h := b.XB.Header(hotline.KindReply, b.Time()-1, hotlinetest.To("XA"), inCase, hotlinetest.Re(first.ID))
	h.Disposition = hotline.Conclusive
	b.Group.Take(first, b.XB.By(h, &hotline.Words{Text: "We will take part in the consultations."}, "O1", "R1"))
	b.catchUp()
	b.Until("/shift", "XB will take part")

	b.Group.Take(b.XA.By(b.XA.Header(hotline.KindConsult, b.Time(), hotlinetest.To("XB"), inCase),
		&hotline.Consult{Subject: "Meet on Friday.", Proposed: b.Time() + 96*hour}, "A1"))
	b.catchUp()
	for _, path := range []string{"/", "/shift"} {
		b.Until(path, "Meet on Friday.").Lacks("XB will take part")
	}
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
			o := &board.Overview{Status: s.CurrentStatus().Status}
			m.must(s.Reader().ReadBoard(m.Context(), o, cases.BoardRequest{Parts: board.BusinessPart}))
			tasks := o.Business
			if len(tasks) != 1 {
				m.Fatalf("%d rows", len(tasks))
			}
			if row := tasks[0].Business; row.Answers[0].HasLeft != hasLeft || (row.Until != 0) != hasLeft {
				m.Errorf("XC has left: %t; the row is %+v", hasLeft, row)
			}
		}
	})
}

// Promise: a further call proposes all whom the earlier one has called, and its review names a
// state that is left with the earlier time.
func TestFurtherCallGoesToAllWhoWereCalled(t *testing.T) {
	quick.Omit(t, "runs a network")
	t.Parallel()
	memberRow{}.meet(t, func(m *meeting) {
		s := m.desks["XA-A1"].refreshed().session()
		ahead := words.Minute(s.Time() + 72*hour)
		id := m.say("XA-A1", hotline.KindConsult, nil, "to=XB", "text=Meet.").ID.String()
		m.say("XA-A1", hotline.KindConsult, nil, "to=XB", "to=XC", "text=Meet.", "case="+id, "proposed="+ahead)

		f := form.Of(hotline.KindConsult)
		for _, c := range []struct {
			answers form.Answers
			to      []hotline.Party
			leftOut int
		}{
			{form.Answers{"re": {id}}, []hotline.Party{"XB", "XC"}, 0},
			{form.Answers{"case": {id}}, []hotline.Party{"XB", "XC"}, 0},
			{form.Answers{"case": {id}, "to": {"XB"}}, []hotline.Party{"XB"}, 1},
		} {
			c.answers["text"] = []string{"Meet later."}
			m.must(f.Check("", c.answers))
			message, err := s.Composer().Fill(m.Context(), f, "", c.answers)
			m.must(err)
			act, err := s.Prepare(m.Context(), f, "", c.answers)
			m.must(err)
			shown, err := act.Review(m.Context(), &words.Formatter{Book: codebook.Open(codebook.English)})
			m.must(err)
			said := shown.Texts("earlier-call")
			if !slices.Equal(message.To, c.to) || len(said) != c.leftOut || len(said) > 0 && !strings.Contains(said[0], "XC") {
				m.Errorf("%v: goes to %v, with the cautions %v", c.answers, message.To, said)
			}
		}
		m.desks["XA-A1"].shows("/write/hotline/consult?about="+id, `value="XB" checked`, `value="XC" checked`)
	})
}

// Promise: whoever reads of a call in a list or a report learns where to go.
func TestPlaceOfConsultationsIsShown(t *testing.T) {
	t.Parallel()
	b := newDoorBed(t, false)
	call := b.XA.By(b.XA.Header(hotline.KindConsult, b.Time(), hotlinetest.To("XB")),
		&hotline.Consult{Subject: "Meet on Monday.", Means: "Geneva, room 4", Proposed: b.Time() + 72*hour}, "A1")
	b.Group.Take(call)
	b.catchUp()
	for _, path := range []string{"/", "/shift", "/print/hotline", "/print/hotline/" + call.InCase().Key()} {
		b.Until(path, "for consultations").Has("Geneva, room 4")
	}
	b.Browser.Post("/language", "language", "ar")
	for _, path := range []string{"/", "/shift", "/print/hotline", "/print/hotline/" + call.InCase().Key()} {
		b.Browser.Get(path).Has("Geneva, room 4").Lacks("U&#43;20", "U+20")
	}
}

// Promise: a state that has declined a call does not look merely silent once it is called again.
// A promise to come, which was for another time, leaves the list.
func TestRefusalOfAnEarlierCallStays(t *testing.T) {
	t.Parallel()
	for answer, stays := range map[codebook.Key]bool{prose.DoesNotAttend: true, prose.TakesPart: false} {
		b := newDoorBed(t, false)
		first := b.XA.By(b.XA.Header(hotline.KindConsult, b.Time(), hotlinetest.To("XB")),
			&hotline.Consult{Subject: "Meet on Monday."}, "A1")
		inCase := hotlinetest.In(*first.InCase())
		second := b.XA.By(b.XA.Header(hotline.KindConsult, b.Time()+1, hotlinetest.To("XB"), inCase),
			&hotline.Consult{Subject: "Meet on Friday."}, "A1")
		h := b.XB.Header(hotline.KindReply, b.Time(), hotlinetest.To("XA"), inCase, hotlinetest.Re(first.ID))
		h.Disposition = hotline.Conclusive
		b.Group.Take(first, second, b.XB.By(h, &hotline.Words{Text: prose.English(answer)}, "O1", "R1"))
		b.catchUp()

		declined := prose.English("situation.declined-earlier-call", "party", "XB")
		for _, path := range []string{"/", "/shift", "/print/hotline"} {
			page := b.Until(path, prose.English("console.business-silent", "parties", "XB"))
			if strings.Contains(page.Text, declined) != stays {
				t.Errorf("after %s, %s tells of a refusal: %t", answer, path, !stays)
			}
		}
	}
}
