package console

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: the officer signs exactly the counts of our hits and detections that the sheet shows.
// The picture then shows the counts of each party, and says that a party without counts sent
// nothing.
func TestPictureOfAWeek(t *testing.T) {
	t.Parallel()
	b := newBed(t, "R1")
	for n := range 5 {
		h := seenFromXB()
		h.Key, h.Count = fmt.Sprintf("%064x", n), 1
		b.Group.Report(h)
	}
	facts := hotlinetest.Facts()
	facts.Sectors = []uint16{5}
	for n := range 6 {
		at := hotlinetest.Epoch + hotline.Time(n)
		d := b.XA.Detection(at)
		b.Group.Take(d)
		b.Group.Take(b.XA.By(b.XA.Assessment(at, d, []hotline.Party{"XB"}).Header, &hotline.Assessment{Facts: facts}, "O1"))
	}
	b.Pass(7 * 24 * time.Hour)
	view := b.Browser.Get(b.Until("/system", `href="/picture"`).Link("/picture")).Has("Week 2025-12-29 to 2026-01-04", "sent nothing")
	sheet := b.Browser.Post(view.Link("/picture/hotline"), "week", "2025-12-29").Has("attack, no single sector: 5",
		"unstated, energy: 6", "fewer than 5 of each other nature")
	b.Browser.Post(sheet.Link("/sheet/"), "passphrase", passphrase).Has("picture of a week from XA")
	text := b.Browser.Get("/picture").Has("attack, no single sector: 5", "unstated, energy: 6", "11").Text
	if strings.Count(text, "sent nothing") != 1 {
		t.Errorf("not XB alone sent nothing:\n%s", text)
	}
	if text := b.Browser.Get("/picture?week=2025-12-22").Text; strings.Count(text, "sent nothing") != 2 {
		t.Errorf("the week before has counts:\n%s", text)
	}
	b.Browser.Get("/picture?week=never").Has("is no time")
}
