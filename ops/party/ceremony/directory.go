package ceremony

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/input/strict"
)

// MaxPage is the largest size in bytes of party.toml, the file from which a party's directory is
// drafted.
const MaxPage = 256 << 10

// Page is the hand-written description (party.toml) of a party's next directory. Keys are given as
// paths of public key files, and times without an offset are UTC.
type Page struct {
	Party      string `toml:"party"`
	Number     uint64 `toml:"number"`
	Generation uint64 `toml:"generation"` // generation of the party's log; defaults to 1
	// Closed is the last head of the log that this generation replaces, as SIZE:ROOT with the root
	// in hexadecimal. It is empty in generation 1.
	Closed    string    `toml:"closed"`
	Issued    time.Time `toml:"issued"`     // time of issue; defaults to the time of drafting
	UTCOffset millis    `toml:"utc_offset"` // offset from UTC, such as 2h or -5h30m; defaults to 0
	// directory with the public files of the group's keys
	Group string   `toml:"group"`
	Nodes []string `toml:"nodes"` // paths of the nodes' public key files
	// address for envelopes, for a party that has no nodes and keeps no log
	Post     string        `toml:"post"`
	Officers []PageOfficer `toml:"officers"`
	// when all contact points were last tested successfully
	Confirmed time.Time `toml:"confirmed"`
	// salted SHA-256 of network prefixes, in hexadecimal
	Prefixes []string `toml:"prefixes"`
}

// PageOfficer is the entry of one officer in the file from which a party's directory is made.
type PageOfficer struct {
	Key   string        `toml:"key"` // path of the officer's public key file
	Roles []string      `toml:"roles"`
	Seat  hotline.Seats `toml:"seat"` // "diplomatic" or "technical"; omitted means both seats
	// start of the key's validity; defaults to the time of drafting
	From time.Time `toml:"from"`
	// end of the key's validity; defaults to five years after From
	Until   time.Time `toml:"until"`
	Revoked time.Time `toml:"revoked"` // when the key was revoked; zero if it was not
	Person  string    `toml:"person"`  // salted SHA-256 of the person's name, in hexadecimal
}

// ParseDuties parses an officer's roles and optional seat, as in "liaison,operator@technical".
func ParseDuties(text string) (roles []string, seat hotline.Seats, err error) {
	list, name, seated := strings.Cut(strings.ToLower(text), "@")
	if seat = hotline.SeatsByName(name); seated && seat != hotline.Diplomatic && seat != hotline.Technical {
		return nil, 0, hotline.Refuse(hotline.CodeDocument,
			"there is no seat %q: write diplomatic or technical behind @, or no seat for an officer of both", name)
	}
	return strings.Split(list, ","), seat, nil
}

// officerTerm is the default validity of an officer's key.
const officerTerm = 5 * 365 * 24 * time.Hour

// LoadPage reads a Page from strict TOML. Relative paths in it are resolved against the file's
// directory.
func LoadPage(partyFilePath string) (*Page, error) {
	text, err := chain.ReadFile(partyFilePath, MaxPage)
	if err != nil {
		return nil, err
	}
	p := new(Page)
	if _, err := strict.Read(text, MaxPage, p); err != nil {
		return nil, hotline.Refuse(hotline.CodeDocument, "%s: %v", partyFilePath, err)
	}
	p.Party = strict.Party(p.Party)
	base := filepath.Dir(partyFilePath)
	p.Group = strict.Path(base, p.Group)
	for i := range p.Nodes {
		p.Nodes[i] = strict.Path(base, p.Nodes[i])
	}
	for i := range p.Officers {
		p.Officers[i].Key = strict.Path(base, p.Officers[i].Key)
	}
	return p, nil
}

// SetConfirmed sets Confirmed from a text for ParseTime. An empty text changes nothing.
func (p *Page) SetConfirmed(timeText string) error { return setOptionalTime(&p.Confirmed, timeText) }

// setOptionalTime sets target from a text for ParseTime, unless the text is empty.
func setOptionalTime(target *time.Time, text string) error {
	if text == "" {
		return nil
	}
	t, err := ParseTime(text)
	if err == nil {
		*target = toStdTime(t)
	}
	return err
}

// SetUTCOffset sets UTCOffset from a text such as "2h" or "-5h30m".
func (p *Page) SetUTCOffset(durationText string) error {
	return p.UTCOffset.UnmarshalText([]byte(durationText))
}

