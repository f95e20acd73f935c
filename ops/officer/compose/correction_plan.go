package compose

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/reading/values"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/seq"
)

// TypedValues are addresses, networks or indicators as an officer has typed them.
type TypedValues []string

func (v TypedValues) name(texts ...string) bool {
	return slices.ContainsFunc(v, func(typed string) bool {
		return slices.ContainsFunc(texts, func(text string) bool { return history.Names(text, typed) })
	})
}

// Match reports whether a listing is one of the values, or a row with one at either end.
func (v TypedValues) Match(l *indicators.Listing) bool {
	return v.name(l.Row.Source, l.Row.Target, l.Indicator, l.Network)
}

// RemoveFrom returns what a report begins with once the values are taken out.
func (v TypedValues) RemoveFrom(t history.Told) *history.Told {
	f := &t.Facts
	t.Traffic.Rows = slices.DeleteFunc(slices.Clone(t.Traffic.Rows), func(r hotline.TrafficRow) bool {
		return v.name(r.Source, r.Target)
	})
	f.Indicators, f.Networks = v.Without(f.Indicators), v.Without(f.Networks)
	f.Typed = slices.DeleteFunc(slices.Clone(f.Typed), func(x hotline.Indicator) bool { return v.name(x.Value) })
	return &t
}

// TakeBack is RemoveFrom for values that were wrong. A source whose only target was wrong stays
// without a target, or its reader would take it for innocent.
func (v TypedValues) TakeBack(t history.Told) *history.Told {
	rest := v.RemoveFrom(t)
	kept := rest.Traffic.Rows
	for _, row := range t.Traffic.Rows {
		if row.Target = ""; row.Source != "" && !v.name(row.Source) &&
			!slices.ContainsFunc(kept, func(r hotline.TrafficRow) bool { return r.Source == row.Source }) {
			rest.Traffic = MergeSamples(rest.Traffic, hotline.Traffic{Rows: []hotline.TrafficRow{row}})
		}
	}
	v.markFields(&rest.Facts)
	return rest
}

// TakeBackFromTraffic is TakeBack for rows alone.
func (v TypedValues) TakeBackFromTraffic(t hotline.Traffic) hotline.Traffic {
	if len(v) == 0 {
		return t
	}
	return v.TakeBack(history.Told{Traffic: t}).Traffic
}

// Without returns the indicators or networks that are none of the values.
func (v TypedValues) Without(texts []string) []string {
	return slices.DeleteFunc(slices.Clone(texts), func(text string) bool { return v.name(text) })
}

// LostTargets returns a row for each target that the reports list only with a wrong source, and
// that is in none of the rows which replace them. Their retraction takes those targets back too.
func (v TypedValues) LostTargets(reports []*history.Entry, instead []hotline.TrafficRow) (lost []hotline.TrafficRow) {
	var rows []hotline.TrafficRow
	for _, e := range reports {
		rows = append(rows, history.TrafficOf(e.Body).Rows...)
	}
	settled := map[string]bool{"": true}
	for _, row := range slices.Concat(rows, instead) {
		if !v.name(row.Source) || v.name(row.Target) {
			settled[row.Target] = true
		}
	}
	for _, row := range rows {
		if !settled[row.Target] {
			settled[row.Target] = true
			lost = append(lost, row)
		}
	}
	return lost
}

// markFields marks the values in each text of a body, or of its facts, that has a row in the table
// of fields. So a field that is added later cannot repeat a wrong value.
func (v TypedValues) markFields(body hotline.Body) {
	for _, field := range schema.Values(body) {
		limit := hotline.MaxText
		if field.Flag == schema.Title || field.Flag == schema.Ticket {
			limit = hotline.MaxName
		}
		if text, ok := field.Value.Addr().Interface().(*string); ok {
			*text = v.Mark(*text, limit)
		}
	}
}

// Correction is what it takes to clear wrong values with some parties. Only a retraction clears a
// value, and it clears all that its report lists. So each report with a wrong value is retracted,
// and the rest of it is said again.
type Correction struct {
	Retract []*history.Entry
	// Lists holds the lists of sources that follow the statements in Retract. They are retracted
	// too.
	Lists []*history.Entry
	// Round is the newest round of a flood in Retract, or nil, and Relist what remains of its list.
	// Rounds do not add up, so each Earlier one that has a list is said again apart.
	Round   *history.Entry
	Relist  []hotline.TrafficRow
	Earlier []*history.Entry
	// Restate has one entry for each label and set of addressees in Retract, the newest last: a
	// reader who may see a retraction must also see what still stands.
	Restate []*Restatement
	// Elsewhere holds our statements that go on naming a wrong value, because they have other
	// readers, are no reports, or are in another case.
	Elsewhere []*history.Entry
}

