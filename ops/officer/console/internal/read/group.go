package read

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/words"
)

// groupStatus is the state of one of our groups and its lines.
type groupStatus struct {
	Instrument string
	*desk.StatusView
	Findings    []web.Finding
	UnseenDesks string          // the names of their officers
	Calls       []desk.RungView // who would be paged for a FLASH that arrives now
	Lines       []words.LineGroup
	Spokes      []spoke // nil unless a line is down
	Amendments  []amendment
	Share       bool // the convention provides for sharing weekly counts
}

func newGroupStatus(r *web.Request, i *session.Session, p *session.CachedStatus) groupStatus {
	g := groupStatus{Instrument: i.Name, StatusView: p.Status, Share: i.Profile().HasPicture(),
		Lines: words.GroupLines(p.Status.Peers), UnseenDesks: r.List(p.UnseenDesks)}
	if slices.ContainsFunc(g.Lines, func(l words.LineGroup) bool { return l.Link == desk.LinkDown || l.Link == desk.LinkSilent }) {
		g.Spokes = layOutPeerDiagram(words.SplitPeerLineGroups(g.Lines, maxSpokes))
	}
	for _, f := range p.ReadinessFindings() {
		g.Findings = append(g.Findings,
			web.Finding{Finding: f, Title: r.First(codebook.Key("finding."+f.Code), "finding.alarm")})
	}
	g.Amendments = newAmendments(r.Book, i, p.Status)
	if p.Ladder != nil {
		g.Calls = markSuspended(r, i, i.Profile().OnCall(p.Ladder, hotline.Flash))
	}
	return g
}

// markSuspended replaces the targets of each rung with a suspended officer by words that say so.
func markSuspended(r *web.Request, i *session.Session, rungs []desk.RungView) []desk.RungView {
	suspended := i.Suspended()
	for n, rung := range rungs {
		if slices.ContainsFunc(rung.Targets, suspended.Has) {
			rungs[n].Targets = []string{suspended.OnCall(r.Book, rung.Targets)}
		}
	}
	return rungs
}

// OnCall names the officers whom a FLASH would wake first.
func (g groupStatus) OnCall() string {
	for _, rung := range g.Calls {
		if len(rung.Targets) > 0 {
			return strings.Join(rung.Targets, " ")
		}
	}
	return "–"
}

// DrawingBox returns the part of the plane in which the drawing of the spokes lies.
func (g groupStatus) DrawingBox() string {
	switch len(g.Spokes) {
	case 1:
		return "-91 -30 300 60"
	case 2:
		return "-150 -30 300 60"
	}
	return "-150 -90 300 180"
}

// maxSpokes limits the circles in the drawing of our lines to other parties. More would overlap.
const maxSpokes = 8

// spoke is the line to another party, or a bundle of such lines, in the star-shaped network diagram
// of the system page. Our party is at 0,0.
type spoke struct {
	words.LineGroup
	Label string // a party's code, or the number of parties in a bundle
	X, Y  int
}

// layOutPeerDiagram places the circles of the other parties evenly on an ellipse around ours.
func layOutPeerDiagram(lines []words.LineGroup) (list []spoke) {
	const width, height = 118, 66
	first := 0.0
	if len(lines) > 2 {
		// Starting half the angle between two spokes from the top makes the diagram symmetric.
		first = math.Pi/float64(len(lines)) - math.Pi/2
	}
	for n, g := range lines {
		sin, cos := math.Sincos(first + 2*math.Pi*float64(n)/float64(len(lines)))
		s := spoke{g, string(g.Parties[0]), int(math.Round(width * cos)), int(math.Round(height * sin))}
		if len(g.Parties) > 1 {
			s.Label = strconv.Itoa(len(g.Parties))
		}
		list = append(list, s)
	}
	return list
}
