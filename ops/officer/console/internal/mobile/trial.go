package mobile

import (
	"context"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/words"
)

func newTrialScreen(state *State) *screen {
	return &screen{isTrial: true, offers: []*offer{newOffer(state, offer{kind: trial})}}
}

// try goes the way of an acknowledgement without a statement: the group gives a current answer,
// and the officer's key signs the time of the trial into the list of telephones. It passes only if
// a page can reach the officer too.
func (s *Site) try(ctx context.Context, c *call) (*screen, error) {
	state := &c.state
	ctx = desk.TrackStale(ctx)
	if _, err := state.Connection().Status(ctx); err != nil {
		return nil, err
	}
	if err := query.CheckCurrent(ctx); err != nil {
		return nil, err
	}
	// The officer goes to bed on this answer, so the desk's last look at readiness is too old.
	state.Refresh(ctx)
	state.RefreshBackgroundData(ctx)
	s.look(c)
	remarks, canWake := state.checkWaking(ctx, c.book)
	next := &screen{isBad: !canWake || c.board.Broken != nil} // The list names what is broken.
	lines := append([]string{c.book.Text("mobile.trial-passed")}, remarks...)
	if next.isBad {
		lines[0] = c.book.Text("mobile.trial-not-ready")
	}
	if !state.Profile().MayAcknowledge(0) {
		lines = append(lines, c.book.Text("mobile.trial-no-liaison"))
	}
	if s.offersRelease(state) && c.telephone.Releases {
		lines = append(lines, c.book.Text("mobile.releases"))
	} else if state.Self.Has(hotline.Releaser) {
		lines = append(lines, c.book.Text("mobile.releases-not"))
	}
	next.notice = func(*words.Formatter) string { return strings.Join(lines, "\n") }
	return next, s.telephones.update(func(l *List) error {
		t := l.findPaired(c.telephone.ID)
		if t == nil {
			return errNotOurList()
		}
		t.Tried = s.time()
		return nil
	})
}

// checkWaking reports whether the group can page this officer. The remarks say why not, and name
// each finding about the officer, even one that does no harm yet.
func (s *State) checkWaking(ctx context.Context, b *codebook.Book) (remarks []string, canWake bool) {
	r, err := s.Client.Do(ctx, &desk.Request{Ready: &desk.ReadyRequest{Desks: true, Listing: true}})
	if err != nil || r.Ready == nil || r.Ready.Listing == nil {
		return []string{b.Text("mobile.trial-unknown")}, false
	}
	if !reaches(r.Ready, s.Self.Name) {
		remarks = append(remarks, b.Text("mobile.trial-unreachable"))
	}
	if s.Self.Has(hotline.Liaison) {
		l, err := s.Connection().LadderOf(ctx, s.Self.Seat)
		namesOfficer := func(r hotline.Rung) bool { return slices.Contains(l.People(r.Targets), s.Self.Name) }
		switch {
		case err != nil:
			remarks = append(remarks, b.Text("mobile.trial-unknown"))
		case !slices.ContainsFunc(l.Receiving, namesOfficer):
			remarks = append(remarks, b.Text("mobile.trial-not-woken"))
		}
	}
	canWake = remarks == nil
	for _, f := range r.Ready.Findings {
		if slices.Contains(f.About, s.Self.Name) {
			remark := b.Text("mobile.trial-finding", "finding", b.First(codebook.Key("finding."+f.Code), "finding.alarm"))
			remarks = append(remarks, remark)
			canWake = canWake && f.Severity == ready.Soon
		}
	}
	return slices.Compact(remarks), canWake
}

// reaches reports whether a channel that works and wakes people leads to an officer. Where
// colleagues have addresses of their own, a shared address does not: it may ring in an empty room.
func reaches(r *ready.Report, officer string) bool {
	hasAddresses := map[string]bool{}
	for _, of := range r.Listing.Channels {
		for _, c := range of {
			hasAddresses[c.Name] = hasAddresses[c.Name] || c.Personal
		}
	}
	for _, c := range r.Listing.Channels[officer] {
		if c.Wakes && !c.Fails && (c.Personal || !hasAddresses[c.Name]) {
			return true
		}
	}
	return false
}
