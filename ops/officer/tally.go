package officer

import (
	"fmt"
	"slices"
	"time"

	"example.org/hotline/hotline"
)

// tally holds the fields of a hit that the weekly situation picture counts. An inquiry removes its
// hit from triage, so the inquiry carries the tally as an indicator, where every officer can find
// it in the log.
type tally struct {
	count  uint64
	nature hotline.HitNature
	first  hotline.Time // time of the first event, in whole seconds
}

// tallyFormat is stored in logs (SPEC §4.42), and must stay readable.
const tallyFormat = "sensor events: %d %s since %s"

func tallyFromHit(h *hotline.Hit) tally {
	return tally{h.Count, h.Nature, hotline.Time(h.First - h.First%1000)}
}

func (t tally) String() string {
	return fmt.Sprintf(tallyFormat, t.count, t.nature, time.UnixMilli(int64(t.first)).UTC().Format(time.RFC3339))
}

// tallyFromIndicators returns the tally among the indicators of an inquiry.
func tallyFromIndicators(q *hotline.Inquiry) (t tally, ok bool) {
	for _, text := range q.Indicators {
		var nature, since string
		if _, err := fmt.Sscanf(text, tallyFormat, &t.count, &nature, &since); err != nil {
			continue
		}
		if first, err := time.Parse(time.RFC3339, since); err == nil {
			// an unknown name leaves the nature unstated
			t.nature, _ = hotline.HitNatureByName(nature)
			t.first = hotline.Time(first.UnixMilli())
			return t, true
		}
	}
	return tally{}, false
}

// sighting is a tally with the source addresses, which distinguish hits that began in the same
// second.
type sighting struct {
	tally
	sources []string // source networks, in CIDR notation
	sectors []uint16
}

func sightingFromHit(h *hotline.Hit) sighting {
	return sighting{tally: tallyFromHit(h), sources: hostPrefixes(h.From)}
}

// isSameHit reports whether two sightings are of one hit. Its count may have grown in between.
func (a sighting) isSameHit(b sighting) bool {
	if a.first != b.first || a.nature != b.nature {
		return false
	}
	return len(a.sources) == 0 ||
		slices.ContainsFunc(a.sources, func(n string) bool { return slices.Contains(b.sources, n) })
}
