package write

import (
	"context"
	"crypto/rand"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/elapsed"
	"example.org/hotline/ops/console/internal/planner"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/unsent"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/bystate"
	"example.org/hotline/ops/officer/view"
)

const (
	maxConfirmations = 64 // most pending confirmations; a new one evicts the oldest
	// A confirmation expires after this time, because its statement carries the time of issue.
	confirmationLifetime = 15 * time.Minute
)

// confirmation is a statement, draft or review that waits for this officer's signature, exactly as
// it will be signed.
type confirmation struct {
	Key         string // random id, used in URLs
	Says        string // one sentence that says what the officer is about to sign
	in          *session.Session
	made        time.Time
	message     *officer.Message       // of fresh
	after       func()                 // if set, runs once when the statement is sent
	fresh       *officer.Unsigned      // a new statement; nil for a draft or review
	then        *confirmation          // what the same button signs next, or nil
	isForMany   bool                   // then leads to the same act for further states
	draft       *view.Draft            // another officer's draft to release, or nil
	review      *officer.Review        // statements to acknowledge together, or nil
	inCase      *hotline.CaseID        // the case of review, or nil if that is of one party
	corrections []*casefile.Correction // those in review

	subject *session.DecryptedStatement // the statement that fresh acknowledges, if its body can be read
	back    string                      // where signing leads; "" for the usual place

	// proposal holds the answers of a final report that the desk has filled in, or is nil. Its
	// review has a field for the officer's own words.
	proposal *unsent.Form

	warning *plannedWarning // a warning of several statements, or nil
	flood   *plannedFlood   // requests to many states, or nil
	rota    *plannedRota    // a change of one or more ladders, or nil

	// form is the hash of the posted message that made this confirmation, or "". It lets
	// sendText recognise a repeated post.
	form string

	// outcome is the path of the page that shows the result, or nil until all is signed. It is read
	// without mu, which is held while a node is slow to answer.
	outcome atomic.Pointer[string]

	mu    sync.Mutex
	tried bool     // signing was attempted, so a retry no longer expires
	raw   [][]byte // the signed statements, kept for retries; nil for a draft
	sent  *view.Sent

	// shown is the review that the page last showed. Signing allows the addresses that it names.
	shown     atomic.Pointer[officer.SigningReview]
	reviewing sync.Mutex // a review adds to what its message knows
}

// plannedWarning is a warning that waits for the officer's signature.
type plannedWarning struct {
	*officer.Warning
	form *unsent.Form
}

// plannedFlood is an act with many states that waits for its drafter or its releaser.
type plannedFlood struct {
	*bystate.Table
	plan    *bystate.Plan    // nil for the releaser
	release *bystate.Release // nil for the drafter
	draft   string           // id of one of the drafts of release
	again   string           // path at which the act can be repeated

	// These allow a new plan with other ticks. log is nil unless the plan was made from one.
	log    *floodLog
	counts *bystate.Log
	choice bystate.Choice
}

// plannedRota is a change of the rota that waits for the authority's signature.
type plannedRota struct {
	*rotaForm
	Changes   []planner.Change
	Overtaken bool // another ladder came first, and this is the same change on top of it
	Zones     map[string]*time.Location
	begins    hotline.Time    // the first minute that changes
	ladders   []*confirmation // one for each ladder that changes
}

// ShownUntil returns the end of the rotas that are to be signed, or 0 if there are none.
func (p *plannedRota) ShownUntil() (until hotline.Time) {
	for _, c := range p.Changes {
		if c.Ladder.Ladder != nil {
			until = max(until, c.Until)
		}
	}
	return until
}

// signer returns the signer that allows what the officer has seen on the page.
func (s *confirmation) signer() *officer.Signer {
	if seen := s.shown.Load(); seen != nil {
		return s.in.Signer().Allowing(seen.Consent...)
	}
	return s.in.Signer()
}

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
		if s.form != "" && old.form == s.form {
			return old
		}
	}
	s.Key, s.made = rand.Text(), l.now()
	for next := s.then; next != nil; next = next.then {
		next.made = s.made
	}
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
	return nil, officer.Say(hotline.CodeStale, "", "sheet-gone")
}

// previewSignedStatement returns the statement to confirm, as it will be once this officer has
// signed.
func (s *confirmation) previewSignedStatement() (*hotline.Statement, hotline.Body) {
	if s.draft != nil {
		st := s.draft.Whole()
		st.Signed++
		return st, s.draft.Body
	}
	return s.fresh.Whole(), s.fresh.Body
}

// draftOrReferencedID returns the statement or draft that the officer is about to sign for, or
// zero.
func (s *confirmation) draftOrReferencedID() (id hotline.ID) {
	switch {
	case s.draft != nil:
		return s.draft.Statement.ID
	case s.fresh != nil && s.fresh.Whole().Header.Re != nil:
		return *s.fresh.Whole().Header.Re
	}
	return id
}

// send signs and sends the statement. If a colleague's report or a victim's news has come since the
// page was shown, it returns that instead. Further calls are idempotent.
func (s *confirmation) send(ctx context.Context, now time.Time) (*view.Sent, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.sent != nil {
		return s.sent, nil
	}
	if !s.tried && s.isExpired(now) {
		return nil, officer.Say(hotline.CodeStale, "", "sheet-old", "span", view.FormatDuration(confirmationLifetime))
	}
	if seen := s.shown.Load(); seen != nil && !s.tried {
		if first := s.in.Composer().ReviewAgain(ctx, seen); first != nil {
			return nil, first
		}
	}
	s.tried = true
	var err error
	if s.draft != nil {
		s.sent, err = s.signer().Release(ctx, s.draft)
		return s.sent, err
	}
	if s.raw == nil {
		if s.raw, err = s.signer().SignAll(s.fresh); err != nil {
			return nil, err
		}
	}
	key := ""
	if h := s.message.Hit; h != nil {
		key = h.Key
	}
	if s.sent, err = s.in.Signer().SendAll(ctx, s.raw, key); err == nil && s.after != nil {
		s.after()
	}
	return s.sent, err
}

// acknowledgeAll acknowledges the statements of the review. After an error, another call continues
// with the rest.
func (s *confirmation) acknowledgeAll(ctx context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	defer s.in.ScheduleRefresh()
	for part := s; part != nil; part = part.then {
		if _, err := s.in.Signer().AcknowledgeAll(ctx, part.review); err != nil {
			return err
		}
	}
	return nil
}

// needs returns what is read to show a confirmation, or to sign it.
func (s *confirmation) needs(signing bool) officer.Needs {
	switch {
	case s.review != nil || s.rota != nil || s.flood != nil || s.outcome.Load() != nil:
		return officer.Needs{}
	case s.warning != nil:
		return officer.NeedsOfWarning("")
	}
	st, body := s.previewSignedStatement()
	if signing && s.draft == nil { // its case was checked before it was shown
		return officer.NeedsToSign(&hotline.Header{Kind: st.Header.Kind}, nil)
	}
	return officer.NeedsToSign(&st.Header, body)
}

func (s *confirmation) isExpired(now time.Time) bool {
	return elapsed.Between(s.made, now) > confirmationLifetime
}
