package ceremony

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pelletier/go-toml/v2"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/seal"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
)

// MaxDraft limits a draft in bytes. A convention of hotline.MaxParties is far smaller.
const MaxDraft = 256 << 10

// ConventionDraft is a version of the convention that the parties have not all signed. Each party
// reads the text, compares its hash with the others, and adds the signature of its root key, in any
// order. A changed content voids the signatures. Finish makes the document.
type ConventionDraft struct {
	Convention hotline.Convention
	ID         hotline.ID // the convention's id; zero in version 1
	Issued     hotline.Time
	// Signers are in the order of the document's authors: sorted by party, with an old root key
	// before a new one.
	Signers []ConventionSigner
}

// ConventionSigner is one root key that must sign.
type ConventionSigner struct {
	Party     hotline.Party
	Root      keys.Public
	Signature []byte // empty until this party signs
}

// DraftConvention returns an unsigned draft with sorted parties, a version number, a link to the
// previous version (before is nil for version 1) and the required signers. It checks every rule
// that these two versions can break.
//
// All parties sign version 1, and signers must be empty. A later version is signed by the given
// parties of the previous one (default: all) with their old root keys, and by every new root key.
// Fewer signers than the previous version requires are refused.
func DraftConvention(c hotline.Convention, before *hotline.SignedConvention, signers []hotline.Party,
	issued hotline.Time) (*ConventionDraft, error) {
	d := &ConventionDraft{Issued: issued}
	c.Parties = slices.Clone(c.Parties)
	for i := range c.Parties {
		c.Parties[i].Reservations = slices.Clone(c.Parties[i].Reservations)
		slices.Sort(c.Parties[i].Reservations)
	}
	slices.SortFunc(c.Parties, func(a, b hotline.Member) int { return cmp.Compare(a.Party, b.Party) })
	c.Version, c.Previous, c.Suite = 1, hotline.ID{}, max(c.Suite, hotline.Suite1)
	if before != nil {
		c.Version, c.Previous, d.ID = before.Version+1, before.Hash, before.ID
	}
	d.Convention = c
	if err := c.Validate(); err != nil {
		return nil, err
	}
	if _, err := d.asSuccessorOf(before); err != nil {
		return nil, err
	}
	var err error
	d.Signers, err = conventionSigners(&c, before, signers)
	return d, err
}

func conventionSigners(c *hotline.Convention, before *hotline.SignedConvention,
	asked []hotline.Party) ([]ConventionSigner, error) {
	var list []ConventionSigner
	for _, m := range c.Parties {
		if before.Demands(m) {
			list = append(list, ConventionSigner{Party: m.Party, Root: m.Root})
		}
	}
	if before == nil {
		if len(asked) > 0 {
			return nil, hotline.Refuse(hotline.CodeExtraAuthor, "every party signs version 1: choose no signers")
		}
		return list, nil
	}
	deciders, need := before.Deciders(c)
	if len(asked) == 0 {
		asked = deciders
	}
	for i, p := range asked {
		old := before.Member(p)
		if old == nil {
			return nil, hotline.Refuse(hotline.CodeExtraAuthor,
				"%s is no party of version %d, so it has no part in the amendment", p, before.Version)
		}
		if old.Observer {
			return nil, hotline.Refuse(hotline.CodeExtraAuthor,
				"%s only observes in version %d, so it has no vote on the amendment", p, before.Version)
		}
		if !slices.Contains(deciders, p) {
			return nil, hotline.Refuse(hotline.CodeExtraAuthor, "%s has no vote on this version: leave it out", p)
		}
		if slices.Contains(asked[:i], p) {
			return nil, hotline.Refuse(hotline.CodeSameOfficer, "%s is named twice among the signers", p)
		}
		if !slices.ContainsFunc(list, func(s ConventionSigner) bool { return s.Root == old.Root }) {
			// A party whose role changes but whose root key does not is listed as a signer only
			// once.
			list = append(list, ConventionSigner{Party: p, Root: old.Root})
		}
	}
	if len(asked) < need {
		return nil, hotline.Refuse(hotline.CodeMissingAuthor,
			"%d of %d parties would sign the amendment, %d are needed", len(asked), len(deciders), need)
	}
	isOld := func(s ConventionSigner) int {
		if m := before.Member(s.Party); m != nil && m.Root == s.Root {
			return 0
		}
		return 1
	}
	slices.SortFunc(list, func(a, b ConventionSigner) int {
		return cmp.Or(cmp.Compare(a.Party, b.Party), cmp.Compare(isOld(a), isOld(b)))
	})
	return list, nil
}

