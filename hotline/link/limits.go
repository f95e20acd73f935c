package link

import (
	"time"

	"example.org/hotline/hotline"
)

// Limits on messages, in addition to those in hotline/limits.go (CORE §9.2, §9.4).
const (
	MaxSender     = hotline.MaxReceipt // maximum bytes of a sender's log entry
	MaxCheckpoint = 8 << 10            // bytes of a checkpoint with its proof, and of cosignatures
	MaxAnswerText = 200                // maximum bytes of an answer's text
	MaxCode       = 32                 // maximum bytes of a refusal code
	MaxOrigin     = 64                 // maximum bytes of a log's origin line
	// MaxEnvelope limits the bytes of an envelope on a line. It fits three of the blocks to which
	// envelopes are padded.
	MaxEnvelope = 50 << 10
	prefixSize  = 4 // bytes of a frame's big-endian length prefix
)

// sizeClasses are the lengths of frames (CORE §9.2). They are powers of two, so that an observer of
// sizes learns only the order of magnitude. The last one is hotline.MaxFrame.
var sizeClasses = [...]int{512, 1 << 10, 2 << 10, 4 << 10, 8 << 10, 16 << 10, 32 << 10, hotline.MaxFrame}

// Delays before a statement is sent again (SPEC §9.6). Each backoff doubles with every attempt up
// to its ceiling. Jitter derived from the statement's id shortens it by up to a quarter.
const (
	// SilentFirst is how long a node may leave a delivery unanswered before another node is asked
	// too. It doubles for each further node.
	SilentFirst = 250 * time.Millisecond
	UsualMax    = time.Second // cap on the samples for the smoothed receipt latency
	// RetryFirst is the first backoff after a failed exchange. The backoff grows up to
	// Terms.NextPath.
	RetryFirst = 500 * time.Millisecond
	// BusyFirst is the first backoff after the answer busy. The backoff grows up to BusyMax or
	// Terms.NextPath, whichever is shorter.
	BusyFirst  = time.Second
	BusyMax    = 30 * time.Second
	RetryMax   = 10 * time.Minute // longest pause before a refused delivery is retried
	SettleWait = 30 * time.Second // time until an uncommitted receipt is requested again
	// PathPenalty is how long a failed path is avoided if there is another. It is also the minimum
	// interval between the immediate retries that a reconnecting path triggers.
	PathPenalty = 15 * time.Second
	// NeedAtOnce limits the immediate retries of a delivery after missing documents were sent.
	// Later retries back off as after a refusal.
	NeedAtOnce = 3
)

// Times after which a question tries a further way to the same node (SPEC §9.6).
const (
	// slowAnswer is how long a connection that brings packets may leave a question unanswered. It
	// outlasts an election at the peer.
	slowAnswer = 3 * time.Second
	nextDetour = 2 * SilentFirst
	// detourTimeout allows for a narrow line at the node that carries.
	detourTimeout = time.Minute
)

// maxWays limits the ways that one question tries to one node: both connections, the detours, and a
// replacement for each connection.
const maxWays = 5

// Times and limits of connections (CORE §9.3 and SPEC §9.3).
const (
	// HelloInterval is the time between hellos. An unanswered hello marks the node as silent.
	HelloInterval = 30 * time.Second
	// redialFirst is the first pause before a node is dialled again. It doubles up to
	// hotline.LinkRedialMax.
	redialFirst = 250 * time.Millisecond
	MaxPeers    = hotline.MaxParties
)

// Limits that matter on narrow lines (SPEC §9.10). Timeouts grow by the time that the measured line
// needs for a number of bytes.
const (
	// handshakeIdle is how long a handshake may go without a packet. The whole handshake may take
	// twice as long.
	handshakeIdle = 30 * time.Second
	// dialTimeout allows for two whole handshakes, since a Dialer may start again once.
	dialTimeout = 4 * handshakeIdle
	// dialReport is how long a dial may take before the node is reported as not answering.
	dialReport = 3 * time.Second
	// longestExchange and longestHello are the most bytes that cross the line before an exchange or
	// a hello is complete, including headers and frames that are sent first.
	longestExchange = 80 << 10
	longestHello    = 16 << 10
	// maxExchange caps the timeout of an exchange, however slow a peer makes its line appear.
	maxExchange = 5 * time.Minute
	// Hellos are far enough apart for the line to carry bytesBetweenHellos between two of them.
	bytesBetweenHellos = 24 << 10
	// A piece of a file should take at most pieceTime, so that little is lost with it.
	pieceTime     = 5 * time.Second
	smallestPiece = 4 << 10
	pieceOverhead = 32 // bytes of an answer's frame around its piece
)

// laneShare limits the deliveries in flight to one peer, by precedence. Each precedence has its own
// slots, so none can starve another.
var laneShare = [4]int{
	hotline.FlashInFlight,
	hotline.LinkInFlight / 2,
	hotline.LinkInFlight / 4,
	hotline.LinkInFlight / 4,
}

// flashTokens is the divisor for the share of a bucket's burst that is reserved for FLASH and
// hellos.
const flashTokens = 8
