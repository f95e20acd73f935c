package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/signing"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/testnet/desktest"
)

type hostFunc = desktest.Host

// detection is the form of a detection, and seen its least answers.
var (
	detection = form.Of(hotline.KindDetection)
	seen      = form.Answers{"text": {"seen"}, "precedence": {"FLASH"}}
)

// sessionAt makes a session of XA-O1 at a host, under a convention with XB and further parties.
func sessionAt(t *testing.T, host desk.Host, further ...hotline.Party) *cli.Session {
	t.Helper()
	return commandAt(desktest.Session(t, host, further...))
}

// commandAt gives a session streams in memory.
func commandAt(s *officer.Session) *cli.Session {
	return &cli.Session{App: &cli.App{In: strings.NewReader(""), Out: new(strings.Builder), Err: new(strings.Builder), Clock: s.Now,
		Home: s.Settings.Home}, Session: s}
}

// runAt runs a command line in a session, with the session's streams.
func runAt(ctx context.Context, s *cli.Session, args ...string) error {
	a := *s.App
	a.Opened = s.Session
	root := newRootCmdOf(&a)
	root.SetArgs(append(args, "--home", s.Home, "--lang", "en"))
	return root.ExecuteContext(ctx)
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
	err := signing.SendForm(ctx, s, detection, "", seen)
	if f := fault.Explain(err); f.Effect != fault.Unknown || f.Code != string(hotline.CodeUnknown) ||
		!strings.Contains(f.Next, "hotline retry") {
		t.Fatalf("%+v", err)
	}
	left, err := os.ReadDir(filepath.Join(s.Home, "unsettled"))
	if err != nil || len(left) != 1 {
		t.Fatalf("%v, %v", left, err)
	}
	mu.Lock()
	answer = true
	mu.Unlock()
	if err := runAt(t.Context(), s, "retry"); err != nil {
		t.Fatal(err)
	}
	mu.Lock()
	defer mu.Unlock()
	for _, raw := range got {
		if string(raw) != string(got[0]) {
			t.Error("another statement was handed in")
		}
	}
	if left, err := os.ReadDir(filepath.Join(s.Home, "unsettled")); err != nil || len(left) != 0 {
		t.Errorf("after the outcome is known %v is left, %v", left, err)
	}
	if out := s.Out.(*strings.Builder).String(); !strings.Contains(out, "is entry 9") || !strings.Contains(out, "1 of 1 are settled") {
		t.Errorf("told %q", out)
	}
}

