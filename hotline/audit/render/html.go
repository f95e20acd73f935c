package render

import (
	"bytes"
	"cmp"
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/hotline/codebook"
)

// Limits of the HTML report, a single file without scripts or external resources (SPEC §10.5). The
// report says how many items it left out.
const (
	MaxPageBroken    = 500 // most protocol violations listed in the HTML report
	MaxPageGroups    = 200 // most rows in one summary table of the HTML report
	maxPageQuestions = 60  // most open questions listed in the HTML report
	MaxPageCases     = 40  // most cases shown; in the order of the attacks
	MaxPageRungs     = 400 // most rungs shown, over all ladders
	maxPageNotes     = 200 // most caveats shown with their full English text
	maxPageVersions  = 8   // most versions of the convention shown in full; the newest
	MaxPageText      = 400 // most characters shown of one text
)

//go:embed page.html
var pageSource string

//go:embed parts.html
var partsSource string // template parts that all HTML reports share

// htmlReport holds the data for the template.
type htmlReport struct {
	*audit.Report
	Language    codebook.Language
	Direction   string      // text direction: "ltr" or "rtl"
	TLP         hotline.TLP // the strictest label of the disclosed bodies; zero without any
	Notices     []string
	Conclusion  *conclusion
	Limits      []string        // what the report is limited to
	Parties     []hotline.Party // the parties whose logs were audited
	First, Last hotline.Time
	Broken      brokenTable
	ClockRows   brokenTable // what a wrong clock can explain
	Warnings    []warningRow
	Questions   []unprovenTiming
	Requests    *tally.Requests // Requests is nil if no party made a request.
	GroupsMore  uint64          // number of summary rows that are omitted
	Cases       []*caseTable
	// events in which a third party confirms that it relayed a statement
	passed     map[passageKey]*audit.Event
	CasesMore  uint64
	Duties     []audit.Verdict
	DutiesMore uint64
	Rungs      []audit.Rung
	RungsMore  uint64
	Lines      []lineOutage
	Notes      []string
	NotesMore  int
	Terms      []termsText
	TermsMore  int

	tr translator
}

// brokenTable lists broken rules and proofs.
type brokenTable struct {
	Name string // its id on the page, and the key of its title
	Rows []brokenRow
	More uint64
}

type brokenRow struct {
	audit.Observation
	Suspect     hotline.Party // see otherSuspect
	Explanation string        // replaces the words of the code, if it is set
}

func (w translator) newBrokenTable(name string, all []audit.Observation) brokenTable {
	var rows []brokenRow
	for _, o := range audit.MostImportantObservations(all, MaxPageBroken) {
		rows = append(rows, brokenRow{o, otherSuspect(&o), w.explainHead(&o)})
	}
	return brokenTable{name, rows, uint64(len(all) - len(rows))}
}

// WriteHTMLReport writes the report as one HTML page in a language. It builds the page in memory
// first, so after an error nothing is written.
func WriteHTMLReport(r *audit.Report, w io.Writer, language codebook.Language) error {
	words := translator{book: codebook.Open(language), inDossier: r.InDossier()}
	p := &htmlReport{Report: r, Language: language, Direction: language.Direction(), Notices: words.book.Notice(),
		TLP: r.Label(), tr: words}
	for _, l := range r.Logs {
		p.Parties = append(p.Parties, l.Party)
	}
	p.Parties = slices.Compact(p.Parties)
	conclusion, conduct, err := words.concludeReport(r)
	if err != nil {
		return err
	}
	p.First, p.Last = coveredPeriod(r, conduct)
	p.Conclusion, p.Limits = conclusion, words.describeSelection(r.Selection())
	p.fillViolations()
	versions := r.VersionsInForce(r.Selection().From, tally.EndOfSelection(r))
	p.TermsMore = max(0, len(versions)-maxPageVersions)
	p.Terms = words.describeTerms(versions[p.TermsMore:])
	p.Notes = r.NotJudged[:min(len(r.NotJudged), maxPageNotes)]
	p.NotesMore = len(r.NotJudged) - len(p.Notes)
	for _, fill := range []func() error{p.fillCases, p.fillSummary, p.drawTimelines, p.fillRequests,
		p.loadReachedRungs, p.fillLineTestTable} {
		if err := fill(); err != nil {
			return err
		}
	}
	return words.executeTemplate(w, pageSource, p)
}

