package export

import "example.org/hotline/hotline"

// RotaUntil returns the end of the latest rota in an export, or 0 if it has none. Every kind of
// export shows its party's ladders, because a replay needs them. They say who is on watch and who
// is on leave, also in the future.
func (x *Dir) RotaUntil() (hotline.Time, error) {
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

// RotaUntil returns until when the export in dir shows the watches and leave of its party's
// officers, or 0 if it holds no rota.
func RotaUntil(dir string) (hotline.Time, error) {
	x, err := Open(dir)
	if err != nil {
		return 0, err
	}
	defer x.Close()
	return x.RotaUntil()
}
