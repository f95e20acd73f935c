package page

import (
	"context"
	"errors"
	"slices"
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

// Promise: after a failed page the channel is tested at growing intervals, so that its alarm ends
// soon after the outage. These tests tell nobody of their failure.
func TestFailedChannelIsSoonTestedAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		other, sick := &fake{send: takes}, &fake{send: func(_ context.Context, n *Notice) error {
			if n.Event != Test || time.Since(began) < 10*time.Minute {
				return errors.New("no")
			}
			return nil
		}}
		p := fakes(other, sick)
		defer p.Close()
		go p.KeepTesting(t.Context(), Tests{Tested: func(Attempt) {}, Tried: func(Attempt) {},
			Last:   func(string) time.Time { return began.Add(-time.Hour) },
			Notice: func(e Event, _ string) Notice { return Notice{Event: e} }})
		for range 2 {
			synctest.Wait()
			p.Try(t.Context(), alarm(), "b")
			time.Sleep(2 * time.Hour)
		}
		var minutes []float64
		for _, n := range sick.got() {
			minutes = append(minutes, n.At.Sub(began).Minutes())
		}
		if want := []float64{0, 1, 3, 7, 15, 120, 121}; !slices.Equal(minutes, want) || len(other.got()) > 0 {
			t.Errorf("attempts after %v minutes, want %v; the other channel got %v", minutes, want, other.got())
		}
	})
}

// Promise: a page that is taken cancels the probe, unless a technician was paged about the channel.
// Only a test or a probe ends that page.
func TestProbeStaysWhileAFaultIsOpen(t *testing.T) {
	for _, fault := range []*Notice{nil, {Event: Fault}} {
		x := &testPlan{channel: &channelState{last: Attempt{Result: hotline.PageTaken}},
			fault: faultPage{notice: fault}, probe: time.Now()}
		x.noteFailure()
		if x.probe.IsZero() != (fault == nil) {
			t.Errorf("with the fault %v, the probe is at %v", fault, x.probe)
		}
	}
}
