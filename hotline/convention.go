package hotline

import (
	"cmp"
	"crypto/sha256"
	"maps"
	"slices"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/seal"
)

// KindConvention carries one version of the convention (CORE §5.1). Every party's root key signs
// version 1, with 32 zero bytes in place of the convention's id. The id is the SHA-256 of version
// 1's payload. A later version needs the signatures of the share in Amend, and of every root key
// that is new in it. A convention travels as a document, not as a delivered statement.
var KindConvention = registerKind(Rules{
	Kind: 17, Name: "convention", Class: ByRoots,
	ActualOnly: true,
	Body:       newBody[Convention],
})

// Convention is the agreement that the parties sign.
type Convention struct {
	Version uint64 `cbor:"1,keyasint" json:"version"`
	Name    string `cbor:"2,keyasint" json:"name"`
	// Previous is the SHA-256 of the previous version's payload. It is zero in version 1.
	Previous  ID   `cbor:"3,keyasint" json:"previous"`
	ValidFrom Time `cbor:"4,keyasint" json:"valid_from"`
	// Overlap is the time in milliseconds during which statements may still name the previous
	// version.
	Overlap int64 `cbor:"5,keyasint" json:"overlap"`
	// Suite numbers the set of algorithms and formats in use. It is never negotiated.
	Suite     uint64   `cbor:"6,keyasint" json:"suite"`
	Parties   []Member `cbor:"7,keyasint" json:"parties"` // the members, sorted by party code
	Amend     Share    `cbor:"8,keyasint" json:"amend"`
	Terms     Terms    `cbor:"9,keyasint" json:"terms"`
	Questions []string `cbor:"10,keyasint,omitempty" json:"questions,omitempty"`
	Always    []string `cbor:"11,keyasint,omitempty" json:"always,omitempty"`
	Witnesses uint64   `cbor:"12,keyasint" json:"witnesses"` // maximum number of witnesses per log
	// Depositary is the party whose signature admits a new member without an amendment. If it is
	// empty, a party can join only by amendment.
	Depositary Party `cbor:"13,keyasint,omitempty" json:"depositary,omitempty"`
	// Translations holds the decision questions and the always-notifiable items in other languages,
	// sorted by language.
	Translations []Translation `cbor:"14,keyasint,omitempty" json:"translations,omitempty"`
}

// Member is one member of a convention. Its type determines what it may do (CORE §5.1).
type Member struct {
	Party    Party       `cbor:"1,keyasint" json:"party"`
	Root     keys.Public `cbor:"2,keyasint" json:"root"`
	Observer bool        `cbor:"3,keyasint,omitempty" json:"observer,omitempty"`
	// the party's reservations to the convention, sorted
	Reservations []string `cbor:"4,keyasint,omitempty" json:"reservations,omitempty"`
	// Secretariat marks a member that exchanges only TEST and EXERCISE statements, and has no vote.
	Secretariat bool `cbor:"5,keyasint,omitempty" json:"secretariat,omitempty"`
	// Acceded marks a member that joined by accession. It has no vote until an amendment confirms
	// it.
	Acceded bool `cbor:"6,keyasint,omitempty" json:"acceded,omitempty"`
	// Technical marks a member that exchanges only information, and only in cases that another
	// party has brought it into.
	Technical bool `cbor:"7,keyasint,omitempty" json:"technical,omitempty"`
	// Adviser marks a member that reads and advises on single cases to which a party admits it.
	Adviser bool `cbor:"8,keyasint,omitempty" json:"adviser,omitempty"`
}

// Share is the fraction of the voting members that must sign an amendment.
type Share struct {
	_   struct{} `cbor:",toarray"`
	Num uint64   `json:"num"`
	Den uint64   `json:"den"`
}

// Of returns the number of signatures needed from n parties: n × Num / Den, rounded up.
func (s Share) Of(n int) int {
	return int((uint64(n)*s.Num + s.Den - 1) / s.Den)
}

