package hotline

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
)

// KindDirectory carries one party's directory (CORE §5.3). The party's root key signs it, and its
// numbers only increase. It is distributed as a document, not delivered as a statement.
var KindDirectory = registerKind(Rules{
	Kind: 16, Name: "directory", Class: ByRoots,
	ActualOnly: true,
	Body:       newBody[Directory],
})

// Directory lists the nodes, group keys and officers of a party.
type Directory struct {
	Party  Party  `cbor:"1,keyasint" json:"party"`
	Number uint64 `cbor:"2,keyasint" json:"number"`
	Issued Time   `cbor:"3,keyasint" json:"issued"`
	// generation of the log; 0 if the party keeps none (see KeepsLog)
	Generation uint64      `cbor:"4,keyasint" json:"generation"`
	Nodes      []Node      `cbor:"5,keyasint" json:"nodes"` // the party's nodes, sorted by name
	Log        keys.Public `cbor:"6,keyasint,omitzero" json:"log,omitzero"`
	Service    keys.Public `cbor:"7,keyasint,omitzero" json:"service,omitzero"`
	// the Ed25519 key that cosigns other parties' logs
	Witness keys.Public `cbor:"8,keyasint,omitzero" json:"witness,omitzero"`
	// the post-quantum (ML-DSA-44) key that cosigns other parties' logs
	WitnessPQ keys.Public        `cbor:"9,keyasint,omitzero" json:"witness_pq,omitzero"`
	Sealing   keys.SealingPublic `cbor:"10,keyasint" json:"sealing"`
	// the party's officers, sorted by name
	Officers  []Officer `cbor:"11,keyasint" json:"officers"`
	UTCOffset int64     `cbor:"12,keyasint" json:"utc_offset"`
	// salted hashes of the party's network prefixes
	Prefixes []ID `cbor:"13,keyasint,omitempty" json:"prefixes,omitempty"`
	// Confirmed is when all contact points were last tested successfully, or 0 if that is unknown.
	Confirmed Time `cbor:"14,keyasint,omitempty" json:"confirmed,omitempty"`
	// how the log's previous generation ended; nil in the first
	Closed *ClosedLog `cbor:"15,keyasint,omitempty" json:"closed,omitempty"`
	// Possession holds one proof of possession for each key of ListedKeys, in the same order.
	Possession [][]byte `cbor:"16,keyasint" json:"possession"`
	// address for envelopes to a party without a log
	Post string `cbor:"17,keyasint,omitempty" json:"post,omitempty"`
}

// KeepsLog reports whether the party has nodes and a log. The officers of any other party read and
// sign envelopes on their own machines (SPEC §5.5).
func (d *Directory) KeepsLog() bool { return d.Generation > 0 }

// ClosedLog is the last head of the log's previous generation. The root key closed that log when it
// opened the present one (CORE §7.5).
type ClosedLog struct {
	_    struct{} `cbor:",toarray"`
	Size uint64   `json:"size"`
	Root ID       `json:"root"`
}

// validate requires a closed log to be named in every generation except the first.
func (c *ClosedLog) validate(generation uint64) error {
	switch {
	case (generation > 1) != (c != nil):
		return Refuse(CodeDocument, "a closed log must be given in every generation except the first")
	case c != nil && (c.Size == 0 || c.Size >= tlog.MaxSize):
		return Refuse(CodeDocument, "the size of the closed log, %d, is out of range", c.Size)
	}
	return nil
}

// Node is one daemon of the party.
type Node struct {
	Name string `cbor:"1,keyasint" json:"name"` // the node's name, such as XA-1
	// address for UDP and TCP, as IP:port, so that DNS is not needed
	Addr string      `cbor:"2,keyasint" json:"addr"`
	Key  keys.Public `cbor:"3,keyasint" json:"key"` // the node's Ed25519 key for TLS
}

