package compose

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
)

// completeInquiryOrReply adds the parts of a body that belong to requests, and checks the codes
// against the inquiry that they refer to.
func (s *Composer) completeInquiryOrReply(m *Message, in *form.Input) error {
	switch b := m.Body.(type) {
	case *hotline.Inquiry:
		b.PassOn = b.PassOn || in.PassOn
		if s.From.Onward != nil && in.Refers.Onward == "" {
			return s.fillRepeatedInquiry(m, b, in)
		}
		return s.fillOnwardInquiry(m, b, in)
	case *hotline.Information:
		if s.From.Onward != nil && m.Confirms != hotline.TrafficEnded {
			if err := passNewRowsOn(s, m); err != nil {
				return err
			}
		}
	case *hotline.Words:
		if m.Kind != hotline.KindReply {
			return nil
		}
		r := in.Details
		if r.LeadsTo == s.Party() {
			return fault.SayWrong(schema.LeadsTo, "own-party", "party", s.Party())
		}
		book := form.CodebookFor(b.Language)
		if b.Text == prose.OutcomesAsText(book, m.Outcomes, 0) || b.Text == book.Text("phrase.investigating") {
			b.Text = cmp.Or(sayWhoseResult(s, m, r.Ground, book), b.Text) // the officer has written no words
		}
		if r.Language, r.Text = b.Language, b.Text; r != hotline.AsReply(b) {
			m.Body = &r
		}
		request := s.From.Find(*m.Re)
		if in.Attendance != 0 && request.Kind != hotline.KindConsult {
			return fault.SayWrong(prose.AttendanceField, "no-call")
		}
		if n := history.TrafficOf(request.Body).Omitted; n > 0 && form.HasOutcomeWithResult(m.Outcomes, hotline.ResultDone) {
			m.addRemark("reply-sample", "count", strconv.FormatUint(n, 10))
		}
		return checkOutcomes(m, request.Statement.Header.Requests)
	}
	if m.Confirms != 0 {
		return s.completeWordOnTraffic(m, in)
	}
	return nil
}

// completeWordOnTraffic finds the inquiry for a confirmation that names only its case. The ledger
// takes one only after a reply, so until then the word is the fixed phrase.
func (s *Composer) completeWordOnTraffic(m *Message, in *form.Input) error {
	f, says := m.known.Case.File, m.Confirms
	var about *casefile.Statement
	if m.Re != nil {
		about = f.Find(*m.Re)
		if newer := repliedInsteadOf(f, about); newer != nil {
			about, m.Re = newer, &newer.ID
		}
		if about != nil && about.Kind == hotline.KindThirdPartyReport {
			m.sayAsPhrase()
		} else if s.awaitsLostReply(f, about, m.To) {
			m.Re = nil // the new log does not know it
			m.sayAsPhrase()
		}
	} else {
		words := append(f.Words(s.Party()), f.Attacks()...) // those also have a third state's report
		n := slices.IndexFunc(words, func(w casefile.Attack) bool {
			return w.Victim == s.Party() && slices.Equal(m.To, []hotline.Party{w.Other})
		})
		if n < 0 {
			return fault.WithHint(fault.SayWrong(schema.Re, "not-own-inquiry"),
				"hotline inbox --kind alert,inquiry lists them; give --to if the case has several parties")
		}
		if about = words[n].About; f.Confirmable(s.Party(), m.To[0]) == about {
			m.Re = &about.ID
		} else {
			m.sayAsPhrase()
		}
	}
	// That the traffic continues is as urgent as the inquiry or warning. Its end need not wake
	// anyone.
	if says == hotline.TrafficContinues && in.Precedence == 0 && about != nil {
		m.Precedence = min(m.Precedence, about.Precedence)
	}
	return nil
}