// The suites of a convention. All have the same algorithms: Ed25519 and ES256 signatures, HPKE
// with X25519+ML-KEM-768, SHA-256 trees (RFC 9864, RFC 9180).
const (
	Suite1 = 1
	Suite2 = 2 // Suite2 adds the statement kinds and document forms marked as suite 2.
	// Suite3 adds traffic observations, requests with outcomes, and everything else marked as suite
	// 3.
	Suite3 = 3

	MaxSuite = Suite3 // the newest suite that this program supports
)

// The reservations that a party may make (CORE §5.2).
const (
	// With ReserveAutomaticAlert, the party's group sends no automatic alerts. The missed deadline
	// is still recorded.
	ReserveAutomaticAlert = "automatic-alert"
	// With ReserveLineTest, no line tests run between this party and any other.
	ReserveLineTest = "line-test"
)

// Durations holds one duration in milliseconds for each precedence: FLASH, IMMEDIATE, PRIORITY,
// ROUTINE.
type Durations [4]int64

// At returns the duration for precedence p.
func (d Durations) At(p Precedence) int64 { return d[p-1] }

// Terms hold the agreed deadlines, in milliseconds (CORE §6.4).
type Terms struct {
	Profile string `cbor:"1,keyasint" json:"profile"`
	// time allowed from a detection to its assessment
	Assess int64 `cbor:"2,keyasint" json:"assess"`
	// time allowed from an assessment to tendering the alert
	Alert Durations `cbor:"3,keyasint" json:"alert"`
	// overall limit from a detection to tendering the alert
	AlertCap int64 `cbor:"4,keyasint" json:"alert_cap"`
	// time allowed from commit to the first delivery attempt
	FirstAttempt Durations `cbor:"5,keyasint" json:"first_attempt"`
	// time without a receipt before another path is tried
	NextPath Durations `cbor:"6,keyasint" json:"next_path"`
	// time without a receipt before a non-delivery is recorded
	NonDelivery Durations `cbor:"7,keyasint" json:"non_delivery"`
	// time allowed for a person to acknowledge a received statement
	Acknowledge Durations `cbor:"8,keyasint" json:"acknowledge"`
	// time allowed to ratify a FLASH alert that one officer released
	Ratify int64 `cbor:"9,keyasint" json:"ratify"`
	// interval between the line tests of two parties; 0 disables them
	LineTest  int64 `cbor:"10,keyasint" json:"line_test"`
	LineReply int64 `cbor:"11,keyasint" json:"line_reply"` // time allowed to reply to a line test
	// OneOfficer allows a releaser alone to send an ACTUAL FLASH alert.
	OneOfficer bool `cbor:"12,keyasint" json:"one_officer_flash"`
	// Automatic makes the group send an alert by itself if no officer released one in time.
	Automatic bool `cbor:"13,keyasint" json:"automatic_alert"`

	// Supplement is the time allowed from an alert to its supplement. It and the remaining terms
	// are optional: 0 disables the deadline or rule.
	Supplement int64 `cbor:"14,keyasint,omitempty" json:"supplement"`
	// time allowed from an alert or report to the next progress report
	Progress Durations `cbor:"15,keyasint,omitzero" json:"progress"`
	// time allowed from an alert to the final report
	Final int64 `cbor:"16,keyasint,omitempty" json:"final"`
	// time allowed for a reply, from an inquiry or an interim reply
	Reply Durations `cbor:"17,keyasint,omitzero" json:"reply"`
	// time allowed to respond to an assistance request, renewed by PENDING
	Assist Durations `cbor:"18,keyasint,omitzero" json:"assist"`
	// time allowed for a reply, from a consult or an interim reply
	Consult int64 `cbor:"19,keyasint,omitempty" json:"consult"`
	// number of "yes" answers that make a case notifiable
	Threshold uint64 `cbor:"20,keyasint,omitempty" json:"threshold"`
	// LineAlarm is the number of consecutive failed line tests that raises an alarm at both
	// parties' desks.
	LineAlarm uint64 `cbor:"21,keyasint,omitempty" json:"line_alarm"`
	// interval between a party's watch tests: test statements that an officer must acknowledge
	WatchTest int64 `cbor:"22,keyasint,omitempty" json:"watch_test"`
	// interval at which a party must reconfirm its contact data
	Contacts int64 `cbor:"23,keyasint,omitempty" json:"contacts"`
}

