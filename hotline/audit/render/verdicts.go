package render

import (
	"bufio"
	"fmt"
	"io"
	"iter"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
)

func describeFlood(f *audit.Flood) string {
	end := "the end of the log"
	if f.Ended != 0 {
		end = audit.FormatTime(f.Ended)
	}
	return fmt.Sprintf("up to %d statements of %s waited at once, from %s to %s", f.Peak, f.From,
		audit.FormatTime(f.Began), end)
}

func writeStatementFloods(r *audit.Report, w io.Writer, options TextOptions) {
	if len(r.Floods) > 0 {
		fmt.Fprintf(w, "\nFloods (SPEC §10.6; a flood changes no verdict)\n")
	}
	for _, f := range r.Floods {
		fmt.Fprintf(w, "  %s: %s%s\n      deadlines that %s missed meanwhile: %d, of them not owed to %s: %d\n",
			f.Party, options.statusPrefix(f.Status), describeFlood(&f), f.Party, f.Missed, f.From, f.Others)
	}
}

func describeClockDifference(d *audit.ClockDifference) string {
	text := fmt.Sprintf("between %s and %s the clock of %s was ahead of that of %s, by %s or more", audit.FormatTime(d.From),
		audit.FormatTime(d.Until), d.Ahead, d.Behind, audit.FormatDuration(d.By))
	if d.OfficersEarlier > 0 {
		text += fmt.Sprintf("; officers of %s signed times up to %s earlier than its entries bear", d.Ahead, audit.FormatDuration(d.OfficersEarlier))
	}
	return text
}

// writeClockDifferences writes when clocks differed, and each duty that ran meanwhile.
func writeClockDifferences(r *audit.Report, b *bufio.Writer, options TextOptions) error {
	if len(r.Clocks) == 0 {
		return nil
	}
	fmt.Fprintf(b, "\nClocks that differed, and the duties of that time (nothing proves which clock was right, so no verdict changes)\n")
	for i := range r.Clocks {
		fmt.Fprintf(b, "  - %s\n", describeClockDifference(&r.Clocks[i]))
	}
	for v, err := range r.Verdicts() {
		if err != nil {
			return err
		}
		if v.Clocks != nil && v.Role != audit.Clock {
			writeVerdict(b, &v, options)
		}
	}
	return nil
}

// WriteDossierVerdicts writes the verdicts.txt of a dossier. It leaves out floods, because earlier
// releases check dossiers too, byte for byte.
func WriteDossierVerdicts(r *audit.Report, w io.Writer, keep func(*audit.Verdict) bool) error {
	list := NewVerdictList(w, TextOptions{All: true})
	for v, err := range Filter(r.VerdictsAsLogged(), keep) {
		if err != nil {
			return err
		}
		list.Add(&v)
	}
	list.writeFooter(r)
	return list.out.Flush()
}

// verdictList prints duties one by one, and counts the routine ones that it leaves out.
type verdictList struct {
	out            *bufio.Writer
	options        TextOptions
	shown, routine int
}

func NewVerdictList(w io.Writer, options TextOptions) *verdictList {
	l := &verdictList{out: bufio.NewWriter(w), options: options}
	fmt.Fprintln(l.out, Disclaimer)
	fmt.Fprintf(l.out, "\nDuties in the order of their deadlines (SPEC §6.3; times are UTC, by the log that is named; a provable interval rests on signatures of other parties, SPEC §7.10)\n")
	return l
}

func (l *verdictList) Add(v *audit.Verdict) {
	if !l.options.All && v.Routine() {
		l.routine++
		return
	}
	l.shown++
	writeVerdict(l.out, v, l.options)
}

func (l *verdictList) writeFooter(r *audit.Report) {
	if l.shown == 0 {
		fmt.Fprintln(l.out, "  none")
	}
	if l.routine > 0 {
		fmt.Fprintf(l.out, "  and %d clocks of the line, which --all shows\n", l.routine)
	}
	writeTimeBoundsSummary(r, l.out)
	writeCaveats(r, l.out)
}

// WriteFooterAndFloods writes the totals, the caveats and the floods, and flushes the output.
func (l *verdictList) WriteFooterAndFloods(r *audit.Report) error {
	l.writeFooter(r)
	writeStatementFloods(r, l.out, l.options)
	return l.out.Flush()
}

func writeVerdict(b *bufio.Writer, v *audit.Verdict, options TextOptions) {
	fmt.Fprintf(b, "  %s: %s%s%s\n", v.Party, options.statusPrefix(v.Status),
		appendSpaceIfNonEmpty(v.Precedence), v.Text)
	if v.Case != "" {
		fmt.Fprintf(b, "      case %s\n", v.Case)
	}
	fmt.Fprintf(b, "      due %s; %s\n", audit.FormatTime(v.Due), DescribeOutcome(v))
	if x := v.Retracted; x != nil {
		fmt.Fprintf(b, "      statement %s, which did it, was RETRACTED at %s by %s, and nothing stands in its place\n",
			shortID(x.Statement), audit.FormatTime(x.Time), shortID(x.Retraction))
	}
	if v.Unreadable != "" {
		fmt.Fprintf(b, "      %s says that it could not read a warning by %s in this case, and no readable one is shown\n",
			v.Unreadable, v.Party)
	}
	if v.Shortened != nil {
		fmt.Fprintf(b, "      %s\n", english().describeShortening(v.Party, v.Shortened))
	}
	if v.Flood != nil {
		fmt.Fprintf(b, "      during a flood: %s\n", describeFlood(v.Flood))
	}
	if v.Role == audit.Clock && v.Overdue {
		fmt.Fprintf(b, "      a clock of this party alone: no lapse towards a peer\n")
	}
	if a := v.Admitted; a != nil {
		fmt.Fprintf(b, "      proven by the signature of %s: its %s is in entry %d of %s\n", v.Party, a.Kind, a.Entry, a.Log)
	} else if v.Role == audit.Provisional {
		fmt.Fprintf(b, "      provisional: %s waits, by its own log; no log that was given tells this of %s\n",
			v.Log, v.Party)
	}
	if v.Entry != 0 {
		fmt.Fprintf(b, "      provable, entry %d of %s: %s\n", v.Entry, v.Log, v.Provable.Words())
	}
	if n := v.Notification; n != nil {
		fmt.Fprintf(b, "      notification, entry %d of %s at %s: %s\n", n.Entry, n.Party, audit.FormatTime(n.Time),
			n.Provable.Words())
	}
	if d := v.Clocks; d != nil {
		other := "no other log that was given timed this duty"
		if a := v.ByOtherClock; a != nil {
			other = fmt.Sprintf("by the clock of %s: due %s, %s", a.Party, audit.FormatTime(a.Due), describeWaitingPartyView(a))
		}
		fmt.Fprintf(b, "      meanwhile the clock of %s was %s ahead of that of %s; %s\n", d.Ahead, audit.FormatDuration(d.By), d.Behind, other)
	} else if a := v.Awaited; a != nil && a.Differs {
		fmt.Fprintf(b, "      %s sees it differently (provisional): due %s, %s\n", a.Party,
			audit.FormatTime(a.Due), describeWaitingPartyView(a))
	}
}

