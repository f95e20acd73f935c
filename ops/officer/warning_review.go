package officer

import (
	"context"
	"net/netip"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/view"
)

// EffectsOfSigning returns what happens when the officer signs a warning, in the order of time:
// each signature, who reads what, and what follows without a person.
func (w *Warning) EffectsOfSigning(p *view.Formatter) (list []string) {
	list, _ = w.describeEffectsOfSigning(p)
	return list
}

// DescribeWhoIsWarned returns those sentences of EffectsOfSigning that say who is warned, and by
// whom.
func (w *Warning) DescribeWhoIsWarned(p *view.Formatter) []string {
	_, outcome := w.describeEffectsOfSigning(p)
	return outcome
}

func (w *Warning) describeEffectsOfSigning(p *view.Formatter) (sentences, sentencesOnWhoIsWarned []string) {
	say := func(text codebook.Key, args ...string) { sentences = append(sentences, p.Text(text, args...)) }
	for _, u := range w.unsigned {
		h := &u.Whole().Header
		to := joinPartyNames(p, h.To)
		switch last := w.Steps[len(w.Steps)-1]; {
		case h.Kind == hotline.KindDetection:
			say("write.warn-detects")
		case h.Verdict == hotline.BelowThreshold:
			say("write.warn-below")
		case h.Kind == hotline.KindAssessment:
			say("write.warn-assesses", "parties", joinPartyNames(p, h.Notify), "time", p.Clock(w.Due))
		case last.WaitsFor != nil:
			say("write.warn-drafts", "parties", to, "releaser", last.WaitsFor.Name)
		default:
			say("write.warn-sends", "parties", to)
		}
		if h.Kind == hotline.KindAlert || h.Verdict == hotline.BelowThreshold {
			sentencesOnWhoIsWarned = append(sentencesOnWhoIsWarned, sentences[len(sentences)-1])
		}
		if term := w.composer.Convention().Terms.Acknowledge.At(h.Precedence); h.Kind == hotline.KindAlert && term > 0 {
			say("write.warn-acknowledge", "parties", to, "length", p.Length(time.Duration(term)*time.Millisecond))
		}
	}
	if text := w.DescribeAutomaticDelivery(p); text != "" {
		sentences, sentencesOnWhoIsWarned = append(sentences, text), append(sentencesOnWhoIsWarned, text)
	}
	if n := len(w.Steps); n > 0 {
		var widest hotline.TLP
		for _, step := range w.Steps {
			widest = max(widest, step.Statement.Header.TLP)
		}
		sentences = append(sentences, w.composer.describeOwnReaders(p.Book, w.Steps[n-1].Statement.Header.TLP, widest)...)
	}
	return sentences, sentencesOnWhoIsWarned
}

// DescribeAutomaticDelivery returns the sentence of EffectsOfSigning that says how the assessment
// can reach other parties without a further signature, or "".
func (w *Warning) DescribeAutomaticDelivery(p *view.Formatter) string {
	var parties []hotline.Party
	for _, step := range w.Steps {
		parties = append(parties, step.Statement.Header.Notify...)
	}
	switch notify := joinPartyNames(p, parties); {
	case notify == "":
	case !w.Automatic:
		return p.Text("write.readers-sealed", "parties", notify)
	case w.Due <= w.composer.Time():
		return p.Text("write.readers-automatic-now", "parties", notify)
	case w.Steps[len(w.Steps)-1].WaitsFor != nil:
		return p.Text("write.readers-automatic", "parties", notify, "time", p.Clock(w.Due))
	}
	return ""
}

// joinPartyNames lists parties by name. A review leaves none of them out.
func joinPartyNames(p *view.Formatter, parties []hotline.Party) string {
	var names []string
	for _, party := range uniqueSortedParties(parties) {
		names = append(names, p.PartyName(party))
	}
	return p.List(names)
}