// Term returns the agreed term of a duty that people owe, or 0 if there is none.
func (t *Terms) Term(duty Duty, p Precedence) Time {
	switch duty {
	case DutyAssess:
		return Time(t.Assess)
	case DutyAlert:
		return Time(min(t.Alert.At(p), t.AlertCap))
	case DutyRatify:
		return Time(t.Ratify)
	case DutyAcknowledge:
		return Time(t.Acknowledge.At(p))
	case DutySupplement:
		return Time(t.Supplement)
	case DutyProgress:
		return Time(t.Progress.At(p))
	case DutyFinal:
		return Time(t.Final)
	case DutyReply:
		return Time(t.Reply.At(p))
	case DutyAssist:
		return Time(t.Assist.At(p))
	case DutyConsult:
		return Time(t.Consult)
	}
	return 0
}

// maxLineAlarm is the largest allowed value of Terms.LineAlarm.
const maxLineAlarm = 16

// maxAlways limits how many kinds of event a convention may list as always notifiable.
const maxAlways = 64

const (
	second = int64(1000)
	minute = 60 * second
	hour   = 60 * minute
	day    = 24 * hour
)

// Instrument returns the default decision instrument (SPEC §6.11): four questions modelled on IHR
// Annex 2, and the items that are always notifiable. A convention may define its own.
func Instrument() (questions, always []string) {
	questions = []string{
		"Is the effect on a protected service, or on people, serious?",
		"Is the event unusual or unexpected?",
		"Does it come from or pass through the territory, or could it spread to that of another party?",
		"Could another party take it for an attack, or act on knowing of it now?",
	}
	always = []string{
		"health service",
		"emergency or incident response team",
		"nuclear installation",
		"humanitarian organisation",
	}
	return questions, always
}

// Profile returns the terms of a named profile: crisis (minutes) or standard (hours, as in NIS2).
// SPEC §6.4 lists the numbers.
func Profile(name string) (Terms, bool) {
	t := Terms{
		Profile:      name,
		Assess:       hour,
		Alert:        Durations{15 * minute, hour, 4 * hour, 24 * hour},
		AlertCap:     24 * hour,
		FirstAttempt: Durations{5 * second, 60 * second, 10 * minute, 10 * minute},
		NextPath:     Durations{10 * second, 30 * second, 2 * minute, 10 * minute},
		NonDelivery:  Durations{4 * minute, 10 * minute, hour, 6 * hour},
		Acknowledge:  Durations{10 * minute, 30 * minute, 3 * hour, 24 * hour},
		Ratify:       24 * hour, LineTest: hour, LineReply: 5 * minute,
		OneOfficer: true, Automatic: true,
		Supplement: 72 * hour, Progress: Durations{24 * hour}, Final: 30 * day,
		Reply:   Durations{4 * hour, 24 * hour, 48 * hour, 5 * day},
		Assist:  Durations{4 * hour, 24 * hour, 48 * hour, 5 * day},
		Consult: 48 * hour, Threshold: 2,
		LineAlarm: 3, WatchTest: 8 * hour, Contacts: 180 * day,
	}
	switch name {
	case "crisis":
		return t, true
	case "standard":
		t.Assess = 24 * hour
		t.Alert = Durations{24 * hour, 24 * hour, 24 * hour, 24 * hour}
		t.Acknowledge = Durations{30 * minute, 3 * hour, 24 * hour, 72 * hour}
		t.Progress = Durations{} // progress reports are owed only when an inquiry asks for one
		t.Reply = Durations{48 * hour, 48 * hour, 48 * hour, 48 * hour}
		t.Assist = t.Reply
		return t, true
	}
	return Terms{}, false
}

