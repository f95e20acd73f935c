package tally

import (
	"cmp"
	"errors"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
)

// Article is one article of a convention with the duties that the article demands.
type Article struct {
	// Name is the article's name. It is empty for the group of duties that no article names.
	Name   string
	Duties []hotline.Duty
}

// ReviewDuties lists the duties that a review counts, in the order of SPEC §6.3: the duties of
// people, replies to line tests, and the confirmation of contact data.
var ReviewDuties = func() (list []hotline.Duty) {
	for d := hotline.DutyAssess; d <= hotline.DutyContacts; d++ {
		if d.Owned() || d == hotline.DutyLineReply || d == hotline.DutyContacts {
			list = append(list, d)
		}
	}
	return list
}()

// OneArticlePerDuty returns one article for each duty, with the name that SPEC §6.3 gives the duty.
func OneArticlePerDuty() (list []Article) {
	for _, d := range ReviewDuties {
		list = append(list, Article{d.String(), []hotline.Duty{d}})
	}
	return list
}

// Review counts the duties with a deadline in a period, by article, party and direction. A review
// holds no text, and names no case, statement, person or node (SPEC §10.7).
type Review struct {
	Convention string `json:"convention"` // the convention's id, in hexadecimal
	// Pinned is set if the auditor supplied the convention's ID. Otherwise the ID comes from the
	// logs.
	Pinned bool   `json:"pinned"`
	From   string `json:"from"` // first UTC day of the period
	To     string `json:"to"`   // first UTC day after the period
	// Conduct is the conclusion for the period, without cases.
	Conduct *Conduct   `json:"conduct,omitempty"`
	Parties []Coverage `json:"parties"`
	// Stops counts the requests to stop that were made to each party.
	Stops *Stops `json:"requests_to_stop,omitempty"`
	// Responses has a row for each of Parties.
	Responses []PartyResponses `json:"response_times,omitempty"`
	Articles  []ArticleReview  `json:"articles"`
	// Requests counts the requests in the inquiries of the period. It is nil if there are none.
	Requests *Requests `json:"requests,omitempty"`
	// More counts the duties that are left out because the review would exceed MaxDirections rows.
	More uint64 `json:"more,omitempty"`
}

// Coverage says which part of a party's log the exports show for the period.
type Coverage struct {
	Party hotline.Party   `json:"party"`
	Shown Extent          `json:"shown"`
	With  []hotline.Party `json:"with,omitempty"` // other parties of the pair exports
	// UTC day of the last shown entry, if the log ends before the period does
	Until string `json:"until,omitempty"`
	// SoFar is set if the exports show every entry of the party from the start of the period to
	// Until.
	SoFar bool `json:"so_far,omitempty"`
	// Stale is set if the exports end before entries of the period that other logs prove.
	Stale bool `json:"stale,omitempty"`
}

// Extent says how much of a party's log the exports show for the period of a review.
type Extent string

const (
	ShownWhole Extent = "whole" // the exports show every entry of the period
	// ShownPart means that only some entries are shown: the exports are pair or case exports, or
	// the log ends early, begins late, was begun anew or was not judged to its end.
	ShownPart    Extent = "part"
	ShownNothing Extent = "nothing" // no log of the party was given
)

// ArticleReview holds the counts of one article.
type ArticleReview struct {
	Name   string        `json:"name"`
	Duties []string      `json:"duties"`
	Counts []ReviewCount `json:"counts"`
	// Idle and Unseen list the parties without counted duties. For Idle ones the log is complete
	// for the period, so nothing was due. For Unseen ones the exports do not show whether anything
	// was.
	Idle   []hotline.Party `json:"idle,omitempty"`
	Unseen []hotline.Party `json:"unseen,omitempty"`
	// IdleSoFar lists those of Unseen for which nothing was due until their exports end.
	IdleSoFar []hotline.Party `json:"idle_so_far,omitempty"`
}

