package tally

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
)

// A party that has lost its log rejects the replies in its earlier cases, and lets their deadlines
// pass. The counts keep all that as the logs have it. This file holds what a text must say beside
// them, so that it blames nobody for the loss.

// RejectedCount counts the replies that one asker's system rejected for one reason.
type RejectedCount struct {
	By     hotline.Party `json:"by"`
	Reason hotline.Code  `json:"reason"`
	Count  uint64        `json:"count"`
}

// addRejected notes whether a request without an outcome lacks it only because it was rejected.
func (f *Finding) addRejected(s *audit.RequestState) {
	if s.Rejected.Reason == "" {
		f.leftWaiting = withParty(f.leftWaiting, s.Asker)
		return
	}
	i := slices.IndexFunc(f.Rejected, func(x RejectedCount) bool { return x.By == s.Asker && x.Reason == s.Rejected.Reason })
	if i < 0 {
		i = len(f.Rejected)
		f.Rejected = append(f.Rejected, RejectedCount{By: s.Asker, Reason: s.Rejected.Reason})
	}
	f.Rejected[i].Count++
}

// withoutRejected returns f without the requests that f.Rejected counts. It does not change f.
func withoutRejected(f *Finding) *Finding {
	rest := *f
	for _, x := range f.Rejected {
		rest.Count -= min(rest.Count, x.Count)
	}
	if f.leftWaiting != nil { // a finding that was read from JSON has none
		rest.Others = f.leftWaiting
	}
	return &rest
}

// IsUnconfirmable reports whether, in every attack of a finding, the party said "done" to a victim
// that has lost the case. What withholds the all-clear is then that loss, so the party gets no
// mark.
func IsUnconfirmable(f *Finding) bool { return f.unconfirmable > 0 && f.unconfirmable == f.Count }

// addAfterLoss counts a deadline, if any of its parties had lost its log by then.
func (f *Finding) addAfterLoss(lost []hotline.Party) {
	if lost != nil {
		f.AfterLoss++
	}
	for _, p := range lost {
		f.Lost = withParty(f.Lost, p)
	}
}
