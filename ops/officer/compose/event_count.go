package compose

import (
	"fmt"
	"net/netip"
	"time"

	"example.org/hotline/hotline"
)

// EventCount holds the fields of a hit that the weekly situation picture counts. An inquiry removes
// its hit from triage, so the inquiry carries the count as an indicator, where every officer can
// find it in the log.
type EventCount struct {
	Count  uint64
	Nature hotline.HitNature
	First  hotline.Time // time of the first event, in whole seconds
}

// eventCountFormat is the template of the indicator text in which an inquiry states its number of
// sensor events. Logs hold such texts (SPEC §4.42), so later versions must still parse it.
const eventCountFormat = "sensor events: %d %s since %s"

// SensorEventsInHit returns what the picture counts of a hit.
func SensorEventsInHit(h *hotline.Hit) EventCount {
	return EventCount{h.Count, h.Nature, hotline.Time(h.First - h.First%1000)}
}

func (t EventCount) String() string {
	return fmt.Sprintf(eventCountFormat, t.Count, t.Nature, t.First.Std().Format(time.RFC3339))
}

// EventCountInInquiry parses the number of sensor events that an inquiry states in one of its
// indicator texts.
func EventCountInInquiry(q *hotline.Inquiry) (t EventCount, ok bool) {
	for _, text := range q.Indicators {
		var nature, since string
		if _, err := fmt.Sscanf(text, eventCountFormat, &t.Count, &nature, &since); err != nil {
			continue
		}
		if first, err := time.Parse(time.RFC3339, since); err == nil {
			// If this version does not know the hit's nature by that name, it stays zero.
			t.Nature, _ = hotline.HitNatureByName(nature)
			t.First = hotline.TimeOf(first)
			return t, true
		}
	}
	return EventCount{}, false
}

// HostPrefixes converts IP addresses to single-address prefixes (/32 or /128).
func HostPrefixes(list []string) (networks []string) {
	for _, text := range list {
		if addr, err := netip.ParseAddr(text); err == nil {
			networks = append(networks, netip.PrefixFrom(addr, addr.BitLen()).String())
		}
	}
	return networks
}
