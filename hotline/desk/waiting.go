package desk

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
)

// Thresholds for folding a list of duties. However much one party sends, it takes up only a few
// rows of an officer's screen and cannot displace other parties.
const (
	foldCase   = 5  // similar duties of one case that are folded into one row
	foldSender = 10 // similar rows of one party that are folded into one row
	// foldOwn is the threshold for duties without a peer. It is higher, because each of them is a
	// task for our own officers.
	foldOwn   = 50
	keptOfRow = 3 // duties kept per row when a status cannot hold them all
)

// DutyView shows an officer one open duty with its deadline.
type DutyView struct {
	Class      hotline.Duty       `cbor:"1,keyasint" json:"class"`
	Subject    hotline.ID         `cbor:"2,keyasint" json:"subject"`
	Case       *hotline.CaseID    `cbor:"3,keyasint,omitempty" json:"case,omitempty"`
	Peer       hotline.Party      `cbor:"4,keyasint,omitempty" json:"peer,omitempty"`
	Precedence hotline.Precedence `cbor:"5,keyasint,omitempty" json:"precedence,omitempty"`
	Status     hotline.Status     `cbor:"6,keyasint,omitempty" json:"status,omitempty"`
	Opened     hotline.Time       `cbor:"7,keyasint" json:"opened"`
	Deadline   hotline.Time       `cbor:"8,keyasint" json:"deadline"`
	Overdue    bool               `cbor:"9,keyasint,omitempty" json:"overdue,omitempty"`
	// the next rung to be paged; absent after the last
	Next *RungView `cbor:"10,keyasint,omitempty" json:"next,omitempty"`
	// the seat that owes the duty, ours or the peer's; absent: the whole party
	Seat hotline.Seats `cbor:"11,keyasint,omitempty" json:"seat,omitempty"`
}

// RungView is the next rung of a duty's ladder.
type RungView struct {
	Due     hotline.Time `cbor:"1,keyasint" json:"due"`
	Office  string       `cbor:"2,keyasint,omitempty" json:"office,omitempty"`
	Targets []string     `cbor:"3,keyasint,omitempty" json:"targets,omitempty"`
}

// DutiesRequest requests the open duties that a status has no room for. An older node refuses it
// with CodeMalformed.
type DutiesRequest struct {
	// From asks for all duties to acknowledge statements from this party, one per row. If it is
	// empty, the answer has the first hotline.MaxDeskDuties rows that GroupSimilarIntoRows returns.
	From hotline.Party `cbor:"1,keyasint,omitempty"`
}

// DutiesView holds rows of duties, as many as fit one message.
type DutiesView struct {
	Rows []DutyRow `cbor:"1,keyasint,omitempty" json:"rows"`
	// number of duties omitted from the rows
	More uint64 `cbor:"2,keyasint,omitempty" json:"more,omitempty"`
}

// DutyRow is one row in the list of duties: a single duty, or many with the same class, peer, seat,
// status and precedence.
type DutyRow struct {
	// Duty is the oldest duty in the row. It is due first, and stays the same as more arrive.
	Duty  DutyView `cbor:"1,keyasint" json:"duty"`
	Count uint64   `cbor:"2,keyasint" json:"count"`
	// how many of this row's Count duties are overdue
	Overdue uint64 `cbor:"3,keyasint,omitempty" json:"overdue,omitempty"`
	// AllCases is set if the row holds the peer's similar duties from all cases, not only from
	// Duty's case.
	AllCases bool `cbor:"4,keyasint,omitempty" json:"all_cases,omitempty"`
}

// Urgency returns the duty's sort key.
func (d *DutyView) Urgency() hotline.Urgency {
	return hotline.Urgency{Status: d.Status, Precedence: d.Precedence, Since: d.Opened}
}

// Waiting returns the open duties to acknowledge received statements, the most urgent first. Among
// those of the same status and precedence, the parties take turns.
func (v *StatusView) Waiting() []DutyView {
	other := func(d DutyView) bool { return d.Class != hotline.DutyAcknowledge }
	return flattenGroups(sortAndInterleavePeers(oneGroupPerDuty(slices.DeleteFunc(slices.Clone(v.Duties), other))))
}

// GroupSimilarIntoRows returns the duties as rows, the most urgent first. Many similar duties of
// one case or one party are folded into one row. Rows of the same status and precedence are
// interleaved round-robin by party, with folded rows last in each round.
func GroupSimilarIntoRows(all []DutyView) []DutyRow {
	return groupsToRows(sortAndInterleavePeers(groupSimilarDuties(all)))
}

// SetDuties fills Duties and MoreDuties from all open duties.
// If they do not all fit, it keeps only the oldest few of each group of similar duties. One party's
// flood then cannot hide another party's statement, even on older desks, which sort by arrival.
func (v *StatusView) SetDuties(all []DutyView) {
	kept := all
	if len(all) > hotline.MaxDeskDuties {
		kept = nil
		for _, g := range groupSimilarDuties(all) {
			kept = append(kept, g.duties[:min(len(g.duties), keptOfRow)]...)
		}
	}
	kept = flattenGroups(sortAndInterleavePeers(oneGroupPerDuty(kept)))
	v.Duties = kept[:min(len(kept), hotline.MaxDeskDuties)]
	v.MoreDuties = uint64(len(all) - len(v.Duties))
}

