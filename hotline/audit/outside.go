package audit

import (
	"slices"

	"example.org/hotline/crypto/tlog"
)

// OutsideWitness is a server outside the convention that has cosigned a log (SPEC §7.8 rule 10).
type OutsideWitness struct {
	Name string `json:"name"`
	// Seconds is the Unix time of the cosignature by the witness's clock.
	Seconds uint64 `json:"seconds"`
}

// addOutsideWitnesses verifies the lines of the witnesses whose keys the auditor has given, and
// returns their number.
func (j *logAudit) addOutsideWitnesses(c tlog.Checkpoint) (lines int, err error) {
	found, _, err := tlog.VerifyCosignatures(j.export.Cosigned, c, j.report.outside)
	for _, x := range found {
		if !slices.Contains(j.log.outsideKeys, x.Cosigner) { // a key that is given twice is one witness
			j.log.outsideKeys = append(j.log.outsideKeys, x.Cosigner)
			j.log.Outside = append(j.log.Outside, OutsideWitness{x.Name, x.Seconds})
		}
	}
	return len(j.log.Outside), err
}

// UnmatchedWitnesses names the outside witnesses whose given key has cosigned none of the logs.
func (r *Report) UnmatchedWitnesses() (names []string) {
	for _, key := range r.outside {
		if !slices.ContainsFunc(r.Logs, func(l Log) bool { return slices.Contains(l.outsideKeys, key) }) &&
			!slices.Contains(names, key.Name) {
			names = append(names, key.Name)
		}
	}
	return names
}