func appendSpaceIfNonEmpty(word string) string {
	if word == "" {
		return ""
	}
	return word + " "
}

// DescribeOutcome returns the outcome of a duty for display.
func DescribeOutcome(v *audit.Verdict) string {
	var text string
	switch v.Outcome {
	case audit.InTime:
		text = fmt.Sprintf("done %s by entry %d: in time", audit.FormatTime(v.Ended), v.Entry)
	case audit.DoneLate:
		text = fmt.Sprintf("done %s by entry %d: %s late", audit.FormatTime(v.Ended), v.Entry, audit.FormatDuration(v.Late))
		if v.Automatic {
			text = fmt.Sprintf("no officer released it: sent automatically %s", audit.FormatTime(v.Ended))
		}
	case audit.NotDone:
		text = "not done by the end of the log"
	case audit.Running:
		text = "running at the end of the log"
	case audit.Withdrawn:
		text = fmt.Sprintf("withdrawn %s by entry %d, which takes back the statement that opened it",
			audit.FormatTime(v.Ended), v.Entry)
	case audit.Lifted:
		text = fmt.Sprintf("ended %s: the convention has no party left to which it is owed", audit.FormatTime(v.Ended))
		if v.Class >= hotline.DutyLineAnswered {
			text = fmt.Sprintf("ended %s: the convention knows it no more", audit.FormatTime(v.Ended))
		}
	case audit.Hidden:
		text = "whether it was done is not shown"
	default:
		text = "not judged up to the end of the log"
	}
	if v.Overdue && v.Computed {
		text += fmt.Sprintf("; overdue by the signed times (%s)", v.Code)
	} else if v.Overdue {
		text += fmt.Sprintf("; entry %d says overdue", v.Said)
		if v.Code != "" {
			text += fmt.Sprintf(" (%s)", v.Code)
		}
	}
	if v.Reason != "" {
		text += fmt.Sprintf("; the reason given in entry %d is %q", v.ReasonEntry, v.Reason)
	}
	return text
}

func describeWaitingPartyView(a *audit.Awaited) string {
	v := audit.Verdict{Due: a.Due, Outcome: a.Outcome, Overdue: a.Overdue, Said: a.Said, Ended: a.Ended, Entry: a.Entry}
	if v.Outcome == audit.DoneLate {
		v.Late = v.Ended - v.Due
	}
	return DescribeOutcome(&v)
}

func writeTimeBoundsSummary(r *audit.Report, b *bufio.Writer) {
	w := &r.Provable
	fmt.Fprintf(b, "\nNotifications: %d", w.Notifications)
	if n := w.Bounded(); n > 0 {
		fmt.Fprintf(b, ", %d with a bounded provable interval; its median width is %s", n, audit.FormatDuration(w.Median))
	}
	if w.Unbounded > 0 {
		fmt.Fprintf(b, "; %d unbounded: no signature of another party bounds one end", w.Unbounded)
	}
	if w.Contradicting > 0 {
		fmt.Fprintf(b, "; of %d the signatures contradict each other", w.Contradicting)
	}
	fmt.Fprintln(b)
}

// WriteVerdictsJSON writes one JSON object: the fields of Report, then the array verdicts of the
// duties that keep accepts; a nil keep accepts all.
func WriteVerdictsJSON(r *audit.Report, w io.Writer, keep func(*audit.Verdict) bool) error {
	return writeReportAsJSONObject(r, w, func(b *bufio.Writer) error {
		return writeJSONArray(b, "verdicts", Filter(r.VerdictsAnnotatedWithFloods(), keep))
	})
}

func Filter[T any](all iter.Seq2[T, error], keep func(*T) bool) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		for v, err := range all {
			if (err != nil || keep == nil || keep(&v)) && !yield(v, err) {
				return
			}
		}
	}
}

// WriteVerdicts writes the verdicts on duties as text. If keep is not nil, it selects the verdicts.
// Line timers that never expired are left out unless options.All is set.
func WriteVerdicts(r *audit.Report, w io.Writer, options TextOptions, keep func(*audit.Verdict) bool) error {
	list := NewVerdictList(w, options)
	for v, err := range Filter(r.VerdictsAnnotatedWithFloods(), keep) {
		if err != nil {
			return err
		}
		list.Add(&v)
	}
	return list.WriteFooterAndFloods(r)
}
