package node_test

import (
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/long"
)

var pagesSeed = flag.Uint64("pages.seed", 1, "seed of the faults in TestSamePagesOverEachChannel")

// pagingFault is what is wrong with XB's nodes for a whole night. XB-1 leads.
type pagingFault struct {
	refusing, hanging []string                       // the nodes on which every channel does that
	refusingOn        map[string][]string            // by channel: the nodes on which only it refuses
	channels          func(*testing.T) []config.Page // of the leader, in place of the usual ones
	frozen            bool                           // the leader's loops that page stand still
	short             bool                           // the night ends after the third rung, and has no flood
	later             time.Duration                  // how much later a page may come
}

// nightPages holds the times of a night's pages over one channel, by item, event, office and
// officer.
type nightPages map[string][]time.Duration

func isTimely(got, want, later time.Duration) bool {
	return got > want-2*time.Second && got <= want+later
}

// expectSame checks that a channel has got the wanted pages, and no others.
func (got nightPages) expectSame(t *testing.T, want nightPages, later time.Duration) {
	t.Helper()
	for page, times := range want {
		same := slices.EqualFunc(got[page], times, func(got, want time.Duration) bool { return isTimely(got, want, later) })
		if more := len(got[page]) - len(times); strings.HasPrefix(page, "flood") {
			same = len(got[page]) > 0 && -1 <= more && more <= 1
		}
		if !same {
			t.Errorf("%s: at %v, but from a healthy leader at %v", page, got[page], times)
		}
	}
	for page, times := range got {
		if want[page] == nil {
			t.Errorf("%s: at %v, but never from a healthy leader", page, times)
		}
	}
}

// expectBetween checks that a channel has got all the pages of least, and none more often than in
// most.
func (got nightPages) expectBetween(t *testing.T, channel string, least, most nightPages, later time.Duration) {
	t.Helper()
	for page, times := range least {
		for _, want := range times {
			stands := func(at time.Duration) bool { return isTimely(at, want, later) }
			if !slices.ContainsFunc(got[page], stands) {
				t.Errorf("%s over %s: at %v, but from a healthy leader at %v", page, channel, got[page], times)
			}
		}
	}
	for page, times := range got {
		if len(times) > len(most[page]) {
			t.Errorf("%s over %s: at %v, but it is due only at %v", page, channel, times, most[page])
		}
	}
}

// Promise: an officer gets the same pages at the same times, whichever node's channel works.
func TestSamePagesFromAnyNode(t *testing.T) {
	long.Test(t, "runs several groups for a long virtual time")
	t.Parallel()
	team := []string{"team"}
	want := playPagedNight(t, team, pagingFault{})["team"]
	for page, count := range map[string]int{"flash page desk XB-L1": 3, "flash page deputy XB-L2": 1,
		"flash page director XB-A1": 1, "flash page reminder XB-L1": 2, "exercise page desk XB-L1": 3,
		"priority page desk XB-L1": 3, "routine page desk XB-L1": 1, "draft draft releaser XB-R2": 3,
		"rejected rejected voice XB-L1": 3, "detection director-called director XB-A1": 3,
		" amendment authority XB-A1": 1} {
		if len(want[page]) != count {
			t.Errorf("a healthy leader sends %q at %v, want %d pages", page, want[page], count)
		}
	}
	const timeout = 2 * time.Second // of the channel
	leader, allButLast := []string{"XB-1"}, []string{"XB-1", "XB-2"}
	none := func(*testing.T) []config.Page { return nil }
	for name, fault := range map[string]pagingFault{
		"refuses":                {refusing: leader, later: 15 * time.Second},
		"hangs":                  {hanging: leader, later: timeout + 20*time.Second},
		"only syslog":            {channels: onlySyslog, later: 20 * time.Second},
		"no channel":             {channels: none, later: 20 * time.Second},
		"frozen":                 {frozen: true, later: 20 * time.Second},
		"two refuse":             {refusing: allButLast, later: 15 * time.Second},
		"two hang":               {hanging: allButLast, later: 2*timeout + 20*time.Second},
		"frozen and one refuses": {frozen: true, refusing: allButLast, later: 20 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			playPagedNight(t, team, fault)["team"].expectSame(t, want, fault.later)
		})
	}
}

