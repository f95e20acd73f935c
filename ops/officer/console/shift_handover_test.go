package console

import (
	"fmt"
	"html"
	"regexp"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
)

// Promise: a signed handover stays on Shift until the next one, with all its words and its label.
// The first and last lines of a long one are not folded, and the next handover takes nothing from
// it.
func TestSignedHandoverStaysOnShift(t *testing.T) {
	t.Parallel()
	first := newBed(t, "L1")
	second := first.Colleague("L2")
	handOver := func(from, to *bed, name, text, label string) {
		from.Pass(time.Minute)
		form := from.Until("/shift", "Hand over the desk").Link("/shift/")
		from.Browser.Post(from.Browser.Post(form, "to", name, "text", text, "tlp", label).Link("/sheet/"))
		sheet := to.Browser.Get(to.Until("/shift", `href="/release/`).Link("/release/"))
		to.Browser.Post(sheet.Link("/sheet/"))
	}
	lines := []string{"Call the <b>minister</b> at six."}
	for n := range 30 {
		lines = append(lines, fmt.Sprintf("- Open point %d.", n))
	}
	lines = append(lines, "The spare key is in the safe.")
	handOver(first, second, "XA-L2", strings.Join(lines, "\n"), "TLP:RED")

	page := second.Until("/shift", "The spare key").Has("XA-L1 handed over to XA-L2", "TLP:RED", "as-of").Has(lines[1:]...).
		Lacks("<b>minister", "<option selected>TLP:RED")
	unfolded := regexp.MustCompile(`(?s)<details.*?</details>`).ReplaceAllString(page.Text, "")
	for words, want := range map[string]int{"minister": 1, "The spare key": 1, "point 15": 0} {
		if got := strings.Count(unfolded, words); got != want {
			t.Errorf("%q is in sight %d times, want %d", words, got, want)
		}
	}

	handOver(second, first, "XA-L1", "The key is back.", "TLP:AMBER")
	first.Until("/shift", "XA-L2 handed over to XA-L1").Has("The key is back.").Lacks("The spare key")
}

// Promise: neither officer signs a handover as if it told the present. Both are cautioned if news
// came after its proposal, even before the first signature, and see the attacks as they are now.
func TestOutdatedHandoverCautionsBothOfficers(t *testing.T) {
	t.Parallel()
	const caution, attack = `id="handover-outdated"`, "from XB against XA"
	for _, hasNews := range []bool{false, true} {
		author := newBed(t, "L1")
		successor := author.Colleague("L2")
		author.Group.Take(author.XB.Text(start, "XA", "How are you?"))
		form := author.Until("/shift", "- XB: How are you? (Not acknowledged)")
		find := func(pattern string) string {
			return html.UnescapeString(regexp.MustCompile(pattern).FindStringSubmatch(form.Text)[1])
		}
		text := find(`(?s)name="text"[^>]*>(.*?)</textarea>`) + "\nThe key is in the safe."
		if hasNews {
			author.Group.Take(author.XB.Alert(start, author.XB.Detection(start), []hotline.Party{"XA"}))
			author.Until("/shift", attack)
			successor.Until("/shift", attack)
		}
		check := func(sheet *shown) *shown {
			t.Helper()
			if hasNews {
				return sheet.Has(caution, attack)
			}
			return sheet.Lacks(caution)
		}
		sheet := author.Browser.Post(form.Link("/shift/"), "to", "XA-L2", "text", text,
			"proposal", find(`name="proposal" value="(\w+)"`))
		author.Browser.Post(check(sheet).Link("/sheet/"))
		sheet = successor.Browser.Get(successor.Until("/shift", `href="/release/`).Link("/release/"))
		successor.Browser.Post(check(sheet).Has("as-of").Link("/sheet/")).Has("In our log")
	}
}
