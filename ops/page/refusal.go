package page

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

// contentError is a server's final refusal of what an item holds. It may take other items.
type contentError struct{ error }

func (e contentError) Unwrap() error { return e.error }
func (contentError) ContentRefused() {}

// partialError says that an item has reached some addresses, and the others refuse it for good.
type partialError struct{ error }

func (partialError) PartlyDelivered() {}
