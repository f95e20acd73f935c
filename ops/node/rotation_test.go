package node_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/party/recovery"
	"example.org/hotline/testnet/quick"
)

// nextKeys returns directory 2 with new group keys, and a function that gives them to a node. The
// fixture keeps sealing to the old key, like a sender that has not heard of the change.
func (p *party) nextKeys(t *testing.T) (d *hotline.Directory, give func(node int)) {
	t.Helper()
	sealing, err := keys.GenerateSealing()
	if err != nil {
		t.Fatal(err)
	}
	d = p.Page(2)
	d.Nodes, d.Issued, d.Sealing = p.page.Nodes, now(), sealing.Public()
	private := map[string]interface {
		Encrypt(string, []byte, keys.Cost) ([]byte, error)
	}{keys.PurposeSealing: sealing}
	for purpose, public := range map[string]*keys.Public{keys.PurposeLog: &d.Log, keys.PurposeService: &d.Service,
		keys.PurposeWitness: &d.Witness, keys.PurposeWitnessPQ: &d.WitnessPQ} {
		k := p.Key(public.Algorithm(), "next "+purpose)
		private[purpose], *public = k, k.Public()
	}
	return d, func(node int) {
		for purpose, k := range private {
			b, err := k.Encrypt(purpose, testPassphrase, keys.TestnetCost())
			if err == nil {
				err = keys.Write(filepath.Join(p.cfgs[node].Keys.Dir, "next-"+purpose+".key"), b)
			}
			if err != nil {
				t.Fatal(err)
			}
		}
	}
}

func (p *party) refuses(t *testing.T, d *hotline.Directory, why string) {
	t.Helper()
	if err := p.nodes[0].Import(t.Context(), p.SignDirectory(d), false); err == nil || !strings.Contains(err.Error(), why) {
		t.Fatalf("directory %d: %v, want a refusal with %q", d.Number, err, why)
	}
}

func (p *party) unreadable(t *testing.T, node int, st *hotline.Statement) string {
	t.Helper()
	re, err := p.ask(t, node, &desk.Request{Show: &desk.ShowRequest{ID: st.ID.String()}})
	if err != nil {
		t.Fatal(err)
	}
	return re.Show.Unreadable
}

func hasEvent(kind desk.EventType, st *hotline.Statement) func(desk.Event) bool {
	return func(e desk.Event) bool { return e.Type == kind && e.ID == st.ID }
}

// Promise: a group changes its keys only when every node holds the new ones. A statement that was
// logged under the old keys is still delivered, and every node reads bodies under the old key.
func TestRotationLeavesNothingStuckOrUnreadable(t *testing.T) {
	quick.Omit(t, "a long story of several nodes")
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		w.ready()
		a, b := w.parties["XA"], w.parties["XB"]
		for i := range b.nodes {
			b.stop(t, i)
		}
		seen := a.watch(t, 0)
		early := w.warn("XA", "XB")

		d, give := a.nextKeys(t)
		give(0)
		give(1)
		a.refuses(t, d, "XA-3 lacks them")
		give(2)
		a.publish(t, a.SignDirectory(d))

		b.nodes = nil
		w.startAll(b)
		wait(t, seen, hasEvent(desk.EventSettled, early))
		late := a.Text(now(), "XB", "under the new log key")
		a.submit(t, 0, late)
		wait(t, seen, hasEvent(desk.EventSettled, late))
		seenB := b.watch(t, 0)
		text := b.Text(now(), "XA", "sealed to the old key")
		b.submit(t, 0, text)
		wait(t, seenB, hasEvent(desk.EventSettled, text))
		for i := range a.nodes {
			if why := a.unreadable(t, i, early) + a.unreadable(t, i, text); why != "" {
				t.Errorf("node %d: %s", i+1, why)
			}
		}
	})
}

