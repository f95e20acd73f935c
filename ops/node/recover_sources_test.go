package node_test

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/ops/party/recovery"
)

// halt stops a party's only node.
func (p *party) halt(t *testing.T) {
	t.Helper()
	p.stop(t, 0)
	p.nodes = nil
}

// copyOfData returns a copy of the data of a party's stopped node.
func (p *party) copyOfData(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(p.cfgs[0].Data)); err != nil {
		t.Fatal(err)
	}
	return dir
}

func (p *party) putBack(t *testing.T, data string) {
	t.Helper()
	if err := errors.Join(os.RemoveAll(p.cfgs[0].Data), os.CopyFS(p.cfgs[0].Data, os.DirFS(data))); err != nil {
		t.Fatal(err)
	}
}

// closeLog signs the next generation as the root key would, and puts it among the documents.
func (w *network) closeLog(p *party, r *recovery.Record) {
	last, page := r.LargestHead(), *p.page
	page.Number, page.Generation, page.Issued = page.Number+100, r.Generation+1, now()
	page.Closed = &hotline.ClosedLog{Size: last.Size, Root: hotline.ID(last.Root)}
	p.page = &page
	raw := p.SignDirectory(&page)
	w.write("directory-"+string(p.Code)+"-"+hotline.ID(last.Root).Short()+".cbor", raw)
}

func (p *party) mustSuspend(t *testing.T, post string) {
	t.Helper()
	p.commit(t, 0, 0, &desk.Request{Suspend: &desk.SuspendRequest{Officer: p.Name(post)}})
}

// expectSuspended checks a node that has just started: the keys must not work for a moment, and the
// findings must name them.
func (p *party) expectSuspended(t *testing.T, posts ...string) {
	t.Helper()
	for _, when := range []string{"at the start", "with a leader"} {
		for _, post := range posts {
			if err := p.tryDesk(t, post); hotline.CodeOf(err) != hotline.CodeDenied {
				t.Errorf("%s, the key of %s gets: %v", when, post, err)
			}
		}
		until(t, "the directory", func() bool { return p.status(t).Directory == p.page.Number })
	}
	for _, post := range posts {
		until(t, "a finding about "+post, func() bool {
			return slices.ContainsFunc(p.nodes[0].Ready().Findings, func(f ready.Finding) bool {
				return f.Code == ready.KeySuspended && slices.Contains(f.About, p.Name(post))
			})
		})
	}
}

