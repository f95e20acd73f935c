// Package report lays out a [board.Report] as HTML to print, for the command and the console. Start
// at [Write].
//
// The brief comes first, and is for a director: the officer's summary, what we must decide, and
// each situation with its table. It cuts quotations at a fixed length. The record begins on
// a new sheet, with the timeline and what each party wrote, uncut.
//
// Nothing is left out to fit a sheet: the browser breaks the pages. So the order of the brief
// decides what is on the first sheet, and refusals come before other answers. A report lacks only
// what the desk did not read, and the head of the brief says so. The exception is a report up to a
// label: see [WriteUpTo].
//
// The page has no script, so that it can be kept as a file. [WriteWhole] writes that of a saved
// case.
//
// Other programs use [example.org/hotline/ops/client].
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
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
)

var (
	//go:embed report.html
	layout string
	//go:embed whole.html
	wholeLayout string
	//go:embed report.css
	ownStyle string
	style    = ownStyle + timeline.Style

	pageTemplate = sync.OnceValue(func() *template.Template {
		return template.Must(template.Must(template.New("").Parse(layout)).Parse(wholeLayout))
	})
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
	// IsWider is set if that version has more readers. The summary must not follow there.
	IsWider bool
}

// page is the data of report.html.
type page struct {
	*words.Formatter
	Policy string
	Style  template.CSS
	Links  []Link

	Label, Handling, Kind, Title, Made string
	Exercise                           string // set if the one case is not ACTUAL
	IsPractice                         bool
	Summary, SummaryBy                 string
	About                              string   // the urgency, parties, stage and owner of the one case
	Tickets                            []line   // of the one case
	Warnings                           []string // what the report may lack
	Brief                              []*section

	// The record.
	Timeline template.HTML
	Said     []exchange
	Appendix []*section

	report     *board.Report
	list       *board.List
	board      *board.Board
	situations []*board.Text
}

// maxSummary limits an officer's summary in characters, so that it leaves room on the first sheet.
const maxSummary = 600

// MaxSummary gives the limit to the page's form.
func (*page) MaxSummary() int { return maxSummary }

// Write writes the page in the language of b.
func Write(w io.Writer, r *board.Report, b *codebook.Book, links ...Link) error {
	if err := checkSummary(r); err != nil {
		return err
	}
	p, err := newPage(withOpenCasesFirst(r), b)
	if err != nil {
		return err
	}
	p.Links = links
	return pageTemplate().Execute(w, p)
}

func checkSummary(r *board.Report) error {
	if n := len([]rune(strings.Join(strings.Fields(r.Summary), " "))); n > maxSummary {
		return hotline.Refuse(hotline.CodeTooLarge, "the summary has %d characters: shorten it to %d", n, maxSummary)
	}
	return nil
}

// withOpenCasesFirst returns a copy of a report. To its reader a case is open while somebody must
// act, even if no deadline runs, and while its vote or its announced activity runs.
func withOpenCasesFirst(r *board.Report) *board.Report {
	own := *r
	own.Cases = slices.Clone(r.Cases)
	for i, c := range own.Cases {
		if c.State == words.CaseSettled && c.Movers != nil || r.Open.KeepsOpen(c.ID, r.Made) {
			open := *c.Case
			open.State = words.CaseOpen
			own.Cases[i].Case = &open
		}
	}
	rank := func(c board.ReportCase) int { return slices.Index([]bool{c.State == words.CaseOpen, true}, true) }
	slices.SortStableFunc(own.Cases, func(a, b board.ReportCase) int {
		return cmp.Or(cmp.Compare(a.Status, b.Status), rank(a)-rank(b))
	})
	return &own
}

// newHead returns a page with only its label, its author, the summary and the title of a period.
func newHead(r *board.Report, b *codebook.Book) *page {
	p := &page{Formatter: &words.Formatter{Book: b, Plain: true}, Policy: Policy(), Style: template.CSS(style),
		report: r, Label: r.TLP.String(), Handling: r.TLP.String() + ": " + b.TLP(r.TLP),
		IsPractice: r.IsPractice}
	p.Made = p.Text("report.made", "officer", r.Officer, "party", p.PartyName(r.Party), "time", minute(r.Made))
	p.Summary = prose.OneLine(strings.Join(strings.Fields(r.Summary), " "))
	p.SummaryBy = p.Text("report.summary", "officer", r.Officer)
	if r.Since != 0 {
		p.Kind, p.Title = p.Text("report.night"), p.Text("report.period", "from", minute(r.Since), "to", minute(r.Made))
	}
	return p
}