// Validate requires durations from one second to 90 days. LineTest and every optional duration may
// be 0, and Contacts may last 366 days.
func (t *Terms) Validate() error {
	if err := checkText("profile", t.Profile, 32); err != nil {
		return err
	}
	one := map[string]int64{"assess": t.Assess, "alert cap": t.AlertCap, "ratify": t.Ratify, "line reply": t.LineReply}
	if t.Threshold > maxQuestions {
		return Refuse(CodeDocument, "terms: threshold %d, at most %d answers", t.Threshold, maxQuestions)
	}
	if t.LineAlarm > maxLineAlarm {
		return Refuse(CodeDocument, "terms: line alarm after %d tests, at most %d", t.LineAlarm, maxLineAlarm)
	}
	if t.Contacts != 0 && (t.Contacts < second || t.Contacts > 366*day) {
		return Refuse(CodeDocument, "terms: contacts is %d ms, 1 s to 366 days are allowed", t.Contacts)
	}
	may := func(name string, v int64) {
		if v != 0 {
			one[name] = v
		}
	}
	may("line test", t.LineTest)
	may("supplement", t.Supplement)
	may("final", t.Final)
	may("consult", t.Consult)
	may("watch test", t.WatchTest)
	for name, d := range map[string]Durations{"progress": t.Progress, "reply": t.Reply, "assist": t.Assist} {
		for i, v := range d {
			may(name+" "+Precedence(i+1).String(), v)
		}
	}
	for name, d := range map[string]Durations{"alert": t.Alert, "first attempt": t.FirstAttempt,
		"next path":    t.NextPath,
		"non-delivery": t.NonDelivery, "acknowledge": t.Acknowledge} {
		for i, v := range d {
			one[name+" "+Precedence(i+1).String()] = v
		}
	}
	for _, name := range slices.Sorted(maps.Keys(one)) {
		// The names are checked in sorted order, so that the error is deterministic.
		if v := one[name]; v < second || v > 90*day {
			return Refuse(CodeDocument, "terms: %s is %d ms, 1 s to 90 days are allowed", name, v)
		}
	}
	return nil
}

// Validate checks one convention version on its own, without comparing it to the previous one (CORE
// §5.1).
func (c *Convention) Validate() error {
	switch {
	case c.Version == 0:
		return Refuse(CodeDocument, "versions begin at 1")
	case c.Version == 1 && c.Previous != ID{}:
		return Refuse(CodeDocument, "version 1 must not name a previous version")
	case c.Version > 1 && c.Previous == ID{}:
		return Refuse(CodeDocument, "version %d does not name its previous version", c.Version)
	case c.Suite < Suite1 || c.Suite > MaxSuite:
		return Refuse(CodeDocument, "suite %d is unknown: this program speaks %s", c.Suite, FormatSuiteList(MaxSuite))
	case c.ValidFrom <= 0 || c.ValidFrom > LastTime || c.Overlap < 0 || c.Overlap > 90*day:
		return Refuse(CodeDocument, "valid-from must be positive and at most %d, and overlap 0 to 90 days", LastTime)
	case len(c.Parties) < 2 || len(c.Parties) > MaxParties:
		return Refuse(CodeDocument, "%d parties, 2 to %d are allowed", len(c.Parties), MaxParties)
	case len(c.Voters()) < 2:
		return Refuse(CodeDocument, "%d members with a vote, at least 2 are needed", len(c.Voters()))
	case c.Amend.Num == 0 || c.Amend.Den == 0 || c.Amend.Num > c.Amend.Den || c.Amend.Den > MaxParties:
		return Refuse(CodeDocument, "amendment share %d/%d is not above 0 and at most 1", c.Amend.Num, c.Amend.Den)
	case c.Depositary != "" && c.Member(c.Depositary) == nil:
		return Refuse(CodeDocument, "the depositary %q is no member", c.Depositary)
	case c.Witnesses > 16 || len(c.Questions) > maxQuestions || len(c.Always) > maxAlways:
		return Refuse(CodeDocument, "too many witnesses, questions or always-notifiable items")
	}
	if err := checkFeaturesInSuite(c, CodeDocument, conventionAdditions, c); err != nil {
		return err
	}
	if err := c.checkTexts(); err != nil {
		return err
	}
	for i, m := range c.Parties {
		if err := m.validate(); err != nil {
			return err
		}
		if t := m.Type(); c.Suite < memberSuites[t] {
			return Refuse(CodeDocument, "%s has the type %s, which needs suite %d", m.Party, t, memberSuites[t])
		}
		if m.Acceded && c.Version == 1 {
			return Refuse(CodeDocument, "%s cannot accede to version 1: let %s sign it", m.Party, m.Party)
		}
		if i > 0 && c.Parties[i-1].Party >= m.Party {
			return Refuse(CodeDocument, "parties are unsorted or have duplicates at %s", m.Party)
		}
		for _, other := range c.Parties[:i] {
			if other.Root == m.Root {
				return Refuse(CodeDocument, "%s and %s have the same root key", other.Party, m.Party)
			}
		}
	}
	return c.Terms.Validate()
}

