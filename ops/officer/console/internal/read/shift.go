package read

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/words"
)

var shiftTemplate = web.NewTemplate[*shiftPage]("shift")

// shiftPage is the handover under each convention whose group has answered.
type shiftPage struct {
	Shifts []*shift
	Mobile []web.MobileStatus
}

// shift is what the next officer takes over under one convention.
type shift struct {
	Instrument    string
	Posts         []desk.PostView
	Handovers     signedHandovers
	Successors    []form.Choice
	Attacks       situationList
	UnreadCases   int // in which more attacks may go on
	Withdrawn     cases.Withdrawn
	OtherCases    []caseLine // that no situation tells
	Noted         []caseLine // the cases in which our officers have written a note
	Conversations []partyRow
	Business      situationList
	OlderBusiness []string // says whose older business was not read
	Exercises     []string // one line for each that is over, and has left duties
	Drafts        []shiftDraft
	Hits          uint64
	Pressing      []pressingItem // the items that no other part tells
	Omitted       int            // open cases and conversations beyond the limits
	Failure       *fault.Failure // why the lists may be incomplete, or nil
	// the open cases, conversations and business as text, proposed for the handover
	Summary string
	TLP     hotline.TLP // the strictest label of what Summary draws on, and at least AMBER

	in      *session.Session
	calls   []desk.Item // the open calls for the duty director
	isEmpty bool        // the list is complete, and has nothing to hand over
}

// pressingItem is an open item in one line.
type pressingItem struct {
	Text string
	TLP  hotline.TLP // of what Text draws on, or 0
}

// shiftDraft is a draft that waits for a second signature.
type shiftDraft struct {
	ID                hotline.ID
	Status            hotline.Status
	Heading, WaitsFor string
	Handover, Mine    bool
}

const (
	maxShiftRows    = 30 // most cases, and most conversations, in a handover
	maxShiftSources = 3  // most sources of one attack
	// maxSummary limits the proposed text in bytes, leaving room for the officer's own words.
	maxSummary = hotline.MaxText / 2
)

// shiftView shows what the next officer takes over, and the form of a handover.
func shiftView(r *web.Request) (*web.Response, error) {
	var list []*shift
	for _, i := range r.Sessions() {
		p := i.CurrentStatus()
		if p.Status == nil {
			continue
		}
		s := readShift(r, i, p)
		s.Handovers = newSignedHandovers(r, i, p.Status.Posts)
		list = append(list, s)
	}
	return shiftTemplate.Show(r.Translate("shift"), &shiftPage{list, r.MobileStatuses()}), nil
}

// readShift returns what is open now, with the proposed text. p has a status.
func readShift(r *web.Request, i *session.Session, p session.CachedStatus) *shift {
	if p.Lost == nil {
		p.Lost = readLaggingParts(r, i, &p)
	}
	s := newShift(r, i, p)
	// The summary is signed, so it has the codes of states alone.
	plain, quoted := *r, s
	plain.Book = codebook.Open(r.Language())
	if plain.Book != r.Book {
		quoted = newShift(&plain, i, p)
	}
	s.Summary, s.TLP = quoted.draftHandoverText(&plain), quoted.TLP
	return s
}

// HandoverProposal is the text that Shift proposes for a handover.
type HandoverProposal struct {
	Text string
	ID   string // as the form of a handover posts it
	TLP  hotline.TLP
}

// ProposeHandover returns what Shift would propose now, or nil if our group has not answered yet.
func ProposeHandover(r *web.Request, i *session.Session) *HandoverProposal {
	p := i.CurrentStatus()
	if p.Status == nil {
		return nil
	}
	s := readShift(r, i, p)
	return &HandoverProposal{Text: s.Summary, ID: s.SummaryID(), TLP: s.TLP}
}

// readLaggingParts reads now what the background may not have yet, since a handover must lack
// nothing.
func readLaggingParts(r *web.Request, i *session.Session, p *session.CachedStatus) error {
	request := cases.BoardRequest{Parts: board.BusinessPart, Index: &i.Cases}
	if !p.IsRead(board.AttacksPart) || p.AttacksMayLag() {
		request.Parts |= board.AttacksPart
	}
	i.Reader().ReadBoard(r.Context(), &p.Overview, request)
	return query.CheckCurrent(r.Context())
}

