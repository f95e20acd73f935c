package node_test

import (
	"bytes"
	"context"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/link"
	"example.org/hotline/testnet/quick"
)

// connectDesk connects an officer's desk to the party's nodes.
func (p *party) connectDesk(t *testing.T, post string) (*desk.Client, error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), deadline)
	defer cancel()
	var nodes []desk.Node
	for _, n := range p.page.Nodes {
		nodes = append(nodes, desk.Node{Name: n.Name, Addr: n.Addr, Key: n.Key})
	}
	c, err := deskDialer(t).Connect(ctx, p.Officer(post), nodes)
	if err == nil {
		t.Cleanup(c.Close)
	}
	return c, err
}

// tryDesk returns nil if the officer's desk gets an answer, and otherwise the reason. Connecting is
// not enough: in TLS 1.3 the client may finish its handshake before the server has checked its key.
func (p *party) tryDesk(t *testing.T, post string) error {
	t.Helper()
	c, err := p.connectDesk(t, post)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(t.Context(), deadline)
	defer cancel()
	_, err = c.Do(ctx, &desk.Request{Status: &desk.StatusRequest{}})
	return err
}

// revoke publishes the party's next directory with an officer revoked.
func (p *party) revoke(t *testing.T, number uint64, post string) {
	t.Helper()
	p.changeOfficer(t, number, post, func(o *hotline.Officer) { o.Revoked = now() })
}

// changeOfficer publishes the party's next directory with an officer modified by f.
func (p *party) changeOfficer(t *testing.T, number uint64, post string, f func(*hotline.Officer)) {
	t.Helper()
	page := p.Page(number)
	page.Nodes, page.Issued = p.page.Nodes, now()
	for i := range page.Officers {
		if page.Officers[i].Name == p.Name(post) {
			f(&page.Officers[i])
		}
	}
	p.publish(t, p.SignDirectory(page))
}

// startWatch starts a watch at a desk and returns a channel for its final error.
func startWatch(t *testing.T, c *desk.Client) <-chan error {
	t.Helper()
	begun, ended := make(chan struct{}), make(chan error, 1)
	go func() {
		ended <- c.Stream(t.Context(), &desk.Request{Watch: &desk.WatchRequest{}}, func(r *desk.Reply) error {
			if r.Event != nil && r.Event.Type == desk.EventBegin {
				close(begun)
			}
			return nil
		})
	}()
	<-begun
	return ended
}

// Promise: a revoked officer is disconnected at once and cannot reconnect. Other officers stay
// connected.
func TestRevokedOfficersDeskEnds(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		p := w.parties["XA"]
		revoked, err := p.connectDesk(t, "O1")
		if err != nil {
			t.Fatal(err)
		}
		other, err := p.connectDesk(t, "O2")
		if err != nil {
			t.Fatal(err)
		}
		ended := startWatch(t, revoked)
		p.revoke(t, 2, "O1")
		select {
		case err := <-ended:
			if err == nil {
				t.Error("the stream ended as if all were well")
			}
		case <-time.After(deadline):
			t.Fatal("the revoked officer's desk is still open")
		}
		if err := p.tryDesk(t, "O1"); err == nil {
			t.Error("the revoked officer's desk opens again")
		}
		if _, err := other.Do(t.Context(), &desk.Request{Status: &desk.StatusRequest{}}); err != nil {
			t.Errorf("another officer's desk: %v", err)
		}
	})
}

