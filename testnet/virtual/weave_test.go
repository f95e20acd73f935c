package virtual_test

import (
	"context"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/invariants"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/quick"
	"example.org/hotline/testnet/world"
)

const (
	provableRounds = 3
	provableMedian = 15 * time.Second
	// longWork is how long an officer works on a notification, during which nothing else is logged.
	longWork = 12 * time.Minute
)

// Promise: with open links, signatures of other parties alone prove the time of a logged
// notification to within 15 s in the median (SPEC §7.10, §7.13). This holds after long work without
// other entries, and even from the sender's log alone.
func TestNotificationsHaveANarrowProvableInterval(t *testing.T) {
	t.Parallel()
	parties := 3
	if long.Asked() {
		parties = 5
	}
	quick.Omit(t, "runs daemons for hours or days of virtual time")
	dir := t.TempDir()
	var w *network
	var logs invariants.Logs
	var dirs []string
	synctest.Test(t, func(t *testing.T) {
		terms := hotlinetest.Terms("crisis")
		terms.LineTest, terms.WatchTest = 0, 0
		w = newNetwork(t, dir, 1, terms, 0, true, slices.Repeat([]int{1}, parties)...)
		defer w.Close()
		for _, p := range w.parties {
			p.Start(p.Seats[0])
		}
		time.Sleep(world.Wary)
		for round := range provableRounds {
			p, to := w.parties[round], w.parties[(round+2)%parties]
			p.notifies(to.Code)
		}
		logs, dirs = w.Export()
	})
	together := w.widths(t, logs, dirs)
	alone := []time.Duration{}
	for _, d := range dirs {
		alone = append(alone, w.widths(t, logs, []string{d})...)
	}
	for name, list := range map[string][]time.Duration{"all logs": together, "the sender's log alone": alone} {
		slices.Sort(list)
		t.Logf("by %s: %v", name, list)
		if len(list) != provableRounds {
			t.Fatalf("by %s %d of %d notifications have a provable interval", name, len(list), provableRounds)
		}
		if median := list[len(list)/2]; median > provableMedian {
			t.Errorf("by %s the median provable interval is %v", name, median)
		}
	}
}

// notifies lets the officers of a party detect an event and warn another party after long work,
// twice.
func (p *party) notifies(to hotline.Party) {
	random := rand.New(rand.NewPCG(uint64(p.Subnet), 1))
	work := func() { time.Sleep(longWork + time.Duration(random.Int64N(int64(30*time.Second)))) }
	notify := []hotline.Party{to}
	p.hand(func() *hotline.Statement { return p.Detection(p.World.Now()) }, func(d *hotline.Statement) {
		work()
		p.hand(func() *hotline.Statement { return p.Assessment(p.World.Now(), d, notify) }, func(a *hotline.Statement) {
			work()
			p.hand(func() *hotline.Statement { return p.Alert(p.World.Now(), a, notify) }, nothing)
		})
	})
	time.Sleep(world.Wary)
}

// widths audits the exports in dirs, and returns the widths of the provable intervals of their
// alerts.
func (w *network) widths(t *testing.T, logs invariants.Logs, dirs []string) (list []time.Duration) {
	t.Helper()
	r, err := audit.Replay(context.Background(), dirs, audit.Options{Convention: w.parties[0].Convention.ID, TempDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	for _, o := range r.Observations {
		if o.Class == audit.Protocol {
			t.Errorf("%s: %s", o.Code, o.Text)
		}
	}
	for _, log := range r.Logs {
		for i, e := range logs[log.Party] {
			sent, ok := e.Content.(*hotline.Sent)
			if !ok {
				continue
			}
			st, err := hotline.Parse(sent.Statement)
			if err != nil {
				t.Fatal(err)
			}
			if st.Header.Kind != hotline.KindAlert {
				continue
			}
			provable, err := r.Interval(log.Party, log.Generation, uint64(i))
			if err != nil {
				t.Fatal(err)
			}
			width, ok := provable.Width()
			t.Logf("alert of %s: anchor of %d bytes; %+v", log.Party, len(sent.Anchor), provable)
			if ok {
				list = append(list, width)
			}
		}
	}
	return list
}
