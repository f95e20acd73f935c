package browser_test

import (
	"fmt"
	"strings"
	"testing"

	"example.org/hotline/testnet/network"
)

// caseTasks runs the tasks in conversations, cases and the shift.
func (b *bed) caseTasks(t *testing.T) {
	t.Run("Talk", func(t *testing.T) { b.task(t, effort{actions: 8, screens: 6}, talk) })
	t.Run("Reports", func(t *testing.T) { b.task(t, effort{actions: 11, screens: 6}, reportAndClose) })
	t.Run("Stop", func(t *testing.T) { b.task(t, effort{actions: 2, screens: 2}, askToStop) })
	t.Run("Handover", func(t *testing.T) { b.task(t, effort{actions: 6, screens: 6}, handOver) })
}

// typeAtFocus types into the field that the page has focused by itself, which takes no click.
func (u *user) typeAtFocus(selector, text string) {
	u.t.Helper()
	u.see(selector + ":focus")
	u.must(u.Type(text))
}

// open goes to a place of the console as a link would, without counting an action.
func (p *page) open(path string) {
	p.t.Helper()
	p.must(p.Eval(fmt.Sprintf(`import('/files/console.js').then((m) => m.visit(%q))`, path), nil))
	p.see("#view:not([aria-busy])")
}

// signShown presses the button of the confirmation page.
func (u *user) signShown() {
	u.t.Helper()
	u.activate(`form[action^="/sheet/"] #act`)
}

// bubble returns the selector of the message that holds a text.
func bubble(text string) string { return `.bubble:has(> blockquote:text-is("` + text + `"))` }

// acknowledgeShown has an officer acknowledge, by command, the message that a page shows.
func (u *user) acknowledgeShown(message, officer string) {
	u.t.Helper()
	u.see(message + ` .delivery:has-text("Delivered")`)
	u.attempt.bed.hotline(officer, "ack", u.idOf(message))
}

// idOf returns the short id of the message that matches a selector.
func (p *page) idOf(message string) string {
	p.t.Helper()
	p.see(message)
	id, err := p.Attribute(message, "id")
	p.must(err)
	return strings.TrimPrefix(id, "m-")
}

// Promise: a message costs typing and one button. Its writer sees it delivered and read without a
// key, and keeps the next words while the page changes. The reader acknowledges it, still sees it,
// and replies. Markup in it stays text.
func talk(a *attempt) {
	question, answer := "Is all <i>quiet</i>, "+a.Name()+"?", "All is quiet, "+a.Name()+"."
	writer, reader := a.desk("XA-L1"), a.desk("XB-L1")
	writer.activate("#nav-states")
	writer.activate(`main a[href="/state/hotline/XB"]`)
	writer.fill("#text", question)
	writer.activate("#send")
	writer.see(bubble(question) + ` .delivery:has-text("Delivered")`)
	if left := eval[string](writer.page, `document.getElementById('text').value`); left != "" {
		a.Errorf("the composer still holds the sent text %q", left)
	}
	writer.typeAtFocus("#text", "Half a sentence")

	reader.activate(`main a[href^="/acknowledge/"]`)
	reader.signShown()
	writer.see(bubble(question) + ` .delivery:has-text("Read by XB-L1")`)
	reader.activate(bubble(question) + " .reply")
	reader.typeAtFocus("#text", answer)
	reader.activate("#send")
	writer.see(bubble(answer) + " .quote")
	if kept := eval[string](writer.page, `document.getElementById('text').value`); kept != "Half a sentence" {
		a.Errorf("the composer holds %q after a reply has arrived", kept)
	}
	reader.acknowledgeShown(bubble(answer), "XA-L1")
	reader.see(bubble(answer) + " .delivery.read")
	writer.click("#text")
	writer.press("Control+a", "Delete")
	writer.awaitKept("Half a sentence", false) // or the next task would find it
}

// awaitKept waits until the console keeps an unsent text, or no longer does.
func (p *page) awaitKept(text string, kept bool) {
	p.t.Helper()
	p.must(p.Eval(fmt.Sprintf(`(async () => {
		while ((await (await fetch('/typed')).json()).some((x) => x.text === %q) !== %v);
	})()`, text, kept), nil))
}

