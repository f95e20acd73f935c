package officer

import (
	"fmt"
	"slices"
	"time"

	"example.org/hotline/hotline"
)

// eventCount holds the fields of a hit that the weekly situation picture counts. An inquiry removes
// its hit from triage, so the inquiry carries the count as an indicator, where every officer can
// find it in the log.
type eventCount struct {
	count  uint64
	nature hotline.HitNature
	first  hotline.Time // time of the first event, in whole seconds
}

// eventCountFormat is the template of the indicator text in which an inquiry states its number of
// sensor events. Logs hold such texts (SPEC §4.42), so later versions must still parse it.
const eventCountFormat = "sensor events: %d %s since %s"

func sensorEventsInHit(h *hotline.Hit) eventCount {
	return eventCount{h.Count, h.Nature, hotline.Time(h.First - h.First%1000)}
}

func (t eventCount) String() string {
	return fmt.Sprintf(eventCountFormat, t.count, t.nature, time.UnixMilli(int64(t.first)).UTC().Format(time.RFC3339))
}

// eventCountInInquiry parses the number of sensor events that an inquiry states in one of its
// indicator texts.
func eventCountInInquiry(q *hotline.Inquiry) (t eventCount, ok bool) {
	for _, text := range q.Indicators {
		var nature, since string
		if _, err := fmt.Sscanf(text, eventCountFormat, &t.count, &nature, &since); err != nil {
			continue
		}
		if first, err := time.Parse(time.RFC3339, since); err == nil {
			// If this version does not know the hit's nature by that name, it stays zero.
			t.nature, _ = hotline.HitNatureByName(nature)
			t.first = hotline.Time(first.UnixMilli())
			return t, true
		}
	}
	return eventCount{}, false
}

// hitSummary is an eventCount with the source addresses, which distinguish hits that began in the
// same second.
type hitSummary struct {
	eventCount
	sources []string // source networks, in CIDR notation
	sectors []uint16
}

func summarizeHit(h *hotline.Hit) hitSummary {
	return hitSummary{eventCount: sensorEventsInHit(h), sources: hostPrefixes(h.From)}
}

// summarizesSameHit reports whether two summaries are of one hit. Its count may have grown in
// between.
func (a hitSummary) summarizesSameHit(b hitSummary) bool {
	if a.first != b.first || a.nature != b.nature {
		return false
	}
	return len(a.sources) == 0 ||
		slices.ContainsFunc(a.sources, func(n string) bool { return slices.Contains(b.sources, n) })
}
