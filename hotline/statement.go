package hotline

import (
	"encoding/hex"
	"fmt"
	"slices"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/seal"
)

// Protocol is the version of everything in SPEC. Every signature covers it, so a signature of one
// version never verifies in another.
const Protocol = 1

// Domains of signatures and ids (CORE §3.3). A signature of one domain never verifies in another.
const (
	DomainStatement = "hotline/statement"
	DomainReceipt   = "hotline/receipt"
	DomainBody      = "hotline/body"
)

// HeaderLabel is the private COSE label of the Hotline header in the protected header. The header
// lists it in crit, so a verifier that does not know the label must refuse the statement (RFC 9052
// §3.1).
const HeaderLabel = -70001

// Party is the code of a state or observer: two to eight of A-Z and 0-9, a letter first.
type Party string

// Valid reports whether p has the form of a party code.
func (p Party) Valid() bool {
	if len(p) < 2 || len(p) > 8 || p[0] < 'A' || p[0] > 'Z' {
		return false
	}
	for _, c := range []byte(p) {
		if (c < 'A' || c > 'Z') && (c < '0' || c > '9') {
			return false
		}
	}
	return true
}

// Time is Unix milliseconds. It must get no method String, IsZero or Marshal, since encoders and
// printers would call it, and so change what is signed and stored.
type Time int64

// TimeOf returns t without its parts of a millisecond. The zero time.Time does not give 0.
func TimeOf(t time.Time) Time { return Time(t.UnixMilli()) }

// Std returns t as a time.Time in UTC. 0 gives the beginning of 1970, and not the zero time.Time.
func (t Time) Std() time.Time { return time.UnixMilli(int64(t)).UTC() }

// ID names a statement: the SHA-256 of the CBOR array [domain, protected, payload], without the
// signatures (CORE §3.4).
type ID [32]byte

func (id ID) String() string { return hex.EncodeToString(id[:]) }

// Short returns the first 12 hexadecimal digits, for people only.
func (id ID) Short() string { return hex.EncodeToString(id[:6]) }

// IsZero reports whether id is unset.
func (id ID) IsZero() bool { return id == ID{} }

// CaseID names a case by the party that opened the case and the id of its opening statement.
type CaseID struct {
	_     struct{} `cbor:",toarray"`
	Party Party
	ID    ID
}

func (c CaseID) String() string { return string(c.Party) + "/" + c.ID.Short() }

// Key returns the full name of the case, for sorting and for maps.
func (c CaseID) Key() string { return string(c.Party) + "/" + c.ID.String() }

// Status distinguishes real events from exercises and tests. It is part of the header and of the
// external AAD, so a statement never verifies under another status.
type Status uint8

// The statuses of a statement: a real event, an exercise or a test (CORE §3.2).
const (
	Actual   Status = 1
	Exercise Status = 2
	Test     Status = 3
)

func (s Status) String() string { return enumName(s, "status(%d)", "ACTUAL", "EXERCISE", "TEST") }

// enumName returns names[n-1], or n formatted with unknown if there is no such name.
func enumName[N ~uint | ~uint8 | ~uint64](n N, unknown string, names ...string) string {
	if n > 0 && uint64(n) <= uint64(len(names)) {
		return names[n-1]
	}
	return fmt.Sprintf(unknown, n)
}

// enumByName returns the number from 1 to last with this name, or 0.
func enumByName[N interface {
	~uint | ~uint8
	fmt.Stringer
}](name string, last N) N {
	for n := N(1); n <= last; n++ {
		if n.String() == name {
			return n
		}
	}
	return 0
}

// StatusByName returns the status with this name, or 0.
func StatusByName(name string) Status { return enumByName(name, Test) }

// Precedence is the urgency of a statement. It determines delivery order and deadlines (ACP 121).
type Precedence uint8

// The four precedences of a statement.
const (
	Flash     Precedence = 1
	Immediate Precedence = 2
	Priority  Precedence = 3
	Routine   Precedence = 4
)

func (p Precedence) String() string {
	return enumName(p, "precedence(%d)", "FLASH", "IMMEDIATE", "PRIORITY", "ROUTINE")
}

// PrecedenceByName returns the precedence with this name, or 0.
func PrecedenceByName(name string) Precedence { return enumByName(name, Routine) }

// TLP is a label of the Traffic Light Protocol 2.0.
type TLP uint8

