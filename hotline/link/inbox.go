// pure

package link

import "example.org/hotline/hotline"

// Inbox limits the questions from one peer in two ways: a token bucket, charged for every stream
// before any signature is checked, and a cap on concurrent deliveries. Both reserve a share for
// FLASH, and the bucket's reserve also serves hellos. Inbox is not safe for concurrent use.
//
// Inbox does not deduplicate statements; the receiver's ledger does.
type Inbox struct {
	rate    int64 // tokens per second, which equals thousandths of a token per millisecond
	full    int64 // capacity of the token bucket, in thousandths of a token
	reserve int64 // the part of the bucket that only FLASH and hellos may use
	level   int64
	last    hotline.Time
	begun   bool
	unread  int    // streams that have arrived and are not charged yet
	working [2]int // numbers of ordinary and of FLASH deliveries in progress
}

const token = 1000

// NewInbox returns an Inbox with a full bucket. rate is streams per second, burst the highest
// number at once; both are at least 1.
func NewInbox(rate, burst int) *Inbox {
	full := int64(max(burst, 1)) * token
	return &Inbox{rate: int64(max(rate, 1)), full: full, reserve: full / token / flashTokens * token, level: full}
}

// Arrive registers a stream before it is read. Each call must be followed by one call to Charge.
func (b *Inbox) Arrive() { b.unread++ }

// Charge takes one token for an arrived stream, readable or not, and returns false if the peer has
// no token left.
func (b *Inbox) Charge(flash bool, now hotline.Time) bool {
	b.refillTokens(now)
	b.unread--
	floor := b.reserve
	if flash {
		floor = 0
	}
	if b.level-token < floor {
		return false
	}
	b.level -= token
	return true
}

// Pause returns how many milliseconds to wait before reading the peer's next stream: 0 while an
// ordinary token is left, otherwise at most the time to earn half a token. A flood on one
// connection is thus read at about twice the rate at most, and half of its streams are answered
// busy at once.
func (b *Inbox) Pause(now hotline.Time) int64 {
	b.refillTokens(now)
	missing := b.reserve + int64(b.unread+1)*token - b.level
	if missing <= 0 {
		return 0
	}
	return min((missing+b.rate-1)/b.rate, max(token/b.rate/2, 1))
}

// Enter takes a slot for one delivery, or returns false if none is free. There are
// hotline.LinkInFlight slots for ordinary deliveries and hotline.FlashInFlight for FLASH. Every
// successful Enter must be followed by one Leave.
//
// A new version cannot simply raise these limits for sending, because peers that run an older one
// would answer the further deliveries with "busy".
func (b *Inbox) Enter(flash bool) bool {
	l, bound := laneIndexAndLimit(flash)
	if b.working[l] >= bound {
		return false
	}
	b.working[l]++
	return true
}

// Leave releases a slot taken by Enter.
func (b *Inbox) Leave(flash bool) {
	l, _ := laneIndexAndLimit(flash)
	b.working[l]--
}

func laneIndexAndLimit(flash bool) (index, bound int) {
	if flash {
		return 1, hotline.FlashInFlight
	}
	return 0, hotline.LinkInFlight
}

// refillTokens adds the tokens for the time since the last call. A clock that went back adds none.
func (b *Inbox) refillTokens(now hotline.Time) {
	elapsed := int64(now - b.last)
	if b.begun && elapsed > 0 {
		if elapsed >= b.full/b.rate+1 {
			b.level = b.full
		} else {
			b.level = min(b.full, b.level+elapsed*b.rate)
		}
	}
	b.last, b.begun = now, true
}
