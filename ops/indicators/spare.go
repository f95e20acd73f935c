package indicators

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"
	"time"

	"example.org/hotline/ops/indicators/spared"
	"example.org/hotline/ops/input/ipaddr"
)

// sparing returns why a value must not be blocked, whatever its author says. For a network it also
// returns the prefixes that are blocked in its place.
func (r *Report) sparing(o observable) (spared.Reason, []netip.Prefix) {
	if o.pattern == "" {
		return "", nil
	}
	host, _, _ := strings.Cut(o.value, "|")
	switch o.kind {
	case "ip-src", "ip-dst", "ip-dst|port":
		return r.Spared.Network(o.network(), r.Nodes, r.foreign(o).Listed...)
	case "domain":
		_, below := r.Spared.Below(host)
		return cmp.Or(r.Spared.Domain(host), below), nil
	case "hostname|port":
		return r.Spared.Domain(host), nil
	case "url":
		// Blocking a single web page does no wider harm. But a URL without a path would block the
		// whole host, so it is checked as that host.
		_, address, _ := strings.Cut(o.value, "://")
		whole, ok := parseObservable(strings.TrimSuffix(cmp.Or(address, o.value), "/"), "host", false)
		if whole.kind == "domain" {
			whole.kind = "hostname|port" // the URL blocks no name below its host
		}
		if ok && whole.kind != "url" {
			return r.sparing(whole)
		}
	}
	return r.Spared.Other(o.value), nil
}

// foreign returns what other members list of an origin network. It is zero for any other value,
// also for an observed source with the same address.
func (r *Report) foreign(o observable) spared.Foreign {
	for _, f := range r.Foreign {
		if f.Network.String() == o.value {
			return f
		}
	}
	return spared.Foreign{}
}

// nameBelow returns a spared name that a block of the value would hit, if the value is a domain
// that is not spared for its own sake.
func (r *Report) nameBelow(o observable) string {
	if o.kind != "domain" || r.Spared.Domain(o.value) != "" {
		return ""
	}
	name, _ := r.Spared.Below(o.value)
	return name
}

func (r *Report) spares(o observable) bool {
	why, _ := r.sparing(o)
	return why != ""
}

// withRest handles networks that contain a spared address, and so cannot be blocked whole. It
// appends prefixes that cover the rest of each such network. Retracting the network unblocks them.
func (r *Report) withRest(values []observable) []observable {
	for _, o := range values {
		_, rest := r.sparing(o)
		for _, p := range rest {
			part, _ := parseObservable(ipaddr.Text(p), "", false)
			part.remark, part.row = "part of "+o.value, o.key()
			values = append(values, part)
		}
	}
	return r.oncePerValue(values)
}

// sparedRemarks tell the analyst who sees a value in a tool why it blocks nothing.
var sparedRemarks = map[spared.Reason]string{
	spared.Node:   "do not block: this would cut a node of the hotline",
	spared.DNS:    "do not block: this would cut a DNS root server or a large public resolver",
	spared.Suffix: "do not block: this is a public suffix",
	spared.Member: "do not block: a member other than the author lists this network as its own",
	spared.Listed: "do not block: our own list spares this",
}

// remarkOn returns the remark of a value, and why it is spared.
func (r *Report) remarkOn(o observable, remark string) string {
	why, _ := r.sparing(o)
	remarks := []string{remark, sparedRemarks[why]}
	if name := r.nameBelow(o); name != "" {
		remarks = append(remarks, "a block would also hit "+name)
	}
	return strings.Join(slices.DeleteFunc(remarks, func(text string) bool { return text == "" }), "; ")
}

// sparedStep returns the time to add to the timestamp of a MISP event: one second for each spared
// value. An earlier release or a shorter list may have exported the same event with that value
// marked for blocking, and MISP only accepts an update with a newer timestamp.
func sparedStep(reports ...Report) time.Duration {
	values := map[string]bool{}
	for _, r := range reports {
		for _, o := range append(r.observables(), r.sources()...) {
			if r.spares(o) {
				values[o.value] = true
			}
		}
	}
	return time.Duration(len(values)) * time.Second
}

// Spared returns the values of a listing that exports do not mark for blocking, because that would
// harm the reader.
func (l *Listing) Spared() (list []spared.Value) {
	if l.Report == nil {
		return nil
	}
	for _, o := range l.values() {
		if why, rest := l.Report.sparing(o); why != "" {
			list = append(list, spared.Value{Text: o.value, Why: why, InPart: rest != nil,
				Below: l.Report.nameBelow(o), Parties: strings.Join(l.Report.foreign(o).Parties, ", ")})
		}
	}
	return list
}

// AboveListed returns the domains of a listing that exports mark for blocking, although the
// reader's MISP warning list has a name below them.
func (l *Listing) AboveListed() (list []spared.Value) {
	if l.Report == nil {
		return nil
	}
	for _, o := range l.values() {
		if name := l.Report.nameBelow(o); name != "" && l.Report.blocks(o) {
			list = append(list, spared.Value{Text: o.value, Below: name})
		}
	}
	return list
}

// keepNodesOfAll stops sparing a node's address if any report in all has named it before it was
// listed as a node. Otherwise a state could list an accused host as its node, and wait for the next
// report.
func keepNodesOfAll(reports, all []Report) {
	var nodes []netip.Addr
	for _, r := range reports {
		nodes = append(nodes, r.Nodes...)
	}
	if nodes == nil {
		return
	}
	accused := map[netip.Addr]bool{}
	for _, r := range all {
		for _, o := range append(r.observables(), r.sources()...) {
			network := o.network()
			for _, node := range nodes {
				accused[node] = accused[node] || network.Contains(node) && !slices.Contains(r.Nodes, node)
			}
		}
	}
	for i := range reports {
		reports[i].Nodes = slices.DeleteFunc(slices.Clone(reports[i].Nodes), func(a netip.Addr) bool { return accused[a] })
	}
}

// checkLists returns an error if any report's list of spared values could not be read.
func checkLists(reports ...Report) error {
	for _, r := range reports {
		if err := r.Spared.Err(); err != nil {
			return err
		}
	}
	return nil
}
