package cases

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/words"
)

const (
	readTimeout = 20 * time.Second
	maxNamed    = 3  // retractions and corrections of one case
	maxValues   = 10 // in one part
)

// Withdrawn is what has ended or was taken back, in the reader's words.
//
// It tells the next shift what to unblock. No list of what is open has that. An officer may have
// acknowledged it at night on a telephone, and the firewall still holds the addresses.
type Withdrawn struct {
	Cases      []WithdrawnCase // the one that has changed last first
	Incomplete bool            // some cases were not read
}

// WithdrawnCase is the news of one case.
type WithdrawnCase struct {
	ID           hotline.CaseID
	Status       hotline.Status
	Title, Route string
	Label        hotline.TLP // of the title and the route
	Parts        []WithdrawnPart
}

// WithdrawnPart is one line about a case.
type WithdrawnPart struct {
	Text  string
	At    hotline.Time // when it was said, or 0
	Words string       // another state's own, which a screen must mark as a quotation
	Label hotline.TLP  // of all that the part draws on; never less strict than that of its case
}

// WithdrawnReader keeps the cases that it has read. Its zero value is ready for use.
type WithdrawnReader struct{ recent Recent }

// Read returns the news since the oldest handover that is in force, of at least a day and at most a
// week. open has the open attacks. If all is nil, Read lists the cases itself.
func (r *WithdrawnReader) Read(ctx context.Context, log *query.Log, all Lister, open *board.Overview,
	f *words.Formatter) Withdrawn {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	since := log.Time() - oneDay
	for _, post := range open.Status.Posts {
		since = max(min(since, post.Since), log.Time()-lately)
	}
	reader, isListed := &Reader{Log: log}, true
	if all == nil {
		all, isListed = reader.IndexSince(ctx, since)
	}
	byCase, isRead := reader.WithdrawnAttacks(ctx, &r.recent, all, since, open.Attacks, open.Status)
	l := Withdrawn{Incomplete: !isListed || !isRead}
	w := &writer{Formatter: f, self: log.Party(), since: since, open: open}
	for _, rows := range byCase {
		if open.IsOfPastExercise(rows[0].ID.ID, &rows[0].ID, log.Time()) {
			continue
		}
		if c := w.write(rows); c.Parts != nil {
			l.Cases = append(l.Cases, c)
		}
	}
	return l
}

type writer struct {
	*words.Formatter
	self  hotline.Party
	since hotline.Time
	open  *board.Overview
}

func (w *writer) isNews(x *casefile.Statement) bool { return x.From != w.self && x.Time >= w.since }

// write words the rows of one case.
func (w *writer) write(rows []board.AttackRow) WithdrawnCase {
	a := &rows[0]
	text := board.TextOfRow(w.Formatter, a, w.self)
	c := WithdrawnCase{ID: a.ID, Status: a.Status, Title: text.Title, Route: text.Route, Label: knownOrRed(a.TLP)}
	listings := a.Listings.Addresses()
	if acts := w.retractions(rows); acts != nil {
		// The table of an attack that goes on has the retractions, but none of their addresses.
		if values := w.takenBack(a, listings); values != nil || !a.First.GoesOn() {
			c.Parts = append(acts, values...)
		}
	}
	c.Parts = append(c.Parts, w.reportedEnds(rows, listings)...)
	for n := range c.Parts {
		c.Parts[n].Label = hotline.StrictestTLP(c.Parts[n].Label, c.Label)
	}
	return c
}

