package officer

import (
	"cmp"
	"errors"
	"net/netip"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/internal/reading"
	"example.org/hotline/ops/officer/internal/settle"
	"example.org/hotline/ops/officer/view"
)

// This file reads the field "observation", and acts on what is uncertain in it.

// pasteFailure returns the refusal that names the cause of a problem.
func pasteFailure(p *reading.Problem) error {
	args := []any{"line", p.Line, "text", view.OneLine(p.Text)}
	switch p.Cause {
	case reading.DayOrMonth:
		return SayWrong("observation", "row-date", args...)
	case reading.Direction:
		return SayWrong("observation", "row-direction", args...)
	case reading.UnknownZone:
		return SayWrong("observation", "row-zone", args...)
	case reading.PeriodOrOffset:
		return SayWrong("observation", "row-period", args...)
	case reading.EndBeforeStart:
		return SayWrong("observation", "row-end", args...)
	case reading.Misaligned:
		return SayWrong("observation", "row-cells", args...)
	case reading.MailEncoding:
		return SayWrong("observation", "row-mail", args...)
	case reading.MailParts:
		return SayWrong("observation", "row-mail-parts", args...)
	case reading.UnknownDate:
		return SayWrong("observation", "row-date-unknown", args...)
	case reading.TimeElsewhere:
		return SayWrong("observation", "row-time-elsewhere", append(args, "use", p.UseTime(), "ignore", p.IgnoreTime())...)
	case reading.WrongMapping:
		return SayWrong("observation", "rows-map", "text", view.OneLine(p.Text))
	case reading.TooManyRows:
		return SayWrong("observation", "rows-too-many", "line", p.Line)
	}
	return SayWrong("observation", "row-unread", args...)
}

// readObservations reads the field "observation". Its rows may still need a person's decision.
func (a Answers) readObservations(c reading.Context) (*reading.Result, error) {
	given := a.nonEmptyValues("observation")
	if len(given) == 0 || len(given) == 1 && strings.EqualFold(strings.TrimSpace(given[0]), noRows) {
		return new(reading.Result), nil
	}
	read, err := reading.Read(c, given...)
	if wrong, ok := errors.AsType[*reading.Problem](err); ok {
		return nil, pasteFailure(wrong)
	} else if err != nil {
		return nil, SayWrong("observation", "rows-encoding")
	} else if read.Unassigned != nil {
		return read, nil
	} else if len(read.Rows) == 0 && read.Omitted == 0 && len(read.Attached) > 0 {
		return nil, SayWrong("observation", "rows-only-attached", "list", view.OneLine(strings.Join(read.Attached, ", ")))
	} else if len(read.Rows) == 0 && read.Omitted == 0 {
		return nil, SayWrong("observation", "no-rows")
	}
	return read, nil
}

// PastedRows is what the field "observation" was understood to say, with the guesses in each row.
type PastedRows = reading.Result

// ReadObservations returns the rows in the answers to a form of this kind, for a desk to show.
// Unlike Fill, it also returns rows that could be read in two ways.
func (s *Composer) ReadObservations(k hotline.Kind, a Answers) (*PastedRows, error) {
	return a.readObservations(s.readingContext(k, a, 0))
}

// readingContext returns what helps to read pasted rows. detected is the case's time, or 0.
func (s *Composer) readingContext(k hotline.Kind, a Answers, detected hotline.Time) reading.Context {
	// We warn of traffic from our territory, and ask about traffic into it.
	inbound := k == hotline.KindInquiry
	c := reading.Context{Now: time.UnixMilli(int64(s.Time())), Inbound: inbound}
	if territory := s.ourNetworks(); len(territory) > 0 {
		c.IsSource = func(addr netip.Addr) bool { return anyNetworkContains(territory, addr) != inbound }
	}
	if t, err := a.parseTime("detected"); err == nil {
		c.Detected = time.UnixMilli(int64(t))
	} else if detected != 0 {
		c.Detected = time.UnixMilli(int64(min(detected, s.Time())))
	}
	return c
}

