package browser_test

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/testnet/browser"
	"example.org/hotline/testnet/network"
)

// screens is the directory for pictures of all views.
var screens = flag.String("screens", "", "directory for a picture of each view")

// picture writes a picture of the page if the flag -screens is set.
func (p *page) picture(name string) {
	p.t.Helper()
	if *screens != "" {
		p.must(p.Shot(filepath.Join(*screens, name+".png")))
	}
}

// ids matches the parts of a path that differ between views of one form.
var ids = regexp.MustCompile(`[0-9a-f]{16,}|sheet/[A-Z2-7]+|week=[0-9-]+`)

// maxViews limits the views of a walk.
const maxViews = 60

// links returns the paths of the views to which a page links.
const links = `[...document.querySelectorAll(':is(main, nav) a[href^="/"]:not([download], [href^="/export/"], [href^="/print/"], [href^="/save/"], [href^="/figures"])')]
	.map((a) => a.getAttribute('href'))`

// walk crawls the console's links from a path, following only paths that match, and returns one
// path for each kind of view.
func (p *page) walk(from string, fits func(path string) bool) []string {
	p.t.Helper()
	seen, list := map[string]bool{from: true}, []string{from}
	for n := 0; n < len(list) && n < maxViews; n++ {
		p.open(list[n])
		for _, path := range eval[[]string](p, links) {
			path, _, _ = strings.Cut(path, "#")
			// Filters and pages of a list do not change its layout.
			form, _, _ := strings.Cut(ids.ReplaceAllString(path, "ID"), "?")
			if !seen[form] && fits(path) {
				seen[form] = true
				list = append(list, path)
			}
		}
	}
	return list
}

// origin returns the scheme and host of the page.
func (p *page) origin() string { return eval[string](p, "location.origin") }

// widths are a small telephone, a tablet and a desk, in CSS pixels.
var widths = []int{360, 768, 1280}

// wide returns the elements that are wider than the window.
const wide = `(() => {
	const most = document.documentElement.clientWidth;
	if (document.documentElement.scrollWidth <= most) return [];
	return [...document.querySelectorAll('body *')].filter((e) => { const r = e.getBoundingClientRect(); return r.width && (r.right > most + 1 || r.left < -1) && !e.closest('.skip'); })
		.slice(0, 3).map((e) => e.outerHTML.slice(0, 200));
})()`

// shared holds the ids of a question and of evidence with a file.
type shared struct{ question, evidence string }

// share has XA ask XB a question, take a position, show evidence with a file, and send its picture
// of the week.
func (b *bed) share() (s shared) {
	b.Helper()
	file := filepath.Join(b.TempDir(), "flows.csv")
	if err := os.WriteFile(file, []byte("198.51.100.23,203.0.113.10\n"), 0o600); err != nil {
		b.Fatal(err)
	}
	s.question = b.hotline("XA-A1", "question", "ask", "--to", "XB", "--matter", "joint-assessment",
		"--text", "Do we judge this attack together?",
		"--option", "Yes, this week", "--option", "No", "--share", "2/3", "--closes", time.Now().Add(time.Hour).UTC().Format(time.RFC3339))
	b.hotline("XA-A1", "position", s.question, "--choice", "1", "--confidence", "high", "--text", "Our sensors saw the attack too.")
	draft := b.hotline("XA-O1", "send", "evidence", s.question, "--text", "Flows to your control network.", "--obtained", "sensors",
		"--attached", file, "--releaser", "XA-R1")
	s.evidence = b.hotline("XA-R1", "release", draft, "--yes")
	picture := hotline.PictureOf(hotline.LastWeek(hotline.Time(time.Now().UnixMilli())),
		[]hotline.SeenCount{{Nature: hotline.HitAttack, Count: 12}, {Nature: hotline.HitAttack, Sector: 5, Count: 40}})
	_, _, err := b.officer("XA-R1").Say(b.Context(),
		network.Letter{Kind: hotline.KindPicture, Precedence: hotline.Routine, To: []hotline.Party{"XB"}, Body: picture})
	if err != nil {
		b.Fatal(err)
	}
	for _, id := range []string{s.question, s.evidence} {
		b.holds(b.Party("XB"), id)
	}
	return s
}

// views checks the layout and accessibility of a liaison officer's views during an alarm, and of an
// operator's and an authority's forms.
func (b *bed) views(t *testing.T, liaison, operator, authority string) {
	s := b.share()
	b.reportHits("ET SCAN Potential SSH Scan OUTBOUND", "100.20.0.1", 6)
	b.flash(t, "Power stations of yours are under attack from our territory.")
	isForm := func(path string) bool { return strings.HasPrefix(path, "/write") }
	t.Run("Liaison", func(t *testing.T) {
		t.Parallel()
		p := b.enter(t, "XB-L1", liaison, browser.Look{})
		p.see(rings)
		p.looks(append(p.walk("/", func(path string) bool { return !isForm(path) }),
			"/statement/hotline/"+s.question, "/statement/hotline/"+s.evidence))
	})
	b.console("XA-L1") // The subtests run in parallel, and must not start consoles.
	t.Run("Review", b.reviewMany)
	t.Run("Authority", func(t *testing.T) {
		t.Parallel()
		p := b.enter(t, "XB-A1", authority, browser.Look{})
		p.looks([]string{"/write/hotline/question", "/write/hotline/position?about=" + s.question})
	})
	t.Run("Operator", func(t *testing.T) {
		t.Parallel()
		p := b.enter(t, "XA-O1", operator, browser.Look{})
		p.open("/hits")
		fromHit := eval[string](p, `document.querySelector('main a[href^="/report/"]').getAttribute('href')`)
		// All forms share their templates, and these have every kind of field between them.
		p.looks([]string{"/hits", "/report", fromHit, strings.Replace(fromHit, "/report/", "/warn/", 1), "/write", "/write/hotline/detection", "/write/hotline/inquiry",
			"/write/hotline/advance-notice", "/write/hotline/evidence?about=" + s.question})
	})
}

