package filestore

import (
	"math"
	"os"
	"path/filepath"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/files"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/node/internal/nodetest"
)

// Promise: our officers open a file after years, also through a new node and after a restart. It
// then counts against no quota, and no peer gets it.
func TestFileIsKeptForYears(t *testing.T) {
	runBed(t, func(t *testing.T, b *bed) {
		first := b.join("XA-1")
		in := b.askToStop(b.A)
		ours, theirs := b.attach(b.A, in), b.attach(b.B, in)
		b.pass(89 * day)
		if !first.givesToPeer(ours) || !first.givesToPeer(theirs) {
			t.Error("the peer does not get a recent file")
		}
		for range 4 {
			b.pass(365 * day)
			first.restart()
			first.sweeps()
			b.pass(2 * day)
		}

		second := b.join("XA-2")
		second.tells(ours, "") // before it has its own copy
		second.sweeps()
		delete(b.members, "XA-1")
		for _, m := range []*member{first, second} {
			for _, f := range []sealedFile{ours, theirs} {
				m.tells(f, "")
				if !f.isIn(m.Store) || m.givesToPeer(f) {
					t.Errorf("%s holds the file: %t; the peer gets it: %t", m.name, f.isIn(m.Store), m.givesToPeer(f))
				}
			}
			recent, all := m.list(desk.FilesRequest{}), m.list(desk.FilesRequest{All: true})
			if len(recent) != 0 || len(all) != 2 || all[0].Sealed != theirs.name() || all[1].Name != "log" {
				t.Errorf("%s lists %v, and with the old ones %v", m.name, recent, all)
			}
			if !m.fitsOurQuota(hotline.ID{1}, hotline.FilesOfOne) {
				t.Errorf("old files count against the quota of %s", m.name)
			}
		}
	})
}

// Promise: a peer cannot get an old file by naming it again. If we send it again, it is recent for
// 90 more days.
func TestOnlyWeMakeAnOldFileRecent(t *testing.T) {
	runBed(t, func(t *testing.T, b *bed) {
		m := b.join("XA-1")
		f := b.attach(b.A, b.askToStop(b.A))
		expect := func(when string, want bool) {
			t.Helper()
			if m.tells(f, ""); m.givesToPeer(f) != want {
				t.Errorf("%s, the peer gets the file: %t", when, !want)
			}
		}
		b.pass(100 * day)
		b.name(b.B, b.askToStop(b.B), f, f.size())
		expect("named by the peer", false)
		b.name(b.A, b.askToStop(b.A), f, f.size())
		expect("sent again", true)
		b.pass(80 * day)
		b.name(b.A, b.askToStop(b.A), f, f.size())
		b.pass(80 * day)
		expect("80 days after the last statement", true)
		b.pass(11 * day)
		expect("91 days after it", false)
	})
}

// Promise: an officer is told why a file is gone, also by a node that came later. No node asks for
// it again and again, and a backup brings it back.
func TestOfficerIsToldWhyAFileIsGone(t *testing.T) {
	runBed(t, func(t *testing.T, b *bed) {
		first := b.join("XA-1")
		gone := map[files.Gone]sealedFile{files.Expired: b.attach(b.A, b.askToStop(b.A))}
		b.pass(200 * day)
		in := b.askToStop(b.A)
		for _, why := range []files.Gone{files.Yielded, files.Removed, files.Missing, files.NeverArrived} {
			gone[why] = b.attach(b.B, in)
		}
		first.lose(gone[files.NeverArrived])
		nodetest.Must(t, os.WriteFile(first.path(gone[files.Removed])+".removed", nil, 0o600))
		b.pass(day)
		if list := first.list(desk.FilesRequest{Sealed: new(gone[files.NeverArrived].name())}); list[0].Gone != "" {
			t.Errorf("a file that may still come is %s", list[0].Gone)
		}

		first.SetLimit(250 * day)
		b.pass(90 * day)
		first.lose(gone[files.Missing]) // as release 0.13 did
		first.capacity = fileSize
		nodetest.Must(t, first.upload(b.newFile()))

		second := b.join("XA-2")
		b.pass(time.Hour)
		asked := b.asked.Load()
		b.pass(time.Hour)
		if more := b.asked.Load() - asked; more > 2 {
			t.Errorf("a further sweep of two nodes makes %d requests", more)
		}
		for _, m := range []*member{first, second} {
			told := map[hotline.ID]files.Gone{}
			for _, v := range m.list(desk.FilesRequest{All: true}) {
				told[v.Sealed] = v.Gone
			}
			for why, f := range gone {
				if m.tells(f, why); told[f.name()] != why {
					t.Errorf("%s lists the file that is %s as %q", m.name, why, told[f.name()])
				}
			}
		}

		first.capacity = 0
		nodetest.Must(t, first.upload(gone[files.Yielded]))
		b.pass(2 * day)
		if second.tells(gone[files.Yielded], ""); second.folder.WhyGone(gone[files.Yielded].name()) != "" {
			t.Error("a restored file keeps its tombstone")
		}
	})
}

