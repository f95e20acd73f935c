package write

import (
	"crypto/rand"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/review"
)

// Signing holds what waits for the officer's signature.
type Signing struct {
	confirmations confirmations
	// warnings that can be signed straight from their form; each change of the form adds one
	previewedWarnings confirmations
	floods            floodLogs
}

// NewSigning returns an empty Signing, whose confirmations expire by the clock now.
func NewSigning(now func() time.Time) *Signing {
	return &Signing{confirmations: confirmations{now: now}, previewedWarnings: confirmations{now: now}}
}

// request is a request that can reach what waits for a signature.
type request struct {
	*web.Request
	signing *Signing
}

// DropAllOf removes all that was made from the state of a session.
func (s *Signing) DropAllOf(old *session.Session) {
	s.confirmations.dropAllOf(old)
	s.previewedWarnings.dropAllOf(old)
	s.floods.drop(s.floods.find(old))
}

// FetchAhead asks in one round trip for what is read to show or sign the confirmation that a
// request names, if it names one.
func (s *Signing) FetchAhead(r *web.Request) {
	if c, err := s.confirmations.find(r.PathValue("sheet")); err == nil && c.outcome.Load() == nil {
		c.in.Reader().Expect(r.Context(), c.act.needs(r.Method == http.MethodPost))
	}
}

// SubjectOf returns the statement or draft for which the officer is about to sign, or zero if the
// request names no confirmation.
func (s *Signing) SubjectOf(r *web.Request) (id hotline.ID) {
	c, err := s.confirmations.find(r.PathValue("sheet"))
	if err != nil {
		return id
	}
	return c.act.signsFor(&request{r, s})
}

// act is what one button signs.
type act interface {
	// show lays out the review.
	show(r *request, c *confirmation, frame signingPage) *web.Response
	// revise leads to a new review if the officer has changed something in this one. Otherwise it
	// returns nil.
	revise(r *request, c *confirmation) (*web.Response, error)
	// parts returns what is signed, in order.
	parts() []part
	// outcome returns the path of the page that follows once all parts are signed.
	outcome(r *request, c *confirmation) string
	// refused shows why a part was not signed.
	refused(r *request, c *confirmation, err error) (*web.Response, error)
	// needs returns what is read to show the act, or to sign it.
	needs(signing bool) query.Needs
	// signsFor returns the statement or draft for which the officer is about to sign, or zero.
	signsFor(r *request) hotline.ID
}

// part is a piece of an act that is checked and signed in one go. The caller of its methods holds
// the mutex of the confirmation.
type part interface {
	state() *progress
	// sign signs and sends the part. It is not called again after it has succeeded.
	sign(r *request, c *confirmation, given review.Consent) error
}

func partsOf[P part](list []P) (parts []part) {
	for _, p := range list {
		parts = append(parts, p)
	}
	return parts
}

// progress says how far a part has come.
type progress struct {
	// shown is the review that the officer last saw, or nil. Signing passes its doubts.
	shown atomic.Pointer[review.Review]
	done  bool
}

func (p *progress) state() *progress { return p }

// signingPage is what every confirmation page has.
type signingPage struct {
	Instrument string
	Failure    *fault.Failure // why the last attempt failed, or nil
	Button     signButton
}

// signButton is the data of the part "sign", the button that ends every confirmation page.
type signButton struct {
	Key        string
	Act        string          // the words of the button
	Back       string          // where the officer goes instead of signing
	Passphrase *web.Passphrase // nil unless the desk is locked
	Status     hotline.Status  // of a statement that the officer writes or releases, or zero
}

const maxConfirmations = 64 // most pending confirmations; a new one evicts the oldest

// confirmation keeps an act from its review until the officer has signed it.
type confirmation struct {
	Key  string // random id, used in URLs
	in   *session.Session
	act  act
	made time.Time
	post string // identifies the request that has made the act and signs it at once, or ""

	mu sync.Mutex // held while the act is signed
	// outcome is the path of the page that shows the result, or nil until all is signed. It is read
	// without mu, which is held while a node is slow to answer.
	outcome atomic.Pointer[string]
}

func (c *confirmation) path() string { return "/sheet/" + c.Key }

// confirmations holds the newest confirmations, the oldest first.
type confirmations struct {
	now  func() time.Time
	mu   sync.Mutex
	list []*confirmation
}

// add stores and returns a new confirmation. For a repeated post it returns the earlier
// confirmation instead.
func (l *confirmations) add(s *confirmation) *confirmation {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, old := range l.list {
		if s.post != "" && old.post == s.post {
			return old
		}
	}
	s.Key, s.made = rand.Text(), l.now()
	l.list = append(l.list, s)
	l.list = slices.Clone(l.list[max(0, len(l.list)-maxConfirmations):])
	return s
}

// dropAllOf removes the confirmations that were made from a session's state.
func (l *confirmations) dropAllOf(old *session.Session) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.list = slices.DeleteFunc(l.list, func(s *confirmation) bool { return s.in.SharesState(old) })
}

func (l *confirmations) find(key string) (*confirmation, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, s := range l.list {
		if s.Key == key {
			return s, nil
		}
	}
	return nil, fault.Say(hotline.CodeStale, "", "sheet-gone")
}