// Promise: after a reverted snapshot, a recovery needs no backup and no moved folder. It keeps the
// suspensions, addresses and ladder of both histories, and lists exactly what never arrived.
func TestRecoveryReadsBothHistories(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		a, b := w.parties["XA"], w.parties["XB"]
		a.cfgs[0].Pages = []config.Page{{Name: "app", Kind: "http", Preset: "ntfy", URL: "http://127.0.0.1:0"}}
		w.startAll(a)
		w.startAll(b)
		w.ready()
		setAddress := func(post, address string) {
			o := config.Officer{Name: a.Name(post), Addresses: map[string]string{"app": address}}
			if _, err := a.nodes[0].SetAddresses(t.Context(), o); err != nil {
				t.Fatal(err)
			}
		}
		b.halt(t)
		arrivesLater := w.warn("XA", "XB")
		a.halt(t)
		snapshot := a.copyOfData(t)

		w.startAll(a)
		w.startAll(b)
		w.settled("XA", "XB")
		until(t, "the first warning", func() bool { return b.hasDuty(t, arrivesLater.ID) })
		b.halt(t)
		lostInFirst := w.warn("XA", "XB")
		a.submit(t, 0, a.Ladder(now(), 2))
		a.mustSuspend(t, "L1")
		setAddress("L2", "first")
		a.halt(t)
		first := a.copyOfData(t)

		a.putBack(t, snapshot)
		w.startAll(a)
		lostInSecond, retracted := w.warn("XA", "XB"), w.warn("XA", "XB")
		h := a.Header(hotline.KindRetract, now())
		h.To, h.Case, h.Re, h.Reason = retracted.Header.To, retracted.InCase(), &retracted.ID, "mistaken"
		retraction := a.By(h, &hotline.Words{Language: "en", Text: "wrong"}, "O1", "R1")
		a.submit(t, 0, retraction)
		a.submit(t, 0, a.Ladder(now(), 1))
		a.mustSuspend(t, "O1")
		setAddress("A1", "second")
		a.halt(t)
		w.startAll(b)

		a.recover(t, recovery.Order{}, recovery.NeedsRoot)
		r := a.recover(t, recovery.Order{Sources: []string{first}}, recovery.NeedsRoot)
		got := map[string]string{}
		for _, u := range r.Unsent {
			got[u.ID] = u.RetractedBy
		}
		want := map[string]string{lostInFirst.ID.String(): "", lostInSecond.ID.String(): "",
			retracted.ID.String(): retraction.ID.String(), retraction.ID.String(): ""}
		if !maps.Equal(got, want) || !r.Diverges {
			t.Errorf("two histories: %t; unsent, with their retractions:\n%v\nwant\n%v", r.Diverges, got, want)
		}
		var ladder hotline.Ladder
		if len(r.Ladders) != 1 || hotline.Unmarshal(r.Ladders[0].Body, &ladder, 1<<16) != nil || ladder.Number != 2 {
			t.Errorf("the saved ladder has number %d, want 2", ladder.Number)
		}
		for _, s := range r.Sources {
			_, kept := os.Stat(filepath.Join(s.Path, "raft"))
			_, saved := os.Stat(filepath.Join(s.Saved, hotline.BackupManifest))
			if err := errors.Join(kept, saved); err != nil || len(r.Sources) != 2 {
				t.Errorf("of %d sources, %+v: %v", len(r.Sources), s, err)
			}
		}

		w.closeLog(a, r)
		a.recover(t, recovery.Order{}, recovery.Opened)
		w.startAll(a)
		a.expectSuspended(t, "L1", "O1")
		addresses := map[string]string{}
		officers, err := node.PagedOfficers(a.cfgs[0])
		for _, o := range officers {
			addresses[o.Name] = o.Addresses["app"]
		}
		if err != nil || addresses["XA-L2"] != "first" || addresses["XA-A1"] != "second" {
			t.Errorf("the addresses are %v, %v", addresses, err)
		}
		w.settled("XB", "XA")
	})
}

// Promise: a log goes on without the root key if some copy has all of it, with its waiting warning,
// its files, and the suspensions of every copy. That also holds in a later generation.
func TestRecoveryResumesFromADataDirectory(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		a, b := w.parties["XA"], w.parties["XB"]
		w.settled("XA", "XB")
		a.halt(t)
		w.closeLog(a, a.recover(t, recovery.Order{NewGeneration: true}, recovery.NeedsRoot))
		a.recover(t, recovery.Order{}, recovery.Opened)
		w.startAll(a)
		w.settled("XA", "XB")

		a.mustSuspend(t, "L1")
		old := w.backUp(a)
		w.settled("XA", "XB")
		b.halt(t)
		waiting := w.warn("XA", "XB")
		a.halt(t)
		file := filepath.Join(a.cfgs[0].Data, "files", hotline.ID{1}.String())
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, nil, 0o600)); err != nil {
			t.Fatal(err)
		}
		w.startAll(b)

		a.recover(t, recovery.Order{Sources: []string{old}}, recovery.Resumed)
		if _, err := os.Stat(file); err != nil {
			t.Error(err)
		}
		w.startAll(a)
		a.untilBehind(t, false)
		a.expectSuspended(t, "L1")
		until(t, "the waiting warning", func() bool { return b.hasDuty(t, waiting.ID) })
	})
}

