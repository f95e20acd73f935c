package node

import (
	"context"
	"fmt"
	"path/filepath"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/page"
)

// keepTestingChannels tests the channels of this node once a day, on followers too: otherwise a
// dead channel would show only when the node has to wake people.
func (n *Node) keepTestingChannels(ctx context.Context) {
	last := func(channel string) *store.Number {
		return store.OpenNumber(filepath.Join(n.cfg.Data, "page-"+channel+".tested"))
	}
	n.pages.channels.KeepTesting(ctx, page.Tests{
		Notice: n.testNotice,
		Last: func(channel string) time.Time {
			if ms := last(channel).Load(); ms > 0 {
				return time.UnixMilli(int64(ms))
			}
			return time.Time{}
		},
		Tested: func(a page.Attempt) {
			n.tried(&a)
			failing := 0.0
			if a.Result != hotline.PageTaken {
				failing = 1
				n.log.Error("a page channel fails its test", "channel", a.Channel, "result", a.Result, "why", a.Err)
			}
			n.metrics.pageFailing.WithLabelValues(a.Channel).Set(failing)
			if failing > 0 {
				// no time is saved: a restart tests the channel at once, and the alarm goes on
				return
			}
			tested := last(a.Channel)
			tested.Store(uint64(a.At.UnixMilli()))
			n.saveNumber(tested)
		},
		Tried: func(a page.Attempt) { n.tried(&a) },
	})
}

func (n *Node) testNotice(e page.Event, channel string) page.Notice {
	x := page.Notice{Event: e, Party: hotline.Party(n.cfg.Party), Node: n.cfg.Node, Status: hotline.Test,
		Precedence: hotline.Routine, Channel: channel,
		Duty: string(e)}
	if e == page.Fault {
		x.Status, x.Precedence = hotline.Actual, hotline.Priority
	}
	x.Key = fmt.Sprintf("%s-%s-%s-%s", e, n.cfg.Node, channel, n.opt.Now().UTC().Format("20060102"))
	return x
}
