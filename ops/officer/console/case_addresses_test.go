package console

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/testnet/quick"
)

// Promise: Add keeps the earlier addresses, and Correct retracts a wrong one in the same act that
// sends the others again.
func TestAddAndCorrectAddresses(t *testing.T) {
	quick.Omit(t, "a whole case between real groups")
	t.Parallel()
	const action = "/write/hotline/supplement"
	b := newBedUnder(t, hotline.Suite3, "O1", "hotline")
	body := hotlinetest.AlertBody()
	body.Traffic = &hotline.Traffic{Rows: []hotline.TrafficRow{{First: hotlinetest.Epoch, Source: "198.51.100.66"},
		{First: hotlinetest.Epoch, Source: "198.51.100.77"}}}
	alert := b.XA.By(b.advisingAlert(b.XA, "XB").Header, body, "O1", "R1")
	b.Group.Take(alert)
	releaser := b.Colleague("R1")
	change := func(button string, answers ...string) *shown {
		path := casePathOf(alert) + "?write=supplement&about=" + alert.ID.String() + "&change=" + button
		if button == "add" {
			path = action + "?about=" + alert.ID.String() + "&change=add"
		}
		b.Browser.Get(casePathOf(alert)).Has("change=" + button)
		answers = append(answers, "do", "review", "text", "News.", "state", "ongoing", "releaser", "XA-R1")
		b.Browser.Get(path).Has(`name="observation"`)
		sheet := b.Browser.Post(action+"?change="+button, append(answers, "about", alert.ID.String())...)
		b.Browser.Post(sheet.Link("/sheet/"))
		draft := releaser.Browser.Get(releaser.Until("/", `href="/release/`).Link("/release/"))
		releaser.Browser.Post(draft.Link("/sheet/"))
		return draft
	}
	change("add", "observation", "198.51.100.88 -> *").Has("198.51.100.66", "198.51.100.77", "198.51.100.88")
	b.Browser.Get(casePathOf(alert)).Has(">198.51.100.66</a></span>", ">198.51.100.88</a></span>")

	change("correct", "wrong", "198.51.100.66").Has("also retracts our alert", "also retracts our supplement",
		"Your signature also sends this", "this replaces an earlier report", body.Text, "this report wrongly lists")
	b.Browser.Get(casePathOf(alert)).Has(`>198.51.100.66</a> <b class="badge warn">retracted`,
		">198.51.100.77</a></span>", ">198.51.100.88</a></span>", "Unblock what is retracted")
}
