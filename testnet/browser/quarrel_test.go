package browser_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/testnet/network"
)

// quarrelTasks runs the tasks of a night in which two states disagree, in two languages.
func (b *bed) quarrelTasks(t *testing.T) {
	t.Run("Ultimatum", func(t *testing.T) { b.task(t, effort{actions: 2, screens: 2}, acknowledgeUltimatum) })
	t.Run("EnterTwice", b.enterTwice)
	t.Run("Phrase", func(t *testing.T) { b.task(t, effort{actions: 3, screens: 1}, sendPhrase) })
	t.Run("AcknowledgeCase", func(t *testing.T) { b.task(t, effort{actions: 2, screens: 2}, acknowledgeCase) })
	t.Run("Jobs", func(t *testing.T) { b.task(t, effort{actions: 4, screens: 3}, findJob) })
	t.Run("Reload", b.reloadKeepsText)
}

// hostile would change the page if it were taken for markup.
const hostile = `</blockquote><img src=x onerror="alert(1)"><a id="act" href="/lock">`

// say has an officer of XA send a statement to XB, and returns its id once XB has it.
func (b *bed) say(t testing.TB, post string, l network.Letter) string {
	t.Helper()
	l.To = []hotline.Party{"XB"}
	st, _, err := b.officer("XA-"+post).Say(t.Context(), l)
	if err != nil {
		t.Fatal(err)
	}
	b.holds(b.Party("XB"), st.ID.String())
	return st.ID.String()
}

// speak chooses the language of a page, and waits until the page has it.
func (p *page) speak(l codebook.Language) {
	p.t.Helper()
	p.read(l)
	p.see("#view:not([aria-busy])")
}

// Promise: no officer acknowledges words that were not on the screen, whatever the kind. An address
// among Arabic words reads as it was written.
func acknowledgeUltimatum(a *attempt) {
	const threat = "or we will take countermeasures."
	addresses := []string{"2001:db8:a::/48", "198.51.100[.]45"}
	subject := "أوقفوا الحركة من " + strings.Join(addresses, " ومن ") + " فورًا " + hostile + "\n" + threat
	liaison := a.desk("XB-L1")
	a.bed.say(a, "A1", network.Letter{Kind: hotline.KindConsult, Precedence: hotline.Flash,
		Body: &hotline.Consult{Language: "en", Subject: subject, Means: "by telephone"}})
	liaison.see(`.alarm blockquote:has-text("` + threat + `")`)
	liaison.activate(`#act[href^="/acknowledge/"]`)
	liaison.see(`#subject:has-text("by telephone") blockquote:has-text("onerror"):has-text("` + threat + `")`)
	for _, address := range addresses {
		if shown := eval[string](liaison.page, fmt.Sprintf(leftToRight, address)); shown != address {
			a.Errorf("%s is displayed as %s", address, shown)
		}
	}
	if !a.keyboard {
		liaison.inspect("acknowledge")
	}
	liaison.signShown()
	liaison.see(silent)
}

// leftToRight returns the characters of a text in #subject in the order of their places on the
// screen.
const leftToRight = `((text) => {
	const nodes = document.createTreeWalker(document.getElementById('subject'), NodeFilter.SHOW_TEXT);
	while (nodes.nextNode() && !nodes.currentNode.data.includes(text));
	const node = nodes.currentNode, begin = node.data.indexOf(text), range = new Range();
	return [...text].map((c, n) => {
		range.setStart(node, begin + n);
		range.setEnd(node, begin + n + 1);
		const { x, y } = range.getBoundingClientRect();
		return { c, x, y };
	}).sort((a, b) => a.y - b.y || a.x - b.x).map(({ c }) => c).join('');
})(%q)`

// Promise: Enter twice acknowledges, unless the end of the text is off the screen.
func (b *bed) enterTwice(t *testing.T) {
	p := (&attempt{T: t, bed: b}).desk("XB-L1")
	for _, lines := range []int{1, 80} {
		b.flash(t, strings.Repeat("The attack goes on.\n", lines)+"This is the last line.")
		p.see(`#act[href^="/acknowledge/"]:focus`)
		p.press("Enter")
		p.see(`#view:not([aria-busy]) #subject:has-text("This is the last line.")`)
		if focused := eval[bool](p.page, `document.activeElement.id === 'act'`); focused != (lines == 1) {
			t.Fatalf("with %d lines, Enter would sign: %v", lines, focused)
		}
		p.reach(".signing #act")
		p.press("Enter")
		p.see(`#view[data-ring=""]:not([aria-busy], [data-path^="/sheet/"])`)
	}
}

