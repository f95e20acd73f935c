package console

import (
	"html"
	"regexp"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/prose"
)

var (
	pastedField  = regexp.MustCompile(`(?s)<textarea id="f-observation"[^>]*>(.*?)</textarea>`)
	pastedButton = regexp.MustCompile(`name="rows-correction" value="([^"]*)"[^>]*>([^<]*)`)
	pastedValue  = regexp.MustCompile(`(?s)<summary class="value[^>]*>([^<]*)(.*?)</details>`)
	pastedGuess  = regexp.MustCompile(`<mark [^>]*><bdi>([^<]*)`)
)

// pasted returns the text that a browser would send for the field of observations.
func (s *shown) pasted() string {
	return strings.ReplaceAll(html.UnescapeString(pastedField.FindStringSubmatch(s.Text)[1]), "\n", "\r\n")
}

// correction returns the value of the nth button with a label in the table of pasted rows.
func (s *shown) correction(label string, n int) string {
	s.Helper()
	for _, m := range pastedButton.FindAllStringSubmatch(s.Text, -1) {
		if m[2] != label {
			continue
		}
		if n--; n == 0 {
			return html.UnescapeString(m[1])
		}
	}
	s.Fatalf("%s lacks a button %q:\n%s", s.Path, label, s.Text)
	return ""
}

func (s *shown) hasGuesses(want string) *shown {
	s.Helper()
	var got []string
	for _, m := range pastedGuess.FindAllStringSubmatch(s.Text, -1) {
		got = append(got, m[1])
	}
	if strings.Join(got, ", ") != want {
		s.Errorf("marked as guessed: %q, want %s", got, want)
	}
	return s
}

// Promise: the desk shows what it understood of pasted cells and marks each guess. The operator
// picks the fields once, swaps a row, sets the zone and drops a row, and exactly the result is
// signed.
func TestPastedRowsAreCorrectedInATable(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	const cells = "\tTime\tIP\tPort\tIP\tPort\tNote\r\n" +
		"1\t2025-03-14 12:26:53\t203.0.113.9\t40112\t198.51.100.7\t53\t<img src=x>\r\n" +
		"2\t2025-03-14 09:30:00Z\t198.51.100.8\t40113\t203.0.113.9\t22\t\r\n" +
		"3\t2025-03-14 09:31:00Z\t198.51.100.9\t40114\t203.0.113.9\t22\t"
	post := func(text string, form ...string) *shown {
		return b.Browser.Post("/warn/hotline", append(append([]string{"observation", text, "to", "XB",
			"target", "203.0.113.9", "text", "Scans.", "state", "ended"}, form...), allYes...)...).hasNoMarkup()
	}
	page := post("\u200b" + cells)
	if got := page.pasted(); got != cells {
		t.Fatalf("the field holds %q", got)
	}
	page.Has("The format of line 2 is not known")
	page = post(page.pasted(), "rows-correction", page.choice("203.0.113.9", "Source (attacker)"))
	page = post(page.pasted(), "rows-correction", page.choice("198.51.100.7", "Target (victim)"))
	if again := post(cells).pasted(); again != page.pasted() {
		t.Errorf("the desk has not remembered the fields: %q", again)
	}
	page = post(page.pasted(), "rows-correction", page.correction("Drop", 3)).
		hasGuesses("2025-03-14 12:26:53")
	page = post(page.pasted(), "rows-correction", page.correction("Swap", 1)).hasGuesses("2025-03-14 12:26:53")
	page = post(page.pasted(), "rows-zone", "+02:00").hasGuesses("").Has(`id="rows-zone"`, "Delete the line to undo")
	page = post(page.pasted(), "rows-zone", "+03:00")

	// A correction that the form has not shown yet leads to a review.
	post(page.pasted(), "rows-zone", "+04:00", "sign", page.signKey()).Has("Nothing is signed yet")
	page = post(page.pasted())
	post(page.pasted(), "sign", page.signKey())
	const want = "observed 2025-03-14T09:26:53.000Z 198.51.100.7:53 -> 203.0.113.9:40112\n" +
		"observed 2025-03-14T09:30:00.000Z 198.51.100.8:40113 -> 203.0.113.9:22"
	signed := b.Group.Signed()
	if len(signed) != 2 {
		t.Fatalf("%d statements are signed", len(signed))
	}
	_, _, body, err := b.Console.site.Sessions.Current()[0].Reader().Read(t.Context(), signed[1].ID.String())
	b.must(err)
	if got := hotline.TrafficOf(body).String(); strings.TrimSpace(got) != want {
		t.Errorf("signed:\n%s", got)
	}
}