// Promise: a file that has yielded on one node is not copied back to it, and officers get it from
// the other. A node of 0.13 keeps nobody from copying, and nothing is given up on its silence.
func TestNodesDecideForTheirOwnDisks(t *testing.T) {
	runBed(t, func(t *testing.T, b *bed) {
		small, large := b.join("XA-1"), b.join("XA-2")
		f := b.attach(b.B, b.askToStop(b.B))
		b.pass(100 * day)
		small.capacity = fileSize
		nodetest.Must(t, large.upload(b.newFile()))
		small.capacity = 0
		b.pass(time.Hour)
		if small.tells(f, ""); f.isIn(small.Store) || !f.isIn(large.Store) {
			t.Errorf("the small node has it: %t; the large one: %t", f.isIn(small.Store), f.isIn(large.Store))
		}

		large.is013 = true
		late := b.join("XA-3")
		late.sweeps()
		large.is013 = false
		late.sweeps()
		if !f.isIn(late.Store) {
			t.Error("the new node has given the file up")
		}
	})
}

// Promise: a new node does not fetch a recent file that technicians have removed.
func TestNewNodeLearnsOfARemoval(t *testing.T) {
	runBed(t, func(t *testing.T, b *bed) {
		first := b.join("XA-1")
		f := b.attach(b.B, b.askToStop(b.B))
		nodetest.Must(t, os.WriteFile(first.path(f)+".removed", nil, 0o600))
		b.pass(day)
		second := b.join("XA-2")
		nodetest.Go(t, second.Run)
		time.Sleep(5 * time.Second)
		asked := b.asked.Load()
		time.Sleep(10 * time.Minute)
		if !second.folder.Removed(f.name()) || b.asked.Load() != asked {
			t.Errorf("it knows of the removal: %t; further requests: %d", second.folder.Removed(f.name()),
				b.asked.Load()-asked)
		}
	})
}

// Promise: the scrub finds a damaged old file within its round, and the node copies it again.
func TestDamagedOldFileIsRepaired(t *testing.T) {
	runBed(t, func(t *testing.T, b *bed) {
		m := b.join("XA-1")
		b.join("XA-2")
		old := b.attach(b.A, b.askToStop(b.A))
		b.pass(100 * day)
		recent := b.attach(b.A, b.askToStop(b.A))
		for _, f := range []sealedFile{old, recent} {
			nodetest.Must(t, os.WriteFile(m.path(f), b.newFile(), 0o600))
		}
		m.Scrub(t.Context(), math.MaxInt64)
		if _, whole := m.folder.Held(recent.name()); whole {
			t.Error("the damaged recent file is still held")
		}
		for range scrubShares - 1 {
			m.Scrub(t.Context(), math.MaxInt64)
		}
		if m.sweeps(); !old.isIn(m.Store) {
			t.Error("the old file is not repaired")
		}
	})
}

