package officer

import (
	"cmp"
	"context"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/seal"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/internal/reading"
	"example.org/hotline/ops/officer/internal/check"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/view"
)

// Message holds the choices of an officer for a statement. Prepare adds the rest of the header.
type Message struct {
	Kind        hotline.Kind
	Status      hotline.Status
	Precedence  hotline.Precedence
	TLP         hotline.TLP // the TLP label; 0 means AMBER
	To          []hotline.Party
	Notify      []hotline.Party
	Case        *hotline.CaseID
	Re          *hotline.ID
	Detected    hotline.Time
	Assessed    hotline.Time
	Verdict     hotline.Verdict
	Answers     []bool // answers to the decision questions of an assessment
	Always      uint64 // number of the always-notifiable item, in an assessment; 0 means none
	Reason      hotline.Code
	Disposition hotline.Disposition
	// Seats are the addressed seats, or those that the last author acts for; 0 means the whole
	// party.
	Seats    hotline.Seats
	Cause    uint64           // index of the log entry whose lateness is explained
	Cosigner *hotline.Officer // signs after this officer; nil means one signature is enough
	Hit      *hotline.Hit     // sensor hit that the message is about: it leaves triage
	Body     hotline.Body
	File     string // path of the file that follows the evidence; "" means none

	Requests []hotline.Request    // what an inquiry asks its addressee to do
	Outcomes []hotline.Outcome    // in a reply, the result of each request
	Confirms hotline.Confirmation // whether the traffic ended after the reply to our inquiry
	Duty     hotline.Duty         // the overdue duty that an explanation is about

	toAll bool              // the officer addressed Everybody instead of naming parties
	head  *hotline.PeerHead // head of the addressee's log; if nil, Prepare asks the group

	askedStatus  hotline.Status  // the status of the inquiry in asked
	asked        hotline.Body    // the inquiry that a detection adopts, or nil
	victimBodies []victimBody    // one body for each victim; if set, these are sent instead of Body
	undated      reading.Undated // the rows whose time was not observed
	typedMarks   reading.Marks   // the label and the status that the author's words name
	remarks      []remark

	known      *check.Known  // the message's case, and what else the check has fetched; see caseOf
	defaultTLP hotline.TLP   // equals TLP unless the officer has chosen the label
	told       *history.Told // what the addressees of a follow-up have been told, or nil
	correction correction
	chosenTLP  hotline.TLP // zero if the officer chose no label

	digest *hotline.ID // identifies the question to all that this message is a part or the tally of
}

// Unsigned is a complete statement without a signature: exactly the content that Sign signs.
type Unsigned struct {
	Header hotline.Header
	Body   hotline.Body
	// Further holds more statements with the same content, for the addressees beyond the limit of
	// one statement. After a correction it holds the retractions.
	Further []*Unsigned
	// Told lists the parties that an interrupted attempt has already reached.
	Told    []hotline.Party
	message *Message
	payload []byte
	check   *Check     // of the whole message
	signed  []byte     // set if an interrupted attempt has already signed it
	act     *sendBatch // the batch that this statement starts; nil if one statement suffices
}

// Prepare builds the unsigned statement for a message, and encrypts its body to our party, the
// addressees and the parties to notify. If an earlier attempt was interrupted, the result addresses
// only the parties that it did not reach. Every statement passes [Composer.Check] here.
func (s *Composer) Prepare(ctx context.Context, m *Message) (*Unsigned, error) {
	found, err := s.Check(ctx, m)
	if err != nil {
		return nil, err
	}
	u, err := s.prepareParts(ctx, m)
	if err != nil {
		return u, err
	}
	more, err := s.correctionParts(ctx, m, u.Header.Issued)
	if err != nil {
		return nil, err
	}
	u.Further = append(u.Further, more...)
	for _, part := range append([]*Unsigned{u}, u.Further...) {
		part.check = found
	}
	return u, nil
}

// prepareParts builds the statements that carry a message to all its addressees.
func (s *Composer) prepareParts(ctx context.Context, m *Message) (*Unsigned, error) {
	parts := m.splitByAddressees()
	if len(parts) == 1 && (!m.toAll || len(m.Notify) == 0) {
		// One statement suffices. An assessment that notifies all parties takes the other path,
		// because it may be resuming a batch.
		u, err := s.buildUnsigned(ctx, m, s.Time())
		if err == nil && m.Cosigner != nil {
			err = s.rejectIfAlreadyDrafted(ctx, u)
		}
		return u, err
	}
	a, err := s.resumeBatch(ctx, m)
	if err != nil {
		return nil, err
	}
	whole, issued, list := m, s.Time(), a.left
	if m.Cosigner != nil && a.Issued != 0 {
		issued = a.Issued // drafts with the same issue time are released together
	}
	if m = a.messageForRemainingParties(m); m != nil {
		for _, part := range m.splitByAddressees() {
			a.copyQuestionIntoMessage(part)
			u, err := s.buildUnsigned(ctx, part, issued)
			if err == nil {
				err = a.recordOpenedCase(u)
			}
			if err != nil {
				return nil, err
			}
			list = append(list, u)
		}
	}
	if len(list) == 0 {
		return nil, Say(hotline.CodeDuplicate, groupHints[hotline.CodeDuplicate], "all-told")
	}
	first := list[0]
	first.Further, first.act, first.Told, first.message = list[1:], a, a.partiesAlreadySent(), whole
	if len(first.Told) > 0 {
		s.warn(Say(hotline.CodeDuplicate, "", "goes-on", "count", len(first.Told), "parties",
			view.JoinParties(first.Told)))
	}
	return first, nil
}

