package board

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
)

// Saying is one thing that a state has said. It has only what a code or a fixed phrase says, and
// the state's own words apart from that.
type Saying struct {
	// Code says what was said, such as "declined". The codebook has a text for each.
	Code      string
	From      hotline.Party
	Statement *casefile.Statement // nil if it was not read
	IsWord    bool                // it is its author's last word on the traffic
	IsEarlier bool                // it is an answer that its author gave before that word
	Corrects  bool                // the source that it names replaces a wrong one
	Tone      Tone

	Further  hotline.Party     // the state that Code speaks of, or ""
	Ground   uint8             // of a refusal
	Outcomes []hotline.Outcome // beyond what Code says; one without a result is being worked on
	Claim    Claim             // what its author calls the event
	Others   int               // counts its author's messages that the table lacks
	Former   *Saying           // what it called the event before, or nil

	// Label is that of all the above. It is 0 for a statement that is only named.
	Label hotline.TLP
}

// Quote returns the author's own words, without the phrases that Code tells already.
func (x *Saying) Quote() Quote {
	st := x.Statement
	if st == nil || x.isRemark() && st.Kind != hotline.KindRetract {
		return Quote{}
	}
	text := prose.WordsBeyondCodes(st, history.TextOf(st.Body), history.LanguageOf(st.Body))
	isTold := text == casefile.PhraseStopped && st.SaysStopped() || st.Says() != 0 && text == casefile.Phrase(st.Says())
	if x.IsWord && isTold {
		text = ""
	}
	return Quote{text, labelOf(st.TLP)}
}

// Claim is a state's own word on an event. It has the codes of the facts, and each may be 0.
type Claim struct{ Nature, Actor uint8 }

// Quote is a state's own text.
type Quote struct {
	Text  string
	Label hotline.TLP
}

// Tone marks what a reader must not miss.
type Tone string

// The tones.
const (
	Grave Tone = "grave" // a refusal, or traffic that its victim still sees
	Good  Tone = "good"  // the victim has seen the end, and nothing casts doubt on that
)

// The codes of a saying that is neither a last word nor a remark.
const (
	codeClaim      = "claim"
	codeInterim    = "interim"
	codeReply      = "reply"
	codeDenied     = "denied"
	codeOther      = "other" // a statement that is named by its kind
	codeCorrection = "correction"
	codeWithheld   = "withheld"
	codeAdmitted   = "admitted" // an adviser, whose finding follows
	codeAdmits     = "admits"   // an adviser, whose finding we do not have
)

// At returns when the saying was logged, or 0.
func (x *Saying) At() hotline.Time { return cmp.Or(x.Statement, new(casefile.Statement)).Time }

// isMessage reports whether the saying only names a statement that passes no turn.
func (x *Saying) isMessage() bool {
	return x.Label == 0 && slices.Contains([]string{codeOther, codeCorrection, string(history.NewerMessage)}, x.Code)
}

func (x *Saying) isUrgentMessage() bool {
	return x.Code == string(history.NewerMessage) && x.Statement.Precedence <= hotline.Immediate
}

// isRemark reports whether the saying tells that an earlier one may no longer hold.
func (x *Saying) isRemark() bool { return x.Label == 0 && !x.isMessage() }

func newSaying(code string, x *casefile.Statement) Saying {
	return Saying{Code: code, From: x.From, Statement: x, Label: labelOf(x.TLP)}
}

func wordOf(w casefile.LastWord, a *casefile.Attack) Saying {
	code, further := prose.MeaningOf(w, a)
	x := newSaying(string(code), w.Statement)
	if (code == prose.WordWarns || code == prose.WordReports) && prose.SpeaksOfIncident(w, a) {
		x.Code += "-incident" // the others read alike for an attack
	}
	x.IsWord, x.Further = true, further
	x.Ground = hotline.AsReply(w.Body).Ground
	x.Outcomes = slices.DeleteFunc(slices.Clone(w.Outcomes), func(o hotline.Outcome) bool { return o.Request == hotline.RequestStop })
	seesTraffic := w.Means == casefile.SeesTraffic || w.Means == casefile.SeesTrafficAndAsks
	switch isNewer := a.LastWords[0].Statement == w.Statement; {
	case w.Answer == casefile.Declined, seesTraffic && isNewer && a.GoesOn():
		x.Tone = Grave
	case w.Means == casefile.SeesEnd && a.Traffic == casefile.Ended:
		x.Tone = Good
	}
	return x
}

