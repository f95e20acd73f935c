package main

import (
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/quick"
)

// Promise: at a terminal the officer is asked for every choice, can open and untick a state, and
// signs once. The releaser finds the act in the menu.
func TestFloodAtATerminal(t *testing.T) { playFloodAtATerminal(t, "--by-state") }

// Promise: an ordinary request with the sources of two states leads to the same questions.
func TestRequestLeadsIntoAFlood(t *testing.T) {
	playFloodAtATerminal(t, "--to", "XB,XC", "--question", "Please stop it.")
}

func playFloodAtATerminal(t *testing.T, flags ...string) {
	quick.Omit(t, "runs commands as processes at a terminal")
	t.Parallel()
	net, dir := startParties(t, 3), t.TempDir()
	program, log, xa := filepath.Join(dir, "hotline"), filepath.Join(dir, "access.log"), net.Party("XA")
	must(t, os.Symlink(os.Args[0], program))
	watch, err := xa.Officer("L2").Watch(t.Context())
	must(t, err)
	defer watch.Close()
	var lines string
	for party, source := range map[hotline.Party]string{"XB": "203.0.113.7", "XC": "192.0.2.7"} {
		s, err := officer.Open(t.Context(), officer.Options{Home: net.Party(party).Officer("O1").Home})
		must(t, err)
		defer s.Close()
		sent, err := s.Signer().SendNetworks(t.Context(), []netip.Prefix{netip.MustParsePrefix(source + "/24").Masked()}, []hotline.Party{"XA"})
		must(t, err)
		_, err = watch.Wait(t.Context(), "the networks", func(e *desk.Event) bool { return e.ID == sent.Statement.ID })
		must(t, err)
		lines += strings.Repeat(source+` - - [31/Jan/2026:03:31:07 +0000] "GET / HTTP/1.1" 503 190 "-" "curl"`+"\n", 3)
	}
	must(t, os.WriteFile(log, []byte(lines), 0o600))

	s := newTerminalSession(t, program, xa.Officer("O1"))
	end := s.start(append([]string{"inquire", "--observations", log}, flags...)...)
	s.press("passphrase: ", network.Passphrase+"\n")
	s.press("When did the attack begin?", "2026-01-31 09:00\n") // after the log's end
	s.press("Until when", "\n")
	s.press("When did the attack begin?", "2026-01-31 03:00\n")
	s.press("Until when", "\n")
	s.press("public address of the server", "198.51.100.60\n")
	s.press("Which count", "\n") // there is no default
	s.press("> ", "3\n")
	s.press("[y/N]", "XC\n")
	s.see("192.0.2.7")
	s.press("[y/N]", "-XC\n")
	s.see("not chosen")
	s.press("[y/N]", "-XC\n")
	s.press("[y/N]", "y\n")
	s.see("hotline release ")
	end()

	r := newTerminalSession(t, program, xa.Officer("R1"))
	end = r.start("release")
	r.press("passphrase: ", network.Passphrase+"\n")
	r.press("[1] > ", "\n")
	r.press("[y/N]", "y\n")
	r.see("XB")
	r.see("XC")
	end()
}
