package officer

import (
	"cmp"
	"context"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/seal"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/view"
)

// Message holds the choices of an officer for a statement. Prepare adds the rest of the header.
type Message struct {
	Kind        hotline.Kind
	Status      hotline.Status
	Precedence  hotline.Precedence
	TLP         hotline.TLP // 0: AMBER
	To          []hotline.Party
	Notify      []hotline.Party
	Case        *hotline.CaseID
	Re          *hotline.ID
	Detected    hotline.Time
	Assessed    hotline.Time
	Verdict     hotline.Verdict
	Answers     []bool // to the decision questions, in an assessment
	Always      uint64 // number of the always-notifiable item, in an assessment; 0: none
	Reason      hotline.Code
	Disposition hotline.Disposition
	// addressed, or for which the last author acts; 0: the party as a whole
	Seats    hotline.Seats
	Cause    uint64           // entry that a late reason explains
	Cosigner *hotline.Officer // signs after this officer; nil: one signature is enough
	Hit      *hotline.Hit     // sensor hit that the message is about: it leaves triage
	Body     hotline.Body
	File     string // path of the file that follows the evidence; "": none

	toAll bool              // Everybody was given in place of the parties
	head  *hotline.PeerHead // of the addressee; nil: Prepare asks the group for it
}

// Unsigned is a complete statement without a signature: exactly the content that Sign signs.
type Unsigned struct {
	Header hotline.Header
	Body   hotline.Body
	// the same for further addressees, if they are more than one statement can have
	Further []*Unsigned
	Told    []hotline.Party // parties that have the same by an earlier try, which stopped midway
	payload []byte
	signed  []byte // by that try; nil: not signed yet
	act     *act   // nil: one statement suffices
}

// Prepare makes the statement of a message. The body is sealed to the own party, the addressees and
// the parties to notify, with the sealing keys of verified directories. If the same message was
// sent before and stopped midway, the result tells only the parties without it.
func (s *Composer) Prepare(ctx context.Context, m *Message) (*Unsigned, error) {
	parts := m.parts()
	if len(parts) == 1 && (!m.toAll || len(m.Notify) == 0) {
		// of an assessment to all, this may be the rest
		u, err := s.prepare(ctx, m, s.Time())
		if err == nil && m.Cosigner != nil {
			err = s.refuseDrafted(ctx, u)
		}
		return u, err
	}
	a, err := s.resume(ctx, m)
	if err != nil {
		return nil, err
	}
	issued, list := s.Time(), a.left
	if m.Cosigner != nil && a.Issued != 0 {
		issued = a.Issued // one release takes all drafts with the same time
	}
	if m = a.rest(m); m != nil {
		for _, part := range m.parts() {
			u, err := s.prepare(ctx, part, issued)
			if err != nil {
				return nil, err
			}
			list = append(list, u)
		}
	}
	if len(list) == 0 {
		return nil, Say(hotline.CodeDuplicate, groupMoves[hotline.CodeDuplicate], "all-told")
	}
	first := list[0]
	first.Further, first.act, first.Told = list[1:], a, a.told()
	if len(first.Told) > 0 {
		s.warn(Say(hotline.CodeDuplicate, "", "goes-on", "count", len(first.Told), "parties", view.JoinParties(first.Told)))
	}
	return first, nil
}

