package console

import (
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: a time inside another state's words stays as it was typed. The desk lays out only the
// times that it has as values: exactly on the page of a statement, and short beside a form.
func TestTimeInAnotherStatesWordsStaysAsTyped(t *testing.T) {
	t.Parallel()
	const typed = "The bridge that opens at 2031-05-06T07:08:09Z"
	b := newDoorBed(t, false)
	proposed := b.Time() + 72*hour
	call := b.XB.By(b.XB.Header(hotline.KindConsult, hotlinetest.Epoch, hotlinetest.To("XA")),
		&hotline.Consult{Subject: "Meet.", Means: typed, Proposed: proposed}, "A1")
	b.Group.Take(call)

	at := proposed.Std()
	for path, ours := range map[string]string{
		"/statement/hotline/":         at.Format(`<time datetime="2006-01-02T15:04:05Z">2006-01-02 15:04:05 <small>UTC`),
		"/write/hotline/reply?about=": at.Format("2006-01-02\u00a015:04\u00a0UTC"),
	} {
		page := b.Browser.Get(path + call.ID.String()).Text
		if !strings.Contains(page, typed) || strings.Contains(page, "2031-05-06 ") {
			t.Errorf("%s has changed the words of XB", path)
		}
		if !strings.Contains(page, ours) {
			t.Errorf("%s lacks the proposed time %q", path, ours)
		}
	}
}
