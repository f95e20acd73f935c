package hotline

import (
	"cmp"
	"slices"
)

// Count is the result of a vote on a question, computed from signed statements alone (SPEC §6.14).
// No log stores it. Its ids are in hexadecimal.
type Count struct {
	Question string  `json:"question"`
	Case     string  `json:"case"` // the question's case, as PARTY/ID
	Text     string  `json:"text"`
	From     Party   `json:"from"` // the asking party
	Asked    []Party `json:"asked"`
	Closes   Time    `json:"closes"`
	// number of voting parties in the convention version that the question names
	Parties int           `json:"parties"`
	Needed  int           `json:"needed"`  // number of votes that the proposal needs
	For     int           `json:"for"`     // number of parties counted in favour of the proposal
	Reached bool          `json:"reached"` // whether the proposal has the votes that it needs
	Options []OptionCount `json:"options"`
	// Silent lists the addressees that received the question in time but took no position.
	Silent []Party `json:"silent"`
	// Unreached lists the addressees without a position for which nothing proves that the question
	// arrived in time.
	Unreached []Party `json:"unreached,omitempty"`
	// Positions lists every position that was given, sorted by party and log index.
	Positions []Stand `json:"positions"`
	// Undecided is set if the outcome is unknown: the disclosed positions give the proposal too few
	// votes, but the undisclosed ones could make up the difference.
	Undecided bool `json:"undecided,omitempty"`

	// Digest identifies a question to all parties. It is the same in each of the statements that
	// carry the question.
	Digest string `json:"digest,omitempty"`
	// Partial is set if a question to all parties was counted without the asker's log, the only log
	// that holds every position.
	Partial bool         `json:"partial,omitempty"`
	Tallies []TallyCheck `json:"tallies,omitempty"`

	// TLP is the strictest label of the question and its positions. Only a desk sets it.
	TLP TLP `json:"-"`
	// Basis is not in JSON, because a dossier's count must come out as it was first written.
	Basis CountBasis `json:"-"`
}

// CountBasis is what a verdict on a question needs beside the count of its positions.
type CountBasis struct {
	// Voteless lists the members without a vote among the asking party and the addressees.
	Voteless []Party
	// Retracted is the time of issue of the asker's first retraction of the question, or 0.
	Retracted Time
	// RetractedInTime is set if another party logged a retraction before the question closed.
	RetractedInTime bool

	// CountPositions sees only statements, so the reader of the logs sets the remaining fields.

	Logs     []Party // the parties in whose logs the statements were found, sorted
	Complete []Party // those of Logs that show the whole case until the question closed
	Until    Time    // how far the longest of those logs reaches
}

// OptionCount lists the parties that voted for one option.
type OptionCount struct {
	Text    string  `json:"text"`
	Parties []Party `json:"parties"`
}

// Stand is one party's position on a question, with the evidence of when it was logged.
type Stand struct {
	Party      Party      `json:"party"`
	Statement  string     `json:"statement"`
	Generation uint64     `json:"generation"` // generation of Party's log
	Index      uint64     `json:"entry"`
	State      StandState `json:"state"`
	// Position is the statement's body, or nil if the body is not disclosed.
	Position *Position `json:"position,omitempty"`
	// earliest record in another party's log; nil if there is none
	First *Sighting `json:"first,omitempty"`
	TLP   TLP       `json:"-"` // the statement's label; only a desk sets it

	issued Time // issued is the time of issue, which orders the positions of a party without a log.

	unproven bool
}

// Unproven reports whether the position is StandLate only for want of a proof: it was signed in
// time, and an addressee may have logged it in time without the reader's knowing.
func (s *Stand) Unproven() bool { return s.unproven }

// StandState tells whether a position on a question counts as a vote, and if not, why.
type StandState string

// The states of a position. Only StandCounted counts as a vote.
const (
	StandCounted StandState = "counted"
	// no other party logged the position before the question closed
	StandLate    StandState = "late"
	StandChanged StandState = "changed" // replaced by a later position of the same party
	// the party took the position back before the question closed
	StandRetracted StandState = "retracted"
	StandUnread    StandState = "not-shown" // the body is not shown, so no option is known
	// the question has no such option, or the party's log has two statements at this index
	StandVoid   StandState = "void"
	StandNoVote StandState = "no-vote" // the member has no vote
)

