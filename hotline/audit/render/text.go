package render

import (
	"bufio"
	"fmt"
	"io"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/tally"
	"example.org/hotline/hotline/codebook"
)

// describeWitnesses returns the witnesses of a log for display.
func describeWitnesses(l *audit.Log) string {
	if len(l.Witnesses)+len(l.Outside) == 0 {
		return "no witness"
	}
	var list []string
	for _, w := range l.Witnesses {
		text := fmt.Sprintf("%s at %s", w.Party, audit.FormatTime(hotline.Time(w.Seconds*1000)))
		switch {
		case w.Observer:
			text += " (observer)"
		case !w.Independent:
			text += " (not independent)"
		}
		list = append(list, text)
	}
	for _, w := range l.Outside {
		list = append(list, fmt.Sprintf("%s at %s (outside the convention)", w.Name, audit.FormatTime(hotline.Time(w.Seconds*1000))))
	}
	return fmt.Sprintf("the first %d entries cosigned by %s", l.Cosigned, strings.Join(list, ", "))
}

// FormatEitherParty names one party or, if other is set, both, separated by the given word for
// "or".
func FormatEitherParty(party, other hotline.Party, translatedOr string) string {
	if other == "" {
		return string(party)
	}
	return string(party) + translatedOr + string(other)
}

// Disclaimer is the sentence in every report that says what an audit does not establish.
const Disclaimer = "This shows whether agreed procedure was followed. It attributes nothing and is no legal determination."

// TextOptions holds the options of a text report.
type TextOptions struct {
	All    bool // also print routine entries: line tests, clocks and membership
	Colour bool // Colour prints the sign of each status in its colour, for a terminal.
}

