package main

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quic-go/quic-go"
	"github.com/rogpeppe/go-internal/testscript"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/ceremony"
	"example.org/hotline/ops/drill"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
	"example.org/hotline/testnet"
)

// init turns the test program into the process of a node if its arguments say so.
func init() {
	if len(os.Args) == 3 && os.Args[1] == "node" {
		if err := testnet.RunNode(os.Args[2]); err != nil {
			os.Stderr.WriteString(err.Error() + "\n")
			os.Exit(1)
		}
		os.Exit(0)
	}
}

// patience ends a test that hangs. No test measures it.
const patience = 3 * time.Minute

// scene is a running network of two parties, with the events that the scripts have received.
type scene struct {
	net     *testnet.Network
	watches map[string]*testnet.Watch
	ctx     context.Context // ends with the script
}

// TestDesk runs the scripts in testdata/desk against two parties of one node each, every node a
// process: the commands of officers, their output, and the effect on the other side.
func TestDesk(t *testing.T) {
	t.Parallel()
	terms, _ := hotline.Profile("crisis")
	runScenes(t, "desk", terms)
}

// TestExampleDrill runs the shipped example of an exercise, with each officer at their own machine.
func TestExampleDrill(t *testing.T) {
	t.Parallel()
	terms := testnet.DemoTerms()
	// the last warning is left until this is over
	terms.Acknowledge[hotline.Flash-1] = (6 * time.Second).Milliseconds()
	runScenes(t, "drill", terms)
}

func runScenes(t *testing.T, dir string, terms hotline.Terms, changes ...func(*testnet.Options)) {
	testscript.Run(t, testscript.Params{
		Dir: filepath.Join("testdata", dir),
		Setup: func(env *testscript.Env) error {
			options := testnet.Options{Dir: filepath.Join(env.WorkDir, "net"), Parties: 2,
				Nodes: 1, Terms: terms, Suite: hotline.Suite2,
				Territory: []string{"198.51.100.0/24", "2001:db8:a::/48"}, Program: []string{os.Args[0], "node"}, Sensor: true}
			for _, change := range changes {
				change(&options)
			}
			w, err := testnet.New(options)
			if err != nil {
				return err
			}
			ctx, cancel := context.WithCancel(context.Background())
			s := &scene{net: w, watches: map[string]*testnet.Watch{}, ctx: ctx}
			env.Values["scene"] = s
			env.Defer(func() {
				cancel()
				for _, x := range s.watches {
					x.Close()
				}
				if err := w.Close(); err != nil {
					t.Error(err)
				}
			})
			return s.setup(env)
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){"exits": exits, "capture": capture,
			"await": await, "stop": stop, "shorten": shorten, "follow": follow,
			"attack": attack,
			"manual": typeManual, "typed": typedAll},
	})
}

// setup starts the network and watches both sides from the first moment, so that no event is
// missed.
func (s *scene) setup(env *testscript.Env) error {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	example, err := filepath.Abs("../../ops/deploy/drill.example.toml")
	if err != nil {
		return err
	}
	env.Setenv("EXAMPLE", example)
	if err := cutManual(env); err != nil {
		return err
	}
	if err := s.net.Start(ctx); err != nil {
		return err
	}
	if err := s.net.Ready(ctx); err != nil {
		return err
	}
	for _, p := range s.net.Parties {
		for _, o := range p.Officers {
			env.Setenv(strings.ReplaceAll(o.Name, "-", "_"), "--home="+o.Home)
		}
		w, err := p.Officer("L2").Watch(s.ctx)
		if err != nil {
			return err
		}
		s.watches[string(p.Code)] = w
	}
	return nil
}

// capture NAME REGEXP sets a variable to the first group of a match in the last output.
func capture(ts *testscript.TestScript, _ bool, args []string) {
	if len(args) != 2 {
		ts.Fatalf("usage: capture NAME REGEXP")
	}
	m := regexp.MustCompile(args[1]).FindStringSubmatch(ts.ReadFile("stdout"))
	if len(m) != 2 {
		ts.Fatalf("no match of %s in the output", args[1])
	}
	ts.Setenv(args[0], m[1])
}

