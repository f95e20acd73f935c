package sensor

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/quick"
)

// following follows files of a test, and keeps the newest form of each hit.
type following struct {
	*rotation
	cfg FeedConfig
}

func newFollowing(t *testing.T, source, file string, opt Options) *following {
	dir := t.TempDir()
	s := &following{rotation: &rotation{t: t, dir: dir, path: filepath.Join(dir, file),
		now: time.Date(2026, 11, 20, 10, 0, 0, 0, time.UTC), queue: map[string]hotline.Hit{}}}
	s.cfg = FeedConfig{Source: source, Path: s.path, State: filepath.Join(t.TempDir(), "state"),
		Territory: territoryXA(t), Options: opt}
	s.restart()
	t.Cleanup(func() { s.feed.Discard() })
	return s
}

func (s *following) restart() {
	s.t.Helper()
	if s.feed != nil {
		s.stop(true)
	}
	if s.cfg.Process != nil {
		s.cfg.Process = &frailProcess{calm: math.MaxInt}
	}
	var err error
	if s.feed, err = OpenFeed(s.cfg); err != nil {
		s.t.Fatal(err)
	}
}

// catchUp polls often enough to get past a rotation.
func (s *following) catchUp() {
	s.t.Helper()
	for range 6 {
		s.tick(updateInterval)
		hits, _, err := s.feed.Poll(s.now)
		if err != nil || s.feed.Commit(s.now) != nil {
			s.t.Fatal("the feed fails:", err)
		}
		for _, h := range hits {
			s.queue[h.Key] = h
		}
	}
}

// compare fails unless the hits are those of reading each text once.
func (s *following) compare(count int, texts ...string) {
	s.t.Helper()
	want := map[string]hotline.Hit{}
	for _, text := range texts {
		r, err := Read(s.cfg.Source, strings.NewReader(text), s.cfg.Territory, s.cfg.Options)
		if err != nil {
			s.t.Fatal(err)
		}
		for _, h := range r.Hits {
			want[h.Key] = h
		}
	}
	for key, h := range want {
		if got := s.queue[key]; !reflect.DeepEqual(got, h) {
			s.t.Fatalf("followed:\n%+v\nread once:\n%+v", got, h)
		}
	}
	if len(want) != count || len(s.queue) != count {
		s.t.Fatalf("%d hits followed and %d read once, want %d", len(s.queue), len(want), count)
	}
}

// noticeLogs returns the lines of logs that differ in columns, label and zone. Each has three hits.
func noticeLogs() (logs [][]string) {
	for i, log := range []struct{ head, row string }{
		{"# TLP:RED\n# times are UTC+3\n#fields\tts\tnote\tsrc\tdst\tp\n", "%s\t%s\t%s\t203.0.113.9\t-\n"},
		{"#fields\tts\tnote\tuid\tsrc\tdst\tp\n#types\ttime\n", "%s\t%s\t-\t%s\t203.0.113.9\t22\n"},
		{"\ufeffTLP:AMBER+STRICT\nts (UTC-5),note,dst,src\n", "%s,%s,203.0.113.9,%s\n"},
		{"# TLP:PURPLE\n", "{\"ts\":%q,\"note\":%q,\"src\":%q,\"dst\":\"203.0.113.9\"}\n"},
	} {
		text := log.head
		for n := range 3 {
			text += fmt.Sprintf(log.row, "2026-11-20 06:00:00", "Scan::Port_Scan", fmt.Sprint("198.51.100.", 10*i+n+1))
		}
		logs = append(logs, slices.Collect(strings.Lines(text)))
	}
	return logs
}

