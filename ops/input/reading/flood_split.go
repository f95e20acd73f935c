package reading

import (
	"cmp"
	"errors"
	"maps"
	"net/netip"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/ipaddr"
)

// ErrNoLeastCount says that the officer has not chosen the count that a source must reach.
var ErrNoLeastCount = errors.New("no least count is chosen: choose one that ordinary visitors do not reach")

// AddressOwners says whose an address is.
type AddressOwners struct {
	Self hotline.Party
	// Of returns the parties that list an address, ours included.
	Of func(netip.Addr) []hotline.Party
	// IsSpared reports whether an address must not be reported. It may be nil.
	IsSpared func(netip.Addr) bool
	// Ignored has the other parties whose lists count for nothing.
	Ignored []hotline.Party
}

// of returns the parties whose claim to an address counts. A private address is on nobody's
// territory, whatever another party lists.
func (o AddressOwners) of(addr netip.Addr) []hotline.Party {
	return slices.DeleteFunc(slices.Clone(o.Of(addr)), func(p hotline.Party) bool {
		return p != o.Self && (slices.Contains(o.Ignored, p) || !ipaddr.IsPublic(addr))
	})
}

// After returns the FloodOptions.After for a later round, in which each state's sources count only
// after that state's time. The sources of other states count throughout the period.
func (o AddressOwners) After(times map[hotline.Party]hotline.Time) func(netip.Addr) hotline.Time {
	return func(addr netip.Addr) (after hotline.Time) {
		for _, p := range o.of(addr) {
			after = max(after, times[p])
		}
		return after
	}
}

// SplitByState has each source that reaches the least count in exactly one place.
type SplitByState struct {
	States []StateSources // the one with the most sources first

	// These are not sent.
	Own      Sources // we list them, perhaps beside another state
	Spared   Sources
	Unlisted Sources
	Shared   Sources // two or more other states list them

	Below int // how many sources do not reach the least count
}

// StateSources is a party with the sources that it alone lists.
type StateSources struct {
	Party   hotline.Party
	Sources Sources
}

// Split gives the sources whose count is at least least to their owners.
func (t *Tally) Split(least uint64, o AddressOwners) (*SplitByState, error) {
	if least == 0 {
		return nil, ErrNoLeastCount
	}
	split := new(SplitByState)
	states := map[hotline.Party]Sources{}
	for i, s := range t.Sources {
		if s.Count < least {
			split.Below = len(t.Sources) - i
			break
		}
		switch owners := o.of(s.Addr); {
		case slices.Contains(owners, o.Self):
			split.Own = append(split.Own, s)
		case o.IsSpared != nil && o.IsSpared(s.Addr):
			split.Spared = append(split.Spared, s)
		case len(owners) == 0:
			split.Unlisted = append(split.Unlisted, s)
		case len(owners) > 1:
			split.Shared = append(split.Shared, s)
		default:
			states[owners[0]] = append(states[owners[0]], s)
		}
	}
	for party, sources := range states {
		split.States = append(split.States, StateSources{party, sources})
	}
	slices.SortFunc(split.States, func(a, b StateSources) int {
		return cmp.Or(len(b.Sources)-len(a.Sources), cmp.Compare(a.Party, b.Party))
	})
	return split, nil
}

// NetworkClaim is what a review shows of a party's list of networks. A state could list the whole
// internet, and would then get every source that no other state lists.
type NetworkClaim struct {
	Sent     hotline.Time
	Networks []netip.Prefix

	// CompareClaims sets these.
	Widest4, Widest6 netip.Prefix    // zero if the list has no network of that family
	Overlaps         []hotline.Party // the parties that list some of the same addresses, sorted
}

// CompareClaims sets the widest networks and the overlaps of each claim.
func CompareClaims(claims map[hotline.Party]*NetworkClaim) {
	var all ipaddr.Networks
	overlaps := map[hotline.Party]map[hotline.Party]bool{}
	for party, c := range claims {
		overlaps[party] = map[hotline.Party]bool{}
		for _, network := range c.Networks {
			all.Add(network, party)
			widest := &c.Widest6
			if network.Addr().Is4() {
				widest = &c.Widest4
			}
			if !widest.IsValid() || network.Bits() < widest.Bits() {
				*widest = network
			}
		}
	}
	// If two networks overlap, both hold the first address of the narrower one.
	seen := map[string]bool{}
	for network := range all.All() {
		codes := all.Codes(network.Addr())
		if seen[codes] {
			continue
		}
		seen[codes] = true
		parties := all.Parties(network.Addr())
		for _, a := range parties {
			for _, b := range parties {
				overlaps[a][b] = true
			}
		}
	}
	for party, c := range claims {
		delete(overlaps[party], party)
		c.Overlaps = slices.Sorted(maps.Keys(overlaps[party]))
	}
}
