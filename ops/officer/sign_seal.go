package officer

import (
	"cmp"
	"context"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/seal"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/courier"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/ops/party/ceremony"
)

// Unsigned is a complete statement without a signature: exactly the content that Sign signs.
type Unsigned struct {
	Header hotline.Header
	Body   hotline.Body
	// Further holds more statements with the same content, for the addressees beyond the limit of
	// one statement. After a correction it holds the retractions. It also holds what retracts or
	// replaces a list of sources.
	Further []*Unsigned
	// Told lists the parties that an interrupted attempt has already reached.
	Told    []hotline.Party
	message *compose.Message
	payload []byte
	check   *review.Check // of the whole message
	signed  []byte        // set if an interrupted attempt has already signed it
	act     *sendBatch    // the batch that this statement starts; nil if one statement suffices
}

// Sealer turns checked messages into unsigned statements. It has no key.
type Sealer struct {
	*query.Log
	// Heads holds heads of addressees' logs. For a party that it lacks, the group is asked.
	Heads map[hotline.Party]*hotline.PeerHead
}

func (s *Sealer) composer() *compose.Composer {
	return &compose.Composer{Profile: s.Profile, Warn: s.Warn}
}

// Seal builds the unsigned statement for a message, and encrypts its body to our party, the
// addressees and the parties to notify. If an earlier attempt was interrupted, the result addresses
// only the parties that it did not reach. found is the result of its check.
func (s *Sealer) Seal(ctx context.Context, m *compose.Message, found *review.Check) (*Unsigned, error) {
	u, err := s.prepareParts(ctx, m)
	if err != nil {
		return u, err
	}
	more, err := s.correctionParts(ctx, m, u.Header.Issued)
	if err != nil {
		return nil, err
	}
	lists, err := s.partsForLists(ctx, m, u)
	if err != nil {
		return nil, err
	}
	again, err := s.relistingParts(ctx, m, u.Header.Issued)
	if err != nil {
		return nil, err
	}
	u.Further = slices.Concat(u.Further, again, more, lists)
	u.check = found
	return u, nil
}

