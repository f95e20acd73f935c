package page

import (
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"
)

// The errors of this file tell callers in other packages what a failure means. They ask for the
// methods, as for Timeout.

// addressError is a service's refusal to reach the address of some officers. The daily test cannot
// find it, because that goes to another address, or rings nobody.
type addressError struct {
	error
	officers []string
}

func (e addressError) Unwrap() error       { return e.error }
func (e addressError) Unreached() []string { return e.officers }

// refusedAddress marks err as the refusal of r's address, if the notice is for r's officers.
func (n *Notice) refusedAddress(r recipient, err error) error {
	if len(n.Targets) == 0 || n.Event == Over || r.address == "" {
		return err
	}
	return addressError{err, r.officers}
}

// pausedError is a refusal after which the channel may leave the address alone for a while. A
// caller who learns that the address works again ends that pause.
type pausedError struct {
	error
	end func()
}

func (e pausedError) Unwrap() error { return e.error }
func (e pausedError) EndPause()     { e.end() }

// unsureError is the failure of an attempt whose notice may reach somebody all the same. A caller
// who retries without end would send them ever more copies.
type unsureError struct{ error }

func (e unsureError) Unwrap() error { return e.error }
func (unsureError) MayHaveArrived() {}

// unsureIf marks the failure of an attempt that may have got through to some of its addresses.
func unsureIf(mayHaveArrived bool, err error) error {
	if err == nil || !mayHaveArrived {
		return err
	}
	return unsureError{err}
}

// refusalPauses keeps a channel from repeating a request that its service has refused. The zero
// value is ready to use.
type refusalPauses struct {
	mu     sync.Mutex
	latest map[string]refusal // by address
}

// unlessRefused runs request, unless the service has lately answered 4xx for this address.
func (p *refusalPauses) unlessRefused(address string, request func() error) error {
	p.mu.Lock()
	r := p.latest[address]
	p.mu.Unlock()
	if !time.Now().Before(r.at.Add(loginPause)) {
		r = refusal{request(), time.Now()}
		if e, ok := errors.AsType[statusError](r.err); !ok || e.code/100 != 4 || e.code == http.StatusTooManyRequests {
			return r.err
		}
		p.set(address, r)
	}
	return pausedError{fmt.Errorf("%w (not tried again before %s)", r.err, r.at.Add(loginPause).UTC().Format("15:04:05 UTC")),
		func() { p.set(address, refusal{}) }}
}

func (p *refusalPauses) set(address string, r refusal) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.latest == nil {
		p.latest = map[string]refusal{}
	}
	p.latest[address] = r
}

// contentError is a server's final refusal of what an item holds. It may take other items.
type contentError struct{ error }

func (e contentError) Unwrap() error { return e.error }
func (contentError) ContentRefused() {}

// partialError says that an item has reached some addresses, and the others refuse it for good.
type partialError struct{ error }

func (partialError) PartlyDelivered() {}
