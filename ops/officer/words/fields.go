package words

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/party/ceremony"
)

// Fields collects the rows that describe a statement. Each Add method returns its receiver.
type Fields struct {
	*Formatter
	Rows []Row
	// Brief leaves out the facts that only say "not assessed", "other" or "unknown". A signer must
	// see them, since they are signed.
	Brief bool
}

// Fields returns an empty builder, whose Add methods append labelled rows.
func (p *Formatter) Fields() (emptyBuilder *Fields) { return &Fields{Formatter: p} }

// addLabelledRow appends a row with a codebook label. The value must be in the reader's language,
// or wrapped in bidirectional isolates.
func (p *Fields) addLabelledRow(label, value string) { p.addRow(label, p.Label(label), value) }

func (p *Fields) addRow(labelKey, translatedLabel, value string) {
	p.Rows = append(p.Rows, Row{Label: labelKey, Name: translatedLabel, Value: value})
}

// addQuote appends text written by another party.
func (p *Fields) addQuote(labelKey, translatedLabel, peerText string) {
	p.Rows = append(p.Rows, Row{Label: labelKey, Name: translatedLabel, Value: p.Isolate(peerText), Quote: peerText})
}

// addFixedRemark appends a remark from the codebook that is not part of the statement.
func (p *Fields) addFixedRemark(textKey string) { p.addRow("", "", p.Fixed(textKey)) }

// Row is a labelled value in the reader's language. A row with only a Value is a remark on what a
// statement does not imply.
type Row struct {
	Label string // name of the field in the codebook's labels; "" means the field has none
	Name  string
	Value string // the value may span several lines
	// Quote is set if Value was written by another party. It holds the same text without
	// bidirectional isolates, so that a renderer can wrap it.
	Quote string
	// Neutral is set for a fact that only says "not assessed", "other" or "unknown".
	Neutral bool
	// Summary is set for the sample of a flood. A screen may show it, and fold Value away.
	Summary string `json:"-"`
	// At is set if Value is only this time, followed by Local. A screen may lay it out anew.
	At    hotline.Time `json:"-"`
	Local string       `json:"-"`
}

// AddStatement adds the header and the body of a statement: coded facts in the reader's
// language, free text as its author wrote it.
func (p *Fields) AddStatement(docs *ceremony.Documents, st *hotline.Statement, body hotline.Body) *Fields {
	h := &st.Header
	if p.Language() != codebook.English {
		p.addUntranslatedValue("codes", fmt.Sprintf("%s %s %s %s", h.Kind, h.Status, h.Precedence, h.TLP))
	}
	p.addUntranslatedValue("from", p.PartyName(h.From))
	for _, notice := range prose.KeyNamed(p.Book, h, home.KeyNamers(docs, h)) {
		p.addLabelledRow("root-key", notice)
	}
	if len(h.To) > 0 {
		p.addLabelledRow("to", p.Parties(h.To))
	}
	if h.Seats != 0 {
		p.addLabelledRow("seat", p.Word(codebook.Seats, h.Seats.String()))
	}
	for i, id := range h.Authors {
		label := "signed-by"
		if i >= st.Signed {
			label = "waits-for"
		}
		p.addLabelledRow(label, home.AuthorName(docs, p.Book, h.From, id))
	}
	p.addReferences(h)
	p.addVerdictAndDisposition(docs, h)
	p.addTime("detected", h.Detected)
	p.addTime("assessed", h.Assessed)
	p.addTime("issued", h.Issued)
	p.addLabelledRow("tlp", p.TLP(h.TLP))
	if in := st.Carried(); in != nil {
		p.addEmbeddedAssessment(docs, h, in)
	}
	return p.AddContent(h, body).AddExcerpts(docs, body)
}

// AddSaid adds all that a statement says: the decisions in its header, and its body.
func (p *Fields) AddSaid(h *hotline.Header, body hotline.Body) *Fields {
	p.addVerdictAndDisposition(nil, h)
	return p.AddContent(h, body)
}

// addReferences adds the ids that a header names.
func (p *Fields) addReferences(h *hotline.Header) {
	if h.Case != nil {
		p.addUntranslatedValue("case", h.Case.Key())
	}
	if h.Re != nil {
		p.addUntranslatedValue("re", h.Re.String())
	}
	if h.Supersedes != nil {
		p.addUntranslatedValue("supersedes", h.Supersedes.String())
	}
}

