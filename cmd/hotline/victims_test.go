package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/testnet"
	"example.org/hotline/testnet/long"
)

// Promise: of an attack on targets in XB and XC, neither can read the other's addresses, also not
// in an automatic alert, under every suite.
func TestVictimsReadOnlyTheirOwnTargets(t *testing.T) {
	for _, suite := range scriptSuites() {
		t.Run(fmt.Sprint("suite", suite), func(t *testing.T) {
			t.Parallel()
			testscript.Run(t, testscript.Params{
				Dir:   filepath.Join("testdata", "victims"),
				Setup: func(env *testscript.Env) error { return startVictims(t, env, suite) },
				Condition: func(name string) (bool, error) {
					return name == fmt.Sprint("suite", suite), nil
				},
				Cmds: map[string]func(*testscript.TestScript, bool, []string){"exits": exits, "capture": capture,
					"await": await, "next": awaitKind, "decrypt": decryptAll},
			})
		})
	}
}

// scriptSuites returns the suites under which a script of three parties runs. An ordinary run
// leaves out suite 2, which the scripts of TestDesk use.
func scriptSuites() []uint64 {
	if long.Asked() {
		return []uint64{hotline.Suite3, hotline.Suite2, hotline.Suite1}
	}
	return []uint64{hotline.Suite3, hotline.Suite1}
}

func startVictims(t *testing.T, env *testscript.Env, suite uint64) error {
	terms := patientTerms()
	terms.Alert[hotline.Flash-1] = 1000
	w, err := testnet.New(testnet.Options{Dir: filepath.Join(env.WorkDir, "net"), Parties: 3, Nodes: 1,
		Terms: terms, Suite: suite, Territory: []string{"198.51.100.0/24"}, Program: []string{os.Args[0], "node"}})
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
}

// next PARTY KIND NAME waits until the party has received a further statement of a kind, and sets a
// variable to its id.
func awaitKind(ts *testscript.TestScript, _ bool, args []string) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	e, err := ts.Value("scene").(*scene).watches[args[0]].Wait(ctx, args[1], func(e *desk.Event) bool {
		return e.Type == desk.EventReceived && e.Kind.String() == args[1] && ts.Getenv("seen"+args[0]+e.ID.String()) == ""
	})
	ts.Check(err)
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
