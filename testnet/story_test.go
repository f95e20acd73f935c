package testnet_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/testnet/bench"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/outside"
	"example.org/hotline/testnet/story"
)

// TestMain lets the test's own executable run as a node, or as a network that a test kills.
func TestMain(m *testing.M) {
	roles := map[string]func(string) error{"node": network.RunNode, bench.EchoRole: bench.RunEcho,
		bench.BareRole: bench.RunBare, hold: holdNetwork}
	if len(os.Args) == 3 && roles[os.Args[1]] != nil {
		if err := roles[os.Args[1]](os.Args[2]); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	os.Exit(m.Run())
}

// up returns a running network that is ready.
func up(t *testing.T, parties, nodes int) *network.Network {
	t.Helper()
	w, err := network.New(network.Options{Dir: t.TempDir(), Parties: parties, Nodes: nodes,
		Terms: network.DemoTerms(), Suite: hotline.MaxSuite,
		Territory: slices.Concat(network.SampleTerritory, network.FeedTerritory), Sensor: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(w.Tails())
		}
		if err := w.Close(); err != nil {
			t.Error(err)
		}
	})
	if err := w.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := w.Ready(t.Context()); err != nil {
		t.Fatal(err)
	}
	return w
}

// run plays the story and returns the report, decoded from its JSON.
func run(t *testing.T, w *network.Network, detections string) *report {
	t.Helper()
	told := 0
	r, err := story.Run(t.Context(), w, story.Story{Detections: detections, Begin: time.Now(), Tell: func(story.Step) { told++ }})
	if err != nil {
		t.Fatal(err)
	}
	if told == 0 || told != len(r.Steps) {
		t.Errorf("%d steps were told, %d are in the report", told, len(r.Steps))
	}
	text, err := json.Marshal(r)
	if err != nil {
		t.Fatal(err)
	}
	seen := new(report)
	if err := json.Unmarshal(text, seen); err != nil {
		t.Fatal(err)
	}
	return seen
}

// report repeats the documented JSON object, so that a changed name fails the test.
type report struct {
	Parties []struct {
		Party    string   `json:"party"`
		Officers []string `json:"officers"`
		Size     uint64   `json:"size"`
		Root     string   `json:"root"`
		Export   string   `json:"export"`
	} `json:"parties"`
	Nodes []struct {
		Node    string `json:"node"`
		Party   string `json:"party"`
		Address string `json:"address"`
	} `json:"nodes"`
	Hits []struct {
		From       []string `json:"from"`
		Count      int      `json:"count"`
		Flows      []uint64 `json:"flows"`
		Known      bool     `json:"destination_known"`
		Signatures []string `json:"signatures"`
		Conclusion string   `json:"conclusion"`
	} `json:"hits"`
	Statements []struct {
		ID           string `json:"id"`
		Kind         string `json:"kind"`
		From         string `json:"from"`
		To           string `json:"to"`
		Tendered     int64  `json:"tendered"`
		Received     int64  `json:"received"`
		Acknowledged int64  `json:"acknowledged"`
	} `json:"statements"`
	Rungs []struct {
		Party  string `json:"party"`
		Duty   string `json:"duty"`
		Office string `json:"office"`
	} `json:"rungs"`
	Steps []struct {
		Party string `json:"party"`
		Did   string `json:"did"`
		Fact  string `json:"fact"`
	} `json:"steps"`
	Observations []struct {
		Class string `json:"class"`
		Code  string `json:"code"`
		Party string `json:"party"`
		Entry uint64 `json:"entry"`
	} `json:"observations"`
	Exit        int    `json:"audit_exit"`
	AbuseReport string `json:"abuse_report"`
	Requests    struct {
		Counts []requestCount `json:"counts"`
	} `json:"requests"`
}

type requestCount struct {
	Party   string `json:"party"`
	Asker   string `json:"asked_by"`
	Request string `json:"request"`
	Done    int    `json:"done"`
	Ended   int    `json:"traffic_ended"`
}

