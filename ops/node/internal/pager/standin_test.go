package pager

import (
	"bufio"
	"context"
	"encoding/json"
	"io"
	"maps"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/internal/attention"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/nodetest"
	"example.org/hotline/ops/node/page"
	"example.org/hotline/ops/party/config"
)

// services plays the services behind the channels phone and team.
type services struct {
	phoneIsDown atomic.Bool

	mu    sync.Mutex
	calls []hotline.Time // when the phone took a page
}

func (s *services) dial(_ context.Context, _, server string) (net.Conn, error) {
	isPhone := server == "127.0.0.1:0"
	if isPhone && s.phoneIsDown.Load() {
		return nil, net.ErrClosed
	}
	near, far := net.Pipe()
	go func() {
		defer far.Close()
		r, err := http.ReadRequest(bufio.NewReader(far))
		if err != nil {
			return
		}
		_, _ = io.Copy(io.Discard, r.Body)
		if isPhone {
			s.mu.Lock()
			s.calls = append(s.calls, wholeSeconds())
			s.mu.Unlock()
		}
		time.Sleep(answerTime)
		_, _ = io.WriteString(far, "HTTP/1.0 200 OK\r\n\r\n"+`{"topic":"l1"}`)
	}()
	return near, nil
}

// secondsOfCalls returns when the phone took each page.
func (s *services) secondsOfCalls(since hotline.Time) (list []int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, at := range s.calls {
		list = append(list, int((at-since)/second))
	}
	return list
}

const answerTime = 200 * time.Millisecond

// wholeSeconds is a clock that does not see the time which packets take.
func wholeSeconds() hotline.Time { return nodetest.Now() / second * second }

// pagerAt returns a pager of the node. XA-L1 has an address on the phone.
func pagerAt(t *testing.T, n *nodetest.Node) (*Pager, *services) {
	channels, err := page.Open(&config.Config{Pages: []config.Page{
		{Name: "phone", Kind: "http", Preset: "ntfy", URL: "http://127.0.0.1:0"},
		{Name: "team", Kind: "alertmanager", URL: "http://127.0.0.2:0"},
	}, Officers: []config.Officer{{Name: "XA-L1", Addresses: map[string]string{"phone": "l1"}}}})
	nodetest.Must(t, err)
	s := new(services)
	channels.DialWith(s.dial)
	t.Cleanup(func() { time.Sleep(time.Second) }) // for the last answers
	counter := func(labels ...string) *prometheus.CounterVec {
		return prometheus.NewCounterVec(prometheus.CounterOpts{Name: "count"}, labels)
	}
	pg := New(Config{Party: "XA", Node: n.Name, DataDir: t.TempDir(), Channels: channels, Store: n.Store, Log: nodetest.Log,
		Group: n.Group, Able: func(hotline.Duty, func(string) bool) []string { return nil },
		Now: wholeSeconds, Pulse: new(group.PulseMonitor), Officers: func() []*hotline.Officer { return n.Roster.Get().Officers },
		Substitutes: func(hotline.Duty, []string) []string { return nil },
		Pages:       counter("office", "status"), Attempts: counter("channel", "result"), Ends: counter("end")})
	nodetest.Go(t, pg.Pulse.Run)
	return pg, s
}

// urgentCall returns a call for XA-L1 that is due now, and pages once.
func urgentCall() attention.Call {
	now := wholeSeconds()
	d := desk.DutyView{Class: hotline.DutyAwait, Status: hotline.Actual, Precedence: hotline.Flash}
	c := attention.Call{Key: "key", Queue: "queue", Since: now, Due: now, Count: 1,
		Item: attention.Item{Item: desk.Item{DutyRow: d.Row()}, Pages: attention.Pages{From: now}}}
	c.Item.Cause = desk.CauseDuty
	c.Item.Who = []string{"XA-L1"}
	return c
}

// otherNode is what a node says when it is asked for its pages.
type otherNode struct {
	asLeader, asFollower outcome // of urgentCall; "" if it says nothing
	ahead                time.Duration
	refusal              hotline.Code
}

