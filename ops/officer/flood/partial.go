package flood

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/seq"
)

// An act is partial if it has set lines in doubt aside. Their traffic is older than its requests,
// so a later round would never count it. The drafter's machine therefore remembers the period of
// such an act. A run with other answers counts that period again, and adds the sources that no
// request has named.

// maxPeriods limits the partial acts that are remembered for a state. Each costs a reading.
const maxPeriods = 4

// told is a statement to a state, in a partial act or after one.
type told struct {
	Party   hotline.Party  `json:"party"`
	Status  hotline.Status `json:"status"`
	Targets []string       `json:"targets"`
	Issued  hotline.Time   `json:"issued"`
	Request hotline.ID     `json:"request"`
	Sources []string       `json:"sources"`          // those that no earlier statement has named
	Period  *period        `json:"period,omitempty"` // nil unless the act was partial
}

// period is what a partial act has counted for a state.
type period struct {
	Since   hotline.Time `json:"since"`
	Until   hotline.Time `json:"until"`
	Least   uint64       `json:"least"`
	Answers []string     `json:"answers"`
}

// nameOfPartial is the name under which the store keeps what was told.
var nameOfPartial = func() string {
	sum := sha256.Sum256([]byte("partial acts"))
	return hex.EncodeToString(sum[:])
}()

// completion is what a plan knows about partial acts. It is empty in a resumed plan.
type completion struct {
	counts *Log
	least  uint64
	told   []*told                                // about this act's targets, the oldest first
	named  map[hotline.Party]map[string]bool      // the sources that have left
	owed   map[hotline.Party][]hotline.TrafficRow // the other sources of the periods
}

// isAbout reports whether a statement has the status of an act, and one of its targets.
func (t *told) isAbout(a *act) bool {
	return t.Status == a.Status && slices.ContainsFunc(t.Targets, seq.In(slices.Concat(a.Targets, a.Aliases)))
}

func (st *store) loadTold(now hotline.Time) ([]*told, error) {
	kept, err := st.load(nameOfPartial)
	if kept == nil {
		return nil, err
	}
	isOld := func(t *told) bool { return now.Std().Sub(t.Issued.Std()) > keptFor }
	return slices.DeleteFunc(kept.Told, isOld), err
}

// findOwed counts the periods of partial acts again, if the answers are others now.
func (d *divider) findOwed(ctx context.Context, earlier map[hotline.Party]*earlierCase) error {
	all, err := d.store.loadTold(d.log.Time())
	d.log.Warn(err) // a damaged file must hold back no request
	d.least, d.named, d.owed = d.Least, map[hotline.Party]map[string]bool{}, map[hotline.Party][]hotline.TrafficRow{}

	toCount := map[hotline.Time][]*told{} // by the end of their periods
	for _, t := range all {
		if !t.isAbout(d.act) {
			continue
		}
		d.told = append(d.told, t)
		if d.named[t.Party] == nil {
			d.named[t.Party] = map[string]bool{}
		}
		if c := earlier[t.Party]; c != nil && c.Find(t.Request) != nil {
			for _, source := range t.Sources {
				d.named[t.Party][source] = true
			}
		}
		if p := t.Period; p != nil && p.Until >= d.counts.First && !slices.Equal(p.Answers, d.counts.reading.Answers) {
			toCount[p.Until] = append(toCount[p.Until], t)
		}
	}

	for _, until := range slices.Backward(slices.Sorted(maps.Keys(toCount))) {
		if err := d.countAgain(ctx, until, toCount[until]); err != nil {
			return err
		}
	}
	return nil
}

// countAgain adds what is owed for periods with the same end.
func (d *divider) countAgain(ctx context.Context, until hotline.Time, list []*told) error {
	r, since, least := d.counts.reading, map[hotline.Party]hotline.Time{}, d.Least
	for _, t := range list {
		since[t.Party], least = t.Period.Since, max(least, t.Period.Least)
	}
	if r.To.Time == 0 || r.To.Time > until {
		r.To = End{Time: until}
	}
	l, err := read(ctx, d.session, r, d.owners.After(since))
	if err != nil {
		return err
	}
	chosen, err := d.counts.chosen(d.Targets)
	if err != nil {
		return err
	}
	tally, err := l.Tally(chosen)
	if err != nil {
		return err
	}
	split, err := tally.Split(least, d.owners)
	if err != nil {
		return err
	}

	for _, state := range split.States {
		if _, wasPartial := since[state.Party]; wasPartial {
			rows := withoutSources(state.Sources.Rows(), d.named[state.Party])
			d.owed[state.Party] = withFurtherSources(d.owed[state.Party], rows)
		}
	}
	return nil
}

func sourcesIn(rows []hotline.TrafficRow) map[string]bool {
	set := map[string]bool{}
	for _, row := range rows {
		set[row.Source] = true
	}
	return set
}