func (s *Composer) buildUnsigned(ctx context.Context, m *Message, issued hotline.Time) (*Unsigned, error) {
	if err := m.Body.Validate(); err != nil {
		return nil, invalidBodyFailure(err)
	}
	if slices.Contains(m.To, s.Party()) || slices.Contains(m.Notify, s.Party()) {
		return nil, Say(hotline.CodeWrongAddressee, "hotline documents lists the other parties",
			"own-party", "party", s.Party())
	}
	convention, rules := s.Convention(), m.Kind.Rules()
	h := m.Header()
	h.From, h.Authors, h.Issued = s.Party(), []keys.ID{s.Self.Key.ID()}, issued
	h.Convention, h.ConventionVersion, h.Directory = convention.ID, convention.Version, s.Directory().Number
	h.Assessed, h.Cause, h.Duty, h.Digest = m.Assessed, m.Cause, m.Duty, m.digest
	h.TLP = cmp.Or(m.TLP, hotline.TLPAmber)
	if m.Cosigner != nil {
		h.Authors = append(h.Authors, m.Cosigner.Key.ID())
	}
	if err := convention.CheckBody(&h, m.Body); err != nil {
		return nil, invalidBodyFailure(err)
	}
	payload, err := hotline.Marshal(m.Body)
	if err != nil {
		return nil, err
	}
	if rules.Sealed {
		if payload, err = s.encryptBody(&h, payload); err != nil {
			return nil, err
		}
	}
	if h.Peer = m.head; rules.Delivered && h.Peer == nil {
		if h.Peer, err = s.conn.newestPeerHead(ctx, h.To); err != nil {
			return nil, err
		}
	}
	return &Unsigned{Header: h, Body: m.Body, message: m, payload: payload}, nil
}

// rejectIfAlreadyDrafted refuses a statement that duplicates a waiting draft: if both were
// released, one event would look like two.
func (s *Composer) rejectIfAlreadyDrafted(ctx context.Context, u *Unsigned) error {
	drafts, _ := s.reader.Drafts(ctx) // an error here must not block a warning
	for i := range drafts {
		if d := &drafts[i]; hasSameContent(d, &u.Header, u.Body) {
			return Say(hotline.CodeDuplicate, "hotline withdraw "+d.Statement.ID.Short()+" takes it back",
				"drafted-already", "id", d.Statement.ID.Short())
		}
	}
	return nil
}

// invalidBodyFailure is the failure of a body that this officer has written.
func invalidBodyFailure(err error) *Failure {
	f := *ExplainFile(err)
	if f.Code == string(hotline.CodeMalformed) {
		f.Next = "correct your answers and try again"
	}
	return &f
}

// encryptBody encrypts a body for the readers of a header, and sets the header's commitment.
func (s *Composer) encryptBody(h *hotline.Header, body []byte) ([]byte, error) {
	readers := []seal.Recipient{{Party: string(h.From), Key: s.Directory().Sealing}}
	c := s.Convention()
	for _, p := range uniqueSortedParties(slices.Concat(h.To, h.Notify)) {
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
			if c.IsAdviser(p) {
				return nil, Say(code, "hotline admit STATEMENT passes it on afterwards", "party-adviser", "party", p)
			}
			return nil, Say(code, "leave it out", "party-no-part", "party", p)
		}
		readers = append(readers, seal.Recipient{Party: string(p), Key: directory.Sealing})
	}
	payload, blind, err := seal.SealBlinded(body, hotline.BodyContext(h.Convention, h.From, h.Status), readers)
	if err != nil {
		return nil, err
	}
	return payload, c.Commit(h, blind, body)
}

// uniqueSortedParties returns the parties of a list once each, sorted.
func uniqueSortedParties(list []hotline.Party) []hotline.Party {
	return slices.Compact(slices.Sorted(slices.Values(list)))
}

// containsAll reports whether list has every element of wanted.
func containsAll[E comparable](list, wanted []E) bool {
	return !slices.ContainsFunc(wanted, func(e E) bool { return !slices.Contains(list, e) })
}
