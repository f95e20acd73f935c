package history

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/seq"
)

// Assessments returns our NOTIFIABLE assessments that can be read, the newest first.
func (c *Case) Assessments() (list []*Entry) {
	for _, e := range slices.Backward(c.Ours(hotline.KindAssessment)) {
		if e.Verdict == hotline.Notifiable && e.Body != nil {
			list = append(list, e)
		}
	}
	return list
}

// AssessmentFor returns the newest of Assessments that names all the parties, or nil.
func (c *Case) AssessmentFor(parties ...hotline.Party) *Entry {
	for _, e := range c.Assessments() {
		if seq.Covers(e.Statement.Header.Notify, parties) {
			return e
		}
	}
	return nil
}

// Notified returns the parties that our assessments in force name.
func (c *Case) Notified() []hotline.Party { return c.File.Notified(c.Self) }

// Told is what our reports have told some parties so far. The next report begins with it.
type Told struct {
	Facts    hotline.Facts
	Traffic  hotline.Traffic
	TLP      hotline.TLP // the strictest label of all this
	Withheld bool        // stricter reports are left out
	Replaced []Replaced  // the facts that those have changed since
}

// Told returns what all the parties have been told, or nil if no report to them can be read. If
// an officer has chosen a label, it leaves out the follow-ups that are stricter than both that
// label and the alert. chosen is zero otherwise.
func (c *Case) Told(parties []hotline.Party, chosen hotline.TLP) *Told {
	withheld := false
	for _, e := range c.Alerts() {
		if seq.Covers(e.To, parties) {
			chosen = min(chosen, e.Label())
		}
	}
	var t *Told
	var stricter *hotline.Facts // the newest facts, if a report that is left out has changed them
	var reports []indicators.Report
	sent := c.sentReports()
	slices.SortStableFunc(sent, func(a, b report) int { return a.Time.Compare(b.Time) })
	for _, r := range sent {
		if r.Party != string(c.Self) || !casefile.IsReport(r.Kind) || !seq.Covers(r.To, parties) {
			continue
		}
		if !r.Retracted.IsZero() {
			if r.TLP >= chosen { // what it removed may stay removed
				reports = append(reports, r.Report)
			}
			continue
		}
		if r.TLP < chosen {
			withheld = true
			if t != nil {
				stricter = factsAfter(r.entry.Body, *cmp.Or(stricter, &t.Facts))
			}
			continue
		}
		if stricter != nil {
			stricter = factsAfter(r.entry.Body, *stricter)
		}
		reports = append(reports, r.Report)
		if facts := FactsOf(r.entry.Body); facts != nil {
			t = &Told{Facts: *facts, TLP: r.TLP, Traffic: cmp.Or(t, new(Told)).Traffic}
		} else if p, ok := r.entry.Body.(*hotline.Progress); ok && t != nil && p.State != t.Facts.State {
			t.Facts.State, t.TLP = p.State, hotline.StrictestTLP(t.TLP, r.TLP)
		}
		if t != nil && (len(r.Traffic.Rows) > 0 || r.Traffic.Omitted > 0) {
			t.Traffic.Omitted = r.Traffic.Omitted
		}
	}
	if t == nil {
		return nil
	}
	newest := t.TLP
	for _, l := range indicators.Listings(reports) {
		switch f := &t.Facts; {
		case l.State != indicators.Added:
		case l.Indicator+l.Network == "":
			t.Traffic.Rows = append(t.Traffic.Rows, l.Row)
		case l.Report.TLP >= newest:
			// The newest facts have it, unless an officer has emptied the list.
		case l.Network != "" && !slices.Contains(f.Networks, l.Network):
			f.Networks = append(slices.Clip(f.Networks), l.Network)
		case slices.Contains(l.Report.Indicators, l.Indicator) && !slices.Contains(f.Indicators, l.Indicator):
			f.Indicators = append(slices.Clip(f.Indicators), l.Indicator)
		}
	}
	t.Withheld = withheld
	if stricter != nil {
		t.dropReplaced(stricter)
	}
	labels := c.Labels()
	for _, value := range Words(t.Body()) {
		t.TLP = hotline.StrictestTLP(t.TLP, labels[value])
	}
	return t
}

// factsAfter returns the facts that hold after a report. A progress report changes only the state.
func factsAfter(report hotline.Body, before hotline.Facts) *hotline.Facts {
	if p, ok := report.(*hotline.Progress); ok {
		before.State = p.State
	}
	return cmp.Or(FactsOf(report), &before)
}

// ReportedBy returns the rows that a party has reported, and not taken back.
func (c *Case) ReportedBy(p hotline.Party) (t hotline.Traffic) {
	for _, l := range indicators.Listings(c.ownReports(func(st *hotline.Statement) bool {
		return st.Header.From == p && casefile.IsReport(st.Header.Kind)
	})) {
		if l.State == indicators.Added && l.Indicator+l.Network == "" {
			t.Rows, t.Omitted = append(t.Rows, l.Row), max(t.Omitted, l.Report.Traffic.Omitted)
		}
	}
	return t
}

