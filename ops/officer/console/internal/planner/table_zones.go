package planner

import (
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/lazy"
	"example.org/hotline/hotline/rota"
	"example.org/hotline/ops/input/reading/values"
	"example.org/hotline/ops/officer/fault"
)

// zoneCandidate matches a word that may name a zone, with any bracket before it: Europe/Zurich,
// CET, UTC+1, or an offset in brackets.
var zoneCandidate = lazy.Regexp(`(\(?)(\w+(?:/[\w+-]+)+|(?i:utc|gmt) ?[-+−] ?\d[\d:]*|[\pL\pN]+)|(\()([-+−]\d\d:?\d\d)`)

// checkZones refuses a table whose title or headings name another zone than the rota's.
func (t *table) checkZones(ours *time.Location, now hotline.Time) error {
	for _, r := range t.head {
		for _, m := range zoneCandidate().FindAllStringSubmatch(strings.Join(r.cells, ","), -1) {
			word, inBrackets := m[2]+m[4], m[1]+m[3] != ""
			if isOtherZone(word, inBrackets, ours, now) {
				return fault.SayWrong("table", "rota-row-zone", "row", r.number, "value", word, "zone", ours)
			}
		}
	}
	return nil
}

func isOtherZone(word string, inBrackets bool, ours *time.Location, now hotline.Time) bool {
	if strings.TrimPrefix(word, "Etc/") == strings.TrimPrefix(ours.String(), "Etc/") {
		return false
	}
	if strings.Contains(word, "/") {
		_, isZone := rota.LoadZone(word)
		return isZone
	}
	// Outside brackets, "est" and the "ET" of "DATE ET HEURE" are ordinary words.
	if inBrackets {
		word = strings.ToUpper(word)
	} else if len(word) < len("CET") {
		return false
	}
	named := values.ZoneAtStart(strings.ReplaceAll(word, " ", ""))
	if named.Text == "" {
		return false
	}
	// Accept any abbreviation that our zone uses during the year, because people write CET for
	// Zurich even in summer. GMT is the exception: it may mean UTC rather than London time.
	sameOffset := named.At != nil
	for month := range 12 {
		local := Local(now, ours).AddDate(0, month, 0)
		abbreviation, offset := local.Zone()
		if abbreviation == word && word != "GMT" {
			return false
		}
		if sameOffset {
			_, theirs := local.In(named.At).Zone()
			sameOffset = theirs == offset
		}
	}
	return !sameOffset
}
