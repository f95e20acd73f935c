// Package hotlinetest builds parties, conventions, directories, statements, tenders and receipts
// for tests. Start with [NewParty]. Every key is derived from a seed, so the same names give the
// same keys, document ids and fingerprints. Sealed bodies differ from run to run unless the test
// fixes the global randomness (testing/cryptotest).
//
// Functions here panic on invalid input, since that is a bug in the test. Only tests import this
// package.
package hotlinetest

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"sync"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// Times of the fixture, Unix milliseconds. Officers' keys are valid from
// Epoch until Expiry; documents are issued and valid at Epoch.
const (
	Epoch  hotline.Time = 1_767_225_600_000 // midnight UTC on 2026-01-01
	Expiry hotline.Time = Epoch + 5*365*24*3600*1000
)

// Posts lists the officers of every party: the role name without the party's code, the algorithm of
// the key, and the role.
var Posts = []struct {
	Name      string
	Algorithm keys.Algorithm
	Role      hotline.Role
}{
	{"A1", keys.Ed25519, hotline.Authority},
	{"L1", keys.Ed25519, hotline.Liaison},
	{"L2", keys.ES256, hotline.Liaison},
	{"O1", keys.Ed25519, hotline.Operator},
	{"O2", keys.ES256, hotline.Operator},
	{"R1", keys.Ed25519, hotline.Releaser},
	{"R2", keys.ES256, hotline.Releaser},
	{"T1", keys.Ed25519, hotline.Technician},
	{"U1", keys.Ed25519, hotline.Auditor},
}

// Party is one party with all its private keys.
type Party struct {
	Code      hotline.Party
	Root      *keys.Private
	Log       *keys.Private
	Service   *keys.Private
	Witness   *keys.Private
	WitnessPQ *keys.Private
	Sealing   *keys.SealingPrivate
	Officers  map[string]*keys.Private // officers' keys by role name, such as XA-L1
	Nodes     map[string]*keys.Private // nodes' keys by name, such as XA-1

	// Convention is the last convention that the party signed through Amend.
	Convention *hotline.SignedConvention
	// Number is the directory number in the party's statements, 1 at first.
	Number uint64
	// OfficersOnly makes this a party without a log, whose directory lists only officers (SPEC
	// §5.5).
	OfficersOnly bool

	seed  string
	peers map[hotline.Party]*Party
	held  *heldKeys
}

// heldKeys is the set of private keys that a party has, with their proofs of possession.
type heldKeys struct {
	sync.Mutex
	private map[keys.ID]*keys.Private
	proofs  map[keys.ID][]byte
}

// possessionProof returns the party's proof of possession of a key, nil for a key that the party
// does not hold.
func (p *Party) possessionProof(id keys.ID) []byte {
	p.held.Lock()
	defer p.held.Unlock()
	if key := p.held.private[id]; key != nil && p.held.proofs[id] == nil {
		p.held.proofs[id] = must(hotline.ProvePossession(p.Code, key))
	}
	return p.held.proofs[id]
}

// NewParty returns a party with three nodes and one officer for each of Posts. The same code and
// seed give the same keys.
func NewParty(code hotline.Party, seed string) *Party {
	p := &Party{Code: code, Number: 1, seed: seed, Officers: map[string]*keys.Private{},
		Nodes: map[string]*keys.Private{},
		held:  &heldKeys{private: map[keys.ID]*keys.Private{}, proofs: map[keys.ID][]byte{}}}
	p.Root = p.Key(keys.Ed25519, "root")
	p.Log = p.Key(keys.Ed25519, "log")
	p.Service = p.Key(keys.Ed25519, "service")
	p.Witness = p.Key(keys.Ed25519, "witness")
	p.WitnessPQ = p.Key(keys.MLDSA44, "witness-pq")
	p.Sealing = must(keys.SealingFromSeed(p.Seed("sealing")))
	for _, post := range Posts {
		name := p.Name(post.Name)
		p.Officers[name] = p.Key(post.Algorithm, name)
	}
	for n := 1; n <= 3; n++ {
		name := p.Name(fmt.Sprint(n))
		p.Nodes[name] = p.Key(keys.Ed25519, "node "+name)
	}
	p.peers = map[hotline.Party]*Party{code: p}
	return p
}

