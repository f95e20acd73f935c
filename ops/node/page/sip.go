package page

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/party/config"
)

const (
	redialPause = 3 * time.Second // lets the telephone network release the first call
	// loginPause is how long the exchange is left alone after it has refused the login. Exchanges
	// ban an address after a few failed logins.
	loginPause = 5 * time.Minute
	// urgentPause replaces loginPause for an urgent page if another call risks no ban.
	urgentPause = 30 * time.Second
	maxRung     = 4096 // calls that are remembered; a forgotten one may ring again
	// pagesOnCalls replaces a channel's usual number of slots. An attempt takes a minute, but most
	// only wait for another page's call: each number gets one call at a time.
	pagesOnCalls = 1024
)

// telephone calls officers through a SIP exchange. A page is delivered if the call is answered.
type telephone struct {
	oneShot
	exchange sipExchange

	mu       sync.Mutex
	calls    map[string]*sharedCall // in progress, by number
	answered map[string]string      // by number: the notice that it took while another number did not
	rung     []ringing              // the calls of pages that ring only once, the oldest first
	worked   time.Time              // when the exchange last put a call through
	refusals map[string]refusal     // by number; "" is the test, and wholeAccount every number
}

// wholeAccount is the key of a refusal that holds for every number. No number has a space.
const wholeAccount = " "

// refusal is a login that the exchange has refused.
type refusal struct {
	err error
	at  time.Time
}

// ringing identifies the one call that a page may make to a number.
type ringing struct{ page, number string }

var errCalledOnce error = notReachedError{calledOnceError{}}

type calledOnceError struct{}

func (calledOnceError) RangBefore() {}

func (calledOnceError) Error() string {
	return "not called again, because the page is not urgent: give the officer a second channel for its repetitions"
}

// sharedCall is the call of one page, whose result also counts for other pages to that number.
type sharedCall struct {
	notice *Notice
	hangUp context.CancelFunc
	done   chan struct{}

	// set before done is closed
	err       error
	abandoned bool // it was hung up early, so the other pages have no result
}

// notReachedError is the error of an attempt that says nothing against the channel, such as an
// unanswered call.
type notReachedError struct{ error }

func (e notReachedError) Unwrap() error { return e.error }

// Rang reports whether a telephone rang, and was not answered.
func (e notReachedError) Rang() bool { return missedCall(e.error) }

// isNotReached reports whether an attempt failed although its channel works.
func isNotReached(err error) bool {
	_, ok := errors.AsType[notReachedError](err)
	return ok
}

func newTelephone(c *config.Page, trust *certificates) (t *telephone, err error) {
	t = &telephone{calls: map[string]*sharedCall{}, answered: map[string]string{}, refusals: map[string]refusal{},
		exchange: sipExchange{Server: c.Server, Transport: c.Transport, User: c.User,
			Timeout: c.AttemptTimeout(), Ring: cmp.Or(c.Ring.Duration, config.DefaultRing)}}
	if t.exchange.From, err = c.NormalizeAddress(cmp.Or(c.From, c.User, "hotline")); err != nil {
		return nil, fmt.Errorf("from: %w", err)
	}
	if t.exchange.TLS, err = clientTLSConfig(c, trust); err != nil {
		return nil, err
	}
	if c.Password != "" {
		t.exchange.Password, err = readSecret("password", c.Password)
	}
	return t, err
}

// widenLimits gives the channel the time and the slots that calls need.
func (t *telephone) widenLimits(l *channelState) {
	l.timeout = 2*t.exchange.LongestCall() + redialPause
	l.slots, l.flash = make(chan struct{}, pagesOnCalls), make(chan struct{}, pagesOnCalls)
}

func (t *telephone) Send(ctx context.Context, n *Notice) error {
	switch {
	case n.isDailyTest():
		return t.unlessRefused(n, "", func() error { return t.exchange.Probe(ctx) })
	case n.Event == Fault:
		// It would wake the first officer every hour, and could not say which channel fails.
		return notReachedError{errors.New("nobody is called for the test of another channel")}
	}
	var numbers []string
	for _, r := range n.recipients {
		if !slices.Contains(numbers, r.address) {
			numbers = append(numbers, r.address)
		}
	}
	errs := make([]error, len(numbers))
	var wg sync.WaitGroup
	for i, number := range numbers {
		wg.Go(func() {
			errs[i] = containPanic(func() error { return t.callIfDue(ctx, n, number) })
		})
	}
	wg.Wait()
	if !slices.ContainsFunc(errs, func(e error) bool { return e != errCalledOnce }) {
		return errCalledOnce
	}
	err := errors.Join(errs...)
	t.mu.Lock()
	defer t.mu.Unlock()
	for i, number := range numbers {
		if delete(t.answered, number); err != nil && errs[i] == nil {
			t.answered[number] = n.ID() // so that the retry calls only the others
		}
	}
	for _, r := range n.recipients {
		// A refused password blames no address: only this process can show that its own works.
		if i := slices.Index(numbers, r.address); refusedCall(errs[i]) && !errors.Is(err, errPassword) {
			errs[i] = n.refusedAddress(r, pausedError{errs[i], func() { t.endPause(r.address) }})
		}
	}
	err = errors.Join(errs...)
	// The exchange has its own timeout, so ctx expires only after a wait for other pages' calls.
	isFault := func(e error) bool { return e != nil && e != ctx.Err() && e != errCalledOnce && !missedCall(e) }
	if err != nil && !slices.ContainsFunc(errs, isFault) {
		return notReachedError{err}
	}
	return unsureIf(slices.ContainsFunc(errs, mayHaveRung), err)
}

