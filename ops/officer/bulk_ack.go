package officer

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"golang.org/x/sync/errgroup"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

const (
	// maxContents limits the different contents in one review: a person must be able to read it.
	maxContents = 200
	// maxCauses limits the statements for which a review says why it leaves them out.
	maxCauses = 5
)

// BulkAck holds the waiting statements of one party or one case, grouped by content, so that an
// officer can acknowledge them all at once. Statements that arrive later are not included, because
// the officer has not read them. Each statement still gets its own acknowledgement, so senders and
// auditors see no difference.
type BulkAck struct {
	*Act
	From hotline.Party // "" if they come from several parties

	senders  []hotline.Party
	ofCase   bool            // a conversation, and no flood of near copies
	contents []*contentGroup // in the order in which they are read
	later    uint64          // number of waiting statements that the review does not show
	causes   []error         // why some statements are left out of the review

	// Acknowledged holds the statements that Sign has acknowledged, also after an error.
	Acknowledged []hotline.ID
}

// contentGroup groups the statements of a review that have identical content.
type contentGroup struct {
	statement hotline.Statement // the first statement, reduced to what all have in common
	body      hotline.Body
	item      desk.InboxItem
	last      hotline.Time
	acks      []*ack
	issued    hotline.Time
}

// ack is the acknowledgement of one statement of a review.
type ack struct {
	message *compose.Message
	done    bool
}

// Senders returns the parties whose statements the review shows.
func (r *BulkAck) Senders() []hotline.Party { return slices.Clone(r.senders) }

// statementCount returns the number of statements that the review shows.
func (r *BulkAck) statementCount() (n int) {
	for _, c := range r.contents {
		n += len(c.acks)
	}
	return n
}

// PrepareBulkAck reads every statement of a party that waits for this officer's acknowledgement. It
// leaves out those whose body cannot be read or whose signatures fail. ackNote goes into each
// acknowledgement.
func (s *Composer) PrepareBulkAck(ctx context.Context, from hotline.Party, ackNote *hotline.Note) (*BulkAck, error) {
	v, err := s.query.Conn.Status(ctx)
	if err != nil {
		return nil, err
	}
	waiting, err := s.query.Conn.FetchOpenDuties(ctx, v, &desk.DutiesRequest{From: from})
	if err != nil {
		return nil, err
	}
	none := fault.Say(hotline.CodeNotOwed, "hotline inbox lists the statements", "none-waits", "party", from)
	return s.prepareReview(ctx, waiting, ackNote, rarestFirst, none)
}

// PrepareCaseAck is like PrepareBulkAck for the statements of one case, from any party. They keep
// the order of the conversation.
func (s *Composer) PrepareCaseAck(ctx context.Context, in hotline.CaseID, ackNote *hotline.Note) (*BulkAck, error) {
	v, err := (&cases.Reader{Log: s.query.Log}).StatusWithAllDuties(ctx)
	if err != nil {
		return nil, err
	}
	inCase := func(d *desk.DutyView) bool {
		return d.Class == hotline.DutyAcknowledge && d.Case != nil && *d.Case == in
	}
	var senders []hotline.Party
	for _, d := range v.Duties {
		if inCase(&d) {
			senders = append(senders, d.Peer)
		}
	}
	for _, row := range v.Rows.Rows {
		// In a flood the status is cut short, and one row stands for the duties of many cases.
		if v.MoreDuties > 0 && row.Duty.Class == hotline.DutyAcknowledge {
			senders = append(senders, row.Duty.Peer)
		}
	}
	slices.Sort(senders)
	all := new(desk.DutiesView)
	for _, from := range slices.Compact(senders) {
		waiting, err := s.query.Conn.FetchOpenDuties(ctx, v, &desk.DutiesRequest{From: from})
		if err != nil {
			return nil, err
		}
		all.More += waiting.More
		all.Rows = append(all.Rows,
			slices.DeleteFunc(waiting.Rows, func(x desk.DutyRow) bool { return !inCase(&x.Duty) })...)
	}
	none := fault.Say(hotline.CodeNotOwed, "hotline inbox lists the statements", "none-waits-in-case")
	r, err := s.prepareReview(ctx, all, ackNote, inLogOrder, none)
	if err != nil {
		return nil, err
	}
	r.ofCase = true
	return r, nil
}

