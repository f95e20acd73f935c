package sensor

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/strict"
)

// MaxPrefixes limits a party's own prefix list.
const MaxPrefixes = 100_000

// Prefixes is a set of networks that a party has declared to be its territory. The party's own
// declaration alone decides that a hit left the territory; no table of countries is consulted. A
// set is immutable and safe for concurrent use.
type Prefixes struct {
	table  ipaddr.Networks
	digest string
}

// NewPrefixes builds the set from prefixes in CIDR notation such as "198.51.100.0/24" or
// "2001:db8:1::/48". A prefix with host bits set is refused as a likely typo.
func NewPrefixes(list []string) (*Prefixes, error) {
	if len(list) > MaxPrefixes {
		return nil, fmt.Errorf("territory has %d prefixes, more than %d: summarise them", len(list), MaxPrefixes)
	}
	p := new(Prefixes)
	texts := make([]string, 0, len(list))
	for _, text := range list {
		prefix, err := ParsePrefix(text)
		if err != nil {
			return nil, err
		}
		p.table.Add(prefix)
		texts = append(texts, prefix.String())
	}
	slices.Sort(texts)
	if sum := sha256.Sum256([]byte(strings.Join(slices.Compact(texts), "\n") + "\n")); p.table.Len() > 0 {
		p.digest = hex.EncodeToString(sum[:])
	}
	return p, nil
}

// Digest returns the hexadecimal SHA-256 of the list, or "" for an empty list. Each hit records it,
// to show later which list it was judged by (SPEC §4.1).
func (p *Prefixes) Digest() string {
	if p == nil {
		return ""
	}
	return p.digest
}

// ParsePrefix reads one prefix of a territory. Its error gives the right form.
func ParsePrefix(text string) (netip.Prefix, error) {
	prefix, err := strict.Network(text)
	if err != nil {
		return netip.Prefix{}, fmt.Errorf("territory prefix %w", err)
	}
	return prefix, nil
}

// Contains reports whether addr is in the territory. A nil set contains nothing.
func (p *Prefixes) Contains(addr netip.Addr) bool {
	return p != nil && p.table.Contains(addr.Unmap().WithZone(""))
}

// overlaps reports whether any address of a network is in the territory.
func (p *Prefixes) overlaps(network netip.Prefix) bool {
	return p != nil && p.table.Overlaps(network)
}

// Len is the number of different prefixes.
func (p *Prefixes) Len() int {
	if p == nil {
		return 0
	}
	return p.table.Len()
}
