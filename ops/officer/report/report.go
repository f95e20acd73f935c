// Package report lays out a [view.Report] as one A4 page of HTML, for the command and the console.
// It is not for other modules. What does not fit is left out, and the page counts it.
//
// A report derives nothing of its own. It is the case's view and the agenda on one page. The page
// has no script, so that it can be kept as a file; fit.go estimates the lines from the widths of a
// wide font, and counts what it leaves out.
//
// A full page first loses stock sentences, then routine deadlines and old messages, and texts and
// the timeline are shortened. The text of the warning and the newest message of each side always
// stay. If warnings, requests or objections still do not fit, the type shrinks to 10 points, and
// then the timeline is dropped.
//
// The report of 24 hours chooses among up to 64 cases that have changed, are disputed or late, or
// have an ongoing attack. Of equally important cases it prefers the more urgent. The most urgent
// open case on the list comes first, and is never dropped.
//
// Public only for this module. Other programs use [example.org/hotline/ops/client].
package report

import (
	"cmp"
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"html/template"
	"io"
	"slices"
	"strconv"
	"strings"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/timeline"
	"example.org/hotline/ops/officer/view"
)

var (
	//go:embed report.html
	layout string
	//go:embed report.css
	ownStyle string
	style    = ownStyle + timeline.Style

	pageTemplate = sync.OnceValue(func() *template.Template { return template.Must(template.New("").Parse(layout)) })
)

// Policy returns the page's content security policy, which allows nothing but its own style, and
// the form for the summary.
func Policy() string {
	sum := sha256.Sum256([]byte(style))
	return "default-src 'none'; base-uri 'none'; form-action 'self'; style-src 'sha256-" +
		base64.StdEncoding.EncodeToString(sum[:]) + "'"
}

// Link leads to another version of the page. It is shown on the screen, and not printed.
type Link struct {
	URL, Text string
	Language  codebook.Language // of Text
}

// page is the data of report.html.
type page struct {
	*view.Formatter
	Policy string
	Style  template.CSS
	Links  []Link
	Points int // the size of the type above the timeline

	Label, Handling, Kind, Title, Made string
	Exercise                           string // set if the one case is not ACTUAL
	Summary, SummaryBy                 string
	About                              string       // the urgency, parties, stage and owner of the one case
	Attacks                            *attackTable // or nil
	Lead                               []*section   // what a reader needs first
	Timeline                           template.HTML
	Record                             []*section // in smaller type
	Said                               []*saying
	Addresses                          *section
	LeftOut                            string
	Warnings                           []string

	report *view.Report
	room   float64 // points that are still free
	left   leftOut
	// crowded is set if the sheet has no room for a line of a list, or for a grave statement.
	crowded bool
	terse   bool // see format
	yields  bool // see fit
	// squeezed is set if the list of cases leaves too little room for the other lists.
	squeezed bool
}

// leftOut counts what the page does not show.
type leftOut struct {
	statements, texts, lines int
	timeline                 bool
}

// format is a layout of the page.
type format struct {
	points  int  // the size of the lead's type
	columns int  // the most in the timeline
	repeats bool // the tables have each side's last words again
	terse   bool // it has no stock sentences
}

// formats lists the layouts, the best first. A page that must leave something out gives up stock
// sentences first, old messages rather than large type, and the timeline last.
var formats = []format{{12, 2 * row, true, false}, {12, 2 * row, true, true}, {12, row, true, true},
	{12, row, false, true}, {11, row, false, true}, {10, row, false, true}, {10, 0, false, true}}

// row is the columns of a timeline that fit side by side.
const row = 6

// maxSummary limits an officer's summary in characters, so that the record still fits on the page.
const maxSummary = 600

// MaxSummary gives the limit to the page's form.
func (*page) MaxSummary() int { return maxSummary }

// Write writes the page in the language of b.
func Write(w io.Writer, r *view.Report, b *codebook.Book, links ...Link) error {
	if n := len([]rune(strings.Join(strings.Fields(r.Summary), " "))); n > maxSummary {
		return hotline.Refuse(hotline.CodeTooLarge, "the summary has %d characters: shorten it to %d", n, maxSummary)
	}
	r = withOpenCasesFirst(r)
	p, err := bestPage(r, b)
	// A case leaves the page whole, so that no line keeps a number that the list does not explain.
	for err == nil && p.squeezed && len(r.Cases) > 1 {
		dropCase(r)
		p, err = bestPage(r, b)
	}
	if err != nil {
		return err
	}
	p.Links = links
	return pageTemplate().Execute(w, p)
}

