package query

import (
	"context"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

// Inquiry is an inquiry with the history of its case.
type Inquiry struct {
	*hotline.Statement
	Case *history.Case
}

// ReadInquiry fetches an inquiry with its case.
func (s *Log) ReadInquiry(ctx context.Context, id hotline.ID) (*Inquiry, error) {
	_, st, err := s.Conn.Find(ctx, id.String())
	if err != nil {
		return nil, err
	}
	if st.InCase() == nil {
		return &Inquiry{st, history.OfHit(s.Party(), nil)}, nil
	}
	c, err := s.History(ctx, *st.InCase())
	return &Inquiry{st, c}, err
}

// Progress returns what each addressee has replied.
func (q *Inquiry) Progress() []history.ReplyState { return q.Case.Progress(q.Statement) }

// NextStep returns our next step about an inquiry, or nil. If that is a reply, it also returns the
// outcomes to propose.
func (s *Log) NextStep(ctx context.Context, q *Inquiry) (*casefile.Step, *history.ReplyState, error) {
	e, v := q.Case.Find(q.ID), s.Viewpoint()
	switch origin := q.Case.Origin(); {
	case e == nil:
		return nil, nil, nil
	case e.From != s.Party():
		further, err := furtherFiles(ctx, s, q.Case)
		if err != nil {
			return nil, nil, err
		}
		v.Linked = further
	case origin != nil:
		received, err := s.ReadInquiry(ctx, *origin)
		if err == nil {
			v.Linked = []*casefile.File{received.Case.File}
		} else if !fault.IsSingleStatementError(err) {
			return nil, nil, err
		}
	}
	step := s.Territory().Next(q.Case.File, v, q.ID)
	if step == nil || step.Form != hotline.KindReply {
		return step, nil, nil
	}
	return step, history.ProposedReply(step), nil
}

// Territory returns our own networks.
func (s *Log) Territory() history.Territory { return s.OurNetworks() }

// FurtherCases returns the cases that we opened by forwarding an inquiry from one of the given
// cases, the newest first.
func FurtherCases(ctx context.Context, s *Log, cases ...*history.Case) (ids []hotline.CaseID, err error) {
	var received []*desk.InboxItem
	for _, c := range cases {
		for _, e := range c.Entries {
			if e.Kind == hotline.KindInquiry && e.From != s.Party() {
				received = append(received, &e.InboxItem)
			}
		}
	}
	if received == nil {
		return nil, nil
	}
	further, err := s.findOnwardInquiries(ctx, received...)
	return seq.Map(further, func(it desk.InboxItem) hotline.CaseID { return *it.Case }), err
}

// furtherFiles reads the newest of the cases in which we pass on an inquiry of c.
func furtherFiles(ctx context.Context, s *Log, c *history.Case) (files []*casefile.File, err error) {
	ids, err := FurtherCases(ctx, s, c)
	if err != nil {
		return nil, err
	}
	for _, id := range ids[:min(len(ids), MaxRequestSteps)] {
		further, err := s.History(ctx, id)
		if err != nil {
			return nil, err
		}
		files = append(files, further.File)
	}
	return files, nil
}

// findOnwardInquiries returns our standing inquiries that pass on one of those received, the newest
// first. A correction takes the place of what it has corrected.
func (s *Log) findOnwardInquiries(ctx context.Context, received ...*desk.InboxItem) (list []desk.InboxItem, err error) {
	since, isReceived := received[0].Time, map[hotline.ID]bool{}
	for _, it := range received {
		since = min(since, it.Time)
		isReceived[it.ID] = true
	}
	var all []desk.InboxItem
	err = s.Conn.ScanLog(ctx, *OnwardInquiriesSince(since), func(it *desk.InboxItem) (more bool, err error) {
		all = append(all, *it)
		if it.From == s.Party() && it.Re != nil && isReceived[*it.Re] && it.Case != nil && it.Case.ID == it.ID {
			list = append(list, *it)
		}
		return it.Time >= since, nil
	})
	files := history.FilesOf(all...)
	for n, opening := range list {
		if f := files[*opening.Case]; f != nil {
			current := f.Current(f.Opening())
			list[n] = all[slices.IndexFunc(all, func(it desk.InboxItem) bool { return it.ID == current.ID })]
		}
	}
	return slices.DeleteFunc(list, files.Retracted), err
}

// MaxRequestSteps is the most inquiries in one case for which we work out what our party should do
// next.
const MaxRequestSteps = 8

// LinkedCases returns the cases that an inquiry ties to c: the one that c passes on or adopts, and
// those that pass on or adopt an inquiry in c.
func (s *Log) LinkedCases(ctx context.Context, c *history.Case) (list []words.LinkedCase, err error) {
	add := func(how string, it *desk.InboxItem, parties ...hotline.Party) {
		list = append(list, words.LinkedCase{ID: *it.Case, How: how, Parties: parties})
	}
	if origin := c.Origin(); origin != nil {
		if v, _, err := s.Conn.Find(ctx, origin.String()); err == nil && v.Item.Case != nil {
			add("passes-on", &v.Item, v.Item.From)
		} else if err != nil && !fault.IsSingleStatementError(err) {
			return nil, err
		}
	}
	if it, _, err := findAdopted(ctx, s, c); err != nil {
		return nil, err
	} else if it != nil {
		add("adopts", it, it.From)
	}
	looked := 0
	for _, e := range c.Entries {
		if e.Kind != hotline.KindInquiry || e.From == s.Party() || looked == MaxRequestSteps {
			continue
		}
		looked++
		further, err := s.findOnwardInquiries(ctx, &e.InboxItem)
		if err != nil {
			return nil, err
		}
		for i := range further {
			add("passed-on", &further[i], further[i].To...)
		}
		adoption, err := s.findAdoption(ctx, history.InquiryHitKey(e.ID), e.Time, e.Status)
		if err != nil {
			return nil, err
		}
		if adoption != nil {
			add("adopted", adoption, e.From)
		}
	}
	return list, nil
}

// findAdopted returns the inquiry that a case adopts, or nil. It also reports whether anything in
// the case of that inquiry has been retracted since.
func findAdopted(ctx context.Context, s *Log, c *history.Case) (inquiry *desk.InboxItem, retracts bool, err error) {
	if c.Adopts() == "" {
		return nil, false, nil
	}
	r, corrected := OnwardInquiriesSince(hotline.Time(c.Hit.First)), map[hotline.CaseID]bool{}
	err = s.Conn.ScanLog(ctx, *r, func(it *desk.InboxItem) (bool, error) {
		switch {
		case it.Case == nil:
		case it.Kind == hotline.KindRetract:
			corrected[*it.Case] = true
		case it.Kind == hotline.KindInquiry && it.From == c.Adopts() && history.InquiryHitKey(it.ID) == c.Hit.Key:
			inquiry, retracts = it, corrected[*it.Case]
		}
		return inquiry == nil && it.Time >= r.Since, nil
	})
	return inquiry, retracts, err
}

// AddOrigins gives a case the one whose inquiry it passes on or adopts, so that a value which its
// owner has taken back there is taken back here too. Another party's case gets those of our
// inquiries that it may adopt.
func (s *Log) AddOrigins(ctx context.Context, c *history.Case) error {
	ctx, act := desk.BeginAct(ctx)
	defer act.End()
	origin := c.Origin()
	if origin == nil && c.ID.Party != s.Party() {
		return addOurInquiries(ctx, s, c)
	}
	if origin == nil {
		return addAdoptedCase(ctx, s, c, false)
	}
	s.Expect(ctx, Needs{Cases: []string{origin.String()}})
	q, err := s.ReadInquiry(ctx, *origin)
	if err == nil {
		c.Origins = []*history.Case{q.Case}
	} else if fault.IsSingleStatementError(err) {
		return nil
	}
	return err
}

// addOurInquiries fetches the standing inquiries with which we opened cases with the party of c
// before c began. Its warning does not say that it adopts one, so that party would pass for the
// owner of our values, and could unblock them. That matters only once it has retracted something
// that another party repeats.
func addOurInquiries(ctx context.Context, s *Log, c *history.Case) error {
	retracts := func(e *history.Entry) bool { return e.Kind == hotline.KindRetract && e.From == c.ID.Party }
	unblocked := func(l indicators.Listing) bool { return l.RetractedBy == string(c.ID.Party) }
	if !slices.ContainsFunc(c.Entries, retracts) || !slices.ContainsFunc(c.Addresses(), unblocked) {
		return nil
	}
	first := c.Entries[0]
	r := OnwardInquiriesSince(max(0, first.Time-RecentSpan))
	var all []desk.InboxItem
	var asked []*history.Entry
	err := s.Conn.ScanLog(ctx, *r, func(it *desk.InboxItem) (bool, error) {
		all = append(all, *it)
		opens := it.Kind == hotline.KindInquiry && it.Re == nil && history.NothingPrecedes(it)
		if opens && it.Index < first.Index && it.Time >= r.Since && it.Status == first.Status && slices.Contains(it.To, c.ID.Party) {
			asked = append(asked, &history.Entry{InboxItem: *it})
		}
		return it.Time >= r.Since && len(asked) < maxRecentStatements, nil
	})
	if err != nil {
		return err
	}
	files := history.FilesOf(all...)
	asked = slices.DeleteFunc(asked, func(e *history.Entry) bool { return files.Retracted(e.InboxItem) })
	if err := s.Conn.OpenEntries(ctx, asked); err != nil {
		return err
	}
	c.Origins = seq.Map(asked, func(e *history.Entry) *history.Case { return history.New(*e.Case, s.Party(), []*history.Entry{e}) })
	return nil
}

// addAdoptedCase fetches the case of the inquiry that c adopts. Unless always is set, it does so
// only if something there was retracted: the hit tells the rest.
func addAdoptedCase(ctx context.Context, s *Log, c *history.Case, always bool) error {
	it, retracts, err := findAdopted(ctx, s, c)
	if it == nil || !retracts && !always {
		return err
	}
	origin, err := s.CaseOf(ctx, it.Case, nil)
	if err == nil {
		c.Origins = []*history.Case{origin}
	}
	return err
}

// findAdoption returns our newest detection since a time whose hit's key begins with key, or nil.
// If status is ACTUAL, it skips practice. It fails if it cannot read the log, since a miss would
// open a second case.
func (s *Log) findAdoption(ctx context.Context, key string, since hotline.Time,
	status hotline.Status) (found *desk.InboxItem, err error) {
	err = s.Conn.ScanLog(ctx, desk.InboxRequest{Kinds: []hotline.Kind{hotline.KindDetection}, Since: since},
		func(it *desk.InboxItem) (bool, error) {
			practice := status == hotline.Actual && it.Status != hotline.Actual
			if it.Kind != hotline.KindDetection || it.From != s.Party() || practice {
				return it.Time >= since, nil
			}
			_, _, body, err := s.Read(ctx, it.ID.String())
			if d, ok := body.(*hotline.Detection); ok && d.Hit != nil && strings.HasPrefix(d.Hit.Key, key) {
				found = it
			}
			if err != nil && !fault.IsSingleStatementError(err) {
				return false, err
			}
			return found == nil && it.Time >= since, nil
		})
	return found, err
}
