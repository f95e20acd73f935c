package main

import "slices"

// A convention is one version (CORE §5.1). The TOML names are those of the draft (§5.7).
type convention struct {
	Version      uint64        `cbor:"1,keyasint"`
	Name         string        `cbor:"2,keyasint"`
	Previous     hexHash       `cbor:"3,keyasint"`
	ValidFrom    int64         `cbor:"4,keyasint" toml:"-"`
	Overlap      duration      `cbor:"5,keyasint"`
	Suite        uint64        `cbor:"6,keyasint"`
	Parties      []member      `cbor:"7,keyasint"`
	Amend        share         `cbor:"8,keyasint"`
	Terms        terms         `cbor:"9,keyasint"`
	Questions    []string      `cbor:"10,keyasint,omitempty"`
	Always       []string      `cbor:"11,keyasint,omitempty"`
	Witnesses    int           `cbor:"12,keyasint"`
	Depositary   string        `cbor:"13,keyasint,omitempty"`
	Translations []translation `cbor:"14,keyasint,omitempty"`

	signed *statement
}

type share struct {
	_        struct{} `cbor:",toarray"`
	Num, Den int
}

type translation struct {
	Language  string   `cbor:"1,keyasint"`
	Questions []string `cbor:"2,keyasint,omitempty"`
	Always    []string `cbor:"3,keyasint,omitempty"`
}

type member struct {
	Party        string    `cbor:"1,keyasint"`
	Root         publicKey `cbor:"2,keyasint"`
	Reservations []string  `cbor:"4,keyasint,omitempty"`
	memberType
}

type memberType struct {
	Observer    bool `cbor:"3,keyasint,omitempty"`
	Secretariat bool `cbor:"5,keyasint,omitempty"`
	Acceded     bool `cbor:"6,keyasint,omitempty"`
	Technical   bool `cbor:"7,keyasint,omitempty"`
	Adviser     bool `cbor:"8,keyasint,omitempty"`
}

// acts is the table at the end of CORE §5.1.
var acts = map[memberType][]string{
	{}:                  {"speak", "alert", "ask", "inform", "actual", "open", "vote", "witness"},
	{Acceded: true}:     {"speak", "alert", "ask", "inform", "actual", "open", "witness"},
	{Observer: true}:    {"witness"},
	{Secretariat: true}: {"speak", "alert", "ask", "inform", "open", "witness"},
	{Technical: true}:   {"speak", "inform", "actual", "witness"},
	{Adviser: true}:     {"speak", "ask", "inform", "actual"},
}

func (m *member) may(act string) bool {
	return m != nil && slices.Contains(acts[m.memberType], act)
}

// terms are those of CORE §6.4.
type terms struct {
	Profile         string    `cbor:"1,keyasint"`
	Assess          duration  `cbor:"2,keyasint"`
	Alert           durations `cbor:"3,keyasint"`
	AlertCap        duration  `cbor:"4,keyasint" toml:"alert_cap"`
	FirstAttempt    durations `cbor:"5,keyasint" toml:"first_attempt"`
	NextPath        durations `cbor:"6,keyasint" toml:"next_path"`
	NonDelivery     durations `cbor:"7,keyasint" toml:"non_delivery"`
	Acknowledge     durations `cbor:"8,keyasint"`
	Ratify          duration  `cbor:"9,keyasint"`
	LineTest        duration  `cbor:"10,keyasint" toml:"line_test"`
	LineReply       duration  `cbor:"11,keyasint" toml:"line_reply"`
	OneOfficerFlash bool      `cbor:"12,keyasint" toml:"one_officer_flash"`
	AutomaticAlert  bool      `cbor:"13,keyasint" toml:"automatic_alert"`
	Supplement      duration  `cbor:"14,keyasint,omitempty"`
	Progress        durations `cbor:"15,keyasint,omitzero"`
	Final           duration  `cbor:"16,keyasint,omitempty"`
	Reply           durations `cbor:"17,keyasint,omitzero"`
	Assist          durations `cbor:"18,keyasint,omitzero"`
	Consult         duration  `cbor:"19,keyasint,omitempty"`
	Threshold       uint64    `cbor:"20,keyasint,omitempty"`
	LineAlarm       uint64    `cbor:"21,keyasint,omitempty" toml:"line_alarm"`
	WatchTest       duration  `cbor:"22,keyasint,omitempty" toml:"watch_test"`
	Contacts        duration  `cbor:"23,keyasint,omitempty"`
}

// A duration is in milliseconds.
type duration int64

type durations struct {
	Flash, Immediate, Priority, Routine duration
}

func (d durations) MarshalCBOR() ([]byte, error) {
	return array(d.Flash, d.Immediate, d.Priority, d.Routine), nil
}

func (d *durations) UnmarshalCBOR(raw []byte) error {
	return unpack(raw, &d.Flash, &d.Immediate, &d.Priority, &d.Routine)
}

func (d durations) of(precedence uint64) int64 {
	return int64([]duration{d.Flash, d.Immediate, d.Priority, d.Routine}[precedence-1])
}

