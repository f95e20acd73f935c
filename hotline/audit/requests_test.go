package audit_test

import (
	"encoding/csv"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
)

// requestStory returns a world in which XA asks XB, and once XC too, to stop traffic.
func requestStory(t *testing.T) *world {
	w := newWorldUnder(t, func(all []*hotlinetest.Party) *hotline.SignedConvention {
		c := hotlinetest.Draft(terms(), all...)
		c.Suite = hotline.Suite3
		return hotlinetest.Amend(nil, c, all...)
	}, "XA", "XB", "XC")
	a, b := w.at("XA"), w.at("XB")
	say := func(p *peer, h hotline.Header, body hotline.Body, posts ...string) *hotline.Statement {
		st := p.submit(p.By(h, body, posts...))
		p.send(st, h.To...)
		w.pass(minute)
		return st
	}
	about := func(p *peer, k hotline.Kind, of *hotline.Statement, to hotline.Party) hotline.Header {
		return p.Header(k, w.now, hotlinetest.To(to), hotlinetest.In(hotlinetest.CaseOf(of)), hotlinetest.Re(of.ID))
	}
	ask := func(to ...hotline.Party) *hotline.Statement {
		h := a.Header(hotline.KindInquiry, w.now, hotlinetest.To(to...))
		h.Requests = []hotline.Request{hotline.RequestStop}
		return say(a, h, &hotline.Inquiry{Questions: []string{"Secret words"}}, "O1", "R1")
	}
	reply := func(of *hotline.Statement, d hotline.Disposition, r hotline.Result) *hotline.Statement {
		h := about(b, hotline.KindReply, of, "XA")
		h.Disposition, h.Outcomes = d, []hotline.Outcome{{Request: hotline.RequestStop, Result: r}}
		return say(b, h, &hotline.Words{Text: "Secret words"}, "O1", "R1")
	}
	confirm := func(of *hotline.Statement, c hotline.Confirmation) {
		h := about(a, hotline.KindInformation, of, "XB")
		h.Confirms = c
		say(a, h, &hotline.Information{Text: "Secret words"}, "O1")
	}
	retract := func(p *peer, of *hotline.Statement) {
		h := about(p, hotline.KindRetract, of, of.Header.To[0])
		h.Reason = "mistaken"
		say(p, h, &hotline.Words{Text: "Secret words"}, "O1", "R1")
	}
	q := ask("XB") // done, and the newest confirmation agrees
	reply(q, hotline.Conclusive, hotline.ResultDone)
	confirm(q, hotline.TrafficContinues)
	confirm(q, hotline.TrafficEnded)
	q = ask("XB") // done, but it continues; saying "done" again does not undo that
	reply(q, hotline.Interim, hotline.ResultDone)
	confirm(q, hotline.TrafficContinues)
	reply(q, hotline.Conclusive, hotline.ResultDone)
	q = ask("XB") // the confirmation stands, but contradicts no "done"
	reply(q, hotline.Interim, hotline.ResultNotFound)
	confirm(q, hotline.TrafficContinues)
	reply(q, hotline.Conclusive, hotline.ResultDone)
	retract(b, reply(ask("XB"), hotline.Conclusive, hotline.ResultDone)) // no outcome
	retract(a, ask("XB"))
	reply(ask("XB", "XC"), hotline.Conclusive, hotline.ResultNotOurs) // XC stays silent
	return w
}

// Promise: each request counts once, with the same outcome by the log of either side, and an export
// does not call a reply missing that it need not show.
func TestRequestsAreCountedOnce(t *testing.T) {
	t.Parallel()
	w := requestStory(t)
	a, b := w.at("XA"), w.at("XB")
	ofB := tally.RequestCount{Status: "ACTUAL", Party: "XB", Asker: "XA", Request: "stop", Count: 6, Done: 3, NotOurs: 1,
		NoOutcome: 1, Withdrawn: 1, Ended: 1, Continues: 2, Disputed: 1}
	ofC := tally.RequestCount{Status: "ACTUAL", Party: "XC", Asker: "XA", Request: "stop", Count: 1, NoOutcome: 1}
	for name, c := range map[string]struct {
		dirs []string
		want []tally.RequestCount
	}{
		"both":   {[]string{a.export(), b.export()}, []tally.RequestCount{ofB, ofC}},
		"asked":  {[]string{b.export()}, []tally.RequestCount{ofB}},
		"a pair": {[]string{a.pair("XB")}, []tally.RequestCount{ofB}},
	} {
		s, err := tally.NewStatistics(audited(t, c.dirs...))
		if err != nil || s.Requests == nil || !reflect.DeepEqual(s.Requests.Counts, c.want) {
			t.Errorf("%s: %+v, %v", name, s.Requests, err)
		}
	}
	record, err := tally.NewRecord(audited(t, a.pair("XB")), "XB", 1, w.now)
	stop, done := hotline.RequestStop, hotline.ResultDone
	want := []hotline.RequestCountRow{{Request: stop, Count: 1},
		{Request: stop, Result: done, Confirms: hotline.TrafficEnded, Count: 1},
		{Request: stop, Result: done, Confirms: hotline.TrafficContinues, Count: 2},
		{Request: stop, Result: hotline.ResultNotOurs, Count: 1}}
	if err != nil || !reflect.DeepEqual(record.Requests, want) {
		t.Errorf("record: %+v, %v", record, err)
	}
}

