package audit

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
)

// LeftUnsaid is what a report knows, but the texts of a dossier do not say. Those texts keep their
// words, because a check would otherwise call stored dossiers reworded.
type LeftUnsaid struct {
	Contradicted   []hotline.Party // senders of a statement that has a NamedLog
	UnknownWitness []hotline.Party // owners of an unwitnessed log with a cosignature by an unknown key
}

// MarkAsDossier notes that the maker of a dossier chose the options, and not its reader. It gives
// the report the words of a dossier, and returns what those leave out.
func (r *Report) MarkAsDossier() (unsaid LeftUnsaid) {
	r.inDossier = true
	for i := range r.Observations {
		o := &r.Observations[i]
		if NamedLogOf(o).Owner != "" && !slices.Contains(unsaid.Contradicted, o.Party) {
			unsaid.Contradicted = append(unsaid.Contradicted, o.Party)
		}
		o.namedLog, o.namedLogForked = logID{}, false
	}
	for i, c := range r.limits {
		if c.Question != unknownWitness {
			continue
		}
		r.limits[i].Question = unwitnessed
		if !slices.Contains(unsaid.UnknownWitness, c.Party) {
			unsaid.UnknownWitness = append(unsaid.UnknownWitness, c.Party)
		}
	}
	for i, text := range r.NotJudged {
		r.NotJudged[i] = cmp.Or(r.dossierNotes[text], text)
	}
	r.sortFindings()
	return unsaid
}