var (
	aTerm      = between(1000, 7776000000)
	aPause     = either(between(0, 0), aTerm)
	fourTerms  = list(4, 4, aTerm)
	fourPauses = list(4, 4, aPause)
	questions  = list(1, 16, text(1, 500))
	items      = list(1, 64, text(1, 200))

	conventionRanges = ranges(fields{
		2: text(0, 200), 4: aDate, 5: between(0, 7776000000), 6: upTo(3),
		7: list(2, 193, ranges(fields{
			1: aParty, 4: list(1, 2, pattern(`automatic-alert|line-test`)),
		})),
		8: list(2, 2, upTo(193)),
		9: ranges(fields{
			1: text(0, 32), 2: aTerm, 3: fourTerms, 4: aTerm, 5: fourTerms, 6: fourTerms,
			7: fourTerms, 8: fourTerms, 9: aTerm, 10: aPause, 11: aTerm, 14: aTerm, 15: fourPauses,
			16: aTerm, 17: fourPauses, 18: fourPauses, 19: aTerm, 20: upTo(16), 21: upTo(16),
			22: aTerm, 23: between(1000, 31622400000),
		}),
		10: questions, 11: items, 12: between(0, 16),
		14: list(1, 16, ranges(fields{
			1: both(aLanguage, pattern(`[^A-Z]*`)), 2: questions, 3: items,
		})),
	})
)

const badDocument = refusal("document")

func (c *convention) member(party string) *member {
	return find(c.Parties, func(m member) bool { return m.Party == party })
}

func find[T any](l []T, match func(T) bool) *T {
	if i := slices.IndexFunc(l, match); i >= 0 {
		return &l[i]
	}
	return nil
}

func (c *convention) roots() map[hash]publicKey {
	roots := map[hash]publicKey{}
	for _, m := range c.Parties {
		roots[m.Root.id()] = m.Root
	}
	return roots
}

func (c *convention) voters() []member {
	return slices.DeleteFunc(slices.Clone(c.Parties), func(m member) bool { return !m.may("vote") })
}

func (c *convention) fits(t translation) bool {
	return len(t.Questions)+len(t.Always) > 0 &&
		(t.Questions == nil || len(t.Questions) == len(c.Questions)) &&
		(t.Always == nil || len(t.Always) == len(c.Always))
}

func parseConvention(s *statement) (*convention, error) {
	c := &convention{signed: s}
	if err := decode(s.Payload, c); err != nil {
		return nil, err
	}
	good := func(m member) bool {
		return m.Root.signsStatements() && acts[m.memberType] != nil && sorted(m.Reservations) &&
			(!m.Observer || m.Reservations == nil)
	}
	if !conventionRanges(s.body) || c.Version != s.Version || c.Amend.Num > c.Amend.Den ||
		!every(c.Parties, good) || len(c.roots()) != len(c.Parties) ||
		!ascending(c.Parties, func(m member) []byte { return []byte(m.Party) }) ||
		len(c.voters()) < 2 || !every(c.Translations, c.fits) ||
		!ascending(c.Translations, func(t translation) []byte { return []byte(t.Language) }) ||
		c.Depositary != "" && c.member(c.Depositary) == nil {
		return nil, badDocument
	}
	return c, nil
}

// follows checks CORE §5.1 rules 3 to 5. An empty convention stands before version 1.
func (c *convention) follows(before *convention) error {
	var previous hash
	if before.signed != nil {
		previous = digest(before.signed.Payload)
	}
	switch {
	case c.Version <= before.Version:
		return refusal("old-number")
	case c.Version > before.Version+1:
		return refusal("need")
	case c.Previous != previous, c.ValidFrom < before.ValidFrom, c.Suite < before.Suite:
		return badDocument
	}
	required, voters, err := c.signers(before)
	if err != nil {
		return err
	}
	s, votes := c.signed, 0
	signed := func(m member) bool { return slices.Contains(s.Authors, m.Root.id()) }
	for _, m := range voters {
		if signed(m) {
			votes++
		}
	}
	if !every(required, signed) || votes*before.Amend.Den < len(voters)*before.Amend.Num {
		return refusal("missing-author")
	}
	allowed, roots := slices.Concat(required, voters), map[hash]publicKey{}
	for i, id := range s.Authors {
		m := find(allowed, func(m member) bool { return m.Root.id() == id })
		if m == nil {
			return refusal("extra-author")
		}
		if i == 0 && m.Party != s.From {
			return badDocument
		}
		roots[id] = m.Root
	}
	return s.verify(roots)
}

// signers returns those who must all sign, and those of whom a share must (CORE §5.1 rules 4, 13).
func (c *convention) signers(before *convention) (required, voters []member, err error) {
	var others []member // than those who accede now
	for _, m := range c.Parties {
		old := before.member(m.Party)
		if m.Acceded && old.may("vote") {
			return nil, nil, badDocument
		}
		getsVote := old != nil && old.Acceded && m.may("vote")
		if old == nil || old.Root.id() != m.Root.id() ||
			old.memberType != m.memberType && !getsVote {
			required = append(required, m)
		}
		if old != nil || !m.Acceded {
			others = append(others, m)
		}
	}
	if len(others) == len(c.Parties) {
		return required, before.voters(), nil
	}
	rest := *c
	rest.Version, rest.Previous, rest.ValidFrom = before.Version, before.Previous, before.ValidFrom
	rest.Parties = others
	if before.Depositary == "" || !slices.Equal(encode(rest), encode(before)) {
		return nil, nil, badDocument
	}
	return append(required, *before.member(before.Depositary)), nil, nil
}

// checkParts checks that each member may take its part in a statement (CORE §5.1).
func (c *convention) checkParts(h *header) error {
	for _, party := range h.parties() {
		switch m := c.member(party); {
		case m == nil:
			return refusal("wrong-addressee")
		case !m.may("speak"):
			return refusal("observer")
		case h.Status == statusActual && len(h.To) > 0 && !m.may("actual"):
			return refusal("status")
		case !m.may(h.kind().act), party == h.From && h.opens() && !m.may("open"):
			return refusal("no-part")
		}
	}
	return nil
}