// Promise: a node that lacks the group's keys leaves the lead to one that has them.
func TestLeaderWithoutKeysHandsOver(t *testing.T) {
	quick.Omit(t, "a long story of several nodes")
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		w.ready()
		a := w.parties["XA"]
		d, give := a.nextKeys(t)
		for i := range a.nodes {
			give(i)
		}
		// A node that knows of the new keys does not start without them, so XA-1 gets its old disk
		// back.
		before := *a.cfgs[0]
		before.Data = t.TempDir()
		a.stop(t, 0)
		if err := os.CopyFS(before.Data, os.DirFS(a.cfgs[0].Data)); err != nil {
			t.Fatal(err)
		}
		a.nodes[0] = w.start(a.cfgs[0])
		a.lead(t, 1, 0, 2)
		a.publish(t, a.SignDirectory(d))
		a.stop(t, 0)
		if err := os.Remove(filepath.Join(before.Keys.Dir, "next-"+keys.PurposeLog+".key")); err != nil {
			t.Fatal(err)
		}
		a.nodes[0] = w.start(&before)
		a.lead(t, 0, 1, 2)
		seen, text := a.watch(t, 1), a.Text(now(), "XB", "words")
		a.submit(t, 1, text)
		wait(t, seen, hasEvent(desk.EventSettled, text))
	})
}

// Promise: after both parties have changed keys, the group's own statements still go out and are
// read, and a desk that missed the change gets the retired key that verifies them.
func TestAutomaticAlertAfterRotation(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		terms := hotlinetest.Terms("crisis")
		terms.Alert = allDurations(2000)
		w := newNetwork(t, terms, 1, "XA", "XB")
		w.ready()
		a, b := w.parties["XA"], w.parties["XB"]
		for _, p := range []*party{a, b} {
			d, give := p.nextKeys(t)
			give(0)
			p.publish(t, p.SignDirectory(d))
		}
		seen := b.watch(t, 0)
		detection := a.Detection(now())
		a.submit(t, 0, detection)
		a.submit(t, 0, a.Assessment(now(), detection, []hotline.Party{"XB"}))
		alert, v := b.statement(t, wait(t, seen, received(hotline.KindAutomaticAlert)).ID)
		if v.Unreadable != "" || alert.Header.Authors[0] == a.Service.Public().ID() {
			t.Errorf("signed by %v, unreadable: %q", alert.Header.Authors, v.Unreadable)
		}

		third := a.Page(3)
		third.Nodes, third.Issued = a.page.Nodes, now()
		// The fixture's directory has the first keys again.
		if err := a.nodes[0].Publish(t.Context(), desk.PublishRequest{Document: a.SignDirectory(third), Reinstate: true}); err != nil {
			t.Fatal(err)
		}
		have := []desk.Directory{{Party: "XA", Number: 1}, {Party: "XB", Number: 2}}
		re, err := a.ask(t, 0, &desk.Request{Documents: &desk.DocumentsRequest{Convention: 1, Have: have}})
		if err != nil || len(re.Documents.Raw) != 2 {
			t.Errorf("a desk with directory 1 does not get directories 2 and 3: %v", err)
		}
	})
}

// Promise: the order to destroy a key is refused while a duty needs the key. A directory that also
// changes something else is accepted, and the key goes when the duty ends. The desk then says why
// the body is unreadable.
func TestKeyIsDestroyedOnlyWhenNothingNeedsIt(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		a, b := w.parties["XA"], w.parties["XB"]
		seen := a.watch(t, 0)
		text := b.Text(now(), "XA", "to be forgotten")
		b.submit(t, 0, text)
		wait(t, seen, hasEvent(desk.EventReceived, text))

		d, give := a.nextKeys(t)
		give(0)
		order := *d
		order.Number, order.Prefixes = 3, []hotline.ID{hotline.DestructionMark(a.Sealing.Public().ID())}
		a.refuses(t, &order, "in force")
		a.publish(t, a.SignDirectory(d))
		a.refuses(t, &order, text.ID.Short()+" needs it")
		order.UTCOffset = 3_600_000
		a.publish(t, a.SignDirectory(&order))

		until := func(what string, done func() bool) {
			t.Helper()
			for end := time.Now().Add(deadline); !done(); time.Sleep(20 * time.Millisecond) {
				if time.Now().After(end) {
					t.Fatalf("never %s: %v", what, a.nodes[0].Ready())
				}
			}
		}
		until("a finding", func() bool {
			return slices.ContainsFunc(a.nodes[0].Ready().Findings, func(f ready.Finding) bool { return f.Code == ready.KeyNotDestroyed })
		})
		if why := a.unreadable(t, 0, text); why != "" {
			t.Fatalf("unreadable while its duty is open: %s", why)
		}
		a.submit(t, 0, a.Acknowledgement(now(), text))
		until("unreadable", func() bool { return a.unreadable(t, 0, text) != "" })
		if why := a.unreadable(t, 0, text); !strings.Contains(why, "destroyed") || !strings.Contains(why, "directory 3") {
			t.Errorf("the desk says %q", why)
		}
		if _, err := os.Stat(filepath.Join(a.cfgs[0].Keys.Dir, "sealing.key")); !os.IsNotExist(err) {
			t.Errorf("the key's file: %v", err)
		}
		if why := b.unreadable(t, 0, text); why != "" {
			t.Errorf("the sender's copy: %s", why)
		}
	})
}