func answerOf(st *casefile.Statement) Saying {
	x := newSaying(codeReply, st)
	x.Ground, x.Outcomes = hotline.AsReply(st.Body).Ground, st.Outcomes
	switch {
	case st.Kind != hotline.KindReply:
		x.Code = codeOther
	case st.Disposition == hotline.Denied:
		x.Code, x.Tone = codeDenied, Grave
	case !st.Disposition.Concludes():
		x.Code = codeInterim
	}
	return x
}

// messageOf names a statement that passes no turn. A correction speaks through its main statement,
// because its other parts repeat the words that it corrects.
func messageOf(f *casefile.File, st *casefile.Statement) Saying {
	for _, c := range f.Corrections() {
		if c.Main == st || slices.Contains(c.Restatements, st) {
			return Saying{Code: codeCorrection, From: st.From, Statement: c.Main}
		}
	}
	if st.Kind == hotline.KindText {
		return Saying{Code: string(history.NewerMessage), From: st.From, Statement: st}
	}
	return Saying{Code: codeOther, From: st.From, Statement: st}
}

// correctsSource reports whether a statement is a part of a correction that takes back an address.
func (s *Situation) correctsSource(st *casefile.Statement) bool {
	isAddress := func(value string) bool { return ipaddr.Of(value).IsValid() }
	for _, f := range s.files() {
		for _, c := range f.Corrections() {
			if slices.Contains(c.Parts(), st) {
				return slices.ContainsFunc(prose.AllWrong(c), isAddress)
			}
		}
	}
	return false
}

// withUnsettled adds to an interim reply what its author still works on, unless a later reply has
// followed. Whether the traffic was stopped is told by the row itself.
func (s *Situation) withUnsettled(x Saying) Saying {
	for _, f := range s.files() {
		if q := history.RequestAnsweredBy(f, x.Statement); q != nil && q.Answer == x.Statement {
			open := slices.DeleteFunc(history.Unsettled(f, x.Statement), func(o hotline.Outcome) bool { return o.Request == hotline.RequestStop })
			x.Outcomes = slices.Concat(x.Outcomes, open)
		}
	}
	return x
}

// answersMatter reports whether a state's newest answer is about consultations or help. It stands
// only with its request, or it would pass for the answer to a later one.
func answersMatter(last *history.LastAnswer) bool {
	return last.Answer != nil && last.Request != nil &&
		(last.Request.Kind == hotline.KindConsult || last.Request.Kind == hotline.KindAssistanceRequest)
}

