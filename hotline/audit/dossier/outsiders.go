package dossier

import (
	"context"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/tally"
)

// A dossier shows no more than it must. So a new one leaves out the export of an outsider, a party
// without a part in the case, unless a proof rests on it (SPEC §7.12 rule 10).

// findOutsiders returns the names of the outsiders' exports, or nil if there are no others.
func (d *builder) findOutsiders() ([]string, error) {
	if d.keepsOutsiders {
		return nil, nil
	}
	conduct, err := d.conductInCase(d.report)
	if err != nil {
		return nil, err
	}
	var names []string
	for i, x := range d.exports {
		outside := slices.ContainsFunc(conduct.Exports, func(r tally.Reach) bool {
			return r.Party == x.Head.Party && r.Uninvolved
		})
		err := export.OfficerNames{}.ScanStatements(x, func(_, _ *hotline.Statement) { outside = false })
		if err != nil {
			return nil, err
		}
		if outside {
			names = append(names, d.names[i])
		}
	}
	if len(names) == len(d.names) {
		return nil, nil
	}
	return names, nil
}

// leaveOut removes those of the outsiders' exports that prove nothing. The caller must audit the
// rest again.
func (d *builder) leaveOut(ctx context.Context, outsiders []string, heads map[hotline.Party][]byte) error {
	spare, err := d.findSpare(ctx, outsiders, heads)
	if err != nil {
		return err
	}
	d.closeReport()
	d.exports.Close()
	d.report, d.exports = nil, nil
	for _, name := range spare {
		if err := os.RemoveAll(filepath.Join(d.dir, export.DirExports, name)); err != nil {
			return err
		}
	}
	d.names, d.sum.LeftOut = without(d.names, spare), strings.Join(spare, " ")
	for _, derived := range []string{export.DirLonger, export.DirForks} {
		if err := os.RemoveAll(filepath.Join(d.dir, derived)); err != nil {
			return err
		}
	}
	d.exports, err = export.OpenAll(d.pathsOf(d.names))
	return err
}

// findSpare returns the outsiders' exports without which an audit finds the same broken rules, and
// can verify the heads that prove an export old. Only an outsider may know the key of such a head.
func (d *builder) findSpare(ctx context.Context, outsiders []string,
	heads map[hotline.Party][]byte) ([]string, error) {
	for i, x := range d.exports {
		if head := heads[x.Head.Party]; head != nil {
			if err := export.WriteFile(d.dir, export.LongerHeadName(d.names[i]), head); err != nil {
				return nil, err
			}
		}
	}
	if ok, err := d.provesAllWithout(ctx, outsiders); ok || err != nil {
		return outsiders, err
	}
	var spare []string
	for _, name := range outsiders {
		ok, err := d.provesAllWithout(ctx, append(slices.Clip(spare), name))
		if err != nil {
			return nil, err
		}
		if ok {
			spare = append(spare, name)
		}
	}
	return spare, nil
}

func (d *builder) provesAllWithout(ctx context.Context, names []string) (bool, error) {
	opt := d.opt
	opt.Proofs, opt.Forks, opt.Witnesses = "", nil, nil
	r, err := audit.Replay(ctx, d.pathsOf(without(d.names, names)), opt)
	if errors.Is(err, export.ErrUnusable) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	defer r.Close()
	return maps.Equal(brokenRules(r), brokenRules(d.report)), nil
}

type brokenRule struct {
	code         audit.Code
	party, other hotline.Party
}

func brokenRules(r *audit.Report) map[brokenRule]bool {
	rules := map[brokenRule]bool{}
	for _, o := range r.Observations {
		if o.Class == audit.Protocol {
			rules[brokenRule{o.Code, o.Party, o.Other}] = true
		}
	}
	return rules
}

func without(names, unwanted []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return slices.Contains(unwanted, name) })
}
