package query_test

import (
	"context"
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/query"
)

// longLog is a node with a statement at each third of six million entries. It counts its work.
type longLog struct {
	timeOf       func(index uint64) hotline.Time
	raw          []byte
	lists, sends int
}

const longLogSize = 6_000_000

func (l *longLog) Handle(_ context.Context, _ desk.Officer, r *desk.Request, send func(*desk.Reply) error) error {
	newestBelow := func(before uint64) uint64 {
		if before == 0 || before > longLogSize {
			before = longLogSize
		}
		return (before - 1) / 3 * 3
	}
	if r.Inbox != nil {
		l.lists++
		i := newestBelow(r.Inbox.Before)
		return send(&desk.Reply{Inbox: &desk.InboxView{Items: []desk.InboxItem{{Index: i, Time: l.timeOf(i)}}}})
	}

	page := new(desk.BodiesView)
	for i := int64(newestBelow(r.Bodies.Before)); i >= int64(r.Bodies.From); i -= 3 {
		if len(page.Items) == 16 {
			page.Before = uint64(i) + 1
			break
		}
		l.sends++
		page.Items = append(page.Items, desk.BodyView{Index: uint64(i), Time: l.timeOf(uint64(i)), Raw: l.raw})
	}
	return send(&desk.Reply{Bodies: page})
}

// Promise: a period of a long log costs its own statements and a few requests, wherever it lies.
func TestPeriodIsReadWithoutTheRestOfTheLog(t *testing.T) {
	xa := hotlinetest.NewParty("XA", "period")
	hotlinetest.Convention(hotlinetest.Terms("crisis"), xa, hotlinetest.NewParty("XB", "period"))
	raw := xa.Detection(epoch).Raw

	for name, log := range map[string]struct {
		timeOf    func(uint64) hotline.Time
		mostLists int
	}{
		"even":        {func(i uint64) hotline.Time { return epoch + hotline.Time(i*50_000) }, 24},
		"equal times": {func(i uint64) hotline.Time { return epoch + hotline.Time(i/12*600_000) }, 30},
		"a long pause": {func(i uint64) hotline.Time {
			return epoch + hotline.Time(i+i/(longLogSize-600)*300_000_000_000)
		}, 70},
	} {
		for _, first := range []uint64{0, 1200, 3_000_000, longLogSize - 120} {
			node := &longLog{timeOf: log.timeOf, raw: raw}
			conn := &query.Connection{Client: desk.Local(desk.Officer{Name: "XA-O1", Roles: hotline.Roles}, node)}
			var want, got []uint64
			for i := first; i < first+120; i += 3 {
				want = slices.Insert(want, 0, i)
			}

			period := query.Period{Since: log.timeOf(first), Until: log.timeOf(first + 120)}
			err := conn.ForEachInPeriod(t.Context(), []hotline.Kind{hotline.KindDetection}, period,
				func(x query.Logged) error {
					got = append(got, x.Index)
					return nil
				})
			if err != nil || !slices.Equal(got, want) {
				t.Errorf("%s, from %d: got %v, %v; want %v", name, first, got, err, want)
			}
			if node.sends != len(want) || node.lists > log.mostLists {
				t.Errorf("%s, from %d: %d statements and %d lists", name, first, node.sends, node.lists)
			}
		}
	}
}
