package flood

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/reading"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

// Plan is a reviewed act that waits for its drafter's signature.
type Plan struct {
	Table
	NotSent NotSent
	// Releaser must sign after this officer. It is nil in an exercise with one officer.
	Releaser *hotline.Officer

	session  *officer.Session
	log      *query.Log
	format   *words.Formatter
	snapshot *query.Snapshot
	drafts   []history.Draft // those of the snapshot that have not expired
	claims   *claims
	store    *store
	act      *act
	items    []*item
	made     time.Time
	isSent   atomic.Bool
	completion
}

// item is a line with what Send needs for it.
type item struct {
	*Line
	job     *job
	request *officer.Act // nil if the request has been signed before
	// sample is the statement that the list follows. If isPending is set, our group may not have
	// it.
	sample    *hotline.Statement
	isPending bool
	// isReplacing is set if the draft that the job replaces still waits.
	isReplacing bool
}

// newPlan also returns the context in which to review the plan.
func newPlan(ctx context.Context, s *officer.Session, f *words.Formatter) (_ context.Context, p *Plan, err error) {
	p = &Plan{session: s, log: s.Log(), format: f, made: s.Now()}
	p.log.Expect(ctx, query.Needs{Status: true, Drafts: true, Networks: true})
	if ctx, p.snapshot, err = query.TakeSnapshot(ctx, p.log); err != nil {
		return nil, nil, err
	}
	if p.drafts, err = p.log.Drafts(ctx); err != nil {
		return nil, nil, err
	}
	if p.claims, err = readClaims(ctx, p.log); err != nil {
		return nil, nil, err
	}
	p.store, err = openStore(ctx, s)
	return ctx, p, err
}

func (p *Plan) add(x *item) {
	p.items = append(p.items, x)
	p.Lines = append(p.Lines, x.Line)
}

// Resume plans what is left of an act that [Unsent] has named. It needs no log.
func Resume(ctx context.Context, s *officer.Session, f *words.Formatter, name string) (*Plan, error) {
	ctx, reads := desk.BeginAct(ctx)
	defer reads.End()
	if !isName(name) {
		return nil, errNoSuchAct()
	}
	ctx, p, err := newPlan(ctx, s, f)
	if err != nil {
		return nil, err
	}
	if p.act, err = p.store.load(name); err != nil {
		return nil, err
	} else if p.act == nil {
		return nil, errNoSuchAct()
	}
	for _, j := range p.act.Jobs {
		if j.Done {
			continue
		}
		x, err := p.resume(ctx, j)
		if err == nil && x == nil {
			x, err = itemOf(j)
		}
		if err != nil {
			return nil, err
		}
		p.add(x)
	}
	return p, p.review(ctx, nil)
}

func itemOf(j *job) (*item, error) {
	list, err := reading.ParseList([]byte(j.List))
	if err != nil {
		return nil, err
	}
	x := &item{Line: &Line{Party: j.Party, Step: j.Step}, job: j}
	x.setRows(list.Sources.Rows())
	return x, nil
}

// resume returns what is left of a job of an earlier attempt. It returns nil if j is nil, or if its
// request has never reached our group.
func (p *Plan) resume(ctx context.Context, j *job) (*item, error) {
	if j == nil || j.Request.IsZero() {
		return nil, nil
	}
	x, err := itemOf(j)
	if err != nil {
		return nil, err
	}
	var logged *history.Case
	if i := slices.IndexFunc(p.drafts, func(d history.Draft) bool { return d.Statement.ID == j.Request }); i >= 0 {
		x.Step, x.sample = Drafted, p.drafts[i].Statement
	} else if e, err := p.log.Entry(ctx, j.Request.String()); err == nil {
		if logged, err = p.log.History(ctx, *e.Case); err != nil {
			return nil, err
		}
		x.Step, x.sample = Asked, currentVersion(logged, e.ID)
		x.setRows(p.withoutCorrected(logged, x.Rows))
	} else if !fault.IsNotFound(err) {
		return nil, err
	} else if x.sample = officer.Pending(&p.log.Profile, j.Request); x.sample != nil {
		x.isPending = true
	} else if !j.Submitted {
		return nil, nil
	}
	if x.sample == nil {
		x.Step = TakenBack
		return x, nil
	}
	p.locate(x.Line, x.sample.ID, p.drafts, logged)

	isListed := len(compose.ListsOf(x.sample.ID, p.drafts)) > 0 || logged != nil && len(logged.ListsOf(x.sample.ID)) > 0
	if x.HasList = j.NeedsList && !isListed; x.HasList && !x.isPending {
		x.Step = ListOnly
	}
	return x, nil
}

