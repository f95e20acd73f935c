package ipaddr

import (
	"iter"
	"net/netip"
	"slices"
	"strings"

	"github.com/gaissmai/bart"

	"example.org/hotline/hotline"
)

// Networks holds networks, each with the parties that list it. Its zero value is empty. It is safe
// for concurrent use once nothing is added any more. Callers unmap IPv4 addresses, and drop zones.
type Networks struct {
	trie trie // nil while the table is empty
}

// trie maps each network to the sorted codes of its parties, with spaces between them. It is an
// interface because the compiler builds all methods of a generic type again in each package that
// can reach it through a field, and those of bart.Table take about a second.
type trie interface {
	Get(netip.Prefix) (string, bool)
	Insert(netip.Prefix, string)
	Size() int
	Contains(netip.Addr) bool
	OverlapsPrefix(netip.Prefix) bool
	Supernets(netip.Prefix) iter.Seq2[netip.Prefix, string]
	Subnets(netip.Prefix) iter.Seq2[netip.Prefix, string]
	AllSorted() iter.Seq2[netip.Prefix, string]
}

// newTrie must not be inlined, or its callers in other packages would reach bart.Table.
//
//go:noinline
func newTrie() trie { return new(bart.Table[string]) }

// Add records that parties list a network, and reports whether the table has changed. Without
// parties it records only the network.
func (t *Networks) Add(network netip.Prefix, parties ...hotline.Party) (changed bool) {
	if t.trie == nil {
		t.trie = newTrie()
	}
	before, known := t.trie.Get(network)
	codes := before
	for _, party := range parties {
		codes = union(codes, string(party))
	}
	t.trie.Insert(network, codes)
	return !known || codes != before
}

// Len returns the number of different networks.
func (t *Networks) Len() int {
	if t.trie == nil {
		return 0
	}
	return t.trie.Size()
}

// Contains reports whether an address lies in any network.
func (t *Networks) Contains(addr netip.Addr) bool {
	return t.trie != nil && addr.IsValid() && t.trie.Contains(addr)
}

// Overlaps reports whether any address of a network lies in a network of the table.
func (t *Networks) Overlaps(network netip.Prefix) bool {
	return t.trie != nil && t.trie.OverlapsPrefix(network)
}

// Within returns the parts of a network that each party lists. They may overlap.
func (t *Networks) Within(network netip.Prefix) map[hotline.Party][]netip.Prefix {
	if !t.Overlaps(network) {
		return nil
	}
	parts := map[hotline.Party][]netip.Prefix{}
	add := func(part netip.Prefix, codes string) {
		for _, party := range split(codes) {
			parts[party] = append(parts[party], part)
		}
	}
	for _, codes := range t.trie.Supernets(network) {
		add(network, codes)
	}
	for part, codes := range t.trie.Subnets(network) {
		add(part, codes)
	}
	return parts
}

// Parties returns the parties that list an address, sorted. A narrower network does not beat a
// wider one, or any party could take another's addresses by listing them singly.
func (t *Networks) Parties(addr netip.Addr) []hotline.Party { return split(t.Codes(addr)) }

// Codes returns the result of [Networks.Parties] as one text with spaces, which can be a map's key.
func (t *Networks) Codes(addr netip.Addr) string {
	if !t.Contains(addr) {
		return "" // before the loop's variables are allocated: most addresses of a feed end here
	}
	codes := ""
	for _, more := range t.trie.Supernets(netip.PrefixFrom(addr, addr.BitLen())) {
		codes = union(codes, more)
	}
	return codes
}

// All yields the networks in order, each with its parties.
func (t *Networks) All() iter.Seq2[netip.Prefix, []hotline.Party] {
	return func(yield func(netip.Prefix, []hotline.Party) bool) {
		if t.trie == nil {
			return
		}
		for network, codes := range t.trie.AllSorted() {
			if !yield(network, split(codes)) {
				return
			}
		}
	}
}

func union(a, b string) string {
	if a == "" || a == b {
		return b
	}
	list := append(strings.Fields(a), strings.Fields(b)...)
	slices.Sort(list)
	return strings.Join(slices.Compact(list), " ")
}

func split(codes string) (parties []hotline.Party) {
	for code := range strings.FieldsSeq(codes) {
		parties = append(parties, hotline.Party(code))
	}
	return parties
}