// UrgencyBeyond returns the precedence of the most urgent statement that the correction replaces,
// if that is more urgent than p. Otherwise it returns 0. What is said again leaves as urgently.
func (x *Correction) UrgencyBeyond(p hotline.Precedence) hotline.Precedence {
	most := p
	for _, e := range x.Retract {
		most = min(most, e.Precedence)
	}
	if most == p {
		return 0
	}
	return most
}

// Restatement is what remains of retracted reports with the same readers.
type Restatement struct {
	// Like is the newest alert among the reports, or else the newest report. If an alert is
	// retracted, another must replace it, or the parties would be left without a warning.
	Like *history.Entry
	history.Told

	// Details holds, by kind of follow-up, what the reports said beside their facts, rows and text.
	Details map[hotline.Kind]hotline.Body
	worded  []hotline.Body // of the reports that have words, the oldest first
}

// Correct returns the correction of wrong values towards the parties.
func Correct(c *history.Case, to []hotline.Party, wrong TypedValues) (x Correction) {
	for _, e := range wrong.standingIn(c) {
		if !casefile.IsReport(e.Kind) || !seq.Covers(to, e.To) {
			x.leave(e, to, wrong)
			continue
		}
		r := &Restatement{Details: map[hotline.Kind]hotline.Body{}}
		if i := slices.IndexFunc(x.Restate, func(r *Restatement) bool {
			return r.TLP == e.Label() && slices.Equal(r.Like.To, e.To)
		}); i >= 0 {
			r = x.Restate[i]
			x.Restate = slices.Delete(x.Restate, i, i+1)
		}
		r.add(e)
		r.addDetails(e, wrong)
		r.Told = *wrong.TakeBack(r.Told)
		x.Retract, x.Restate = append(x.Retract, e), append(x.Restate, r)
	}
	return x
}

// CorrectUnwarned is Correct for a party that we have not warned. What lists a wrong value is
// retracted, and one new statement says the rest.
func CorrectUnwarned(c *history.Case, to []hotline.Party, wrong TypedValues) (x Correction) {
	for _, e := range wrong.standingIn(c) {
		if slices.Contains(casefile.SaidAnew, e.Kind) && slices.Equal(to, e.To) && len(wrong.listedBy(e)) > 0 {
			x.Retract = append(x.Retract, e)
			x.Lists = append(x.Lists, c.ListsOf(e.ID)...)
		} else {
			x.leave(e, to, wrong)
		}
	}
	rounds := c.Rounds(x.Retract)
	if len(rounds) == 0 {
		return x
	}
	x.Round = rounds[len(rounds)-1]
	x.Relist = wrong.TakeBackFromList(x.Round.Listed)
	x.Earlier = slices.DeleteFunc(rounds, func(e *history.Entry) bool { return e == x.Round || len(e.Listed) == 0 })
	return x
}

// Search adds to Elsewhere our statements in another case that name a wrong value.
func (x *Correction) Search(c *history.Case, to []hotline.Party, wrong TypedValues) {
	for _, e := range wrong.standingIn(c) {
		x.leave(e, to, wrong)
	}
}

// standingIn returns our standing statements that name one of the values. The words of a correction
// name what it takes back, and are right to.
func (v TypedValues) standingIn(c *history.Case) []*history.Entry {
	corrected := map[hotline.ID][]string{}
	for _, x := range c.File.Corrections() {
		corrected[x.Main.ID], _ = x.Wrong()
	}
	return slices.DeleteFunc(c.Standing(), func(e *history.Entry) bool {
		return len(v.listedBy(e)) == 0 &&
			!slices.ContainsFunc(v.In(e), func(value string) bool { return !TypedValues{value}.name(corrected[e.ID]...) })
	})
}

// leave notes a statement with a wrong value that the correction does not retract.
func (x *Correction) leave(e *history.Entry, to []hotline.Party, wrong TypedValues) {
	// Who reads the correction needs none for a mere remark.
	if !seq.Covers(to, e.To) || len(wrong.listedBy(e)) > 0 {
		x.Elsewhere = append(x.Elsewhere, e)
	}
}

