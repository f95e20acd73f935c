package desk

// EventsRequest requests the events that follow a cursor. They are derived from the log, so every
// node gives the same ones.
type EventsRequest struct {
	// After is the cursor of an event, or EventsView.Next; empty means the start of the log.
	After string `cbor:"1,keyasint,omitempty"`
	// Wait lets the node hold the request for a few seconds if no event follows the cursor yet.
	Wait bool `cbor:"2,keyasint,omitempty"`
}

// EventsView holds the next events in log order.
type EventsView struct {
	Events []Event `cbor:"1,keyasint,omitempty"`
	// Next is the cursor for the next request. It also advances over log entries that produce no
	// event.
	Next string `cbor:"2,keyasint,omitempty"`
	// More reports whether the log has entries after Next.
	More bool `cbor:"3,keyasint,omitempty"`
}
