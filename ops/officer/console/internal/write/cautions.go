package write

import (
	"slices"

	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/ops/officer/words"
)

// cautions is the data of the templates "cautions" and "grave". The console adds none of its own.
type cautions struct {
	Instrument string           // for the link to an advance notice
	List       []review.Caution // shown above the statement
	Grave      []review.Caution // shown at the button
}

// reviewFormatter returns the formatter for what an officer reads before signing.
func (r *request) reviewFormatter() *words.Formatter { return r.FormatterWith(words.ShortTimes) }

// showReview is newCautions for the review of a part. Signing that part then passes its doubts.
func (r *request) showReview(of part, review *review.Review) cautions {
	of.state().shown.Store(review)
	return r.newCautions(review)
}

// newCautions returns the cautions of a review in the words of the desk.
func (r *request) newCautions(review *review.Review) (c cautions) {
	c.Instrument = review.Instrument
	for _, x := range review.Cautions {
		if x.Text = codebook.Sentence(x.Text); x.Grave() {
			c.Grave = append(c.Grave, x)
		} else {
			c.List = append(c.List, x)
		}
	}
	return c
}

// add adds the cautions of another statement under the same signature, each only once.
func (c *cautions) add(more cautions) {
	c.Instrument = more.Instrument
	for _, x := range more.List {
		if !slices.Contains(c.List, x) {
			c.List = append(c.List, x)
		}
	}
	c.Grave = append(c.Grave, more.Grave...)
}

// without returns the cautions that a page does not show in a place of their own.
func (c cautions) without(code string) cautions {
	c.List = slices.DeleteFunc(slices.Clone(c.List), func(x review.Caution) bool { return string(x.Code) == code })
	return c
}
