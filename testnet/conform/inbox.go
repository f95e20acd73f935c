package conform

import (
	"bytes"
	"context"
	"fmt"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/light"
)

// maxQuestions limits the inbox. A peer that keeps to the terms needs hours to fill it.
const maxQuestions = 1 << 13

// inbox holds every question that the peer has asked.
type inbox struct {
	abort context.CancelCauseFunc

	mu     sync.Mutex
	list   []*light.Exchange
	grown  chan struct{}           // closed and replaced with each question
	tamper map[hotline.ID]tamperer // by the statement that a delivery refers to
	files  map[hotline.ID]tamperer // by the hash of the sealed file
}

// tamperer changes the answer to a question. It runs under the inbox's lock.
type tamperer func(*light.Exchange)

func newInbox(abort context.CancelCauseFunc) *inbox {
	return &inbox{abort: abort, grown: make(chan struct{}), tamper: map[hotline.ID]tamperer{},
		files: map[hotline.ID]tamperer{}}
}

func (in *inbox) observe(x *light.Exchange) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if len(in.list) == maxQuestions {
		in.abort(fmt.Errorf("the node has asked more than %d questions: look for a retry without a pause", maxQuestions))
		return
	}
	switch st, file := x.Statement, x.Question.File; {
	case x.Err != nil:
	case st != nil && st.Header.Re != nil && in.tamper[*st.Header.Re] != nil:
		in.tamper[*st.Header.Re](x)
	case file != nil && in.files[file.Name] != nil:
		in.files[file.Name](x)
	}
	in.list = append(in.list, x)
	close(in.grown)
	in.grown = make(chan struct{})
}

// tamperWith passes each valid delivery that refers to re through t, or no longer if t is nil.
func (in *inbox) tamperWith(re hotline.ID, t tamperer) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.tamper[re] = t
}

// serveFile has t answer the questions for a sealed file.
func (in *inbox) serveFile(name hotline.ID, t tamperer) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.files[name] = t
}

// questions returns the questions so far, and a channel that the next one closes.
func (in *inbox) questions() ([]*light.Exchange, <-chan struct{}) {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.list, in.grown
}

// await returns the first question that matches, among those that came after the given one, or
// among all if that is nil. A match that broke a rule is an error.
func (s *session) await(ctx context.Context, what string, after *light.Exchange,
	matches func(*light.Exchange) bool) (*light.Exchange, error) {
	return s.awaitIn(ctx, s.inbox, what, after, matches)
}

func (s *session) awaitIn(ctx context.Context, in *inbox, what string, after *light.Exchange,
	matches func(*light.Exchange) bool) (*light.Exchange, error) {
	ctx, cancel := context.WithTimeout(ctx, s.Wait)
	defer cancel()
	missing := fmt.Errorf("none within %v", s.Wait)
	for seen := 0; ; {
		list, grown := in.questions()
		for _, x := range list[seen:] {
			switch {
			case x == after:
				after = nil
			case after != nil:
			case matches(x):
				return x, expected(what, x.Err)
			case x.Err != nil: // it may be the awaited one, too broken to be recognized
				missing = fmt.Errorf("none within %v; the last question that the tester refused: %w", s.Wait, x.Err)
			}
		}
		seen = len(list)
		select {
		case <-grown:
		case <-ctx.Done():
			return nil, expected(what, missing)
		}
	}
}

// delivers matches the deliveries of a kind that refer to re, or all of them if re is nil.
func delivers(kind hotline.Kind, re *hotline.Statement) func(*light.Exchange) bool {
	return func(x *light.Exchange) bool {
		if x.Statement == nil || x.Statement.Header.Kind != kind {
			return false
		}
		return re == nil || x.Statement.Header.Re != nil && *x.Statement.Header.Re == re.ID
	}
}

// offers matches the offers of a document.
func offers(document []byte) func(*light.Exchange) bool {
	return func(x *light.Exchange) bool { return bytes.Equal(x.Question.Document, document) }
}

// awaitStatement returns the peer's first statement of a kind, with its body. If re is not nil, the
// statement refers to it and must have its status.
func (s *session) awaitStatement(ctx context.Context, kind hotline.Kind,
	re *hotline.Statement) (*hotline.Statement, hotline.Body, error) {
	what := "a statement of the kind " + kind.String()
	if re != nil {
		what += " that refers to " + re.ID.Short()
	}
	x, err := s.await(ctx, what, nil, delivers(kind, re))
	if err != nil {
		return nil, nil, err
	}
	body, err := s.us.Read(x.Statement)
	if err != nil {
		return nil, nil, expected(what+", with a readable body", err)
	}
	if re != nil {
		err = same(what+", with the status", re.Header.Status, x.Statement.Header.Status)
	}
	return x.Statement, body, err
}

// questions judges what no other check waited for. Checkpoints belong to the level record.
func (s *session) questions(context.Context) error {
	list, _ := s.inbox.questions()
	for _, x := range list {
		switch {
		case x.Err == nil || x.Question.Checkpoint != nil:
		case x.Statement != nil:
			return expected(fmt.Sprintf("a valid delivery of %s %s", x.Statement.Header.Kind, x.Statement.ID.Short()), x.Err)
		default:
			return expected("a valid question", x.Err)
		}
	}
	return nil
}
