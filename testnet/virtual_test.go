package testnet_test

import (
	"context"
	"flag"
	"os"
	"runtime/debug"
	"testing"
	"testing/synctest"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/testnet"
	"example.org/hotline/testnet/long"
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
	checkObligations(t, virtualTerms(), func(w *world, begin hotline.Time) {
		w.end = begin + hotline.Time(days)*day
		w.planBusyDays(begin, w.end)
		w.run(w.end)
	})
}

// checkObligations starts five parties, lets play move their time forward, and checks the logs.
func checkObligations(t *testing.T, terms hotline.Terms, play func(w *world, begin hotline.Time)) {
	dir := fastDir(t)
	var w *world
	var logs testnet.Logs
	var dirs []string
	shown := open{}
	synctest.Test(t, func(t *testing.T) {
		w = makeWorldOf(t, dir, *virtualSeed, terms, false, 3, 1, 1, 1, 1)
		defer func() {
			if t.Failed() {
				t.Logf("seed %d; the last of what happened:\n%s", *virtualSeed, w.history.last())
			}
		}()
		defer w.close()
		logs, dirs = w.live(play, shown)
	})
	w.judge(t, logs, dirs, shown)
}

// omit is quick.Omit. This package cannot import quick, because it measures the memory of nodes.
func omit(t *testing.T) {
	t.Helper()
	if flag.Lookup("test.run").Value.String() == "" {
		long.Test(t, "runs daemons for hours or days of virtual time")
	}
}

// fastDir returns a directory in memory if the machine has one. These tests cut no power, and every
// entry is synced. They are slow all the same, so an ordinary run omits each test that calls this.
func fastDir(t *testing.T) string {
	omit(t)
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(400) // as quick does; nodes in processes of their own keep the default
	}
	if info, err := os.Stat("/dev/shm"); err != nil || !info.IsDir() {
		return t.TempDir()
	}
	dir, err := os.MkdirTemp("/dev/shm", "hotline-virtual-")
	if err != nil {
		return t.TempDir()
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	return dir
}

// live starts the nodes, calls play, and then waits until all statements have arrived.
func (w *world) live(play func(w *world, begin hotline.Time), shown open) (testnet.Logs, []string) {
	for _, p := range w.parties {
		p.down() // counts as an outage until the first leader acts
		for _, s := range p.seats {
			p.start(s)
		}
	}
	time.Sleep(wary)
	awake := time.Now()
	play(w, w.now())
	w.awake = time.Since(awake)
	w.awaitActs()
	time.Sleep(wary)
	for _, p := range w.parties {
		shown[p.Code] = p.overdue()
	}
	return w.export()
}

// planBusyDays plans the officers' work and the faults of a period. The faults end three hours
// before the period does.
func (w *world) planBusyDays(from, until hotline.Time) {
	for _, p := range w.parties {
		p.duties(from, until)
	}
	w.trouble(from, until-day/8)
}

// awaitActs waits until no act is running. Only run starts further ones.
func (w *world) awaitActs() {
	for w.busy.Load() > 0 {
		time.Sleep(time.Second)
	}
}

// overdue returns the duties that the group shows as open and overdue.
func (p *party) overdue() map[verdict]bool {
	r, err := p.ask(&desk.Request{Status: &desk.StatusRequest{}})
	p.w.must(err)
	if r.Status.MoreDuties > 0 {
		p.w.t.Fatalf("%s has more duties open than its status shows", p.Code)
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
func (w *world) judge(t *testing.T, logs testnet.Logs, dirs []string, shown open) {
	found, err := audit.Replay(context.Background(), dirs, audit.Options{Convention: w.parties[0].Convention.ID, TempDir: w.dir})
	if err != nil {
		t.Fatal(err)
	}
	defer found.Close()
	e := &evidence{logs, map[hotline.Party][]outage{}, w.history.heard, found.Observations, shown}
	for _, p := range w.parties {
		e.outages[p.Code] = p.outages
	}
	for what, check := range checks {
		if err := check(e); err != nil {
			t.Errorf("%s: %v", what, err)
		}
	}
	w.tell(t, logs, len(found.Observations))
	if t.Failed() {
		t.Logf("seed %d; the last of what happened:\n%s", *virtualSeed, w.history.last())
		return
	}
	planted(t, e)
}

// tell logs the number of events of each kind: a run without late duties and faults would prove
// nothing.
func (w *world) tell(t *testing.T, logs testnet.Logs, observed int) {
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
		count["outages"] += len(p.outages)
	}
	for _, x := range w.history.heard {
		if x.page {
			count["pages"]++
		}
	}
	t.Logf("%v, %d lapses observed, %v of quiet skipped, %v not", count, observed, w.skipped.Round(time.Second), w.awake.Round(time.Second))
	for _, what := range []string{"clocks", "overdue", "outages", "pages"} {
		if count[what] == 0 {
			t.Errorf("there were no %s: the run proves nothing", what)
		}
	}
}
