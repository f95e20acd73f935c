package hotline

import (
	"bytes"
	"crypto/sha256"
)

// EntryPage records a page, the alarm sent to the officers on a rung. One entry records the intent
// to page, a later one the outcome (SPEC §6.10).
const EntryPage EntryType = 10

// Limits of page entries.
const (
	maxPageRoutes   = MaxTargets
	maxPageAttempts = maxPageRoutes * MaxChannels
)

// PageKey identifies all page messages about one due entry, so that a channel can deduplicate them.
type PageKey [16]byte

// PageKeyOf returns the key of the page for the due entry at index (SPEC §6.10).
func PageKeyOf(convention ID, party Party, generation, index uint64) (k PageKey) {
	sum := sha256.Sum256(MustMarshal([]any{"hotline/page", convention, party, generation, index}))
	copy(k[:], sum[:])
	return k
}

// Page is the content of EntryPage. It records either the intent to page, with Routes set, or the
// outcome, with End set.
type Page struct {
	Due      uint64        `cbor:"1,keyasint"` // index of the due entry
	Key      []byte        `cbor:"2,keyasint"` // the bytes of a PageKey
	Repeat   uint64        `cbor:"3,keyasint"` // number of the repeated page; 0 for the first alarm
	Routes   []PageRoute   `cbor:"4,keyasint,omitempty"`
	End      PageEnd       `cbor:"5,keyasint,omitempty"`
	Node     string        `cbor:"6,keyasint,omitempty"` // the node that tried its channels
	Attempts []PageAttempt `cbor:"7,keyasint,omitempty"`
}

// PageRoute lists officers that are paged together, and the channels to try in order.
type PageRoute struct {
	_        struct{} `cbor:",toarray"`
	Targets  []string // role names of the officers to page
	Channels []string
}

// PageAttempt sums up the attempts over one channel to reach one PageRoute, a set of officers who
// are paged together.
type PageAttempt struct {
	_       struct{} `cbor:",toarray"`
	Route   uint64   // index into the Routes of the logged intent to page
	Channel string
	Tries   uint64
	First   Time // time of the first attempt, by the clock of Node
	Last    Time
	Result  PageResult // result of the last attempt on this route
}

// PageEnd says whether a page reached all the officers that it was meant for.
type PageEnd uint8

const (
	PageDelivered PageEnd = 1 // every route had a channel that accepted the page
	// PagePartly means that a channel accepted the page on some routes, and all channels failed on
	// the others.
	PagePartly  PageEnd = 2
	PageFailed  PageEnd = 3 // all channels failed
	PageStopped PageEnd = 4 // the duty was done before every route had a result
)

func (e PageEnd) String() string {
	names := [...]string{"", "delivered", "partly delivered", "failed", "stopped"}
	if int(e) < len(names) {
		return names[e]
	}
	return "end"
}

// PageResult is the result of one attempt to send a page over one channel.
type PageResult uint8

const (
	PageTaken   PageResult = 1 // the channel accepted the page
	PageRefused PageResult = 2 // the channel refused, or could not be reached
	// PageTimedOut means that the channel did not answer in time. It may have accepted the page.
	PageTimedOut  PageResult = 3
	PageAbsent    PageResult = 4 // the node has no channel of that name
	PageBusy      PageResult = 5 // too many attempts were running
	PageCancelled PageResult = 6 // the duty was done, or the node was no longer the leader
)

func (r PageResult) String() string {
	names := [...]string{"", "taken", "refused", "timed-out", "absent", "busy", "cancelled"}
	if int(r) < len(names) {
		return names[r]
	}
	return "result"
}

// Validate checks the fields of a page entry, whether it records an intent or an outcome.
func (p *Page) Validate() error {
	if len(p.Key) != len(PageKey{}) || bytes.Equal(p.Key, make([]byte, len(PageKey{}))) {
		return Refuse(CodeMalformed, "a page needs a key of %d bytes", len(PageKey{}))
	}
	if p.Intent() {
		return p.checkIntent()
	}
	return p.checkOutcomeFields()
}

// Intent reports whether the entry records the intent to page, as opposed to the outcome.
func (p *Page) Intent() bool { return p.End == 0 }

func (p *Page) checkIntent() error {
	switch {
	case p.Node != "" || len(p.Attempts) > 0:
		return Refuse(CodeMalformed, "an intended page must not have attempts")
	case len(p.Routes) == 0 || len(p.Routes) > maxPageRoutes:
		return Refuse(CodeMalformed, "%d routes, 1 to %d are allowed", len(p.Routes), maxPageRoutes)
	}
	for i := range p.Routes {
		r := &p.Routes[i]
		if len(r.Targets) == 0 || len(r.Targets) > MaxTargets || len(r.Channels) == 0 || len(r.Channels) > MaxChannels {
			return Refuse(CodeMalformed, "route %d has %d targets and %d channels, 1 to %d and 1 to %d are allowed",
				i, len(r.Targets), len(r.Channels),
				MaxTargets, MaxChannels)
		}
		for _, name := range r.Targets {
			if !isValidRoleName(name) {
				return Refuse(CodeMalformed, "target %q is no role name", name)
			}
		}
		for _, name := range r.Channels {
			if !isValidRotaOrChannelName(name) {
				return Refuse(CodeMalformed, "%q is no name for a channel", name)
			}
		}
	}
	return nil
}

func (p *Page) checkOutcomeFields() error {
	switch {
	case p.End > PageStopped:
		return Refuse(CodeMalformed, "end %d", uint8(p.End))
	case len(p.Routes) > 0:
		return Refuse(CodeMalformed, "the outcome of a page must not repeat its routes")
	case len(p.Attempts) > maxPageAttempts:
		return Refuse(CodeMalformed, "%d attempts, at most %d", len(p.Attempts), maxPageAttempts)
	}
	if err := checkNodeNames([]string{p.Node}); err != nil {
		return err
	}
	for i := range p.Attempts {
		a := &p.Attempts[i]
		if a.Route >= maxPageRoutes || !isValidRotaOrChannelName(a.Channel) || a.Tries == 0 ||
			a.First <= 0 || a.Last <= 0 ||
			a.Result < PageTaken || a.Result > PageCancelled {
			return Refuse(CodeMalformed,
				"attempt %d needs a route, a channel, a number of tries, two times and a result", i)
		}
	}
	return nil
}
