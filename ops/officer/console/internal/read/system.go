package read

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/officer/console/internal/session"
	"example.org/hotline/ops/officer/console/internal/web"
	"example.org/hotline/ops/officer/words"
)

var systemTemplate = web.NewTemplate[[]*systemGroup]("system")

// systemGroup is one of our groups, with a row for each of its lines.
type systemGroup struct {
	groupStatus
	IsReady bool // nothing is known that would keep a warning from working
	MayTest bool
	Rows    []lineRow
}

// lineRow is the line to another party.
type lineRow struct {
	desk.PeerView
	ID   string       // ends the ids of its elements
	Test deliveryTick // see lineTestResult
	// For a party without nodes: where its envelopes go, and since when the oldest one waits.
	EnvelopeAddress string
	WaitingSince    hotline.Time
	TestPath        string // "" if this officer cannot test the line
	Token           int64  // distinguishes a double submit from a second test
}

// systemView shows the readiness, the nodes and the lines of each group.
func systemView(r *web.Request) (*web.Response, error) {
	var groups []*systemGroup
	for _, i := range r.Sessions() {
		if p := i.CurrentStatus(); p.Status != nil {
			groups = append(groups, newSystemGroup(r, i, &p))
		}
	}
	return systemTemplate.Show(r.Translate("nav-system"), groups), nil
}

func newSystemGroup(r *web.Request, i *session.Session, p *session.CachedStatus) *systemGroup {
	g := &systemGroup{groupStatus: newGroupStatus(r, i, p), MayTest: i.MaySignKind(hotline.KindText)}
	g.IsReady = g.Findings == nil && g.UnseenDesks == "" && !r.MayBeOutdated()
	peers := map[hotline.Party]desk.PeerView{}
	for _, peer := range g.Peers {
		peers[peer.Party] = peer
	}
	token := int64(r.Site.GroupTime())
	for _, lines := range g.Lines {
		slices.SortFunc(lines.Parties, r.CompareByName())
		for _, party := range lines.Parties {
			row := lineRow{PeerView: peers[party], ID: i.Name + "-" + string(party), Token: token}
			row.Test = lineTestResult(r, &row.PeerView, p.LineTests[party])
			if row.Link == desk.LinkNone {
				_, row.WaitingSince = words.CountUnacknowledgedBy(p.Status, party)
				if d := i.Documents.Directory(party); d != nil {
					row.EnvelopeAddress = d.Post
				}
			} else if i.MaySend(hotline.KindText, hotline.Test, party) {
				row.TestPath = "/test/" + i.Name
			}
			g.Rows = append(g.Rows, row)
		}
	}
	return g
}

// IsSilent reports whether a finding says that one of our nodes does not answer.
func (g *systemGroup) IsSilent(node string) bool {
	return slices.ContainsFunc(g.Findings, func(f web.Finding) bool {
		return f.Code == ready.NodeSilent && slices.Contains(f.About, node)
	})
}

// DotCSSClass returns the colour of the dot that shows whether the line works.
func (l lineRow) DotCSSClass() string {
	return map[desk.LinkState]string{desk.LinkUp: "good", desk.LinkDown: "bad", desk.LinkSilent: "warn"}[l.Link]
}

// lineTestResult returns what became of the newest test that asked for a person of the peer.
func lineTestResult(r *web.Request, peer *desk.PeerView, t session.LineTest) (tick deliveryTick) {
	switch {
	case peer.There.At != 0 && peer.There.At >= t.At:
		tick = readTick(r, peer.There.By, peer.There.At)
	case t.At != 0:
		tick = stageTick(r, t.Stage)
		tick.Text += " · " + r.Isolate(web.LocalTime(t.At, r.Now()))
	}
	return tick
}
