package hotline

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
)

// Kind is the number of a statement's kind. The set is closed, and a number keeps its meaning
// forever (CORE §4).
type Kind uint64

// Class says who signs a statement: officers, the group, or root keys.
type Class uint8

// The classes of signers.
const (
	ByOfficers Class = 1 // signed by one or two officers
	// ByGroup statements are signed with the group's service key, which never speaks for a person.
	ByGroup Class = 2
	ByRoots Class = 3 // signed by the root keys of parties
)

// Role is a function of an officer, which determines what the officer may sign and read.
type Role string

// The roles of officers (CORE §5.3).
const (
	Operator   Role = "operator"
	Releaser   Role = "releaser"
	Liaison    Role = "liaison"
	Authority  Role = "authority"
	Auditor    Role = "auditor"
	Technician Role = "technician"
	// Reporter may only submit hits. It is for a body within the party, such as a response team or
	// a carrier.
	Reporter Role = "reporter"

	// The readers are roles for programs (suite 3). A reader lists and reads the statements up to
	// the TLP label in its name, and signs nothing.
	ReaderRed         Role = "reader-red"
	ReaderAmberStrict Role = "reader-amber-strict"
	ReaderAmber       Role = "reader-amber"
	ReaderGreen       Role = "reader-green"
	ReaderClear       Role = "reader-clear"
)

// Roles lists all roles, in the order of CORE §5.3.
var Roles = append([]Role{Operator, Releaser, Liaison, Authority, Auditor, Technician, Reporter}, readOnlyRoles...)

// readOnlyRoles lists the roles of programs that only read, ordered by the most restricted TLP
// label that each may see, RED first.
var readOnlyRoles = []Role{ReaderRed, ReaderAmberStrict, ReaderAmber, ReaderGreen, ReaderClear}

// drafterAndReleaser are the Authors of a kind that one officer drafts and another releases.
var drafterAndReleaser = [][]Role{{Operator, Releaser}, {Releaser}}

// Ceiling returns the strictest TLP label that a reader role may see, or 0 for any other role.
func (r Role) Ceiling() TLP { return TLP(slices.Index(readOnlyRoles, r) + 1) }

// Rules holds the stateless validation rules of one kind of statement; rules that depend on history
// are in package ledger. The kind_*.go files define one value per kind, and the table in CORE §4 is
// generated from them.
type Rules struct {
	Kind  Kind
	Name  string
	Class Class
	Suite uint64 // first suite that has this kind; 0 means Suite1
	Act   Act    // permission that sender and addressees need (CORE §5.1)

	// Authors lists the permitted roles of each author in turn, for a kind signed ByOfficers. An
	// author needs one of the roles in its list.
	Authors [][]Role
	// OneOfficer reports whether a single officer may sign a statement that normally needs two. If
	// it is nil, that is never allowed.
	OneOfficer func(*Header) bool

	Opens     bool // if the header names no case, the statement opens a new one
	Delivered bool // the statement goes to addressees, with sequence, tender and receipt
	// the body is sealed to addressees and sender; otherwise the payload is the open body
	Sealed    bool
	OpensAck  bool // opens the receiver's duty to acknowledge
	Undeliver bool // a missing receipt is recorded as a non-delivery
	Rejects   bool // the receiver answers an unacceptable statement with a signed reject

	SameRole bool // SameRole requires all authors to have one role in common.
	// ActualOnly requires the status ACTUAL outside a case, because changes of officers, terms and
	// ladders take real effect and cannot be part of an exercise.
	ActualOnly bool
	// TestOnly requires the status TEST. No officer signs such a statement, so it must not alarm
	// people as an ACTUAL one does.
	TestOnly bool
	MaxSize  int // size limit of the whole statement; 0 means MaxStatement

	Case     Presence // whether the header names a case; an opening statement never does
	Re       Presence
	Notify   Presence
	Verdict  Presence
	Cause    Presence
	Reason   Presence
	Detected Presence
	Assessed Presence
	Answers  Presence // whether the header has Answers and Always, the decision answers
	// Seats says whether the header may name seats. registerKind allows them for kinds that
	// officers sign and that need an acknowledgement.
	Seats    Presence
	Requests Presence
	Outcomes Presence
	Confirms Presence
	Digest   Presence
	Duty     Presence
	// Parts says whether the header may hold separate commitments to the parts of the body.
	// registerKind allows them for the kinds listed in the table layouts.
	Parts Presence
	// Dispositions lists the allowed values of Header.Disposition, which is then required. If the
	// list is nil, the field must not be set.
	Dispositions []Disposition

	Check func(*Header) error // checks further rules for the header; may be nil
	Body  func() Body         // returns an empty body of this kind
	// CheckBody, if not nil, checks that the body agrees with the header.
	CheckBody func(*Header, Body) error

	// extended, if not nil, returns an empty body with the fields that a later suite adds. It
	// exists because released programs depend on the type that Body returns.
	extended func() Body
}

