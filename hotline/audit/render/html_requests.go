package render

import (
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/tally"
)

// maxCaseRequests limits the requests that are listed under one case.
const maxCaseRequests = 24

// fillRequests counts all requests, and lists those of each shown case with their outcomes.
func (p *htmlReport) fillRequests() (err error) {
	if p.Requests, err = tally.CountRequests(p.Report, 0, hotline.LastTime+1, MaxPageGroups); err != nil {
		return err
	}
	cases := map[string]*caseTable{}
	for _, c := range p.Cases {
		_, id, _ := strings.Cut(c.Name, "/")
		cases[id] = c
	}
	for s, err := range p.RequestStates() {
		if err != nil {
			return err
		}
		if c := cases[s.Case.String()]; c != nil && len(c.Requests) < maxCaseRequests {
			c.Requests = append(c.Requests, s)
		} else if c != nil {
			c.More++
		}
	}
	return nil
}

// requestBadge is a labelled number in the HTML report: how many requests had one outcome. Group
// and Code select its text in the codebook. It has no colour, because it is a claim.
type requestBadge struct {
	Group, Code string
	// By is the party that claims this outcome, or empty if the auditor derived it.
	By    hotline.Party
	Count uint64
}

// requestBadges returns a badge for each outcome that occurs among the counted requests, followed
// by the asker's confirmations.
func requestBadges(g tally.RequestCount) (list []requestBadge) {
	for _, o := range []requestBadge{
		{"result", "done", g.Party, g.Done},
		{"result", "not-found", g.Party, g.NotFound},
		{"result", "not-our-network", g.Party, g.NotOurs},
		{"result", "leads-on", g.Party, g.LeadsOn},
		{"result", "refused", g.Party, g.Refused},
		{"audit", "requests-open", "", g.NoOutcome},
		{"outcome", "withdrawn", "", g.Withdrawn},
		{"confirmation", "ended", g.Asker, g.Ended},
		{"confirmation", "continues", g.Asker, g.Continues},
		{"audit", "requests-disputed", "", g.Disputed},
	} {
		if o.Count > 0 {
			list = append(list, o)
		}
	}
	return list
}
