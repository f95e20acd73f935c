package console

import (
	"flag"
	"fmt"
	"html"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/testnet/quick"
)

var crisisSeeds = flag.Int("crises.seeds", 4, "how many random crises to play")

// overview is a screen, cut into its situations. It knows nothing else of the layout.
type overview struct {
	situations []laidOut
	rest       string
	ceiling    hotline.TLP // 0 if it shows every label
}

type laidOut struct {
	text string
	rows []string // each begins with its states
}

// cutUp finds the situations of a screen, and the rows in each, by two patterns.
func cutUp(screen, situation, row string) (o overview) {
	words := func(text string) string { return wordsOf(text, ".*") }
	o.rest = words(regexp.MustCompile(situation).ReplaceAllStringFunc(screen, func(text string) string {
		s := laidOut{text: words(text)}
		for _, r := range regexp.MustCompile(row).FindAllString(text, -1) {
			s.rows = append(s.rows, words(r))
		}
		o.situations = append(o.situations, s)
		return ""
	}))
	return o
}

const someStates = `[A-Z]{2}(, [A-Z]{2})*`

// overviews returns every screen that lists attacks.
func (c *crisis) overviews(ceiling hotline.TLP) map[string]overview {
	m := c.withMobile("L1", fmt.Sprintf("mobile.label = %q\n", strings.TrimPrefix(ceiling.String(), "TLP:")))
	m.catchUp()
	page := func(path string) string { // without the second table, which the officer may unfold
		return regexp.MustCompile(`(?s)<details class="each-state".*?</details>`).ReplaceAllString(m.Browser.Get(path).Text, "")
	}
	const item = `(?s)<li id="[^"]*" class="situation.*?</li>`
	const tableRow = `(?s)(<tr class="names">.*?</tr>\s*)?<tr[^>]*>\s*<th scope="row">.*?</tr>`
	plainRow := func(margin string) string {
		return `(?m)^` + margin + someStates + `( \(\d+\))?( · .*)?\n(` + margin + `  .*\n)+`
	}
	shift, handover, _ := strings.Cut(page("/shift"), "<textarea")
	handover, _, _ = strings.Cut(handover[strings.Index(handover, ">")+1:], "</textarea>")
	_, brief, _ := strings.Cut(page("/print/hotline"), `<section id="attacks">`)
	brief, _, _ = strings.Cut(brief, "</section>")
	telephone := m.pair().open().Text
	phone := cutUp(telephone, `(?s)<div class="card"><p class="marks">.*?</div>`,
		`<p class="depth-0">`+someStates+`\b[^<]*</p>(<p class="depth-[12].*?</p>)+`)
	phone.ceiling = ceiling
	return map[string]overview{
		"Now":           cutUp(page("/"), item, tableRow),
		"Shift":         cutUp(shift, item, tableRow),
		"the handover":  cutUp(html.UnescapeString(handover)+"\n", `(?m)^- .*\n(  .*\n)+`, plainRow("  ")),
		"the brief":     cutUp(strings.ReplaceAll(brief, `<div class="situation`, "\f<div"), `\f[^\f]*`, tableRow),
		"status":        cutUp(c.printStatus(c.operator), `(?m)^  \S.*\n( {6}.*\n)+`, plainRow(" {6}")),
		"the telephone": phone,
	}
}

// Promise: in any crisis, each attack, each of its states and each answer appears once on
// every screen, with the last words and the replies that are owed. A telephone has nothing above
// its ceiling, and Now has all that the rows of package words have.
func TestRandomCrisesOnEveryScreen(t *testing.T) {
	quick.Omit(t, "plays floods of up to 40 states")
	for seed := range *crisisSeeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			g := gameAmong(t, 40)
			g.dice = rand.New(rand.NewPCG(uint64(seed), 0))
			c := g.playCrisis([]int{40, 3, 9, 2 + g.dice.IntN(39)}[min(seed, 3)])
			screens := c.overviews([]hotline.TLP{hotline.TLPAmber, hotline.TLPGreen}[seed%4/3])
			for name, o := range screens {
				c.checkCeiling(name, o)
				for _, a := range c.attacks {
					c.checkAttack(name, o, a)
				}
			}
			c.checkRows(screens["Now"])
		})
	}
}