// await PARTY EVENT ID waits until the party's desk has heard of the statement. The event
// "overdue" is a missed deadline towards another party.
func await(ts *testscript.TestScript, _ bool, args []string) {
	if len(args) != 3 {
		ts.Fatalf("usage: await PARTY EVENT ID")
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	w := ts.Value("scene").(*scene).watches[args[0]]
	_, err := w.Wait(ctx, strings.Join(args, " "), func(e *desk.Event) bool {
		missed := args[1] == "overdue" && e.Overdue && e.Duty.Recorded()
		return (missed || e.Type == desk.EventType(args[1])) && strings.HasPrefix(e.ID.String(), args[2])
	})
	ts.Check(err)
}

// attack lets XB's sensor see an attack, and waits until XB's group has its hit.
func attack(ts *testscript.TestScript, _ bool, _ []string) {
	s := ts.Value("scene").(*scene)
	ts.Check(s.net.Attack())
	_, err := s.watches["XB"].Wait(s.ctx, "a hit waits", func(e *desk.Event) bool {
		return e.Type == desk.EventWake && e.Office == "operator"
	})
	ts.Check(err)
}

// stop PARTY ends the party's nodes.
func stop(ts *testscript.TestScript, _ bool, args []string) {
	for _, n := range ts.Value("scene").(*scene).net.Party(hotline.Party(args[0])).Nodes {
		ts.Check(n.Stop())
	}
}

// shorten FILE writes the example drill, in which each minute of the timeline takes 50 ms.
func shorten(ts *testscript.TestScript, _ bool, args []string) {
	text, err := os.ReadFile(ts.Getenv("EXAMPLE"))
	ts.Check(err)
	short := regexp.MustCompile(`(?m)^at = "([0-9]+)m"$`).ReplaceAllStringFunc(string(text), func(line string) string {
		minutes, err := strconv.Atoi(strings.Trim(line, `at ="m`))
		ts.Check(err)
		return fmt.Sprintf("at = %q", (time.Duration(minutes) * 50 * time.Millisecond).String())
	})
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), []byte(short), 0o600))
}

// hostFunc is a node that only answers requests.
type hostFunc func(ctx context.Context, req *desk.Request, send func(*desk.Reply) error) error

func (f hostFunc) Handle(ctx context.Context, _ desk.Officer, req *desk.Request, send func(*desk.Reply) error) error {
	return f(ctx, req, send)
}

// detection is the form of a detection, and seen its least answers.
var (
	detection = officer.FormOf(hotline.KindDetection)
	seen      = officer.Answers{"text": {"seen"}, "precedence": {"FLASH"}}
)

// convene returns the convention of sessionAt, with suite 2.
func convene(parties ...*hotlinetest.Party) *hotline.SignedConvention {
	return conveneInSuite(hotline.Suite2, parties...)
}

func conveneInSuite(suite uint64, parties ...*hotlinetest.Party) *hotline.SignedConvention {
	c := hotlinetest.Draft(hotlinetest.Terms("crisis"), parties...)
	c.Suite = suite
	return hotlinetest.Amend(nil, c, parties...)
}

// sessionAt makes a session of XA-O1 at a host, under a convention with XB and further parties.
func sessionAt(t *testing.T, host desk.Host, further ...hotline.Party) *session {
	t.Helper()
	return sessionInSuite(t, host, hotline.Suite2, further...)
}