// parseClosedLogHead parses SIZE:ROOT into d.Closed. An empty text changes nothing.
func parseClosedLogHead(d *hotline.Directory, text string) error {
	if text == "" {
		return nil
	}
	size, root, _ := strings.Cut(text, ":")
	n, err := strconv.ParseUint(size, 10, 64)
	b, bad := hex.DecodeString(root)
	if err != nil || bad != nil || len(b) != len(hotline.ID{}) {
		return hotline.Refuse(hotline.CodeDocument,
			"%q is no head of a closed log: write SIZE:ROOT, the root in 64 hexadecimal digits", text)
	}
	d.Closed = &hotline.ClosedLog{Size: n, Root: hotline.ID(b)}
	return nil
}

// parseIPPrefixHashes parses the salted hashes of network prefixes into d.Prefixes.
func parseIPPrefixHashes(d *hotline.Directory, hexHashes []string) error {
	for _, text := range hexHashes {
		id, err := ParseID(text)
		if err != nil {
			return err
		}
		d.Prefixes = append(d.Prefixes, id)
	}
	return nil
}

// DraftDirectory builds the directory that partyFile describes: it loads the public key files,
// sorts the entries and checks every rule that a single directory can break. now is the default
// issue time and the default start of officers' validity.
func DraftDirectory(partyFile *Page, now hotline.Time) (*hotline.Directory, error) {
	d := &hotline.Directory{Party: hotline.Party(partyFile.Party), Number: partyFile.Number,
		Generation: max(partyFile.Generation, 1), Issued: cmp.Or(fromStdTime(partyFile.Issued), now),
		UTCOffset: int64(partyFile.UTCOffset), Confirmed: fromStdTime(partyFile.Confirmed)}
	if err := parseClosedLogHead(d, partyFile.Closed); err != nil {
		return nil, err
	}
	if partyFile.Post != "" {
		d.Post, d.Generation = partyFile.Post, partyFile.Generation
	}
	proved := possessionProofs{}
	if err := proved.addGroupKeysTo(d, partyFile.Group); err != nil {
		return nil, err
	}
	for _, file := range partyFile.Nodes {
		k, err := LoadPublicKey(file, keys.PurposeTLS)
		if err != nil {
			return nil, err
		}
		proved[k.Signing] = k.Possession
		d.Nodes = append(d.Nodes, hotline.Node{Name: k.Name, Addr: k.Address, Key: k.Signing})
	}
	for _, o := range partyFile.Officers {
		officer, proof, err := o.toDirectoryOfficer(now)
		if err != nil {
			return nil, err
		}
		proved[officer.Key] = proof
		d.Officers = append(d.Officers, officer)
	}
	if err := parseIPPrefixHashes(d, partyFile.Prefixes); err != nil {
		return nil, err
	}
	slices.SortFunc(d.Nodes, func(a, b hotline.Node) int { return cmp.Compare(a.Name, b.Name) })
	slices.SortFunc(d.Officers, func(a, b hotline.Officer) int { return cmp.Compare(a.Name, b.Name) })
	proved.appendProofsToDirectory(d)
	return d, d.Validate()
}

// possessionProofs maps each public key to its proof of possession (CORE §5.3).
type possessionProofs map[keys.Public][]byte

// addGroupKeysTo loads the group's public keys from keysDir into d. For a party without a log, only
// the sealing key is listed.
func (p possessionProofs) addGroupKeysTo(d *hotline.Directory, keysDir string) error {
	group, err := LoadGroup(keysDir)
	if err != nil {
		return err
	}
	if owner := group[keys.PurposeLog].Name; owner != string(d.Party) {
		return hotline.Refuse(hotline.CodeDocument, "%s holds the keys of %s, not of %s", keysDir, owner, d.Party)
	}
	if d.KeepsLog() {
		d.Log, d.Service = group[keys.PurposeLog].Signing, group[keys.PurposeService].Signing
		d.Witness, d.WitnessPQ = group[keys.PurposeWitness].Signing, group[keys.PurposeWitnessPQ].Signing
	}
	d.Sealing = group[keys.PurposeSealing].Sealing
	for _, k := range group {
		p[k.Signing] = k.Possession
	}
	return nil
}

// appendProofsToDirectory appends to d the proof of possession of each key that d lists, in that
// order.
func (p possessionProofs) appendProofsToDirectory(d *hotline.Directory) {
	for _, k := range d.ListedKeys() {
		d.Possession = append(d.Possession, p[k.Key])
	}
}

