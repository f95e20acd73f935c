package main

import (
	"context"
	"fmt"
	"html"
	"os"
	"os/signal"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/signing"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/testnet/far"
	"example.org/hotline/testnet/quick"
)

// atFarDesks runs a test with the commands of two parties, on virtual time.
func atFarDesks(t *testing.T, test func(farDesks)) {
	quick.Omit(t, "two groups of three nodes")
	// The first use of signals starts goroutines that must not belong to a bubble.
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt)
	signal.Stop(signals)
	far.Test(t, func(t *testing.T, w *far.Network) { test(farDesks{t, w}) })
}

// draftWarning lets XB draft a FLASH warning of XA, and returns the alert's id.
func (d farDesks) draftWarning(more ...string) string {
	out := d.run("XB-O1", append(strings.Fields("warn --to XA --json --yes --precedence FLASH --answer yes,yes,yes,yes "+
		"--nature attack --category other --relation origin --state ongoing --releaser XB-R1"), more...)...)
	ids := regexp.MustCompile(`"id": "([0-9a-f]{12})`).FindAllStringSubmatch(out, -1)
	return ids[len(ids)-1][1]
}

// draft runs a command that leaves a draft, and returns its id.
func (d farDesks) draft(name string, args ...string) string {
	return regexp.MustCompile(`(?m)^draft ([0-9a-f]{12})`).FindStringSubmatch(d.run(name, args...))[1]
}

// watch returns the screen of an officer's watch after some keys, and then what the watch prints in
// a minute without a screen.
func (d farDesks) watch(name, language string, keys ...string) (frame, lines string) {
	var out strings.Builder
	a := &cli.App{Out: &out, Err: &out, Clock: time.Now, Dialer: d.Dialer}
	root := newRootCmdOf(a)
	root.AddCommand(&cobra.Command{Use: "look", RunE: a.WithSession(func(ctx context.Context, s *cli.Session, _ []string) error {
		screen := signing.NewWatch(s).NewScreen(os.Stdout)
		screen.Refresh(ctx)
		for _, key := range keys {
			screen.HandleInput(ctx, key)
		}
		frame = strings.Join(screen.Frame(79, 40), "\n")
		w := signing.NewWatch(s)
		w.Refresh(ctx)
		out.Reset()
		time.Sleep(time.Minute)
		w.RingIfDue()
		return nil
	})})
	root.SetArgs([]string{"--home", d.Parties[name[1]-'A'].Officer(name[3:]).Home, "--lang", language, "look"})
	if err := root.Execute(); err != nil {
		d.Fatal(err)
	}
	return frame, out.String()
}

// Promise: the watch and the status show all that needs a person, and no retracted warning as valid.
func TestTerminalShowsAllThatNeedsAPerson(t *testing.T) {
	atFarDesks(t, func(d farDesks) {
		alert := d.draftWarning("--text", "A worm in the port.")
		d.shows(d.report("XB-O1", "status"), "XB-R1", "!Write the warning")
		d.run("XB-R1", "release", alert)
		frame, _ := d.watch("XB-O1", "en")
		d.shows(frame, "Send the final report", "!RETRACTED")

		d.run("XA-L1", "note", alert, "--call-director")
		d.shows(d.try(nil, "XA-L2", "note", alert, "--call-director", "--text", "It is worse."), "XA-L1 is calling", "!FAILED")
		d.shows(d.run("XA-A1", "note", alert), "It is worse.")
		d.shows(d.run("XA-A1", "status"), "director is called", "A worm in the port.", "hotline note", "XA-L1 is calling", "We owe")
		frame, _ = d.watch("XA-A1", "en")
		d.shows(frame, "director is called")

		d.run("XB-R1", "release", d.draft("XB-O1", "retract", alert, "--reason", "mistaken", "--text", "No worm.",
			"--releaser", "XB-R1", "--precedence", "ROUTINE"))
		d.shows(d.run("XA-L1", "status"), "Acknowledge", "RETRACTED", "A worm in the port.")
		d.shows(d.report("XA-L1", "status"), `id="decide"`, "Acknowledge", "RETRACTED", `!id="marked"`)
		frame, lines := d.watch("XA-L1", "en")
		d.shows(frame, "RETRACTED", "A worm in the port.")
		d.shows(lines, "RETRACTED")
		frame, _ = d.watch("XA-L1", "en", "a")
		d.shows(frame, "RETRACTED", "A worm in the port.", "Enter signs")

		d.run("XA-L1", "ack", alert, "--case")
		frame, lines = d.watch("XA-A1", "en")
		d.shows(frame, "director is called", "XA-L1 is calling")
		d.shows(lines, "director is called", "\a")
		d.run("XA-A1", "note", alert, "--end-call")
		_, lines = d.watch("XA-A1", "en")
		d.shows(lines, "!\a")
		d.shows(d.try(nil, "XA-A1", "note", alert, "--end-call", "--text", "On my way."), "!FAILED")
		d.shows(d.run("XA-L1", "note", alert), "On my way.")
	})
}

