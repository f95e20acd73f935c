package ceremony

import (
	"slices"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
)

// Proposal describes a new version of a convention. Version 1 needs Name, Profile, Parties and
// ValidFrom; in an amendment, omitted values are inherited from the previous version. Begin fills
// in a missing ValidFrom.
type Proposal struct {
	Name      string
	Profile   string // name of a built-in set of terms, which replaces all previous terms
	Parties   []PartyRoot
	Remove    []hotline.Party
	Observers []hotline.Party // new or existing members that become observers
	// Speakers lists the observers of the previous convention version that this proposal promotes
	// to full members.
	Speakers []hotline.Party
	// Secretariat lists the new members that join as a secretariat: they may exchange only TEST and
	// EXERCISE statements.
	Secretariat []hotline.Party
	Technical   []hotline.Party // new members that only exchange information
	Advisers    []hotline.Party // new members that advise on cases to which a party admits them
	Reserve     []Reservation
	Depositary  hotline.Party // the depositary; empty keeps that of the previous version
	// Accede names new members that join with only their own signature and the depositary's. The
	// next ordinary amendment confirms them as members.
	Accede []PartyRoot
	// Scale multiplies every duration in the terms, down to a minimum of 1 s. It is applied before
	// Settings.
	Scale     *hotline.Share
	Settings  []string // changes to the convention's terms, in the form that SetTerm takes
	Amend     *hotline.Share
	ValidFrom hotline.Time
	Overlap   *int64 // the overlap period, in milliseconds
	Witnesses *uint64
	// Suite is the cryptographic suite. Zero keeps that of the previous version, or selects
	// hotline.Suite1 in version 1.
	Suite     uint64
	Questions []string
	Always    []string
}

// PartyRoot is a joining party with its root key, or the new root key of a member.
type PartyRoot struct {
	Party hotline.Party
	Root  keys.Public
}

// Reservation is one reservation of a party.
type Reservation struct {
	Party hotline.Party
	What  string
}

// Defaults for the first version of a convention, used where the proposal sets no value.
const (
	defaultOverlap   = 24 * 3600 * 1000 // one day, in milliseconds
	defaultWitnesses = 7
)

var defaultAmend = hotline.Share{Num: 2, Den: 3}

// Begin sets the time from which the version is valid, if the proposal names none: version 1 begins
// now, an amendment after hotline.AmendmentLead, and no sooner than the version before.
func (p *Proposal) Begin(previousVersion *hotline.SignedConvention, now hotline.Time) {
	switch {
	case p.ValidFrom != 0:
	case previousVersion == nil:
		p.ValidFrom = now
	default:
		p.ValidFrom = max(now+hotline.Time(hotline.AmendmentLead.Milliseconds()), previousVersion.ValidFrom)
	}
}

// Version returns the content of the proposed version, which DraftConvention completes and checks.
func (p *Proposal) Version(before *hotline.SignedConvention) (hotline.Convention, error) {
	c := hotline.Convention{Overlap: defaultOverlap, Amend: defaultAmend, Witnesses: defaultWitnesses}
	if before != nil {
		c = before.Convention
		c.Parties = slices.Clone(c.Parties)
	} else if p.Name == "" || p.Profile == "" {
		return c, hotline.Refuse(hotline.CodeDocument, "version 1 needs a name and a profile, crisis or standard")
	} else {
		c.Questions, c.Always = hotline.Instrument()
	}
	if p.Name != "" {
		c.Name = p.Name
	}
	if p.ValidFrom != 0 {
		c.ValidFrom = p.ValidFrom
	}
	if p.Overlap != nil {
		c.Overlap = *p.Overlap
	}
	if p.Witnesses != nil {
		c.Witnesses = *p.Witnesses
	}
	if p.Suite != 0 {
		c.Suite = p.Suite
	}
	if p.Depositary != "" {
		c.Depositary = p.Depositary
	}
	if p.Amend != nil {
		c.Amend = *p.Amend
	}
	p.applyAssessmentQuestions(&c)
	if err := p.applyTerms(&c.Terms); err != nil {
		return c, err
	}
	return c, p.applyMembers(&c)
}

// applyAssessmentQuestions replaces the convention's decision questions and always-notifiable
// items. It drops the translations of a changed list, or officers would answer outdated questions.
func (p *Proposal) applyAssessmentQuestions(c *hotline.Convention) {
	before := *c
	if len(p.Questions) > 0 {
		c.Questions = p.Questions
	}
	if len(p.Always) > 0 {
		c.Always = p.Always
	}
	c.Translations = nil
	for _, t := range before.Translations {
		if !slices.Equal(c.Questions, before.Questions) {
			t.Questions = nil
		}
		if !slices.Equal(c.Always, before.Always) {
			t.Always = nil
		}
		if len(t.Questions)+len(t.Always) > 0 {
			c.Translations = append(c.Translations, t)
		}
	}
}

