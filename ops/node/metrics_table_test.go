package node

import (
	"flag"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/generated"
)

var update = flag.Bool("update", false, "rewrite the table of metrics in MONITORING.md")

// soundValues says what a technician should expect of a metric. An alert must watch each of these.
var soundValues = map[string]string{
	"hotline_alarms":                     "0",
	"hotline_behind_entries":             "near 0",
	"hotline_behind_head":                "0",
	"hotline_contacts_confirmed_seconds": "within six months",
	"hotline_cosignatures_total":         "`done` grows for each witness",
	"hotline_cosigned_entries":           "on the leader, at most 2 below `hotline_ledger_entries`",
	"hotline_duties_overdue":             "only those of exercises",
	"hotline_findings":                   "0",
	"hotline_group_node_up":              "1",
	"hotline_healthy":                    "1",
	"hotline_ladder_until_seconds":       "over two weeks ahead, or 0",
	"hotline_line_alarm":                 "0",
	"hotline_line_clock_ahead_seconds":   "within 1 second",
	"hotline_line_up":                    "1",
	"hotline_link_events_total":          "`crowded` without a peer does not grow",
	"hotline_next_clock_seconds":         "in the future, or 0",
	"hotline_page_channel_failing":       "0",
	"hotline_page_ends_total":            "`failed` does not grow",
	"hotline_record_requests_total":      "`limited` does not grow",
	"hotline_refused_total":              "no sudden growth",
	"hotline_scrub_last_pass_seconds":    "within two days",
	"hotline_sensor_gaps_total":          "0",
	"hotline_sensor_hits_total":          "`refused` is 0",
	"hotline_sensor_lines_total":         "grows for each sensor",
	"hotline_time_unproven_total":        "no growth",
}

// unwatchedMetrics are in the manual although no alert reads them. Later releases must keep each
// metric that the manual names, so it does not list them all.
var unwatchedMetrics = []string{"hotline_build_info", "hotline_commit_seconds", "hotline_disk_sync_seconds",
	"hotline_leader_changes_total"}

// Promise: MONITORING.md describes each metric that the alerts read, as the node does. An alert
// watches each value that the manual tells a technician to expect.
func TestGeneratedMetrics(t *testing.T) {
	rules, err := os.ReadFile("../deploy/alerts.yml")
	if err != nil {
		t.Fatal(err)
	}
	watched := regexp.MustCompile(`hotline_[a-z_]+`).FindAllString(string(rules), -1)
	for name := range soundValues {
		if !slices.Contains(watched, name) {
			t.Errorf("no alert watches %s", name)
		}
	}

	described := describeMetrics(t)
	names := slices.Concat(watched, unwatchedMetrics)
	slices.Sort(names)
	table := generated.Header("metric", "meaning", "expect")
	for _, name := range slices.Compact(names) {
		metric, exists := described[name]
		if !exists {
			t.Fatalf("a node has no metric %s", name)
		}
		table += generated.Row("`"+name+metric.labels+"`", metric.help, soundValues[name])
	}
	generated.Check(t, "../docs/MONITORING.md", *update, map[string]string{"metrics": table})
}

type metricDescription struct{ help, labels string }

// descText takes a [prometheus.Desc] apart, which shows its fields only as text.
var descText = regexp.MustCompile(`fqName: "(\w+)", help: ("(?:[^"\\]|\\.)*").*variableLabels: (\{[\w,]*\})`)

// describeMetrics returns the metrics of a node by name. Unlike a scrape, it includes those that
// have no value yet.
func describeMetrics(t *testing.T) map[string]metricDescription {
	n := &Node{cfg: new(config.Config), opt: Options{Now: time.Now}}
	descs := make(chan *prometheus.Desc, 1000)
	newMetrics(n).registry.Describe(descs)
	close(descs)

	described := map[string]metricDescription{}
	for desc := range descs {
		m := descText.FindStringSubmatch(desc.String())
		if m == nil {
			t.Fatalf("cannot read %s", desc)
		}
		help, err := strconv.Unquote(m[2])
		if err != nil {
			t.Fatal(err)
		}
		described[m[1]] = metricDescription{help, strings.TrimSuffix(m[3], "{}")}
	}
	return described
}