// withOpenCasesFirst returns a copy of a report. To its reader a case is open while somebody must
// act, even if no deadline runs.
func withOpenCasesFirst(r *view.Report) *view.Report {
	own := *r
	own.Cases = slices.Clone(r.Cases)
	for i, c := range own.Cases {
		if c.State == view.CaseSettled && c.Movers != nil {
			open := *c.Case
			open.State = view.CaseOpen
			own.Cases[i].Case = &open
		}
	}
	rank := func(c view.ReportCase) int { return slices.Index([]bool{c.State == view.CaseOpen, true}, true) }
	slices.SortStableFunc(own.Cases, func(a, b view.ReportCase) int {
		return cmp.Or(cmp.Compare(a.Status, b.Status), rank(a)-rank(b))
	})
	return &own
}

// dropCase removes and counts the least important case. The first case always stays, because the
// account tells it.
func dropCase(r *view.Report) {
	least := 1
	for i := 2; i < len(r.Cases); i++ {
		if r.Cases[i].Rank >= r.Cases[least].Rank {
			least = i
		}
	}
	r.LeaveOut(r.Cases[least].Rows)
	r.Cases = slices.Delete(r.Cases, least, least+1)
}

// bestPage returns the first layout that leaves nothing out, or else the first that is not crowded,
// or else the last.
func bestPage(r *view.Report, b *codebook.Book) (best *page, err error) {
	var p *page
	for _, f := range formats {
		if p, err = newPage(r, b, f); err != nil || p.left == (leftOut{}) && !p.crowded {
			return p, err
		}
		if best == nil && !p.crowded && !f.repeats {
			best = p
		}
	}
	return cmp.Or(best, p), nil
}

func newPage(r *view.Report, b *codebook.Book, f format) (*page, error) {
	p := &page{Formatter: &view.Formatter{Book: b, Plain: true}, Policy: Policy(), Style: template.CSS(style),
		Points: f.points, terse: f.terse, report: r, Label: r.TLP.String(), Handling: r.TLP.String() + ": " + b.TLP(r.TLP)}
	p.Made = p.Text("report.made", "officer", r.Officer, "party", p.PartyName(r.Party), "time", minute(r.Made))
	p.Summary = view.OneLine(strings.Join(strings.Fields(r.Summary), " "))
	p.SummaryBy = p.Text("report.summary", "officer", r.Officer)
	if r.Since == 0 {
		c := &r.Cases[0]
		p.Kind, p.Title = p.Text("report.case"), p.title(c)
		p.About = join(p.Status(c.Status)+" "+p.Precedence(c.Precedence), p.standing(c),
			p.Isolate(string(c.ID.Party)+"/"+c.ID.ID.Short()))
		if c.Status != hotline.Actual {
			p.Exercise = p.Status(c.Status)
		}
	} else {
		p.Kind, p.Title = p.Text("report.night"), p.Text("report.period", "from", minute(r.Since), "to", minute(r.Made))
	}
	if r.Stale {
		p.Warnings = append(p.Warnings, p.Text("report.stale"))
	}
	if r.Incomplete {
		p.Warnings = append(p.Warnings, p.Text("console.talk-incomplete"))
	}
	p.Said = p.sayings()
	p.addSections()
	if !f.repeats {
		p.Said = slices.DeleteFunc(p.Said, func(x *saying) bool { return x.last && x.weight != essential })
	}
	if !f.repeats && r.Since == 0 && !p.needsTable(&r.Cases[0]) {
		p.Attacks = nil
	}
	picture := p.picture(f.columns)
	p.fit(picture)
	p.LeftOut = p.describeLeftOut()
	var err error
	p.Timeline, err = picture.Draw(b)
	return p, err
}

// picture returns the timeline of the one case, with that of a request that we have passed on.
func (p *page) picture(columns int) *timeline.Timeline {
	if p.report.Since != 0 || p.report.Cases[0].File == nil {
		return new(timeline.Timeline)
	}
	c := &p.report.Cases[0]
	t := timeline.Of(c.File, cmp.Or(c.Further, new(casefile.File)))
	t.Most = columns
	if t.KindName = p.kindName; columns == 0 {
		t.Acts, p.left.timeline = nil, len(t.Acts) > 0
	} else if p.Language() == codebook.Russian { // its columns are wider
		t.Most -= columns / row
	}
	return t
}

func (p *page) describeLeftOut() string {
	r := p.report
	var parts []string
	add := func(key codebook.Key, n int) {
		if n > 0 {
			parts = append(parts, p.Text(key, "count", strconv.Itoa(n)))
		}
	}
	add("report.left-attacks", r.MoreAttacks)
	add("report.left-cases", r.MoreCases)
	add("report.left-statements", p.left.statements+r.MoreStatements)
	add("report.left-texts", p.left.texts)
	add("report.left-lines", p.left.lines+r.MoreDuties)
	if p.left.timeline {
		parts = append(parts, p.Text("report.left-timeline"))
	}
	if parts == nil {
		return ""
	}
	return p.Text("report.left-out") + " " + p.List(parts)
}

// minute returns a time in UTC with its date.
func minute(t hotline.Time) string {
	s := view.Clock(t)
	if len(s) < len("2006-01-02T15:04") {
		return s
	}
	return s[:10] + " " + s[11:16]
}