// Officer is a person with a key. Name is a role name. The person's real name appears only in
// Person, salted and hashed.
type Officer struct {
	Name string      `cbor:"1,keyasint" json:"name"` // the officer's role name, such as XA-L3
	Key  keys.Public `cbor:"2,keyasint" json:"key"`
	// the officer's roles, in the order of the list Roles
	Roles   []Role `cbor:"3,keyasint" json:"roles"`
	From    Time   `cbor:"4,keyasint" json:"from"`
	Until   Time   `cbor:"5,keyasint" json:"until"`
	Revoked Time   `cbor:"6,keyasint,omitempty" json:"revoked,omitempty"`
	Person  ID     `cbor:"7,keyasint,omitzero" json:"person,omitzero"`
	// the officer's seat; 0 means both
	Seat Seats `cbor:"8,keyasint,omitempty" json:"seat,omitempty"`
}

// Has reports whether the officer has one of the roles.
func (o *Officer) Has(roles ...Role) bool {
	return slices.ContainsFunc(o.Roles, func(r Role) bool { return slices.Contains(roles, r) })
}

// IsReader reports whether the key belongs to a program that only reads.
func (o *Officer) IsReader() bool { return o.Has(readOnlyRoles...) }

// InForce reports whether the officer may sign at t (CORE §5.3 rule 5).
func (o *Officer) InForce(t Time) bool {
	return o.From <= t && t < o.Until && (o.Revoked == 0 || t < o.Revoked)
}

// Validate checks one directory on its own, without comparing it to the previous one.
func (d *Directory) Validate() error {
	switch {
	case !d.Party.Valid():
		return Refuse(CodeDocument, "%q is no party code", d.Party)
	case d.Number == 0 || d.Issued <= 0 || d.Issued > LastTime:
		return Refuse(CodeDocument, "number and issued time begin at 1, and the time ends at %d", LastTime)
	case d.Confirmed < 0 || d.Confirmed > d.Issued:
		return Refuse(CodeDocument, "contact data are confirmed at %d, before 1970 or after the directory was issued",
			d.Confirmed)
	case len(d.Officers) > MaxOfficers:
		return Refuse(CodeDocument, "%d officers, at most %d", len(d.Officers), MaxOfficers)
	case d.UTCOffset < -14*hour || d.UTCOffset > 14*hour:
		return Refuse(CodeDocument, "utc offset is milliseconds within 14 hours")
	case len(d.Prefixes) > MaxArrayItems:
		return Refuse(CodeDocument, "%d prefixes, at most %d", len(d.Prefixes), MaxArrayItems)
	case d.Sealing.IsZero():
		return Refuse(CodeDocument, "the sealing key is missing")
	}
	check := d.checkNodesAndKeys
	if !d.KeepsLog() {
		check = d.checkPartyWithoutLog
	}
	if err := check(); err != nil {
		return err
	}
	for i := range d.Officers {
		if err := d.Officers[i].validate(d.Party); err != nil {
			return err
		}
		if i > 0 && d.Officers[i-1].Name >= d.Officers[i].Name {
			return Refuse(CodeDocument, "officers are unsorted or have duplicates at %s", d.Officers[i].Name)
		}
	}
	return cmp.Or(d.checkNoDuplicateKeys(), d.checkPossessionProofLengths())
}

