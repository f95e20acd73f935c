package node_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/promhttp"

	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/long"
)

const alertsFile = "../deploy/alerts.yml"

// sample is one line of /metrics.
type sample struct {
	series string // name and labels
	value  float64
}

// scrape returns /metrics of a node as Prometheus reads them.
func scrape(t *testing.T, n *node.Node) (list []sample) {
	t.Helper()
	w := httptest.NewRecorder()
	promhttp.HandlerFor(n.Registry(), promhttp.HandlerOpts{}).ServeHTTP(w, httptest.NewRequest("GET", "/metrics", nil))
	for line := range strings.Lines(w.Body.String()) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		at := strings.LastIndexByte(line, ' ')
		v, err := strconv.ParseFloat(strings.TrimSpace(line[at+1:]), 64)
		if err != nil {
			t.Fatalf("%q: %v", line, err)
		}
		list = append(list, sample{line[:at], v})
	}
	return list
}

// alertTime is the time in promtool at which the alerts are judged; promtool's clock begins at 0.
const (
	alertTime = 4 * time.Hour
	alertStep = 5 * time.Minute
)

// values writes a figure that starts at v and grows by step, in promtool's notation.
func values(v, step float64) string { return fmt.Sprintf("%f%+fx%d", v, step, alertTime/alertStep) }

// fault is a change of a running node's figures, and the alert that must tell of the fault.
// A series without labels names the first one of a sound node with this figure.
type fault struct {
	alert, series string
	values        string
}

// seriesIn returns the series that the fault changes. A node shows no figure about itself, so the
// labels depend on the leader.
func (f fault) seriesIn(figures map[string]string) string {
	for _, series := range slices.Sorted(maps.Keys(figures)) {
		if strings.HasPrefix(series, f.series+"{") {
			return series
		}
	}
	return f.series
}

// day is a day in seconds. Times move on with the clock: ago writes one that stays the same span
// behind.
const day = 24 * 3600

func ago(seconds float64) string { return values(-seconds, alertStep.Seconds()) }

var alertFaults = []fault{
	{"HotlineNodeDown", `up{job="hotlined"}`, values(0, 0)},
	{"HotlineNodeAbsent", `up{job="hotlined"}`, "1 1 stale"},
	{"HotlineNotReady", `hotline_findings{code="no-officer",severity="broken"}`, values(1, 0)},
	{"HotlineNodeUnhealthy", `hotline_healthy`, values(0, 0)},
	{"HotlineStatusAlarm", `hotline_alarms`, values(1, 0)},
	{"HotlineGroupNodeSilent", `hotline_group_node_up`, values(0, 0)},
	{"HotlineLineDown", `hotline_line_up{node="XB-1",peer="XB"}`, values(0, 0)},
	{"HotlineLineAlarm", `hotline_line_alarm{direction="heard",peer="XB"}`, values(1, 0)},
	{"HotlineClockWrong", `hotline_line_clock_ahead_seconds{node="XB-1",peer="XB"}`, values(-2, 0)},
	{"HotlineContactsOld", `hotline_contacts_confirmed_seconds{party="XB"}`, ago(200 * day)},
	{"HotlineDutyOverdue", `hotline_duties_overdue`, values(1, 0)},
	{"HotlineDeadlineNotRecorded", `hotline_next_clock_seconds`, ago(600)},
	{"HotlineTimeUnproven", `hotline_time_unproven_total`, values(0, 1)},
	{"HotlineVerifiesTooSlowly", `hotline_behind_entries`, values(5000, 0)},
	{"HotlineFilesNotReadAgain", `hotline_scrub_last_pass_seconds`, ago(3 * day)},
	{"HotlineBehindHead", `hotline_behind_head`, values(1, 0)},
	{"HotlineSensorSilent", `hotline_sensor_lines_total{outcome="skipped",sensor="border-1"}`, values(7, 0)},
	{"HotlineSensorGap", `hotline_sensor_gaps_total{sensor="border-1"}`, values(0, 1)},
	{"HotlineHitRefused", `hotline_sensor_hits_total{outcome="refused",sensor="border-1"}`, values(0, 1)},
	{"HotlineLadderEnds", `hotline_ladder_until_seconds`, ago(-7 * day)},
	{"HotlineWitnessRefuses", `hotline_cosignatures_total{outcome="denied",witness="XC"}`, values(0, 1)},
	{"HotlineLogsDiffer", `hotline_cosignatures_total{outcome="inconsistent",witness="XC"}`, values(1, 0)},
	{"HotlineNoWitness", `hotline_cosigned_witnesses`, values(0, 0)},
	{"HotlineNotWitnessed", `hotline_cosigned_entries`, values(0, 0)},
	{"HotlineRecordCrowded", `hotline_record_requests_total{what="limited"}`, values(0, 1)},
	{"HotlinePageChannelFails", `hotline_page_channel_failing{channel="radio"}`, values(1, 0)},
	{"HotlinePageFailed", `hotline_page_ends_total{end="failed"}`, values(0, 1)},
	{"HotlineReceiverFails", `alertmanager_notifications_failed_total{integration="webhook"}`, values(0, 1)},
	{"HotlineCrowded", `hotline_link_events_total{event="crowded",peer=""}`, values(0, 1)},
	{"HotlineStatementsRefused", `hotline_refused_total{code="bad-signature",from="XB"}`, values(0, 10)},
}

