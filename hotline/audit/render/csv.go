package render

import (
	"encoding/csv"
	"fmt"
	"io"
	"iter"
	"strconv"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
)

// Tables lists the tables of WriteCSV.
var Tables = []string{"statements", "chronology", "verdicts", "observations"}

// WriteCSV writes one of Tables as CSV (RFC 4180) with a header line. Times are UTC, RFC 3339 with
// milliseconds; a value that the exports do not show is empty. A cell that a spreadsheet could read
// as a formula begins with an apostrophe.
func WriteCSV(r *audit.Report, w io.Writer, tableName string) error {
	switch tableName {
	case "statements":
		return writeCSVTable(w, "id,kind,status,precedence,case,from,to,sequence,generation,tendered_as,tendered,received,acknowledged,rejected",
			r.Statements(), statementCells)
	case "chronology":
		return writeCSVTable(w, "time,party,generation,entry,type,kind,peer,statement,case,status,routine,text",
			r.Chronology(), eventCells)
	case "verdicts":
		return writeCSVTable(w, "party,log,generation,duty,role,section,peer,case,statement,status,precedence,opened,opened_by,due,outcome,overdue,said,ended,entry,"+
			"late_ms,reason,reason_entry,awaited_by,awaited_outcome,differs,text", r.Verdicts(), verdictCells)
	case "observations":
		return writeCSVTable(w, "class,code,section,party,other,entry,status,due,done,text",
			func(yield func(audit.Observation, error) bool) {
				for _, o := range r.Observations {
					if !yield(o, nil) {
						return
					}
				}
			}, observationCells)
	}
	return fmt.Errorf("there is no table %q: choose one of %s", tableName, strings.Join(Tables, ", "))
}

func writeCSVTable[T any](w io.Writer, head string, all iter.Seq2[T, error], cells func(*T) []string) error {
	out := csv.NewWriter(w)
	out.UseCRLF = true
	if err := out.Write(strings.Split(head, ",")); err != nil {
		return err
	}
	for v, err := range all {
		if err != nil {
			return err
		}
		line := cells(&v)
		for i := range line {
			line[i] = hotline.EscapeSpreadsheetFormulas(line[i])
		}
		if err := out.Write(line); err != nil {
			return err
		}
	}
	out.Flush()
	return out.Error()
}

func statementCells(s *audit.Statement) []string {
	return []string{s.ID, s.Kind, s.Status, s.Precedence, s.Case, string(s.From), string(s.To),
		formatCount(s.Sequence), formatCount(s.Generation), formatCount(s.TenderedAs),
		formatRFC3339(s.Tendered), formatRFC3339(s.Received), formatRFC3339(s.Acknowledged), string(s.Rejected)}
}

func eventCells(e *audit.Event) []string {
	return []string{formatRFC3339(e.Time), string(e.Party), formatCount(e.Generation), formatCount(e.Entry), e.Type,
		e.Kind, string(e.Peer), e.Statement, e.Case, e.Status,
		strconv.FormatBool(e.Routine), e.Text}
}

func verdictCells(v *audit.Verdict) []string {
	late, by, outcome, differs := "", "", "", ""
	if a := v.Awaited; a != nil {
		by, outcome, differs = string(a.Party), string(a.Outcome), strconv.FormatBool(a.Differs)
	}
	if v.Outcome == audit.DoneLate {
		late = strconv.FormatInt(int64(v.Late), 10)
	}
	return []string{string(v.Party), string(v.Log), formatCount(v.Generation), v.Duty, string(v.Role),
		v.Section, string(v.Peer), v.Case, v.Statement, v.Status,
		v.Precedence, formatRFC3339(v.Opened), formatEntryIndex(v.OpenedBy), formatRFC3339(v.Due), string(v.Outcome),
		strconv.FormatBool(v.Overdue), formatEntryIndex(v.Said), formatRFC3339(v.Ended),
		formatEntryIndex(v.Entry), late, string(v.Reason), formatEntryIndex(v.ReasonEntry), by,
		outcome, differs, v.Text}
}

func observationCells(o *audit.Observation) []string {
	return []string{string(o.Class), string(o.Code), o.Section, string(o.Party), string(o.Other),
		formatCount(o.Entry), o.Status, formatRFC3339(o.Due), formatRFC3339(o.Done), o.Text}
}

func formatCount(n uint64) string { return strconv.FormatUint(n, 10) }

// formatEntryIndex formats a log index, or returns "" for 0.
func formatEntryIndex(n uint64) string {
	if n == 0 {
		return ""
	}
	return formatCount(n)
}

// formatRFC3339 formats a time as RFC 3339 in UTC with milliseconds, or returns "" for 0.
func formatRFC3339(t hotline.Time) string {
	if t == 0 {
		return ""
	}
	return t.Std().Format("2006-01-02T15:04:05.000Z")
}