func inLogOrder(a, b *contentGroup) int { return cmp.Compare(a.item.Index, b.item.Index) }

// prepareReview reads the statements of the duties that this officer can do. If there are
// no such duties, it returns the error none.
func (s *Composer) prepareReview(ctx context.Context, waiting *desk.DutiesView, ackNote *hotline.Note,
	order func(a, b *contentGroup) int, none error) (*BulkAck, error) {
	var duties []desk.DutyView
	seen := map[hotline.ID]bool{} // a statement to two seats has two duties
	for _, row := range waiting.Rows {
		if d := row.Duty; s.OwnSeatFirstRank(&d) == 0 && !seen[d.Subject] {
			seen[d.Subject], duties = true, append(duties, d)
		}
	}
	slices.SortStableFunc(duties, func(a, b desk.DutyView) int { return cmp.Compare(a.Opened, b.Opened) })
	read, causes := make([]*contentGroup, len(duties)), make([]error, len(duties))
	g, reading := errgroup.WithContext(ctx)
	g.SetLimit(query.ReviewWorkers)
	for i := range duties {
		g.Go(func() (err error) {
			if read[i], err = s.readUnacknowledgedStatement(reading, &duties[i], ackNote); read[i] != nil ||
				err != nil && !fault.IsSingleStatementError(err) {
				return err
			}
			id := duties[i].Subject.Short()
			causes[i] = fault.Say(hotline.CodeUnreadable, "hotline show "+id+" says why", "not-in-review", "id", id)
			return nil
		})
	}
	if err := g.Wait(); err != nil {
		return nil, err
	}
	read, causes = seq.Without(read, nil), seq.Without(causes, nil)
	s.query.Warn(s.setRetractedFlags(ctx, read))
	r := &BulkAck{contents: mergeEqualContents(read), causes: causes[:min(len(causes), maxCauses)]}
	r.Act = s.session.newAct(bulkSteps{r})
	slices.SortStableFunc(r.contents, order)
	r.contents = r.contents[:min(len(r.contents), maxContents)]
	r.later = waiting.More + uint64(len(duties)-r.statementCount())
	r.senders = seq.Unique(seq.Map(r.contents, func(c *contentGroup) hotline.Party { return c.statement.Header.From }))
	switch {
	case len(r.senders) == 1:
		r.From = r.senders[0]
	case len(r.senders) == 0 && len(causes) > 0:
		return nil, causes[0]
	case len(r.senders) == 0:
		return nil, none
	}
	return r, nil
}

// readUnacknowledgedStatement returns the content of one waiting statement, or nil if it cannot be
// read or verified.
func (s *Composer) readUnacknowledgedStatement(ctx context.Context, d *desk.DutyView,
	ackNote *hotline.Note) (*contentGroup, error) {
	v, st, body, err := s.query.Read(ctx, d.Subject.String())
	if st == nil {
		return nil, err
	}
	if err != nil || body == nil || st.Carried() != nil && history.FactsOf(body) == nil || s.Verify(st) != nil {
		return nil, nil
	}
	m, err := s.Acknowledge(v, st, ackNote)
	if err != nil {
		return nil, err
	}
	c := &contentGroup{statement: *st, body: body, item: v.Item, last: v.Item.Time, acks: []*ack{{message: m}}}
	c.issued = st.Header.Issued
	c.statement.ID, c.statement.Header = hotline.ID{}, withoutPerCopyFields(st.Header)
	return c, nil
}