// addVerdictAndDisposition adds rows for what the author decided, as h records it: the verdict, the
// parties to notify, the answers to the decision questions, the disposition and the like.
func (p *Fields) addVerdictAndDisposition(docs *ceremony.Documents, h *hotline.Header) {
	if h.Verdict != 0 {
		p.addLabelledRow("verdict", p.Verdict(h.Verdict))
	}
	if len(h.Notify) > 0 {
		p.addLabelledRow("notify", p.Parties(h.Notify))
	}
	if len(h.Answers) > 0 {
		p.addLabelledRow("answers", p.formatYesNoList(h.Answers))
	}
	if h.Always != 0 {
		p.addUntranslatedValue("always", alwaysNotifiableText(p.Book, docs, h))
	}
	if h.Disposition != 0 {
		p.addLabelledRow("disposition", p.Disposition(h.Disposition))
	}
	p.addRequestCodes(h)
	switch {
	case h.Reason == "":
	case h.Kind.Rules().Class == hotline.ByOfficers:
		p.addLabelledRow("reason", p.Word(codebook.Reasons, string(h.Reason)))
	default:
		p.addLabelledRow("reason", p.formatRefusal(h.Reason))
	}
}

func (p *Fields) formatYesNoList(answers []bool) string {
	var s []string
	for _, a := range answers {
		s = append(s, p.Say(map[bool]string{true: "yes", false: "no"}[a]))
	}
	return p.List(s)
}

// formatRefusal returns a code with its meaning.
func (p *Fields) formatRefusal(c hotline.Code) string {
	if text := p.Refusal(c); text != p.Isolate(string(c)) {
		return p.Isolate(string(c)) + ": " + text
	}
	return p.Isolate(string(c))
}

// alwaysNotifiableText returns the wording of an item that the convention always requires a warning
// for, or the item's number if that version of the convention is unknown.
func alwaysNotifiableText(b *codebook.Book, docs *ceremony.Documents, h *hotline.Header) string {
	if docs != nil {
		for _, c := range docs.Conventions {
			if c.Version == h.ConventionVersion && h.Always <= uint64(len(c.Always)) {
				return TranslateDecisionText(b, &c.Convention, c.Always[h.Always-1])
			}
		}
	}
	return decimal(h.Always)
}

// addEmbeddedAssessment adds the assessment in an automatic alert with its signers, and that no
// officer released the alert.
func (p *Fields) addEmbeddedAssessment(docs *ceremony.Documents, alertHeader *hotline.Header, embedded *hotline.Statement) {
	p.addLabelledRow("released-by", p.Say("not-released"))
	p.addUntranslatedValue("assessment", embedded.ID.String())
	for _, id := range embedded.Header.Authors {
		p.addLabelledRow("assessed-by", home.AuthorName(docs, p.Book, alertHeader.From, id))
	}
	p.addVerdictAndDisposition(docs, &embedded.Header)
	p.addUntranslatedValue("assessed", p.Clock(embedded.Header.Assessed))
}

// AddRetraction adds that a statement was retracted, when and why.
func (p *Fields) AddRetraction(r *desk.Retraction) *Fields {
	if r == nil {
		return p
	}
	if r.Corrected {
		p.addLabelledRow("mark", strings.Join(prose.Corrected(p.Book, r.Wrong), ". "))
		return p
	}
	p.addLabelledRow("mark", p.Say("retracted-by", "time", p.Clock(r.Issued), "id", r.ID.Short(),
		"reason", p.Word(codebook.Reasons, string(r.Reason))))
	return p
}

// AddLoggedStatement adds a logged statement with its retraction, proofs and case.
func (p *Fields) AddLoggedStatement(docs *ceremony.Documents, v *desk.ShowView, st *hotline.Statement,
	body hotline.Body) *Fields {
	p.AddStatement(docs, st, body)
	p.AddRetraction(v.Item.Retracted)
	if body == nil || st.Carried() != nil && history.FactsOf(body) == nil {
		p.addLabelledRow("body", p.Say("hidden", "why", prose.OneLine(v.Unreadable)))
	}
	p.AddProofs(docs, v, st)
	p.AddCase(v)
	return p
}

// AddProof adds whether the signatures are good. proof is Verified, or the cause.
func (p *Fields) AddProof(proof string) *Fields {
	if proof == home.Verified {
		p.addLabelledRow("signatures", p.Say("verified"))
		return p
	}
	p.addUntranslatedValue("signatures", prose.OneLine(proof))
	return p
}

