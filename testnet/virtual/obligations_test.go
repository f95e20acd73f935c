package virtual_test

import (
	"context"
	"flag"
	"testing"
	"testing/synctest"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/invariants"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/quick"
	"example.org/hotline/testnet/world"
)

var (
	virtualDays = flag.Int("virtual.days", 0, "days of virtual time of the test of obligations; 0: 2, and 6 among the long tests")
	virtualSeed = flag.Uint64("virtual.seed", 1, "seed of its plan")
)

// Promise: in a network of five parties with late and sleeping officers, cut lines, and lost
// leaders and quorums, every timer of every duty fires exactly once: never early, and at most 2 s
// late or 1 s after a new leader takes over. No officer is paged about a finished duty. The
// auditor, the party and its peer reach the same verdicts.
func TestObligationsOverDays(t *testing.T) {
	t.Parallel()
	days := *virtualDays
	if days == 0 {
		if days = 2; long.Asked() {
			days = 6 // one more than the longest delay of an officer
		}
	}
	checkObligations(t, virtualTerms(), func(w *network, begin hotline.Time) {
		w.End = begin + hotline.Time(days)*day
		w.planBusyDays(begin, w.End)
		w.Run(w.End)
	})
}

// checkObligations starts five parties, lets play move their time forward, and checks the logs.
func checkObligations(t *testing.T, terms hotline.Terms, play func(w *network, begin hotline.Time)) {
	quick.Omit(t, "runs daemons for hours or days of virtual time")
	dir := t.TempDir()
	var w *network
	var logs invariants.Logs
	var dirs []string
	shown := open{}
	synctest.Test(t, func(t *testing.T) {
		w = newNetwork(t, dir, *virtualSeed, terms, 0, false, 3, 1, 1, 1, 1)
		defer func() {
			if t.Failed() {
				t.Logf("seed %d; the last of what happened:\n%s", *virtualSeed, w.History.Last())
			}
		}()
		defer w.Close()
		logs, dirs = w.live(play, shown)
	})
	w.judge(t, logs, dirs, shown)
}

// live starts the nodes, calls play, and then waits until all statements have arrived.
func (w *network) live(play func(w *network, begin hotline.Time), shown open) (invariants.Logs, []string) {
	for _, p := range w.parties {
		p.Down() // counts as an outage until the first leader acts
		for _, s := range p.Seats {
			p.Start(s)
		}
	}
	time.Sleep(world.Wary)
	awake := time.Now()
	play(w, w.Now())
	w.Awake = time.Since(awake)
	w.AwaitActs()
	time.Sleep(world.Wary)
	for _, p := range w.parties {
		shown[p.Code] = p.overdue()
	}
	return w.Export()
}

// planBusyDays plans the officers' work and the faults of a period. The faults end three hours
// before the period does.
func (w *network) planBusyDays(from, until hotline.Time) {
	for _, p := range w.parties {
		p.duties(from, until)
	}
	w.Trouble(from, until-day/8)
}

// overdue returns the duties that the group shows as open and overdue.
func (p *party) overdue() map[verdict]bool {
	r, err := p.Ask(&desk.Request{Status: &desk.StatusRequest{}})
	p.World.Must(err)
	if r.Status.MoreDuties > 0 {
		p.World.T.Fatalf("%s has more duties open than its status shows", p.Code)
	}
	list := map[verdict]bool{}
	for _, d := range r.Status.Duties {
		if d.Overdue && d.Class.Owned() && !d.Subject.IsZero() {
			list[verdict{d.Class, d.Subject, d.Peer, d.Deadline}] = true
		}
	}
	return list
}

// judge runs the checks on the evidence of a run, and then tests the checks with planted faults.
func (w *network) judge(t *testing.T, logs invariants.Logs, dirs []string, shown open) {
	found, err := audit.Replay(context.Background(), dirs, audit.Options{Convention: w.parties[0].Convention.ID, TempDir: w.Dir})
	if err != nil {
		t.Fatal(err)
	}
	defer found.Close()
	e := &evidence{logs, map[hotline.Party][]world.Outage{}, w.History.Heard, found.Observations, shown}
	for _, p := range w.parties {
		e.outages[p.Code] = p.Outages
	}
	for what, check := range checks {
		if err := check(e); err != nil {
			t.Errorf("%s: %v", what, err)
		}
	}
	w.tell(t, logs, len(found.Observations))
	if t.Failed() {
		t.Logf("seed %d; the last of what happened:\n%s", *virtualSeed, w.History.Last())
		return
	}
	planted(t, e)
}

// tell logs the number of events of each kind: a run without late duties and faults would prove
// nothing.
func (w *network) tell(t *testing.T, logs invariants.Logs, observed int) {
	count := map[string]int{}
	for _, log := range logs {
		for _, e := range log {
			switch c := e.Content.(type) {
			case *hotline.Due:
				count["clocks"]++
				if c.Overdue {
					count["overdue"]++
				}
			case *hotline.Sent:
				count["statements"]++
			case *hotline.Received:
				if c.Code != "" {
					count["rejected: "+string(c.Code)]++
				}
			}
			count["entries"]++
		}
	}
	for _, p := range w.parties {
		count["outages"] += len(p.Outages)
	}
	for _, x := range w.History.Heard {
		if x.Page {
			count["pages"]++
		}
	}
	t.Logf("%v, %d lapses observed, %v of quiet skipped, %v not", count, observed, w.Skipped.Round(time.Second), w.Awake.Round(time.Second))
	for _, what := range []string{"clocks", "overdue", "outages", "pages"} {
		if count[what] == 0 {
			t.Errorf("there were no %s: the run proves nothing", what)
		}
	}
}

// virtualTerms returns the crisis terms with a final report due within days, so that a month has
// many of them, and with few tests of lines and watches.
func virtualTerms() hotline.Terms {
	t := hotlinetest.Terms("crisis")
	t.LineTest, t.WatchTest = (12 * time.Hour).Milliseconds(), (24 * time.Hour).Milliseconds()
	t.Final = (5 * 24 * time.Hour).Milliseconds()
	return t
}