func withoutSources(rows []hotline.TrafficRow, sources map[string]bool) []hotline.TrafficRow {
	return slices.DeleteFunc(slices.Clone(rows), func(row hotline.TrafficRow) bool { return sources[row.Source] })
}

func withFurtherSources(rows, further []hotline.TrafficRow) []hotline.TrafficRow {
	return slices.Concat(rows, withoutSources(further, sourcesIn(rows)))
}

// addOwed returns the rows of a job with those that its state is owed, and sets the step that sends
// them. c is nil if no request has left.
func (d *divider) addOwed(j *job, c *earlierCase, rows []hotline.TrafficRow) []hotline.TrafficRow {
	owed := d.owed[j.Party]
	if c != nil && len(owed) > 0 {
		owed = d.withoutCorrected(c.Case, owed)
	}
	waiting := d.waitingRequest(j.Party)
	isDrafted := seq.In(waiting.Sources)
	if !slices.ContainsFunc(owed, func(row hotline.TrafficRow) bool { return !isDrafted(row.Source) }) {
		return rows
	}

	state := d.format.PartyName(j.Party)
	switch {
	case !waiting.Request.IsZero():
		j.Replaces, j.Step = waiting.Request, Ask
		d.Notes = append(d.Notes, d.format.Text("write.flood-replaces", "parties", state))
	case j.Step == Drafted: // Another act's draft holds them back.
		return withFurtherSources(rows, owed)
	case c != nil:
		d.Notes = append(d.Notes, d.format.Text("write.flood-adds", "parties", state))
	}
	if c != nil {
		j.Step = AskAgain // Our word that the traffic continues would not be true of these sources.
	}
	return withFurtherSources(rows, owed)
}

// waitingRequest returns what was told to a state and is still a draft, or the zero value.
func (d *divider) waitingRequest(p hotline.Party) told {
	for _, t := range slices.Backward(d.told) {
		if t.Party == p && slices.ContainsFunc(d.drafts, hasID(t.Request)) {
			return *t
		}
	}
	return told{}
}

func hasID(id hotline.ID) func(history.Draft) bool {
	return func(d history.Draft) bool { return d.Statement.ID == id }
}

// withoutReplaced returns the drafts that stay if the plan is sent. It forgets the replacement of a
// request that is not among them.
func (p *Plan) withoutReplaced(drafts []history.Draft) []history.Draft {
	gone := map[hotline.ID]bool{}
	for _, x := range p.items {
		if x.isReplacing = x.Ticked && slices.ContainsFunc(drafts, hasID(x.job.Replaces)); !x.isReplacing {
			continue
		}
		gone[x.job.Replaces] = true
		for _, list := range compose.ListsOf(x.job.Replaces, drafts) {
			gone[list.Statement.ID] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(drafts), func(d history.Draft) bool { return gone[d.Statement.ID] })
}

// withdrawReplaced withdraws the draft that an item replaces, with its list. It fails if that has
// just been released, so the state is not asked twice.
func withdrawReplaced(ctx context.Context, signer *officer.Signer, outage *officer.Outage, x *item) error {
	if !x.isReplacing {
		return nil
	}
	return outage.Try(func() error {
		_, err := signer.WithdrawDraft(ctx, x.job.Replaces.String())
		return err
	})
}

// keepTold remembers the statements of a partial act, and the later ones to the same states.
func (p *Plan) keepTold() error {
	var added []*told
	for _, x := range p.items {
		if !x.Ticked || x.request == nil || p.counts == nil || p.counts.aside == nil && p.named[x.Party] == nil {
			continue
		}
		t := &told{Party: x.Party, Status: p.act.Status, Targets: slices.Concat(p.act.Targets, p.act.Aliases),
			Issued: p.log.Time(), Request: x.job.Request,
			Sources: slices.Sorted(maps.Keys(sourcesIn(withoutSources(x.Rows, p.named[x.Party]))))}
		if p.counts.aside != nil {
			t.Period = &period{Until: p.log.Time(), Least: p.least, Answers: p.counts.reading.Answers}
			if x.Later != nil {
				t.Period.Since = x.Later.Since
			}
		}
		added = append(added, t)
	}
	if added == nil {
		return nil
	}

	all, err := p.store.loadTold(p.log.Time())
	p.log.Warn(err)
	all = append(all, added...)
	periods := map[hotline.Party]int{}
	for _, t := range slices.Backward(all) {
		if t.Period == nil || !t.isAbout(p.act) {
			continue
		}
		if periods[t.Party]++; periods[t.Party] > maxPeriods {
			t.Period = nil
		}
	}
	all = slices.DeleteFunc(all, func(t *told) bool { return t.Period == nil && len(t.Sources) == 0 })
	return p.store.save(&act{name: nameOfPartial, Issued: p.log.Time(), Told: all})
}
