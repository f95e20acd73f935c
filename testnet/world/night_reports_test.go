package world

import (
	"bytes"
	"fmt"
	"html"
	"regexp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/fault"
	printed "example.org/hotline/ops/officer/report"
)

func init() { nightChecks = append(nightChecks, func() nightCheck { return new(reportsKeepLabels) }) }

// reportsKeepLabels is the part of "nothing leaves by accident" that judges printed pages. A page
// leaves the desk on paper, where only its label protects what it shows.
type reportsKeepLabels struct{ pages []printedPage }

// printedPage is what can be read on the report of a case, or of the night if in is nil.
type printedPage struct {
	party *Party
	at    hotline.Time
	in    *hotline.CaseID
	label string
	marks []*mark
}

var printedLabel = regexp.MustCompile(`id="label"[^>]*>([^<]+)<`)

// step has each party print the night and its newest cases, once the morning has come.
func (c *reportsKeepLabels) step(n *night) {
	if !n.over {
		return
	}
	const mostCases = 6
	for _, p := range n.Parties {
		n.as(p, "O1", "print reports", func(d *atDesk) error {
			made, err := d.Reader().PeriodReport(d.ctx, n.begin, false)
			n.Must(err)
			c.print(d, nil, made)
			var done []hotline.CaseID
			for _, st := range slices.Backward(n.sent) {
				in := st.InCase()
				if in == nil || slices.Contains(done, *in) || len(done) == mostCases {
					continue
				}
				made, err := d.Reader().CaseReport(d.ctx, *in, false)
				if err != nil && fault.Explain(err).Code == string(hotline.CodeNotFound) {
					continue
				}
				n.Must(err)
				c.print(d, in, made)
				done = append(done, *in)
			}
			return nil
		})
	}
}

func (c *reportsKeepLabels) print(d *atDesk, in *hotline.CaseID, made *board.Report) {
	var page bytes.Buffer
	d.n.Must(printed.Write(&page, made, codebook.Open(codebook.English)))
	label := html.UnescapeString(string(printedLabel.FindSubmatch(page.Bytes())[1]))
	c.pages = append(c.pages, printedPage{d.p, d.n.Now(), in, label, d.n.marksIn(page.Bytes())})
}

// judge checks that each mark on a page is from a statement that the page is about, and that the
// page is labelled as strictly as that. So an internal note, or another case, is a breach too.
// A trail has one table, so the page of one of its requests is also about the cases of the others.
// A page also lists the drafts that wait.
func (c *reportsKeepLabels) judge(n *night) (list []breach) {
	for _, x := range c.pages {
		// The night's page also lists each statement that was rejected, with its first words.
		log := n.logs[x.party.Code]
		if x.in != nil {
			log = acceptedStatements(log)
		}
		var statements, trail []*hotline.Statement
		isOnTrail := map[hotline.CaseID]bool{}
		for _, e := range log {
			if e.Statement == nil || e.Entry.Time > x.at {
				continue
			}
			switch in := e.Statement.InCase(); {
			case x.in == nil || in != nil && *in == *x.in:
				statements = append(statements, e.Statement)
			case in == nil || n.family(in) != n.family(x.in):
			case isOnTrail[*in] || e.Statement.Header.Kind == hotline.KindInquiry:
				isOnTrail[*in] = true
				trail = append(trail, e.Statement)
			}
		}
		for _, d := range n.drafts {
			waits := d.Header.From == x.party.Code && d.from <= x.at && x.at <= d.until
			if waits && (x.in == nil || sameCase(d.InCase(), x.in)) {
				statements = append(statements, d.Statement)
			}
		}
		for _, m := range x.marks {
			labels := n.labelsOf(m, statements)
			if labels == nil {
				labels = n.labelsOf(m, trail)
			}
			if labels == nil {
				list = append(list, breach{"a report shows what it is not about", x.party, x.at, fmt.Sprintf("%s is in the report of %v", m, x.in)})
				continue
			}
			// The night's page may have the mark from any of its cases.
			need := slices.Max(labels)
			if x.in != nil {
				need = slices.Min(labels)
			}
			if !isAsStrictAs(x.label, min(need, hotline.TLPAmber)) {
				list = append(list, breach{"a report has a wide label", x.party, x.at,
					fmt.Sprintf("the report of %v is %s, and shows %s, which is %s", x.in, x.label, m, need)})
			}
		}
	}
	return list
}

// labelsOf returns the labels of those statements that hold a mark.
func (n *night) labelsOf(m *mark, statements []*hotline.Statement) (labels []hotline.TLP) {
	for _, st := range statements {
		if slices.Contains(n.contentOf(st).marks, m) {
			labels = append(labels, st.Label())
		}
	}
	return labels
}

func isAsStrictAs(shown string, need hotline.TLP) bool {
	for label := hotline.TLPRed; label <= need; label++ {
		if label.String() == shown {
			return true
		}
	}
	return false
}
