package filestore

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/nodetest"
)

func (b *bed) about(by *hotlinetest.Party, kind hotline.Kind, st *hotline.Statement) hotline.Header {
	return b.header(by, kind, hotlinetest.In(hotlinetest.CaseOf(st)), hotlinetest.Re(st.ID))
}

// saysStopped is a last reply to a request to stop.
func (b *bed) saysStopped(by *hotlinetest.Party, request *hotline.Statement) {
	h := b.about(by, hotline.KindReply, request)
	h.Disposition = hotline.Conclusive
	h.Outcomes = []hotline.Outcome{{Request: hotline.RequestStop, Result: hotline.ResultDone}}
	b.log(by.By(h, &hotline.Words{Text: "Done."}, "O1", "R1"))
}

func (b *bed) confirmsEnd(by *hotlinetest.Party, request *hotline.Statement) {
	h := b.about(by, hotline.KindInformation, request)
	h.Confirms = hotline.TrafficEnded
	b.log(by.By(h, &hotline.Information{Text: "It is over."}, "O1"))
}

func (b *bed) peerWarns() *hotline.Statement {
	return b.log(b.B.Alert(nodetest.Now(), b.B.Detection(nodetest.Now()), []hotline.Party{"XA"}))
}

func (b *bed) peerReportsEnd(alert *hotline.Statement) {
	ended := hotlinetest.Facts()
	ended.State = 3
	b.log(b.B.By(b.about(b.B, hotline.KindFinal, alert), &hotline.Final{Facts: ended, Text: "It is over."}, "O1", "R1"))
}

func (b *bed) peerRetracts(st *hotline.Statement) {
	h := b.about(b.B, hotline.KindRetract, st)
	h.Reason = "mistaken"
	b.log(b.B.By(h, &hotline.Words{Text: "Wrong."}, "O1", "R1"))
}

// story is a way in which a case can go. turn says when its files may yield: 0 if it is closed, 1
// if only the peer says that an attack on us is over, and 2 while our officers see an attack.
type story struct {
	turn  int
	begin func(*bed) *hotline.Statement
	end   func(*bed, *hotline.Statement)
}

var (
	weAsk    = func(b *bed) *hotline.Statement { return b.askToStop(b.A) }
	peerAsks = func(b *bed) *hotline.Statement { return b.askToStop(b.B) }

	stories = []story{
		{0, weAsk, func(b *bed, q *hotline.Statement) { b.saysStopped(b.B, q); b.confirmsEnd(b.A, q) }},
		{0, peerAsks, func(b *bed, q *hotline.Statement) { b.saysStopped(b.A, q); b.confirmsEnd(b.B, q) }},
		{1, (*bed).peerWarns, (*bed).peerReportsEnd},
		{1, (*bed).peerWarns, (*bed).peerRetracts},
		{2, weAsk, func(*bed, *hotline.Statement) {}},
		{2, weAsk, func(b *bed, q *hotline.Statement) { b.saysStopped(b.B, q) }},
	}
)

var yieldSeeds = flag.Uint64("yield.seeds", 4, "the number of stories in TestOpenCasesYieldLast")

// Promise: old files never keep a new one out, and no recent one yields. Whatever a peer says or
// sends, an open case loses no file while a closed case has an old one.
func TestOpenCasesYieldLast(t *testing.T) {
	for seed := range *yieldSeeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			runBed(t, func(t *testing.T, b *bed) { playYielding(t, b, rand.New(rand.NewPCG(seed, 0))) })
		})
	}
}

