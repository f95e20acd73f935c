package main

import (
	"fmt"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/quick"
)

// Promise: of an attack on targets in XB and XC, neither can read the other's addresses, also not
// in an automatic alert, under every suite.
func TestVictimsReadOnlyTheirOwnTargets(t *testing.T) { runVictimScenes(t, "victims") }

// runVictimScenes runs scripts with three parties, under each suite.
func runVictimScenes(t *testing.T, dir string) {
	quick.Omit(t, "a network of three parties for each script and suite")
	terms := patientTerms()
	terms.Alert[hotline.Flash-1] = 1000
	for _, suite := range []uint64{hotline.Suite3, hotline.Suite2, hotline.Suite1} {
		t.Run(fmt.Sprint("suite", suite), func(t *testing.T) {
			if suite == hotline.Suite2 {
				long.Test(t, "the scripts of TestDesk use this suite")
			}
			runScenes(t, dir, terms, func(o *network.Options) {
				o.Parties, o.Suite, o.Territory, o.Sensor = 3, suite, []string{"198.51.100.0/24"}, false
			})
		})
	}
}

// next PARTY KIND NAME waits until the party has received a further statement of a kind, and sets a
// variable to its id.
func awaitKind(ts *testscript.TestScript, _ bool, args []string) {
	e := ts.Value("scene").(*scene).awaitEvent(ts, args[0], args[1], func(e *desk.Event) bool {
		return e.Type == desk.EventReceived && e.Kind.String() == args[1] && ts.Getenv("seen"+args[0]+e.ID.String()) == ""
	})
	ts.Setenv("seen"+args[0]+e.ID.String(), "yes")
	ts.Setenv(args[2], e.ID.String())
}

// decrypt PARTY prints each statement in the party's log as it came, and the bytes of its decrypted
// body, so that no screen can hide a field.
func decryptAll(ts *testscript.TestScript, _ bool, args []string) {
	s := ts.Value("scene").(*scene)
	o := s.net.Party(hotline.Party(args[0])).Officer("L2") // its watch keeps a connection open
	r, err := o.Ask(s.ctx, &desk.Request{Inbox: &desk.InboxRequest{Limit: 100}})
	ts.Check(err)
	for _, it := range r.Inbox.Items {
		v, st, err := o.Show(s.ctx, it.ID)
		ts.Check(err)
		if st.SealedPart() != nil && len(v.Body) == 0 || it.Kind == hotline.KindUnreadable {
			ts.Fatalf("%s %s: %s", it.Kind, it.ID.Short(), v.Unreadable)
		}
		if it.Kind != hotline.KindNetworks {
			fmt.Fprintf(ts.Stdout(), "%s %+q %+q\n", it.Kind, v.Body, v.Raw)
		}
	}
}
