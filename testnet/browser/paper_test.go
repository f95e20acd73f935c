package browser_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/card"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/testnet/browser"
)

// Promise: the pages that people print and hand on, an audit and the cards, fit every width and
// keep WCAG 2.2 AA, with all their parts open.
func TestPagesToPrint(t *testing.T) {
	b := start(t)
	audited, err := os.ReadFile(filepath.FromSlash("../../hotline/audit/testdata/page.html"))
	if err != nil {
		t.Fatal(err)
	}
	reviewed, err := os.ReadFile(filepath.FromSlash("../../hotline/audit/testdata/review.html"))
	if err != nil {
		t.Fatal(err)
	}
	pages := map[string]string{"audit": strings.ReplaceAll(string(audited), "<details>", "<details open>"), "review": string(reviewed)}
	docs := new(ceremony.Documents)
	one, two := hotlinetest.NewParty("XA", "paper"), hotlinetest.NewParty("XB", "paper")
	for _, raw := range [][]byte{hotlinetest.Convention(hotlinetest.Terms("crisis"), one, two).Raw,
		one.Directory(1).Raw, two.Directory(1).Raw} {
		if err := docs.Add(raw); err != nil {
			t.Fatal(err)
		}
	}
	deck := &card.Deck{Self: "XA", Docs: docs, Now: hotlinetest.Epoch}
	cards, err := deck.Pick(nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, l := range []codebook.Language{codebook.Arabic, codebook.Russian} {
		var text strings.Builder
		if err := deck.WriteSheets(&text, cards, codebook.Open(l)); err != nil {
			t.Fatal(err)
		}
		pages["cards-"+string(l)] = text.String()
	}
	for name, text := range pages {
		path := filepath.Join(t.TempDir(), name+".html")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		opened, err := b.Open("paper", browser.Look{URL: "file://" + path, Width: widths[0], Height: 800})
		if err != nil {
			t.Fatal(err)
		}
		p := &page{Page: opened, t: t}
		for _, width := range widths {
			p.must(p.Size(width, 800))
			if list := eval[[]string](p, wide); len(list) > 0 {
				t.Errorf("%s is wider than %d pixels: %s", name, width, strings.Join(list, "\n"))
			}
		}
		p.accessible(name)
	}
}