// addSayings fills both cells of a line.
func (s *Situation) addSayings(l *Line) {
	self, a := s.list.Self(), l.Attack
	add := func(x Saying) {
		cell := &l.They
		if x.From == self {
			cell = &l.We
		}
		isSame := func(y Saying) bool { return y.Statement == x.Statement }
		switch {
		case !x.isRemark() && (slices.ContainsFunc(*cell, isSame) || s.isBelowTable(x.Statement.ID)):
		case s.allows(x.Label):
			*cell = append(*cell, x)
		default:
			*cell = append(*cell, Saying{Code: codeWithheld, From: x.From})
		}
	}
	for _, w := range a.LastWords {
		x := wordOf(w, a)
		x.Corrects = w.Means == casefile.NamesSource && s.correctsSource(w.Statement)
		add(s.withUnsettled(x))
	}
	for _, last := range l.Row.Answers {
		if last.From != l.State && (last.From != self || last.To != l.State) {
			continue
		}
		answer := last.Answer
		if answersMatter(&last) {
			answer = nil
			if a.Stop != nil && last.From == a.Other {
				answer = a.Stop.Answer // the later answer about a meeting must not hide this one
			}
		}
		if answer != nil {
			add(s.withUnsettled(answerOf(answer)))
		}
		if last.Message != nil {
			add(messageOf(l.Row.File, last.Message))
		}
	}
	for _, r := range l.remarks() {
		x := Saying{Code: string(r.Kind), From: r.Party, Statement: r.About}
		if r.Kind == history.NewerMessage {
			x = messageOf(l.Row.File, r.About)
		}
		add(x)
	}
	// The row has none of our messages. Without this one, the next shift would read that we have
	// said nothing, or would miss what we have told the state.
	ours := history.LastAnswerBetween(l.Row.File, self, l.State).Message
	if ours != nil && a.Holds(ours) && (ours.Kind == hotline.KindText || l.We == nil) {
		add(messageOf(l.Row.File, ours))
	}
	keepUrgent := func(cell *[]Saying, from, to hotline.Party) { // a greeting must not hide a threat
		urgent, count := history.FreeMessages(l.Row.File, a, from, to)
		if urgent != nil {
			add(messageOf(l.Row.File, urgent))
		}
		countOtherMessages(*cell, count)
	}
	keepUrgent(&l.They, l.State, self)
	keepUrgent(&l.We, self, l.State)
	l.They = s.completeCell(l.They, l.State, a)
	l.We = s.completeCell(l.We, self, a)
}

// countOtherMessages lets one message of a cell say how many of count the cell lacks.
func countOtherMessages(cell []Saying, count int) {
	var last *Saying
	for n := range cell {
		if x := &cell[n]; x.Code == string(history.NewerMessage) {
			last, count = x, count-1
		}
	}
	if last != nil {
		last.Others = max(0, count)
	}
}

// remarks returns those remarks on the line's row that belong into one of its cells.
func (l *Line) remarks() []history.Remark {
	of := &l.Row.First
	if l.Role == Victim && l.State != of.Victim {
		of = l.Attack
	}
	all := history.RemarksOn(of)
	if !of.GoesOn() { // the end may rest on the answer that was retracted
		all = append(all, history.RetractedAnswers(of)...)
	}
	return slices.DeleteFunc(all, func(r history.Remark) bool {
		isOursInFirst := r.Party == l.Attack.Peer(l.State) && l.Attack == of
		return r.Party != l.State && !isOursInFirst
	})
}

// completeCell adds what a side calls the event, and puts its last word before the rest.
func (s *Situation) completeCell(cell []Saying, side hotline.Party, a *casefile.Attack) []Saying {
	if claim := claimOf(side, a); claim.Statement != nil && s.allows(claim.Label) {
		n := slices.IndexFunc(cell, func(x Saying) bool { return x.Statement == claim.Statement && !x.isRemark() })
		switch {
		case n < 0:
			cell = append(cell, claim)
		case cell[n].isMessage():
			cell[n] = claim
		default:
			cell[n].Claim, cell[n].Former = claim.Claim, claim.Former
			cell[n].Label = hotline.StrictestTLP(cell[n].Label, claim.Label)
		}
	}
	place := func(x Saying) uint64 {
		switch {
		case x.IsWord:
			return 0
		case x.Statement == nil:
			return ^uint64(0)
		}
		return 1 + x.Statement.Index
	}
	slices.SortStableFunc(cell, func(x, y Saying) int { return cmp.Compare(place(x), place(y)) })
	for n := range cell {
		x := &cell[n]
		isAnswer := slices.Contains([]string{codeReply, codeInterim, codeDenied}, x.Code) && !x.IsWord
		x.IsEarlier = isAnswer && cell[0].IsWord && x.Statement.Signed() < cell[0].Statement.Signed()
	}
	return cell
}