// indexPossessionProofs returns the proofs of possession in d.
func indexPossessionProofs(d *hotline.Directory) possessionProofs {
	p := possessionProofs{}
	for i, k := range d.ListedKeys() {
		if i < len(d.Possession) {
			p[k.Key] = d.Possession[i]
		}
	}
	return p
}

// ListedIn returns the public key of the named node or officer in d, with everything that its
// public file holds, or nil.
func ListedIn(d *hotline.Directory, name string) *PublicKey {
	proved := indexPossessionProofs(d)
	if n := d.Node(name); n != nil {
		return &PublicKey{Purpose: keys.PurposeTLS, Name: n.Name, Address: n.Addr, Signing: n.Key,
			Possession: proved[n.Key]}
	}
	if o := d.OfficerByName(name); o != nil {
		return &PublicKey{Purpose: keys.PurposeOfficer, Name: o.Name, Signing: o.Key, Possession: proved[o.Key]}
	}
	return nil
}

// GroupKeysIn returns the group's public keys in d, with everything that their public files hold.
func GroupKeysIn(d *hotline.Directory) []PublicKey {
	list, proved := groupPublicKeys(d), indexPossessionProofs(d)
	for i := range list {
		list[i].Possession = proved[list[i].Signing]
	}
	return list
}

// PageWithoutKeys returns the page from which a successor of d is drafted. The caller adds the
// paths of the public files: Group, Nodes, and Key of each officer, who are in the order of d.
func PageWithoutKeys(d *hotline.Directory) *Page {
	optional := func(t hotline.Time) time.Time {
		if t == 0 {
			return time.Time{}
		}
		return toStdTime(t)
	}
	p := &Page{Party: string(d.Party), Number: d.Number, Generation: d.Generation, UTCOffset: millis(d.UTCOffset),
		Post: d.Post, Confirmed: optional(d.Confirmed)}
	if d.Closed != nil {
		p.Closed = fmt.Sprintf("%d:%s", d.Closed.Size, d.Closed.Root)
	}
	for _, id := range d.Prefixes {
		p.Prefixes = append(p.Prefixes, id.String())
	}
	for _, o := range d.Officers {
		x := PageOfficer{Roles: hotline.Strings(o.Roles), Seat: o.Seat, Revoked: optional(o.Revoked)}
		if !o.Person.IsZero() {
			x.Person = o.Person.String()
		}
		p.Officers = append(p.Officers, x)
	}
	return p
}

// draftFieldsForKey returns the TOML fields that describe a key in a draft, including its proof of
// possession.
func (p possessionProofs) draftFieldsForKey(k PublicKey) (keyLines, error) {
	text, err := k.hexKey()
	return keyLines{Fingerprint: k.Fingerprint(), Key: text, Possession: hex.EncodeToString(p[k.Signing])}, err
}

// parseKey parses a signing key from its TOML fields in a draft, and records its proof of
// possession in p.
func (p possessionProofs) parseKey(errorLabel string, l keyLines) (keys.Public, error) {
	k, err := parseHexKey(errorLabel, l.Key, l.Fingerprint)
	if err == nil {
		p[k], err = parseHexSignature(l.Possession)
	}
	return k, err
}

// SetValidity sets From and Until from texts for ParseTime. An empty text leaves the default of
// DraftDirectory.
func (o *PageOfficer) SetValidity(from, until string) error {
	if err := setOptionalTime(&o.From, from); err != nil {
		return err
	}
	return setOptionalTime(&o.Until, until)
}

func (o *PageOfficer) toDirectoryOfficer(now hotline.Time) (officer hotline.Officer, possessionProof []byte,
	err error) {
	k, err := LoadPublicKey(o.Key, keys.PurposeOfficer)
	if err != nil {
		return officer, nil, err
	}
	from := cmp.Or(fromStdTime(o.From), now)
	officer = hotline.Officer{Name: k.Name, Key: k.Signing, Seat: o.Seat, From: from,
		Until:   cmp.Or(fromStdTime(o.Until), from+hotline.Time(officerTerm.Milliseconds())),
		Revoked: fromStdTime(o.Revoked)}
	if officer.Person, err = ParseID(o.Person); err != nil {
		return officer, nil, err
	}
	officer.Roles, err = parseRoles(k.Name, o.Roles)
	return officer, k.Possession, err
}

