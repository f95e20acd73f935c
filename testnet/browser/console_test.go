package browser_test

import (
	"errors"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/browser"
	"example.org/hotline/testnet/network"
)

// TestConsole has officers use their consoles over one network of real daemons. With -screens DIR
// it writes pictures of the tasks, and of each view in English and Arabic, narrow, wide and dark:
//
//	HOTLINE_LONG=1 go test ./testnet/browser -run TestConsole -screens DIR
func TestConsole(t *testing.T) {
	b := newBed(t)
	liaison, operator := b.console("XB-L1"), b.console("XA-O1")
	b.sendNetworks(t)
	t.Run("Guide", b.guide) // It comes first, because it needs an empty desk.
	t.Run("Alarm", b.releaseAndAcknowledge)
	t.Run("Withdraw", b.withdrawDraft)
	t.Run("SmallScreen", b.smallScreen)
	t.Run("Routine", b.routineAndFlash)
	t.Run("Firefox", b.firefox)
	t.Run("ByAddress", b.byAddress)
	t.Run("Sheet", func(t *testing.T) { b.sheetStays(t, liaison) })

	// The tasks of officers, with one file for each group of views. See bed.task.
	t.Run("Warn", b.warningTasks)
	t.Run("Cases", b.caseTasks)
	t.Run("Quarrel", b.quarrelTasks)
	t.Run("Notes", b.noteTasks)

	t.Run("LostNode", func(t *testing.T) { b.lostNode(t, liaison) })
	t.Run("FrozenNode", func(t *testing.T) { b.frozenNode(t, liaison) })
	t.Run("FindCase", b.findCase)
	t.Run("BusyCase", b.busyCase)
	t.Run("Profile", b.profileKeepsNothing)
	t.Run("Views", func(t *testing.T) { b.views(t, liaison, operator, b.console("XB-A1")) })
}

// flash sends a FLASH of XA to XB.
func (b *bed) flash(t *testing.T, text string) {
	t.Helper()
	_, _, err := b.officer("XA-L1").Say(t.Context(),
		network.Letter{Kind: hotline.KindText, Precedence: hotline.Flash, To: []hotline.Party{"XB"},
			Body: &hotline.Note{Language: "en", Text: text}})
	if err != nil {
		t.Fatal(err)
	}
}

// A page shows an alarm, and rings, while data-ring is set.
const rings, silent = `#view[data-ring="flash"] .alarm`, `#view[data-ring=""]`

// acknowledge acknowledges the shown alarm by keyboard.
func (p *page) acknowledge() {
	p.t.Helper()
	p.reach(`#act[href^="/acknowledge/"]`)
	p.press("Enter")
	p.reach(`form[action^="/sheet/"] #act`)
	p.press("Enter")
	// A refresh can remove the form before the answer to it arrives. Until then the officer counts
	// as busy, and the next alarm would not take over the screen.
	p.see(`#view:not([aria-busy], [data-path^="/sheet/"])`)
}

// Promise: the review screen stays open when a more urgent alarm arrives, and the signature is for
// the statement that the officer has read. A bar above it names the new alarm. Escape closes it
// without signing, and moves the focus to the acknowledge control.
func (b *bed) sheetStays(t *testing.T, entry string) {
	p := b.enter(t, "XB-L1", entry, browser.Look{})
	b.flash(t, "The first attack.")
	p.see(rings)
	p.follow(`#act[href^="/acknowledge/"]`)
	p.see(`form[action^="/sheet/"]`)
	p.press("Escape")
	p.see(`#act[href^="/acknowledge/"]:focus`)
	p.press("Enter")
	p.see(`form[action^="/sheet/"]`)
	first, place := eval[string](p, `document.getElementById('view').dataset.alarm`), eval[string](p, `location.pathname`)
	b.flash(t, "The second attack.")
	p.see(`#view:not([data-alarm="` + first + `"]) .waits`)
	if now := eval[string](p, `location.pathname`); now != place {
		t.Fatalf("the new alarm takes the officer from %s to %s", place, now)
	}
	p.follow(`form[action^="/sheet/"] #act`)
	p.see(`#view:not([data-path^="/sheet/"]) main:has-text("The first attack.")`)
	p.follow(bubble("The second attack.") + ` a[href^="/acknowledge/"]`)
	p.follow(`form[action^="/sheet/"] #act`)
	p.see(silent)
	p.sound()
}

// Promise: if the node that a console talks to is killed, the console continues: it rings for the
// next FLASH, and its officer acknowledges. Each node is killed once, so one of them is the node of
// the console.
func (b *bed) lostNode(t *testing.T, entry string) {
	p := b.enter(t, "XB-L1", entry, browser.Look{})
	for _, n := range b.Party("XB").Nodes {
		if err := n.Kill(); err != nil {
			t.Fatal(err)
		}
		b.flash(t, "The attack goes on without "+n.Name+".")
		p.see(rings)
		p.acknowledge()
		p.see(silent)
		if err := errors.Join(n.Start(t.Context()), b.Ready(t.Context())); err != nil {
			t.Fatal(err)
		}
	}
}

// Promise: one unresponsive node does not hold up an alarm. Each node is frozen once, including the
// console's node and the leader. The log shows the time from the sender's entry to the alarm: about
// 1.4 s with a frozen follower, and a second more with a frozen leader.
func (b *bed) frozenNode(t *testing.T, entry string) {
	p := b.enter(t, "XB-L1", entry, browser.Look{})
	for _, n := range b.Party("XB").Nodes {
		if err := n.Freeze(); err != nil {
			t.Fatal(err)
		}
		b.flash(t, "The attack goes on, and "+n.Name+" is silent.")
		begin := time.Now()
		p.see(rings)
		t.Logf("the console rings %v after the FLASH, with %s frozen", time.Since(begin), n.Name)
		p.acknowledge()
		p.see(silent)
		if err := errors.Join(n.Thaw(), b.Ready(t.Context())); err != nil {
			t.Fatal(err)
		}
	}
}

// renew makes the page refetch its view, as after a change in the group, and waits until it is
// shown.
func (p *page) renew() {
	p.t.Helper()
	old := eval[string](p, `document.getElementById('view').dataset.now`)
	p.must(p.Eval(`new BroadcastChannel('hotline').postMessage('change')`, nil))
	p.see(`#view:not([data-now="` + old + `"])`)
}

// follow goes to an element by keyboard and presses Enter.
func (p *page) follow(selector string) {
	p.t.Helper()
	p.reach(selector)
	p.press("Enter")
}
