package officer_test

import (
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
)

// askTogether opens a case with each state, in one act.
func (d *memoryDesk) askTogether(states ...hotline.Party) (requests []*hotline.Statement) {
	issued := d.now + 1
	for n, to := range states {
		body := inquiryAbout(firstSource)
		body.Traffic.Rows[0].SourcePort = uint16(n + 1)
		requests = append(requests, d.say("XA", to, hotline.KindInquiry, body, toStop, func(h *hotline.Header) { h.Issued = issued }))
	}
	return requests
}

// statusText returns what the terminal prints of the attacks.
func (d *memoryDesk) statusText() string {
	_, rows := d.rows(new(cases.Index))
	var out strings.Builder
	sheet := terminal.NewSheet(&out, inEnglish().Book)
	sheet.WriteAttacks(&board.Overview{Status: &d.status, Attacks: rows}, func(*board.Task) string { return "" })
	return codebook.WithoutIsolates(out.String())
}

// inLineOf returns a pattern for something that the terminal prints below the name of a state.
func inLineOf(state, pattern string) string {
	return `\n {6}` + state + `[^\n]*(\n {8}[^\n]*)*` + pattern
}

// Promise: requests that we made together are one entry on each list, which names every state with
// its newest word, also one whose case the node no longer lists. Another request stays apart.
func TestRequestsOfOneActAreOneCard(t *testing.T) {
	d := newMemoryDesk(t)
	other := d.ask("XA", "XB", secondSource)
	flood := d.askTogether("XB", "XC")
	d.wantMatch(d.statusText(), `States asked: 2.*`+inLineOf("XB", "Please stop it")+`.*`+inLineOf("XC", "Please stop it"))

	d.answer(flood[0], hotline.ResultDone)
	d.tell(flood[0], hotline.TrafficEnded, withLabel(hotline.TLPRed))
	d.answer(flood[1], hotline.ResultRefused)
	d.onlyLive(other, flood[1])
	rows := board.FoldFloods(d.expectRows("XA<XC: [XA] decide, XA<XB: [XB] stop"))
	if card := rows[0].Flood; card == nil || len(card.Rows) != 2 || card.Incomplete || rows[0].TLP != hotline.TLPRed || rows[1].Flood != nil {
		t.Fatalf("the rows are %+v", rows)
	}
	d.wantMatch(d.statusText(), inLineOf("XC", "Declines")+`.*`+inLineOf("XB", "has ended")+`.*Our turn[^\n]*\(XC\)`)
	r, err := d.session.Reader().PeriodReport(t.Context(), 1, false)
	d.wantMatch(d.printed(r, err), `TLP:RED.*refusal \(XC\).*States asked: 2[^\n]*\nXC [^\n]*Declines[^\n]*Our turn *\nXB [^\n]*has ended`)
	if len(r.Cases) != 2 || r.MoreCases != 0 {
		t.Errorf("the report has %d cases, without %d", len(r.Cases), r.MoreCases)
	}
}

// Promise: a state's answer stays on the card after the flood has ended, and a later greeting stands
// beside it. A stricter message neither is quoted nor raises the card's label.
func TestCardKeepsAnswersAfterTheEnd(t *testing.T) {
	d := newMemoryDesk(t)
	flood := d.askTogether("XB", "XC")
	greet := func(request *hotline.Statement, words string, label hotline.TLP) {
		d.say(request.Header.To[0], "XA", hotline.KindText, &hotline.Note{Text: words}, withLabel(label),
			func(h *hotline.Header) { h.Case = request.InCase() })
	}
	d.answer(flood[0], hotline.ResultRefused)
	greet(flood[0], "Good morning.", hotline.TLPAmber)
	d.answer(flood[1], hotline.ResultDone)
	greet(flood[1], "For your eyes.", hotline.TLPRed)
	d.tell(flood[0], hotline.TrafficEnded)
	d.onlyLive(flood[1])
	text := d.statusText()
	for _, want := range []string{inLineOf("XB", "Declines"), inLineOf("XB", `message[^\n]*\s+"Good morning`),
		inLineOf("XC", "Stopped"), inLineOf("XC", "message")} {
		d.wantMatch(text, want)
	}
	if strings.Contains(text, "your eyes") || strings.Contains(text, "TLP:RED") {
		t.Errorf("the card has something of the stricter message:\n%s", text)
	}
}

// Promise: a card says when it lacks cases, and however many it has, another attack stays listed.
func TestLargeCardLeavesRoomAndSaysWhatItLacks(t *testing.T) {
	d := newMemoryDesk(t)
	other := d.ask("XC", "XA", secondSource)
	var states []hotline.Party
	for range 130 {
		states = append(states, "XB")
	}
	d.onlyLive(append([]*hotline.Statement{other}, d.askTogether(states...)[:128]...)...)
	_, all := d.rows(new(cases.Index))
	rows := board.FoldFloods(all)
	if len(rows) != 2 || rows[0].Flood == nil || !rows[0].Flood.Incomplete || rows[1].ID != *other.InCase() {
		t.Fatalf("%d entries", len(rows))
	}
	d.wantMatch(d.statusText(), "may have asked more states")
}

// Promise: a card takes the place of a wait for an acknowledgement only within its term.
func TestCardHoldsOnlyWaitsInTime(t *testing.T) {
	d := newMemoryDesk(t)
	request := d.askTogether("XB", "XC")[0]
	duty := desk.DutyView{Class: hotline.DutyAwait, Subject: request.ID, Case: request.InCase(), Peer: "XB", Status: hotline.Actual}
	d.status.Duties = []desk.DutyView{duty}
	_, rows := d.rows(new(cases.Index))
	d.wantMatch(d.statusText(), inLineOf("XB", inEnglish().Text("situation.due-first")))
	for step, want := range map[desk.Step]bool{desk.StepWait: true, desk.StepTelephone: false} {
		if got := rows[0].Flood.Holds(&board.Task{DutyView: duty, Count: 1, Item: desk.Item{Step: step}}); got != want {
			t.Errorf("step %s is held: %t", step, got)
		}
	}
}

