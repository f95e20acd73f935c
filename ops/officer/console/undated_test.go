package console

import (
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/input/reading/values"
)

// Promise: an alarm says in the reader's language, and in the row itself, that a time was not
// observed. No note about rows passes for an indicator.
func TestAlarmMarksATimeThatWasNotObserved(t *testing.T) {
	t.Parallel()
	b := newDoorBed(t, false)
	row := hotline.TrafficRow{First: b.Time() - hour, Source: "203.0.113.9", Target: "198.51.100.20"}
	body := &hotline.Inquiry{Questions: []string{"Yours?"}, Traffic: &hotline.Traffic{Rows: []hotline.TrafficRow{row}}}
	body.Indicators = []string{values.UndatedNote(row.First), values.SampleNote}
	h := b.XB.Header(hotline.KindInquiry, b.Time(), hotlinetest.To("XA"))
	h.Precedence = hotline.Flash
	b.Group.Take(b.XB.By(h, body, "O1", "R1"))
	b.catchUp()
	b.Browser.Post("/language", "language", "fr")
	french := codebook.Open(codebook.French)
	b.Until("/", row.Source).Lacks("time not observed", values.SampleNote).Has(french.Say("row-undated"))
}