func newShift(r *web.Request, i *session.Session, p session.CachedStatus) *shift {
	l := p.OpenItems(r.Site.Now()).WithoutPastExercises()
	s := &shift{in: i, Instrument: i.Name, Posts: p.Status.Posts, Successors: i.Suspended().Others(i.Profile().Successors()),
		TLP: hotline.TLPAmber, UnreadCases: l.UnreadCases, OlderBusiness: l.SayOlderBusiness(r.Formatter())}
	s.Exercises = l.SayPastExercises(r.Formatter())
	s.Business.ID = "business-" + i.Name
	board, layout := board.New(l), newSituationLayout(r, i, l)
	layout.writer.AllReports = true
	for _, x := range board.Situations {
		row := layout.row(x)
		s.quote(x.Label)
		for _, a := range x.Rows {
			row.Marks = append(row.Marks, r.Formatter().Marks(a.Marks)...)
		}
		if row.Marks = slices.Compact(slices.Sorted(slices.Values(row.Marks))); x.IsAttack() {
			s.Attacks.add(row)
		} else {
			s.Business.add(row)
		}
	}
	s.Withdrawn = readWithdrawn(r, i, l.Overview)
	for _, c := range s.Withdrawn.Cases {
		s.quote(c.Label)
	}
	s.addCasesAndConversations(r, i, l)
	for _, it := range board.Rest.Items {
		s.addItem(r, i, &it)
	}
	s.Omitted += int(l.More)
	isProven := l.IsComplete() && !r.MayBeOutdated()
	s.isEmpty = isProven && len(l.Without(isNotHandedOver).Items) == 0
	if err := cmp.Or(append([]error{p.Lost}, l.Unread...)...); err != nil {
		s.Failure = fault.Explain(err)
	}
	return s
}

func readWithdrawn(r *web.Request, i *session.Session, open *board.Overview) cases.Withdrawn {
	if !i.FindCases(cases.CaseFilter{}, 0).Whole { // as just after the desk has started
		return i.Withdrawn.Read(r.Context(), i.Log(), nil, open, r.Formatter())
	}
	return i.Withdrawn.Read(r.Context(), i.Log(), &i.Cases, open, r.Formatter())
}

// isNotHandedOver reports whether the next shift need not hear of an item. Beside what no handover
// has, that is a wait outside any case which is neither urgent nor late.
func isNotHandedOver(it board.Item) bool {
	t := it.Task
	isRoutineWait := it.Section == board.WaitingSection && it.Kind == board.TaskItem && t.Case == nil && t.Item.Cause == desk.CauseDuty &&
		t.Item.Step == desk.StepWait && t.Item.TakenBy == "" && !t.Overdue && !t.Urgency().IsUrgent()
	return isRoutineWait || board.IsBesideHandover(it)
}

// addItem puts an item of the list into its part of the handover.
func (s *shift) addItem(r *web.Request, i *session.Session, it *board.Item) {
	switch t := it.Task; {
	case t != nil && t.Kind == board.DraftTask:
		s.addDraft(r, i, t)
	case isNotHandedOver(*it), s.isToldElsewhere(it):
	case it.Kind == board.HitsItem:
		s.Hits = it.Notice.Count
	case len(s.Pressing) >= maxShiftRows:
		s.Omitted++
	case t != nil:
		title, ofTitle := s.titleOf(r, it.Case)
		words, ofWords := s.nameSubject(r, t)
		s.quote(ofWords)
		label := hotline.StrictestTLP(it.TLP, ofTitle, ofWords)
		s.Pressing = append(s.Pressing, pressingItem{title + summarizeTask(r, t) + words, label})
	default:
		s.Pressing = append(s.Pressing, pressingItem{it.Name(r.Formatter()), it.TLP})
	}
}

// titleOf returns the title of the attack that has a case, followed by a colon, and its label. It
// returns "" if there is none.
func (s *shift) titleOf(r *web.Request, in *hotline.CaseID) (string, hotline.TLP) {
	for _, a := range s.Attacks.Rows {
		if in != nil && slices.Contains(a.Cases, *in) {
			return r.Isolate(a.Title) + ": ", a.Rows[0].TLP
		}
	}
	return "", 0
}

