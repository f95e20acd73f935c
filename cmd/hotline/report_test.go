package main

import (
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/testnet/far"
	"example.org/hotline/testnet/quick"
)

// farDesks runs commands against real groups on virtual time.
type farDesks struct {
	*testing.T
	*far.Network
}

// try runs a command as an officer, and returns all that it prints, with its failure.
func (d farDesks) try(in io.Reader, name string, args ...string) string {
	var out strings.Builder
	root := newRootCmdOf(&cli.App{In: in, Out: &out, Err: &out, Clock: d.Now, Dialer: d.Dialer})
	root.SetArgs(append([]string{"--home", d.Parties[name[1]-'A'].Officer(name[3:]).Home}, args...))
	if err := root.Execute(); err != nil {
		out.WriteString("FAILED " + fault.Explain(err).Error())
	}
	time.Sleep(time.Second) // until the other party has it
	return out.String()
}

func (d farDesks) run(name string, args ...string) string {
	d.Helper()
	out := d.try(strings.NewReader("yes\n"), name, args...)
	if strings.Contains(out, "FAILED") {
		d.Fatalf("hotline %q: %s", args, out)
	}
	return out
}

// shows fails unless a text has the wanted parts in this order. A part that begins with ! must be
// absent.
func (d farDesks) shows(text string, wanted ...string) {
	d.Helper()
	rest := text
	for _, want := range wanted {
		absent, mustLack := strings.CutPrefix(want, "!")
		var found bool
		if mustLack {
			found = !strings.Contains(text, absent)
		} else {
			_, rest, found = strings.Cut(rest, want)
		}
		if !found {
			d.Errorf("want %q in:\n%s", want, text)
			return
		}
	}
}

// report runs a command that writes a report, and returns the page.
func (d farDesks) report(name string, args ...string) string {
	d.Helper()
	file := filepath.Join(d.TempDir(), "report.html")
	d.run(name, append(args, "--report", file)...)
	page, err := os.ReadFile(file)
	if err != nil {
		d.Fatal(err)
	}
	return string(page)
}

// startSignals comes before virtual time. The first use of signals starts goroutines that must not
// belong to a bubble.
func startSignals() {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt)
	signal.Stop(signals)
}

// Promise: after a FLASH was acknowledged late and disputed, both sides read that in the status, at
// the handover and in the reports, in the desk's words.
func TestALateAndDisputedCase(t *testing.T) {
	quick.Omit(t, "a whole case between real groups")
	startSignals()
	far.Test(t, func(t *testing.T, w *far.Network) {
		d := farDesks{t, w}
		out := d.run("XB-O1", append(strings.Fields("warn --to XA --json --yes --precedence FLASH --answer yes,yes,yes,yes "+
			"--nature attack --category other --relation origin --state ongoing --releaser XB-R1 --text"), "A worm in the port.")...)
		ids := regexp.MustCompile(`"id": "([0-9a-f]{12})`).FindAllStringSubmatch(out, -1)
		alert := ids[len(ids)-1][1]
		d.shows(d.run("XB-R1", "inbox"), "Needs you", "hotline release "+alert, "assessment")
		d.run("XB-R1", "release", alert)
		d.shows(d.run("XA-L1", "status"), "Needs you", "FLASH  Acknowledge", "XB warns", `"A worm in the port."`, "(in 29 min",
			"hotline ack "+alert, "Line works: XB", "!ladder 0", "!Disputed or late")
		d.shows(d.run("XA-O1", "status"), "!Nothing needs you", "If you were paged", "A liaison officer must acknowledge this.")
		d.shows(d.run("XA-L1", "search", "worm"), `"A worm in the port."`, "alert")

		w.Skip(t, 31*time.Minute)
		faster := sync.OnceFunc(func() { d.run("XA-L2", "ack", alert) })
		d.shows(d.try(answerAfter{faster, strings.NewReader("yes\n")}, "XA-L1", "ack"), "not-owed: XA-L2 has it already")
		d.run("XA-A1", "send", "dispute", alert, "--text", "رصدنا 2001:db8:a::/48 و 198.51.100[.]45 فقط")
		d.run("XA-L1", "send", "text", "--to", "XB", "--case", alert, "--tlp", "RED", "--text", "<i>Call us.</i>")
		const marks = "DISPUTED by XA; FLASH deadline missed by XA"
		d.shows(d.run("XA-L1", "status"), marks, alert)
		d.shows(d.run("XB-O1", "status"), "Our follow-up", " days)", "Our turn: Follow-up", marks)
		d.shows(d.run("XB-L1", "inbox"), "\u20682001:db8:a::/48\u2069", "\u2068198.51.100[.]45\u2069")
		d.shows(d.run("XB-L1", "ack", alert, "--case"), "\u20682001:db8:a::/48\u2069", "Call us.", "statements from XA: 2.")
		d.shows(d.try(nil, "XB-L1", "ack", alert, "--case"), "nothing in this case waits")
		draft := strings.Fields(d.run("XB-L1", "send", "handover", "--releaser", "XB-L2", "--text", "Quiet."))[1]
		d.shows(d.run("XB-L2", "release", draft), marks)

		d.run("XB-O1", "note", alert, "--text", "Our source doubts this.")
		d.run("XB-O1", "note", alert, "--owner", "XB-L1")
		for _, args := range [][]string{{"show", alert}, {"status"}} {
			d.shows(d.report("XB-O1", args...), "Owner: XB-L1", "!Our source")
			d.shows(d.report("XB-O1", append(args, "--with-notes")...), "Internal notes", "Our source")
			d.shows(d.report("XB-O1", args...), "TLP:RED", "A worm in the port.", "Our final report", "DISPUTED by XA",
				"FLASH deadline missed by XA", "&lt;i&gt;Call us.", "!left-out")
		}
		d.shows(d.report("XA-O1", "show", alert), "FLASH deadline missed by XA", "acknowledge: due ", ", done ")
		d.run("XA-L1", "send", "text", "--to", "XB", "--case", alert, "--text", "Good night.")
		d.shows(d.report("XA-O1", "status", "--since", "1s", "--lang", "ar"), `dir="rtl"`, "A worm in the port.", "Good night.", "!Call us.")
		for refusal, args := range map[string][]string{"only to --report": {"status", "--since", "8h"},
			"still to come": {"status", "--report", "x", "--since", "2999-01-01"}, "name the file": {"status", "--report="},
			"separately": {"show", alert, "--report", "x", "--format", "csv"}, "takes the ID": {"ack", "--case"}} {
			d.shows(d.try(nil, "XA-O1", args...), "usage", refusal)
		}
	})
}