// unseen lists figures that a sound node does not show: Prometheus makes up, Alertmanager has its
// own, and a counter by outcome begins with its first event.
var unseen = regexp.MustCompile(`^up\{|^hotline_findings|^hotline_refused_total|^hotline_cosignatures_total|^alertmanager_`)

// Promise: by the figures of a sound node no alert fires, and by the figures of each fault that the
// reference table of MONITORING.md names exactly its own.
func TestAlertsTellEachFault(t *testing.T) {
	long.Test(t, "promtool plays hours of metrics")
	promtool := findPromtool(t)
	t.Parallel()
	sound := soundFigures(t)
	tests := []any{alertTest("", sound)}
	for _, f := range alertFaults {
		figures := map[string]string{}
		for series, v := range sound {
			figures[series] = v
		}
		series := f.seriesIn(sound)
		if _, there := sound[series]; !there && !unseen.MatchString(series) {
			t.Errorf("%s: a running node shows no %s", f.alert, series)
		}
		figures[series] = f.values
		tests = append(tests, alertTest(f.alert, figures))
	}
	tests = append(tests,
		alertTest("HotlineNodeAbsent", map[string]string{`up{job="hotlined"}`: "_"}),
		alertTest("HotlineNodeAbsent", map[string]string{`up{job="hotlined",instance="XA-2"}`: "1 1 stale"}),
		alertTest("", map[string]string{"hotline_duties_overdue": values(1, 0), "hotline_exercise_duties_overdue": values(1, 0)}),
		alertTest("HotlineDutyOverdue", map[string]string{"hotline_duties_overdue": values(1, 0)}), // an older node
		alertTest("", map[string]string{`hotline_findings{code="keys-end",severity="soon"}`: values(1, 0)}))
	testRules(t, promtool, tests)
}

// Promise: a single burst alerts, also if it is the first value of its series or follows a
// restart, and the alert ends. One missed scrape does not bring an old burst back.
func TestAlertsSeeTheFirstBurst(t *testing.T) {
	long.Test(t, "promtool plays hours of metrics")
	promtool := findPromtool(t)
	t.Parallel()
	var tests []any
	for _, c := range []struct {
		alert, series string
		age           int // of the burst when the alert is due, in steps of five minutes
	}{
		{"HotlineTimeUnproven", `hotline_time_unproven_total`, 1},
		{"HotlineSensorGap", `hotline_sensor_gaps_total{sensor="border-1"}`, 1},
		{"HotlineHitRefused", `hotline_sensor_hits_total{outcome="refused",sensor="border-1"}`, 1},
		{"HotlineWitnessRefuses", `hotline_cosignatures_total{outcome="denied",witness="XC"}`, 14},
		{"HotlineRecordCrowded", `hotline_record_requests_total{what="limited"}`, 1},
		{"HotlinePageFailed", `hotline_page_ends_total{end="failed"}`, 1},
		{"HotlineCrowded", `hotline_link_events_total{event="crowded",peer=""}`, 1},
		{"HotlineStatementsRefused", `hotline_refused_total{code="bad-signature",from="XB"}`, 1},
	} {
		before := int(alertTime/alertStep) - c.age
		burst := func(first, then string) string {
			return strings.Repeat(first+" ", before) + strings.Repeat(then+" ", c.age+1)
		}
		tests = append(tests,
			alertTest(c.alert, map[string]string{c.series: burst("_", "50")}),
			alertTest(c.alert, map[string]string{c.series: burst("50", "50"),
				"hotline_start_seconds": burst("1", "2")}),
			alertTest("", map[string]string{c.series: "_ _ 50x46", "hotline_start_seconds": "1x48"}),
			alertTest("", map[string]string{c.series: "50x44 stale 50x2"}))
	}
	testRules(t, promtool, tests)
}

