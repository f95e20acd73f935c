package browser_test

import (
	"fmt"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/testnet/browser"
	"example.org/hotline/testnet/network"
)

// wordPlaces returns how far from the left each of some words stands, from the first place that has
// them all in a row. A browser measures nothing inside a text area, so a copy with its computed
// direction stands in for one.
const wordPlaces = `((selector, words) => {
	let box = document.querySelector(selector), copy;
	if (box.matches('textarea')) {
		const { direction, unicodeBidi, font } = getComputedStyle(box);
		copy = Object.assign(document.createElement('div'), { textContent: box.value });
		Object.assign(copy.style, { direction, unicodeBidi, font, whiteSpace: 'pre' });
		box = document.body.appendChild(copy);
	}
	const texts = document.createTreeWalker(box, NodeFilter.SHOW_TEXT), places = [];
	while (texts.nextNode() && !places.length) {
		let at = texts.currentNode.data.indexOf(words.join(' '));
		for (const word of at < 0 ? [] : words) {
			const range = new Range();
			range.setStart(texts.currentNode, at);
			range.setEnd(texts.currentNode, at + word.length);
			places.push(range.getBoundingClientRect().left);
			at += word.length + 1;
		}
	}
	copy?.remove();
	return places;
})(%q, %q.split(' '))`

// Promise: "from XA against XB" runs from the right in an Arabic handover, although its line begins
// with an English title: in the box, in both reviews, and for a successor who reads English. A
// handover that is refused stays in its box.
func TestArabicHandoverKeepsItsOrder(t *testing.T) {
	b := newBedOf(t, network.Options{Parties: 2, Nodes: 1, Territory: network.SampleTerritory, Suite: hotline.Suite3})
	b.warnByCommand("Worm")
	route := codebook.WithoutIsolates(codebook.Open(codebook.Arabic).Text("console.attack-route", "from", "XA", "on", "XB"))
	checkOrder := func(p *page, place, selector string) {
		t.Helper()
		p.see(selector)
		p.must(p.Eval(fmt.Sprintf(`document.querySelector(%q).scrollIntoView({ block: 'center' })`, selector), nil))
		p.picture("handover-" + place)
		x := eval[[]float64](p, fmt.Sprintf(wordPlaces, selector, route))
		if len(x) != 4 || x[0] <= x[1] || x[1] <= x[2] || x[2] <= x[3] {
			t.Errorf("%s: the words of %q stand at %v, and not from right to left", place, route, x)
		}
	}

	const box, review = "#text-hotline", `form[action^="/shift/"] button`
	leaves := b.enter(t, "XB-L1", b.console("XB-L1"), browser.Look{})
	leaves.speak(codebook.Arabic)
	leaves.open("/shift")
	leaves.see(`.situations :text-is("Worm")`)
	checkOrder(leaves, "box", box)

	proposed := eval[string](leaves, `document.querySelector('`+box+`').value`)
	enter := func(text string) {
		leaves.must(leaves.Eval(fmt.Sprintf(`(() => { const box = document.querySelector(%q); box.value = %q;
			box.dispatchEvent(new Event('input', { bubbles: true })); })()`, box, text), nil))
	}
	long := proposed + strings.Repeat("\nمفتاح الخزنة عند المدير.", hotline.MaxText/40)
	enter(long)
	leaves.click(review)
	leaves.see(box + `[aria-invalid=true] + #form-refusal`)
	leaves.picture("handover-refused")
	leaves.open("/")
	leaves.open("/shift")
	if eval[string](leaves, `document.querySelector('`+box+`').value`) != long {
		t.Error("a handover that is too long is lost")
	}

	enter(proposed)
	leaves.click(review)
	checkOrder(leaves, "review", ".reading blockquote")
	leaves.click("#act")
	leaves.gone("#signing")

	comes := b.enter(t, "XB-L2", b.console("XB-L2"), browser.Look{})
	comes.open("/shift")
	comes.click(`.handover a[href^="/release/"]`)
	checkOrder(comes, "release", ".reading blockquote")
	comes.click("#act")
	comes.gone("#signing")
	comes.open("/shift")
	checkOrder(comes, "signed", "#handovers-hotline blockquote")
	if style := eval[string](comes, `getComputedStyle(document.querySelector('#handovers-hotline blockquote')).whiteSpace`); style != "pre-wrap" {
		t.Errorf("the signed handover loses its indents: %s", style)
	}
	comes.sound()
}
