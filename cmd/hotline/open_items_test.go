package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/testnet/far"
	"example.org/hotline/testnet/quick"
)

// The screens that lay out the list of what is open.
const (
	onNow       = "Now"
	onTelephone = "the telephone"
	inStatus    = "status"
	inWatch     = "watch"
	onShift     = "Shift"
	inHandover  = "the proposed text of the handover"
	atHandover  = "the handover at a terminal"
	inReport    = "the report"
)

// openItem is one thing that is open, alone, at the desk of an officer of XA.
type openItem struct {
	name    string
	kind    string
	section string
	officer string
	arrange func(*openDesk)
	shown   string            // a text by which a screen shows it
	shownAs map[string]string // the text of a screen that words it differently
	omitted map[string]string // why a screen leaves it out
	isCalm  bool              // the officer may read that nothing needs them
}

const notForTelephone = "a telephone shows only the attacks, what this officer must do, and what may have paged them"

var openItems = []openItem{
	{name: "a FLASH to acknowledge", kind: "task", section: "alarm", officer: "L1", shown: "Zebra crossing",
		arrange: func(d *openDesk) { d.text("XB", "XA", "FLASH", "Zebra crossing") }},
	{name: "a FLASH that a colleague must acknowledge", kind: "task", section: "colleague", officer: "A1",
		shown:   "Zebra crossing",
		arrange: func(d *openDesk) { d.text("XB", "XA", "FLASH", "Zebra crossing") }},
	{name: "a FLASH that calls for a meeting", kind: "business", section: "ours", officer: "O1", shown: "FLASH",
		arrange: func(d *openDesk) { d.consult("FLASH") }},
	{name: "a ROUTINE call for a meeting", kind: "business", section: "later", officer: "O1", shown: "Zebra crossing",
		arrange: func(d *openDesk) { d.consult("ROUTINE") }, isCalm: true},
	{name: "a draft for a colleague", kind: "task", section: "colleague", officer: "O1", shown: "XA-R1",
		arrange: func(d *openDesk) {
			d.sign("XA-O1", "inquire", "--to", "XB", "--question", "Is it yours?", "--precedence", "ROUTINE", "--releaser", "XA-R1")
		},
		omitted: map[string]string{onTelephone: notForTelephone}, isCalm: true},
	{name: "our FLASH, not yet acknowledged", kind: "task", section: "waiting", officer: "L1", shown: "Zebra crossing",
		arrange: func(d *openDesk) { d.text("XA", "XB", "FLASH", "Zebra crossing") },
		omitted: map[string]string{onTelephone: notForTelephone}, isCalm: true},
	{name: "our call for a meeting about an attack", kind: "task", section: "waiting", officer: "L1",
		shown: "consultations",
		arrange: func(d *openDesk) {
			request := d.askToStop("XA", "XB")
			d.acknowledge("XB", d.sign("XA-A1", "send", "consult", "--case", request, "--to", "XB", "--text", "Let us meet."))
		}},

	{name: "a FLASH that our node has lost", kind: "task", section: "alarm", officer: "L1", shown: "Our nodes have lost",
		arrange: func(d *openDesk) { d.loseMessage("XA-L1", "--text", "Zebra crossing") }},

	{name: "our vote", kind: "business", section: "ours", officer: "A1", shown: "Zebra crossing",
		arrange: func(d *openDesk) { d.question() }},
	{name: "a colleague's vote", kind: "business", section: "colleague", officer: "L1", shown: "Zebra crossing",
		arrange: func(d *openDesk) { d.question() },
		omitted: map[string]string{onTelephone: notForTelephone}, isCalm: true},
	{name: "the votes of others", kind: "business", section: "waiting", officer: "A1", shown: "Zebra crossing",
		arrange: func(d *openDesk) {
			d.sign("XA-A1", "position", d.question(), "--choice", "1", "--confidence", "high", "--text", "Yes.")
		},
		omitted: map[string]string{onTelephone: notForTelephone}, isCalm: true},
	{name: "an announced scan", kind: "business", section: "waiting", officer: "L1", shown: "198.51.100.64/28",
		arrange: func(d *openDesk) { d.acknowledge("XA", d.notice("XB", "198.51.100.64/28")) },
		omitted: map[string]string{onTelephone: notForTelephone}, isCalm: true},
	{name: "a refusal to meet", kind: "business", section: "waiting", officer: "L1", shown: "We will not meet",
		arrange: func(d *openDesk) {
			call := d.acknowledge("XB", d.sign("XA-A1", "send", "consult", "--to", "XB", "--text", "Let us meet."))
			d.release("XB", "XA", "reply", call, "--disposition", "final", "--text", "We will not meet.")
		},
		omitted: map[string]string{onTelephone: notForTelephone}, isCalm: true},
	{name: "a suspended line", kind: "business", section: "waiting", officer: "L1", shown: "XB has suspended",
		arrange: func(d *openDesk) { d.acknowledge("XA", d.suspension("suspended")) },
		omitted: map[string]string{onTelephone: notForTelephone}, isCalm: true},

	{name: "an attack that we must stop", kind: "attack", section: "ours", officer: "O1", shown: "Zebra crossing",
		arrange: func(d *openDesk) { d.askToStop("XB", "XA") }},
	{name: "an answer before our correction", kind: "attack", section: "waiting", officer: "L1",
		shown: "Most hosts are cut off",
		arrange: func(d *openDesk) {
			request := d.askToStop("XA", "XB")
			d.release("XB", "XA", "reply", request, "--outcome", "stop=working", "--text", "Most hosts are cut off.")
			d.release("XA", "XB", "send", "supplement", request, "--text", "One is innocent.", "--wrong", "198.51.100.11")
		}},
	{name: "a refusal to meet behind a greeting", kind: "attack", section: "waiting", officer: "O1",
		shown: "We will not meet",
		arrange: func(d *openDesk) {
			request := d.askToStop("XA", "XB")
			call := d.acknowledge("XB", d.sign("XA-A1", "send", "consult", "--case", request, "--to", "XB", "--text", "Let us meet."))
			d.release("XB", "XA", "reply", call, "--disposition", "final", "--text", "We will not meet.")
			d.acknowledge("XA", d.sign("XB-L1", "send", "text", "--to", "XA", "--case", request, "--text", "Good morning."))
		}},

	{name: "a dispute", kind: "marked case", section: "waiting", officer: "L1", shown: "DISPUTED by XB",
		arrange: func(d *openDesk) {
			inquiry := d.release("XA", "XB", "inquire", "--to", "XB", "--question", "Is it yours?", "--precedence", "ROUTINE")
			d.acknowledge("XA", d.sign("XB-A1", "send", "dispute", inquiry, "--text", "We object."))
		},
		omitted: map[string]string{onTelephone: notForTelephone}, isCalm: true},

	{name: "a list that was not sent", kind: "unsent list", section: "ours", officer: "O1",
		shown: "lists of sources on this machine",
		arrange: func(d *openDesk) {
			dir := filepath.Join(d.home("XA-O1"), "floods")
			d.must(os.MkdirAll(dir, 0o700))
			d.must(os.WriteFile(filepath.Join(dir, strings.Repeat("0", 64)+".unsent"), []byte("damaged"), 0o600))
		}},

	{name: "a sensor hit", kind: "hits", section: "ours", officer: "O1", shown: "Sensor hits that wait: 1",
		arrange: (*openDesk).reportHit, shownAs: map[string]string{onNow: "Zebra crossing"}},
	{name: "a sensor hit for a colleague", kind: "hits", section: "colleague", officer: "L2",
		shown:   "Sensor hits that wait: 1",
		arrange: (*openDesk).reportHit, omitted: map[string]string{onTelephone: notForTelephone}, isCalm: true},

	{name: "an amendment that we have signed", kind: "amendment", section: "later", officer: "L1",
		shown: "The convention is amended: version 2",
		arrange: func(d *openDesk) {
			c, err := far.SignAmendment(d.net, func(c *hotline.Convention) { c.Terms.Assess += 60_000 })
			d.must(err)
			_, err = d.net.Party("XA").Officer("A1").Ask(d.Context(), &desk.Request{Publish: &desk.PublishRequest{Document: c.Raw}})
			d.must(err)
		},
		omitted: map[string]string{onTelephone: "it can wait for the desk"}, isCalm: true},

	{name: "a suspended key", kind: "notice", section: "ours", officer: "A1", shown: "A key is suspended",
		arrange: func(d *openDesk) { d.run("XA-A1", "officer", "suspend", "XA-L2", "--yes") }},
}