// awaitsLostReply reports whether a statement, which may be nil, is our inquiry to a party that has
// lost it before any reply.
func (s *Composer) awaitsLostReply(f *casefile.File, x *casefile.Statement, to []hotline.Party) bool {
	if x == nil || x.Kind != hotline.KindInquiry || x.From != s.Party() || len(to) != 1 {
		return false
	}
	return f.Confirmable(s.Party(), to[0]) == nil && f.AbsenceOf(s.Viewpoint(), to[0], x.ID).HasLostLog()
}

// repliedInsteadOf returns the corrected version of an inquiry, if only that has got a reply. The
// inquiry may be nil.
func repliedInsteadOf(f *casefile.File, inquiry *casefile.Statement) *casefile.Statement {
	hasReply := func(q *casefile.Statement) bool {
		return slices.ContainsFunc(f.Statements, func(x *casefile.Statement) bool {
			return x.Kind == hotline.KindReply && x.Re == q.ID
		})
	}
	if current := f.Current(inquiry); current != inquiry && hasReply(current) && !hasReply(inquiry) {
		return current
	}
	return nil
}

func (m *Message) saysContinues() bool {
	return cmp.Or(m.Confirms, casefile.PhraseIn(m.Kind, m.Body)) == hotline.TrafficContinues
}

// stillSeen returns the rows of the addresses that we see although the addressee has taken them
// back. Without an answer those stay that we dispute already, so that a script unblocks nothing.
func (m *Message) stillSeen(answer []string) (t hotline.Traffic, _ error) {
	replaced := history.ReplacedBy(m.known.Case, m.To[0])
	for _, typed := range answer {
		if !slices.ContainsFunc(replaced, func(l indicators.Listing) bool { return history.Names(l.Row.Source, typed) }) {
			return t, fault.SayWrong(schema.StillSeen, "not-taken-back", "text", prose.OneLine(typed))
		}
	}
	for _, l := range replaced {
		names := func(typed string) bool { return history.Names(l.Row.Source, typed) }
		if slices.ContainsFunc(answer, names) || answer == nil && history.IsDisputed(&l) {
			t.Rows = append(t.Rows, l.Row)
		}
	}
	return t, nil
}

// addDisputedRemark tells a victim who says that the traffic continues which values that keeps
// blocked against the word of their owner, and which it does not.
func (m *Message) addDisputedRemark() {
	if !m.saysContinues() || len(m.To) == 0 {
		return
	}
	c, listed := m.known.Case, casefile.Listed(m.Body)
	var kept, dropped []string
	for _, l := range history.ReplacedBy(c, m.To[0]) {
		if slices.Contains(listed, l.Row.Source) || m.Kind == hotline.KindText && history.IsDisputed(&l) {
			kept = append(kept, l.Row.Source)
		} else {
			dropped = append(dropped, l.Row.Source)
		}
	}
	namesOthers := len(c.ReportedBy(m.To[0]).Rows) > 0
	for _, l := range c.Addresses() {
		if l.RetractedBy != "" && l.Report.Party == string(c.Self) && (l.Row.Source == "" || !namesOthers) {
			kept = append(kept, cmp.Or(l.Row.Source, l.Indicator, l.Network))
		}
	}
	m.addListRemark("blocked-again", kept)
	m.addListRemark("not-relisted", seq.Without(dropped, kept...))
}

// sayAsPhrase turns a confirmation into its phrase, which follows any words of the officer.
func (m *Message) sayAsPhrase() {
	b, phrase := m.Body.(*hotline.Information), casefile.Phrase(m.Confirms)
	if b.Text == prose.OutcomesAsText(form.CodebookFor(b.Language), nil, m.Confirms) {
		b.Text, b.Language = phrase, string(codebook.English)
	} else {
		b.Text += "\n" + phrase
	}
	m.Confirms = 0
}

// whoseResult has the sentence that we sign when we pass back a further state's "no". The codes of
// a reply cannot say whose result it is, so without it the victim would take the "no" for ours.
var whoseResult = map[hotline.Result]codebook.Key{hotline.ResultRefused: "write.refused-further",
	hotline.ResultNotOurs: "write.disowned-further", hotline.ResultNotFound: "write.not-found-further"}

