package audit

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
)

// addFirstDirectories keeps, of a party's directories, the first of each generation of its log.
func (r *Report) addFirstDirectories(p hotline.Party, list []*hotline.SignedDirectory) {
	all := slices.Concat(r.firstDirectories[p], list)
	slices.SortFunc(all, func(a, b *hotline.SignedDirectory) int {
		return cmp.Or(cmp.Compare(a.Generation, b.Generation), cmp.Compare(a.Number, b.Number))
	})
	r.firstDirectories[p] = slices.CompactFunc(all, func(a, b *hotline.SignedDirectory) bool {
		return a.Generation == b.Generation
	})
}

// viewpointAt returns a viewpoint that knows the parties' recoveries until t, and nothing else.
func (r *Report) viewpointAt(t hotline.Time) casefile.Viewpoint {
	return casefile.Viewpoint{Now: t, Directories: func(p hotline.Party) []*hotline.SignedDirectory {
		isLater := func(d *hotline.SignedDirectory) bool { return d.Issued > t }
		return slices.DeleteFunc(slices.Clone(r.firstDirectories[p]), isLater)
	}}
}

// LostLogsBefore returns those parties to a duty that lost their logs while it ran. Unlike
// [casefile.File.AbsenceOf] it needs no statement of theirs: the duty shows which log had the
// matter, and may belong to no case.
func (r *Report) LostLogsBefore(v *Verdict) (lost []hotline.Party) {
	for _, p := range []hotline.Party{v.Party, v.Peer} {
		recovery := casefile.Recovery(r.viewpointAt(v.Due).Directories(p))
		if recovery != nil && v.Opened != 0 && v.Opened < recovery.Issued {
			lost = append(lost, p)
		}
	}
	return lost
}

// hasLostCase reports whether p had lost a case with its log when the selected period ended.
func (r *Report) hasLostCase(rows caseRows, p hotline.Party) bool {
	end := r.viewpointAt(cmp.Or(r.selection.Until, hotline.LastTime))
	return rows.inPeriod(r.selection).file.AbsenceOf(end, p, hotline.ID{}).HasLostLog()
}