// locate notes where a request that was signed before is now, and its list. c is its case, or nil
// while the request is a draft.
func (p *Plan) locate(l *Line, request hotline.ID, drafts []history.Draft, c *history.Case) {
	if i := slices.IndexFunc(drafts, func(d history.Draft) bool { return d.Statement.ID == request }); i >= 0 {
		l.found = p.placeOfDraft(&drafts[i])
	} else if c != nil {
		l.found = placeInLog(c.Find(request))
	}

	if waiting := compose.ListsOf(request, drafts); len(waiting) > 0 {
		l.listFound = p.placeOfDraft(waiting[0])
	} else if c != nil {
		if lists := c.ListsOf(request); len(lists) > 0 {
			l.listFound = placeInLog(lists[len(lists)-1])
		}
	}
}

func (p *Plan) placeOfDraft(d *history.Draft) *words.Sent {
	next := p.log.Directory().Officer(d.Next())
	if next == nil { // The releaser has left the directory since.
		next = &hotline.Officer{Name: p.log.Author(codebook.Open(codebook.English), p.log.Party(), d.Next())}
	}
	return &words.Sent{Statement: d.Statement, WaitsFor: next}
}

func placeInLog(e *history.Entry) *words.Sent {
	return &words.Sent{Statement: e.Statement, Place: &desk.SubmitView{ID: e.ID, Index: e.Index, Time: e.Time, Existing: true}}
}

// currentVersion returns a statement as we have last corrected it, or nil if we have retracted it.
func currentVersion(c *history.Case, id hotline.ID) *hotline.Statement {
	current := c.File.Current(c.File.Find(id))
	if current == nil || c.File.Retraction(c.Self, current.ID) != nil {
		return nil
	}
	return c.Find(current.ID).Statement
}

// review ticks the lines, and builds and checks their requests. to is as in [Choice].
func (p *Plan) review(ctx context.Context, to []hotline.Party) error {
	// All statements of an act have one time, by which desks know that they belong together. A
	// draft lasts a day from that time.
	if now := p.log.Time(); now-p.act.Issued > query.SubmitWindow/2 {
		p.act.Issued = now
	}
	dated := *p.session
	dated.Now = func() time.Time { return p.act.Issued.Std() }
	// The officer has named the targets as ours, so no missing list may keep them out of a request.
	p.snapshot.Owners = p.claims.owners(p.act.Ignored)
	p.snapshot.Owners.AddList(p.log.Party(), seq.Map(p.act.Targets, ipaddr.Of))
	for _, x := range p.items {
		x.Ticked = x.Step.MayTick() && (to == nil || slices.Contains(to, x.Party))
		if !x.Ticked || x.sample != nil {
			continue
		}
		err := p.build(ctx, &dated, x)
		if err != nil && !concernsOneState(err) {
			return err
		} else if err != nil {
			x.Step, x.Err = Barred, err
		}
	}
	if err := p.findReleaser(); err != nil {
		return err
	}
	p.shareRoom()
	p.Targets, p.Status = p.act.Targets, p.act.Status
	p.complete(ctx, p.format, p.log, p.claims)
	return nil
}

// concernsOneState reports whether the other states can be asked in spite of a failure.
func concernsOneState(err error) bool {
	f := fault.Explain(err)
	forAll := []hotline.Code{hotline.CodeMissingAuthor, hotline.CodeUnknownKey, hotline.CodeSameOfficer}
	return f.Effect == fault.Refused && !slices.Contains(forAll, hotline.Code(f.Code))
}

