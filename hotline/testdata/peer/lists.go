package main

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"unicode/utf8"
)

const kindContacts, kindNetworks = 40, 41

// The bodies of CORE §4.40 and §4.41.
var (
	aShort = both(text(1, 160), where(func(s string) bool {
		return utf8.RuneCountInString(s) <= 40
	}))
	contactsBody = record(fields{1: list(1, 4, record(fields{1: aShort, 2: aShort},
		fields{3: aShort, 4: list(1, 6, aLanguage), 5: aDate, 6: upTo(2)}))}, nil)

	networkLines = both(aText, where(func(s string) bool {
		s, ended := strings.CutSuffix(s, "\n")
		return ended && every(strings.Split(s, "\n"), func(l string) bool { return aNetwork(l) })
	}))
	networksBody = both(
		record(fields{1: octets(32, 32), 2: upTo(64), 3: upTo(64), 4: networkLines}, nil),
		func(v any) bool { return field(v, 2).(uint64) <= field(v, 3).(uint64) })
)

func listHeader(kind uint64, party string) header {
	return header{Kind: kind, Status: statusActual, Precedence: routine, To: []string{party}}
}

// sendContacts gives a number of the range that North America keeps for fiction.
func (n *node) sendContacts(party string) (*statement, error) {
	point := map[int]any{1: "Example duty desk", 2: "+1 202 555 0100", 4: []string{"en"}}
	return n.say(listHeader(kindContacts, party), map[int]any{1: []any{point}}, n.me.Liaison)
}

// sendNetworks gives ranges that are kept for documentation (RFC 5737, RFC 3849).
func (n *node) sendNetworks(party string) (*statement, error) {
	const ours = "203.0.113.0/24\n2001:db8:b::/48\n"
	body := map[int]any{1: digest([]byte(ours)), 2: 1, 3: 1, 4: ours}
	return n.say(listHeader(kindNetworks, party), body, n.me.Operator)
}

// opened is the body of a statement that is readable, and so has the shape of its kind.
func (in *incoming) opened() (body any) {
	decode(in.content, &body)
	return body
}

// history holds the party's readable bodies of a kind, each before those that replace it. No
// exercise or test replaces an ACTUAL one (CORE §3.2 rule 1), and the sender's log breaks a tie.
func (n *node) history(party string, kind uint64) (all []any) {
	var found []*incoming
	for _, in := range n.accepted {
		if in.From == party && in.Kind == kind && in.unreadable == nil {
			found = append(found, in)
		}
	}
	slices.SortFunc(found, func(a, b *incoming) int {
		return cmp.Or(cmp.Compare(b.Status, a.Status), cmp.Compare(a.Issued, b.Issued),
			cmp.Compare(a.tender.Generation, b.tender.Generation),
			cmp.Compare(a.tender.Index, b.tender.Index))
	})
	for _, in := range found {
		all = append(all, in.opened())
	}
	return all
}

func (n *node) numbersOf(party string) (lines string) {
	all := n.history(party, kindContacts)
	if len(all) == 0 {
		return ""
	}
	for _, point := range field(all[len(all)-1], 1).([]any) {
		// A line feed would let one number pass for two, or for a network.
		lines += strings.ReplaceAll(field(point, 2).(string), "\n", " ") + "\n"
	}
	return lines
}

// networksOf is the newest list with all of its parts, which its hash proves (CORE §4.41).
func (n *node) networksOf(party string) (lines string) {
	type name struct {
		sum   hash
		parts uint64
	}
	lists := map[name][]string{}
	for _, body := range n.history(party, kindNetworks) {
		l := name{hash(field(body, 1).([]byte)), field(body, 3).(uint64)}
		if lists[l] == nil {
			lists[l] = make([]string, l.parts)
		}
		lists[l][field(body, 2).(uint64)-1] = field(body, 4).(string)
		whole := strings.Join(lists[l], "")
		if !slices.Contains(lists[l], "") && digest([]byte(whole)) == l.sum {
			lines = whole
		}
	}
	return lines
}

func (n *node) writeLists(party, file string) error {
	if n.lines[party] == nil && n.newestVersion().member(party) == nil {
		return fmt.Errorf("%q is no member of the convention", party)
	}
	return os.WriteFile(file, []byte(n.numbersOf(party)+n.networksOf(party)), 0o644)
}
