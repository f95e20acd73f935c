package node_test

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/quick"
)

// Promise: Alertmanager has an alert of a duty all the time, also between two rungs, so that an
// on-call service keeps its one incident. The acknowledgement ends the alerts of all rungs.
func TestIncidentStaysOpenAcrossRungs(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		type alert struct {
			key, incident, rung string
			ended               bool
			due                 time.Time
		}
		posts := make(chan alert, 256)
		s := serveHTTP(t, func(_ http.ResponseWriter, r *http.Request) {
			var list []struct {
				Labels      map[string]string
				Annotations struct{ Due time.Time }
				EndsAt      time.Time
			}
			if err := json.NewDecoder(r.Body).Decode(&list); err != nil {
				t.Error(err)
			} else if l := list[0].Labels; l["duty"] == "acknowledge" { // the others are earlier repetitions
				posts <- alert{l["key"], l["incident"], l["rung"], list[0].EndsAt.Before(time.Now()), list[0].Annotations.Due}
			}
		})
		next := func() (a alert) {
			t.Helper()
			select {
			case a = <-posts:
			case <-time.After(deadline):
				t.Fatal("no alert came")
			}
			return a
		}
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		b := w.parties["XB"]
		b.cfgs[0].Pages = []config.Page{{Name: "am", Kind: "alertmanager", URL: s.URL}}
		var ahead atomic.Int64 // offset of XB's clock
		w.startAll(w.parties["XA"])
		b.nodes = append(b.nodes, w.startAt(b.cfgs[0], func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }))
		w.ready()
		warning := w.warn("XA", "XB")
		first := next()
		open := map[string]bool{first.key: true}
		untilPages(t, b, 0, 2)
		ahead.Store(int64(time.Until(first.due) + time.Minute))
		for len(open) == 1 || len(posts) > 0 {
			a := next()
			if open[a.key] = true; a.ended || a.incident != first.incident || (a.rung == first.rung) != (a.key == first.key) {
				t.Fatalf("while the duty is open: %+v, after %+v", a, first)
			}
			untilPages(t, b, 0, 4)
		}
		b.submit(t, 0, b.Acknowledgement(now(), warning))
		for len(open) > 0 {
			if a := next(); a.ended {
				delete(open, a.key)
			}
		}
	})
}

// Promise: an incident ends after its page, and not before, whatever becomes of the node that
// opened it.
func TestIncidentsOutliveTheirNode(t *testing.T) {
	quick.Omit(t, "runs nodes for a long virtual time")
	t.Parallel()
	simulate(t, func(t *testing.T) {
		var down atomic.Bool
		var open sync.Map
		service := newWebhook(t, func(x receivedPage) int {
			if down.Load() {
				return http.StatusServiceUnavailable
			}
			if open.Store(x.Key, x); x.Event == "over" || x.Statement == "" {
				open.Delete(x.Key)
			}
			return http.StatusOK
		})
		w := startWithChannels(t, 3, service.channel(t, "on-call"))
		a, b := w.parties["XA"], w.parties["XB"]
		urgent, slow := a.Text(now(), "XB", "urgent", flash), a.Text(now(), "XB", "can wait", routine)
		for _, st := range []*hotline.Statement{urgent, slow} {
			a.submit(t, 0, st)
			service.wakes(t, "page", "XB-L1", st)
		}
		for i := range a.nodes {
			a.stop(t, i)
		}

		// The leader cannot end the first rung's incident, and dies.
		down.Store(true)
		service.during(190*time.Second, "")
		dead := b.leader(t)
		lone, other := (dead+1)%3, (dead+2)%3
		b.stop(t, dead)
		b.stop(t, other)
		down.Store(false)

		// The last node pages by itself, and is restarted.
		if service.during(90*time.Second, "may be out of date") == nil {
			t.Fatal("the last node does not page")
		}
		b.stop(t, lone)
		b.nodes[lone], b.nodes[other] = w.start(b.cfgs[lone]), w.start(b.cfgs[other])
		service.during(10*time.Second, "")
		b.submit(t, lone, b.Acknowledgement(now(), urgent))
		service.during(2*time.Minute, "")
		var left []receivedPage
		for _, x := range open.Range {
			left = append(left, x.(receivedPage))
		}
		if len(left) != 1 || left[0].Statement != slow.ID.String() {
			t.Errorf("want only the incident of what is not acknowledged: %+v", left)
		}
	})
}

// Promise: the incident about a failing channel lasts until a restart with repaired settings.
func TestRepairEndsTheIncidentOfAChannel(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		var repaired atomic.Bool
		service := newWebhook(t, func(x receivedPage) int {
			if x.Event == "over" && x.Channel == "app" && !repaired.Load() {
				t.Error("the incident ends before the repair")
			}
			return http.StatusOK
		})
		dead := newWebhook(t, func(receivedPage) int { return http.StatusBadGateway })
		w := startWithChannels(t, 1, service.channel(t, "on-call"), dead.channel(t, "app"))
		b, fault := w.parties["XB"], service.next(t, "channel-fault")
		service.during(2*time.Minute, "")
		b.stop(t, 0)
		repaired.Store(true)
		b.cfgs[0].Pages[1] = service.channel(t, "app")
		b.nodes[0] = w.start(b.cfgs[0])
		service.ends(t, fault)
	})
}