func (p *Proposal) applyTerms(t *hotline.Terms) error {
	if p.Profile != "" {
		terms, ok := hotline.Profile(p.Profile)
		if !ok {
			return hotline.Refuse(hotline.CodeDocument, "there is no profile %q: crisis or standard", p.Profile)
		}
		*t = terms
	}
	if p.Scale != nil {
		if err := ScaleTerms(t, int64(p.Scale.Num), int64(p.Scale.Den)); err != nil {
			return err
		}
	}
	for _, s := range p.Settings {
		if err := SetTerm(t, s); err != nil {
			return err
		}
	}
	return t.Validate()
}

// applyRoles turns members into observers and back. It removes the reservations of a member that
// becomes an observer.
func (p *Proposal) applyRoles(c *hotline.Convention) error {
	for _, list := range []struct {
		codes    []hotline.Party
		observer bool
	}{{p.Speakers, false}, {p.Observers, true}} {
		for _, code := range list.codes {
			m := c.Member(code)
			if m == nil {
				return unknownPartyError(code)
			}
			if m.Observer = list.observer; m.Observer {
				m.Reservations = nil
			}
		}
	}
	return nil
}

func (p *Proposal) applyMembers(c *hotline.Convention) error {
	for i := range c.Parties {
		c.Parties[i].Acceded = c.Parties[i].Acceded && len(p.Accede) > 0
	}
	for _, add := range p.Accede {
		if c.Member(add.Party) != nil {
			return hotline.Refuse(hotline.CodeDocument, "%s is a member already", add.Party)
		}
		c.Parties = append(c.Parties, hotline.Member{Party: add.Party, Root: add.Root, Acceded: true})
	}
	for i, add := range p.Parties {
		if slices.ContainsFunc(p.Parties[:i], func(q PartyRoot) bool { return q.Party == add.Party }) {
			return hotline.Refuse(hotline.CodeDocument, "%s is given twice", add.Party)
		}
		if m := c.Member(add.Party); m != nil {
			m.Root = add.Root
			continue
		}
		c.Parties = append(c.Parties, hotline.Member{Party: add.Party, Root: add.Root})
	}
	for _, code := range p.Remove {
		if c.Member(code) == nil {
			return unknownPartyError(code)
		}
		c.Parties = slices.DeleteFunc(c.Parties, func(m hotline.Member) bool { return m.Party == code })
	}
	if err := p.applyRoles(c); err != nil {
		return err
	}
	for _, code := range slices.Concat(p.Secretariat, p.Technical, p.Advisers) {
		m := c.Member(code)
		if m == nil {
			return unknownPartyError(code)
		}
		m.Secretariat = m.Secretariat || slices.Contains(p.Secretariat, code)
		m.Technical = m.Technical || slices.Contains(p.Technical, code)
		m.Adviser = m.Adviser || slices.Contains(p.Advisers, code)
	}
	for _, r := range p.Reserve {
		m := c.Member(r.Party)
		if m == nil {
			return unknownPartyError(r.Party)
		}
		if !slices.Contains(m.Reservations, r.What) {
			m.Reservations = append(slices.Clone(m.Reservations), r.What)
		}
	}
	return nil
}

func unknownPartyError(code hotline.Party) error {
	return hotline.Refuse(hotline.CodeDocument, "%q is no party of this version", code)
}

// LoadPartyRoot parses an argument such as "XA=root.pub" and loads that root key file, which must
// belong to the named party.
func LoadPartyRoot(text string) (PartyRoot, error) {
	code, path, ok := strings.Cut(text, "=")
	if !ok {
		return PartyRoot{}, hotline.Refuse(hotline.CodeDocument,
			"%q names no root key: write it like XA=root.pub", text)
	}
	code = strict.Party(code)
	k, err := LoadPublicKey(path, keys.PurposeRoot)
	if err != nil {
		return PartyRoot{}, err
	}
	if k.Name != code {
		return PartyRoot{}, hotline.Refuse(hotline.CodeDocument, "%s holds the root key of %s, not of %s",
			path, k.Name, code)
	}
	return PartyRoot{Party: hotline.Party(code), Root: k.Signing}, nil
}

// ParseReservation parses a party's reservation, such as "XA=automatic-alert".
func ParseReservation(text string) (Reservation, error) {
	code, what, ok := strings.Cut(text, "=")
	if !ok || (what != hotline.ReserveAutomaticAlert && what != hotline.ReserveLineTest) {
		return Reservation{}, hotline.Refuse(hotline.CodeDocument, "%q is no reservation: write XA=%s or XA=%s", text,
			hotline.ReserveAutomaticAlert, hotline.ReserveLineTest)
	}
	return Reservation{Party: hotline.Party(strict.Party(code)), What: what}, nil
}
