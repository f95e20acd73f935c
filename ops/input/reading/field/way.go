package field

import (
	"strings"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/reading/values"
)

// This file reads what a log says about the direction beside its addresses. Products mean different
// things by the same word, so a direction only ever confirms the roles, or has a person asked.

// Way is a set of stated directions.
type Way uint8

const (
	forward  Way = 1 << iota // from the source to the target, or nothing about them
	Leaving                  // out of the network
	Entering                 // into the network
	Unclear                  // perhaps from the target to the source
)

// wayOf returns the meaning of a direction's value. FortiGate's addresses are those of the session:
// "outgoing" is an attack by its client, and "incoming" one by its server, wherever the two are.
func wayOf(value string) Way {
	switch word := strings.ToLower(values.LettersOf(value)); {
	case values.ForwardArrow().MatchString(value),
		values.HasWord("outgoing toserver clienttoserver cs forward original request internal external", word):
		return forward
	case values.HasWord("outbound out egress", word), value == "%%14593": // as Windows writes it in XML
		return Leaving
	case values.HasWord("inbound in ingress", word):
		return Entering
	}
	return Unclear
}

// directionInText matches the directions that need no field of their own to be recognised.
var directionInText = lazy.Regexp(`(?i)\bserver[_-]to[_-]client\b|\bdirection\W{1,4}(in(?:coming|bound)|outbound)\b`)

// WaysInText returns the directions that a text states outside any field.
func WaysInText(text string) (w Way) {
	if values.ContainsFold(text, "direction", "client") {
		for _, m := range directionInText().FindAllStringSubmatch(text, -1) {
			w |= wayOf(m[1])
		}
	}
	return w
}

// setWay adds the value of a field for the direction, and reports whether that is all of it.
func (r *Facts) setWay(value string) (used bool) {
	if strings.HasPrefix(value, "/") || strings.Contains(value, `\`) {
		return false // "dir" names directories too
	}
	r.Way |= wayOf(value)
	found, _ := values.FindAddresses(value)
	return len(found) == 0
}