// isToldElsewhere reports whether a situation, or the row of a case or a conversation, tells an
// item that belongs to no situation. No row tells a reason to telephone, a file to carry, or a
// statement that has failed.
func (s *shift) isToldElsewhere(it *board.Item) bool {
	t := it.Task
	isListed := it.Case != nil && slices.ContainsFunc(s.OtherCases, func(c caseLine) bool { return c.ID == *it.Case })
	switch it.Kind {
	case board.MarkedCaseItem:
		return isListed || s.hasAttack(*it.Case)
	case board.TaskItem:
	default:
		return false
	}
	_, isStep := casefile.Action(t.Item.Cause).Form()
	switch {
	case t.Item.Step == desk.StepTelephone || t.Item.TakenBy != "" || t.Kind == board.CarryTask:
		return false
	case t.Item.Cause == desk.CauseDirector && t.Case != nil:
		return true
	case t.Case != nil:
		return (isStep || t.Class != 0) && (isListed || !s.isInSituation(*t.Case))
	}
	isText := t.Header != nil && t.Header.Kind == hotline.KindText
	return isText && t.Class == hotline.DutyAcknowledge && !t.Overdue && !t.Urgency().IsUrgent()
}

// addDraft adds the drafts for which a task stands.
func (s *shift) addDraft(r *web.Request, i *session.Session, t *board.Task) {
	drafts := t.Parts
	if drafts == nil {
		drafts = append([]board.Task{*t}, t.Together...)
	}
	for _, d := range drafts {
		isHandover := d.Header.Kind == hotline.KindHandover
		if !isHandover {
			s.quote(d.TLP())
		}
		s.Drafts = append(s.Drafts, shiftDraft{d.Subject, d.Status, r.Formatter().Headline(d.Header, d.Body, i.Party()), d.Signer,
			isHandover, d.Action == board.Release})
	}
}

func (s *shift) addCasesAndConversations(r *web.Request, i *session.Session, l *board.List) {
	status := l.Status
	lines, list := listCases(i, cases.CaseFilter{Open: true}, hotline.MaxOpenCases)
	slices.SortStableFunc(lines, func(x, y caseLine) int {
		return hotline.Urgency{Status: x.Status, Precedence: x.Precedence}.Compare(
			hotline.Urgency{Status: y.Status, Precedence: y.Precedence})
	})
	s.calls = slices.DeleteFunc(slices.Clone(words.AttentionFromStatus(status).Items),
		func(it desk.Item) bool { return it.Cause != desk.CauseDirector })
	// The next shift must hear of a dispute or a missed deadline, even if its case has just ended,
	// and of any open call or next step.
	candidates := cases.CaseFilter{Ended: true, MarkedSince: r.Now() - recentTalk, Also: s.casesInHand(i)}
	ended, _ := listCases(i, candidates, hotline.MaxOpenCases)
	ended = slices.DeleteFunc(ended, func(c caseLine) bool {
		return !s.hasAttack(c.ID) && s.callIn(c.ID) == nil && stepsIn(i, c.ID) == nil && (c.Marks == nil || r.Now()-c.Changed > recentTalk)
	})
	lines = slices.DeleteFunc(append(lines, ended...), func(c caseLine) bool { return l.IsOfPastExercise(c.ID.ID, &c.ID, l.Now()) })
	var noted []caseLine
	for _, c := range lines {
		if summarizeNotes(r, i, c.ID, c.Status).Newest != nil && len(noted) < maxShiftRows {
			noted = append(noted, c)
		}
	}
	// A case that a situation only shares, such as one on a trail, keeps its marks and its call.
	others := slices.DeleteFunc(slices.Clone(lines), func(c caseLine) bool {
		return s.hasAttack(c.ID) || s.isInSituation(c.ID) && c.Marks == nil && s.callIn(c.ID) == nil
	})
	s.Noted = addTitlesAndDuties(r, noted)
	s.OtherCases = addTitlesAndDuties(r, others[:min(len(others), maxShiftRows)])
	s.Omitted = list.Total - len(list.Cases) + len(others) - len(s.OtherCases)
	for _, c := range s.OtherCases {
		s.quote(c.TLP)
		for _, a := range c.Attacks {
			if a.Says == 0 {
				continue
			}
			label := hotline.TLPRed // of a word that cannot be fetched
			if said := i.CachedStatement(r.Context(), a.Word.ID); said != nil {
				label = said.Label()
			}
			s.quote(label)
		}
	}
	for _, x := range listPartyRows(i, status, func(text hotline.ID) bool { return l.IsOfPastExercise(text, nil, l.Now()) }) {
		if !x.hasActiveConversation(r.Now()) {
			continue
		}
		if len(s.Conversations) == maxShiftRows {
			s.Omitted++
			continue
		}
		x.addLatestMessagePreview(r, i)
		s.quote(x.TLP)
		s.Conversations = append(s.Conversations, x)
	}
}

