package dossier

import (
	"context"
	"os"
	"path/filepath"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/tally"
)

// keepProofsOfOldExports adds a signed head for each party of the case whose export is stale by
// the given exports, but not by what is left of them (SPEC §7.12 rule 6). audit must replace
// d.report with an audit of the dossier.
func (d *builder) keepProofsOfOldExports(heads map[hotline.Party][]byte, audit func() error) error {
	if len(heads) == 0 {
		return nil
	}
	known, err := d.staleParties(d.report)
	if err != nil {
		return err
	}
	files := map[hotline.Party]string{}
	for i, x := range d.exports {
		if p := x.Head.Party; heads[p] != nil && files[p] == "" && !slices.Contains(known, p) {
			files[p] = export.LongerHeadName(d.names[i])
			if err := export.WriteFile(d.dir, files[p], heads[p]); err != nil {
				return err
			}
		}
	}
	if len(files) == 0 {
		return nil
	}
	if err := audit(); err != nil {
		return err
	}
	// For this case a newer, narrower export may replace the old one. The head then proves nothing.
	if known, err = d.staleParties(d.report); err != nil {
		return err
	}
	for p, name := range files {
		if slices.Contains(known, p) {
			d.provesOldExport = true
		} else if err := os.Remove(filepath.Join(d.dir, name)); err != nil {
			return err
		}
	}
	if !d.provesOldExport {
		return os.Remove(filepath.Join(d.dir, export.DirLonger))
	}
	return nil
}

// auditGivenExports finds what the case exports may hide. It adds to d.forked, and returns a head
// for each party of the case whose export is stale.
func (d *builder) auditGivenExports(ctx context.Context, given []string) (map[hotline.Party][]byte, error) {
	if !d.losesEntries && len(d.opt.Forks) == 0 {
		return nil, nil
	}
	var dirs []string
	for _, dir := range given {
		if !slices.Contains(dirs, filepath.Clean(dir)) {
			dirs = append(dirs, filepath.Clean(dir))
		}
	}
	opt := d.opt
	opt.Proofs, opt.Witnesses = "", nil
	whole, err := audit.Replay(ctx, dirs, opt)
	if err != nil {
		return nil, err
	}
	defer whole.Close()
	d.forked = append(d.forked, forkedParties(whole)...)
	d.givenBrokenRules = brokenRules(whole)
	stale, err := d.staleParties(whole)
	heads := map[hotline.Party][]byte{}
	for _, p := range stale {
		heads[p] = whole.Unshown(p).Head
	}
	return heads, err
}

// staleParties returns the parties of the case whose exports an audit finds stale.
func (d *builder) staleParties(r *audit.Report) (list []hotline.Party, err error) {
	conduct, err := d.conductInCase(r)
	if err != nil {
		return nil, err
	}
	return tally.PartiesWith(conduct, tally.StaleExport), nil
}

func (d *builder) conductInCase(r *audit.Report) (*tally.Conduct, error) {
	view, err := r.Selected(audit.Selection{Case: d.sum.Case})
	if err != nil {
		return nil, err
	}
	return tally.NewConduct(view)
}
