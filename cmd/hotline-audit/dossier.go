package main

import (
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/ops/strict"
)

// dossierFlags holds the flags and arguments of the command dossier.
type dossierFlags struct {
	auditFlags
	out, check string
	disclosed  []string
	withhold   []string
	despite    bool
	asJSON     bool
}

func newDossierCmd(code *int) *cobra.Command {
	var r dossierFlags
	c := &cobra.Command{
		Use:   "dossier CASE --out DIR EXPORT... | dossier --check DIR",
		Short: "make one folder that shows one case to readers who trust no party, or check one",
		Long: "dossier makes of full, pair or case exports one folder about one case (SPEC §7.12): case exports, disclosed bodies, the\n" +
			"chronology, the verdicts, what is observed, and proofs of every entry. Its README.txt says how to check it. CASE is\n" +
			"PARTY/ID, or the id of the statement that opened it, with at least 8 digits if no other begins so. --disclose takes files that\n" +
			"`hotline show --disclose` wrote. --check makes a dossier again from its exports, and compares the facts. It names texts that\n" +
			"another version of this program worded.\n\n" +
			"--withhold observations leaves traffic, indicators, networks and files out of every disclosed body, and refuses a text that\n" +
			"seems to hold an address; --withhold text leaves out what people typed. The dossier says what it withholds.\n\n" +
			exitCodes,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			sum, err := r.run(cmd, args)
			if err != nil {
				return err
			}
			*code = sum.Exit
			return r.printSummary(cmd.OutOrStdout(), sum)
		},
	}
	f := c.Flags()
	f.StringVar(&r.out, "out", "", "directory to make; it must not exist")
	f.StringVar(&r.check, "check", "", "check the dossier in this directory")
	f.Var((*disclosures)(&r.disclosed), "disclose", disclosuresHelp)
	f.StringSliceVar(&r.withhold, "withhold", nil, "leave observations, text, or both out of the disclosed bodies")
	f.BoolVar(&r.despite, "despite-addresses", false,
		"with --withhold observations: show a text although it seems to hold an address")
	f.BoolVar(&r.asJSON, "json", false, "print one JSON object")
	r.registerFlags(c)
	return c
}

func (r *dossierFlags) run(cmd *cobra.Command, args []string) (*audit.Dossier, error) {
	bar := newProgressBar(cmd.ErrOrStderr())
	defer bar.clear()
	opt := audit.Options{Workers: r.workers, TempDir: r.temp, Progress: bar.show}
	var err error
	if opt.Convention, err = parseConventionID(r.pin); err != nil {
		return nil, err
	}
	if r.check != "" {
		if len(args) > 0 || r.out != "" || len(r.disclosed) > 0 || r.withhold != nil || r.despite {
			return nil, fmt.Errorf("--check takes a dossier and nothing else but --convention, --json, --temp and --workers")
		}
		return audit.CheckDossier(cmd.Context(), r.check, opt)
	}
	if len(args) < 2 || r.out == "" {
		return nil, fmt.Errorf("give a case, --out DIR and at least one export, or --check DIR")
	}
	if opt.Withhold, err = r.withheldParts(); err != nil {
		return nil, err
	}
	opt.DespiteAddresses = r.despite
	id, err := audit.FindCase(args[1:], args[0])
	if err != nil {
		return nil, err
	}
	return audit.WriteDossier(cmd.Context(), r.out, id, args[1:], r.disclosed, opt)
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

func (r *dossierFlags) printSummary(w io.Writer, sum *audit.Dossier) error {
	if r.asJSON {
		return json.NewEncoder(w).Encode(sum)
	}
	what := r.out + " shows"
	if r.check != "" {
		what = r.check + " is whole and follows from its exports and bodies: it shows"
	}
	if sum.Outdated {
		what = "THE COUNT OF A QUESTION IN THIS DOSSIER IS OUTDATED. An earlier release wrote it, which counted members\n" +
			"without a vote, called a party silent without proof of delivery, or gave a result that\n" +
			"undisclosed positions could change. For the right count, run:\n" +
			"  hotline-audit question " + strict.Shell(r.check) + "\n" +
			"Apart from that count, " + what
	}
	_, err := fmt.Fprintf(w,
		"%s case %s by %d exports: %d entries with their proofs, %d statements, %d sealed bodies disclosed, %d not\n",
		what, sum.Case, sum.Exports, sum.Entries, sum.Statements, sum.Disclosed, sum.Sealed)
	if err == nil && sum.InPart > 0 {
		_, err = fmt.Fprintf(w, "Parts of %d disclosed bodies are withheld: bodies.txt names them.\n", sum.InPart)
	}
	if err != nil || sum.Reworded == "" {
		return err
	}
	_, err = fmt.Fprintf(w, "Texts in other words than those of this program: %s.\nTheir facts were not compared. To read today's texts, make the dossier again from %s and the files in %s:\n  hotline-audit dossier %s --out NEW %s\n",
		sum.Reworded, filepath.Join(r.check, "exports"), filepath.Join(r.check, "bodies"), sum.Case,
		r.shellArgsToRebuildDossier())
	return err
}

// shellArgsToRebuildDossier returns the arguments that would make the checked dossier again.
func (r *dossierFlags) shellArgsToRebuildDossier() string {
	var words []string
	exports, _ := fs.Glob(os.DirFS(r.check), "exports/*") // Glob fails only for a bad pattern
	for _, name := range exports {
		words = append(words, strict.Shell(filepath.Join(r.check, name)))
	}
	bodies, _ := fs.Glob(os.DirFS(r.check), "bodies/*.json")
	for _, name := range bodies {
		words = append(words, "--disclose", strict.Shell(filepath.Join(r.check, name)))
	}
	return strings.Join(words, " ")
}
