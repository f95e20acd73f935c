package node_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: what only refers to a statement has that statement's label, in every request of a
// reader and on both sides.
func TestReferencesTakeTheLabelOfTheirStatement(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		terms := hotlinetest.Terms("crisis")
		terms.Acknowledge = allDurations(2000)
		w := newNetwork(t, terms, 1, "XA", "XB")
		w.ready()
		a, b := w.parties["XA"], w.parties["XB"]
		seen := a.watch(t, 0)
		arrived := func(k hotline.Kind, of *hotline.Statement) {
			wait(t, seen, func(e desk.Event) bool {
				return e.Type == desk.EventReceived && e.Kind == k && *e.Re == of.ID
			})
		}
		// escalated returns an alert that XB has escalated, and then acknowledged as TLP:AMBER.
		escalated := func(label hotline.TLP) *hotline.Statement {
			labelled := func(h *hotline.Header) { h.TLP = label }
			detection := a.Detection(now(), labelled)
			a.submit(t, 0, detection)
			assessment := a.Assessment(now(), detection, []hotline.Party{"XB"}, labelled)
			a.submit(t, 0, assessment)
			alert := a.Alert(now(), assessment, []hotline.Party{"XB"}, labelled)
			a.submit(t, 0, alert)
			arrived(hotline.KindEscalation, alert)
			b.submit(t, 0, b.Acknowledgement(now(), alert, func(h *hotline.Header) { h.TLP = hotline.TLPAmber }))
			arrived(hotline.KindAcknowledgement, alert)
			return alert
		}
		amber, red := escalated(hotline.TLPAmber), escalated(hotline.TLPRed)
		w.settled("XA", "XB")

		for _, p := range []*party{a, b} {
			inbox, err := p.askAs(t, hotline.ReaderAmber, &desk.Request{Inbox: &desk.InboxRequest{Limit: 100}})
			if err != nil {
				t.Fatal(err)
			}
			events, kinds := p.events(t, hotline.ReaderAmber, ""), map[hotline.Kind]bool{}
			for _, e := range p.events(t, hotline.ReaderRed, "") {
				if e.Case == nil || *e.Case != *amber.InCase() && *e.Case != *red.InCase() {
					continue
				}
				want := *e.Case == *amber.InCase()
				_, err := p.askAs(t, hotline.ReaderAmber, &desk.Request{Show: &desk.ShowRequest{ID: e.ID.String()}})
				listed := slices.ContainsFunc(inbox.Inbox.Items, func(it desk.InboxItem) bool { return it.ID == e.ID })
				told := slices.ContainsFunc(events, func(x desk.Event) bool { return x.Cursor == e.Cursor })
				if (err == nil) != want || listed != want || told != want || (e.TLP == hotline.TLPAmber) != want {
					t.Errorf("%s, %s %s, %s: show %v, listed %t, event %t; want %t", p.Code, e.Type, e.Kind, e.TLP, err,
						listed, told, want)
				}
				kinds[e.Kind] = kinds[e.Kind] || *e.Case == *red.InCase()
			}
			if !kinds[hotline.KindEscalation] || !kinds[hotline.KindAcknowledgement] {
				t.Errorf("%s: the RED case has only %v", p.Code, kinds)
			}
		}
	})
}

// Promise: no request decides by a statement's own label alone what a reader gets.
func TestDesksAskOnePlaceForLabels(t *testing.T) {
	files, err := filepath.Glob("internal/desks/*.go")
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}
	for _, name := range files {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(string(text), ".MaySee(") || strings.Contains(string(text), ".Label()") {
			t.Errorf("%s uses a statement's own label: call maySee or labelOf", name)
		}
	}
}
