package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/fault"
)

// envelopeFile writes an envelope from XB to XA and returns its path.
func envelopeFile(t *testing.T) string {
	t.Helper()
	a, b := hotlinetest.NewParty("XA", "seat"), hotlinetest.NewParty("XB", "seat")
	hotlinetest.Convention(hotlinetest.Terms("crisis"), a, b)
	d := hotlinetest.NewJournal(b, hotlinetest.Epoch).Send(b.Text(hotlinetest.Epoch, "XA", "carried"), hotlinetest.Epoch)
	raw, err := hotline.SealEnvelope(hotline.EnvelopeHead{From: "XB", To: "XA", Convention: b.Convention.ID, Precedence: hotline.Priority},
		&hotline.EnvelopeContent{Delivery: &hotline.Delivery{Statement: d.Statement.Raw, Sender: d.Sender, Tender: d.Tender}},
		a.Sealing.Public())
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "a.envelope")
	if err := os.WriteFile(path, raw, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// Promise: where our group takes no envelope, the officer reads the hint for the group,
// and is not sent to the author of the envelope.
func TestReadingNamesTheFaultOfTheOwnGroup(t *testing.T) {
	s := sessionAt(t, hostFunc(func(context.Context, *desk.Request, func(*desk.Reply) error) error {
		return hotline.Refuse(hotline.CodeBehind, "this log was set back")
	}))
	err := runAt(t.Context(), s, "envelope", "read", envelopeFile(t))
	if f := fault.Explain(err); f.Code != string(hotline.CodeBehind) ||
		!strings.Contains(f.Next, "technician") {
		t.Errorf("the officer reads: %v", f)
	}
}

// Promise: receipts are sealed to the newest key of a sender, also when its directory came in an
// envelope: the documents are taken up in between.
func TestReceiptsFollowTheDocumentsOfAnEnvelope(t *testing.T) {
	var asked []string
	s := sessionAt(t, hostFunc(func(_ context.Context, r *desk.Request, reply func(*desk.Reply) error) error {
		if r.Documents != nil {
			asked = append(asked, "documents")
			return reply(&desk.Reply{Documents: &desk.DocumentsView{}})
		}
		asked = append(asked, "envelope")
		return reply(&desk.Reply{Incoming: &desk.IncomingView{Statement: &desk.EnvelopeItem{}}})
	}))
	path := envelopeFile(t)
	if _, _, err := s.Courier().ReadEnvelopes(t.Context(), []string{path}, filepath.Dir(path)); err != nil {
		t.Fatal(err)
	}
	if !slices.Equal(asked, []string{"envelope", "documents"}) {
		t.Errorf("the group was asked for %q", asked)
	}
}

// Promise: a directory full of bad files ends in one short line. Each file has its own line above.
func TestFailureNamesFewFiles(t *testing.T) {
	s := sessionAt(t, delayedReceipt(0))
	stick := t.TempDir()
	for i := range 100 {
		must(t, os.WriteFile(filepath.Join(stick, fmt.Sprintf("%04d.envelope", i)), []byte("bad"), 0o600))
	}
	text := fmt.Sprint(runAt(t.Context(), s, "envelope", "read", stick))
	if !strings.Contains(text, "100 of 100") || len(text) > 400 {
		t.Errorf("a line of %d bytes: %s", len(text), text)
	}
}
