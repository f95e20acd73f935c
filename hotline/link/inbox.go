// pure

package link

import "example.org/hotline/hotline"

// Inbox bounds the questions of one peer: by a token bucket, charged for every stream before any
// signature is checked, and by a number of deliveries at the same time. Both keep a part for FLASH,
// and the bucket also for hellos. Inbox is not safe for concurrent use.
//
// Inbox lets repeated statements through: the receiver's ledger takes each statement once.
type Inbox struct {
	rate    int64 // tokens per second, so thousandths of a token per millisecond
	full    int64 // thousandths of a token
	reserve int64 // of full, for FLASH and hellos alone
	level   int64
	last    hotline.Time
	begun   bool
	unread  int    // streams that have arrived and are not charged yet
	working [2]int // ordinary, FLASH
}

const token = 1000

// NewInbox returns an Inbox with a full bucket. rate is streams per second, burst the highest
// number at once; both are at least 1.
func NewInbox(rate, burst int) *Inbox {
	full := int64(max(burst, 1)) * token
	return &Inbox{rate: int64(max(rate, 1)), full: full, reserve: full / token / flashTokens * token, level: full}
}

// Arrive counts a stream before it is read. One Charge must follow.
func (b *Inbox) Arrive() { b.unread++ }

// Charge takes one token for an arrived stream, readable or not, and returns false if the peer has
// no token left.
func (b *Inbox) Charge(flash bool, now hotline.Time) bool {
	b.refill(now)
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

// Pause returns the milliseconds for which the peer's next stream stays unread: 0 while an ordinary
// token is left, otherwise at most the time of half a token. So a flood on one connection is read
// at no more than about twice the rate, and half of its streams are answered busy at once.
func (b *Inbox) Pause(now hotline.Time) int64 {
	b.refill(now)
	missing := b.reserve + int64(b.unread+1)*token - b.level
	if missing <= 0 {
		return 0
	}
	return min((missing+b.rate-1)/b.rate, max(token/b.rate/2, 1))
}

// Enter takes a place for one delivery at work, or returns false: hotline.LinkInFlight places are
// for ordinary deliveries, hotline.FlashInFlight for FLASH. Every successful Enter is followed by
// one Leave.
func (b *Inbox) Enter(flash bool) bool {
	l, bound := laneOf(flash)
	if b.working[l] >= bound {
		return false
	}
	b.working[l]++
	return true
}

// Leave gives back a place taken by Enter.
func (b *Inbox) Leave(flash bool) {
	l, _ := laneOf(flash)
	b.working[l]--
}

func laneOf(flash bool) (index, bound int) {
	if flash {
		return 1, hotline.FlashInFlight
	}
	return 0, hotline.LinkInFlight
}

// refill adds the tokens for the time since the last call. A clock that went back adds none.
func (b *Inbox) refill(now hotline.Time) {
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
