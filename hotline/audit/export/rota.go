package export

import (
	"errors"
	"os"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// RotaUntil returns the end of the latest rota in an export, or 0 if it has none. An export shows
// its party's ladders, because a replay checks the rungs against them. They say who is on watch and
// who is on leave, also in the future.
func (x *Dir) RotaUntil() (hotline.Time, error) {
	if x.Head.WithoutRota() {
		return 0, nil
	}
	var until hotline.Time
	err := x.scanLeavesAndCheckRoot(func(_ Leaf, e *hotline.Entry, content any) error {
		if e == nil || e.Scope.Class != hotline.ScopeCommon {
			return nil
		}
		st := StatementOf(content)
		if st == nil || st.Header.Kind != hotline.KindLadder {
			return nil
		}
		body, _ := st.OpenBody() // the replay reports an unreadable ladder
		if l, ok := body.(*hotline.Ladder); ok {
			until = max(until, l.Until)
		}
		return nil
	})
	return until, err
}

// OfficersWoken returns the officers whom the shown rungs and deadlines name, with repeats.
func (x *Dir) OfficersWoken() (officers []string, err error) {
	err = x.scanLeavesAndCheckRoot(func(_ Leaf, _ *hotline.Entry, content any) error {
		if due, ok := content.(*hotline.Due); ok {
			officers = append(officers, due.Targets...)
		}
		return nil
	})
	return officers, err
}

// WithoutRota reports whether the export hides the entries of which ShowsRota is true.
func (h *Head) WithoutRota() bool { return h.Format == formatWithoutRota }

// ShowsRota reports whether an export without the rota hides an entry (SPEC §7.6 rule 12). The
// entry of a deadline stays, although it names whom it woke: it is the party's word for a lapse.
func ShowsRota(e *hotline.Entry, content any) bool {
	if due, ok := content.(*hotline.Due); ok {
		return due.Duty.ClimbsLadder() && due.Permille != hotline.Deadline && !due.Overdue
	}
	return e.Type == hotline.EntryPage || putsOnWatch(e, content)
}

// putsOnWatch reports whether an entry holds a ladder, or the handover of a desk.
func putsOnWatch(e *hotline.Entry, content any) bool {
	if e.Type != hotline.EntrySent || e.Scope.Class != hotline.ScopeCommon {
		return false
	}
	st := StatementOf(content)
	return st != nil && (st.Header.Kind == hotline.KindLadder || st.Header.Kind == hotline.KindHandover)
}

// WriteCaseExportWithoutRota is like WriteCaseExport, but leaves out the rota, and reports whether
// there was one. A log that puts nobody on watch wakes all officers of a role, as the directory
// lists them. It keeps its rungs, so that they can be checked.
func (x *Dir) WriteCaseExportWithoutRota(outDir string, id hotline.CaseID) (leftOut bool, err error) {
	h, err := x.headOfCase(id)
	if err != nil {
		return false, err
	}
	inCase := CaseFilter(id)
	err = WriteFilteredExport(x, outDir, h, func(e *hotline.Entry, content any) bool {
		leftOut = leftOut || putsOnWatch(e, content)
		return inCase(e, content)
	})
	if err != nil || !leftOut {
		return false, err
	}

	// Only now is it known that there is a rota. The case is much quicker to read again than x.
	withRota := outDir + "-with-rota"
	if err := keys.Rename(outDir, withRota); err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(withRota)) }()
	whole, err := Open(withRota)
	if err != nil {
		return false, err
	}
	defer whole.Close()
	h.Format = formatWithoutRota
	return true, WriteFilteredExport(whole, outDir, h, func(e *hotline.Entry, content any) bool {
		return !ShowsRota(e, content)
	})
}