// Promise: following files gives the hits that reading each of them once gives, in whatever order
// they grow and after whichever line the node restarts.
func TestFollowingGivesWhatReadingOnceGives(t *testing.T) {
	quick.Omit(t, "follows many files")
	t.Parallel()
	for seed := range uint64(12) {
		for _, file := range []string{"notice.*.log", "notice.log"} {
			t.Run(fmt.Sprint(file, "/", seed), func(t *testing.T) {
				s, random := newFollowing(t, SourceZeek, file, Options{}), rand.New(rand.NewPCG(seed, 1))
				if seed%2 == 1 {
					s.cfg.Process = new(frailProcess)
					s.restart()
				}
				logs := noticeLogs()
				texts := make([]string, len(logs))
				for left := random.Perm(len(logs)); len(left) > 0; {
					turn := 0
					if isGlobPattern(file) {
						turn = random.IntN(len(left))
					}
					i := left[turn]
					s.append(strings.Replace(s.path, "*", fmt.Sprint(i), 1), logs[i][0])
					if texts[i], logs[i] = texts[i]+logs[i][0], logs[i][1:]; random.IntN(3) > 0 {
						s.catchUp()
					}
					if random.IntN(3) == 0 {
						s.catchUp()
						s.restart()
					}
					if len(logs[i]) == 0 {
						if left = slices.Delete(left, turn, turn+1); !isGlobPattern(file) {
							s.catchUp()
							s.rename()
						}
					}
				}
				s.catchUp()
				s.compare(12, texts...)
			})
		}
	}
}

// Promise: records that span lines stay whole while several files grow by turns.
func TestFollowedFilesDoNotMixTheirRecords(t *testing.T) {
	t.Parallel()
	s := newFollowing(t, SourceSuricata, "eve.*.json", Options{})
	texts := []string{s.alerts(1), s.alerts(1)}
	for part := range 2 {
		for i, text := range texts {
			s.append(filepath.Join(s.dir, fmt.Sprint("eve.", i, ".json")), strings.SplitAfterN(text, ",", 2)[part]+"\n")
		}
		s.catchUp()
	}
	s.compare(2, texts...)
}

// Promise: a table that was copied and truncated goes on under its header, label and zone, since
// its writer does not repeat them.
func TestTruncatedTableGoesOn(t *testing.T) {
	t.Parallel()
	s, log := newFollowing(t, SourceZeek, "notice.log", Options{}), noticeLogs()[0]
	s.append(s.path, strings.Join(log[:4], ""))
	s.catchUp()
	s.copyTruncate()
	for _, line := range append([]string{"the end of a row\n"}, log[4:]...) {
		s.append(s.path, line)
		s.catchUp()
		s.restart()
	}
	s.compare(3, strings.Join(log, ""))
}

// Promise: the state of an earlier release, with one header for all files, opens. Each file goes on
// under its own header, label and zone.
func TestStateWithOneHeaderOpens(t *testing.T) {
	t.Parallel()
	for file, logs := range map[string][][]string{"notice.*.log": noticeLogs()[:2], "notice.log": noticeLogs()[:1]} {
		s := newFollowing(t, SourceZeek, file, Options{})
		var texts []string
		for i, log := range logs {
			s.append(strings.Replace(s.path, "*", fmt.Sprint(i), 1), strings.Join(log[:4], ""))
			texts = append(texts, strings.Join(log, ""))
		}
		s.catchUp()
		s.stop(true)
		var old struct {
			Version  int              `json:"version"`
			Source   string           `json:"source"`
			Path     string           `json:"path"`
			Header   string           `json:"header"`
			Position json.RawMessage  `json:"position"`
			Files    json.RawMessage  `json:"files,omitempty"`
			Hits     []map[string]any `json:"hits"`
		}
		data, err := os.ReadFile(s.cfg.State)
		if err != nil || json.Unmarshal(data, &old) != nil || old.Header == "" {
			t.Fatalf("%s: %v", data, err)
		}
		for _, h := range old.Hits {
			delete(h, "label")
		}
		if data, err = json.Marshal(old); err != nil || os.WriteFile(s.cfg.State, data, 0o600) != nil {
			t.Fatal("the state was not written:", err)
		}
		for i, log := range logs {
			s.append(strings.Replace(s.path, "*", fmt.Sprint(i), 1), strings.Join(log[4:], ""))
		}
		s.feed = nil
		s.restart()
		s.catchUp()
		s.compare(3*len(logs), texts...)
	}
}

