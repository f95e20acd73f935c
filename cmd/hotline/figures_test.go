package main

import (
	"encoding/csv"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/testnet/far"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/quick"
)

var figuresPages = flag.String("figures.pages", "", "a directory for the pages of response times, to look at")

// timedWatch plays officers on virtual time, and keeps its own notes of how long they took.
type timedWatch struct {
	*testing.T
	net   *far.Network
	notes map[string][]time.Duration // by measure
}

// signed is a statement, with the time at which its command ran.
type signed struct {
	id string
	at time.Time
}

// shownTimes is a row of hotline figures --json.
type shownTimes map[string]struct {
	Count, Late int
	Open        int   `json:"still_open"`
	Median      int64 `json:"median_ms"`
	Longest     int64 `json:"longest_ms"`
}

type shownGroup struct {
	Name  string
	Times shownTimes
}

type shownFigures struct {
	Times     shownTimes
	Before    shownTimes   `json:"times_before"`
	Earlier   shownTimes   `json:"still_open_from_earlier"`
	ByOfficer []shownGroup `json:"by_officer"`
	ByDay     []shownGroup `json:"by_time_of_day"`
	ByWeek    []shownGroup `json:"by_week"`
	Exercise  struct {
		Injects, Expectations []struct {
			Step, By, Outcome string
			Took              int64 `json:"took_ms"`
		}
	}
}

func onTimedWatch(t *testing.T, play func(*timedWatch)) {
	quick.Omit(t, "two parties")
	// The first use of signals starts goroutines that must not belong to a bubble.
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt)
	signal.Stop(signals)
	far.TestNear(t, network.Options{Parties: 2, Nodes: 1}, func(t *testing.T, w *far.Network) {
		play(&timedWatch{t, w, map[string][]time.Duration{}})
	})
}

func (w *timedWatch) try(officer string, args ...string) (string, error) {
	var out, complaints strings.Builder
	root := newRootCmdOf(&cli.App{In: strings.NewReader("yes\n"), Out: &out, Err: &complaints, Dialer: w.net.Dialer,
		Clock: func() time.Time { return w.net.Now().UTC() }})
	home := w.net.Parties[officer[1]-'A'].Officer(officer[3:]).Home
	root.SetArgs(append([]string{"--home", home}, args...))
	err := root.Execute()
	return out.String(), err
}

func (w *timedWatch) run(officer, line string) string {
	w.Helper()
	out, err := w.try(officer, strings.Fields(line)...)
	if err != nil {
		w.Fatalf("%s: hotline %s: %v", officer, line, err)
	}
	return out
}

// sign runs a command, and returns the last statement or draft that it has signed.
func (w *timedWatch) sign(officer, line string) signed {
	w.Helper()
	at := w.net.Now()
	ids := regexp.MustCompile(`"(?:id|draft)": "([0-9a-f]{64})"`).FindAllStringSubmatch(w.run(officer, line+" --json"), -1)
	time.Sleep(200 * time.Millisecond) // until the other party has it
	if ids == nil {
		return signed{at: at}
	}
	return signed{ids[len(ids)-1][1], at}
}

// release has an operator draft a statement, and a releaser send it after a wait.
func (w *timedWatch) release(party, line string, wait time.Duration) signed {
	w.Helper()
	draft := w.sign(party+"-O1", line+" --releaser "+party+"-R1")
	w.pass(wait)
	if party == "XA" {
		w.note("release", draft)
	}
	return signed{draft.id, w.sign(party+"-R1", "release --yes "+draft.id).at}
}

// acknowledge acknowledges a statement after a wait, and notes its time.
func (w *timedWatch) acknowledge(officer string, st signed, wait time.Duration) {
	w.Helper()
	w.pass(wait)
	w.note(map[byte]string{'A': "our", 'B': "their"}[officer[1]]+"_acknowledgement", st)
	w.sign(officer, "ack "+st.id)
}

func (w *timedWatch) pass(d time.Duration) {
	if d > 0 {
		w.net.Skip(w.T, d)
	}
}