// checkTexts checks the length of every text in the convention, and refuses an empty decision
// question or always-notifiable item.
func (c *Convention) checkTexts() error {
	return cmp.Or(
		checkText("name", c.Name, 200),
		checkNotifiabilityCriteria(c.Questions, c.Always),
		c.checkTranslations(),
	)
}

// checkNotifiabilityCriteria checks the decision questions and the always-notifiable items.
func checkNotifiabilityCriteria(questions, alwaysNotifiableEvents []string) error {
	for _, list := range []struct {
		name  string
		texts []string
		most  int
	}{{"question", questions, 500}, {"always-notifiable item", alwaysNotifiableEvents, 200}} {
		for i, text := range list.texts {
			if text == "" {
				return Refuse(CodeDocument, "%s %d is empty", list.name, i+1)
			}
			if err := checkText(list.name, text, list.most); err != nil {
				return err
			}
		}
	}
	return nil
}

func (m *Member) validate() error {
	if !m.Party.Valid() || m.Root.IsZero() {
		return Refuse(CodeDocument, "%q is no party code or has no root key", m.Party)
	}
	if alg := m.Root.Algorithm(); alg != keys.Ed25519 && alg != keys.ES256 {
		return Refuse(CodeDocument, "the root key of %s is %s, want Ed25519 or ES256", m.Party, alg)
	}
	types := 0
	for _, is := range []bool{m.Observer, m.Secretariat, m.Acceded, m.Technical, m.Adviser} {
		if is {
			types++
		}
	}
	if types > 1 {
		return Refuse(CodeDocument,
			"%s has two of the types observer, secretariat, acceding party, technical community and adviser: choose one",
			m.Party)
	}
	if m.Observer && len(m.Reservations) > 0 {
		return Refuse(CodeDocument, "%s is an observer and must not have reservations", m.Party)
	}
	for i, r := range m.Reservations {
		if r != ReserveAutomaticAlert && r != ReserveLineTest {
			return Refuse(CodeDocument, "%s: reservation %q is unknown", m.Party, r)
		}
		if i > 0 && m.Reservations[i-1] >= r {
			return Refuse(CodeDocument, "%s: reservations are unsorted or have duplicates", m.Party)
		}
	}
	return nil
}

// Member returns the convention's entry for a party, or nil.
func (c *Convention) Member(p Party) *Member {
	return findFirst(c.Parties, func(m *Member) bool { return m.Party == p })
}

// WitnessesOf lists the members that cosign the checkpoints of p's log, observers first; nil if p
// is no member (CORE §7.8).
func (c *Convention) WitnessesOf(p Party) []Party {
	return c.WitnessesAmong(p, func(Party) bool { return true })
}

// WitnessesAmong is like WitnessesOf, but leaves out the members that keep no log.
func (c *Convention) WitnessesAmong(p Party, keepsLog func(Party) bool) []Party {
	at := slices.IndexFunc(c.Parties, func(m Member) bool { return m.Party == p })
	if at < 0 {
		return nil
	}
	list := slices.DeleteFunc(
		append(c.filterMembersByPermission(at, ActSpeak, false), c.filterMembersByPermission(at, ActSpeak, true)...),
		func(q Party) bool {
			return q == p || !c.May(q, ActWitness) || !keepsLog(q)
		})
	return list[:min(len(list), int(c.Witnesses))]
}

