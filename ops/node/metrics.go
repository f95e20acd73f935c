package node

import (
	"runtime"
	"slices"
	"strconv"

	"github.com/prometheus/client_golang/prometheus"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/attention"
	"example.org/hotline/ops/node/internal/readiness"
	"example.org/hotline/ops/party/config"
)

// metrics holds the Prometheus metrics. They reveal no content, but they do show when a party is
// busy, so they are served on loopback only.
type metrics struct {
	registry *prometheus.Registry

	unproven, leaderChanges prometheus.Counter
	syncs, commits          prometheus.Histogram

	events, refused, attempts, lineTests *prometheus.CounterVec
	witnessed, cosignatures, record      *prometheus.CounterVec
	sensorLines, sensorHits, sensorGaps  *prometheus.CounterVec
	pages, pageAttempts, pageEnds        *prometheus.CounterVec
	nodeUp                               *prometheus.GaugeVec
}

func newMetrics(n *Node) *metrics {
	m := &metrics{registry: prometheus.NewRegistry()}
	counter := func(name, help string, labels ...string) *prometheus.CounterVec {
		c := prometheus.NewCounterVec(prometheus.CounterOpts{Namespace: "hotline", Name: name, Help: help}, labels)
		m.registry.MustRegister(c)
		return c
	}
	gauge := func(name, help string, labels ...string) *prometheus.GaugeVec {
		g := prometheus.NewGaugeVec(prometheus.GaugeOpts{Namespace: "hotline", Name: name, Help: help}, labels)
		m.registry.MustRegister(g)
		return g
	}
	m.events = counter("link_events_total", "Events on lines and at the edge, by name and peer.", "event", "peer")
	m.refused = counter("refused_total", "Statements and documents refused, by where they came from and code.",
		"from", "code")
	m.attempts = counter("delivery_attempts_total", "Attempts to deliver, by peer and outcome.", "peer", "outcome")
	m.pages = counter("pages_total", "Pages, repeated ones too, by office and status.", "office", "status")
	m.pageAttempts = counter("page_attempts_total", "Attempts over page channels of this node, by channel and result.",
		"channel", "result")
	m.pageEnds = counter("page_ends_total", "Pages whose end this node recorded, by end.", "end")
	m.registry.MustRegister(channelCollector(func() map[string]bool { return n.local.pager.Alarms() }))
	m.nodeUp = gauge("group_node_up",
		"1 while another node of this group answers this node, 0 while that node does not answer.", "node")
	m.record = counter("record_requests_total",
		"Requests to the record service, by what was asked: checkpoint, tile, refused, limited.", "what")
	m.sensorLines = counter("sensor_lines_total",
		"Lines read from a sensor's file, by what became of them: alert, skipped, broken.", "sensor", "outcome")
	m.sensorHits = counter("sensor_hits_total", "Hits of a sensor, by what became of them: taken, refused, left-out.",
		"sensor", "outcome")
	m.sensorGaps = counter("sensor_gaps_total",
		"Times that lines of a sensor may have been lost between two of its files.", "sensor")
	m.lineTests = counter("line_tests_total",
		"Attempts of this node to deliver a line test, by peer, node of the peer and outcome.", "peer",
		"node", "outcome")
	m.registry.MustRegister(&lineCollector{n.cfg.Party, n.lineMetricsSnapshot}, findingCollector(n.Ready),
		attentionCollector(func() []attention.Item {
			return slices.DeleteFunc(n.local.board.Items(n.Ready().Findings), func(it attention.Item) bool { return it.Sealed })
		}))
	m.witnessed = counter("witnessed_total", "Checkpoints that peers asked this node to cosign, by peer and outcome.",
		"peer", "outcome")
	m.cosignatures = counter("cosignatures_total",
		"Answers of witnesses to checkpoints of this log, by witness and outcome.", "witness", "outcome")
	m.unproven = prometheus.NewCounter(prometheus.CounterOpts{Namespace: "hotline", Name: "time_unproven_total",
		Help: "Commands whose time no majority of the group's clocks backed."})
	m.registry.MustRegister(m.unproven, prometheus.NewCounterFunc(prometheus.CounterOpts{Namespace: "hotline",
		Name: "log_lines_dropped_total", Help: "Lines of this node's own log that were dropped because it was not read."},
		func() float64 { return float64(n.logQueue.Dropped()) }))
	gauge("start_seconds", "When this node started, in seconds since 1970. Its counters begin then.").
		WithLabelValues().Set(float64(n.opt.Now().UnixMilli()) / 1000)
	build := hotline.ThisBuild()
	gauge("build_info", "Always 1. The labels name the program that this node runs.", "version", "commit", "goversion").
		WithLabelValues(build.Version, build.Commit, runtime.Version()).Set(1)
	m.leaderChanges = counter("leader_changes_total", "Leaders that this node has seen after its first.").WithLabelValues()
	m.syncs = m.newDurations("disk_sync_seconds", "Time of a synced write to this node's Raft log.")
	m.commits = m.newDurations("commit_seconds",
		"Time from this node's proposal of a command, as leader, until it is committed and applied.")
	m.registerGauges(n)
	m.precreateLabelledCounters(n.cfg)
	return m
}

