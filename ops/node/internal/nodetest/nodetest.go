// Package nodetest gives the tests of one component what it needs from its node: a ledger, a group
// and a line. They are the real ones, on virtual time and a network in memory, but the test writes
// the answers of the other nodes. Only tests import this package. Start with [Run].
package nodetest

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"net"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/replica"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/endpoint"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/node/internal/keyring"
	"example.org/hotline/ops/party/ceremony"
	_ "example.org/hotline/testnet/quick" // for virtual timers under the race detector
	"example.org/hotline/testnet/virtual"
)

// Log discards all lines.
var Log = slog.New(slog.DiscardHandler)

// Now returns the virtual time.
func Now() hotline.Time { return hotline.TimeOf(time.Now()) }

// Must ends the test if one of the errors is not nil.
func Must(t testing.TB, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// Go runs a component's loop on virtual time until stop is called, or the test ends. stop waits for
// the loop. Go returns once the loop sleeps, or its first turn would see any part of what the test
// does next.
func Go(t testing.TB, loop func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	wg.Go(func() { loop(ctx) })
	t.Cleanup(wg.Wait)
	synctest.Wait()
	return func() {
		cancel()
		wg.Wait()
	}
}

// World is a convention between our party XA and its peer XB.
type World struct {
	A, B    *hotlinetest.Party
	PeerLog *hotlinetest.Journal

	t       *testing.T
	folder  *ceremony.Documents
	packets *virtual.Packets
}

// Run runs a test on virtual time, with a convention of suite 2.
func Run(t *testing.T, test func(*testing.T, *World)) { RunUnder(t, hotline.Suite2, test) }

// RunUnder is like Run, with a convention of another suite.
func RunUnder(t *testing.T, suite uint64, test func(*testing.T, *World)) {
	synctest.Test(t, func(t *testing.T) {
		// A bubble begins in the year 2000, when no key is valid.
		time.Sleep(time.Until(hotlinetest.Epoch.Std().Add(time.Hour)))
		w := &World{t: t, A: hotlinetest.NewParty("XA", "1"), B: hotlinetest.NewParty("XB", "1")}
		draft := hotlinetest.Draft(hotlinetest.Terms("crisis"), w.A, w.B)
		draft.Suite = suite
		convention := hotlinetest.Amend(nil, draft, w.A, w.B)
		w.folder = &ceremony.Documents{Conventions: []*hotline.SignedConvention{convention},
			Directories: map[hotline.Party][]*hotline.SignedDirectory{"XA": {w.A.Directory(1)}, "XB": {w.B.Directory(1)}}}
		w.PeerLog = hotlinetest.NewJournal(w.B, Now())
		w.packets = virtual.NewPackets(func(_, _ *net.UDPAddr) (time.Duration, bool) { return time.Millisecond, true })
		t.Cleanup(w.packets.Close)
		test(t, w)
	})
}

// Node holds the parts of one node. It runs none of the node's loops.
type Node struct {
	Name   string
	Store  *store.Store
	Docs   *keyring.Documents
	Roster *endpoint.RosterTracker
	Group  *group.Group // only from World.Group
	Line   *link.Line   // only from World.Group, or after Connect

	world  *World
	party  *hotlinetest.Party
	answer atomic.Pointer[func(*group.Request) *group.Reply]
}

// Alone returns the node XA-1 without a group. Its ledger holds the first documents.
func (w *World) Alone() *Node {
	n := w.newNode(w.A, "XA-1")
	n.beginLog()
	return n
}

func (w *World) newNode(p *hotlinetest.Party, name string) *Node {
	dir := w.t.TempDir()
	s, err := store.Open(dir, Log, func([]ledger.Effect) {}, func() {})
	Must(w.t, err)
	w.t.Cleanup(func() { _ = s.Close() }) // a test may have closed it
	n := &Node{Name: name, Store: s, world: w, party: p}
	n.Docs = &keyring.Documents{Party: p.Code, Folder: w.folder, Store: s, Now: Now}
	n.Roster = &endpoint.RosterTracker{Docs: n.Docs, Cache: keyring.OpenCache(dir, Log), Changed: func() {}}
	n.Roster.InstallInitialRoster(false)
	return n
}

func (n *Node) beginLog() {
	n.Commit(&ledger.Command{Type: ledger.Genesis,
		Genesis: &hotline.Genesis{Party: "XA", Generation: 1, Convention: n.party.Convention.ID, Rules: ledger.RulesFor(1)}})
	n.Commit(&ledger.Command{Type: ledger.Members, Voters: []string{n.Name}})
	n.Publish(n.party.Convention.Raw)
	n.Publish(n.Docs.Folder.Directory("XA").Raw)
	n.Publish(n.Docs.Folder.Directory("XB").Raw)
}

// Lagging returns a node that has n's state from a snapshot, and still lacks all entries.
func (n *Node) Lagging() *Node {
	write, err := n.Store.Snapshot()
	Must(n.world.t, err)
	other := n.world.newNode(n.party, "XA-2")
	var snapshot bytes.Buffer
	Must(n.world.t, write(&snapshot), other.Store.Restore(&snapshot))
	return other
}

// Commit applies a command, which the ledger must accept, and returns the index of its entry.
func (n *Node) Commit(c *ledger.Command) uint64 {
	t := n.world.t
	t.Helper()
	if n.Group != nil {
		r, err := n.Group.Propose(t.Context(), c)
		Must(t, err)
		Must(t, group.RefusalFromResult(r))
		return r.Index
	}
	c.Time = Now()
	c.Seed = group.Random(32)
	c.Readings = []hotline.Reading{{Node: n.Name, Time: c.Time}}
	r := n.Store.Apply([]replica.Command{{Data: hotline.MustMarshal(c)}})[0].(*ledger.Result)
	Must(t, group.RefusalFromResult(r))
	return r.Index
}

// Publish commits a document.
func (n *Node) Publish(raw []byte) {
	n.world.t.Helper()
	n.Commit(&ledger.Command{Type: ledger.Document, Document: raw})
	n.Roster.RebuildRoster()
}

// Submit commits a statement of XA, and returns the index of its entry.
func (n *Node) Submit(st *hotline.Statement) uint64 {
	n.world.t.Helper()
	return n.Commit(&ledger.Command{Type: ledger.Submit, Statement: st.Raw})
}

// Receive commits a statement of XB, and returns the index of its entry.
func (n *Node) Receive(st *hotline.Statement) uint64 {
	n.world.t.Helper()
	d := n.world.PeerLog.Send(st, Now())
	return n.Commit(&ledger.Command{Type: ledger.Receive, Statement: st.Raw, Sender: d.Sender, Tender: d.Tender})
}

// Keys returns a keyring with the node's TLS key, and its party's keys except those of a witness.
func (n *Node) Keys() *keyring.Keyring {
	t := n.world.t
	dir := t.TempDir()
	passphrase := []byte("a passphrase for tests")
	for purpose, encrypt := range map[string]func(string, []byte, keys.Cost) ([]byte, error){
		keys.PurposeTLS:     n.party.Nodes[n.Name].Encrypt,
		keys.PurposeLog:     n.party.Log.Encrypt,
		keys.PurposeService: n.party.Service.Encrypt,
		keys.PurposeSealing: n.party.Sealing.Encrypt,
	} {
		raw, err := encrypt(purpose, passphrase, keys.TestnetCost())
		Must(t, err, keys.Write(filepath.Join(dir, purpose+ceremony.KeyExt), raw))
	}
	k, err := keyring.Load(dir, passphrase, n.Docs)
	Must(t, err)
	return k
}
