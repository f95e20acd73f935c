package read

import (
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/words"
)

var statementTemplate = web.NewTemplate[*statementPage]("statement")

// statementPage is a statement of the log, or a draft.
type statementPage struct {
	session.StatementStanding
	Instrument string
	Letter     *web.StatementPanel
	Answers    *web.Quotation  // first words of the other party's statement that this one answers
	Item       *desk.InboxItem // the logged statement; nil for a draft
	Deliveries []deliveryStep
	Draft      *history.Draft // the draft; nil for a logged statement
	WaitsFor   string         // officer who must sign the draft next
	// a notice that our group sent an automatic alert before this draft was released, or ""
	Overtaken  string
	Stalled    string            // why the group turns to this officer about the draft, or ""
	Mine       bool              // this officer must sign the draft next
	Withdrawal *web.Withdrawal   // nil unless this officer can withdraw the draft
	Owed       bool              // this officer can acknowledge the statement
	Adoptable  bool              // this officer can adopt the inquiry as a detection
	Open       bool              // this officer can still take a position on the question
	File       *downloadProgress // progress of the attached file; nil if there is none
	IsList     bool              // the file is the list of a flood's sources
	Next       *words.Step       // the next step about requests, if this officer can take it
	NextText   string

	Headline string
	Case     *hotline.CaseID // nil if the statement is in no case that our log holds
	Traffic  words.TrafficTable
	Details  []words.Row
	Neutral  []words.Row // facts that say nothing
	Envelope []words.Row // who sent it to whom, and when
	Proofs   []words.Row // hashes and entry numbers
	Unproven string      // why the signatures are invalid; "" if they are valid
}

// deliveryStep says how far a statement has come on its way to one party.
type deliveryStep struct {
	Party          hotline.Party
	Text, CSSClass string
}

func newDeliveryStep(r *web.Request, party hotline.Party, stage desk.Stage) deliveryStep {
	code := strings.ToLower(string(stage))
	step := deliveryStep{Party: party, Text: strings.ToLower(r.Word(codebook.Stages, code))}
	switch stage {
	case desk.StageReceived, desk.StageAcknowledged:
		step.CSSClass = code + " done"
	case desk.StageTendered:
		step.CSSClass, step.Text = code+" current", r.Translate("step-under-way")
	default:
		step.CSSClass = code + " failed"
	}
	return step
}

// Badges returns the status and the precedence of the statement.
func (f *statementPage) Badges() hotline.Urgency { return web.UrgencyOf(f.Letter.Header) }

// HasContent reports whether the statement has words or rows, and not only codes.
func (f *statementPage) HasContent() bool {
	l := f.Letter
	return l.Title != "" || l.Words != "" || len(l.Advice)+len(l.Notes)+len(f.Traffic.Rows) > 0
}

// technicalLabels names the rows that only an auditor or a technician needs. Rows without a label
// are the stages of the addressees.
var technicalLabels = []string{"", "codes", "case", "re", "supersedes", "assessment", "signatures", "here", "tender",
	"receipt", "handed", "brought", "way", "observations", "undated", "detected", "adopted", "assessed"}

var envelopeLabels = []string{"from", "to", "seat", "signed-by", "waits-for", "issued", "tlp", "acknowledged"}

// buildResponse lays out a statement and its rows, and returns the page.
func (f *statementPage) buildResponse(r *web.Request, i *session.Session, body hotline.Body) *web.Response {
	f.Headline = r.Formatter().Headline(f.Letter.Header, body, i.Party())
	f.Traffic = web.StrikeWrong(words.TrafficTableOf(body, len(history.TrafficOf(body).Rows), i.Time()), f.Wrong)
	f.IsList = history.IsSourceList(f.Letter.Header, body)
	for _, row := range f.Letter.Fields {
		switch {
		case row.Label == "root-key":
			f.Letter.Notes = append(f.Letter.Notes, row.Value)
		case row.Neutral:
			f.Neutral = append(f.Neutral, row)
		case slices.Contains(technicalLabels, row.Label):
			f.Proofs = append(f.Proofs, row)
		case slices.Contains(envelopeLabels, row.Label):
			f.Envelope = append(f.Envelope, row)
		case row.Label != "title" && row.Label != "advice":
			// The page shows title and advice separately, above the table of details.
			f.Details = append(f.Details, row)
		}
	}
	h := f.Letter.Header
	title := r.Translate("from", "kind", r.KindName(h.Kind), "party", r.Formatter().PartyName(h.From))
	v := statementTemplate.Show(title, f)
	v.About = f.Letter.ID
	return v
}