// Promise: the state holds nothing of a removed file once another has begun.
func TestRemovedFileIsForgotten(t *testing.T) {
	t.Parallel()
	for _, running := range []bool{true, false} {
		s := newFollowing(t, SourceZeek, "notice.*.log", Options{})
		name := filepath.Join(s.dir, "notice.gone.log")
		s.append(name, zeekHeader)
		s.catchUp()
		if !running {
			s.stop(true)
			s.feed = nil
		}
		if err := os.Remove(name); err != nil {
			t.Fatal(err)
		}
		if !running {
			s.restart()
		}
		s.append(filepath.Join(s.dir, "notice.next.log"), zeekHeader)
		s.catchUp()
		s.restart()
		if data, err := os.ReadFile(s.cfg.State); err != nil || strings.Contains(string(data), "notice.gone") {
			t.Errorf("%s, %v", data, err)
		}
	}
}

// Promise: a hit bears the strictest label of its events, however they are merged, whether or not
// it lists the labelled rule, and after a restart.
func TestHitBearsTheStrictestLabelOfItsEvents(t *testing.T) {
	t.Parallel()
	parties, err := partyFiles(t, map[string]string{"XC.txt": "203.0.113.0/24\n"})
	if err != nil {
		t.Fatal(err)
	}
	const ours, theirs, at = "198.51.100.5", "203.0.113.5", "2026-11-20T10:00:00.1Z"
	const red, green = `,"metadata":{"tlp":["red"]}`, `,"metadata":{"tlp":["green"]}`
	rules := func(from, to string, flowStep int, first, last string) (lines []string) {
		for i, more := range []string{first, "", "", "", "", "", "", "", "", last, ""} {
			lines = append(lines, alertLine(at, 1+i*flowStep, from, to, 22, fmt.Sprint("ET SCAN ", i), more))
		}
		return lines
	}
	byPort := Options{Merge: []string{MergePort}}
	for name, c := range map[string]struct {
		opt   Options
		lines []string
		want  string
	}{
		"seen from a party":   {Options{Parties: parties, PartyThreshold: 3}, rules(theirs, ours, 1, "", red), "TLP:RED"},
		"merged by port":      {byPort, rules(ours, theirs, 1, "", red), "TLP:RED"},
		"after a wider label": {byPort, rules(ours, theirs, 1, green, red), "TLP:RED"},
		"no label is widened": {byPort, rules(ours, theirs, 1, "", green), "ET"},
		"one packet":          {Options{}, []string{strings.Join(rules(ours, theirs, 0, "", red), "")}, "TLP:RED"},
		"address list": {Options{}, []string{alertLine(at, 1, ours, theirs, 22, "ET SCAN x", "") +
			alertLine(at, 1, ours, theirs, 22, "ET DROP Dshield Block Listed Source group 1", red)}, "TLP:RED"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newFollowing(t, SourceSuricata, "eve.json", c.opt)
			for _, line := range c.lines {
				s.append(s.path, line)
				s.catchUp()
				s.restart()
			}
			s.compare(1, strings.Join(c.lines, ""))
			for _, h := range s.queue {
				if word, rest, _ := strings.Cut(h.Signatures[0], " "); word != c.want ||
					strings.Contains(rest, "TLP") || h.Validate() != nil {
					t.Errorf("%q (%v), want %s first", h.Signatures, h.Validate(), c.want)
				}
			}
		})
	}
}

// Promise: Look finds no alert in a file that a feed cannot follow, and says why.
func TestLookReadsAsAFeedDoes(t *testing.T) {
	t.Parallel()
	line := alertLine("2026-11-20T10:00:00.1Z", 1, "198.51.100.5", "203.0.113.5", 22, "ET SCAN x", "")
	for text, want := range map[string]string{
		"\xff\xfe" + strings.Join(strings.Split(line, ""), "\x00") + "\x00": "UTF-16",
		pack("gzip", strings.Repeat(line, 100)):                             "cannot be read",
	} {
		s := newFollowing(t, SourceSuricata, "eve.json", Options{})
		s.append(s.path, text)
		if got, err := Look(s.cfg); !strings.Contains(fmt.Sprint(got, err), want) {
			t.Errorf("%q, %v; want %q", got, err, want)
		}
	}
}