// warnByCommand has XA warn XB, which acknowledges, and returns the path of the case.
func (b *bed) warnByCommand(title string) string {
	b.Helper()
	id := b.hotline("XA-O1", "detect", "--text", "A server of ours attacks a hospital.", "--precedence", "IMMEDIATE")
	b.hotline("XA-O1", "assess", id, "--verdict", "notifiable", "--notify", "XB", "--nature", "attack",
		"--category", "cybercrime", "--relation", "origin", "--state", "ongoing", "--title", title,
		"--answer", strings.Repeat(",yes", len(network.DemoQuestions()))[1:], "--indicator", "198.51.100.77")
	alert := b.hotline("XA-O1", "send", "alert", id, "--text", "Block the source.", "--releaser", "XA-R1")
	b.hotline("XA-R1", "release", alert, "--yes")
	b.holds(b.Party("XB"), alert)
	b.hotline("XB-L1", "ack", alert)
	return "/case/hotline/XA/" + id
}

// Promise: a follow-up, a final report and a retraction each take at most four clicks from the
// case, which shows as closed, and then as retracted, without a key.
func reportAndClose(a *attempt) {
	path := a.bed.warnByCommand("Attack on a hospital portal")
	operator := a.desk("XA-O1")
	operator.open(path)
	for _, report := range []struct{ kind, text, choice, state string }{
		{"supplement", "The provider is told.", "", `#standing .states`},
		{"final", "The server is offline.", `[name=state][value=ended]`, ".standing.closed"},
		{"retract", "It was a test of the hospital.", `[name=reason][value=mistaken]`, ".standing.retracted"},
	} {
		before := a.spent.actions
		operator.activate("#do-" + report.kind)
		operator.typeAtFocus("#report #text", report.text)
		if report.choice != "" {
			operator.activate(report.choice)
		}
		if report.kind == "retract" && !a.keyboard {
			operator.checkReportSurvives(report.text)
		}
		operator.activate("#review")
		operator.signShown()
		if clicks := a.spent.actions - before; clicks > 4 {
			a.Errorf("a %s takes %d clicks", report.kind, clicks)
		}
		a.bed.hotline("XA-R1", "release", operator.idOf(".bubble.draft"), "--yes")
		operator.acknowledgeShown(bubble(report.text), "XB-L1")
		operator.see(report.state)
	}
}

// Promise: the report form meets WCAG 2.2 AA, and keeps its text and reason when the officer looks
// at another page or comes back from the review.
func (p *page) checkReportSurvives(text string) {
	p.inspect("report")
	place := eval[string](p, "location.pathname + location.search")
	checkText := func(after string) {
		p.see("#report")
		if got := eval[string](p, `document.querySelector('#report #text').value`); got != text {
			p.t.Fatalf("after %s the form holds %q", after, got)
		}
	}
	p.open("/cases")
	p.open(place)
	checkText("another page")
	p.click(`[name=reason][value=mistaken]`)
	p.click("#review")
	p.click("#back")
	checkText("the review")
	p.see(`[name=reason][value=mistaken]:checked`)
}

// Promise: the handover names the live cases in words, and both officers sign it.
func handOver(a *attempt) {
	title := "Flood on a water works, " + a.Name()
	a.bed.warnByCommand(title)
	leaves, comes := a.desk("XB-L1"), a.desk("XB-L2")
	leaves.activate("#nav-shift")
	leaves.see(`.situations :text-is("` + title + `")`)
	leaves.activate(`form[action^="/shift/"] button`)
	leaves.signShown()
	comes.activate("#nav-shift")
	comes.activate(`.handover a[href^="/release/"]`)
	comes.see(`blockquote:has-text("` + title + `"):has-text("Waiting for XA")`)
	comes.signShown()
	leaves.open("/shift")
	leaves.see(`#posts-hotline :text-is("XB-L2")`)
}

// Promise: from its case, a victim drafts a request to stop with two clicks and no typing.
func askToStop(a *attempt) {
	b := a.bed
	path := b.warnByCommand("Flood, " + a.Name())
	victim := a.desk("XB-O1")
	victim.open(path)
	victim.activate(`#standing [name=traffic][value=stop]`)
	victim.see(`main:has-text("Please stop the traffic.")`)
	victim.signShown()
	victim.open(path)
	victim.see(`#standing:not(:has([value=stop]))`)
	b.hotline("XB-O1", "withdraw", victim.idOf(".bubble.draft"))
}
