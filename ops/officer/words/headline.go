package words

import (
	"cmp"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
)

// Headline says in one sentence what a statement is, such as "XA warns: attack on your health
// sector, ongoing". reader is the party of the officer who reads it; body may be nil. The sentence
// is built from codes and fixed phrases, so it is in the reader's language and holds none of the
// author's words.
func (p *Formatter) Headline(h *hotline.Header, body hotline.Body, reader hotline.Party) string {
	if said := p.whatHappened(h, body, reader); said != "" {
		return said
	}
	from, to, kind := p.PartyName(h.From), p.PartyNames(h.To), p.KindName(h.Kind)
	if h.Kind == hotline.KindText {
		kind = p.Text("console.headline-message")
	} else if history.IsSourceList(h, body) {
		kind = p.Text("console.headline-list")
	}
	warns := h.Kind == hotline.KindAlert || h.Kind == hotline.KindAutomaticAlert
	var lead string
	switch ours := h.From == reader; {
	case ours && len(h.To) == 0:
		lead = kind
	case ours && warns:
		lead = p.Text("console.headline-our-warning", "parties", to)
	case ours:
		lead = p.Text("console.headline-to", "kind", codebook.Sentence(kind), "parties", to)
	case warns:
		lead = p.Text("console.headline-warns", "party", from)
	default:
		lead = p.Text("console.from", "kind", kind, "party", from)
	}
	switch f := history.FactsOf(body); {
	case f == nil:
	case !prose.NamesAttack(f) && prose.SaysNothing("nature", f.Nature):
		if f.State != 0 {
			lead += " (" + p.Fact("state", int(f.State)) + ")"
		}
	default:
		lead += p.Colon() + p.DescribeIncident(f, warns && slices.Contains(h.To, reader))
	}
	return codebook.Sentence(lead)
}

// whatHappened says what an inquiry asks, who answers whom, or what a statement says of the
// traffic. It returns "" for other statements, and for a reader who is not concerned.
func (p *Formatter) whatHappened(h *hotline.Header, body hotline.Body, reader hotline.Party) string {
	ours := h.From == reader
	if len(h.To) == 0 || !ours && !slices.Contains(h.To, reader) {
		return ""
	}
	from, to := p.PartyName(h.From), p.PartyNames(h.To)
	var theirs, we string
	switch says := cmp.Or(h.Confirms, casefile.PhraseIn(h.Kind, body)); {
	case slices.Contains(h.Requests, hotline.RequestStop):
		theirs, we = p.Text("attention.stop", "party", from), p.Text("console.headline-we-ask-stop", "parties", to)
	case len(h.Requests) > 0:
		theirs, we = p.Text("console.headline-asks-act", "party", from), p.Text("console.headline-we-ask-act", "parties", to)
	case h.Kind == hotline.KindInquiry:
		theirs, we = p.Text("console.headline-asks", "party", from), p.Text("console.headline-we-ask", "parties", to)
	case h.Kind == hotline.KindReply:
		theirs, we = p.Text("console.headline-answers", "party", from), p.Text("console.headline-we-answer", "parties", to)
	case says == hotline.TrafficContinues:
		theirs, we = p.Text("attention.continues", "party", from), p.Text("console.headline-we-see", "parties", to)
	case says == hotline.TrafficEnded:
		theirs, we = p.Text("attention.ended", "party", from), p.Text("console.headline-we-see-end", "parties", to)
	}
	if ours {
		return we
	}
	return theirs
}

// KindName names a kind of statement as the desk's buttons do, which call an alert a warning, and
// a supplement a follow-up.
func (p *Formatter) KindName(k hotline.Kind) string {
	switch k {
	case hotline.KindAlert:
		return p.Text("console.warning")
	case hotline.KindAutomaticAlert:
		return p.Text("console.automatic-warning")
	case hotline.KindSupplement:
		return p.Text("console.follow-up")
	case hotline.KindQuietPosition: // the desk chooses between the two kinds, and they count alike
		return p.Kind(hotline.KindPosition)
	}
	return p.Kind(k)
}

var colons = map[codebook.Language]string{codebook.Chinese: "：", codebook.French: "\u00a0: "}

// DescribeIncident names the event that facts describe, such as "phishing (finance), ended".
// readerIsVictim says that the reader's party is the one affected.
func (p *Formatter) DescribeIncident(f *hotline.Facts, readerIsVictim bool) string {
	nature := factCodeName("nature", int(f.Nature))
	what := p.Fact("nature", int(f.Nature))
	if prose.SaysNothing("nature", f.Nature) {
		what = p.Text("console.headline-incident")
	}
	if !prose.SaysNothing("incident", f.Incident) {
		what = p.Fact("incident", int(f.Incident))
		if f.Nature == casefile.NatureAccident { // the kinds of incident sound like attacks
			what = p.List([]string{p.Fact("nature", int(f.Nature)), what})
		}
	}
	sectors := p.TranslateCodes("sector", f.Sectors)
	switch {
	case readerIsVictim && len(sectors) == 1 && nature == "attack":
		what = p.Text("console.headline-your-sector", "what", what, "sector", sectors[0])
	case len(sectors) == 1 && prose.SaysNothing("nature", f.Nature) && prose.SaysNothing("incident", f.Incident):
		what = p.Text("console.headline-sector", "sector", sectors[0])
	case len(sectors) > 3:
		what += " (" + p.List(sectors[:3]) + "…)"
	case len(sectors) > 0:
		what += " (" + p.List(sectors) + ")"
	}
	return p.List([]string{what, p.Fact("state", int(f.State))})
}

// Remaining returns the absolute value of a duration as precisely as a deadline needs it: minutes
// and seconds in the last hour, then hours and minutes, hours, and days.
func (p *Formatter) Remaining(d time.Duration) string {
	const day = 24 * time.Hour
	switch d = d.Abs(); {
	case d < time.Hour:
		return p.Length(d.Truncate(time.Second))
	case d < 6*time.Hour:
		return p.Length(d.Truncate(time.Minute))
	case d < 2*day:
		return p.Length(d.Truncate(time.Hour))
	}
	return p.Length(d.Truncate(day))
}

// Colon returns a colon with the spaces that the reader's language puts around it.
func (p *Formatter) Colon() string { return cmp.Or(colons[p.Language()], ": ") }