// Promise: in every form, a row that can be read in two ways is not signed until the officer has
// chosen one in the table.
func TestDoubtfulRowsAreSettledInTheTable(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	post := func(text string, form ...string) *shown {
		return b.Browser.Post("/write/hotline/detection", append([]string{"observation", text}, form...)...)
	}
	page := post("03/04/2025 09:26:53Z 203.0.113.9 <-> 198.51.100.7", "do", "review").Has(`class="open"`, "is not certain")
	page = post(page.pasted(), "rows-correction", page.correction("Swap", 1))
	page = post(page.pasted(), "do", "review").Has(`class="open"`, "could be swapped")
	page = post(page.pasted(), "rows-correction", page.correction("Month first", 1)).hasGuesses("").Has("2025-03-04 09:26:53")
	post(page.pasted(), "do", "review").Has("Nothing is signed yet", "198.51.100.7")
}

// choice returns the correction behind one choice for a value in the paste box.
func (s *shown) choice(value, label string) string {
	s.Helper()
	for _, menu := range pastedValue.FindAllStringSubmatch(s.Text, -1) {
		for _, m := range pastedButton.FindAllStringSubmatch(menu[2], -1) {
			if menu[1] == value && m[2] == label {
				return html.UnescapeString(m[1])
			}
		}
	}
	s.Fatalf("%s cannot become %s", value, label)
	return ""
}

// Promise: in a form other than the warning's, too, each choice in the paste box keeps the ones
// before, and what was not understood is asked about.
func TestChoicesInThePasteBoxAddUp(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	post := func(text string, form ...string) *shown {
		return b.Browser.Post("/write/hotline/detection", append([]string{"observation", text}, form...)...).hasNoMarkup()
	}
	page := post("[14032025 09:26:53Z] <img src=x> drop it 192.0.2.7 wan 203.0.113.9 rule 22").Has("Choose its fields")
	for _, step := range [][2]string{{"192.0.2.7", "Source (attacker)"}, {"203.0.113.9", "Target (victim)"}, {"22", "Target port"}} {
		page = post(page.pasted(), "rows-correction", page.choice(step[0], step[1]))
	}
	page.Has("which day is 14032025")
	page = post(page.pasted(), "rows-date", "2025-03-14")
	post(page.pasted(), "do", "review").Has("Nothing is signed yet", "192.0.2.7", "203.0.113.9:22", "2025-03-14")
}

// Promise: the domains of a pasted text are offered, and become indicators only while ticked.
func TestDomainsAreOfferedUnticked(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	post := func(form ...string) *shown {
		return b.Browser.Post("/warn/hotline", append(append([]string{"to", "XB", "text", "Scans.", "observation",
			"We run shop.example, see notes.v2x. It loads bad[.]example\n198.51.100.7 -> 203.0.113.9"}, form...), allYes...)...)
	}
	indicators := func(page *shown) string {
		return regexp.MustCompile(`(?s)<textarea id="f-indicator"[^>]*>(.*?)</textarea>`).FindStringSubmatch(page.Text)[1]
	}
	if page := post().Has(`value="shop.example">`, `value="bad.example">`); indicators(page) != "" || strings.Contains(page.Text, `value="notes.v2x"`) {
		t.Errorf("indicators at first: %q", indicators(page))
	}
	page := post("indicator", "c2.example", "rows-indicator", "bad.example").Has(`value="bad.example" checked`)
	if got := indicators(page); got != "c2.example\nbad.example" {
		t.Errorf("after a tick: %q", got)
	}
	if got := indicators(post("indicator", indicators(page), "rows-ticked", "bad.example")); got != "c2.example" {
		t.Errorf("after its removal: %q", got)
	}
}

// Promise: clicks give a line several sources or targets, and take each away again.
func TestSeveralAddressesShareARole(t *testing.T) {
	t.Parallel()
	const victim, first, second = "203.0.113.9", "198.51.100.41", "198.51.100.42"
	b := newBed(t, "O1")
	page := b.Browser.Post("/write/hotline/detection", "observation",
		victim+" is being attacked by "+first+" and "+second+" on port 443")
	choose := func(correction string, want ...string) {
		t.Helper()
		page = b.Browser.Post("/write/hotline/detection", "observation", page.pasted(), "rows-correction", correction)
		var sources []string
		for _, m := range regexp.MustCompile(`-source">.*?<bdi>([\d.]*)`).FindAllStringSubmatch(page.Text, -1) {
			sources = append(sources, m[1])
		}
		if !slices.Equal(sources, want) {
			t.Fatalf("after %s the sources are %v, want %v", correction, sources, want)
		}
	}
	none := prose.English("write.role-none")
	choose(page.correction(prose.English("write.rows-use-fields"), 1), first)
	choose(page.choice(victim, "Target (victim)"), first)
	choose(page.choice(second, "Source (attacker) as well"), first, second)
	choose(page.choice(first, none), second)
	choose(page.choice(first, "Source (attacker) as well"), second, first)
	choose(page.choice(victim, "Source (attacker)"), victim, victim)
	choose(page.choice(first, none), victim)
	choose(page.choice(first, "Target (victim) as well"), victim, victim)
}

