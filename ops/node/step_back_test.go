package node_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/testnet/quick"
)

var stepBackSeeds = flag.Int("stepback.seeds", 5, "how many stories TestSteppingBack plays")

// Promise: a party whose machines go back to an earlier copy of their data gives nobody a second
// history while the other parties are in reach. Out of reach it warns, and is not ready once they
// are back. No statement arrives twice, and a hostile party delays a warning by three seconds at
// most.
func TestSteppingBack(t *testing.T) {
	quick.Omit(t, "runs nodes for a long virtual time")
	t.Parallel()
	for seed := range *stepBackSeeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			simulate(t, func(t *testing.T) {
				s := newStory(t, seed)
				for range 2 {
					s.work()
					s.stepBackInReach()
				}
				s.check(s.oneHistory, s.noneTwice, s.keptStatementsArrive, s.honestPartiesAgree)

				s.work()
				s.stepBackOutOfReach()
				s.check(s.forkIsKnown, s.noneTwice)
			})
		})
	}
}

// story is one run of TestSteppingBack. XA goes back in time, XB and XC are honest, and XD is not.
// To test more, add to acts, note the truth in a field here, and add a check.
type story struct {
	*network
	random *rand.Rand
	a      *party
	honest []*party

	// The story's own notes. No node is asked for them.
	copies   []savedDisks                // those that the present log of XA extends, oldest first
	released []release                   // every statement that XA has accepted
	given    map[hotline.PeerHead]string // the signed heads of XA that honest parties have got, and how
}

// savedDisks is the data of all nodes of XA at one moment.
type savedDisks struct {
	dirs     []string
	released int // how many statements XA had accepted
}

type release struct {
	id     hotline.ID
	to     *party
	erased bool // a step back has taken it from the log of XA
}

func newStory(t *testing.T, seed int) *story {
	size := 1
	if seed%5 == 4 {
		size = 3
	}
	w := prepare(t, hotlinetest.Terms("crisis"), size, "XA", "XB", "XC", "XD")
	s := &story{network: w, random: rand.New(rand.NewPCG(uint64(seed), 0)), a: w.parties["XA"],
		honest: []*party{w.parties["XB"], w.parties["XC"]}, given: map[hotline.PeerHead]string{}}
	for _, p := range s.honest {
		simulationOf(t).moveAway(p, s.upTo(100*time.Millisecond))
		w.startAll(p)
	}
	w.startAll(s.a)
	w.ready()
	startHostilePeer(w, hostility(seed%int(hostilities)))
	return s
}

func (s *story) upTo(limit time.Duration) time.Duration {
	return time.Duration(s.random.Int64N(limit.Milliseconds())) * time.Millisecond
}

func (s *story) anyHonest() *party { return s.honest[s.random.IntN(len(s.honest))] }

// acts returns what may happen on an ordinary day.
func (s *story) acts() []func() {
	return []func(){
		func() { s.release(s.anyHonest()) },
		func() { s.release(s.anyHonest()); s.carryEnvelopes() },
		func() { s.offer(s.a.Text(now(), "XD", "words")) },
		func() { p := s.anyHonest(); p.submit(s.t, 0, p.Text(now(), "XA", "words")) },
		s.copyDisks,
	}
}

// work plays some acts, after a copy of the disks.
func (s *story) work() {
	s.copyDisks()
	for range s.random.IntN(7) {
		acts := s.acts()
		acts[s.random.IntN(len(acts))]()
		time.Sleep(s.upTo(700 * time.Millisecond))
		s.noteNewestHeads()
	}
}

// offer submits a statement at XA, and reports whether it was accepted. Only a node that knows of
// lost entries may refuse it.
func (s *story) offer(st *hotline.Statement) (accepted bool) {
	until(s.t, "XA decides on a statement", func() bool {
		_, err := s.a.ask(s.t, 0, &desk.Request{Submit: &desk.SubmitRequest{Statement: st.Raw}})
		accepted = err == nil
		return accepted || hotline.CodeOf(err) == hotline.CodeBehind
	})
	return accepted
}

// release submits a FLASH at XA, and reports whether it was accepted.
func (s *story) release(to *party) bool {
	st := s.a.Text(now(), to.Code, fmt.Sprint("warning ", len(s.released)), flash)
	if !s.offer(st) {
		return false
	}
	s.released = append(s.released, release{id: st.ID, to: to})
	return true
}