func (o otherNode) answer(*group.Request) *group.Reply {
	pages := []pageReport{{Name: "all"}}
	for name, result := range map[string]outcome{"queue": o.asLeader, "for queue": o.asFollower} {
		if result != "" {
			pages = append(pages, pageReport{Name: name, Officers: map[string]outcome{"XA-L1": result}})
		}
	}
	raw, _ := json.Marshal(pages)
	return &group.Reply{Code: o.refusal, Time: wholeSeconds() + group.Millis(o.ahead), Pages: raw}
}

// reported returns what the other nodes read about a page, or the zero value.
func reported(t *testing.T, pg *Pager, name string) pageReport {
	var list []pageReport
	nodetest.Must(t, json.Unmarshal(pg.ReportPages(), &list))
	if i := slices.IndexFunc(list, func(r pageReport) bool { return r.Name == name }); i >= 0 {
		return list[i]
	}
	return pageReport{}
}

// Promise: a follower asks its group, and sends a page that has not gone out once, in its turn.
func TestFollowerStandsIn(t *testing.T) {
	const limit = 2 * hotline.MaxClockSkew
	fails := otherNode{asLeader: failed}
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		nodes := w.Group(3)
		for name, c := range map[string]struct {
			self             int
			leader, follower otherNode
			want             []int // seconds
		}{
			"the leader itself":            {self: 0, leader: fails},
			"the leader has sent it":       {self: 1, leader: otherNode{asLeader: reached}},
			"it did so as a follower":      {self: 1, leader: otherNode{asLeader: failed, asFollower: reached}},
			"the other follower has":       {self: 1, leader: fails, follower: otherNode{asFollower: reached}},
			"the leader has failed":        {self: 1, leader: fails, want: []int{1}},
			"second in turn":               {self: 2, leader: fails, want: []int{4}},
			"the first does not answer":    {self: 2, leader: fails, follower: otherNode{refusal: hotline.CodeBusy}, want: []int{1}},
			"an odd clock comes last":      {self: 1, leader: otherNode{asLeader: failed, ahead: time.Hour}, want: []int{4}},
			"silent, its clock is ahead":   {self: 1, leader: otherNode{ahead: limit}, want: []int{13}},
			"silent, its clock is behind":  {self: 1, leader: otherNode{ahead: -limit}, want: []int{13}},
			"the leader does not answer":   {self: 1, leader: otherNode{refusal: hotline.CodeUnknown}, want: []int{13}},
			"the leader is too old to say": {self: 1, leader: otherNode{refusal: hotline.CodeMalformed}},
		} {
			nodes[0].Answer(c.leader.answer)
			nodes[1].Answer(c.follower.answer)
			nodes[2].Answer(c.follower.answer)
			pg, outside := pagerAt(t, nodes[c.self])
			call := urgentCall()
			s := &StandIn{Pager: pg, Calls: func() []attention.Call { return []attention.Call{call} }}
			stop := nodetest.Go(t, s.Run)
			time.Sleep(15 * time.Second)
			stop()
			if got := outside.secondsOfCalls(call.Due); !slices.Equal(got, c.want) {
				t.Errorf("%s: pages after %v seconds, want %v", name, got, c.want)
			}
		}
	})
}

// Promise: a follower whose own try fails makes the next a minute later. Its page ends with the
// need, and all that time its loops turn.
func TestStandInTriesAgainUntilTheNeedEnds(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		nodes := w.Group(2)
		nodes[0].Answer(otherNode{asLeader: spared}.answer)
		pg, outside := pagerAt(t, nodes[1])
		outside.phoneIsDown.Store(true)
		var turned sync.Map
		pg.Pulse.Hook = func(loop string) { turned.Store(loop, true) }
		call := urgentCall()
		var open atomic.Pointer[[]attention.Call]
		open.Store(&[]attention.Call{call})
		nodetest.Go(t, (&StandIn{Pager: pg, Calls: func() []attention.Call { return *open.Load() }}).Run)
		time.Sleep(4 * time.Second)
		if r := reported(t, pg, "for queue"); r.Officers["XA-L1"] != failed {
			t.Errorf("the leader's spare has the page, so ours should not: %+v", r)
		}
		outside.phoneIsDown.Store(false)
		time.Sleep(65 * time.Second)
		if got := outside.secondsOfCalls(call.Due); len(got) != 1 || got[0] < 60 {
			t.Errorf("pages after %v seconds", got)
		}
		open.Store(new([]attention.Call))
		time.Sleep(5 * time.Second)
		if r := reported(t, pg, "for queue"); r.Name != "" {
			t.Errorf("after the need has ended: %+v", r)
		}
		if loops := maps.Collect(turned.Range); len(loops) != 2 {
			t.Errorf("only these loops have turned: %v", loops)
		}
	})
}