// Promise: the same holds for each of several channels, in any order, whichever of them fails on
// whichever node. The first channel gets every page. A further one on which the officer has an
// address gets those that go over every channel. No channel gets a page twice.
func TestSamePagesOverEachChannel(t *testing.T) {
	long.Test(t, "runs several groups for a long virtual time")
	t.Parallel()
	healthy := playPagedNight(t, []string{"phone", "mail"}, pagingFault{short: true})
	all, everywhere := healthy["phone"], healthy["mail"]
	for _, officer := range []string{"XB-L1", "XB-L2"} {
		if page := "flash page desk " + officer; len(all[page]) != 3 || len(everywhere[page]) != 1 {
			t.Fatalf("a healthy leader sends %q at %v, and by mail at %v", page, all[page], everywhere[page])
		}
	}
	play := func(order []string, refusingOn map[string][]string) {
		t.Run(fmt.Sprint(order, refusingOn), func(t *testing.T) {
			const later = 15 * time.Second
			got := playPagedNight(t, order, pagingFault{refusingOn: refusingOn, short: true})
			got[order[0]].expectSame(t, all, later)
			for _, channel := range order[1:] {
				least := everywhere
				if channel == "team" {
					least = nil
				}
				got[channel].expectBetween(t, channel, least, all, later)
			}
		})
	}
	play([]string{"phone", "mail"}, map[string][]string{"phone": {"XB-1"}})
	// Each channel works on some node, and at least one fails on the leader.
	faults := [][]string{nil, {"XB-1"}, {"XB-1", "XB-2"}, {"XB-1", "XB-3"}, {"XB-2"}, {"XB-2", "XB-3"}}
	draw := rand.New(rand.NewPCG(*pagesSeed, 0))
	for _, order := range ordersOf([]string{"phone", "mail", "team"}) {
		refusingOn := map[string][]string{}
		for _, channel := range order {
			refusingOn[channel] = faults[draw.IntN(len(faults))]
		}
		refusingOn[order[draw.IntN(len(order))]] = faults[1+draw.IntN(3)]
		play(order, refusingOn)
	}
}

// ordersOf returns each order of one or more of the names.
func ordersOf(names []string) (orders [][]string) {
	for i, first := range names {
		orders = append(orders, []string{first})
		for _, rest := range ordersOf(slices.Delete(slices.Clone(names), i, i+1)) {
			orders = append(orders, append([]string{first}, rest...))
		}
	}
	return orders
}

func onlySyslog(t *testing.T) []config.Page {
	l := simulationOf(t).listen()
	t.Cleanup(func() { l.Close() })
	go func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			_, _ = io.ReadAtLeast(c, make([]byte, 4096), 1)
			c.Close()
		}
	}()
	return []config.Page{{Name: "log", Kind: "syslog", Server: l.Addr().String(), TLS: "none"}}
}