// parseRoles returns the named roles in the order of CORE §5.3.
func parseRoles(officer string, names []string) ([]hotline.Role, error) {
	var list []hotline.Role
	for _, name := range names {
		r := hotline.Role(strings.TrimSpace(name))
		if !slices.Contains(hotline.Roles, r) {
			return nil, hotline.Refuse(hotline.CodeDocument, "officer %s: there is no role %q; known are %s",
				officer, name, strings.Join(hotline.Strings(hotline.Roles), ", "))
		}
		if slices.Contains(list, r) {
			return nil, hotline.Refuse(hotline.CodeDocument, "officer %s: role %s stands twice", officer, r)
		}
		list = append(list, r)
	}
	slices.SortFunc(list, func(a, b hotline.Role) int {
		return slices.Index(hotline.Roles, a) - slices.Index(hotline.Roles, b)
	})
	return list, nil
}

// Warning describes a problem that does not prevent signing d, with a hint on fixing it, or returns
// "". A seat without a liaison is only a warning, because the stolen key of the only liaison must
// be revocable at once (SPEC §6.15 rule 9).
func Warning(d *hotline.Directory) (vacantSeatWarning string) {
	seats := d.VacantSeats(d.Issued)
	switch seats {
	case 0:
		return ""
	case hotline.BothSeats:
		return fmt.Sprintf("no officer of directory %d of %s is a liaison, and only a liaison acknowledges: every statement to %s will be overdue. "+
			"Give an officer the role liaison before you sign", d.Number, d.Party, d.Party)
	}
	return fmt.Sprintf("%s has no liaison in directory %d of %s: its open duties go to the whole party, and each liaison acknowledges for this seat. "+
		"To keep the seat, give it to a liaison before you sign", seats.InWords(), d.Number, d.Party)
}

// SignDirectory signs d with the party's root key under the newest convention that names the party,
// and verifies the result as the party's next directory. It refuses an older number or generation,
// a key already used elsewhere, an unusable sealing key, and another party's root key. It does not
// modify documents.
func SignDirectory(d *hotline.Directory, documents *Documents, root keys.Signer) (*hotline.SignedDirectory, error) {
	c := hotline.NewestNaming(d.Party, documents.Conventions)
	if c == nil {
		return nil, hotline.Refuse(hotline.CodeNeed, "a directory is signed under a convention, and there is none")
	}
	m := c.Member(d.Party)
	if m == nil {
		return nil, hotline.Refuse(hotline.CodeDocument, "%s is no party of the convention", d.Party)
	}
	if m.Root != root.Public() {
		return nil, hotline.Refuse(hotline.CodeExtraAuthor,
			"this key is not the root key of %s in the convention, which is %s",
			d.Party, fingerprintOnOneLine(m.Root.Fingerprint()))
	}
	if d.Sealing.HasLowOrder() {
		return nil, hotline.Refuse(hotline.CodeDocument,
			"nothing can be sealed to this sealing key, so its public file was altered: make new keys with hotline key rotate")
	}
	payload, err := hotline.Marshal(d)
	if err != nil {
		return nil, err
	}
	raw, err := hotline.Sign(hotline.DirectoryHeader(d, c.ID, c.Version, m.Root), payload, root)
	if err != nil {
		return nil, err
	}
	check := documents.clone()
	if err := check.Add(raw); err != nil {
		return nil, err
	}
	return check.Directory(d.Party), nil
}

// directoryText is the text form of a directory: the draft that goes to the machine with the root
// key.
type directoryText struct {
	Party      string        `toml:"party"`
	Number     uint64        `toml:"number"`
	Issued     time.Time     `toml:"issued"`
	Generation uint64        `toml:"generation" comment:"Of the log; a new one closes the old log. 0: the party keeps no log."`
	Post       string        `toml:"post,omitempty" comment:"Address for envelopes to a party without a log."`
	Closed     string        `toml:"closed,omitempty" comment:"Last head of the log that was closed: size and root."`
	UTCOffset  millis        `toml:"utc_offset"`
	Confirmed  *time.Time    `toml:"confirmed,omitempty" comment:"When every contact point was last tried and found right."`
	Prefixes   []string      `toml:"prefixes,multiline" comment:"Salted hashes of the party's network prefixes."`
	Group      []keyText     `toml:"group"`
	Nodes      []nodeText    `toml:"nodes"`
	Officers   []officerText `toml:"officers"`
}