// build makes the request of an item as its form would, so that it passes the same checks.
func (p *Plan) build(ctx context.Context, s *officer.Session, x *item) error {
	kind := hotline.KindInquiry
	if x.Step == GoesOn {
		kind = hotline.KindInformation
	}
	m, err := s.Composer().Fill(ctx, form.Of(kind), "", x.job.Answers)
	if err != nil {
		return err
	}
	compose.KeepFloodLabel(m, x.job.FloodLabel)

	request, err := s.PrepareMessages(ctx, m)
	if err != nil {
		return err
	}
	request.IsOfFlood = true
	r, err := request.Review(query.WithWholeList(ctx, x.Rows), p.format)
	if err != nil {
		return err
	}
	if x.sample, err = officer.Planned(request.Parts[0].Unsigned); err != nil {
		return err
	}
	x.request = request
	x.Request, x.Body, x.reviews = x.sample, m.Body, []*review.Review{r}
	x.HasList = hotline.TrafficOf(m.Body).Omitted > 0
	return nil
}

// findReleaser refuses an act whose lists nobody could release.
func (p *Plan) findReleaser() error {
	hasLists := p.act.Status == hotline.Actual && slices.ContainsFunc(p.Ticked(), func(l *Line) bool { return l.HasList })
	hasDrafts := slices.ContainsFunc(p.items, func(x *item) bool { return x.request != nil && len(x.sample.Header.Authors) > 1 })
	if p.act.Releaser == "" && (hasLists || hasDrafts) {
		p.act.Releaser = p.proposedReleaser()
	}

	if name := p.act.Releaser; name != "" {
		p.Releaser = p.log.Directory().OfficerByName(name)
		return p.session.Composer().CheckChoices(form.Of(hotline.KindInquiry), form.Answers{schema.Releaser: {name}})
	}
	if hasLists {
		return fault.Say(hotline.CodeMissingAuthor, fault.SecondOfficer, "two-officers", "kind", hotline.KindEvidence)
	}
	return nil
}

// proposedReleaser returns the officer whom the form of a request proposes, or "". It also holds
// for a round without a request, whose lists still need a release.
func (p *Plan) proposedReleaser() string {
	for _, q := range p.session.Composer().Choices(form.Of(hotline.KindInquiry), form.Answers{}) {
		if q.Name == schema.Releaser && len(q.Usual) == 1 {
			return q.Usual[0]
		}
	}
	return ""
}

// Our group keeps the last places among an officer's drafts for urgent statements: four for FLASH,
// and four more for IMMEDIATE. An act leaves some of its own share free for another attack.
const (
	reservedPerUrgency = 4
	sparedByRequests   = 4
	sparedByLists      = 8
	// draftsOfOthers is how many drafts of colleagues take no room from this officer.
	draftsOfOthers = hotline.MaxDrafts - 32 - hotline.MaxDraftsOfOne
)

func draftLimit(status hotline.Status, p hotline.Precedence) int {
	switch {
	case status == hotline.Actual && p == hotline.Flash:
		return hotline.MaxDraftsOfOne
	case status == hotline.Actual && p == hotline.Immediate:
		return hotline.MaxDraftsOfOne - reservedPerUrgency
	}
	return hotline.MaxDraftsOfOne - 2*reservedPerUrgency
}

// shareRoom gives the room for drafts to the requests first, and marks what must wait.
func (p *Plan) shareRoom() {
	own, drafts := 0, p.withoutReplaced(p.drafts)
	for _, d := range drafts {
		if d.Statement.Header.Authors[0] == p.log.Self.Key.ID() {
			own++
		}
	}
	used := max(own, len(drafts)-draftsOfOthers)
	take := func(limit int) bool {
		if used >= limit {
			return false
		}
		used++
		return true
	}
	for _, x := range p.items {
		if x.request != nil && len(x.sample.Header.Authors) > 1 {
			x.RequestWaits = !take(draftLimit(p.act.Status, x.sample.Header.Precedence) - sparedByRequests)
		}
	}
	for _, x := range p.items {
		if x.Ticked && x.HasList && x.Err == nil && p.Releaser != nil {
			x.ListWaits = x.RequestWaits || !take(draftLimit(p.act.Status, hotline.Routine)-sparedByLists)
		}
	}
}