// checkNodesAndKeys checks the nodes and keys of a party with a log.
func (d *Directory) checkNodesAndKeys() error {
	if len(d.Nodes) == 0 || len(d.Nodes) > MaxNodes {
		return Refuse(CodeDocument, "%d nodes, 1 to %d are allowed", len(d.Nodes), MaxNodes)
	}
	if d.Post != "" {
		return Refuse(CodeDocument,
			"an address for envelopes is for a party without a log: envelopes to %s go to its nodes", d.Party)
	}
	if err := d.Closed.validate(d.Generation); err != nil {
		return err
	}
	for _, k := range []struct {
		name string
		key  keys.Public
		alg  keys.Algorithm
	}{
		{"log", d.Log, keys.Ed25519}, {"service", d.Service, keys.Ed25519},
		{"witness", d.Witness, keys.Ed25519}, {"witness-pq", d.WitnessPQ, keys.MLDSA44},
	} {
		if k.key.IsZero() || k.key.Algorithm() != k.alg {
			return Refuse(CodeDocument, "the %s key is missing or is not %s", k.name, k.alg)
		}
	}
	for i := range d.Nodes {
		if err := d.Nodes[i].validate(d.Party); err != nil {
			return err
		}
		if i > 0 && d.Nodes[i-1].Name >= d.Nodes[i].Name {
			return Refuse(CodeDocument, "nodes are unsorted or have duplicates at %s", d.Nodes[i].Name)
		}
	}
	return nil
}

// checkPartyWithoutLog checks the directory of a party without a log: it must list officers and an
// address for envelopes, and no nodes or group keys.
func (d *Directory) checkPartyWithoutLog() error {
	switch {
	case len(d.Nodes) > 0 || d.Closed != nil || !d.Log.IsZero() || !d.Service.IsZero() ||
		!d.Witness.IsZero() || !d.WitnessPQ.IsZero():
		return Refuse(CodeDocument,
			"generation 0 says that %s keeps no log, but the directory has nodes or keys of a group", d.Party)
	case len(d.Officers) == 0:
		return Refuse(CodeDocument, "%s has neither nodes nor officers", d.Party)
	case slices.ContainsFunc(d.Officers, func(o Officer) bool { return o.IsReader() }):
		return Refuse(CodeDocument, "%s has no nodes, and only a node can limit what a reader sees", d.Party)
	case d.Post == "" || len(d.Post) > MaxPost ||
		strings.ContainsFunc(d.Post, func(r rune) bool { return r < ' ' || r > '~' }):
		return Refuse(CodeDocument,
			"a party without a log needs an address for envelopes: 1 to %d Latin letters, digits, signs and blanks",
			MaxPost)
	}
	return nil
}

func (n *Node) validate(p Party) error {
	if !isValidRoleName(n.Name) || !strings.HasPrefix(n.Name, string(p)+"-") {
		return Refuse(CodeDocument, "node name %q does not begin with %s-", n.Name, p)
	}
	if a, err := netip.ParseAddrPort(n.Addr); err != nil || a.String() != n.Addr || a.Port() == 0 {
		return Refuse(CodeDocument, "node %s: address %q is not IP:port", n.Name, n.Addr)
	}
	if n.Key.IsZero() || n.Key.Algorithm() != keys.Ed25519 {
		return Refuse(CodeDocument, "node %s has no Ed25519 key", n.Name)
	}
	return nil
}

func (o *Officer) validate(p Party) error {
	if !isValidRoleName(o.Name) || !strings.HasPrefix(o.Name, string(p)+"-") {
		return Refuse(CodeDocument, "officer name %q does not begin with %s-", o.Name, p)
	}
	if o.Key.IsZero() || (o.Key.Algorithm() != keys.Ed25519 && o.Key.Algorithm() != keys.ES256) {
		return Refuse(CodeDocument, "officer %s has no Ed25519 or P-256 key", o.Name)
	}
	if len(o.Roles) == 0 {
		return Refuse(CodeDocument, "officer %s has no role", o.Name)
	}
	last := -1
	for _, r := range o.Roles {
		i := slices.Index(Roles, r)
		if i <= last {
			return Refuse(CodeDocument, "officer %s: role %q is unknown or out of order", o.Name, r)
		}
		last = i
	}
	if o.Has(Reporter) && len(o.Roles) > 1 {
		return Refuse(CodeDocument,
			"officer %s: a reporter has no other role; give the person a second key for that", o.Name)
	}
	if o.IsReader() && (len(o.Roles) > 1 || o.Seat != 0) {
		return Refuse(CodeDocument,
			"officer %s: a reader has no other role and no seat; give it a key of its own", o.Name)
	}
	if o.Seat > Technical {
		return Refuse(CodeDocument,
			"officer %s: a seat is diplomatic or technical; an officer without a seat belongs to both", o.Name)
	}
	if o.From <= 0 || o.Until <= o.From || o.Revoked < 0 {
		return Refuse(CodeDocument, "officer %s is valid from %d until %d", o.Name, o.From, o.Until)
	}
	return nil
}

