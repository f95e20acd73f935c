package node_test

import (
	"fmt"
	"io"
	"net/http"
	"path"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/quick"
)

// onCall is an on-call service. It notes the pages that it takes, and keeps an incident for each
// key until that is ended.
type onCall struct {
	config.Page
	// refuses, if set, may take its time, and reports whether the service refuses a page.
	refuses atomic.Pointer[func(receivedPage) bool]

	mu    sync.Mutex
	taken []receivedPage
	open  map[string]bool
	ended int
}

func newOnCall(t *testing.T, name string) *onCall {
	s := &onCall{open: map[string]bool{}}
	hook := newWebhook(t, func(x receivedPage) int {
		if x.Statement == "" && x.Duty != "amendment" {
			return http.StatusOK // for the technician
		}
		if refuses := s.refuses.Load(); refuses != nil && x.Event != "over" && (*refuses)(x) {
			return http.StatusServiceUnavailable
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		if x.Event != "over" {
			s.taken, s.open[x.Key] = append(s.taken, x), true
		} else if s.open[x.Key] {
			delete(s.open, x.Key)
			s.ended++
		}
		return http.StatusOK
	})
	hook.got = nil
	s.Page = hook.channel(t, name)
	return s
}

func (s *onCall) refuse(f func(receivedPage) bool) { s.refuses.Store(&f) }

// pages returns the pages taken for an officer, except those of one node.
func (s *onCall) pages(officer, except string) []receivedPage {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(s.taken), func(x receivedPage) bool {
		return x.Node == except || !slices.Contains(x.Targets, officer)
	})
}

func (s *onCall) incidents() (open, ended int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.open), s.ended
}

// preparePaged gives each of XB's three nodes the phone, on which the officers have addresses, and
// a second channel that reaches only the technician.
func preparePaged(t *testing.T) (w *network, phone, workshop *onCall) {
	phone, workshop = newOnCall(t, "phone"), newOnCall(t, "workshop")
	w = prepare(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
	for _, c := range w.parties["XB"].cfgs {
		c.Pages = []config.Page{phone.Page, workshop.Page}
		for _, name := range []string{"XB-L1", "XB-L2", "XB-R2", "XB-A1"} {
			c.Officers = append(c.Officers, config.Officer{Name: name, Addresses: map[string]string{"phone": name}})
		}
	}
	return w, phone, workshop
}

// startPagedGroup starts both parties, and returns the name of XB's leader.
func (w *network) startPagedGroup() string {
	a, b := w.parties["XA"], w.parties["XB"]
	w.startAll(a)
	w.startAll(b)
	w.ready()
	return b.cfgs[b.leader(w.t)].Node
}

func (w *network) sendFlashes(count int) (last *hotline.Statement) {
	a := w.parties["XA"]
	for i := range count {
		last = a.Text(now(), "XB", fmt.Sprint("urgent ", i), flash)
		a.submit(w.t, 0, last)
	}
	return last
}

// draftFlash has O1 write a FLASH to XA, which waits for R2.
func (p *party) draftFlash(t *testing.T) *hotline.Statement {
	h := p.Header(hotline.KindInquiry, now(), hotlinetest.To("XA"), flash)
	h.Authors = append(h.Authors, p.Officer("O1").Public().ID(), p.Officer("R2").Public().ID())
	raw, err := hotline.Sign(h, p.Seal(&h, hotline.MustMarshal(&hotline.Inquiry{Questions: []string{"words"}})), p.Officer("O1"))
	if err != nil {
		t.Fatal(err)
	}
	p.commit(t, 0, h.Kind, &desk.Request{Draft: &desk.DraftRequest{Statement: raw}})
	st, err := hotline.Parse(raw)
	if err != nil {
		t.Fatal(err)
	}
	return st
}

// Promise: when the leader's page does not reach an officer, one follower sends it within seconds.
// The lead stays. Its incidents last as long as the duty, and no longer.
func TestFollowerPagesWhomTheLeaderCannotReach(t *testing.T) {
	t.Parallel()
	testFollowerPages(t, 0, "")
}

// Promise: the same holds if the leader's attempts time out, or fail for one officer only.
func TestFollowerPagesAfterPartialFaults(t *testing.T) {
	quick.Omit(t, "runs nodes for a long virtual time")
	t.Parallel()
	t.Run("hanging", func(t *testing.T) { testFollowerPages(t, 3*time.Second, "") })
	t.Run("one officer", func(t *testing.T) { testFollowerPages(t, 0, "XB-L2") })
}

// testFollowerPages has the leader's pages fail after a delay: for one officer, or for all if only
// is "".
func testFollowerPages(t *testing.T, delay time.Duration, only string) {
	simulate(t, func(t *testing.T) {
		w, phone, workshop := preparePaged(t)
		leader, b := w.startPagedGroup(), w.parties["XB"]
		phone.refuse(func(x receivedPage) bool {
			fails := x.Node == leader && (only == "" || slices.Contains(x.Targets, only))
			if fails {
				time.Sleep(delay)
			}
			return fails
		})
		urgent := w.sendFlashes(1)
		time.Sleep(6 * time.Second)
		if pages := phone.pages("XB-L2", leader); len(pages) != 1 {
			t.Fatalf("after some seconds, followers have sent %+v", pages)
		}
		time.Sleep(200 * time.Second) // the second rung is due after 180
		if pages := phone.pages("XB-L2", leader); len(pages) != 4 || pages[3].Office != "deputy" {
			t.Errorf("for two rungs and two repetitions, followers have sent %+v", pages)
		}
		if pages := phone.pages("XB-L1", leader); only != "" && len(pages) > 0 {
			t.Errorf("an officer whom the leader reaches has also got %+v", pages)
		}
		first := func(x receivedPage) bool { return x.Office == "desk" }
		if slices.ContainsFunc(workshop.pages("XB-L2", leader), first) {
			t.Error("the spare has got the page again")
		}
		f := finding(b.nodes[0], ready.ChannelFails)
		if b.cfgs[b.leader(t)].Node != leader || only == "" && (f == nil || f.Severity != ready.Degraded) {
			t.Errorf("%s leads after %s, and the finding is %+v", b.status(t).Leader, leader, f)
		}
		if _, ended := phone.incidents(); ended > 0 {
			t.Error("an incident has ended before its duty")
		}
		b.submit(t, 0, b.Acknowledgement(now(), urgent))
		time.Sleep(10 * time.Second)
		if open, _ := phone.incidents(); open > 0 {
			t.Errorf("%d incidents outlast the acknowledgement", open)
		}
	})
}

// Promise: followers also send the pages beyond the ladders. The incident of a follower that has
// stopped lasts as long as its item, and no longer.
func TestFollowerPagesForADraft(t *testing.T) {
	quick.Omit(t, "runs nodes for a long virtual time")
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w, phone, _ := preparePaged(t)
		leader, b := w.startPagedGroup(), w.parties["XB"]
		phone.refuse(func(x receivedPage) bool { return x.Node == leader })
		b.draftFlash(t)
		time.Sleep(time.Minute)
		pages := phone.pages("XB-R2", leader)
		if len(pages) != 1 || pages[0].Event != "draft" {
			t.Fatalf("followers have sent %+v", pages)
		}
		stopped := slices.IndexFunc(b.cfgs, func(c *config.Config) bool { return c.Node == pages[0].Node })
		b.stop(t, stopped)
		time.Sleep(3 * time.Minute)
		if _, ended := phone.incidents(); ended > 0 {
			t.Error("an incident has ended while the draft waits")
		}
		b.commit(t, (stopped+1)%3, 0, &desk.Request{Suspend: &desk.SuspendRequest{Officer: "XB-R2"}})
		time.Sleep(2 * time.Minute)
		phone.mu.Lock()
		defer phone.mu.Unlock()
		if phone.open[pages[0].Key] {
			t.Error("the incident outlasts the draft")
		}
	})
}

