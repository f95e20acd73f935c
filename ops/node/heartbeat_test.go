package node_test

import (
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/config"
)

// monitor is the outside service. Each node calls it with its own name as the path. Heartbeats use
// real sockets, so it runs outside the simulation, whose time stands still during each call.
type monitor struct {
	url    string
	beats  chan string
	broken atomic.Bool
}

func startMonitor(t *testing.T) *monitor {
	m := &monitor{beats: make(chan string, 4096)}
	m.url = serveHTTP(t, func(w http.ResponseWriter, r *http.Request) {
		if m.broken.Load() {
			w.WriteHeader(http.StatusNotFound)
			return
		}
		m.beats <- r.URL.Path[1:]
	}).URL
	return m
}

// prepare gives the nodes of XB a heartbeat and the channels. XA never runs, so XB's only line is
// down.
func (m *monitor) prepare(t *testing.T, size int, channels ...config.Page) (*network, *party) {
	w := prepare(t, hotlinetest.Terms("crisis"), size, "XA", "XB")
	for _, c := range w.parties["XB"].cfgs {
		c.Pages = channels
		c.Heartbeat = config.Heartbeat{URL: m.url + "/" + c.Node, Every: config.Duration{Duration: time.Second}}
	}
	return w, w.parties["XB"]
}

// next drops the heartbeats so far, and returns the node that sends the next one.
func (m *monitor) next(t *testing.T) string {
	t.Helper()
	m.drain()
	until(t, "a heartbeat", func() bool { return len(m.beats) > 0 })
	return <-m.beats
}

func (m *monitor) drain() (count int) {
	for ; len(m.beats) > 0; count++ {
		<-m.beats
	}
	return count
}

// awaitFindingText waits until the node's finding of this code holds text; "" waits for its end.
func awaitFindingText(t *testing.T, n *node.Node, code ready.Code, text string) {
	t.Helper()
	for end := time.Now().Add(deadline); ; time.Sleep(50 * time.Millisecond) {
		list := n.Ready().Findings
		i := slices.IndexFunc(list, func(f ready.Finding) bool { return f.Code == code })
		if i < 0 && text == "" || i >= 0 && text != "" && strings.Contains(list[i].Text, text) {
			return
		}
		if time.Now().After(end) {
			t.Fatalf("waiting for %s %q: %v", code, text, list)
		}
	}
}

// Promise: the heartbeat needs no peer and outlives a leader, but stops when the quorum is lost.
func TestHeartbeatFollowsTheQuorum(t *testing.T) {
	t.Parallel()
	m := startMonitor(t)
	simulate(t, func(t *testing.T) {
		w, xb := m.prepare(t, 3, newWebhook(t, nil).channel(t, "hook"))
		w.startAll(xb)
		running := map[string]*node.Node{}
		for i, c := range xb.cfgs {
			running[c.Node] = xb.nodes[i]
		}
		stop := func(name string) {
			if err := running[name].Close(); err != nil {
				t.Fatal(err)
			}
			delete(running, name)
		}
		stop(m.next(t))
		leader := m.next(t)
		for running[leader] == nil { // the last request of the former leader was still on its way
			leader = m.next(t)
		}
		for name := range running {
			if name != leader {
				stop(name)
			}
		}
		awaitFindingText(t, running[leader], ready.NoLeader, "no leader")
		m.drain()
		time.Sleep(3 * time.Second) // only time can show that nothing comes
		if n := m.drain(); n > 0 {
			t.Errorf("%d heartbeats without a quorum", n)
		}
	})
}

// Promise: heartbeats add nothing to the log. One that the service refuses is a finding, which does
// not give the address away, and ends by itself.
func TestFailingHeartbeatIsAFinding(t *testing.T) {
	t.Parallel()
	m := startMonitor(t)
	simulate(t, func(t *testing.T) {
		w, xb := m.prepare(t, 1, newWebhook(t, nil).channel(t, "hook"))
		w.startAll(xb)
		m.next(t)
		m.next(t)
		size := func() uint64 {
			re, err := xb.ask(t, 0, &desk.Request{Status: &desk.StatusRequest{}})
			if err != nil {
				t.Fatal(err)
			}
			return re.Status.Size
		}
		before := size()
		m.next(t)
		m.next(t)
		if after := size(); after != before {
			t.Errorf("the log grew from %d to %d entries", before, after)
		}
		m.broken.Store(true)
		awaitFindingText(t, xb.nodes[0], ready.HeartbeatFails, "XB-1: no heartbeat is sent: the server answers 404 Not Found")
		m.broken.Store(false)
		awaitFindingText(t, xb.nodes[0], ready.HeartbeatFails, "")
	})
}

// Promise: a group that can wake nobody sends no heartbeat, even if it can still write to a chat.
func TestHeartbeatNeedsAChannelThatWakes(t *testing.T) {
	t.Parallel()
	m := startMonitor(t)
	simulate(t, func(t *testing.T) {
		dead := newWebhook(t, func(receivedPage) int { return http.StatusBadGateway }).channel(t, "hook")
		chat := serveHTTP(t, func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte("ok")) })
		w, xb := m.prepare(t, 1, config.Page{Name: "chat", Kind: "http", Preset: "mattermost", URL: chat.URL,
			Secret: dead.Secret, To: []string{"duty"}}, dead)
		w.startAll(xb)
		awaitFindingText(t, xb.nodes[0], ready.HeartbeatFails, "no page channel that wakes people works")
		awaitFindingText(t, xb.nodes[0], ready.ChannelFails, "the page channel hook of")
		m.drain()
		time.Sleep(3 * time.Second) // only time can show that nothing comes
		if n := m.drain(); n > 0 {
			t.Errorf("%d heartbeats without a working channel", n)
		}
	})
}