// The labels of TLP 2.0.
const (
	TLPRed         TLP = 1
	TLPAmberStrict TLP = 2
	TLPAmber       TLP = 3
	TLPGreen       TLP = 4
	TLPClear       TLP = 5
)

func (t TLP) String() string {
	return enumName(t, "tlp(%d)", "TLP:RED", "TLP:AMBER+STRICT", "TLP:AMBER", "TLP:GREEN", "TLP:CLEAR")
}

// MayPassOn reports whether the label lets a reader pass a text on to those who need it to act,
// such as a further state. A missing label does not. Where it stands for the default, the caller
// puts TLPAmber in its place first.
func (t TLP) MayPassOn() bool { return t >= TLPAmber }

// StrictestTLP returns the label of a text that quotes sources with these labels: the one that
// allows the fewest readers. Zero means no label, and is returned only if no source has one.
func StrictestTLP(sources ...TLP) (label TLP) {
	for _, t := range sources {
		if label == 0 || t != 0 && t < label {
			label = t
		}
	}
	return label
}

// Verdict is the outcome of an assessment.
type Verdict uint8

// The two verdicts of an assessment.
const (
	Notifiable     Verdict = 1
	BelowThreshold Verdict = 2
)

func (v Verdict) String() string { return enumName(v, "verdict(%d)", "NOTIFIABLE", "BELOW-THRESHOLD") }

// Disposition is the decision that a statement conveys about the statement it refers to, or about a
// case or line.
type Disposition uint8

// The values of Disposition (CORE §3.2).
const (
	Interim    Disposition = 1 // a reply that will be followed by another
	Conclusive Disposition = 2 // the last reply
	// Approved and the next two dispositions answer an assistance request.
	Approved  Disposition = 3
	Denied    Disposition = 4
	Pending   Disposition = 5 // the request is not decided yet
	Suspended Disposition = 6
	Resumed   Disposition = 7
)

func (d Disposition) String() string {
	return enumName(d, "disposition(%d)", "INTERIM", "FINAL", "APPROVED", "DENIED", "PENDING", "SUSPENDED", "RESUMED")
}

// Concludes reports whether an answer with this disposition is final, so that the request needs no
// further one.
func (d Disposition) Concludes() bool { return d != Interim && d != Pending }

// PeerHead is the newest cosigned checkpoint of another party that the author knew. It proves that
// the statement was made after the checkpoint.
type PeerHead struct {
	_      struct{} `cbor:",toarray"`
	Origin string   `json:"origin"`
	Size   uint64   `json:"size"`
	Root   [32]byte `json:"root"`
}

