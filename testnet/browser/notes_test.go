package browser_test

import (
	"strings"
	"testing"
)

// noteTasks runs the tasks that stay among our own officers.
func (b *bed) noteTasks(t *testing.T) {
	b.task(t, effort{actions: 6, screens: 2}, talkAmongOurselves)
}

// Promise: a note costs typing and one button, and so does a call for the director; owning a case
// and answering the call cost one. Markup stays text, an unsent note survives a reload and a
// colleague's note, and none of it reaches the other state or the text of a handover.
func talkAmongOurselves(a *attempt) {
	const hostile = `<img src=x onerror=alert(1)></textarea><script>alert(2)</script> {{.}} ` + "\u200f" + `خطر 2001:db8:a::/48 `
	secret := "bluff-" + strings.ReplaceAll(a.Name(), "/", "-")
	path := a.bed.warnByCommand("A case to talk about")
	id := path[strings.LastIndexByte(path, '/')+1:]
	liaison, director := a.desk("XB-L1"), a.desk("XB-A1")
	liaison.open(path)
	liaison.activate("#assign")
	liaison.see(`#owner-now:has-text("XB-L1")`)

	liaison.fill("#note", hostile+secret)
	a.bed.hotline("XB-O1", "note", id, "--text", "A colleague's word, "+strings.Repeat("W", 300))
	liaison.see(`#notes .note-text:has-text("A colleague's word")`)
	liaison.must(liaison.Eval(`document.body.dataset.before = 'yes'`, nil))
	liaison.must(liaison.Eval(`setTimeout(() => location.reload(), 300), window.before = true`, nil))
	liaison.see(`body:not([data-before]) #note:valid`)
	if kept := eval[string](liaison.page, `document.getElementById('note').value`); kept != hostile+secret {
		a.Fatalf("after a reload the note is %q", kept)
	}
	if leaked := eval[string](liaison.page, `document.getElementById('text').value`); leaked != "" {
		a.Fatalf("the box that writes to XA holds %q", leaked)
	}
	liaison.activate("#keep-note")
	liaison.see(`#notes .note-text:has-text("<img src=x onerror=alert(1)></textarea>"):has-text("` + secret + `")`)
	liaison.see(`#note:invalid`)
	if !eval[bool](liaison.page, `!document.querySelector('#notes img, #notes script') &&
		document.getElementById('notes').scrollWidth <= document.getElementById('notes').clientWidth`) {
		a.Error("a note has become markup, or is wider than its panel")
	}

	liaison.fill("#note", "<b>Come</b> at once.")
	liaison.activate("#call-director")
	liaison.see(`#calling:has-text("XB-A1")`)
	director.see(`#view[data-ring="flash"] .alarm.director .note-text:text-is("<b>Come</b> at once.")`)
	director.activate(`.alarm.director button[value=end-call]`)
	director.see(silent + ` #notes:has-text("Answered the call")`)
	liaison.gone("#calling")

	liaison.open("/cases")
	liaison.see(`#c-hotline-` + id[:12] + ` .case-owner:has-text("XB-L1")`)
	liaison.open("/shift")
	liaison.see(`.notes .note-text:text-is("<b>Come</b> at once.")`)
	if text := eval[string](liaison.page, `document.querySelector('textarea[name=text]').value`); strings.Contains(text, "at once") {
		a.Errorf("the handover, which is logged, holds a note: %q", text)
	}
	other := a.desk("XA-O1")
	other.open(path)
	other.see(`#notes:not(:has(li))`)
}
