package desks

import (
	"cmp"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/store"
)

// maySee reports whether an officer may learn anything of a statement. Every request that is open
// to readers asks here before it lists, shows or announces one.
func maySee(log *store.Cursor, who *desk.Officer, st *hotline.Statement) (bool, error) {
	if who.Ceiling() <= hotline.TLPRed {
		return true, nil
	}
	label, err := labelOf(log, st)
	return err == nil && label >= who.Ceiling(), err
}

// mayLearnOf is maySee for lists and events. An accepted retraction above a reader's ceiling may
// concern a statement that the reader has seen, so the reader must learn of it.
func mayLearnOf(log *store.Cursor, who *desk.Officer, st *hotline.Statement, accepted bool) (bool, error) {
	h := &st.Header
	visible, err := maySee(log, who, st)
	if visible || err != nil || h.Kind != hotline.KindRetract || !accepted {
		return visible, err
	}
	of, err := findByID(log, *h.Re)
	if of == nil || of.Header.From != h.From {
		return false, err
	}
	return maySee(log, who, of)
}

// maxSameBody limits the entries with one sealed body that are compared. They are the first ones,
// so the original is among them.
const maxSameBody = 16

// labelOf is desk.LabelOf over our log. If the sender has signed the same sealed body under several
// labels, the strictest governs.
func labelOf(log *store.Cursor, st *hotline.Statement) (hotline.TLP, error) {
	label, err := desk.LabelOf(st, func(id hotline.ID) (*hotline.Statement, error) { return findByID(log, id) })
	if err != nil || label == hotline.TLPRed {
		return label, err
	}
	others, all, err := log.Store.FindSameBody(st, maxSameBody)
	if err != nil || !all {
		return hotline.TLPRed, cmp.Or(err, errIndexing)
	}
	for _, other := range others {
		label = hotline.StrictestTLP(label, other.Header.TLP, other.SealedPart().Header.TLP)
	}
	return label, nil
}

var errIndexing = hotline.Refuse(hotline.CodeBusy, "this node still indexes its log: ask again, or another node")

// findByID returns the logged statement with this id, or nil if there is none: not every duty is
// about a statement.
func findByID(log *store.Cursor, id hotline.ID) (*hotline.Statement, error) {
	if id.IsZero() {
		return nil, nil
	}
	switch i, found, all := log.Store.Find(id); {
	case found:
		st, _, _, err := log.Statement(i)
		return st, err
	case !all:
		return nil, errIndexing
	}
	return nil, nil
}