// Header is the signed, unencrypted part of a statement. Ledgers base their decisions on the
// header, never on a sealed body (CORE §3.2).
type Header struct {
	Kind       Kind       `cbor:"1,keyasint" json:"kind"`
	Status     Status     `cbor:"2,keyasint" json:"status"`
	Precedence Precedence `cbor:"3,keyasint" json:"precedence"`
	TLP        TLP        `cbor:"4,keyasint" json:"tlp"`
	From       Party      `cbor:"5,keyasint" json:"from"`
	// the addressees, sorted, without duplicates
	To []Party `cbor:"6,keyasint,omitempty" json:"to"`
	// key ids of the signers, in the order of their signatures
	Authors []keys.ID `cbor:"7,keyasint" json:"authors"`
	// Convention is the convention's ID. It is zero only in version 1 of the convention itself.
	Convention        ID     `cbor:"8,keyasint" json:"convention"`
	ConventionVersion uint64 `cbor:"9,keyasint" json:"convention_version"`
	// number of the sender's directory that the author used
	Directory uint64 `cbor:"10,keyasint" json:"directory"`
	// the statement's case; absent if the statement opens one
	Case       *CaseID `cbor:"11,keyasint,omitempty" json:"case"`
	Re         *ID     `cbor:"12,keyasint,omitempty" json:"re"` // the statement that this one refers to
	Supersedes *ID     `cbor:"13,keyasint,omitempty" json:"supersedes"`
	// Cause is 1 + the index of the entry in the sender's log that made its group sign this
	// statement.
	Cause    uint64    `cbor:"14,keyasint,omitempty" json:"cause"`
	Issued   Time      `cbor:"15,keyasint" json:"issued"`
	Detected Time      `cbor:"16,keyasint,omitempty" json:"detected"`
	Assessed Time      `cbor:"17,keyasint,omitempty" json:"assessed"`
	Peer     *PeerHead `cbor:"18,keyasint,omitempty" json:"peer"`
	// Commitment is the hash of a random blinding value followed by the plaintext of the sealed
	// body.
	Commitment [32]byte `cbor:"19,keyasint,omitzero" json:"commitment"`
	Verdict    Verdict  `cbor:"20,keyasint,omitempty" json:"verdict"`
	// parties that an assessment wants notified; sorted
	Notify []Party `cbor:"21,keyasint,omitempty" json:"notify"`
	Reason Code    `cbor:"22,keyasint,omitempty" json:"reason"`

	Disposition Disposition `cbor:"23,keyasint,omitempty" json:"disposition"`
	// Answers holds the answers to the decision questions of the convention version in the header,
	// in order.
	Answers []bool `cbor:"24,keyasint,omitempty" json:"answers"`
	// Always is 1 + the index of the convention's always-notifiable item that applies, or 0 if none
	// does.
	Always uint64 `cbor:"25,keyasint,omitempty" json:"always"`
	// Seats names the addressees' points of contact, diplomatic or technical, that the statement is
	// for. In an acknowledgement, a ladder or a handover it names the sender's own, for which the
	// last signer acts (CORE §6.15).
	Seats Seats `cbor:"26,keyasint,omitempty" json:"seats,omitempty"`

	// Requests lists the actions that an inquiry asks for, and Outcomes lists a reply's results for
	// them. Both are sorted by request.
	Requests []Request `cbor:"27,keyasint,omitempty" json:"requests,omitempty"`
	Outcomes []Outcome `cbor:"28,keyasint,omitempty" json:"outcomes,omitempty"`
	// Confirms is set in an information statement that tells whether the traffic has ended after
	// the inquiry in Re.
	Confirms Confirmation `cbor:"29,keyasint,omitempty" json:"confirms,omitempty"`
	// Parts holds separate commitments to the body's facts, observations and text, so that each can
	// be disclosed alone (SPEC §6.18).
	Parts [][32]byte `cbor:"30,keyasint,omitempty" json:"parts,omitempty"`
	// Digest is the hash of a question to all parties. It links the statements that carry the
	// question with each other and with its tally (SPEC §4.36).
	Digest *ID `cbor:"32,keyasint,omitempty" json:"digest,omitempty"`
	// Duty is the overdue duty that an explanation is about.
	Duty Duty `cbor:"34,keyasint,omitempty" json:"duty,omitempty"`
}

type protected struct {
	Crit   []int64 `cbor:"2,keyasint"`
	Header Header  `cbor:"-70001,keyasint"`
}

// Statement is a parsed statement. Raw holds the accepted bytes, which are never encoded again.
type Statement struct {
	Raw     []byte
	ID      ID
	Header  Header
	Payload []byte
	Signed  int // signatures present; less than len(Header.Authors) in a draft
	message *seal.Message
}

// AAD returns the external additional data of a statement's signatures: [domain, protocol,
// convention, status] (CORE §3.3).
func AAD(convention ID, status Status) []byte {
	return MustMarshal([]any{DomainStatement, uint64(Protocol), convention, status})
}

// BodyContext returns the context of a sealed body. The body opens under no other convention,
// sender or status.
func BodyContext(convention ID, from Party, status Status) []byte {
	return MustMarshal([]any{DomainBody, uint64(Protocol), convention, from, status})
}

// Sign builds a statement and signs it. The signers must be the first of h.Authors, in order. With
// fewer signers than authors the result is a draft.
func Sign(h Header, payload []byte, signers ...keys.Signer) ([]byte, error) {
	if err := h.check(); err != nil {
		return nil, err
	}
	if len(signers) == 0 || len(signers) > len(h.Authors) {
		return nil, Refuse(CodeMissingAuthor, "%d signers for %d authors", len(signers), len(h.Authors))
	}
	for i, s := range signers {
		if s.Public().ID() != h.Authors[i] {
			return nil, Refuse(CodeMissingAuthor, "signer %d is not author %d of the header", i+1, i+1)
		}
	}
	prot, err := Marshal(&protected{Crit: []int64{HeaderLabel}, Header: h})
	if err != nil {
		return nil, err
	}
	if err := h.Kind.Rules().checkPayload(&h, payload); err != nil {
		return nil, err
	}
	raw, err := seal.Sign(prot, payload, AAD(h.Convention, h.Status), signers...)
	if err != nil {
		return nil, err
	}
	return raw, h.Kind.Rules().checkSize(len(raw))
}