// casesInHand returns the cases that have an attack, a call or a task.
func (s *shift) casesInHand(i *session.Session) map[hotline.CaseID]bool {
	ids := map[hotline.CaseID]bool{}
	for _, x := range s.Attacks.Rows {
		for _, a := range x.Rows {
			ids[a.ID] = true
		}
	}
	for _, call := range s.calls {
		if call.Duty.Case != nil {
			ids[*call.Duty.Case] = true
		}
	}
	agenda := i.CurrentStatus().Agenda
	for _, t := range slices.Concat(agenda.Alarms, agenda.Tasks, agenda.Waits) {
		if t.Case != nil {
			ids[*t.Case] = true
		}
	}
	return ids
}

// hasAttack reports whether a case has a row of its own among the attacks.
func (s *shift) hasAttack(id hotline.CaseID) bool {
	return slices.ContainsFunc(s.Attacks.Rows, func(x *situationRow) bool {
		return slices.ContainsFunc(x.Rows, func(a *board.AttackRow) bool { return a.ID == id })
	})
}

func (s *shift) isInSituation(id hotline.CaseID) bool {
	isIn := func(x *situationRow) bool { return slices.Contains(x.Cases, id) }
	return slices.ContainsFunc(s.Attacks.Rows, isIn) || slices.ContainsFunc(s.Business.Rows, isIn)
}

// HasDistantForm reports whether the lists push the form of the handover off the first screen.
func (s *shift) HasDistantForm() bool {
	return len(s.Successors) > 0 && 2*len(s.Attacks.Rows)+len(s.Business.Rows)+len(s.OtherCases) > 4
}

// quote notes that the proposed text has words of a statement with this label.
func (s *shift) quote(label hotline.TLP) { s.TLP = hotline.StrictestTLP(s.TLP, label) }

// nameSubject names the one statement that a task is about, after a space, and returns the label of
// that text. The next shift finds a statement in a case by the id, so a stricter one gets only that
// and its kind, and does not narrow the readers of the whole handover.
func (s *shift) nameSubject(r *web.Request, t *board.Task) (string, hotline.TLP) {
	if t.Count > 1 || t.Subject.IsZero() || t.Kind == board.LostTask {
		return "", 0
	}
	h, body, label := t.Header, t.Body, t.TLP()
	if h == nil && t.Class != 0 { // the agenda reads only its first statements
		if o := s.in.CachedStatement(r.Context(), t.Subject); o != nil {
			h, body, label = &o.Header, o.Body, o.Label()
		}
	}

	id := r.Isolate(t.Subject.Short())
	switch {
	case h == nil:
		return " " + id, 0
	case t.Case != nil && label < s.TLP:
		return " " + codebook.Sentence(r.KindName(h.Kind)) + " " + id, 0
	}
	text := " " + r.Formatter().Headline(h, body, s.in.Party())
	if history.TextOf(body) != "" {
		text += " “" + r.Isolate(r.Formatter().FirstWords(body)) + "”"
	}
	return text, label
}

// SummaryID changes with the proposed text. An edited text keeps the id of its proposal, so the
// page can tell when it lacks news.
func (s *shift) SummaryID() string {
	sum := sha256.Sum256([]byte(s.Summary))
	return hex.EncodeToString(sum[:8])
}

// CaseURL returns the path of a case.
func (s *shift) CaseURL(id hotline.CaseID) string { return s.in.CaseURL(id) }

// Labels returns the labels that a handover can have.
func (*shift) Labels() []hotline.TLP { return web.NarrowLabels }

// callIn returns the open call for the duty director in a case, or nil.
func (s *shift) callIn(id hotline.CaseID) *desk.Item {
	if n := slices.IndexFunc(s.calls, func(it desk.Item) bool { return it.Duty.Case != nil && *it.Duty.Case == id }); n >= 0 {
		return &s.calls[n]
	}
	return nil
}

