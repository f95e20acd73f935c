package node

import (
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/ops/node/internal/group"
)

// The health of the lines to peers (SPEC §6.12) has two sources. Results of line tests are in the
// ledger and the same on every node. The state of the connections is local to each node.

// lineStats holds what this node has measured about each node of its peers.
type lineStats struct {
	now func() hotline.Time

	mu       sync.Mutex
	nodes    map[nodeKey]nodeStats
	receipts map[hotline.Party]hotline.Time // when the newest receipt of each peer was committed
}

type nodeKey struct {
	party hotline.Party
	name  string
}

type nodeStats struct {
	ahead   hotline.Time // peer's clock minus this node's, in milliseconds
	greeted hotline.Time // when the peer's clock offset was measured; 0 if never
	taken   uint64       // line tests from this node that the peer's node accepted
	takenAt hotline.Time
	failed  uint64 // number of line tests that failed
}

func newLineStats(now func() hotline.Time) *lineStats {
	return &lineStats{now: now, nodes: map[nodeKey]nodeStats{}, receipts: map[hotline.Party]hotline.Time{}}
}

func (b *lineStats) updateNodeStats(p hotline.Party, name string, f func(*nodeStats)) {
	b.mu.Lock()
	defer b.mu.Unlock()
	x := b.nodes[nodeKey{p, name}]
	f(&x)
	b.nodes[nodeKey{p, name}] = x
}

func (b *lineStats) statsOfNode(p hotline.Party, name string) nodeStats {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.nodes[nodeKey{p, name}]
}

// pruneUnknownNodes forgets the nodes that are no longer among the peers.
func (b *lineStats) pruneUnknownNodes(peers []link.Peer) {
	b.mu.Lock()
	defer b.mu.Unlock()
	nodes := map[nodeKey]nodeStats{}
	for _, p := range peers {
		for _, n := range p.Nodes {
			if x, ok := b.nodes[nodeKey{p.Party, n.Name}]; ok {
				nodes[nodeKey{p.Party, n.Name}] = x
			}
		}
	}
	b.nodes = nodes
}

// recordHello estimates the peer's clock offset from its answer to a hello, assuming that it
// answered halfway through the round trip.
func (b *lineStats) recordHello(p hotline.Party, name string, a *link.Answer, roundTrip time.Duration) {
	if a.Time == 0 { // the field is optional
		return
	}
	now := b.now()
	b.updateNodeStats(p, name, func(x *nodeStats) {
		x.ahead, x.greeted = a.Time-(now-group.Millis(roundTrip)/2), now
	})
}

// clockOffsets returns how far each peer's clock is ahead of ours, by its connected nodes that have
// stated a time since the given one. The node that is closest to our time speaks for its party.
func (b *lineStats) clockOffsets(lines []link.PeerStatus, since hotline.Time) map[hotline.Party]time.Duration {
	offsets := map[hotline.Party]time.Duration{}
	for _, p := range lines {
		for _, node := range p.Nodes {
			x := b.statsOfNode(p.Party, node.Node)
			if node.Answered.IsZero() || x.greeted == 0 || x.greeted < since {
				continue
			}
			ahead := time.UnixMilli(int64(x.ahead)).Sub(time.UnixMilli(0)) // which cannot overflow
			if other, ok := offsets[p.Party]; !ok || ahead.Abs() < other.Abs() {
				offsets[p.Party] = ahead
			}
		}
	}
	return offsets
}

func (b *lineStats) recordReceipt(p hotline.Party) {
	now := b.now()
	b.mu.Lock()
	defer b.mu.Unlock()
	b.receipts[p] = now
}

func (b *lineStats) lastReceipt(p hotline.Party) hotline.Time {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.receipts[p]
}

// recordLineTest records whether a peer's node accepted a line test.
func (b *lineStats) recordLineTest(p hotline.Party, nodeName string, accepted bool, at hotline.Time) {
	b.updateNodeStats(p, nodeName, func(x *nodeStats) {
		if accepted {
			x.taken, x.takenAt = x.taken+1, at
		} else {
			x.failed++
		}
	})
}

// maxLinkError limits, in bytes, the error text that tells a desk why a connection is down.
const maxLinkError = 120

func (b *lineStats) nodeViews(p link.PeerStatus) []desk.NodeView {
	list := make([]desk.NodeView, 0, len(p.Nodes))
	for _, x := range p.Nodes {
		seen := b.statsOfNode(p.Party, x.Node)
		list = append(list, desk.NodeView{Node: x.Node, Link: desk.LinkState(x.State),
			Since: hotline.TimeOf(x.Since),
			RTT:   uint64(x.RTT.Microseconds()), Ahead: int64(seen.ahead), Greeted: seen.greeted,
			Taken: seen.taken, TakenAt: seen.takenAt,
			Failed: seen.failed, Error: truncateUTF8(x.LastError, maxLinkError)})
	}
	return list
}

// truncateUTF8 shortens text to at most the given number of bytes without splitting a character.
// Invalid UTF-8 would make a whole CBOR reply undecodable.
func truncateUTF8(text string, bytes int) string {
	return strings.ToValidUTF8(text[:min(len(text), bytes)], "")
}