// LacksAttribution reports whether a reply that passes back a further state's result needs a
// sentence of whoseResult, and does not have it. An officer's own words replace that sentence.
func LacksAttribution(r hotline.Reply, theirs hotline.Result) bool {
	sentence, needed := whoseResult[theirs]
	return needed && !strings.Contains(r.Text, form.CodebookFor(r.Language).Text(sentence))
}

// sayWhoseResult returns the text to propose for a reply that passes back a further state's "no",
// and otherwise "".
func sayWhoseResult(s *Composer, m *Message, ground uint8, book *codebook.Book) string {
	var lines []string
	back := s.From.PassBack
	if form.HasOutcomeWithResult(m.Outcomes, hotline.ResultRefused) && m.passesRefusalBack(back, ground) {
		// The victim may have to turn to that state. We name it only if we have named it before.
		if back.Party == s.From.Case.File.Between(m.To[0], s.Party()).LeadsTo {
			lines = append(lines, codebook.WithoutIsolates(book.Text("write.refused-by", "party", string(back.Party))))
		}
		lines = append(lines, book.Text(whoseResult[hotline.ResultRefused]))
		if back.Ground == "other" { // which tells the victim to look for the reason in our text
			lines = append(lines, book.Text("write.reason-not-passed"))
		}
	}
	if back != nil && form.HasOutcomeWithResult(m.Outcomes, hotline.ResultNotFound) {
		for _, theirs := range seq.Unique(back.AsNotFound) {
			lines = append(lines, book.Text(whoseResult[theirs]))
		}
	}
	return strings.Join(lines, "\n")
}

// passesRefusalBack reports whether all refusals in a reply are those of a further party. An
// officer who gives another ground than that party did refuses in our own name.
func (m *Message) passesRefusalBack(back *history.ReplyState, ground uint8) bool {
	if back == nil || back.OwnRefusal {
		return false
	}
	if back.Ground != "" && ground != 0 && back.Ground != form.GroundWords[ground-1] {
		return false
	}
	return !slices.ContainsFunc(m.Outcomes, func(o hotline.Outcome) bool {
		return o.Result == hotline.ResultRefused && !slices.Contains(back.Outcomes, history.Outcome{Request: o.Request, Result: o.Result})
	})
}

// checkOutcomes refuses what the ledger would refuse, but before a second officer is called, and
// names the answer to correct.
func checkOutcomes(m *Message, requests []hotline.Request) error {
	h := m.Header()
	for _, r := range h.Answered() {
		if !slices.Contains(requests, r) {
			return fault.SayWrong(schema.Outcome, "not-requested", "request", r.String())
		}
	}
	for _, r := range requests {
		if m.Disposition.Concludes() && !slices.Contains(h.Answered(), r) {
			return fault.WithHint(fault.SayWrong(form.OutcomePrefix+r.String(), "outcome-missing", "request", r.String()),
				"add --outcome "+r.String()+"=RESULT, or give --disposition interim")
		}
	}
	return nil
}

// fillOnwardInquiry copies the observations and coded facts of a received inquiry into q,
// which forwards it.
//
// The new inquiry opens its own case, because the id of the first case would name the victim. It
// refers to the first inquiry only by its hash, by which we find that inquiry again when the
// further party replies.
func (s *Composer) fillOnwardInquiry(m *Message, q *hotline.Inquiry, in *form.Input) error {
	if s.From.Onward == nil {
		if in.ReplaceObservations {
			return fault.SayWrong(schema.ReplaceObservations, "only-onward")
		}
		return nil
	}
	st, asked := s.From.Onward.Statement, s.From.Onward.Body.(*hotline.Inquiry)
	if m.Re != nil || m.Case != nil || m.Hit != nil {
		return fault.SayWrong(schema.Onward, "onward-alone")
	}
	m.Re = &st.ID
	if in.TLP == 0 {
		m.setDefaultTLP(hotline.StrictestTLP(st.Header.TLP, hotline.TLPAmber, in.Quoted))
	}
	q.Incident, q.Severity = cmp.Or(q.Incident, asked.Incident), cmp.Or(q.Severity, asked.Severity)
	if len(hotline.TrafficOf(q).Rows) == 0 {
		m.addRemark("onward-no-address", "parties", prose.JoinParties(m.To))
	}
	remarkOnSecondCase(s, m)
	if asked.PassOn && len(q.Typed) == 0 {
		wrong := takenBackIn(s.From.Earlier.File, s.From.Onward)
		q.Typed = slices.DeleteFunc(slices.Clone(asked.Typed), func(x hotline.Indicator) bool {
			return slices.Contains(wrong, x.Value)
		})
	}
	if in.ReplaceObservations {
		return nil
	}
	return s.passRowsOn(m, 0)
}

