package web

import "example.org/hotline/hotline"

// Withdrawal is the data of the part "withdrawal": the button that withdraws a draft.
type Withdrawal struct {
	Action          string
	Open            bool // the button is not folded away
	AssessmentStays bool // the draft is a warning, whose assessment is in our log already
}

// NewWithdrawal returns the button that withdraws a draft under a convention.
func NewWithdrawal(instrument string, draft *hotline.Statement, open bool) *Withdrawal {
	return &Withdrawal{Action: "/withdraw/" + instrument + "/" + draft.ID.String(), Open: open,
		AssessmentStays: draft.Header.Kind == hotline.KindAlert}
}
