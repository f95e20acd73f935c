package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/dossier"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/input/strict"
)

const exitCodeOfCheck = "dossier --check without --html: 4 a text of the dossier is not verified."

// dossierFlags holds the flags and arguments of the command dossier.
type dossierFlags struct {
	auditFlags
	out, check  string
	html, lang  string
	withhold    []string
	despite     bool
	withRota    bool
	asJSON      bool
	packed      string   // the dossier's folder in the archive that --check names, if it names one
	beside      []string // the files of that archive outside the folder
	textsDiffer bool     // a text or a count of the checked dossier is not verified
}

func newDossierCmd(code *int) *cobra.Command {
	var r dossierFlags
	c := &cobra.Command{
		Use:   "dossier CASE --out DIR EXPORT... | dossier --check DIR",
		Short: "make one folder that shows one case to readers who trust no party, or check one",
		Long: "dossier makes of full, pair or case exports one folder about one case (SPEC §7.12): one page to read, and as its evidence\n" +
			"case exports, disclosed bodies, the chronology, the verdicts, and proofs of every entry. Its README.txt says how to check it.\n" +
			"CASE is PARTY/ID, or the id of a statement in it, with at least 8 digits if no other begins so. --disclose takes\n" +
			"files that `hotline show --disclose` wrote. The export of a party without a part in the case is left out,\n" +
			"unless a proof rests on it.\n\n" +
			"A dossier shows no rota: it leaves out ladders, rungs, pages and handovers of the desk. Its reader can check\n" +
			"the deadlines, but not whether the right officers were woken. It still names those who signed in the case,\n" +
			"and those whom a missed deadline woke. --with-rota keeps all of it.\n\n" +
			"--check makes a dossier again from its exports, and compares. Other facts, or other words in bodies/, are refused. If any\n" +
			"other text differs, such as the dossier's own page, the check names it and exits with 4: an edit looks like the wording of\n" +
			"an earlier release. With --html it writes the page anew from what it has verified, and vouches only for that page.\n\n" +
			"--withhold observations leaves traffic, indicators, networks and files out of every disclosed body, and refuses a text that\n" +
			"seems to hold an address; --withhold text leaves out what people typed. The dossier says what it withholds.\n\n" +
			exitCodes + "\n" + exitCodeOfCheck,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			err := r.unpackAndRun(cmd, args, code)
			reworded := r.textsDiffer || len(r.beside) > 0
			return r.writeBanner(cmd, r.lang, checkResult{err: err, exit: *code, reworded: reworded})
		},
	}
	f := c.Flags()
	f.StringVar(&r.out, "out", "", "directory to make; it must not exist")
	f.StringVar(&r.check, "check", "", "check the dossier in this directory, or in this zip or tar file")
	f.StringVar(&r.html, "html", "", "with --check: write the page of what was verified to this file, outside the dossier")
	f.StringVar(&r.lang, "lang", string(codebook.English), "language of the page: "+languageList())
	f.Var(&r.disclosed, "disclose", disclosuresHelp)
	f.StringSliceVar(&r.withhold, "withhold", nil, "leave observations, text, or both out of the disclosed bodies")
	f.BoolVar(&r.despite, "despite-addresses", false,
		"with --withhold observations: show a text although it seems to hold an address")
	f.BoolVar(&r.withRota, "with-rota", false,
		"keep the ladders, rungs and pages: readers then see who is on watch and on leave, also in the future")
	f.BoolVar(&r.asJSON, "json", false, "print one JSON object")
	r.registerFlags(c)
	r.addBannerFlag(c)
	return c
}

func (r *dossierFlags) unpackAndRun(cmd *cobra.Command, args []string, code *int) error {
	if info, err := os.Stat(r.check); err != nil || info.IsDir() {
		return r.runAndPrint(cmd, args, code, r.check)
	}
	return r.withGathered(cmd, []string{r.check}, func(packed *export.Gathered) error {
		// A dossier keeps its exports two folders down.
		dir := filepath.Dir(filepath.Dir(packed.Dirs[0]))
		if !strings.HasPrefix(packed.Rename(dir), r.check) ||
			slices.ContainsFunc(packed.Dirs, func(x string) bool { return !isInside(x, dir) }) {
			return fmt.Errorf("%s does not hold exactly one dossier: unpack it, and name the folder", r.check)
		}
		archive := r.check
		r.check, r.packed = dir, filepath.Join(".", strings.TrimPrefix(packed.Rename(dir), archive))
		for _, name := range slices.Concat(packed.Skipped, packed.Forks) {
			if !isInside(name, dir) {
				r.beside = append(r.beside, packed.Rename(name))
			}
		}
		return r.runAndPrint(cmd, args, code, archive)
	})
}

