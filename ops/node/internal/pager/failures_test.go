package pager

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/node/internal/attention"
	"example.org/hotline/ops/node/internal/nodetest"
	"example.org/hotline/ops/node/page"
	"example.org/hotline/ops/party/config"
)

// errorCount counts the lines that a log gets at the level of errors.
type errorCount struct{ atomic.Int32 }

func (c *errorCount) Write(line []byte) (int, error) {
	if strings.Contains(string(line), "level=ERROR") {
		c.Add(1)
	}
	return len(line), nil
}

// Promise: a failed page is an error in the node's log, unless another node reports that it has
// reached the officer. That holds also if the node stops before it has asked.
func TestFailureIsLoggedUnlessAnotherNodeReachedTheOfficer(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		nodes := w.Group(2)
		for name, c := range map[string]struct {
			other  outcome
			runs   time.Duration
			errors int32
		}{
			"reached":           {reached, 20 * time.Second, 0},
			"only a spare":      {spared, 20 * time.Second, 1},
			"only under way":    {underWay, 20 * time.Second, 1},
			"no report":         {silent, 20 * time.Second, 1},
			"this node stopped": {reached, time.Second / 10, 1},
		} {
			nodes[1].Answer(otherNode{asFollower: c.other}.answer)
			pg, _ := pagerAt(t, nodes[0])
			var err error // the officer has no address, so the page fails at once
			pg.Channels, err = page.Open(&config.Config{Pages: []config.Page{{Name: "phone", Kind: "http", Preset: "ntfy", URL: "http://127.0.0.1:0"}}})
			nodetest.Must(t, err)
			var logged errorCount
			pg.Log = slog.New(slog.NewTextHandler(&logged, nil))
			time.Sleep(time.Until(time.Now().Truncate(time.Second).Add(time.Second)))
			calls := []attention.Call{urgentCall()}
			stop := nodetest.Go(t, func(ctx context.Context) {
				pg.RunCalls(ctx, Calls{Open: func() []attention.Call { return calls }})
			})
			time.Sleep(c.runs)
			before := logged.Load()
			stop()
			if logged.Load() != c.errors || c.runs > maxSilence && before != c.errors {
				t.Errorf("%s: %d errors, and %d after the stop; want %d", name, before, logged.Load(), c.errors)
			}
		}
	})
}

// Promise: after a pause, a node first asks its group whether a page is still due. If it gets no
// answer, it pages three seconds later, unless its term as leader has ended by then.
func TestPausedNodeCatchesUpBeforeItPages(t *testing.T) {
	for name, c := range map[string]struct {
		isCutOff bool
		term     time.Duration
		want     []int // seconds
	}{
		"the group answers":  {false, time.Minute, []int{1}},
		"nobody answers":     {true, time.Minute, []int{4}},
		"another node leads": {true, 3 * time.Second, nil},
	} {
		nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
			nodes := w.Group(2)
			pg, outside := pagerAt(t, nodes[0])
			var pause atomic.Int64
			pg.Now = func() hotline.Time { return wholeSeconds() + hotline.Time(pause.Load()) }
			time.Sleep(time.Until(time.Now().Truncate(time.Second).Add(1500 * time.Millisecond)))
			call := urgentCall()
			stop := nodetest.Go(t, func(ctx context.Context) {
				pg.RunCalls(ctx, Calls{Open: func() []attention.Call {
					if pause.Load() == 0 {
						return nil
					}
					return []attention.Call{call}
				}})
			})
			time.Sleep(time.Second / 10)
			if c.isCutOff {
				nodes[1].Stop()
			}
			pause.Store(int64(60 * second))
			time.Sleep(c.term)
			stop()
			if got := outside.secondsOfCalls(call.Due); !slices.Equal(got, c.want) {
				t.Errorf("%s: pages after %v seconds, want %v", name, got, c.want)
			}
		})
	}
}