// carryEnvelopes takes what waits at XA to the honest parties by hand, if XA signs it.
func (s *story) carryEnvelopes() (signed bool) {
	for _, p := range s.honest {
		var envelopes [][]byte
		err := s.a.nodes[0].Handle(s.t.Context(), desk.Officer{Name: s.a.Name("A1"), Roles: hotline.Roles},
			&desk.Request{Outgoing: &desk.OutgoingRequest{To: p.Code}}, func(r *desk.Reply) error {
				if r.Outgoing != nil { // a node that is behind may only say so
					envelopes = append(envelopes, r.Outgoing.Envelope)
				}
				return nil
			})
		if err != nil {
			return false
		}
		for _, e := range envelopes {
			_, _ = p.take(s.t, e) // the checks read from its log what the party has taken
		}
	}
	return true
}

// copyDisks takes a snapshot of the running nodes of XA.
func (s *story) copyDisks() { s.copies = append(s.copies, s.snapshot()) }

func (s *story) snapshot() savedDisks {
	synctest.Wait() // no node writes until the story sleeps again
	c := savedDisks{released: len(s.released)}
	for _, cfg := range s.a.cfgs {
		c.dirs = append(c.dirs, copyOfFolder(s.t, cfg.Data))
	}
	return c
}

// restartFrom gives XA other disks, and returns those that it had.
func (s *story) restartFrom(c savedDisks) (had savedDisks) {
	had.released = len(s.released)
	for i := range s.a.nodes {
		s.a.stop(s.t, i)
	}
	for i, cfg := range s.a.cfgs {
		had.dirs = append(had.dirs, cfg.Data)
		cfg.Data = copyOfFolder(s.t, c.dirs[i])
	}
	time.Sleep(time.Second) // no machine starts before its last packets have been dealt with
	s.noteNewestHeads()
	s.a.nodes = nil
	s.startAll(s.a)
	return had
}

func (s *story) erase(from, to int) {
	for i := from; i < to; i++ {
		s.released[i].erased = true
	}
}

// stepBackInReach starts XA from an earlier copy, and tries at once to get a signature out of it.
// If XA then stops, it gets its right disks back.
func (s *story) stepBackInReach() {
	pick := s.random.IntN(len(s.copies))
	right := s.restartFrom(s.copies[pick])
	for _, p := range s.honest {
		s.release(p)
	}
	s.carryEnvelopes()
	time.Sleep(5 * time.Second)

	if finding(s.a.nodes[0], ready.CannotSign) == nil {
		s.t.Log("XA has gone back, and no other party has missed an entry")
		s.erase(s.copies[pick].released, right.released)
		s.copies = s.copies[:pick+1]
		return
	}
	s.t.Log("XA has gone back, and has stopped")
	s.erase(right.released, len(s.released))
	s.restartFrom(right)
	s.expectPromptWarning()
}

// expectPromptWarning has XA, which has just started, warn an honest party.
func (s *story) expectPromptWarning() {
	// The hold, or an election that runs beside it, and then the round trips of a delivery.
	const limit = 3*time.Second + 1500*time.Millisecond
	started, to := time.Now(), s.anyHonest()
	until(s.t, "XA accepts a warning", func() bool { return s.release(to) })
	id := s.released[len(s.released)-1].id
	until(s.t, "the warning arrives", func() bool { return to.hasDuty(s.t, id) })
	if took := time.Since(started); took > limit {
		s.t.Errorf("the first warning after a start took %v of virtual time", took)
	}
}

// stepBackOutOfReach starts XA from an earlier copy while its lines are cut. XA warns by envelope
// until it has more entries than before, and then the lines return.
func (s *story) stepBackOutOfReach() {
	time.Sleep(5 * time.Second) // for the checkpoint of the last entry
	size := s.a.size(s.t)
	for _, c := range s.a.cfgs {
		for _, p := range s.honest {
			simulationOf(s.t).cutOff(c, p)
		}
	}
	c := s.copies[s.random.IntN(len(s.copies))]
	s.erase(c.released, s.restartFrom(c).released)

	for done := false; !done; done = s.a.size(s.t) > size+uint64(2*len(s.honest)) {
		if !s.release(s.honest[0]) || !s.release(s.honest[1]) {
			s.t.Fatal("XA refuses a warning, although nobody has shown it a head")
		}
	}
	if !s.carryEnvelopes() {
		s.t.Fatal("XA signs no envelope, although nobody has shown it a head")
	}
	s.noteNewestHeads()
	simulationOf(s.t).mendCuts()
}