// Promise: every screen shows each kind of open item, or leaves it out for a reason that is written
// here, and none is calm while an item is ours.
func TestEveryScreenKnowsEveryOpenItem(t *testing.T) {
	// The type of the kinds is internal to ops, so the test takes it from some item.
	kind := board.Overview{Status: new(desk.StatusView), Unsent: []board.UnsentList{{}}}.List(0).Items[0].Kind
	for kind = 0; kind.String() != ""; kind++ {
		if !slices.ContainsFunc(openItems, func(x openItem) bool { return x.kind == kind.String() }) {
			t.Errorf("openItems has no row for kind %d, %s", kind, kind)
		}
	}
	quick.Omit(t, "a network for each item")
	for _, x := range openItems {
		t.Run(x.name, func(t *testing.T) {
			t.Parallel()
			d := newOpenDesk(t)
			x.arrange(d)
			d.sitDown("XA-" + x.officer)
			d.await("the item on the list", func() (string, bool) {
				return "", slices.ContainsFunc(d.list(0), func(it listedItem) bool { return it.kind == x.kind && it.section == x.section })
			})
			x.check(d)
		})
	}
}

func (x *openItem) check(d *openDesk) {
	screens := map[string]func() string{onNow: d.now, onTelephone: d.telephone, inStatus: d.status, inWatch: d.watch,
		onShift: d.shift, atHandover: d.handover, inReport: d.report}
	if strings.HasPrefix(x.officer, "L") { // the others have no successor
		screens[inHandover] = d.handoverText
	}
	calm := map[string]string{onNow: `id="calm"`, inStatus: "Nothing needs you", onTelephone: `id="calm"`}
	for name, read := range screens {
		if x.omitted[name] != "" {
			continue
		}
		want := x.shown
		if own := x.shownAs[name]; own != "" {
			want = own
		}
		// A telephone that lists something for later has no room for calm.
		wantsCalm := x.isCalm && calm[name] != "" && name != onTelephone
		text := d.await(name+" to show "+want, func() (string, bool) {
			text := read()
			return text, strings.Contains(text, want) && (!wantsCalm || strings.Contains(text, calm[name]))
		})
		if !x.isCalm && calm[name] != "" && strings.Contains(text, calm[name]) {
			d.Errorf("%s is calm:\n%s", name, text)
		}
		if strings.Contains(text, "1970-01-01") {
			d.Errorf("%s shows a time that nobody gave:\n%s", name, text)
		}
	}
	for name, why := range x.omitted {
		if text := screens[name](); strings.Contains(text, x.shown) {
			d.Errorf("%s shows it, although %s:\n%s", name, why, text)
		}
	}
}

