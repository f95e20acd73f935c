package rota

import (
	"slices"

	"example.org/hotline/hotline"
)

// roleRung is a rung of the ledger's default ladder (SPEC §6.5). It wakes the officers with the
// first of its roles that anybody has.
type roleRung struct {
	permille uint64
	office   string
	roles    []hotline.Role
}

// defaultRungs returns the owing rungs of the default ladder, and then the receiving ones. A ladder
// holds only names, so the roles cannot be read from it. TestRotaWakesNewOfficersByRole in the
// console compares them with the ledger's.
func defaultRungs() []roleRung {
	operator := []hotline.Role{hotline.Operator}
	releaser := []hotline.Role{hotline.Releaser, hotline.Operator}
	liaison := []hotline.Role{hotline.Liaison}
	authority := []hotline.Role{hotline.Authority, hotline.Releaser}
	return []roleRung{
		{500, "reminder", operator}, {750, "deputy", releaser},
		{1000, "director", authority}, {1500, "authority", authority},

		{0, "desk", liaison}, {300, "deputy", liaison}, {500, "second-site", liaison},
		{1000, "director", authority}, {2000, "voice", authority}, {3000, "authority", authority},
	}
}

// FollowsRoles reports whether a ladder is the default one with a rota added, so that nobody chose
// the names on its rungs. A ladder from a file never is, because it lists each officer's channels.
func FollowsRoles(l *hotline.Ladder) bool {
	same := func(r hotline.Rung, d roleRung) bool { return r.Permille == d.permille && r.Office == d.office }
	return len(l.Rotas) > 0 && len(l.Contacts) == 0 &&
		slices.EqualFunc(slices.Concat(l.Owing, l.Receiving), defaultRungs(), same)
}

// Joiners returns the officers whom the default ladder would now wake on a rung, and l does not. It
// has an entry for each owing rung and then for each receiving one, or none unless l
// [FollowsRoles]. A rung with a rota gets nobody, and no rung more than it has room for.
func Joiners(l *hotline.Ladder, d *hotline.Directory, seat hotline.Seats, now hotline.Time) [][]string {
	if !FollowsRoles(l) {
		return nil
	}
	rungs := slices.Concat(l.Owing, l.Receiving)
	list := make([][]string, len(rungs))
	for i, def := range defaultRungs() {
		targets := rungs[i].Targets
		if slices.ContainsFunc(l.Rotas, func(r hotline.Rota) bool { return slices.Contains(targets, r.Name) }) {
			continue
		}
		missing := Without(def.officers(d, seat, now), targets...)
		room := max(0, hotline.MaxTargets-len(targets))
		list[i] = missing[:min(len(missing), room)]
	}
	return list
}

// officers returns whom the rung wakes for a seat: the seat's own officers, or else the party's.
func (r roleRung) officers(d *hotline.Directory, seat hotline.Seats, now hotline.Time) []string {
	for _, role := range slices.Concat(r.roles, hotline.Roles) {
		for _, of := range []hotline.Seats{seat, 0} {
			names := slices.DeleteFunc(Eligible(d, now), func(name string) bool {
				o := d.OfficerByName(name)
				return !o.Has(role) || !o.Serves(of)
			})
			if len(names) > 0 {
				return names
			}
		}
	}
	return nil
}