// Promise: a node destroys no key during a recovery, when it has lost the log that says who needs
// the key. The kit may hold an order that the group has refused.
func TestRecoveringNodeDestroysNoKey(t *testing.T) {
	quick.Omit(t, "waits in real time for a round of destruction")
	t.Parallel()
	w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
	w.ready()
	a := w.parties["XA"]
	d, give := a.nextKeys(t)
	give(0)
	w.parties["XB"].lose(t)
	a.lose(t)
	order := *d
	order.Number = 3
	order.Prefixes = []hotline.ID{hotline.DestructionMark(a.Sealing.Public().ID())}
	w.write("directory-XA-2.cbor", a.SignDirectory(d))
	w.write("directory-XA-3.cbor", a.SignDirectory(&order))
	a.recover(t, recovery.Order{NoBackup: true, Wait: 7 * time.Second}, recovery.Waiting)
	if _, err := os.Stat(filepath.Join(a.cfgs[0].Keys.Dir, "sealing.key")); err != nil {
		t.Error(err)
	}
}

// Promise: a backup restores after a rotation, also if the node's folder still has the directory
// from before it.
func TestRestoreAfterRotation(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		a, before := w.parties["XA"], t.TempDir()
		if err := os.CopyFS(before, os.DirFS(w.docs)); err != nil {
			t.Fatal(err)
		}
		d, give := a.nextKeys(t)
		give(0)
		a.publish(t, a.SignDirectory(d))
		a.Log = a.Key(d.Log.Algorithm(), "next "+keys.PurposeLog)
		backup := w.backUp(a)
		a.lose(t)
		a.cfgs[0].Documents = before
		a.restore(t, backup)
	})
}

// Promise: a node that joins keeps a key that is ordered destroyed while a duty needs it, even if
// it starts long before it gets the log. If it lacks that key, ready says so until the duty ends.
func TestNewNodeAndKeyThatIsStillNeeded(t *testing.T) {
	t.Parallel()
	for _, hasKey := range []bool{true, false} {
		simulate(t, func(t *testing.T) {
			w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
			w.ready()
			a, b := w.parties["XA"], w.parties["XB"]
			seen := a.watch(t, 0)
			text := b.Text(now(), "XA", "still open")
			b.submit(t, 0, text)
			wait(t, seen, hasEvent(desk.EventReceived, text))
			d, give := a.nextKeys(t)
			give(0)
			d.Issued = now()
			rotation := a.SignDirectory(d)
			a.publish(t, rotation)

			added := a.Page(3).Nodes[1]
			added.Addr = freeAddr(t)
			order := *d
			order.Number, order.Nodes = 3, append(slices.Clone(d.Nodes), added)
			order.Prefixes = []hotline.ID{hotline.DestructionMark(a.Sealing.Public().ID())}
			w.write("directory-XA-2.cbor", rotation)
			w.write("directory-XA-3.cbor", a.SignDirectory(&order))
			c := w.configure(a, added)
			c.Group.Join = true
			a.cfgs = append(a.cfgs, c)
			give(1)
			file := filepath.Join(c.Keys.Dir, "sealing.key")
			if !hasKey {
				if err := os.Remove(file); err != nil {
					t.Fatal(err)
				}
			}
			a.nodes = append(a.nodes, w.start(c))
			time.Sleep(20 * time.Second)
			a.publish(t, a.SignDirectory(&order))
			time.Sleep(30 * time.Second)

			check := func(wantKey, wantFinding bool) {
				t.Helper()
				r := a.nodes[1].Ready()
				found := slices.ContainsFunc(r.Findings, func(f ready.Finding) bool { return f.Code == ready.RetiredKeyMissing })
				if _, err := os.Stat(file); (err == nil) != wantKey || found != wantFinding {
					t.Errorf("want the key %v and the finding %v; the key's file: %v\n%s", wantKey, wantFinding, err, r)
				}
			}
			check(hasKey, !hasKey)
			a.submit(t, 0, a.Acknowledgement(now(), text))
			time.Sleep(30 * time.Second)
			check(false, false)
		})
	}
}
