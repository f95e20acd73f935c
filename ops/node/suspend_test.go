package node_test

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
)

func (p *party) suspend(t *testing.T, post string) error {
	t.Helper()
	_, err := p.ask(t, 0, &desk.Request{Suspend: &desk.SuspendRequest{Officer: p.Name(post)}})
	return err
}

// Promise: a suspended key can neither connect nor sign, even as the first of two authors. The
// suspension survives a snapshot, a restart, a backup and a renewed directory, and ends when the
// key is removed.
func TestSuspendedKeyIsBarred(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		a := w.parties["XA"]
		detection := a.Detection(now())
		a.submit(t, 0, detection)
		assessment := a.Assessment(now(), detection, []hotline.Party{"XB"})
		a.submit(t, 0, assessment)
		alert := a.Alert(now(), assessment, []hotline.Party{"XB"})
		open, err := a.connectDesk(t, "O1")
		if err != nil {
			t.Fatal(err)
		}
		ended, duties := startWatch(t, open), len(a.status(t).Duties)
		for range 2 {
			if err := a.suspend(t, "O1"); err != nil {
				t.Fatal(err)
			}
		}
		if err := <-ended; hotline.CodeOf(err) != hotline.CodeDenied {
			t.Errorf("the open desk ends with %v", err)
		}
		if got := len(a.status(t).Duties); got != duties || got == 0 {
			t.Errorf("%d duties, before %d", got, duties)
		}
		if v := a.submit(t, 0, detection); !v.Existing {
			t.Error("a repeated submission is not recognized")
		}
		for post, want := range map[string]hotline.Code{"O2": hotline.CodeDenied, "A1": hotline.CodeDenied, "X9": hotline.CodeNotFound} {
			if err := a.suspend(t, post); hotline.CodeOf(err) != want {
				t.Errorf("suspending %s: %v, want %s", post, err, want)
			}
		}
		barred := func(when string) {
			t.Helper()
			if err := a.tryDesk(t, "O1"); hotline.CodeOf(err) != hotline.CodeDenied {
				t.Errorf("%s, the desk: %v", when, err)
			}
			until(t, "a refusal "+when, func() bool {
				_, err := a.ask(t, 0, &desk.Request{Submit: &desk.SubmitRequest{Statement: alert.Raw}})
				if err == nil {
					t.Fatalf("%s, the alert is taken", when)
				}
				return hotline.CodeOf(err) == hotline.CodeRevoked && hasFinding(a.nodes[0], ready.KeySuspended)
			})
		}
		barred("at once")
		w.restartAlone(t, a)
		barred("after a restart")
		a.changeOfficer(t, 2, "O1", func(o *hotline.Officer) { o.Until += 1000 })
		barred("after a renewal")
		backup := w.backUp(a)
		a.lose(t)
		a.restore(t, backup)
		a.nodes = append(a.nodes[:0], w.start(a.cfgs[0]))
		until(t, "the restored state", func() bool { return hasFinding(a.nodes[0], ready.KeySuspended) })
		barred("after a restore")
		a.revoke(t, 3, "O1")
		if hasFinding(a.nodes[0], ready.KeySuspended) {
			t.Error("the suspension outlasts the key")
		}
	})
}

// Promise: a rung pages no suspended officer, and still pages the colleagues.
func TestSuspendedOfficerIsNotPaged(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		east, west := newWebhook(t, nil), newWebhook(t, nil)
		w := startWithChannels(t, 1, east.channel(t, "east"), west.channel(t, "west"))
		b := w.parties["XB"]
		ladder := b.Rungs(1)
		ladder.Receiving[0].Targets = []string{"XB-L1", "XB-L2"}
		for _, c := range []struct{ post, channel string }{{"A1", "east"}, {"L1", "west"}, {"L2", "east"},
			{"O1", "east"}, {"R1", "east"}} {
			ladder.Contacts = append(ladder.Contacts, hotline.Reach{Officer: b.Name(c.post), Channels: []string{c.channel}})
		}
		b.submit(t, 0, b.By(b.Header(hotline.KindLadder, now()), ladder, "A1"))
		if err := b.suspend(t, "L1"); err != nil {
			t.Fatal(err)
		}
		w.warn("XA", "XB")
		if x := east.next(t, "page"); !slices.Equal(x.Targets, []string{"XB-L2"}) {
			t.Errorf("%v are paged", x.Targets)
		}
		if end := untilPages(t, b, 0, 2)[1].End; end != hotline.PageDelivered {
			t.Errorf("the page ends as %v", end)
		}
		for len(west.got) > 0 {
			if x := <-west.got; slices.Contains(x.Targets, "XB-L1") {
				t.Errorf("the suspended officer gets %+v", x)
			}
		}
	})
}