// sessionInSuite signs a convention with the given suite. A test may not change a parsed one,
// because the process caches and shares it.
func sessionInSuite(t *testing.T, host desk.Host, suite uint64, further ...hotline.Party) *session {
	t.Helper()
	var list []*hotlinetest.Party
	for _, code := range append([]hotline.Party{"XA", "XB"}, further...) {
		list = append(list, hotlinetest.NewParty(code, "seat"))
	}
	a, docs := list[0], new(ceremony.Documents)
	if err := docs.Add(conveneInSuite(suite, list...).Raw); err != nil {
		t.Fatal(err)
	}
	for _, p := range list {
		if err := docs.Add(p.Directory(1).Raw); err != nil {
			t.Fatal(err)
		}
	}
	cert, err := a.Nodes["XA-1"].Certificate()
	if err != nil {
		t.Fatal(err)
	}
	l, err := quic.ListenAddr("127.0.0.1:0",
		keys.ServerTLS(cert, []string{desk.ALPN}, func(tls.ConnectionState, keys.Public) error { return nil }), desk.QUICConfig())
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	wg.Go(func() {
		for {
			conn, err := l.Accept(ctx)
			if err != nil {
				return
			}
			wg.Go(func() { desk.Serve(ctx, conn, desk.Officer{Name: "XA-O1", Roles: hotline.Roles}, host) })
		}
	})
	key := a.Officer("O1")
	client, err := desk.Connect(t.Context(), key, []desk.Node{{Name: "XA-1", Addr: l.Addr().String(), Key: a.Nodes["XA-1"].Public()}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		client.Close()
		cancel()
		wg.Wait()
		_ = l.Close()
	})
	home := t.TempDir()
	now := func() time.Time { return time.UnixMilli(int64(hotlinetest.Epoch) + 1000) }
	s := &session{&app{in: strings.NewReader(""), out: new(strings.Builder), err: new(strings.Builder), now: now, home: home},
		&officer.Session{Settings: &officer.Settings{Party: "XA", Officer: "XA-O1", Documents: home, Home: home},
			Documents: docs, Key: key, Client: client, Now: now}}
	if err := s.Identify(); err != nil {
		t.Fatal(err)
	}
	return s
}

// TestUnknownOutcomeIsAskedAgainWithTheSameID: a submission with an unknown outcome is exit code 4
// and stays on this machine's disk, and retry submits the very same bytes.
func TestUnknownOutcomeIsAskedAgainWithTheSameID(t *testing.T) {
	var mu sync.Mutex
	var got [][]byte
	answer := false
	ctx, giveUp := context.WithCancel(t.Context())
	s := sessionAt(t, hostFunc(func(_ context.Context, req *desk.Request, send func(*desk.Reply) error) error {
		if req.Submit == nil {
			return send(&desk.Reply{Status: &desk.StatusView{Party: "XA"}})
		}
		mu.Lock()
		defer mu.Unlock()
		got = append(got, req.Submit.Statement)
		if !answer {
			giveUp() // the request was sent, even if this reply never arrives
			return hotline.Refuse(hotline.CodeUnknown, "no majority answered")
		}
		st, err := hotline.Parse(req.Submit.Statement)
		if err != nil {
			return err
		}
		return send(&desk.Reply{Submit: &desk.SubmitView{ID: st.ID, Index: 9, Existing: true}})
	}))
	err := s.sendForm(ctx, detection, "", seen)
	if f := officer.Explain(err); f.Effect != officer.Unknown || f.Code != string(hotline.CodeUnknown) ||
		!strings.Contains(f.Next, "hotline retry") {
		t.Fatalf("%+v", err)
	}
	left, err := os.ReadDir(filepath.Join(s.home, "unsettled"))
	if err != nil || len(left) != 1 {
		t.Fatalf("%v, %v", left, err)
	}
	mu.Lock()
	answer = true
	mu.Unlock()
	if err := s.resubmitPending(t.Context()); err != nil {
		t.Fatal(err)
	}
	mu.Lock()
	defer mu.Unlock()
	for _, raw := range got {
		if string(raw) != string(got[0]) {
			t.Error("another statement was handed in")
		}
	}
	if left, err := os.ReadDir(filepath.Join(s.home, "unsettled")); err != nil || len(left) != 0 {
		t.Errorf("after the outcome is known %v is left, %v", left, err)
	}
	if out := s.out.(*strings.Builder).String(); !strings.Contains(out, "is entry 9") || !strings.Contains(out, "1 of 1 are settled") {
		t.Errorf("told %q", out)
	}
}

// unsettled returns the submissions that stand on this machine's disk.
func (s *session) unsettled(t *testing.T) []os.DirEntry {
	t.Helper()
	list, err := os.ReadDir(filepath.Join(s.home, "unsettled"))
	if err != nil {
		t.Fatal(err)
	}
	return list
}

