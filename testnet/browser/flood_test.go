package browser_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/browser"
	"example.org/hotline/testnet/network"
)

// Promise: from the log of a flood to its release takes a few clicks, none of them for a single
// state, and each screen on the way meets WCAG 2.2 AA. The flag -guide renews its picture.
func TestFlood(t *testing.T) {
	b := newBedOf(t, network.Options{Parties: 3, Nodes: 1, Territory: network.SampleTerritory, Suite: hotline.Suite3})
	var log strings.Builder
	log.WriteString("ts,sa,da,sp,dp,pr\n")
	at := time.Now().UTC().Add(-time.Minute).Format(time.DateTime) // without a zone, so that the desk asks
	for party, network := range map[string]string{"XB": "203.0.113", "XC": "192.0.2"} {
		list := filepath.Join(t.TempDir(), "networks.txt")
		if err := os.WriteFile(list, []byte(network+".0/24\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		b.holds(b.Party("XA"), b.hotline(party+"-O1", "networks", "send", list, "--to", "XA"))
		for host := 1; host < 250; host++ {
			requests := 1 // a visitor
			if host > 40 && (party == "XB" || host < 70) {
				requests = 20 + host%25
			}
			log.WriteString(strings.Repeat(fmt.Sprintf("%s,%s.%d,198.51.100.80,40000,443,TCP\n", at, network, host), requests))
		}
	}

	a := &attempt{T: t, bed: b}
	operator := a.desk("XA-O1")
	operator.activate("#nav-warn")
	operator.inspect("flood-door")
	a.spent.actions += 2 // the button, and the file in the browser's own dialogue
	eval[bool](operator.page, fmt.Sprintf(`(() => {
		const picked = new DataTransfer(), input = document.getElementById('f-log');
		picked.items.add(new File([%q], 'flows.csv'));
		input.files = picked.files;
		return input.dispatchEvent(new Event('change', { bubbles: true }));
	})()`, log.String()))
	operator.see(".flood-question")
	operator.inspect("flood-question")
	operator.activate(`.flood-question button:text-is("UTC")`)
	operator.activate(`[name=victim][value="198.51.100.80"]`)
	operator.see("#busiest")
	operator.see("#picture rect")
	operator.gone("[name=min-count]:checked")
	operator.inspect("flood-choices")
	operator.activate(`#least tr:nth-child(2) [name=min-count]`)
	operator.activate(`[name=precedence][value=FLASH]`)
	operator.activate("#act")
	operator.see(`#states tr:has-text("XB"):has-text("209")`)
	operator.see(`#states tr:has-text("XC"):has-text("29")`)
	operator.inspect("flood-review")
	operator.activate(`form[action^="/sheet/"] #act`)
	operator.see("#done")
	operator.inspect("flood-result")

	releaser := a.desk("XA-R1")
	releaser.activate(`main a[href^="/release/"]`)
	releaser.see("#states")
	releaser.illustrate("flood", 760)
	releaser.click("#states a")
	releaser.see("#list")
	releaser.inspect("flood-state")
	releaser.click("#back")
	releaser.activate(`form[action^="/sheet/"] #act`)
	releaser.see("#done")
	t.Logf("actions: %d", a.spent.actions)
	if a.spent.actions > 15 {
		t.Errorf("the task costs %d actions, want at most 15", a.spent.actions)
	}

	liaison := b.enter(t, "XC-L1", b.console("XC-L1"), browser.Look{})
	liaison.see(`main:has-text("192.0.2.")`)
	liaison.gone(`main:has-text("203.0.113.")`)
	operator.sound()
	releaser.sound()
}