// runAndPrint makes or checks the dossier. shown is the name that people know r.check by.
func (r *dossierFlags) runAndPrint(cmd *cobra.Command, args []string, code *int, shown string) error {
	sum, err := r.run(cmd, args)
	if err == nil {
		err = r.writeVerifiedPage(cmd)
	}
	if err != nil {
		return err
	}

	r.textsDiffer = sum.Reworded != "" || sum.Outdated || sum.OutdatedVerdicts
	if *code = sum.Exit; r.textsDiffer && r.html == "" {
		*code = audit.ExitReworded
	}
	r.withoutRota = strings.Fields(sum.WithoutRota)
	r.check, sum.Beside = shown, len(r.beside)
	return r.printSummary(cmd.OutOrStdout(), sum)
}

func (r *dossierFlags) run(cmd *cobra.Command, args []string) (*dossier.Dossier, error) {
	showProgress, hideProgress := newProgressBar(cmd.ErrOrStderr())
	defer hideProgress()
	opt := audit.Options{Workers: r.workers, TempDir: r.temp, Progress: showProgress, OwnProgram: r.ownProgram}
	var err error
	if opt.Convention, err = parseConventionID(r.pin); err != nil {
		return nil, err
	}
	var known bool
	if opt.Language, known = codebook.ParseLanguage(r.lang); !known {
		return nil, fmt.Errorf("--lang: %q is not one of %s", r.lang, languageList())
	}
	if r.html != "" && (r.check == "" || r.html == "-" || isInside(r.html, r.check)) {
		return nil, fmt.Errorf("--html goes with --check, and names a file outside the dossier")
	}
	if len(r.witnesses) > 0 && r.html == "" {
		return nil, fmt.Errorf("--witness goes with --check and --html: the reader of a dossier chooses whom to trust")
	}
	if r.check != "" {
		if len(args) > 0 || r.out != "" || len(r.disclosed.files) > 0 || r.withhold != nil || r.despite || r.withRota {
			return nil, fmt.Errorf("--check takes a dossier and nothing else but --convention, --html, --lang, --json, --temp, " +
				"--own-program, --witness and --workers")
		}
		return dossier.Check(cmd.Context(), r.check, opt)
	}
	if len(args) < 2 || r.out == "" {
		return nil, fmt.Errorf("give a case, --out DIR and at least one export, or --check DIR")
	}
	if opt.Withhold, err = r.withheldParts(); err != nil {
		return nil, err
	}
	opt.DespiteAddresses, opt.SkipDisclosure = r.despite, r.disclosed.skip
	opt.WithRota = r.withRota
	r.disclosed.dropKeptBack()
	var sum *dossier.Dossier
	err = r.withExports(cmd, args[1:], func(exports *export.Gathered) error {
		defer hideProgress() // before the skipped disclosures are named
		if len(exports.Forks) > 0 {
			fmt.Fprintf(cmd.ErrOrStderr(), "LEFT OUT: proofs of forks, such as %.200q. One can name a statement of a third party, "+
				"so no dossier takes them.\nIts page gives those parties no all-clear, but its exit code does not show the forks: hand the proofs on apart.\n",
				exports.Rename(exports.Forks[0]))
		}
		opt.Forks = exports.Forks
		var trails export.Trails
		id, err := trails.FindCase(exports.Dirs, args[0])
		if err == nil {
			sum, err = dossier.Write(cmd.Context(), r.out, id, exports.Dirs, r.disclosed.files, opt)
		}
		if err == nil {
			hideProgress()
			r.nameLinkedCases(cmd.ErrOrStderr(), &trails, id, args[1:])
		}
		return err
	})
	return sum, err
}

// maxLinkedCases limits the commands that nameLinkedCases prints.
const maxLinkedCases = 20

// nameLinkedCases tells the maker of a dossier about the cases from or to which its request was
// forwarded. The dossier itself must not name them: its readers may not learn who the first victim
// is.
func (r *dossierFlags) nameLinkedCases(w io.Writer, trails *export.Trails, id hotline.CaseID, given []string) {
	linked, err := trails.LinkedCases(id)
	if err != nil {
		fmt.Fprintf(w, "NOT SEARCHED: whether a request of this case was forwarded: %v\n", err)
	}
	if len(linked) == 0 {
		return
	}
	fmt.Fprintln(w, "PART OF A TRAIL: a request was forwarded, and each step is a case of its own. This dossier shows only one step,\n"+
		"so a state in the middle can look like the source or the victim. Each other step needs its own dossier.\n"+
		"Give them to the same reader only if that reader may learn who the first victim is:")
	var rest []string
	if r.pin != "" {
		rest = append(rest, "--convention", strict.Shell(r.pin))
	}
	for _, p := range r.ownProgram {
		rest = append(rest, "--own-program", string(p))
	}
	if r.withRota {
		rest = append(rest, "--with-rota")
	}
	for _, name := range given {
		rest = append(rest, strict.Shell(name))
	}
	for _, c := range linked[:min(len(linked), maxLinkedCases)] {
		out := strict.Shell(filepath.Clean(r.out) + "-" + c.ID.Short())
		fmt.Fprintf(w, "  hotline-audit dossier %s --out %s %s\n", c, out, strings.Join(rest, " "))
	}
	if len(linked) > maxLinkedCases {
		fmt.Fprintf(w, "  and %d more cases\n", len(linked)-maxLinkedCases)
	}
}