// Promise: a file that nothing names goes after a day, and no other does. Nothing goes while the
// node may lack a statement: because it lags, lacks a key, or its saved catalog is damaged.
func TestOnlyOrphansAreRemoved(t *testing.T) {
	runBed(t, func(t *testing.T, b *bed) {
		m := b.join("XA-1")
		kept := b.attach(b.B, b.askToStop(b.B))
		b.pass(200 * day)
		drafted, orphan := b.newFile(), b.newFile()
		drafted.putInto(t, m.Store)
		orphan.putInto(t, m.Store)
		expect := func(when string, orphanStays bool) {
			t.Helper()
			if !kept.isIn(m.Store) || !drafted.isIn(m.Store) || orphan.isIn(m.Store) != orphanStays {
				t.Fatalf("%s: kept %t, drafted %t, orphan %t", when, kept.isIn(m.Store), drafted.isIn(m.Store),
					orphan.isIn(m.Store))
			}
		}
		wait := func(d time.Duration) {
			time.Sleep(d)
			_ = m.sweep(t.Context(), time.Now())
		}
		catalog := filepath.Join(m.Dir, catalogFile)

		m.lags = true
		wait(0)
		wait(2 * day)
		expect("behind the group", true)
		m.lags = false

		m.Ledger = b.node.Lagging().Store
		wait(0)
		wait(2 * day)
		expect("without history", true)

		keyless := b.node.Keys()
		nodetest.Must(t, keyless.Group.Destroy(b.A.Sealing.Public().ID()), os.Remove(catalog))
		m.start(m.Dir, keyless)
		wait(0)
		wait(2 * day)
		expect("without the key", true)

		b.commitDraft(drafted.evidence(b.A, b.B, b.askToStop(b.A)))
		m.start(m.Dir, b.keys)
		m.sweeps()
		m.tells(kept, "")
		raw, err := os.ReadFile(catalog)
		nodetest.Must(t, err)
		raw[len(raw)/2]++
		nodetest.Must(t, os.WriteFile(catalog, raw, 0o600))
		m.restart()
		wait(0)
		wait(23 * time.Hour)
		expect("within a day", true)
		wait(time.Hour)
		expect("after a day", false)
	})
}

// Promise: destroying a sealing key erases the files of its time, old or recent, and no others.
func TestDestroyedKeyErasesFiles(t *testing.T) {
	runBed(t, func(t *testing.T, b *bed) {
		m := b.join("XA-1")
		old := b.attach(b.B, b.askToStop(b.B))
		b.pass(200 * day)
		recent := b.attach(b.A, b.askToStop(b.A))

		key := b.A.Sealing.Public().ID()
		b.A.Sealing = hotlinetest.NewParty("XA", "2").Sealing
		d := b.A.Page(2)
		d.Prefixes = []hotline.ID{hotline.DestructionMark(key)}
		b.node.Publish(b.A.SignDirectory(d))
		b.A.Number = 2
		_, err := b.keys.Group.Add(b.node.Keys().Group, func(string, keys.ID) bool { return true })
		nodetest.Must(t, err)
		later := b.attach(b.B, b.askToStop(b.B))
		b.pass(2 * day)
		b.pass(2 * day)
		m.tells(old, "") // the order waits while the key is needed

		nodetest.Must(t, b.keys.Group.Destroy(key))
		if listed := m.list(desk.FilesRequest{}); len(listed) != 1 {
			t.Errorf("before the next sweep, an erased file's name is still listed: %+v", listed)
		}
		b.pass(time.Hour)
		if all := m.list(desk.FilesRequest{All: true}); len(all) != 1 || m.givesToPeer(recent) {
			t.Errorf("listed: %+v; the peer gets the recent file: %t", all, m.givesToPeer(recent))
		}
		b.pass(day)
		if m.tells(later, ""); old.isIn(m.Store) || recent.isIn(m.Store) {
			t.Errorf("the old file stays: %t; the recent one: %t", old.isIn(m.Store), recent.isIn(m.Store))
		}
	})
}

// Promise: a clock that jumps ahead deletes nothing, also across a restart. After a long stop the
// party's limit applies within days.
func TestClockJumpDeletesNothing(t *testing.T) {
	runBed(t, func(t *testing.T, b *bed) {
		m := b.join("XA-1")
		f := b.attach(b.A, b.askToStop(b.A))
		orphan := b.newFile()
		orphan.putInto(t, m.Store)
		m.sweeps()
		m.capacity = 2 * fileSize
		m.ahead = 10 * 365 * day
		for range 2 {
			m.SetLimit(100 * day)
			m.sweeps()
			time.Sleep(12 * time.Hour)
			m.sweeps()
			if err := m.upload(b.newFile()); err == nil || !f.isIn(m.Store) || !orphan.isIn(m.Store) {
				t.Fatalf("a new file: %v; the named one stays: %t; the orphan: %t", err, f.isIn(m.Store),
					orphan.isIn(m.Store))
			}
			m.restart()
		}

		m.ahead = 0
		if m.sweeps(); !m.givesToPeer(f) {
			t.Error("with the right time the file is not recent")
		}
		time.Sleep(200 * day)
		m.restart()
		m.SetLimit(100 * day)
		m.sweeps()
		b.pass(clockTrial)
		m.tells(f, files.Expired)
	})
}