// statementView shows a statement and its progress. The URL stays the same from draft to
// acknowledgement.
func statementView(r *web.Request, i *session.Session) (*web.Response, error) {
	id := r.PathValue("id")
	v, st, body, err := i.Reader().Read(r.Context(), id)
	if st == nil && hotline.CodeOf(err) == hotline.CodeNotFound {
		if page, err := draftView(r, i, id, err); hotline.CodeOf(err) != hotline.CodeNotFound {
			return page, err
		}
		// A colleague may have released the draft between the two questions.
		r.Act.Forget()
		v, st, body, err = i.Reader().Read(r.Context(), id)
	}
	if st == nil {
		return nil, err
	}
	if err := i.Reader().MarkRetracted(r.Context(), &v.Item); err != nil && i.Warn != nil {
		i.Warn(err)
	}
	f := &statementPage{Instrument: i.Name, Item: &v.Item, Answers: r.RepliedToExcerpt(i, &st.Header),
		Adoptable: i.Profile().Adoptable(st), File: attachmentProgress(r, i, body)}
	f.Deliveries = deliverySteps(r, i, &v.Item)
	f.Owed = v.Item.Ack != nil && !v.Item.Ack.Acknowledged && i.Profile().MayAcknowledge(v.Item.Ack.Seats)
	var count *hotline.Count
	if _, ok := body.(*hotline.Question); ok {
		if _, _, _, count, err = i.Reader().CountQuestion(r.Context(), st.ID.String()); err != nil {
			return nil, err
		}
		f.Open = casefile.VoteOn(count, r.Now()).Result == casefile.VoteOpen && i.Profile().MaySignAbout(hotline.KindPosition, &v.Item)
	}
	fields := web.NewLocalTimeFields(r.Book).AddLoggedStatement(i.Documents, v, st, body).AddDisclaimers(&st.Header, body, v)
	fields.Heading = st.Header.TLP
	if count != nil {
		fields.AddResultAndVotes(count, r.Now())
	}
	if requests, err := i.Reader().InquiryRequestProgress(r.Context(), st); err != nil {
		return nil, err
	} else if fields.AddRequests(requests); requests != nil && requests.Next != nil {
		if form := form.Of(requests.Next.Form); form != nil && i.MaySend(form.Kind, 0, requests.Next.Party) {
			f.Next, f.NextText = requests.Next, fields.NextActionText(requests.Next)
		}
	}
	f.Letter = web.NewStatementPanel(st.ID, &st.Header, body, fields)
	if by := v.Item.Retracted; by != nil {
		f.StatementStanding = session.StatementStanding{Retracted: !by.Corrected, Corrected: by.Corrected,
			Wrong: by.Wrong}
	}
	if !f.Retracted && !f.Corrected {
		f.Wrong = r.TakenBackIn(i, st)
		f.Letter.Notes = append(f.Letter.Notes, f.Changes(r.Book)...)
	}
	if proof := i.Profile().SignatureStatus(st); proof != home.Verified {
		f.Unproven = proof
	}
	f.Case = st.InCase()
	return f.buildResponse(r, i, body), nil
}

// draftView shows a draft that waits for another signature.
func draftView(r *web.Request, i *session.Session, id string, errIfNoDraft error) (*web.Response, error) {
	list, err := i.Reader().Drafts(r.Context())
	if err != nil {
		return nil, err
	}
	n := slices.IndexFunc(list, func(d history.Draft) bool { return strings.HasPrefix(d.Statement.ID.String(), id) })
	if n < 0 {
		return nil, errIfNoDraft
	}
	d := &list[n]
	f := &statementPage{Instrument: i.Name, Draft: d, WaitsFor: i.Profile().Author(r.Book, i.Party(), d.Next()),
		Mine: d.Next() == i.Self.Key.ID()}
	a := i.CurrentStatus().Agenda
	for _, t := range slices.Concat(a.Alarms, a.Tasks) {
		if t.Stalled && t.Subject == d.Statement.ID {
			f.Stalled, f.Mine = board.TaskName(r.Formatter(), &t)+".", false
		}
	}
	if isStalled := f.Stalled != ""; isStalled || slices.Contains(d.Statement.Header.Authors, i.Self.Key.ID()) {
		f.Withdrawal = web.NewWithdrawal(i.Name, d.Statement, isStalled)
	}
	if f.File = attachmentProgress(r, i, d.Body); d.Statement.Header.Kind == hotline.KindAlert {
		i.Reader().Expect(r.Context(), query.NeedsToSign(&d.Statement.Header, d.Body))
		f.Overtaken = strings.Join(i.Composer().ReviewDraft(r.Context(), r.Formatter(), d).Texts("overtaken"), " ")
	}
	f.Letter = web.NewStatementPanel(d.Statement.ID, &d.Statement.Header, d.Body,
		web.NewLocalTimeFields(r.Book).AddStatement(i.Documents, d.Statement, d.Body).AddDisclaimers(&d.Statement.Header,
			d.Body, nil))
	f.Case = d.Statement.Header.Case
	return f.buildResponse(r, i, d.Body), nil
}

// deliverySteps says how far our statement has come towards each addressee. A file that somebody
// must still carry is not under way.
func deliverySteps(r *web.Request, i *session.Session, it *desk.InboxItem) (steps []deliveryStep) {
	for _, to := range it.Addressees {
		step := newDeliveryStep(r, to.Party, to.Stage)
		if d := i.Documents.Directory(to.Party); to.Stage == desk.StageTendered && d != nil && !d.KeepsLog() {
			step.Text = r.Translate("carry-command", "party", r.Formatter().PartyName(to.Party),
				"command", "hotline envelope write "+string(to.Party)+" DIR")
		}
		steps = append(steps, step)
	}
	if !i.Profile().Offline() {
		return steps
	}
	i.RefreshIfSigned(r.Context())
	for _, t := range i.CurrentStatus().Agenda.Tasks {
		if t.File != "" && t.Subject == it.ID {
			steps = append(steps, deliveryStep{Party: t.Peer, Text: board.TaskName(r.Formatter(), &t), CSSClass: "current"})
		}
	}
	return steps
}
