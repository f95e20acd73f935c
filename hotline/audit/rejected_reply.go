package audit

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
)

// RejectedReply is an outcome that a party sent, and the asker's system did not accept. It counts
// nowhere, but no text may say that the party gave none. The zero value means that there is none.
type RejectedReply struct {
	Result hotline.Result // 0 if the inquiry requests nothing
	Reason hotline.Code
}

// rejectedReply returns the newest reply that gives a request of q an outcome, if it was rejected.
// q may be nil.
func (rows caseRows) rejectedReply(q *casefile.Request, request hotline.Request) (found RejectedReply) {
	if q == nil {
		return found
	}
	reasons := map[addressed]hotline.Code{}
	for _, x := range rows {
		if x.RejectedAs != "" {
			reasons[addressed{x.ID, x.To}] = x.RejectedAs
		}
	}
	if len(reasons) == 0 {
		return found
	}
	versions := q.Versions()
	for _, x := range rows {
		reason, result := reasons[addressed{x.ID, x.To}], hotline.Result(x.Results[request])
		isReply := x.Kind == hotline.KindReply && x.Tendered && x.From == q.Asked && x.To == q.From &&
			slices.ContainsFunc(versions, func(v *casefile.Request) bool { return v.ID == x.Re })
		if isReply && (result != 0 || request == 0) {
			found = RejectedReply{result, reason}
		}
	}
	if found.Reason == "" {
		return RejectedReply{}
	}
	return found
}
