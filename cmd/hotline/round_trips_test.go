package main

import (
	"encoding/json"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/testnet/far"
	"example.org/hotline/testnet/quick"
)

// Promise: a command on a long line takes few round trips, the handshake included, however much
// the case and the log hold.
func TestRoundTrips(t *testing.T) {
	quick.Omit(t, "two groups of three nodes")
	// The first use of signals starts goroutines that must not belong to a bubble.
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt)
	signal.Stop(signals)
	far.Test(t, func(t *testing.T, w *far.Network) {
		// run runs a command as an officer, and returns what it prints.
		run := func(most int, officer, line string) string {
			t.Helper()
			var out, complaints strings.Builder
			root := newRootCmdOf(&cli.App{In: strings.NewReader("yes\n"), Out: &out, Err: &complaints, Clock: time.Now,
				Dialer: w.Dialer})
			party := w.Parties[officer[1]-'A']
			root.SetArgs(append([]string{"--home", party.Officer(officer[3:]).Home}, strings.Fields(line)...))
			name, _, _ := strings.Cut(line, " --")
			far.Expect(t, name, most, func() {
				if err := root.Execute(); err != nil {
					t.Fatalf("hotline %s: %v\n%s", line, err, &complaints)
				}
			})
			time.Sleep(time.Second) // until the other party has it
			return out.String()
		}
		var warned struct {
			Case       string
			Statements []struct{ ID string }
		}
		warn := func(most int, line string) (alert string) {
			t.Helper()
			out := run(most, "XB-O1", "warn "+line+" --json --yes --precedence FLASH --answer yes,yes,yes,yes "+
				"--nature attack --category other --relation origin --state ongoing")
			if err := json.Unmarshal([]byte(out), &warned); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
			return warned.Statements[len(warned.Statements)-1].ID[:8]
		}
		networks := filepath.Join(t.TempDir(), "networks")
		if err := os.WriteFile(networks, []byte("198.51.100.0/24\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		run(6, "XA-L1", "networks send "+networks)
		var alert string
		for _, target := range []string{"7", "8", "9"} { // each warning is compared with the earlier ones
			alert = warn(6, "--observation 203.0.113.5:4000->198.51.100."+target+":443")
			run(6, "XB-R1", "release "+alert)
		}
		run(5, "XA-L1", "inbox")
		run(5, "XA-L1", "status")
		run(5, "XA-L1", "ack "+alert)
		run(5, "XA-L1", "ack")
		run(6, "XA-L1", "send text --to XB --text Noted.")
		for range 4 {
			run(6, "XA-L1", "send text --re "+alert+" --to XB --text Looking.")
		}
		run(5, "XA-L1", "note "+alert+" --owner me --text Mine.")
		run(5, "XA-L1", "note")
		run(5, "XA-L1", "show "+alert)
		run(5, "XB-L1", "inbox")
		run(5, "XB-L1", "show "+alert)
		run(6, "XB-O1", "warn "+warned.Case[:8]+" --yes")
		run(6, "XA-L1", "send text --re "+alert+" --to XB --text 192.0.2.77")
		for range 20 { // which fills a page of the inbox
			run(6, "XA-L1", "send text --to XB --text Noted.")
		}
		run(5, "XB-L1", "inbox")

		config := filepath.Join(w.Parties[1].Officer("L1").Home, "bridge.toml")
		const feed = "[[target]]\nname = 'misp'\nkind = 'misp'\ndir = 'feed'\ntlp = 'AMBER'\n"
		if err := os.WriteFile(config, []byte(feed), 0o600); err != nil {
			t.Fatal(err)
		}
		run(8, "XB-L1", "bridge --once")
	})
}