// Promise: the report's table counts the same requests to stop as statistics and review, also one
// that was retracted before any reply.
func TestAllTablesCountTheSameRequests(t *testing.T) {
	t.Parallel()
	w := requestStory(t)
	r := audited(t, w.exports()...)
	s, err := tally.NewStatistics(r)
	if err != nil {
		t.Fatal(err)
	}
	ofB := s.Requests.Counts[0]
	if got := stopsOf(t, r, 1, w.now+1, "XB").Period; got.New != ofB.Count || got.Withdrawn != ofB.Withdrawn {
		t.Errorf("the review has %+v, the statistics %+v", got, ofB)
	}
	wantText(t, strings.Join(strings.Fields(conclusionOf(t, r)), " "),
		fmt.Sprintf("0 %d 1 attacks it was asked to stop", ofB.Count), fmt.Sprintf("0 %d 0 taken back", ofB.Withdrawn))
}

// Promise: every output that counts outcomes calls them claims, and holds no content. A period
// without requests has no such part.
func TestOutcomesAreCalledClaims(t *testing.T) {
	t.Parallel()
	w := requestStory(t)
	r := audited(t, w.at("XA").export())
	s, err := tally.NewStatistics(r)
	if err != nil {
		t.Fatal(err)
	}
	review, err := tally.NewReview(r, tally.OneArticlePerDuty(), 1, w.now)
	if err != nil {
		t.Fatal(err)
	}
	for name, write := range map[string]func(*strings.Builder) error{
		"stats":       func(b *strings.Builder) error { return render.WriteStatistics(s, b, render.TextOptions{}) },
		"stats json":  func(b *strings.Builder) error { return render.WriteCountsJSON(s, b) },
		"review":      func(b *strings.Builder) error { return render.WriteReview(review, b, render.TextOptions{}) },
		"review json": func(b *strings.Builder) error { return render.WriteCountsJSON(review, b) },
		"review csv":  func(b *strings.Builder) error { return render.WriteReviewCSV(review, b) },
		"review html": func(b *strings.Builder) error { return render.WriteHTMLReview(review, b, codebook.English) },
		"page":        func(b *strings.Builder) error { return render.WriteHTMLReport(r, b, codebook.English) },
		"chronology":  func(b *strings.Builder) error { return render.WriteReport(r, b, render.TextOptions{}) },
	} {
		var b strings.Builder
		if err := write(&b); err != nil || !strings.Contains(b.String(), "claim") || strings.Contains(b.String(), "Secret") {
			t.Errorf("%s: %v\n%s", name, err, &b)
		}
		if _, err := csv.NewReader(strings.NewReader(b.String())).ReadAll(); name == "review csv" && err != nil {
			t.Error(err)
		}
	}
	if later, err := tally.NewReview(r, tally.OneArticlePerDuty(), w.now, w.now+minute); err != nil || later.Requests != nil {
		t.Errorf("%+v, %v", later.Requests, err)
	}
}

// Promise: the page shows each request with its outcome under its case, and names a dispute.
func TestPageShowsRequestsAndOutcomes(t *testing.T) {
	t.Parallel()
	page := pageOf(t, audited(t, requestStory(t).at("XA").export()))
	if n := strings.Count(page, "<li>XA asked X"); n != 7 {
		t.Errorf("%d requests are listed under their cases, want 7", n)
	}
	if !strings.Contains(page, "1 ×</bdi> said to be stopped, but the asker says that it continues") {
		t.Error("the summary lacks the disputed outcome")
	}
}
