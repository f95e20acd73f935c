package node_test

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/quick"
)

// Promise: the first rung pages again after each tenth of the deadline until someone acknowledges
// (SPEC §6.5). Status warns before the ladder's rotas run out.
func TestPageRepeatsUntilAcknowledged(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		a, b := w.parties["XA"], w.parties["XB"]
		var ahead atomic.Int64 // offset of XB's clock
		w.startAll(a)
		b.nodes = append(b.nodes, w.startAt(b.cfgs[0], func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }))
		w.ready()

		b.submit(t, 0, b.By(b.Header(hotline.KindLadder, now()), b.Watches(1, now()), "A1"))
		wantAlarm(t, b, "the ladder's rotas end at ")

		seen := b.watch(t, 0)
		flash := hotlinetest.Precedence(hotline.Flash)
		first, second := a.Text(now(), "XB", "first", flash), a.Text(now(), "XB", "second", flash)
		page := func(id hotline.ID, text string) func(desk.Event) bool {
			return func(e desk.Event) bool {
				if e.Type == desk.EventPage && e.ID == first.ID && e.Text != "" && id == second.ID {
					t.Error("what was acknowledged pages again")
				}
				return e.Type == desk.EventPage && e.ID == id && e.Text == text
			}
		}
		a.submit(t, 0, first)
		wait(t, seen, page(first.ID, ""))
		a.submit(t, 0, second)
		wait(t, seen, page(second.ID, ""))

		// Time passes here, and does not jump: the node may not have begun to repeat pages yet.
		if e := wait(t, seen, page(first.ID, "repeat 1")); e.Office != "desk" || strings.Join(e.Targets, " ") != "XB-L1" ||
			e.Duty != hotline.DutyAcknowledge {
			t.Errorf("the repeated page: %+v", e)
		}
		b.submit(t, 0, b.Acknowledgement(now(), first))
		wait(t, seen, func(e desk.Event) bool { return e.Type == desk.EventStop && e.ID == first.ID })
		wait(t, seen, page(second.ID, "repeat 2"))
		wait(t, seen, page(second.ID, "")) // the next rung; a repeat of the first would precede it

		ahead.Add(int64(3 * time.Hour))
		wantAlarm(t, b, "the ladder's rotas ended at ")
	})
}

func wantAlarm(t *testing.T, p *party, want string) {
	t.Helper()
	re, err := p.ask(t, 0, &desk.Request{Status: &desk.StatusRequest{}})
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(strings.Join(re.Status.Alarms, "\n"), want) {
		t.Errorf("alarms %q, want %q", re.Status.Alarms, want)
	}
}

// Promise: a node that restarts pages nobody about a duty that was open in its last snapshot, and
// has been done since. What is still open pages again once the group has a leader.
func TestOldSnapshotPagesNobody(t *testing.T) {
	quick.Omit(t, "a long story of several nodes")
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		w.ready()
		a, b := w.parties["XA"], w.parties["XB"]
		seen := b.watch(t, 0)
		flash := hotlinetest.Precedence(hotline.Flash)
		done, open := a.Text(now(), "XB", "done", flash), a.Text(now(), "XB", "open", flash)
		for _, st := range []*hotline.Statement{done, open} {
			a.submit(t, 0, st)
			wait(t, seen, func(e desk.Event) bool { return e.Type == desk.EventPage && e.ID == st.ID })
		}
		if err := b.nodes[0].SnapshotNow(t.Context()); err != nil {
			t.Fatal(err)
		}
		b.submit(t, 0, b.Acknowledgement(now(), done))
		wait(t, seen, func(e desk.Event) bool { return e.Type == desk.EventStop && e.ID == done.ID })
		for i := range b.nodes {
			a.stop(t, i)
			b.stop(t, i)
		}
		time.Sleep(time.Hour)

		b.nodes[0] = w.start(b.cfgs[0])
		seen = b.watch(t, 0)
		time.Sleep(3 * time.Minute) // alone, the node cannot replay its log
		b.nodes[1] = w.start(b.cfgs[1])
		wait(t, seen, func(e desk.Event) bool {
			if e.Type == desk.EventPage && e.ID == done.ID {
				t.Errorf("what was acknowledged pages again: %+v", e)
			}
			return e.Type == desk.EventPage && e.ID == open.ID && e.Text == string(desk.CauseDuty)
		})
	})
}