// TestOnlyTheLedgerSettlesWhatMayBeDone: a statement that may be in the ledger stays on this
// machine's disk until the ledger answers, and the exit code is 4. The same command again submits
// the same statement.
func TestOnlyTheLedgerSettlesWhatMayBeDone(t *testing.T) {
	var say atomic.Value // answer of the node to a submission
	ctx, giveUp := context.WithCancel(t.Context())
	say.Store(hotline.CodeUnknown)
	s := sessionAt(t, hostFunc(func(_ context.Context, req *desk.Request, send func(*desk.Reply) error) error {
		if req.Submit == nil {
			return send(&desk.Reply{Status: &desk.StatusView{Party: "XA"}})
		}
		switch code := say.Load().(hotline.Code); code {
		case "":
			st, err := hotline.Parse(req.Submit.Statement)
			if err != nil {
				return err
			}
			return send(&desk.Reply{Submit: &desk.SubmitView{ID: st.ID, Index: 9}})
		case "empty":
			return send(&desk.Reply{})
		default:
			giveUp()
			return hotline.Refuse(code, "not now")
		}
	}))
	m, err := s.Composer().Fill(t.Context(), detection, "", seen)
	if err != nil {
		t.Fatal(err)
	}
	raw, err := s.Signer().PrepareAndSign(t.Context(), m)
	if err != nil {
		t.Fatal(err)
	}
	send := func(ctx context.Context) error {
		_, err := s.Signer().Send(ctx, raw, "")
		return err
	}
	told := func(what string, err error) {
		t.Helper()
		if f := officer.Explain(err); f.Effect != officer.Unknown {
			t.Errorf("%s: effect %d, %s", what, f.Effect, f.Error())
		}
		if left := s.unsettled(t); len(left) != 1 {
			t.Fatalf("%s: %d submissions are kept", what, len(left))
		}
	}
	told("unknown", send(ctx))
	for _, code := range []hotline.Code{hotline.CodeBusy, hotline.CodeInternal, hotline.CodeBehind, hotline.CodeDenied, "empty"} {
		say.Store(code)
		told("retry, "+string(code), s.resubmitPending(t.Context()))
	}
	told("the same verb", send(t.Context()))
	say.Store(hotline.Code(""))
	if err := os.WriteFile(filepath.Join(s.home, "unsettled", ".new-1"), nil, 0o600); err != nil {
		// of a process that ended while it wrote
		t.Fatal(err)
	}
	if err := send(t.Context()); err != nil {
		t.Error(err)
	}
	if err := s.resubmitPending(t.Context()); err != nil || len(s.unsettled(t)) != 1 {
		t.Errorf("%v, left %v", err, s.unsettled(t))
	}
}

// TestUnreachedRetryForgetsNothing: a retry that reaches no node leaves every submission in its
// place.
func TestUnreachedRetryForgetsNothing(t *testing.T) {
	ctx, giveUp := context.WithCancel(t.Context())
	s := sessionAt(t, hostFunc(func(_ context.Context, req *desk.Request, send func(*desk.Reply) error) error {
		if req.Submit == nil {
			return send(&desk.Reply{Status: &desk.StatusView{Party: "XA"}})
		}
		giveUp()
		return hotline.Refuse(hotline.CodeUnknown, "no majority answered")
	}))
	_ = s.sendForm(ctx, detection, "", seen)
	s.Client.Close()
	if f := officer.Explain(s.resubmitPending(t.Context())); f.Effect != officer.Unknown || len(s.unsettled(t)) != 1 {
		t.Errorf("effect %d, %s; %d kept", f.Effect, f.Error(), len(s.unsettled(t)))
	}
}

