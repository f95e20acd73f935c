package virtual_test

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/invariants"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/quick"
	"example.org/hotline/testnet/world"
)

const (
	quietParties = 9 // one more than the witnesses of a log and its owner
	quietHours   = 4
	hour         = day / 24
	// In every period of quietPace, the nodes run for quietAwake and their clocks skip the rest.
	// They catch up on the skipped time while they run.
	quietPace  = hotline.Time(10 * 60_000)
	quietAwake = 20 * time.Second
)

// Promise: an idle network becomes quiet. Idle parties that witness each other log at most one
// witnessed entry an hour each, with the clock entry for its time, no more entries than hours, and
// soon none at all. A witnessed entry causes no new checkpoint, since other witnesses would record
// it.
//
// Idle means that no deadline is open and that the terms have no tests of lines and watches, which
// would make entries for each pair and hour. Links, hellos, checkpoints and the cosignatures of 7
// witnesses for each log continue.
func TestIdleNetworkFallsSilent(t *testing.T) {
	t.Parallel()
	quick.Omit(t, "runs daemons for hours or days of virtual time")
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		terms := hotlinetest.Terms("crisis")
		terms.LineTest, terms.WatchTest = 0, 0
		parties := quietParties
		if !long.Asked() {
			parties = 5
		}
		w := newNetwork(t, dir, 1, terms, 0, true, slices.Repeat([]int{1}, parties)...)
		defer w.Close()
		for _, p := range w.parties {
			p.Start(p.Seats[0])
		}
		time.Sleep(world.Wary)
		begin := w.Now()
		w.End = begin + quietHours*hour
		for at := begin; at < w.End; at += quietPace {
			w.At(at, func() { time.Sleep(quietAwake) })
		}
		w.Run(w.End)
		logs, _ := w.Export()
		for _, p := range w.parties {
			p.fellSilent(logs[p.Code], begin)
		}
	})
}

// fellSilent fails the test unless the log of an idle party keeps the promise.
func (p *party) fellSilent(log []invariants.Logged, begin hotline.Time) {
	var hours [quietHours]map[string]int
	for i := range hours {
		hours[i] = map[string]int{}
	}
	heads := map[hotline.Party]bool{}
	for i, e := range log {
		if w, ok := e.Content.(*hotline.Witnessed); ok {
			for _, h := range w.Heads {
				heads[h.Party] = true
			}
		}
		if e.Entry.Time < begin {
			continue
		}
		h := hours[(e.Entry.Time-begin)/hour]
		switch e.Content.(type) {
		case *hotline.Witnessed:
			h["witnessed"]++
		case *hotline.Clock:
			h["clock"]++
		default:
			p.World.T.Errorf("entry %d of %s, of an idle network, is a %T", i, p.Code, e.Content)
		}
	}
	p.World.T.Logf("%s: %d entries, witnessed %d logs, by hour %v", p.Code, len(log), len(heads), hours)
	entries := 0
	for i, h := range hours {
		entries += h["witnessed"] + h["clock"]
		if h["witnessed"] > 1 || h["clock"] > h["witnessed"] || i > 1 && len(h) > 0 {
			p.World.T.Errorf("hour %d of %s: %v", i+1, p.Code, h)
		}
	}
	if entries > quietHours {
		p.World.T.Errorf("%s has made %d entries in %d hours of an idle network", p.Code, entries, quietHours)
	}
	if len(heads) == 0 {
		p.World.T.Errorf("%s has witnessed nobody: the run proves nothing", p.Code)
	}
}