func (s *Composer) prepare(ctx context.Context, m *Message, issued hotline.Time) (*Unsigned, error) {
	if err := m.Body.Validate(); err != nil {
		return nil, wrongInput(err)
	}
	if slices.Contains(m.To, s.Party()) || slices.Contains(m.Notify, s.Party()) {
		return nil, Say(hotline.CodeWrongAddressee, "hotline documents lists the other parties",
			"own-party", "party", s.Party())
	}
	convention, rules := s.Convention(), m.Kind.Rules()
	h := hotline.Header{Kind: m.Kind, Status: m.Status, Precedence: m.Precedence,
		TLP: cmp.Or(m.TLP, hotline.TLPAmber), From: s.Party(), To: partySet(m.To),
		Authors: []keys.ID{s.Self.Key.ID()}, Convention: convention.ID, ConventionVersion: convention.Version,
		Directory: s.Directory().Number,
		Case:      m.Case, Re: m.Re, Issued: issued, Detected: m.Detected, Assessed: m.Assessed,
		Verdict: m.Verdict, Notify: partySet(m.Notify),
		Answers: m.Answers, Always: m.Always, Reason: m.Reason, Disposition: m.Disposition, Cause: m.Cause,
		Seats: m.Seats}
	if m.Cosigner != nil {
		h.Authors = append(h.Authors, m.Cosigner.Key.ID())
	}
	payload, err := hotline.Marshal(m.Body)
	if err != nil {
		return nil, err
	}
	if rules.Sealed {
		if payload, err = s.seal(&h, payload); err != nil {
			return nil, err
		}
	}
	if h.Peer = m.head; rules.Delivered && h.Peer == nil {
		if h.Peer, err = s.conn.newestHead(ctx, h.To); err != nil {
			return nil, err
		}
	}
	return &Unsigned{Header: h, Body: m.Body, payload: payload}, nil
}

// refuseDrafted refuses a statement that a waiting draft holds already: released twice, one event
// would pass for two.
func (s *Composer) refuseDrafted(ctx context.Context, u *Unsigned) error {
	drafts, _ := s.reader.Drafts(ctx) // a draft that cannot be read here stops no warning
	for i := range drafts {
		if d := &drafts[i]; says(d, &u.Header, u.Body) {
			return Say(hotline.CodeDuplicate, "hotline withdraw "+d.Statement.ID.Short()+" takes it back",
				"drafted-already", "id", d.Statement.ID.Short())
		}
	}
	return nil
}

// wrongInput is the failure of a body that this officer has written.
func wrongInput(err error) *Failure {
	f := *ExplainFile(err)
	if f.Code == string(hotline.CodeMalformed) {
		f.Next = "correct your answers and try again"
	}
	return &f
}

// seal encrypts a body for the readers of a header, and sets the header's commitment.
func (s *Composer) seal(h *hotline.Header, body []byte) ([]byte, error) {
	readers := []seal.Recipient{{Party: string(h.From), Key: s.Directory().Sealing}}
	c := s.Convention()
	for _, p := range partySet(slices.Concat(h.To, h.Notify)) {
		directory := s.Documents.Directory(p)
		switch {
		case c.Member(p) == nil && h.Kind == hotline.KindAcknowledgement:
			return nil, Say(hotline.CodeWrongAddressee, "no statement of "+string(p)+" needs an acknowledgement",
				"party-left", "party", p, "version", c.Version)
		case c.Member(p) == nil:
			return nil, Say(hotline.CodeWrongAddressee, "leave "+string(p)+" out", "party-unknown",
				"party", p, "version", c.Version)
		case directory == nil:
			return nil, Say(hotline.CodeWrongAddressee, "hotline documents import FILE publishes it",
				"no-directory", "party", p)
		}
		switch code := c.Excludes(p, h); code {
		case hotline.CodeObserver:
			return nil, Say(code, "leave it out", "party-observes", "party", p, "version", c.Version)
		case hotline.CodeStatus:
			return nil, Say(code, "leave it out", "party-secretariat", "party", p)
		case hotline.CodeNoPart:
			return nil, Say(code, "leave it out", "party-no-part", "party", p)
		}
		readers = append(readers, seal.Recipient{Party: string(p), Key: directory.Sealing})
	}
	payload, commitment, err := seal.SealBody(body, hotline.BodyContext(h.Convention, h.From, h.Status), readers)
	h.Commitment = commitment
	return payload, err
}

// partySet returns the parties of a list once each, sorted.
func partySet(list []hotline.Party) []hotline.Party {
	if len(list) == 0 {
		return nil
	}
	list = slices.Clone(list)
	slices.Sort(list)
	return slices.Compact(list)
}
