package bench

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/replica"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/network"
)

// logGrower writes a long log into a stopped node's data directory. It drives the store and Raft
// member directly, since 50,000 officer requests would take too long. The log is that of a quiet
// party with one node, whose authority sets a ladder every growthStep, each preceded by a clock
// entry. No duty stays open, so short and long logs end in the same state.
type logGrower struct {
	node   *network.Node
	author *network.Officer
	store  *store.Store
	member *replica.Member
	last   hotline.ID // the newest statement
	made   uint64     // number of ladders made so far
	at     hotline.Time
}

// growthStep is the time between two ladders in a generated log. It is long enough that even the
// shorter log spans more than the day for which the ledger remembers submissions
// (hotline.SubmitWindow).
const growthStep = 3 * time.Minute

// apply applies a command without Raft.
func (g *logGrower) apply(c *ledger.Command) (*ledger.Result, error) {
	b, err := hotline.Marshal(c)
	if err != nil {
		return nil, err
	}
	result := g.store.Apply([]replica.Command{{Data: b}})[0]
	return result.(*ledger.Result), refusalFromResult(result)
}

// refusalFromResult returns the refusal in the result of a command, or nil.
func refusalFromResult(result any) error {
	if r := result.(*ledger.Result); r.Code != "" {
		return &hotline.Refusal{Code: r.Code, Text: r.Text}
	}
	return nil
}

func (g *logGrower) size() (n uint64) {
	g.store.View(func(s *ledger.State) { n = s.Size() })
	return n
}

// noPeers is the network of a group with one member.
type noPeers struct{}

func (noPeers) Dial(context.Context, string, string) (*quic.Conn, error) {
	return nil, errors.New("the group has one member")
}

func (noPeers) Accept(ctx context.Context) (*quic.Conn, string, error) {
	<-ctx.Done()
	return nil, "", net.ErrClosed
}

// growLog writes a log of entryCount entries, and returns the times of the snapshots in
// milliseconds.
func growLog(ctx context.Context, n *network.Node, documents *ceremony.Documents, entryCount uint64,
	snapshotsToTake int) (g *logGrower, snapshotMillis []float64, err error) {
	data := network.DataDir(n)
	if err := os.MkdirAll(data, 0o700); err != nil {
		return nil, nil, err
	}
	g = &logGrower{node: n, author: network.PartyOf(n).Officer("A1")}
	if g.store, err = store.Open(data, slog.New(slog.DiscardHandler), func([]ledger.Effect) {}, func() {}); err != nil {
		return nil, nil, err
	}
	defer func() { err = errors.Join(err, g.store.Close()) }()
	g.at = network.Now() - hotline.Time(entryCount/2+1)*hotline.Time(growthStep.Milliseconds())
	if err := g.bootstrap(documents); err != nil {
		return nil, nil, err
	}
	// The newest entries go through Raft, so that the Raft log behind the snapshot is as long as a
	// node's.
	kept := config.Default().Group.SnapshotEvery
	for g.size()+2*kept < entryCount {
		if err := g.applyFillerStatement(); err != nil {
			return nil, nil, err
		}
	}
	if err := g.openRaftMember(ctx, filepath.Join(data, "raft"), kept); err != nil {
		return nil, nil, err
	}
	defer func() { err = errors.Join(err, g.member.Close()) }()
	for g.size()+uint64(snapshotsToTake) < entryCount {
		if err := g.proposeFillerStatement(ctx); err != nil {
			return nil, nil, err
		}
	}
	// This unmeasured snapshot syncs the entries, which a real node would have synced one by one.
	if _, err := g.store.Snapshot(); err != nil {
		return nil, nil, err
	}
	for range snapshotsToTake {
		if err := g.proposeFillerStatement(ctx); err != nil {
			return nil, nil, err
		}
		began := time.Now()
		if err := g.member.Snapshot(ctx); err != nil {
			return nil, nil, err
		}
		snapshotMillis = append(snapshotMillis, ToMilliseconds(time.Since(began)))
	}
	return g, snapshotMillis, nil
}

// bootstrap applies the first commands of a group's log.
func (g *logGrower) bootstrap(documents *ceremony.Documents) error {
	first := documents.Convention()
	list := []*ledger.Command{
		{Type: ledger.Genesis, Genesis: &hotline.Genesis{Party: network.PartyOf(g.node).Code, Generation: 1,
			Convention: first.ID, Rules: ledger.RulesVersion}},
		{Type: ledger.Members, Voters: []string{g.node.Name}},
	}
	for _, raw := range documents.Raw() {
		list = append(list, &ledger.Command{Type: ledger.Document, Document: raw})
	}
	for _, c := range list {
		g.stampCommandAsLeader(c)
		if _, err := g.apply(c); err != nil {
			return fmt.Errorf("command of type %d: %w", c.Type, err)
		}
	}
	return nil
}

// stampCommandAsLeader stamps a command one growthStep after the last.
func (g *logGrower) stampCommandAsLeader(c *ledger.Command) {
	g.stampAt(c, min(g.at+hotline.Time(growthStep.Milliseconds()), network.Now()))
}

// stampAt sets the fields of a command that a leader would set at that time.
func (g *logGrower) stampAt(c *ledger.Command, at hotline.Time) {
	g.at = at
	c.Time, c.Seed = g.at, make([]byte, 32)
	_, _ = rand.Read(c.Seed) // crypto/rand.Read never returns an error
	g.store.View(func(s *ledger.State) {
		if s.Self() != "" && s.NeedsReadings(c.Time) {
			c.Readings = []hotline.Reading{{Node: g.node.Name, Time: c.Time}}
		}
	})
}

// newFillerCommand returns a command that submits a new signed ladder, to make the log grow.
func (g *logGrower) newFillerCommand() (*ledger.Command, error) {
	c := new(ledger.Command)
	g.stampCommandAsLeader(c)
	g.made++
	rung := []hotline.Rung{{Permille: hotline.Deadline, Office: "director", Targets: []string{g.author.Name}}}
	st, err := g.author.Sign(network.Letter{Kind: hotline.KindLadder, Precedence: hotline.Routine, Issued: c.Time,
		Body: &hotline.Ladder{Number: g.made, Owing: rung, Receiving: rung}})
	if err != nil {
		return nil, err
	}
	g.last, c.Type, c.Statement = st.ID, ledger.Submit, st.Raw
	return c, nil
}

// openRaftMember starts a single-member Raft group in the node's data directory, and waits until it
// leads.
func (g *logGrower) openRaftMember(ctx context.Context, dir string, entriesPerSnapshot uint64) (err error) {
	self := replica.Server{ID: g.node.Name, Address: g.node.Addr, Voter: true}
	g.member, err = replica.Open(replica.Config{ID: self.ID, Address: self.Address, Dir: dir,
		Network: noPeers{}, Machine: g.store,
		Bootstrap: []replica.Server{self}, SnapshotEvery: entriesPerSnapshot, Trailing: entriesPerSnapshot,
		Stop: func(error) {}})
	if err != nil {
		return err
	}
	_, err = g.member.WaitLeader(ctx)
	return err
}

func (g *logGrower) applyFillerStatement() error {
	c, err := g.newFillerCommand()
	if err != nil {
		return err
	}
	_, err = g.apply(c)
	return err
}

func (g *logGrower) proposeFillerStatement(ctx context.Context) error {
	c, err := g.newFillerCommand()
	if err != nil {
		return err
	}
	b, err := hotline.Marshal(c)
	if err != nil {
		return err
	}
	result, err := g.member.Propose(ctx, b)
	if err != nil {
		return err
	}
	return refusalFromResult(result)
}