// setRetractedFlags marks the statements that their author has retracted.
func (s *Composer) setRetractedFlags(ctx context.Context, groups []*contentGroup) error {
	var items []*desk.InboxItem
	for _, c := range groups {
		// Passing the signing time and no direction saves MarkRetracted from fetching each
		// statement again.
		it := c.item
		it.Time, it.Direction = min(it.Time, c.issued), ""
		items = append(items, &it)
	}
	err := s.query.MarkRetracted(ctx, items...)
	for i, c := range groups {
		c.item.Retracted = items[i].Retracted
	}
	return err
}

// withoutPerCopyFields returns a header without the fields that differ between copies of one
// message. Alerts each open their own case, so their case is removed too.
func withoutPerCopyFields(h hotline.Header) hotline.Header {
	h.Issued, h.Detected, h.Assessed, h.Commitment, h.Parts = 0, 0, 0, [32]byte{}, nil
	h.Peer, h.Cause, h.Directory, h.ConventionVersion = nil, 0, 0, 0
	switch h.Kind {
	case hotline.KindAlert, hotline.KindAutomaticAlert, hotline.KindAssessment:
		h.Case, h.Re = nil, nil
	}
	return h
}

// contentKey identifies equal contents. It uses the encoded bytes, because different contents could
// be displayed alike.
func (c *contentGroup) contentKey() string {
	key := hotline.MustMarshal(&c.statement.Header)
	if r := c.item.Retracted; r != nil {
		key = append(key, hotline.MustMarshal(r.Reason)...)
	}
	if body, ok := c.body.(*history.CarriedBody); ok {
		carried, bare := withoutPerCopyFields(c.statement.Carried().Header), *body
		bare.Raw = nil
		return string(slices.Concat(key, hotline.MustMarshal(&carried), hotline.MustMarshal(&bare)))
	}
	return string(append(key, hotline.MustMarshal(c.body)...))
}

// mergeEqualContents merges equal contents into the first of each.
func mergeEqualContents(read []*contentGroup) (list []*contentGroup) {
	for _, same := range seq.Group(read, (*contentGroup).contentKey) {
		first := same[0]
		for _, c := range same[1:] {
			first.acks, first.last = append(first.acks, c.acks...), c.last
		}
		list = append(list, first)
	}
	return list
}

// rarestFirst orders by urgency and then by the number of copies, so that a real warning stands out
// from a flood.
func rarestFirst(a, b *contentGroup) int {
	urgency := func(c *contentGroup) hotline.Urgency {
		return hotline.Urgency{Status: c.statement.Header.Status, Precedence: c.statement.Header.Precedence}
	}
	return cmp.Or(urgency(a).Compare(urgency(b)), cmp.Compare(len(a.acks), len(b.acks)))
}

// bulkSteps holds the steps of the act of a BulkAck.
type bulkSteps struct{ *BulkAck }

func (bulkSteps) expires(bool) bool { return false }

// review reviews one acknowledgement for all that are alike. Without a note, their cautions depend
// only on the sender and the urgency, and must never keep an officer from acknowledging.
func (b bulkSteps) review(ctx context.Context, a *Act, p *words.Formatter) (*review.Review, error) {
	type alike struct {
		from    hotline.Party
		urgency hotline.Urgency
		label   hotline.TLP
		in      hotline.CaseID
	}
	keyOf := func(x *ack) alike {
		m := x.message
		key := alike{from: m.To[0], urgency: hotline.Urgency{Status: m.Status, Precedence: m.Precedence}}
		if history.TextOf(m.Body) != "" {
			key.label, key.in = m.TLP, *cmp.Or(m.Case, new(hotline.CaseID))
		}
		return key
	}

	ctx, reads := desk.BeginAct(ctx)
	defer reads.End()
	c := a.session.Composer()
	var each []*review.Review
	for _, same := range seq.Group(b.waiting(), keyOf) {
		r, err := c.reviewMessage(ctx, p, same[0].message)
		if err != nil {
			return nil, err
		}
		each = append(each, r)
	}
	return review.Concat(&c.Profile, each), nil
}

