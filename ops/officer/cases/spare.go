package cases

import (
	"context"
	"net/netip"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/indicators"
	"example.org/hotline/ops/indicators/spared"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/seq"
)

// CompleteReport gives the report of a statement what its export needs from our log and our
// settings: the values to spare, and for a retracted one the reports of its case.
func (s *Reader) CompleteReport(ctx context.Context, it *desk.InboxItem, st *hotline.Statement, r *indicators.Report) (err error) {
	if err := s.addSpared(ctx, it, st, r); err != nil {
		return err
	}
	if st.InCase() != nil && len(r.Networks) > 0 {
		c, err := s.History(ctx, *st.InCase())
		if err != nil {
			return err
		}
		if r.Foreign, err = foreignNetworks(ctx, s, c, r.Networks); err != nil {
			return err
		}
	}
	if st.InCase() != nil && (!r.Retracted.IsZero() || r.Nodes != nil) {
		r.Case, err = s.CaseReports(ctx, *st.InCase())
	}
	return err
}

// reportsOf returns the reports of a case that accept admits, with the values to spare.
func (s *Reader) reportsOf(ctx context.Context, c *history.Case, accept func(*hotline.Statement) bool) ([]indicators.Report, error) {
	reports := c.Reports(accept)
	var networks []string
	for _, r := range reports {
		networks = seq.Union(networks, r.Networks)
	}
	foreign, err := foreignNetworks(ctx, s, c, networks)
	if err != nil {
		return nil, err
	}
	for _, e := range c.Entries {
		id := e.ID.String()
		i := slices.IndexFunc(reports, func(r indicators.Report) bool { return r.ID == id })
		if i < 0 {
			continue
		}
		reports[i].TitlePrefix = s.Settings.TitlePrefix()
		if err := s.addSpared(ctx, &e.InboxItem, e.Statement, &reports[i]); err != nil {
			return nil, err
		}
		for _, f := range foreign {
			if slices.Contains(reports[i].Networks, f.Network.String()) {
				reports[i].Foreign = append(reports[i].Foreign, f)
			}
		}
	}
	return reports, nil
}

// addHarmful notes in the report of a received warning which values would make us block our own
// addresses, or a third member's network.
func addHarmful(ctx context.Context, s *Reader, it *desk.InboxItem, r *indicators.Report) error {
	if !casefile.IsReport(it.Kind) || it.From == s.Party() || it.Status != hotline.Actual {
		return nil
	}
	ours := new(history.Owners)
	ours.AddList(s.Party(), s.OurNetworks())
	r.ReadersOwn = ours.BlockedValuesOf(s.Party(), r)
	wide := ours.WideIndicators(r, s.Party())
	if len(wide) == 0 {
		return nil
	}
	owners, err := ownersBefore(ctx, s, it, wide)
	if err != nil {
		return err
	}
	r.Wide = owners.Foreign(wide, it.From)
	return nil
}

// foreignNetworks returns those of some networks of a case that a warning has given as its origin,
// although they were another member's.
//
// The first statement that names a network decides. So a request that repeats the warning does not
// block the network after all. And a party cannot unblock a network by listing it once it has been
// accused.
func foreignNetworks(ctx context.Context, s *Reader, c *history.Case, networks []string) (list []spared.Foreign, _ error) {
	for _, e := range c.Entries {
		facts := history.IncidentFactsOf(e.Body)
		if facts == nil || len(e.To) == 0 {
			continue
		}
		later := seq.Without(networks, facts.Networks...)
		named := seq.Without(networks, later...)
		networks = later
		if len(named) == 0 || !casefile.IsReport(e.Kind) {
			continue
		}
		owners, err := ownersBefore(ctx, s, &e.InboxItem, named)
		if err != nil {
			return nil, err
		}
		list = append(list, owners.Foreign(named, e.From, s.Party())...)
	}
	return list, nil
}

// ownersBefore returns the lists that count for some networks of a statement. Usually the networks
// are the author's, and then the lists of third members do not count. With many members it is slow
// to read them all.
func ownersBefore(ctx context.Context, s *Reader, it *desk.InboxItem, networks []string) (*history.Owners, error) {
	owners, err := query.OwnersBefore(ctx, s.Log, it.Index, it.From, s.Party())
	if err != nil {
		return nil, err
	}
	mayBeForeign := func(p netip.Prefix) bool { return !p.IsSingleIP() && !owners.Covers(it.From, p) }
	if slices.ContainsFunc(indicators.Networks(networks), mayBeForeign) {
		return query.OwnersBefore(ctx, s.Log, it.Index)
	}
	return owners, nil
}

