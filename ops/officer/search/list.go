package search

import (
	"net/netip"
	"slices"
	"sort"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/words"
)

// Lists have limits of their own, so that they push no statement out of the index, and those of one
// party leave room for the others. An IPv4 address takes 4 bytes.
const maxListBytes, maxListBytesOfParty = 64 << 20, 16 << 20

// listState says how much an index knows of a list.
type listState uint8

const (
	listUnread listState = iota + 1
	listRead
	listLeftOut // it is malformed, or there is no room for it
)

// List is the file with all sources of a flood. It is zero for a statement that brings none.
type List struct {
	File string // the hash of the sealed file

	state listState
	tlp   hotline.TLP // of the file
	// The sources, as their bytes in ascending order.
	v4, v6 string
}

// SetSources makes the sources of a list searchable.
func (l *List) SetSources(sources []netip.Addr) {
	for i, a := range sources {
		sources[i] = a.Unmap()
	}
	slices.SortFunc(sources, netip.Addr.Compare)

	var v4, v6 []byte
	for _, a := range slices.Compact(sources) {
		if a.Is4() {
			v4 = append(v4, a.AsSlice()...)
		} else {
			v6 = append(v6, a.AsSlice()...)
		}
	}
	l.state, l.v4, l.v6 = listRead, string(v4), string(v6)
}

// LeaveOut gives up a list for good. Each search for an address then counts it as not searched.
func (l *List) LeaveOut() { l.state, l.v4, l.v6 = listLeftOut, "", "" }

// firstIn returns the lowest source in a network.
func (l *List) firstIn(network netip.Prefix) (_ netip.Addr, found bool) {
	packed, start := l.v6, string(network.Masked().Addr().AsSlice())
	if network.Addr().Is4() {
		packed = l.v4
	}
	if packed == "" || start == "" {
		return netip.Addr{}, false
	}

	size := len(start)
	at := size * sort.Search(len(packed)/size, func(i int) bool { return packed[i*size:][:size] >= start })
	a, _ := netip.AddrFromSlice([]byte(packed[at:min(at+size, len(packed))])) // none after the last
	return a, network.Contains(a)
}

// listedSource returns a source in the list of a record that the term matches.
func (t *searchTerm) listedSource(r *Record) (_ netip.Addr, found bool) {
	if r.List.state != listRead {
		return netip.Addr{}, false
	}
	for _, network := range t.networks {
		if a, found := r.List.firstIn(network); found {
			return a, true
		}
	}
	return netip.Addr{}, false
}

// listExcerpt quotes the newest list that has a match, since a correction brings a list anew. The
// records are in log order.
func (t *searchTerm) listExcerpt(records []*Record) (words.Excerpt, bool) {
	for _, r := range slices.Backward(records) {
		if a, found := t.listedSource(r); found {
			return words.Excerpt{Statement: r.ID, Kind: r.Kind, From: r.From,
				TLP: hotline.StrictestTLP(r.TLP, r.List.tlp), Match: a.String()}, true
		}
	}
	return words.Excerpt{}, false
}

// HasAddress reports whether a list could match a term of the query.
func (q Query) HasAddress() bool {
	return slices.ContainsFunc(q, func(t searchTerm) bool { return t.networks != nil })
}

// UnreadLists returns the records whose list is still to be read, the newest first.
func (x *Index) UnreadLists() (records []*Record) {
	for i := range x.Records {
		if x.Records[i].List.state == listUnread {
			records = append(records, &x.Records[i])
		}
	}
	return records
}

// DropListsOverLimit leaves out the lists for which newer ones have left no room.
func (x *Index) DropListsOverLimit() {
	total, ofParty := 0, map[hotline.Party]int{}
	for i := range x.Records {
		r := &x.Records[i]
		size := len(r.List.v4) + len(r.List.v6)
		if size == 0 {
			continue
		}
		if total+size > maxListBytes || ofParty[r.From]+size > maxListBytesOfParty {
			r.List.LeaveOut()
			continue
		}
		total += size
		ofParty[r.From] += size
	}
}

// countUnsearchedLists counts the lists that were not read, and those that a sample lacks.
func (x *Index) countUnsearchedLists() (count int) {
	hasList := map[string]bool{}
	for i := range x.Records { // a list may overtake its sample
		if r := &x.Records[i]; r.List.state != 0 {
			hasList[r.Re] = true
		}
	}

	for i := range x.Records {
		r := &x.Records[i]
		if r.List.state == listUnread || r.List.state == listLeftOut || r.IsSample && !hasList[r.ID] {
			count++
		}
	}
	return count
}