// Seed returns the seed of this party's key with the given name.
func (p *Party) Seed(keyName string) [keys.SeedSize]byte {
	return sha256.Sum256([]byte("hotlinetest/" + p.seed + "/" + string(p.Code) + "/" + keyName))
}

// Key returns this party's private key with the given name, and adds it to the held keys.
func (p *Party) Key(alg keys.Algorithm, keyName string) *keys.Private {
	key := must(keys.FromSeed(alg, p.Seed(keyName)))
	p.Hold(key)
	return key
}

// Hold gives the party a private key, its own or a stolen one, so that it can make proofs of
// possession for it.
func (p *Party) Hold(possessedKey *keys.Private) {
	p.held.Lock()
	defer p.held.Unlock()
	p.held.private[possessedKey.Public().ID()] = possessedKey
}

// Name prefixes an officer's short name with the party's code: L1 of XA becomes XA-L1.
func (p *Party) Name(shortName string) string { return string(p.Code) + "-" + shortName }

// Officer returns the key of a post, as in Officer("L1").
func (p *Party) Officer(post string) *keys.Private {
	k := p.Officers[p.Name(post)]
	if k == nil {
		panic("hotlinetest: no officer " + p.Name(post))
	}
	return k
}

// Keys returns the public key with an id, from the party's officers, service and root. It is the
// lookup for Statement.Verify.
func (p *Party) Keys(id keys.ID) (keys.Public, bool) {
	for _, k := range p.Officers {
		if k.Public().ID() == id {
			return k.Public(), true
		}
	}
	for _, k := range []*keys.Private{p.Service, p.Root} {
		if k.Public().ID() == id {
			return k.Public(), true
		}
	}
	return keys.Public{}, false
}

// Peer returns the other party of the convention that has this code.
func (p *Party) Peer(code hotline.Party) *Party {
	q := p.peers[code]
	if q == nil {
		panic(fmt.Sprintf("hotlinetest: %s knows no %s: make a convention of both first", p.Code, code))
	}
	return q
}

// Terms returns the terms of a built-in profile.
func Terms(profile string) hotline.Terms {
	t, ok := hotline.Profile(profile)
	if !ok {
		panic("hotlinetest: no profile " + profile)
	}
	return t
}

// Draft returns version 1 of a convention of these parties, unsigned.
func Draft(terms hotline.Terms, parties ...*Party) *hotline.Convention {
	c := &hotline.Convention{
		Version: 1, Name: "Convention on early warning", ValidFrom: Epoch, Overlap: 24 * 3600 * 1000,
		Suite: hotline.Suite1, Amend: hotline.Share{Num: 2, Den: 3}, Terms: terms, Witnesses: 7,
		Questions: []string{"Does it leave our territory?", "Does it harm a protected service?",
			"Can it spread further?", "Would the other side act on it?"},
		Always: []string{"health", "nuclear"},
	}
	for _, p := range parties {
		c.Parties = append(c.Parties, hotline.Member{Party: p.Code, Root: p.Root.Public()})
	}
	slices.SortFunc(c.Parties, func(a, b hotline.Member) int { return cmp.Compare(a.Party, b.Party) })
	return c
}

// Convention returns version 1 of a convention of these parties, signed by all. From then on the
// parties can seal to each other.
func Convention(terms hotline.Terms, parties ...*Party) *hotline.SignedConvention {
	return Observed(terms, nil, parties...)
}

// Observed is like Convention, but makes the given parties observers.
func Observed(terms hotline.Terms, observers []hotline.Party, parties ...*Party) *hotline.SignedConvention {
	c := Draft(terms, parties...)
	for i := range c.Parties {
		c.Parties[i].Observer = slices.Contains(observers, c.Parties[i].Party)
	}
	return Amend(nil, c, parties...)
}

// SignConvention signs a version with the root keys of signers, in order, as the successor of
// before (nil for version 1). It verifies nothing.
func SignConvention(before *hotline.SignedConvention, c *hotline.Convention, signers ...*Party) []byte {
	var id hotline.ID
	if before != nil {
		id = before.ID
	}
	var roots []keys.Public
	var private []keys.Signer
	for _, p := range signers {
		roots, private = append(roots, p.Root.Public()), append(private, p.Root)
	}
	h := hotline.ConventionHeader(c, id, roots, signers[0].Code, c.ValidFrom)
	return must(hotline.Sign(h, hotline.MustMarshal(c), private...))
}

