package officer

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/kept"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

// resendMargin is the least time that a releaser has before a ledger refuses a statement as too
// old. An older statement is written anew.
const resendMargin = hotline.Time(2 * 3600_000)

// PrepareResend returns the act of sending again what [query.Log.Lost] lists. The lost statement is
// its last part. Before a warning come its detection and its assessment, if the nodes lack those.
//
// If a ledger still takes the statement, it goes unchanged. It keeps its id, so no log takes it
// twice, and what refers to it stays valid. Otherwise, or if releaser names an officer, it is
// written anew for the addressees without a receipt, and names the lost one in Supersedes. Either
// way a statement of two officers becomes a draft, and needs its release again.
func (s *Session) PrepareResend(ctx context.Context, id, releaser string) (*Act, error) {
	log := s.Log()
	if _, err := log.Lost(ctx); err != nil {
		s.reportNonFatalError(err)
	}
	record, err := log.FindLost(id)
	if err != nil {
		return nil, err
	}

	x := &resend{record: record, log: log}
	if err := x.checkStillLost(ctx); err != nil {
		return nil, err
	}
	if err := x.open(ctx); err != nil {
		return nil, err
	}

	a := s.newAct(x)
	a.Resends = record.Statement.ID
	isUnchanged := releaser == "" && !x.leavesCase && !slices.ContainsFunc(x.lost, x.needsNewSignature)
	if !isUnchanged || x.reachesOthers() {
		a.Parts, err = x.writeAnew(ctx, s.Composer(), releaser)
	}
	// If this officer cannot write it, a repetition that its reader knows by the id beats a loss.
	if isUnchanged && a.Parts == nil {
		a.Parts, err = x.asSigned(ctx, s.Composer())
	}
	if err != nil {
		return nil, err
	}
	return a, nil
}

// DismissLost gives up something that [query.Log.Lost] lists, and returns its id. That ends the
// alarm at this desk, and removes its copy.
func (s *Signer) DismissLost(id string) (dismissed hotline.ID, _ error) {
	record, err := s.FindLost(id)
	if err != nil {
		return dismissed, err
	}
	return record.Statement.ID, s.Kept().Remove(record.Statement.ID)
}

// checkKept looks for receipts and losses when a session connects. Unless the command lists what
// needs a person, it warns of a loss.
func (s *Session) checkKept(ctx context.Context, n query.Needs) {
	lost, _ := s.Log().Lost(ctx) // the status says what could not be checked
	if len(lost) > 0 && !n.Attention {
		s.reportNonFatalError(fmt.Errorf("%s; hotline status says more", words.LostFinding(lost).Text))
	}
}

// resend holds the steps of an act that sends a lost statement again.
type resend struct {
	newStatements
	record *kept.Record
	log    *query.Log

	lost       []*hotline.Statement // what the nodes lack, in the order of signing
	bodies     kept.Bodies
	leavesCase bool // its case is lost for good, and its kind can do without one
}

// checkStillLost refuses if the nodes have the statement by now, or one that was written in its
// place at any desk.
func (x *resend) checkStillLost(ctx context.Context) error {
	ctx, cancel := query.Fresh(ctx, hotline.DeskExchange)
	defer cancel()
	ctx, reads := desk.BeginAct(ctx)
	defer reads.End()
	st := x.record.Statement

	// Drafts come first: one that is released meanwhile is then found in the log.
	candidates, err := x.log.WaitingStatements(ctx)
	if err != nil {
		return err
	}
	since := desk.InboxRequest{Kinds: []hotline.Kind{st.Header.Kind}, Since: min(st.Header.Issued, x.record.Taken)}
	x.log.Conn.Client.Expect(ctx, query.GatherRequest(since, desk.OnlyOurs, query.MostReports))
	err = x.log.Conn.ScanLog(ctx, since, func(it *desk.InboxItem) (bool, error) {
		if it.Direction != desk.Sent || !seq.Overlap(it.To, x.record.Awaited()) {
			return true, nil
		}
		_, ours, err := x.log.Conn.Find(ctx, it.ID.String())
		candidates = append(candidates, ours)
		return true, err
	})
	if err := cmp.Or(err, query.CheckCurrent(ctx)); err != nil {
		return err
	}

	for _, other := range candidates {
		if x.record.IsOutdatedBy(other) {
			return fault.Say(hotline.CodeDuplicate, "hotline retry "+st.ID.Short()+" --dismiss ends the alarm",
				"resent-already", "id", other.ID.Short())
		}
	}
	return nil
}

