package hotline

import (
	"slices"
	"strings"

	"example.org/hotline/crypto/tlog"
)

// Cosigned names a party that cosigned a checkpoint with both its witness keys (CORE §7.8). Seconds
// is the Unix time of the later cosignature, by that party's clock.
type Cosigned struct {
	Party   Party  `json:"party"`
	Seconds uint64 `json:"seconds"`
}

// CosignedBy returns the parties that cosigned c in a note, sorted. witnesses holds the directories
// of the possible cosigners; a party may have several, but both of its keys must come from the same
// one. others counts the signatures by unknown keys, not including that of c's log. An invalid
// signature by a known key is an error that wraps tlog.ErrCosignature.
func CosignedBy(note []byte, c tlog.Checkpoint, witnesses []*SignedDirectory) (list []Cosigned, others int, err error) {
	own, _, _ := SplitOrigin(c.Origin)
	var keys []tlog.Cosigner
	for _, d := range witnesses {
		for _, k := range d.Cosigners() {
			if d.Party != own && !slices.Contains(keys, k) {
				keys = append(keys, k)
			}
		}
	}
	found, others, err := tlog.VerifyCosignatures(note, c, keys)
	if err != nil {
		return nil, 0, err
	}
	at := map[tlog.Cosigner]uint64{}
	for _, f := range found {
		at[f.Cosigner] = f.Seconds
	}
	for _, d := range witnesses {
		name := tlog.WitnessName(string(d.Party))
		first, one := at[tlog.Cosigner{Name: name, Key: d.Witness}]
		second, two := at[tlog.Cosigner{Name: name, Key: d.WitnessPQ}]
		if one && two && !slices.ContainsFunc(list, func(x Cosigned) bool { return x.Party == d.Party }) {
			list = append(list, Cosigned{d.Party, max(first, second)})
		}
	}
	slices.SortFunc(list, func(a, b Cosigned) int { return strings.Compare(string(a.Party), string(b.Party)) })
	return list, others, nil
}