func (r *dossierFlags) withheldParts() (parts []hotline.BodyPart, err error) {
	for _, name := range r.withhold {
		p := hotline.BodyPartByName(strings.ToLower(strings.TrimSpace(name)))
		if p == 0 || p == hotline.PartFacts {
			return nil, fmt.Errorf("--withhold %q: write observations, text, or both", name)
		}
		parts = append(parts, p)
	}
	if parts == nil && (r.withhold != nil || r.despite) {
		return nil, fmt.Errorf("--withhold names no part: write observations, text, or both")
	}
	return parts, nil
}

// isInside reports whether the path of a file lies below that of a directory.
func isInside(file, dir string) bool {
	file, _ = filepath.Abs(file) // without a working directory, opening the file fails too
	dir, _ = filepath.Abs(dir)
	rel, err := filepath.Rel(dir, file)
	return err == nil && filepath.IsLocal(rel)
}

// writeVerifiedPage writes the page for --html. It reads only the exports and the disclosed bodies,
// and verifies them on the way.
func (r *dossierFlags) writeVerifiedPage(cmd *cobra.Command) error {
	if r.html == "" {
		return nil
	}
	exports, bodies, err := export.ExpandDossiers([]string{r.check})
	if err != nil {
		return err
	}
	language, _ := codebook.ParseLanguage(r.lang) // run has checked it
	return r.withAuditReport(cmd, exports, new(int), func(out io.Writer, report *audit.Report) error {
		if err := report.AddDisclosedBodies(exports, bodies); err != nil {
			return err
		}
		return writeOutput(out, r.html, func(w io.Writer) error { return render.WriteHTMLReport(report, w, language) })
	})
}

