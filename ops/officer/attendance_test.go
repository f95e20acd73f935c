package officer_test

import (
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/words"
)

// Promise: only the reply to a call takes a phrase about consultations. It is signed once, in
// English, and each reader gets it in their language, also beside the author's own words.
func TestAttendanceIsSignedInEnglishAndReadInAnyLanguage(t *testing.T) {
	const line = "We will not take part in the consultations."
	d := newMemoryDesk(t)
	call := d.say("XB", "XA", hotline.KindConsult, &hotline.Consult{Subject: "Meet."})
	answers := func(attendance, words string) form.Answers {
		return form.Answers{"attendance": {attendance}, "text": {words}, "disposition": {"final"}, "releaser": {"XA-R1"}}
	}
	french := &words.Formatter{Book: codebook.Open(codebook.French)}
	for _, c := range []struct{ attendance, words, signed string }{
		{"not-take-part", "", line},
		{"not-take-part", "Нет.", line + "\nНет."},
		{"not-take-part", line + "\nNo.", line + "\nNo."},
		{"", "No.", "No."},
	} {
		m := d.fillForm(hotline.KindReply, call, answers(c.attendance, c.words))
		if got := history.TextOf(m.Body); got != c.signed {
			t.Errorf("%+v: signed %q", c, got)
		}
		rows := french.Fields().AddSaid(new(m.Header()), m.Body).Rows
		isPhrase := func(r words.Row) bool { return r.Value == french.Text("phrase.not-take-part") }
		if slices.ContainsFunc(rows, isPhrase) != (c.attendance != "") {
			t.Errorf("%+v: shown as %+v", c, rows)
		}
	}
	inquiry := d.say("XB", "XA", hotline.KindInquiry, inquiryAbout(firstSource))
	if d.choices(hotline.KindReply, inquiry, nil)["attendance"] != nil {
		t.Error("the reply to an inquiry asks about consultations")
	}
	for about, word := range map[*hotline.Statement]string{inquiry: "take-part", call: "perhaps"} {
		if _, err := d.tryForm(hotline.KindReply, about, answers(word, "Yes.")); err == nil || fault.Explain(err).Field != "attendance" {
			t.Errorf("%s to a %s: %v", word, about.Header.Kind, err)
		}
	}
}
