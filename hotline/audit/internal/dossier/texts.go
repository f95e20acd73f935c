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
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/internal/export"
	"example.org/hotline/hotline/audit/internal/judge"
	"example.org/hotline/hotline/audit/internal/render"
)

// Every text file of a dossier is derived only from the exports and bodies in it, so that Check can
// rebuild and compare it (SPEC §7.12).

// ProvableEvent is a line of the chronology with its provable interval.
type ProvableEvent struct {
	judge.Event
	// Provable is the period in which witnesses prove that the entry was made. It is absent if the
	// exports show two different histories of the log.
	Provable *judge.Interval `json:"provable,omitempty"`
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
	ofCase := func(v *judge.Verdict) bool { return v.Case == d.sum.Case }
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
		for _, count := range []judge.CountFunc{
			judge.CountPositionsWithNonVoters, judge.CountPositionsIgnoringUndisclosed,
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
	retractions := map[hotline.ID]judge.Retraction{}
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

// writeReadme writes README.txt: the content of the dossier, and the commands that check it.
// Readers run them in the dossier's directory.
func (d *builder) writeReadme() error {
	var b strings.Builder
	fmt.Fprintf(&b, readmeHead, d.sum.Case, d.sum.Convention, hotline.Protocol, d.sum.Page)
	if d.provesOldExport {
		b.WriteString(readmeLonger)
	}
	for i, x := range d.exports {
		h := &x.Head
		fmt.Fprintf(&b, "  exports/%-16s log of %s, generation %d, first %d entries%s\n", d.names[i],
			h.Party, h.Generation, h.Size, describeExportRecipient(h))
	}
	withheld := ""
	if d.sum.InPart > 0 {
		withheld = fmt.Sprintf(readmeWithheld, d.sum.InPart)
	}
	fmt.Fprintf(&b, readmeNot, d.sum.Statements, d.sum.Sealed+d.sum.Disclosed, d.sum.Sealed, withheld)
	all := "exports/" + strings.Join(d.names, " exports/")
	own := ""
	for _, l := range d.report.Logs {
		if l.OwnProgram {
			own += " --own-program " + string(l.Party)
		}
	}
	fmt.Fprintf(&b, readmeCheck, d.sum.Convention+own, all)
	for _, name := range d.names {
		fmt.Fprintf(&b, "    node $HOTLINE/hotline/testdata/verifier/verify.mjs export exports/%s --convention %s\n",
			name, d.sum.Convention)
	}
	if own != "" {
		b.WriteString(readmeOwnProgram)
	}
	b.WriteString(readmeEnd)
	return d.writeDerived("README.txt", b.String())
}

// describeExportRecipient names the party for which a partial export was made, or returns "".
func describeExportRecipient(h *export.Head) string {
	if h.With == "" {
		return ""
	}
	return ", as shown to " + string(h.With)
}

// These are the fixed texts of a dossier's README.txt.
const (
	readmeHead = `One case, for readers who trust none of the parties

This folder shows what the logs of some parties say of the case
  %s
under the convention
  %s
(Hotline protocol %d). It shows whether agreed procedure was followed. It attributes nothing, it says nothing about
who caused what the case is about, and it is no legal determination. An acknowledgement in it says that a person has
a statement; it is neither agreement nor admission.

Read %s first, in a browser or on paper. The other files are its evidence.

What is in it

`
	readmeLonger = `  longer/                  a party's own signature for a longer log than its export here: that export is old
`
	readmeNot = `                           each a case export: the entries of this case and what is common to all; the rest as hashes
  bodies.txt, bodies/      what the statements say, as far as it was disclosed
  chronology.txt, .json    what happened, in the order of the times that the logs give, with what is provable of each
  verdicts.txt, .json      what was owed, by whom, when it was due, and what became of it
  questions.txt, .json     only if parties asked for positions: the positions, each with its proof, and the count
  observations.txt         rules or proofs that are broken, and lapses that the logs themselves record
  proofs/                  for each entry of the case: its bytes, and a C2SP tlog-proof that it stands in its log
  forks/                   only if a party signed two histories: a proof of each
  MANIFEST                 SHA-256 of every other file

What it does not show

  - What a party did not log, or what only the log of a party says whose export is not here.
  - That no entry of the case is hidden by a party from which nothing shown had to follow, unless the log of another
    party in this folder proves it. Other cases, and what was said without a case, are left out on purpose.
  - What sealed bodies say that nobody disclosed: of %d statements %d are sealed, and of %d of these the body is not here.
%s  - When something truly happened: a time is the word of the log that gives it. What is provable, signatures of other
    parties bound; the chronology says so beside each entry.
  - That the convention is the right one. Compare its id, above, with the one that the states have published. Anybody
    can make keys and a convention, and give the parties the codes of real states.
  - What stands behind the last entry of an export.

How to check it

Nothing here has to be believed because it is written here: all but the exports and the disclosed bodies follows from
them. Get the two programs from a source that you trust, not from the giver of this folder; HOTLINE names their sources:
    export HOTLINE=/path/to/sources
Run what follows in this folder.

1. Nothing was changed since the folder was made (this alone proves nothing: whoever changes a file can change MANIFEST):
`
	readmeWithheld = `  - The withheld parts of %d disclosed bodies; bodies.txt names them. Observations are traffic, indicators, networks and
    files; text is all that a person typed. What is shown is proven by itself, but a withheld part may qualify it.
    The exports still hold the addresses of the members' own nodes, as every directory does.
`
	readmeCheck = `    sha256sum --quiet --check MANIFEST

2. Every fact follows from the exports and bodies, every signature and tree holds, every decision is made again. Each
   text is written again and compared; one that differs is named as not verified. Give the id that the states published:
    hotline-audit dossier --check . --convention %[1]s
   Add --html ../verified.html to read a page that your own program wrote from what it verified.

3. The same of the exports alone:
    hotline-audit replay --convention %[1]s %[2]s

4. Once more by a second program that shares no code with the first (JavaScript; node 20.19 or later):
    npm ci --ignore-scripts --prefix $HOTLINE/hotline/testdata/verifier
`
	readmeOwnProgram = `
The maker of this folder chose --own-program: that party's decisions are not made again. Accept this only if you know
from elsewhere that it runs its own program. The second program lacks the option, and cannot judge that party's log.
`
	readmeEnd = `
Exit codes of both: 0 nothing to observe, 1 only lapses that the logs record (terms), 3 a rule or a proof is broken
(protocol), 2 it cannot be judged: a file is missing, damaged, or not what was signed.
The forms of all files, and the rules that are applied, stand in hotline/SPEC.md of the sources (§7.6, §7.9, §7.10, §7.12).
`
)