// TestStoryLeavesExactlyItsLapses defends the first command of a newcomer: three parties of real
// processes warn each other, and the auditor observes only the two lapses of the story, each in the
// log of the party at fault.
func TestStoryLeavesExactlyItsLapses(t *testing.T) {
	t.Parallel() // mostly waits for clocks
	long.Test(t, "starts nine processes for half a minute")
	w := up(t, 3, 3)
	r := run(t, w, "")
	if len(r.Parties) != 3 || len(r.Nodes) != 9 {
		t.Errorf("%d parties and %d nodes, want 3 and 9", len(r.Parties), len(r.Nodes))
	}
	var lapses []string
	for _, o := range r.Observations {
		if o.Entry == 0 {
			t.Errorf("observation %+v names no entry", o)
		}
		lapses = append(lapses, o.Class+" "+o.Code+" "+o.Party)
	}
	if want := []string{"terms alert-overdue XA", "terms acknowledge-overdue XB"}; !slices.Equal(lapses, want) || r.Exit != 1 {
		t.Errorf("observed %q and exit %d, want %q and 1", lapses, r.Exit, want)
	}
	otherVerifier(t, r)
	checkStatements(t, r)
	checkReading(t, r)
	// The victim's word on the end counts for the request that was passed on, too.
	if want := []requestCount{{"XA", "XB", "stop", 1, 1}, {"XC", "XA", "stop", 1, 1}}; !slices.Equal(r.Requests.Counts, want) {
		t.Errorf("the auditor counts %+v, want %+v", r.Requests.Counts, want)
	}
	t.Run("abuse report", func(t *testing.T) { checkAbuseReport(t, w, r, "XC") })
	for _, s := range r.Steps {
		if len(s.Did) > 67 { // with time and party, a line of 80 columns
			t.Errorf("the step is too long for one line: %s", s.Did)
		}
	}
	var rungs []string
	for _, g := range r.Rungs {
		rungs = append(rungs, g.Party+" "+g.Duty+" "+g.Office)
	}
	for _, want := range []string{"XB acknowledge desk", "XB acknowledge deputy", "XB acknowledge second-site", "XB acknowledge director",
		"XA await-acknowledgement director", "XA alert reminder", "XA alert deputy", "XA alert director"} {
		if !slices.Contains(rungs, want) {
			t.Errorf("rung %q was not climbed: %q", want, rungs)
		}
	}
	t.Run("practice", func(t *testing.T) { checkPractice(t, w) })
}

// checkAbuseReport fails unless the party's report is valid XARF, has source, port and time of the
// first line of XB's sensor, and does not name the victim.
func checkAbuseReport(t *testing.T, w *network.Network, r *report, party string) {
	text, errText := os.ReadFile(r.AbuseReport)
	feed, errFeed := os.ReadFile(w.Feed())
	var line struct {
		Time   string  `json:"timestamp"`
		Source string  `json:"src_ip"`
		Port   float64 `json:"src_port"`
		Target string  `json:"dest_ip"`
	}
	if err := errors.Join(errText, errFeed, json.NewDecoder(bytes.NewReader(feed)).Decode(&line)); err != nil {
		t.Fatal(err)
	}
	got := outside.ValidateXARF(t, text)[0]
	millis := line.Time[:len("2006-01-02T15:04:05.000")] + "Z"
	if got["source_identifier"] != line.Source || got["source_port"] != line.Port || got["timestamp"] != millis {
		t.Errorf("the report lacks source, port or time of %+v: %s", line, text)
	}
	if !bytes.Contains(text, []byte("CERT "+party)) || bytes.Contains(text, []byte(line.Target)) {
		t.Errorf("the report is not that of %s, or names the victim: %s", party, text)
	}
}

// checkReading fails unless the receiver's officer reads the facts of the automatic alert in the
// story.
func checkReading(t *testing.T, r *report) {
	t.Helper()
	for _, s := range r.Steps {
		if s.Party != "XB" || !strings.Contains(s.Did, "automatic-alert") {
			continue
		}
		for _, want := range []string{"signed by XA's group", "assessed NOTIFIABLE by XA-O1",
			"nature: attack", "relation: transit", "state: ongoing", "note: Clients in XB"} {
			if !strings.Contains(s.Fact, want) {
				t.Errorf("XB's officer does not read %q: %s", want, s.Fact)
			}
		}
		return
	}
	t.Error("the story does not tell what XB's officer reads of the automatic alert")
}

// checkStatements fails unless the statements of the story have the expected kinds and times.
func checkStatements(t *testing.T, r *report) {
	t.Helper()
	kinds := map[string]int{}
	for _, s := range r.Statements {
		if s.Kind == "passed-on" { // a third party helps where a busy machine delays a receipt
			continue
		}
		line := strings.HasPrefix(s.Kind, "line-")
		if !line { // the number of line tests depends on the time
			kinds[s.Kind+" "+s.From+" "+s.To]++
		}
		if len(s.ID) != 64 || s.Tendered == 0 {
			t.Errorf("statement %+v has no id or was not tendered", s)
		}
		if s.To != "" && s.Received < s.Tendered && !(line && s.Received == 0) {
			// a line test may be undelivered when the logs are exported
			t.Errorf("%s of %s was received at %d, tendered at %d", s.Kind, s.From, s.Received, s.Tendered)
		}
		owes := slices.Contains([]string{"alert", "automatic-alert", "inquiry", "reply", "information"}, s.Kind)
		if owes != (s.Acknowledged >= max(s.Received, 1)) {
			t.Errorf("%s of %s was received at %d, acknowledged at %d", s.Kind, s.From, s.Received, s.Acknowledged)
		}
		if line && s.Received != 0 {
			kinds[s.Kind] = 1
		}
	}
	want := map[string]int{"inquiry XB XA": 1, "inquiry XA XC": 1, "reply XA XB": 2, "reply XC XA": 1, "information XB XA": 1,
		"detection XA ": 3, "assessment XA ": 3, "alert XA XB": 2, "automatic-alert XA XB": 1, "escalation XB XA": 1,
		"acknowledgement XB XA": 5, "acknowledgement XA XB": 2, "acknowledgement XA XC": 1, "acknowledgement XC XA": 1,
		"line-test": 1, "line-reply": 1}
	if fmt.Sprint(kinds) != fmt.Sprint(want) {
		t.Errorf("statements %v, want %v", kinds, want)
	}
}