// fillRepeatedInquiry adds to q, our next request to a further state, that the victim has asked
// again, and the rows with which it did. With the old rows alone, that state would answer that it
// has stopped them already.
func (s *Composer) fillRepeatedInquiry(m *Message, q *hotline.Inquiry, in *form.Input) error {
	const maxQuestions = 16 // of an inquiry
	if in.TLP == 0 {
		m.setDefaultTLP(hotline.StrictestTLP(m.TLP, s.From.Onward.Label()))
	}
	if n := len(q.Questions); n > 0 && n < maxQuestions {
		q.Questions = append(q.Questions, form.CodebookFor(q.Language).Text("write.onward-goes-on"))
	}
	return s.passRowsOn(m, m.known.Case.File.Opening().Index)
}

// remarkOnSecondCase warns if we have forwarded an earlier request of the same victim and case to
// the same state. That state cannot tell that both concern one attack.
func remarkOnSecondCase(s *Composer, m *Message) {
	for _, f := range s.From.Further {
		ours, theirs := f.Opening(), s.From.Earlier.Find(f.Origin(s.Party()))
		isEarlier := theirs != nil && theirs.ID != s.From.Onward.ID && theirs.From == s.From.Onward.From
		if isEarlier && f.Stands(ours) && seq.Overlap(ours.To, m.To) && seq.Overlap(ours.Requests, m.Requests) {
			m.addRemark("onward-again", "id", ours.ID.Short(), "parties", prose.JoinParties(ours.To))
			return
		}
	}
}

// passNewRowsOn adds to a message for a further state the rows that the victim has listed since we
// forwarded its request. In any other case, they would reach a state that they do not concern.
func passNewRowsOn(s *Composer, m *Message) error {
	forwarded := s.From.Earlier.Find(m.known.Case.File.Origin(s.Party()))
	if forwarded == nil || forwarded.From != s.From.Onward.From {
		return fault.SayWrong(schema.Case, "onward-case")
	}
	m.Precedence = min(m.Precedence, s.From.Earlier.File.Urgency(s.From.Onward.From))
	return s.passRowsOn(m, m.known.Case.File.Opening().Index)
}

// passRowsOn adds the rows that the state which asked us has listed since an index of our log. A
// row keeps its target only if its own statement allows that. Withhold sees to the labels.
func (s *Composer) passRowsOn(m *Message, since uint64) error {
	all := hotline.TrafficOf(m.Body)
	var wrong []string
	var omitted uint64
	for _, e := range s.From.Copied() {
		if e.Index < since {
			continue
		}
		theirs := hotline.TrafficOf(e.Body)
		omitted = max(omitted, theirs.Omitted)
		if q, ok := e.Body.(*hotline.Inquiry); !ok || !q.PassOn {
			theirs = theirs.WithoutTargets()
			theirs.Rows = seq.Without(theirs.Rows, all.WithoutTargets().Rows...)
		}
		wrong = seq.Union(wrong, takenBackIn(s.From.Earlier.File, e))
		theirs.Rows = slices.DeleteFunc(slices.Clone(theirs.Rows), func(r hotline.TrafficRow) bool {
			return slices.Contains(wrong, r.Source)
		})
		all = MergeSamples(all, theirs)
		history.ReadUndated(&m.undated, e.Body)
	}
	all = s.addSourcesOfOurOwn(m, all)
	if since > 0 { // If not all rounds fit, the oldest rows are cut.
		all.Rows = slices.SortedStableFunc(slices.Values(all.Rows), func(a, b hotline.TrafficRow) int {
			return cmp.Compare(max(b.First, b.Last), max(a.First, a.Last))
		})
	}
	m.addListRemark("onward-wrong", wrong)
	if omitted > 0 {
		m.addRemark("onward-sample", "count", strconv.FormatUint(omitted, 10))
	}
	return s.setTraffic(m, all, m.To, nil)
}