// noteNewestHeads notes what the honest parties hold of the log of XA.
func (s *story) noteNewestHeads() {
	for _, p := range s.honest {
		if h := p.nodes[0].Greeting(s.t.Context(), "XA").Head; h != nil {
			s.given[*h] = "the newest head at " + string(p.Code)
		}
	}
}

// check lets everything arrive that can, and then runs the checks.
func (s *story) check(checks ...func()) {
	time.Sleep(25 * time.Second)
	s.noteNewestHeads()
	for _, check := range checks {
		check()
	}
}

// exportedEntries returns the log of a party that signs.
func (s *story) exportedEntries(p *party) (entries [][]byte) {
	err := p.nodes[0].Handle(s.t.Context(), desk.Officer{Name: p.Name("A1"), Roles: hotline.Roles},
		&desk.Request{Export: &desk.ExportRequest{}}, func(r *desk.Reply) error {
			entries = append(entries, r.Export.Entries...)
			return nil
		})
	if err != nil {
		s.t.Fatalf("the export of %s: %v", p.Code, err)
	}
	return entries
}

// arrivals counts the statements of XA in an honest party's log, and notes the heads of their
// tenders.
func (s *story) arrivals(p *party) map[hotline.ID]int {
	count := map[hotline.ID]int{}
	for _, raw := range s.exportedEntries(p) {
		entry, content, err := hotline.DecodeEntry(raw)
		received, ok := content.(*hotline.Received)
		if err != nil || !ok || entry.Parts.Tender.Party != "XA" {
			continue
		}
		tender := entry.Parts.Tender
		leaf, leafErr := entry.Parts.Sender.Leaf(received.Statement)
		root, err := tender.Root(leaf)
		if leafErr != nil || err != nil {
			s.t.Fatal(leafErr, err)
		}
		count[tender.Statement]++
		s.given[hotline.PeerHead{Origin: tlog.Origin("XA", tender.Generation), Size: tender.Index + 1, Root: root}] =
			"a tender at " + string(p.Code)
	}
	return count
}

// strayHeads describes the heads that honest parties have got, and that the log of XA does not
// have.
func (s *story) strayHeads() (list []string) {
	for _, p := range s.honest {
		s.arrivals(p)
	}
	var tree tlog.Frontier
	roots := map[uint64]tlog.Hash{}
	for _, raw := range s.exportedEntries(s.a) {
		tree.Append(tlog.LeafHash(raw))
		roots[tree.Size] = tree.Root()
	}
	for h, how := range s.given {
		if roots[h.Size] != h.Root {
			list = append(list, fmt.Sprintf("%s, of %d entries", how, h.Size))
		}
	}
	return list
}

func (s *story) oneHistory() {
	if stray := s.strayHeads(); len(stray) > 0 {
		s.t.Errorf("the log of XA has forked: %q", stray)
	}
}

// forkIsKnown demands the proof, and not only a dispute: both honest parties are witnesses.
func (s *story) forkIsKnown() {
	if finding(s.a.nodes[0], ready.CannotSign) != nil {
		s.t.Log("XA has forked, and has stopped")
		return
	}
	s.oneHistory()
}

func (s *story) noneTwice() {
	for _, p := range s.honest {
		for id, n := range s.arrivals(p) {
			if n > 1 {
				s.t.Errorf("%s has arrived %d times at %s", id.Short(), n, p.Code)
			}
		}
	}
}

func (s *story) keptStatementsArrive() {
	for _, p := range s.honest {
		arrived := s.arrivals(p)
		for _, r := range s.released {
			if r.to == p && !r.erased && arrived[r.id] == 0 {
				s.t.Errorf("%s has not arrived at %s", r.id.Short(), p.Code)
			}
		}
	}
}

func (s *story) honestPartiesAgree() {
	for _, p := range s.honest {
		if f := finding(p.nodes[0], ready.PeerForked); f != nil {
			s.t.Errorf("%s: %v", p.Code, f)
		}
	}
	for _, f := range findingsOf(s.a.nodes[0], ready.LogDisputed) {
		if !slices.Equal(f.About, []string{"XD"}) {
			s.t.Errorf("XA: %v", f)
		}
	}
}
