package hotline

import "slices"

// MemberType determines what a member of a convention may do. Each member has one type (CORE §5.1).
type MemberType uint8

// The member types, in the order of the table in CORE §5.1.
const (
	FullParty MemberType = iota
	// An AccededParty joined by accession, and has no vote until an amendment confirms it.
	AccededParty
	ObserverMember  // an observer only witnesses and audits logs
	SecretariatBody // a secretariat tests the lines and leads exercises
	// A TechnicalBody is a response team or a forum of teams. It exchanges information in cases
	// that others opened to it.
	TechnicalBody
	// An AdviserBody is an expert, a panel or a court. It reads and advises on cases to which it
	// was admitted.
	AdviserBody
)

func (t MemberType) String() string {
	return [...]string{"party", "party that acceded", "observer", "secretariat", "technical community",
		"adviser"}[t]
}

// Act is a permission that the convention grants to a member type. To exchange a statement, the
// sender and every addressee need the act of its kind.
type Act uint8

// The acts, in the order of the table in CORE §5.1. Each kind of statement belongs to one of the
// first four.
const (
	ActSpeak  Act = iota // may exchange housekeeping statements about lines and cases
	ActAlert             // may exchange alerts and the reports that follow them
	ActAsk               // may exchange requests, questions, their answers, and free text
	ActInform            // may exchange information, reports on others, and evidence
	// ActActual lets a member exchange real statements (status ACTUAL). Any member that may
	// exchange statements at all may do so in tests and exercises.
	ActActual
	ActOpenCase // may send the statement that opens a case
	ActVote     // may vote on amendments, and counts among the parties of a question
	ActWitness  // may cosign and audit logs
)

func (a Act) String() string {
	return [...]string{"speak", "alert", "ask", "inform", "ACTUAL", "open cases", "vote", "witness"}[a]
}

// allowed lists the acts of each member type. It is the only implementation of the table in CORE
// §5.1.
var allowed = [...][]Act{
	FullParty:       {ActSpeak, ActAlert, ActAsk, ActInform, ActActual, ActOpenCase, ActVote, ActWitness},
	AccededParty:    {ActSpeak, ActAlert, ActAsk, ActInform, ActActual, ActOpenCase, ActWitness},
	ObserverMember:  {ActWitness},
	SecretariatBody: {ActSpeak, ActAlert, ActAsk, ActInform, ActOpenCase, ActWitness},
	TechnicalBody:   {ActSpeak, ActInform, ActActual, ActWitness},
	// adviserSends and adviserReceives further restrict an adviser to certain kinds.
	AdviserBody: {ActSpeak, ActAsk, ActInform, ActActual},
}

// May reports whether a member of this type has permission a.
func (t MemberType) May(a Act) bool { return slices.Contains(allowed[t], a) }

// Type returns the member's class in the convention, such as observer, secretariat or adviser,
// which decides what it may do.
func (m *Member) Type() MemberType {
	switch {
	case m.Observer:
		return ObserverMember
	case m.Secretariat:
		return SecretariatBody
	case m.Technical:
		return TechnicalBody
	case m.Adviser:
		return AdviserBody
	case m.Acceded:
		return AccededParty
	}
	return FullParty
}

// May reports whether p is a member and has permission a.
func (c *Convention) May(p Party, a Act) bool {
	m := c.Member(p)
	return m != nil && m.Type().May(a)
}

// JoinsAt returns the time from which p takes part under the versions of a convention, if that is
// still to come at t, and otherwise 0. The first version is in force from the beginning.
func JoinsAt(p Party, versions []*SignedConvention, t Time) Time {
	takesPart := false
	for i, c := range versions {
		if i == 0 || c.ValidFrom <= t {
			takesPart = c.May(p, ActSpeak)
		} else if !takesPart && c.May(p, ActSpeak) {
			return c.ValidFrom
		}
	}
	return 0
}

// LeavesAt returns when an amendment removes p from the convention. If p has left by t and has not
// returned, that time is in the past. Otherwise it is the next removal, or 0 if there is none.
func LeavesAt(p Party, versions []*SignedConvention, t Time) Time {
	var left Time
	for i, c := range versions {
		switch {
		case left != 0 && c.ValidFrom > max(t, left):
			return left
		case c.Member(p) != nil:
			left = 0
		case i > 0 && versions[i-1].Member(p) != nil:
			left = c.ValidFrom
		}
	}
	return left
}

// Excludes returns the refusal code if the member type of p bars it from sending or receiving a
// statement with this header. It returns "" otherwise, and for a party that is not a member.
func (c *Convention) Excludes(p Party, h *Header) Code {
	m := c.Member(p)
	if m == nil {
		return ""
	}
	t, rules := m.Type(), h.Kind.Rules()
	switch {
	case !t.May(ActSpeak):
		return CodeObserver
	case h.Status == Actual && len(h.To)+len(h.Notify) > 0 && !t.May(ActActual):
		return CodeStatus
	case !t.May(rules.Act), p == h.From && rules.Opens && h.Case == nil && !t.May(ActOpenCase):
		return CodeNoPart
	case p == h.From && m.Adviser && !slices.Contains(adviserSends, h.Kind),
		p != h.From && m.Adviser && !slices.Contains(adviserReceives, h.Kind),
		p == h.From && !m.Adviser && h.Kind == KindFinding:
		return CodeNoPart
	}
	return ""
}

// Carries reports whether both parties are members whose types let one send the other a kind of
// statement, at least in a case that is open. A status of 0 stands for any. A screen asks this
// before it offers an act, so that it offers none that a ledger refuses.
func (c *Convention) Carries(k Kind, status Status, from, to Party) bool {
	h := &Header{Kind: k, Status: status, From: from, To: []Party{to}, Case: new(CaseID)}
	return c.Member(from) != nil && c.Member(to) != nil && c.Excludes(from, h) == "" && c.Excludes(to, h) == ""
}

// Observes reports whether p is an observer, a member that exchanges no statements.
func (c *Convention) Observes(p Party) bool {
	return c.Member(p) != nil && !c.May(p, ActSpeak)
}

// Speakers lists the members that may exchange statements, in the order of c.Parties.
func (c *Convention) Speakers() []Party { return c.filterMembersByPermission(0, ActSpeak, true) }

// Voters lists the members that vote on amendments, in order.
func (c *Convention) Voters() []Party { return c.filterMembersByPermission(0, ActVote, true) }

// filterMembersByPermission lists the members that may do a or, if permitted is false, those that
// may not. The list starts with the member at startIndex and wraps around.
func (c *Convention) filterMembersByPermission(startIndex int, a Act, permitted bool) (list []Party) {
	for i := range c.Parties {
		if m := &c.Parties[(startIndex+i)%len(c.Parties)]; m.Type().May(a) == permitted {
			list = append(list, m.Party)
		}
	}
	return list
}
