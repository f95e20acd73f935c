package check

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/view"
)

// FurtherAnswer is a further party's result for a request that we passed on.
type FurtherAnswer struct {
	Party hotline.Party
	view.Outcome
	Ground string // of a refusal
	Unsaid bool   // our reply gives another result or ground
}

// furtherAnswers returns what further parties have answered to the inquiry that a reply or a text
// refers to: each refusal, and each result that the reply states otherwise.
func (k *Known) furtherAnswers(h *hotline.Header, body hotline.Body) (list []FurtherAnswer) {
	if h.Re == nil || h.Kind != hotline.KindReply && h.Kind != hotline.KindText {
		return nil
	}
	ground := ""
	if n := hotline.AsReply(body).Ground; n != 0 {
		ground = hotline.FactCodes["ground"][n-1]
	}
	for _, c := range k.trail {
		onward := c.Find(c.ID.ID)
		if c.Origin() == nil || *c.Origin() != *h.Re || onward.Statement == nil || c.Retracted(onward) {
			continue
		}
		for _, theirs := range c.Progress(onward.Statement) {
			for _, o := range theirs.Outcomes {
				x, refused := FurtherAnswer{Party: theirs.Party, Outcome: o}, o.Result == hotline.ResultRefused
				if refused {
					x.Ground = theirs.Ground
				}
				x.Unsaid = o.Result != 0 && slices.ContainsFunc(h.Outcomes, func(ours hotline.Outcome) bool {
					return ours.Request == o.Request && (ours.Result != o.Result || refused && ground != x.Ground)
				})
				if refused || x.Unsaid {
					list = append(list, x)
				}
			}
		}
	}
	return list
}
