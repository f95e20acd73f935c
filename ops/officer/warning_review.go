package officer

import (
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/guide"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

// EffectsOfSigning returns what happens when the officer signs a warning, in the order of time:
// each signature, who reads what, and what follows without a person.
func (w *Warning) EffectsOfSigning(p *words.Formatter) (list []string) {
	list, _ = w.describeEffectsOfSigning(p)
	return list
}

// DescribeWhoIsWarned returns those sentences of EffectsOfSigning that say who is warned, and by
// whom.
func (w *Warning) DescribeWhoIsWarned(p *words.Formatter) []string {
	_, outcome := w.describeEffectsOfSigning(p)
	return outcome
}

func (w *Warning) describeEffectsOfSigning(p *words.Formatter) (sentences, sentencesOnWhoIsWarned []string) {
	say := func(text codebook.Key, args ...string) { sentences = append(sentences, p.Text(text, args...)) }
	if len(w.Steps) == 0 {
		return nil, nil
	}
	for _, part := range w.Parts {
		h := &part.Unsigned.Whole().Header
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
		if term := w.profile.Convention().Terms.Acknowledge.At(h.Precedence); h.Kind == hotline.KindAlert && term > 0 {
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
		sentences = append(sentences, review.OwnReaders(w.profile, p.Book, w.Steps[n-1].Statement.Header.TLP, widest)...)
	}
	return sentences, sentencesOnWhoIsWarned
}

// DescribeAutomaticDelivery returns the sentence of EffectsOfSigning that says how the assessment
// can reach other parties without a further signature, or "".
func (w *Warning) DescribeAutomaticDelivery(p *words.Formatter) string {
	var parties []hotline.Party
	for _, step := range w.Steps {
		parties = append(parties, step.Statement.Header.Notify...)
	}
	switch notify := joinPartyNames(p, parties); {
	case notify == "":
	case !w.Automatic:
		return p.Text("write.readers-sealed", "parties", notify)
	case w.Due <= w.profile.Time():
		return p.Text("write.readers-automatic-now", "parties", notify)
	case w.Steps[len(w.Steps)-1].WaitsFor != nil:
		return p.Text("write.readers-automatic", "parties", notify, "time", p.Clock(w.Due))
	}
	return ""
}

// joinPartyNames lists parties by name. A review leaves none of them out.
func joinPartyNames(p *words.Formatter, parties []hotline.Party) string {
	return p.List(seq.Map(history.SortedParties(parties), p.PartyName))
}

// WarningText is one statement in the review of a warning.
type WarningText struct {
	Header *hotline.Header
	Title  string
	Rows   []words.Row
}

// TextsToReview returns the steps in the language of p, without ids and without saying anything
// twice: an assessment leaves out what the alert to the same parties repeats.
func (w *Warning) TextsToReview(p *words.Formatter) (list []WarningText) {
	docs := w.profile.Documents
	rowsOf := func(x guide.WarningStep) []words.Row {
		return slices.DeleteFunc(p.Fields().AddStatement(docs, x.Statement, x.Body).Rows, func(r words.Row) bool {
			return slices.Contains([]string{"codes", "from", "to", "notify", "signed-by", "waits-for", "case", "re",
				"assessed", "issued"}, r.Label) || r.Label == "detected" && x.Statement.Header.Case != nil
		})
	}
	// shown holds the rows listed for the previous assessment of this warning. All its assessments
	// share the officer's answers, so these rows need not be repeated.
	var shown []words.Row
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
			text.Rows = slices.DeleteFunc(text.Rows, func(r words.Row) bool {
				return slices.ContainsFunc(repeated, func(x words.Row) bool {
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

// DescribeTargetOwners returns sentences that tell the officer, who chooses the addressees, which
// party's list of networks contains each target.
func (w *Warning) DescribeTargetOwners(b *codebook.Book) (list []string) {
	if w.Victims == nil {
		return nil
	}
	for _, v := range w.Victims.Proposed {
		list = append(list, b.Text("write.warn-listed", "party", (&words.Formatter{Book: b}).PartyName(v.Party),
			"list", joinTargetAddresses(v.Traffic.Rows)))
	}
	claimed := map[string][]hotline.TrafficRow{}
	var elsewhere []netip.Addr
	for _, x := range w.Victims.Unassigned {
		if target := history.Addr(x.Row.Target); w.from.Owners.ClaimsElsewhere(target) != nil {
			elsewhere = append(elsewhere, target)
			continue
		}
		parties := prose.JoinParties(x.Claimants)
		claimed[parties] = append(claimed[parties], x.Row)
	}
	for _, c := range w.from.Owners.ClaimsElsewhere(elsewhere...) {
		list = append(list, c.Describe(b, (&words.Formatter{Book: b}).PartyName(c.Party), strings.Join(c.Addresses, ", ")))
	}
	for _, parties := range slices.Sorted(maps.Keys(claimed)) {
		text := codebook.Key("write.warn-contested")
		switch parties {
		case "":
			text = "write.warn-unlisted"
		case string(w.profile.Party()):
			text = "write.warn-ours"
		}
		list = append(list, b.Text(text, "parties", parties, "list", joinTargetAddresses(claimed[parties])))
	}
	if n := compose.TargetsWithoutRow(w.Hit); n > 0 && len(w.Steps) == 0 { // With steps, it is among the cautions.
		list = append(list, b.Say("targets-cut", "count", strconv.Itoa(n)))
	}
	switch noLists := w.from.Owners.Lists() == 1 && len(w.Victims.Proposed) == 0; { // ours always counts
	case noLists && w.profile.Convention().Suite < hotline.Suite2:
		list = append(list, b.Text("write.warn-lists-never"))
	case noLists:
		list = append(list, b.Text("write.warn-lists-none", "command", "hotline networks send"))
	}
	return list
}

// joinTargetAddresses lists the target addresses of observations, each once.
func joinTargetAddresses(rows []hotline.TrafficRow) string {
	targets := seq.Map(rows, func(row hotline.TrafficRow) string { return row.Target })
	return strings.Join(seq.Unique(seq.Without(targets, "")), ", ")
}