// Amend signs and verifies version c, the successor of before (nil for version 1), and sets it as
// the convention of all signers.
func Amend(before *hotline.SignedConvention, c *hotline.Convention, signers ...*Party) *hotline.SignedConvention {
	signed := must(hotline.ParseConvention(SignConvention(before, c, signers...), before))
	for _, p := range signers {
		p.Convention = signed
		for _, q := range signers {
			p.peers[q.Code] = q
		}
	}
	return signed
}

// Page builds the party's unsigned directory of nodes, officers and keys, with the given number. It
// has nothing to do with paging people.
func (p *Party) Page(directoryNumber uint64) *hotline.Directory {
	d := &hotline.Directory{Party: p.Code, Number: directoryNumber, Issued: Epoch + hotline.Time(directoryNumber),
		Sealing: p.Sealing.Public(), Officers: p.directoryOfficers()}
	if p.OfficersOnly {
		d.Post = "hotline@" + string(p.Code) + ".example"
	} else {
		d.Generation, d.Nodes = 1, p.directoryNodes()
		d.Log, d.Service = p.Log.Public(), p.Service.Public()
		d.Witness, d.WitnessPQ = p.Witness.Public(), p.WitnessPQ.Public()
	}
	d.Possession = p.Possession(d)
	return d
}

func (p *Party) directoryNodes() (list []hotline.Node) {
	net := sha256.Sum256([]byte(p.Code))
	for n := 1; n <= len(p.Nodes); n++ {
		name := p.Name(fmt.Sprint(n))
		list = append(list, hotline.Node{Name: name, Key: p.Nodes[name].Public(),
			Addr: fmt.Sprintf("10.%d.%d.%d:7001", net[0], net[1], n)})
	}
	return list
}

func (p *Party) directoryOfficers() (list []hotline.Officer) {
	for _, post := range Posts {
		if p.Convention != nil && p.Convention.Observes(p.Code) && post.Role != hotline.Auditor &&
			post.Role != hotline.Technician {
			continue
		}
		list = append(list, hotline.Officer{Name: p.Name(post.Name), Key: p.Officer(post.Name).Public(),
			Roles: []hotline.Role{post.Role}, From: Epoch, Until: Expiry})
	}
	return list
}

// Possession returns the proofs for the keys in d: the party's own proof for a key that it holds, a
// copy of the owner's proof for a peer's key, and zeros for any other key.
func (p *Party) Possession(d *hotline.Directory) [][]byte {
	var list [][]byte
	for _, k := range d.ListedKeys() {
		proof := p.possessionProof(k.Key.ID())
		for _, peer := range p.peers {
			if proof == nil {
				proof = peer.possessionProof(k.Key.ID())
			}
		}
		if proof == nil {
			proof = make([]byte, k.Key.Algorithm().SignatureSize())
		}
		list = append(list, proof)
	}
	return list
}

// SignDirectory adds new proofs of possession to d and signs it with the root key under the party's
// convention. It verifies nothing.
func (p *Party) SignDirectory(d *hotline.Directory) []byte {
	proved := *d
	proved.Possession = p.Possession(d)
	return p.SignPage(&proved)
}

// SignPage is like SignDirectory, but keeps the proofs of possession already in the directory.
func (p *Party) SignPage(directory *hotline.Directory) []byte {
	h := hotline.DirectoryHeader(directory, p.Convention.ID, p.Convention.Version, p.Root.Public())
	return must(hotline.Sign(h, hotline.MustMarshal(directory), p.Root))
}

// Directory returns the party's signed and verified directory with a number.
func (p *Party) Directory(number uint64) *hotline.SignedDirectory {
	return must(hotline.ParseDirectory(p.SignDirectory(p.Page(number)), p.Convention))
}

func must[T any](v T, err error) T {
	if err != nil {
		panic("hotlinetest: " + err.Error())
	}
	return v
}

// Introduce lets the two parties seal statements to each other without a shared convention.
func (p *Party) Introduce(other *Party) {
	p.peers[other.Code], other.peers[p.Code] = other, p
}