// Promise: when a new directory removes an officer's role or shortens the key's validity, that
// applies even to an open desk. An officer who only gains rights keeps the connection and any reply
// in progress.
func TestOpenDeskFollowsRolesAndTime(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		p := w.parties["XA"]
		changed, err := p.connectDesk(t, "O1")
		if err != nil {
			t.Fatal(err)
		}
		other, err := p.connectDesk(t, "O2")
		if err != nil {
			t.Fatal(err)
		}
		stays := startWatch(t, other)
		triage := func() error {
			return changed.Stream(t.Context(), &desk.Request{Triage: &desk.TriageRequest{}}, func(*desk.Reply) error { return nil })
		}
		if err := triage(); err != nil {
			t.Fatal(err)
		}
		p.changeOfficer(t, 2, "O2", func(o *hotline.Officer) {
			o.Until, o.Roles = o.Until+1000, []hotline.Role{hotline.Operator, hotline.Liaison}
		})
		p.Number = 2
		next := func(what string, f func(*hotline.Officer)) {
			t.Helper()
			ended := startWatch(t, changed)
			p.changeOfficer(t, p.Number+1, "O1", f)
			p.Number++
			select {
			case <-ended:
			case <-time.After(deadline):
				t.Fatalf("%s: the desk that was open before goes on", what)
			}
		}
		next("other roles", func(o *hotline.Officer) { o.Roles = []hotline.Role{hotline.Auditor} })
		if err := triage(); hotline.CodeOf(err) != hotline.CodeDenied {
			t.Errorf("who is no operator any more asks for triage: %v", err)
		}
		if _, err := changed.Do(t.Context(), &desk.Request{Status: &desk.StatusRequest{}}); err != nil {
			t.Errorf("what the new role may ask: %v", err)
		}
		next("another time", func(o *hotline.Officer) { o.Until = now() })
		if _, err := changed.Do(t.Context(), &desk.Request{Status: &desk.StatusRequest{}}); hotline.CodeOf(err) != hotline.CodeDenied {
			t.Errorf("whose time is over asks: %v", err)
		}
		select {
		case err := <-stays:
			t.Errorf("another officer's desk ended: %v", err)
		default:
		}
	})
}

// Promise: a node that restarts from a snapshot follows the documents in the snapshot, not the
// older ones of its documents folder: a revoked officer stays out.
func TestRestartFromSnapshotKeepsRevokedOfficersOut(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		p := w.parties["XA"]
		p.cfgs[0].Group.SnapshotEvery = 16
		w.startAll(p)
		w.ready()
		p.revoke(t, 2, "O1")
		for range 40 {
			// enough entries that the log kept after the snapshot no longer has the directory
			p.submit(t, 0, p.By(p.Header(hotline.KindText, now(), hotlinetest.To("XB")), &hotline.Note{Text: "words"}, "O2"))
		}
		if err := p.nodes[0].SnapshotNow(t.Context()); err != nil {
			t.Fatal(err)
		}
		p.stop(t, 0)
		p.nodes = nil
		w.startAll(p)
		if err := p.tryDesk(t, "O2"); err != nil {
			t.Fatal(err)
		}
		if err := p.tryDesk(t, "O1"); err == nil {
			t.Error("after the restart the revoked officer's desk opens")
		}
	})
}

// Promise: a desk that does not read is told the number of events that it lost, and delays no other
// work.
func TestSlowWatcherIsToldWhatItLost(t *testing.T) {
	quick.Omit(t, "a long story of several nodes")
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		p := w.parties["XA"]
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		read := make(chan desk.Event)
		done := make(chan struct{})
		go func() {
			defer close(done)
			_ = p.nodes[0].Handle(ctx, desk.Officer{Roles: hotline.Roles}, &desk.Request{Watch: &desk.WatchRequest{}},
				func(r *desk.Reply) error {
					select {
					case read <- *r.Event:
						return nil
					case <-ctx.Done():
						return ctx.Err()
					}
				})
		}()
		if e := <-read; e.Type != desk.EventBegin {
			t.Fatalf("the first event is %s", e.Type)
		}
		var last hotline.ID
		const made = 400 // more than any queue holds
		for range made {
			st := p.Detection(now())
			p.submit(t, 0, st)
			last = st.ID
		}
		var seen, lost uint64
		for lost == 0 {
			switch e := wait(t, read, func(desk.Event) bool { return true }); {
			case e.Type == desk.EventLost:
				lost += e.Index
			case e.Type == desk.EventAccepted && e.Kind == hotline.KindDetection:
				seen++
				if e.ID == last {
					t.Error("the newest event came although events before it were lost and not told")
				}
			}
		}
		if seen+lost < made {
			t.Errorf("%d events seen and %d told as lost, of at least %d", seen, lost, made)
		}
		after := p.Detection(now())
		p.submit(t, 0, after)
		wait(t, read, func(e desk.Event) bool { return e.ID == after.ID })
		cancel()
		<-done
	})
}

