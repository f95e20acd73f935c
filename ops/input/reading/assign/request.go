package assign

import (
	"slices"
	"strings"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/split"
	"example.org/hotline/ops/input/reading/values"
)

// This file proposes the ends of a web request. Its layout says which address has connected and
// which were forwarded, so the direction that a form expects must not turn it round. Our networks
// only say whether the machine that connected is likely a proxy.

// ends is one way to read a record.
type ends struct{ source, target Field }

// request has the ways to read a web request.
type request struct {
	ways     []ends
	isLikely bool // the first way
}

// beforeRequest matches a line of an access log up to its request. The groups are the word before
// the address that connected, and that address.
var beforeRequest = lazy.Regexp(`(\S*) (\S+) [\pL-]+ \S+ \[\d\d/\w+/\d{4}:[^\]]+\] "`)

// readRequest marks the forwarded addresses, and finds the ways to read a record that has some, or
// that has an address before the usual start of an access log. Other records get no ways.
func (q *Question) readRequest(t Territory) request {
	peer, before := q.markForwardedPositions()
	q.markForwardedNames()
	isInside := func(x Field) bool {
		return ipaddr.IsPrivate(x.end.Addr) || t.IsSource != nil && t.IsSource(x.end.Addr) != t.Inbound
	}
	var server Field
	switch {
	case before.end.Port != 0 && before.end.Port < values.FirstClientPort:
		server = before
	case before.Name != "": // Sites put their server there, or the forwarded address.
		return request{[]ends{{peer, before}, {source: before}}, isInside(before) && !isInside(peer)}
	case !slices.ContainsFunc(q.Fields, Field.wasForwarded):
		return request{}
	case peer.Name == "":
		peer, server = q.endsBesideForwarded()
	}
	clients := q.forwardedClients(peer)
	var r request
	for _, x := range append(clients, peer) {
		if x.Name != "" {
			r.ways = append(r.ways, ends{x, server})
		}
	}
	// Only the last address of a chain is our own proxy's word, and it may be that of another
	// proxy.
	isOurProxy := peer.Name != "" && isInside(peer) && (server.Name == "" || isInside(server))
	r.isLikely = len(clients) == 0 || len(clients) == 1 && (isOurProxy || peer.Name == "")
	return r
}

func (x Field) wasForwarded() bool { return x.isForwarded }

// markForwardedPositions marks the forwarded addresses in a line of a web log without names. It
// returns the address that connected, and the one before it unless that was forwarded.
func (q *Question) markForwardedPositions() (peer, before Field) {
	addresses, text := q.For("source"), q.all.Text
	if len(addresses) < 2 || !isPosition(addresses[0].Name) {
		return peer, before
	}
	if q.record.formatted && !q.all.Words { // The fields are the groups of a format.
		if _, f := splitFormat(text); f == nil || !f.mayForward {
			return peer, before
		}
		q.markForwarded(func(x Field) bool { return x.index > addresses[0].index })
		return addresses[0], before
	}
	m := beforeRequest().FindStringSubmatch(text)
	if m == nil {
		return peer, before
	}
	i := slices.IndexFunc(addresses, func(x Field) bool { return x.Sample == m[2] })
	if i < 0 {
		return peer, before
	}
	peer = addresses[i]
	if i > 0 && addresses[i-1].Sample == m[1] && !q.isSyslogHost(addresses[i-1]) {
		before = addresses[i-1]
	}
	followsChain, end := strings.HasSuffix(m[1], ",") || strings.HasSuffix(m[1], `"`), endOfUserAgent(text)
	q.markForwarded(func(x Field) bool {
		if x.index <= peer.index {
			return x.index < peer.index && followsChain && !q.isSyslogHost(x)
		}
		isUpstream := x.end.Port != 0 || field.LeanOf(x.label) < field.Neutral
		return end > 0 && strings.Contains(text[end:], x.Sample) && !isUpstream
	})
	return peer, before
}

// markForwardedNames marks the fields that are named after a proxy's header, and their parts.
func (q *Question) markForwardedNames() {
	q.markForwarded(func(x Field) bool {
		name := x.Name
		if isPosition(name) {
			name = name[:max(strings.LastIndexByte(name, '.'), 0)]
		}
		return x.named == field.Forwarded || field.NamesForwarded(split.KeyOf(name)) && field.LeanOf(name) >= field.Neutral
	})
}

// markForwarded marks the addresses that pass a test. One that a mapping has made the target is left
// as it is, so that a sample shows it as its row does.
func (q *Question) markForwarded(test func(Field) bool) {
	for i, x := range q.Fields {
		isTarget := !q.record.Unassigned &&
			slices.ContainsFunc(q.record.Targets, func(e values.End) bool { return e.Addr == x.end.Addr })
		if x.holds == field.Address && !isTarget && test(x) {
			q.Fields[i].isForwarded = true
		}
	}
}

// endsBesideForwarded returns the address that connected and the server, by their names alone.
func (q *Question) endsBesideForwarded() (peer, server Field) {
	rest := *q
	rest.Fields = slices.DeleteFunc(slices.Clone(q.Fields), Field.wasForwarded)
	peer, server = rest.likelyEnds(Territory{})
	if others := rest.For("source"); peer.Name == "" && server.Name == "" && len(others) == 1 {
		peer = others[0]
	}
	return peer, server
}

// forwardedClients returns the forwarded addresses that may be the client's: the last, the one
// before it, and the first. A private one counts only if there is no other.
func (q *Question) forwardedClients(peer Field) (list []Field) {
	for _, x := range slices.Backward(q.Fields) {
		isSame := func(o Field) bool { return o.end.Addr == x.end.Addr }
		if x.isForwarded && x.end.Address() != "" && !isSame(peer) && !slices.ContainsFunc(list, isSame) {
			list = append(list, x)
		}
	}
	isPrivate := func(x Field) bool { return ipaddr.IsPrivate(x.end.Addr) }
	if public := slices.DeleteFunc(slices.Clone(list), isPrivate); len(public) > 0 {
		list = public
	}
	if len(list) > 3 {
		list = slices.Delete(list, 2, len(list)-1)
	}
	return list
}

// MayBeProxied reports whether a person must choose between a forwarded address and another one.
func (q *Question) MayBeProxied() bool { return len(q.request.ways) > 1 }