// NothingToHandOver reports whether the next shift inherits no item, case or conversation, and
// need not hear that something was taken back.
func (s *shift) NothingToHandOver() bool {
	return s.isEmpty && !s.Withdrawn.Incomplete && len(s.Withdrawn.Cases)+len(s.OtherCases)+len(s.Conversations)+len(s.Exercises) == 0
}

// NonHandoverDrafts returns the drafts that are not handovers.
func (s *shift) NonHandoverDrafts() []shiftDraft {
	return slices.DeleteFunc(slices.Clone(s.Drafts), func(d shiftDraft) bool { return d.Handover })
}

// draftHandoverText returns the proposed text of a handover: the attacks, and the other open cases,
// conversations and business.
func (s *shift) draftHandoverText(r *web.Request) string {
	if s.NothingToHandOver() {
		return r.Translate("shift-quiet")
	}
	var attacks, takenBack, pressing, cases, talks, business, drafts []string
	p := r.Formatter()
	withCall := func(text string, in hotline.CaseID) string {
		if call := s.callIn(in); call != nil {
			text += "\n  " + p.Trouble(call) + ". " + p.Advice(call)
		}
		return text
	}
	for _, a := range s.Attacks.Rows {
		// One attack must leave room for the others.
		text := summarizeSituation(r, a, a.Text)
		if len(text) > maxSummary/2 {
			text = summarizeSituation(r, a, (&board.Writer{Formatter: p, Terse: true}).Write(a.Situation))
		}
		if len(text) > maxSummary/2 {
			text = summarizeSituation(r, a, nil)
		}
		for _, row := range a.Rows {
			text = withCall(text, row.ID)
		}
		attacks = append(attacks, text)
	}
	for _, c := range s.Withdrawn.Cases {
		takenBack = append(takenBack, summarizeWithdrawn(r, &c, s.TLP))
	}
	if s.Withdrawn.Incomplete {
		takenBack = append(takenBack, r.Translate("shift-withdrawn-unread"))
	}
	for _, it := range s.Pressing {
		pressing = append(pressing, it.Text)
	}
	for _, c := range s.OtherCases {
		cases = append(cases, withCall(summarizeCase(r, &c), c.ID))
	}
	for _, x := range s.Conversations {
		speaker := p.PartyName(x.Party)
		if x.LastWritten != 0 && !x.WroteLast {
			speaker = p.PartyName(s.in.Party()) + " → " + speaker
		}
		line := markUnlessActual(r, x.Status, speaker+": "+x.Words)
		if x.Unread {
			line += " (" + r.Translate("talk-unread") + ")"
		}
		talks = append(talks, line)
	}
	for _, row := range s.Business.Rows {
		business = append(business, summarizeSituation(r, row, row.Text))
	}
	for _, d := range s.NonHandoverDrafts() {
		drafts = append(drafts, markUnlessActual(r, d.Status, d.Heading)+" ("+r.Label("waits-for")+" "+d.WaitsFor+")")
	}
	var b strings.Builder
	omitted := 0
	addSection := func(heading string, lines []string) {
		for _, line := range lines {
			if b.Len()+len(line) > maxSummary {
				omitted++
				continue
			}
			if heading != "" {
				b.WriteString("\n" + heading + "\n")
			}
			heading = ""
			b.WriteString("- " + line + "\n")
		}
	}
	addSection(r.Translate("attacks"), attacks)
	if more := omitted + s.UnreadCases; more > 0 {
		b.WriteString(r.Translate("attacks-unread", "count", strconv.Itoa(more)) + "\n")
	}
	omitted = s.Omitted
	addSection(r.Translate("step-next"), pressing)
	addSection(r.Translate("shift-withdrawn"), takenBack)
	addSection(r.Translate("shift-cases"), cases)
	addSection(r.Translate("shift-talks"), talks)
	addSection(r.Translate("shift-drafts"), drafts)
	addSection(r.Translate("business"), append(business, s.OlderBusiness...))
	for _, line := range s.Exercises {
		b.WriteString("\n" + line + "\n")
	}
	if s.Hits > 0 {
		b.WriteString("\n" + r.Translate("shift-hits", "count", strconv.FormatUint(s.Hits, 10)) + "\n")
	}
	if omitted > 0 {
		b.WriteString("\n" + r.Translate("shift-omitted", "count", strconv.Itoa(omitted)) + "\n")
	}
	if s.Failure != nil {
		b.WriteString("\n" + r.Translate("talk-incomplete"))
	}
	return strings.TrimSpace(codebook.WithoutIsolates(b.String()))
}