func (d *ConventionDraft) statementHeader() (hotline.Header, error) {
	if len(d.Signers) == 0 {
		return hotline.Header{}, hotline.Refuse(hotline.CodeMissingAuthor, "the draft names no party that must sign")
	}
	roots := make([]keys.Public, len(d.Signers))
	for i, s := range d.Signers {
		roots[i] = s.Root
	}
	return hotline.ConventionHeader(&d.Convention, d.ID, roots, d.Signers[0].Party, d.Issued), nil
}

// Hash returns the SHA-256 of the signed content; the hash of version 1 is the convention's id.
// Parties read the hash to each other.
func (d *ConventionDraft) Hash() (hotline.ID, error) {
	payload, err := hotline.Marshal(&d.Convention)
	if err != nil {
		return hotline.ID{}, err
	}
	return sha256.Sum256(payload), nil
}

// Missing lists the signers that have not signed.
func (d *ConventionDraft) Missing() []ConventionSigner {
	return slices.DeleteFunc(slices.Clone(d.Signers), func(s ConventionSigner) bool { return len(s.Signature) > 0 })
}

// WaitsFor returns the parties that have not signed.
func (d *ConventionDraft) WaitsFor() []string {
	parties := []string{}
	for _, s := range d.Missing() {
		parties = append(parties, string(s.Party))
	}
	return parties
}

// SignConvention verifies the draft's signatures and adds the signature of key. It refuses a key
// that is not among the draft's signers (code extra-author), or that has already signed (code
// same-officer).
func SignConvention(d *ConventionDraft, key keys.Signer) error {
	if err := d.Check(); err != nil {
		return err
	}
	i := slices.IndexFunc(d.Signers, func(s ConventionSigner) bool { return s.Root == key.Public() })
	if i < 0 {
		return hotline.Refuse(hotline.CodeExtraAuthor, "this draft does not wait for the key %s",
			fingerprintOnOneLine(key.Public().Fingerprint()))
	}
	if len(d.Signers[i].Signature) > 0 {
		return hotline.Refuse(hotline.CodeSameOfficer, "this key of %s has signed already", d.Signers[i].Party)
	}
	m, err := d.signWithOneKey(key)
	if err != nil {
		return err
	}
	d.Signers[i].Signature = m.Signatures[0].Bytes
	return nil
}

// protectedHeader is the protected header of CORE §3.1. Finish builds the document with
// hotline.Sign and verifies every signature again, so a difference from package hotline would show.
type protectedHeader struct {
	Crit   []int64        `cbor:"2,keyasint"`
	Header hotline.Header `cbor:"-70001,keyasint"`
}

// signWithOneKey returns the content with the signature of one key. A COSE signature covers header,
// content and its own algorithm, but no other signature (RFC 9052 §4.4), so each party can sign
// alone.
func (d *ConventionDraft) signWithOneKey(key keys.Signer) (*seal.Message, error) {
	h, err := d.statementHeader()
	if err != nil {
		return nil, err
	}
	payload, err := hotline.Marshal(&d.Convention)
	if err != nil {
		return nil, err
	}
	protected, err := hotline.Marshal(protectedHeader{Crit: []int64{hotline.HeaderLabel}, Header: h})
	if err != nil {
		return nil, err
	}
	raw, err := seal.Sign(protected, payload, hotline.AAD(h.Convention, h.Status), key)
	if err != nil {
		return nil, err
	}
	return seal.Parse(raw, hotline.MaxDocument)
}

// Check verifies the content and the signatures made so far.
func (d *ConventionDraft) Check() error {
	if err := d.Convention.Validate(); err != nil {
		return err
	}
	for _, s := range d.Signers {
		if len(s.Signature) == 0 {
			continue
		}
		if _, err := d.signWithOneKey(fixedSignatureSigner{s}); err != nil {
			return err
		}
	}
	_, err := d.statementHeader()
	return err
}

