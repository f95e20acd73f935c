package review

import (
	"net/netip"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/seq"
)

// addOtherConventions names the addresses of a warning or a request that only a state of another
// convention lists. Nothing that is signed here reaches that state.
func (x *adviser) addOtherConventions() {
	h, owners := &x.Header, x.Around.Owners
	isAlert := h.Kind == hotline.KindAlert
	if owners == nil || owners.Others == nil || x.Body == nil || !isAlert && h.Kind != hotline.KindInquiry {
		return
	}
	// ends are the addresses by which the addressees are chosen. An alert may have left some out.
	note := OtherSources
	ends := seq.Map(history.TrafficOf(x.Body).Rows, func(r hotline.TrafficRow) netip.Addr { return history.Addr(r.Source) })
	if isAlert {
		note, ends = Targets, history.Targets(x.Around.Case.Hit, x.Around.Case.Traffic.Rows)
	}
	ends = seq.Without(ends, netip.Addr{})
	code := ForeignAddress
	if isAlert && owners.BelongElsewhere(h.To, ends...) {
		code = Misdirected
	}
	mentioned, _ := history.Mentions(x.Body)
	all := slices.Concat(ends, mentioned)
	for _, c := range owners.ClaimsElsewhere(all...) {
		if slices.Contains(h.To, c.Party) {
			continue
		}
		next := "hotline --home " + strict.Shell(c.Under.Home) + " inquire"
		if isAlert {
			x.drawOn(x.Around.Case.Label())
			next = "hotline --home " + strict.Shell(c.Under.Home) + " warn"
		}
		party := x.format.PartyName(c.Party)
		text := c.Describe(x.Book, party, quoteSome(c.Addresses)) + " " +
			x.Text("write.check-other-convention", "parties", party, "instrument", c.Under.Name)
		x.list = append(x.list, Caution{Code: code, Text: text, Next: next})
		x.doubtIf(code == Misdirected && slices.ContainsFunc(h.To, owners.HasList))
	}
	for _, other := range owners.Others {
		if other.Owners == nil && slices.ContainsFunc(all, owners.IsUnlisted) {
			x.list = append(x.list, Caution{Code: note, Text: x.Text("write.attack-other-unread", "instrument", other.Name),
				Next: "hotline --home " + strict.Shell(other.Home) + " networks fetch DIR"})
		}
	}
}
