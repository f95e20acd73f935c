package hotline

import (
	"strconv"
	"strings"

	"example.org/hotline/crypto/tlog"
)

// EntryWitnessed lists the checkpoints of other parties that this party cosigned since the last
// such entry (SPEC §7.8). It proves that all later entries were written after these checkpoints.
const EntryWitnessed EntryType = 11

// Witnessed is the content of EntryWitnessed: the checkpoints of other parties that we cosigned.
type Witnessed struct {
	// the cosigned log heads, one per party, sorted by party
	Heads []WitnessedHead `cbor:"1,keyasint"`
}

// WitnessedHead is one checkpoint of another party's log, signed by that log and without
// cosignatures.
type WitnessedHead struct {
	_          struct{} `cbor:",toarray"`
	Party      Party
	Checkpoint []byte
}

// Head parses the checkpoint and verifies no signature.
func (h *WitnessedHead) Head() (generation uint64, c tlog.Checkpoint, err error) {
	if len(h.Checkpoint) > MaxOwnCheckpoint {
		return 0, c, Refuse(CodeTooLarge, "checkpoint of %d bytes, at most %d", len(h.Checkpoint), MaxOwnCheckpoint)
	}
	if c, err = tlog.ClaimedCheckpoint(h.Checkpoint); err != nil {
		return 0, c, Refuse(CodeMalformed, "%v", err)
	}
	p, generation, ok := SplitOrigin(c.Origin)
	if !ok || p != h.Party || c.Size == 0 {
		return 0, c, Refuse(CodeMalformed, "no checkpoint of a log of %s with entries", h.Party)
	}
	return generation, c, nil
}

// Validate checks the number and order of the checkpoints, and parses each.
func (w *Witnessed) Validate() error {
	if len(w.Heads) == 0 || len(w.Heads) > MaxParties {
		return Refuse(CodeMalformed, "%d checkpoints, 1 to %d are allowed", len(w.Heads), MaxParties)
	}
	parties := make([]Party, 0, len(w.Heads))
	for i := range w.Heads {
		if _, _, err := w.Heads[i].Head(); err != nil {
			return err
		}
		parties = append(parties, w.Heads[i].Party)
	}
	return malformedError(checkParties("checkpoints", parties, MaxParties))
}

// SplitOrigin parses the origin of a party's log (CORE §7.5).
func SplitOrigin(s string) (p Party, generation uint64, ok bool) {
	if strings.Count(s, "/") != 2 {
		return "", 0, false
	}
	_, rest, _ := strings.Cut(s, "/")
	party, number, _ := strings.Cut(rest, "/")
	generation, err := strconv.ParseUint(number, 10, 64)
	p = Party(party)
	return p, generation, err == nil && p.Valid() && generation > 0 && tlog.Origin(party, generation) == s
}