// fillLineTestResults copies the results of line tests into a peer's view.
func fillLineTestResults(pair *ledger.Pair, v *desk.PeerView) {
	v.Tested, v.Missed = pair.Tested, pair.Missed
	v.Asked, v.RoundTrip, v.Heard = pair.Asked, uint64(pair.RoundTrip), pair.Heard
	v.Here, v.There = desk.ManView(pair.Here), desk.ManView(pair.There)
	for _, d := range pair.Duties {
		if d.Overdue && (d.Class == hotline.DutyLineAnswered || d.Class == hotline.DutyLineHeard) {
			v.Rings = append(v.Rings, d.Class)
		}
	}
}

// lineCollector computes the metrics of lines and contact data on each scrape.
type lineCollector struct {
	party string
	// read returns the state of the line to each peer, and the time at which our directory last
	// confirmed our contact data.
	read func() (peers []desk.PeerView, contactsConfirmedAt hotline.Time)
}

func newLineMetricDesc(name, help string, labels ...string) *prometheus.Desc {
	return prometheus.NewDesc("hotline_"+name, help, labels, nil)
}

var (
	descUp = newLineMetricDesc("line_up",
		"1 while this node has a connection to the peer's node on which hellos are answered.", "peer", "node")
	descSilent = newLineMetricDesc("line_silent",
		"1 while this node has a connection to the peer's node on which hellos are not answered.", "peer", "node")
	descSince = newLineMetricDesc("line_since_seconds",
		"When the connection to the peer's node came or went, in seconds since 1970.", "peer", "node")
	descRTT = newLineMetricDesc("line_rtt_seconds", "Smoothed round trip of packets to the peer's node; 0 while down.",
		"peer", "node")
	descAhead = newLineMetricDesc("line_clock_ahead_seconds",
		"How far the clock of the peer's node is ahead of this one's, by its newest hello.", "peer", "node")
	descTested = newLineMetricDesc("line_tested_seconds",
		"Our newest line test that was answered, in seconds since 1970; 0 if none.", "peer")
	descTrip = newLineMetricDesc("line_round_trip_seconds",
		"From that test to its reply, through both ledgers.", "peer")
	descHeard = newLineMetricDesc("line_heard_seconds",
		"Newest line test of the peer, in seconds since 1970; 0 if none.", "peer")
	descMissed = newLineMetricDesc("line_missed", "Consecutive line tests of ours without a reply.", "peer")
	descRings  = newLineMetricDesc("line_alarm",
		"1 while the alarm of a direction rings: answered (our tests) or heard (the peer's).", "peer", "direction")
	descManned = newLineMetricDesc("watch_test_seconds",
		"When a person here, or there, last acknowledged a TEST, in seconds since 1970; 0 if never.", "peer", "side")
	descConfirmed = newLineMetricDesc("contacts_confirmed_seconds",
		"When a party's directory last confirmed its contact data, in seconds since 1970; 0 if never.", "party")
)

// Describe implements prometheus.Collector.
func (c *lineCollector) Describe(out chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{descUp, descSilent, descSince, descRTT, descAhead,
		descTested, descTrip, descHeard,
		descMissed, descRings, descManned, descConfirmed} {
		out <- d
	}
}

// Collect implements prometheus.Collector.
func (c *lineCollector) Collect(out chan<- prometheus.Metric) {
	gauge := func(d *prometheus.Desc, v float64, labels ...string) {
		out <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, labels...)
	}
	peers, own := c.read()
	gauge(descConfirmed, millisToSeconds(own), c.party)
	for i := range peers {
		collectPeerMetrics(&peers[i], gauge)
	}
}

func collectPeerMetrics(p *desk.PeerView, gauge func(*prometheus.Desc, float64, ...string)) {
	peer := string(p.Party)
	for _, x := range p.Nodes {
		gauge(descUp, boolGauge(x.Link == desk.LinkUp && p.Link == desk.LinkUp), peer, x.Node)
		gauge(descSilent, boolGauge(x.Link == desk.LinkSilent), peer, x.Node)
		gauge(descSince, millisToSeconds(x.Since), peer, x.Node)
		gauge(descRTT, float64(x.RTT)/1e6, peer, x.Node)
		if x.Greeted != 0 {
			gauge(descAhead, float64(x.Ahead)/1000, peer, x.Node)
		}
	}
	gauge(descTested, millisToSeconds(p.Tested), peer)
	gauge(descTrip, float64(p.RoundTrip)/1000, peer)
	gauge(descHeard, millisToSeconds(p.Heard), peer)
	gauge(descMissed, float64(p.Missed), peer)
	gauge(descRings, boolGauge(slices.Contains(p.Rings, hotline.DutyLineAnswered)), peer, "answered")
	gauge(descRings, boolGauge(slices.Contains(p.Rings, hotline.DutyLineHeard)), peer, "heard")
	gauge(descManned, millisToSeconds(p.Here.At), peer, "here")
	gauge(descManned, millisToSeconds(p.There.At), peer, "there")
	gauge(descConfirmed, millisToSeconds(p.Confirmed), peer)
}

func millisToSeconds(t hotline.Time) float64 { return float64(t) / 1000 }

func boolGauge(b bool) float64 {
	if b {
		return 1
	}
	return 0
}
