package console

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
)

// systemView shows the readiness, the nodes and the lines of each group.
func systemView(r *request) (*response, error) {
	var groups []groupStatus
	for _, i := range r.console.conventionSessions() {
		if p := i.currentStatus(); p.Status != nil {
			g := r.newGroupStatus(i, &p)
			for _, lines := range g.Lines {
				slices.SortFunc(lines.Parties, r.compareByName())
			}
			g.MayTest, g.Tests = i.maySign(hotline.KindText), map[hotline.Party]deliveryTick{}
			for _, peer := range g.Peers {
				g.Tests[peer.Party] = r.lineTestResult(&peer, p.LineTests[peer.Party])
			}
			groups = append(groups, g)
		}
	}
	return &response{Name: "system", Title: r.translate("nav-system"), Data: groups}, nil
}

// lineTestResult returns what became of the newest test that asked for a person of the peer.
func (r *request) lineTestResult(peer *desk.PeerView, t lineTest) (tick deliveryTick) {
	switch {
	case peer.There.At != 0 && peer.There.At >= t.At:
		tick = r.readTick(peer.There.By, peer.There.At)
	case t.At != 0:
		tick = r.stageTick(t.Stage)
		tick.Text += " · " + r.Isolate(localTime(t.At, r.now()))
	}
	return tick
}
