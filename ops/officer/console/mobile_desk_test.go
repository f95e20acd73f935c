package console

import (
	"errors"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
)

// Promise: the desk behind a telephone knows of an act before the next screen, without waiting for
// an event. It is never calm beside a convention that failed to open, and does not open with a
// wrong table [mobile].
func TestDeskBehindATelephone(t *testing.T) {
	t.Parallel()
	b := newParties(t, hotline.Suite2)
	b.Group = b.startGroup()
	s := b.session(b.Group, "L1")
	c := &Console{site: &web.Site{Now: b.Now, Sessions: session.Set{session.New(s, func() {})}, // no loop follows the group
		Books: map[codebook.Language]func() *codebook.Book{codebook.English: func() *codebook.Book { return codebook.Open(codebook.English) }}}}
	d, book := mobileDesk{c, c.site.Sessions[0]}, c.site.Book(codebook.English)
	d.State().Refresh(t.Context())
	d.State().RefreshBackgroundData(t.Context())
	for _, closed := range [][]error{nil, {errors.New("no key")}} {
		c.Closed = closed
		if board := d.Board(book); board.Calm != (closed == nil) || board.Incomplete == board.Calm {
			t.Errorf("with the failures %v: %+v", closed, board)
		}
	}

	alert := b.receiveFlashOf(b.XB.Detection(b.Time()), "198.51.100.11")
	_, err := s.Signer().Note(t.Context(), officer.NewNote{Case: *alert.InCase(), Status: hotline.Actual, Act: hotline.NoteCalls})
	b.must(err)
	window := c.subscribers.Add()
	<-window // a new window is told at once
	d.Acted(t.Context())
	if board := d.Board(book); board.Rings == nil || len(board.Attacks) != 1 || len(window) == 0 {
		t.Errorf("after an act: %+v; the desk's windows were told %d times", board, len(window))
	}
	d.State().RefreshBackgroundData(t.Context())
	if d.State().Notebooks == nil {
		t.Error("the desk does not know that the director was called")
	}

	if err := c.addMobileSites(); err != nil || len(c.site.Mobile) != 0 {
		t.Errorf("without the table: %v, %v", c.site.Mobile, err)
	}
	s.Settings.Mobile.Release = true
	if c.addMobileSites() == nil {
		t.Error("a table without an address is accepted")
	}
}