// Promise: a flood stays merged when a follower sends it, and what it adds waits a minute at most.
func TestFollowerMergesAFlood(t *testing.T) {
	quick.Omit(t, "runs nodes for a long virtual time")
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w, phone, _ := preparePaged(t)
		leader := w.startPagedGroup()
		phone.refuse(func(x receivedPage) bool { return x.Node == leader })
		w.sendFlashes(40)
		time.Sleep(100 * time.Second)
		// The first five may have gone out before the sixth arrived, and then one a minute.
		before := len(phone.pages("XB-L1", leader))
		if before == 0 || before > 7 {
			t.Errorf("followers have sent %d pages", before)
		}
		w.sendFlashes(1)
		time.Sleep(65 * time.Second)
		if more := len(phone.pages("XB-L1", leader)) - before; more != 1 {
			t.Errorf("for one more warning, followers have sent %d pages", more)
		}
	})
}

// Promise: followers send nothing that the leader's pages achieve, however slowly.
func TestNobodyIsPagedTwice(t *testing.T) {
	long.Test(t, "runs several groups for a long virtual time")
	t.Parallel()
	for name, c := range map[string]struct {
		flashes int
		delay   time.Duration
		refused string // on all nodes
	}{
		"one warning":              {flashes: 1},
		"an answer takes a minute": {flashes: 1, delay: 58 * time.Second},
		"a slow service is busy":   {flashes: 5, delay: 9 * time.Second},
		"a flood":                  {flashes: 40},
		"one number is refused":    {flashes: 1, refused: "XB-L2"},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T) {
				w, phone, workshop := preparePaged(t)
				b := w.parties["XB"]
				for _, cfg := range b.cfgs {
					cfg.Pages[0].Timeout.Duration = time.Minute
				}
				leader := w.startPagedGroup()
				phone.refuse(func(x receivedPage) bool {
					time.Sleep(c.delay)
					return slices.Contains(x.Targets, c.refused)
				})
				w.sendFlashes(c.flashes)
				time.Sleep(260 * time.Second)
				again := slices.Concat(phone.pages("XB-L1", leader), phone.pages("XB-L2", leader), workshop.pages("XB-L1", leader))
				if len(again) > 0 || len(phone.pages("XB-L1", "")) == 0 || b.cfgs[b.leader(t)].Node != leader {
					t.Errorf("%s leads after %s, and others have sent %+v", b.status(t).Leader, leader, again)
				}
				for i := range b.nodes {
					b.stop(t, i)
				}
				time.Sleep(c.delay) // the service ends its last answers
			})
		})
	}
}