// Demands reports whether a member must sign the convention version after c, because it is new or
// its root key or observer status changes. c is nil before version 1.
func (c *SignedConvention) Demands(nextVersionSigner Member) bool {
	if c == nil {
		return true
	}
	old := c.Member(nextVersionSigner.Party)
	return old == nil || old.Root != nextVersionSigner.Root || old.Observer != nextVersionSigner.Observer
}

// Reserves reports whether party p made reservation r to the convention.
func (c *Convention) Reserves(p Party, r string) bool {
	m := c.Member(p)
	return m != nil && slices.Contains(m.Reservations, r)
}

// SignedConvention is a convention version whose signatures have been verified.
type SignedConvention struct {
	Convention
	ID   ID // the convention's id: SHA-256 of version 1's payload
	Hash ID // SHA-256 of this version's payload
	Raw  []byte
}

// ParseConvention decodes a convention version and verifies it against the previous one, which is
// nil for version 1. The result is cached and shared: do not change it.
func ParseConvention(raw []byte, previous *SignedConvention) (*SignedConvention, error) {
	return provenConventions.getOrVerify(raw, previous, parseConventionUncached)
}

func parseConventionUncached(raw []byte, previous *SignedConvention) (*SignedConvention, error) {
	c, st, err := decodeConvention(raw, previous)
	if err != nil {
		return nil, err
	}
	if err := c.checkSigners(st, previous); err != nil {
		return nil, err
	}
	return c, nil
}

// RereadConvention parses a convention version that ParseConvention accepted before, without
// verifying the signatures again.
func RereadConvention(alreadyVerified []byte, previous *SignedConvention) (*SignedConvention, error) {
	if c := provenConventions.find(documentCacheKey(alreadyVerified, previous)); c != nil {
		return c, nil
	}
	c, _, err := decodeConvention(alreadyVerified, previous)
	return c, err
}

func decodeConvention(raw []byte, previous *SignedConvention) (*SignedConvention, *Statement, error) {
	st, err := Parse(raw)
	if err != nil {
		return nil, nil, err
	}
	if st.Header.Kind != KindConvention {
		return nil, nil, Refuse(CodeDocument, "this is a %s, not a convention", st.Header.Kind)
	}
	body, err := st.OpenBody()
	if err != nil {
		return nil, nil, err
	}
	c := &SignedConvention{Convention: *body.(*Convention), Hash: ID(sha256.Sum256(st.Payload)), Raw: raw}
	return c, st, c.checkSuccessorOf(previous, &st.Header)
}

func (c *SignedConvention) checkSuccessorOf(previous *SignedConvention, h *Header) error {
	if h.ConventionVersion != c.Version {
		return Refuse(CodeDocument, "the header has version %d, the convention version %d",
			h.ConventionVersion, c.Version)
	}
	if previous == nil {
		if c.Version != 1 {
			return Refuse(CodeNeed, "version %d needs the versions before it: add them", c.Version)
		}
		c.ID = c.Hash
		return nil
	}
	c.ID = previous.ID
	switch {
	case c.Version <= previous.Version:
		return Refuse(CodeOldNumber, "version %d, but %d is in force", c.Version, previous.Version)
	case h.Convention != previous.ID:
		return Refuse(CodeConvention, "signed under another convention's id")
	case c.Version != previous.Version+1:
		return Refuse(CodeNeed, "version %d needs version %d", c.Version, c.Version-1)
	case c.Previous != previous.Hash:
		return Refuse(CodeDocument, "version %d follows a different version %d than the one in force",
			c.Version, previous.Version)
	case c.ValidFrom < previous.ValidFrom:
		return Refuse(CodeDocument, "version %d would be valid before version %d", c.Version, previous.Version)
	case slices.ContainsFunc(c.Parties, func(m Member) bool {
		old := previous.Member(m.Party)
		return old != nil && (old.Secretariat != m.Secretariat || old.Technical != m.Technical ||
			old.Adviser != m.Adviser)
	}):
		return Refuse(CodeDocument,
			"a party cannot become a secretariat, technical community or adviser, nor the reverse: "+
				"let the member join under a new code")
	case c.Suite < previous.Suite:
		return Refuse(CodeDocument, "version %d has suite %d, but version %d has suite %d: keep the suite",
			c.Version, c.Suite, previous.Version, previous.Suite)
	}
	return c.checkAccession(previous)
}