// Promise: only a person ends an urgent page. Although the first channel takes every page, the
// second gets the first repetition, each rung, and then one a term. No incident ends before the
// acknowledgement, whoever leads. A page that can wait ends at the first channel.
func TestOnlyAPersonEndsAnUrgentPage(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		var acknowledged atomic.Bool
		var open sync.Map
		service := func(x receivedPage) int {
			if x.Duty != "acknowledge" || !strings.Contains(x.Summary, "FLASH") && x.Event != "over" {
				return http.StatusOK
			} else if x.Event != "over" {
				open.Store(x.Key, x)
			} else if _, was := open.LoadAndDelete(x.Key); was && !acknowledged.Load() && x.Office != "reminder" {
				t.Errorf("nobody has acted, but the incident ends: %+v", x)
			}
			return http.StatusOK
		}
		queue, second := newWebhook(t, service), newWebhook(t, nil)
		terms := hotlinetest.Terms("crisis")
		terms.Acknowledge[0] = (2 * time.Minute).Milliseconds()
		w := prepare(t, terms, 1, "XA", "XB")
		a, b := w.parties["XA"], w.parties["XB"]
		b.cfgs[0].Pages = []config.Page{queue.channel(t, "queue"), second.channel(t, "second")}
		w.startAll(a)
		w.startAll(b)
		w.ready()
		urgent := a.Text(now(), "XB", "urgent", flash)
		a.submit(t, 0, urgent)
		a.submit(t, 0, a.Text(now(), "XB", "can wait", routine))
		var got []string
		for _, x := range second.during(150*time.Second, "acknowledge") {
			_, repeat, _ := strings.Cut(x.ID, ".")
			got = append(got, x.Office+repeat)
		}
		if want := []string{"desk1", "deputy", "second-site", "director", "reminder"}; !slices.Equal(got, want) {
			t.Errorf("the second channel gets %v, want %v", got, want)
		}

		b.stop(t, 0)
		b.nodes[0] = w.start(b.cfgs[0])
		for range 2 {
			if second.during(125*time.Second, "FLASH") == nil {
				t.Error("the second channel gets nothing for a term")
			}
		}
		acknowledged.Store(true)
		b.submit(t, 0, b.Acknowledgement(now(), urgent))
		queue.during(2*time.Minute, "")
		for _, x := range open.Range {
			t.Errorf("the acknowledgement leaves an incident: %+v", x)
		}
	})
}

// Promise: a follower ends its own incidents after a restart, when the duty is done and not before.
// The leader cannot: the service answers it, but lets each account end only what that has opened.
func TestFollowerEndsItsOwnIncidents(t *testing.T) {
	quick.Omit(t, "runs nodes for a long virtual time")
	t.Parallel()
	simulate(t, func(t *testing.T) {
		var leader atomic.Value
		var open sync.Map // the node, by key
		w := prepare(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		b := w.parties["XB"]
		for _, c := range b.cfgs {
			account := newWebhook(t, func(x receivedPage) int {
				switch {
				case x.Statement == "":
				case x.Event == "over":
					open.CompareAndDelete(x.Key, c.Node)
				case c.Node == leader.Load():
					return http.StatusServiceUnavailable
				default:
					open.Store(x.Key, c.Node)
				}
				return http.StatusOK
			})
			c.Pages = []config.Page{account.channel(t, "on-call")}
		}
		leader.Store(w.startPagedGroup())
		urgent := w.sendFlashes(1)
		time.Sleep(190 * time.Second) // two rungs
		var keys []string
		var sender int
		for key, node := range open.Range {
			keys = append(keys, key.(string))
			sender = slices.IndexFunc(b.cfgs, func(c *config.Config) bool { return c.Node == node })
		}
		b.stop(t, sender)
		time.Sleep(30 * time.Second)
		b.nodes[sender] = w.start(b.cfgs[sender])
		time.Sleep(30 * time.Second)
		for _, key := range keys {
			if _, isOpen := open.Load(key); !isOpen {
				t.Errorf("incident %s has ended before its duty", key)
			}
		}
		b.submit(t, 0, b.Acknowledgement(now(), urgent))
		time.Sleep(30 * time.Second)
		for key, node := range open.Range {
			t.Errorf("incident %s of %s outlasts the acknowledgement", key, node)
		}
		if len(keys) != 2 {
			t.Errorf("two rungs have opened the incidents %v", keys)
		}
	})
}

// Promise: a test that the service answers too late may have opened an incident, which is ended.
func TestLateTestLeavesNoIncident(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		var answered atomic.Bool
		service := newWebhook(t, func(receivedPage) int {
			if !answered.Swap(true) {
				time.Sleep(3 * time.Second)
			}
			return http.StatusOK
		})
		startWithChannels(t, 1, service.channel(t, "on-call"))
		service.ends(t, service.next(t, "channel-test"))
	})
}
