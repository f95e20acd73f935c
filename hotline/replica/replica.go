// Package replica runs one member of a party's Raft group. Start with [Open]. [Member.Propose]
// commits a command, and [Member.Ask] sends a request to the leader.
//
// A command is committed once a quorum of the group has it on disk. Every member applies the
// committed commands to its [Machine] in the same order. A Member also takes and verifies
// snapshots, changes the membership, and carries requests between members. Commands and requests
// are opaque bytes. The caller owns the socket and TLS, and supplies authenticated connections
// through a [Network].
//
// DESIGN.md lists the faults of the libraries in use, with the fix and the test for each. It
// separately lists our changes that only make the group faster.
package replica

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"time"

	"github.com/quic-go/quic-go"
)

// ALPN is the protocol name of connections inside a group.
const ALPN = "hotline-raft/1"

// Limits. A call that exceeds one fails at once.
const (
	// MaxCommand is the largest command that Propose accepts, in bytes.
	MaxCommand = 1 << 20
	// MaxRequest is the largest request that Ask and AskMember carry, in bytes.
	MaxRequest = 1 << 20
	// MaxResponse is the largest answer that Serve may give, in bytes.
	MaxResponse = 4 << 20
	// MaxProposals limits the undecided proposals of one member, MaxProposalBytes the sum of their
	// sizes.
	MaxProposals     = 1024
	MaxProposalBytes = 32 << 20
	// MaxServing limits the requests of another member that this member serves at a time,
	// MaxServeQueue the waiting requests.
	MaxServing    = 32
	MaxServeQueue = 256
	// MaxAsking limits the open requests of this member to another member, MaxAskQueue the waiting
	// requests.
	MaxAsking   = 32
	MaxAskQueue = 1024
	// MaxLag is the number of committed entries that a non-voter may lack at its promotion.
	MaxLag = 64
	// MaxMembers is the largest number of members of a group, non-voters included.
	MaxMembers = 16
)

// Errors of requests. Each tells whether the request may have had an effect.
var (
	// ErrNotLeader: this member does not lead or hands leadership over. The command was not
	// proposed.
	ErrNotLeader = errors.New("not the leader of the group, ask the leader")
	// ErrNoLeader: no leader could be reached in time. The request was not delivered.
	ErrNoLeader = errors.New("no leader of the group could be reached, try again")
	// ErrUnknown: the request may have taken effect, or may do so later. It is not a refusal: the
	// caller should retry with the same id.
	ErrUnknown = errors.New("outcome unknown, ask again with the same id")
	// ErrBusy: a queue is full. The request was neither proposed nor served.
	ErrBusy = errors.New("too many requests under way, try again later")
	// ErrTooLarge: a command, a request or an answer is over its limit.
	ErrTooLarge = errors.New("over the size limit")
	// ErrNotMember: the named server is not a member of the group.
	ErrNotMember = errors.New("not a member of the group")
	// ErrLagging: the member lacks too many entries for a vote.
	ErrLagging = errors.New("member has not caught up, try again later")
	// ErrUnreachable: the member could not be reached, or refused. The request was not delivered.
	ErrUnreachable = errors.New("member could not be reached")
	// ErrStopped: this member is closing, closed, or has failed. The command was not proposed.
	ErrStopped = errors.New("member is stopped")
)

// Network connects this member to the other members. Connections should use the settings of
// QUICConfig.
type Network interface {
	// Dial connects to another member with ALPN, and returns once the other side has proved its
	// name. The caller owns the connection.
	Dial(ctx context.Context, member, addr string) (*quic.Conn, error)
	// Accept waits within ctx for a connection, and returns the authenticated name of the member
	// too. The caller owns the connection.
	Accept(ctx context.Context) (conn *quic.Conn, member string, err error)
}

// Command is one proposal that the group has committed.
type Command struct {
	// Index is the command's index in the Raft log. Indexes increase with gaps, and the commands of
	// one bundle share one.
	Index uint64
	Data  []byte // the proposed bytes, shared with the log: must not be changed
}

// Machine holds the state that the log changes. Calls of Apply, Snapshot and Restore never overlap,
// but may come from several goroutines.
type Machine interface {
	// Apply applies committed commands in order, and returns one result for each. A proposer on
	// this member gets the result of its command. Apply must be deterministic. After a restart it
	// resumes after the newest snapshot. A panic leads to Config.Stop.
	Apply(commands []Command) []any
	// Snapshot captures the state now. The returned function writes the captured state later, while
	// Apply and Restore may run.
	Snapshot() (func(w io.Writer) error, error)
	// Restore replaces the whole state by the verified bytes of r. After an error the state is
	// undefined, and the process stops.
	Restore(r io.Reader) error
}

// Server is one member of the group.
type Server struct {
	// ID is the server's stable name. A server that has lost its disk needs a new one.
	ID      string
	Address string // address for Network.Dial
	Voter   bool
}

// Timing holds the durations of a group. Zero means the default. All members should have the same
// values. A member lengthens Election and Lease by itself where round trips are long.
type Timing struct {
	// Heartbeat is how long a follower hears nothing from the leader before it stands for election;
	// default 500 ms.
	Heartbeat time.Duration
	Election  time.Duration // length of one election round, at least Heartbeat; default 500 ms
	// Lease is how long a leader stays in office without answers from a quorum. It is at most
	// Heartbeat; default three quarters of Heartbeat.
	Lease time.Duration
	// Commit is how often an idle leader repeats the commit index: after a random time from Commit
	// to twice Commit; default 2 s.
	Commit time.Duration
	Write  time.Duration // longest write to disk before the process stops; default 2 s
}