type keyText struct {
	Purpose string `toml:"purpose"`
	keyLines
}

type nodeText struct {
	Name    string `toml:"name"`
	Address string `toml:"address"`
	keyLines
}

type officerText struct {
	Name    string        `toml:"name"`
	Roles   []string      `toml:"roles"`
	Seat    hotline.Seats `toml:"seat,omitempty"`
	From    time.Time     `toml:"from"`
	Until   time.Time     `toml:"until"`
	Revoked *time.Time    `toml:"revoked,omitempty"`
	Person  string        `toml:"person,omitempty"`
	keyLines
}

// keyLines holds the TOML fields common to every table that describes a key.
type keyLines struct {
	Fingerprint string `toml:"fingerprint"`
	Key         string `toml:"key"`
	Possession  string `toml:"possession,omitempty"`
}

const directoryHead = `# Draft of a directory. The keeper of the root key reads the draft, compares the fingerprints with the owners of the keys, and
# signs (hotline directory sign). The lines "possession" prove that the party holds the keys. The command checks these lines.

`

// EncodeDirectory returns a draft as TOML, with every key and its proof of possession. The same
// directory always gives the same text.
func EncodeDirectory(d *hotline.Directory) ([]byte, error) {
	return encodeDirectory(directoryHead, d, indexPossessionProofs(d))
}

// DirectoryContent returns the text of EncodeDirectory for readers: without the instructions at its
// head and without the proofs.
func DirectoryContent(d *hotline.Directory) (readableTOML []byte, err error) {
	return encodeDirectory("", d, nil)
}

// InspectDirectory returns a signed directory without verification, for people to read.
func InspectDirectory(raw []byte) (*hotline.Directory, error) {
	_, d, err := decodeUnverifiedDocument[*hotline.Directory](raw, "directory")
	return d, err
}

// decodeUnverifiedDocument returns a signed document and its body without verification.
func decodeUnverifiedDocument[B hotline.Body](raw []byte, kind string) (st *hotline.Statement, b B, err error) {
	if st, err = hotline.Parse(raw); err != nil {
		return nil, b, err
	}
	body, err := st.OpenBody()
	if err != nil {
		return nil, b, err
	}
	b, ok := body.(B)
	if !ok {
		return nil, b, hotline.Refuse(hotline.CodeDocument, "this is a %s, not a %s", st.Header.Kind, kind)
	}
	return st, b, nil
}

func encodeDirectory(head string, d *hotline.Directory, proved possessionProofs) ([]byte, error) {
	t := directoryText{Party: string(d.Party), Number: d.Number, Issued: toStdTime(d.Issued),
		Generation: d.Generation, Post: d.Post,
		UTCOffset: millis(d.UTCOffset), Prefixes: []string{}}
	if d.Confirmed != 0 {
		t.Confirmed = new(toStdTime(d.Confirmed))
	}
	if c := d.Closed; c != nil {
		t.Closed = fmt.Sprintf("%d:%s", c.Size, c.Root)
	}
	for _, k := range groupPublicKeys(d) {
		lines, err := proved.draftFieldsForKey(k)
		if err != nil {
			return nil, err
		}
		t.Group = append(t.Group, keyText{k.Purpose, lines})
	}
	for _, n := range d.Nodes {
		lines, err := proved.draftFieldsForKey(PublicKey{Name: n.Name, Signing: n.Key})
		if err != nil {
			return nil, err
		}
		t.Nodes = append(t.Nodes, nodeText{n.Name, n.Addr, lines})
	}
	for _, o := range d.Officers {
		lines, err := proved.draftFieldsForKey(PublicKey{Name: o.Name, Signing: o.Key})
		if err != nil {
			return nil, err
		}
		line := officerText{Name: o.Name, Roles: hotline.Strings(o.Roles), Seat: o.Seat,
			From: toStdTime(o.From), Until: toStdTime(o.Until), keyLines: lines}
		if o.Revoked != 0 {
			line.Revoked = new(toStdTime(o.Revoked))
		}
		if !o.Person.IsZero() {
			line.Person = o.Person.String()
		}
		t.Officers = append(t.Officers, line)
	}
	for _, id := range d.Prefixes {
		t.Prefixes = append(t.Prefixes, id.String())
	}
	return encodeTOMLWithHeading(head, t)
}