func newPage(r *board.Report, b *codebook.Book) (*page, error) {
	p := newHead(r, b)
	r.Status.Party = cmp.Or(r.Status.Party, r.Party)
	p.list, p.board = board.OfReport(r)
	p.writeSituations()
	p.orderCases()
	if r.Since == 0 {
		p.nameCase(&r.Cases[0])
	}
	p.Warnings = p.warnings()
	p.Brief = p.brief()
	p.Said = p.exchanges()
	p.Appendix = p.appendix()
	var err error
	p.Timeline, err = p.picture().Draw(b)
	return p, err
}

// nameCase fills the head of the report of one case.
func (p *page) nameCase(c *board.ReportCase) {
	p.Kind, p.Title = p.Text("report.case"), words.IsolateAddresses(p.title(c))
	p.About = join(p.Status(c.Status)+" "+p.Precedence(c.Precedence), p.standing(c),
		p.Isolate(string(c.ID.Party)+"/"+c.ID.ID.Short()))
	if t := p.flood(); t != nil {
		p.Title, p.About = words.IsolateAddresses(t.Title), join(p.Status(c.Status)+" "+p.Precedence(t.Precedence), t.Route)
	}
	p.Tickets = p.ticketLines(c)
	if c.Status != hotline.Actual {
		p.Exercise = p.Status(c.Status)
	}
}

// orderCases puts the cases of the situations first, so that the brief reads in the order of their
// numbers.
func (p *page) orderCases() {
	order := slices.Concat(p.board.Attacks(), p.board.Business(board.OursSection, board.ColleagueSection, board.WaitingSection, board.LaterSection))
	place := func(c board.ReportCase) uint {
		// A case without a situation gets the largest number.
		return uint(slices.IndexFunc(order, func(s *board.Situation) bool { return slices.Contains(s.Cases, c.ID) }))
	}
	slices.SortStableFunc(p.report.Cases, func(a, b board.ReportCase) int { return cmp.Compare(place(a), place(b)) })
}

// picture returns the timeline of the one case, with that of a request that we have passed on.
func (p *page) picture() *timeline.Timeline {
	if p.report.Since != 0 || p.report.Cases[0].File == nil || p.flood() != nil {
		return new(timeline.Timeline)
	}
	c := &p.report.Cases[0]
	t := timeline.Of(c.File, cmp.Or(c.Further, new(casefile.File)))
	t.KindName = p.kindName
	MarkDeliveries(t, c.Entries)
	return t
}

func (p *page) warnings() (list []string) {
	if p.report.Stale {
		list = append(list, p.Text("report.stale"))
	}
	if p.report.Incomplete || len(p.list.Unread) > 0 {
		list = append(list, p.Text("console.talk-incomplete"))
	}
	return list
}

// LeftOut counts what the desk did not read because it reached a limit, or returns "".
func (p *page) LeftOut() string {
	r := p.report
	var parts []string
	add := func(key codebook.Key, n int) {
		if n > 0 {
			parts = append(parts, p.Text(key, "count", strconv.Itoa(n)))
		}
	}
	lines := r.MoreDuties
	for _, c := range r.Cases {
		if r.Notes {
			lines += c.Notebook.Count - len(c.Notebook.Notes)
		}
	}
	add("report.left-attacks", r.MoreAttacks)
	add("report.left-cases", r.MoreCases)
	add("report.left-statements", r.MoreStatements)
	add("report.left-lines", lines)
	if parts == nil {
		return ""
	}
	return p.Text("report.left-out") + " " + p.List(parts)
}

// minute returns a time in UTC with its date.
func minute(t hotline.Time) string {
	s := prose.Clock(t)
	if len(s) < len("2006-01-02T15:04") {
		return s
	}
	return s[:10] + " " + s[11:16]
}
