package page

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"example.org/hotline/hotline"
)

// expiring is a channel that keeps pages open as Alertmanager does.
type expiring struct{ *fake }

func (expiring) Lasting() (bool, time.Duration) { return true, alertAgain }

// Promise: a failing channel is one incident at Alertmanager, which rings each hour, stays open
// while the fault lasts, and is resolved after the repair.
func TestFailingChannelIsOneIncident(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var repaired atomic.Bool
		alerts := &fake{send: takes}
		p := fakes(alerts, &fake{send: func(context.Context, *Notice) error {
			if !repaired.Load() {
				return errors.New("no")
			}
			return nil
		}})
		defer p.Close()
		p.channels[0].channel = expiring{alerts}
		start := func() (stop func()) {
			ctx, cancel := context.WithCancel(t.Context())
			var wg sync.WaitGroup
			wg.Go(func() {
				p.KeepTesting(ctx, Tests{Tested: func(Attempt) {}, Tried: func(Attempt) {},
					Last: func(string) time.Time { return time.Time{} },
					Notice: func(e Event, channel string) Notice {
						return Notice{Key: string(e) + time.Now().Format("-15"), Event: e, Party: "XA", Node: "XA-1",
							Status: hotline.Actual, Precedence: hotline.Priority, Channel: channel}
					}})
			})
			return func() { cancel(); wg.Wait() }
		}
		stop := start()
		time.Sleep(150 * time.Minute)
		stop()
		stop = start()
		time.Sleep(30 * time.Minute)
		repaired.Store(true)
		time.Sleep(2 * time.Hour)
		stop()

		incidents, ids := map[string]bool{}, map[string]bool{}
		var last Notice
		for _, n := range alerts.got() {
			if n.Event == Test {
				continue
			}
			if gap := n.At.Sub(last.At); last.Event == Over || last.Event == Fault && gap >= alertLife {
				t.Errorf("%s comes %v after %s", n.ID(), gap, last.ID())
			}
			last, incidents[alertForNotice(&n).Labels["incident"]], ids[n.ID()] = n, true, true
		}
		if len(incidents) != 1 || len(ids) != 5 || last.Event != Over {
			t.Errorf("the incidents %v have the messages %v, and end with %s", incidents, ids, last.ID())
		}
	})
}
