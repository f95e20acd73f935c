package officer

import (
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/words"
)

// Promise: an officer hears of an earlier report of the same event before a second one leaves, and
// no report of another event is held up.
func TestSecondReportNamesTheFirst(t *testing.T) {
	a, _, homes := offline(t, 0)
	first, second := openHome(t, homes[0]), openHome(t, homes[3])
	ctx := t.Context()
	if err := first.Documents.Add(a.Directory(1).Raw); err != nil {
		t.Fatal(err)
	}
	seen := func(status hotline.Status, words string) *compose.Message {
		return &compose.Message{Kind: hotline.KindDetection, Status: status, Precedence: hotline.Flash,
			Detected: first.Time(), Body: &hotline.Detection{Text: words}}
	}
	told := func(what string, s *Session, m *compose.Message, want bool) {
		t.Helper()
		r, err := s.Composer().reviewMessage(ctx, &words.Formatter{Book: english}, m)
		if err != nil {
			t.Fatal(err)
		}
		if got := r.Texts(review.Repeated); (len(got) > 0) != want {
			t.Errorf("%s: %q, want a caution: %t", what, got, want)
		}
	}
	worm := seen(hotline.Actual, "A worm leaves our networks")
	told("the first detection", first, worm, false)
	sent, err := first.Signer().Deliver(ctx, worm)
	if err != nil {
		t.Fatal(err)
	}
	told("the same words", first, worm, true)
	told("other words of the same officer", first, seen(hotline.Actual, "A bank is down"), false)
	told("another officer at the same minute", second, seen(hotline.Actual, "Scans come from here"), true)
	told("an exercise", second, seen(hotline.Exercise, "Scans come from here"), false)
	then := second.Now
	second.Now = func() time.Time { return then().Add(time.Hour) }
	told("another officer an hour later", second, seen(hotline.Actual, "Scans come from here"), false)

	in := &hotline.CaseID{Party: first.Party(), ID: sent.Statement.ID}
	alert := func(in *hotline.CaseID, urgency hotline.Precedence, words string) *compose.Message {
		return &compose.Message{Kind: hotline.KindAlert, Status: hotline.Actual, Precedence: urgency,
			To: []hotline.Party{"XA"}, Case: in, Assessed: first.Time(),
			Cosigner: first.Directory().OfficerByName("XD-R1"),
			Body:     &hotline.Alert{Facts: hotline.Facts{Nature: 1, Category: 1, Relation: 1, Actor: 1, State: 1}, Text: words}}
	}
	if _, err := first.Signer().Deliver(ctx, alert(in, hotline.Immediate, "A worm")); err != nil {
		t.Fatal(err)
	}
	told("an alert in the same case", second, alert(in, hotline.Immediate, "Hosts scan"), true)
	told("a more urgent alert", second, alert(in, hotline.Flash, "Hosts scan"), false)
	other := &hotline.CaseID{Party: in.Party, ID: hotline.ID{1}}
	told("the same words in another case", second, alert(other, hotline.Flash, "A worm"), true)
	told("an alert in another case", second, alert(other, hotline.Immediate, "Hosts scan"), false)
	told("an alert that names no case yet", second, alert(nil, hotline.Immediate, "Hosts scan"), false)

	later := openHome(t, homes[2])
	later.Now = func() time.Time { return then().Add(25 * time.Hour) }
	if list, err := later.Reader().Drafts(ctx); err != nil || len(list) != 0 {
		t.Errorf("a day later %d drafts wait, %v", len(list), err)
	}
	if list, _, err := later.Reader().StoredDrafts(ctx); err != nil || len(list) != 1 {
		t.Errorf("a day later %d drafts are stored, %v", len(list), err)
	} else if _, err := later.Reader().Draft(ctx, list[0].Statement.ID.String()); err == nil || fault.Explain(err).Code != string(hotline.CodeStale) {
		t.Errorf("a draft that is too old can be released: %v", err)
	}
}
