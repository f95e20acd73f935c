// Package search finds cases in an index of opened statements on the officer's machine.
//
// An [Index] holds a [Record] for each statement, and [Index.Find] scans them all. Ten years of
// cases take a few tens of megabytes, and a scan needs no word boundaries, which Chinese lacks. On
// disk the index is sealed under a key that only the group can produce (SPEC §12.3), so nodes keep
// no plaintext, and a stolen laptop yields nothing after a revocation.
package search

import (
	"net/netip"
	"reflect"
	"slices"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
)

// Record holds what a query can match in one statement. A new field also goes in
// codec.readOrWriteRecord.
type Record struct {
	Index      uint64
	Time       hotline.Time
	ID         string // statement id in hexadecimal, as people type it
	Case       string // PARTY/ID; empty outside a case
	Re         string // the id of the statement that this one refers to
	Kind       hotline.Kind
	Precedence hotline.Precedence
	Status     hotline.Status
	TLP        hotline.TLP
	From       hotline.Party
	To         []hotline.Party

	Unreadable bool // the body did not open, so only the header can match
	Title      string
	Opening    string // the first line of the free text
	Text       string // all texts of the body, one on each line
	Normalized string // Text after foldAndRefang, as queries are compared with it
	Networks   []netip.Prefix
	// Observed has the start and the end of each period in which the attack was seen.
	Observed []hotline.Time

	// Round is the time of issue of a request that opens a case about a flood. The requests to
	// several states share it.
	Round    hotline.Time
	IsSample bool // of a flood's sources, so a list should follow
	List     List

	// A query matches these codes by their names as translated into the reader's language.
	Nature, Incident, State uint8
	Sectors                 []uint16
}

// IndexedKinds returns the kinds of statement that are worth indexing. Lists of networks are left
// out, because every address of a party would match them.
func IndexedKinds() (kinds []hotline.Kind) {
	for _, r := range hotline.Kinds() {
		if r.Sealed && r.Kind != hotline.KindNetworks || r.Kind == hotline.KindAutomaticAlert {
			kinds = append(kinds, r.Kind)
		}
	}
	return kinds
}

// NewRecord returns the record of a statement that was logged at an index and time. body is nil if
// it did not open.
func NewRecord(index uint64, at hotline.Time, st *hotline.Statement, body hotline.Body) Record {
	h := &st.Header
	r := Record{Index: index, Time: at, ID: st.ID.String(), Kind: h.Kind, Precedence: h.Precedence,
		Status: h.Status, TLP: st.Label(), From: h.From, To: slices.Concat(h.To, h.Notify), Unreadable: body == nil}
	if in := st.InCase(); in != nil {
		r.Case = in.Key()
	}
	if h.Re != nil {
		r.Re = h.Re.String()
	}
	r.addObserved(h.Detected, 0)
	if body == nil {
		return r
	}
	for _, row := range hotline.TrafficOf(body).Rows {
		r.addObserved(row.First, row.Last)
	}
	opening, _, _ := strings.Cut(prose.OwnWords(history.TextOf(body)), "\n")
	r.Title, r.Opening = history.TitleOf(body), truncateWithEllipsis(prose.OneLine(opening), excerptLength)
	r.setTexts(reflect.ValueOf(body))
	r.setFlood(st, body)
	if f := history.IncidentFactsOf(body); f != nil {
		r.Nature, r.Incident, r.State, r.Sectors = f.Nature, f.Incident, f.State, f.Sectors
	}
	return r
}

// setFlood notes the part that a statement has in a flood.
func (r *Record) setFlood(st *hotline.Statement, body hotline.Body) {
	h := &st.Header
	if history.IsSourceList(h, body) {
		f := body.(*hotline.Evidence).File
		r.List = List{File: f.Sealed.Hash.String(), state: listUnread, tlp: f.TLP}
	}
	if !history.IsRound(body) {
		return
	}
	r.IsSample = hotline.TrafficOf(body).Omitted > 0
	if h.Kind == hotline.KindInquiry && h.Re == nil && r.caseID().ID == st.ID {
		r.Round = h.Issued
	}
}

// caseID is zero outside a case.
func (r *Record) caseID() hotline.CaseID {
	party, opener, _ := strings.Cut(r.Case, "/")
	id, _ := strict.ID(opener)
	return hotline.CaseID{Party: hotline.Party(party), ID: id}
}

// setTexts makes all strings in v searchable.
func (r *Record) setTexts(v reflect.Value) {
	var lines, normalized []string
	seen := map[string]bool{"": true}
	visitTexts(v, func(text string) {
		for line := range strings.Lines(text) {
			if line = strings.TrimSpace(line); !seen[line] {
				seen[line] = true
				lines, normalized = append(lines, line), append(normalized, foldAndRefang(line))
			}
		}
	})
	r.Text, r.Normalized = strings.Join(lines, "\n"), strings.Join(normalized, "\n")
	visitNetworks(r.Normalized, func(p netip.Prefix, _ string) { r.Networks = append(r.Networks, p) })
}

// addObserved adds a period, unless the record has its days already. A query has no finer unit.
func (r *Record) addObserved(first, last hotline.Time) {
	const day = 24 * 60 * 60 * 1000
	first, last = first/day*day, max(first, last)/day*day
	if last != 0 && !(r.wasObserved(period{first, first + 1}) && first == last) {
		r.Observed = append(r.Observed, first, last)
	}
}

func (r *Record) wasObserved(p period) bool {
	for pair := range slices.Chunk(r.Observed, 2) {
		if pair[0] < p.end && p.start <= pair[len(pair)-1] {
			return true
		}
	}
	return false
}

// visitTexts calls visit for each string in v, so that a new field of a body is searchable without
// a change here.
func visitTexts(v reflect.Value, visit func(string)) {
	switch v.Kind() {
	case reflect.String:
		visit(v.String())
	case reflect.Pointer:
		visitTexts(v.Elem(), visit)
	case reflect.Struct:
		for i := range v.NumField() {
			// A language code and the digest of a hit would only match by accident.
			if name := v.Type().Field(i).Name; name != "Language" && name != "Key" {
				visitTexts(v.Field(i), visit)
			}
		}
	case reflect.Slice:
		if v.Type().Elem().Kind() != reflect.Uint8 {
			for i := range v.Len() {
				visitTexts(v.Index(i), visit)
			}
		}
	}
}

// estimateMemory estimates the bytes of memory that the record takes without its list.
func (r *Record) estimateMemory() int {
	const fixed, network = 520, 32
	return fixed + len(r.Title) + len(r.Opening) + len(r.Text) + len(r.Normalized) + network*len(r.Networks) +
		8*len(r.Observed)
}