// statusPrefix returns the sign and the word of a status for the beginning of a line, or "".
func (t TextOptions) statusPrefix(status string) string {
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

// WriteOverview writes the text report up to and including the heading of the chronology.
func WriteOverview(r *audit.Report, b *bufio.Writer, options TextOptions) error {
	c, lead, err := english().concludeReport(r)
	if err != nil {
		return err
	}
	writeLabel(b, r)
	fmt.Fprintf(b, "%s\n\n", Disclaimer)
	english().writeConclusion(b, c)
	if r.Pinned {
		fmt.Fprintf(b, "\nConvention %s, as demanded.\n", r.Convention)
	} else {
		fmt.Fprintf(b, "\nConvention %s: this id is what the logs say of themselves.\nCompare it with one known from elsewhere, or give that with --convention.\n", r.Convention)
	}
	writeAuditedLogSummaries(r, b)
	writeStatementFloods(r, b, options)
	if err := writeClockDifferences(r, b, options); err != nil {
		return err
	}
	writeObservations(r, b, lead, options)
	writeOverdueDisagreements(r, b)
	writeCaveats(r, b)
	fmt.Fprintf(b, "\nStatements between parties (times are UTC; each comes from the log of the acting party)\n")
	for s, err := range r.Statements() {
		if err != nil {
			return err
		}
		if options.All || (s.Kind != hotline.KindLineTest.String() && s.Kind != hotline.KindLineReply.String()) {
			writeStatement(b, &s, options)
		}
	}
	fmt.Fprintf(b, "\nChronology (UTC)\n")
	return nil
}

// WriteEvent writes one line of the chronology. It skips routine events unless options.All is set.
func WriteEvent(w io.Writer, e *audit.Event, options TextOptions) {
	if options.All || !e.Routine {
		fmt.Fprintf(w, "  %s  %-8s %6d  %s%s\n", audit.FormatTime(e.Time), e.Party, e.Entry,
			options.statusPrefix(e.Status), e.Text)
	}
}

func writeCaveats(r *audit.Report, b *bufio.Writer) {
	if len(r.NotJudged) == 0 {
		return
	}
	fmt.Fprintf(b, "\nWhat the material does not show\n")
	for _, s := range r.NotJudged {
		fmt.Fprintf(b, "  - %s\n", s)
	}
}

func writeAuditedLogSummaries(r *audit.Report, b *bufio.Writer) {
	fmt.Fprintf(b, "\nLogs\n")
	for _, l := range r.Logs {
		kind := string(l.Kind)
		if l.Case != "" {
			kind += " " + export.AbbreviateCaseKey(l.Case)
		}
		if l.With != "" {
			kind += " with " + string(l.With)
		}
		if l.WithoutRota {
			kind += ", without the rota"
		}
		if l.OwnProgram {
			kind += ", by its own program"
		}
		fmt.Fprintf(b, "  %s generation %d, %s: %d entries, %d shown, %d decided again; %s to %s\n",
			l.Party, l.Generation, kind, l.Size, l.Shown, l.Decided, audit.FormatTime(l.First), audit.FormatTime(l.Last))
		fmt.Fprintf(b, "      witnesses: %s\n", describeWitnesses(&l))
		for _, c := range l.Rungs {
			fmt.Fprintf(b, "      %s climbed rung %s %d times for the duty: %s\n", l.Party, c.Office, c.Count, c.Duty)
		}
	}
}

func writeObservations(r *audit.Report, b *bufio.Writer, conduct *tally.Conduct, options TextOptions) {
	if r.ExitCode() == audit.ExitClean && !conduct.Faultless {
		fmt.Fprintf(b, "\nNo log given here calls its own party late, and no rule is broken. That is no all-clear: see above.\n")
		return
	}
	if r.ExitCode() == audit.ExitClean {
		fmt.Fprintf(b, "\nNothing to observe.\n")
		return
	}
	fmt.Fprintf(b, "\nObservations\n")
	for i := range r.Observations {
		writeObservation(&r.Observations[i], b, options)
	}
	if r.MoreProtocol+r.MoreTerms > 0 {
		fmt.Fprintf(b, "  and %d more of class protocol, %d of class terms\n", r.MoreProtocol, r.MoreTerms)
	}
}

func writeObservation(o *audit.Observation, w io.Writer, options TextOptions) {
	parties := string(o.Party)
	if other := otherSuspect(o); other != "" {
		parties = FormatEitherParty(o.Party, other, " or ") + ", " + parties
	}
	fmt.Fprintf(w, "  %s %s (SPEC §%s), %s entry %d: %s%s\n", o.Class, o.Code, o.Section, parties,
		o.Entry, options.statusPrefix(o.Status), o.Text)
	if audit.NamedLogOf(o).Forked {
		fmt.Fprintf(w, "      %s\n", english().explainHead(o))
	}
	if o.Proof != "" {
		fmt.Fprintf(w, "      proof for others: %s (hotline-audit proof)\n", o.Proof)
	}
}

// WriteProtocolObservations prints the observations of class protocol, or nothing if there are
// none.
func WriteProtocolObservations(r *audit.Report, w io.Writer) error {
	b, title := bufio.NewWriter(w), "\nObservations about these logs\n"
	for i := range r.Observations {
		if o := &r.Observations[i]; o.Class == audit.Protocol {
			fmt.Fprint(b, title)
			writeObservation(o, b, TextOptions{})
			title = ""
		}
	}
	return b.Flush()
}

// writeOverdueDisagreements writes the duties that only the waiting party calls overdue.
func writeOverdueDisagreements(r *audit.Report, b *bufio.Writer) {
	if len(r.Views) == 0 {
		return
	}
	fmt.Fprintf(b, "\nWhere two logs see a duty differently\n")
	for _, v := range r.Views {
		fmt.Fprintf(b, "  %s entry %d: %s\n", v.Party, v.Entry, v.Text)
	}
}

func writeStatement(b *bufio.Writer, s *audit.Statement, options TextOptions) {
	number, began := fmt.Sprintf(", %d", s.Sequence), "tendered"
	if s.Generation == 0 {
		// The sender keeps no log, so its statements have no sequence number and no tender.
		number, began = "", "issued"
	}
	fmt.Fprintf(b, "  %s to %s%s: %s%s %s %s, %s %s", s.From, s.To, number, options.statusPrefix(s.Status),
		s.Precedence, s.Kind, s.ID[:12], began, audit.FormatTime(s.Tendered))
	switch {
	case s.Rejected != "":
		fmt.Fprintf(b, ", not accepted: %s", s.Rejected)
	case s.Received == 0:
		fmt.Fprintf(b, ", no receipt")
	default:
		fmt.Fprintf(b, ", received %s", audit.FormatTime(s.Received))
	}
	if s.Acknowledged != 0 {
		fmt.Fprintf(b, ", acknowledged %s", audit.FormatTime(s.Acknowledged))
	}
	fmt.Fprintln(b)
}

// WriteDossierObservations writes the observations.txt of a dossier: headline, logs, observations
// and caveats.
func WriteDossierObservations(r *audit.Report, w io.Writer) error {
	b := bufio.NewWriter(w)
	lead, err := writeHeadline(r, b)
	if err != nil {
		return err
	}
	writeAuditedLogSummaries(r, b)
	writeObservations(r, b, lead, TextOptions{})
	writeOverdueDisagreements(r, b)
	writeCaveats(r, b)
	return b.Flush()
}

// WriteReport writes the whole report as text.
func WriteReport(r *audit.Report, w io.Writer, options TextOptions) error {
	b := bufio.NewWriter(w)
	if err := WriteOverview(r, b, options); err != nil {
		return err
	}
	for e, err := range r.Chronology() {
		if err != nil {
			return err
		}
		WriteEvent(b, &e, options)
	}
	return b.Flush()
}
