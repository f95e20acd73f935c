// Package light is a party that fits in a few goroutines. It connects, keeps a Merkle log in
// memory, verifies and receipts statements, answers line tests, and cosigns checkpoints. It has no
// ledger, deadlines or disk, and signs whatever its owner asks for, so the owner can make it break
// rules. It does not follow a peer into a new generation of its log.
//
// Make a [Party] with [New], put its root key into a convention, and call [Party.SignDirectory],
// [Party.Join] and [Party.Serve]. As in hotlinetest, a statement of our own that cannot be built is
// a bug and panics; what a peer sends gives errors.
package light

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/link"
	"example.org/hotline/ops/party/ceremony"
)

// Party is a party of one node. Its methods may be called concurrently.
type Party struct {
	Code hotline.Party
	// Observe, if set before Serve, sees each question of a peer before the answer leaves. Many
	// goroutines call it at once.
	Observe func(*Exchange)

	transport *quic.Transport
	nonce     [16]byte
	life      context.Context // ends with Close
	end       context.CancelFunc
	workers   sync.WaitGroup

	mu        sync.Mutex
	keys      *hotlinetest.Party
	documents *ceremony.Documents // replaced, never changed, so many parties can share one
	raw       [][]byte            // of documents
	log       *hotlinetest.Journal
	peers     map[hotline.Party]*peer
}

// peer is what a Party remembers of another.
type peer struct {
	conns    []*quic.Conn        // those on which it has accepted our hello, oldest first
	sent     uint64              // the last sequence that we gave out
	received map[uint64]accepted // by its sequence
	heads    []tlog.Checkpoint   // every tree of its log that it has signed
	newest   *hotline.PeerHead   // the largest tree of a tender or receipt
	proof    *link.HeadProof     // of newest
	cosigned tlog.Checkpoint
}

// New returns a party with fresh keys, and with the officers of hotlinetest.Posts. Its node has the
// address of transport. The caller closes the party, and then the transport.
func New(code hotline.Party, transport *quic.Transport) *Party {
	p := &Party{Code: code, transport: transport, keys: hotlinetest.NewParty(code, rand.Text()),
		peers: map[hotline.Party]*peer{}}
	p.life, p.end = context.WithCancel(context.Background())
	rand.Read(p.nonce[:])
	return p
}

// Close ends all connections and waits for the party's goroutines.
func (p *Party) Close() {
	p.end()
	p.workers.Wait()
}

// Root returns the key that signs conventions.
func (p *Party) Root() *keys.Private { return p.keys.Root }

// Node returns the name of the party's node.
func (p *Party) Node() string { return p.keys.Name("1") }

// NodeKey returns the key that the node shows in a handshake.
func (p *Party) NodeKey() *keys.Private { return p.Keys().Nodes[p.Node()] }

// Keys returns the keys that the party has now, for an owner who signs by itself.
func (p *Party) Keys() *hotlinetest.Party {
	p.mu.Lock()
	defer p.mu.Unlock()
	return new(*p.keys)
}

// SignDirectory returns the party's first directory under c. If edit is not nil, it changes the
// directory before it is signed.
func (p *Party) SignDirectory(c *hotline.SignedConvention, edit func(*hotline.Directory)) []byte {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.keys.Convention = c
	d := p.keys.Page(1)
	d.Issued = c.ValidFrom
	d.Nodes = d.Nodes[:1]
	d.Nodes[0].Addr = p.transport.Conn.LocalAddr().String()
	for i := range d.Officers {
		d.Officers[i].From, d.Officers[i].Until = c.ValidFrom, Now()+hotline.Time(keyLife.Milliseconds())
	}
	if edit != nil {
		edit(d)
	}
	return p.keys.SignDirectory(d)
}

const keyLife = 365 * 24 * time.Hour

// Join begins the log under the documents, which include the party's own directory.
func (p *Party) Join(documents *ceremony.Documents) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.documents, p.raw = documents, documents.Raw()
	p.log = hotlinetest.NewJournal(p.keys, Now())
	p.log.Voters = 1
}

// LogDocuments logs the documents of Join. An auditor needs them, but no peer does, and hundreds of
// parties in one process would each hold a copy.
func (p *Party) LogDocuments() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, raw := range p.raw {
		p.logDocument(raw)
	}
}

// Documents returns the documents that the party holds now. The caller must not change them.
func (p *Party) Documents() *ceremony.Documents {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.documents
}

// AddDocument verifies and logs a document. An amendment is in force at once. No peer is told.
func (p *Party) AddDocument(raw []byte) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.addDocument(raw)
}

func (p *Party) addDocument(raw []byte) error {
	if slices.ContainsFunc(p.raw, func(held []byte) bool { return bytes.Equal(held, raw) }) {
		return nil
	}
	next, err := p.documents.With(raw)
	if err != nil {
		return err
	}
	p.documents, p.raw = next, next.Raw()
	p.keys.Convention, p.keys.Number = next.Convention(), next.Newest(p.Code)
	p.logDocument(raw)
	return nil
}

func (p *Party) logDocument(raw []byte) {
	p.log.Append(hotline.EntryDocument, Now(), hotline.Common(), hotline.Outside, &hotline.Document{Raw: raw})
}

// Rotation says which keys a directory replaces.
type Rotation int

// The rotations.
const (
	NoKey     Rotation = iota
	GroupKeys          // the log, service and sealing keys
	NodeKey
)

// NextDirectory logs and returns the party's next directory. No peer is told.
func (p *Party) NextDirectory(r Rotation) ([]byte, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	k, d := p.keys, p.documents.Directory(p.Code).Directory
	d.Number, d.Issued = d.Number+1, Now()
	switch r {
	case NodeKey:
		key := k.Key(keys.Ed25519, fmt.Sprint("node ", d.Number))
		k.Nodes = map[string]*keys.Private{p.Node(): key}
		d.Nodes = []hotline.Node{{Name: p.Node(), Addr: d.Nodes[0].Addr, Key: key.Public()}}
	case GroupKeys:
		k.Log = k.Key(keys.Ed25519, fmt.Sprint("log ", d.Number))
		k.Service = k.Key(keys.Ed25519, fmt.Sprint("service ", d.Number))
		k.Sealing = must(keys.GenerateSealing())
		d.Log, d.Service, d.Sealing = k.Log.Public(), k.Service.Public(), k.Sealing.Public()
	}
	raw := k.SignDirectory(&d)
	return raw, p.addDocument(raw)
}

// peer needs p.mu.
func (p *Party) peer(code hotline.Party) *peer {
	if p.peers[code] == nil {
		p.peers[code] = &peer{received: map[uint64]accepted{}}
	}
	return p.peers[code]
}

// Now returns the time of this machine.
func Now() hotline.Time { return hotline.TimeOf(time.Now()) }

func must[T any](v T, err error) T {
	if err != nil {
		panic("light: " + err.Error())
	}
	return v
}
