package replica

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"
)

// playWithFarMember runs a group of three in virtual time, with the timing that a node ships with.
// The third member is the given round trip away from the others.
func playWithFarMember(t *testing.T, seed uint64, roundTrip time.Duration, play func(*testing.T, *simulation)) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		s := &simulation{seed: seed, dir: dir, trace: io.Discard, logger: slog.New(slog.DiscardHandler),
			abort: func(reason string) { panic(reason) }, counts: map[string]int{}, began: time.Now(),
			links: map[[2]string]*simLink{}, trailing: 128, latency: time.Millisecond,
			timing: Timing{Heartbeat: 400 * time.Millisecond, Election: 400 * time.Millisecond}}
		s.dice, s.history = s.newDice("run"), newHistory(s.fail)
		founders := []Server{{"N1", "N1", true}, {"N2", "N2", true}, {"N3", "N3", true}}
		for range founders {
			s.addNode(founders)
		}
		s.forEachLink(func(from, to *simNode, l *simLink) {
			if from.id == "N3" || to.id == "N3" {
				l.length = roundTrip / 2
			}
		})
		for _, n := range s.activeNodes() {
			s.startNode(n)
		}
		defer func() {
			for _, n := range s.activeNodes() {
				n.retire()
			}
			s.running.Wait()
			time.Sleep(time.Minute) // for the timers of the network
		}()
		s.awaitRecovery(nil)
		time.Sleep(3 * measurePause)
		play(t, s)
	})
}

func (s *simulation) member(id string) *Member { return s.node(id).process().member.Load() }

// lead makes a member the leader.
func (s *simulation) lead(id string) {
	s.await("no hand-over to "+id, func(ctx context.Context) bool {
		if p := s.leader(s.dice); p != nil && p.node.id != id {
			_ = p.member.Load().TransferLeadershipTo(ctx, []string{id})
		}
		return s.member(id).Barrier(ctx) == nil
	})
	time.Sleep(measurePause)
}

// Promise: a group with a far member keeps its leader, also when the quorum needs that member.
func TestFarGroupKeepsItsLeader(t *testing.T) {
	t.Parallel()
	for seed, ms := range []time.Duration{0, 110, 160, 250, 300, 400} {
		for _, leader := range []string{"N1", "N2", "N3"} {
			t.Run(fmt.Sprintf("%d ms, %s leads", ms, leader), func(t *testing.T) {
				playWithFarMember(t, uint64(seed), ms*time.Millisecond, func(t *testing.T, s *simulation) {
					s.lead(leader)
					before := len(s.member("N2").NewLeaders())
					s.node("N1").retire()
					time.Sleep(30 * time.Second)

					want := 0
					if leader == "N1" {
						want = 1
					}
					if got := len(s.member("N2").NewLeaders()) - before; got != want {
						t.Errorf("%d new leaders after the death of N1, want %d", got, want)
					}
					if p := s.leader(s.dice); p == nil || !s.propose(t.Context(), p) {
						t.Error("the group commits nothing")
					}
				})
			})
		}
	}
}

// Promise: a leader that is cut off gives up, a near one within its lease. It confirms no read.
func TestCutOffLeaderGivesUp(t *testing.T) {
	t.Parallel()
	const far, lease = 300 * time.Millisecond, 320 * time.Millisecond
	for roundTrip, limit := range map[time.Duration]time.Duration{0: lease, far: lease + (creditTrips+1)*far} {
		playWithFarMember(t, 1, roundTrip, func(t *testing.T, s *simulation) {
			s.lead("N3")
			s.forEachLink(func(from, to *simNode, l *simLink) {
				if from.id == "N3" || to.id == "N3" {
					l.holdFor(time.Minute)
				}
			})
			ctx, cancel := context.WithTimeout(t.Context(), limit)
			defer cancel()
			if s.member("N3").CatchUp(ctx) == nil {
				t.Errorf("%v away: a leader without a quorum confirmed a read", roundTrip)
			}
			if <-ctx.Done(); s.member("N3").IsLeader() {
				t.Errorf("%v away: it still leads after %v", roundTrip, limit)
			}
		})
	}
}

// Promise: a member names those that are too far away, and no others, while all still run.
func TestTooFarIsKnownBeforehand(t *testing.T) {
	t.Parallel()
	for roundTrip, want := range map[time.Duration]int{300 * time.Millisecond: 0, 600 * time.Millisecond: 1} {
		playWithFarMember(t, 1, roundTrip, func(t *testing.T, s *simulation) {
			if far := s.member("N1").TooFar(); len(far) != want || want > 0 && far["N3"] < roundTrip {
				t.Errorf("N3 is %v away, and N1 finds %v too far", roundTrip, far)
			}
		})
	}
}
