package node_test

import (
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/quick"
)

var routine = hotlinetest.Precedence(hotline.Routine)

// during lets virtual time pass, and returns the pages that have come with a text in their summary.
func (b *webhook) during(d time.Duration, text string) (list []receivedPage) {
	for end := time.After(d); ; {
		select {
		case x := <-b.got:
			if x.Event != "over" && strings.Contains(x.Summary, text) {
				list = append(list, x)
			}
		case <-end:
			return list
		}
	}
}

// Promise: a clock that starts fast is loud on both sides. After its correction the log's time
// stands still, but ladders and reminders keep their pace.
func TestPagesFollowElapsedTime(t *testing.T) {
	quick.Omit(t, "runs nodes for a long virtual time")
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		a, b := w.parties["XA"], w.parties["XB"]
		bell, start := newWebhook(t, nil), time.Now()
		b.cfgs[0].Pages = []config.Page{bell.channel(t, "bell")}
		var ahead atomic.Int64
		ahead.Store(int64(time.Hour))
		var o node.Options
		o.ReadClocks(func() (time.Time, time.Duration) {
			return time.Now().Add(time.Duration(ahead.Load())), time.Since(start)
		})
		w.startAll(a)
		b.nodes = append(b.nodes, w.startWith(b.cfgs[0], o))
		w.ready()
		awaitFindingText(t, a.nodes[0], "clock-contradicted", "XB is 1h0m0s ahead")
		awaitFindingText(t, b.nodes[0], "clock-contradicted", "XA is 1h0m0s behind")
		bell.until(t, "the clock", func(x receivedPage) bool { return strings.Contains(x.Duty, "clock-contradicted") })
		ahead.Store(0)
		bell.until(t, "the log's time", func(x receivedPage) bool { return strings.Contains(x.Duty, "log-time-ahead") })

		theirs, ours := a.Text(now(), "XB", "theirs", flash), b.Text(now(), "XA", "ours", flash)
		a.submit(t, 0, theirs)
		b.submit(t, 0, ours)
		var offices []string
		for _, x := range bell.during(9*time.Minute, "FLASH") {
			offices = append(offices, x.Office)
			if !strings.Contains(x.Summary, "Act at once") || strings.Contains(x.Summary, "before it arrived") {
				t.Errorf("the page trusts the log's time: %s", x.Summary)
			}
		}
		if want := []string{"desk", "desk", "desk", "deputy", "second-site"}; !slices.Equal(offices, want) {
			t.Errorf("pages before the deadline: %v, want %v", offices, want)
		}
		b.submit(t, 0, b.Acknowledgement(now(), theirs))
		bell.wakes(t, "telephone", "XB-L1", ours)
		if list := bell.during(2*time.Minute, theirs.ID.Short()); list != nil {
			t.Errorf("what was acknowledged pages: %+v", list)
		}
	})
}

// Promise: a peer that lies about the time, in either direction and again and again, moves no
// deadline of ours, stops no receipt, and pages the technician only a few times.
func TestPeerLiesAboutTheTime(t *testing.T) {
	quick.Omit(t, "runs nodes for a long virtual time")
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		a, b := w.parties["XA"], w.parties["XB"]
		bell := w.startPaged(a)
		var ahead atomic.Int64
		b.nodes = append(b.nodes, w.startAt(b.cfgs[0], func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }))
		w.ready()
		var paged []int
		for _, lie := range []time.Duration{-time.Hour, time.Hour, -3 * time.Hour, 3 * time.Hour} {
			ahead.Store(int64(lie))
			awaitFindingText(t, a.nodes[0], "clock-contradicted", lie.Abs().String())
			sent := now()
			theirs, ours := b.Text(sent+hotline.Time(lie.Milliseconds()), "XA", "theirs", flash), a.Text(sent, "XB", "ours", routine)
			for p, st := range map[*party]*hotline.Statement{a: ours, b: theirs} {
				seen := p.watch(t, 0)
				p.submit(t, 0, st)
				wait(t, seen, hasEvent(desk.EventSettled, st))
			}
			page := bell.wakes(t, "page", "XA-L1", theirs)
			if term := page.Due.Sub(time.UnixMilli(int64(sent))); term.Round(time.Minute) != 10*time.Minute || page.Overdue {
				t.Errorf("after a lie of %v we have %v to acknowledge: %+v", lie, term, page)
			}
			if old := strings.Contains(page.Summary, " h before it arrived"); old != (lie < 0) {
				t.Errorf("a statement that is dated %v from now pages as %q", lie, page.Summary)
			}
			paged = append(paged, len(bell.during(2*time.Minute, "clock-contradicted")))
			if slices.ContainsFunc(a.status(t).Duties, func(d desk.DutyView) bool { return d.Overdue }) {
				t.Errorf("a lie of %v has made a duty overdue: %+v", lie, a.status(t).Duties)
			}
			a.submit(t, 0, a.Acknowledgement(now(), theirs))
			ahead.Store(0)
			time.Sleep(11 * time.Minute) // the finding is forgotten
		}
		if !slices.Equal(paged, []int{1, 1, 1, 0}) {
			t.Errorf("pages to the technician for each lie: %v", paged)
		}
	})
}