// AddProofs adds all that is provable of a statement: its signatures, its indexes in the logs, and
// the state of its acknowledgement.
func (p *Fields) AddProofs(docs *ceremony.Documents, v *desk.ShowView, st *hotline.Statement) *Fields {
	p.AddProof(home.VerificationText(docs, st))
	p.addLogPositions(v)
	p.addRelays(v)
	return p
}

// addLogPositions adds the indexes of a statement in the logs, and the state of its
// acknowledgement.
func (p *Fields) addLogPositions(v *desk.ShowView) {
	p.addLabelledRow("here", p.Say("here", "index", decimal(v.Item.Index), "time", p.Clock(v.Item.Time),
		"direction", p.Word(codebook.Directions, string(v.Item.Direction))))
	for _, m := range []struct {
		mark hotline.Marks
		code string
	}{{hotline.MarkTimeUnproven, "time-unproven"}, {hotline.MarkSkewed, "skewed"},
		{hotline.MarkRevokedSince, "revoked-since"}} {
		if v.Marks&m.mark != 0 {
			p.addLabelledRow("mark", p.Word(codebook.Marks, m.code))
		}
	}
	place := func(name string, c *hotline.Claims) {
		if p.Plain {
			p.addUntranslatedValue(name, string(c.Party)+", "+p.Clock(c.Time))
			return
		}
		p.addLabelledRow(name, p.Say(name, "index", decimal(c.Index), "log", fmt.Sprintf("%s/%d", c.Party, c.Generation),
			"time", p.Clock(c.Time), "voters", decimal(c.Voters)))
	}
	if v.Tender != nil && !p.Plain {
		place("tender", v.Tender)
	}
	for i := range v.Receipts {
		place("receipt", &v.Receipts[i])
	}
	for _, h := range v.Handed {
		p.addLabelledRow("handed", p.Say("handed", "party", string(h.Party), "time", p.Clock(h.At), "by", h.By))
	}
	if v.Brought != "" {
		p.addLabelledRow("brought", p.Say("brought", "by", v.Brought, "party", string(v.Item.From)))
	}
	for _, a := range v.Item.Addressees {
		if a.Awaited != 0 {
			p.addLabelledRow("seat", p.FormatAwaitedSeats(a.Awaited))
		}
		stage := p.Stage(a.Stage)
		if !p.Plain {
			stage = p.Say("addressee", "stage", stage, "sequence", decimal(a.Sequence))
		}
		p.addRow("", p.Isolate(p.PartyName(a.Party)), stage)
	}
	command := "  (" + p.Isolate(codebook.Command(p.Book, "hotline ack "+v.Item.ID.Short())) + ")"
	if p.NoAck {
		command = ""
	}
	if a := v.Item.Ack; a != nil && a.Seats != 0 {
		p.addLabelledRow("seat", p.FormatAwaitedSeats(a.Seats))
	}
	switch a := v.Item.Ack; {
	case a == nil:
	case a.Acknowledged:
		p.addLabelledRow("acknowledged", p.Say("yes"))
	case a.Overdue:
		p.addLabelledRow("acknowledge", p.Say("overdue-since", "time", p.Clock(a.Deadline))+command)
	default:
		p.addLabelledRow("acknowledge", p.Say("by", "time", p.Clock(a.Deadline))+command)
	}
}

// addRelays adds a row for each party that has attested, with its signature, that it relayed our
// statement.
func (p *Fields) addRelays(v *desk.ShowView) {
	for _, w := range v.PassedOn {
		answer := p.Say("passed-answered")
		if w.Answer != "" {
			answer = p.Refusal(w.Answer)
		}
		p.addLabelledRow("way", p.Say("passed-on", "party", string(w.By), "time", p.Clock(w.Time), "to",
			string(w.To), "answer", answer))
	}
}

// AddCase adds the stage of a case, and its overdue duties.
func (p *Fields) AddCase(v *desk.ShowView) *Fields {
	if c := v.Case; c != nil {
		p.addLabelledRow("case", p.Isolate(c.ID.Key())+"  "+p.caseStage(c.Stage))
		if c.Seat != 0 {
			p.addLabelledRow("seat", p.Say("seat-has", "seat", p.Word(codebook.Seats, c.Seat.String())))
		}
		for _, l := range c.Lives {
			var words []string
			// A case without an assessment, such as one that an inquiry opened, has no parties to
			// warn.
			if l.Stage != "NOT-TOLD" || c.Assessed != 0 {
				words = append(words, p.pairStage(l.Stage))
			}
			for _, m := range l.Marks {
				words = append(words, p.Word(codebook.Stages, m))
			}
			if words != nil {
				p.addRow("", p.Isolate(string(l.Teller)+" → "+string(l.Told)), strings.Join(words, ", "))
			}
		}
		if c.Detected != 0 {
			p.addTime("detected", c.Detected)
			p.addTime("adopted", c.Opened)
			p.addTime("assessed", c.Assessed)
		}
	}
	for i := range v.Late {
		p.addLabelledRow("late", p.formatOverdue(&v.Late[i]))
	}
	return p
}

