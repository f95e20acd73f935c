package read

import (
	"cmp"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/cases"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/words"
)

// trafficSummary holds all addresses and indicators of a case, with the facts of the statement that
// describes the event best.
type trafficSummary struct {
	*words.Entry
	addressLists
	Newest    truncatedList // those of Sources that the newest of several rounds names
	Truncated bool          // the case has more addresses than the desk reads
	Period    string        // in which the traffic was seen; "" without rows
	Omitted   uint64
	Class     string // incident type and severity
	Ticket    string
	Advice    []string // what to do about values that no longer stand
	Elsewhere []web.SharedAttack
	Copy      string     // the addresses and indicators as plain text
	Changes   []web.Link // Add and Correct
	Formats   []web.Link
	Sample    string       // says that Copy and Formats have only some sources of a flood, or is ""
	Lists     *sourceLists // have the others; may be nil
}

func newTrafficSummary(r *web.Request, i *session.Session, c *board.Case) *trafficSummary {
	e := c.Seen
	if e == nil {
		if len(c.Addresses)+len(c.Beginnings) == 0 {
			return nil
		}
		e = c.Entries[0]
	}
	facts := cmp.Or(history.IncidentFactsOf(e.Body), new(hotline.Facts))
	known := i.CurrentStatus()
	others := cases.ElsewhereOf(c.ID, c.Status, c.Addresses, known.Attacks, known.UnreadCases)
	others.Incomplete = others.Incomplete || !known.IsRead(board.AttacksPart)
	s := &trafficSummary{Entry: e, Omitted: history.TrafficOf(e.Body).Omitted, Ticket: facts.Ticket,
		Truncated: c.AddressesCut, Advice: others.Advice(r.Formatter(), c.Addresses)}
	for _, a := range others.Attacks {
		s.Elsewhere = append(s.Elsewhere, r.NewSharedAttack(i, a))
	}
	if s.Sample = history.SampleNote(r.Book, c.File, c.File.Statements...); s.Sample != "" {
		s.Lists = newSourceLists(r, i, c.File)
	}
	s.addAddresses(r, i, c)
	var class []string
	if facts.Incident != 0 {
		class = append(class, r.Fact("incident", int(facts.Incident)))
	}
	if facts.Severity != 0 {
		class = append(class, r.Translate("seen-severity", "severity", r.Fact("severity", int(facts.Severity))))
	}
	s.Class = codebook.Sentence(r.List(class))
	s.addChanges(r, i, c)
	s.addFormats(i, c)
	return s
}

// addChanges adds the buttons Add and Correct. A party corrects only what it has listed itself.
func (s *trafficSummary) addChanges(r *web.Request, i *session.Session, c *board.Case) {
	subjects := slices.DeleteFunc(slices.Concat(c.Beginnings, c.Alerts), func(e *words.Entry) bool {
		isReader := func(p hotline.Party) bool { return p == e.Header.From || slices.Contains(e.Header.To, p) }
		return !slices.ContainsFunc(listeners(i, c), isReader)
	})
	if len(subjects) == 0 || !i.MaySignKind(hotline.KindSupplement) || i.IsOnlyReleaser(hotline.KindSupplement, c.Status) {
		return
	}
	about := subjects[len(subjects)-1].ID
	s.Changes = []web.Link{{ID: "add-address", Path: i.FormURL(hotline.KindSupplement, about) + "&change=add", Label: r.Translate("seen-add")}}
	lists := func(e *words.Entry) bool { return len(casefile.Listed(e.Body)) > 0 }
	if s.Copy != "" && (len(c.Alerts) > 0 || slices.ContainsFunc(c.Retractable, lists)) {
		correct := correctLink(r, i, c.ID, about)
		correct.ID = "correct-address"
		s.Changes = append(s.Changes, correct)
	}
}

