package tally

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
)

// ClaimsNote warns that nobody has verified the outcomes. It is printed with every count of
// requests.
const ClaimsNote = "Outcomes and confirmations are claims of the parties. Nobody has checked them."

// Requests counts what inquiries requested, and what the parties claim came of it (CORE §6.17 and
// SPEC §6.17).
type Requests struct {
	Note   string         `json:"note"`
	Counts []RequestCount `json:"counts"`
	// requests left out, because there are too many rows
	More uint64 `json:"more,omitempty"`
}

// RequestCount counts the requests of one sort and status from one party to another. Count is the
// sum of the seven numbers from Done to Withdrawn.
type RequestCount struct {
	Status   string        `json:"status"`
	Party    hotline.Party `json:"party"` // the party that was asked
	Asker    hotline.Party `json:"asked_by"`
	Request  string        `json:"request"`
	Count    uint64        `json:"count"`
	Done     uint64        `json:"done"`
	NotFound uint64        `json:"not_found"`
	NotOurs  uint64        `json:"not_our_network"`
	LeadsOn  uint64        `json:"leads_on"`
	Refused  uint64        `json:"refused"`
	// NoOutcome counts the requests that have no outcome by the end of the logs.
	NoOutcome uint64 `json:"no_outcome"`
	// Withdrawn counts the requests that were retracted before they had an outcome. For one that
	// was passed on, the retraction of the victim's request counts too.
	Withdrawn uint64 `json:"withdrawn"`
	// Ended and Continues count the requests after which the asking party reported that the traffic
	// ended or continues, whatever outcome the asked party gave.
	Ended     uint64 `json:"traffic_ended"`
	Continues uint64 `json:"traffic_continues"`
	// Disputed counts requests to stop traffic that the asked party called done, while the asker
	// has said since that the traffic continues. Taking back the "done" changes nothing.
	Disputed uint64 `json:"done_but_continues"`
}

// Numbers returns the counts in the order of the fields.
func (g *RequestCount) Numbers() []uint64 {
	return []uint64{g.Count, g.Done, g.NotFound, g.NotOurs, g.LeadsOn, g.Refused, g.NoOutcome, g.Withdrawn,
		g.Ended, g.Continues, g.Disputed}
}

// CountRequests counts the requests of inquiries issued in [from, until), in at most maxRows rows.
// It returns nil if there are none.
func CountRequests(r *audit.Report, from, until hotline.Time, maxRows uint64) (*Requests, error) {
	out, groups := &Requests{Note: ClaimsNote}, Groups[RequestCount]{limit: maxRows}
	for s, err := range r.RequestStates() {
		if err != nil {
			return nil, err
		}
		if s.Issued < from || s.Issued >= until {
			continue
		}
		key := RequestCount{Status: s.Status.String(), Party: s.Asked, Asker: s.Asker, Request: s.Request.String()}
		if g, _ := groups.GetOrAdd(key); g != nil {
			g.add(&s)
		} else {
			out.More++
		}
	}
	if len(groups.list) == 0 {
		return nil, nil
	}
	order := hotline.FactCodes["request"]
	out.Counts = groups.Sorted(func(a, b RequestCount) int {
		return cmp.Or(CompareActualFirst(a.Status, b.Status), cmp.Compare(a.Party, b.Party), cmp.Compare(a.Asker, b.Asker),
			cmp.Compare(slices.Index(order, a.Request), slices.Index(order, b.Request)))
	})
	return out, nil
}

func (g *RequestCount) add(s *audit.RequestState) {
	g.Count++
	results := [...]*uint64{&g.NoOutcome, hotline.ResultDone: &g.Done, hotline.ResultNotFound: &g.NotFound,
		hotline.ResultNotOurs: &g.NotOurs, hotline.ResultLeadsOn: &g.LeadsOn, hotline.ResultRefused: &g.Refused}
	if s.Withdrawn || s.Lapsed {
		g.Withdrawn++
	} else {
		*results[s.Result]++
	}
	switch s.Confirms {
	case hotline.TrafficEnded:
		g.Ended++
	case hotline.TrafficContinues:
		g.Continues++
		if s.DoneBefore {
			g.Disputed++
		}
	}
}

// ByStatus returns the rows that fit into the HTML report, with a table for each status.
func (r *Requests) ByStatus() []StatusPart[RequestCount] {
	return SplitByStatus(r.Counts[:min(len(r.Counts), MaxTableRows)], func(g *RequestCount) string { return g.Status })
}

// OmittedRequests returns the number of requests that the HTML report omits.
func (r *Requests) OmittedRequests() uint64 {
	n := r.More
	for _, g := range r.Counts[min(len(r.Counts), MaxTableRows):] {
		n += g.Count
	}
	return n
}

// countRequestsToParty counts the ACTUAL requests to a party in [from, until), for the record of
// its conduct that comes with a question (SPEC §4.36).
func countRequestsToParty(r *audit.Report, p hotline.Party,
	from, until hotline.Time) ([]hotline.RequestCountRow, error) {
	// There are at most 72 combinations of request, result and confirmation, so GetOrAdd never
	// returns nil here.
	var groups Groups[hotline.RequestCountRow]
	for s, err := range r.RequestStates() {
		if err != nil {
			return nil, err
		}
		if s.Asked == p && s.Status == hotline.Actual && !s.Withdrawn && s.Issued >= from && s.Issued < until {
			g, _ := groups.GetOrAdd(hotline.RequestCountRow{Request: s.Request, Result: s.Result,
				Confirms: s.Confirms})
			g.Count++
		}
	}
	if len(groups.list) == 0 {
		return nil, nil
	}
	return groups.Sorted(hotline.RequestCountRow.Compare), nil
}
