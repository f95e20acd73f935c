package main

import (
	"context"

	"github.com/rogpeppe/go-internal/testscript"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
)

// awaitEvent waits for an event at a party's desk. If none comes, the script fails with what tells
// a statement that is stuck or rejected from an event that the desk has missed.
func (s *scene) awaitEvent(ts *testscript.TestScript, party, description string,
	matches func(*desk.Event) bool) *desk.Event {
	e, err := s.watches[party].Wait(s.ctx, description, matches)
	if err != nil {
		s.report(ts)
		ts.Fatalf("%v", err)
	}
	return e
}

// report logs each running party's lines with their outboxes, its newest statements, and the log of
// its node.
func (s *scene) report(ts *testscript.TestScript) {
	ctx, cancel := context.WithTimeout(s.ctx, hotline.DeskExchange)
	defer cancel()
	for party := range s.nodes {
		o := s.net.Party(party).Officer("L2")
		if v, err := o.Status(ctx); err != nil {
			ts.Logf("%s gives no status: %v", party, err)
		} else {
			logEach(ts, party, "line", v.Peers)
		}
		if r, err := o.Ask(ctx, &desk.Request{Inbox: &desk.InboxRequest{Limit: 5}}); err != nil {
			ts.Logf("%s gives no inbox: %v", party, err)
		} else {
			logEach(ts, party, "statement", r.Inbox.Items)
		}
	}
	ts.Logf("the nodes have logged:\n%s", &s.log)
}

func logEach[T any](ts *testscript.TestScript, party hotline.Party, label string, list []T) {
	for _, item := range list {
		ts.Logf("%s %s: %+v", party, label, item)
	}
}