// newDurations registers a histogram of times from a millisecond to eight seconds.
func (m *metrics) newDurations(name, help string) prometheus.Histogram {
	h := prometheus.NewHistogram(prometheus.HistogramOpts{Namespace: "hotline", Name: name, Help: help,
		Buckets: prometheus.ExponentialBuckets(0.001, 2, 14)})
	m.registry.MustRegister(h)
	return h
}

// precreateLabelledCounters creates the counters whose labels are known in advance, so that
// alerting rules find a series before the first event.
func (m *metrics) precreateLabelledCounters(cfg *config.Config) {
	m.pageEnds.WithLabelValues(hotline.PageFailed.String())
	m.record.WithLabelValues("limited")
	m.events.WithLabelValues("crowded", "")
	for i := range cfg.Sensors {
		m.sensorHits.WithLabelValues(cfg.Sensors[i].Name, "refused")
		m.sensorGaps.WithLabelValues(cfg.Sensors[i].Name)
		m.sensorLines.WithLabelValues(cfg.Sensors[i].Name, "alert")
	}
}

// registerGauges registers the metrics that are computed on each scrape.
func (m *metrics) registerGauges(n *Node) {
	gauge := func(name, help string, f func() float64) {
		m.registry.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Namespace: "hotline",
			Name: name, Help: help}, f))
	}
	stateGauge := func(name, help string, f func(*ledger.State) uint64) {
		gauge(name, help, func() (v float64) {
			n.store.View(func(s *ledger.State) { v = float64(f(s)) })
			return v
		})
	}
	stateGauge("ledger_entries", "Entries in the ledger.", (*ledger.State).Size)
	stateGauge("behind_entries", "Committed entries whose signatures this node has not verified yet.",
		func(s *ledger.State) uint64 { return s.Size() - min(n.local.verifier.Progress.Load(), s.Size()) })
	gauge("scrub_last_pass_seconds",
		"When the ledger files were last read again as a whole, in seconds since 1970; 0 if never.", func() float64 {
			return float64(n.local.scrubber.LastPass.Load()) / 1000
		})
	gauge("behind_head", "1 while a peer holds a head of this log that this node does not extend, or a restored node waits for its peers.",
		func() float64 {
			return boolGauge(hotline.CodeOf(n.heads.MaySign()) == hotline.CodeBehind)
		})
	gauge("file_bytes", "Bytes of the sealed files that follow statements, on this node.",
		func() float64 { return n.peers.files.TotalBytes() })
	stateGauge("duties_open", "Duties that are open.",
		func(s *ledger.State) uint64 { return uint64(len(s.OpenDuties())) })
	overdue := func(counts func(*ledger.Duty) bool) func(*ledger.State) uint64 {
		return func(s *ledger.State) (v uint64) {
			for _, d := range s.OpenDuties() {
				if d.Overdue && counts(d) {
					v++
				}
			}
			return v
		}
	}
	stateGauge("duties_overdue", "Duties that are open and overdue.", overdue(func(*ledger.Duty) bool { return true }))
	stateGauge("exercise_duties_overdue", "Those among duties_overdue that belong to an EXERCISE.",
		overdue(func(d *ledger.Duty) bool { return d.Status == hotline.Exercise }))
	gauge("next_clock_seconds",
		"When the earliest clock that has not fired is due, in seconds since 1970; 0 if there is none.",
		func() float64 {
			due, _ := n.store.NextDeadline()
			return float64(due) / 1000
		})
	gauge("ladder_until_seconds", "When the rotas of the ladder in force end, in seconds since 1970; 0 if it has none.",
		func() float64 {
			return float64(n.earliestRotaEnd()) / 1000
		})
	gauge("checkpoint_seconds", "When this node last made a checkpoint as leader, in seconds since 1970; 0 if never.",
		func() float64 {
			return n.local.collector.Stats().Made
		})
	gauge("cosigned_entries",
		"Entries in the newest cosigned checkpoint of this log that this node has gathered or kept.", func() float64 {
			return n.local.collector.Stats().Size
		})
	gauge("cosigned_witnesses", "Witnesses that have cosigned that checkpoint since this node leads.", func() float64 {
		return n.local.collector.Stats().Witnesses
	})
	gauge("healthy", "1 while /healthz of this node answers 200.", func() float64 {
		return boolGauge(n.Healthy() == nil)
	})
	gauge("alarms", "Alarms in the status of this node, except another party's wrong clock.", func() float64 {
		return float64(len(slices.DeleteFunc(slices.Clone(n.Ready().Findings), readiness.PagesNobody)))
	})
	gauge("leader", "1 while this node leads its group.", func() float64 {
		return boolGauge(n.group.IsLeader())
	})
}

