package main

import (
	"net/netip"
	"slices"
	"strings"
)

// A directory lists a party's nodes, keys and officers (CORE §5.3).
type directory struct {
	Party      string       `cbor:"1,keyasint"`
	Number     uint64       `cbor:"2,keyasint"`
	Issued     int64        `cbor:"3,keyasint"`
	Generation uint64       `cbor:"4,keyasint"`
	Nodes      []listedNode `cbor:"5,keyasint"`
	Log        publicKey    `cbor:"6,keyasint,omitzero"`
	Service    publicKey    `cbor:"7,keyasint,omitzero"`
	Witness    publicKey    `cbor:"8,keyasint,omitzero"`
	WitnessPQ  publicKey    `cbor:"9,keyasint,omitzero"`
	Sealing    publicKey    `cbor:"10,keyasint"`
	Officers   []officer    `cbor:"11,keyasint"`
	Offset     int64        `cbor:"12,keyasint"`
	Hashes     []hash       `cbor:"13,keyasint,omitempty"`
	Confirmed  int64        `cbor:"14,keyasint,omitempty"`
	Closed     closedHead   `cbor:"15,keyasint,omitzero"`
	Possession [][]byte     `cbor:"16,keyasint"`
	Envelopes  string       `cbor:"17,keyasint,omitempty"`

	signed *statement
}

type closedHead struct {
	Size int64
	Root hash
}

func (h closedHead) MarshalCBOR() ([]byte, error) { return array(h.Size, h.Root), nil }

func (h *closedHead) UnmarshalCBOR(raw []byte) error { return unpack(raw, &h.Size, &h.Root) }

type listedNode struct {
	Name    string    `cbor:"1,keyasint"`
	Address string    `cbor:"2,keyasint"`
	Key     publicKey `cbor:"3,keyasint"`
}

type officer struct {
	Name    string    `cbor:"1,keyasint"`
	Key     publicKey `cbor:"2,keyasint"`
	Roles   []string  `cbor:"3,keyasint"`
	From    int64     `cbor:"4,keyasint"`
	Until   int64     `cbor:"5,keyasint"`
	Revoked int64     `cbor:"6,keyasint,omitempty"`
	Person  hash      `cbor:"7,keyasint,omitzero"`
	Seat    uint64    `cbor:"8,keyasint,omitempty"`
}

var (
	directoryRanges = ranges(fields{
		3: aDate, 5: list(0, 5, ranges(fields{1: aName, 2: text(9, 47)})),
		11: list(0, 128, ranges(fields{
			1: aName, 3: list(1, 6, pattern(`[a-z-]+`)), 4: aTime, 6: aTime, 8: upTo(2),
		})),
		14: aTime, 15: tuple(upTo(1<<50-1), anything), 17: pattern(`[ -~]{1,200}`),
	})

	// The roles of an officer, each followed by a space (CORE §5.3 rule 2).
	deskRoles = pattern(`(operator )?(releaser )?(liaison )?(authority )?(auditor )?` +
		`(technician )?|reporter `)
	readerRole = pattern(`reader-(red|amber-strict|amber|green|clear) `)
)

func possessionMessage(party string, key publicKey) []byte {
	return array("hotline/key", 1, party, key)
}

// signingKeys are in the order of their proofs of possession (CORE §5.3 rule 10).
func (d *directory) signingKeys() []publicKey {
	all := slices.DeleteFunc([]publicKey{d.Log, d.Service, d.Witness, d.WitnessPQ},
		func(k publicKey) bool { return k.Bytes == nil })
	for _, n := range d.Nodes {
		all = append(all, n.Key)
	}
	for _, o := range d.Officers {
		all = append(all, o.Key)
	}
	return all
}

func (d *directory) officer(key hash) *officer {
	return find(d.Officers, func(o officer) bool { return o.Key.id() == key })
}

// hasRole takes the letters of kind.authors.
func (o *officer) hasRole(letters string) bool {
	return o != nil && slices.ContainsFunc(o.Roles, func(role string) bool {
		return strings.ContainsAny(letters, roleLetters[role])
	})
}

func parseDirectory(s *statement) (*directory, error) {
	d := &directory{signed: s}
	if err := decode(s.Payload, d); err != nil {
		return nil, err
	}
	switch {
	case !directoryRanges(s.body), d.Party != s.From, d.Number != s.Directory,
		d.Confirmed > d.Issued, d.Offset < -50400000, d.Offset > 50400000,
		(d.Generation > 1) != (d.Closed.Size > 0), len(d.Possession) != len(d.signingKeys()),
		!d.Sealing.is(algXWing), !d.goodGroup(),
		!every(d.Nodes, d.goodNode), !every(d.Officers, d.goodOfficer),
		!ascending(d.Nodes, func(n listedNode) []byte { return []byte(n.Name) }),
		!ascending(d.Officers, func(o officer) []byte { return []byte(o.Name) }):
		return nil, badDocument
	}
	return d, nil
}

// goodGroup checks CORE §5.3 rule 12.
func (d *directory) goodGroup() bool {
	if d.Generation == 0 {
		return d.Envelopes != "" && len(d.Officers) > 0 && len(d.signingKeys()) == len(d.Officers)
	}
	return d.Envelopes == "" && len(d.Nodes) > 0 && d.Log.is(algEd25519) &&
		d.Service.is(algEd25519) && d.Witness.is(algEd25519) && d.WitnessPQ.is(algMLDSA)
}

func (d *directory) goodNode(n listedNode) bool {
	address, err := netip.ParseAddrPort(n.Address)
	return err == nil && address.Port() != 0 &&
		strings.HasPrefix(n.Name, d.Party+"-") && n.Key.is(algEd25519)
}

func (d *directory) goodOfficer(o officer) bool {
	roles := strings.Join(o.Roles, " ") + " "
	return strings.HasPrefix(o.Name, d.Party+"-") && o.Key.signsStatements() && o.From < o.Until &&
		(deskRoles(roles) || readerRole(roles) && o.Seat == 0 && d.Generation > 0)
}

// verify checks the signature of the root key, and then those of the listed keys.
func (d *directory) verify(root publicKey) error {
	if err := d.signed.verify(map[hash]publicKey{root.id(): root}); err != nil {
		return err
	}
	for i, key := range d.signingKeys() {
		if !key.verify(possessionMessage(d.Party, key), d.Possession[i]) {
			return refusal("bad-signature")
		}
	}
	return nil
}