// Promise: a command that no node could decode is never committed. One oversized command would
// otherwise stop all nodes of the group forever.
func TestOversizedCommandIsRefusedBeforeItIsCommitted(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		p := w.parties["XA"]
		good := p.SignDirectory(p.page)
		for name, r := range map[string]*desk.Request{
			"document": {Publish: &desk.PublishRequest{Document: append(bytes.Clone(good), make([]byte, 60<<10)...)}},
			"key":      {Dismiss: &desk.DismissRequest{Key: string(bytes.Repeat([]byte("a"), 60<<10))}},
			"utf-8":    {Dismiss: &desk.DismissRequest{Key: "\xff\xfe"}},
		} {
			if _, err := p.ask(t, 0, r); err == nil {
				t.Errorf("%s is accepted", name)
			}
		}
		p.submit(t, 0, p.Text(now(), "XB", "the group still works"))
	})
}

// Promise: every node of the group, leader or not, answers a repeated delivery with the same
// receipt bytes.
func TestReceiptIsTheSameFromEveryNode(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w, s := startScriptedPeerOfGroup(t, 3, nil)
		d := delivery(s.enter(s.Text(now(), "XA", "words"), now()))
		first := s.deliverByPath(t, 0, d)
		if first.Code != "" || len(first.Receipt) == 0 {
			t.Fatalf("answered %q (%s)", first.Code, first.Text)
		}
		for path := range w.parties["XA"].nodes {
			if a := s.deliverByPath(t, path, d); a.Code != "" || !bytes.Equal(a.Receipt, first.Receipt) {
				t.Errorf("node %d answers %q (%s); receipts equal: %v", path+1, a.Code, a.Text, bytes.Equal(a.Receipt, first.Receipt))
			}
		}
	})
}

// Promise: repeated statements, known documents and garbage cost the group no commit: a peer cannot
// fill the Raft log.
func TestRepetitionAndGarbageAreNotCommitted(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w, s := startScriptedPeer(t, nil)
		p := w.parties["XA"]
		d := delivery(s.enter(s.Text(now(), "XA", "words"), now()))
		first := s.deliverRaw(t, d)
		forged := hotlinetest.NewParty("XB", "another network")
		hotlinetest.Convention(hotlinetest.Terms("crisis"), forged, hotlinetest.NewParty("XA", "another network"))
		ask := func(document []byte) *link.Answer {
			ctx, cancel := context.WithTimeout(t.Context(), deadline)
			defer cancel()
			a, err := s.line.Ask(ctx, "XA", 0, false, &link.Question{Document: document})
			if err != nil {
				t.Fatal(err)
			}
			return a
		}
		before := p.nodes[0].RaftIndex()
		if again := s.deliverRaw(t, d); !bytes.Equal(again.Receipt, first.Receipt) {
			t.Error("the same statement again has another receipt")
		}
		// The root key signs a different directory with a number that is already used.
		other := *w.parties["XB"].page
		other.UTCOffset += 60_000
		for _, known := range [][]byte{s.Convention.Raw, s.SignDirectory(w.parties["XB"].page), s.SignDirectory(&other)} {
			if a := ask(known); a.Code != "" {
				t.Errorf("a known document is answered %q (%s)", a.Code, a.Text)
			}
		}
		for name, bad := range map[string][]byte{"random bytes": bytes.Repeat([]byte{0x5a}, 4000),
			"forged":      forged.SignDirectory(forged.Page(2)),
			"no document": d.Statement, "mutilated": flip(s.SignDirectory(s.Page(2)))} {
			if a := ask(bad); a.Code == "" {
				t.Errorf("%s is taken as a document", name)
			}
		}
		if after := p.nodes[0].RaftIndex(); after != before {
			t.Errorf("the Raft log grew from %d to %d", before, after)
		}
	})
}