// Promise: a suspension outlasts a new generation, whether a backup holds it or only a data
// directory whose log is destroyed.
func TestSuspensionOutlastsEveryRecovery(t *testing.T) {
	t.Parallel()
	ways := map[string]func(*testing.T, *network, *party) recovery.Order{
		"backup": func(t *testing.T, w *network, a *party) recovery.Order {
			o := recovery.Order{Sources: []string{w.backUp(a)}}
			w.settled("XA", "XB")
			a.lose(t)
			return o
		},
		"no backup, after a restore": func(t *testing.T, w *network, a *party) recovery.Order {
			backup := w.backUp(a)
			a.lose(t)
			a.restore(t, backup)
			return recovery.Order{NoBackup: true}
		},
		"damaged log": func(t *testing.T, _ *network, a *party) recovery.Order {
			a.halt(t)
			logs, _ := filepath.Glob(filepath.Join(a.cfgs[0].Data, "raft", "*", "*.db"))
			if len(logs) != 1 || os.WriteFile(logs[0], []byte("damaged"), 0o600) != nil {
				t.Fatalf("the log's metadata is in %q", logs)
			}
			if _, err := node.Recover(t.Context(), a.cfgs[0], recovery.Order{}, recoveryOptions(t)); err == nil {
				t.Fatal("a recovery begins without any entry, and without being told so")
			}
			return recovery.Order{NoBackup: true}
		},
	}
	for name, lose := range ways {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			simulate(t, func(t *testing.T) {
				w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
				w.ready()
				a := w.parties["XA"]
				w.settled("XA", "XB")
				a.mustSuspend(t, "L1")
				w.closeLog(a, a.recover(t, lose(t, w, a), recovery.NeedsRoot))
				a.recover(t, recovery.Order{}, recovery.Opened)
				w.startAll(a)
				a.expectSuspended(t, "L1")
			})
		})
	}
}

// Promise: once the root key may have closed a log, a newer backup does not let that log go on
// unasked. If it has, the recovery still ends, and the other party accepts it.
func TestNewerBackupAfterTheRootKeyHasSigned(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		a, b := w.parties["XA"], w.parties["XB"]
		older := recovery.Order{Sources: []string{w.backUp(a)}}
		w.settled("XA", "XB")
		b.halt(t)
		a.submit(t, 0, a.Detection(now()))
		newer := recovery.Order{Sources: []string{w.backUp(a)}}
		a.lose(t)
		w.startAll(b)

		signed := a.recover(t, older, recovery.NeedsRoot)
		a.recover(t, newer, recovery.NeedsRoot)
		w.closeLog(a, signed)
		w.closeLog(a, a.recover(t, recovery.Order{NotSigned: true}, recovery.NeedsRoot))
		a.recover(t, newer, recovery.Opened)
		w.startAll(a)
		w.settled("XA", "XB")
	})
}

// Promise: a log whose time is ahead does not go on, because it would record each deadline too
// late.
func TestLogThatIsAheadDoesNotGoOn(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		a, b := w.parties["XA"], w.parties["XB"]
		b.halt(t)
		a.halt(t)
		ahead := func() time.Time { return time.Now().Add(48 * time.Hour) }
		a.nodes = []*node.Node{w.startAt(a.cfgs[0], ahead)}
		a.submit(t, 0, a.Detection(hotline.TimeOf(ahead())))
		a.halt(t)
		w.startAll(b)
		if r := a.recover(t, recovery.Order{}, recovery.NeedsRoot); !r.TimeAhead || r.Diverges {
			t.Errorf("the record is %+v", r)
		}
	})
}

// Promise: a recovery neither reads nor moves the data of a node that runs, or of another party.
func TestRecoveryLeavesForeignDataAlone(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		w.ready()
		a, b := w.parties["XA"], w.parties["XB"]
		refused := func(what string) {
			t.Helper()
			r, err := node.Recover(t.Context(), a.cfgs[0], recovery.Order{NoBackup: true}, recoveryOptions(t))
			if moved, _ := filepath.Glob(a.cfgs[0].Data + ".*"); err == nil || len(moved) > 0 {
				t.Errorf("with %s: %+v, %v, and %q", what, r, err, moved)
			}
		}
		refused("a node that runs")
		a.halt(t)
		b.halt(t)
		a.putBack(t, b.cfgs[0].Data)
		refused("the data of XB")
	})
}