// ReviewCount counts the duties of one class and status that a party owed to another one. Owed is
// the sum of InTime, Late, NotDone, Running, Cancelled and NotShown.
type ReviewCount struct {
	Duty   string        `json:"duty"`
	Status string        `json:"status,omitempty"`
	Party  hotline.Party `json:"party"`
	// Peer is the party to which the duties were owed. It is absent if they name no single party.
	Peer   hotline.Party `json:"peer,omitempty"`
	Log    hotline.Party `json:"log"` // owner of the log that shows the duties
	Owed   uint64        `json:"owed"`
	InTime uint64        `json:"in_time"`
	// Late counts duties that became overdue and were then done, withdrawn or no longer shown.
	Late uint64 `json:"late"`
	// NotDone counts duties past their deadline that are not done at the end of the log.
	NotDone   uint64 `json:"not_done"`
	Running   uint64 `json:"running"`   // duties whose deadline lies after the end of the log
	Cancelled uint64 `json:"cancelled"` // duties withdrawn or no longer owed before their deadline
	NotShown  uint64 `json:"not_shown"` // duties whose outcome the exports do not show
	// Differs counts the duties that the waiting party's log calls late, but the owing party's log
	// does not.
	Differs uint64 `json:"differs"`

	// duties done in time, in thousandths of those done in time, done late or not done
	OnTimePermille *uint64 `json:"on_time_permille,omitempty"`
	// Delays beyond the deadline in milliseconds, of the duties that a person did late: the median
	// by nearest rank, and the longest.
	MedianDelay  hotline.Time `json:"median_delay,omitempty"`
	LongestDelay hotline.Time `json:"longest_delay,omitempty"`
	// signed reasons for missed deadlines
	Reasons map[hotline.Code]uint64 `json:"reasons,omitempty"`
	// missed deadlines without a signed reason; absent if the log is incomplete
	NoReason uint64 `json:"no_reason,omitempty"`
}

// MaxDirections limits the rows of a review. It allows three classes of duty in each direction
// between any two of 193 parties.
const MaxDirections = 1 << 17

// reviewKey identifies one row of a review.
type reviewKey struct {
	duty             hotline.Duty
	status           string
	party, peer, log hotline.Party
}

// reviewCounter collects the counts of a period.
type reviewCounter struct {
	review      *Review
	from, until hotline.Time
	keys        Groups[reviewKey]
	counts      []*ReviewCount
	delays      *Delays
	outages     outages
	whole       map[hotline.Party]bool // the exports show every entry of the party in the period
}

// newReviewCounter returns a counter for the duties with a deadline in [from, until).
func newReviewCounter(r *audit.Report, from, until hotline.Time) (*reviewCounter, error) {
	c := &reviewCounter{from: from, until: until, keys: Groups[reviewKey]{limit: MaxDirections},
		delays: newDelays(r.TempDir()), whole: map[hotline.Party]bool{},
		review: &Review{Convention: r.Convention, Pinned: r.Pinned, From: audit.FormatDay(from), To: audit.FormatDay(until),
			Parties: logCoverageByParty(r, from, until), Articles: []ArticleReview{}}}
	for _, p := range c.review.Parties {
		c.whole[p.Party] = p.Shown == ShownWhole
	}
	period, err := r.Selected(audit.Selection{From: from, Until: until})
	if err != nil {
		return nil, err
	}
	if c.outages, err = findOutages(r); err != nil {
		return nil, err
	}
	if c.review.Conduct, err = countConduct(period, c.outages); err != nil {
		return nil, err
	}
	c.review.Conduct.removeCases()
	c.review.Stops, err = countStops(r, c.review.Parties, from, until)
	return c, err
}

