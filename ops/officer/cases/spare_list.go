package cases

import (
	"context"
	"net/netip"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/reading"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/home"
)

// MarkSpared returns the list of a flood that st has brought, with a last column that says why a
// source must not be blocked. It fails if a row cannot be read, since that row could name anything.
func MarkSpared(ctx context.Context, s *Reader, st *hotline.Statement, list []byte) ([]byte, error) {
	sources, err := reading.ListSources(list)
	if err != nil {
		return nil, fault.Say(hotline.CodeMalformed,
			"hotline file save --exact "+st.ID.Short()+" saves it without marks", "list-unmarked", "id", st.ID.Short())
	}
	if status := st.Header.Status; status != hotline.Actual {
		return reading.MarkList(list, slices.Repeat([]string{strings.ToLower(status.String())}, len(sources))), nil
	}

	ours := home.SparedList(s.Settings)
	if err := ours.Err(); err != nil {
		return nil, err
	}
	warnOfSkipped(s, ours)
	nodes, err := s.nodesAmong(ctx, st, sources)
	if err != nil {
		return nil, err
	}

	reasons := make([]string, len(sources))
	for n, source := range sources {
		source = source.Unmap()
		why, _ := ours.Network(netip.PrefixFrom(source, source.BitLen()), nodes)
		reasons[n] = string(why)
	}
	return reading.MarkList(list, reasons), nil
}

// nodesAmong returns the sources that our log listed as members' nodes before st.
func (s *Reader) nodesAmong(ctx context.Context, st *hotline.Statement, sources []netip.Addr) (nodes []netip.Addr, _ error) {
	// A list may be very long, so only the few sources that any directory names are looked up.
	everListed := map[netip.Addr]bool{}
	for _, d := range s.Documents.AllDirectories() {
		for _, n := range d.Nodes {
			everListed[ipaddr.Of(n.Addr).Addr()] = true
		}
	}
	var named []netip.Prefix
	for _, source := range sources {
		if source = source.Unmap(); everListed[source] {
			named = append(named, netip.PrefixFrom(source, source.BitLen()))
			delete(everListed, source)
		}
	}
	if named == nil {
		return nil, nil
	}

	v, _, err := s.Conn.Find(ctx, st.ID.String())
	if err != nil {
		return nil, err
	}
	for _, m := range s.Documents.ConventionAt(v.Item.Time).Parties {
		listed, err := s.nodesListedBefore(ctx, &v.Item, st, m.Party, named)
		if err != nil {
			return nil, err
		}
		nodes = append(nodes, listed...)
	}
	return nodes, nil
}