// Promise: an officer picks a phrase in one language and signs it in English, and the other side
// reads it in a third.
func sendPhrase(a *attempt) {
	const key = "phrase.no-countermeasures"
	in := func(l codebook.Language) string { return codebook.Open(l).Text(key) }
	writer, reader := a.desk("XA-L1"), a.desk("XB-L1")
	path := a.bed.warnByCommand("Phrases, " + a.Name())
	writer.speak(codebook.Russian)
	reader.speak(codebook.Arabic)
	writer.open(path)
	reader.open(path)
	writer.activate("#phrases summary")
	if !a.keyboard {
		writer.inspect("phrases")
	}
	writer.activate(`#phrases button:text-is("` + in(codebook.Russian) + `")`)
	writer.see(`.composer .translation:has-text("` + in(codebook.Russian) + `")`)
	writer.activate("#send")
	message := bubble(in(codebook.English))
	reader.see(message + ` .translation:has-text("` + in(codebook.Arabic) + `")`)
	reader.picture("phrase-ar")
	a.bed.hotline("XB-L1", "ack", reader.idOf(message))
}

// Promise: one signature acknowledges all that waits in a case, after its review has shown each
// text in order. It covers neither another case nor what arrives meanwhile.
func acknowledgeCase(a *attempt) {
	path := a.bed.warnByCommand("Many lines, " + a.Name())
	write := func(text string, more ...string) string {
		id := a.bed.hotline("XA-L1", append([]string{"send", "text", "--to", "XB", "--text", text}, more...)...)
		a.bed.holds(a.bed.Party("XB"), id)
		return id
	}
	inCase := []string{"--case", path[strings.LastIndex(path, "/")+1:]}
	texts := []string{"First " + hostile, "Вторая строка.", "Third."}
	for _, text := range texts {
		write(text, inCase...)
	}
	elsewhere := write("In no case.")
	liaison := a.desk("XB-L1")
	liaison.open(path)
	liaison.activate(`#acknowledge-all:has-text("3")`)
	shown := eval[[]string](liaison.page, `[...document.querySelectorAll('main blockquote')].map((e) => e.textContent)`)
	if !slices.Equal(shown, texts) {
		a.Errorf("the review shows %q", shown)
	}
	liaison.picture("review-case")
	later := write("Too late for the review.", inCase...)
	liaison.signShown()
	liaison.see(bubble("Third.") + " .delivery.read")
	if n := eval[int](liaison.page, `document.querySelectorAll('.bubble.unread').length`); n != 1 {
		a.Errorf("%d messages of the case still wait, want the one that came later", n)
	}
	for _, id := range []string{elsewhere, later} {
		a.bed.hotline("XB-L1", "ack", id) // fails if it is acknowledged
	}
}

// Promise: an officer is offered the jobs of their role, and can still reach every form that they
// may sign.
func findJob(a *attempt) {
	liaison, authority := a.desk("XB-L1"), a.desk("XB-A1")
	liaison.activate("#nav-more")
	liaison.see("#job-text")
	for _, other := range []string{"#nav-warn", "#nav-hits", "#job-consult"} {
		liaison.gone(other)
	}
	authority.activate("#nav-more")
	authority.see("#job-consult")
	const rare = `main a[href="/write/hotline/dispute"]`
	authority.gone(rare)
	authority.picture("more")
	authority.activate("#kinds-hotline summary")
	authority.activate(rare)
	authority.see(".view-subjects")
}

// Promise: a reload keeps an unsent text, and does not bring back one that was sent.
func (b *bed) reloadKeepsText(t *testing.T) {
	p := (&attempt{T: t, bed: b}).desk("XA-L1")
	const path, text = "/state/hotline/XB", "Half a sentence " + hostile
	kept := func(want bool) {
		t.Helper()
		p.awaitKept(text, want)
		p.must(p.Goto(p.origin() + path))
	}
	p.open(path)
	p.fill("#text", text)
	kept(true)
	p.see("#text:not(:placeholder-shown)")
	if got := eval[string](p.page, `document.getElementById('text').value`); got != text {
		t.Fatalf("after a reload the box holds %q", got)
	}
	p.activate("#send")
	p.acknowledgeShown(`.bubble:has-text("Half a sentence")`, "XB-L1")
	kept(false)
	p.see("#text:placeholder-shown")
}
