package officer

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/seq"
	"example.org/hotline/ops/sensor"
)

// FilterHits returns the hits that match every word of a query. A word is an address or a network
// at either end, a port, a direction, or a part of a rule, protocol, sensor, reporter or party.
func FilterHits(hits []hotline.Hit, query string) []hotline.Hit {
	words := strings.Fields(strings.ToLower(strings.ReplaceAll(ipaddr.Refang(query), ",", " ")))
	return slices.DeleteFunc(slices.Clone(hits), func(h hotline.Hit) bool {
		return slices.ContainsFunc(words, func(word string) bool { return !hitMatches(&h, word) })
	})
}

func hitMatches(h *hotline.Hit, word string) bool {
	addresses := slices.Concat(h.From, h.To)
	if networks, err := strict.Networks(ipaddr.WithoutPort(word)); err == nil {
		return slices.ContainsFunc(addresses, func(text string) bool {
			return compose.AnyNetworkContains(networks, history.Addr(text))
		})
	}
	if direction := hotline.HitDirectionByName(word); direction != 0 {
		return h.Direction == direction
	}
	if h.Port != 0 && word == strconv.Itoa(int(h.Port)) {
		return true
	}
	texts := slices.Concat(h.Signatures, hotline.Strings(h.SeenFrom()), []string{h.Protocol, h.Sensor, h.Reporter})
	if strings.ContainsAny(word, ".:") { // A word with a dot or colon may be part of an IP address.
		texts = append(texts, addresses...)
	}
	return slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(strings.ToLower(text), word) })
}

// GroupHits groups hits by direction and rules, with the newest hit first in each group. The
// groups that may need a warning come first, then those about which a party can be asked.
func GroupHits(hits []hotline.Hit) [][]hotline.Hit {
	rank := func(h *hotline.Hit) int {
		switch {
		case h.Direction == hotline.HitOutbound:
			return 0
		case len(h.SeenFrom()) > 0:
			return 1
		}
		return 2
	}
	type groupKey struct {
		direction hotline.HitDirection
		rules     string
	}
	sorted := slices.SortedStableFunc(slices.Values(hits), func(a, b hotline.Hit) int {
		return cmp.Or(rank(&a)-rank(&b), cmp.Compare(b.Last, a.Last))
	})
	return seq.Group(sorted, func(h hotline.Hit) groupKey { return groupKey{h.Direction, sensor.RulesOfHit(&h)} })
}