// TestRetryTellsItsCodeOnce: an outcome that is unknown after a retry is reported in the words of
// the first time.
func TestRetryTellsItsCodeOnce(t *testing.T) {
	var giveUp atomic.Value
	s := sessionAt(t, hostFunc(func(_ context.Context, req *desk.Request, send func(*desk.Reply) error) error {
		if req.Submit == nil {
			return send(&desk.Reply{Status: &desk.StatusView{Party: "XA"}})
		}
		giveUp.Load().(context.CancelFunc)()
		return hotline.Refuse(hotline.CodeUnknown, "no majority answered")
	}))
	within := func() context.Context {
		ctx, cancel := context.WithCancel(t.Context())
		giveUp.Store(cancel)
		return ctx
	}
	_ = s.sendForm(within(), detection, "", seen)
	f := officer.Explain(s.resubmitPending(within()))
	if f.Effect != officer.Unknown || strings.Count(f.Error(), string(hotline.CodeUnknown)) != 1 {
		t.Errorf("effect %d, %s", f.Effect, f.Error())
	}
}

// TestUnknownGoesBeforeOtherFailures: of several failures the exit code says the one after which
// something may have been done.
func TestUnknownGoesBeforeOtherFailures(t *testing.T) {
	err := errors.Join(hotline.Refuse(hotline.CodeUnknown, "not known"), fmt.Errorf("%w: gone", desk.ErrUnreachable))
	if f := officer.Explain(err); f.Effect != officer.Unknown {
		t.Errorf("effect %d, %s", f.Effect, f.Error())
	}
}

// TestEveryQuestionIsAnswered: answers that come through a pipe are taken one by one.
func TestEveryQuestionIsAnswered(t *testing.T) {
	s := &app{in: strings.NewReader("y\nyes\nn\n" + strings.Repeat("y", 2*maxAnswer)), err: io.Discard}
	for i, want := range []bool{true, true, false, false} {
		if err := s.promptForYes("sign? "); (err == nil) != want {
			t.Errorf("answer %d: %v", i+1, err)
		}
	}
}

func exampleDrill(t *testing.T) *drill.Script {
	t.Helper()
	text, err := ceremony.ReadFile("../../ops/deploy/drill.example.toml", drill.MaxFile)
	if err != nil {
		t.Fatal(err)
	}
	x, err := drill.Read(text)
	if err != nil {
		t.Fatal(err)
	}
	return x
}

// TestDrillStepIsEnteredOnce: a step that was entered and that the node does not show yet is not
// signed again.
func TestDrillStepIsEnteredOnce(t *testing.T) {
	x := exampleDrill(t)
	var mu sync.Mutex
	ids := map[hotline.ID]bool{}
	var clock atomic.Int64
	s := sessionAt(t, hostFunc(func(_ context.Context, req *desk.Request, send func(*desk.Reply) error) error {
		switch {
		case req.Submit != nil:
			st, err := hotline.Parse(req.Submit.Statement)
			if err != nil {
				return err
			}
			mu.Lock()
			defer mu.Unlock()
			ids[st.ID] = true
			return send(&desk.Reply{Submit: &desk.SubmitView{ID: st.ID, Index: 9}})
		case req.Inbox != nil:
			return send(&desk.Reply{Inbox: &desk.InboxView{}})
		}
		return send(&desk.Reply{Status: &desk.StatusView{Party: "XA", Clock: hotline.Time(clock.Load())}})
	}))
	clock.Store(int64(s.Time()))
	p := newDrillPlayer(s, x, &drillAnnouncement{until: s.Time() + 1<<40}, true)
	p.consent = func(context.Context) error { return nil }
	for range 3 {
		if err := p.readNewStatements(t.Context()); err != nil {
			t.Fatal(err)
		}
		if _, over, err := p.playNextStep(t.Context()); err != nil || over {
			t.Fatalf("%v, over %t", err, over)
		}
	}
	if len(ids) != 1 {
		t.Errorf("one step was entered as %d statements", len(ids))
	}
}