// Promise: a phrase is read whole in the reader's language, wherever its words are shown.
func TestPhrasesAreTranslatedEverywhere(t *testing.T) {
	atFarDesks(t, func(d farDesks) {
		book := codebook.Open(codebook.French)
		var signed, translated []string
		for _, k := range []codebook.Key{"phrase.no-countermeasures", "phrase.ask-call", "phrase.leadership-informed"} {
			signed, translated = append(signed, codebook.Open(codebook.English).Text(k)), append(translated, book.Text(k))
		}
		d.run("XB-L1", "send", "text", "--to", "XA", "--precedence", "FLASH", "--text", strings.Join(signed, "\n"))
		frame, _ := d.watch("XA-L1", "fr")
		for _, text := range []string{frame, d.run("XA-L1", "status", "--lang", "fr"),
			html.UnescapeString(d.report("XA-L1", "status", "--lang", "fr"))} {
			d.shows(strings.Join(strings.Fields(text), " "), strings.Join(strings.Fields(strings.Join(translated, " ")), " "))
		}
	})
}

// Promise: in a flood, the page of a case counts only what that case owes, and the page of the night
// keeps the words of a FLASH.
func TestReportsInAFlood(t *testing.T) {
	atFarDesks(t, func(d farDesks) {
		d.run("XB-L1", "send", "text", "--to", "XA", "--precedence", "FLASH", "--text", strings.Repeat("We wait. ", 12)+"Last chance.")
		alert := d.draftWarning("--text", "A worm in the port.")
		d.run("XB-R1", "release", alert)
		for i := range 45 {
			d.run("XB-L1", "send", "text", "--to", "XA", "--precedence", "PRIORITY", "--text", fmt.Sprint("Notice ", i))
		}
		d.shows(d.report("XA-L1", "status"), "Last chance.")
		for range 2 {
			d.run("XB-L1", "send", "text", "--to", "XA", "--case", alert, "--precedence", "PRIORITY", "--text", "In the case.")
		}
		d.shows(d.report("XA-L1", "show", alert), "×2", "!×4")
	})
}

// Promise: whatever the order of releases, no draft lists again what a correction takes back.
func TestNoDraftUndoesACorrection(t *testing.T) {
	atFarDesks(t, func(d farDesks) {
		alert := d.draftWarning("--text", "A worm.", "--indicator", "one.example", "--indicator", "two.example",
			"--indicator", "three.example")
		d.run("XB-R1", "release", alert)
		followUp := func(more ...string) string {
			return d.draft("XB-O1", append([]string{"send", "supplement", alert, "--releaser", "XB-R1", "--text"}, more...)...)
		}
		older := followUp("Still going on.")
		first, second := followUp("One is innocent.", "--wrong", "one.example"), followUp("Two is.", "--wrong", "two.example")
		// Either could be released at the same instant as the correction, on another desk.
		for _, id := range []string{older, second} {
			d.shows(d.try(nil, "XB-R1", "release", id, "--yes"), "FAILED", first)
		}
		d.run("XA-L1", "ack", alert)
		d.shows(d.run("XB-R1", "status"), "Our correction to XA")
		d.run("XB-R1", "release", first)
		d.shows(d.run("XB-R1", "release"), "Draft "+older+" was written before")
		d.shows(d.run("XB-R1", "status"), "out of date", "hotline withdraw "+older, "!hotline release "+older)
		d.shows(d.run("XB-O1", "status"), "Our correction to XA", "!RETRACTED")
		d.shows(d.run("XB-O1", "send", "supplement", alert, "--releaser", "XB-R1", "--text", "Again.", "--indicator", "one.example",
			"--despite", "relisted"),
			`taken back as wrong: one.example`)
	})
}