// Sighting records where and when another party logged a statement. That party vouches for it by a
// receipt or by its signed log.
type Sighting struct {
	Party      Party  `json:"party"`
	Generation uint64 `json:"generation"`
	Index      uint64 `json:"entry"`
	Time       Time   `json:"time"` // time of the entry, according to that party's log
}

// Said is a statement that may affect the count of a vote, with the logs that recorded it.
type Said struct {
	Statement  *Statement
	Body       Body   // Body is the statement's body, or nil if the body is not disclosed.
	Generation uint64 // generation of the sender's log; 0 if it keeps none
	Index      uint64
	Seen       []Sighting // where other parties logged the statement
	AtSender   bool       // the reader has the statement from the sender's own log
}

// CountPositions counts the positions on a question. c is the convention version that the question
// names. statements holds the question itself, its other parts, their acknowledgements, and the
// positions, retractions and tallies of the case, each once, in any order; other statements have no
// effect. If statements lacks the question, every addressee is taken to have received it.
func CountPositions(question *Statement, asks *Question, c *Convention, statements []Said) *Count {
	h := &question.Header
	n := &Count{Question: question.ID.String(), Case: question.InCase().Key(), Text: asks.Text,
		From: h.From, Asked: h.To, Closes: asks.Closes, Silent: []Party{}, Positions: []Stand{}}
	n.Parties = len(c.Voters())
	n.Needed = asks.Share.Of(n.Parties)
	for _, text := range asks.Options {
		n.Options = append(n.Options, OptionCount{Text: text, Parties: []Party{}})
	}
	if h.Digest != nil {
		statements = n.prepareAllPartyCount(question, c, statements)
	}
	parts := map[ID]bool{question.ID: true}
	for _, s := range statements {
		parts[s.Statement.ID] = question.SameQuestion(s.Statement)
	}
	n.noteRetractions(question, parts, statements)
	unread := 0
	for _, p := range append([]Party{h.From}, n.Asked...) {
		if !c.May(p, ActVote) {
			n.Basis.Voteless = append(n.Basis.Voteless, p)
		}
		switch last := n.addPositions(p, c.May(p, ActVote), question, parts, statements); {
		case last != nil && last.State == StandCounted:
			o := &n.Options[last.Position.Choice-1]
			o.Parties = append(o.Parties, p)
		case last != nil && last.State == StandUnread:
			unread++
		case last != nil || p == h.From:
		case n.hadQuestionInTime(p, parts, statements):
			n.Silent = append(n.Silent, p)
		default:
			n.Unreached = append(n.Unreached, p)
		}
	}
	for i := range n.Options {
		slices.Sort(n.Options[i].Parties)
	}
	n.For = len(n.Options[0].Parties)
	n.Reached = n.For >= n.Needed
	n.Undecided = !n.Reached && (n.Partial || n.For+unread >= n.Needed)
	slices.SortStableFunc(n.Positions, func(a, b Stand) int { return cmp.Compare(a.Party, b.Party) })
	n.addTallyChecks(question, c, statements)
	return n
}

// noteRetractions notes whether the asker has retracted the question, or any part of it.
func (n *Count) noteRetractions(question *Statement, questionParts map[ID]bool, statements []Said) {
	for i := range statements {
		s, h := &statements[i], &statements[i].Statement.Header
		isOfQuestion := h.Re != nil && (*h.Re == question.ID || questionParts[*h.Re])
		if h.Kind != KindRetract || h.From != n.From || h.Status != question.Header.Status || !isOfQuestion {
			continue
		}
		if n.Basis.Retracted == 0 || h.Issued < n.Basis.Retracted {
			n.Basis.Retracted = h.Issued
		}
		if first := s.earliestSightingByPeer(); first != nil && first.Time < n.Closes {
			n.Basis.RetractedInTime = true
		}
	}
}