// readCertainObservations refuses a row that could be read in two ways.
func (s *Composer) readCertainObservations(k hotline.Kind, a Answers, detected hotline.Time) (*reading.Result, error) {
	read, err := a.readObservations(s.readingContext(k, a, detected))
	if err == nil && read.Unassigned != nil {
		q := read.Unassigned
		return nil, withHint(SayWrong("observation", "row-fields", "line", q.Line, "list", view.OneLine(q.String())),
			"--map "+q.Template())
	} else if err == nil && read.FirstOpen() != nil {
		return nil, pasteFailure(read.FirstOpen().Open)
	}
	return read, err
}

// SettleObservations asks about each pasted row that could be read in two ways, and adds the
// decisions to the answers. ask returns one of the choices, or any text if there are none.
func (s *Composer) SettleObservations(b *codebook.Book, k hotline.Kind, a Answers,
	ask func(question string, choices []Choice) (string, error)) error {
	for i := range a["observation"] {
		d := settle.Dialogue{Book: b, Context: s.readingContext(k, a, 0), Memory: reading.Memory(s.Settings.Home),
			Ask: func(question string, options []settle.Option) (string, error) {
				var choices []Choice
				for _, o := range options {
					choices = append(choices, Choice{Answer: o.Answer, Words: o.Words})
				}
				return ask(question, choices)
			}}
		if err := d.Settle(&a["observation"][i]); err != nil {
			return err
		}
	}
	return nil
}

// applyPastedMarks keeps the label and the status that a pasted text has. A label narrows the
// default. A status is never taken from the text, which an attacker may have shaped: the author
// must give it.
func (m *Message) applyPastedMarks(marks reading.Marks, a Answers) error {
	if own := hotline.StrictestTLP(m.TLP, hotline.TLPAmber); marks.Label != 0 && a.Text("tlp") == "" && marks.Label < own {
		m.TLP = marks.Label
		m.addRemark("rows-label", "tlp", marks.Label.String())
	} else if marks.Label != 0 && marks.Label < cmp.Or(m.TLP, hotline.TLPAmber) {
		m.addRemark("rows-label-wider", "tlp", marks.Label.String())
	}
	if marks.UnknownLabel != "" {
		m.addRemark("rows-label-unknown", "text", view.OneLine(marks.UnknownLabel))
	}
	switch {
	case marks.Status == "" || marks.Status == m.Status.String():
	case a.Text("status") == "" && m.Status == hotline.Actual:
		return SayWrong("status", "rows-status", "status", marks.Status)
	default:
		m.addRemark("rows-status-other", "status", marks.Status, "own", m.Status.String())
	}
	return nil
}

// readTypedMarks notes a label or a status in the author's words. They change nothing and refuse
// nothing, because a sentence may speak of another text's label or of an earlier exercise.
func (m *Message) readTypedMarks(a Answers) {
	for _, text := range slices.Concat(a["text"], a["note"], a["indicator"]) {
		for line := range strings.Lines(text) {
			m.typedMarks.ReadTitle(strings.TrimSpace(line))
		}
	}
}

// allRemarks returns the remarks, with those on typed marks that the header contradicts. They are
// made last, because the check before signing may narrow the label.
func (m *Message) allRemarks() []remark {
	list := slices.Clone(m.remarks)
	add := func(name string, args ...string) {
		if !slices.ContainsFunc(list, func(r remark) bool { return r.name == name && slices.Equal(r.args, args) }) {
			list = append(list, remark{name, args})
		}
	}
	if label := m.typedMarks.Label; label != 0 && label < cmp.Or(m.TLP, hotline.TLPAmber) {
		add("rows-label-wider", "tlp", label.String())
	}
	// Authors write RETRACTED when they correct an actual statement.
	if status := m.typedMarks.Status; status != "" && status != "RETRACTED" && m.Status == hotline.Actual {
		add("rows-status-other", "status", status, "own", m.Status.String())
	}
	return list
}