// TestRecordedFeedLeadsToItsConclusions: a real sensor's recorded feed leads through the whole
// network to the conclusions that are stored beside it. Two parties of one node are enough.
func TestRecordedFeedLeadsToItsConclusions(t *testing.T) {
	t.Parallel() // mostly waits for clocks
	const feed = "../../shared/data/detections/suricata-eve.ndjson"
	if _, err := os.Stat(feed); err != nil {
		if os.Getenv("HOTLINE_SHARED_REQUIRED") != "" {
			t.Fatal(err)
		}
		t.Skipf("the recorded feed is not beside this repository: %v", err)
	}
	long.Test(t, "starts processes for half a minute")
	w := up(t, 2, 1)
	r := run(t, w, feed)
	t.Run("abuse report", func(t *testing.T) { checkAbuseReport(t, w, r, "XA") })
	want := []struct {
		flow       uint64
		from       string
		known      bool
		count      int
		rules      int
		conclusion string
	}{
		{52710912, "8.42.77.171", true, 7, 7, "can be looked up"},
		{53054304, "92.63.194.33", true, 1, 2, "weak"},
		{1829127292340180, "54.235.163.229", false, 1, 1, "sensor's location must be declared"},
	}
	for _, c := range want {
		n := 0
		for _, h := range r.Hits {
			if !slices.Contains(h.Flows, c.flow) {
				continue
			}
			n++
			if !slices.Equal(h.From, []string{c.from}) || h.Known != c.known || h.Count != c.count || len(h.Signatures) != c.rules ||
				!strings.Contains(h.Conclusion, c.conclusion) {
				t.Errorf("flow %d: %+v, want %+v", c.flow, h, c)
			}
		}
		if n != 1 {
			t.Errorf("flow %d stands in %d hits, want 1", c.flow, n)
		}
	}
	if strong := r.Hits[0]; !slices.Contains(strong.Flows, want[0].flow) {
		t.Errorf("the strongest hit is %+v, want the sweep", strong)
	}
}

// checkPractice defends what a newcomer finds after the story: hits at XA, one FLASH at XB with
// minutes to acknowledge it, a log with a flood from each other party, a notice and a question.
func checkPractice(t *testing.T, w *network.Network) {
	if err := story.PrepareOfficerTraining(t.Context(), w, time.Now(), nil); err != nil {
		t.Fatal(err)
	}
	if v, err := w.Party("XA").Officer("O1").Status(t.Context()); err != nil || v.Triage < 3 {
		t.Errorf("XA has too few hits to try: %+v, %v", v, err)
	}
	flood, err := os.ReadFile(filepath.Join(w.Dir, "flood.log"))
	for _, bot := range []string{"\n198.51.100.1 ", "\n192.0.2.1 "} {
		if err != nil || !strings.Contains(string(flood), bot) {
			t.Errorf("the flood has no line from %q: %v", bot, err)
		}
	}
	v, err := w.Party("XB").Officer("L1").Status(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	waiting := slices.DeleteFunc(v.Duties, func(d desk.DutyView) bool { return d.Class != hotline.DutyAcknowledge })
	if len(waiting) != 1 || waiting[0].Precedence != hotline.Flash || waiting[0].Deadline-waiting[0].Opened != 600_000 {
		t.Errorf("XB must acknowledge %+v, want one FLASH within 10 minutes", waiting)
	}
	s, err := officer.Open(t.Context(), officer.Options{Home: w.Party("XB").Officer("A1").Home})
	check(t, err)
	defer s.Close()
	open := &board.Overview{Status: v}
	err = s.Reader().ReadBoard(t.Context(), open, cases.BoardRequest{Parts: board.BusinessPart})
	business := open.Business
	if err != nil || len(business) != 2 || business[0].Form != hotline.KindPosition || business[1].Header.Kind != hotline.KindAdvanceNotice {
		t.Errorf("XB's authority has %+v, want a vote and a notice: %v", business, err)
	}
}