// callIfDue calls a number, unless it has answered this notice, or the page is not urgent and has
// had its one call.
func (t *telephone) callIfDue(ctx context.Context, n *Notice, number string) error {
	once := ringing{n.ID(), number}
	if n.Event == Due {
		once.page = n.Key // a rung has one key for all its repetitions
	}
	t.mu.Lock()
	id, answered := t.answered[number]
	rung := slices.Contains(t.rung, once)
	t.mu.Unlock()
	if answered && id == n.ID() {
		return nil
	} else if rung && !n.isUrgent() {
		return errCalledOnce
	}
	err := t.callOrJoin(ctx, n, number)
	if !n.isUrgent() && mayHaveRung(err) {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.rung = append(t.rung[max(0, len(t.rung)+1-maxRung):], once)
	}
	return err
}

// callOrJoin calls a number, or shares the result of the call that it is getting. A less urgent
// call is hung up instead, or an officer could take an ACTUAL FLASH for the exercise on the
// display.
func (t *telephone) callOrJoin(ctx context.Context, n *Notice, number string) error {
	for ctx.Err() == nil {
		t.mu.Lock()
		c := t.calls[number]
		if c == nil {
			callCtx, hangUp := context.WithCancel(ctx)
			c = &sharedCall{notice: n, hangUp: hangUp, done: make(chan struct{})}
			t.calls[number] = c
			t.mu.Unlock()
			t.place(callCtx, c, number)
		} else {
			t.mu.Unlock()
		}
		outranks := n.outranks(c.notice)
		if outranks {
			c.hangUp()
		}
		select {
		case <-c.done:
		case <-ctx.Done():
			if c.notice != n {
				return ctx.Err()
			}
		}
		if !outranks && !c.abandoned {
			return c.err
		}
		if !outranks && c.notice == n {
			timing.Sleep(ctx, redialPause) // the more urgent page calls first
		}
	}
	return ctx.Err()
}

// place makes the call. For an urgent page, and to test that, it calls twice, because telephones
// let a second call from one number through do-not-disturb.
func (t *telephone) place(ctx context.Context, c *sharedCall, number string) {
	n := c.notice
	name := n.Status.String() + " " + n.Precedence.String() + " Hotline"
	if n.Event == Test {
		name = n.Status.String() + " Hotline"
	}
	name = n.withInstrument(name)
	dial := func() error {
		if err := t.exchange.AwaitTurn(ctx, n.isActualFlash()); err != nil {
			return err
		}
		// After a panic the call must still be marked as done, or the number would stay busy.
		return containPanic(func() error { return t.exchange.Call(ctx, number, name, n.Status == hotline.Actual) })
	}
	c.err = t.unlessRefused(n, number, dial)
	if missedCall(c.err) && (n.isUrgent() || n.Event == Test) && timing.Sleep(ctx, redialPause) {
		c.err = t.unlessRefused(n, number, dial)
	}
	c.abandoned = c.err != nil && ctx.Err() != nil
	c.hangUp()
	t.mu.Lock()
	defer t.mu.Unlock()
	if mayHaveRung(c.err) {
		t.worked = time.Now()
	}
	delete(t.calls, number)
	close(c.done)
}

// unlessRefused runs request, unless the exchange has lately refused the login for this number.
func (t *telephone) unlessRefused(n *Notice, number string, request func() error) error {
	t.mu.Lock()
	earlier, worked := []refusal{t.refusals[wholeAccount], t.refusals[number]}, t.worked
	t.mu.Unlock()
	for _, r := range earlier {
		until := r.at.Add(loginPause)
		loginWorks := errors.Is(r.err, errForbidden) && worked.After(r.at)
		if n.isUrgent() && (loginWorks || errors.Is(r.err, errForbiddenForNow)) {
			until = r.at.Add(urgentPause)
		}
		if time.Now().Before(until) {
			return fmt.Errorf("%w (not tried again before %s)", r.err, until.UTC().Format("15:04:05 UTC"))
		}
	}
	err := request()
	switch {
	case errors.Is(err, errPassword):
		number = wholeAccount
	case errors.Is(err, errForbidden) || errors.Is(err, errForbiddenForNow) || errors.Is(err, errCallLogin):
		// Perhaps only this number is barred, so the other officers are still called.
	default:
		return err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.refusals[number] = refusal{err, time.Now()}
	return err
}

func (t *telephone) endPause(number string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.refusals, number)
}

// outranks reports whether n is more urgent than other.
func (n *Notice) outranks(other *Notice) bool {
	if actual := n.Status == hotline.Actual; actual != (other.Status == hotline.Actual) {
		return actual
	}
	return n.Precedence < other.Precedence
}
