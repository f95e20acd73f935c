package node_test

import (
	"slices"
	"testing"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: once any node has accepted a draft or statement, an officer can read it from every node.
func TestOfficerFindsWhatAnyNodeHasTaken(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		p := w.parties["XA"]
		w.startAll(p)
		w.ready()
		for i := range 12 {
			at, other := i%3, (i+1+i/3%2)%3
			draft := p.drafted(t)
			p.commit(t, at, draft.Header.Kind, &desk.Request{Draft: &desk.DraftRequest{Statement: draft.Raw}})
			re, err := p.ask(t, other, &desk.Request{Drafts: &desk.DraftsRequest{}})
			if err != nil || re == nil || re.Draft.ID != draft.ID {
				// the newest draft is in the last reply
				t.Fatalf("node %d took a draft, and node %d does not have this draft: %v", at+1, other+1, err)
			}
			st := p.By(p.Header(hotline.KindText, now(), hotlinetest.To("XB")), &hotline.Note{Text: "words"}, "O1")
			p.submit(t, at, st)
			if _, err := p.ask(t, other, &desk.Request{Show: &desk.ShowRequest{ID: st.ID.String()}}); err != nil {
				t.Fatalf("node %d took a statement, and node %d says: %v", at+1, other+1, err)
			}
		}
	})
}

// drafted returns an alert that only one of its two authors has signed.
func (p *party) drafted(t *testing.T) *hotline.Statement {
	t.Helper()
	xb := []hotline.Party{"XB"}
	h := p.Alert(now(), p.Assessment(now(), p.Detection(now()), xb), xb).Header
	h.Authors = []keys.ID{p.Officer("O1").Public().ID(), p.Officer("R1").Public().ID()}
	raw, err := hotline.Sign(h, p.Seal(&h, hotline.MustMarshal(hotlinetest.AlertBody())), p.Officer("O1"))
	if err != nil {
		t.Fatal(err)
	}
	st, err := hotline.Parse(raw)
	if err != nil {
		t.Fatal(err)
	}
	return st
}

// Promise: a desk hears at once that a draft was withdrawn, so that it stops ringing for it.
func TestWithdrawalReachesTheWatch(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		p := w.parties["XA"]
		w.startAll(p)
		w.ready()
		seen, draft := p.watch(t, 0), p.drafted(t)
		author := desk.Officer{Name: p.Name("O1"), Key: p.Officer("O1").Public().ID(), Roles: hotline.Roles}
		for _, r := range []*desk.Request{{Draft: &desk.DraftRequest{Statement: draft.Raw}},
			{Withdraw: &desk.WithdrawRequest{ID: draft.ID}}} {
			if err := p.nodes[0].Handle(t.Context(), author, r, func(*desk.Reply) error { return nil }); err != nil {
				t.Fatal(err)
			}
		}
		wait(t, seen, func(e desk.Event) bool { return e.Type == desk.EventWake && e.ID == draft.ID && e.Kind == 0 })
	})
}

// Promise: a node lists the statements of one case page by page, and none of another case.
func TestInboxListsOneCase(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		p := w.parties["XA"]
		w.startAll(p)
		w.ready()
		w.warn("XA", "XB")
		alert := w.warn("XA", "XB")
		w.warn("XA", "XB")
		var got []hotline.ID
		for ask, more := (&desk.InboxRequest{Limit: 2, Case: alert.InCase()}), true; more; {
			r, err := p.ask(t, 0, &desk.Request{Inbox: ask})
			if err != nil {
				t.Fatal(err)
			}
			for _, it := range r.Inbox.Items {
				got = append(got, it.ID)
			}
			ask.Before, more = r.Inbox.Before, r.Inbox.More
		}
		if want := []hotline.ID{alert.ID, *alert.Header.Re, alert.InCase().ID}; !slices.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	})
}
