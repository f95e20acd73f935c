package audit

import (
	"example.org/hotline/hotline"
)

// checkStatementInArchive reports a statement of a party without a log that is missing from that
// party's archive (SPEC §5.5 rule 9). A statement newer than the archive only causes a caveat.
func (j *logAudit) checkStatementInArchive(it *decodedLeaf) {
	st := it.preverified.st
	if _, ok := it.content.(*hotline.Brought); !ok || st == nil {
		return
	}
	h := &st.Header
	a := j.archives[h.From]
	switch {
	case a == nil || a.Ids[st.ID]:
	case h.Issued > a.Last && !a.Ended:
		a.Ended = true
		j.report.addCaveat(endsEarly, h.From, "statements of %s after %s: the given archive ends there",
			h.From, FormatTime(a.Last))
	case h.Issued <= a.Last:
		j.addObservation(withDoubt(NewObservation(NotInArchive, h.From, it.Index,
			"entry %d of %s holds %s, signed by %s, and the archive that %s shows lacks the statement",
			it.Index, j.Party, statementTitle(st), j.chronology.signerNames(st), h.From), j.docs.doubts.latest(h.From)))
	}
}
