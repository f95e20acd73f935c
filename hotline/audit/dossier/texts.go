package dossier

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"iter"
	"path"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/render"
)

// Every text file of a dossier is derived only from the exports and bodies in it, so that Check can
// rebuild and compare it (SPEC §7.12).

// ProvableEvent is a line of the chronology with its provable interval.
type ProvableEvent struct {
	audit.Event
	// Provable is the period in which witnesses prove that the entry was made. It is absent if the
	// exports show two different histories of the log.
	Provable *audit.Interval `json:"provable,omitempty"`
}

// caseEvents yields the events of the case, without the events common to all cases.
func (d *builder) caseEvents() iter.Seq2[ProvableEvent, error] {
	said := map[string]bool{}
	for _, st := range d.statements {
		said[st.ID.String()] = true
	}
	return func(yield func(ProvableEvent, error) bool) {
		for e, err := range d.report.Chronology() {
			if err == nil && e.Case != d.sum.Case && !said[e.Statement] {
				continue
			}
			p := ProvableEvent{Event: e}
			if err == nil {
				p.Provable, err = d.report.TimeBoundsOrNil(e.Party, e.Generation, e.Entry)
			}
			if !yield(p, err) || err != nil {
				return
			}
		}
	}
}

// dossierText is a derived file of a dossier and the function that writes it.
type dossierText struct {
	name  string
	write func(io.Writer) error
}

func (d *builder) writeAuditResultFiles() error {
	ofCase := func(v *audit.Verdict) bool { return v.Case == d.sum.Case }
	list := []dossierText{
		{"chronology.txt", d.writeChronology},
		{export.FileChronology, func(w io.Writer) error {
			return render.WriteCaseJSON(w, d.sum.Case, "chronology", d.caseEvents())
		}},
		{"verdicts.txt", func(w io.Writer) error { return render.WriteDossierVerdicts(d.report, w, ofCase) }},
		{export.FileVerdicts, func(w io.Writer) error {
			return render.WriteCaseJSON(w, d.sum.Case, "verdicts", render.Filter(d.report.VerdictsAsLogged(), ofCase))
		}},
		{"observations.txt", func(w io.Writer) error { return render.WriteDossierObservations(d.report, w) }},
		{"bodies.txt", d.writeBodyIndex},
	}
	if counts, unread := d.report.CountQuestions(d.shown, hotline.CountPositions); len(counts)+len(unread) > 0 {
		for _, count := range []audit.CountFunc{
			audit.CountPositionsWithNonVoters, audit.CountPositionsIgnoringUndisclosed,
		} {
			earlier, _ := d.report.CountQuestions(d.shown, count)
			hash := sha256.New()
			if err := render.WriteQuestionsJSON(hash, earlier, unread); err != nil {
				return err
			}
			d.earlierCounts = append(d.earlierCounts, hex.EncodeToString(hash.Sum(nil)))
		}
		list = append(list, dossierText{"questions.txt",
			func(w io.Writer) error { return render.WriteQuestions(w, counts, unread) }},
			dossierText{export.FileQuestions, func(w io.Writer) error {
				return render.WriteQuestionsJSON(w, counts, unread)
			}})
	}
	if len(d.opt.OwnProgram) > 0 {
		earlier := func(v *audit.Verdict) bool { return ofCase(v) && !d.report.MissingInEarlierReleases(v) }
		if err := render.WriteCaseJSON(&d.earlierVerdicts, d.sum.Case, "verdicts",
			render.Filter(d.report.VerdictsAsLogged(), earlier)); err != nil {
			return err
		}
	}
	for _, t := range list {
		var b bytes.Buffer
		if err := t.write(&b); err != nil {
			return err
		}
		if err := d.writeDerived(t.name, d.withRelativePaths(b.String())); err != nil {
			return err
		}
	}
	return nil
}

func (d *builder) writeChronology(w io.Writer) error {
	b := bufio.NewWriter(w)
	fmt.Fprintln(b, render.Disclaimer)
	fmt.Fprintf(b, "\nCase %s (times are UTC, by the log that is named; what is provable rests on signatures of other parties in these exports, SPEC §7.10)\n", d.sum.Case)
	for e, err := range d.caseEvents() {
		if err != nil {
			return err
		}
		render.WriteEvent(b, &e.Event, render.TextOptions{All: true})
		fmt.Fprintf(b, "      provable: %s\n", e.Provable.Words())
	}
	return b.Flush()
}

func (d *builder) writeBodyIndex(w io.Writer) error {
	b := bufio.NewWriter(w)
	fmt.Fprintf(b, "Statements of case %s, and whether their bodies are shown\n", d.sum.Case)
	retractions := map[hotline.ID]audit.Retraction{}
	for x, err := range d.report.Retractions() {
		if err != nil {
			return err
		}
		retractions[x.Of] = x
	}
	for _, st := range d.statements {
		name := path.Join(export.DirBodies, st.ID.String())
		what := "open: " + name + ".txt"
		switch {
		case d.disclosed[st.ID] != nil:
			what = "disclosed: " + name + ".json, and in words " + name + ".txt"
			if parts := d.disclosed[st.ID].Withheld(); parts != nil {
				what = export.JoinParts(parts) + " WITHHELD, the rest " + what
			}
		case st.Header.Kind.Rules().Sealed:
			what = "sealed, not disclosed"
		case st.Header.Kind == hotline.KindAutomaticAlert:
			what = "open: " + name + ".txt; the facts are those of assessment " + st.Header.Re.Short()
		}
		if x := retractions[st.ID]; x.Party == st.Header.From {
			what += "; RETRACTED by " + x.ID.Short()
		}
		fmt.Fprintf(b, "  %s  %-20s of %-8s %s\n", st.ID, st.Header.Kind, st.Header.From, what)
	}
	if len(d.statements) == 0 {
		fmt.Fprintln(b, "  none")
	}
	return b.Flush()
}
