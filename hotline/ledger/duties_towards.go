package ledger

import "example.org/hotline/hotline"

// Logged is a statement that a party has tendered or accepted, at its place in that party's log.
type Logged struct {
	Statement *hotline.Statement // only its id and header are read
	Index     uint64
	Time      hotline.Time
	// Conventions holds the versions that the party had by then, at least the first.
	Conventions []*hotline.SignedConvention
}

// DutiesTowards applies the ledger's rules to a party that keeps no ledger (SPEC §10.9). Given that
// party's directory and its statements with one peer in log order, it returns how its duties to
// ratify, acknowledge, report and answer opened and ended. A duty is overdue if its deadline came
// before it ended, and by until. conventions holds all versions, which tell whether the peer has
// left.
func DutiesTowards(self *hotline.SignedDirectory, peer hotline.Party, conventions []*hotline.SignedConvention,
	statements []Logged, until hotline.Time) (changes []DutyChange) {
	s := New()
	s.self, s.changes = self.Party, &changes
	s.directories[s.self] = []*hotline.SignedDirectory{self}
	s.part = &Part{Parties: map[hotline.Party]bool{s.self: true, peer: true}}
	s.getOrCreatePair(peer)
	passDeadlines := func(t hotline.Time) {
		s.conventions = conventions
		for _, d := range s.OpenDuties() {
			if d.Deadline <= t && s.hasOtherPartyLeft(d, d.Deadline) {
				s.time = d.Deadline
				s.endDuty(d, DutyDropped)
			} else if d.Deadline <= t {
				d.Overdue = true
			}
		}
	}
	for _, x := range statements {
		passDeadlines(x.Time)
		s.conventions, s.size, s.time = x.Conventions, x.Index+1, x.Time
		r, st := &commandRun{s: s, t: x.Time, res: &Result{}}, x.Statement
		if st.Header.From == s.self {
			r.followLocalStatement(st, peer, x.Index)
		} else {
			r.followPeerStatement(st, x.Index)
		}
	}
	passDeadlines(until)
	return changes
}

func (r *commandRun) followPeerStatement(st *hotline.Statement, index uint64) {
	if in := st.InCase(); in != nil {
		r.addPeerStatement(st, r.s.caseByID(in), index)
	}
	kind := st.Header.Kind
	if kind.Rules().OpensAck {
		r.openAcknowledgeDuties(st)
	}
	switch {
	case answerRules[kind] != nil:
		r.handlePeerRequest(st)(index)
	case kind == hotline.KindRetract:
		r.handlePeerRetraction(st)(index)
	}
}

// followLocalStatement ignores a statement that a ledger would refuse, so that it ends no duty. An
// alert needs no assessment, which no other party sees.
func (r *commandRun) followLocalStatement(st *hotline.Statement, peer hotline.Party, index uint64) {
	h, k := &st.Header, r.s.caseByID(st.InCase())
	var then stateUpdateFunc
	var refused error
	switch h.Kind {
	case hotline.KindAlert, hotline.KindAutomaticAlert:
		then = func(uint64) {
			r.openReportDuties(r.s.reportsOwedTo(r.s.caseByID(h.Case), peer), st)
			r.openRatifyDuty(st, *h.Case)
		}
	case hotline.KindAcknowledgement:
		then, refused = r.handleLocalAcknowledgement(st)
	case hotline.KindSupplement, hotline.KindProgress, hotline.KindFinal, hotline.KindRetract, hotline.KindReply,
		hotline.KindAssistanceResponse, hotline.KindRatification:
		if k == nil || k.Status != h.Status {
			return
		}
		then, refused = r.dispatchLocalStatement(k, st)
	}
	if refused != nil {
		return
	}
	if r.addLocalStatement(st, index); then != nil {
		then(index)
	}
}