// markUnlessActual puts EXERCISE or TEST before a line, so that it cannot pass for real.
func markUnlessActual(r *web.Request, status hotline.Status, line string) string {
	if status == 0 || status == hotline.Actual {
		return line
	}
	return r.Status(status) + " " + line
}

// summarizeTask words a task with its urgency, its deadline, and who has telephoned about it.
func summarizeTask(r *web.Request, t *board.Task) string {
	p := r.Formatter()
	name := board.TaskName(p, t)
	if t.Count > 1 {
		name += " ×" + strconv.FormatUint(t.Count, 10)
	}
	var about []string
	if t.Status != 0 && t.Precedence != 0 {
		about = append(about, r.Status(t.Status), r.Precedence(t.Precedence))
	}
	if t.Deadline != 0 {
		about = append(about, summarizeDeadline(r, t.Deadline))
	}
	if t.Kind == board.LostTask { // the successor's desk does not know it
		about = append(about, r.KindName(t.Header.Kind), p.PartyNames(t.Header.To), r.Isolate(t.Subject.Short()))
	}
	if about != nil {
		name += " (" + r.List(about) + ")"
	}
	return strings.TrimSpace(name + ". " + p.Advice(&t.Item))
}

// summarizeDeadline words a deadline, and says if it has passed.
func summarizeDeadline(r *web.Request, at hotline.Time) string {
	if at < r.Now() {
		return r.List([]string{r.FormatDeadline(at), r.Say("overdue")})
	}
	return r.FormatDeadline(at)
}

// summarizeSituation returns the heading of a situation, and a wording of the rest. Without one, it
// says where the rest is.
func summarizeSituation(r *web.Request, s *situationRow, rest *board.Text) string {
	text := markUnlessActual(r, s.Status, s.Title)
	if s.IsAttack() {
		text = s.Title + " (" + r.List([]string{r.Status(s.Status), r.Precedence(s.Precedence), s.Route}) + ")"
	}
	if s.Words != "" {
		text += " “" + s.Words + "”"
	}
	for _, line := range append([]string{s.Risk}, s.Marks...) {
		if line != "" {
			text += "\n  " + line
		}
	}
	if rest == nil {
		return text + "\n  " + r.Text("situation.withheld") + summarizeIDs(r, s.Cases[0])
	}
	clock := func(t hotline.Time) string { return web.UTCTime(t, r.Now()) + " UTC" }
	for _, l := range (&board.Writer{Formatter: r.Formatter()}).Plain(rest, clock) {
		switch {
		case l.Words != "":
			text += " “" + l.Words + "”"
		case l.Due != 0:
			text += "\n  " + strings.Repeat("  ", l.Depth) + r.List([]string{l.Text, summarizeDeadline(r, l.Due)})
		default:
			text += "\n  " + strings.Repeat("  ", l.Depth) + l.Text
		}
	}
	if !s.IsFlood {
		for _, a := range s.Rows[:min(len(s.Rows), maxShiftSources)] {
			text += summarizeSources(r, a)
		}
	}
	if s.Cases == nil {
		return text
	}
	if s.IsFlood && s.IsFolded { // each of its cases leads to the same page
		return text + summarizeIDs(r, s.Cases[0])
	}
	return text + summarizeIDs(r, s.Cases...)
}