// KeyUse identifies the holder of a key: the party, and the node, officer or function that its
// directory lists the key for.
type KeyUse struct {
	Party Party
	Place string
}

// ListedKey is one signing key of a directory, with its holder.
type ListedKey struct {
	Key   keys.Public
	Place string
}

// ListedKeys returns the signing keys in the order of their proofs of possession (CORE §5.3 rule
// 10).
func (d *Directory) ListedKeys() []ListedKey {
	var list []ListedKey
	if d.KeepsLog() {
		list = []ListedKey{{d.Log, "log key"}, {d.Service, "service key"}, {d.Witness, "witness key"},
			{d.WitnessPQ, "witness-pq key"}}
	}
	for _, n := range d.Nodes {
		list = append(list, ListedKey{n.Key, "node " + n.Name})
	}
	for _, o := range d.Officers {
		list = append(list, ListedKey{o.Key, "officer " + o.Name})
	}
	return list
}

// Uses maps each signing key to the holders that the directory lists it for.
func (d *Directory) Uses() map[keys.ID][]KeyUse {
	uses := map[keys.ID][]KeyUse{}
	for _, k := range d.ListedKeys() {
		if !k.Key.IsZero() {
			uses[k.Key.ID()] = append(uses[k.Key.ID()], KeyUse{d.Party, k.Place})
		}
	}
	return uses
}

// checkNoDuplicateKeys refuses a directory that lists one key twice, in any role.
func (d *Directory) checkNoDuplicateKeys() error {
	var names []string
	for _, places := range d.Uses() {
		if len(places) > 1 {
			names = append(names, places[0].Place+" and "+places[1].Place)
		}
	}
	if len(names) == 0 {
		return nil
	}
	slices.Sort(names)
	return Refuse(CodeDocument, "one key is listed twice: %s", names[0])
}

// checkPossessionProofLengths requires a proof of possession of the right length for each key.
// verifyPossessionProofs verifies them later, after the root key's signature.
func (d *Directory) checkPossessionProofLengths() error {
	listed := d.ListedKeys()
	if len(d.Possession) != len(listed) {
		return Refuse(CodeDocument, "%d proofs of possession for %d keys", len(d.Possession), len(listed))
	}
	for i, k := range listed {
		if want := k.Key.Algorithm().SignatureSize(); len(d.Possession[i]) != want {
			return Refuse(CodeDocument, "%s: the proof of possession has %d bytes, want %d", k.Place,
				len(d.Possession[i]), want)
		}
	}
	return nil
}

// verifyPossessionProofs checks that the party holds every signing key that it lists. Otherwise a
// party could list a key copied from another party's directory (CORE §5.3 rule 10).
func (d *Directory) verifyPossessionProofs() error {
	for i, k := range d.ListedKeys() {
		if !VerifyPossession(d.Party, k.Key, d.Possession[i]) {
			return Refuse(CodeBadSignature,
				"%s: the proof that %s holds this key does not verify: take the key from the public file that was made with it for %s",
				k.Place, d.Party, d.Party)
		}
	}
	return nil
}

// Cosigners returns the two keys with which the party cosigns other logs, or nil for a party
// without a log.
func (d *Directory) Cosigners() []tlog.Cosigner {
	if !d.KeepsLog() {
		return nil
	}
	name := tlog.WitnessName(string(d.Party))
	return []tlog.Cosigner{{Name: name, Key: d.Witness}, {Name: name, Key: d.WitnessPQ}}
}

