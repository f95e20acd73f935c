package console

import (
	"slices"
	"strconv"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/internal/prose"
	"example.org/hotline/ops/officer/view"
)

// thread is a conversation laid out for the template "thread".
type thread struct {
	*view.Conversation
	Instrument string
	Path       string // of the page that shows the thread
	Several    bool   // more than one other party takes part
	Messages   []*message
	Records    []*message // the detection and assessments among Messages, folded into one line
	// ReviewPath leads to the acknowledgement of all that waits here.
	ReviewPath string
	OlderPath  string
	NewerPath  string
}

// message is one statement or draft of a thread.
type message struct {
	*statementPanel
	At        hotline.Time
	Ours      bool
	Minor     bool   // shown as one line between the messages
	Heading   string // "" for a free-text message, which has no heading
	By        string
	Quote     string // first words of the statement that this one replies to
	Points    []bulletPoint
	Details   []view.Row // coded facts and proofs
	Described bool       // Details holds facts, not only proofs
	Unproven  bool       // the signatures do not verify
	Unread    string     // why the body cannot be read
	Marks     []deliveryTick
	Waits     string // for a draft: says who must sign it
	File      *downloadProgress

	Acknowledgements []proofList

	// The supplement of a correction says what it corrects, and holds the other parts.
	Corrects   []string
	Parts      []*message
	Corrected  bool          // a correction has replaced it
	Values     []markedValue // what it lists, if some of that is wrong or new
	MoreValues int
	Folded     bool // it is one of those, or of thread.Records

	Acknowledge bool // this officer can acknowledge it
	Reply       bool
}

// markedValue is an address or an indicator in a report.
type markedValue struct {
	Text       string
	Wrong, New bool
}

// proofList holds the proofs of an acknowledgement that the thread shows only as a read mark.
type proofList struct {
	Heading string
	Rows    []view.Row
}

// bulletPoint is one line in a message: a request, its outcome, or a confirmation.
type bulletPoint struct{ Text, Result, Class string }

// deliveryTick shows whether a message was delivered or read.
type deliveryTick struct{ Sign, Text, Class string }

// detailLabels names the rows that a message hides under "Details and proofs", because its heading
// and the case's card "What was seen" already show most of them.
var detailLabels = []string{"nature", "category", "relation", "state", "sectors", "actor", "title", "incident",
	"severity", "ticket", "indicators", "typed-indicators", "networks", "observations", "advice", "taken", "hit",
	"pass-on"}

// newThread lays out a conversation for the page at path. No message repeats the page's title.
func (r *request) newThread(i *conventionSession, c *view.Conversation, path, title string) *thread {
	t := &thread{Conversation: c, Instrument: i.Name, Path: path}
	for _, e := range c.Entries {
		if isAcknowledgementWithoutNote(e) {
			continue
		}
		m := r.newMessage(i, e)
		if m.Title == title {
			m.Title = ""
		}
		if k := e.Header.Kind; (k == hotline.KindDetection || k == hotline.KindAssessment) && m.Ours && !m.Unproven {
			m.Folded, t.Records = true, append(t.Records, m)
		}
		t.Messages = append(t.Messages, m)
	}
	if c.Older > 0 {
		t.OlderPath = path + "?skip=" + strconv.Itoa(c.Newer+c.Size)
	}
	if c.Newer > 0 {
		t.NewerPath = path + "?skip=" + strconv.Itoa(max(0, c.Newer-c.Size))
	}
	return t
}

