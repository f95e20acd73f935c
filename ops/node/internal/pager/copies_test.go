package pager

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/internal/nodetest"
	"example.org/hotline/ops/node/page"
)

type partlyDelivered struct{ error }

func (partlyDelivered) MayHaveArrived() {}

// Promise: a later attempt uses no channel that has taken the page or has rung, and a spare only
// while no channel has the page. A failure that may have arrived counts towards the limit.
func TestWhichChannelsLackAPage(t *testing.T) {
	took := func(channel string) page.Attempt { return page.Attempt{Channel: channel, Result: hotline.PageTaken} }
	phoneFails := func(err error) page.Attempt {
		return page.Attempt{Channel: "phone", Result: hotline.PageRefused, Err: err}
	}
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		pg := newTestPager(t, wholeSeconds)
		pg.Store = w.Alone().Store
		for name, c := range map[string]struct {
			attempts    []page.Attempt
			substitutes []string
			want        []string
			unsure      bool
		}{
			"delivered":            {attempts: []page.Attempt{took("phone")}},
			"nothing took it":      {attempts: []page.Attempt{phoneFails(nil)}, want: []string{"phone", "team", "log"}},
			"a spare took it":      {attempts: []page.Attempt{phoneFails(nil), took("team")}, want: []string{"phone"}},
			"not answered":         {attempts: []page.Attempt{phoneFails(missedCall{}), took("team")}},
			"rang for a repeat":    {attempts: []page.Attempt{phoneFails(noSecondCall{}), took("log")}},
			"rang, and all failed": {attempts: []page.Attempt{phoneFails(missedCall{})}, want: []string{"team", "log"}},
			"some addresses have it": {attempts: []page.Attempt{phoneFails(partlyDelivered{}), took("log")},
				want: []string{"phone"}, unsure: true},
			"substitutes": {attempts: []page.Attempt{took("log")}, substitutes: []string{"L2", "L1"},
				want: []string{"phone", "team"}},
		} {
			p := &openPage{substitutes: c.substitutes,
				Paging: ledger.Paging{Routes: []hotline.PageRoute{{Targets: []string{"L1"}, Channels: pg.Channels.Names()}}}}
			p.copies = newCopies(p)
			for _, a := range c.attempts {
				p.copies.note(0, &a)
			}
			if got := pg.lackingChannels(p)[0]; !slices.Equal(got, c.want) || p.copies.hasUnsure() != c.unsure {
				t.Errorf("%s: %v lack it, want %v; unsure: %t", name, got, c.want, p.copies.hasUnsure())
			}
		}
	})
}