// Promise: both officers are told of a target that a correction takes back with its wrong source.
func TestCorrectionNamesTheTargetThatItLoses(t *testing.T) {
	atFarDesks(t, func(d farDesks) {
		const lost = "TCP SOURCE:50731 -> 198.51.100.88:22"
		alert := d.draftWarning("--text", "A worm.", "--observation", "TCP 192.0.2.23:50731 -> 198.51.100.88:22")
		d.run("XB-R1", "release", alert)
		correct := []string{"send", "supplement", alert, "--releaser", "XB-R1", "--text", "A typing error.",
			"--wrong", "192.0.2.23", "--observation"}
		draft := d.draft("XB-O1", append(correct, "192.0.2.24")...)
		told := d.run("XB-O1", append(correct, "192.0.2.25")...)
		d.shows(told, lost)
		advised := strings.Replace(regexp.MustCompile(`observed \S+ `+lost).FindString(told), "SOURCE", "192.0.2.24", 1)
		d.shows(d.run("XB-O1", append(correct, advised)...), "!"+lost)
		d.shows(d.run("XB-R1", "release", draft), lost)
	})
}

// Promise: the status never tells an officer who is paged that nothing needs them.
func TestWhoeverIsPagedSeesWhy(t *testing.T) {
	atFarDesks(t, func(d farDesks) {
		const calm = "!Nothing needs you"
		alert := d.draftWarning("--text", "A worm in the port.")
		d.shows(d.run("XB-O1", "status"), "!has not released")
		d.Skip(d.T, time.Hour)
		d.shows(d.run("XB-O1", "status"), calm, "XB-R1 has not released", "hotline withdraw "+alert)
		_, lines := d.watch("XB-O1", "en")
		d.shows(lines, "XB-R1 has not released", "\a")
		d.shows(d.run("XB-A1", "status"), calm, "If you were paged", "!hotline withdraw")
		d.shows(d.try(nil, "XB-A1", "withdraw", alert), "FAILED")
		d.run("XB-R1", "release", alert)

		d.shows(d.run("XA-O1", "show", alert), "!hotline ack")
		d.shows(d.run("XA-L1", "show", alert), "hotline ack "+alert)
	})
}

// Promise: a node that starts alone, and so cannot read its log yet, gives no officer an all-clear.
func TestNodeThatStartsAloneShowsNoCalm(t *testing.T) {
	atFarDesks(t, func(d farDesks) {
		const doubt = "Warnings may be missing here."
		alert := d.draftWarning("--text", "A worm in the port.")
		d.run("XB-R1", "release", alert)
		nodes := d.Parties[0].Nodes
		for _, n := range nodes {
			d.StopNode(d.T, n)
		}
		d.StartNode(d.T, nodes[0])
		for _, command := range []string{"status", "status --verbose", "inbox"} {
			out := d.try(strings.NewReader(""), "XA-L1", strings.Fields(command)...)
			d.shows(out, doubt, "FAILED", "!Nothing needs you", "!keeps no log")
		}
		frame, _ := d.watch("XA-L1", "en")
		d.shows(frame, doubt, "!Nothing waits")

		d.StartNode(d.T, nodes[1])
		time.Sleep(time.Minute)
		d.shows(d.run("XA-L1", "status"), "!"+doubt, "hotline ack "+alert)
	})
}