func playYielding(t *testing.T, b *bed, random *rand.Rand) {
	type note struct {
		file sealedFile
		turn int
	}
	var old []note // the oldest first
	m := b.join("XA-1")
	for _, n := range random.Perm(2 * len(stories)) {
		s := stories[n%len(stories)]
		in := s.begin(b)
		old = append(old, note{b.attach([]*hotlinetest.Party{b.A, b.B}[random.IntN(2)], in), s.turn})
		s.end(b, in)
		time.Sleep(time.Duration(random.IntN(20)) * day)
	}
	b.pass(91 * day)
	b.pass(clockTrial)
	m.capacity = uint64(len(old)) * fileSize
	if m.RoomAlarm() == "" {
		t.Error("nobody is told beforehand")
	}

	// The peer tries to hold the files of closed cases, by naming them in a new one with a size
	// that costs it nothing.
	trap := b.askToStop(b.B)
	for _, n := range old {
		if n.turn == 0 && random.IntN(2) == 0 {
			b.name(b.B, trap, n.file, 1)
		}
	}

	var recent []sealedFile
	for len(old) > 0 {
		f := b.newFile()
		if random.IntN(2) == 0 {
			nodetest.Must(t, m.upload(f))
			b.name(b.A, trap, f, f.size())
		} else {
			b.name(b.B, trap, f, f.size())
			m.refreshFileIndex(t.Context())
			m.downloadFile(t.Context(), m.index.find(f.name()), []pieceSource{sourceOf(f)}, time.Now().Add(time.Minute))
		}
		recent = append(recent, f)

		least := slices.MinFunc(old, func(a, b note) int { return a.turn - b.turn }).turn
		first := slices.IndexFunc(old, func(n note) bool { return n.turn == least })
		gone := slices.IndexFunc(old, func(n note) bool { return !n.file.isIn(m.Store) })
		if gone < 0 || old[gone].turn != least || least < 2 && gone != first {
			t.Fatalf("of %d files, number %d has yielded; the oldest with turn %d is %d", len(old), gone, least, first)
		}
		old = slices.Delete(old, gone, gone+1)
		if random.IntN(4) == 0 {
			m.restart()
		}
	}
	if err := m.upload(b.newFile()); hotline.CodeOf(err) != hotline.CodeBusy {
		t.Errorf("a disk full of recent files answers %v", err)
	}
	if slices.ContainsFunc(recent, func(f sealedFile) bool { return !f.isIn(m.Store) }) {
		t.Error("a recent file is missing")
	}
}

func sourceOf(f sealedFile) pieceSource {
	return func(_ context.Context, offset uint64) []byte { return f[offset:] }
}

// Promise: a peer cannot hold a closed case's file, at the cost of an open case's, by naming it
// beyond its quota.
func TestPeerCannotHoldFilesBeyondItsQuota(t *testing.T) {
	runBed(t, func(t *testing.T, b *bed) {
		m := b.join("XA-1")
		ofOpen := b.attach(b.A, b.peerWarns())
		in := stories[0].begin(b)
		ofClosed := b.attach(b.A, in)
		stories[0].end(b, in)
		b.pass(100 * day)

		trap := b.askToStop(b.B)
		for range 4 {
			b.name(b.B, trap, b.newFile(), hotline.FilesOfOne/4)
		}
		b.name(b.B, trap, ofClosed, fileSize)
		m.capacity = 2 * fileSize
		nodetest.Must(t, m.upload(b.newFile()))
		if !ofOpen.isIn(m.Store) || ofClosed.isIn(m.Store) {
			t.Errorf("the open case has its file: %t; the closed one: %t", ofOpen.isIn(m.Store), ofClosed.isIn(m.Store))
		}
	})
}

// Promise: no old file goes in vain: not for a file that is only announced, that cannot fit or is
// old itself, and not on and on while the disk gives no room back. A follower guards its disk too.
func TestNothingYieldsInVain(t *testing.T) {
	runBed(t, func(t *testing.T, b *bed) {
		m := b.join("XA-1")
		in := b.askToStop(b.A)
		restored := b.attach(b.A, in)
		old := []sealedFile{b.attach(b.A, in), b.attach(b.A, in), b.attach(b.A, in)}
		m.lose(restored)
		b.pass(100 * day)
		m.capacity = 3 * fileSize
		expect := func(when string, want int) {
			t.Helper()
			if c, err := m.folder.Count(); c.Whole != want || c.Growing != 0 || err != nil {
				t.Fatalf("%s: %+v, %v", when, c, err)
			}
			time.Sleep(recountAfter)
		}

		announced := b.newFile()
		b.name(b.B, b.askToStop(b.B), announced, 2*fileSize)
		m.refreshFileIndex(t.Context())
		m.downloadFile(t.Context(), m.index.find(announced.name()), nil, time.Now().Add(time.Minute))
		expect("announced", 3)
		if r := m.StoreOrReadPiece(t.Context(), &group.FilePiece{Size: 4 * fileSize, Bytes: []byte{1}}); r.Code == "" {
			t.Error("a follower takes a file that cannot fit")
		}
		expect("too large", 3)
		if m.upload(restored) == nil {
			t.Error("an old file is restored without room")
		}
		expect("restored", 3)

		for _, f := range old {
			nodetest.Must(t, os.Truncate(m.path(f), maxUnfreed))
		}
		m.folder.Space = func() (free, size uint64) { return hotline.FileSpare, 1 << 40 }
		for range 3 {
			if m.upload(b.newFile()) == nil {
				t.Error("a file is taken without room")
			}
			expect("under a snapshot", 2)
		}
	})
}