// addAddresses adds the listings of the case, and their text for the clipboard.
func (s *trafficSummary) addAddresses(r *web.Request, i *session.Session, c *board.Case) {
	var standing hotline.Traffic
	var lines, others []string
	var first, last hotline.Time
	label := hotline.TLPClear
	for _, l := range c.Addresses {
		text := l.Indicator + l.Network
		if text == "" {
			first, last = min(cmp.Or(first, l.Row.First), l.Row.First), max(last, l.Row.First, l.Row.Last)
		}
		switch label = hotline.StrictestTLP(label, l.TLP); {
		case l.State != indicators.Added:
			others = append(others, r.Formatter().ListingMark(&l)+": "+words.ListingText(&l))
		case text != "":
			lines = append(lines, text)
		default:
			standing.Rows = append(standing.Rows, l.Row)
		}
	}
	s.addressLists = newAddressLists(r, i, c.Addresses)
	s.Newest = newestSources(r, c.File, slices.Concat(s.Sources.First, s.Sources.Rest))
	if first != 0 {
		s.Period = formatPeriod(first, last, r.Site.GroupTime())
	}
	if s.Sample != "" {
		others = append(others, codebook.WithoutIsolates(s.Sample))
	} else {
		standing.Omitted = s.Omitted
	}
	if lines = slices.Concat(r.Formatter().TrafficLines(standing), lines, others); len(lines) > 0 {
		s.Copy = c.Status.String() + " " + hotline.StrictestTLP(label, s.Label()).String() + "\n" + strings.Join(lines, "\n")
	}
}

// newestSources lists those of all sources that the newest of several rounds of a flood names. The
// round may have only a sample, so the heading gives its size.
func newestSources(r *web.Request, f *casefile.File, all []listedValue) truncatedList {
	round := history.LaterRound(f)
	if round == nil {
		return truncatedList{}
	}
	named := casefile.Listed(round.Body)
	values := slices.DeleteFunc(slices.Clone(all), func(v listedValue) bool { return !slices.Contains(named, v.Text) })
	size := history.SourcesOf(f, round).Text(r.Book)
	return newTruncatedList(r.Translate("round-newest")+" · "+size, values)
}

// formatPeriod writes a period in UTC. It names a day only once, and not at all if it is today.
func formatPeriod(first, last, now hotline.Time) string {
	text := web.UTCTime(first, now)
	if web.UTCTime(last, now) != text {
		text += " – " + web.UTCTime(last, first)
	}
	return text + " UTC"
}

// addFormats adds the downloads. All hold the whole case, except the abuse report: it goes to a
// provider, on the word of one statement.
func (s *trafficSummary) addFormats(i *session.Session, c *board.Case) {
	e := s.Entry
	if i.Reader().SignatureStatus(e.Statement) != home.Verified {
		return
	}
	add := func(format, query string) {
		s.Formats = append(s.Formats, web.Link{ID: "export-" + format,
			Path: "/export/" + i.Name + "/" + e.ID.String() + "/" + format + query, Label: strings.ToUpper(format)})
	}
	if s.Copy != "" || len(e.Header.To) > 0 {
		add(indicators.MISP, "?case")
		add(indicators.STIX, "?case")
	}
	if s.Copy != "" {
		add(indicators.CSV, "?case")
	}
	if x := c.File.Find(e.ID); x == nil || c.File.Withdrawal(x) != nil ||
		history.IncidentFactsOf(e.Body) == nil || len(history.TrafficOf(e.Body).Rows) == 0 {
		return
	}
	add(indicators.XARF, "") // If the label or a missing setting forbids it, the download says so.
}

// linksToCases returns the links to the cases that an inquiry ties to c.
func linksToCases(r *web.Request, i *session.Session, c *board.Case) (list []web.Link) {
	for _, x := range c.Linked {
		parties := r.Formatter().PartyNames(x.Parties)
		label := map[string]string{"passes-on": r.Translate("linked-passes-on", "parties", parties),
			"passed-on": r.Translate("linked-passed-on", "parties", parties),
			"adopts":    r.Translate("linked-adopts", "parties", parties),
			"adopted":   r.Translate("linked-adopted", "parties", parties)}[x.How]
		list = append(list, web.Link{ID: "linked-" + x.ID.ID.Short(), Path: i.CaseURL(x.ID), Label: label})
	}
	return list
}
