package ledger_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
)

// The tests in this file run with ".ci/run model", which needs Spin and sets HOTLINE_MODEL to
// the number of mishaps in one run of the model.

func needModel(t *testing.T) (path string) {
	t.Helper()
	if os.Getenv("HOTLINE_MODEL") == "" {
		t.Skip("the model is checked by .ci/run model")
	}
	t.Parallel()
	path, err := filepath.Abs("testdata/model/protocol.pml")
	if err != nil {
		t.Fatal(err)
	}
	return path
}

func runIn(t *testing.T, dir, program string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", program, err, out)
	}
	return string(out)
}

// searchModel has Spin visit every state of the model, and returns its report.
func searchModel(t *testing.T, model string, fault int, optimise string) string {
	dir := t.TempDir()
	runIn(t, dir, "spin", "-a", "-DMISHAPS="+os.Getenv("HOTLINE_MODEL"), fmt.Sprint("-DFAULT=", fault), model)
	runIn(t, dir, "gcc", "-w", optimise, "-DNP", "-DNOFAIR", "-DMEMLIM=8192", "-o", "pan", "pan.c")
	return runIn(t, dir, "./pan", "-l", "-n", "-m1000")
}

// Promise: guarantees 1, 2, 4 and 6 of the README hold in every run of the model, and each run
// ends.
func TestModelKeepsTheGuarantees(t *testing.T) {
	report := searchModel(t, needModel(t), 0, "-O1")
	if !strings.Contains(report, "errors: 0") || regexp.MustCompile(`not completed|too small`).MatchString(report) {
		t.Fatal(report)
	}
	t.Log(regexp.MustCompile(`\S+ states, stored`).FindString(report))
}

// Promise: the model's properties have teeth. Each planted fault breaks the one that it should.
func TestModelFindsPlantedFaults(t *testing.T) {
	model := needModel(t)
	for i, c := range []struct{ fault, breaks string }{
		{"a receipt before the commit", `accepted==1`},
		{"a new leader forgets the outbox", `receipted`},
		{"a new leader forgets the automatic alert", `sequence>0`},
		{"the watermark jumps over a gap", `non-progress cycle`},
		{"the leader's clock is trusted", `left==0`},
		{"a late act hides the deadline", `recorded==0`},
		{"the relay's word counts as a receipt", `accepted==1`},
		{"a receipt of a closed generation ends the delivery", `accepted==1`},
	} {
		t.Run(c.fault, func(t *testing.T) {
			t.Parallel()
			first, _, _ := strings.Cut(searchModel(t, model, i+1, "-O0"), "(Spin Version")
			if !strings.Contains(first, c.breaks) {
				t.Errorf("want a violation with %q, got:\n%s", c.breaks, first)
			}
		})
	}
}

// Promise: the model describes this code. After each step of random runs, real ledgers with real
// signatures are in the state that the model is in.
func TestModelAgreesWithLedger(t *testing.T) {
	model, dir, steps := needModel(t), t.TempDir(), map[string]int{}
	for seed := range 100 {
		trace := runIn(t, dir, "spin", "-T", "-DTRACE", fmt.Sprint("-DMISHAPS=", 4+seed/2), fmt.Sprint("-n", seed+1), model)
		if strings.Contains(trace, "violated") {
			t.Fatalf("seed %d:\n%s", seed+1, trace)
		}
		r := newModelRun(t)
		var done string
		for line := range strings.Lines(trace) {
			step, want, ok := strings.Cut(strings.TrimSpace(line), " | ")
			if !ok {
				continue
			}
			var verb string
			var n, generation int
			fmt.Sscan(step, &verb, &n, &generation) // Most steps have fewer arguments.
			r.do(verb, n, generation)
			steps[verb]++
			if done += line; r.state() != want {
				t.Fatalf("seed %d:\n%sbut the ledgers are at %s", seed+1, done, r.state())
			}
		}
	}
	if t.Log(steps); len(steps) != 13 {
		t.Error("the runs must take each of the model's 13 kinds of step")
	}
}

// The model's numbers for its statements.
const (
	modelWarning = iota
	modelText
	modelAck1
)

// modelRun plays the steps of one run of the model on two ledgers.
type modelRun struct {
	*world
	parties    [2]*member
	assessment *hotline.Statement
	sent       [4]*hotline.Statement
	parcels    [4]*parcel
	receipts   [4][3][]byte // by statement, and by the generation that signed
	directory  []byte       // opens XB's second generation
}

func newModelRun(t *testing.T) *modelRun {
	w := newWorld(t, setup{parties: []hotline.Party{"XA", "XB"}, voters: 3, at: 1_800_000_000_000})
	r := &modelRun{world: w, parties: [2]*member{w.members["XA"], w.members["XB"]}}
	a, flash := r.parties[0], hotlinetest.Precedence(hotline.Flash)
	detection := a.Detection(w.now, flash)
	r.assessment = a.Assessment(w.now, detection, []hotline.Party{"XB"}, flash)
	w.must(a, &ledger.Command{Type: ledger.Submit, Statement: detection.Raw})
	w.must(a, &ledger.Command{Type: ledger.Submit, Statement: r.assessment.Raw})
	return r
}

// ends returns the sender and the receiver of statement n.
func (r *modelRun) ends(n int) (from, to *member) { return r.parties[n/2], r.parties[1-n/2] }

func (r *modelRun) tender(n int, st *hotline.Statement) {
	from, _ := r.ends(n)
	r.must(from, &ledger.Command{Type: ledger.Submit, Statement: st.Raw})
	r.sent[n], r.parcels[n] = st, from.tenders[st.ID]
}

