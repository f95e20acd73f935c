package audit

import (
	"bytes"
	"cmp"
	"maps"
	"slices"

	"example.org/hotline/hotline"
)

// tenderedAt records the log index that a party signed in its tender of a statement, and where the
// tender was found.
type tenderedAt struct {
	logID
	Statement     hotline.ID
	Index, Holder uint64
	Own           uint64 // index of the receiver's entry that contains the tender
}

// compareTenders groups the tenders of one statement from one log, whoever holds them: a sender may
// have tendered different indexes to different addressees.
func compareTenders(a, b *tenderedAt) int {
	return cmp.Or(bytes.Compare(a.Statement[:], b.Statement[:]), compareLogIDs(a.logID, b.logID))
}

// repetition holds the first two tenders of one statement from different indexes of a log, and the
// number of such tenders.
type repetition struct {
	one, two tenderedAt
	count    uint64
}

// recordTender remembers the log index that a tender signs, so that a statement tendered from two
// indexes can be found. It ignores other proofs.
func (c *crossCheck) recordTender(holderExport int, p *proof) error {
	if p.Kind != tenderProof {
		return nil
	}
	return c.tenders.Add(&tenderedAt{p.signerLogID(), p.Statement, p.Index, uint64(holderExport), p.Own})
}

// reportStatementsLoggedTwice reports a party that tendered one statement from two indexes of its
// log (CORE §6.6).
func (c *crossCheck) reportStatementsLoggedTwice() error {
	found := map[logID]*repetition{}
	for same, err := range c.tenders.EqualRuns() {
		if err != nil {
			return err
		}
		for _, x := range same[1:] {
			if x.Index == same[0].Index {
				continue
			}
			f := found[x.logID]
			if f == nil {
				f = &repetition{one: *same[0], two: *x}
				found[x.logID] = f
			}
			f.count++
		}
	}
	for _, log := range slices.SortedFunc(maps.Keys(found), compareLogIDs) {
		f := found[log]
		one, two := f.one, f.two
		if one.Index > two.Index {
			one, two = two, one
		}
		doubtOf := func(x tenderedAt) uint64 { return c.logs[x.Holder].docs.doubts.at(log.Party, x.Own) }
		c.addObservation(withDoubt(NewObservation(StatementRepeated, log.Party, two.Index,
			"%s signed that statement %s stands in this place and in entry %d of its log (the tenders are in entry %d of %s and entry %d of %s; %d such in all)",
			log.Party, two.Statement.Short(), one.Index, two.Own, c.logs[two.Holder].Party,
			one.Own, c.logs[one.Holder].Party, f.count), doubtOf(one), doubtOf(two)))
	}
	return nil
}