// open reads the record, and finds out what else the nodes lack for its statement.
func (x *resend) open(ctx context.Context) error {
	ctx = desk.TrackStale(ctx)
	candidates, err := x.log.KeysOfKept(ctx)
	if err != nil {
		return err
	}
	x.bodies = x.record.OpenBodies(candidates...)
	if e, ok := x.bodies.Of(x.record.Statement).(*hotline.Evidence); ok && e.File != nil && e.File.Sealed != nil {
		return fault.Say(hotline.CodeNeed, x.dismissHint(), "resend-file") // only the nodes had it
	}

	for _, raw := range x.record.Basis {
		st, err := hotline.Parse(raw)
		if err != nil {
			return err
		}
		if it, err := x.log.Logged(ctx, st.ID); err != nil {
			return err
		} else if it == nil {
			x.lost = append(x.lost, st)
		}
	}
	if x.lost == nil {
		err = x.checkReferences(ctx)
	}
	x.lost = append(x.lost, x.record.Statement)
	return err
}

// checkReferences refuses a statement whose case or subject is lost too, unless it can do without.
func (x *resend) checkReferences(ctx context.Context) error {
	h := &x.record.Statement.Header
	isMissing := false
	if h.Re != nil {
		it, err := x.log.Logged(ctx, *h.Re)
		if err != nil {
			return err
		}
		isMissing = it == nil
	}
	if h.Case != nil && !isMissing {
		inCase, err := x.log.Conn.ListCase(ctx, *h.Case)
		if err != nil {
			return err
		}
		isMissing = len(inCase) == 0
	}
	if !isMissing {
		return nil
	}

	comesFirst := func(st *hotline.Statement) bool {
		isInCase := h.Case != nil && st.InCase() != nil && *st.InCase() == *h.Case
		return h.Re != nil && *h.Re == st.ID || isInCase && st.Header.Issued < h.Issued
	}
	records, _ := x.log.Kept().List() // a damaged file must not hold up another statement
	for _, r := range records {
		if id := r.Statement.ID.Short(); comesFirst(r.Statement) {
			return fault.Say(hotline.CodeCase, "hotline status shows how far "+id+" has come", "resend-other-first", "id", id)
		}
	}
	if rules := h.Kind.Rules(); rules.Case == hotline.Must || rules.Re == hotline.Must {
		return fault.Say(hotline.CodeCase, x.dismissHint(), "resend-no-case")
	}
	x.leavesCase = true
	return nil
}

// dismissHint ends a refusal that tells the officer what to do instead.
func (x *resend) dismissHint() string {
	return "if the alarm stays after that, hotline retry " + x.record.Statement.ID.Short() + " --dismiss ends it"
}

// needsNewSignature reports whether a ledger would refuse a statement as it was signed.
func (x *resend) needsNewSignature(st *hotline.Statement) bool {
	now, h := x.log.Time(), &st.Header
	return now-h.Issued > query.SubmitWindow-resendMargin || h.ConventionVersion != x.log.Convention().Version ||
		x.log.Directory().CheckAuthors(st, now) != nil
}

// reachesOthers reports whether the unchanged statements would also go to a party that needs none:
// one that has receipted it, or that the lost assessment names and that was warned apart.
func (x *resend) reachesOthers() bool {
	if len(x.record.Received) > 0 {
		return true
	}
	var awaited []hotline.Party
	in := x.record.Statement.Header.Case
	records, _ := x.log.Kept().List() // a damaged file must not hold up another statement
	for _, r := range records {
		if h := &r.Statement.Header; h.Kind == hotline.KindAlert && in != nil && *h.Case == *in {
			awaited = append(awaited, r.Awaited()...)
		}
	}
	return slices.ContainsFunc(x.lost, func(st *hotline.Statement) bool { return !seq.Covers(awaited, st.Header.Notify) })
}

// history returns the case of the lost statement as the log has it, to which the parts of the act
// are added. It is nil unless there are several.
func (x *resend) history(ctx context.Context) (*history.Case, error) {
	if len(x.lost) == 1 {
		return nil, nil
	}
	return x.log.CaseOf(ctx, x.lost[0].Header.Case, nil)
}

// asSigned returns the parts that submit the lost statements unchanged.
func (x *resend) asSigned(ctx context.Context, c *Composer) (parts []*Part, err error) {
	inCase, err := x.history(ctx)
	if err != nil {
		return nil, err
	}
	for _, st := range x.lost {
		h, body := &st.Header, x.bodies.Of(st)
		m := compose.Again(h, x.bodies.Of(st), h.Supersedes) // a check may change its body
		if len(h.Authors) > 1 {
			m.Cosigner = x.log.Directory().Officer(h.Authors[1])
		}
		if inCase != nil && m.Case != nil {
			compose.SetCase(m, inCase)
		}

		var found *review.Check
		if body != nil { // otherwise only the releaser can read it, once the nodes hold the draft
			if found, err = c.check(ctx, m); err != nil {
				return nil, err
			}
		}
		u, err := AsSigned(st, body, found)
		if err != nil {
			return nil, err
		}
		parts = append(parts, &Part{Message: m, Unsigned: u})
		if inCase != nil {
			inCase = inCase.With(st, body)
		}
	}
	return parts, nil
}