// Promise: a follower that cannot catch up sends nothing from its old state, and says so until it
// has caught up or leads.
func TestStandInKnowsWhenItIsBehind(t *testing.T) {
	nodetest.Run(t, func(t *testing.T, w *nodetest.World) {
		ended, cancel := context.WithCancel(t.Context())
		cancel()
		for _, n := range w.Group(2) {
			pg, _ := pagerAt(t, n)
			s := &StandIn{Pager: pg, Calls: func() []attention.Call { return nil }, pages: &standInPages{Pager: pg}}
			s.behind.Store(true)
			if s.check(ended) != nil || s.CannotCatchUp() == n.Group.IsLeader() || pg.incidents.current {
				t.Errorf("%s without an answer: behind is %v", n.Name, s.CannotCatchUp())
			}
			s.check(t.Context())
			s.check(t.Context())
			if s.CannotCatchUp() || !pg.incidents.current {
				t.Errorf("%s stays behind", n.Name)
			}
		}
	})
}

// Promise: the pages in the leader's place go by urgency. A need that returns after its page has
// ended gets a new page, and an ended page begins no try.
func TestStandInPagesFollowTheirNeeds(t *testing.T) {
	s := &standInPages{Pager: newTestPager(t, func() hotline.Time { return dueAt })}
	request := func(p hotline.Precedence) *gap {
		describe := func() *openPage {
			return &openPage{substitutes: []string{"L1"}, Paging: ledger.Paging{Page: ledger.Effect{Precedence: p}}}
		}
		return &gap{need: &need{id: p.String(), describe: describe}, officers: []string{"L1"}, needsSpare: p == hotline.Flash}
	}
	both := []*gap{request(hotline.Routine), request(hotline.Flash)}
	if !s.request(both) || s.request(both) {
		t.Error("the pages should be due once")
	}
	open := s.open(dueAt)
	if len(open) != 2 || open[0].Page.Precedence != hotline.Flash {
		t.Fatalf("open: %+v", open)
	}
	if s.describe(&open[0]).substitutes == nil || s.describe(&open[1]).substitutes != nil {
		t.Error("substitutes should get every channel, unless a spare has the page")
	}
	s.request(nil)
	if list := s.open(dueAt); len(list) != 0 {
		t.Errorf("neither wanted nor begun: %+v", list)
	}
	for range 3 {
		s.keepOnly(nil)
	}
	if !s.request(both[:1]) || len(s.open(dueAt)) != 1 {
		t.Error("a need that has returned gets no page")
	}
	if s.record(t.Context(), &hotline.Page{Due: open[0].Page.Index, Routes: make([]hotline.PageRoute, 1)}) {
		t.Error("an ended page may begin")
	}
}

// Promise: a try stays due until its own repetition begins, whatever else is recorded meanwhile.
func TestTryIsPendingUntilItBegins(t *testing.T) {
	x := &standInPage{number: 1, serial: 2, try: tryDue}
	s := &standInPages{Pager: new(Pager), pages: []*standInPage{x}}
	s.Now = nodetest.Now
	for _, step := range []struct {
		record  hotline.Page
		pending bool
	}{
		{hotline.Page{Due: 1, Repeat: 1}, true},
		{hotline.Page{Due: 1, Repeat: 2, End: hotline.PageFailed}, true},
		{hotline.Page{Due: 1, Repeat: 2}, false},
	} {
		if !s.record(t.Context(), &step.record) || x.try.hasBegun() == step.pending {
			t.Errorf("after %+v, the state is %v", step.record, x.try)
		}
	}
}