// playPagedNight gives XB one item of each kind, and then a flood. Its officers sleep throughout.
// They have an address on each channel but "team". The result holds the pages by channel.
func playPagedNight(t *testing.T, channels []string, fault pagingFault) map[string]nightPages {
	pages := map[string]nightPages{}
	simulate(t, func(t *testing.T) {
		terms := hotlinetest.Terms("crisis")
		terms.Acknowledge[0] = (250 * time.Second).Milliseconds()
		terms.Acknowledge[2] = (40 * time.Minute).Milliseconds()
		w := prepare(t, terms, 3, "XA", "XB", "XC")
		a, b, c := w.parties["XA"], w.parties["XB"], w.parties["XC"]
		services := b.subscribe(t, channels)
		if fault.channels != nil {
			b.cfgs[0].Pages = fault.channels(t)
		}
		w.startAll(c)
		freezers := w.startFreezable()
		if first := b.leader(t); first != 0 {
			if err := b.nodes[first].HandOver(t.Context(), "XB-1"); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(5 * time.Second)
		if fault.frozen {
			for _, f := range freezers[1:] {
				f.freeze(t, "pages to technicians") // so that no follower takes the lead
			}
			time.Sleep(5 * time.Second)
			freezers[0].freeze(t, "pages of the ladders")
			freezers[0].freeze(t, "pages beyond the ladders")
		}
		time.Sleep(time.Until(time.Now().Truncate(time.Second).Add(2100 * time.Millisecond)))

		var mu sync.Mutex
		began, taken := time.Now(), map[*receivedPage]time.Duration{}
		for _, service := range services {
			service.refuse(func(x receivedPage) bool {
				if slices.Contains(fault.hanging, x.Node) {
					<-t.Context().Done()
					return true
				}
				if slices.Contains(fault.refusing, x.Node) || slices.Contains(fault.refusingOn[service.Name], x.Node) {
					return true
				}
				mu.Lock()
				defer mu.Unlock()
				x.Channel = service.Name
				taken[&x] = time.Since(began).Round(time.Second)
				return false
			})
		}
		items := w.raiseEachKindOfItem()
		flood, length := 12, 9*time.Minute-5*time.Second
		if fault.short {
			flood, length = 0, 145*time.Second
			time.Sleep(5 * time.Second) // for the statements to arrive
		}
		for i := range flood {
			st := c.Text(now(), "XB", fmt.Sprint("again ", i), flash)
			c.submit(t, 0, st)
			items[st.ID.String()] = "flood"
			time.Sleep(2 * time.Second)
		}
		for i := range a.nodes { // the test is quicker without them
			a.stop(t, i)
			c.stop(t, i)
		}
		time.Sleep(time.Until(began.Add(length)))
		if b.leader(t) != 0 {
			t.Fatal("the lead has moved")
		}

		mu.Lock()
		defer mu.Unlock()
		for _, channel := range channels {
			pages[channel] = nightPages{}
		}
		for x, at := range taken {
			over := pages[x.Channel]
			for _, officer := range x.Targets {
				page := strings.Join([]string{items[x.Statement], x.Event, x.Office, officer}, " ")
				over[page] = append(over[page], at)
				slices.Sort(over[page])
			}
		}
	})
	return pages
}

// subscribe gives each node of the party these channels, and each officer an address on all of them
// but "team".
func (p *party) subscribe(t *testing.T, channels []string) (services []*onCall) {
	for _, channel := range channels {
		services = append(services, newOnCall(t, channel))
	}
	for _, cfg := range p.cfgs {
		for _, service := range services {
			cfg.Pages = append(cfg.Pages, service.Page)
		}
		for _, o := range p.page.Officers {
			addresses := map[string]string{}
			for _, channel := range channels {
				if channel != "team" {
					addresses[channel] = o.Name
				}
			}
			cfg.Officers = append(cfg.Officers, config.Officer{Name: o.Name, Addresses: addresses})
		}
	}
	return services
}

// raiseEachKindOfItem makes XB page for various reasons, and returns their names by statement.
func (w *network) raiseEachKindOfItem() map[string]string {
	t, a, b, c := w.t, w.parties["XA"], w.parties["XB"], w.parties["XC"]
	items := map[string]string{}
	named := func(name string, st *hotline.Statement) *hotline.Statement {
		items[st.ID.String()] = name
		return st
	}
	a.submit(t, 0, named("flash", a.Text(now(), "XB", "1", flash)))
	a.submit(t, 0, named("exercise", a.Text(now(), "XB", "2", flash, hotlinetest.Status(hotline.Exercise))))
	a.submit(t, 0, named("priority", a.Text(now(), "XB", "3", hotlinetest.Precedence(hotline.Priority))))
	a.submit(t, 0, named("routine", a.Text(now(), "XB", "4", routine)))
	named("draft", b.draftFlash(t))

	detection := named("detection", b.Detection(now()))
	b.submit(t, 0, detection)
	call := hotline.CaseNote{Case: hotlinetest.CaseOf(detection), Act: hotline.NoteCalls}
	if _, err := b.note(t, 0, "L1", b.page, call, ""); err != nil {
		t.Fatal(err)
	}

	events := b.watch(t, 0)
	alert := named("alert", w.warn("XA", "XB"))
	wait(t, events, hasEvent(desk.EventReceived, alert))
	stray := named("rejected", b.Text(now(), "XC", "5", flash, hotlinetest.In(*alert.Header.Case)))
	r, err := b.nodes[0].ProposeUnverified(t.Context(), &ledger.Command{Type: ledger.Submit, Statement: stray.Raw})
	if err != nil || r.Code != "" {
		t.Fatal(r, err)
	}

	next := a.Convention.Convention
	next.Version, next.Previous, next.Terms.Assess = 2, a.Convention.Hash, 90_000
	next.ValidFrom = now() + hotline.Time(time.Hour.Milliseconds())
	a.publish(t, hotlinetest.SignConvention(a.Convention, &next, a.Party, c.Party))
	return items
}