// retractions returns the newest retractions and corrections by other states, in their order.
func (w *writer) retractions(rows []board.AttackRow) (parts []WithdrawnPart) {
	f := rows[0].File
	var corrected []*casefile.Statement
	for _, c := range f.Corrections() {
		corrected = append(corrected, c.Retractions...)
		if w.isNews(c.Main) {
			parts = append(parts, WithdrawnPart{Text: prose.CorrectionFrom(w.Book, w.PartyName(c.Main.From)), At: c.Main.Time,
				Label: knownOrRed(c.Label())})
		}
	}
	for _, x := range f.Statements {
		of := f.Find(x.Re)
		if of == nil || f.Retraction(of.From, of.ID) != x || !w.isNews(x) || slices.Contains(corrected, x) {
			continue
		}
		party := w.PartyName(x.From)
		p := WithdrawnPart{Text: w.Text("console.shift-retracted", "party", party, "kind", w.KindName(of.Kind)), At: x.Time,
			Words: board.Shorten(prose.OneLine(prose.AsRead(w.Book, history.TextOf(x.Body)))), Label: hotline.StrictestTLP(knownOrRed(x.TLP), knownOrRed(of.TLP))}
		for _, a := range rows {
			if by, saidStopped := a.First.RetractedAnswer(); by == x && saidStopped {
				p.Text = w.Text("console.attack-stop-retracted", "party", party)
			}
		}
		parts = append(parts, p)
	}
	slices.SortStableFunc(parts, func(x, y WithdrawnPart) int { return cmp.Compare(x.At, y.At) })
	if older := len(parts) - maxNamed; older > 0 {
		return append([]WithdrawnPart{{Text: w.Text("situation.withheld")}}, parts[older:]...)
	}
	return parts
}

// takenBack names the values that no longer stand in a case, with the advice that its page gives.
// Those of each label have their own parts, so that a strict one does not hide the others.
func (w *writer) takenBack(a *board.AttackRow, listings []indicators.Listing) (parts []WithdrawnPart) {
	listings = ListingsWithLists(a.File, listings)
	for _, label := range []hotline.TLP{hotline.TLPAmber, hotline.TLPAmberStrict, hotline.TLPRed} {
		values, concerned := retractedElsewhere(listings, func(l indicators.Listing) bool {
			return hotline.StrictestTLP(knownOrRed(l.TLP), hotline.TLPAmber) == label
		})
		if concerned == nil {
			continue
		}
		others := ElsewhereOf(a.ID, a.Status, concerned, w.open.Attacks, w.open.UnreadCases)
		others.Incomplete = others.Incomplete || len(w.open.Unread) > 0
		drawsOn := strictestOf(concerned)
		if values != nil {
			parts = append(parts, WithdrawnPart{Text: w.Text("attention.corrected-wrong", "values", abridge(values)), Label: drawsOn})
		}
		for _, other := range others.Attacks {
			drawsOn = hotline.StrictestTLP(drawsOn, knownOrRed(other.TLP))
		}
		for _, advice := range others.Advice(w.Formatter, concerned) {
			parts = append(parts, WithdrawnPart{Text: advice, Label: drawsOn})
		}
	}
	return parts
}

// reportedEnds tells the attacks that have left the lists only because another state reports their
// end. Nobody here may have seen their sources yet.
func (w *writer) reportedEnds(rows []board.AttackRow, listings []indicators.Listing) (parts []WithdrawnPart) {
	for _, a := range rows {
		if a.First.Traffic != casefile.ReportedEnded || !w.isNews(a.First.Last) {
			continue
		}
		parts = append(parts, WithdrawnPart{Text: board.TextOfRow(w.Formatter, &a, w.self).Sentence, At: a.First.Last.Time, Label: knownOrRed(a.TLP)})
		sources := a.First.Sources()
		standing := slices.DeleteFunc(slices.Clone(listings), func(l indicators.Listing) bool {
			return l.State == indicators.Retracted || !slices.Contains(sources, valueOf(l))
		})
		for _, same := range seq.Group(standing, func(l indicators.Listing) hotline.TLP { return l.TLP }) {
			parts = append(parts, WithdrawnPart{Text: w.Text("console.seen-sources") + ": " + abridge(seq.Map(same, valueOf)),
				Label: strictestOf(same)})
		}
	}
	return parts
}

func valueOf(l indicators.Listing) string { return cmp.Or(l.Row.Source, l.Network, l.Indicator) }

func abridge(values []string) string {
	return prose.OneLine(strings.Join(seq.Abridge(seq.Unique(values), maxValues), ", "))
}

func strictestOf(listings []indicators.Listing) (label hotline.TLP) {
	for _, l := range listings {
		label = hotline.StrictestTLP(label, knownOrRed(l.TLP))
	}
	return label
}

// knownOrRed takes a label that is not known for the strictest.
func knownOrRed(known hotline.TLP) hotline.TLP { return cmp.Or(known, hotline.TLPRed) }
