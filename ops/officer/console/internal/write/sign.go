package write

import (
	"maps"
	"slices"

	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/review"
)

// What is signed is what was shown. An act is prepared once and kept in a confirmation. Its review
// shows the kept act, and [request.sign] signs the kept act. A post only names it: words or ticks
// that differ lead to a new act with its own review. Nothing else makes a part sign itself.
//
// A post can change only these: the words of a proposedReport, the form of a plannedWarning, and the
// ticks of a plannedFlood. officer.Act says when an act is too old, and what a retry sends.

// sign signs and sends an act, and redirects to the result. Posting twice does so once.
func (r *request) sign(c *confirmation, from entrance) (*web.Response, error) {
	if review, err := from.revise(r, c); review != nil || err != nil {
		return review, err
	}
	if c.outcome.Load() != nil {
		return r.leadToOutcome(c), nil
	}
	if r.Site.Lock.IsLockedForConvention(c.in.Name) {
		if question, err := from.askPassphrase(r, c); question != nil || err != nil {
			return question, err
		}
	}
	r.Site.Lock.UnlockForConvention(c.in.Name)
	if err := r.signParts(c); err != nil {
		return c.act.refused(r, c, err)
	}
	return r.leadToOutcome(c), nil
}

// signParts signs the parts that are not signed yet, and stores the outcome. It stops at the first
// that fails.
func (r *request) signParts(c *confirmation) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, x := range c.act.parts() {
		p := x.state()
		if p.done {
			continue
		}
		if err := x.sign(r, c, review.Consent{Shown: p.shown.Load()}); err != nil {
			return err
		}
		p.done = true
	}
	c.outcome.Store(new(c.act.outcome(r, c)))
	return nil
}

// entrance is a page with a button that signs. Each method returns nil if signing can go on, and
// otherwise the page that the officer gets instead.
type entrance interface {
	// revise leads to a review unless the page has shown all that would be signed.
	revise(r *request, c *confirmation) (*web.Response, error)
	// askPassphrase is called at a locked desk.
	askPassphrase(r *request, c *confirmation) (*web.Response, error)
}

// fromReview is the page of a confirmation. Only it has a field for the passphrase.
type fromReview struct{}

func handleSignAndSend(r *request) (*web.Response, error) {
	c, err := r.signing.confirmations.find(r.PathValue("sheet"))
	if err != nil {
		return nil, err
	}
	result, err := r.sign(c, fromReview{})
	if err == nil && c.outcome.Load() != nil {
		if review, err := r.reviewAnswerAboutEnd(c.in); review != nil || err != nil {
			return review, err
		}
	}
	return result, err
}

func (fromReview) revise(r *request, c *confirmation) (*web.Response, error) {
	return c.act.revise(r, c)
}

func (fromReview) askPassphrase(r *request, c *confirmation) (*web.Response, error) {
	if open, failure := r.Unlock(c.in); !open {
		return r.showConfirmation(c, failure), nil
	}
	return nil, nil
}

// fromButton is a compose box, or a button beside all that it signs for. The statement is made from
// the post itself, so the officer has seen everything but its cautions.
type fromButton struct{}

// signAtOnce signs a statement without a review, unless it needs one. post identifies the request,
// so that a repeated one finds the first statement.
func (r *request) signAtOnce(i *session.Session, a act, post string) (*web.Response, error) {
	return r.sign(r.signing.confirmations.add(&confirmation{in: i, act: a, post: post}), fromButton{})
}

func (fromButton) revise(r *request, c *confirmation) (*web.Response, error) {
	if c.outcome.Load() != nil {
		return nil, nil // The cautions would be about sending it a second time.
	}
	for _, x := range c.act.parts() {
		s, isNew := x.(*newStatement)
		if !isNew {
			return web.Redirect(c.path()), nil
		}
		if found, err := s.review(r); err != nil || found.Asks(review.Consent{}) {
			return web.Redirect(c.path()), nil
		}
	}
	return nil, nil
}

func (fromButton) askPassphrase(_ *request, c *confirmation) (*web.Response, error) {
	return web.Redirect(c.path()), nil
}

// fromWarningForm is the form of a warning that has shown its whole plan.
type fromWarningForm struct {
	shown         *session.UnsentForm // the form from which the plan was made
	postedURL     string
	postedAnswers form.Answers
	// planAgain takes the post as one that signs nothing, which leads to a new review.
	planAgain func() (*web.Response, error)
}

func (e fromWarningForm) revise(r *request, c *confirmation) (*web.Response, error) {
	isAsShown := e.shown.URL() == e.postedURL && maps.EqualFunc(e.shown.Answers, e.postedAnswers, slices.Equal)
	if isAsShown && officer.CheckActAge(c.made, r.Site.Now()) == nil {
		return nil, nil
	}
	return e.planAgain()
}

func (e fromWarningForm) askPassphrase(*request, *confirmation) (*web.Response, error) {
	return e.planAgain()
}