func (w *timedWatch) note(measure string, since signed) {
	w.notes[measure] = append(w.notes[measure], w.net.Now().Sub(since.at))
}

func (w *timedWatch) figures(officer, options string) (f shownFigures) {
	w.Helper()
	if err := json.Unmarshal([]byte(w.run(officer, "figures --json "+options)), &f); err != nil {
		w.Fatal(err)
	}
	return f
}

// isAbout allows for the virtual time that a command spends on the network.
func isAbout(millis int64, want time.Duration) bool {
	return (time.Duration(millis)*time.Millisecond - want).Abs() < time.Second
}

func (w *timedWatch) compareWithNotes(got shownTimes) {
	w.Helper()
	if len(got) != len(w.notes) {
		w.Errorf("the figures are %+v, and the notes %v", got, w.notes)
	}
	for measure, list := range w.notes {
		slices.Sort(list)
		x := got[measure]
		if x.Count != len(list) || !isAbout(x.Median, list[(len(list)-1)/2]) || !isAbout(x.Longest, list[len(list)-1]) {
			w.Errorf("%s is %+v, and the notes have %v", measure, x, list)
		}
	}
}

// checkPages checks that each language has all its texts, and returns the English page.
func (w *timedWatch) checkPages(name, options string) (english string) {
	w.Helper()
	languages := []codebook.Language{codebook.English}
	if *figuresPages != "" {
		languages = codebook.Languages
	}
	for _, l := range languages {
		page := w.run("XA-A1", fmt.Sprintf("figures --html --lang %s %s", l, options))
		if key := regexp.MustCompile(`figures\.[a-z]+-[a-z-]+|>figures\.|\{[a-z]+\}`).FindString(page); key != "" {
			w.Errorf("the page in %s shows %q", l, key)
		}
		if l == codebook.English {
			english = page
		}
		if *figuresPages != "" {
			if err := os.WriteFile(filepath.Join(*figuresPages, name+"-"+string(l)+".html"), []byte(page), 0o600); err != nil {
				w.Fatal(err)
			}
		}
	}
	w.Log("\n" + w.run("XA-A1", "figures "+options))
	return english
}

const (
	requestToXA = "inquire --to XA --request stop --question Stop --observation 198.51.100.5:1->203.0.113.17:2"
	requestToXB = "inquire --to XB --request stop --question Stop --observation 203.0.113.9:1->198.51.100.7:2"
)