// Promise: the last node of three pages for an open FLASH once a term, says that its view may be
// old, and ends that page when a leader returns.
func TestNodeWithoutLeaderPages(t *testing.T) {
	quick.Omit(t, "a long story of several nodes")
	t.Parallel()
	simulate(t, func(t *testing.T) {
		terms := hotlinetest.Terms("crisis")
		terms.Acknowledge[0] = (2 * time.Minute).Milliseconds()
		w := prepare(t, terms, 3, "XA", "XB")
		a, b := w.parties["XA"], w.parties["XB"]
		w.startAll(a)
		bell := w.startPaged(b)
		w.ready()
		st := a.Text(now(), "XB", "urgent", flash)
		a.submit(t, 0, st)
		a.submit(t, 0, a.Text(now(), "XB", "can wait", routine))
		until(t, "the FLASH at XB-1", func() bool { return b.hasDuty(t, st.ID) })
		for i := range a.nodes {
			a.stop(t, i)
		}
		b.stop(t, 1)
		b.stop(t, 2)
		list := bell.during(4*time.Minute, "may be out of date: telephone XA")
		if len(list) != 2 || list[1].Statement != st.ID.String() || !slices.Contains(list[1].Targets, "XB-L1") {
			t.Fatalf("want a page after one minute and after three: %+v", list)
		}
		b.nodes[1] = w.start(b.cfgs[1])
		bell.ends(t, list[1])
	})
}

// Promise: a wrong clock does not let a telephone call silence a FLASH that was sent after it.
func TestWrongClockExtendsNoTake(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 1, "XA", "XB")
		a := w.parties["XA"]
		bell := w.startPaged(a)
		w.startAll(w.parties["XB"])
		w.ready()
		a.submit(t, 0, a.Text(now(), "XB", "before", flash))
		a.commit(t, 0, 0, &desk.Request{Take: &desk.TakeRequest{Peer: "XB"}})
		time.Sleep(time.Second)
		after := a.Text(now(), "XB", "after", flash)
		a.submit(t, 0, after)
		for _, ahead := range []time.Duration{time.Hour, 0} {
			bell.during(5*time.Second, "")
			a.stop(t, 0)
			a.nodes[0] = w.startAt(a.cfgs[0], func() time.Time { return time.Now().Add(ahead) })
		}
		bell.wakes(t, "telephone", "XA-L1", after)
	})
}

// Promise: if deadlines wait because no two clocks agree, the leader's readiness says so.
func TestUnprovenTimeIsAFinding(t *testing.T) {
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := prepare(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		a, b := w.parties["XA"], w.parties["XB"]
		w.startAll(a)
		var apart atomic.Int64
		for i, cfg := range b.cfgs {
			b.nodes = append(b.nodes, w.startAt(cfg, func() time.Time {
				return time.Now().Add(time.Duration(apart.Load() * int64(i+1)))
			}))
		}
		w.ready()
		st := a.Text(now(), "XB", "urgent", flash)
		a.submit(t, 0, st)
		until(t, "the duty", func() bool { return b.hasDuty(t, st.ID) })
		apart.Store(int64(time.Hour))
		time.Sleep(30 * time.Second)
		// The finding for a mere difference has the same code, but names two nodes.
		isUnproven := func(f ready.Finding) bool { return f.Code == ready.ClockWrong && len(f.About) == 1 }
		if list := b.nodes[b.leader(t)].Ready().Findings; !slices.ContainsFunc(list, isUnproven) {
			t.Errorf("the leader's findings: %+v", list)
		}
	})
}

// Promise: one node of three with a wrong clock, slow or fast, hands the lead on before it commits
// or pages anything. While no majority of clocks agrees, it leads and pages, and hands over as soon
// as one does.
func TestLeaderWithAWrongClockHandsOver(t *testing.T) {
	quick.Omit(t, "a long story of several nodes")
	t.Parallel()
	for _, skew := range []time.Duration{-time.Hour, 24 * time.Hour} {
		simulate(t, func(t *testing.T) {
			w := prepare(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
			a, b := w.parties["XA"], w.parties["XB"]
			a.nodes = append(a.nodes, w.start(a.cfgs[0]), w.start(a.cfgs[1]))
			bell := w.startPaged(b)
			until(t, "a leader", func() bool { return b.status(t).Leader != "" })
			const odd = 2
			b.stop(t, odd)
			b.nodes[odd] = w.startAt(b.cfgs[odd], func() time.Time { return time.Now().Add(skew) })
			open := a.Text(now(), "XB", "open", flash)
			a.submit(t, 0, open)
			bell.wakes(t, "page", "XB-L1", open)
			time.Sleep(20 * time.Second)

			if err := b.nodes[b.leader(t)].HandOver(t.Context(), "XB-3"); err != nil {
				t.Fatal(err)
			}
			sent := time.Now()
			during := a.Text(now(), "XB", "during the election", flash)
			a.submit(t, 0, during)
			var due time.Time
			for _, x := range bell.during(time.Minute, "FLASH") {
				if x.Overdue || x.Node == "XB-3" {
					t.Errorf("a clock that is %v ahead pages: %+v", skew, x)
				} else if x.Statement == during.ID.String() {
					due = x.Due
				}
			}
			if term := due.Sub(sent); term.Round(10*time.Second) != 10*time.Minute {
				t.Errorf("a clock that is %v ahead leaves %v to acknowledge", skew, term)
			}

			leader := b.leader(t)
			b.stop(t, 1-leader)
			if err := b.nodes[leader].HandOver(t.Context(), "XB-3"); err != nil {
				t.Fatal(err)
			}
			bell.until(t, "the FLASH, from XB-3", func(x receivedPage) bool { return x.Node == "XB-3" && x.Peer == "XA" })
			b.nodes[1-leader] = w.start(b.cfgs[1-leader])
			until(t, "another leader", func() bool { return b.leader(t) != odd })
		})
	}
}
