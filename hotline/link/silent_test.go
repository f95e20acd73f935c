package link

import (
	"testing"

	"example.org/hotline/hotline"
)

// Promise: while a node is silent, the request is hedged to each of the others once, with growing
// delays, and the first answer wins. An unreachable party gets at most one question per node in
// each Terms.NextPath.
func TestSilentNodeIsNotWaitedFor(t *testing.T) {
	terms := crisis(t)
	for p := hotline.Flash; p <= hotline.Routine; p++ {
		wait, first := hotline.Time(terms.NextPath.At(p)), durationToMillis(SilentFirst)
		o := NewOutbox(terms, 3)
		mustAdd(t, o, item(1, p))
		begin := hotline.Time(1_000_000)
		for try, after := range []hotline.Time{0, first, 3 * first, wait, wait + first, wait + 3*first, 2 * wait} {
			now := begin + after
			if try > 0 {
				if got := o.Next(now - 1); len(got) != 0 {
					t.Fatalf("%s try %d: a millisecond before its time", p, try+1)
				}
			}
			got := o.Next(now)
			if len(got) != 1 || got[0].Path != try%3 || got[0].Try != uint64(try+1) || o.InFlight() != 1 {
				t.Fatalf("%s try %d, %d ms after the first: %+v", p, try+1, after, got)
			}
		}
		o.Answered(Attempt{Item: item(1, p), Path: 1, Try: 2}, Receipted, begin+2*wait+1)
		if o.InFlight() != 0 {
			t.Fatalf("%s: still asked for after a receipt", p)
		}
	}
}

// Promise: an unreachable party causes no retry storm. In each Terms.NextPath a FLASH is tried at
// most once per path, and only once if there is no connection.
func TestAbsentPartyCausesNoStorm(t *testing.T) {
	const paths = 3
	terms := crisis(t)
	wait := hotline.Time(terms.NextPath.At(hotline.Flash))
	o := NewOutbox(terms, paths)
	mustAdd(t, o, item(1, hotline.Flash))
	begin := hotline.Time(1)
	lost := begin + durationToMillis(hotline.LinkIdle)
	var silent, down, late int
	now := begin
	for end := begin + 60*wait; now < end; {
		for _, a := range o.Next(now) {
			switch {
			case now < lost:
				silent++
			case now < lost+6*wait:
				down++
				o.Answered(a, Failed, now)
			default:
				late++
				o.Answered(a, Failed, now)
			}
		}
		at, _ := o.Wake(now)
		if now < lost && at >= lost {
			for p := range paths {
				o.PathFailed(p, lost)
			}
			at = lost
		}
		now = max(at, now+1)
	}
	if most := paths * int(1+(lost-begin)/wait); silent > most {
		t.Errorf("%d tries while the party was silent, at most %d", silent, most)
	}
	if down > 12 || late > 80 {
		t.Errorf("%d tries in the first minute without a connection, %d in the nine after", down, late)
	}
}

// Promise: a peer that answers slowly is not asked more often, so an overloaded peer gets no more
// work.
func TestSlowPeerIsNotAskedTwice(t *testing.T) {
	o := NewOutbox(crisis(t), 3)
	now, tries := hotline.Time(1), 0
	slow := 3 * durationToMillis(SilentFirst)
	const items = 50
	for i := range uint64(items) {
		mustAdd(t, o, item(i+1, hotline.Immediate))
		first := o.Next(now)[0]
		for end := now + slow; now < end; now++ {
			tries += len(o.Next(now))
		}
		o.Answered(first, Receipted, now)
		o.Settle(first.ID)
	}
	if tries > items/5 {
		t.Errorf("%d tries beside the first for %d items", tries, items)
	}
}