// Promise: the figures of a period equal the times that the officers took. What is still open
// counts, an attack that comes back is timed from its first request, and an exercise never counts.
func TestFiguresEqualTheNotes(t *testing.T) {
	onTimedWatch(t, func(w *timedWatch) {
		const day = 24 * time.Hour
		first := w.net.Now().UTC().Format(time.DateOnly) // virtual time begins at midnight

		asked := w.release("XB", requestToXA+" --precedence FLASH", 0)
		w.acknowledge("XA-L1", asked, 40*time.Minute) // late
		interim := w.release("XA", "reply "+asked.id+" --disposition interim --text Looking", 3*time.Minute)
		w.note("our_answer", asked)
		w.acknowledge("XB-L1", interim, 7*time.Minute)
		w.acknowledge("XB-L1", w.release("XA", "reply "+asked.id+" --outcome stop=done", time.Minute), time.Minute)
		for _, traffic := range []string{"ended", "continues", "ended"} {
			w.pass(20 * time.Minute)
			w.notes["our_end"] = nil
			w.note("our_end", asked)
			w.acknowledge("XA-L1", w.sign("XB-O1", "confirm "+asked.id+" --traffic "+traffic), 2*time.Minute)
		}

		w.pass(5 * time.Hour)
		detected := signed{at: w.net.Now()}
		w.pass(3 * time.Hour)
		warning := w.release("XA", "warn --yes --precedence FLASH --answer yes,yes,yes,yes --nature attack --category other "+
			"--relation origin --state ongoing --to XB --observation 198.51.100.8:4000->203.0.113.5:443 --detected "+
			detected.at.UTC().Format(time.RFC3339Nano), 9*time.Minute)
		w.note("warning", detected)
		w.acknowledge("XB-L1", warning, 4*time.Minute)

		w.sign("XB-O1", "send text --to XA --status EXERCISE --text Practice")
		ignored := w.release("XA", requestToXB, 2*time.Minute)
		unread := w.sign("XB-O1", "send text --to XA --text Hello --precedence IMMEDIATE")
		w.pass(13 * time.Hour)
		w.acknowledge("XA-L1", w.sign("XB-O1", "send text --to XA --text Tonight --precedence ROUTINE"), 5*time.Hour)

		// The first day is over. What began in it is followed to its end, or until now.
		draft := w.sign("XA-O1", "inquire --to XB --question Why --releaser XA-R1")
		w.pass(3 * time.Hour)
		for _, measure := range []string{"their_acknowledgement", "their_answer", "their_end"} {
			w.note(measure, ignored)
		}
		w.note("our_acknowledgement", unread)
		firstDay := w.figures("XA-L1", "--from "+first+" --to "+first)
		w.compareWithNotes(firstDay.Times)
		if x := firstDay.Times["our_acknowledgement"]; x.Late != 2 || x.Open != 1 {
			w.Errorf("our acknowledgements are %+v, want two late and one open", x)
		}
		if len(firstDay.ByDay) != 2 || firstDay.ByDay[0].Times["our_acknowledgement"].Count != 1 {
			w.Errorf("only one statement came by day: %+v", firstDay.ByDay)
		}

		second := w.net.Now().UTC().Format(time.DateOnly)
		today := w.figures("XA-L1", "--from "+second)
		if x := today.Times["release"]; len(today.Times) != 1 || x.Open != 1 || !isAbout(x.Longest, w.net.Now().Sub(draft.at)) {
			w.Errorf("only a draft waits today: %+v", today.Times)
		}
		w.compareWithNotes(today.Before)
		w.checkOfficersAndCSV()
		w.checkPages("month", "")

		w.pass(70 * day)
		later := w.figures("XA-L1", "")
		if len(later.Times) != 0 || !isAbout(later.Earlier["our_acknowledgement"].Longest, w.net.Now().Sub(unread.at)) {
			w.Errorf("months later the figures are %+v, and from earlier %+v", later.Times, later.Earlier)
		}

		for _, wrong := range []string{"--month 13", "--month 2000-01 --from " + first, "--from tomorrow", "--from 2999-01-01",
			"--from " + second + " --to " + first, "--from 1990-01-01", "--html --csv", "--exercise " + unread.id} {
			if out, err := w.try("XA-L1", strings.Fields("figures "+wrong)...); err == nil || out != "" {
				w.Errorf("figures %s is not refused: %s", wrong, out)
			}
		}
		if _, err := w.try("XA-U1", "figures"); err == nil || fault.Explain(err).Code != "denied" {
			w.Errorf("an auditor, who cannot see the ends, gets %v", err)
		}
	})
}

// checkOfficersAndCSV checks that only an authority learns who took how long.
func (w *timedWatch) checkOfficersAndCSV() {
	w.Helper()
	for _, format := range []string{"", "--json", "--csv", "--html"} {
		if strings.Contains(w.run("XA-R1", "figures "+format), "XA-L1") {
			w.Errorf("figures %s names a colleague to a releaser", format)
		}
	}
	lines, err := csv.NewReader(strings.NewReader(w.run("XA-A1", "figures --csv"))).ReadAll()
	isOfLiaison := func(cells []string) bool {
		return slices.Equal(cells[3:7], []string{"officer", "XA-L1", "our_acknowledgement", "5"})
	}
	if err != nil || !slices.ContainsFunc(lines, isOfLiaison) {
		w.Errorf("an authority gets %v, %v", lines, err)
	}
}