// Body is the content of a statement of one kind.
type Body interface{ Validate() error }

// newBody returns an empty body of type *T.
func newBody[T any, P interface {
	*T
	Body
}]() Body {
	return P(new(T))
}

// Presence tells whether a header field must, may or must not be set.
type Presence uint8

// A kind of statement forbids (Never, the zero value), allows (May) or requires (Must) each
// optional header field.
const (
	Never Presence = iota
	May
	Must
)

// table holds the rules of every kind. It is filled during package initialization and read-only
// afterwards.
var table = map[Kind]*Rules{}

func registerKind(r Rules) Kind {
	if _, ok := table[r.Kind]; ok || r.Kind == 0 || r.Name == "" || r.Body == nil {
		panic(fmt.Sprintf("hotline: kind %d (%s) is registered wrongly", r.Kind, r.Name))
	}
	if r.Class == ByOfficers && r.OpensAck {
		r.Seats = May
	}
	if _, ok := layouts[r.Name]; ok {
		r.Parts = May
	}
	table[r.Kind] = &r
	return r.Kind
}

// Rules returns the rules of k, or nil for an unknown kind.
func (k Kind) Rules() *Rules { return table[k] }

func (k Kind) String() string {
	if r := table[k]; r != nil {
		return r.Name
	}
	return fmt.Sprintf("kind(%d)", uint64(k))
}

// Kinds lists all kinds by number.
func Kinds() []*Rules {
	return slices.SortedFunc(maps.Values(table), func(a, b *Rules) int { return int(a.Kind) - int(b.Kind) })
}

// KindByName finds a kind by its name in commands and documents.
func KindByName(name string) (Kind, bool) {
	for k, r := range table {
		if r.Name == name {
			return k, true
		}
	}
	return 0, false
}