// formatOverdue returns an overdue duty with the time when it was done and the reason, as far as
// they are known.
func (p *Fields) formatOverdue(l *desk.LateView) string {
	parts := []string{p.Duty(l.Class) + " " + p.Isolate(strings.TrimSpace(l.Subject.Short()+" "+string(l.Peer))) +
		p.DutySeatSuffix(l.Seat),
		p.Say("overdue-since", "time", p.Clock(l.Due)), p.Say("at-entry", "index", decimal(l.Entry))}
	if l.Done != 0 {
		parts = append(parts, p.Say("done", "time", p.Clock(l.Done)))
	}
	if l.Reason != "" {
		parts = append(parts, p.Word(codebook.Reasons, string(l.Reason)))
	}
	return strings.Join(parts, ", ")
}

// AddDisclaimers adds remarks about the limits of a statement's meaning. v is nil where
// only the statement is known.
func (p *Fields) AddDisclaimers(h *hotline.Header, body hotline.Body, v *desk.ShowView) *Fields {
	if text := p.untypedIndicatorsWarning(body); text != "" && v == nil {
		// Warn about unrecognised indicators only before signing, while the author can still
		// correct them.
		p.addLabelledRow("mark", text)
	}
	switch h.Status {
	case hotline.Exercise:
		p.addFixedRemark("exercise")
	case hotline.Test:
		p.addFixedRemark("test")
	}
	if h.Kind == hotline.KindAutomaticAlert {
		p.addFixedRemark("automatic")
	}
	if h.Kind == hotline.KindFinding {
		p.addFixedRemark("finding")
	}
	if len(h.Outcomes) > 0 || h.Confirms != 0 {
		p.addRow("", "", p.Say("claims"))
	}
	if v != nil && len(v.Receipts) > 0 {
		p.addFixedRemark("receipt")
	}
	if h.Kind == hotline.KindAcknowledgement || v != nil && hasAcknowledgement(&v.Item) {
		p.addFixedRemark("acknowledgement")
	}
	if v != nil && history.FactsOf(body) != nil { // it is for readers, and only puzzles the officer who signs
		p.addFixedRemark("territory")
	}
	if p.Language() != codebook.English {
		p.addFixedRemark("codes")
	}
	return p
}

// hasAcknowledgement reports whether a person of any side has acknowledged the statement.
func hasAcknowledgement(it *desk.InboxItem) bool {
	return it.Ack != nil && it.Ack.Acknowledged ||
		slices.ContainsFunc(it.Addressees, func(a desk.AddresseeView) bool { return a.Stage == desk.StageAcknowledged })
}

// addTime adds a time, unless it is zero.
func (p *Fields) addTime(label string, t hotline.Time) {
	if t != 0 {
		p.addUntranslatedValue(label, p.Clock(t))
		row := &p.Rows[len(p.Rows)-1]
		row.At, row.Local = t, p.localSuffix(t)
	}
}

// addUntranslatedValue adds a value that is the same in every language.
func (p *Fields) addUntranslatedValue(label, value string) { p.addLabelledRow(label, p.Isolate(value)) }

// addFreeText adds free text as its author wrote it, with the language that the author named.
func (p *Fields) addFreeText(label, language, text string) {
	name := p.Label(label)
	if language = prose.LanguageOf(text, language); language != "" {
		name += " (" + p.Isolate(language) + ")"
	}
	p.addQuote(label, name, text)
	p.addTranslation(text)
}

// addTranslation adds a row if a text has phrases, or lines that a desk has written.
func (p *Fields) addTranslation(text string) {
	if translated := prose.Translate(p.Book, text); translated != "" {
		p.addLabelledRow("translation", translated)
	}
}

// TranslateDecisionText returns a decision question or an always-notifiable item of a convention in
// the language of b. The convention's own translation comes first. The codebook translates the
// default wording, which also serves conventions before suite 3. Any other text stays as it was
// agreed.
func TranslateDecisionText(b *codebook.Book, c *hotline.Convention, agreedText string) string {
	return cmp.Or(c.Translate(agreedText, string(b.Language())), b.DefaultInstrument(agreedText))
}
