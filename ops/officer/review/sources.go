package review

import (
	"slices"
	"strconv"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/seq"
)

// This file compares the sources of a request, and of its list, with the addressees' networks.

// ListFile is the file of a drafted list of sources, as the releaser's desk has read it.
type ListFile struct {
	Rows   []hotline.TrafficRow
	Owners *history.Owners
	Err    error // why the file or the lists of networks could not be read
}

// addList does not rely on the drafter's desk: the releaser signs for the file too, and cannot read
// thousands of rows.
func (x *adviser) addList() {
	to := x.Header.To
	if x.ListFile.Err != nil {
		why, _, _ := fault.Explain(x.ListFile.Err).In(x.Book)
		x.say(Unchecked, "write.check-list-unread", "parties", prose.JoinParties(to), "cause", prose.OneLine(why))
		return
	}
	var foreign []string
	for _, row := range x.ListFile.Rows {
		if !slices.Equal(x.ListFile.Owners.Of(history.Addr(row.Source)), to) {
			foreign = append(foreign, row.Source)
		}
		attacked := x.ListFile.Owners.Of(history.Addr(row.Target))
		if len(attacked) > 0 && !slices.Contains(attacked, x.signer.Party()) && !slices.Equal(attacked, to) {
			foreign = append(foreign, row.Target)
		}
	}
	if foreign = seq.Unique(foreign); foreign != nil {
		x.say(ForeignAddress, "write.check-list-foreign", "parties", prose.JoinParties(to),
			"count", strconv.Itoa(len(foreign)), "list", quoteSome(foreign))
	}
}

// addOtherSources names the sources of a new request that some addressee cannot stop. Those of a
// party that does not read the request have their own caution.
func (x *adviser) addOtherSources() {
	h, owners := &x.Header, x.Around.Owners
	if h.Kind != hotline.KindInquiry || h.Case != nil || h.Re != nil || owners == nil {
		return
	}
	// Without an addressee's list, any address that nobody lists may well be its own.
	allList := !slices.ContainsFunc(h.To, func(p hotline.Party) bool { return !owners.HasList(p) })
	var shared, ours, unlisted []string
	for _, row := range history.TrafficOf(x.Body).Rows {
		switch of := owners.Of(history.Addr(row.Source)); {
		case row.Source == "" || seq.Covers(of, h.To):
		case seq.Overlap(of, h.To):
			shared = append(shared, row.Source)
		case slices.Contains(of, x.signer.Party()):
			ours = append(ours, row.Source)
		case len(of) == 0 && allList && owners.ClaimsElsewhere(history.Addr(row.Source)) == nil:
			unlisted = append(unlisted, row.Source)
		}
	}
	next := "hotline inquire --by-state sends each state only its own sources"
	if x.signer.Convention().Suite < hotline.Suite2 {
		next = ""
	}
	add := func(text codebook.Key, sources []string) {
		if sources != nil {
			words := x.Text(text, "parties", x.List(hotline.Strings(h.To)), "list", quoteSome(seq.Unique(sources)))
			x.list = append(x.list, Caution{Code: OtherSources, Text: words, Next: next})
			next = ""
		}
	}
	add("write.check-sources-shared", shared)
	if shared != nil {
		x.doubtIf(true) // one state would read another's sources
	}
	add("write.check-sources-ours", ours)
	add("write.check-sources-unlisted", unlisted)
}
