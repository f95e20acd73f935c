package reading

import (
	"example.org/hotline/ops/input/reading/assign"
	"example.org/hotline/ops/input/reading/correction"
	"example.org/hotline/ops/input/reading/field"
	"example.org/hotline/ops/input/reading/values"
)

// A mail may be a colleague's report, or the attack itself. An attacker has then written its text
// and some of its headers, and may name a bystander there. Only a person can tell the two apart.

// maxLooseClaims is how many records a mail may have before they count as a list or a log. Nobody
// would read a question about each line of those.
const maxLooseClaims = 8

// isClaimOfMail reports whether a person must confirm a record, because it is a mail's sentence or
// a line such as "IP address: 192.0.2.44".
func (j *judge) isClaimOfMail(r *assign.Record) bool {
	if head := j.doc.Mail.Line; head == 0 || r.Line < head || r.IsFormatted() {
		return false
	}
	isConnection := (!r.Wordy || isLogged(r)) && r.Has(field.Source) && r.Has(field.Target)
	return r.Prose || isSentence(r) || !isConnection && len(j.Records) <= maxLooseClaims
}

// isLogged reports whether a record has a time and a source port, as a firewall's line does.
func isLogged(r *assign.Record) bool {
	return r.First.HasClock && (r.SourcePort != 0 || len(r.Sources) == 1 && r.Sources[0].Port != 0)
}

// isDecided reports whether a person has said which end of a row is its source.
func (j *judge) isDecided(row Row) bool {
	_, ok := j.doc.Corrections.Directions[correction.Direction(row.Source, row.Target)]
	return ok
}

// doubtClaims opens the rows of a record about which nobody has decided.
func (j *judge) doubtClaims(rows []Row, r *assign.Record) {
	for i := range rows {
		if row := &rows[i]; !j.isDecided(*row) {
			row.Guessed |= values.GuessedRoles
			row.Open = values.NewProblem(values.InMail, r.Text)
			row.Open.Line = r.Line
		}
	}
}

// rowsOfSenders returns a row for each address in the headers Received. If the mail brings evidence
// such as a log, its sender is the one who reports, and only the rows that a person has kept stay.
func (j *judge) rowsOfSenders(hasEvidence bool) (all []Row) {
	for _, r := range j.doc.Mail.Senders {
		rows, wrong := j.rowsOf(r)
		if wrong != nil { // A forged time must not hide the address.
			r.Facts = field.Facts{Sources: r.Sources}
			rows, _ = j.rowsOf(r)
		}
		j.doubtClaims(rows, r)
		for _, row := range rows {
			if !hasEvidence || j.isDecided(row) {
				all = append(all, row)
			}
		}
	}
	return all
}