// Finish returns the counts, grouped by article.
func (c *reviewCounter) Finish(articles []Article) (*Review, error) {
	s := c.review
	err := c.delays.Visit(1, []uint64{50, 100}, func(n uint64, values []hotline.Time) {
		c.counts[n].MedianDelay, c.counts[n].LongestDelay = values[0], values[1]
	})
	for _, a := range append(slices.Clone(articles), Article{Duties: dutiesWithoutArticle(articles)}) {
		if len(a.Duties) > 0 {
			s.Articles = append(s.Articles, c.buildArticleReview(a, s.Parties))
		}
	}
	return s, err
}

// dutiesWithoutArticle returns the duties of a review that no article names.
func dutiesWithoutArticle(articles []Article) []hotline.Duty {
	return slices.DeleteFunc(slices.Clone(ReviewDuties), func(d hotline.Duty) bool {
		return slices.ContainsFunc(articles, func(a Article) bool { return slices.Contains(a.Duties, d) })
	})
}

// Add counts a duty, unless it is outside the period or not one of ReviewDuties.
func (c *reviewCounter) Add(v *audit.Verdict) error {
	if v.Due < c.from || v.Due >= c.until || !slices.Contains(ReviewDuties, audit.OwedDutyClass(v)) {
		return nil
	}
	key := reviewKey{audit.OwedDutyClass(v), v.Status, v.Party, v.Peer, v.Log}
	if v.Class == hotline.DutyLineReply {
		// the party that sent the line test times this duty, but its peer owes the reply
		key.party, key.peer = v.Peer, v.Party
		if o := c.outages.around(v.Party, v.Opened, v.Due); v.Overdue && o != nil && o.proven {
			// Nobody reached the tester at the time, so its log shows nothing about its peer.
			v.Outcome, v.Overdue = audit.Hidden, false
		}
	}
	g, n := c.keys.GetOrAdd(key)
	if g == nil {
		c.review.More++
		return nil
	}
	if n == uint64(len(c.counts)) {
		c.counts = append(c.counts,
			&ReviewCount{Duty: key.duty.String(), Status: key.status, Party: key.party, Peer: key.peer, Log: key.log})
	}
	c.counts[n].add(v, c.whole[v.Log])
	if v.Outcome == audit.DoneLate && !v.Automatic {
		return c.delays.Add(n, v.Late)
	}
	return nil
}

// add counts a duty. logCoversPeriod means that the log shows every entry of the period.
func (g *ReviewCount) add(v *audit.Verdict, logCoversPeriod bool) {
	g.Owed++
	column := columnOf(v)
	cells := [...]*uint64{columnInTime: &g.InTime, columnLate: &g.Late, columnNotDone: &g.NotDone,
		columnRunning: &g.Running, columnCancelled: &g.Cancelled, columnNotShown: &g.NotShown}
	*cells[column]++
	switch {
	case !column.Missed():
	case v.Reason != "":
		if g.Reasons == nil {
			g.Reasons = map[hotline.Code]uint64{}
		}
		g.Reasons[v.Reason]++
	case v.Role == audit.Owed && logCoversPeriod && (v.Overdue || v.Retracted == nil):
		g.NoReason++
	}
	if !v.Overdue && v.Awaited != nil && v.Awaited.Differs {
		g.Differs++
	}
}

