package page

import (
	"context"
	"strings"
	"time"

	"example.org/hotline/ops/party/config"
)

// Limits on concurrent attempts. The slots for FLASH come on top, and only ACTUAL FLASH gets them.
const (
	attemptsAtOnce = 4 // per channel
	flashAtOnce    = 2

	// Microsoft 365 refuses a mailbox's fourth connection, whatever that carries.
	mailsAtOnce      = 2 // per mailbox
	flashMailsAtOnce = 1

	// slotWait is how long a page waits for a busy channel before the next channel is tried.
	slotWait = time.Second
)

// mailbox is the account under which a server counts connections. It is zero for a channel that
// sends no mail. The sender's address is no part of it, since a relay logs in as one user for all.
type mailbox struct{ server, user string }

// useMailbox gives a mail channel the limits of a mailbox.
func (l *channelState) useMailbox(c *config.Page) {
	l.mailbox = mailbox{strings.ToLower(c.Server), strings.ToLower(c.User)}
	l.slots = make(chan struct{}, mailsAtOnce)
	l.flash = make(chan struct{}, flashMailsAtOnce)
}

// shareMailbox gives l the slots of the first of the others that has its mailbox. l must not be in
// use yet.
func (l *channelState) shareMailbox(others []*channelState) {
	for _, other := range others {
		if l.mailbox != (mailbox{}) && l.mailbox == other.mailbox {
			l.slots = other.slots
			l.flash = other.flash
			return
		}
	}
}

// acquireSlot acquires a slot of the channel and returns the function that releases it, or nil if
// none becomes free within the wait.
func (l *channelState) acquireSlot(ctx context.Context, flash bool, wait time.Duration) (releaseSlot func()) {
	reserved := l.flash
	if !flash {
		reserved = nil // Only FLASH may use the reserved slots: select never picks a nil channel.
	}
	select {
	case l.slots <- struct{}{}:
		return func() { <-l.slots }
	case reserved <- struct{}{}:
		return func() { <-l.flash }
	case <-time.After(wait):
	case <-ctx.Done():
	}
	return nil
}