// Promise: the report up to a label has nothing stricter, and says that it is a part. No stricter
// message, attack or call changes a letter of it. An attack whose last word is stricter is left
// out, so that no outdated table is shown.
func TestReportUpToALabel(t *testing.T) {
	quick.Omit(t, "several cases between real groups")
	startSignals()
	far.Test(t, func(t *testing.T, w *far.Network) {
		d := farDesks{t, w}
		send := func(name, command string, args ...string) string {
			args = slices.Concat(strings.Fields(command), args, []string{"--status", "EXERCISE", "--json"})
			return regexp.MustCompile(`"(?:id|statement)": "([0-9a-f]{64})`).FindStringSubmatch(d.run(name, args...))[1]
		}
		made := regexp.MustCompile(`(?s)<header>.*?<p class="small">`)
		amber := func() string {
			time.Sleep(5 * time.Second) // for the receipts
			return made.ReplaceAllString(d.report("XA-O1", "status", "--up-to", "amber"), "")
		}
		request := send("XB-O1", "inquire --to XA --request stop --precedence PRIORITY --question", "Water works")
		d.shows(amber(), "TLP:AMBER", "Water works", `id="record"`, "!only a part")

		send("XB-O1", "send text --to XA --tlp RED --text", "Secret one")
		before := amber()
		d.shows(before, `id="label" dir="ltr">TLP:AMBER<`, "only a part", "Water works", "Please stop it", `!id="record"`)
		send("XB-O1", "send text --to XA --tlp RED --precedence FLASH --case "+request+" --text", "Secret two")
		send("XA-O1", "send text --to XB --tlp AMBER+STRICT --case "+request+" --text", "Secret three")
		send("XB-O1", "inquire --to XA --request stop --precedence FLASH --tlp RED --question", "Secret four")
		send("XB-A1", "send consult --to XA --tlp RED --case "+request+" --text", "Secret five")
		send("XB-A1", "send consult --to XA --tlp RED --text", "Secret six")
		d.shows(d.report("XA-O1", "status"), "TLP:RED", "Secret four")
		if after := amber(); after != before {
			t.Errorf("stricter statements have changed the report from\n%s\nto\n%s", before, after)
		}
		d.shows(before, "!Secret", "!TLP:RED")
		d.shows(d.report("XA-O1", "status", "--up-to", "AMBER+STRICT"), "TLP:AMBER&#43;STRICT", "!Secret two", "!Secret four")

		d.run("XA-O1", "reply", request, "--outcome", "stop=done", "--tlp", "RED", "--text", "Secret seven")
		d.shows(amber(), "only a part", "Water works", "Something is withheld", "!Stopped", "!Secret")
		d.shows(d.try(nil, "XA-O1", "status", "--up-to", "AMBER"), "usage", "only to --report")
		d.shows(d.try(nil, "XA-O1", "status", "--report", "x", "--up-to", "GREEN"), "usage", "AMBER+STRICT")
	})
}