// findingCollector exports the findings of the readiness check at each request.
type findingCollector func() ready.Report

var findingsMetric = prometheus.NewDesc("hotline_findings", "Findings of hotline ready, by code and severity.",
	[]string{"code", "severity"}, nil)

func (findingCollector) Describe(out chan<- *prometheus.Desc) { out <- findingsMetric }

func (c findingCollector) Collect(out chan<- prometheus.Metric) {
	counts := map[[2]string]float64{}
	for _, f := range c().Findings {
		counts[[2]string{string(f.Code), string(f.Severity)}]++
	}
	for labels, count := range counts {
		out <- prometheus.MustNewConstMetric(findingsMetric, prometheus.GaugeValue, count, labels[:]...)
	}
}

// channelCollector exports at each request whether each page channel fails.
type channelCollector func() map[string]bool

var channelMetric = prometheus.NewDesc("hotline_page_channel_failing",
	"1 while a page channel of this node fails for everybody, or has taken no message since it failed its daily test.",
	[]string{"channel"}, nil)

func (channelCollector) Describe(out chan<- *prometheus.Desc) { out <- channelMetric }

func (c channelCollector) Collect(out chan<- prometheus.Metric) {
	for channel, fails := range c() {
		out <- prometheus.MustNewConstMetric(channelMetric, prometheus.GaugeValue, boolGauge(fails), channel)
	}
}

// attentionCollector exports the list of what needs a person at each request.
type attentionCollector func() []attention.Item

var attentionMetric = prometheus.NewDesc("hotline_attention_items",
	"What needs a person, by cause, next step and urgency. It rings while it pages until a person ends it.",
	[]string{"cause", "step", "status", "precedence", "rings"}, nil)

func (attentionCollector) Describe(out chan<- *prometheus.Desc) { out <- attentionMetric }

func (c attentionCollector) Collect(out chan<- prometheus.Metric) {
	counts := map[[5]string]float64{}
	for _, it := range c() {
		u := it.Duty.Urgency()
		counts[[5]string{string(it.Cause), string(it.Step), u.Status.String(), u.Precedence.String(),
			strconv.FormatBool(it.Rings)}]++
	}
	for labels, count := range counts {
		out <- prometheus.MustNewConstMetric(attentionMetric, prometheus.GaugeValue, count, labels[:]...)
	}
}

// Registry returns the registry with the node's metrics.
func (n *Node) Registry() *prometheus.Registry { return n.metrics.registry }

// Alive returns unless the process should be restarted: it hangs while Apply hangs, and while the
// node is stuck and its group can do without it.
func (n *Node) Alive() {
	n.store.View(func(*ledger.State) {})
	for n.local.handOver.ShouldRestart(n.ctx) && timing.SleepToSecond(n.ctx) {
	}
}

// Count increments the metric for an event on the line to a peer.
func (n *Node) Count(event string, from hotline.Party) {
	n.metrics.events.WithLabelValues(event, string(from)).Inc()
}
