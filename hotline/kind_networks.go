package hotline

import (
	"net/netip"
	"strings"
)

// KindNetworks publishes the party's IP networks, so that others can trace an attack from them to
// the right party (CORE §4.41). It is sealed and needs no acknowledgement.
var KindNetworks = registerKind(Rules{
	Kind: 41, Name: "networks", Class: ByOfficers, Suite: Suite2,
	Authors:   [][]Role{{Operator, Liaison, Authority, Technician}},
	Delivered: true, Sealed: true, Undeliver: true, Rejects: true,
	Body: newBody[Networks],
})

// Networks holds one part of the list of a party's IP networks. A new list replaces the earlier
// ones once all its parts have arrived.
type Networks struct {
	List ID     `cbor:"1,keyasint" json:"list"` // SHA-256 of the texts of all parts
	Part uint64 `cbor:"2,keyasint" json:"part"` // number of this part of the list, from 1
	// total number of parts, at most MaxNetworkParts
	Parts    uint64      `cbor:"3,keyasint" json:"parts"`
	Networks NetworkText `cbor:"4,keyasint" json:"networks"`
}

// NetworkText holds networks in CIDR notation, each followed by a line feed.
type NetworkText string

// Validate checks the number of the part and each network.
func (n *Networks) Validate() error {
	if n.Part == 0 || n.Part > n.Parts || n.Parts > MaxNetworkParts {
		return Refuse(CodeMalformed, "part %d of %d, at most %d parts", n.Part, n.Parts, MaxNetworkParts)
	}
	if err := checkText("networks", string(n.Networks), MaxText); err != nil {
		return err
	}
	_, err := n.Networks.Prefixes()
	return err
}

// Prefixes parses t, which must hold at least one network, one CIDR prefix on each line.
func (t NetworkText) Prefixes() (list []netip.Prefix, err error) {
	for line := range strings.Lines(string(t)) {
		p, err := netip.ParsePrefix(strings.TrimSuffix(line, "\n"))
		if err != nil || p.Masked().String()+"\n" != line {
			return nil, Refuse(CodeMalformed, "line %q is not a masked prefix with a line feed", line)
		}
		list = append(list, p)
	}
	if list == nil {
		return nil, Refuse(CodeMalformed, "the list names no network")
	}
	return list, nil
}
