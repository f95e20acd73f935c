package officer

import (
	"fmt"
	"slices"
	"time"

	"example.org/hotline/hotline"
)

// hitCount holds the fields of a hit that the weekly situation picture counts. An inquiry removes
// its hit from triage, so the inquiry carries the count as an indicator, where every officer can
// find it in the log.
type hitCount struct {
	count  uint64
	nature hotline.HitNature
	first  hotline.Time // time of the first event, in whole seconds
}

// hitCountFormat is stored in logs (SPEC §4.42), and must stay readable.
const hitCountFormat = "sensor events: %d %s since %s"

func hitCountOf(h *hotline.Hit) hitCount {
	return hitCount{h.Count, h.Nature, hotline.Time(h.First - h.First%1000)}
}

func (t hitCount) String() string {
	return fmt.Sprintf(hitCountFormat, t.count, t.nature, time.UnixMilli(int64(t.first)).UTC().Format(time.RFC3339))
}

// hitCountInInquiry returns the count among the indicators of an inquiry.
func hitCountInInquiry(q *hotline.Inquiry) (t hitCount, ok bool) {
	for _, text := range q.Indicators {
		var nature, since string
		if _, err := fmt.Sscanf(text, hitCountFormat, &t.count, &nature, &since); err != nil {
			continue
		}
		if first, err := time.Parse(time.RFC3339, since); err == nil {
			// an unknown name leaves the nature unstated
			t.nature, _ = hotline.HitNatureByName(nature)
			t.first = hotline.Time(first.UnixMilli())
			return t, true
		}
	}
	return hitCount{}, false
}

// hitSummary is a hitCount with the source addresses, which distinguish hits that began in the same
// second.
type hitSummary struct {
	hitCount
	sources []string // source networks, in CIDR notation
	sectors []uint16
}

func summarizeHit(h *hotline.Hit) hitSummary {
	return hitSummary{hitCount: hitCountOf(h), sources: hostPrefixes(h.From)}
}

// isSameHit reports whether two summaries are of one hit. Its count may have grown in between.
func (a hitSummary) isSameHit(b hitSummary) bool {
	if a.first != b.first || a.nature != b.nature {
		return false
	}
	return len(a.sources) == 0 ||
		slices.ContainsFunc(a.sources, func(n string) bool { return slices.Contains(b.sources, n) })
}