// Promise: the form of a warning shows certain rows once, and folds their text away. A text with a
// guess stays in view.
func TestWarningShowsRowsOnce(t *testing.T) {
	t.Parallel()
	b := newBed(t, "O1")
	const ends = " 198.51.100.1:4000 -> 203.0.113.60:443"
	post := func(row string) *shown {
		return b.Browser.Post("/warn/hotline", append([]string{"observation", row, "text", "A worm.", "to", "XB",
			"target", "203.0.113.60"}, allYes...)...)
	}
	page := post("2026-01-01T00:00:30Z"+" TCP"+ends).Has(`<details id="paste">`, `id="shown"`)
	if n := strings.Count(page.Text, `<table class="traffic`); n != 1 {
		t.Errorf("%d tables show the rows", n)
	}
	post("2025-12-31 23:00:00" + ends).Has(`<details id="paste" open>`)
}

// Promise: the desk accuses no address of a mail before the officer has kept it, also if the
// officer goes on without an answer. The link behind the mail's button is offered.
func TestPhishingMailIsQuestioned(t *testing.T) {
	t.Parallel()
	const mail = "Received: from mx.example (mx.example [198.51.100.25]) by relay.example; Sat, 14 Mar 2020 09:26:53 +0000\n" +
		"From: bank@bank.example\nContent-Type: text/html\n\n" +
		`<p>We have seen a login from 198.51.100.44 at 2020-03-14 08:00 UTC.</p><a href="https://shared.example/bank">Confirm</a>`
	b := newBed(t, "O1")
	door := b.Browser.submit(b.Browser.Get("/report"), "observation", mail)
	door.Has(`id="rows-question"`, `value="https://shared.example/bank">`).Lacks("An attack from", "(attacker)", "data-proposed")

	b.Browser.Post("/warn/hotline", "observation", mail).Has(`id="rows-question"`).Lacks("An attack from")

	review := func(text, correction string) *shown {
		return b.Browser.Post("/write/hotline/detection", "do", "review", "observation", text, "rows-correction", correction)
	}
	page := review(mail, "").Has(`id="rows-question"`)
	page = review(page.pasted(), page.correction("Drop", 2)).Has(`id="rows-question"`)
	review(page.pasted(), page.correction("Keep", 1)).Has("198.51.100.25").Lacks(`id="f-observation"`, "198.51.100.44")

	b.Browser.submit(door, "observation", "https://shared.example/bank").Has(`value="https://shared.example/bank">`)
}

// Promise: the officer sees what was not read of a text before choosing an act.
func TestDoorNamesUnreadParts(t *testing.T) {
	t.Parallel()
	const mail = "From: cert@bank.example\nContent-Type: multipart/mixed; boundary=b\n\n--b\n\nSee the log.\n" +
		"Time,Source,Target,Rack\n2020-03-14 08:00Z,198.51.100.44,203.0.113.60,left\n" +
		"--b\nContent-Type: application/gzip; name=access.log.gz\nContent-Transfer-Encoding: base64\n\nH4sIAAAAAAAAAwMAAAAAAAAAAAA=\n--b--"
	b := newBed(t, "O1")
	door := b.Browser.submit(b.Browser.Get("/report"), "observation", mail)
	door.Has(`id="rows-attached"`, ": access.log.gz", `id="rows-columns"`, ": Rack", `id="rows-skipped"`, `id="rows-change" open`)
}

// Promise: the question about a forwarded address says what the officer must know to answer it.
func TestDoorExplainsForwardedAddress(t *testing.T) {
	t.Parallel()
	const line = `10.0.0.2 - - [14/Mar/2020:09:26:53 +0000] "GET / HTTP/1.1" 401 5 "-" "curl/8.5" "203.0.113.40"`
	b := newBed(t, "O1")
	b.Browser.submit(b.Browser.Get("/report"), "observation", line).Has("proxy", "203.0.113.40 -&gt; *")
}