// Officer finds an officer by key.
func (d *Directory) Officer(key keys.ID) *Officer {
	return findFirst(d.Officers, func(o *Officer) bool { return o.Key.ID() == key })
}

// OfficerByName finds an officer by role name.
func (d *Directory) OfficerByName(name string) *Officer {
	return findFirst(d.Officers, func(o *Officer) bool { return o.Name == name })
}

// Node finds a node by name.
func (d *Directory) Node(name string) *Node {
	return findFirst(d.Nodes, func(n *Node) bool { return n.Name == name })
}

// findFirst returns a pointer to the first matching element, or nil.
func findFirst[E any](list []E, fits func(*E) bool) *E {
	for i := range list {
		if fits(&list[i]) {
			return &list[i]
		}
	}
	return nil
}

// SignedDirectory is a directory with verified signatures.
type SignedDirectory struct {
	Directory
	Raw []byte

	// byKey maps a key's ID to its index in Officers, so that a lookup need not hash every key.
	byKey     map[keys.ID]int
	serviceID keys.ID
}

// Officer finds an officer by key.
func (d *SignedDirectory) Officer(key keys.ID) *Officer {
	i, ok := d.byKey[key]
	if !ok {
		return nil
	}
	return &d.Officers[i]
}

// ServiceID returns the id of the service key, or zero if the party has none.
func (d *SignedDirectory) ServiceID() keys.ID { return d.serviceID }

// ParseDirectory decodes a directory, and verifies the root key's signature and the proofs of
// possession. The ledger decides whether the number and the keys fit the directories before. The
// result is shared: do not change it.
func ParseDirectory(raw []byte, c *SignedConvention) (*SignedDirectory, error) {
	return provenDirectories.getOrVerify(raw, c, parseDirectoryUncached)
}

func parseDirectoryUncached(raw []byte, c *SignedConvention) (*SignedDirectory, error) {
	d, err := decodeDirectory(raw, c)
	if err != nil {
		return nil, err
	}
	if err := d.verifyPossessionProofs(); err != nil {
		return nil, err
	}
	return d, nil
}

// RereadDirectory parses a directory that ParseDirectory accepted before, such as one from a
// snapshot. It skips the proofs of possession, which take most of the time.
func RereadDirectory(alreadyVerified []byte, c *SignedConvention) (*SignedDirectory, error) {
	if d := provenDirectories.find(documentCacheKey(alreadyVerified, c)); d != nil {
		return d, nil
	}
	return decodeDirectory(alreadyVerified, c)
}