// Promise: ready and status name a desk's wrong clock, and a stale refusal sends the officer there.
func TestWrongClockOfADeskIsNamed(t *testing.T) {
	atFarDesks(t, func(d farDesks) {
		d.shows(d.run("XA-L1", "status"), "!clock of this machine")
		for _, verb := range []string{"ready", "status"} {
			var out strings.Builder
			root := newRootCmdOf(&cli.App{Out: &out, Err: &out, Dialer: d.Dialer,
				Clock: func() time.Time { return d.Now().Add(2 * time.Hour) }})
			root.SetArgs([]string{"--home", d.Parties[0].Officer("L1").Home, verb})
			_ = root.Execute() // this group pages nobody, so it is not ready
			d.shows(out.String(), "The clock of this machine is wrong by")
		}
		id := d.draftWarning("--text", "A worm.")
		d.run("XB-R1", "release", id, "--yes")
		time.Sleep(time.Minute)
		for _, command := range []string{"send text --to XB --text Hello", "show " + id, "inbox"} {
			var out strings.Builder
			root := newRootCmdOf(&cli.App{Out: &out, Err: &out, Dialer: d.Dialer,
				Clock: func() time.Time { return d.Now().Add(-20 * time.Minute) }})
			root.SetArgs(append([]string{"--home", d.Parties[0].Officer("L1").Home}, strings.Fields(command)...))
			if err := root.Execute(); err != nil {
				t.Error(err)
			}
			d.shows(out.String(), "differs from this machine’s")
		}
		d.shows(fault.Explain(hotline.Refuse(hotline.CodeStale, "old")).Next, "the group's", "hotline ready")
	})
}

// Promise: a request that follows a warning names its traffic, except what was taken back.
func TestRequestTakesTheRowsOfTheWarning(t *testing.T) {
	atFarDesks(t, func(d farDesks) {
		const right, wrong = "198.51.100.7", "198.51.100.8"
		id := d.draftWarning("--text", "A worm.", "--observation", right+" -> 203.0.113.5",
			"--observation", wrong+" -> 203.0.113.5")
		d.run("XB-R1", "release", id, "--yes")
		d.run("XB-R1", "release", "--yes",
			d.draft("XB-O1", "send", "supplement", id, "--wrong", wrong, "--text", "Mistyped.", "--releaser", "XB-R1"))
		time.Sleep(time.Minute)
		ask := func(more ...string) string {
			draft := d.draft("XA-O1", append(strings.Fields("inquire --to XB --request stop --question Stop? "+
				"--releaser XA-R1 --re "+id), more...)...)
			d.run("XA-R1", "release", draft, "--yes")
			return d.run("XA-O1", "show", draft, "--format", "stix")
		}
		d.shows(ask(), right, "203.0.113.5", "!"+wrong)
		d.shows(ask("--observation", "none"), "!"+right)
	})
}

// Promise: the measures of a final report are shown once.
func TestFinalReportShowsItsMeasuresOnce(t *testing.T) {
	atFarDesks(t, func(d farDesks) {
		id := d.draftWarning("--text", "A worm.")
		d.run("XB-R1", "release", id, "--yes")
		id = d.draft("XB-O1", "send", "final", id, "--text", "Over.", "--state", "ended", "--measures", "Rebuilt.",
			"--releaser", "XB-R1")
		d.run("XB-R1", "release", id, "--yes")
		if out := d.run("XB-O1", "show", id); strings.Count(out, "Rebuilt.") != 1 {
			t.Error(out)
		}
	})
}

// Promise: no terminal calls a case closed while its victim says that the traffic continues. JSON
// keeps the stage that the ledger has.
func TestCaseIsNotClosedWhileTrafficContinues(t *testing.T) {
	atFarDesks(t, func(d farDesks) {
		alert := d.draftWarning("--text", "A worm in the port.")
		d.run("XB-R1", "release", alert)
		final := d.draft("XB-O1", "send", "final", alert, "--releaser", "XB-R1", "--text", "Over.", "--state", "ended")
		d.run("XB-R1", "release", final)
		d.run("XA-L1", "ack", final)
		bothShow := func(wanted ...string) {
			d.Helper()
			for _, name := range []string{"XA-O1", "XB-O1"} {
				d.shows(d.run(name, "show", alert), wanted...)
				d.shows(d.run(name, "show", alert, "--json"), `"stage": "CLOSED"`)
			}
		}
		bothShow("XB → XA", "CLOSED")

		d.run("XA-O1", "confirm", alert, "--traffic", "continues")
		bothShow("XB → XA", "FINAL", "!CLOSED")
		frame, _ := d.watch("XB-L1", "en", "o")
		d.shows(frame, "XB → XA", "FINAL", "!CLOSED")

		d.run("XA-O1", "confirm", alert, "--traffic", "ended")
		bothShow("XB → XA", "CLOSED")
	})
}