// addSourcesOfOurOwn adds to the rows of a forwarded request those sources of the attack that only
// we have listed, as after a correction of our warning. Their targets are the victim's, and stay
// out. So does a source under a stricter label than the request has, which a remark then names.
func (s *Composer) addSourcesOfOurOwn(m *Message, t hotline.Traffic) hotline.Traffic {
	if m.Kind != hotline.KindInquiry || !slices.Contains(m.Requests, hotline.RequestStop) {
		return t
	}
	f := s.From.Earlier.File
	hasSource := func(source string) bool {
		return slices.ContainsFunc(t.Rows, func(row hotline.TrafficRow) bool { return row.Source == source })
	}

	var strict []string
	for _, x := range f.Between(s.From.Onward.From, s.Party()).Lists {
		if x.From != s.Party() || x.Body == nil {
			continue
		}
		wrong, label := f.WrongIn(x), cmp.Or(x.TLP, hotline.TLPAmber)
		for _, row := range history.TrafficOf(x.Body).WithoutTargets().Rows {
			switch {
			case row.Source == "" || hasSource(row.Source) || slices.Contains(wrong, row.Source):
			case label.MayPassOn() && label >= cmp.Or(m.TLP, hotline.TLPAmber):
				t.Rows = append(slices.Clip(t.Rows), row)
			default:
				strict = append(strict, row.Source)
			}
		}
	}
	m.addListRemark("onward-ours", slices.DeleteFunc(strict, hasSource))
	return t
}

// takenBackIn returns the values in a statement that are no longer blamed.
func takenBackIn(f *casefile.File, e *history.Entry) []string {
	if x := f.Find(e.ID); x != nil {
		return f.WrongIn(x)
	}
	return nil
}

// withTrail adds the rows that were withheld from t for their targets, without those. Their sources
// are where the trail leads, unless another party than the readers lists them.
func withTrail(t hotline.Traffic, r *Audience, readers []hotline.Party) hotline.Traffic {
	held := t.WithoutTargets().Rows
	for _, row := range r.Traffic.WithoutTargets().Rows {
		if !slices.Contains(held, row) && len(seq.Without(r.Owners.Of(history.Addr(row.Source)), readers...)) == 0 {
			t.Rows, held = append(t.Rows, row), append(held, row)
		}
	}
	return t
}

// TruncatedAddressListNote returns a sentence if a hit lists only some of its source addresses,
// else "".
func TruncatedAddressListNote(h *hotline.Hit, language string) string {
	if h.FromTotal <= uint(len(h.From)) {
		return ""
	}
	text := form.CodebookFor(language).Text("write.seen-some", "listed", strconv.Itoa(len(h.From)),
		"total", strconv.FormatUint(uint64(h.FromTotal), 10))
	return codebook.WithoutIsolates(text)
}

// appendTruncationNote tells the reader of an inquiry about a hit that its list of addresses is
// incomplete, unless the officer has replaced that list.
func (m *Message) appendTruncationNote() {
	q, ok := m.Body.(*hotline.Inquiry)
	if !ok || m.Hit == nil || !slices.Equal(q.Networks, HostPrefixes(m.Hit.From)) {
		return
	}
	if text := TruncatedAddressListNote(m.Hit, q.Language); text != "" && len(q.Questions) > 0 {
		q.Questions = append(q.Questions, text)
	}
}
