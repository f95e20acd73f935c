package flood

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/words"
)

// Send signs the ticked requests and then their lists, and gives them to our group. After an error
// nothing has been submitted. Otherwise each state has succeeded or failed by itself: see its line,
// and [Table.Err]. So a doubt about one state holds back no other.
//
// A plan is sent only once. To complete an act, prepare or resume it again.
func (p *Plan) Send(ctx context.Context, s *officer.Session, given review.Consent) (err error) {
	if err := officer.CheckActAge(p.made, s.Now()); err != nil {
		return err
	}
	if p.isSent.Swap(true) {
		return errSentMeanwhile()
	}
	defer func() { p.isSent.Store(err == nil) }()
	if err := p.untickAskedMeanwhile(ctx, s.Log()); err != nil {
		return err
	}
	if len(p.Ticked()) > 0 && p.store.hasChanged(p.act) { // as by the same review in another window
		return errSentMeanwhile()
	}

	var leaving []*item
	for _, x := range p.items {
		if !x.Ticked || x.Step == Barred {
			if j := p.act.jobOf(x.Party); j != nil && !x.Step.MayTick() {
				j.Done = true
			}
			continue
		}
		if x.request != nil {
			if x.Err = x.reviews[0].Admit(given); x.Err != nil {
				continue
			}
		}
		if x.isPending || x.request != nil && !x.RequestWaits {
			leaving = append(leaving, x)
			x.job.Request = x.sample.ID
		}
		x.job.NeedsList, x.job.Done = x.job.NeedsList || x.HasList, false
		p.act.Jobs = append(slices.DeleteFunc(p.act.Jobs, func(j *job) bool { return j.Party == x.Party }), x.job)
	}
	// The ids are on disk before any request leaves, so that a repetition asks nobody twice.
	if err := p.store.save(p.act); err != nil {
		return err
	}
	p.log.Warn(p.keepTold())
	var outage officer.Outage
	for _, x := range leaving {
		if x.Err = withdrawReplaced(ctx, s.Signer(), &outage, x); x.Err == nil {
			x.Sent, x.Err = submit(ctx, s, &outage, outgoing{x.request, x.sample}, given)
		}
		x.job.Submitted = x.Err == nil
		x.job.Done = x.Err == nil && !x.HasList
	}
	p.sendLists(ctx, s, &outage)
	p.log.Warn(p.store.save(p.act))
	p.log.Warn(p.store.keepPublicAddress(p.act))
	p.log.Warn(p.store.removeOld(s.Now()))
	return nil
}

func errSentMeanwhile() error {
	return fault.Say(hotline.CodeDuplicate, "run the same command again: it sends only what is missing", "case-changed")
}

// untickAskedMeanwhile leaves out the states that were asked about the same attack while the
// officer read the review.
func (p *Plan) untickAskedMeanwhile(ctx context.Context, log *query.Log) error {
	ctx, reads := desk.BeginAct(ctx)
	defer reads.End()
	// Drafts come first: one that is released meanwhile is then found in the log.
	drafts, err := log.Drafts(ctx)
	if err != nil {
		return err
	}
	drafts = p.withoutReplaced(drafts)
	m := p.act.matter()
	earlier, err := findEarlierCases(ctx, log, m)
	if err != nil {
		return err
	}
	for _, x := range p.items {
		switch {
		case x.request == nil:
		case m.isDrafted(drafts, x.Party):
			x.Step, x.Ticked = Drafted, false
			x.undrafted = m.countUndrafted(drafts, x.Party, x.Rows)
			p.locate(x.Line, m.draftTo(drafts, x.Party).ID, drafts, nil)
		case x.Step == Ask && earlier[x.Party] != nil:
			x.Step, x.Ticked = Asked, false
			p.locate(x.Line, earlier[x.Party].request.ID, drafts, earlier[x.Party].Case)
		}
	}
	return nil
}

// sendLists drafts the list of each state whose request our group has.
func (p *Plan) sendLists(ctx context.Context, s *officer.Session, outage *officer.Outage) {
	lists := map[*item]outgoing{}
	for _, x := range p.items {
		if !x.Ticked || !x.HasList || x.ListWaits || x.Err != nil {
			continue
		}
		x.job.Submitted = true
		if pending := officer.Pending(&p.log.Profile, x.job.ListID); pending != nil {
			lists[x] = outgoing{statement: pending}
			continue
		}
		x.Err = outage.Try(func() error {
			list, err := s.PrepareList(ctx, x.sample, x.Rows, p.Releaser, p.act.Issued)
			if err != nil {
				return err
			}
			st, err := officer.Planned(list.Parts[0].Unsigned)
			if err == nil {
				x.job.ListID, lists[x] = st.ID, outgoing{list, st}
			}
			return err
		})
	}

	if len(lists) > 0 {
		p.log.Warn(p.store.save(p.act))
	}
	for _, x := range p.items {
		if list, ok := lists[x]; ok {
			x.ListSent, x.Err = submit(ctx, s, outage, list, review.Consent{})
			x.job.Done = x.Err == nil
		}
	}
}

// outgoing is a statement with the act that signs it. act is nil if an earlier attempt has signed it.
type outgoing struct {
	act       *officer.Act
	statement *hotline.Statement
}

func submit(ctx context.Context, s *officer.Session, outage *officer.Outage, x outgoing, given review.Consent) (sent *words.Sent, err error) {
	err = outage.Try(func() (err error) {
		if x.act == nil {
			sent, err = s.Signer().Send(ctx, x.statement.Raw, "")
			return err
		}
		err = x.act.Sign(ctx, given)
		sent = x.act.Sent()
		return err
	})
	if err != nil {
		return nil, err
	}
	return sent, nil
}
