package main

import (
	"net/netip"
	"slices"
	"strings"
)

// Parts of bodies (CORE §4.3, §6.16).
var (
	anAddress = where(func(s string) bool {
		a, err := netip.ParseAddr(s)
		return err == nil && a.Unmap().WithZone("").String() == s
	})
	aNetwork = where(func(s string) bool {
		p, err := netip.ParsePrefix(s)
		return err == nil && p.Masked().String() == s
	})
	indicatorValues = fields{
		1: anAddress, 2: aNetwork, 3: pattern(`[a-z0-9_-]+(\.[a-z0-9_-]+)*`),
		4: anything, 5: anything, 6: pattern(`[0-9a-f]{32}`), 7: pattern(`[0-9a-f]{40}`),
		8: pattern(`[0-9a-f]{64}`), 9: anything, 10: pattern(`CVE-\d{4}-\d{4,}`),
	}
	typedIndicators = list(1, 64, both(tuple(upTo(10), oneLine(512)), where(func(l []any) bool {
		return indicatorValues[l[0].(uint64)](l[1])
	})))
	indicators = list(1, 64, text(0, 512))
	networks   = list(1, 64, aNetwork)

	facts = record(fields{1: upTo(3), 2: upTo(5), 3: upTo(4), 5: upTo(3), 6: upTo(3)}, fields{
		4: codes(13), 7: indicators, 8: networks, 9: aText, 10: aText, 11: oneLine(200),
		12: upTo(36), 13: upTo(4), 14: oneLine(64), 15: typedIndicators, 16: codes(8), 17: codes(7),
	})
	trafficRow = both(record(fields{1: aDate}, fields{
		2: aDate, 3: pattern(`[A-Z0-9][A-Z0-9-]{0,15}`), 4: anAddress, 5: upTo(65535),
		6: anAddress, 7: upTo(65535), 8: upTo(1<<53 - 1),
	}), func(row any) bool {
		last, ok := field(row, 2).(uint64)
		return (!ok || last > field(row, 1).(uint64)) &&
			(field(row, 4) != nil || field(row, 6) != nil)
	})
	traffic = either(record(fields{1: list(1, 64, trafficRow)}, nil),
		record(fields{1: list(0, 64, trafficRow), 2: upTo(1<<53 - 1)}, nil))

	shortText = both(aText, where(func(s string) bool { return len(strings.Fields(s)) <= 200 }))
	noteBody  = record(nil, fields{1: aLanguage, 2: aText})
	wordsBody = record(fields{2: aText}, fields{1: aLanguage})
	testBody  = record(fields{1: aNumber, 2: aName}, nil)
)

// bodies holds the rule of CORE §4.n under n.
var bodies = fields{
	2:  record(fields{1: facts}, fields{2: aText, 10: traffic}),
	3:  record(fields{1: facts}, fields{2: aLanguage, 3: shortText, 10: traffic}),
	4:  noteBody,
	5:  noteBody,
	6:  noteBody,
	8:  record(fields{1: octets(1, maxAssessment)}, nil),
	9:  record(fields{1: aTime, 2: text(1, 32)}, nil),
	11: testBody,
	12: testBody,
	13: record(fields{1: aNumber}, fields{2: text(1, 500)}),
	14: record(nil, fields{1: text(1, 2000)}),
	15: record(nil, fields{1: text(1, 2000)}),
	18: record(fields{1: facts},
		fields{2: aLanguage, 3: aText, 4: aTime, 5: aText, 6: aText, 10: traffic}),
	19: record(fields{1: upTo(3), 3: aText}, fields{2: aLanguage, 4: aText, 10: traffic}),
	20: record(fields{1: facts, 3: aText},
		fields{2: aLanguage, 4: aTime, 5: aText, 6: aText, 10: traffic}),
	21: wordsBody,
	24: record(fields{1: list(1, 16, text(1, 2000))}, fields{
		2: aLanguage, 3: indicators, 4: networks, 5: func(v any) bool { return v == true },
		10: traffic, 11: oneLine(200), 12: upTo(36), 13: upTo(4), 14: oneLine(64),
		15: typedIndicators,
	}),
	25: record(fields{2: aText}, fields{1: aLanguage, 3: aDate, 4: aParty, 5: upTo(5)}),
	27: record(fields{1: codes(4), 3: aText}, fields{2: aLanguage, 4: aTime}),
	28: wordsBody,
	30: record(fields{2: aText}, fields{1: aLanguage, 3: aText, 4: aTime}),
	35: testBody,
	38: evidenceBody,
	39: record(fields{1: aParty, 2: anID, 3: octets(32, 32)}, fields{4: aCode}),
	40: contactsBody,
	41: networksBody,
}

func oneLine(size int) shape { return both(text(1, size), pattern(`[^\t\n]*`)) }

func field(v any, key uint64) any {
	m, _ := v.(map[any]any)
	return m[key]
}

// parseBody asks no more than a map of a kind that has no section in CORE §4.
func parseBody(h *header, raw []byte) (any, error) {
	good := bodies[h.Kind]
	if good == nil {
		good = ranges(nil)
	}
	var body any
	if decode(raw, &body) != nil || !good(body) {
		return nil, malformed
	}
	if h.Kind == kindPassedOn && slices.Contains(h.parties(), field(body, 1).(string)) {
		return nil, malformed // CORE §4.39
	}
	rows, _ := field(field(body, 10), 1).([]any)
	namesTarget := slices.ContainsFunc(rows, func(row any) bool { return field(row, 6) != nil })
	if namesTarget && len(h.To)+len(h.Notify) > 1 { // CORE §6.16 rule 2
		return nil, refusal("wrong-addressee")
	}
	if h.Kind == kindReply && !hasParticulars(h, body) {
		return nil, refusal("reference")
	}
	return body, nil
}

// hasParticulars compares a reply with its outcomes (CORE §6.17 rule 3).
func hasParticulars(h *header, body any) bool {
	var preserved, leadsOn, refused bool
	for _, o := range h.Outcomes {
		preserved = preserved || o == [2]uint64{2, 1}
		leadsOn, refused = leadsOn || o[1] == 4, refused || o[1] == 5
	}
	has := func(key uint64) bool { return field(body, key) != nil }
	return has(3) == preserved && has(4) == leadsOn && has(5) == refused && field(body, 4) != h.From
}
