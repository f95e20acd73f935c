package reading

import (
	"cmp"
	"net/netip"
	"strings"

	"example.org/hotline/hotline/lazy"
)

// This file reads what a log says about the direction beside its addresses. Products mean different
// things by the same word, so a direction only ever confirms the roles, or has a person asked.

// way is a set of stated directions.
type way uint8

const (
	forward  way = 1 << iota // from the source to the target, or nothing about them
	leaving                  // out of the network
	entering                 // into the network
	unclear                  // perhaps from the target to the source
)

// wayOf returns the meaning of a direction's value. FortiGate's addresses are those of the session:
// "outgoing" is an attack by its client, and "incoming" one by its server, wherever the two are.
func wayOf(value string) way {
	switch word := strings.ToLower(lettersOf(value)); {
	case forwardArrow().MatchString(value),
		hasWord("outgoing toserver clienttoserver cs forward original request internal external", word):
		return forward
	case hasWord("outbound out egress", word), value == "%%14593": // as Windows writes it in XML
		return leaving
	case hasWord("inbound in ingress", word):
		return entering
	}
	return unclear
}

// directionInText matches the directions that need no field of their own to be recognised.
var directionInText = lazy.Regexp(`(?i)\bserver[_-]to[_-]client\b|\bdirection\W{1,4}(in(?:coming|bound)|outbound)\b`)

func waysInText(text string) (w way) {
	if containsFold(text, "direction", "client") {
		for _, m := range directionInText().FindAllStringSubmatch(text, -1) {
			w |= wayOf(m[1])
		}
	}
	return w
}

// setWay adds the value of a field for the direction, and reports whether that is all of it.
func (r *record) setWay(value string) (used bool) {
	if strings.HasPrefix(value, "/") || strings.Contains(value, `\`) {
		return false // "dir" names directories too
	}
	r.way |= wayOf(value)
	found, _ := findAddresses(value)
	return len(found) == 0
}

// confirms reports whether the stated directions agree with the roles of a row.
func (j *judge) confirms(w way, row *Row) bool {
	source, _ := netip.ParseAddr(row.Source)
	target, _ := netip.ParseAddr(row.Target)
	leaves := cmp.Compare(j.side(source), j.side(target))
	if j.Inbound {
		leaves = -leaves
	}
	return w&unclear == 0 && (w&entering == 0 || leaves < 0) && (w&leaving == 0 || leaves >= 0)
}
