package console

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/view"
	"example.org/hotline/ops/strict"
)

const (
	maxSteps     = 200 // newest statements of a case that one view shows
	stepsAtOnce  = 16  // most concurrent requests for a case's statements
	casesPerView = 30
)

// casePage is the data of the case's template.
type casePage struct {
	Instrument string
	ID         hotline.CaseID
	Title      string // first words of the opening statement
	Progress   *desk.CaseView
	Late       []view.Row
	Duties     []openDuty
	Asked      []result
	Steps      []step
	Missing    bool // some statements are not shown: not indexed yet, or too many
}

// result is the result of a question in the case.
type result struct {
	Letter *statementCard
	Count  []view.Row
	Open   bool // this officer can still take a position
}

// step is one statement of a case, with its proofs.
type step struct {
	Letter *statementCard
	Ours   bool // our party signed the statement
	Item   *desk.InboxItem
	By     []string // names of the statement's signers
	Proofs []view.Row

	view *desk.ShowView
	st   *hotline.Statement
	body hotline.Body
}

// summaryLabels name the fields of the summary.
var summaryLabels = []string{"nature", "category", "relation", "state", "sectors"}

// proofLabels name the fields that another party could check. So do the fields without a label: the
// stages of the addressees.
var proofLabels = []string{"signatures", "here", "tender", "receipt", "mark", "way", "acknowledged"}

// caseView shows all statements of a case, the oldest first.
func caseView(r *request) (*response, error) {
	i, err := r.instrument()
	if err != nil {
		return nil, err
	}
	id, err := strict.ID(r.PathValue("id"))
	if err != nil {
		return nil, officer.SayWrong("", "no-id", "answer", r.PathValue("id"), "least", hotline.MinIDDigits,
			"most", 2*len(hotline.ID{}))
	}
	in := hotline.CaseID{Party: hotline.Party(r.PathValue("party")), ID: id}
	file := i.cases.File(in)
	if len(file.Entries) == 0 {
		return nil, officer.Say(hotline.CodeNotFound, "", "unknown-case", "case", in)
	}
	s := &casePage{Instrument: i.Name, ID: in, Missing: !file.Complete || len(file.Entries) > maxSteps}
	s.loadSteps(r, i, file.Entries[max(0, len(file.Entries)-maxSteps):])
	if p := i.currentSnapshot(); p.Status != nil {
		for _, d := range p.Status.Duties {
			if d.Case != nil && *d.Case == in {
				x := openDuty{Instrument: i.Name, DutyView: d, Act: actionPath(i, &d)}
				if len(s.Duties) < maxTitles {
					x.loadTitle(r, i)
				}
				s.Duties = append(s.Duties, x)
			}
		}
	}
	return &response{Name: "case", Title: r.translate("case", "party", string(in.Party)), Data: s}, nil
}

// loadSteps asks for the statements of a case, several at a time.
func (s *casePage) loadSteps(r *request, i *conventionDesk, entries []officer.CaseEntry) {
	steps := make([]*step, len(entries))
	places := make(chan struct{}, stepsAtOnce)
	var wg sync.WaitGroup
	for n := range entries {
		places <- struct{}{}
		wg.Go(func() {
			defer func() { <-places }()
			steps[n] = i.loadStep(r.Context(), r.Book, entries[n].ID)
		})
	}
	wg.Wait()
	var said []hotline.Said
	for _, x := range steps {
		if x == nil {
			s.Missing = true
			continue
		}
		if s.Title == "" {
			s.Title = cmp.Or(x.Letter.Title, x.Letter.Words)
		}
		if x.Item.Code == "" && affectsCount(x) {
			said = append(said, i.Profile().Said(x.view, x.st, x.body))
		}
		s.Steps = append(s.Steps, *x)
		s.Progress = x.view.Case
		if x.view.Late != nil {
			s.Late = slices.DeleteFunc(newFields(r.Book).AddCase(x.view).Rows,
				func(row view.Row) bool { return row.Label != "late" })
		}
	}
	s.countQuestions(r, i, said)
}

// affectsCount reports whether a step can change the count of a question.
func affectsCount(x *step) bool {
	k := x.Item.Kind
	return k == hotline.KindQuestion || k == hotline.KindAcknowledgement || k == hotline.KindTally ||
		officer.TakesSides(k)
}

