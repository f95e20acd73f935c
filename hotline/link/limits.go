package link

import (
	"time"

	"example.org/hotline/hotline"
)

// Bounds of messages, beside the bounds in hotline/limits.go (SPEC §9.2, §9.4).
const (
	MaxSender     = hotline.MaxReceipt // bytes of a sender's entry
	MaxCheckpoint = 8 << 10            // bytes of a checkpoint with its proof, and of cosignatures
	MaxAnswerText = 200                // bytes of an answer's text
	MaxCode       = 32                 // bytes of a code
	MaxOrigin     = 64                 // bytes of a log's origin
	MaxEnvelope   = 50 << 10           // bytes of an envelope on a line: three steps of its padding
	prefixSize    = 4                  // length of the content, big endian
)

// sizeClasses are the lengths of frames (SPEC §9.2). They are powers of two, so that an observer of
// sizes learns only the order of magnitude. The last one is hotline.MaxFrame.
var sizeClasses = [...]int{512, 1 << 10, 2 << 10, 4 << 10, 8 << 10, 16 << 10, 32 << 10, hotline.MaxFrame}

// Waits before a statement is sent again (SPEC §9.6). Every wait doubles with each try up to its
// ceiling. A jitter of up to a quarter, computed from the statement's id, shortens the wait.
const (
	// silence of a node after which another node is asked too; doubles for each further node
	SilentFirst = 250 * time.Millisecond
	UsualMax    = time.Second // longest time that counts for the usual time of a receipt
	// after a failed exchange; ceiling: the term's next-path wait
	RetryFirst = 500 * time.Millisecond
	// after busy; ceiling: BusyMax, or the next-path wait if shorter
	BusyFirst  = time.Second
	BusyMax    = 30 * time.Second
	RetryMax   = 10 * time.Minute // ceiling after a refusal
	SettleWait = 30 * time.Second // time until an uncommitted receipt is requested again
	// time without tries on a failed path if there is another path; a returning path hurries tries
	// at most once in this time
	PathPenalty = 15 * time.Second
	// immediate repeats after missing documents were sent; later repeats wait as after a refusal
	NeedAtOnce = 3
)

// Times and bounds of connections (SPEC §9.3).
const (
	// time between hellos; a missing answer shows a silent node
	HelloInterval = 30 * time.Second
	redialFirst   = 250 * time.Millisecond // doubles up to hotline.LinkRedialMax
	MaxPeers      = hotline.MaxParties
)

// laneShare is the number of deliveries in flight to one peer, by precedence. Each precedence has
// its own places, so none can starve another.
var laneShare = [4]int{
	hotline.FlashInFlight,
	hotline.LinkInFlight / 2,
	hotline.LinkInFlight / 4,
	hotline.LinkInFlight / 4,
}

// flashTokens sets the part of a bucket's burst for FLASH and hellos alone: one eighth.
const flashTokens = 8