// coveredPeriod returns the period for the heading. A party that has no part in the case does not
// extend it. In a dossier it ends with an export that is known to be old. Otherwise the headline
// says where that one ends, since one party must not shorten the period of all.
func coveredPeriod(r *audit.Report, c *tally.Conduct) (first, last hotline.Time) {
	first, end := r.TimeSpan()
	stale := tally.PartiesWith(c, tally.StaleExport)
	for _, x := range c.Exports {
		var generation uint64
		for _, l := range slices.Backward(r.Logs) {
			if l.Party != x.Party || x.Uninvolved {
				continue
			}
			last, generation = max(last, l.Last), max(generation, l.Generation)
			if r.InDossier() && l.Generation == generation && slices.Contains(stale, l.Party) {
				end = min(end, l.Last)
			}
		}
	}
	return first, min(cmp.Or(last, end), end)
}

// executeTemplate fills an HTML template with data. It builds the result in memory first.
func (w translator) executeTemplate(out io.Writer, source string, data any) error {
	// Tabs only indent the templates, and hotline.Printable would show them as code points.
	source = strings.ReplaceAll(partsSource+source, "\t", "")
	t, err := template.New("page").Funcs(w.templateFuncs()).Parse(source)
	if err != nil {
		return fmt.Errorf("page: %w", err)
	}
	var b bytes.Buffer
	if err := t.Execute(&b, data); err != nil {
		return fmt.Errorf("page: %w", err)
	}
	_, err = io.WriteString(out, hotline.Printable(b.String()))
	return err
}

// fillViolations lists the broken rules and proofs. Late duties are in the summary and in their
// cases.
func (p *htmlReport) fillViolations() {
	top, clocks := p.tr.splitBroken(p.Observations)
	p.Broken, p.ClockRows = p.tr.newBrokenTable("broken", top), p.tr.newBrokenTable("clocks", clocks)
	if len(top) == 0 && len(clocks) > 0 { // the first of each kind is listed, so the rest are alike
		p.ClockRows.More += p.MoreProtocol
	} else {
		p.Broken.More += p.MoreProtocol
	}
}

// loadReachedRungs lists the escalation steps that were reached, up to MaxPageRungs, and counts the
// rest.
func (p *htmlReport) loadReachedRungs() error {
	for w, err := range p.ReachedRungs() {
		switch {
		case err != nil:
			return err
		case len(p.Rungs) < MaxPageRungs:
			p.Rungs = append(p.Rungs, w)
		default:
			p.RungsMore++
		}
	}
	return nil
}

// statusMark is the word and colour class of a status.
type statusMark struct{ Word, Class string }

// OwnPrograms returns the parties whose logs were not replayed.
func (p *htmlReport) OwnPrograms() (list []hotline.Party) {
	for _, l := range p.Logs {
		if l.OwnProgram {
			list = append(list, l.Party)
		}
	}
	return slices.Compact(list)
}

// The template calls these methods to get separate tables for ACTUAL, EXERCISE and TEST.

func (p *htmlReport) WarningsByStatus() []tally.StatusPart[warningRow] {
	return tally.SplitByStatus(p.Warnings, func(w *warningRow) string { return w.Status })
}

func (p *htmlReport) DutiesByStatus() []tally.StatusPart[audit.Verdict] {
	return tally.SplitByStatus(p.Duties, func(v *audit.Verdict) string { return v.Status })
}

func (p *htmlReport) RungsByStatus() []tally.StatusPart[audit.Rung] {
	return tally.SplitByStatus(p.Rungs, func(w *audit.Rung) string { return w.Status })
}

// formatValueTruncated returns a value as text of at most MaxPageText characters.
func formatValueTruncated(v any) string {
	s := fmt.Sprint(v)
	if over := utf8.RuneCountInString(s) - MaxPageText; over > 0 {
		return fmt.Sprintf("%s… (+%d)", string([]rune(s)[:MaxPageText]), over)
	}
	return s
}

// shortID abbreviates an id for display. In a case's PARTY/ID it keeps the party.
func shortID(s string) string {
	party, id, ok := strings.Cut(s, "/")
	if !ok {
		return abbreviateHex(s)
	}
	return party + "/" + abbreviateHex(id)
}

func abbreviateHex(s string) string {
	if len(s) == 2*len(hotline.ID{}) {
		return s[:12]
	}
	return formatValueTruncated(s)
}
