package flood

import (
	"context"
	"maps"
	"slices"
	"strconv"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/input/reading"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/words"
)

// Spread is what an officer needs to choose the least count.
type Spread struct {
	Busiest Grid // the ten busiest sources
	Ranges  Grid // how many sources have which counts
	// Least holds the lowest count of each range, in the order of Ranges. None is a default.
	Least []uint64
	// Shares holds the sources of each range, as a percentage of those of the fullest.
	Shares []int
	Advice string
}

// Spread returns the counts to which the least count of a choice will apply. Calls for one log must
// not overlap.
func (l *Log) Spread(ctx context.Context, s *officer.Session, f *words.Formatter, c Choice) (*Spread, error) {
	tally, err := l.tally(c.Targets)
	if err != nil {
		return nil, err
	}
	later, err := l.laterTally(ctx, s, f, c, tally)
	s.Log().Warn(err) // Prepare needs the same, and refuses without it
	if later == nil || len(later.Sources) == 0 {
		return newSpread(f.Book, tally), nil
	}
	x := newSpread(f.Book, later)
	x.Advice = f.Text("write.flood-later-round") + " " + f.Text("write.flood-later-counts") + " " + x.Advice
	return x, nil
}

// recount is a log as a later round counts it. It is kept because a form asks for the spread after
// each keystroke, and a reading takes seconds.
type recount struct {
	*Log
	since   map[hotline.Party]hotline.Time
	ignored []hotline.Party
}

// laterTally returns the sources that a later round can send, with the counts that it goes by. It
// returns nil for a first round.
func (l *Log) laterTally(ctx context.Context, s *officer.Session, f *words.Formatter, c Choice, whole *reading.Tally) (*reading.Tally, error) {
	ctx, reads := desk.BeginAct(ctx)
	defer reads.End()
	chosen, err := l.chosen(c.Targets)
	if err != nil {
		return nil, err
	}
	ctx, p, err := newPlan(ctx, s, f)
	if err != nil {
		return nil, err
	}
	p.act = &act{Status: hotline.Actual, NewCases: c.NewCases, Targets: []string{chosen.Server.String()}}
	if err := form.ParseCodeInto(c.Answers, schema.Status, form.StatusWords, &p.act.Status); err != nil {
		return nil, err
	}
	for _, t := range whole.Chosen {
		p.act.Targets = append(p.act.Targets, t.Addr.String())
	}
	d := &divider{Plan: p, Choice: c}
	d.findAliases(whole)
	earlier, err := findEarlierCases(ctx, p.log, p.act.matter())
	if err != nil || len(earlier) == 0 {
		return nil, err
	}
	since, owners := timesOf(earlier), d.ownersOfSources()
	if x := l.recount; x == nil || !maps.Equal(x.since, since) || !slices.Equal(x.ignored, c.Ignore) {
		again, err := read(ctx, s, l.reading, owners.After(since))
		if err != nil {
			return nil, err
		}
		l.recount = &recount{again, since, c.Ignore}
	}
	tally, err := l.recount.Tally(chosen)
	if err != nil {
		return nil, err
	}
	split, err := tally.Split(1, owners)
	if err != nil {
		return nil, err
	}
	// The others count over the whole period, and would offer counts that no state's source
	// reaches.
	hasState := sourcesOfStates(split)
	tally.Sources = slices.DeleteFunc(tally.Sources, func(s reading.Source) bool { return !hasState[s.Addr] })
	return tally, nil
}

func newSpread(b *codebook.Book, tally *reading.Tally) *Spread {
	x := &Spread{Advice: b.Text("write.flood-least-advice"), Busiest: Grid{{b.Label("source"), b.Label("count")}},
		Ranges: Grid{{b.Label("count"), b.Text("write.flood-sources"), b.Text("write.flood-at-least")}}}
	for _, s := range tally.Busiest() {
		x.Busiest = append(x.Busiest, []string{s.Addr.String(), decimal(s.Count)})
	}
	ranges := tally.Ranges()
	fullest := slices.MaxFunc(ranges, func(a, b reading.CountRange) int { return a.Sources - b.Sources })
	for _, r := range ranges {
		counts := decimal(r.Least)
		if r.Most > r.Least {
			counts += "–" + decimal(r.Most)
		}
		x.Ranges = append(x.Ranges, []string{counts, strconv.Itoa(r.Sources), strconv.Itoa(r.AtLeast)})
		x.Least = append(x.Least, r.Least)
		x.Shares = append(x.Shares, Scale(uint64(r.Sources), uint64(fullest.Sources), 100))
	}
	return x
}