// warnOfSkipped tells whoever exports that our list has entries which spare nothing.
func warnOfSkipped(s *Reader, list *spared.List) {
	if list.Skipped() > 0 {
		s.Warn(fault.Say(fault.CodeFile, "", "spared-skipped", "file", list.Path(), "count", list.Skipped()))
	}
}

// addSpared gives a report our own list, the members' nodes that its values cover, and the values
// that may do harm although they are not spared.
func (s *Reader) addSpared(ctx context.Context, it *desk.InboxItem, st *hotline.Statement, r *indicators.Report) error {
	r.Spared = home.SparedList(s.Settings)
	texts := slices.Concat(r.Indicators, r.Networks)
	for _, x := range r.Typed {
		texts = append(texts, x.Value)
	}
	named := indicators.Networks(texts)
	for _, row := range r.Traffic.Rows {
		named = append(named, ipaddr.Of(row.Source))
	}
	if named == nil {
		return nil
	}
	for _, m := range s.Documents.ConventionAt(it.Time).Parties {
		nodes, err := s.nodesListedBefore(ctx, it, st, m.Party, named)
		if err != nil {
			return err
		}
		r.Nodes = append(r.Nodes, nodes...)
	}
	return addHarmful(ctx, s, it, r)
}

// nodesListedBefore returns the nodes of a party within some networks, if our log listed them
// before a statement. A party could otherwise unblock any host, by calling it a node once it has
// been accused.
func (s *Reader) nodesListedBefore(ctx context.Context, it *desk.InboxItem, st *hotline.Statement, p hotline.Party,
	networks []netip.Prefix) ([]netip.Addr, error) {
	all := s.Documents.Of(p)
	if len(all) == 0 {
		return nil, nil
	}
	first := nodesWithin(all[0], networks)
	alike := !slices.ContainsFunc(all, func(d *hotline.SignedDirectory) bool {
		return !slices.Equal(nodesWithin(d, networks), first)
	})
	// If we have all of the party's directories and they list the same nodes, it does not matter
	// which of them our log had at the time.
	if alike && (first == nil || all[len(all)-1].Number == uint64(len(all))) {
		return first, nil
	}
	number, err := s.directoryBefore(ctx, it, st, p)
	if i := slices.IndexFunc(all, func(d *hotline.SignedDirectory) bool { return d.Number == number }); i >= 0 {
		return nodesWithin(all[i], networks), nil
	}
	return nil, err
}

func nodesWithin(d *hotline.SignedDirectory, networks []netip.Prefix) (list []netip.Addr) {
	for _, n := range d.Nodes {
		addr := ipaddr.Of(n.Addr).Addr()
		if slices.ContainsFunc(networks, func(p netip.Prefix) bool { return p.Contains(addr) }) {
			list = append(list, addr)
		}
	}
	slices.SortFunc(list, netip.Addr.Compare)
	return slices.Compact(list)
}

// maxSearchedForDirectory limits the statements that directoryBefore reads. It covers several
// rounds of line tests in the largest convention.
const maxSearchedForDirectory = 4096

// directoryBefore returns the number of a directory of p that our log had before st, or 0. Another
// party could back-date its directory, so we look at which one its statements name instead. Our log
// accepts a statement only if it already has that directory.
func (s *Reader) directoryBefore(ctx context.Context, it *desk.InboxItem, st *hotline.Statement, p hotline.Party) (number uint64, err error) {
	switch p {
	case st.Header.From:
		return st.Header.Directory, nil
	case s.Party():
		for _, d := range s.Documents.Of(p) {
			if d.Issued <= it.Time {
				number = d.Number
			}
		}
		return number, nil
	}
	seen := 0
	err = s.Conn.ScanLog(ctx, desk.InboxRequest{Before: it.Index}, func(x *desk.InboxItem) (bool, error) {
		seen++
		if x.From == p && x.Code == "" && x.Index < it.Index {
			_, earlier, err := s.Conn.Find(ctx, x.ID.String())
			if err == nil {
				number = earlier.Header.Directory
			} else if !fault.IsSingleStatementError(err) {
				return false, err
			}
		}
		return number == 0 && seen < maxSearchedForDirectory, nil
	})
	return number, err
}