// StatementID returns the id that Sign will give a statement, so that another can refer to it.
func StatementID(h Header, payload []byte) (ID, error) {
	prot, err := Marshal(&protected{Crit: []int64{HeaderLabel}, Header: h})
	return seal.ID(DomainStatement, prot, payload), err
}

// IDOf returns the id that a statement will have once it is signed. Signatures are no part of it.
func IDOf(h Header, payload []byte) (ID, error) {
	if err := h.check(); err != nil {
		return ID{}, err
	}
	return StatementID(h, payload)
}

// Countersign adds the signature of the draft's next author.
func Countersign(raw []byte, s keys.Signer) ([]byte, error) {
	st, err := Parse(raw)
	if err != nil {
		return nil, err
	}
	if st.Signed >= len(st.Header.Authors) {
		return nil, Refuse(CodeExtraAuthor, "all %d authors have signed", st.Signed)
	}
	if st.Header.Authors[st.Signed] != s.Public().ID() {
		return nil, Refuse(CodeMissingAuthor, "key %s must sign this draft next", st.Header.Authors[st.Signed])
	}
	signed, err := seal.AddSignature(raw, AAD(st.Header.Convention, st.Header.Status), s)
	if err != nil {
		return nil, err
	}
	return signed, st.Header.Kind.Rules().checkSize(len(signed))
}

// Parse decodes a statement or a draft strictly, and verifies no signature. Every error has a code
// (CORE §3.5).
func Parse(raw []byte) (*Statement, error) {
	if len(raw) > MaxStatement {
		return nil, Refuse(CodeTooLarge, "statement of %d bytes, at most %d", len(raw), MaxStatement)
	}
	m, p, err := decodeMessage(raw)
	if err != nil {
		return nil, err
	}
	if len(p.Crit) != 1 || p.Crit[0] != HeaderLabel {
		return nil, Refuse(CodeMalformed, "crit must list exactly the hotline header")
	}
	if err := p.Header.check(); err != nil {
		return nil, err
	}
	if err := p.Header.Kind.Rules().checkSize(len(raw)); err != nil {
		return nil, err
	}
	if len(m.Signatures) > len(p.Header.Authors) {
		return nil, Refuse(CodeExtraAuthor, "%d signatures for %d authors", len(m.Signatures), len(p.Header.Authors))
	}
	if err := p.Header.Kind.Rules().checkPayload(&p.Header, m.Payload); err != nil {
		return nil, err
	}
	return &Statement{
		Raw: raw, ID: ID(seal.ID(DomainStatement, m.Protected, m.Payload)), Header: p.Header,
		Payload: m.Payload, Signed: len(m.Signatures), message: m,
	}, nil
}

// InCase returns the case that the statement belongs to or opens, or nil.
func (s *Statement) InCase() *CaseID {
	switch {
	case s.Header.Case != nil:
		return s.Header.Case
	case s.Header.Kind.Rules().Opens:
		return &CaseID{Party: s.Header.From, ID: s.ID}
	}
	return nil
}

// Complete reports whether every author has signed.
func (s *Statement) Complete() bool { return s.Signed == len(s.Header.Authors) }

// Verify checks the signatures with the public keys that lookup returns. A draft verifies with the
// signatures that it has: use Complete to require all of them.
func (s *Statement) Verify(lookup func(keys.ID) (keys.Public, bool)) error {
	pubs := make([]keys.Public, 0, s.Signed)
	for i, id := range s.Header.Authors[:s.Signed] {
		pub, ok := lookup(id)
		if !ok {
			return Refuse(CodeUnknownKey, "author %d: key %s is in no directory of %s", i+1, id, s.Header.From)
		}
		pubs = append(pubs, pub)
	}
	if err := s.message.Verify(AAD(s.Header.Convention, s.Header.Status), pubs...); err != nil {
		return Refuse(CodeBadSignature, "%v", err)
	}
	return nil
}