// SentTo returns the rows of our statements to a party that stand, without those that their owner
// has taken back.
func SentTo(c *Case, p hotline.Party) (t hotline.Traffic) {
	for _, e := range c.Standing() {
		if sent := TrafficOf(e.Body); slices.Contains(e.To, p) {
			t.Rows, t.Omitted = seq.Union(t.Rows, sent.Rows), max(t.Omitted, sent.Omitted)
		}
	}
	return withoutTakenBack(c, t)
}

// LastSentTo is SentTo for a new request. Samples of a flood do not add up: the newest says which
// sources are still seen, and how many. Rows that were added since come before it.
func LastSentTo(c *Case, p hotline.Party) (t hotline.Traffic) {
	isFlood := false
	var newest hotline.Time
	for _, e := range c.Standing() {
		sent := TrafficOf(e.Body)
		if len(sent.Rows) == 0 || !slices.Contains(e.To, p) {
			continue
		}
		saysWhatGoesOn := e.Kind == hotline.KindInquiry || c.File.Find(e.ID).Says() == hotline.TrafficContinues
		seen := LastTraffic(c.File, c.File.Find(e.ID))
		newest = max(newest, seen)
		switch {
		case sent.Omitted > 0 && seen < newest && c.isRound(e): // the correction of an earlier round
			isFlood = true
		case sent.Omitted > 0, isFlood && saysWhatGoesOn:
			isFlood = true
			t = hotline.Traffic{Rows: slices.Clone(sent.Rows), Omitted: sent.Omitted}
		case t.Omitted > 0:
			t.Rows = seq.Union(sent.Rows, t.Rows)
		default:
			t.Rows = seq.Union(t.Rows, sent.Rows)
		}
	}
	return withoutTakenBack(c, t)
}

// Rounds returns those of our statements that are rounds of a flood, the newest traffic last.
func (c *Case) Rounds(all []*Entry) []*Entry {
	rounds := slices.DeleteFunc(slices.Clone(all), func(e *Entry) bool { return !c.isRound(e) })
	seen := func(e *Entry) hotline.Time { return LastTraffic(c.File, c.File.Find(e.ID)) }
	slices.SortStableFunc(rounds, func(a, b *Entry) int { return cmp.Compare(seen(a), seen(b)) })
	return rounds
}

// isRound also knows a round that a correction has said again in other words, by its list.
func (c *Case) isRound(e *Entry) bool { return IsRound(e.Body) || len(c.ListsOf(e.ID)) > 0 }

func withoutTakenBack(c *Case, t hotline.Traffic) hotline.Traffic {
	for _, l := range c.Addresses() {
		if l.State != indicators.Added && !IsDisputed(&l) {
			t.Rows = seq.Without(t.Rows, l.Row)
		}
	}
	return t
}

// SentToAll is SentTo for the rows that each of some parties has.
func SentToAll(c *Case, parties []hotline.Party) hotline.Traffic {
	t := SentTo(c, parties[0])
	for _, p := range parties[1:] {
		theirs := SentTo(c, p).Rows
		t.Rows = slices.DeleteFunc(t.Rows, func(row hotline.TrafficRow) bool { return !slices.Contains(theirs, row) })
	}
	return t
}

// ReplacedBy returns the rows whose source a party has taken back, while it reports others. Our
// word that the traffic continues could mean either.
func ReplacedBy(c *Case, p hotline.Party) []indicators.Listing {
	standing := map[string]bool{}
	list := slices.DeleteFunc(c.Addresses(), func(l indicators.Listing) bool {
		if l.Row.Source == "" || l.Owner != string(p) {
			return true
		}
		stands := l.State != indicators.Retracted && !IsDisputed(&l)
		if stands {
			standing[l.Row.Source] = true
		}
		return stands
	})
	return slices.DeleteFunc(list, func(l indicators.Listing) bool { return len(standing) == 0 || standing[l.Row.Source] })
}

// IsDisputed reports whether a victim still sees a value that its owner has taken back.
func IsDisputed(l *indicators.Listing) bool {
	return l.RetractedBy != "" && l.State != indicators.Retracted
}

// TurnedTo returns the other party of a statement, if what we add to their attack cannot be a
// follow-up because we have not warned that party. It returns "" otherwise. e may be nil.
func TurnedTo(c *Case, e *Entry) hotline.Party {
	if e == nil {
		return ""
	}
	for _, x := range c.File.Beginnings(c.Self) {
		if with := otherParty(c.Self, e.From, e.To); with != "" && with == otherParty(c.Self, x.From, x.To) {
			return with
		}
	}
	return ""
}

// otherParty returns the sender of a statement, or the only addressee of ours, or "".
func otherParty(self, from hotline.Party, to []hotline.Party) hotline.Party {
	switch {
	case from != self:
		return from
	case len(to) == 1:
		return to[0]
	}
	return ""
}

// Body returns the facts and rows as the body of a report.
func (t *Told) Body() hotline.Body { return &hotline.Supplement{Facts: t.Facts, Traffic: &t.Traffic} }
