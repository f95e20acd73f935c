package desk

import (
	"cmp"
	"slices"
	"strings"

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

// DutiesRequest requests the open duties that a status has no room for.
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

// Row returns the row that holds this duty alone.
func (d *DutyView) Row() DutyRow {
	row := DutyRow{Duty: *d, Count: 1}
	if d.Overdue {
		row.Overdue = 1
	}
	return row
}

// Urgency returns the duty's sort key. A report or a ratification carries the precedence of its
// alert, but has days or weeks, and so ranks as ROUTINE.
func (d *DutyView) Urgency() hotline.Urgency {
	u := hotline.Urgency{Status: d.Status, Precedence: d.Precedence, Since: d.Opened}
	switch d.Class {
	case hotline.DutyRatify, hotline.DutySupplement, hotline.DutyProgress, hotline.DutyFinal,
		hotline.DutyAwaitSupplement, hotline.DutyAwaitProgress, hotline.DutyAwaitFinal:
		u.Precedence = hotline.Routine
	}
	return u
}

// Waiting returns the open duties to acknowledge received statements, the most urgent first. Among
// those of the same status and precedence, the parties take turns.
func (v *StatusView) Waiting() []DutyView {
	other := func(d DutyView) bool { return d.Class != hotline.DutyAcknowledge }
	return sortDuties(slices.DeleteFunc(slices.Clone(v.Duties), other))
}

func sortDuties(list []DutyView) []DutyView {
	return dutiesOfGroups(sortAndInterleavePeers(oneGroupPerItem(itemsOfDuties(list))))
}

// GroupSimilarIntoRows returns the duties as rows, the most urgent first. Many similar duties of
// one case or one party are folded into one row. Rows of the same status and precedence are
// interleaved round-robin by party, with folded rows last in each round.
func GroupSimilarIntoRows(all []DutyView) []DutyRow {
	return groupsToRows(sortAndInterleavePeers(groupSimilarItems(itemsOfDuties(all))))
}

// SetDuties fills Duties and MoreDuties from all open duties.
// If they do not all fit, it keeps only the oldest few of each group of similar duties. One party's
// flood then cannot hide another party's statement, even on older desks, which sort by arrival.
func (v *StatusView) SetDuties(all []DutyView) {
	kept := all
	if len(all) > hotline.MaxDeskDuties {
		groups := groupSimilarItems(itemsOfDuties(all))
		for i, g := range groups {
			groups[i].items = g.items[:min(len(g.items), keptOfRow)]
		}
		kept = dutiesOfGroups(groups)
	}
	kept = sortDuties(kept)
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
	rows := groupsToRows(oneGroupPerItem(itemsOfDuties(slices.DeleteFunc(slices.Clone(all), other))))
	for {
		n := min(len(rows), hotline.MaxDeskDuties)
		if err := send(&Reply{Duties: &DutiesView{Rows: rows[:n]}}); err != nil || n == len(rows) {
			return err
		}
		rows = rows[n:]
	}
}

// groupingKey is the key by which items are grouped: those with the same key count as similar.
type groupingKey struct {
	cause      Cause
	step       Step
	class      hotline.Duty
	peer       hotline.Party
	seat       hotline.Seats
	status     hotline.Status
	precedence hotline.Precedence
	takenBy    string
	who        string
}

func (it *Item) groupingKey() groupingKey {
	d := &it.Duty
	k := groupingKey{it.Cause, it.Step, d.Class, d.Peer, d.Seat, d.Status, d.Precedence, it.TakenBy, ""}
	if it.Cause == CauseDraft { // a row names only the officers of its first item
		k.who = strings.Join(it.Who, " ")
	}
	return k
}

// group holds the items that are shown as one row, oldest first.
type group struct {
	items    []Item
	allCases bool
	turn     int // round-robin position: the number of earlier rows with the same key
}

// row returns the oldest item of the group, with the counts of all.
func (g *group) row() Item {
	row := g.items[0]
	row.Count, row.Overdue, row.AllCases = uint64(len(g.items)), 0, g.allCases
	for i := range g.items {
		row.Overdue += g.items[i].Overdue
		row.Rings = row.Rings || g.items[i].Rings
	}
	return row
}

// itemsOfDuties returns an item for each duty. It sets no step, so that late duties share a row
// with the others.
func itemsOfDuties(list []DutyView) []Item {
	items := make([]Item, len(list))
	for i, d := range list {
		items[i].DutyRow = d.Row()
	}
	return items
}

func oneGroupPerItem(list []Item) []group {
	groups := make([]group, len(list))
	for i := range list {
		groups[i].items = list[i : i+1]
	}
	return groups
}

func dutiesOfGroups(groups []group) (list []DutyView) {
	for _, g := range groups {
		for i := range g.items {
			list = append(list, g.items[i].Duty)
		}
	}
	return list
}

func groupsToRows(groups []group) []DutyRow {
	rows := make([]DutyRow, len(groups))
	for i, g := range groups {
		rows[i] = g.row().DutyRow
	}
	return rows
}

// groupBy groups a list by key. It preserves the order within each group, and orders the groups by
// their first item.
func groupBy[K comparable](list []Item, key func(*Item) K) (parts [][]Item) {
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

func (it *Item) caseID() (c hotline.CaseID) {
	if it.Duty.Case != nil {
		c = *it.Duty.Case
	}
	return c
}

func groupSimilarItems(all []Item) (groups []group) {
	for _, like := range groupBy(all, (*Item).groupingKey) {
		slices.SortStableFunc(like, func(a, b Item) int { return cmp.Compare(a.Duty.Opened, b.Duty.Opened) })
		var rows []group
		for _, part := range groupBy(like, (*Item).caseID) {
			if part[0].Duty.Case != nil && len(part) >= foldCase {
				rows = append(rows, group{items: part})
			} else {
				rows = append(rows, oneGroupPerItem(part)...)
			}
		}
		if len(rows) >= foldOwn || like[0].Duty.Peer != "" && len(rows) >= foldSender || like[0].Cause == CauseHit {
			rows = []group{{items: like, allCases: true}}
		}
		groups = append(groups, rows...)
	}
	return groups
}

// sortAndInterleavePeers puts groups into the one order of all lists: by status and precedence, and
// then what needs a person before what only waits. Among equals, each combination of peer, seat and
// class of duty takes its turn, so that one peer cannot fill the top of the list. Otherwise what is
// overdue comes first, and then the newest.
func sortAndInterleavePeers(groups []group) []group {
	urgency := func(g group) hotline.Urgency { return g.items[0].Duty.Urgency() }
	slices.SortStableFunc(groups, func(a, b group) int {
		return cmp.Or(cmp.Compare(len(a.items), len(b.items)), cmp.Compare(b.items[0].Overdue, a.items[0].Overdue),
			urgency(a).Compare(urgency(b)))
	})
	turns := map[groupingKey]int{}
	for i := range groups {
		q := groups[i].items[0].groupingKey()
		groups[i].turn = turns[q]
		turns[q]++
	}
	slices.SortStableFunc(groups, func(a, b group) int {
		x, y := urgency(a), urgency(b)
		x.Since, y.Since = 0, 0
		return cmp.Or(x.Compare(y), cmp.Compare(a.items[0].idleRank(), b.items[0].idleRank()),
			cmp.Compare(a.turn, b.turn), cmp.Compare(len(a.items), len(b.items)))
	})
	return groups
}

// idleRank is 0 for an item that a person has to act on now, and higher the less it needs one.
func (it *Item) idleRank() int {
	switch {
	case it.Step == StepWait || it.TakenBy != "":
		return 2
	case it.Step == StepLook:
		return 1
	}
	return 0
}