// do plays one step. Refusals need no check here: the comparison of the states shows their effect.
func (r *modelRun) do(verb string, n, generation int) {
	a, b := r.parties[0], r.parties[1]
	from, to := r.ends(n)
	switch verb {
	case "release":
		r.tender(modelWarning, a.Alert(r.now, r.assessment, []hotline.Party{"XB"}, hotlinetest.Precedence(hotline.Flash)))
	case "compose":
		r.tender(modelWarning, r.answer(a, r.automaticAsk()))
	case "write":
		r.tender(modelText, a.Text(r.now, "XB", "words", hotlinetest.Precedence(hotline.Routine)))
	case "acknowledge":
		r.tender(modelAck1+int(b.generation)-1, b.Acknowledgement(r.now, r.sent[modelWarning]))
	case "wait":
		r.now += hotline.Time((6 * time.Minute).Milliseconds())
	case "tick":
		r.must(r.parties[n], &ledger.Command{Type: ledger.Tick})
	case "skew":
		r.must(a, &ledger.Command{Type: ledger.Tick})
		r.must(a, &ledger.Command{Type: ledger.Tick, Time: r.now + hotline.Time(time.Hour.Milliseconds()),
			Readings: []hotline.Reading{}})
	case "receive":
		st, p := r.sent[n], r.parcels[n]
		r.offer(to, &ledger.Command{Type: ledger.Receive, Statement: st.Raw, Sender: p.sender, Tender: p.tender})
		if receipt := to.receipts[st.ID]; receipt != nil {
			r.receipts[n][to.generation] = receipt
		}
	case "receipt":
		r.offer(from, &ledger.Command{Type: ledger.Receipt, Receipt: r.receipts[n][generation], Tender: r.parcels[n].tender})
	case "forge":
		c := &ledger.Command{Type: ledger.Receipt, Receipt: r.parcels[n].tender, Tender: r.parcels[n].tender}
		if _, err := r.propose(from, c, false); err == nil {
			r.t.Fatal("a tender passed as a receipt")
		}
	case "leader":
		r.parties[n].state = restored(r.t, r.parties[n].state)
	case "recover":
		r.openSecondGeneration(b)
	case "learn":
		r.must(a, &ledger.Command{Type: ledger.Document, Document: r.directory})
	default:
		r.t.Fatalf("the model has a new step %q", verb)
	}
}

// offer proposes a command that may be refused. If it is refused before Apply, the time passes
// with a tick instead, as it does at a leader.
func (r *modelRun) offer(m *member, c *ledger.Command) {
	if _, err := r.propose(m, c, false); err != nil {
		r.must(m, &ledger.Command{Type: ledger.Tick})
	}
}

func (r *modelRun) openSecondGeneration(m *member) {
	d := m.Page(2)
	d.Generation, d.Closed = 2, &hotline.ClosedLog{Size: m.state.Size(), Root: hotline.ID(m.state.Root())}
	r.directory = m.SignDirectory(d)
	m.state, m.entries, m.receipts, m.generation, m.Number = ledger.New(), nil, map[hotline.ID][]byte{}, 2, 2
	r.must(m, &ledger.Command{Type: ledger.Genesis, Genesis: &hotline.Genesis{Party: m.Code, Generation: 2,
		Convention: r.convention.ID, Rules: ledger.RulesFor(2)}})
	r.must(m, &ledger.Command{Type: ledger.Members, Voters: m.nodes(3)})
	for _, document := range [][]byte{r.convention.Raw, r.directory, r.documents["XA/1"]} {
		r.must(m, &ledger.Command{Type: ledger.Document, Document: document})
	}
}

func (r *modelRun) automaticAsk() *ledger.Ask {
	for _, ask := range r.parties[0].state.Asks(r.now) {
		if ask.Kind == hotline.KindAutomaticAlert {
			return ask
		}
	}
	return nil
}

// state describes the ledgers as the model's report() does.
func (r *modelRun) state() string {
	var b strings.Builder
	for n, st := range r.sent {
		from, to := r.ends(n)
		waits := st != nil && slices.ContainsFunc(from.state.Outbox(to.Code), func(o *ledger.Sent) bool { return o.ID == st.ID })
		fmt.Fprint(&b, digit(waits), countEntries(r.t, to, func(x *hotline.Received) bool {
			return st != nil && x.Code == "" && slices.Equal(x.Statement, st.Raw)
		}), " ")
	}
	for i, class := range []hotline.Duty{hotline.DutyAlert, hotline.DutyDeliver, hotline.DutyAwait, hotline.DutyAcknowledge} {
		m, subject := r.parties[i/3], r.assessment.ID
		if warning := r.sent[modelWarning]; i > 0 && warning != nil {
			subject = warning.ID
		}
		open := slices.ContainsFunc(m.state.OpenDuties(), func(d *ledger.Duty) bool { return d.Class == class && d.Subject == subject })
		fmt.Fprint(&b, digit(open), countEntries(r.t, m, func(x *hotline.Due) bool {
			return x.Overdue && x.Duty == class && x.Subject == subject
		}), " ")
	}
	return b.String() + digit(r.automaticAsk() != nil)
}

func digit(b bool) string {
	if b {
		return "1"
	}
	return "0"
}

// countEntries counts the entries in m's log whose content has the type C and matches.
func countEntries[C any](t tester, m *member, matches func(C) bool) (n int) {
	for _, raw := range m.entries {
		_, content, err := hotline.DecodeEntry(raw)
		if err != nil {
			t.Fatal(err)
		}
		if x, ok := content.(C); ok && matches(x) {
			n++
		}
	}
	return n
}