// Finish returns the document with all signatures, verified against the version before (nil for
// version 1).
func (d *ConventionDraft) Finish(before *hotline.SignedConvention) (*hotline.SignedConvention, error) {
	if err := d.Convention.Validate(); err != nil {
		return nil, err
	}
	signers := make([]keys.Signer, len(d.Signers))
	for i, s := range d.Signers {
		if len(s.Signature) == 0 {
			return nil, hotline.Refuse(hotline.CodeMissingAuthor, "the signature of %s is missing", s.Party)
		}
		signers[i] = fixedSignatureSigner{s}
	}
	h, err := d.statementHeader()
	if err != nil {
		return nil, err
	}
	payload, err := hotline.Marshal(&d.Convention)
	if err != nil {
		return nil, err
	}
	raw, err := hotline.Sign(h, payload, signers...)
	if err != nil {
		return nil, err
	}
	return hotline.ParseConvention(raw, before)
}

// InspectConvention returns a signed version without verification, for people to read. The signers
// are the root keys in this version. strangers counts the other signatures; in a valid document
// they come from root keys of the version before.
func InspectConvention(raw []byte) (d *ConventionDraft, strangers int, err error) {
	st, c, err := decodeUnverifiedDocument[*hotline.Convention](raw, "convention")
	if err != nil {
		return nil, 0, err
	}
	m, err := seal.Parse(raw, hotline.MaxDocument)
	if err != nil {
		return nil, 0, err
	}
	d = &ConventionDraft{Convention: *c, ID: st.Header.Convention, Issued: st.Header.Issued}
	for i, author := range st.Header.Authors {
		at := slices.IndexFunc(c.Parties, func(m hotline.Member) bool { return m.Root.ID() == author })
		if at < 0 {
			strangers++
			continue
		}
		s := ConventionSigner{Party: c.Parties[at].Party, Root: c.Parties[at].Root}
		if i < len(m.Signatures) {
			s.Signature = m.Signatures[i].Bytes
		}
		d.Signers = append(d.Signers, s)
	}
	return d, strangers, nil
}

// fixedSignatureSigner is a keys.Signer that returns a signature made earlier.
type fixedSignatureSigner struct{ ConventionSigner }

func (g fixedSignatureSigner) Public() keys.Public { return g.Root }

func (g fixedSignatureSigner) Sign(msg []byte) ([]byte, error) {
	if err := g.Root.Verify(msg, g.Signature); err != nil {
		return nil, hotline.Refuse(hotline.CodeBadSignature,
			"the signature of %s does not fit: the draft was changed after %s signed it", g.Party, g.Party)
	}
	return g.Signature, nil
}

// conventionText is the text form of a draft.
type conventionText struct {
	Version    uint64    `toml:"version"`
	Convention string    `toml:"convention,omitempty" comment:"The id of the convention: SHA-256 of the content of version 1."`
	Previous   string    `toml:"previous,omitempty" comment:"SHA-256 of the content of the version before."`
	Name       string    `toml:"name"`
	Issued     time.Time `toml:"issued"`
	ValidFrom  time.Time `toml:"valid_from"`
	Overlap    millis    `toml:"overlap" comment:"How long the version before is still good for statements in flight."`
	Suite      uint64    `toml:"suite" comment:"1; 2 adds questions and seats; 3 adds requests and advisers. Every program of every party must speak it."`
	Amend      string    `toml:"amend" comment:"The share of the parties that must sign an amendment."`
	Witnesses  *uint64   `toml:"witnesses" comment:"Most witnesses of one log."`
	Depositary string    `toml:"depositary,omitempty" comment:"A state may join by its own signature and that of this member."`
	Questions  []string  `toml:"questions,multiline" comment:"Questions that an officer answers when assessing a detection."`
	Always     []string  `toml:"always,multiline" comment:"Kinds of detection that are notifiable with any answers."`
	Terms      termsText `toml:"terms"`

	Translations []translationText `toml:"translations,omitempty" comment:"The questions and the always list in another language, in the same order (suite 3)."`

	Parties    []memberText `toml:"parties"`
	Signatures []signerText `toml:"signatures,omitempty" comment:"The parties that must sign, each with its root key. hotline convention sign fills in the signature."`
}

type translationText struct {
	Language  string   `toml:"language"`
	Questions []string `toml:"questions,multiline,omitempty"`
	Always    []string `toml:"always,multiline,omitempty"`
}