// checkSigners accepts only the root keys of parties that may sign this version. Version 1 needs
// all members. A later version needs enough parties of the version before, and every member that is
// new or has a new root key or role.
func (c *SignedConvention) checkSigners(st *Statement, previous *SignedConvention) error {
	byRoot := map[keys.ID]Member{}
	add := func(m Member) { byRoot[m.Root.ID()] = m }
	var deciders []Party
	need := 0
	for _, m := range c.Parties {
		if previous.Demands(m) {
			add(m)
		}
	}
	if previous != nil {
		deciders, need = previous.Deciders(&c.Convention)
		for _, p := range deciders {
			add(*previous.Member(p))
		}
	}
	signed := map[keys.ID]bool{}
	for i, id := range st.Header.Authors {
		m, ok := byRoot[id]
		if !ok {
			return Refuse(CodeExtraAuthor, "author %d: key %s is no root key of a party that signs this version",
				i+1, id)
		}
		if i >= st.Signed {
			return Refuse(CodeMissingAuthor, "the signature of %s is missing", m.Party)
		}
		signed[id] = true
	}
	if err := st.Verify(func(id keys.ID) (keys.Public, bool) { m, ok := byRoot[id]; return m.Root, ok }); err != nil {
		return err
	}
	if p := byRoot[st.Header.Authors[0]].Party; p != st.Header.From {
		return Refuse(CodeWrongSender, "from is %s, but the first author is %s", st.Header.From, p)
	}
	for _, m := range c.Parties {
		if previous.Demands(m) && !signed[m.Root.ID()] {
			return Refuse(CodeMissingAuthor,
				"the signature of %s is missing: a party that is new or has a new root key or role must sign", m.Party)
		}
	}
	count := 0
	for _, p := range deciders {
		if signed[previous.Member(p).Root.ID()] {
			count++
		}
	}
	if count < need {
		return Refuse(CodeMissingAuthor, "%d of %d parties signed the amendment, %d are needed", count,
			len(deciders), need)
	}
	return nil
}

// ConventionHeader returns the statement header for a draft of c. The root keys in signers must
// sign it in the order given.
func ConventionHeader(c *Convention, id ID, signers []keys.Public, from Party, issued Time) Header {
	h := Header{Kind: KindConvention, Status: Actual, Precedence: Routine, TLP: TLPClear, From: from,
		Convention: id, ConventionVersion: c.Version, Issued: issued}
	for _, s := range signers {
		h.Authors = append(h.Authors, s.ID())
	}
	return h
}

// OpenSealed decrypts the sealed body of a statement with a party's sealing key. It also returns
// the blinding value, with which this one body can be disclosed to others (CORE §3.6 and
// SPEC §3.6).
func (s *Statement) OpenSealed(key *keys.SealingPrivate) (blind [32]byte, body []byte, err error) {
	h := &s.Header
	blind, body, err = seal.OpenBody(s.Payload, BodyContext(h.Convention, h.From, h.Status), h.Commitment, key)
	if err != nil {
		return blind, nil, Refuse(CodeUnreadable, "%v", err)
	}
	return blind, body, nil
}

// Disclose checks a disclosed body against the sender's signed commitment and decodes it. It needs
// no key.
func (s *Statement) Disclose(blind [32]byte, body []byte) (Body, error) {
	if !s.Header.Kind.Rules().Sealed {
		return nil, Refuse(CodeUnreadable, "the body of %s is not sealed", s.Header.Kind)
	}
	if seal.Commitment(blind, body) != s.Header.Commitment {
		return nil, Refuse(CodeBadSignature, "this is not the body that the sender committed to")
	}
	b, err := DecodeBody(s.Header.Kind, body)
	if err != nil {
		return nil, err
	}
	if err := checkPartCommitments(&s.Header, blind, body); err != nil {
		return nil, err
	}
	if err := checkBodyAgainstHeader(&s.Header, b); err != nil {
		return nil, err
	}
	return b, nil
}