func (r *Rules) checkHeader(h *Header) error {
	fields := []struct {
		name string
		rule Presence
		here bool
	}{
		{"case", r.Case, h.Case != nil},
		{"re", r.Re, h.Re != nil},
		{"notify", r.Notify, len(h.Notify) > 0},
		{"verdict", r.Verdict, h.Verdict != 0},
		{"cause", r.Cause, h.Cause != 0},
		{"reason", r.Reason, h.Reason != ""},
		{"detected", r.Detected, h.Detected != 0},
		{"assessed", r.Assessed, h.Assessed != 0},
		{"disposition", presenceRequiredOnlyIf(r.Dispositions != nil), h.Disposition != 0},
		{"answers", r.Answers, len(h.Answers) > 0},
		{"always", r.Answers, h.Always != 0},
		{"seats", r.Seats, h.Seats != 0},
		{"requests", r.Requests, len(h.Requests) > 0},
		{"outcomes", r.Outcomes, len(h.Outcomes) > 0},
		{"confirms", r.Confirms, h.Confirms != 0},
		{"digest", r.Digest, h.Digest != nil},
		{"duty", r.Duty, h.Duty != 0},
		{"parts", r.Parts, len(h.Parts) > 0},
		{"to", presenceRequiredOnlyIf(r.Delivered), len(h.To) > 0},
		{"commitment", presenceRequiredOnlyIf(r.Sealed), h.Commitment != [32]byte{}},
		{"convention", presenceRequiredOnlyIf(r.Kind != KindConvention || h.ConventionVersion > 1),
			h.Convention != ID{}},
		{"convention version", Must, h.ConventionVersion != 0},
		{"directory", presenceRequiredOnlyIf(r.Kind != KindConvention), h.Directory != 0},
	}
	for _, f := range fields {
		if f.rule == Must && !f.here {
			return Refuse(CodeHeader, "%s needs %s", r.Name, f.name)
		}
		if f.rule == Never && f.here {
			return Refuse(CodeHeader, "%s must not have %s", r.Name, f.name)
		}
	}
	if h.Supersedes != nil && r.Class != ByOfficers {
		return Refuse(CodeHeader, "%s must not have supersedes", r.Name)
	}
	if h.Disposition != 0 && !slices.Contains(r.Dispositions, h.Disposition) {
		return Refuse(CodeHeader, "%s needs a disposition of %v, not %s", r.Name, r.Dispositions, h.Disposition)
	}
	if r.Delivered && h.Case == nil && !r.Opens && len(h.To) != 1 {
		return Refuse(CodeHeader, "%s without a case goes to exactly one party", r.Name)
	}
	if r.ActualOnly && h.Status != Actual && h.Case == nil {
		return Refuse(CodeStatus, "%s is always ACTUAL", r.Name)
	}
	if r.TestOnly && h.Status != Test {
		return Refuse(CodeStatus, "%s is always TEST", r.Name)
	}
	if r.Check != nil {
		if err := r.Check(h); err != nil {
			return err
		}
	}
	return r.checkAuthors(h)
}

func presenceRequiredOnlyIf(b bool) Presence {
	if b {
		return Must
	}
	return Never
}

func (r *Rules) checkAuthors(h *Header) error {
	n := len(h.Authors)
	switch r.Class {
	case ByGroup:
		if n != 1 {
			return Refuse(CodeExtraAuthor, "%s is signed by the service key alone", r.Name)
		}
	case ByOfficers:
		if n > len(r.Authors) {
			return Refuse(CodeExtraAuthor, "%s has %d authors, at most %d", r.Name, n, len(r.Authors))
		}
		if n < len(r.Authors) && (r.OneOfficer == nil || !r.OneOfficer(h)) {
			return Refuse(CodeMissingAuthor, "%s of status %s needs %d officers", r.Name, h.Status, len(r.Authors))
		}
	}
	return nil
}

// checkPayload decodes and checks an open payload. It accepts any sealed payload.
func (r *Rules) checkPayload(h *Header, payload []byte) error {
	if r.Sealed {
		return nil
	}
	body, err := r.decodeBody(payload)
	if err != nil || r.CheckBody == nil {
		return err
	}
	return r.CheckBody(h, body)
}

// checkSize checks the length of a whole statement.
func (r *Rules) checkSize(n int) error {
	if most := cmp.Or(r.MaxSize, MaxStatement); n > most {
		return Refuse(CodeTooLarge, "%s of %d bytes, at most %d", r.Name, n, most)
	}
	return nil
}

func (r *Rules) decodeBody(b []byte) (Body, error) {
	body := r.Body()
	err := Unmarshal(b, body, MaxStatement)
	if err != nil && r.extended != nil {
		body = r.extended()
		err = Unmarshal(b, body, MaxStatement)
	}
	if err == nil {
		err = body.Validate()
	}
	if err != nil {
		return nil, prefixError(err, "%s body", r.Name)
	}
	return body, nil
}

// OpenBody decodes the payload of a kind that is not sealed.
func (s *Statement) OpenBody() (Body, error) {
	r := s.Header.Kind.Rules()
	if r.Sealed {
		return nil, Refuse(CodeUnreadable, "the body of %s is sealed", r.Name)
	}
	return r.decodeBody(s.Payload)
}

// DecodeBody decodes a body of kind k that was opened or disclosed.
func DecodeBody(k Kind, b []byte) (Body, error) {
	r := k.Rules()
	if r == nil {
		return nil, Refuse(CodeUnknownKind, "kind %d", uint64(k))
	}
	return r.decodeBody(b)
}