type memberText struct {
	Party        string   `toml:"party"`
	Observer     bool     `toml:"observer"`
	Secretariat  bool     `toml:"secretariat,omitempty"`
	Technical    bool     `toml:"technical,omitempty"`
	Adviser      bool     `toml:"adviser,omitempty"`
	Acceded      bool     `toml:"acceded,omitempty" comment:"Joined by accession: no vote until an amendment confirms the member."`
	Reservations []string `toml:"reservations" comment:"automatic-alert: its group sends none; line-test: its pairs run none."`
	Fingerprint  string   `toml:"fingerprint"`
	Root         string   `toml:"root"`
}

type signerText struct {
	Party       string `toml:"party"`
	Fingerprint string `toml:"fingerprint"`
	Key         string `toml:"key"`
	Signature   string `toml:"signature"`
}

const conventionHead = `# Draft of a convention. Every party reads it, compares the fingerprints and the hash of the content
# (hotline convention show) with the others over another channel, and signs it with its root key
# (hotline convention sign), in any order; the file travels from one to the next. A change after the
# first signature makes the signatures void.

`

// Encode returns the draft as TOML. The same draft always gives the same text.
func (d *ConventionDraft) Encode() ([]byte, error) { return d.encodeTOML(conventionHead) }

// Save writes the draft to path with the given function, which is WriteDraft or ReplaceDraft.
func (d *ConventionDraft) Save(path string, write func(path string, text []byte) error) error {
	text, err := d.Encode()
	if err != nil {
		return err
	}
	return write(path, text)
}

// Content returns the signed content as text, without the signatures.
func (d *ConventionDraft) Content() ([]byte, error) {
	bare := *d
	bare.Signers = nil
	return bare.encodeTOML("")
}

func (d *ConventionDraft) encodeTOML(head string) ([]byte, error) {
	c := &d.Convention
	t := conventionText{
		Version: c.Version, Name: c.Name, Issued: toStdTime(d.Issued), ValidFrom: toStdTime(c.ValidFrom),
		Overlap: millis(c.Overlap), Suite: c.Suite,
		Amend: fmt.Sprintf("%d/%d", c.Amend.Num, c.Amend.Den), Witnesses: &c.Witnesses,
		Depositary: string(c.Depositary), Questions: emptyIfNil(c.Questions), Always: emptyIfNil(c.Always),
		Terms: termsToDraftForm(c.Terms),
	}
	if !d.ID.IsZero() {
		t.Convention, t.Previous = d.ID.String(), c.Previous.String()
	}
	for _, x := range c.Translations {
		t.Translations = append(t.Translations, translationText(x))
	}
	for _, m := range c.Parties {
		root, err := m.Root.MarshalText()
		if err != nil {
			return nil, fmt.Errorf("root key of %s: %w", m.Party, err)
		}
		t.Parties = append(t.Parties, memberText{Party: string(m.Party), Observer: m.Observer,
			Secretariat: m.Secretariat, Technical: m.Technical, Adviser: m.Adviser, Acceded: m.Acceded,
			Reservations: emptyIfNil(m.Reservations),
			Fingerprint:  fingerprintOnOneLine(m.Root.Fingerprint()), Root: string(root)})
	}
	for _, s := range d.Signers {
		key, err := s.Root.MarshalText()
		if err != nil {
			return nil, fmt.Errorf("root key of %s: %w", s.Party, err)
		}
		t.Signatures = append(t.Signatures,
			signerText{Party: string(s.Party), Fingerprint: fingerprintOnOneLine(s.Root.Fingerprint()),
				Key:       string(key),
				Signature: hex.EncodeToString(s.Signature)})
	}
	return encodeTOMLWithHeading(head, t)
}

func encodeTOMLWithHeading(head string, v any) ([]byte, error) {
	text := bytes.NewBufferString(head)
	if err := toml.NewEncoder(text).Encode(v); err != nil {
		return nil, fmt.Errorf("draft: %w", err)
	}
	return text.Bytes(), nil
}

func emptyIfNil(list []string) []string {
	if list == nil {
		return []string{}
	}
	return list
}