// Config describes one member.
type Config struct {
	ID      string // this member's name
	Address string // address at which other members dial this one
	Dir     string // directory for this member alone; created if missing
	Network Network
	Machine Machine
	// Serve answers a request from any member, this member included. Several goroutines call Serve.
	// It must return soon after ctx ends. Nil refuses all requests.
	Serve  func(ctx context.Context, from string, request []byte) []byte
	Timing Timing
	// SnapshotEvery is the number of log entries (of up to 32 commands each) between two snapshots;
	// default 1024. Trailing is the number of entries that compaction keeps, so that a member that
	// was briefly absent can catch up without a snapshot; default 10240.
	SnapshotEvery uint64
	Trailing      uint64
	Logger        *slog.Logger // nil disables logging
	// Stop should end the process without cleaning up. The member calls Stop once, on its own
	// goroutine, after a stalled or failed disk, a corrupt log or snapshot, or a panic of the
	// Machine. The member takes no further part in the group, so that another member can lead.
	Stop func(error)
	// CaughtUp returns an error while a reason outside the log makes this member unfit for a vote,
	// such as missing history. Promote then refuses this member. Nil: always fit.
	CaughtUp func() error
	// BeginWrite, unless nil, is called before each write that Timing.Write limits, and its result
	// after that write. Such writes never overlap.
	BeginWrite func() (end func())
	// Dispensable reports whether the other voters could go on without this member. A write that
	// exceeds Timing.Write stops the member only once they could. It must return soon after ctx
	// ends. Nil: they always could.
	Dispensable func(ctx context.Context) bool
	// Bootstrap holds the first members of a new group, with the same content on each of them. Open
	// ignores Bootstrap unless Dir is empty. A member that joins a running group needs nil.
	Bootstrap []Server

	// openLog opens the log on disk. Tests replace it to inject faults.
	openLog func(dir string, cfg *Config) (diskLog, error)
	// connector takes the place of Network. Tests set it to run a group in memory.
	connector connector
}

// Stats is the state of one member, for metrics and status pages.
type Stats struct {
	ID          string
	Leader      string // id of the leader; empty if none is known
	IsLeader    bool
	Term        uint64
	Applied     uint64 // last entry given to the Machine
	Committed   uint64 // last entry known to be committed
	Last        uint64 // last entry in this member's log
	LastContact time.Duration
	Proposals   int // undecided proposals of this member
	Members     []Server
}

// QUICConfig returns the settings of connections inside a group. A connection to a silent member
// ends after 5 s. The number of streams follows from the limits above.
//
// A group uses QUIC because parties already do. TCP was faster with all nodes on one machine, but
// would add a second transport and port to the part that must never fail.
func QUICConfig() *quic.Config {
	return &quic.Config{
		// Every QUIC path supports packets of this size (RFC 9000 §14).
		InitialPacketSize:       1200,
		DisablePathMTUDiscovery: true, // larger packets would be lost if a path narrows later
		HandshakeIdleTimeout:    3 * time.Second,
		MaxIdleTimeout:          5 * time.Second,
		KeepAlivePeriod:         1500 * time.Millisecond,
		MaxIncomingStreams:      MaxServing + MaxServeQueue + maxRaftStreams,
		MaxIncomingUniStreams:   -1,
	}
}

const (
	defaultSnapshotEvery = 1024
	defaultTrailing      = 10240
)

func orDefault[T comparable](value *T, fallback T) {
	var zero T
	if *value == zero {
		*value = fallback
	}
}

// applyDefaults sets the defaults and returns an error for impossible values.
func (c *Config) applyDefaults() error {
	orDefault(&c.Timing.Heartbeat, 500*time.Millisecond)
	orDefault(&c.Timing.Election, max(c.Timing.Heartbeat, 500*time.Millisecond))
	// The lease is shorter than the heartbeat timeout, so that an old leader has stepped down
	// before another is elected.
	orDefault(&c.Timing.Lease, c.Timing.Heartbeat*3/4)
	orDefault(&c.Timing.Commit, 2*time.Second)
	orDefault(&c.Timing.Write, 2*time.Second)
	orDefault(&c.SnapshotEvery, defaultSnapshotEvery)
	orDefault(&c.Trailing, defaultTrailing)
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.openLog == nil {
		c.openLog = openDiskLog
	}
	if c.connector == nil && c.Network != nil {
		c.connector = quicConnector{c.Network}
	}
	switch {
	case c.ID == "":
		return errors.New("replica: no ID, set the member's name")
	case c.Address == "":
		return errors.New("replica: no Address, set where the others dial this member")
	case c.Dir == "":
		return errors.New("replica: no Dir, set a directory for this member alone")
	case c.connector == nil || c.Machine == nil || c.Stop == nil:
		return errors.New("replica: Network, Machine and Stop must all be set")
	case len(c.Bootstrap) > MaxMembers:
		return fmt.Errorf("replica: %d members to start with, at most %d are possible", len(c.Bootstrap), MaxMembers)
	case len(c.Bootstrap) > 0 && !slices.ContainsFunc(c.Bootstrap, func(s Server) bool { return s.ID == c.ID }):
		return fmt.Errorf("replica: Bootstrap does not name this member, %s", c.ID)
	}
	return nil
}
