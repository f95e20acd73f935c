package main

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
)

// delayedReceipt is a group that has XB's receipt a fixed time after a submission.
func delayedReceipt(delay time.Duration) hostFunc {
	var st *hotline.Statement
	var sent time.Time
	return func(_ context.Context, req *desk.Request, send func(*desk.Reply) error) (err error) {
		switch {
		case req.Submit != nil:
			if st, err = hotline.Parse(req.Submit.Statement); err != nil {
				return err
			}
			sent = time.Now()
			return send(&desk.Reply{Submit: &desk.SubmitView{ID: st.ID, Index: 9}})
		case req.Show != nil:
			v := &desk.ShowView{Raw: st.Raw, Item: desk.InboxItem{ID: st.ID}, Scope: hotline.Common()}
			if time.Since(sent) >= delay {
				v.Receipts = []hotline.Claims{{Party: "XB", Index: 7}}
			}
			return send(&desk.Reply{Show: v})
		case req.Inbox != nil:
			return send(&desk.Reply{Inbox: &desk.InboxView{}})
		}
		peers := []desk.PeerView{{Party: "XB", Link: desk.LinkUp}}
		return send(&desk.Reply{Status: &desk.StatusView{Party: "XA", Leader: "XA-1", Peers: peers}})
	}
}

// Promise: the test of a line reports the time of the delivery, within 5% or a millisecond. The
// clock is virtual.
func TestLineTestReportsTheTimeOfDelivery(t *testing.T) {
	for _, delay := range []time.Duration{3 * time.Millisecond, 250 * time.Millisecond, 10 * time.Second} {
		s := sessionAt(t, delayedReceipt(0))
		epoch := s.Now()
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			s.Now = func() time.Time { return epoch.Add(time.Since(start)) }
			s.Client = desk.Local(desk.Officer{Name: "XA-O1", Roles: hotline.Roles}, delayedReceipt(delay))
			defer s.Client.Close()
			trial, err := s.Signer().TryLine(t.Context(), "XB")
			if err != nil || trial.Took < delay || trial.Took > delay+max(delay/20, time.Millisecond) {
				t.Errorf("a delivery of %v: %+v, %v", delay, trial, err)
			}
		})
	}
}

// Promise: the test of a line says at once that the proxy fails, if no other path works.
func TestLineTestNamesAFailingProxyAtOnce(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	s := sessionAt(t, hostFunc(func(_ context.Context, req *desk.Request, send func(*desk.Reply) error) error {
		if req.Paths == nil {
			cancel() // the wait for the line has begun
			return ctx.Err()
		}
		return send(&desk.Reply{Paths: &desk.PathsView{Node: "XB-1",
			Paths: []desk.PathView{{Path: "proxy", State: desk.PathFails, Cause: "proxy-unreachable"}}}})
	}))
	var notes strings.Builder
	s.Err = &notes
	if err := runAt(ctx, s, "line", "XB", "--test"); err == nil || !strings.Contains(notes.String(), "proxy-unreachable") {
		t.Errorf("%v, after the notes %q", err, &notes)
	}
}

// Promise: after a receipt, the test of a line reports the proxy's new test and not an old one.
func TestLineTestAwaitsTheTestOfTheProxy(t *testing.T) {
	for state, want := range map[desk.PathState]bool{desk.PathFails: true, desk.PathInUse: false} {
		old := desk.PathView{Path: "proxy", State: desk.PathFails, Cause: "proxy-unreachable", Tested: 1}
		answers := []desk.PathView{old, old, {Path: "proxy", State: state, Cause: "proxy-login", Tested: 2}}
		group := delayedReceipt(0)
		s := sessionAt(t, hostFunc(func(ctx context.Context, req *desk.Request, send func(*desk.Reply) error) error {
			if req.Paths == nil {
				return group(ctx, req, send)
			}
			v := &desk.PathsView{Node: "XB-1", Paths: []desk.PathView{{Path: "udp", State: desk.PathInUse}, answers[0]}}
			answers = answers[1:]
			return send(&desk.Reply{Paths: v})
		}))
		var notes strings.Builder
		s.Err = &notes
		must(t, runAt(t.Context(), s, "line", "XB", "--test"))
		if got := notes.String(); strings.Contains(got, "proxy-login") != want || !want && got != "" {
			t.Errorf("with a proxy that is %s the notes are %q", state, got)
		}
	}
}
