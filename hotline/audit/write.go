package audit

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"iter"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

// disclaimer stands in every report.
const disclaimer = "This shows whether agreed procedure was followed. It attributes nothing and is no legal determination."

// Text holds the options of a report for people.
type Text struct {
	All    bool // with routine: line tests, clocks, members
	Colour bool // the sign of each status in its colour, for a terminal
}

// mark returns the sign and the word of a status for the beginning of a line, or "".
func (t Text) mark(status string) string {
	s := hotline.StatusByName(status)
	if s == 0 {
		return ""
	}
	m := codebook.MarkOf(s)
	if t.Colour {
		return m.Paint(m.Sign) + " " + status + " "
	}
	return m.Sign + " " + status + " "
}

// WriteText writes the report for people.
func (r *Report) WriteText(w io.Writer, how Text) error {
	lead, err := r.headline()
	if err != nil {
		return err
	}
	b := bufio.NewWriter(w)
	fmt.Fprintln(b, disclaimer)
	lead.write(b)
	if r.Pinned {
		fmt.Fprintf(b, "\nConvention %s, as demanded.\n", r.Convention)
	} else {
		fmt.Fprintf(b, "\nConvention %s: this id is what the logs say of themselves.\nCompare it with one known from elsewhere, or give that with --convention.\n", r.Convention)
	}
	r.writeLogs(b)
	r.writeFloods(b, how)
	r.writeObservations(b, lead, how)
	r.writeViews(b)
	r.writeNotJudged(b)
	fmt.Fprintf(b, "\nStatements between parties (times are UTC; each comes from the log of the acting party)\n")
	for s, err := range r.Statements() {
		if err != nil {
			return err
		}
		if how.All || (s.Kind != hotline.KindLineTest.String() && s.Kind != hotline.KindLineReply.String()) {
			writeStatement(b, &s, how)
		}
	}
	fmt.Fprintf(b, "\nChronology (UTC)\n")
	for e, err := range r.Chronology() {
		if err != nil {
			return err
		}
		if how.All || !e.Routine {
			fmt.Fprintf(b, "  %s  %-8s %6d  %s%s\n", stamp(e.Time), e.Party, e.Entry, how.mark(e.Status), e.Text)
		}
	}
	return b.Flush()
}

func (r *Report) writeNotJudged(b *bufio.Writer) {
	if len(r.NotJudged) == 0 {
		return
	}
	fmt.Fprintf(b, "\nWhat the material does not show\n")
	for _, s := range r.NotJudged {
		fmt.Fprintf(b, "  - %s\n", s)
	}
}

func (r *Report) writeLogs(b *bufio.Writer) {
	fmt.Fprintf(b, "\nLogs\n")
	for _, l := range r.Logs {
		kind := string(l.Kind)
		if l.Case != "" {
			kind += " " + shortCase(l.Case)
		}
		if l.With != "" {
			kind += " with " + string(l.With)
		}
		fmt.Fprintf(b, "  %s generation %d, %s: %d entries, %d shown, %d decided again; %s to %s\n",
			l.Party, l.Generation, kind, l.Size, l.Shown, l.Decided, stamp(l.First), stamp(l.Last))
		fmt.Fprintf(b, "      witnesses: %s\n", l.words())
		for _, c := range l.Rungs {
			fmt.Fprintf(b, "      %s climbed rung %s %d times for the duty: %s\n", l.Party, c.Office, c.Count, c.Duty)
		}
	}
}

func (r *Report) writeObservations(b *bufio.Writer, lead *headline, how Text) {
	if r.ExitCode() == ExitClean && len(lead.alleged) > 0 {
		fmt.Fprintf(b, "\nNo log given here calls its own party late. hotline-audit verdicts lists the duties that others waited for.\n")
		return
	}
	if r.ExitCode() == ExitClean {
		fmt.Fprintf(b, "\nNothing to observe.\n")
		return
	}
	fmt.Fprintf(b, "\nObservations\n")
	for i := range r.Observations {
		r.Observations[i].write(b, how)
	}
	if r.MoreProtocol+r.MoreTerms > 0 {
		fmt.Fprintf(b, "  and %d more of class protocol, %d of class terms\n", r.MoreProtocol, r.MoreTerms)
	}
}

func (o *Observation) write(w io.Writer, how Text) {
	parties := string(o.Party)
	if o.Other != "" {
		parties = o.parties(" or ") + ", " + parties
	}
	fmt.Fprintf(w, "  %s %s (SPEC §%s), %s entry %d: %s%s\n", o.Class, o.Code, o.Section, parties,
		o.Entry, how.mark(o.Status), o.Text)
	if o.Proof != "" {
		fmt.Fprintf(w, "      proof for others: %s (hotline-audit proof)\n", o.Proof)
	}
}

// WriteProtocol prints the observations of class protocol, or nothing if there are none.
func (r *Report) WriteProtocol(w io.Writer) error {
	b, title := bufio.NewWriter(w), "\nObservations about these logs\n"
	for i := range r.Observations {
		if o := &r.Observations[i]; o.Class == Protocol {
			fmt.Fprint(b, title)
			o.write(b, Text{})
			title = ""
		}
	}
	return b.Flush()
}

// writeViews writes the duties that only the waiting party calls overdue.
func (r *Report) writeViews(b *bufio.Writer) {
	if len(r.Views) == 0 {
		return
	}
	fmt.Fprintf(b, "\nWhere two logs see a duty differently\n")
	for _, v := range r.Views {
		fmt.Fprintf(b, "  %s entry %d: %s\n", v.Party, v.Entry, v.Text)
	}
}

func writeStatement(b *bufio.Writer, s *Statement, how Text) {
	number, began := fmt.Sprintf(", %d", s.Sequence), "tendered"
	if s.Generation == 0 { // of a party without a log, which counts and tenders nothing
		number, began = "", "issued"
	}
	fmt.Fprintf(b, "  %s to %s%s: %s%s %s %s, %s %s", s.From, s.To, number, how.mark(s.Status),
		s.Precedence, s.Kind, s.ID[:12], began, stamp(s.Tendered))
	switch {
	case s.Rejected != "":
		fmt.Fprintf(b, ", not accepted: %s", s.Rejected)
	case s.Received == 0:
		fmt.Fprintf(b, ", no receipt")
	default:
		fmt.Fprintf(b, ", received %s", stamp(s.Received))
	}
	if s.Acknowledged != 0 {
		fmt.Fprintf(b, ", acknowledged %s", stamp(s.Acknowledged))
	}
	fmt.Fprintln(b)
}

// WriteJSON writes one JSON object: the fields of Report, then the arrays statements (of Statement)
// and chronology (of Event).
func (r *Report) WriteJSON(w io.Writer) error {
	return r.writeObject(w,
		func(b *bufio.Writer) error { return writeArray(b, "statements", r.Statements()) },
		func(b *bufio.Writer) error { return writeArray(b, "chronology", r.Chronology()) })
}

func writeArray[T any](b *bufio.Writer, name string, all iter.Seq2[T, error]) error {
	fmt.Fprintf(b, ",\n%q:[", name)
	sep := "\n"
	for v, err := range all {
		if err != nil {
			return err
		}
		line, err := json.Marshal(v)
		if err != nil {
			return err
		}
		b.WriteString(sep)
		if _, err := b.Write(line); err != nil {
			return err
		}
		sep = ",\n"
	}
	b.WriteString("]")
	return nil
}