// add takes the facts of a newer report, and keeps the values and words of all.
func (r *Restatement) add(e *history.Entry) {
	if r.Like == nil || casefile.IsAlert(e.Kind) || !casefile.IsAlert(r.Like.Kind) && history.FactsOf(e.Body) != nil {
		r.Like = e
	}
	r.TLP, r.Traffic = e.Label(), MergeSamples(r.Traffic, history.TrafficOf(e.Body))
	if history.TextOf(e.Body) != "" {
		r.worded = append(r.worded, e.Body)
	}
	if p, ok := e.Body.(*hotline.Progress); ok {
		r.Facts.State = p.State
	}
	if facts := history.IncidentFactsOf(e.Body); facts != nil {
		old := r.Facts
		r.Facts = *facts
		r.Facts.Title = cmp.Or(facts.Title, old.Title)
		r.Facts.Measures, r.Facts.Help = cmp.Or(facts.Measures, old.Measures), cmp.Or(facts.Help, old.Help)
		r.Facts.Indicators, r.Facts.Networks = seq.Union(old.Indicators, facts.Indicators), seq.Union(old.Networks, facts.Networks)
		// These notes count the rows of one report, so the restatement gets its own.
		r.Facts.Indicators = slices.DeleteFunc(r.Facts.Indicators, values.IsUndatedNote)
		r.Facts.Typed = seq.Union(old.Typed, facts.Typed)
	}
}

// addDetails keeps the fields that only the kind of e has, such as an impact. A newer value
// replaces an older one.
func (r *Restatement) addDetails(e *history.Entry, wrong TypedValues) {
	if casefile.IsAlert(e.Kind) {
		return
	}
	details := cmp.Or(r.Details[e.Kind], e.Kind.Rules().Body())
	needed := e.Kind == hotline.KindFinal // or it would be owed again
	for i, field := range schema.Values(e.Body) {
		if !field.Empty() && field.Flag != schema.Text && field.Flag != schema.Language {
			schema.Values(details)[i].Value.Set(field.Value)
			needed = true
		}
	}
	if wrong.markFields(details); needed {
		r.Details[e.Kind] = details
	}
}

// In returns those of the values that a statement lists, or names among its words.
func (v TypedValues) In(e *history.Entry) TypedValues {
	listed, words := v.listedBy(e), strings.Join(history.Texts(e.Body), "\n")
	return slices.DeleteFunc(slices.Clone(v), func(value string) bool {
		return !slices.Contains(listed, value) && TypedValues{value}.Mark(words, math.MaxInt) == words
	})
}

// listedBy is ListedIn for a statement together with the lists that complete its sample.
func (v TypedValues) listedBy(e *history.Entry) TypedValues {
	inSample := v.ListedIn(e.Statement, e.Body)
	return slices.DeleteFunc(slices.Clone(v), func(value string) bool {
		addr := asInRow(value)
		inRow := func(row hotline.TrafficRow) bool { return addr != "" && (row.Source == addr || row.Target == addr) }
		return !slices.Contains(inSample, value) && !slices.ContainsFunc(e.Listed, inRow)
	})
}

// TakeBackFromList is TakeBack for the rows of a list, which may be very many.
func (v TypedValues) TakeBackFromList(rows []hotline.TrafficRow) (rest []hotline.TrafficRow) {
	wrong := seq.Map(v, asInRow)
	for _, row := range rows {
		if slices.Contains(wrong, row.Target) {
			row.Target = ""
		}
		if !slices.Contains(wrong, row.Source) {
			rest = append(rest, row)
		}
	}
	return oncePerEnds(rest)
}

// oncePerEnds joins the rows with the same source and target into the first, as a list requires.
func oncePerEnds(rows []hotline.TrafficRow) (joined []hotline.TrafficRow) {
	for _, same := range seq.Group(rows, func(row hotline.TrafficRow) [2]string { return [2]string{row.Source, row.Target} }) {
		for _, row := range same[1:] {
			same[0].Count += row.Count
		}
		joined = append(joined, same[0])
	}
	return joined
}

// asInRow spells a typed address as rows do, so that thousands of them can be compared quickly.
func asInRow(typed string) string {
	if p := ipaddr.Of(ipaddr.Refang(typed)); p.IsSingleIP() {
		return p.Addr().Unmap().String()
	}
	return ""
}

// ListedIn returns those of the values that are in the lists of a statement.
func (v TypedValues) ListedIn(st *hotline.Statement, body hotline.Body) TypedValues {
	if len(v) == 0 {
		return nil
	}
	list := indicators.Listings([]indicators.Report{*history.ReportOf(st, body)})
	return slices.DeleteFunc(slices.Clone(v), func(value string) bool {
		return !slices.ContainsFunc(list, func(l indicators.Listing) bool { return TypedValues{value}.Match(&l) })
	})
}