// check validates the header against the rules common to all statements, and then those of its
// kind.
func (h *Header) check() error {
	r := h.Kind.Rules()
	if r == nil {
		return Refuse(CodeUnknownKind, "kind %d is not in the closed set", uint64(h.Kind))
	}
	switch {
	case h.Status < Actual || h.Status > Test:
		return Refuse(CodeHeader, "status %d", h.Status)
	case h.Precedence < Flash || h.Precedence > Routine:
		return Refuse(CodeHeader, "precedence %d", h.Precedence)
	case h.TLP < TLPRed || h.TLP > TLPClear:
		return Refuse(CodeHeader, "tlp %d", h.TLP)
	case !h.From.Valid():
		return Refuse(CodeHeader, "from %q is no party code", h.From)
	case len(h.Authors) == 0:
		return Refuse(CodeMissingAuthor, "no authors")
	case len(h.Authors) > MaxAuthors:
		return Refuse(CodeExtraAuthor, "%d authors, at most %d", len(h.Authors), MaxAuthors)
	case h.Issued <= 0 || h.Detected < 0 || h.Assessed < 0:
		return Refuse(CodeHeader, "times must be positive: issued %d, detected %d, assessed %d",
			h.Issued, h.Detected, h.Assessed)
	case h.Reason != "" && !h.Reason.isWellFormed():
		return Refuse(CodeHeader, "reason is not 1 to 32 lower-case letters, digits and hyphens")
	case h.Disposition > Resumed || len(h.Answers) > maxQuestions || h.Always > maxAlways:
		return Refuse(CodeHeader, "disposition, answers or always-notifiable item out of range")
	case h.Seats > BothSeats:
		return Refuse(CodeHeader, "seats %d", h.Seats)
	case h.Parts != nil && len(h.Parts) != len(bodyParts):
		return Refuse(CodeMalformed, "%d commitments to parts, want %d", len(h.Parts), len(bodyParts))
	case h.Peer != nil && !isValidLogOrigin(h.Peer.Origin):
		return Refuse(CodeHeader, "peer origin %q is not hotline/<party>/<generation>", h.Peer.Origin)
	case h.Case != nil && (!h.Case.Party.Valid() || h.Case.ID.IsZero()):
		return Refuse(CodeHeader, "case names no party or no statement")
	case h.Re != nil && h.Re.IsZero(), h.Supersedes != nil && h.Supersedes.IsZero(),
		h.Digest != nil && h.Digest.IsZero():
		return Refuse(CodeHeader, "re, supersedes or digest is the zero id")
	}
	if err := h.checkRequestsAndOutcomes(); err != nil {
		return err
	}
	for i, a := range h.Authors {
		if slices.Contains(h.Authors[:i], a) {
			return Refuse(CodeSameOfficer, "the authors contain key %s twice", a)
		}
	}
	if err := checkParties("to", h.To, MaxAddressees); err != nil {
		return err
	}
	if err := checkParties("notify", h.Notify, MaxAddressees); err != nil {
		return err
	}
	if slices.Contains(h.To, h.From) || slices.Contains(h.Notify, h.From) {
		return Refuse(CodeWrongAddressee, "%s addresses itself", h.From)
	}
	return r.checkHeader(h)
}

// isValidLogOrigin accepts hotline/<party>/<generation>, the origin of a party's log, with a
// decimal generation from 1 and without leading zeros (CORE §7.5).
func isValidLogOrigin(s string) bool {
	_, _, ok := SplitOrigin(s)
	return ok
}

// checkParties checks that a list of parties is sorted, without duplicates and within its limit.
func checkParties(field string, list []Party, most int) error {
	if len(list) > most {
		return Refuse(CodeHeader, "%s names %d parties, at most %d", field, len(list), most)
	}
	for i, p := range list {
		if !p.Valid() {
			return Refuse(CodeHeader, "%s: %q is no party code", field, p)
		}
		if i > 0 && list[i-1] >= p {
			return Refuse(CodeHeader, "%s is unsorted or has duplicates", field)
		}
	}
	return nil
}

// KindIn returns the kind in a statement's header. Unlike Parse, it does not validate the
// statement.
func KindIn(raw []byte) (Kind, error) {
	_, p, err := decodeMessage(raw)
	return p.Header.Kind, err
}

// decodeMessage splits a COSE message into its parts and decodes its protected header.
func decodeMessage(raw []byte) (m *seal.Message, p protected, err error) {
	if m, err = seal.Parse(raw, MaxStatement); err != nil {
		return nil, p, Refuse(CodeMalformed, "%v", err)
	}
	err = unmarshalPart("protected header", m.Protected, &p, MaxStatement)
	return m, p, err
}
