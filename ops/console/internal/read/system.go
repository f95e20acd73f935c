package read

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/console/internal/session"
	"example.org/hotline/ops/console/internal/web"
)

// systemView shows the readiness, the nodes and the lines of each group.
func systemView(r *web.Request) (*web.Response, error) {
	var groups []groupStatus
	for _, i := range r.Sessions() {
		if p := i.CurrentStatus(); p.Status != nil {
			g := newGroupStatus(r, i, &p)
			for _, lines := range g.Lines {
				slices.SortFunc(lines.Parties, r.CompareByName())
			}
			g.MayTest, g.Tests = i.MaySignKind(hotline.KindText), map[hotline.Party]deliveryTick{}
			for _, peer := range g.Peers {
				g.Tests[peer.Party] = lineTestResult(r, &peer, p.LineTests[peer.Party])
			}
			groups = append(groups, g)
		}
	}
	return &web.Response{Name: "system", Title: r.Translate("nav-system"), Data: groups}, nil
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