func (d *openDesk) text(from, to, precedence, words string) {
	d.sign(from+"-L1", "send", "text", "--to", to, "--precedence", precedence, "--text", words)
}

// consult has XB call for a meeting, and XA acknowledge that.
func (d *openDesk) consult(precedence string) {
	d.acknowledge("XA", d.sign("XB-A1", "send", "consult", "--to", "XA", "--precedence", precedence, "--text", "Zebra crossing"))
}

// question has XB put a question to XA, and XA acknowledge that.
func (d *openDesk) question() string {
	return d.acknowledge("XA", d.ask("XB", "XA", "--precedence", "ROUTINE"))
}

// ask puts a question, which closes in an hour.
func (d *openDesk) ask(from, to string, more ...string) string {
	return d.sign(from+"-A1", append([]string{"question", "ask", "--to", to, "--matter", "joint-assessment",
		"--text", "Zebra crossing", "--option", "Yes", "--option", "No", "--share", "2/3",
		"--closes", inUTC(time.Hour)}, more...)...)
}

// notice has a party announce a scan to XA, which goes on for a day.
func (d *openDesk) notice(from, network string, more ...string) string {
	return d.sign(from+"-O1", append([]string{"send", "advance-notice", "--to", "XA", "--activity", "scan", "--network", network,
		"--begins", inUTC(0), "--until", inUTC(24 * time.Hour), "--text", "Zebra crossing"}, more...)...)
}

func inUTC(fromNow time.Duration) string { return time.Now().Add(fromNow).UTC().Format(time.RFC3339) }

func (d *openDesk) suspension(disposition string, more ...string) string {
	return d.sign("XB-A1", append([]string{"send", "suspension", "--to", "XA", "--disposition", disposition, "--text", "For now."}, more...)...)
}

func (d *openDesk) askToStop(from, to string) string {
	return d.release(from, to, "inquire", "--to", to, "--request", "stop", "--title", "Zebra crossing", "--question", "Please stop it.",
		"--precedence", "ROUTINE", "--observation", "198.51.100.10:4000 -> 203.0.113.53:443",
		"--observation", "198.51.100.11:4000 -> 203.0.113.53:443")
}

func (d *openDesk) reportHit() {
	file := filepath.Join(d.TempDir(), "eve.json")
	line := `{"timestamp":"` + time.Now().UTC().Format("2006-01-02T15:04:05.000000-0700") + `","event_type":"alert",` +
		`"src_ip":"203.0.113.7","dest_ip":"198.51.100.7","proto":"TCP","alert":{"signature":"Zebra crossing"}}`
	d.must(os.WriteFile(file, []byte(line+"\n"), 0o600))
	d.run("XA-O1", "detect", "--from", "suricata", file)
}
