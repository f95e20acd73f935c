package main

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/testnet/quick"
)

var revertSeeds = flag.Int("revert.seeds", 4, "how many stories TestRevertsLoseNothingSilently plays")

// Promise: however an only node goes back to its snapshots and is recovered, each released warning
// arrives or raises an alarm at its releaser's desk, and none arrives twice. A suspended key stays
// barred if the disk holds that, and otherwise from the moment its authority connects.
func TestRevertsLoseNothingSilently(t *testing.T) {
	quick.Omit(t, "plays desks and nodes for a long virtual time")
	for seed := range *revertSeeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			testPilot(t, func(p *pilot) {
				s := &reverts{pilot: p, random: rand.New(rand.NewPCG(uint64(seed), 1)), copies: []diskCopy{{dir: p.snapshot}}}
				for range 2 {
					s.work()
					s.revert()
					s.work()
					s.reachPeer()
					s.check()
				}
				s.sendAgain()
			})
		})
	}
}

// reverts is one story of TestRevertsLoseNothingSilently, with its own notes of the truth.
type reverts struct {
	*pilot
	random *rand.Rand

	peerRuns    bool
	copies      []diskCopy // of the present generation
	released    []string
	suspended   bool // an authority has suspended XA-L2
	isOnTheDisk bool // the node's present data holds that suspension
}

type diskCopy struct {
	dir       string
	suspended bool
}

func (s *reverts) work() {
	acts := []func(){s.release, s.release, s.suspend, s.takeSnapshot, s.togglePeer}
	for range 1 + s.random.IntN(4) {
		acts[s.random.IntN(len(acts))]()
	}
}

func (s *reverts) release() {
	id := s.draftWarning("--ticket", fmt.Sprint("RT-", len(s.released)))
	s.run("XA-R1", "release", id, "--yes")
	s.released = append(s.released, id)
}

func (s *reverts) suspend() {
	s.run("XA-A1", "officer", "suspend", "XA-L2", "--yes")
	s.suspended, s.isOnTheDisk = true, true
}

func (s *reverts) takeSnapshot() {
	c := diskCopy{filepath.Join(s.TempDir(), "snapshot"), s.isOnTheDisk}
	s.StopNode(s.T, s.node("XA"))
	replaceFolder(s.T, c.dir, configOf(s.T, s.node("XA")).Data)
	s.copies = append(s.copies, c)
	s.start("XA")
}

func (s *reverts) togglePeer() {
	if s.peerRuns {
		s.StopNode(s.T, s.node("XB"))
		s.peerRuns = false
		return
	}
	s.reachPeer()
}

func (s *reverts) revert() {
	c := s.copies[s.random.IntN(len(s.copies))]
	s.snapshot, s.isOnTheDisk = c.dir, c.suspended
	s.stepBack()
	s.recoverIfNeeded()
}

func (s *reverts) reachPeer() {
	if !s.peerRuns {
		s.start("XB")
		s.peerRuns = true
	}
	s.recoverIfNeeded()
}

func (s *reverts) finds(code ready.Code) bool {
	out, _ := s.try("XA-T1", "ready", "--json") // the findings are the result
	var report struct{ Findings []struct{ Code ready.Code } }
	s.decode(out, &report)
	return slices.Contains(report.Findings, struct{ Code ready.Code }{code})
}

// recoverIfNeeded does what a technician is paged for.
func (s *reverts) recoverIfNeeded() {
	if !s.finds(ready.CannotSign) {
		return
	}
	s.Log("XA cannot sign, and recovers")
	s.Recover(s.T, s.Party("XA"))
	s.start("XA")
	s.copies = nil
	s.takeSnapshot()
}

// arrivals counts the warnings that XB has accepted, by their id. It logs a repetition too, but as
// rejected, and wakes nobody for it.
func (s *reverts) arrivals() map[string]int {
	liaison := s.open("XB-L1")
	defer liaison.Close()
	count := map[string]int{}
	err := liaison.Connection().ForEachStatement(s.Context(), func(it *desk.InboxItem) (bool, error) {
		if it.Kind == hotline.KindAlert && it.Code == "" {
			count[it.ID.String()]++
		}
		return true, nil
	})
	if err != nil {
		s.Fatal(err)
	}
	return count
}

func (s *reverts) lost() (ids []string) {
	var status struct{ Lost []struct{ ID string } }
	s.decode(s.run("XA-R1", "status", "--json"), &status)
	for _, l := range status.Lost {
		ids = append(ids, l.ID)
	}
	return ids
}

func (s *reverts) check() {
	if s.suspended && !s.isOnTheDisk {
		s.Log("only the authority's desk knows of the suspension")
		s.run("XA-A1", "status")
		s.isOnTheDisk = true
	}
	if _, err := s.try("XA-L2", "inbox"); (err != nil) != s.suspended {
		s.Errorf("XA-L2 is suspended: %t, and its desk gets: %v", s.suspended, err)
	}

	arrived, lost := s.arrivals(), s.lost()
	s.Logf("%d released, %d arrived, %d called lost", len(s.released), len(arrived), len(lost))
	for _, id := range s.released {
		if arrived[id] > 1 || arrived[id] == 0 && !slices.Contains(lost, id) {
			s.Errorf("%.12s has arrived %d times, and the desk calls these lost: %.12q", id, arrived[id], lost)
		}
	}
}

// sendAgain has the officers answer every alarm. Each warning must then have arrived exactly once.
func (s *reverts) sendAgain() {
	for _, id := range s.lost() {
		s.run("XA-R1", "retry", id, "--yes")
		s.run("XA-R1", "release", id, "--yes")
	}
	arrived := s.arrivals()
	for _, id := range s.released {
		if arrived[id] != 1 {
			s.Errorf("in the end, %.12s has arrived %d times", id, arrived[id])
		}
	}
	if s.finds(ready.LogDisputed) {
		s.Error("the repetition counts as a fork")
	}
	if len(arrived) != len(s.released) {
		s.Errorf("%d warnings have arrived, and %d were released", len(arrived), len(s.released))
	}
}
