package main

import (
	"html"
	"regexp"
	"strings"
	"testing"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/testnet/quick"
)

// Promise: an adviser is told that it has a selection, and whether something did not fit. It gets
// requests and replies before acknowledgements. We are offered to forward the rest until none is
// left, and that withholds what the first admission withheld.
func TestAdviserKnowsThatItHasAPart(t *testing.T) {
	quick.Omit(t, "runs a network")
	t.Parallel()
	const line = "Not all statements of the case fit into this admission."
	d := newOpenDesk(t, withAdviser)
	var inCase, said []string
	for _, n := range []string{"one", "two", "three"} {
		request := d.release("XB", "XA", append([]string{"inquire", "--to", "XA", "--request", "stop", "--question", "Request " + n}, inCase...)...)
		d.release("XA", "XB", "reply", request, "--outcome", "stop=refused", "--ground", "law-forbids", "--text", "Refusal "+n)
		inCase, said = []string{"--case", request}, append(said, "Request "+n, "Refusal "+n)
	}
	admit := func(args ...string) (id, seen string) {
		id = d.sign("XB-O1", append(args, "--releaser", "XB-R1")...)
		d.run("XB-R1", "release", id, "--yes")
		d.arrives("XC", id)
		return id, d.run("XC-A1", "show", id)
	}
	casePage := func(id string) string {
		return html.UnescapeString(d.browse("case/hotline/"+d.arrives("XC", id).Case.Key(), nil))
	}
	first, seen := admit("admit", inCase[1], "--adviser", "XC", "--text", "May XA refuse?")
	selection := codebook.Open(codebook.English).Say("selection")
	flat := strings.Join(strings.Fields(seen), " ")
	if !strings.Contains(flat, line) || !strings.Contains(flat, selection) || !strings.Contains(flat, "Refusal three") {
		t.Fatalf("the adviser reads:\n%s", seen)
	}
	d.sitDown("XC-A1")
	page := casePage(first)
	showsRequest := strings.Contains(page, "<li>Please stop the traffic.</li>")
	if !strings.Contains(page, selection) || !showsRequest || strings.Contains(page, `class="forward-rest"`) {
		t.Errorf("the adviser's case:\n%s", page)
	}

	d.sitDown("XB-O1")
	page = casePage(first)
	inSight, folded, _ := strings.Cut(between(page, `id="m-`+first[:12], `class="bubble-foot"`), `<details class="forwarded"`)
	if !strings.Contains(folded, "Refusal one") || strings.Contains(inSight, "Refusal one") {
		t.Errorf("the forwarded statements are not folded:\n%s", page)
	}
	link := regexp.MustCompile(`class="forward-rest" href="/([^"]+)`).FindStringSubmatch(page)
	if link == nil {
		t.Fatalf("no offer to forward the rest:\n%s", page)
	}
	if form := d.browse(link[1], nil); !strings.Contains(form, ">May XA refuse?</textarea>") {
		t.Errorf("the form does not repeat the question:\n%s", form)
	}

	command := regexp.MustCompile(`hotline admit (\S+) --adviser XC[^\n]*`)
	last, all := first, seen
	for round := 0; strings.Contains(seen, line); round++ {
		offered := command.FindAllStringSubmatch(d.run("XB-O1", "show", inCase[1]), -1)
		if len(offered) != 1 || !strings.HasPrefix(last, offered[0][1]) || round > len(said) {
			t.Fatalf("after %s, show offers %q", last, offered)
		}
		last, seen = admit("admit", last, "--adviser", "XC", "--text", "The rest.")
		all += seen
	}
	for _, words := range said {
		if strings.Count(all, words) != 1 {
			t.Errorf("the adviser reads %q %d times", words, strings.Count(all, words))
		}
	}
	if command.MatchString(d.run("XB-O1", "show", first)) {
		t.Error("show offers the rest, but none is left")
	}
	d.await("the offer to end", func() (string, bool) {
		page := casePage(last)
		return page, !strings.Contains(page, `class="forward-rest"`)
	})

	request := d.release("XB", "XA", "inquire", "--to", "XA", "--question", "Secret zero")
	for range 6 {
		d.release("XB", "XA", "inquire", "--to", "XA", "--case", request, "--question", "Secret")
	}
	wordless, _ := admit("admit", request, "--adviser", "XC", "--text", "Codes only.", "--withhold", "observations,text")
	if offered := command.FindString(d.run("XB-O1", "show", wordless)); !strings.Contains(offered, "--withhold observations,text") {
		t.Errorf("the offered command would disclose the texts: %q", offered)
	}
	form := d.browse("write/hotline/admission?about="+wordless, nil)
	if !strings.Contains(form, `name="withhold" value="text" checked`) {
		t.Errorf("the form would disclose the texts:\n%s", form)
	}
}
