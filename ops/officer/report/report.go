// Package report (public only for this module; use ops/client) lays out a [view.Report] as one A4
// page of HTML, for the command and the console. It is not for other modules. What does not fit is
// left out, and the page counts it.
//
// A report derives nothing of its own. It is the case's view and the agenda on one page. The page
// has no script, so that it can be kept as a file; fit.go estimates the lines from the widths of a
// wide font, and counts what it leaves out.
package report

import (
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"html/template"
	"io"
	"strconv"
	"strings"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/view"
)

var (
	//go:embed report.html
	layout string
	//go:embed report.css
	style string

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
	Points int // the size of the type

	Label, Handling, Kind, Title, Made string
	Exercise                           string // set if the one case is not ACTUAL
	Summary, SummaryBy                 string
	Sections                           []*section
	Said                               []*saying
	LeftOut                            string
	Warnings                           []string

	report *view.Report
	left   leftOut
}

// leftOut counts what the page does not show.
type leftOut struct{ statements, texts, lines int }

// maxSummary limits an officer's summary in characters, so that the record still fits on the page.
const maxSummary = 600

// MaxSummary gives the limit to the page's form.
func (*page) MaxSummary() int { return maxSummary }

// Write writes the page in the language of b.
func Write(w io.Writer, r *view.Report, b *codebook.Book, links ...Link) error {
	if n := len([]rune(strings.Join(strings.Fields(r.Summary), " "))); n > maxSummary {
		return hotline.Refuse(hotline.CodeTooLarge, "the summary has %d characters: shorten it to %d", n, maxSummary)
	}
	var p *page
	// Small type is the price of a whole record, so it is used only where the record needs it.
	for _, points := range []int{10, 9, 8} {
		if p = newPage(r, b, points); p.left == (leftOut{}) {
			break
		}
	}
	p.Links = links
	return pageTemplate().Execute(w, p)
}

func newPage(r *view.Report, b *codebook.Book, points int) *page {
	p := &page{Formatter: &view.Formatter{Book: b, Plain: true}, Policy: Policy(), Style: template.CSS(style),
		Points: points, report: r, Label: r.TLP.String(), Handling: r.TLP.String() + ": " + b.TLP(r.TLP)}
	p.Made = p.Text("report.made", "officer", r.Officer, "party", p.PartyName(r.Party), "time", minute(r.Made))
	p.Summary = view.OneLine(strings.Join(strings.Fields(r.Summary), " "))
	p.SummaryBy = p.Text("report.summary", "officer", r.Officer)
	if r.Since == 0 {
		c := &r.Cases[0]
		p.Kind, p.Title = p.Text("report.case"), p.title(c)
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
	p.Sections, p.Said = p.sections(), p.sayings()
	p.fit()
	p.LeftOut = p.describeLeftOut()
	return p
}

func (p *page) describeLeftOut() string {
	r := p.report
	var parts []string
	add := func(key codebook.Key, n int) {
		if n > 0 {
			parts = append(parts, p.Text(key, "count", strconv.Itoa(n)))
		}
	}
	add("report.left-cases", r.MoreCases)
	add("report.left-statements", p.left.statements+r.MoreStatements)
	add("report.left-texts", p.left.texts)
	add("report.left-lines", p.left.lines+r.MoreDuties)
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
