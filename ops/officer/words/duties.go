package words

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/seq"
)

// CountUnacknowledgedBy returns how many of our statements to a party still await delivery by
// envelope or an acknowledgement, and the time of the oldest.
func CountUnacknowledgedBy(v *desk.StatusView, p hotline.Party) (count uint64, oldest hotline.Time) {
	for _, row := range DutiesFromStatus(v).Rows {
		if d := &row.Duty; d.Peer == p && (d.Class == hotline.DutyDeliver || d.Class == hotline.DutyAwait) {
			if count == 0 || d.Opened < oldest {
				oldest = d.Opened
			}
			count += row.Count
		}
	}
	return count, oldest
}

// WaitingRows returns the rows from StatusWithAllDuties whose statements wait for an
// acknowledgement, and the number of these statements. The seat of a row holds all seats that still
// have to answer.
func WaitingRows(v *desk.StatusView) (rows []desk.DutyRow, count uint64) {
	for _, row := range DutiesFromStatus(v).Rows {
		if row.Duty.Class != hotline.DutyAcknowledge {
			continue
		}
		same := func(x desk.DutyRow) bool { return x.Duty.Subject == row.Duty.Subject && x.Duty.Peer == row.Duty.Peer }
		if i := slices.IndexFunc(rows, same); i >= 0 {
			rows[i].Duty.Seat |= row.Duty.Seat
			continue
		}
		rows, count = append(rows, row), count+row.Count
	}
	return rows, count
}

// DutiesFromStatus returns the rows from StatusWithAllDuties, or a row for each duty of a plain
// status.
func DutiesFromStatus(v *desk.StatusView) *desk.DutiesView {
	if v.Rows != nil {
		return v.Rows
	}
	all := &desk.DutiesView{More: v.MoreDuties}
	for _, d := range v.Duties {
		all.Rows = append(all.Rows, desk.DutyRow{Duty: d, Count: 1})
	}
	return all
}

// AttentionFromStatus returns the list from StatusWithAllDuties, or an item for each duty of a
// plain status.
func AttentionFromStatus(v *desk.StatusView) *desk.AttentionView {
	if v.Attention != nil {
		return v.Attention
	}
	duties := DutiesFromStatus(v)
	return &desk.AttentionView{Items: seq.Map(duties.Rows, desk.ItemOfDuty), More: duties.More}
}
