package officer

import (
	"cmp"
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/view"
)

// DescribeWhoCanRead returns the sentences that tell an officer, before signing, who may be able to
// read a statement's content, and when.
func (s *Reader) DescribeWhoCanRead(ctx context.Context, b *codebook.Book, h *hotline.Header) []string {
	rules := h.Kind.Rules()
	if !rules.Sealed {
		return []string{b.Text("write.readers-unsealed")}
	}
	var abroad string
	switch last := len(h.Authors) - 1; {
	case len(h.Notify) > 0:
		abroad = s.describeWhenAssessmentLeaves(ctx, b, h)
	case !rules.Delivered:
		abroad = b.Text("write.readers-none")
	case last > 0 && h.Authors[last] != s.Self.Key.ID():
		abroad = b.Text("write.readers-draft", "parties", b.List(hotline.Strings(h.To)),
			"releaser", s.Author(b, s.Party(), h.Authors[last]))
	default:
		abroad = b.Text("write.readers-send", "parties", b.List(hotline.Strings(h.To)))
	}
	label := cmp.Or(h.TLP, hotline.TLPAmber)
	list := append([]string{abroad}, s.describeOwnReaders(b, label, label)...)
	if label < hotline.TLPAmber && (len(h.Requests)+len(h.Outcomes) > 0 || h.Confirms != 0) {
		list = append(list, b.Text("write.readers-codes"))
	}
	if down := s.LineDownWarning(ctx, b, h); down != "" {
		list = append(list, down)
	}
	return list
}

// describeOwnReaders says who in our party can read statements that are signed together. label is
// that of the main one, and widest the least strict of all. A program whose key begins later
// counts, because it reads past statements too.
func (s *Profile) describeOwnReaders(b *codebook.Book, label, widest hotline.TLP) (sentences []string) {
	var programs []string
	for _, o := range s.Directory().Officers {
		if o.IsReader() && o.Revoked == 0 && s.Time() < o.Until && widest >= o.Roles[0].Ceiling() {
			programs = append(programs, o.Name)
		}
	}
	if len(programs) > 0 {
		sentences = append(sentences, b.Text("write.readers-programs", "programs", b.List(programs)))
	}
	return append(sentences, b.Text("write.readers-own", "tlp", label.String()))
}

// LineDownWarning returns a sentence if h is urgent and the line to an addressee is down.
// Otherwise, or if our group does not answer, it returns "".
func (s *Reader) LineDownWarning(ctx context.Context, b *codebook.Book, h *hotline.Header) string {
	urgent := h.Precedence == hotline.Flash || h.Precedence == hotline.Immediate
	if !urgent || !h.Kind.Rules().Delivered || len(h.To) == 0 || s.Offline() {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, advisoryTimeout)
	defer cancel()
	v, err := s.conn.Status(ctx)
	if err != nil {
		return ""
	}
	var down []string
	for _, p := range v.Peers {
		if slices.Contains(h.To, p.Party) && (p.Link == desk.LinkDown || p.Link == desk.LinkSilent) {
			down = append(down, string(p.Party))
		}
	}
	if len(down) == 0 {
		return ""
	}
	return b.Text("write.line-is-down", "parties", b.List(down))
}

// describeWhenAssessmentLeaves says when the parties to notify get a NOTIFIABLE assessment (SPEC
// §4.8).
func (s *Reader) describeWhenAssessmentLeaves(ctx context.Context, b *codebook.Book, h *hotline.Header) string {
	parties := b.List(hotline.Strings(h.Notify))
	if !s.SendsAutomaticAlerts() {
		return b.Text("write.readers-sealed", "parties", parties)
	}
	ctx, cancel := context.WithTimeout(ctx, advisoryTimeout)
	defer cancel()
	v, _, err := s.conn.Find(ctx, h.Case.ID.String())
	if err != nil {
		return b.Text("write.readers-automatic-undated", "parties", parties)
	}
	due := s.alertDeadline(h.Precedence, v.Item.Time)
	if due <= s.Time() {
		return b.Text("write.readers-automatic-now", "parties", parties)
	}
	return b.Text("write.readers-automatic", "parties", parties, "time", view.Clock(due))
}

// SendsAutomaticAlerts reports whether our group sends an assessment by itself when no alert is
// released in time (SPEC §4.8).
func (s *Profile) SendsAutomaticAlerts() bool {
	c := s.Convention()
	return !s.Offline() && c.Terms.Automatic && !c.Reserves(s.Party(), hotline.ReserveAutomaticAlert)
}

// alertDeadline returns the deadline for the alert, if a case that was opened at the given time is
// assessed now.
func (s *Profile) alertDeadline(p hotline.Precedence, opened hotline.Time) hotline.Time {
	terms := &s.Convention().Terms
	return min(s.Time()+hotline.Time(terms.Alert.At(p)), opened+hotline.Time(terms.AlertCap))
}

// AlreadyAlertedCaution returns a sentence if h is an alert and our group has already sent an
// automatic alert in its case, or if that cannot be checked. Otherwise it returns "".
func (s *Reader) AlreadyAlertedCaution(ctx context.Context, b *codebook.Book, h *hotline.Header) string {
	if h.Kind != hotline.KindAlert || h.Case == nil {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, advisoryTimeout)
	defer cancel()
	var first *history.Entry
	var told []hotline.Party
	c, err := s.history(ctx, *h.Case)
	if err == nil {
		for _, e := range slices.Backward(c.Ours(hotline.KindAutomaticAlert)) {
			first, told = e, append(told, e.To...)
		}
	}
	switch {
	case first != nil:
		return b.Text("write.overtaken", "id", first.ID.Short(), "time", view.Clock(first.Time),
			"parties", b.List(hotline.Strings(uniqueSortedParties(told))))
	case err != nil:
		return b.Text("write.overtaken-unknown")
	}
	return ""
}

// isInCase reports whether an accepted statement belongs to a case.
func isInCase(it *desk.InboxItem, in *hotline.CaseID) bool {
	return it.Code == "" && it.Case != nil && *it.Case == *in
}