var listBody = &hotline.Evidence{File: &hotline.File{Name: history.ListFileName, Sealed: new(hotline.SealedFile)}}

// Promise: a request counts as a sample only while a list of its own author stands for it.
func TestSampleNamesItsList(t *testing.T) {
	body := inquiryAbout(firstSource)
	body.Traffic.Omitted = 99
	request := casefile.Statement{ID: hotline.ID{1}, Kind: hotline.KindInquiry, From: "XB", Body: body}
	theirs := casefile.Statement{ID: hotline.ID{2}, Re: request.ID, Kind: hotline.KindEvidence, From: "XB", Body: listBody}
	foreign := theirs
	foreign.From = "XC"
	for name, c := range map[string]struct {
		later []casefile.Statement
		want  []words.Sample
	}{
		"with its list": {[]casefile.Statement{theirs}, []words.Sample{{Of: request.ID, List: theirs.ID, Shown: 1, Total: 100,
			LastSeen: hotlinetest.Epoch}}},
		"another's list":      {[]casefile.Statement{foreign}, nil},
		"a retracted list":    {[]casefile.Statement{theirs, theirs.RetractionAt(1)}, nil},
		"a retracted request": {[]casefile.Statement{theirs, request.RetractionAt(1)}, nil},
	} {
		f := casefile.New(hotline.CaseID{Party: "XB", ID: request.ID}, slices.Insert(c.later, 0, request))
		if got := words.SamplesIn(f); !slices.Equal(got, c.want) {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

// Promise: the list that follows a request is no newer message, and hides none.
func TestListIsNoNewerMessage(t *testing.T) {
	request := casefile.Statement{ID: hotline.ID{1}, Kind: hotline.KindInquiry, From: "XB", To: []hotline.Party{"XA"},
		Requests: []hotline.Request{hotline.RequestStop}, Read: true}
	text := casefile.Statement{ID: hotline.ID{2}, Kind: hotline.KindText, From: "XA", To: []hotline.Party{"XB"}, Read: true}
	list := casefile.Statement{ID: hotline.ID{3}, Re: request.ID, Kind: hotline.KindEvidence, From: "XB", To: request.To, Body: listBody}
	for want, statements := range map[hotline.Party][]casefile.Statement{"": {request, list}, "XA": {request, text, list}} {
		f := casefile.New(hotline.CaseID{Party: "XB", ID: request.ID}, statements)
		var got hotline.Party
		for _, r := range history.RemarksOn(&f.Attacks()[0]) {
			got += r.Party
		}
		if got != want {
			t.Errorf("the remarks are about %q, want %q", got, want)
		}
	}
}

// askInRound is askTogether for the requests that the desk makes from the log of a flood.
func (d *memoryDesk) askInRound(target string, states ...hotline.Party) (requests []*hotline.Statement) {
	issued := d.now + 1
	for _, to := range states {
		body := inquiryAbout(firstSource)
		body.Questions = append(body.Questions, inEnglish().Text("write.flood-forged"))
		body.Traffic.Rows[0].Target = target
		requests = append(requests, d.say("XA", to, hotline.KindInquiry, body, toStop, func(h *hotline.Header) { h.Issued = issued }))
	}
	return requests
}

// Promise: a state that first appears in a later round is on the card of its flood, on the list and
// on the page of either case, also once the other case has ended. Another attack stays apart.
func TestLaterRoundJoinsItsFlood(t *testing.T) {
	for name, c := range map[string]struct {
		target      string
		states      []hotline.Party
		endedBefore bool
		joins       bool
	}{
		"a further state":        {target: attacked, states: []hotline.Party{"XC"}, joins: true},
		"another target":         {target: "203.0.113.45", states: []hotline.Party{"XC"}},
		"a new case with XB too": {target: attacked, states: []hotline.Party{"XC", "XB"}},
		"after the end":          {target: attacked, states: []hotline.Party{"XC"}, endedBefore: true},
	} {
		t.Run(name, func(t *testing.T) {
			d := newMemoryDesk(t)
			first := d.askInRound(attacked, "XB")[0]
			if c.endedBefore {
				d.tell(first, hotline.TrafficEnded)
			}
			d.now += 3_600_000
			later := d.askInRound(c.target, c.states...)
			if !c.endedBefore {
				d.tell(first, hotline.TrafficEnded)
			}
			d.onlyLive(later...)
			hasBoth := func(a board.AttackRow) bool {
				holds := func(st *hotline.Statement) bool {
					return slices.ContainsFunc(a.Flood.Rows, func(x board.AttackRow) bool { return x.ID == *st.InCase() })
				}
				return a.Flood != nil && holds(first) && holds(later[0]) && !a.Flood.Incomplete
			}
			if _, rows := d.rows(new(cases.Index)); slices.ContainsFunc(rows, hasBoth) != c.joins {
				t.Errorf("the list joins them: %t", !c.joins)
			}
			for _, st := range []*hotline.Statement{first, later[0]} {
				page, err := d.session.Reader().Case(t.Context(), new(cases.Index), *st.InCase(), 0)
				d.must(err)
				if slices.ContainsFunc(page.AttackRows, hasBoth) != c.joins {
					t.Errorf("the page of %s joins them: %t", st.Header.To, !c.joins)
				}
			}
		})
	}
}
