package audit

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"iter"

	"example.org/hotline/hotline"
)

// WriteVerdicts writes the duties that keep accepts, for people; a nil keep accepts all. Without
// how.All, clocks of the line without a fault are left out.
func (r *Report) WriteVerdicts(w io.Writer, how Text, keep func(*Verdict) bool) error {
	list := newVerdictList(w, how)
	for v, err := range filtered(r.withFloods(), keep) {
		if err != nil {
			return err
		}
		list.add(&v)
	}
	list.end(r)
	r.writeFloods(list.out, how)
	return list.out.Flush()
}

// writeDossierVerdicts leaves out floods: a dossier is checked byte for byte, also by earlier
// releases.
func (r *Report) writeDossierVerdicts(w io.Writer, keep func(*Verdict) bool) error {
	list := newVerdictList(w, Text{All: true})
	for v, err := range filtered(r.Verdicts(), keep) {
		if err != nil {
			return err
		}
		list.add(&v)
	}
	list.end(r)
	return list.out.Flush()
}

// verdictList prints duties one by one, and counts the routine ones that it leaves out.
type verdictList struct {
	out            *bufio.Writer
	how            Text
	shown, routine int
}

func newVerdictList(w io.Writer, how Text) *verdictList {
	l := &verdictList{out: bufio.NewWriter(w), how: how}
	fmt.Fprintln(l.out, disclaimer)
	fmt.Fprintf(l.out, "\nDuties in the order of their deadlines (SPEC §6.3; times are UTC, by the log that is named; a provable interval rests on signatures of other parties, SPEC §7.10)\n")
	return l
}

func (l *verdictList) add(v *Verdict) {
	if !l.how.All && v.Routine() {
		l.routine++
		return
	}
	l.shown++
	writeVerdict(l.out, v, l.how)
}

func (l *verdictList) end(r *Report) {
	if l.shown == 0 {
		fmt.Fprintln(l.out, "  none")
	}
	if l.routine > 0 {
		fmt.Fprintf(l.out, "  and %d clocks of the line, which --all shows\n", l.routine)
	}
	r.writeWidths(l.out)
	r.writeNotJudged(l.out)
}

func writeVerdict(b *bufio.Writer, v *Verdict, how Text) {
	fmt.Fprintf(b, "  %s: %s%s%s\n", v.Party, how.mark(v.Status), spaced(v.Precedence), v.Text)
	if v.Case != "" {
		fmt.Fprintf(b, "      case %s\n", v.Case)
	}
	fmt.Fprintf(b, "      due %s; %s\n", stamp(v.Due), v.fate())
	if v.Flood != nil {
		fmt.Fprintf(b, "      during a flood: %s\n", v.Flood.words())
	}
	if v.Role == Clock && v.Overdue {
		fmt.Fprintf(b, "      a clock of this party alone: no lapse towards a peer\n")
	}
	if v.Role == Provisional {
		fmt.Fprintf(b, "      provisional: %s waits, by its own log; no log that was given tells this of %s\n",
			v.Log, v.Party)
	}
	if v.Entry != 0 {
		fmt.Fprintf(b, "      provable, entry %d of %s: %s\n", v.Entry, v.Log, v.Provable.Words())
	}
	if n := v.Notification; n != nil {
		fmt.Fprintf(b, "      notification, entry %d of %s at %s: %s\n", n.Entry, n.Party, stamp(n.Time),
			n.Provable.Words())
	}
	if a := v.Awaited; a != nil && a.Differs {
		fmt.Fprintf(b, "      %s sees it differently (provisional): due %s, %s\n", a.Party, stamp(a.Due), a.fate())
	}
}

func spaced(word string) string {
	if word == "" {
		return ""
	}
	return word + " "
}

// fate returns the outcome of a duty for people.
func (v *Verdict) fate() string {
	var text string
	switch v.Outcome {
	case InTime:
		text = fmt.Sprintf("done %s by entry %d: in time", stamp(v.Ended), v.Entry)
	case DoneLate:
		text = fmt.Sprintf("done %s by entry %d: %s late", stamp(v.Ended), v.Entry, length(v.Late))
	case NotDone:
		text = "not done by the end of the log"
	case Running:
		text = "running at the end of the log"
	case Withdrawn:
		text = fmt.Sprintf("withdrawn %s by entry %d, which takes back the statement that opened it",
			stamp(v.Ended), v.Entry)
	case Lifted:
		text = fmt.Sprintf("ended %s: the convention has no party left to which it is owed", stamp(v.Ended))
		if v.Class >= hotline.DutyLineAnswered {
			text = fmt.Sprintf("ended %s: the convention knows it no more", stamp(v.Ended))
		}
	case Hidden:
		text = "whether it was done is not shown"
	default:
		text = "not judged up to the end of the log"
	}
	if v.Overdue {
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

func (a *Awaited) fate() string {
	v := Verdict{Due: a.Due, Outcome: a.Outcome, Overdue: a.Overdue, Said: a.Said, Ended: a.Ended, Entry: a.Entry}
	if v.Outcome == DoneLate {
		v.Late = v.Ended - v.Due
	}
	return v.fate()
}

func (r *Report) writeWidths(b *bufio.Writer) {
	w := &r.Provable
	fmt.Fprintf(b, "\nNotifications: %d", w.Notifications)
	if n := w.Bounded(); n > 0 {
		fmt.Fprintf(b, ", %d with a bounded provable interval; its median width is %s", n, length(w.Median))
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
func (r *Report) WriteVerdictsJSON(w io.Writer, keep func(*Verdict) bool) error {
	return r.writeObject(w, func(b *bufio.Writer) error {
		return writeArray(b, "verdicts", filtered(r.withFloods(), keep))
	})
}

// writeObject writes the fields of Report, then the output of more.
func (r *Report) writeObject(w io.Writer, more ...func(*bufio.Writer) error) error {
	if err := r.settle(); err != nil { // finds the floods
		return err
	}
	b := bufio.NewWriter(w)
	head, err := json.Marshal(r)
	if err != nil {
		return err
	}
	if _, err := b.Write(head[:len(head)-1]); err != nil {
		return err
	}
	for _, f := range more {
		if err := f(b); err != nil {
			return err
		}
	}
	fmt.Fprintln(b, "}")
	return b.Flush()
}

func filtered[T any](all iter.Seq2[T, error], keep func(*T) bool) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		for v, err := range all {
			if (err != nil || keep == nil || keep(&v)) && !yield(v, err) {
				return
			}
		}
	}
}

// Concerns reports whether a party owed the duty or waited for it, or the duty is a clock towards
// that party.
func (v *Verdict) Concerns(p hotline.Party) bool { return v.Party == p || v.Peer == p }
