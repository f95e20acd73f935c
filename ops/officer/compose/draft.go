package compose

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
)

// This file knows which waiting drafts form one act, and in which order they may leave.

// The ledger takes any report, and two desks may release at one instant. So the desks agree on an
// order from what the group holds: a correction leaves before any draft that lists what it takes
// back. Until its last retraction is logged it is among the drafts, and afterwards in the case.

// CheckUpToDate refuses a drafted report whose list would undo what we have sent since. It passes
// the rest of an act whose release was interrupted. A first alert always leaves.
func CheckUpToDate(c *history.Case, d *history.Draft) error {
	h, id := &d.Statement.Header, d.Statement.ID
	if c.Find(id) != nil || IsRestatement(d.Body) {
		return nil
	}
	// Issued is by the drafter's clock, which may be ahead. Since is after the drafter's review.
	e := c.Outdates(history.UnreleasedReport{Kind: h.Kind, To: d.Whole().Header.To, Body: d.Body,
		Written: min(h.Issued, cmp.Or(d.Since, h.Issued)), Corrects: len(CorrectionParts(d)) > 0})
	if e == nil {
		return nil
	}
	return fault.Say(hotline.CodeStale, "hotline withdraw "+id.Short()+" removes it; then draft it anew",
		"outdated-draft", "id", id.Short(), "other", e.ID.Short())
}

// CheckTurn refuses a drafted report that is out of date, or lists what a waiting correction takes
// back. Of two corrections, the older one goes first. c must have been read after drafts.
func CheckTurn(c *history.Case, d *history.Draft, drafts []history.Draft) error {
	h, to := &d.Statement.Header, d.Whole().Header.To
	if err := CheckUpToDate(c, d); err != nil || !c.MayOutdate(h.Kind, to) || c.Find(d.Statement.ID) != nil ||
		IsRestatement(d.Body) {
		return err
	}
	for i := range drafts {
		x := &drafts[i].Statement.Header
		if x.Kind != hotline.KindRetract || *x.Case != c.ID || !seq.Overlap(x.To, to) {
			continue
		}
		other := WholeAct(&drafts[i], drafts)
		begun := other.Statement.Header.Kind == hotline.KindRetract // its supplement has left
		if other.Statement.ID == d.Statement.ID || CheckUpToDate(c, other) != nil ||
			!begun && len(CorrectionParts(d)) > 0 && isOlder(d, other) {
			continue
		}
		if wrong := TypedValues(prose.NamedAsWrong(drafts[i].Body)); slices.ContainsFunc(append([]*history.Draft{d}, d.Further...),
			func(part *history.Draft) bool { return len(wrong.ListedIn(part.Statement, part.Body)) > 0 }) {
			return fault.Say(hotline.CodeBusy, "hotline release lists the drafts that wait", "correction-waits",
				"id", d.Statement.ID.Short(), "other", other.Statement.ID.Short())
		}
	}
	return nil
}

func isOlder(a, b *history.Draft) bool {
	return cmp.Or(cmp.Compare(a.Since, b.Since), slices.Compare(a.Statement.ID[:], b.Statement.ID[:])) < 0
}

// IsRestatement reports whether the program wrote a body to replace corrected reports.
func IsRestatement(b hotline.Body) bool {
	return strings.HasPrefix(history.TextOf(b), prose.Restatement())
}

// MaxRestatements is how many milliseconds before its supplement a restatement may be dated. It
// is the most reports of one party that the history of a case holds.
const MaxRestatements = 128

// CorrectionParts returns the restatements and retractions that leave with a drafted correction, in
// the order in which they were written. It returns none for another draft.
func CorrectionParts(d *history.Draft) []*history.Draft {
	parts := slices.DeleteFunc(slices.Clone(d.Further), func(x *history.Draft) bool { return !BelongsToCorrection(d, x) })
	slices.SortStableFunc(parts, func(a, b *history.Draft) int {
		return cmp.Compare(a.Statement.Header.Issued, b.Statement.Header.Issued)
	})
	return parts
}

// BelongsToCorrection reports whether x is a restatement or a retraction that was drafted with the
// supplement d, or with a request that asks anew.
func BelongsToCorrection(d, x *history.Draft) bool {
	a, b := &d.Statement.Header, &x.Statement.Header
	if a.Kind != hotline.KindSupplement && a.Kind != hotline.KindInquiry || a.Case == nil || b.Case == nil ||
		*a.Case != *b.Case || !slices.Equal(a.Authors, b.Authors) || IsRestatement(d.Body) {
		return false
	}
	return b.Kind == hotline.KindRetract && a.Issued == b.Issued ||
		a.Kind == hotline.KindSupplement && IsRestatement(x.Body) && b.Issued < a.Issued && a.Issued-b.Issued <= MaxRestatements
}

// RetractsListOf reports whether x was drafted with the retraction d, to take back a list of
// sources or a later round too. Such a retraction has the same words, and is dated one millisecond
// later.
func RetractsListOf(d, x *history.Draft) bool {
	a, b := &d.Statement.Header, &x.Statement.Header
	return a.Kind == hotline.KindRetract && b.Kind == a.Kind && b.Issued == a.Issued+1 && *a.Case == *b.Case &&
		slices.Equal(a.Authors, b.Authors) && slices.Equal(a.To, b.To) && a.Reason == b.Reason && a.TLP == b.TLP &&
		reflect.DeepEqual(d.Body, x.Body)
}

func leavesWith(d, x *history.Draft) bool { return BelongsToCorrection(d, x) || RetractsListOf(d, x) }

