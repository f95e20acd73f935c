package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/quick"
)

// TestRequests runs the scripts in testdata/requests against three parties under suite 3: requests
// get outcomes, a trail is passed on without the victim, and a told reason reaches the record.
func TestRequests(t *testing.T) {
	quick.Omit(t, "a network for each script")
	terms := patientTerms()
	terms.Reply = terms.Alert
	terms.Acknowledge[hotline.Flash-1] = 2000 // a script waits until this is over
	runScenes(t, "requests", terms, func(o *network.Options) { o.Parties, o.Suite = 3, hotline.Suite3 })
}

// proposed OFFICER ID prints the answers with which the form of a reply to an inquiry begins.
func proposedReply(ts *testscript.TestScript, _ bool, args []string) {
	ctx := ts.Value("scene").(*scene).ctx
	s, err := officer.Open(ctx, officer.Options{Home: strings.TrimPrefix(args[0], "--home=")})
	ts.Check(err)
	defer s.Close()
	g, err := s.Composer().Guide(ctx, form.Of(hotline.KindReply), args[1], form.Answers{})
	ts.Check(err)
	for _, q := range g.Questions {
		fmt.Fprintln(ts.Stdout(), q.Name, q.Usual)
	}
}
