package drill

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/exercise"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/testnet/desktest"
)

func exampleDrill(t *testing.T) *exercise.Script {
	t.Helper()
	text, err := chain.ReadFile("../../../../ops/deploy/drill.example.toml", exercise.MaxFile)
	if err != nil {
		t.Fatal(err)
	}
	x, err := exercise.Read(text)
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
	s := desktest.Session(t, desktest.Host(func(_ context.Context, req *desk.Request, send func(*desk.Reply) error) error {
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
	p := newPlayer(Desk{Session: s, Progress: func(string) {}}, x)
	p.consent = func(context.Context) error { return nil }
	for range 3 {
		p.follow(&exercise.Exercise{Until: s.Time() + 1<<40})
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
	s := desktest.Session(t, desktest.Host(func(_ context.Context, req *desk.Request, send func(*desk.Reply) error) error {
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
		p := newPlayer(Desk{Session: s, Progress: func(string) {}}, x)
		if c.consent != nil {
			p.consent = c.consent
		}
		first := &x.Steps[0]
		detection := hotline.ID{1}
		p.follow(&exercise.Exercise{Until: c.until, Record: exercise.Record{Party: "XA",
			T0: s.Time() - hotline.Time(x.Last()), Now: s.Time(), Statements: []exercise.Statement{
				{ID: detection, Script: x.Short(), Step: first.ID, Kind: first.Do.Kind(), From: "XA"}}}})
		_, over, err := p.playNextStep(t.Context())
		if f := (*fault.Failure)(nil); over != c.over || (err != nil) != (c.code != "") ||
			errors.As(err, &f) && f.Code != string(c.code) || len(submitted) > 0 {
			t.Errorf("%s: over %t, %v, %d statements", name, over, err, len(submitted))
		}
	}
}
