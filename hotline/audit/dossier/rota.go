package dossier

import (
	"maps"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
)

// writeCaseExport reduces one export to the case, and leaves out the rota unless it is wanted (SPEC
// §7.12 rule 11).
func (d *builder) writeCaseExport(x *export.Dir, to string) error {
	if d.opt.WithRota {
		return x.WriteCaseExport(to, d.id)
	}
	leftOut, err := x.WriteCaseExportWithoutRota(to, d.id)
	if leftOut {
		d.losesEntries = true
		d.rotasLeftOut = append(d.rotasLeftOut, x.Head.Party)
	}
	return err
}

// findRotas notes whose rotas the dossier shows, and until when, and whose it leaves out.
func (d *builder) findRotas() error {
	d.rotas = map[hotline.Party]hotline.Time{}
	for _, x := range d.exports {
		until, err := x.RotaUntil()
		if err != nil {
			return err
		}
		if until != 0 {
			d.rotas[x.Head.Party] = max(d.rotas[x.Head.Party], until)
			d.sum.RotasUntil = max(d.sum.RotasUntil, audit.FormatDay(until))
		}
	}
	d.sum.Rotas = strings.Join(hotline.Strings(slices.Sorted(maps.Keys(d.rotas))), " ")
	d.sum.WithoutRota = strings.Join(hotline.Strings(d.report.PartiesWithoutRota()), " ")
	return nil
}

// findWoken notes what remains of the rotas that are left out. Only binary files hold it, so a
// maker who reads the dossier before giving it away would not find it.
func (d *builder) findWoken() error {
	var all []string
	for _, x := range d.exports {
		if !x.Head.WithoutRota() {
			continue
		}
		officers, err := x.OfficersWoken()
		if err != nil {
			return err
		}
		all = append(all, officers...)
	}
	slices.Sort(all)
	d.sum.Woken = strings.Join(slices.Compact(all), " ")
	return nil
}

// findBrokenRulesLeftOut tells the maker of the broken rules that may have gone with a rota, which
// the dossier's reader cannot see. A fork has its own note.
func (d *builder) findBrokenRulesLeftOut() error {
	shown := brokenRules(d.report)
	parties := map[hotline.Party]bool{}
	for rule := range d.givenBrokenRules {
		if slices.Contains(d.rotasLeftOut, rule.party) && rule.code != audit.Fork && !shown[rule] {
			parties[rule.party] = true
		}
	}
	d.sum.BrokenLeftOut = strings.Join(hotline.Strings(slices.Sorted(maps.Keys(parties))), " ")
	return nil
}