// countQuestions counts the positions on each question in the case. said holds the statements that
// affect the counts.
func (s *casePage) countQuestions(r *request, i *conventionDesk, said []hotline.Said) {
	var counted []*hotline.Statement
	for _, x := range s.Steps {
		asks, ok := x.body.(*hotline.Question)
		if !ok || slices.ContainsFunc(counted, x.st.SameQuestion) {
			continue
		}
		counted = append(counted, x.st)
		n, err := i.Profile().CountSaid(x.st, asks, said)
		if s.Missing { // older positions may count
			_, _, _, n, err = i.Reader().CountQuestion(r.Context(), x.st.ID.String())
		}
		if err == nil {
			s.Asked = append(s.Asked,
				result{x.Letter, newFields(r.Book).AddResult(n, r.now()).Rows,
					i.mayAnswer(n, r.now())})
		}
	}
}

// mayAnswer reports whether this officer can take a position that still counts.
func (i *conventionDesk) mayAnswer(n *hotline.Count, now hotline.Time) bool {
	return now < n.Closes && i.Profile().MaySign(officer.FormOf(hotline.KindPosition))
}

// loadStep reads one statement. It returns nil if the group does not show the statement.
func (i *conventionDesk) loadStep(ctx context.Context, b *codebook.Book, id hotline.ID) *step {
	v, st, body, err := i.Reader().Read(ctx, id.String())
	if st == nil || err != nil {
		return nil
	}
	x := &step{Ours: st.Header.From == i.Party(), Item: &v.Item, view: v, st: st, body: body}
	x.Letter = newStatementCard(st.ID, &st.Header, body,
		newFields(b).AddContent(&st.Header, body).AddExcerpts(i.Documents, body).AddProofs(i.Documents, v, st))
	x.Letter.Retracted = i.isRetracted(st.InCase(), st.Header.From, st.ID)
	x.Letter.Fields = slices.DeleteFunc(x.Letter.Fields, func(row view.Row) bool {
		if !slices.Contains(proofLabels, row.Label) && row.Label != "" {
			return x.Letter.Summary != "" && slices.Contains(summaryLabels, row.Label)
		}
		x.Proofs = append(x.Proofs, row)
		return true
	})
	for _, key := range st.Header.Authors {
		x.By = append(x.By, i.Profile().Author(b, st.Header.From, key))
	}
	return x
}

// caseList is the data of the list of cases.
type caseList struct {
	Cases []caseLine
	Total int
	Newer int // "skip" parameter of the newer page; -1 if there is none
	Older int // "skip" parameter of the older page; -1 if there is none
}

// caseLine is one case in the list.
type caseLine struct {
	Instrument string
	officer.CaseFile
	Words string
}

// casesView lists the cases of all instruments, those with the newest statement first.
func casesView(r *request) (*response, error) {
	skip, _ := strconv.Atoi(r.FormValue("skip")) // an invalid value shows the first page
	skip = max(0, skip)
	l := &caseList{Newer: -1, Older: -1}
	p := r.formatter()
	for _, i := range r.console.conventionDesks() {
		list, total := i.cases.Newest(skip, casesPerView)
		l.Total += total
		for _, f := range list {
			line := caseLine{Instrument: i.Name, CaseFile: f}
			if o := i.cachedStatement(r.Context(), f.Entries[0].ID); o != nil {
				line.Words = bodyExcerpt(p, o.Body)
			}
			l.Cases = append(l.Cases, line)
		}
		if total > skip+casesPerView {
			l.Older = skip + casesPerView
		}
	}
	slices.SortStableFunc(l.Cases, func(x, y caseLine) int { return int(int64(y.lastUpdateTime()) - int64(x.lastUpdateTime())) })
	if skip > 0 {
		l.Newer = max(0, skip-casesPerView)
	}
	return &response{Name: "cases", Title: r.translate("cases"), Data: l}, nil
}

// lastUpdateTime returns the time of the newest statement.
func (c *caseLine) lastUpdateTime() hotline.Time { return c.Entries[len(c.Entries)-1].Time }

// Urgent returns the most urgent statement: its precedence is that of the case.
func (c caseLine) Urgent() officer.CaseEntry {
	return slices.MinFunc(c.Entries, func(x, y officer.CaseEntry) int {
		return cmp.Compare(x.Precedence, y.Precedence)
	})
}

// Retracted reports whether the case is marked as retracted.
func (c caseLine) Retracted() bool { return c.AllRetracted() }

// Last returns the newest statement.
func (c caseLine) Last() officer.CaseEntry { return c.Entries[len(c.Entries)-1] }