// unsettled returns the submissions that stand on this machine's disk.
func unsettled(s *cli.Session, t *testing.T) []os.DirEntry {
	t.Helper()
	list, err := os.ReadDir(filepath.Join(s.Home, "unsettled"))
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
	raw := signedElsewhere(t, &desk.StatusView{Party: "XA"}, m)
	send := func(ctx context.Context) error {
		_, err := s.Signer().Send(ctx, raw, "")
		return err
	}
	told := func(what string, err error) {
		t.Helper()
		if f := fault.Explain(err); f.Effect != fault.Unknown {
			t.Errorf("%s: effect %d, %s", what, f.Effect, f.Error())
		}
		if left := unsettled(s, t); len(left) != 1 {
			t.Fatalf("%s: %d submissions are kept", what, len(left))
		}
	}
	told("unknown", send(ctx))
	for _, code := range []hotline.Code{hotline.CodeBusy, hotline.CodeInternal, hotline.CodeBehind, hotline.CodeDenied, "empty"} {
		say.Store(code)
		told("retry, "+string(code), runAt(t.Context(), s, "retry"))
	}
	told("the same verb", send(t.Context()))
	say.Store(hotline.Code(""))
	if err := os.WriteFile(filepath.Join(s.Home, "unsettled", ".new-1"), nil, 0o600); err != nil {
		// of a process that ended while it wrote
		t.Fatal(err)
	}
	if err := send(t.Context()); err != nil {
		t.Error(err)
	}
	if err := runAt(t.Context(), s, "retry"); err != nil || len(unsettled(s, t)) != 1 {
		t.Errorf("%v, left %v", err, unsettled(s, t))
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
	_ = signing.SendForm(ctx, s, detection, "", seen)
	s.Client.Close()
	if f := fault.Explain(runAt(t.Context(), s, "retry")); f.Effect != fault.Unknown || len(unsettled(s, t)) != 1 {
		t.Errorf("effect %d, %s; %d kept", f.Effect, f.Error(), len(unsettled(s, t)))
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
	_ = signing.SendForm(within(), s, detection, "", seen)
	f := fault.Explain(runAt(within(), s, "retry"))
	if f.Effect != fault.Unknown || strings.Count(f.Error(), string(hotline.CodeUnknown)) != 1 {
		t.Errorf("effect %d, %s", f.Effect, f.Error())
	}
}

// TestUnknownGoesBeforeOtherFailures: of several failures the exit code says the one after which
// something may have been done.
func TestUnknownGoesBeforeOtherFailures(t *testing.T) {
	err := errors.Join(hotline.Refuse(hotline.CodeUnknown, "not known"), fmt.Errorf("%w: gone", desk.ErrUnreachable))
	if f := fault.Explain(err); f.Effect != fault.Unknown {
		t.Errorf("effect %d, %s", f.Effect, f.Error())
	}
}

// TestEveryQuestionIsAnswered: answers that come through a pipe are taken one by one.
func TestEveryQuestionIsAnswered(t *testing.T) {
	s := &cli.App{In: strings.NewReader("y\nyes\nn\n" + strings.Repeat("y", 2*cli.MaxAnswer)), Err: io.Discard}
	for i, want := range []bool{true, true, false, false} {
		if err := s.PromptForYes("sign? "); (err == nil) != want {
			t.Errorf("answer %d: %v", i+1, err)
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
			t.Errorf("%s: T0 is %s, the hit of %s", name, prose.Clock(got), prose.Clock(first))
		}
	}
}

// TestRefusedSubmissionIsForgotten: a refusal is an outcome; nothing is left to be asked again.
func TestRefusedSubmissionIsForgotten(t *testing.T) {
	s := sessionAt(t, hostFunc(func(_ context.Context, req *desk.Request, _ func(*desk.Reply) error) error {
		return hotline.Refuse(hotline.CodeStale, "too old")
	}))
	err := signing.SendForm(t.Context(), s, detection, "", seen)
	if f := fault.Explain(err); f.Effect != fault.Refused || f.Code != "stale" {
		t.Errorf("%+v", f)
	}
	if left, err := os.ReadDir(filepath.Join(s.Home, "unsettled")); err != nil || len(left) != 0 {
		t.Errorf("%v is left, %v", left, err)
	}
}

// TestComposedStatementsAreWhatTheySay: the header names the documents in force, the body is sealed
// to sender and addressees alone, the signature verifies, and the header holds the newest head of
// the addressee's log.
func TestComposedStatementsAreWhatTheySay(t *testing.T) {
	head := &hotline.PeerHead{Origin: "hotline/XB/1", Size: 77}
	status := &desk.StatusView{Party: "XA", Peers: []desk.PeerView{{Party: "XB", Head: head}}}
	s := sessionAt(t, hostFunc(func(_ context.Context, _ *desk.Request, send func(*desk.Reply) error) error {
		return send(&desk.Reply{Status: status})
	}))
	raw := signedElsewhere(t, status, &compose.Message{Kind: hotline.KindText, Status: hotline.Test, Precedence: hotline.Routine,
		To: []hotline.Party{"XB"}, Body: &hotline.Note{Text: "hello"}})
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
	if _, err := s.PrepareMessages(t.Context(), &compose.Message{Kind: hotline.KindText, Status: hotline.Test, Precedence: hotline.Routine,
		To: []hotline.Party{"XC"}, Body: &hotline.Note{Text: "hello"}}); hotline.CodeOf(err) == "" ||
		fault.Explain(err).Code != string(hotline.CodeWrongAddressee) {
		t.Errorf("to a party without a directory: %v", err)
	}
}

// TestDocumentsOfTheGroupAreVerified: a group that sends a directory which does not fit is not
// believed, and nothing is kept.
func TestDocumentsOfTheGroupAreVerified(t *testing.T) {
	b := hotlinetest.NewParty("XB", "seat")
	desktest.Convene(hotline.Suite2, hotlinetest.NewParty("XA", "seat"), b)
	forged := b.Directory(2).Raw
	forged[len(forged)-1] ^= 1
	s := sessionAt(t, hostFunc(func(_ context.Context, _ *desk.Request, send func(*desk.Reply) error) error {
		return send(&desk.Reply{Documents: &desk.DocumentsView{Raw: [][]byte{forged}}})
	}))
	if err := s.Update(t.Context()); hotline.CodeOf(err) != hotline.CodeBadSignature {
		t.Errorf("%v", err)
	}
	if kept, err := filepath.Glob(filepath.Join(s.Home, "*"+chain.Ext)); err != nil ||
		len(kept) != 0 || s.Documents.Directory("XB").Number != 1 {
		t.Errorf("kept %v, %v", kept, err)
	}
}

// TestNodeThatShowsAnotherStatementIsNotBelieved: an officer acknowledges the named statement, not
// another one.
func TestNodeThatShowsAnotherStatementIsNotBelieved(t *testing.T) {
	a := hotlinetest.NewParty("XA", "seat")
	desktest.Convene(hotline.Suite2, a, hotlinetest.NewParty("XB", "seat"))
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

// signedElsewhere returns m as it is signed at a desk whose group takes everything, and has this
// status.
func signedElsewhere(t *testing.T, status *desk.StatusView, m *compose.Message) []byte {
	t.Helper()
	s := sessionAt(t, hostFunc(func(_ context.Context, req *desk.Request, send func(*desk.Reply) error) error {
		if req.Submit == nil {
			return send(&desk.Reply{Status: status})
		}
		st, err := hotline.Parse(req.Submit.Statement)
		if err != nil {
			return err
		}
		return send(&desk.Reply{Submit: &desk.SubmitView{ID: st.ID, Index: 1}})
	}))
	sent, err := s.Signer().Deliver(t.Context(), m)
	must(t, err)
	return sent.Statement.Raw
}
