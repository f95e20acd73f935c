package browser_test

import (
	"bytes"
	"cmp"
	"flag"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"example.org/hotline/testnet/browser"
)

var renewGuide = flag.Bool("guide", false, "write the pictures of the officers' guide to ops/docs/pictures")

// maxGuidePicture limits a picture of the guide in bytes, since each version stays in git for ever.
const maxGuidePicture = 80_000

var (
	anyIPv4           = regexp.MustCompile(`\d+(\.\d+){3}`)
	documentationIPv4 = regexp.MustCompile(`^(192\.0\.2|198\.51\.100|203\.0\.113)\.`) // RFC 5737
)

// Promise: the story of the officers' guide works on a new network, with the button labels that the
// guide names. The empty views and the review screens on its way meet WCAG 2.2 AA.
func (b *bed) guide(t *testing.T) {
	operator := b.enter(t, "XA-O1", b.console("XA-O1"), browser.Look{})
	for _, path := range []string{"/", "/cases", "/hits", "/shift", "/search?q=nothing"} {
		operator.open(path)
		operator.inspect("empty-" + cmp.Or(fileName(path), "now"))
	}

	b.reportHits("ET SCAN Potential SSH Scan OUTBOUND", "192.0.2.1", 4)
	b.reportHits("ET EXPLOIT Command injection in a web portal", "192.0.2.160", 1)
	operator.open("/hits")
	operator.click(`#triage .all`)
	operator.see(`#selected:text-is("4")`)
	operator.illustrate("hits", 700)
	operator.clickButton("Dismiss selected")
	operator.see(`#act[value=dismiss]`)
	operator.inspect("dismiss")
	operator.clickButton("Dismiss for all officers")
	operator.see(`.dismissed`)

	operator.click(`main a[href^="/report/"]:text-is("Report")`)
	operator.see("#who-attacks")
	operator.inspect("door")
	operator.illustrate("report", 560)
	operator.clickButton("Warn XB")
	operator.write("#f-text", "A hijacked server of ours attacks your hospital portal.")
	operator.click(`[name=precedence][value=FLASH]`)
	for _, id := range eval[[]string](operator, `[...document.querySelectorAll('[id^=answer-][id$=-yes]')].map((e) => e.id)`) {
		operator.click("#" + id)
	}
	operator.see(`#outlook:has(#sign):has-text("FLASH")`)
	operator.illustrate("warn", 1100)
	operator.open("/")
	b.hotline("XA-O1", "triage", "dismiss", "--match", "portal", "--yes")

	b.draftWarning("A hijacked server of ours attacks your hospital portal.", "--title", "Attack on a hospital portal")
	releaser := b.enter(t, "XA-R1", b.console("XA-R1"), browser.Look{})
	releaser.clickButton("Read and release")
	releaser.see(`form[action^="/sheet/"]`)
	releaser.inspect("release")
	releaser.illustrate("release", 760)
	releaser.clickButton("Sign and send")

	liaison := b.enter(t, "XB-L1", b.console("XB-L1"), browser.Look{})
	liaison.see(rings + ` .traffic`)
	liaison.illustrate("alarm", liaison.bottomOf(rings)+12)
	liaison.clickButton("Acknowledge")
	liaison.clickButton("Sign and send")
	const reply = "We have blocked the source. Please keep the logs."
	liaison.write("#text", reply)
	liaison.clickButton("Sign and send")
	liaison.see(bubble(reply) + ` .delivery:has-text("Delivered")`)
	b.hotline("XA-L1", "ack", liaison.idOf(bubble(reply)))
	liaison.see(".delivery.read")
	victim := b.enter(t, "XB-O1", b.console("XB-O1"), browser.Look{})
	victim.open(eval[string](liaison, "location.pathname"))
	victim.clickButton("It goes on")
	victim.clickButton("Sign and send")
	word := bubble("We still see the harmful traffic.")
	victim.see(word + ` .delivery:has-text("Delivered")`)
	b.hotline("XA-L1", "ack", victim.idOf(word))
	victim.see(word + " .delivery.read")
	victim.see(`.standing.bad tr.theirs:has(th:has-text("XA"))`)
	victim.illustrate("case", 900)
	liaison.click("#nav-shift")
	liaison.see(".view-shift .situation")
	liaison.open("/search?q=hospital")
	liaison.see(".matches mark")
	liaison.inspect("search")
	for _, p := range []*page{operator, releaser, liaison, victim} {
		p.sound()
	}
	if *renewGuide {
		b.illustrateAudit(t)
	}
}

