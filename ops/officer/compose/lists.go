package compose

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
)

// A statement has room for only a sample of a flood's sources. The list of all follows as evidence,
// and is withdrawn, retracted and corrected together with that statement.

// ListAfter returns the message of the list that completes the sample in a statement. It is
// ROUTINE, because the statement has already woken the addressee.
func ListAfter(sample *hotline.Statement, file *hotline.File, cosigner *hotline.Officer) *Message {
	h := &sample.Header
	fromLogs := uint8(slices.Index(hotline.FactCodes["obtained"], "sensors") + 1)
	file.TLP = h.TLP
	return &Message{Kind: hotline.KindEvidence, Status: h.Status, Precedence: hotline.Routine, TLP: h.TLP, To: h.To,
		Case: sample.InCase(), Re: &sample.ID, Cosigner: cosigner,
		Body: &hotline.Evidence{Obtained: fromLogs, Language: "en", Text: prose.English("write.flood-list"), File: file}}
}

// RetractedWith returns what the retraction m takes back besides its subject: the subject's lists.
// With the last request of a flood, it also returns our other statements that tell that state of
// sources, each followed by its lists. It returns none for a message of another kind.
func RetractedWith(m *Message) []*history.Entry {
	if m.Kind != hotline.KindRetract || m.Re == nil || KnownOf(m) == nil {
		return nil
	}
	c := m.known.Case
	all, subject := c.ListsOf(*m.Re), c.File.Find(*m.Re)
	if subject == nil {
		return all
	}
	standing := slices.DeleteFunc(history.FloodRequests(c.File, subject), c.File.Retracted)
	if len(standing) != 1 || standing[0] != subject {
		return all
	}
	for _, e := range c.Ours(hotline.KindInformation) {
		if slices.Equal(e.To, subject.To) && len(history.TrafficOf(e.Body).Rows) > 0 {
			all = append(all, e)
			all = append(all, c.ListsOf(e.ID)...)
		}
	}
	return all
}

// RetractionOf returns a retraction like m for one of RetractedWith.
func RetractionOf(m *Message, e *history.Entry) *Message {
	x := *m
	x.Re, x.Precedence = &e.ID, hotline.Routine
	return &x
}

// ReleaserOfRelist returns the second officer for the list that a correction sends anew, or nil.
func ReleaserOfRelist(m *Message) *hotline.Officer { return cmp.Or(m.retractsWith, m.Cosigner) }

// unsampled returns the rows of a list whose source and target are in no row of a sample.
func unsampled(list, sample []hotline.TrafficRow) (rest []hotline.TrafficRow) {
	sampled := map[[2]string]bool{}
	for _, row := range sample {
		sampled[[2]string{row.Source, row.Target}] = true
	}
	for _, row := range list {
		if !sampled[[2]string{row.Source, row.Target}] {
			rest = append(rest, row)
		}
	}
	return rest
}