func (o overview) mayShow(label hotline.TLP) bool { return label >= o.ceiling }

func (o overview) holders(words string) []laidOut {
	return slices.DeleteFunc(slices.Clone(o.situations), func(s laidOut) bool { return !strings.Contains(s.text, words) })
}

func (c *crisis) checkCeiling(name string, o overview) {
	for words, label := range c.labels {
		if !o.mayShow(label) && (len(o.holders(words)) > 0 || strings.Contains(o.rest, words)) {
			c.Errorf("%s has %s, which is %s", name, words, label)
		}
	}
}

func (c *crisis) checkAttack(name string, o overview, a *notedAttack) {
	if !slices.ContainsFunc(a.lines, func(l *notedLine) bool { return o.mayShow(l.label) }) {
		return
	}
	holders := o.holders(a.title)
	if len(holders) == 0 && o.ceiling != 0 && len(a.lines) == 2 {
		return // the two sides of a trail are withheld together
	}
	rest := o.rest
	if name == "the telephone" { // It shows our tasks first, and each names its attack.
		rest = strings.ReplaceAll(rest, "Case: "+a.title, "")
	}
	if len(holders) != 1 || strings.Contains(rest, a.title) {
		c.Errorf("%s has %s in %d situations, and beside them:\n%s", name, a.title, len(holders), o.rest)
		return
	}
	s := holders[0]
	for _, words := range a.matters {
		if o.mayShow(a.lines[0].label) && (strings.Count(s.text, words) != 1 || strings.Contains(o.rest, words)) {
			c.Errorf("%s lacks the answer %s, or repeats it:\n%s", name, words, s.text)
		}
	}
	for _, l := range a.lines {
		rows := slices.DeleteFunc(slices.Clone(s.rows), func(row string) bool {
			return !strings.Contains(regexp.MustCompile(`^(\d+ )?`+someStates).FindString(row), string(l.state))
		})
		switch {
		case !o.mayShow(l.label) && len(rows) == 0:
		case !o.mayShow(l.label):
			c.Errorf("%s has a row of %s, which is %s: %s", name, l.state, l.label, rows[0])
		case len(rows) != 1:
			c.Errorf("%s has %d rows of %s:\n%s", name, len(rows), l.state, s.text)
		default:
			c.checkRow(name, rows[0], l)
		}
	}
}

func (c *crisis) checkRow(name, row string, l *notedLine) {
	keys := []string{"said-" + l.they, strings.Replace("said-"+l.we, "said-declined", "we-declined", 1)}
	if l.we == "asks" && (l.they == "nothing" || l.they == "message") {
		keys = append(keys, "due-await-reply")
	}
	if l.they == "asks" && (l.we == "nothing" || l.we == "warns") {
		keys = append(keys, "due-reply")
	}
	for _, key := range keys {
		if text := codebook.Open(codebook.English).Text(codebook.Key("situation." + key)); !strings.Contains(row, text) {
			c.Errorf("%s lacks %q in the row of %s: %s", name, text, l.state, row)
		}
	}
}

// checkRows checks that Now tells each row in one situation.
func (c *crisis) checkRows(now overview) {
	rows, _, err := c.operator.Reader().Attacks(c.Context(), new(cases.Index), c.Group.Status())
	c.must(err)
	p := &words.Formatter{Book: codebook.Open(codebook.English)}
	for _, a := range rows {
		old := board.TextOfRow(p, &a, "XA")
		holders := now.holders(old.Title)
		if len(holders) != 1 {
			c.Errorf("%d situations have the row %s", len(holders), old.Title)
			continue
		}
		for _, text := range []string{old.What, old.Trail, old.Advice} {
			if text = codebook.WithoutIsolates(text); !strings.Contains(holders[0].text, text) {
				c.Errorf("Now lacks %q:\n%s", text, holders[0].text)
			}
		}
	}
}