// illustrateAudit writes the top of the auditor's report on the story to ops/docs/pictures.
func (b *bed) illustrateAudit(t *testing.T) {
	dir := t.TempDir()
	report := filepath.Join(dir, "audit.html")
	args := []string{"run", "example.org/hotline/cmd/hotline-audit", "report", "--html", report,
		"--convention", b.Documents.Convention().ID.String()}
	for _, party := range []string{"XA", "XB"} {
		b.hotline(party+"-U1", "export", filepath.Join(dir, party))
		args = append(args, filepath.Join(dir, party))
	}
	if out, err := exec.Command("go", args...).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	opened, err := b.Browser.Open("audit", browser.Look{URL: "file://" + report, Width: 1000, Height: 700})
	if err != nil {
		t.Fatal(err)
	}
	(&page{Page: opened, t: t}).saveToGuide("audit", image.Rect(0, 0, 1000, 700))
}

// clickButton clicks the button with this label, and waits for the page that it leads to.
func (p *page) clickButton(label string) {
	p.t.Helper()
	p.click(`main :is(button, .button):has-text("` + label + `")`)
	p.see("#view:not([aria-busy])")
}

// illustrate writes the top of the page to ops/docs/pictures if the flag -guide is set.
func (p *page) illustrate(name string, height int) {
	p.t.Helper()
	if !*renewGuide {
		return
	}
	const width = 1280
	p.must(p.Size(width, height))
	p.click(".brand") // A click turns the sound on, and takes the focus ring off the controls.
	p.see("#sound-on")
	p.must(p.Eval(`scrollTo(0, 0)`, nil))
	p.saveToGuide(name, image.Rect(0, 0, width, height))
}

// illustratePart is like illustrate, but writes only one element, with a margin.
func (p *page) illustratePart(name, selector string) {
	p.t.Helper()
	if *renewGuide {
		r := eval[[4]int](p, `((r) => [r.left, r.top, r.right, r.bottom].map(Math.round))(
			document.querySelector('`+selector+`').getBoundingClientRect())`)
		p.saveToGuide(name, image.Rect(r[0], r[1], r[2], r[3]).Inset(-8))
	}
}

// saveToGuide writes a part of the page to ops/docs/pictures, with few colours.
func (p *page) saveToGuide(name string, part image.Rectangle) {
	p.t.Helper()
	for _, address := range anyIPv4.FindAllString(eval[string](p, "document.body.innerText"), -1) {
		if !documentationIPv4.MatchString(address) {
			p.t.Fatalf("picture %s shows %s, which may be somebody's address", name, address)
		}
	}
	whole := filepath.Join(p.t.TempDir(), "whole.png")
	p.must(p.Shot(whole))
	data, err := os.ReadFile(whole)
	p.must(err)
	shot, err := png.Decode(bytes.NewReader(data))
	p.must(err)

	small := image.NewPaletted(part, commonColors(shot))
	draw.Draw(small, part, shot, part.Min, draw.Src)
	var out bytes.Buffer
	p.must((&png.Encoder{CompressionLevel: png.BestCompression}).Encode(&out, small))
	if out.Len() > maxGuidePicture {
		p.t.Fatalf("picture %s has %d bytes, want at most %d", name, out.Len(), maxGuidePicture)
	}
	p.must(os.WriteFile(filepath.Join("..", "..", "ops", "docs", "pictures", name+".png"), out.Bytes(), 0o644))
}

// commonColors returns up to 256 frequent colours of a picture. A page has few flat colours, so
// only the edges of letters lose by it.
func commonColors(picture image.Image) color.Palette {
	counts := map[color.Color]int{}
	for y := range picture.Bounds().Dy() {
		for x := range picture.Bounds().Dx() {
			counts[picture.At(x, y)]++
		}
	}
	colors := slices.SortedFunc(maps.Keys(counts), func(a, b color.Color) int { return counts[b] - counts[a] })
	var palette color.Palette
	taken := map[[3]uint32]bool{}
	for n, c := range colors {
		// Among the rarer colours, similar ones share an entry, or greys would fill the palette.
		r, g, b, _ := c.RGBA()
		if similar := [3]uint32{r >> 12, g >> 12, b >> 12}; len(palette) < 256 && (n < 32 || !taken[similar]) {
			taken[similar] = true
			palette = append(palette, c)
		}
	}
	return palette
}