// claimOf returns what one side calls the event, if that is news: that it is or was an accident, or
// who is behind it. Otherwise the result has no statement.
func claimOf(side hotline.Party, a *casefile.Attack) (claim Saying) {
	var said []*casefile.Statement
	var now Claim
	var former *Saying
	if n := slices.IndexFunc(a.Natures, func(n casefile.Nature) bool { return n.From == side }); n >= 0 {
		nature := a.Natures[n]
		said, now.Nature = append(said, nature.Statement), nature.NatureCode()
		if x := nature.Former; x != nil {
			former = &Saying{Statement: x, Claim: Claim{Nature: x.NatureCode()}, Label: labelOf(x.TLP)}
		}
	}
	if x, actor := assessedActor(side, a); x != nil {
		said, now = append(said, x), Claim{cmp.Or(now.Nature, x.NatureCode()), actor}
	}
	if said == nil {
		return claim
	}
	claim = newSaying(codeClaim, slices.MaxFunc(said, func(x, y *casefile.Statement) int { return cmp.Compare(x.Signed(), y.Signed()) }))
	claim.Claim, claim.Former = now, former
	for _, x := range said {
		claim.Label = hotline.StrictestTLP(claim.Label, labelOf(x.TLP))
	}
	if former != nil {
		claim.Label = hotline.StrictestTLP(claim.Label, former.Label)
	}
	return claim
}

// assessedActor returns whom a side now holds responsible, and its statement that first says so. It
// returns nil if the side's newest facts assess no actor.
func assessedActor(side hotline.Party, a *casefile.Attack) (since *casefile.Statement, actor uint8) {
	for _, x := range a.Lists {
		if x.From != side {
			continue
		}
		if facts := history.FactsOf(x.Body); facts != nil && facts.Actor != 0 && facts.Actor != actor {
			since, actor = x, facts.Actor
		}
	}
	if prose.SaysNothing(schema.Actor, actor) {
		return nil, 0
	}
	return since, actor
}

// addOthers adds the answers and messages of the states that have no line, such as an adviser.
func (s *Situation) addOthers() {
	add := func(x Saying) {
		if !s.isBelowTable(x.Statement.ID) && s.allows(x.Label) {
			s.Others = append(s.Others, x)
		}
	}
	for _, a := range s.Rows {
		for _, last := range a.Answers {
			hasLine := slices.ContainsFunc(s.Lines, func(l *Line) bool { return l.Row == a && l.State == last.From })
			if hasLine || last.From == s.list.Self() {
				continue
			}
			if last.Answer != nil && !answersMatter(&last) {
				add(answerOf(last.Answer))
			}
			if last.Message != nil {
				add(messageOf(a.File, last.Message))
			}
		}
	}
}

// addAdmissions adds each state's newest admission of each adviser, and the newest finding on it.
// Until that comes, the other side can still show the adviser its own evidence.
func (s *Situation) addAdmissions() {
	type pair struct{ asker, adviser hotline.Party }
	for _, f := range s.files() {
		pairOf := func(st *casefile.Statement) pair {
			if a, ok := st.Body.(*hotline.Admission); ok {
				return pair{st.From, a.Adviser}
			}
			return pair{cmp.Or(f.Find(st.Re), st).From, st.From}
		}
		for _, all := range seq.Group(f.Standing(hotline.KindAdmission, hotline.KindFinding), pairOf) {
			var admission, finding *casefile.Statement
			for _, st := range all {
				if st.Kind == hotline.KindFinding {
					finding = st
				} else if st.Body != nil {
					admission = st
				}
			}
			if admission != nil && s.allows(labelOf(admission.TLP)) {
				x := newSaying(codeAdmits, admission)
				x.Further = pairOf(admission).adviser
				if finding != nil && finding.Index > admission.Index {
					x.Code = codeAdmitted
				}
				s.Others = append(s.Others, x)
			}
			if finding != nil && s.allows(labelOf(finding.TLP)) {
				s.Others = append(s.Others, answerOf(finding))
			}
		}
	}
}

func (s *Situation) isBelowTable(id hotline.ID) bool {
	return s.isMatter(id) || slices.ContainsFunc(s.Others, func(x Saying) bool { return x.Statement.ID == id })
}

func (s *Situation) isMatter(id hotline.ID) bool {
	return slices.ContainsFunc(s.Matters, func(m *Matter) bool { return m.tells(id) })
}
