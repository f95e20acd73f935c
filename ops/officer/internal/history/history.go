// Package history turns the statements of a case into what is known about it: what is retracted,
// who is still to be told, what each party was told, the label of each value, and whose each target
// is. Forms, screens, exports and the check before signing all ask it. It is pure.
package history

import (
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
)

// Entry is an accepted statement of a case.
type Entry struct {
	desk.InboxItem
	// Statement and Record are nil if the statement was not fetched. Body is also nil if this
	// officer cannot read it.
	Statement *hotline.Statement
	Record    *desk.ShowView
	Body      hotline.Body
}

// Case is the history of one case, as one party's log has it.
type Case struct {
	ID      hotline.CaseID // zero for a case that is not open yet
	Self    hotline.Party
	Entries []*Entry // in the order of the log
	// Partial is set if statements that may hold addresses were not fetched or cannot be read.
	Partial bool

	// Hit, Traffic and Detected are those of our detection, or zero.
	Hit      *hotline.Hit
	Traffic  hotline.Traffic
	Detected hotline.Time

	retractions Retractions
}

// New returns the history of a case. entries are in the order of the log.
func New(id hotline.CaseID, self hotline.Party, entries []*Entry) *Case {
	c := &Case{ID: id, Self: self, Entries: entries}
	for _, e := range entries {
		c.retractions = c.retractions.With(&e.InboxItem)
		c.Partial = c.Partial || e.Body == nil && Decides(e.Kind)
		if d, ok := e.Body.(*hotline.Detection); ok {
			c.Hit, c.Traffic, c.Detected = d.Hit, hotline.TrafficOf(d), e.Statement.Header.Detected
		}
	}
	return c
}

// OfHit returns the history of a case that a statement about hit is going to open. hit may be nil.
func OfHit(self hotline.Party, hit *hotline.Hit) *Case {
	c := &Case{Self: self, Hit: hit}
	if hit != nil {
		c.Traffic, c.Detected = hit.Traffic(), hotline.Time(hit.First)
	}
	return c
}

// Decides reports whether statements of a kind shape a case's addresses or its next steps. These
// are fetched first if a case is too large to be fetched whole.
func Decides(k hotline.Kind) bool {
	switch k {
	case hotline.KindDetection, hotline.KindAssessment, hotline.KindInquiry, hotline.KindReply,
		hotline.KindInformation, hotline.KindThirdPartyReport, hotline.KindEvidence:
		return true
	}
	return IsReport(k)
}

// IsAlert reports whether a kind is an alert, by officers or automatic.
func IsAlert(k hotline.Kind) bool { return k == hotline.KindAlert || k == hotline.KindAutomaticAlert }

// IsReport reports whether a kind is an alert or one of the reports that follow it.
func IsReport(k hotline.Kind) bool {
	return IsAlert(k) || k == hotline.KindSupplement || k == hotline.KindProgress || k == hotline.KindFinal
}

// Find returns the statement with an id, or nil.
func (c *Case) Find(id hotline.ID) *Entry {
	if i := slices.IndexFunc(c.Entries, func(e *Entry) bool { return e.ID == id }); i >= 0 {
		return c.Entries[i]
	}
	return nil
}

// Retracted reports whether the author of a statement has retracted it.
func (c *Case) Retracted(e *Entry) bool { return c.retractions.Of(&e.InboxItem) != nil }

// Ours returns our statements of the given kinds that are not retracted, the oldest first.
func (c *Case) Ours(kinds ...hotline.Kind) (list []*Entry) {
	for _, e := range c.Entries {
		if e.From == c.Self && slices.Contains(kinds, e.Kind) && !c.Retracted(e) {
			list = append(list, e)
		}
	}
	return list
}

// Alerts returns our alerts that are not retracted, the oldest first.
func (c *Case) Alerts() []*Entry { return c.Ours(hotline.KindAlert, hotline.KindAutomaticAlert) }

// Retractions holds retractions. Lists that only have the headers of statements use it too.
type Retractions []desk.InboxItem

// With returns the retractions with it added, if it is an accepted retraction.
func (r Retractions) With(it *desk.InboxItem) Retractions {
	if it.Kind != hotline.KindRetract || it.Code != "" || it.Re == nil || it.Case == nil {
		return r
	}
	return append(r, *it)
}

// Of returns the retraction of a statement, or nil. Only its author can retract a statement, and
// only within its case (SPEC §4.21).
func (r Retractions) Of(it *desk.InboxItem) *desk.InboxItem {
	for i := range r {
		if by := &r[i]; *by.Re == it.ID && by.From == it.From && it.Case != nil && *by.Case == *it.Case {
			return by
		}
	}
	return nil
}

// TakenBack reports whether each alert among the statements of a case is retracted. In a case
// without alerts, the opening statement decides.
func (r Retractions) TakenBack(statements []desk.InboxItem) bool {
	alerts := slices.DeleteFunc(slices.Clone(statements), func(it desk.InboxItem) bool { return !IsAlert(it.Kind) })
	if len(alerts) == 0 && len(statements) > 0 {
		alerts = append(alerts, statements[Opening(statements)])
	}
	return len(alerts) > 0 && !slices.ContainsFunc(alerts, func(it desk.InboxItem) bool { return r.Of(&it) == nil })
}

// Opening returns the place of the statement that opens a case among its statements, or 0 if they
// lack it. Another party's need not be the first in our log, because its retraction can overtake it
// (SPEC §6.9).
func Opening(statements []desk.InboxItem) int {
	return max(0, slices.IndexFunc(statements, func(it desk.InboxItem) bool { return opens(&it) }))
}

// NothingPrecedes reports whether our log can have no earlier statement in the case of a statement.
func NothingPrecedes(it *desk.InboxItem) bool { return opens(it) && it.Direction != desk.Received }

func opens(it *desk.InboxItem) bool { return it.Case != nil && it.Case.ID == it.ID }

// Overlap reports whether two lists have a party in common.
func Overlap(a, b []hotline.Party) bool {
	return slices.ContainsFunc(a, func(p hotline.Party) bool { return slices.Contains(b, p) })
}

// Covers reports whether list has every party of wanted.
func Covers(list, wanted []hotline.Party) bool {
	return !slices.ContainsFunc(wanted, func(p hotline.Party) bool { return !slices.Contains(list, p) })
}

func sortedParties(list []hotline.Party) []hotline.Party {
	return slices.Compact(slices.Sorted(slices.Values(list)))
}