const injectedScript = `name = "trial"
language = "en"
lead = "XA"
with = ["XB"]
lasts = "2h"
scenario = "A hospital is attacked."
step = [
  {id = "seen", at = "0s", party = "XA", do = "inject", text = "Ask XB to stop <script>it</script>."},
  {id = "request", at = "0s", party = "XA", do = "inquiry", of = "seen"},
  {id = "answer", at = "0s", party = "XB", do = "reply", of = "request"},
  {id = "quiet", at = "0s", party = "XA", do = "inject", of = "answer", text = "It has ended. Confirm that."},
  {id = "ended", at = "0s", party = "XA", do = "confirm", of = "answer"},
]
expect = [
  {of = "request", from = "XA", is = "tendered", within = "15m"},
  {of = "request", from = "XB", is = "acknowledged", within = "1m"},
  {of = "request", from = "XB", is = "replied", within = "30m"},
  {of = "ended", from = "XA", is = "tendered", within = "75m"},
]
`

// Promise: the report of an exercise credits what officers sent by hand, with who acted and after
// how long, and names what was missed. hotline drill evaluate agrees with it.
func TestFiguresOfAnExercise(t *testing.T) {
	onTimedWatch(t, func(w *timedWatch) {
		file := filepath.Join(w.TempDir(), "trial.toml")
		if err := os.WriteFile(file, []byte(injectedScript), 0o600); err != nil {
			w.Fatal(err)
		}
		older := w.release("XB", requestToXA+" --status EXERCISE", 0)
		notice := w.sign("XA-O1", "drill announce "+file)
		begun := w.sign("XB-L1", "ack "+notice.id)
		w.sign("XA-L1", "ack "+older.id) // It tidies up another exercise.

		w.pass(4 * time.Minute)
		request := w.release("XA", requestToXB+" --status EXERCISE", time.Minute)
		w.acknowledge("XB-L1", request, 2*time.Minute)
		answer := w.release("XB", "reply "+request.id+" --outcome stop=done", 40*time.Second)
		answer.at = w.net.Now()
		w.note("their_answer", request)
		w.sign("XB-O1", "send text --to XA --text Real")
		w.pass(90 * time.Minute)
		w.note("our_acknowledgement", answer)
		w.note("their_end", request)

		// An acknowledgement after the end neither ends its wait nor hides it.
		_, err := w.try("XA-O1", "send", "text", "--to", "XB", "--status", "EXERCISE", "--text", "Over.\n[exercise "+notice.id[:12]+"/end]")
		if err != nil {
			w.Fatal(err)
		}
		w.pass(time.Minute)
		w.sign("XA-L1", "ack "+answer.id)

		f := w.figures("XA-L1", "--exercise "+notice.id[:8]+" --script "+file)
		w.compareWithNotes(f.Times)
		toRequest := request.at.Sub(begun.at)
		if x := f.Exercise.Injects; len(x) != 2 || x[0].By != "XA-O1" || !isAbout(x[0].Took, toRequest) || x[1].By != "" {
			w.Errorf("the injects are %+v", x)
		}

		var judged struct{ Results []struct{ Outcome string } }
		out, _ := w.try("XA-L1", "drill", "evaluate", request.id, "--script", file, "--json") // not all was met
		if err := json.Unmarshal([]byte(out), &judged); err != nil {
			w.Fatal(err)
		}
		for i, want := range []struct {
			outcome, by string
			took        time.Duration
		}{
			{"met", "XA-O1", toRequest},
			{"late", "XB-L1", w.notes["their_acknowledgement"][0]},
			{"met", "XB-O1", w.notes["their_answer"][0]},
			{"missing", "", 0},
		} {
			got := f.Exercise.Expectations[i]
			if got.Outcome != want.outcome || got.By != want.by || !isAbout(got.Took, want.took) ||
				judged.Results[i].Outcome != want.outcome {
				w.Errorf("expectation %d is %+v, and %s for drill evaluate; want %+v", i, got, judged.Results[i].Outcome, want)
			}
		}

		if page := w.checkPages("exercise", "--exercise "+notice.id+" --script "+file); !strings.Contains(page, "&lt;script&gt;it") {
			w.Error("the page lacks the inject as text")
		}
		if month := w.figures("XA-L1", "").Times; len(month) != 1 || month["our_acknowledgement"].Count != 1 {
			w.Errorf("the month has more than the real message: %+v", month)
		}
	})
}
