package pager

import (
	"cmp"
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/internal/attention"
)

const (
	second hotline.Time = 1000
	dueAt               = 1000 * second
)

// secondRepeat returns the need of a rung that is not urgent, and pages L1 for the third time.
func secondRepeat() *need {
	return &need{id: "rung", own: "rung", names: []string{"rung", "audience"}, repeat: 2, due: dueAt,
		describe: func() *openPage {
			return &openPage{Paging: ledger.Paging{Page: ledger.Effect{Targets: []string{"L1"}}}}
		}}
}

// Promise: a follower sends a page unless another node's outcome suffices, and only in its turn.
func TestWhenAFollowerSends(t *testing.T) {
	said := func(name string, repeat uint64, began hotline.Time, o outcome) reports {
		return reports{name: {{Name: name, Repeat: repeat, began: dueAt + began*second, Age: -began * second,
			Officers: map[string]outcome{"L1": o}}}}
	}
	current := func(o outcome) reports { return said("rung", 2, 0, o) }
	reaching := func(r reach) func(*survey, *need) {
		return func(s *survey, _ *need) { s.reach = func(string) reach { return r } }
	}
	call := func(from, every hotline.Time) func(*survey, *need) {
		return func(_ *survey, n *need) {
			n.call = &attention.Call{Item: attention.Item{Pages: attention.Pages{From: dueAt + from*second, Every: every * second}}}
		}
	}
	const waits, met = -1, -2
	for name, c := range map[string]struct {
		leader, others reports
		change         func(*survey, *need)
		want           hotline.Time // seconds until it sends
	}{
		"reached":                      {leader: current(reached), want: met},
		"under way":                    {leader: current(underWay), want: waits},
		"failed":                       {leader: current(failed)},
		"failed, second in turn":       {leader: current(failed), change: func(s *survey, _ *need) { s.ahead = 1 }, want: 3},
		"failed, no address here":      {leader: current(failed), change: reaching(unreachable), want: waits},
		"failed, only a chat here":     {leader: current(failed), change: reaching(informed)},
		"a spare took it":              {leader: current(spared), change: reaching(woken)},
		"a chat took it, as here":      {leader: current(spared), change: reaching(informed), want: met},
		"shared recipients":            {leader: current(shared)},
		"shared recipients, as here":   {leader: current(shared), change: reaching(woken), want: met},
		"only the last repetition":     {leader: said("rung", 1, -60, reached), want: 12},
		"waits for a slot":             {leader: reports{"rung": {{Name: "rung", Running: true}}}, want: waits},
		"waits to be merged":           {leader: said("audience", 0, -30, reached), want: waits},
		"silent":                       {want: 12},
		"silent, but logged":           {change: func(_ *survey, n *need) { n.logged = true }, want: waits},
		"silent, our clock is odd":     {change: func(s *survey, _ *need) { s.oddClock = true }, want: waits},
		"failed, our clock is ahead":   {leader: said("rung", 0, 0, failed), change: func(s *survey, _ *need) { s.oddClock = true }},
		"silent older leader":          {change: func(s *survey, _ *need) { s.reportsAll = false }, want: waits},
		"silent older leader, urgent":  {change: func(s *survey, n *need) { s.reportsAll, n.urgent = false, true }, want: 12},
		"a follower has sent it":       {leader: current(failed), others: said("for rung", 0, 1, reached), want: met},
		"a follower is sending it":     {leader: current(failed), others: said("for rung", 0, 1, underWay), want: waits},
		"a follower has failed":        {leader: current(failed), others: said("for rung", 0, 1, failed)},
		"a follower has sent the last": {leader: current(failed), others: said("for rung", 0, -20, reached)},
		"a follower is out of step": {leader: current(failed), others: said("for audience", 0, -20, reached),
			change: func(_ *survey, n *need) { n.pace = 60 * second }, want: met},
		"a call out of step":       {leader: said("rung", 0, -300, reached), change: call(-900, 600), want: waits},
		"a call is not repeated":   {leader: said("rung", 9, -601, reached), change: call(-900, 600), want: 12},
		"a call lacks a new item":  {leader: said("rung", 9, -100, reached), change: call(0, 0), want: 12},
		"a call has gone out once": {leader: said("rung", 0, 0, reached), change: call(0, 0), want: met},
	} {
		s := &survey{leader: c.leader, others: c.others, reportsAll: true, reach: func(string) reach { return wokenInPerson }}
		n := secondRepeat()
		if c.change != nil {
			c.change(s, n)
		}
		got := hotline.Time(waits)
		for s.now = dueAt; s.now < dueAt+30*second && got == waits; s.now += second {
			if s.gapsInTurn(n) != nil {
				got = (s.now - dueAt) / second
			} else if n.met {
				got = met
			}
		}
		if got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}

// Promise: if a page goes over every channel, a follower sends it over those with the officer's
// address that have failed, unless another page uses them. It uses no other channel.
func TestWhichChannelsAFollowerUses(t *testing.T) {
	type over = map[string]outcome
	said := func(name string, o outcome, channels over) reports {
		return reports{name: {{Name: name, Repeat: 2, began: dueAt, Officers: map[string]outcome{"L1": o},
			Channels: map[string]over{"L1": channels}}}}
	}
	mailFails := said("rung", reached, over{"phone": reached, "mail": failed})
	bothFail := said("rung", failed, over{"phone": failed, "mail": failed})
	for name, c := range map[string]struct {
		leader, others, own reports
		want                string // "own" or "all" for the whole page, or a channel
	}{
		"all work":                {leader: said("rung", reached, over{"phone": reached, "mail": reached}), want: "met"},
		"a spare is under way":    {leader: said("rung", reached, over{"phone": reached, "mail": underWay})},
		"a spare fails":           {leader: mailFails, want: "mail"},
		"it has no address here":  {leader: said("rung", reached, over{"phone": reached, "fax": failed}), want: "met"},
		"a follower has sent it":  {leader: mailFails, others: said("for rung over mail", reached, nil), want: "met"},
		"a follower fails too":    {leader: mailFails, others: said("for rung over mail", failed, nil), want: "mail"},
		"the own channel fails":   {leader: said("rung", spared, over{"phone": failed, "mail": reached}), want: "own"},
		"while mail is under way": {leader: said("rung", failed, over{"phone": failed, "mail": underWay}), want: "own"},
		"the phone hangs again":   {leader: said("rung", failed, over{"phone": underWay}), want: "all"},
		"both fail":               {leader: bothFail, want: "all"},
		"we send over both":       {leader: bothFail, own: said("for rung", underWay, over{"phone": underWay, "mail": failed}), want: "all"},
		"mail is not the phone":   {leader: bothFail, others: said("for rung over mail", reached, nil), want: "all"},
		"a follower has only one": {leader: bothFail, others: said("for rung", reached, over{"phone": reached, "mail": failed}), want: "mail"},
		"a follower of 0.9 calls": {leader: bothFail, others: said("for rung", reached, nil), want: "mail"},
	} {
		s := &survey{now: dueAt, leader: c.leader, others: c.others, own: c.own,
			reach: func(string) reach { return wokenInPerson },
			channelUse: func(channel, _ string) channelUse {
				return map[string]channelUse{"phone": personalOwn, "mail": personalSpare}[channel]
			}}
		n := secondRepeat()
		n.urgent = true
		got := ""
		for _, g := range s.gapsInTurn(n) {
			got += cmp.Or(g.channel, map[bool]string{true: "all", false: "own"}[g.needsSpare])
			if g.channel == "" && !g.everywhere {
				t.Errorf("%s: the follower would stop at the first channel", name)
			}
		}
		if n.met {
			got += "met"
		}
		if got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

// Promise: a follower tries each repetition, and a failed one again after a pause, under the same
// number. A page that is not urgent gets twelve tries, and a delivered one gets one.
func TestHowOftenAFollowerTries(t *testing.T) {
	for name, c := range map[string]struct {
		urgent, taken bool
		repeatEvery   hotline.Time
		want          []uint64
	}{
		"delivered":      {taken: true, want: []uint64{2}},
		"repeated":       {taken: true, repeatEvery: 400 * second, want: []uint64{2, 3, 4}},
		"failed":         {want: slices.Repeat([]uint64{2}, 12)},
		"failed, urgent": {urgent: true, want: slices.Repeat([]uint64{2}, 20)},
	} {
		now := dueAt
		s := &standInPages{Pager: newTestPager(t, func() hotline.Time { return now })}
		var got []uint64
		for ; now < dueAt+1200*second; now += second {
			r := &gap{need: secondRepeat(), officers: []string{"L1"}, retryAfter: 60 * second}
			r.urgent = c.urgent
			if c.repeatEvery > 0 {
				r.due = now - (now-dueAt)%c.repeatEvery
			}
			result := hotline.PageTaken
			if !c.taken {
				result, r.failed = hotline.PageRefused, r.officers
			}
			s.request([]*gap{r})
			startAllDue(s.open(now), func(p *ledger.Paging) bool {
				got = append(got, p.Repeat)
				s.record(t.Context(), &hotline.Page{Due: p.Page.Index, Repeat: p.Repeat, Routes: make([]hotline.PageRoute, 1)})
				return s.record(t.Context(), &hotline.Page{Due: p.Page.Index, End: hotline.PageFailed,
					Attempts: []hotline.PageAttempt{{Result: result}}})
			})
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the tries have the numbers %v, want %v", name, got, c.want)
		}
	}
}

// Promise: a repetition is due by the clock, and for the officer who is on call then, although the
// log shows no page at all.
func TestRepetitionIsDueWithoutTheLog(t *testing.T) {
	first := ledger.Effect{Index: 7, Time: dueAt, Targets: []string{"L1"}}
	again := ledger.Effect{Time: dueAt + 60*second, Targets: []string{"L2"}}
	describe := func(p *ledger.Paging, _ int) *openPage { return &openPage{Paging: *p} }
	var s rungSchedule
	for repeat, e := range []ledger.Effect{first, again} {
		rungs := []openRung{{ledger.Paging{Stage: ledger.PageIntend, Page: first}, e, uint64(repeat)}}
		for _, s := range []*rungSchedule{&s, &s, new(rungSchedule)} { // the last has just started
			n := s.update(rungs, e.Time+second, describe)[0]
			if n.due != e.Time || n.repeat != uint64(repeat) || !slices.Equal(n.describe().Page.Targets, e.Targets) {
				t.Errorf("repetition %d: %+v", repeat, n)
			}
		}
	}
}
