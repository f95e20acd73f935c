package main

import (
	"encoding/binary"
	"math"
	"strings"
)

const maxAnchor, maxAnchorLines = 1024, 3 // CORE §11

// goodAnchor checks the form alone: a bad one in our log would spoil the export (CORE §7.13).
func goodAnchor(note []byte) bool {
	const hint, seconds, signature = 4, 8, 64 // sizes of the parts of a line (CORE §7.5 rule 3)
	c, err := parseCheckpoint(string(note))
	owner, generation := parseOrigin(c.Origin)
	if err != nil || len(note) > maxAnchor || generation == 0 || c.Size == 0 ||
		len(c.lines) < 2 || len(c.lines) > 1+maxAnchorLines ||
		c.lines[0].name != c.Origin || len(c.lines[0].data) != hint+signature {
		return false
	}
	var witnesses []string
	for _, l := range c.lines[1:] {
		party := strings.TrimSuffix(strings.TrimPrefix(l.name, "hotline/"), "/witness")
		if !aParty(party) || l.name != witnessName(party) || party == owner ||
			len(l.data) != hint+seconds+signature {
			return false
		}
		if t := binary.BigEndian.Uint64(l.data[hint:]); t == 0 || t > math.MaxInt64/second {
			return false
		}
		witnesses = append(witnesses, party)
	}
	return sorted(witnesses)
}
