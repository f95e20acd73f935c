package node_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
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

// relabelled returns the sealed body of st under a CLEAR header, signed by a technician, who cannot
// read it.
func relabelled(t *testing.T, p *party, st *hotline.Statement) *hotline.Statement {
	t.Helper()
	h := p.Header(hotline.KindText, now(), hotlinetest.To(st.Header.To...))
	h.TLP, h.Commitment, h.Authors = hotline.TLPClear, st.Header.Commitment, []keys.ID{p.Officer("T1").Public().ID()}
	raw, err := hotline.Sign(h, st.Payload, p.Officer("T1"))
	if err == nil {
		st, err = hotline.Parse(raw)
	}
	if err != nil {
		t.Fatal(err)
	}
	return st
}

// Promise: our group sends no sealed body again under another label, from its log or its drafts. If
// an older leader has done so, readers on both sides are held to the stricter label.
func TestSealedBodyKeepsItsLabel(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		a, b := w.parties["XA"], w.parties["XB"]
		red := func(h *hotline.Header) { h.TLP = hotline.TLPRed }
		text, detection := a.Text(now(), "XB", "secret", red), a.Detection(now())
		a.submit(t, 0, text)
		a.submit(t, 0, detection)
		assessment := a.Assessment(now(), detection, []hotline.Party{"XB"})
		a.submit(t, 0, assessment)
		alert := a.Alert(now(), assessment, []hotline.Party{"XB"}, red)
		draft, err := hotline.Sign(alert.Header, alert.Payload, a.Officer("O1"))
		if err != nil {
			t.Fatal(err)
		}
		a.commit(t, 0, hotline.KindAlert, &desk.Request{Draft: &desk.DraftRequest{Statement: draft}})
		for _, st := range []*hotline.Statement{text, alert} {
			_, err := a.ask(t, 0, &desk.Request{Submit: &desk.SubmitRequest{Statement: relabelled(t, a, st).Raw}})
			if hotline.CodeOf(err) != hotline.CodeHeader {
				t.Errorf("the body of the %s under another label: %v", st.Header.Kind, err)
			}
		}
		a.submit(t, 0, alert)
		a.submit(t, 0, text)

		seen, again := a.watch(t, 0), relabelled(t, a, alert)
		if _, err := a.nodes[0].ProposeUnverified(t.Context(), &ledger.Command{Type: ledger.Submit, Statement: again.Raw}); err != nil {
			t.Fatal(err)
		}
		wait(t, seen, hasEvent(desk.EventSettled, again))
		until(t, "the alert at XB", func() bool { return b.hasDuty(t, alert.ID) })
		for _, p := range []*party{a, b} {
			_, err := p.askAs(t, hotline.ReaderAmber, &desk.Request{Show: &desk.ShowRequest{ID: again.ID.String()}})
			if hotline.CodeOf(err) != hotline.CodeDenied {
				t.Errorf("a reader of %s asks for the copy: %v", p.Code, err)
			}
			if slices.ContainsFunc(p.events(t, hotline.ReaderRed, ""), func(e desk.Event) bool {
				return e.ID == again.ID && e.TLP != hotline.TLPRed
			}) {
				t.Errorf("the events of %s give the copy its own label", p.Code)
			}
		}

		// Another party cannot hide our statement by repeating its commitment.
		ours := a.Text(now(), "XB", "words")
		a.submit(t, 0, ours)
		wait(t, seen, hasEvent(desk.EventSettled, ours))
		h := b.Header(hotline.KindText, now(), hotlinetest.To("XA"), red)
		h.Commitment, h.Authors = ours.Header.Commitment, []keys.ID{b.Officer("O1").Public().ID()}
		raw, err := hotline.Sign(h, ours.Payload, b.Officer("O1"))
		if err != nil {
			t.Fatal(err)
		}
		b.commit(t, 0, h.Kind, &desk.Request{Submit: &desk.SubmitRequest{Statement: raw}})
		if _, err := b.askAs(t, hotline.ReaderAmber, &desk.Request{Show: &desk.ShowRequest{ID: ours.ID.String()}}); err != nil {
			t.Error(err)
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
		if strings.Contains(string(text), ".Label()") {
			t.Errorf("%s uses a statement's own label: call maySee or labelOf", name)
		}
	}
}

// Promise: on request, the inbox lists only the statements under RED and AMBER+STRICT, page by page.
// A reader gets none above its ceiling that way.
func TestInboxListsOnlyStrictStatements(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		a, b := w.parties["XA"], w.parties["XB"]
		seen := a.watch(t, 0)
		var texts []*hotline.Statement
		for _, label := range []hotline.TLP{hotline.TLPRed, hotline.TLPAmber, hotline.TLPAmberStrict, hotline.TLPGreen, hotline.TLPClear} {
			text := a.Text(now(), "XB", "Words.", func(h *hotline.Header) { h.TLP = label })
			a.submit(t, 0, text)
			wait(t, seen, hasEvent(desk.EventSettled, text)) // or the next may overtake it
			texts = append(texts, text)
		}

		red, amberStrict := texts[0].ID, texts[2].ID
		for role, want := range map[hotline.Role][]hotline.ID{hotline.Operator: {amberStrict, red},
			hotline.ReaderAmberStrict: {amberStrict}, hotline.ReaderAmber: nil} {
			for _, p := range []*party{a, b} {
				var got []hotline.ID
				for r := (&desk.InboxRequest{Limit: 1, Strict: true}); r != nil; {
					reply, err := p.askAs(t, role, &desk.Request{Inbox: r})
					if err != nil {
						t.Fatal(err)
					}
					for _, it := range reply.Inbox.Items {
						got = append(got, it.ID)
					}
					r = r.Next(reply.Inbox)
				}
				if !slices.Equal(got, want) {
					t.Errorf("%s of %s gets %v, want %v", role, p.Code, got, want)
				}
			}
		}
	})
}