// summarizeSources returns a line with the newest sources of an attack, or "". It only counts those
// with a stricter label than the row's, so that they do not narrow the readers of a whole handover.
func summarizeSources(r *web.Request, a *board.AttackRow) string {
	if newest := history.NewestRound(a.File, a.First.Lists); newest != nil && history.TrafficOf(newest.Body).Omitted > 0 {
		return "" // some of a sample would pass for all, and the table counts them
	}
	since := map[string]hotline.Time{} // when each source was first named
	for _, victim := range a.Victims {
		for _, x := range history.WithoutEarlierRounds(a.File, a.File.Between(victim, a.First.Other).Lists) {
			if !a.First.Holds(x) {
				continue
			}
			for _, source := range casefile.Listed(x.Body) {
				since[source] = cmp.Or(since[source], x.Time)
			}
		}
	}
	labels := map[string]hotline.TLP{}
	for _, l := range a.Listings.Addresses() {
		source := cmp.Or(l.Row.Source, l.Network, l.Indicator)
		if since[source] != 0 && history.IsSource(source) && l.State != indicators.Retracted {
			labels[source] = hotline.StrictestTLP(labels[source], l.TLP)
		}
	}
	if len(labels) == 0 {
		return ""
	}
	var named []string
	newestFirst := func(x, y string) int { return cmp.Or(cmp.Compare(since[y], since[x]), cmp.Compare(x, y)) }
	for _, source := range slices.SortedFunc(maps.Keys(labels), newestFirst) {
		if len(named) < maxShiftSources && labels[source] >= hotline.StrictestTLP(a.TLP, hotline.TLPAmber) {
			named = append(named, prose.OneLine(source))
		}
	}
	if counted, _ := history.SourcesOfAttack(a.File, a.First.Lists); counted.AtLeast && len(labels) > len(named) {
		named = append(named, "…") // the table counts them
	} else if more := len(labels) - len(named); more > 0 {
		named = append(named, r.Translate("seen-more", "count", strconv.Itoa(more)))
	}
	return "\n  " + r.Translate("seen-sources") + ": " + r.List(named)
}

// summarizeWithdrawn words what has ended or was taken back in a case. It only points to the parts
// that are stricter than the handover, so that they do not narrow the readers of all of it.
func summarizeWithdrawn(r *web.Request, c *cases.WithdrawnCase, handover hotline.TLP) string {
	text := c.Title + " (" + r.List([]string{r.Status(c.Status), c.Route}) + ")"
	var withheld string
	for _, part := range c.Parts {
		if part.Label < handover {
			withheld = "\n  " + r.Text("situation.withheld")
			continue
		}
		text += "\n  " + part.Text
		if part.At != 0 {
			text += " (" + web.UTCTime(part.At, r.Now()) + " UTC)"
		}
		if part.Words != "" {
			text += " “" + part.Words + "”"
		}
	}
	return text + withheld + summarizeIDs(r, c.ID)
}

// summarizeIDs returns a line with the ids by which the successor finds some cases.
func summarizeIDs(r *web.Request, cases ...hotline.CaseID) string {
	var ids []string
	for _, c := range cases {
		ids = append(ids, c.ID.Short())
	}
	return "\n  " + codebook.Sentence(r.Label("case")) + ": " + r.List(ids)
}

// summarizeCase returns a case with what each side owes in it.
func summarizeCase(r *web.Request, c *caseLine) string {
	about := []string{r.Status(c.Status), r.Precedence(c.Precedence)}
	if c.With != "" {
		about = append(about, c.With)
	}
	text := strings.TrimSpace(c.Title + " (" + r.List(about) + ") " + c.Nature)
	for _, mark := range append(r.Formatter().Marks(c.Marks), c.Steps...) {
		text += "\n  " + mark
	}
	for _, victim := range c.Continues {
		if c.Steps == nil { // the status has folded them with those of other cases
			text += "\n  " + r.Text("attention.continues", "party", r.Formatter().PartyName(victim))
		}
	}
	for _, a := range c.Attacks {
		if a.Traffic == casefile.Ended && a.Says == hotline.TrafficEnded {
			text += "\n  " + r.Formatter().PartyName(a.Victim) + ": " + r.Text("situation.said-ended") +
				" (" + web.UTCTime(a.Word.Time, r.Now()) + " UTC)"
		}
	}
	return text + summarizeDebts(r, c) + summarizeIDs(r, c.ID)
}

// summarizeDebts returns a line for each statement that is owed in a case.
func summarizeDebts(r *web.Request, c *caseLine) (text string) {
	addDebts := func(heading string, debts []debt) {
		for _, d := range debts {
			text += "\n  " + heading + ": " +
				r.List(slices.DeleteFunc([]string{d.What, d.Who, summarizeDeadline(r, d.Deadline)},
					func(s string) bool { return s == "" }))
		}
	}
	addDebts(r.Translate("owed-by-us"), c.WeOwe)
	addDebts(r.Translate("owed-by-them"), c.TheyOwe)
	return text
}