// ParseConventionDraft reads the text of Encode, also after a person has edited it. A missing or
// unknown key is refused, and so is a fingerprint that does not fit its key. Check verifies the
// signatures.
func ParseConventionDraft(text []byte) (*ConventionDraft, error) {
	t := conventionText{Overlap: missing, Terms: termsWithUnsetDurations()}
	if _, err := strict.Read(text, MaxDraft, &t); err != nil {
		return nil, hotline.Refuse(hotline.CodeDocument, "draft of a convention: %v", err)
	}
	if !slices.ContainsFunc(t.Signatures, func(s signerText) bool { return s.Signature != "" }) {
		t.trimStrings()
	}
	for _, line := range []struct {
		name   string
		absent bool
	}{{"name", t.Name == ""}, {"witnesses", t.Witnesses == nil}, {"profile", t.Terms.Profile == ""}} {
		if line.absent {
			return nil, hotline.Refuse(hotline.CodeDocument, "draft of a convention: %s is missing", line.name)
		}
	}
	c := hotline.Convention{Version: t.Version, Name: t.Name, ValidFrom: fromStdTime(t.ValidFrom),
		Overlap: int64(t.Overlap), Suite: t.Suite,
		Questions: nilIfEmpty(t.Questions), Always: nilIfEmpty(t.Always), Witnesses: *t.Witnesses,
		Depositary: hotline.Party(strict.Party(t.Depositary))}
	for _, x := range t.Translations {
		c.Translations = append(c.Translations, hotline.Translation{Language: strings.ToLower(strict.Bare(x.Language)),
			Questions: nilIfEmpty(x.Questions), Always: nilIfEmpty(x.Always)})
	}
	slices.SortFunc(c.Translations, func(a, b hotline.Translation) int {
		return strings.Compare(a.Language, b.Language)
	})
	d := &ConventionDraft{Issued: fromStdTime(t.Issued)}
	var err error
	if c.Amend.Num, c.Amend.Den, err = ParseFraction(t.Amend); err != nil {
		return nil, err
	}
	if c.Terms, err = t.Terms.toTerms(); err != nil {
		return nil, err
	}
	if d.ID, err = ParseID(t.Convention); err != nil {
		return nil, err
	}
	if c.Previous, err = ParseID(t.Previous); err != nil {
		return nil, err
	}
	if c.Parties, err = t.parseMembers(); err != nil {
		return nil, err
	}
	if d.Signers, err = t.parseSigners(); err != nil {
		return nil, err
	}
	d.Convention = c
	return d, c.Validate()
}

// trimStrings trims stray characters that editors leave around strings. It is applied only to
// unsigned drafts, since a signature covers the exact text.
func (t *conventionText) trimStrings() {
	t.Name = strict.Bare(t.Name)
	lists := [][]string{t.Questions, t.Always}
	for _, x := range t.Translations {
		lists = append(lists, x.Questions, x.Always)
	}
	for _, list := range lists {
		for i := range list {
			list[i] = strict.Bare(list[i])
		}
	}
}

func (t *conventionText) parseMembers() (list []hotline.Member, err error) {
	for _, m := range t.Parties {
		root, err := parseHexKey("root key of "+m.Party, m.Root, m.Fingerprint)
		if err != nil {
			return nil, err
		}
		list = append(list, hotline.Member{Party: hotline.Party(strict.Party(m.Party)), Root: root,
			Observer:    m.Observer,
			Secretariat: m.Secretariat, Technical: m.Technical, Adviser: m.Adviser, Acceded: m.Acceded,
			Reservations: nilIfEmpty(m.Reservations)})
	}
	return list, nil
}

func (t *conventionText) parseSigners() (list []ConventionSigner, err error) {
	for _, s := range t.Signatures {
		signer := ConventionSigner{Party: hotline.Party(strict.Party(s.Party))}
		if err := checkParty(string(signer.Party)); err != nil {
			return nil, err
		}
		if signer.Root, err = parseHexKey("root key of "+s.Party, s.Key, s.Fingerprint); err != nil {
			return nil, err
		}
		if signer.Signature, err = hex.DecodeString(s.Signature); err != nil {
			return nil, hotline.Refuse(hotline.CodeDocument, "the signature of %s is not hexadecimal", s.Party)
		}
		list = append(list, signer)
	}
	return list, nil
}

func nilIfEmpty(list []string) []string {
	if len(list) == 0 {
		return nil
	}
	return list
}

// ParseID reads 64 hexadecimal digits. An empty text gives the zero id.
func ParseID(text string) (hotline.ID, error) {
	if text == "" {
		return hotline.ID{}, nil
	}
	id, err := strict.ID(text)
	if err != nil {
		return hotline.ID{}, hotline.Refuse(hotline.CodeDocument, "%v", err)
	}
	return id, nil
}
