package flood

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/seq"
)

// maxEarlierRequests limits the recent requests of ours among which a later round looks for its
// cases. It covers two floods from every party.
const maxEarlierRequests = 2 * hotline.MaxParties

// matter tells the requests about one attack from others: they have its status, and one of its
// targets.
type matter struct {
	status  hotline.Status
	targets map[string]bool
}

// matter returns what the act is about. One that wants new cases shares that with no other request.
func (a *act) matter() matter {
	m := matter{a.Status, map[string]bool{}}
	for _, target := range slices.Concat(a.Targets, a.Aliases) {
		m.targets[target] = !a.NewCases
	}
	return m
}

// isIn reports whether a statement asks a single state about the matter, in our own name.
func (m matter) isIn(h *hotline.Header, body hotline.Body) bool {
	return slices.ContainsFunc(m.targetsIn(h, body), func(target string) bool { return m.targets[target] })
}

// targetsIn returns the targets about which a statement with the matter's status asks a single
// state, in our own name.
func (m matter) targetsIn(h *hotline.Header, body hotline.Body) []string {
	forwards := h.Case == nil && h.Re != nil
	if h.Kind != hotline.KindInquiry || h.Status != m.status || len(h.To) != 1 || forwards {
		return nil
	}
	return targetsOf(history.TrafficOf(body).Rows)
}

func targetsOf(rows []hotline.TrafficRow) []string {
	return seq.Without(seq.Unique(seq.Map(rows, func(row hotline.TrafficRow) string { return row.Target })), "")
}

// isDrafted reports whether a draft asks a state about the matter.
func (m matter) isDrafted(drafts []history.Draft, p hotline.Party) bool {
	return m.draftTo(drafts, p) != nil
}

// draftTo returns the first draft that asks a state about the matter, or nil.
func (m matter) draftTo(drafts []history.Draft, p hotline.Party) *hotline.Statement {
	for _, d := range drafts {
		if m.isIn(&d.Statement.Header, d.Body) && d.Statement.Header.To[0] == p {
			return d.Statement
		}
	}
	return nil
}

// countUndrafted counts the sources of some rows that no draft to a state about the matter names.
// The list of a draft is sealed, so a source that is only there counts too.
func (m matter) countUndrafted(drafts []history.Draft, p hotline.Party, rows []hotline.TrafficRow) int {
	lacking := map[string]bool{}
	for _, row := range rows {
		lacking[row.Source] = true
	}
	for n, d := range drafts {
		if !m.isDrafted(drafts[n:n+1], p) {
			continue
		}
		for _, row := range history.TrafficOf(d.Body).Rows {
			delete(lacking, row.Source)
		}
	}
	return len(lacking)
}

// earlierCase is a case in which we have asked a state about the same matter.
type earlierCase struct {
	*history.Case
	request *history.Entry
	// needsRequest is set if no request to stop is open: we have made none, it has had its last
	// reply, even one that was retracted, or we have since said that the traffic has ended. Only a
	// request starts a deadline.
	needsRequest bool
	// since is the time of the state's last answer, or of our last word if that came later. Traffic
	// before it is no news, and must not pass for traffic that goes on.
	since hotline.Time
}

// findEarlierCases returns the newest such case with each state.
func findEarlierCases(ctx context.Context, log *query.Log, m matter) (map[hotline.Party]*earlierCase, error) {
	return findCases(ctx, log, m.isIn)
}

// label returns the strictest label of our earlier requests about the matter, also of drafted ones,
// or 0 if there are none.
func (m matter) label(earlier map[hotline.Party]*earlierCase, drafts []history.Draft) (label hotline.TLP) {
	for _, c := range earlier {
		label = hotline.StrictestTLP(label, c.request.Label())
	}
	for _, d := range drafts {
		if h := &d.Statement.Header; m.isIn(h, d.Body) {
			label = hotline.StrictestTLP(label, h.TLP)
		}
	}
	return label
}

// timesOf returns the time after which each state's traffic counts.
func timesOf(earlier map[hotline.Party]*earlierCase) map[hotline.Party]hotline.Time {
	since := map[hotline.Party]hotline.Time{}
	for p, c := range earlier {
		since[p] = c.since
	}
	return since
}

// findOtherAttacks returns those of some states whose newest attack on other targets than the
// matter's goes on, and those targets.
func findOtherAttacks(ctx context.Context, log *query.Log, m matter, states []hotline.Party) (from []hotline.Party, targets []string, _ error) {
	cases, err := findCases(ctx, log, func(h *hotline.Header, body hotline.Body) bool {
		return len(m.targetsIn(h, body)) > 0 && !m.isIn(h, body) && slices.Contains(states, h.To[0])
	})
	for _, p := range states {
		if c := cases[p]; c != nil && c.File.Between(c.Self, p).GoesOn() {
			from, targets = append(from, p), seq.Union(targets, targetsOf(history.TrafficOf(c.request.Body).Rows))
		}
	}
	return from, targets, err
}

// findCases returns for each state the case of our newest request that matches, and stands.
func findCases(ctx context.Context, log *query.Log, matches func(*hotline.Header, hotline.Body) bool) (map[hotline.Party]*earlierCase, error) {
	recent := desk.InboxRequest{Kinds: []hotline.Kind{hotline.KindInquiry}, Since: max(0, log.Time()-query.RecentSpan)}
	requests, err := query.OpenNewest(ctx, log, query.GatherRequest(recent, desk.OnlyOurs, maxEarlierRequests))
	if err != nil {
		return nil, err
	}
	requests = slices.DeleteFunc(requests, func(e *history.Entry) bool {
		return e.Statement == nil || !matches(&e.Statement.Header, e.Body)
	})
	for _, e := range requests {
		log.Conn.ExpectCase(ctx, *e.Case)
	}
	found := map[hotline.Party]*earlierCase{}
	for _, e := range requests {
		if found[e.To[0]] != nil {
			continue
		}
		c, err := log.History(ctx, *e.Case)
		if err != nil {
			return nil, err
		}
		if !c.Retracted(e) {
			found[e.To[0]] = newEarlierCase(c, e, log.Convention().Suite)
		}
	}
	return found, nil
}

func newEarlierCase(c *history.Case, request *history.Entry, suite uint64) *earlierCase {
	state := request.To[0]
	attack := c.File.Between(c.Self, state)
	x := &earlierCase{Case: c, request: request}
	x.needsRequest = attack.Says == hotline.TrafficEnded || suite >= hotline.Suite3 && !history.HasReplyDeadline(attack)
	for _, e := range c.Entries {
		said := c.File.Find(e.ID)
		if said == nil || !c.File.Stands(said) {
			continue
		}
		isAnswer := e.From == state && (e.Kind == hotline.KindReply || said == attack.Reply)
		isOurWord := e.From == c.Self && slices.Contains(e.To, state) && speaksOfTraffic(c.File, said)
		if isAnswer {
			x.since = max(x.since, e.Time) // by our own clock, so that the state cannot postpone it
		} else if isOurWord {
			x.since = max(x.since, said.Signed())
		}
	}
	return x
}

// speaksOfTraffic reports whether a statement of ours says how the traffic stood when it was
// signed. A correction only repeats what is older.
func speaksOfTraffic(f *casefile.File, x *casefile.Statement) bool {
	corrects := slices.ContainsFunc(f.Corrections(), func(c *casefile.Correction) bool { return c.Main == x })
	return !corrects && (x.Says() != 0 || len(history.TrafficOf(x.Body).Rows) > 0)
}