// PreSigningCautions returns what the officer must know about the steps before signing: what became
// of their input, and earlier reports of the same event.
func (s *Reader) PreSigningCautions(ctx context.Context, p *view.Formatter, w *Warning) (list []string) {
	add := func(texts ...string) {
		for _, text := range texts {
			if text != "" && !slices.Contains(list, text) {
				list = append(list, text)
			}
		}
	}
	planned := w.composer.reader
	for _, u := range w.unsigned {
		m, h := u.message, &u.Whole().Header
		var typed hotline.Body // only indicators that the officer gave are theirs to correct
		if len(w.source.given.nonEmptyValues("indicator")) > 0 {
			typed = m.Body
		}
		add(u.check.Cautions(p.Book)...)
		add(p.PreSigningCautions(m.Hit, typed)...)
		for _, r := range m.allRemarks() {
			if r.name != "rows-listed" || !w.proposed {
				// Skip the remark on listed targets in a form, which shows DescribeTargetOwners
				// next to the addressees.
				add(p.Say(r.name, r.args...))
			}
		}
		add(planned.LooserTLPCaution(ctx, p.Book, h, m.Hit))
		if w.source.in != nil {
			add(s.AlreadyAlertedCaution(ctx, p.Book, h))
		}
		add(planned.UnassessedAddresseeWarning(ctx, p.Book, h), s.LineDownWarning(ctx, p.Book, h))
		if first := s.CheckNotAlreadyReported(ctx, &u.Header, u.Body); first != nil {
			text, _, _ := Explain(first).In(p.Book)
			add(text)
		}
	}
	return list
}

// Addresses returns those of [Check.Addresses] for all steps. PreSigningCautions names each.
func (w *Warning) Addresses() (list []netip.Addr) {
	for _, u := range w.unsigned {
		list = append(list, u.check.Addresses()...)
	}
	return list
}

// UnassessedAddresseeWarning returns a sentence if h is an alert to a party that no assessment of
// its case names. Otherwise it returns "".
func (s *Reader) UnassessedAddresseeWarning(ctx context.Context, b *codebook.Book, h *hotline.Header) string {
	if h.Kind != hotline.KindAlert || h.Case == nil {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, advisoryTimeout)
	defer cancel()
	var named []hotline.Party
	c, err := s.history(ctx, *h.Case)
	if s.warn(err); err == nil { // the parties that were not found count as unnamed
		named = c.Notified()
	}
	if others := subtractParties(h.To, named); len(others) > 0 {
		return b.Text("write.unnamed", "parties", b.List(hotline.Strings(others)))
	}
	return ""
}

// SingleSignerCaution returns a sentence if a statement that usually takes two officers leaves with
// one signature. Otherwise it returns "".
func SingleSignerCaution(b *codebook.Book, h *hotline.Header) string {
	if rules := h.Kind.Rules(); len(h.Authors) > 1 || len(rules.Authors) < 2 || !rules.Delivered {
		return ""
	}
	return b.Text("write.alone")
}

// WarningText is one statement in the review of a warning.
type WarningText struct {
	Header *hotline.Header
	Title  string
	Rows   []view.Row
}

// TextsToReview returns the steps in the language of p, without ids and without saying anything
// twice: an assessment leaves out what the alert to the same parties repeats.
func (w *Warning) TextsToReview(p *view.Formatter) (list []WarningText) {
	docs := w.composer.Documents
	rowsOf := func(x WarningStep) []view.Row {
		return slices.DeleteFunc(p.Fields().AddStatement(docs, x.Statement, x.Body).Rows, func(r view.Row) bool {
			return slices.Contains([]string{"codes", "from", "to", "notify", "signed-by", "waits-for", "case", "re",
				"assessed", "issued"}, r.Label) || r.Label == "detected" && x.Statement.Header.Case != nil
		})
	}
	// shown holds the rows listed for the previous assessment of this warning. All its assessments
	// share the officer's answers, so these rows need not be repeated.
	var shown []view.Row
	for _, step := range w.Steps {
		h := &step.Statement.Header
		parties := joinPartyNames(p, slices.Concat(h.To, h.Notify))
		text := WarningText{Header: h, Rows: rowsOf(step)}
		switch h.Kind {
		case hotline.KindDetection:
			text.Title = p.Text("write.warn-detection")
		case hotline.KindAlert:
			text.Title = p.Text("write.warn-alert", "parties", parties)
		default:
			repeated := shown
			text.Title = p.Text("write.warn-assessment", "parties", parties)
			if h.Verdict == hotline.BelowThreshold {
				text.Title = p.Kind(h.Kind)
			}
			for _, x := range w.Steps {
				if to := x.Statement.Header.To; len(to) > 0 && slices.Equal(to, h.Notify) {
					text.Title = p.Text("write.warn-assessment-same", "parties", parties)
					repeated = slices.Concat(repeated, rowsOf(x))
				}
			}
			text.Rows = slices.DeleteFunc(text.Rows, func(r view.Row) bool {
				return slices.ContainsFunc(repeated, func(x view.Row) bool {
					return x.Value == r.Value && (x.Label == r.Label || r.Label == "note")
				})
			})
			if text.Title != p.Text("write.warn-assessment", "parties", parties) {
				shown = append(shown, text.Rows...)
			}
		}
		list = append(list, text)
	}
	return list
}
