package page

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"example.org/hotline/hotline"
)

// Limits on the attempts to deliver a page.
const (
	resultGrace    = time.Second     // grace period for a channel's result after its timeout
	maxRounds      = 12              // most rounds over all channels of a page
	initialBackoff = 5 * time.Second // backoff after the first round; doubles each round
	maxBackoff     = time.Minute     // maximum backoff
)

// Pager holds the channels of one node. It is safe for concurrent use. A channel that hangs delays
// only its own attempts, and those of channels with the same mailbox.
type Pager struct {
	dial       dialFunc // see DialWith
	instrument string   // see config.Config
	wg         sync.WaitGroup

	mu       sync.Mutex
	channels []*channelState // never changed in place
	replaced chan struct{}   // closed by Replace; nil until somebody waits for that
}

// Replace gives p the channels of next, which must not be used afterwards. Attempts that have begun
// end on the old channels. Deliveries go on at once over the new ones of the same names, and a
// channel that has failed counts as failing until it has worked. Call KeepTesting anew afterwards.
func (p *Pager) Replace(next *Pager) {
	for _, a := range p.Last() {
		if l := next.findChannel(a.Channel); l != nil {
			l.last = a
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, l := range next.channels {
		l.shareMailbox(p.channels) // The old channels may still have connections open.
	}
	if p.replaced != nil {
		close(p.replaced)
	}
	p.channels, p.replaced = next.channels, nil
}

func (p *Pager) currentChannels() []*channelState {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.channels
}

// whenReplaced returns a channel that the next call of Replace closes.
func (p *Pager) whenReplaced() <-chan struct{} {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.replaced == nil {
		p.replaced = make(chan struct{})
	}
	return p.replaced
}

// channelState is one channel with the slots that limit its concurrent attempts.
type channelState struct {
	name    string
	channel Channel
	trust   *certificates
	book    atomic.Pointer[addressBook]
	informs bool // see Pager.Informs
	calls   bool // the channel is a telephone
	timeout time.Duration
	mailbox mailbox
	slots   chan struct{}
	flash   chan struct{}

	mu      sync.Mutex
	last    Attempt
	limited map[*Notice]bool   // the pages that wait for the service's rate limit; see limit.go
	missed  map[string]*Notice // by key: first pages that the limit has lately kept out
}

func newChannelState(name string, c Channel, timeout time.Duration) *channelState {
	l := &channelState{name: name, channel: c, timeout: timeout, trust: new(certificates),
		slots: make(chan struct{}, attemptsAtOnce), flash: make(chan struct{}, flashAtOnce),
		limited: map[*Notice]bool{}, missed: map[string]*Notice{}}
	l.book.Store(new(addressBook))
	return l
}

// Names returns the names of the channels in configured order.
func (p *Pager) Names() []string {
	var names []string
	for _, l := range p.currentChannels() {
		names = append(names, l.name)
	}
	return names
}

// Lasting reports whether the named channel keeps a page open until an Over notice, and how often
// an open page must be resent. See Channel.
func (p *Pager) Lasting(channelName string) (lasting bool, again time.Duration) {
	if l := p.findChannel(channelName); l != nil {
		return l.channel.Lasting()
	}
	return false, 0
}

func (p *Pager) findChannel(name string) *channelState {
	for _, l := range p.currentChannels() {
		if l.name == name {
			return l
		}
	}
	return nil
}

// Last returns the newest attempt of each channel, in configured order. A channel without an
// attempt is left out.
func (p *Pager) Last() []Attempt {
	var list []Attempt
	for _, l := range p.currentChannels() {
		l.mu.Lock()
		if l.last.Result != 0 {
			list = append(list, l.last)
		}
		l.mu.Unlock()
	}
	return list
}

// Deliver tries the channels in the given order until one that wakes people has delivered the
// notice, and returns the name of that channel. If only channels that inform have taken it by the
// end of a round, it returns the first of those. After a round without any success it pauses and
// tries all channels again, up to maxRounds rounds. It calls onAttempt after each attempt.
//
// A machine may answer a call. So an urgent notice then goes on over the other channels, and the
// call counts only if none of them wakes anybody.
//
// Deliver returns "" if no channel took the notice. It gives up when ctx ends, or when no channel
// is left that exists on this node, has an address for a target, and may ring again. Closing
// stopRetrying, which may be nil, ends it after the current round.
func (p *Pager) Deliver(ctx context.Context, stopRetrying <-chan struct{}, n Notice, channelNames []string,
	onAttempt func(Attempt)) (deliveringChannel string) {
	defer p.forgetRateLimits(&n)
	wait := initialBackoff
	var answered []string
	for round := 1; ; round++ {
		usable, informed, replaced := false, false, p.whenReplaced()
		for _, name := range channelNames {
			if ctx.Err() != nil || slices.Contains(answered, name) {
				continue
			}
			a, l := p.Try(ctx, n, name), p.findChannel(name)
			if l != nil {
				l.noteRateLimit(&n, &a)
			}
			onAttempt(a)
			switch {
			case a.Result != hotline.PageTaken:
				usable = usable || a.Result != hotline.PageAbsent && a.Err != errCalledOnce
			case l.informs:
				informed, deliveringChannel = true, cmp.Or(deliveringChannel, name)
			case l.calls && n.isUrgent():
				answered, deliveringChannel = append(answered, name), name
			default:
				return name
			}
		}
		if informed || round == maxRounds || !usable {
			return deliveringChannel
		}
		select {
		case <-time.After(wait):
			wait = min(2*wait, maxBackoff)
		case <-replaced:
			wait = initialBackoff
		case <-stopRetrying:
			return deliveringChannel
		case <-ctx.Done():
			return deliveringChannel
		}
	}
}

// Try makes one attempt over one channel. It returns at the channel's answer, at the end of the
// attempt's time, or at the end of ctx.
func (p *Pager) Try(ctx context.Context, n Notice, name string) Attempt {
	a := Attempt{Channel: name, At: time.Now()}
	l := p.findChannel(name)
	if l == nil {
		a.Result, a.Err = hotline.PageAbsent, errAbsent
		return a
	}
	if n.recipients = l.book.Load().recipientsFor(n.Targets); len(n.recipients) == 0 {
		a.Result, a.Err = hotline.PageAbsent, errNoAddress
		return a
	}
	if ctx.Err() != nil {
		a.Result, a.Err = hotline.PageCancelled, ctx.Err()
		return a
	}
	if l.mustStandBack(&n) {
		a.Result, a.Err = hotline.PageBusy, errStandsBack
		return a
	}
	releaseSlot := l.acquireSlot(ctx, n.isActualFlash(), slotWait)
	switch {
	case releaseSlot == nil && ctx.Err() != nil:
		a.Result, a.Err = hotline.PageCancelled, ctx.Err()
		return a
	case releaseSlot == nil:
		a.Result, a.Err = hotline.PageBusy, errBusy
	default:
		a.At = time.Now()
		n.At = a.At
		n.instrument = p.instrument
		n.Overdue = n.Overdue || (n.Event == Due || n.Event == Telephone) && !n.Due.IsZero() && !n.Due.After(n.At)
		a.Err = p.send(ctx, l, &n, releaseSlot)
		a.Result = resultFromError(ctx, a.Err)
		a.Err = truncateError(a.Err)
	}
	a.Took, a.CertificateEnds = time.Since(a.At), l.trust.firstEnd()
	if a.Result != hotline.PageCancelled && !isNotReached(a.Err) { // these say nothing about the channel
		l.mu.Lock()
		l.last = a
		l.mu.Unlock()
	}
	return a
}

func (n *Notice) isUrgent() bool {
	return hotline.Urgency{Status: n.Status, Precedence: n.Precedence}.IsUrgent()
}

// isDailyTest tells the node's own test from a technician's, which names officers.
func (n *Notice) isDailyTest() bool { return n.Event == Test && len(n.Targets) == 0 }

func (n *Notice) isActualFlash() bool {
	return n.Status == hotline.Actual && n.Precedence == hotline.Flash
}

// send hands the notice to the channel and waits for its timeout plus resultGrace, since a channel
// may still report success if only the end of the exchange was missing. The slot is released only
// when the channel really returns, so hung attempts cannot pile up.
func (p *Pager) send(ctx context.Context, l *channelState, n *Notice, releaseSlot func()) error {
	ctx, cancel := context.WithTimeout(ctx, l.timeout)
	answer := make(chan error, 1)
	p.wg.Go(func() {
		defer releaseSlot()
		defer cancel()
		answer <- containPanic(func() error { return l.channel.Send(context.WithValue(ctx, dialKey{}, p.dial), n) })
	})
	var err error
	select {
	case err = <-answer:
	case <-ctx.Done():
		select {
		case err = <-answer: // Channels return soon after ctx ends, and may still report success.
		case <-time.After(resultGrace):
			return ctx.Err()
		}
	}
	if err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		// Report the timeout too, because err often says only that the connection was closed.
		return errors.Join(ctx.Err(), err)
	}
	return err
}

// maxReason limits the text of an error in bytes: it may quote the other side's answer, and goes
// into the log.
const maxReason = 300

type truncatedError struct{ error }

func (r truncatedError) Error() string { return r.error.Error()[:maxReason] + "…" }
func (r truncatedError) Unwrap() error { return r.error }

func truncateError(err error) error {
	if err != nil && len(err.Error()) > maxReason {
		return truncatedError{err}
	}
	return err
}

func resultFromError(ctx context.Context, err error) hotline.PageResult {
	switch {
	case err == nil:
		return hotline.PageTaken
	case ctx.Err() != nil:
		return hotline.PageCancelled
	case errors.Is(err, context.DeadlineExceeded) || isTimeout(err):
		return hotline.PageTimedOut
	}
	return hotline.PageRefused
}

func isTimeout(err error) bool {
	var t interface{ Timeout() bool }
	return errors.As(err, &t) && t.Timeout()
}

// Close waits until all attempts have ended. Cancel the contexts passed to Deliver and Try first.
func (p *Pager) Close() { p.wg.Wait() }
