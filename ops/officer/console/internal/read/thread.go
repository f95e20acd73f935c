package read

import (
	"cmp"
	"crypto/rand"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/input/reading/values"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

// thread is a conversation laid out for the part "thread".
type thread struct {
	*words.Conversation
	Instrument string
	Path       string      // of the page that shows the thread
	TLP        hotline.TLP // the label of that page, or 0 if it has none
	Several    bool        // more than one other party takes part
	Messages   []*message
	Records    []*message // the detection and assessments among Messages, folded into one line
	Earlier    []*message // those that a long case folds into one line, after Records
	// ReviewPath leads to the acknowledgement of all that waits here.
	ReviewPath string
	OlderPath  string
	NewerPath  string

	remarks []string // those that Messages show
}

// message is one statement or draft of a thread.
type message struct {
	*web.StatementPanel
	At       hotline.Time
	Ours     bool
	Minor    bool   // shown as one line between the messages
	Heading  string // "" for a free-text message, which has no heading
	By       string
	Quote    string // first words of the statement that this one replies to
	QuoteTLP hotline.TLP
	Points   []bulletPoint
	Details  []words.Row // coded facts and proofs
	Unproven bool        // the signatures do not verify
	Unread   string      // why the body cannot be read
	Marks    []deliveryTick
	Waits    string // for a draft: says who must sign it
	File     *downloadProgress

	Acknowledgements []proofList

	// The supplement of a correction says what it corrects, and holds the other parts.
	Corrects   []string
	Parts      []*message
	Corrected  bool          // a correction has replaced it
	Values     []markedValue // what it lists, if some of that is wrong or new
	MoreValues int
	Folded     bool // it is one of those, or of thread.Records

	Size string // says how many sources a flood has, if this is a sample of them

	Forwarded   []*message // what an admission passes on
	ForwardRest bool       // this officer can pass on what did not fit

	Acknowledge bool // this officer can acknowledge it
	Reply       bool

	thread *thread // that shows it
}

// Path returns the path of the statement's own page.
func (m *message) Path() string { return "/statement/" + m.thread.Instrument + "/" + m.ID.String() }

// FilePath returns the path of the attached file.
func (m *message) FilePath() string { return "/file/" + m.thread.Instrument + "/" + m.ID.String() }

// ForwardPath leads to the form of an admission that continues this one.
func (m *message) ForwardPath() string {
	return "/write/" + m.thread.Instrument + "/" + hotline.KindAdmission.String() + "?about=" + m.ID.String()
}

// AcknowledgePath leads to the acknowledgement of the message. One with parts has several
// statements, and so needs the review of all that waits.
func (m *message) AcknowledgePath() string {
	if m.Parts != nil {
		return m.thread.ReviewPath
	}
	return "/acknowledge/" + m.thread.Instrument + "/" + m.ID.String()
}

// ReplyPath leads to the same page of the thread, with a compose box that answers the message.
func (m *message) ReplyPath() string {
	path := m.thread.Path + "?re=" + m.ID.String()
	if m.thread.Newer > 0 {
		path += "&skip=" + strconv.Itoa(m.thread.Newer)
	}
	return path
}

// TLP returns the label of the message, or 0 if that of the page covers it.
func (m *message) TLP() hotline.TLP { return web.IfStricter(m.Header.TLP, m.thread.TLP) }

// QuoteMark returns the label of Quote, or 0 if that of the message or of the page covers it.
func (m *message) QuoteMark() hotline.TLP {
	return web.IfStricter(m.QuoteTLP, hotline.StrictestTLP(m.Header.TLP, m.thread.TLP))
}

// IsUrgent reports whether the message is a FLASH or an IMMEDIATE.
func (m *message) IsUrgent() bool { return m.Header.Precedence <= hotline.Immediate }

// Addressee returns the party to which we have written, or "" if the thread leaves no doubt.
func (m *message) Addressee() hotline.Party {
	if !m.Ours || !m.thread.Several {
		return ""
	}
	return m.Header.To[0]
}

// CSSClass returns the CSS classes of the message's card.
func (m *message) CSSClass() string {
	classes := "bubble"
	addIf := func(applies bool, class string) {
		if applies {
			classes += " " + class
		}
	}
	addIf(m.Ours, "ours")
	addIf(m.Heading == "", "text")
	addIf(m.Waits != "", "draft")
	addIf(m.Retracted, "void")
	addIf(m.Acknowledge, "unread")
	return classes
}

// markedValue is an address or an indicator in a report.
type markedValue struct {
	Text       string
	Wrong, New bool
}

// proofList holds the proofs of an acknowledgement that the thread shows only as a read mark.
type proofList struct {
	Heading string
	Rows    []words.Row
}

// bulletPoint is one line in a message: a request, its outcome, or a confirmation.
type bulletPoint struct{ Text, Result, Class string }

// deliveryTick shows whether a message was delivered or read.
type deliveryTick struct{ Sign, Text, Class string }

// detailLabels names the rows that a message hides under "Details and proofs", because its heading
// and the case's card "What was seen" already show most of them.
var detailLabels = []string{"nature", "category", "relation", "state", "sectors", "actor", "title", "incident",
	"severity", "ticket", "indicators", "typed_indicators", "networks", "observations", "advice", "taken", "hit",
	"undated", "pass-on", prose.AttendanceField, "selection"}

// newThread lays out a conversation for the page at path. No message repeats the page's title.
func newThread(r *web.Request, i *session.Session, c *words.Conversation, path, title string) *thread {
	t := &thread{Conversation: c, Instrument: i.Name, Path: path}
	for _, e := range c.Entries {
		if isAcknowledgementWithoutNote(e) {
			continue
		}
		m := newMessage(r, i, e)
		if m.Title == title {
			m.Title = ""
		}
		if k := e.Header.Kind; (k == hotline.KindDetection || k == hotline.KindAssessment) && m.Ours && !m.Unproven {
			m.Folded, t.Records = true, append(t.Records, m)
		}
		t.add(m)
	}
	if c.Older > 0 {
		t.OlderPath = path + "?skip=" + strconv.Itoa(c.Newer+c.Size)
	}
	if c.Newer > 0 {
		t.NewerPath = path + "?skip=" + strconv.Itoa(max(0, c.Newer-c.Size))
	}
	return t
}

func (t *thread) add(m *message) {
	m.thread = t
	for _, x := range m.Forwarded {
		x.thread = t
	}
	// A disclaimer stands at the first message to which it applies. That a message is automatic
	// is news each time.
	m.Meaning = slices.DeleteFunc(m.Meaning, func(remark string) bool {
		isRepeated := slices.Contains(t.remarks, remark) && m.Header.Kind != hotline.KindAutomaticAlert
		t.remarks = append(t.remarks, remark)
		return isRepeated
	})
	t.Messages = append(t.Messages, m)
}

// Unfolded returns the messages that have a place of their own in the thread.
func (t *thread) Unfolded() []*message {
	return slices.DeleteFunc(slices.Clone(t.Messages), func(m *message) bool { return m.Folded })
}

// A long case keeps its newest messages in sight. Fewer earlier ones are not worth a click.
const minInSight, minEarlier = 6, 3

// foldEarlier folds the beginning of a long case, up to the first message that needs an officer.
// The table above says how it stands, and the box for writing stays near it.
func (t *thread) foldEarlier() {
	all := t.Unfolded()
	earlier := all[:max(0, len(all)-minInSight)]
	needsOfficer := func(m *message) bool {
		return m.Acknowledge || m.Waits != "" || m.Unproven || m.ForwardRest
	}
	if n := slices.IndexFunc(earlier, needsOfficer); n >= 0 {
		earlier = earlier[:n]
	}
	if len(earlier) < minEarlier || t.Newer > 0 {
		return
	}
	t.Earlier = earlier
	for _, m := range earlier {
		m.Folded = true
	}
}

// showActs shows each act of a case as one message: a correction without its other parts, and as an
// edit of what it replaces. It marks what a follow-up adds. A part that came after its supplement
// was acknowledged stays in sight.
func (t *thread) showActs(r *web.Request, i *session.Session, f *casefile.File) {
	byID := map[hotline.ID]*message{}
	for _, m := range t.Messages {
		byID[m.ID] = m
	}
	for _, a := range f.Acts() {
		m := byID[a.ID]
		if m == nil {
			continue
		}
		m.Retracted = !a.Stands
		for _, o := range history.Unsettled(f, a.Statement) {
			m.Points = append(m.Points, bulletPoint{r.Fact("request", int(o.Request)), prose.Result(r.Book, o.Result), "warn"})
		}
		m.Corrected = f.CorrectedBy(a.ID) != nil
		if m.Corrected { // its rows would show the wrong values unmarked
			m.Details, m.Fields = slices.Concat(m.Fields, m.Details), nil
		}
		if a.Stands {
			wrong := f.WrongIn(a.Statement)
			m.markValues(a.Statement, wrong, history.AddedSources(f, a.Statement))
			if !m.Corrected {
				m.Corrects = prose.TakenBack(r.Book, wrong)
			}
		}
		if a.Correction == nil {
			continue
		}
		m.Heading, m.Corrects = r.DescribeCorrection(i, a.Correction)
		for _, x := range a.Parts {
			m.fold(byID[x.ID])
		}
	}
	t.foldLists(f, byID)
	for _, x := range history.UnfinishedAdmissions(f, i.Party()) {
		if m := byID[x.ID]; m != nil {
			m.ForwardRest = i.MaySend(hotline.KindAdmission, x.Status, x.Body.(*hotline.Admission).Adviser)
		}
	}
}

// fold makes another message a part of m, unless it needs attention of its own. Either may be nil.
func (m *message) fold(part *message) {
	if m == nil || part == nil || part.Unproven || part.Acknowledge && !m.Acknowledge {
		return
	}
	part.Folded = true
	m.Parts = append(m.Parts, part)
}

// markValues lists the values of a report if any of them is wrong or new. Those come first.
func (m *message) markValues(x *casefile.Statement, wrong, added []string) {
	const shown = 12
	if len(wrong)+len(added) == 0 {
		return
	}
	for _, v := range slices.Concat(wrong, added, casefile.Listed(x.Body)) {
		if value := (markedValue{v, slices.Contains(wrong, v), slices.Contains(added, v)}); !slices.Contains(m.Values, value) {
			m.Values = append(m.Values, value)
		}
	}
	if len(m.Values) > shown {
		m.Values, m.MoreValues = m.Values[:shown], len(m.Values)-shown
	}
}

// topAlarmInThread returns the id of the most urgent alarm if the thread shows its statement, and
// zero otherwise. The page then needs no notice about that alarm.
func topAlarmInThread(r *web.Request, t *thread) hotline.ID {
	alarms := r.Site.Sessions.Alarms()
	if len(alarms) > 0 && slices.ContainsFunc(t.Messages, func(m *message) bool { return m.ID == alarms[0].Subject }) {
		return alarms[0].Subject
	}
	return hotline.ID{}
}

// Unacknowledged returns the oldest message that this officer still has to acknowledge, or nil.
func (t *thread) Unacknowledged() *message {
	if n := slices.IndexFunc(t.Messages, func(m *message) bool { return m.Acknowledge && !m.Folded }); n >= 0 {
		return t.Messages[n]
	}
	return nil
}

// Waiting returns the number of messages that this officer still has to acknowledge.
func (t *thread) Waiting() (n int) {
	for _, m := range t.Messages {
		if m.Acknowledge && !m.Folded {
			n++
		}
	}
	return n
}

// isAcknowledgementWithoutNote reports whether an entry is an acknowledgement without a note. Such
// an entry is shown only as a read mark on the acknowledged message.
func isAcknowledgementWithoutNote(e *words.Entry) bool {
	return e.Header.Kind == hotline.KindAcknowledgement && e.Answers != nil && history.TextOf(e.Body) == ""
}

func newMessage(r *web.Request, i *session.Session, e *words.Entry) *message {
	m := layOutStatement(r, i, e.Statement, e.Body)
	h := &e.Header
	m.At, m.Retracted, m.Marks = e.Time(), e.Retracted, deliveryTicks(r, i, e)
	m.Minor = !h.Kind.Rules().Delivered ||
		h.Kind.Rules().Class == hotline.ByGroup && h.Kind != hotline.KindAutomaticAlert
	m.Reply = !e.Ours && !m.Minor
	m.Acknowledge = e.Unacknowledged() && i.Profile().MayAcknowledge(e.Record.Item.Ack.Seats)
	if e.Body == nil {
		m.Unread = r.Translate("talk-unreadable")
		m.Details = append(m.Details, words.Row{Name: r.Translate("detail"), Value: prose.OneLine(e.Record.Unreadable)})
	}
	if of := e.Answers; of != nil && (h.Kind == hotline.KindText || h.Reason != "" && !m.Minor) {
		m.Quote, m.QuoteTLP = r.Formatter().FirstWords(of.Body), of.Label()
	}
	// The browser leaves out the row "acknowledge", which shows a terminal command.
	proofs := slices.DeleteFunc(proofRows(r, i, e), func(row words.Row) bool { return row.Label == "acknowledge" })
	m.Details, m.Unproven = append(m.Details, proofs...), !proofRowsSayVerified(r.Book, proofs)
	for _, ack := range e.ReadBy {
		rows := proofRows(r, i, ack)
		m.Unproven = m.Unproven || !proofRowsSayVerified(r.Book, rows)
		m.Acknowledgements = append(m.Acknowledgements,
			proofList{r.Formatter().Headline(&ack.Header, nil, i.Party()), rows})
	}
	if m.Minor {
		m.Details, m.Fields = slices.Concat(m.Fields, m.Details), nil
	}
	return m
}

func proofRows(r *web.Request, i *session.Session, e *words.Entry) []words.Row {
	return web.NewLocalTimeFields(r.Book).AddProofs(i.Documents, e.Record, e.Statement).Rows
}

// proofRowsSayVerified reports whether the rows of proofRows say that the signatures are valid.
// Reading the row saves verifying them a second time.
func proofRowsSayVerified(b *codebook.Book, proofs []words.Row) bool {
	return proofs[0] == web.NewLocalTimeFields(b).AddProof(home.Verified).Rows[0]
}

// layOutStatement lays out the content of a statement or draft as a message, without delivery marks
// and proofs.
func layOutStatement(r *web.Request, i *session.Session, st *hotline.Statement, body hotline.Body) *message {
	h := &st.Header
	card := web.NewStatementPanel(st.ID, h, body, web.NewCardFields(r.Book).AddContent(h, body))
	m := &message{StatementPanel: card, Ours: h.From == i.Party(), Points: headerBulletPoints(r, h),
		File: attachmentProgress(r, i, body)}
	if t := history.TrafficOf(body); history.IsRound(body) && len(t.Rows) > 0 {
		m.Size = history.SourcesIn(body).Text(r.Book)
	}
	card.Notes = append(prose.KeyNamed(r.Book, h, i.Profile().KeyNamers(h)), card.Notes...)
	if h.Kind != hotline.KindText {
		m.Heading = r.Formatter().Headline(h, body, i.Party())
	}
	if h.Kind.Rules().Class != hotline.ByGroup {
		var names []string
		for _, key := range h.Authors[:st.Signed] {
			names = append(names, i.Profile().OfficerName(h.From, key))
		}
		m.By = r.List(names)
	}
	if f := card.Facts; f != nil {
		card.Advice = append(card.Advice, r.Formatter().TranslateCodes("taken", f.Taken)...)
	}
	if h.Kind == hotline.KindAutomaticAlert {
		card.Meaning = append(card.Meaning, r.Fixed("automatic"))
	}
	if phrase, rest := prose.AttendanceIn(body); phrase != "" && h.Kind == hotline.KindReply {
		card.Notes, card.Words = append(card.Notes, r.Text(phrase)), rest
	}
	if prose.RepeatsCodes(h, card.Words, card.Language) {
		card.Words = ""
	}
	if (len(h.Outcomes) > 0 || h.Confirms != 0) && !m.Ours {
		card.Meaning = append(card.Meaning, r.Say("claims"))
	}
	card.Fields = slices.DeleteFunc(card.Fields, func(row words.Row) bool {
		if slices.Contains(detailLabels, row.Label) && (row.Label != "state" || card.Facts != nil) {
			m.Details = append(m.Details, row)
			return true
		}
		return false
	})
	m.foldUndatedNotes(r)
	if a, ok := body.(*hotline.Admission); ok {
		m.addForwarded(r, i, a)
	}
	return m
}

// addForwarded lays out the statements that an admission passes on, and says that they are a part.
func (m *message) addForwarded(r *web.Request, i *session.Session, a *hotline.Admission) {
	if question, isPartial := prose.QuestionIn(a); isPartial {
		m.Words, m.Notes = question, append(m.Notes, r.Text(prose.NotAllFit))
	}
	if !m.Ours {
		m.Meaning = append(m.Meaning, r.Say("selection"))
	}
	rows := web.NewCardFields(r.Book).AddExcerpts(i.Documents, a).Rows
	for n, e := range a.Excerpts {
		st, body, err := e.Open()
		if err != nil || st.Header.Kind == hotline.KindAdmission {
			m.Fields = append(m.Fields, rows[n])
			continue
		}
		x := layOutStatement(r, i, st, body)
		x.At, x.Heading = st.Header.Issued, r.Formatter().Headline(&st.Header, body, i.Party())
		x.Fields = append(x.Fields, web.NewCardFields(r.Book).AddWithheld(e.Withheld()).Rows...)
		x.Details, x.Unproven = rows[n:n+1], i.Profile().SignatureStatus(st) != home.Verified
		if a.Adviser == i.Party() {
			x.Points = append(pointsOfHeadline(r, &st.Header), x.Points...)
		}
		x.File, x.Size = nil, "" // They lead to pages that an adviser does not have.
		m.Forwarded = append(m.Forwarded, x)
	}
}

// pointsOfHeadline returns the codes that a headline states only to a sender or an addressee.
func pointsOfHeadline(r *web.Request, h *hotline.Header) (list []bulletPoint) {
	if slices.Contains(h.Requests, hotline.RequestStop) {
		list = append(list, bulletPoint{Text: r.Fact("request", int(hotline.RequestStop))})
	}
	if h.Confirms != 0 {
		list = append(list, bulletPoint{Text: r.Fact("confirmation", int(h.Confirms))})
	}
	return list
}

// foldUndatedNotes moves the lines in which a desk has written that a row has no observed time
// from the author's words to the details. They hold times with milliseconds.
func (m *message) foldUndatedNotes(r *web.Request) {
	var own []string
	for line := range strings.SplitSeq(m.Words, "\n") {
		if values.IsUndatedNote(line) {
			note := prose.AsRead(r.Book, line)
			m.Details = append(m.Details, words.Row{Name: r.Label("note"), Value: note, Quote: note})
		} else {
			own = append(own, line)
		}
	}
	m.Words = strings.TrimSpace(strings.Join(own, "\n"))
}

// requestsBeyondHeadline returns the requests that the headline of a statement does not state.
func requestsBeyondHeadline(h *hotline.Header) []hotline.Request {
	return slices.DeleteFunc(slices.Clone(h.Requests), func(x hotline.Request) bool { return x == hotline.RequestStop })
}

// headerBulletPoints returns the coded content of a header as a list: the requests, their outcomes,
// and any verdict, disposition or reason.
func headerBulletPoints(r *web.Request, h *hotline.Header) (list []bulletPoint) {
	for _, x := range requestsBeyondHeadline(h) {
		list = append(list, bulletPoint{Text: r.Fact("request", int(x))})
	}
	for _, o := range h.Outcomes {
		class := "warn"
		if o.Result == hotline.ResultDone {
			class = "good"
		}
		list = append(list, bulletPoint{r.Fact("request", int(o.Request)), r.Fact("result", int(o.Result)), class})
	}
	switch {
	case h.Verdict != 0:
		list = append(list, bulletPoint{Result: r.Verdict(h.Verdict)})
	case h.Disposition != 0 && (len(h.Outcomes) == 0 || !h.Disposition.Concludes()):
		list = append(list, bulletPoint{Result: r.Disposition(h.Disposition)})
	case h.Reason != "":
		reason := r.First(codebook.Key("reason."+h.Reason), codebook.Key("refusal."+h.Reason), "reason.other")
		list = append(list, bulletPoint{Result: codebook.Sentence(reason)})
	}
	return list
}

// deliveryTicks returns how far our message has come, or who of us acknowledged a received one.
func deliveryTicks(r *web.Request, i *session.Session, e *words.Entry) (list []deliveryTick) {
	var readers []string
	for _, ack := range e.ReadBy {
		readers = append(readers, i.Profile().AuthorName(ack.Statement))
	}
	read := stageTick(r, desk.StageAcknowledged)
	if n := len(readers); n > 0 && n <= 2 {
		read = readTick(r, r.List(readers), e.ReadBy[n-1].Time())
	}
	if !e.Ours {
		if len(readers) > 0 {
			return []deliveryTick{read}
		}
		return nil
	}
	for _, d := range e.Deliveries() {
		m := read
		if d.Stage != desk.StageAcknowledged {
			m = stageTick(r, d.Stage)
		}
		if len(e.Header.To) > 1 {
			m.Text += " · " + r.Formatter().PartyNames(d.Parties)
		}
		list = append(list, m)
	}
	return list
}

func stageTick(r *web.Request, stage desk.Stage) deliveryTick {
	return map[desk.Stage]deliveryTick{
		desk.StageTendered:     {"…", r.Translate("mark-sending"), ""},
		desk.StageHanded:       {"→", r.Translate("mark-handed"), ""},
		desk.StageReceived:     {"✓", r.Translate("mark-delivered"), ""},
		desk.StageAcknowledged: {"✓✓", r.Translate("mark-read"), "read"},
		desk.StageUndelivered:  {"!", r.Translate("mark-undelivered"), "failed"},
		desk.StageRejected:     {"!", r.Translate("mark-rejected"), "failed"},
	}[stage]
}

func readTick(r *web.Request, officers string, at hotline.Time) deliveryTick {
	return deliveryTick{"✓✓", r.Translate("mark-read-by", "officer", officers, "time", web.UTCTime(at, r.Now())+" UTC"), "read"}
}

// addDrafts appends the drafts that wait for a second signature, a correction as one.
func (t *thread) addDrafts(r *web.Request, i *session.Session, c *board.Case) {
	for n := range c.Drafts {
		d := &c.Drafts[n]
		if !slices.ContainsFunc(c.Next, func(a words.CaseAction) bool { return a.Do == "release" && a.About == d.Statement.ID }) {
			continue // it is released with its correction
		}
		m := layOutStatement(r, i, d.Whole(), d.Body)
		if m.Header.Kind == hotline.KindAdmission { // a second draft would forward the same again
			for _, earlier := range t.Messages {
				earlier.ForwardRest = false
			}
		}
		m.At, m.Title = d.Since, ""
		m.Waits = r.Translate("draft-waits", "officer", i.Profile().OfficerName(i.Party(), d.Next()))
		t.add(m)
	}
}

// listeners returns the other parties of a case whose logs still take statements in it.
func listeners(i *session.Session, c *board.Case) []hotline.Party {
	return slices.DeleteFunc(slices.Clone(c.Parties), func(p hotline.Party) bool {
		hasLostIt := p == c.ID.Party && i.Profile().HasLostItsCase(c.ID, c.File.Opening().Time)
		return p == i.Party() || hasLostIt || !i.Convention().May(p, hotline.ActSpeak)
	})
}

// newComposeBox returns the compose box below a thread, or nil if this officer cannot write to any
// of the parties.
func newComposeBox(r *web.Request, i *session.Session, t *thread, parties []hotline.Party) *web.ComposeBox {
	parties = slices.DeleteFunc(slices.Clone(parties), func(p hotline.Party) bool { return !i.MaySend(hotline.KindText, 0, p) })
	mayWrite := len(parties) > 0
	for _, m := range t.Messages {
		m.Reply = m.Reply && mayWrite && slices.Contains(parties, m.Header.From)
	}
	if !mayWrite {
		return nil
	}
	c := &web.ComposeBox{Instrument: i.Name, Path: t.Path, Form: rand.Text(), Parties: parties, Status: hotline.Actual,
		TLP: hotline.TLPAmber, Precedence: hotline.Priority.String(), Focus: r.FormValue("write") == "text"}
	if c.Phrases = r.Phrases(); len(parties) == 1 {
		c.To = parties[0]
	} else if to := hotline.Party(r.FormValue("to")); slices.Contains(parties, to) {
		c.To = to
	}
	if c.To != "" && !i.MaySend(hotline.KindText, c.Status, c.To) {
		c.Status = hotline.Exercise // one of us is a secretariat
	}
	if k := codebook.Key("phrase." + r.FormValue("phrase")); slices.Contains(prose.Phrases, k) {
		c.Text = prose.English(k)
	}
	for _, e := range t.Entries {
		if h := &e.Header; e.ID.String() == r.FormValue("re") && slices.Contains(parties, h.From) {
			c.Re, c.To, c.Status, c.Focus = e.ID.String(), h.From, h.Status, true
			c.Quote = cmp.Or(r.Formatter().FirstWords(e.Body), r.Formatter().Headline(h, nil, i.Party()))
			c.TLP = hotline.StrictestTLP(c.TLP, e.Label())
		}
	}
	return c
}

// setCase makes the text a part of the case of a statement. c may be nil.
func setCase(c *web.ComposeBox, statementInCase hotline.ID, status hotline.Status, label hotline.TLP) {
	if c != nil {
		c.Case, c.Status, c.TLP = statementInCase.String(), status, label
	}
}

// downloadProgress is the download progress of a statement's attached file.
type downloadProgress struct {
	Whole bool
	Part  string // how much of the file has arrived, as text
}

// attachmentProgress returns the state of the file that a body names, or nil.
func attachmentProgress(r *web.Request, i *session.Session, body hotline.Body) *downloadProgress {
	f := i.Courier().AttachmentDownloadProgress(r.Context(), body)
	if f == nil {
		return nil
	}
	return &downloadProgress{f.Whole, r.Formatter().FormatDownloadProgress(f)}
}

// foldLists shows each list of sources as a part of its sample. A list stays in sight if it has not
// reached its addressee.
func (t *thread) foldLists(f *casefile.File, byID map[hotline.ID]*message) {
	hasFailed := func(tick deliveryTick) bool { return tick.Class == "failed" }
	for _, m := range t.Messages {
		if whole := history.FoldedInto(f, f.Find(m.ID)); whole != nil && !slices.ContainsFunc(m.Marks, hasFailed) {
			byID[whole.ID].fold(m)
		}
	}
}