// waiting returns the acknowledgements that are not sent yet.
func (r *BulkAck) waiting() (acks []*ack) {
	for _, c := range r.contents {
		acks = append(acks, c.acks...)
	}
	return slices.DeleteFunc(acks, func(a *ack) bool { return a.done })
}

// sign acknowledges each statement of the review, and no other.
func (b bulkSteps) sign(ctx context.Context, a *Act, r *review.Review, given review.Consent) error {
	if err := r.Admit(given); err != nil {
		return err
	}

	composer, signer := a.session.Composer(), a.session.Signer()
	composer.sealer.Heads = map[hotline.Party]*hotline.PeerHead{}
	for _, p := range b.senders { // fetched once: a status is costly during a flood
		head, err := signer.Conn.NewestPeerHead(ctx, []hotline.Party{p})
		if err != nil {
			return err
		}
		composer.sealer.Heads[p] = head
	}
	send := func(m *compose.Message) error {
		u, err := composer.Seal(ctx, m)
		if err != nil {
			return err
		}
		signed, err := signer.signParts(u, given)
		if err == nil {
			_, err = signer.sendAll(ctx, signed, "")
		}
		return err
	}

	workers := query.ReviewWorkers
	if signer.Offline() {
		workers = 1 // all write envelopes into one folder
	}
	signed, err := query.ChangeEach(ctx, workers, b.waiting(), func(x *ack) (bool, error) {
		err := send(x.message)
		// If it is not owed, another officer acknowledged the statement first.
		if err != nil && hotline.CodeOf(err) != hotline.CodeNotOwed {
			return false, err
		}
		x.done = true
		return err == nil, nil
	})
	b.Acknowledged = append(b.Acknowledged, seq.Map(signed, func(x *ack) hotline.ID { return *x.message.Re })...)
	return err
}

// DescribeBulkAck returns, in the language of p, the texts that an officer reads before
// acknowledging all statements of a review at once.
func (s *Session) DescribeBulkAck(p words.Formatter, r *BulkAck) *words.ReviewText {
	p.Compact = false
	count, from := strconv.Itoa(r.statementCount()), p.List(hotline.Strings(r.senders))
	text := &words.ReviewText{
		Title: p.Say("review-title", "party", from, "count", count, "contents", strconv.Itoa(len(r.contents))),
		Signs: p.Say("review-sign", "officer", s.Self.Name, "party", from, "count", count),
	}
	var before []words.Row
	for _, c := range r.contents {
		rows := p.Fields().AddRetraction(c.item.Retracted).AddStatement(s.Documents, &c.statement, c.body).Rows
		x := words.ContentText{First: *c.acks[0].message.Re, Header: &c.statement.Header, Fields: rows,
			Count: p.Say("review-content", "count", strconv.Itoa(len(c.acks)), "id", c.acks[0].message.Re.Short(),
				"first", p.Clock(c.item.Time), "last", p.Clock(c.last))}
		if r.ofCase && len(c.acks) == 1 {
			x.Count = p.Isolate(p.Clock(c.item.Time))
		} else if changed := changedRows(before, rows); len(changed) > 0 {
			x.Same, x.Fields = p.Say("review-same"), changed
		}
		text.Contents, before = append(text.Contents, x), rows
	}
	if r.later > 0 {
		text.LeftOut = append(text.LeftOut, p.Say("review-later", "count", strconv.FormatUint(r.later, 10)))
	}
	for _, err := range r.causes {
		what, next, _ := fault.Explain(err).In(p.Book)
		text.LeftOut = append(text.LeftOut, what+". "+next)
	}
	return text
}

// changedRows returns the rows whose values changed. It returns nil unless both lists have the same
// fields, because a missing field would go unnoticed.
func changedRows(before, rows []words.Row) (changed []words.Row) {
	if !slices.EqualFunc(before, rows, func(a, b words.Row) bool { return a.Name == b.Name }) {
		return nil
	}
	for i, row := range rows {
		if row != before[i] {
			changed = append(changed, row)
		}
	}
	return changed
}
