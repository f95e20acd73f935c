package dossier

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
)

// forkNote is the content of a note on a fork. An audit only looks whether the file is there.
const forkNote = "The maker of this dossier says that it can prove a fork of this party's log.\n" +
	"The proof is left out, because it can name a statement of a third party. Ask the maker for it.\n"

// noteForksLeftOut adds a note for each party whose fork the maker knows, and the dossier does not
// prove (SPEC §7.12 rule 9). A party without an export gets no all-clear anyway. audit must replace
// d.report with an audit of the dossier.
func (d *builder) noteForksLeftOut(audit func() error) error {
	proven, noted := forkedParties(d.report), map[hotline.Party]bool{}
	for i, x := range d.exports {
		if p := x.Head.Party; slices.Contains(d.forked, p) && !slices.Contains(proven, p) && !noted[p] {
			noted[p] = true
			if err := export.WriteFile(d.dir, export.ForkNoteName(d.names[i]), []byte(forkNote)); err != nil {
				return err
			}
		}
	}
	if len(noted) == 0 {
		return nil
	}
	return audit()
}

func forkedParties(r *audit.Report) (list []hotline.Party) {
	for _, o := range r.Observations {
		if o.Code == audit.Fork {
			list = append(list, o.Party)
		}
	}
	return list
}
