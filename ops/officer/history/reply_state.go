package history

import (
	"slices"

	"example.org/hotline/hotline"
)

// ReplyState is the progress of the requests to one party: the outcomes that it has reported, and
// whether the asking party has confirmed that the traffic ended.
type ReplyState struct {
	Party     hotline.Party        `json:"party"`
	Outcomes  []Outcome            `json:"outcomes"`
	Reply     *hotline.ID          `json:"reply,omitempty"` // the final reply, or else the newest
	Final     bool                 `json:"final"`
	Preserved hotline.Time         `json:"preserved,omitempty"`
	LeadsTo   hotline.Party        `json:"leads_to,omitempty"`
	Ground    string               `json:"ground,omitempty"`
	Traffic   hotline.Confirmation `json:"confirms,omitempty"`
	TLP       hotline.TLP          `json:"tlp,omitempty"` // the strictest label of the replies and the confirmation
	// OwnRefusal is set in a result to pass back, if a refusal in it is not the further party's.
	OwnRefusal bool `json:"-"`
	// AsNotFound holds those results of further parties that we report to the asker as "not found".
	// That is their own "not found", and also "not our network".
	AsNotFound []hotline.Result `json:"-"`
	// Earlier has, beside a refusal, the last further state and date of preservation that a reply
	// named. A refusal that is passed back replaces those outcomes, but does not make them untrue.
	Earlier hotline.Reply `json:"-"`
}

// Outcome is a request with its result, which is zero while the request is open.
type Outcome struct {
	Request hotline.Request `json:"request"`
	Result  hotline.Result  `json:"result,omitempty"`
}

// AnyRequestHasResult reports whether any request has the result r.
func (x *ReplyState) AnyRequestHasResult(r hotline.Result) bool {
	return slices.ContainsFunc(x.Outcomes, func(o Outcome) bool { return o.Result == r })
}