// groupPublicKeys returns the group's keys of a directory, in the order of GroupPurposes.
func groupPublicKeys(d *hotline.Directory) []PublicKey {
	name := string(d.Party)
	if !d.KeepsLog() {
		return []PublicKey{{Purpose: keys.PurposeSealing, Name: name, Sealing: d.Sealing}}
	}
	return []PublicKey{
		{Purpose: keys.PurposeLog, Name: name, Signing: d.Log},
		{Purpose: keys.PurposeService, Name: name, Signing: d.Service},
		{Purpose: keys.PurposeWitness, Name: name, Signing: d.Witness},
		{Purpose: keys.PurposeWitnessPQ, Name: name, Signing: d.WitnessPQ},
		{Purpose: keys.PurposeSealing, Name: name, Sealing: d.Sealing},
	}
}

// ParseDirectoryDraft reads and checks the text of EncodeDirectory, also after a person has edited
// it.
func ParseDirectoryDraft(text []byte) (*hotline.Directory, error) {
	var t directoryText
	if _, err := strict.Read(text, MaxDraft, &t); err != nil {
		return nil, hotline.Refuse(hotline.CodeDocument, "draft of a directory: %v", err)
	}
	d := &hotline.Directory{Party: hotline.Party(strict.Party(t.Party)), Number: t.Number,
		Issued: fromStdTime(t.Issued), Generation: t.Generation, Post: t.Post, UTCOffset: int64(t.UTCOffset)}
	if t.Confirmed != nil {
		d.Confirmed = fromStdTime(*t.Confirmed)
	}
	if err := parseClosedLogHead(d, t.Closed); err != nil {
		return nil, err
	}
	proved := possessionProofs{}
	if err := t.parseGroupKeys(d, proved); err != nil {
		return nil, err
	}
	for _, n := range t.Nodes {
		key, err := proved.parseKey("node "+n.Name, n.keyLines)
		if err != nil {
			return nil, err
		}
		d.Nodes = append(d.Nodes, hotline.Node{Name: n.Name, Addr: n.Address, Key: key})
	}
	for _, o := range t.Officers {
		officer, err := o.toOfficer(proved)
		if err != nil {
			return nil, err
		}
		d.Officers = append(d.Officers, officer)
	}
	if err := parseIPPrefixHashes(d, t.Prefixes); err != nil {
		return nil, err
	}
	proved.appendProofsToDirectory(d)
	return d, d.Validate()
}

func (t *directoryText) parseGroupKeys(d *hotline.Directory, proved possessionProofs) error {
	targets := map[string]*keys.Public{keys.PurposeLog: &d.Log, keys.PurposeService: &d.Service,
		keys.PurposeWitness: &d.Witness, keys.PurposeWitnessPQ: &d.WitnessPQ}
	for _, k := range t.Group {
		if k.Purpose == keys.PurposeSealing && d.Sealing.IsZero() {
			if err := d.Sealing.UnmarshalText([]byte(k.Key)); err != nil {
				return fmt.Errorf("sealing key: %w", err)
			}
			if k.Fingerprint != fingerprintOnOneLine(d.Sealing.Fingerprint()) {
				return hotline.Refuse(hotline.CodeDocument, "sealing key: the fingerprint does not fit the key")
			}
			if k.Possession != "" {
				return hotline.Refuse(hotline.CodeDocument,
					"sealing key: it has no proof of possession: take the line away")
			}
			continue
		}
		target := targets[k.Purpose]
		if target == nil || !target.IsZero() {
			return hotline.Refuse(hotline.CodeDocument, "group key %q is unknown or stands twice", k.Purpose)
		}
		var err error
		if *target, err = proved.parseKey(k.Purpose+" key", k.keyLines); err != nil {
			return err
		}
	}
	return nil
}

func (o *officerText) toOfficer(proved possessionProofs) (hotline.Officer, error) {
	officer := hotline.Officer{Name: o.Name, Seat: o.Seat, From: fromStdTime(o.From), Until: fromStdTime(o.Until)}
	if o.Revoked != nil {
		officer.Revoked = fromStdTime(*o.Revoked)
	}
	var err error
	if officer.Key, err = proved.parseKey("officer "+o.Name, o.keyLines); err != nil {
		return officer, err
	}
	if officer.Person, err = ParseID(o.Person); err != nil {
		return officer, err
	}
	officer.Roles, err = parseRoles(o.Name, o.Roles)
	return officer, err
}
