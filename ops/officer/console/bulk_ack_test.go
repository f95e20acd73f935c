package console

import (
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
)

// Promise: many statements of one sender are one row. Their review shows each different content as
// text, and its signature covers none that arrived later.
func TestReviewSignsWhatItShows(t *testing.T) {
	t.Parallel()
	b := newBed(t, "L1")
	arrive := func(n int, text string) {
		for i := range n {
			b.Group.Take(b.XB.Text(hotlinetest.Epoch+hotline.Time(i), "XA", text, hotlinetest.Precedence(hotline.Flash)))
		}
	}
	arrive(11, "Again.")
	arrive(1, "<b>A worm.</b>")
	board := b.Until("/board", "in all: 12;")
	if n := strings.Count(board.Text, `class="card alarm`); n != 1 {
		t.Errorf("the board has %d rows", n)
	}
	review := b.Browser.Get(b.Browser.Get("/").Link("/review/")).Has("Again.", "&lt;b&gt;A worm.")
	arrive(1, "Later.")
	if strings.Contains(b.Browser.Get(review.Path).Text, "Later.") {
		t.Error("the review changed while the officer read it")
	}
	for range 2 {
		b.Browser.Post(review.Link("/sheet/"))
	}
	left := slices.DeleteFunc(b.Group.Status().Duties, func(d desk.DutyView) bool { return d.Class != hotline.DutyAcknowledge })
	if n := len(b.Group.Signed()); n != 12 || len(left) != 1 {
		t.Errorf("%d acknowledgements, and %d statements wait", n, len(left))
	}
}