// Answer sends the rows of duties that r asks for, chosen from all open duties: one reply with
// grouped rows or, if r.From is set, every duty to acknowledge towards that party, in batches.
func (r *DutiesRequest) Answer(all []DutyView, send func(*Reply) error) error {
	if r.From == "" {
		v := &DutiesView{Rows: GroupSimilarIntoRows(all)}
		shown := min(len(v.Rows), hotline.MaxDeskDuties)
		for _, row := range v.Rows[shown:] {
			v.More += row.Count
		}
		v.Rows = v.Rows[:shown]
		return send(&Reply{Duties: v})
	}
	other := func(d DutyView) bool { return d.Class != hotline.DutyAcknowledge || d.Peer != r.From }
	rows := groupsToRows(oneGroupPerDuty(slices.DeleteFunc(slices.Clone(all), other)))
	for {
		n := min(len(rows), hotline.MaxDeskDuties)
		if err := send(&Reply{Duties: &DutiesView{Rows: rows[:n]}}); err != nil || n == len(rows) {
			return err
		}
		rows = rows[n:]
	}
}

// dutyGroupingKey is the key by which duties are grouped: duties with the same key count as
// similar.
type dutyGroupingKey struct {
	class      hotline.Duty
	peer       hotline.Party
	seat       hotline.Seats
	status     hotline.Status
	precedence hotline.Precedence
}

func (d *DutyView) dutyGroupingKey() dutyGroupingKey {
	return dutyGroupingKey{d.Class, d.Peer, d.Seat, d.Status, d.Precedence}
}

// dutyGroup holds the duties that are shown as one row, oldest first.
type dutyGroup struct {
	duties   []DutyView
	allCases bool
	turn     int // round-robin position: the number of earlier rows with the same key
}

func oneGroupPerDuty(list []DutyView) []dutyGroup {
	groups := make([]dutyGroup, len(list))
	for i := range list {
		groups[i].duties = list[i : i+1]
	}
	return groups
}

func flattenGroups(groups []dutyGroup) (list []DutyView) {
	for _, g := range groups {
		list = append(list, g.duties...)
	}
	return list
}

func groupsToRows(groups []dutyGroup) []DutyRow {
	rows := make([]DutyRow, len(groups))
	for i, g := range groups {
		rows[i] = DutyRow{Duty: g.duties[0], Count: uint64(len(g.duties)), AllCases: g.allCases}
		for _, d := range g.duties {
			if d.Overdue {
				rows[i].Overdue++
			}
		}
	}
	return rows
}

// groupBy groups a list by key. It preserves the order within each group, and orders the groups by
// their first duty.
func groupBy[K comparable](list []DutyView, key func(*DutyView) K) (parts [][]DutyView) {
	index := map[K]int{}
	for i := range list {
		k := key(&list[i])
		if _, ok := index[k]; !ok {
			index[k], parts = len(parts), append(parts, nil)
		}
		parts[index[k]] = append(parts[index[k]], list[i])
	}
	return parts
}

func (d *DutyView) caseID() (c hotline.CaseID) {
	if d.Case != nil {
		c = *d.Case
	}
	return c
}

func groupSimilarDuties(all []DutyView) (groups []dutyGroup) {
	for _, like := range groupBy(all, (*DutyView).dutyGroupingKey) {
		slices.SortStableFunc(like, func(a, b DutyView) int { return cmp.Compare(a.Opened, b.Opened) })
		var rows []dutyGroup
		for _, part := range groupBy(like, (*DutyView).caseID) {
			if part[0].Case != nil && len(part) >= foldCase {
				rows = append(rows, dutyGroup{duties: part})
			} else {
				rows = append(rows, oneGroupPerDuty(part)...)
			}
		}
		if len(rows) >= foldOwn || like[0].Peer != "" && len(rows) >= foldSender {
			rows = []dutyGroup{{duties: like, allCases: true}}
		}
		groups = append(groups, rows...)
	}
	return groups
}

// sortAndInterleavePeers sorts groups by the status (such as ACTUAL or TEST) and precedence of
// their statements. Among equals, each combination of peer, seat and class of duty takes its turn,
// newest first, so that one peer cannot fill the top of the list.
func sortAndInterleavePeers(groups []dutyGroup) []dutyGroup {
	urgency := func(g dutyGroup) hotline.Urgency { return g.duties[0].Urgency() }
	slices.SortStableFunc(groups, func(a, b dutyGroup) int { return urgency(a).Compare(urgency(b)) })
	turns := map[dutyGroupingKey]int{}
	for i := range groups {
		q := groups[i].duties[0].dutyGroupingKey()
		groups[i].turn = turns[q]
		turns[q]++
	}
	slices.SortStableFunc(groups, func(a, b dutyGroup) int {
		x, y := urgency(a), urgency(b)
		x.Since, y.Since = 0, 0
		return cmp.Or(x.Compare(y), cmp.Compare(a.turn, b.turn), cmp.Compare(len(a.duties), len(b.duties)))
	})
	return groups
}
