package main

import (
	"math"
	"slices"
)

// Codes of the header (CORE §3.2).
const (
	statusActual, statusTest     = 1, 3
	flash, immediate, routine    = 1, 2, 4
	tlpAmber, tlpGreen, tlpClear = 3, 4, 5
	notifiable                   = 1
)

type caseID struct {
	_         struct{} `cbor:",toarray"`
	Party     string
	Statement hash
}

type header struct {
	Kind        uint64      `cbor:"1,keyasint"`
	Status      uint64      `cbor:"2,keyasint"`
	Precedence  uint64      `cbor:"3,keyasint"`
	TLP         uint64      `cbor:"4,keyasint"`
	From        string      `cbor:"5,keyasint"`
	To          []string    `cbor:"6,keyasint,omitempty"`
	Authors     []hash      `cbor:"7,keyasint"`
	Convention  hash        `cbor:"8,keyasint"`
	Version     uint64      `cbor:"9,keyasint"`
	Directory   uint64      `cbor:"10,keyasint"`
	Case        *caseID     `cbor:"11,keyasint,omitempty"`
	Re          hash        `cbor:"12,keyasint,omitzero"`
	Supersedes  hash        `cbor:"13,keyasint,omitzero"`
	Cause       int64       `cbor:"14,keyasint,omitempty"`
	Issued      int64       `cbor:"15,keyasint"`
	Detected    int64       `cbor:"16,keyasint,omitempty"`
	Assessed    int64       `cbor:"17,keyasint,omitempty"`
	Peer        *head       `cbor:"18,keyasint,omitempty"`
	Commitment  *hash       `cbor:"19,keyasint,omitempty"`
	Verdict     uint64      `cbor:"20,keyasint,omitempty"`
	Notify      []string    `cbor:"21,keyasint,omitempty"`
	Reason      string      `cbor:"22,keyasint,omitempty"`
	Disposition uint64      `cbor:"23,keyasint,omitempty"`
	Answers     []bool      `cbor:"24,keyasint,omitempty"`
	Always      uint64      `cbor:"25,keyasint,omitempty"`
	Seats       uint64      `cbor:"26,keyasint,omitempty"`
	Requests    []uint64    `cbor:"27,keyasint,omitempty"`
	Outcomes    [][2]uint64 `cbor:"28,keyasint,omitempty"`
	Confirms    uint64      `cbor:"29,keyasint,omitempty"`
	Parts       *[3]hash    `cbor:"30,keyasint,omitempty"`
	Digest      hash        `cbor:"32,keyasint,omitzero"`
	Duty        uint64      `cbor:"34,keyasint,omitempty"`
}

var (
	aSize    = between(0, math.MaxInt64)
	anID     = where(func(b []byte) bool { return len(b) == 32 && hash(b) != hash{} })
	anOrigin = where(func(s string) bool { _, generation := parseOrigin(s); return generation > 0 })

	headerRanges = ranges(fields{
		2: upTo(3), 3: upTo(4), 4: upTo(5), 5: aParty, 6: list(1, 24, aParty),
		9: upTo(math.MaxInt64), 10: aSize, 11: tuple(aParty, anID), 14: aNumber,
		15: aTime, 16: aTime, 17: aTime,
		18: tuple(anOrigin, aSize, anything), 19: anID,
		20: upTo(2), 21: list(1, 24, aParty), 22: aCode, 23: upTo(7),
		24: list(1, 16, anything), 25: upTo(64), 26: upTo(3), 27: codes(4),
		28: list(1, 4, tuple(upTo(4), upTo(5))), 29: upTo(2),
		34: either(between(5, 5), between(9, 14)),
	})

	// The reasons of CORE §10.3.
	aRetractionReason = pattern(`unfounded|mistaken|not-concerned|twice|other`)
	aLateReason       = pattern(`facts-unclear|staff|technical|legal|overload|oversight|other`)
)

func (h *header) kind() kind { return kinds[h.Kind] }

func (h *header) opens() bool { return h.Case == nil && h.kind().is(opensCase) }

// alone reports whether one officer signs where two are the rule (CORE §4.3).
func (h *header) alone() bool {
	return h.Status == statusActual && len(h.Authors) < len(h.kind().roles())
}

// parties are the readers of the body (CORE §3.6) and the scope of the sender's entry (§7.3).
func (h *header) parties() []string { return slices.Concat([]string{h.From}, h.To, h.Notify) }

// check is steps 3 to 8 of CORE §3.5.
func (h *header) check() error {
	k, known := kinds[h.Kind]
	switch {
	case !known:
		return refusal("unknown-kind")
	case !headerRanges.fits(encode(h)), !sorted(h.To), !sorted(h.Notify),
		!ascending(h.Outcomes, func(o [2]uint64) []byte { return encode(o[0]) }),
		(h.Directory == 0) != (h.Kind == kindConvention),
		(h.Convention == hash{}) != (h.Kind == kindConvention && h.Version == 1):
		return refusal("header")
	case len(h.Authors) == 0:
		return refusal("missing-author")
	case !distinct(h.Authors):
		return refusal("same-officer")
	case slices.Contains(h.To, h.From), slices.Contains(h.Notify, h.From):
		return refusal("wrong-addressee")
	case !h.hasFieldsOf(k), h.Case == nil && !h.opens() && len(h.To) > 1:
		return refusal("header")
	case k.authors == "roots" && h.Status != statusActual,
		h.Kind == kindWatchTest && h.Status != statusTest:
		return refusal("status")
	case !h.meetsDemands():
		return refusal("header")
	case h.alone() && (h.Kind != kindAlert || h.Precedence != flash):
		return refusal("missing-author")
	case h.Kind != kindConvention && len(h.Authors) > len(k.roles()):
		return refusal("extra-author")
	}
	return nil
}

func (h *header) hasFieldsOf(k kind) bool {
	required := append(keys{1, 2, 3, 4, 5, 7, 8, 9, 10, 15}, k.must...)
	optional := append(keys{18}, k.may...)
	if k.is(delivered) {
		required = append(required, 6)
	}
	if k.is(sealed) {
		required = append(required, 19)
	}
	if k.authors != "group" && k.authors != "roots" { // CORE §3.2 rule 8
		optional = append(optional, 13)
	}
	return record(required.fields(), optional.fields()).fits(encode(h))
}

func (l keys) fields() fields {
	f := fields{}
	for _, key := range l {
		f[key] = anything
	}
	return f
}

// meetsDemands holds what the sections of CORE §4 add to the table.
func (h *header) meetsDemands() bool {
	if h.Confirms != 0 && (h.Case == nil || h.Re == hash{} || len(h.To) != 1) ||
		h.Digest != (hash{}) && h.Case != nil && h.Case.Party != h.From {
		return false
	}
	switch h.Kind {
	case kindExplanation:
		return len(h.To) == 1 && aLateReason(h.Reason)
	case kindAssessment:
		return (h.Verdict == notifiable) == (len(h.Notify) > 0)
	case kindRetract:
		return aRetractionReason(h.Reason)
	case kindReply:
		return h.Disposition <= 2
	case kindResponse:
		return 3 <= h.Disposition && h.Disposition <= 5
	case kindSuspension:
		return h.Disposition >= 6
	case kindWatchTest:
		return h.Precedence == immediate
	}
	return true
}
