package sensor

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/strict"
)

const (
	// DefaultPartyThreshold is the number of inbound attacks from the networks of one party that
	// make a hit.
	DefaultPartyThreshold = 100
	// MaxPartyThreshold is the largest value of Options.PartyThreshold, the number of attacks from
	// one party's networks that make a hit.
	MaxPartyThreshold = 1_000_000
	// MaxPartyPrefixes limits the networks of all parties together, and so the memory.
	MaxPartyPrefixes = 500_000
	// partyExt is the extension of a party's network list.
	partyExt = ".txt"
)

// Parties holds the networks that other parties list as theirs. It is immutable and safe for
// concurrent use.
//
// The lists are plain files, so one from an address registry serves as well as one that a party has
// sent. A wrong list sends nothing by itself, because a person decides whom to ask. A table of
// countries could not replace the lists: it names one country for each address, although two
// parties may claim the same network.
type Parties struct {
	table   ipaddr.Networks
	counts  map[hotline.Party]int
	skipped []string
}

// OpenParties reads the files XB.txt of a directory, one for each party, in any letter case. It
// skips our own party's file, hidden files, and files with another extension. The error names file
// and line of each bad file; the networks of the other files are returned with it.
func OpenParties(dir string, self hotline.Party) (*Parties, error) {
	files, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("networks of parties: %w", err)
	}
	if !slices.ContainsFunc(files, func(f fs.DirEntry) bool {
		return strings.EqualFold(filepath.Ext(f.Name()), partyExt)
	}) {
		return nil, fmt.Errorf("networks of parties: %s holds no file such as XB%s: put one there for each party",
			dir, partyExt)
	}
	p := &Parties{counts: map[hotline.Party]int{}}
	var failed error
	for _, f := range files {
		name, ext := filepath.Join(dir, f.Name()), filepath.Ext(f.Name())
		code := strict.Party(strings.TrimSuffix(f.Name(), ext))
		var err error
		switch {
		case strings.HasPrefix(f.Name(), "."):
		case hotline.Party(code) == self || !strings.EqualFold(ext, partyExt):
			p.skipped = append(p.skipped, f.Name())
		case !isCountryCode(code):
			err = fmt.Errorf("%s is not named after a party: rename it to a code of two capital letters and %s",
				name, partyExt)
		default:
			if err = p.loadPartyFile(name, code); err != nil {
				err = fmt.Errorf("%s: %w", name, err)
			}
		}
		if err != nil {
			failed = errors.Join(failed, fmt.Errorf("networks of parties: %w", err))
		}
	}
	return p, failed
}

// DescribeNetworkLists returns lines for a technician: the number of networks of each party that
// has a file or is among peers, and the files that were skipped.
func (p *Parties) DescribeNetworkLists(peers []hotline.Party) (lines []string) {
	all := slices.AppendSeq(slices.Clone(peers), maps.Keys(p.counts))
	slices.Sort(all)
	for _, party := range slices.Compact(all) {
		n, hasFile := p.counts[party]
		note := ""
		switch {
		case !hasFile:
			note = " (no file: attacks from this party are not recognised)"
		case n == 0:
			note = " (its file lists none: attacks from this party are not recognised)"
		case !slices.Contains(peers, party):
			note = " (not a party of the convention: check the name of the file)"
		}
		lines = append(lines, fmt.Sprintf("networks of %s: %d%s", party, n, note))
	}
	for _, name := range p.skipped {
		lines = append(lines, fmt.Sprintf("networks: skipped %q: only CODE%s of another party is read", name, partyExt))
	}
	return lines
}

// Warnings returns a line for each party whose list is probably wrong: it reaches into the
// territory, or holds a network that is wider than any that a registry gives out.
func (p *Parties) Warnings(territory *Prefixes) (configWarnings []string) {
	const widestIPv4, widestIPv6 = 7, 12 // one holder may have two adjacent /8 networks
	doubts := map[string][]string{}
	for network, parties := range p.table.All() {
		var doubt string
		switch {
		case network.Bits() < widestIPv4 || network.Addr().Is6() && network.Bits() < widestIPv6:
			doubt = "too wide for one party"
		case territory.overlaps(network):
			doubt = "overlap our own territory"
		default:
			continue
		}
		for _, party := range parties {
			key := string(party) + ": " + doubt
			doubts[key] = append(doubts[key], network.String())
		}
	}
	for _, key := range slices.Sorted(maps.Keys(doubts)) {
		configWarnings = append(configWarnings, fmt.Sprintf("warning: networks of %s: %s: check its file", key,
			abbreviateList(doubts[key])))
	}
	return configWarnings
}

// loadPartyFile adds the networks in the file of one party.
func (p *Parties) loadPartyFile(name, code string) error {
	party := hotline.Party(code)
	p.counts[party] += 0 // create the count, so that an empty file is reported as empty
	return forEachNetwork(name, party, func(network netip.Prefix) error {
		if p.table.Add(network, party) {
			p.counts[party]++
		}
		if p.table.Len() > MaxPartyPrefixes {
			return fmt.Errorf("all files together list more than %d networks: summarise them", MaxPartyPrefixes)
		}
		return nil
	})
}

// partiesForAddress returns the codes of all parties whose networks contain addr, separated by
// spaces, or "".
func (p *Parties) partiesForAddress(addr netip.Addr) (spaceSeparatedParties string) {
	if p == nil {
		return ""
	}
	return p.table.Codes(addr)
}

// rekeyBySourceParty groups an inbound event with all others from the same parties' networks, so
// that many sources make one hit and their party is asked once. A match on an address list alone is
// not reason enough to ask.
func (g *aggregator) rekeyBySourceParty(e *event, id *eventGroupID) {
	if id.Direction != hotline.HitInbound || id.Evidence != hotline.HitObserved ||
		!slices.Contains(g.opt.Natures, id.Nature) {
		return
	}
	if codes := g.opt.Parties.partiesForAddress(e.from); codes != "" {
		id.Family, id.From, id.Dest, id.Port, id.Measure = codes, netip.Addr{}, netip.Addr{}, 0, measureParty
	}
}

// sourcePartyHint returns a hint that attributes each source address shown in a hit to the networks
// of the given parties.
func sourcePartyHint(spaceSeparatedParties string, sourceAddrs []string) *hotline.HitHint {
	t := &hotline.HitHint{Table: hotline.HitParties}
	for _, code := range strings.Fields(spaceSeparatedParties) {
		for _, addr := range sourceAddrs {
			if len(t.Countries) < hotline.MaxHitCountries {
				t.Countries = append(t.Countries, addr+"="+code)
			}
		}
	}
	return t
}