// Promise: after a change of leader, nobody sends a page again that has gone out.
func TestChangeOfLeaderPagesNobodyAgain(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w, phone, _ := preparePaged(t)
		w.startPagedGroup()
		b := w.parties["XB"]
		w.sendFlashes(1)
		untilPages(t, b, 0, 2)
		b.stop(t, b.leader(t))
		time.Sleep(50 * time.Second) // the first repetition is due after 60
		if pages := phone.pages("XB-L1", ""); len(pages) != 1 {
			t.Errorf("the officer has got %+v", pages)
		}
	})
}

// Promise: a service in trouble gets one try of each repetition from each follower, and no more. A
// page without repetitions still arrives when the service is back for one follower alone.
func TestFollowersSpareAServiceInTrouble(t *testing.T) {
	quick.Omit(t, "runs nodes for a long virtual time")
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w, phone, _ := preparePaged(t)
		leader := w.startPagedGroup()
		var tries atomic.Int32
		var last atomic.Pointer[string]
		phone.refuse(func(x receivedPage) bool {
			if x.Node != leader && slices.Contains(x.Targets, "XB-L1") {
				tries.Add(1)
				last.Store(&x.Node)
			}
			return true
		})
		a := w.parties["XA"]
		a.submit(t, 0, a.Text(now(), "XB", "can wait", routine))
		time.Sleep(55 * time.Second)
		if tries.Load() != 2 {
			t.Fatalf("followers have made %d tries", tries.Load())
		}
		phone.refuse(func(x receivedPage) bool { return x.Node != *last.Load() })
		time.Sleep(200 * time.Second)
		if pages := phone.pages("XB-L1", ""); len(pages) != 1 {
			t.Errorf("the officer has got %+v", pages)
		}
	})
}

// Promise: if nobody on an urgent first rung has an address, those who can act are paged as well,
// also if only a follower's channel works. The log does not call the rung's page delivered. A page
// that can wait, or whose channel merely fails, wakes nobody else.
func TestRungWithoutAnAddressWakesOthers(t *testing.T) {
	quick.Omit(t, "runs nodes for a long virtual time")
	t.Parallel()
	for name, c := range map[string]struct {
		addressed, want []string
		refusedOn       []string // officers, or "leader"
	}{
		"another liaison":          {addressed: []string{"XB-L2", "XB-O1"}, want: []string{"XB-L2"}},
		"from a follower":          {addressed: []string{"XB-L2"}, refusedOn: []string{"leader"}, want: []string{"XB-L2"}},
		"no liaison has one":       {addressed: []string{"XB-O1"}, want: []string{"XB-O1"}},
		"the channel merely fails": {addressed: []string{"XB-L1", "XB-L2"}, refusedOn: []string{"XB-L1"}},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T) {
				w := prepare(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
				a, b := w.parties["XA"], w.parties["XB"]
				var mu sync.Mutex
				var got []string
				phones := serveHTTP(t, func(w http.ResponseWriter, r *http.Request) {
					body, _ := io.ReadAll(r.Body)
					node, officer := path.Split(r.URL.Path[1:])
					mu.Lock()
					defer mu.Unlock()
					if slices.Contains(c.refusedOn, officer) || slices.Contains(c.refusedOn, node) {
						w.WriteHeader(http.StatusBadGateway)
					} else if strings.Contains(string(body), "acknowledge") {
						got = append(got, officer)
					}
				})
				for _, cfg := range b.cfgs {
					cfg.Pages = []config.Page{{Name: "app", Kind: "http", Method: "POST", Body: "{text}",
						Headers: map[string]string{"Content-Type": "text/plain"}, URL: phones.URL + "/" + cfg.Node + "/{address}"}}
					for _, name := range c.addressed {
						cfg.Officers = append(cfg.Officers, config.Officer{Name: name, Addresses: map[string]string{"app": name}})
					}
				}
				leader := w.startPagedGroup()
				mu.Lock()
				if slices.Contains(c.refusedOn, "leader") {
					c.refusedOn = []string{leader + "/"}
				}
				mu.Unlock()
				ladder := b.Rungs(1)
				ladder.Receiving[0].Targets = []string{"XB-L1"}
				b.submit(t, 0, b.By(b.Header(hotline.KindLadder, now()), ladder, "A1"))
				w.sendFlashes(1)
				a.submit(t, 0, a.Text(now(), "XB", "can wait", routine))
				time.Sleep(20 * time.Second)
				for _, x := range untilPages(t, b, 0, 2) {
					if x.End == hotline.PageDelivered || x.End == hotline.PagePartly {
						t.Errorf("the log says %+v", x)
					}
				}
				mu.Lock()
				defer mu.Unlock()
				if !slices.Equal(got, c.want) {
					t.Errorf("paged: %v, want %v", got, c.want)
				}
			})
		})
	}
}
