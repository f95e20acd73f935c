package review

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"go4.org/netipx"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
)

// Each desk has its own copy of our telephone numbers and networks, and an old copy would undo a
// colleague's change. Only commands send these lists, so the texts are only in English.

// Replacement is a list that is about to be sent, with those before it.
type Replacement struct {
	New     []hotline.Body
	Earlier []history.SentList // the newest first
	Err     error              // why Earlier may lack something
}

// maxChanges limits the added entries that a caution names, and the removed ones.
const maxChanges = 16

// AddReplacedList says what a new list changes. That is a doubt if it drops what a colleague's list
// has, or brings back what the colleague has dropped. self is the name of the signer.
func (r *Review) AddReplacedList(self string, x Replacement) {
	if c := x.caution(self); c.Code != "" {
		r.Cautions = append(r.Cautions, c)
		r.sortCautions()
	}
}

func (x Replacement) caution(self string) Caution {
	if len(x.Earlier) == 0 && x.Err == nil {
		return Caution{}
	}
	if len(x.Earlier) == 0 || x.Earlier[0].Bodies == nil {
		return x.unchecked(self)
	}

	last, before := lastChange(x.Earlier)
	removed, added := entriesOnlyIn(last.Bodies, x.New), entriesOnlyIn(x.New, last.Bodies)
	if removed == nil && added == nil {
		return Caution{}
	}
	c := Caution{Code: Input, Text: describeReplaced(last) + describeEntries("Removed", removed) + describeEntries("Added", added)}

	neverListed := entriesOnlyIn(x.New, slices.Concat(last.Bodies, before))
	bringsBack := !slices.Equal(neverListed, added)
	if last.Author != self && (removed != nil || bringsBack) {
		c.Code, c.Next = UndoesList, "bring your copy up to date"
		c.Text += " Your copy may be out of date."
	}
	return c
}

func (x Replacement) unchecked(self string) Caution {
	why := fmt.Sprintf("This list was not compared with the one before: %s.", prose.OneLine(x.Err.Error()))
	switch {
	case len(x.Earlier) == 0:
		return Caution{Code: Unchecked, Text: why}
	case x.Earlier[0].Author == self:
		return Caution{Code: Input, Text: describeReplaced(x.Earlier[0]) + " " + why}
	}
	return Caution{Code: Unchecked, Text: describeReplaced(x.Earlier[0]) + " " + why}
}

// lastChange returns the list in force as it was first sent, and the bodies of the one before it, or
// nil. Whoever sends a list again for a new party has not made it.
func lastChange(lists []history.SentList) (last history.SentList, before []hotline.Body) {
	last = lists[0]
	for _, l := range lists[1:] {
		if entriesOnlyIn(l.Bodies, last.Bodies) != nil || entriesOnlyIn(last.Bodies, l.Bodies) != nil {
			return last, l.Bodies
		}
		last = l
	}
	return last, nil
}

func describeReplaced(l history.SentList) string {
	return fmt.Sprintf("This replaces the list that %s sent at %s.", l.Author, prose.Clock(l.Time))
}

func describeEntries(label string, entries []string) string {
	if entries == nil {
		return ""
	}
	if more := len(entries) - maxChanges; more > 0 {
		entries = append(entries[:maxChanges:maxChanges], fmt.Sprintf("%d more", more))
	}
	return " " + label + ": " + prose.OneLine(strings.Join(entries, "; ")) + "."
}

// entriesOnlyIn returns the entries of one list that another lacks. Networks are compared by their
// addresses, because a list merges neighbours.
func entriesOnlyIn(list, other []hotline.Body) []string {
	var networks netipx.IPSetBuilder
	ours, points := entriesOf(list)
	theirs, otherPoints := entriesOf(other)
	for _, p := range ours {
		networks.AddPrefix(p)
	}
	for _, p := range theirs {
		networks.RemovePrefix(p)
	}
	rest, _ := networks.IPSet() // each prefix is valid
	return slices.Concat(seq.Map(rest.Prefixes(), netip.Prefix.String), seq.Without(points, otherPoints...))
}

func entriesOf(list []hotline.Body) (networks []netip.Prefix, points []string) {
	for _, body := range list {
		switch b := body.(type) {
		case *hotline.Networks:
			more, _ := b.Networks.Prefixes() // the body has been validated
			networks = append(networks, more...)
		case *hotline.Contacts:
			points = append(points, seq.Map(b.Points, describeContact)...)
		}
	}
	return networks, points
}

func describeContact(p hotline.ContactPoint) string {
	words := []string{p.Office, p.Number, p.Hours, strings.Join(p.Languages, " ")}
	if p.Seat != 0 {
		words = append(words, p.Seat.String())
	}
	return strings.Join(seq.Without(words, ""), ", ")
}
