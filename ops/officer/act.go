package officer

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/words"
)

// Act is what an officer signs at one time, and the only way to sign a statement. What is signed is
// what was reviewed: an act is prepared once, and other answers make another act.
//
// Acts differ in these points:
//
//	prepared by        too old after ActLifetime  a second call of Sign
//	Prepare…           until it is tried          sends the same bytes
//	PrepareRelease     until it is tried          releases the same drafts
//	Prepare…Ack        never                      goes on with the rest
//	PlanWarning        always                     is refused: plan what is missing
//
// A statement that was tried may be in the log already, and only the same statement settles that.
// Acknowledgements in bulk get their time of issue when they are signed.
//
// An act is safe for concurrent use, but read what became of its parts only after Sign.
type Act struct {
	Parts []*Part
	// IsOfFlood is set for an act of package flood, which looks for news for all states at once.
	IsOfFlood bool
	// Resends is the lost statement that an act of [Session.PrepareResend] sends again.
	Resends hotline.ID

	session *Session
	steps   steps
	made    time.Time

	reviewing sync.Mutex // a review adds to what the messages know
	review    atomic.Pointer[review.Review]
	signing   sync.Mutex
	tried     bool // a part has been signed, so our group may have it
}

// Part is one statement of an act, with those that are made from it: its copies for further
// addressees, and the retractions of a correction.
type Part struct {
	// A new statement has the first two, and a draft to release the third.
	Message  *compose.Message
	Unsigned *Unsigned
	Draft    *history.Draft

	Skipped bool        // set it to leave a draft waiting
	Sent    *words.Sent // nil until our group has it
	Err     error       // why the last attempt has not sent it

	signed [][]byte
}

// steps is what differs between the kinds of act.
type steps interface {
	review(ctx context.Context, a *Act, p *words.Formatter) (*review.Review, error)
	// sign signs and sends the parts that are not sent yet. r is the act's newest review.
	sign(ctx context.Context, a *Act, r *review.Review, given review.Consent) error
	expires(tried bool) bool
}

// Doubts returns the codes of the cautions that can stop an act.
func Doubts() []string { return hotline.Strings(review.Doubts) }

// ActLifetime is how long an act waits for its signature. Its statements carry the time at which it
// was prepared.
const ActLifetime = 15 * time.Minute

// ErrOutdated is the cause of a failure of [Act.Sign] after which a person should review the act
// anew: it is too old, or there is news. Nothing was signed.
var ErrOutdated = errors.New("the review is out of date")

// CheckActAge refuses what was prepared at made, if that is longer ago than [ActLifetime].
func CheckActAge(made, now time.Time) error {
	if timing.Between(made, now) <= ActLifetime {
		return nil
	}
	return fault.WithCause(fault.Say(hotline.CodeStale, "", "sheet-old", "span", words.FormatDuration(ActLifetime)), ErrOutdated)
}

func (s *Session) newAct(kind steps, parts ...*Part) *Act {
	return &Act{Parts: parts, session: s, steps: kind, made: s.Now()}
}

// Review returns what the signer must see, as things are now, in the language of p.
func (a *Act) Review(ctx context.Context, p *words.Formatter) (*review.Review, error) {
	a.reviewing.Lock()
	defer a.reviewing.Unlock()
	r, err := a.steps.review(ctx, a, p)
	if err == nil {
		a.review.Store(r)
	}
	return r, err
}

// Sign signs the act and gives it to our group. It refuses a statement with a doubt that given does
// not pass. If a person has read a review, it first looks for news since then.
//
// After an error some parts may have been sent; see [Part].
func (a *Act) Sign(ctx context.Context, given review.Consent) error {
	a.signing.Lock()
	defer a.signing.Unlock()
	if a.steps.expires(a.tried) {
		if err := CheckActAge(a.made, a.session.Now()); err != nil {
			return err
		}
	}

	r := a.review.Load()
	if r == nil {
		var err error
		if r, err = a.Review(ctx, &words.Formatter{Book: codebook.Open(codebook.English)}); err != nil {
			return err
		}
	}
	// A second attempt would take our own statement for news.
	if given.Shown != nil && !a.tried && !a.IsOfFlood {
		if err := a.checkForNews(ctx, given.Shown); err != nil {
			return err
		}
	}
	err := a.steps.sign(ctx, a, r, given)
	a.tried = a.tried || slices.ContainsFunc(a.Parts, func(p *Part) bool { return p.signed != nil })
	return err
}

// checkForNews fails if a colleague has reported the same event while the officer read shown, or a
// victim has reported more traffic. It also fails if the question of a position has closed, or if
// the attack has changed on which we give our word.
func (a *Act) checkForNews(ctx context.Context, shown *review.Review) error {
	ctx, reads := desk.BeginAct(ctx)
	defer reads.End()
	for _, part := range a.Parts {
		// Another review would not show this news: the officer must read the case.
		if err := a.session.checkWordIsCurrent(ctx, part.Message); err != nil {
			return err
		}
	}

	c := a.session.Composer()
	news := review.FreshNews(shown, func(d *history.Draft) (*review.Check, error) {
		found, _, err := c.checkDraft(ctx, messageOfDraft(d), d)
		return found, err
	})
	if news == nil {
		news = review.Again(shown, &c.Profile, func(h *hotline.Header) history.Circumstances {
			return c.query.EarlierReports(ctx, h)
		})
	}

	// Another review would change nothing about a closed question.
	if news == nil || fault.Explain(news).Code == string(hotline.CodeNotOwed) {
		return news
	}
	return fault.WithCause(news, ErrOutdated)
}

// Sent returns the statements that our group has taken, in the order of the parts. It returns nil
// if there are none, and otherwise the first with the others in its field Further.
func (a *Act) Sent() *words.Sent {
	var all *words.Sent
	for _, part := range a.Parts {
		if part.Sent == nil {
			continue
		}
		first := *part.Sent
		first.Further = nil
		if all == nil {
			all = &first
		} else {
			all.Further = append(all.Further, &first)
		}
		all.Further = append(all.Further, part.Sent.Further...)
	}
	return all
}
