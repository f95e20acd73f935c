package console

import (
	"slices"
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
			groups = append(groups, g)
		}
	}
	return &response{Name: "system", Title: r.translate("nav-system"), Data: groups}, nil
}