func (r *dossierFlags) printSummary(w io.Writer, sum *dossier.Dossier) error {
	if r.asJSON {
		return json.NewEncoder(w).Encode(sum)
	}
	var b strings.Builder
	if sum.Outdated {
		b.WriteString("THE COUNT OF A QUESTION IN THIS DOSSIER IS OUTDATED. An earlier release wrote it, which counted members\n" +
			"without a vote, called a party silent without proof of delivery, or gave a result that\n" +
			"undisclosed positions could change. For the right count, run:\n" +
			"  hotline-audit question " + strict.Shell(r.check) + "\n")
	}
	if sum.OutdatedVerdicts {
		b.WriteString("THE VERDICTS IN THIS DOSSIER ARE OUTDATED. An earlier release wrote them, which under --own-program left out\n" +
			"ratifications, and lapses that the party's log records itself. The page of --html has them.\n")
	}
	switch {
	case r.check == "":
		b.WriteString(r.out + " shows")
	case sum.Reworded == "" && sum.OutdatedVerdicts:
		b.WriteString("The rest of " + r.check + " follows from its exports and bodies: it shows")
	case sum.Reworded != "" || sum.Outdated:
		fmt.Fprintf(&b, "NOT VERIFIED: the words of %s.\nThis program writes them otherwise. Another version may have written them, "+
			"or somebody has changed them: do not rely on them,\nnot even where they quote a statement.\n"+
			"The rest of %s follows from its exports and bodies: it shows",
			cmp.Or(sum.Reworded, export.FileQuestions), r.check)
	default:
		b.WriteString(r.check + " is whole and follows from its exports and bodies: it shows")
	}
	fmt.Fprintf(&b, " case %s by %d exports: %d entries with their proofs, %d statements, %d sealed bodies disclosed, %d not\n",
		sum.Case, sum.Exports, sum.Entries, sum.Statements, sum.Disclosed, sum.Sealed)
	for _, line := range r.remarks(sum) {
		b.WriteString(line + "\n")
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// remarks returns the limits of the result, and then which page to read.
func (r *dossierFlags) remarks(sum *dossier.Dossier) (lines []string) {
	if sum.Exit == audit.ExitProtocol {
		lines = append(lines, "A RULE OR A PROOF IS BROKEN in these exports, or two clocks differed, so a statement or a time\n"+
			"in them may not be genuine: the page says which.")
	}
	if r.check != "" {
		lines = append(lines, "NOT PROVEN: that it has every entry of the case. Its maker can hide one, and so drop a statement,\n"+
			"or make an honest log seem to break a rule. Before you blame a party, ask it for its own export.")
	}
	if sum.Contradicted != "" {
		lines = append(lines, fmt.Sprintf("NOT PROVEN: that %s is at fault for a statement that names a checkpoint which another party's log\n"+
			"does not have. The dossier's own page names only the sender, but that log may be the false one.\n"+
			"The page that --check writes with --html FILE names both parties.", strings.ReplaceAll(sum.Contradicted, " ", ", ")))
	}
	if sum.UnknownWitness != "" && len(r.witnesses) == 0 {
		lines = append(lines, fmt.Sprintf("NOT CHECKED: a cosignature by an unknown key on the log of %s. It may be that of an outside witness,\n"+
			"although the dossier's own texts say that there is no independent witness. Get the key from the witness's\n"+
			"operator, and run --check with --witness KEY --html FILE.", strings.ReplaceAll(sum.UnknownWitness, " ", ", ")))
	}
	if len(r.ownProgram) > 0 {
		lines = append(lines, fmt.Sprintf("NOT REPLAYED: the decisions of %s (--own-program). Do not take that choice from the maker of a\n"+
			"dossier: accept it only if you know from elsewhere that the party runs its own program.",
			strings.Join(hotline.Strings(r.ownProgram), ", ")))
	}
	if len(r.withoutRota) > 0 {
		language, _ := codebook.ParseLanguage(r.lang) // run has checked it
		book := codebook.Open(language)
		lines = append(lines, describeRotaLeftOut(book, r.withoutRota), book.Text("dossier.named-officers"))
	}
	if sum.Woken != "" {
		lines = append(lines, fmt.Sprintf("ON CALL: the entries of passed deadlines show that %s were on call then.\n"+
			"Ask their parties before you pass this on. A party that only waited for the other logs such entries too.",
			hotline.Printable(strings.ReplaceAll(sum.Woken, " ", ", "))))
	}
	if sum.BrokenLeftOut != "" {
		lines = append(lines, fmt.Sprintf("NOT SHOWN: a broken rule of %s that hotline-audit replay finds "+
			"in the given exports.\n"+
			"If it lies in a ladder, or in a rung or page of this case, only a dossier made with --with-rota proves it.",
			strings.ReplaceAll(sum.BrokenLeftOut, " ", ", ")))
	}
	if sum.TLP != "" {
		lines = append(lines, fmt.Sprintf("It holds words that %s wrote under %s. Pass it beyond that label only if the author agrees.",
			strings.ReplaceAll(sum.LabelledBy, " ", ", "), sum.TLP))
	}
	if sum.LeftOut != "" {
		lines = append(lines, fmt.Sprintf("The exports of parties without a part in the case are left out: %s.",
			strings.ReplaceAll(sum.LeftOut, " ", ", ")))
	}
	if sum.Rotas != "" {
		lines = append(lines, fmt.Sprintf("It holds the rota of %s until %s at the latest: its readers see who is on watch, and who is on leave.",
			strings.ReplaceAll(sum.Rotas, " ", ", "), sum.RotasUntil))
	}
	lines = append(lines, "It holds the directories of all parties, also of those without a part in the case:\n"+
		"its readers see the addresses of their nodes, and the names of their officers.")
	if sum.InPart > 0 {
		lines = append(lines, fmt.Sprintf("Parts of %d disclosed bodies are withheld: bodies.txt names them.", sum.InPart))
	}
	if sum.Ignored > 0 {
		lines = append(lines, fmt.Sprintf("Files that a file manager adds, such as .DS_Store, were skipped and are not verified: %d.",
			sum.Ignored))
	}
	if len(r.beside) > 0 {
		lines = append(lines, fmt.Sprintf("Files beside the dossier's folder are no part of it, and are not verified: %d, such as %.200q.",
			len(r.beside), r.beside[0]))
	}
	if r.check != "" && r.pin == "" {
		lines = append(lines, notProven+"This dossier claims\n  "+sum.Convention)
	}
	switch {
	case r.html != "":
		return append(lines, "Read "+r.html+": it was written from what was verified. The check vouches only for that page.")
	case sum.Page == "" || r.textsDiffer:
		return append(lines, "For a page that holds only what was verified, check again with --html FILE.")
	case r.packed != "":
		return append(lines, "Unpack "+r.check+", and read "+filepath.Join(r.packed, sum.Page)+".")
	}
	return append(lines, "Read "+filepath.Join(cmp.Or(r.check, r.out), sum.Page)+".")
}