// writeAnew returns the parts that say the same in new statements of this officer.
func (x *resend) writeAnew(ctx context.Context, c *Composer, releaser string) (parts []*Part, err error) {
	inCase, err := x.history(ctx)
	if err != nil {
		return nil, err
	}
	newIDs := map[hotline.ID]hotline.ID{}
	for _, st := range x.lost {
		m, err := x.messageAnew(st, releaser)
		if err != nil {
			return nil, err
		}
		if m.Re != nil {
			m.Re = new(cmp.Or(newIDs[*m.Re], *m.Re))
		}
		if inCase != nil && m.Case != nil {
			m.Case = new(inCase.ID)
			compose.SetCase(m, inCase)
		}

		u, err := c.Seal(ctx, m)
		if err != nil {
			return nil, err
		}
		planned, err := Planned(u)
		if err != nil {
			return nil, err
		}
		newIDs[st.ID] = planned.ID
		parts = append(parts, &Part{Message: m, Unsigned: u})
		if inCase != nil {
			inCase = inCase.With(planned, u.Body)
		}
	}
	return parts, nil
}

// messageAnew returns the message of a lost statement, if this officer can write it.
func (x *resend) messageAnew(st *hotline.Statement, releaser string) (m *compose.Message, err error) {
	h, body := &st.Header, x.bodies.Of(st)
	rules, self := h.Kind.Rules(), x.log.Self
	if body == nil {
		return nil, fault.Say(hotline.CodeUnreadable, x.dismissHint(), "resend-unreadable")
	}
	isReleaser := len(h.Authors) > 1 && releaser == "" && x.log.OfficerName(h.From, h.Authors[1]) == self.Name
	wasAuthor := x.log.OfficerName(h.From, h.Authors[0]) == self.Name
	if isReleaser || !wasAuthor && !self.Has(rules.Authors[0]...) {
		return nil, fault.Say(hotline.CodeRole, x.dismissHint(), "resend-by-author", "officer", x.log.OfficerName(h.From, h.Authors[0]))
	}

	m = compose.Again(h, body, new(kept.FirstID(st)))
	if m.Notify != nil { // the nodes would owe every party in it a warning
		m.Notify = x.record.Awaited()
	}
	if st != x.record.Statement {
		return m, nil
	}
	m.To = x.record.Awaited()
	if x.leavesCase {
		m.Case, m.Re = nil, nil
	}
	if len(h.Authors) > 1 {
		m.Cosigner, err = x.findReleaser(h, releaser)
	} else {
		compose.NoteUnusedReleaser(m, releaser)
	}
	return m, err
}

// findReleaser returns the officer with a name. Without a name it returns the former releaser, or
// another if that one can no longer release.
func (x *resend) findReleaser(h *hotline.Header, name string) (*hotline.Officer, error) {
	var able []string
	for _, c := range x.log.ReleaserChoices(h.Kind.Rules()) {
		able = append(able, c.Answer)
	}
	if name == "" {
		name = x.log.OfficerName(h.From, h.Authors[1])
		if len(able) > 0 && !slices.Contains(able, name) {
			name = able[0]
		}
	}
	if !slices.Contains(able, name) {
		return nil, fault.WithHint(fault.SayWrong("releaser", "choose"), "hotline documents lists the names")
	}
	return x.log.Directory().OfficerByName(name), nil
}

func (x *resend) review(ctx context.Context, a *Act, p *words.Formatter) (*review.Review, error) {
	var parts []review.Part
	for _, part := range a.Parts {
		if u := part.Unsigned; u.Body != nil {
			parts = append(parts, review.Part{Message: part.Message, Header: u.Header, Check: u.Check()})
		}
	}
	if parts == nil {
		return new(review.Review), nil
	}
	return reviewParts(ctx, &a.session.Composer().query, p, parts...), nil
}

func (x *resend) sign(ctx context.Context, a *Act, r *review.Review, given review.Consent) error {
	if !a.tried { // a colleague has the same alarm, and may have been faster
		if err := x.checkStillLost(ctx); err != nil {
			return err
		}
	}
	return x.newStatements.sign(ctx, a, r, given)
}
