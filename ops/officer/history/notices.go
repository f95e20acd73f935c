package history

import (
	"cmp"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/officer/view"
)

// Announced holds the advance notices in whose networks and windows some traffic lies. A notice may
// be a cover for an attack, so this is only shown: nothing else may depend on it.
type Announced struct {
	Notices  []Notice
	Older    []hotline.Party // they list a source, and some of their notices were not opened
	Unread   bool            // our group did not give all notices, or all retractions
	IsSample bool            // the traffic has further rows, which were not compared
}

// Notice is an advance notice that matches some traffic.
type Notice struct {
	*Entry
	Matching, Sources int  // counts of distinct addresses
	IsLate            bool // we got it after the traffic had begun
	IsForeign         bool // it names a network that its author does not list
}

// MatchNotice compares an entry with rows of traffic, of which one without a time counts as seen
// now. It returns nil unless the entry is a notice that matches. owners may be nil.
func MatchNotice(e *Entry, rows []hotline.TrafficRow, now hotline.Time, owners *Owners) *Notice {
	b, ok := e.Body.(*hotline.AdvanceNotice)
	if !ok {
		return nil
	}
	networks := seq.Map(b.Networks, func(text string) netip.Prefix {
		network, _ := netip.ParsePrefix(text) // the body was validated
		return network
	})
	n := &Notice{Entry: e}
	var sources, matching []string
	for _, row := range rows {
		source, first := Addr(row.Source), cmp.Or(row.First, now)
		if !source.IsValid() {
			continue
		}
		sources = append(sources, row.Source)
		isInWindow := first <= b.Until && b.From <= max(first, row.Last)
		if isInWindow && slices.ContainsFunc(networks, func(p netip.Prefix) bool { return p.Contains(source) }) {
			matching = append(matching, row.Source)
			n.IsLate = n.IsLate || first < e.Time
		}
	}
	if matching == nil {
		return nil
	}
	n.Matching, n.Sources = len(seq.Unique(matching)), len(seq.Unique(sources))
	n.IsForeign = owners == nil || slices.ContainsFunc(networks, func(p netip.Prefix) bool {
		// The first test is cheap, and settles a notice for the whole internet.
		return !slices.Contains(owners.Of(p.Addr()), e.From) || !owners.Covers(e.From, p)
	})
	return n
}

// doubts counts what speaks against a notice.
func (n Notice) doubts() (count int) {
	if n.IsForeign {
		count += 2
	}
	if n.IsLate {
		count++
	}
	return count
}

// Remark is what an officer is told of advance notices.
type Remark struct {
	Text   string
	Notice hotline.ID // zero unless it is about a single one
}

// maxNotices limits the notices that get a remark of their own.
const maxNotices = 3

// Remarks words the notices for a screen with a label. It quotes nothing of a stricter notice: any
// party could otherwise keep a review from the telephones of our releasers.
func (a *Announced) Remarks(f *view.Formatter, label hotline.TLP) (list []Remark) {
	notices := inTurns(a.Notices)
	for _, n := range notices[:min(len(notices), maxNotices)] {
		list = append(list, Remark{n.describe(f, label, a.IsSample), n.ID})
	}
	if rest := notices[len(list):]; len(rest) > 0 {
		authors := SortedParties(seq.Map(rest, func(n Notice) hotline.Party { return n.From }))
		list = append(list, Remark{Text: f.Text("write.notice-further", "count", strconv.Itoa(len(rest)),
			"parties", f.List(hotline.Strings(authors)))})
	}
	if a.Older != nil {
		list = append(list, Remark{Text: f.Text("write.notice-older", "parties", f.List(hotline.Strings(a.Older)))})
	}
	if a.Unread {
		list = append(list, Remark{Text: f.Text("write.notice-unread")})
	}
	return list
}

// inTurns returns each author's most credible notice, then each author's second, and so on. One
// author's notices then push out nobody else's.
func inTurns(notices []Notice) []Notice {
	notices = slices.Clone(notices)
	slices.SortStableFunc(notices, func(a, b Notice) int { return cmp.Or(a.doubts()-b.doubts(), b.Matching-a.Matching) })
	return seq.InTurns(notices, func(n Notice) hotline.Party { return n.From })
}

func (n Notice) describe(f *view.Formatter, label hotline.TLP, isSample bool) string {
	b, own := n.Body.(*hotline.AdvanceNotice), cmp.Or(n.Label(), hotline.TLPAmber)
	slots := []string{"party", string(n.From), "time", view.Clock(n.Time), "tlp", own.String(),
		"activity", f.Fact("activity", int(b.Activity)), "from", view.Clock(b.From), "until", view.Clock(b.Until),
		"count", strconv.Itoa(n.Matching), "total", strconv.Itoa(n.Sources)}
	keys := []codebook.Key{"write.notice-matches"}
	if own < label {
		keys[0] = "write.notice-stricter"
	} else if isSample {
		keys = append(keys, "write.notice-sample")
	}
	if n.IsLate {
		keys = append(keys, "write.notice-late")
	}
	if n.IsForeign {
		keys = append(keys, "write.notice-foreign")
	}
	keys = append(keys, "write.notice-no-proof")
	return strings.Join(seq.Map(keys, func(k codebook.Key) string { return f.Text(k, slots...) }), " ")
}
