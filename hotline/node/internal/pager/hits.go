package pager

import (
	"context"
	"fmt"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/sleep"
	"example.org/hotline/ops/page"
)

// PageSensorHitsLoop pages the operators on call about strong sensor hits that wait in triage,
// until ctx ends. Call it while this node leads. A new leader pages once more about hits that still
// wait.
func (pg *Pager) PageSensorHitsLoop(ctx context.Context) {
	if pg.HitPause == 0 || len(pg.Channels.Names()) == 0 {
		return
	}
	var paged map[string]bool // keys of the strong hits at the time of the last page
	for sleep.Second(ctx) {
		var hits []hotline.Hit
		var targets []string
		pg.Store.View(func(s *ledger.State) {
			hits, targets = s.Triage(), firstRungOfficers(s.Ladder(), false, pg.Now())
		})
		strong, news := hitsWorthPaging(hits, paged)
		if !news {
			continue
		}
		if others := pg.Substitutes(hotline.DutyAssess, targets); others != nil {
			targets = others
		}
		notice := page.Notice{Event: page.SensorHit, Key: fmt.Sprintf("%s-%s-%d", page.SensorHit, pg.Node, pg.Now()),
			Party: pg.Party, Node: pg.Node, Status: hotline.Actual, Precedence: hotline.Immediate,
			Duty: string(page.SensorHit), Office: "operator", Waiting: len(strong)}
		pause := min(pageRetryPause, pg.HitPause)
		if reached, _ := pg.pageOfficers(ctx, notice, targets); reached {
			paged, pause = strong, pg.HitPause
		} else {
			pg.Log.Error("a page about sensor hits reached no operator", "targets", targets)
		}
		sleep.For(ctx, pause-time.Second)
	}
}

// hitsWorthPaging returns the keys of the hits that justify waking someone, and reports whether one
// of them is not in alreadyPaged. Such a hit is an attack out of our networks whose traffic a
// sensor has seen.
func hitsWorthPaging(hits []hotline.Hit, alreadyPaged map[string]bool) (worthPaging map[string]bool, anyNew bool) {
	worthPaging = map[string]bool{}
	for i := range hits {
		h := &hits[i]
		if h.Direction == hotline.HitOutbound && h.Evidence == hotline.HitObserved && h.Nature == hotline.HitAttack {
			worthPaging[h.Key], anyNew = true, anyNew || !alreadyPaged[h.Key]
		}
	}
	return worthPaging, anyNew
}

// firstRungOfficers returns the officers on call for a ladder's first rung: of the rungs for
// received statements if forReceived is set, and otherwise of those for owed duties.
func firstRungOfficers(l *hotline.Ladder, forReceived bool, now hotline.Time) []string {
	if l == nil {
		return nil
	}
	rungs := l.Owing
	if forReceived {
		rungs = l.Receiving
	}
	if len(rungs) == 0 {
		return nil
	}
	return l.OnCall(rungs[0].Targets, now)
}