// IsDraftedList reports whether a draft is a list of sources.
func IsDraftedList(d *history.Draft) bool { return history.IsSourceList(&d.Statement.Header, d.Body) }

// ListsOf returns the drafted lists that complete the sample in a statement.
func ListsOf(id hotline.ID, all []history.Draft) (lists []*history.Draft) {
	for i := range all {
		if d := &all[i]; IsDraftedList(d) && *d.Statement.Header.Re == id {
			lists = append(lists, d)
		}
	}
	return lists
}

// ListsReleasedWith returns the lists among all that the release of d sends too.
func ListsReleasedWith(d *history.Draft, all []history.Draft) []*history.Draft {
	return slices.Concat(ListsOf(d.Statement.ID, all), earlierLists(d, all))
}

// earlierLists returns the drafted lists of the earlier rounds that the correction d says again.
// They are dated one millisecond before it, like the statements with their samples.
func earlierLists(d *history.Draft, all []history.Draft) (lists []*history.Draft) {
	if len(CorrectionParts(d)) == 0 {
		return nil
	}
	a := &d.Statement.Header
	for i := range all {
		b := &all[i].Statement.Header
		if IsDraftedList(&all[i]) && b.Issued == a.Issued-1 && *a.Case == *b.Case && slices.Equal(a.Authors, b.Authors) {
			lists = append(lists, &all[i])
		}
	}
	return lists
}

// CheckListIsWanted refuses a drafted list whose request we have retracted or corrected.
func CheckListIsWanted(c *history.Case, d *history.Draft) error {
	if !IsDraftedList(d) {
		return nil
	}
	by, id := c.File.Retraction(c.Self, *d.Statement.Header.Re), d.Statement.ID.Short()
	if by == nil {
		return nil
	}
	return fault.Say(hotline.CodeStale, "hotline withdraw "+id+" removes it", "outdated-draft", "id", id, "other", by.ID.Short())
}

// WholeAct returns the act of which d is a part, with its further parts among all: the copies for
// further addressees, the other parts of a correction, and the retractions of lists.
func WholeAct(d *history.Draft, all []history.Draft) *history.Draft {
	whole := *d
	if i := slices.IndexFunc(all, func(x history.Draft) bool { return leavesWith(&x, d) }); i >= 0 {
		whole = all[i] // a correction is released or withdrawn as a whole
	}
	whole.Further = nil
	for i := range all {
		x := &all[i]
		if x.Statement.ID != whole.Statement.ID && (differsOnlyInAddressees(&whole, x) || leavesWith(&whole, x)) {
			whole.Further = append(whole.Further, x)
		}
	}
	return &whole
}

// HasSameContent reports whether a draft differs from a statement only in the time of signing, and
// in the fields that follow from that time.
func HasSameContent(d *history.Draft, h *hotline.Header, body hotline.Body) bool {
	a := d.Statement.Header
	a.Issued, a.Detected, a.Commitment, a.Peer, a.Directory = h.Issued, h.Detected, h.Commitment, h.Peer, h.Directory
	a.Parts = h.Parts
	return reflect.DeepEqual(&a, h) && reflect.DeepEqual(d.Body, body)
}

// differsOnlyInAddressees reports whether two drafts differ only in their addressees, and in the
// fields that follow from the addressees.
func differsOnlyInAddressees(d *history.Draft, x *history.Draft) bool {
	a, b := d.Statement.Header, x.Statement.Header
	a.To, a.Commitment, a.Parts, a.Peer = b.To, b.Commitment, b.Parts, b.Peer
	return len(a.To) > 0 && d.Statement.Signed == x.Statement.Signed && reflect.DeepEqual(a, b) &&
		reflect.DeepEqual(d.Body, x.Body)
}

// IsAlertInCase reports whether h is that of an officer's alert in a case.
func IsAlertInCase(h *hotline.Header, in *hotline.CaseID) bool {
	return h.Kind == hotline.KindAlert && h.Case != nil && *h.Case == *in
}

// WarnedParties returns the addressees of our standing alerts in a case, and of their drafts.
func WarnedParties(c *history.Case, drafts []history.Draft) (list []hotline.Party) {
	for _, e := range c.Alerts() {
		list = append(list, e.To...)
	}
	for _, d := range drafts {
		if IsAlertInCase(&d.Statement.Header, &c.ID) {
			list = append(list, d.Statement.Header.To...)
		}
	}
	return list
}

// ValuesTakenBack returns the values that our corrections in the cases have named as wrong.
func ValuesTakenBack(cases ...*history.Case) (wrong TypedValues) {
	for _, c := range cases {
		for _, e := range c.Ours(hotline.KindRetract) {
			wrong = append(wrong, prose.NamedAsWrong(e.Body)...)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(wrong)))
}

// ObservedRows returns the rows of our detection without what our corrections have taken back. The
// detection itself is never corrected, since it stays in our log.
func ObservedRows(c *history.Case) hotline.Traffic {
	return ValuesTakenBack(c).TakeBackFromTraffic(c.Traffic)
}

// WrittenAt returns the time up to which the author of a draft can have read our log.
func WrittenAt(d *history.Draft) hotline.Time {
	issued := d.Whole().Header.Issued
	return min(issued, cmp.Or(d.Since, issued)) // the author's clock may be ahead
}

// LoggedRowsOfDraft returns the rows of a draft that its author's desk has taken for lines of a
// log. A draft does not say that. But a typed row with another state's secret would have made it
// strict.
func LoggedRowsOfDraft(d *history.Draft) []hotline.TrafficRow {
	if d.Statement.Header.TLP.MayPassOn() || history.IsRound(d.Body) {
		return history.TrafficOf(d.Body).Rows
	}
	return nil
}
