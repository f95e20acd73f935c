package link

import (
	"time"

	"example.org/hotline/hotline"
)

// Limits on messages, in addition to those in hotline/limits.go (SPEC §9.2, §9.4).
const (
	MaxSender     = hotline.MaxReceipt // maximum bytes of a sender's log entry
	MaxCheckpoint = 8 << 10            // bytes of a checkpoint with its proof, and of cosignatures
	MaxAnswerText = 200                // maximum bytes of an answer's text
	MaxCode       = 32                 // maximum bytes of a refusal code
	MaxOrigin     = 64                 // maximum bytes of a log's origin line
	// bytes of an envelope sent on a line: three blocks of its padding
	MaxEnvelope = 50 << 10
	prefixSize  = 4 // bytes of a frame's big-endian length prefix
)

// sizeClasses are the lengths of frames (SPEC §9.2). They are powers of two, so that an observer of
// sizes learns only the order of magnitude. The last one is hotline.MaxFrame.
var sizeClasses = [...]int{512, 1 << 10, 2 << 10, 4 << 10, 8 << 10, 16 << 10, 32 << 10, hotline.MaxFrame}

// Delays before a statement is sent again (SPEC §9.6). Each backoff doubles with every attempt up
// to its ceiling. Jitter derived from the statement's id shortens it by up to a quarter.
const (
	// how long a node may be silent before another is asked too; doubles for each further node
	SilentFirst = 250 * time.Millisecond
	UsualMax    = time.Second // cap on the samples for the smoothed receipt latency
	// first backoff after a failed exchange; its ceiling is Terms.NextPath
	RetryFirst = 500 * time.Millisecond
	// first backoff after busy; its ceiling is the shorter of BusyMax and Terms.NextPath
	BusyFirst  = time.Second
	BusyMax    = 30 * time.Second
	RetryMax   = 10 * time.Minute // longest pause before a refused delivery is retried
	SettleWait = 30 * time.Second // time until an uncommitted receipt is requested again
	// how long a failed path is avoided if there is another; also the minimum interval between
	// immediate retries that a reconnecting path triggers
	PathPenalty = 15 * time.Second
	// immediate retries after sending missing documents; later ones back off as after a refusal
	NeedAtOnce = 3
)

// Times and limits of connections (SPEC §9.3).
const (
	// time between hellos; a missing answer shows a silent node
	HelloInterval = 30 * time.Second
	// first pause before redialling; doubles up to hotline.LinkRedialMax
	redialFirst = 250 * time.Millisecond
	MaxPeers    = hotline.MaxParties
)

// Limits that matter on narrow lines (SPEC §9.10). Timeouts grow by the time that the measured line
// needs for a number of bytes.
const (
	// how long a handshake may go without a packet; the whole handshake may take twice as long
	handshakeIdle = 30 * time.Second
	// how long a dial may go on before the node is reported as not answering
	dialReport = 3 * time.Second
	// bytes of an exchange with its headers, and of what may be sent ahead of it
	longestExchange = 80 << 10
	longestHello    = 16 << 10
	// the longest timeout of an exchange, however slow a peer makes its line appear
	maxExchange = 5 * time.Minute
	// bytes that a line can carry between two hellos, at least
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