// decodeDirectory parses a directory and verifies all but its proofs of possession.
func decodeDirectory(raw []byte, c *SignedConvention) (*SignedDirectory, error) {
	st, err := Parse(raw)
	if err != nil {
		return nil, err
	}
	if st.Header.Kind != KindDirectory {
		return nil, Refuse(CodeDocument, "this is a %s, not a directory", st.Header.Kind)
	}
	body, err := st.OpenBody()
	if err != nil {
		return nil, err
	}
	d := body.(*Directory)
	m := c.Member(d.Party)
	switch {
	case st.Header.Convention != c.ID:
		return nil, Refuse(CodeConvention, "the directory of %s names another convention", d.Party)
	case m == nil:
		return nil, Refuse(CodeDocument, "%s is no party of the convention", d.Party)
	case st.Header.From != d.Party:
		return nil, Refuse(CodeWrongSender, "a directory of %s from %s", d.Party, st.Header.From)
	case len(st.Header.Authors) != 1 || st.Header.Authors[0] != m.Root.ID():
		return nil, Refuse(CodeMissingAuthor, "the directory of %s is not signed by its root key alone", d.Party)
	case st.Header.Directory != d.Number:
		return nil, Refuse(CodeDocument, "the header has number %d, the directory number %d",
			st.Header.Directory, d.Number)
	}
	if err := c.checkDirectorySuite(d); err != nil {
		return nil, err
	}
	switch {
	case !d.KeepsLog() && !m.Type().May(ActSpeak):
		return nil, Refuse(CodeDocument, "%s only observes, and an observer keeps a log", d.Party)
	case !m.Type().May(ActSpeak):
		if o := d.officerWithNonObserverRole(); o != nil {
			return nil, Refuse(CodeDocument,
				"%s has the roles %v, but officers of the observer %s may only be auditors and technicians",
				o.Name, o.Roles, d.Party)
		}
	}
	root := func(id keys.ID) (keys.Public, bool) { return m.Root, id == m.Root.ID() }
	if err := st.Verify(root); err != nil {
		return nil, err
	}
	uses := d.Uses()
	for _, other := range c.Parties {
		if places := uses[other.Root.ID()]; len(places) > 0 {
			return nil, Refuse(CodeDocument, "%s is also the root key of %s", places[0].Place, other.Party)
		}
	}
	signed := &SignedDirectory{Directory: *d, Raw: st.Raw, byKey: make(map[keys.ID]int, len(d.Officers))}
	if d.KeepsLog() {
		signed.serviceID = d.Service.ID()
	}
	for i := range d.Officers {
		signed.byKey[d.Officers[i].Key.ID()] = i
	}
	return signed, nil
}

// NewestNaming returns the newest version of the convention that lists p as a member, so that the
// directory of a party that has left can still be verified (CORE §5.3). If no version lists p it
// returns the newest one, or nil if versions is empty.
func NewestNaming(p Party, versions []*SignedConvention) *SignedConvention {
	if len(versions) == 0 {
		return nil
	}
	for _, c := range slices.Backward(versions) {
		if c.Member(p) != nil {
			return c
		}
	}
	return versions[len(versions)-1]
}

// RootChange reports whether the version c names another root key for p than the last of the
// earlier versions that lists p, and whether that former key is among the signers of c.
func (c *Convention) RootChange(p Party, earlier []*SignedConvention, signers []keys.ID) (changed, byFormer bool) {
	if len(earlier) == 0 {
		return false, false
	}
	now, former := c.Member(p), NewestNaming(p, earlier).Member(p)
	if former == nil {
		return false, false
	}
	return now != nil && now.Root != former.Root, slices.Contains(signers, former.Root.ID())
}

// ProveDirectory is like ParseDirectory, but verifies under the newest convention version that
// lists the party; see NewestNaming. The ledger decides whether the party is still a member.
func ProveDirectory(raw []byte, versions []*SignedConvention) (*SignedDirectory, error) {
	for i := len(versions) - 1; i >= 0; i-- {
		d := provenDirectories.find(documentCacheKey(raw, versions[i]))
		if d != nil && NewestNaming(d.Party, versions) == versions[i] {
			return d, nil
		}
	}
	st, err := Parse(raw)
	if err != nil {
		return nil, err
	}
	c := NewestNaming(st.Header.From, versions)
	if c == nil {
		return nil, Refuse(CodeNeed, "no convention is known: add it before the directory")
	}
	return ParseDirectory(raw, c)
}

// officerWithNonObserverRole returns an officer with a role that observers must not have, or nil.
func (d *Directory) officerWithNonObserverRole() *Officer {
	return findFirst(d.Officers, func(o *Officer) bool {
		return slices.ContainsFunc(o.Roles, func(r Role) bool { return r != Auditor && r != Technician })
	})
}

// DirectoryHeader returns the statement header with which the root key signs d.
func DirectoryHeader(d *Directory, convention ID, version uint64, root keys.Public) Header {
	return Header{Kind: KindDirectory, Status: Actual, Precedence: Routine, TLP: TLPGreen, From: d.Party,
		Authors: []keys.ID{root.ID()}, Convention: convention, ConventionVersion: version,
		Directory: d.Number, Issued: d.Issued}
}