// Promise: many statements of one state are read and acknowledged together. Their review and the
// error page fit the window and meet WCAG 2.2 AA.
func (b *bed) reviewMany(t *testing.T) {
	t.Parallel()
	for n := range 10 {
		_, _, err := b.officer("XB-L1").Say(t.Context(), network.Letter{Kind: hotline.KindText,
			Precedence: hotline.Immediate, To: []hotline.Party{"XA"},
			Body: &hotline.Note{Language: "en", Text: fmt.Sprintf("Host %d attacks us.", n%2)}})
		if err != nil {
			t.Fatal(err)
		}
	}
	p := b.enter(t, "XA-L1", b.console("XA-L1"), browser.Look{})
	p.see(`.alarm:has-text("in all: 10")`)
	p.looks([]string{"/review/hotline/XB"})
	p.open("/review/hotline/XB")
	p.click(`form[action^="/sheet/"] #act`)
	p.see(`.view-now`)
	p.gone(`a[href^="/review/"]`)
	p.open("/no-such-view")
	p.see(".view-error")
	p.inspect("error")
}

// looks checks that views fit the window at every width, and meet WCAG 2.2 AA in both themes.
// Russian has the longest words, and Arabic the other direction.
func (p *page) looks(paths []string) {
	p.t.Logf("%d views: %s", len(paths), strings.Join(paths, " "))
	for _, l := range []codebook.Language{codebook.English, codebook.Russian, codebook.Arabic} {
		p.read(l)
		for n, path := range paths {
			// To save time, Russian and Arabic take turns, unless pictures are wanted.
			if *screens == "" && l == []codebook.Language{codebook.Russian, codebook.Arabic}[n%2] {
				continue
			}
			p.open(path)
			name := fmt.Sprintf("%s-%s-%s", p.Name, cmp.Or(fileName(path), "now"), l)
			for _, width := range widths {
				p.must(p.Size(width, 800))
				if list := eval[[]string](p, wide); len(list) > 0 {
					p.t.Errorf("%s in %s is wider than %d pixels: %s", path, l, width, strings.Join(list, "\n"))
				}
				if l != codebook.Russian && width != widths[1] {
					p.picture(fmt.Sprintf("%s-%d", name, width))
				}
			}
			if l == codebook.English {
				p.inspect(name)
			}
		}
	}
	p.sound()
}

// fileName returns a path in a form that a file can have.
func fileName(path string) string {
	return strings.Trim(regexp.MustCompile(`[^a-z0-9]+`).ReplaceAllString(strings.ToLower(ids.ReplaceAllString(path, "id")), "-"), "-")
}

// read chooses the language of the views. Choice and click are one step, since a renewed view may
// come between them.
func (p *page) read(l codebook.Language) {
	p.t.Helper()
	p.open("/")
	p.must(p.Eval(fmt.Sprintf(`(() => { const choice = document.getElementById('language'); choice.value = %q; choice.form.requestSubmit(); })()`, l), nil))
	p.see(`html[lang="` + string(l) + `"]`)
}

// unstick puts the top bar and the box for writing at their own places. Axe would otherwise call a
// button too small when the page happens to be scrolled so that one of them covers half of it.
const unstick = `{
	const sheet = new CSSStyleSheet();
	sheet.replaceSync('.top { top: auto } .view-case .composer { bottom: auto }');
	document.adoptedStyleSheets = [sheet];
	0 }`

// accessible fails the test for each breach of WCAG 2.2 AA that axe finds.
func (p *page) accessible(path string) {
	p.t.Helper()
	p.must(p.Eval(unstick, nil))
	p.report(path, p.Axe)
	p.must(p.Eval(`document.adoptedStyleSheets = []`, nil))
}

// inspect checks the page as it is now against WCAG 2.2 AA, in both themes.
func (p *page) inspect(name string) {
	p.t.Helper()
	p.must(p.Light(false))
	p.report(name+" (dark)", p.CheckColorAccessibility)
	p.picture(name + "-dark")
	p.must(p.Light(true))
	p.accessible(name)
	p.picture(name)
}

// report fails the test for each violation that a check finds.
func (p *page) report(path string, check func() ([]browser.Violation, error)) {
	p.t.Helper()
	list, err := check()
	p.must(err)
	for _, v := range list {
		p.t.Errorf("%s: %s (%s): %s", path, v.Help, v.Rule, strings.Join(v.At[:min(len(v.At), 3)], "\n"))
	}
}
