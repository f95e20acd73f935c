package compose

import (
	"slices"
	"strconv"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/ops/officer/history"
)

// keepLabelsOfRows sees to it that no row which the program has repeated gets a wider label than
// it had. A default label needs no help: NarrowLabel follows the values. An assessment and its
// warning are where officers choose the first label of their rows.
//
// It returns the rows that remain, or nil if all do.
func (m *Message) keepLabelsOfRows() *hotline.Traffic {
	if m.TLP == m.defaultTLP || len(m.To) == 0 || m.Kind == hotline.KindAlert {
		return nil
	}
	labels, needed, t := widestLabels(m.known.Trail()), m.TLP, hotline.TrafficOf(m.Body)
	var kept []hotline.TrafficRow
	for _, row := range t.Rows {
		if had := labels[row]; had == 0 || had >= m.TLP || slices.Contains(m.own.Rows, row) {
			kept = append(kept, row)
		} else {
			needed = min(needed, had)
		}
	}
	switch {
	case needed == m.TLP:
		return nil
	case m.saysContinues(), len(m.correction.wrong) > 0 && slices.Contains(casefile.SaidAnew, m.Kind):
		// The reader would unblock a source that such a statement leaves out.
		m.TLP = needed
		m.addRemark("rows-keep-label", "tlp", needed.String())
		return nil
	}
	m.addRemark("rows-stricter", "tlp", needed.String(), "count", strconv.Itoa(len(t.Rows)-len(kept)))
	t.Rows = kept
	if kept == nil {
		t.Omitted = 0
	}
	return &t
}

// widestLabels returns the widest label under which each row was sent, also without its target.
func widestLabels(cases []*history.Case) map[hotline.TrafficRow]hotline.TLP {
	labels := map[hotline.TrafficRow]hotline.TLP{}
	for _, c := range cases {
		for _, e := range c.Entries {
			if len(e.To) == 0 {
				continue
			}
			t := history.TrafficOf(e.Body)
			for _, row := range slices.Concat(t.Rows, t.WithoutTargets().Rows) {
				labels[row] = max(labels[row], e.Label())
			}
		}
	}
	return labels
}
