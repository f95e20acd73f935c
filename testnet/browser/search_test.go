package browser_test

import (
	"fmt"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/network"
)

// Promise: an officer finds an earlier case by an address or by a word and a month, with three
// actions from any screen: type, Enter, open.
func (b *bed) findCase(t *testing.T) {
	runs := 0
	b.task(t, effort{actions: 3, screens: 2}, func(a *attempt) {
		runs++
		title := fmt.Sprintf("Hôpital <b>%d</b>", runs)
		detection, _, err := b.officer("XB-O1").Say(a.Context(), network.Letter{Kind: hotline.KindDetection,
			Precedence: hotline.Routine, Detected: hotline.Time(time.Now().UnixMilli()),
			Body: &hotline.Detection{Text: fmt.Sprintf("%s\nScans from 192.0.%d.0/24 reach the Réanimation%d ward.", title, runs, runs)}})
		if err != nil {
			a.Fatal(err)
		}
		query := "192.0.1[.]77"
		if a.keyboard {
			query = fmt.Sprintf("REANIMATION%d %s", runs, time.UnixMilli(int64(detection.Header.Issued)).UTC().Format("2006-01"))
		}
		u := a.desk("XB-L1")
		u.fill("#search", query)
		a.spent.actions++
		u.press("Enter")
		u.see(".matches mark")
		if got := eval[[]string](u.page, `[...document.querySelectorAll('.matches .row-title')].map((a) => a.textContent)`); len(got) != 1 || got[0] != title {
			a.Errorf("%q finds %q, want only %q", query, got, title)
		}
		u.activate(`.matches a[href$="` + detection.ID.String() + `"]`)
		u.see(".view-case")
	})
}