// showActs shows each act of a case as one message: a correction without its other parts, and as an
// edit of what it replaces. It marks what a follow-up adds. A part that came after its supplement
// was acknowledged stays in sight.
func (t *thread) showActs(r *request, i *conventionSession, f *casefile.File) {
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
		m.Corrected = f.CorrectedBy(a.ID) != nil
		if m.Corrected { // its rows would show the wrong values unmarked
			m.Details, m.Fields = slices.Concat(m.Fields, m.Details), nil
		}
		if a.Stands && casefile.IsReport(a.Kind) {
			m.markValues(a.Statement, f.WrongIn(a.Statement), f.Added(a.Statement))
		}
		if a.Correction == nil {
			continue
		}
		m.Heading, m.Corrects = r.describeCorrection(i, a.Correction)
		for _, x := range a.Parts {
			if part := byID[x.ID]; part != nil && !part.Unproven && (m.Acknowledge || !part.Acknowledge) {
				part.Folded = true
				m.Parts = append(m.Parts, part)
			}
		}
	}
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
func (r *request) topAlarmInThread(t *thread) hotline.ID {
	alarms := r.console.alarms()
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
func isAcknowledgementWithoutNote(e *view.Entry) bool {
	return e.Header.Kind == hotline.KindAcknowledgement && e.Answers != nil && view.TextOf(e.Body) == ""
}

func (r *request) newMessage(i *conventionSession, e *view.Entry) *message {
	m := r.layOutStatement(i, e.Statement, e.Body)
	h := &e.Header
	m.At, m.Retracted, m.Marks = e.Time(), e.Retracted, r.deliveryTicks(i, e)
	m.Minor = !h.Kind.Rules().Delivered ||
		h.Kind.Rules().Class == hotline.ByGroup && h.Kind != hotline.KindAutomaticAlert
	m.Reply = !e.Ours && !m.Minor
	m.Acknowledge = e.Unacknowledged() && i.Profile().MayAcknowledge(e.Record.Item.Ack.Seats)
	if e.Body == nil {
		m.Unread = r.translate("talk-unreadable")
		m.Details = append(m.Details, view.Row{Name: r.translate("detail"), Value: view.OneLine(e.Record.Unreadable)})
	}
	if of := e.Answers; of != nil && (h.Kind == hotline.KindText || h.Reason != "" && !m.Minor) {
		m.Quote = r.formatter().FirstWords(of.Body)
	}
	// The browser leaves out the row "acknowledge", which shows a terminal command.
	proofs := slices.DeleteFunc(r.proofRows(i, e), func(row view.Row) bool { return row.Label == "acknowledge" })
	m.Details, m.Unproven = append(m.Details, proofs...), !proofRowsSayVerified(r.Book, proofs)
	for _, ack := range e.ReadBy {
		rows := r.proofRows(i, ack)
		m.Unproven = m.Unproven || !proofRowsSayVerified(r.Book, rows)
		m.Acknowledgements = append(m.Acknowledgements,
			proofList{r.formatter().Headline(&ack.Header, nil, i.Party()), rows})
	}
	if m.Minor {
		m.Details, m.Fields = slices.Concat(m.Fields, m.Details), nil
	}
	return m
}

func (r *request) proofRows(i *conventionSession, e *view.Entry) []view.Row {
	return newLocalTimeFields(r.Book).AddProofs(i.Documents, e.Record, e.Statement).Rows
}

// proofRowsSayVerified reports whether the rows of proofRows say that the signatures are valid.
// Reading the row saves verifying them a second time.
func proofRowsSayVerified(b *codebook.Book, proofs []view.Row) bool {
	return proofs[0] == newLocalTimeFields(b).AddProof(view.Verified).Rows[0]
}

// layOutStatement lays out the content of a statement or draft as a message, without delivery marks
// and proofs.
func (r *request) layOutStatement(i *conventionSession, st *hotline.Statement, body hotline.Body) *message {
	h := &st.Header
	card := newStatementPanel(st.ID, h, body,
		newCardFields(r.Book).AddContent(h, body).AddExcerpts(i.Documents, body))
	m := &message{statementPanel: card, Ours: h.From == i.Party(), Points: r.headerBulletPoints(h),
		File: r.attachmentProgress(i, body)}
	if h.Kind != hotline.KindText {
		m.Heading = r.formatter().Headline(h, body, i.Party())
	}
	if h.Kind.Rules().Class != hotline.ByGroup {
		var names []string
		for _, key := range h.Authors[:st.Signed] {
			names = append(names, i.Profile().OfficerName(h.From, key))
		}
		m.By = r.List(names)
	}
	if f := card.Facts; f != nil {
		card.Advice = append(card.Advice, r.formatter().TranslateCodes("taken", f.Taken)...)
	}
	if h.Kind == hotline.KindAutomaticAlert {
		card.Meaning = append(card.Meaning, r.Fixed("automatic"))
	}
	if len(h.Outcomes) > 0 || h.Confirms != 0 {
		card.Words = omitIfGeneratedText(card.Words, card.Language, h)
		if !m.Ours {
			card.Meaning = append(card.Meaning, r.Say("claims"))
		}
	}
	card.Fields = slices.DeleteFunc(card.Fields, func(row view.Row) bool {
		if slices.Contains(detailLabels, row.Label) && (row.Label != "state" || card.Facts != nil) {
			m.Details = append(m.Details, row)
			return true
		}
		return false
	})
	m.Described = len(m.Details) > 0
	return m
}

// omitIfGeneratedText returns text, or "" if the author's desk generated it from the outcomes in
// the header, which the message shows anyway.
func omitIfGeneratedText(text, language string, h *hotline.Header) string {
	l, ok := codebook.ParseLanguage(language)
	if ok && text == view.OutcomesAsText(codebook.Open(l), h.Outcomes, h.Confirms) {
		return ""
	}
	return text
}

// headerBulletPoints returns the coded content of a header as a list: the requests, their outcomes,
// and any verdict, disposition or reason.
func (r *request) headerBulletPoints(h *hotline.Header) (list []bulletPoint) {
	for _, x := range h.Requests {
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
func (r *request) deliveryTicks(i *conventionSession, e *view.Entry) (list []deliveryTick) {
	var readers []string
	for _, ack := range e.ReadBy {
		readers = append(readers, i.Profile().AuthorName(ack.Statement))
	}
	read := r.stageTick(desk.StageAcknowledged)
	if n := len(readers); n > 0 && n <= 2 {
		read = r.readTick(r.List(readers), e.ReadBy[n-1].Time())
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
			m = r.stageTick(d.Stage)
		}
		if len(e.Header.To) > 1 {
			m.Text += " · " + r.formatter().PartyNames(d.Parties)
		}
		list = append(list, m)
	}
	return list
}

func (r *request) stageTick(stage desk.Stage) deliveryTick {
	return map[desk.Stage]deliveryTick{
		desk.StageTendered:     {"…", r.translate("mark-sending"), ""},
		desk.StageHanded:       {"→", r.translate("mark-handed"), ""},
		desk.StageReceived:     {"✓", r.translate("mark-delivered"), ""},
		desk.StageAcknowledged: {"✓✓", r.translate("mark-read"), "read"},
		desk.StageUndelivered:  {"!", r.translate("mark-undelivered"), "failed"},
		desk.StageRejected:     {"!", r.translate("mark-rejected"), "failed"},
	}[stage]
}

func (r *request) readTick(officers string, at hotline.Time) deliveryTick {
	return deliveryTick{"✓✓", r.translate("mark-read-by", "officer", officers, "time", localTime(at, r.now())), "read"}
}

// addDrafts appends the drafts that wait for a second signature, a correction as one.
func (t *thread) addDrafts(r *request, i *conventionSession, c *view.Case) {
	for n := range c.Drafts {
		d := &c.Drafts[n]
		if !slices.ContainsFunc(c.Next, func(a view.CaseAction) bool { return a.Do == "release" && a.About == d.Statement.ID }) {
			continue // it is released with its correction
		}
		m := r.layOutStatement(i, d.Whole(), d.Body)
		m.At, m.Title = d.Since, ""
		m.Waits = r.translate("draft-waits", "officer", i.Profile().OfficerName(i.Party(), d.Next()))
		t.Messages = append(t.Messages, m)
	}
}

// describeCorrection returns the heading of a correction, and what was wrong and still holds.
func (r *request) describeCorrection(i *conventionSession, c *casefile.Correction) (heading string, lines []string) {
	heading = r.Text("attention.correction", "party", r.formatter().PartyName(c.Supplement.From))
	if c.Supplement.From == i.Party() {
		heading = r.translate("headline-our-correction", "parties", r.formatter().PartyNames(c.Supplement.To))
	}
	return heading, prose.Correction(r.Book, c)
}