// buildArticleReview returns the counts of one article, ACTUAL first, and the parties without a
// count.
func (c *reviewCounter) buildArticleReview(a Article, parties []Coverage) ArticleReview {
	out := ArticleReview{Name: a.Name, Counts: []ReviewCount{}}
	for _, d := range a.Duties {
		out.Duties = append(out.Duties, d.String())
	}
	counted := map[hotline.Party]bool{}
	for n, g := range c.counts {
		if !slices.Contains(a.Duties, c.keys.list[n].duty) {
			continue
		}
		if g.InTime+g.Late+g.NotDone > 0 {
			g.OnTimePermille = new(onTimePermille(g.InTime, g.Late, g.NotDone))
		}
		out.Counts, counted[g.Party] = append(out.Counts, *g), true
	}
	slices.SortFunc(out.Counts, func(a, b ReviewCount) int {
		return cmp.Or(CompareActualFirst(a.Status, b.Status),
			cmp.Compare(slices.Index(out.Duties, a.Duty), slices.Index(out.Duties, b.Duty)),
			cmp.Compare(a.Party, b.Party), cmp.Compare(a.Peer, b.Peer),
			cmp.Compare(a.Log, b.Log))
	})
	// Replies to line tests are judged by the logs of the testing parties, not by the log of the
	// party that owes them.
	replies := slices.Contains(a.Duties, hotline.DutyLineReply)
	notWhole := func(q Coverage) bool { return q.Shown != ShownWhole }
	notWholeSoFar := func(q Coverage) bool { return notWhole(q) && (!q.SoFar || q.Stale) }
	for _, p := range parties {
		logs := []Coverage{p}
		if replies {
			logs = parties
		}
		switch {
		case counted[p.Party]:
		case !slices.ContainsFunc(logs, notWhole):
			out.Idle = append(out.Idle, p.Party)
		case !slices.ContainsFunc(logs, notWholeSoFar):
			out.IdleSoFar = append(out.IdleSoFar, p.Party)
			fallthrough
		default:
			out.Unseen = append(out.Unseen, p.Party)
		}
	}
	return out
}

// logCoverageByParty returns the parties that the convention names in a period, each with the shown
// part of its log.
func logCoverageByParty(r *audit.Report, from, until hotline.Time) (list []Coverage) {
	var parties []hotline.Party
	conventions := r.ConventionVersions()
	for i, c := range conventions {
		if c.ValidFrom < until && (i+1 == len(conventions) || conventions[i+1].ValidFrom > from) {
			parties = append(parties, c.Speakers()...)
		}
	}
	slices.Sort(parties)
	for _, p := range slices.Compact(parties) {
		list = append(list, partyCoverage(r, p, from, until))
	}
	return list
}

// partyCoverage returns the part of a party's log that the exports show for a period.
func partyCoverage(r *audit.Report, p hotline.Party, from, until hotline.Time) Coverage {
	c := Coverage{Party: p, Shown: ShownNothing, Stale: isStale(r, p, until)}
	var begins, ends bool
	var last, lastFull hotline.Time
	for i := range r.Logs { // the logs are ordered by generation
		l := &r.Logs[i]
		if l.Party != p {
			continue
		}
		c.Shown, last = ShownPart, max(last, l.Last)
		if l.Kind == export.Full {
			begins, ends = begins || l.Generation == 1 || l.First <= from, l.Last >= until
			lastFull = max(lastFull, l.Last)
		} else if l.With != "" && !slices.Contains(c.With, l.With) {
			c.With = append(c.With, l.With)
		}
	}
	lost := findLogGaps(r, p, audit.Selection{From: from, Until: until}).lost > 0
	broken := lost || slices.ContainsFunc(r.AllCaveats(), func(l audit.Caveat) bool {
		return l.Party == p && l.Question == audit.Undecided
	})
	if begins && ends && !broken {
		return Coverage{Party: p, Shown: ShownWhole}
	}
	if last < until {
		c.Until, c.SoFar = audit.FormatDay(last), begins && !broken && lastFull == last && last >= from
	}
	return c
}

// NewReview counts the duties with a deadline in [from, until). Duties that no article names are
// counted in a last article without a name.
func NewReview(r *audit.Report, articles []Article, from, until hotline.Time) (*Review, error) {
	c, err := newReviewCounter(r, from, until)
	if err != nil {
		return nil, err
	}
	responses := newResponseCounter(r, c.review.Parties, from, until)
	for v, err := range r.Verdicts() {
		if err == nil {
			err = errors.Join(responses.add(&v), c.Add(&v))
		}
		if err != nil {
			return nil, err
		}
	}
	if c.review.Responses, err = responses.finish(); err != nil {
		return nil, err
	}
	s, err := c.Finish(articles)
	if err == nil {
		s.Requests, err = CountRequests(r, from, until, MaxDirections)
	}
	return s, err
}