// hadQuestionInTime reports whether p provably had the question before it closed: p logged it, or
// another party logged p's answer. For a party without a log, which gives no receipts, only an
// answer is proof.
func (n *Count) hadQuestionInTime(p Party, questionParts map[ID]bool, statements []Said) bool {
	if !slices.ContainsFunc(statements, func(s Said) bool { return questionParts[s.Statement.ID] }) {
		return true
	}
	logged := func(x Sighting) bool { return x.Party == p && x.Time < n.Closes }
	return slices.ContainsFunc(statements, func(s Said) bool {
		h := &s.Statement.Header
		if questionParts[s.Statement.ID] {
			return slices.ContainsFunc(s.Seen, logged)
		}
		return h.From == p && (h.Kind == KindAcknowledgement || h.Kind.IsPosition()) &&
			h.Re != nil && questionParts[*h.Re] && s.earliestSightingByPeer() != nil &&
			s.earliestSightingByPeer().Time < n.Closes
	})
}

// addPositions adds the positions of party p to the count, and returns the one that is p's vote, or
// nil.
func (n *Count) addPositions(p Party, mayVote bool, question *Statement, questionIDs map[ID]bool,
	caseStatements []Said) (vote *Stand) {
	var list []Stand
	back := map[string]bool{}
	for i := range caseStatements {
		s, h := &caseStatements[i], &caseStatements[i].Statement.Header
		in := s.Statement.InCase()
		if h.From != p || h.Re == nil || in == nil || *in != *question.InCase() || h.Status != question.Header.Status {
			continue
		}
		first := s.earliestSightingByPeer()
		inTime := first != nil && first.Time < n.Closes
		if h.Kind == KindRetract && inTime {
			back[h.Re.String()] = true
		}
		if !h.Kind.IsPosition() || !questionIDs[*h.Re] {
			continue
		}
		x := Stand{Party: p, Statement: s.Statement.ID.String(), Generation: s.Generation, Index: s.Index,
			First: first, State: StandLate}
		x.Position, _ = s.Body.(*Position)
		if inTime {
			x.State = StandChanged
		} else {
			x.unproven = h.Issued < n.Closes && n.lacksSighting(s)
		}
		if s.Generation == 0 {
			x.issued = h.Issued
		}
		list = append(list, x)
	}
	slices.SortFunc(list, func(a, b Stand) int {
		return cmp.Or(cmp.Compare(a.Generation, b.Generation), cmp.Compare(a.Index, b.Index),
			cmp.Compare(a.issued, b.issued), cmp.Compare(a.Statement, b.Statement))
	})
	for i := range list {
		x := &list[i]
		if x.State == StandChanged && back[x.Statement] {
			x.State = StandRetracted
		}
		if x.State == StandChanged {
			vote = x
		}
	}
	switch {
	case vote == nil:
	case mayVote:
		vote.State = n.classifyPosition(vote, list)
	default:
		vote.State = StandNoVote
	}
	n.Positions = append(n.Positions, list...)
	return vote
}

// lacksSighting reports whether it is unknown when one of the parties whose logs decide has logged
// a position.
func (n *Count) lacksSighting(position *Said) bool {
	deciding := position.Statement.Header.To
	if n.Digest != "" && position.Statement.Header.From != n.From {
		deciding = []Party{n.From}
	}
	return slices.ContainsFunc(deciding, func(p Party) bool {
		return !slices.ContainsFunc(position.Seen, func(x Sighting) bool { return x.Party == p })
	})
}

// classifyPosition decides whether a position counts as its party's vote. partyPositions holds all
// positions of that party.
func (n *Count) classifyPosition(position *Stand, partyPositions []Stand) StandState {
	twice := slices.ContainsFunc(partyPositions, func(y Stand) bool {
		return y.Statement != position.Statement && y.Generation == position.Generation &&
			y.Index == position.Index && y.issued == position.issued
	})
	switch {
	case position.Position == nil:
		return StandUnread
	case twice || int(position.Position.Choice) > len(n.Options):
		return StandVoid
	}
	return StandCounted
}

// earliestSightingByPeer returns the earliest record of the statement in another party's log, or
// nil.
func (s *Said) earliestSightingByPeer() (first *Sighting) {
	for i := range s.Seen {
		x := &s.Seen[i]
		if x.Party == s.Statement.Header.From {
			continue
		}
		if first == nil || cmp.Or(cmp.Compare(x.Time, first.Time), cmp.Compare(x.Party, first.Party),
			cmp.Compare(x.Index, first.Index)) < 0 {
			first = x
		}
	}
	return first
}
