package pager

import (
	"context"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/internal/attention"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/nodetest"
)

func reportPagesOf(n *nodetest.Node, pg *Pager) {
	n.Answer(func(*group.Request) *group.Reply { return &group.Reply{Time: wholeSeconds(), Pages: pg.ReportPages()} })
}

// Promise: a new leader does not send a call again that has gone out, also if the former leader is
// dead. It sends whatever that page did not stand for.
func TestNewLeaderRepeatsNoCall(t *testing.T) {
	same := func(*attention.Call) {}
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		nodes := w.Group(3)
		for name, c := range map[string]struct {
			change                  func(*attention.Call)
			again, dies, phoneFails bool
			want                    int
		}{
			"the same node leads again":     {change: same, again: true},
			"the former leader is asked":    {change: same},
			"the former leader is dead":     {change: same, dies: true},
			"only a spare had taken it":     {change: same, phoneFails: true, want: 1},
			"a reminder is due":             {change: func(c *attention.Call) { c.Repeat, c.Due = 1, wholeSeconds() }, want: 1},
			"it stands for one more item":   {change: func(c *attention.Call) { c.Count++ }, want: 1},
			"it names another item":         {change: func(c *attention.Call) { c.Item.Duty.Subject = hotline.ID{1} }, want: 1},
			"it goes to other officers too": {change: func(c *attention.Call) { c.Queue += " XA-L2" }, want: 1},
		} {
			former, before := pagerAt(t, nodes[0])
			next, after := pagerAt(t, nodes[1])
			reportPagesOf(nodes[0], former)
			before.phoneIsDown.Store(c.phoneFails)
			call := urgentCall()
			open := func() []attention.Call { return []attention.Call{call} }
			lead := func(pg *Pager) {
				defer nodetest.Go(t, func(ctx context.Context) { pg.RunCalls(ctx, Calls{Open: open}) })()
				time.Sleep(10 * time.Second)
			}

			stopFollowing := func() {}
			if c.dies {
				stopFollowing = nodetest.Go(t, (&StandIn{Pager: next, Calls: open}).Run)
			}
			lead(former)
			if stopFollowing(); c.dies {
				nodes[0].Answer(otherNode{refusal: hotline.CodeUnknown}.answer)
			}
			if c.again {
				next, after = former, before
			}
			sent := len(after.secondsOfCalls(0))
			c.change(&call)
			lead(next)
			if got := len(after.secondsOfCalls(0)) - sent; got != c.want {
				t.Errorf("%s: the new leader sends %d pages, want %d", name, got, c.want)
			}
		}
	})
}

// Promise: a rung's page is not sent again if its leader lost the lead before it could log the
// outcome. The next leader logs it.
func TestNewLeaderLogsTheOutcomeOfARung(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		n := w.Group(1)[0]
		n.Submit(w.A.By(w.A.Ladder(nodetest.Now(), 1).Header, w.A.Rungs(1), "A1"))
		n.Receive(w.B.Text(wholeSeconds(), "XA", "urgent"))
		pg, outside := pagerAt(t, n)
		for _, losesLead := range []bool{true, true, false} {
			pg.Commit = func(ctx context.Context, c *ledger.Command) error {
				if losesLead && !c.Page.Intent() {
					<-ctx.Done()
					return hotline.Refuse(hotline.CodeUnknown, "the term has ended")
				}
				n.Commit(c)
				return nil
			}
			stop := nodetest.Go(t, pg.RunLadders)
			time.Sleep(5 * time.Second)
			stop()
		}
		open := pg.openPages(wholeSeconds())
		if got := outside.secondsOfCalls(0); len(got) != 1 || len(open) != 1 || len(open[0].Taken) != 1 {
			t.Errorf("%d pages, and the log has %+v", len(got), open)
		}
	})
}