// TestDrillPlaysNoStepWithoutLeave: a step that has become due is not played when the window is
// over, or when the announcement that the others had consented to does not hold any more (SPEC
// §6.13 rules 2 and 3). It is the second step, of a run that began in time.
func TestDrillPlaysNoStepWithoutLeave(t *testing.T) {
	x := exampleDrill(t)
	submitted := make(chan struct{}, 2)
	s := sessionAt(t, hostFunc(func(_ context.Context, req *desk.Request, send func(*desk.Reply) error) error {
		if req.Submit != nil {
			submitted <- struct{}{}
		}
		return send(&desk.Reply{Inbox: &desk.InboxView{}}) // no announcement: it was retracted
	}))
	for name, c := range map[string]struct {
		until   hotline.Time
		consent func(context.Context) error
		over    bool
		code    hotline.Code
	}{
		"the window is over":      {until: s.Time(), consent: func(context.Context) error { return nil }, over: true},
		"the notice is retracted": {until: s.Time() + 1<<40, code: codeConsent},
	} {
		p := newDrillPlayer(s, x, &drillAnnouncement{until: c.until}, true)
		if c.consent != nil {
			p.consent = c.consent
		}
		first := &x.Steps[0]
		detection := hotline.ID{1}
		p.in = &hotline.CaseID{Party: "XA", ID: detection}
		p.known = drill.Record{Party: "XA", Case: *p.in, T0: s.Time() - hotline.Time(x.Last()),
			Now: s.Time(), Statements: []drill.Statement{
				{ID: detection, Script: x.Short(), Step: first.ID, Kind: first.Do.Kind(), From: "XA"}}}
		_, over, err := p.playNextStep(t.Context())
		if f := (*officer.Failure)(nil); over != c.over || (err != nil) != (c.code != "") ||
			errors.As(err, &f) && f.Code != string(c.code) || len(submitted) > 0 {
			t.Errorf("%s: over %t, %v, %d statements", name, over, err, len(submitted))
		}
	}
}

// TestHitOfASensorWhoseClockIsAheadHasItsT0Now: T0 is no time that is still to come (SPEC §4.1).
func TestHitOfASensorWhoseClockIsAheadHasItsT0Now(t *testing.T) {
	var hit atomic.Pointer[hotline.Hit]
	s := sessionAt(t, hostFunc(func(_ context.Context, _ *desk.Request, send func(*desk.Reply) error) error {
		return send(&desk.Reply{Triage: &desk.TriageView{Hits: []hotline.Hit{*hit.Load()}}})
	}))
	for name, first := range map[string]hotline.Time{"ahead": s.Time() + 2*3600_000, "before": s.Time() - 3600_000} {
		h := hotline.Hit{Key: strings.Repeat("ab", 32), Source: "suricata", First: int64(first),
			Last: int64(first), Count: 1, Direction: hotline.HitOutbound,
			From: []string{"198.51.100.7"}, FromTotal: 1, To: []string{}, Protocol: "TCP",
			Signatures: []string{"x"}, Evidence: hotline.HitObserved}
		hit.Store(&h)
		m, err := s.Composer().Fill(t.Context(), detection, h.Key, nil)
		if err != nil {
			t.Fatal(err)
		}
		if got := m.Detected; got > s.Time() || name == "before" && got != first {
			t.Errorf("%s: T0 is %s, the hit of %s", name, view.Clock(got), view.Clock(first))
		}
	}
}

// TestRefusedSubmissionIsForgotten: a refusal is an outcome; nothing is left to be asked again.
func TestRefusedSubmissionIsForgotten(t *testing.T) {
	s := sessionAt(t, hostFunc(func(_ context.Context, req *desk.Request, _ func(*desk.Reply) error) error {
		return hotline.Refuse(hotline.CodeStale, "too old")
	}))
	err := s.sendForm(t.Context(), detection, "", seen)
	if f := officer.Explain(err); f.Effect != officer.Refused || f.Code != "stale" {
		t.Errorf("%+v", f)
	}
	if left, err := os.ReadDir(filepath.Join(s.home, "unsettled")); err != nil || len(left) != 0 {
		t.Errorf("%v is left, %v", left, err)
	}
}