func findPromtool(t *testing.T) string {
	promtool, err := exec.LookPath("promtool")
	if err != nil {
		if os.Getenv("HOTLINE_PAGES_REQUIRED") != "" {
			t.Fatal(err)
		}
		t.Skip("promtool of Debian's package prometheus is not installed")
	}
	return promtool
}

// testRules has promtool check the rules and run tests of them.
func testRules(t *testing.T, promtool string, tests []any) {
	t.Helper()
	rules, err := filepath.Abs(alertsFile)
	if err != nil {
		t.Fatal(err)
	}
	// JSON is YAML
	text, err := json.Marshal(map[string]any{"rule_files": []string{rules}, "evaluation_interval": "5m", "tests": tests})
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "tests.yml")
	if err := os.WriteFile(file, text, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, args := range [][]string{{"check", "rules", rules}, {"test", "rules", file}} {
		if out, err := exec.Command(promtool, args...).CombinedOutput(); err != nil {
			t.Errorf("promtool %s: %v\n%s", strings.Join(args, " "), err, out)
		}
	}
}

// alertTest returns a test of promtool: by these figures, the alert fires alone; "": none.
func alertTest(alert string, figures map[string]string) map[string]any {
	var input []map[string]string
	if up := `up{job="hotlined"}`; figures[up] == "" {
		input = append(input, map[string]string{"series": up, "values": values(1, 0)})
	}
	for series, v := range figures {
		input = append(input, map[string]string{"series": series, "values": v})
	}
	want := []map[string]any{}
	if alert != "" {
		want = append(want, map[string]any{"labels": fmt.Sprintf("{alertname=%q}", alert), "value": 1})
	}
	return map[string]any{"name": alert, "interval": "5m", "input_series": input, "promql_expr_test": []any{map[string]any{
		"expr": `group by (alertname) (ALERTS{alertstate="firing"})`, "eval_time": "4h", "exp_samples": want}}}
}

// soundFigures returns the figures of a leader without a fault, as they go on for hours: times move
// with the clock, and the sensor writes.
func soundFigures(t *testing.T) map[string]string {
	terms := hotlinetest.Terms("crisis")
	terms.Contacts = 0 // the directories here confirm no contact data
	w := prepare(t, terms, 3, "XA", "XB")
	a := w.parties["XA"]
	log := &eveLog{t: t, path: filepath.Join(t.TempDir(), "eve.json")}
	log.alert("198.51.100.5")
	for _, c := range a.cfgs {
		c.Sensors = []config.Sensor{{Name: "border-1", Kind: "suricata", File: log.path}}
		c.Pages = []config.Page{{Name: "radio", Kind: "command", Argv: []string{"/bin/true"}}}
	}
	for _, p := range w.parties {
		w.startAll(p)
	}
	w.ready()
	var figures map[string]string
	until(t, "a leader without an alarm, with all entries witnessed", func() bool {
		// another leader shows other series
		figures = map[string]string{`up{job="hotlined"}`: values(1, 0)}
		list, reached := map[string]float64{}, true
		for _, s := range scrape(t, a.nodes[a.leader(t)]) {
			list[s.series] = s.value
			if strings.HasPrefix(s.series, "hotline_group_node_up{") || strings.HasPrefix(s.series, "hotline_line_up{") {
				reached = reached && s.value == 1
			}
			figures[s.series] = values(s.value, 0)
			if s.value > 1e9 && s.series != "hotline_start_seconds" {
				figures[s.series] = ago(float64(time.Now().Unix()) - s.value)
			}
		}
		_, tested := list[`hotline_page_channel_failing{channel="radio"}`]
		return tested && reached && list["hotline_leader"] == 1 && list["hotline_healthy"] == 1 &&
			list["hotline_alarms"] == 0 && list["hotline_cosigned_witnesses"] > 0 &&
			list["hotline_ledger_entries"]-list["hotline_cosigned_entries"] <= 2
	})
	figures[`hotline_sensor_lines_total{outcome="skipped",sensor="border-1"}`] = values(0, 100)
	if figures["hotline_start_seconds"] == "" {
		t.Error("a running node shows no hotline_start_seconds")
	}
	// the first pass comes a minute after the start
	figures["hotline_scrub_last_pass_seconds"] = ago(0)
	return figures
}