// prepareParts builds the statements that carry a message to all its addressees.
func (s *Sealer) prepareParts(ctx context.Context, m *compose.Message) (*Unsigned, error) {
	parts := compose.SplitByAddressees(m)
	if len(parts) == 1 && !compose.NotifiesAll(m) {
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
		for _, part := range compose.SplitByAddressees(m) {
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
		return nil, fault.Say(hotline.CodeDuplicate, fault.GroupHints[hotline.CodeDuplicate], "all-told")
	}
	first := list[0]
	first.Further, first.act, first.Told, first.message = list[1:], a, a.partiesAlreadySent(), whole
	if len(first.Told) > 0 {
		s.Warn(fault.Say(hotline.CodeDuplicate, "", "goes-on", "count", len(first.Told), "parties",
			prose.JoinParties(first.Told)))
	}
	return first, nil
}

func (s *Sealer) buildUnsigned(ctx context.Context, m *compose.Message, issued hotline.Time) (*Unsigned, error) {
	if err := m.Body.Validate(); err != nil {
		return nil, fault.InvalidBody(err)
	}
	if slices.Contains(m.To, s.Party()) || slices.Contains(m.Notify, s.Party()) {
		return nil, fault.Say(hotline.CodeWrongAddressee, "hotline documents lists the other parties",
			"own-party", "party", s.Party())
	}
	if err := s.rejectIfWeHaveLeft(m); err != nil {
		return nil, err
	}
	convention, rules := s.Convention(), m.Kind.Rules()
	h := m.Header()
	h.From, h.Authors, h.Issued = s.Party(), []keys.ID{s.Self.Key.ID()}, issued
	h.Convention, h.ConventionVersion, h.Directory = convention.ID, convention.Version, s.Directory().Number
	h.Assessed, h.Cause, h.Duty = m.Assessed, m.Cause, m.Duty
	h.TLP = cmp.Or(m.TLP, hotline.TLPAmber)
	if m.Cosigner != nil {
		h.Authors = append(h.Authors, m.Cosigner.Key.ID())
	}
	if err := s.rejectIfExcluded(h.From, &h); err != nil {
		return nil, err
	}
	if err := convention.CheckBody(&h, m.Body); err != nil {
		return nil, fault.InvalidBody(err)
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
	if len(h.To) == 1 {
		h.Peer = s.Heads[h.To[0]]
	}
	if rules.Delivered && h.Peer == nil {
		if h.Peer, err = s.Conn.NewestPeerHead(ctx, h.To); err != nil {
			return nil, err
		}
	}
	return &Unsigned{Header: h, Body: m.Body, message: m, payload: payload}, nil
}

// rejectIfWeHaveLeft refuses what no party takes from us any more, before a releaser is called for
// it. Acknowledgements still arrive during the overlap.
func (s *Sealer) rejectIfWeHaveLeft(m *compose.Message) error {
	c := s.Convention()
	if len(m.To) == 0 || c.Member(s.Party()) != nil || !s.wasMember(s.Party(), c) {
		return nil
	}
	left := s.Documents.ConventionAt(hotline.LeavesAt(s.Party(), s.Documents.Conventions, s.Time()))
	if !m.Kind.Rules().OpensAck && s.Time() < left.ValidFrom+hotline.Time(left.Overlap) {
		return nil
	}
	return s.Restriction(s.Party())
}

// rejectIfExcluded refuses a statement in which the type of a member gives it no part.
func (s *Sealer) rejectIfExcluded(p hotline.Party, h *hotline.Header) error {
	if s.Convention().Excludes(p, h) == "" {
		return nil
	}
	return s.Restriction(p)
}

// rejectIfAlreadyDrafted refuses a statement that duplicates a waiting draft: if both were
// released, one event would look like two.
func (s *Sealer) rejectIfAlreadyDrafted(ctx context.Context, u *Unsigned) error {
	drafts, _ := s.Drafts(ctx) // an error here must not block a warning
	for i := range drafts {
		if d := &drafts[i]; compose.HasSameContent(d, &u.Header, u.Body) {
			return fault.Say(hotline.CodeDuplicate, "hotline withdraw "+d.Statement.ID.Short()+" takes it back",
				"drafted-already", "id", d.Statement.ID.Short())
		}
	}
	return nil
}

// wasMember reports whether a version of the convention before c lists a party.
func (s *Sealer) wasMember(p hotline.Party, c *hotline.SignedConvention) bool {
	return slices.ContainsFunc(s.Documents.Conventions, func(x *hotline.SignedConvention) bool {
		return x.Version < c.Version && x.Member(p) != nil
	})
}

// encryptBody encrypts a body for the readers of a header, and sets the header's commitment.
func (s *Sealer) encryptBody(h *hotline.Header, body []byte) ([]byte, error) {
	readers := []seal.Recipient{{Party: string(h.From), Key: s.Directory().Sealing}}
	c := s.Convention()
	for _, p := range history.SortedParties(slices.Concat(h.To, h.Notify)) {
		directory := s.Documents.Directory(p)
		switch {
		case c.Member(p) == nil && h.Kind == hotline.KindAcknowledgement && s.wasMember(p, c):
			return nil, fault.Say(hotline.CodeWrongAddressee, "no statement of "+string(p)+" needs an acknowledgement",
				"party-left", "party", p, "version", c.Version)
		case c.Member(p) == nil:
			return nil, fault.Say(hotline.CodeWrongAddressee, "leave "+string(p)+" out", "party-unknown",
				"party", p, "version", c.Version)
		case directory == nil:
			return nil, fault.Say(hotline.CodeWrongAddressee, "hotline documents import FILE publishes it",
				"no-directory", "party", p)
		}
		if err := s.rejectIfExcluded(p, h); err != nil {
			return nil, err
		}
		if directory.Sealing.HasLowOrder() {
			// It stays an addressee: the header wakes its officers, and its group answers
			// "unreadable".
			s.Warn(fault.Say(hotline.CodeUnreadable, "hotline card "+string(p)+" has the numbers", "bad-key", "party", p))
			continue
		}
		readers = append(readers, seal.Recipient{Party: string(p), Key: directory.Sealing})
	}
	payload, blind, err := seal.SealBlinded(body, hotline.BodyContext(h.Convention, h.From, h.Status), readers)
	if err != nil {
		return nil, err
	}
	return payload, c.Commit(h, blind, body)
}

// Planned returns the statement that u will be, with its id.
func Planned(u *Unsigned) (*hotline.Statement, error) {
	id, err := hotline.IDOf(u.Header, u.payload)
	return &hotline.Statement{ID: id, Header: u.Header, Signed: 1}, err
}

// correctionParts returns the statements that follow the supplement of a correction.
func (s *Sealer) correctionParts(ctx context.Context, m *compose.Message, issued hotline.Time) (list []*Unsigned, err error) {
	parts, err := s.composer().CorrectionMessages(m)
	retractions := len(compose.CorrectionOf(m).Retract) + len(compose.CorrectionOf(m).Lists)
	for i, x := range parts {
		at := issued
		if restatements := len(parts) - retractions; i < restatements {
			// The report that was signed last has the present list, and that must be the
			// supplement.
			at -= hotline.Time(restatements - i)
		}
		x.Status, x.Case, x.Cosigner = m.Status, m.Case, cmp.Or(x.Cosigner, m.Cosigner)
		u, err := s.buildUnsigned(ctx, x, at)
		if err != nil {
			return nil, err
		}
		list = append(list, u)
	}
	return list, err
}

// relistingParts returns the statements of [compose.Composer.Relistings]. They are dated before the
// correction, whose retractions would otherwise be taken for theirs.
func (s *Sealer) relistingParts(ctx context.Context, m *compose.Message, issued hotline.Time) (list []*Unsigned, err error) {
	parts, err := s.composer().Relistings(m)
	for _, x := range parts {
		u, err := s.buildUnsigned(ctx, x, issued-1)
		if err != nil {
			return nil, err
		}
		lists, err := s.partsForLists(ctx, x, u)
		if err != nil {
			return nil, err
		}
		list = append(append(list, u), lists...)
	}
	return list, err
}

// partsForLists returns the statements that do to the lists of sources what u, the statement of m,
// does to their request: it retracts or replaces them. A retraction may take later rounds along.
func (s *Sealer) partsForLists(ctx context.Context, m *compose.Message, u *Unsigned) (parts []*Unsigned, err error) {
	for _, e := range compose.RetractedWith(m) {
		part, err := s.buildUnsigned(ctx, compose.RetractionOf(m, e), u.Header.Issued+1) // see compose.RetractsListOf
		if err != nil {
			return nil, err
		}
		parts = append(parts, part)
	}
	rows := compose.CorrectionOf(m).Relist
	if len(rows) == 0 {
		return parts, nil
	}
	sample, err := Planned(u)
	if err != nil {
		return nil, err
	}
	list, err := s.SealList(ctx, sample, rows, compose.ReleaserOfRelist(m), u.Header.Issued)
	return append(parts, list), err
}

// SealList gives our group the file with all rows of a sample, and builds the statement that names
// it. The sample may still be a draft. The words of a list hold no value, so they need no check.
func (s *Sealer) SealList(ctx context.Context, sample *hotline.Statement, rows []hotline.TrafficRow,
	cosigner *hotline.Officer, issued hotline.Time) (*Unsigned, error) {
	file, err := courier.SendList(ctx, s.Conn, reading.FormatList(rows))
	if err != nil {
		return nil, err
	}
	return s.buildUnsigned(ctx, compose.ListAfter(sample, file, cosigner), issued)
}

// Check returns what the check before signing has found in the statement and its further parts.
func (u *Unsigned) Check() *review.Check { return u.check }

// Whole returns the statement for display, with the addressees of all its copies merged.
func (u *Unsigned) Whole() *hotline.Statement {
	st := &hotline.Statement{Header: u.Header, Signed: 1}
	for _, part := range u.Further {
		if part.Header.Kind == u.Header.Kind && part.Header.Kind != hotline.KindRetract && !compose.IsRestatement(part.Body) {
			st.Header.To = slices.Concat(st.Header.To, part.Header.To)
			st.Header.Notify = slices.Concat(st.Header.Notify, part.Header.Notify)
		}
	}
	return st
}

// AddRows adds the statement to the rows of a review. One that was split by victim is shown once for
// each.
func (u *Unsigned) AddRows(f *words.Fields, docs *ceremony.Documents) *words.Fields {
	if u.message == nil || !compose.IsSplitByVictim(u.message) {
		f.AddStatement(docs, u.Whole(), u.Body)
	} else {
		for _, part := range append([]*Unsigned{u}, u.Further...) {
			f.AddStatement(docs, &hotline.Statement{Header: part.Header, Signed: 1}, part.Body)
		}
	}
	return f
}