// TestComposedStatementsAreWhatTheySay: the header names the documents in force, the body is sealed
// to sender and addressees alone, the signature verifies, and the header holds the newest head of
// the addressee's log.
func TestComposedStatementsAreWhatTheySay(t *testing.T) {
	head := &hotline.PeerHead{Origin: "hotline/XB/1", Size: 77}
	s := sessionAt(t, hostFunc(func(_ context.Context, _ *desk.Request, send func(*desk.Reply) error) error {
		return send(&desk.Reply{Status: &desk.StatusView{Party: "XA", Peers: []desk.PeerView{{Party: "XB", Head: head}}}})
	}))
	raw, err := s.Signer().PrepareAndSign(t.Context(), &officer.Message{Kind: hotline.KindText, Status: hotline.Test, Precedence: hotline.Routine,
		To: []hotline.Party{"XB"}, Body: &hotline.Note{Text: "hello"}})
	if err != nil {
		t.Fatal(err)
	}
	st, err := hotline.Parse(raw)
	if err != nil {
		t.Fatal(err)
	}
	h := &st.Header
	if h.Directory != 1 || h.ConventionVersion != 1 || h.Convention != s.Documents.Convention().ID ||
		h.Issued != s.Time() || h.TLP != hotline.TLPAmber ||
		h.Peer == nil || *h.Peer != *head {
		t.Errorf("header %+v", h)
	}
	if err := s.Profile().Verify(st); err != nil {
		t.Error(err)
	}
	for _, code := range []hotline.Party{"XA", "XB"} {
		if _, body, err := st.OpenSealed(hotlinetest.NewParty(code, "seat").Sealing); err != nil ||
			string(body) != string(hotline.MustMarshal(&hotline.Note{Text: "hello"})) {
			t.Errorf("%s reads %x, %v", code, body, err)
		}
	}
	if _, _, err := st.OpenSealed(hotlinetest.NewParty("XC", "seat").Sealing); err == nil {
		t.Error("a third party reads it")
	}
	if _, err := s.Signer().PrepareAndSign(t.Context(), &officer.Message{Kind: hotline.KindText, Status: hotline.Test, Precedence: hotline.Routine,
		To: []hotline.Party{"XC"}, Body: &hotline.Note{Text: "hello"}}); hotline.CodeOf(err) == "" ||
		officer.Explain(err).Code != string(hotline.CodeWrongAddressee) {
		t.Errorf("to a party without a directory: %v", err)
	}
}

// TestDocumentsOfTheGroupAreVerified: a group that sends a directory which does not fit is not
// believed, and nothing is kept.
func TestDocumentsOfTheGroupAreVerified(t *testing.T) {
	b := hotlinetest.NewParty("XB", "seat")
	convene(hotlinetest.NewParty("XA", "seat"), b)
	forged := b.Directory(2).Raw
	forged[len(forged)-1] ^= 1
	s := sessionAt(t, hostFunc(func(_ context.Context, _ *desk.Request, send func(*desk.Reply) error) error {
		return send(&desk.Reply{Documents: &desk.DocumentsView{Raw: [][]byte{forged}}})
	}))
	if err := s.Update(t.Context()); hotline.CodeOf(err) != hotline.CodeBadSignature {
		t.Errorf("%v", err)
	}
	if kept, err := filepath.Glob(filepath.Join(s.home, "*"+ceremony.DocumentExt)); err != nil ||
		len(kept) != 0 || s.Documents.Directory("XB").Number != 1 {
		t.Errorf("kept %v, %v", kept, err)
	}
}

// TestNodeThatShowsAnotherStatementIsNotBelieved: an officer acknowledges the named statement, not
// another one.
func TestNodeThatShowsAnotherStatementIsNotBelieved(t *testing.T) {
	a := hotlinetest.NewParty("XA", "seat")
	convene(a, hotlinetest.NewParty("XB", "seat"))
	st := a.Detection(hotlinetest.Epoch + 1)
	s := sessionAt(t, hostFunc(func(_ context.Context, _ *desk.Request, send func(*desk.Reply) error) error {
		return send(&desk.Reply{Show: &desk.ShowView{Raw: st.Raw, Item: desk.InboxItem{ID: st.ID}, Scope: hotline.Common()}})
	}))
	if _, _, err := s.Connection().Find(t.Context(), st.ID.String()[:12]); err != nil {
		t.Error(err)
	}
	other := strings.Repeat("0", 63) + "1"
	if _, _, err := s.Connection().Find(t.Context(), other); !errors.Is(err, desk.ErrAnswer) {
		t.Errorf("%v", err)
	}
}
