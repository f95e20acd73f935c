package main

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/render"
	"example.org/hotline/hotline/codebook"
)

// reportFlags holds the flags of the command hotline-audit report.
type reportFlags struct {
	auditFlags
	html, lang       string
	inCase, from, to string
	terms            bool
}

func newReportCmd(code *int) *cobra.Command {
	var in reportFlags
	c := &cobra.Command{
		Use:   "report DIR...",
		Short: "the result: broken rules, attacks and parties, as text or as one page to hand on",
		Long: "report audits the exports together, and concludes in one of six languages: the broken rules; whether each party warned,\n" +
			"and whether attacks ended; the attacks by what their victims last said; one table of all parties; the findings on each; and what\n" +
			"each amendment changed. Findings marked with ! withhold the all-clear.\n" +
			"Each DIR is an export, a folder with exports and proofs of forks in it, or a zip or tar archive.\n\n" +
			"--html writes one file of HTML without script and without anything from elsewhere. It adds what cannot be said, each case\n" +
			"with its timeline, the terms, and the evidence. The same exports make the same page.\n" +
			"--disclose takes files that `hotline show --disclose` wrote, and shows what those statements say. The page names officers by\n" +
			"role, cases and statements: it is as confidential as the logs, and only this user may read it. stats is for publication.\n\n" +
			"--case, --from and --to choose what is shown. Broken rules and the exit code are those of the whole audit.",
		RunE: func(cmd *cobra.Command, paths []string) error {
			err := in.run(cmd, paths, code)
			return in.writeBanner(cmd, in.lang, checkResult{err: err, exit: *code})
		},
	}
	f := c.Flags()
	f.StringVar(&in.html, "html", "", "write a page of HTML to this file, - is standard output; one that is there is replaced")
	f.StringVar(&in.lang, "lang", string(codebook.English), "language: "+languageList())
	f.StringVar(&in.inCase, "case", "", "only this case: PARTY/ID, or the id of a statement in it, with at least 8 digits")
	f.StringVar(&in.from, "from", "", "only from this day on, as 2026-01-01")
	f.StringVar(&in.to, "to", "", "only before this day, as 2027-01-01")
	f.Var(&in.disclosed, "disclose",
		"file of a disclosed body to show in its case, or a folder of them; may be given several times")
	f.BoolVar(&in.terms, "terms", false, "print the articles of each version of the convention instead")
	c.MarkFlagsMutuallyExclusive("terms", "html")
	in.addBannerFlag(c)
	return in.overExports(c)
}

func (in *reportFlags) run(cmd *cobra.Command, paths []string, code *int) (err error) {
	language, ok := codebook.ParseLanguage(in.lang)
	if !ok {
		return fmt.Errorf("--lang: %q is not one of %s", in.lang, languageList())
	}
	var selection audit.Selection
	if selection.From, selection.Until, err = parsePeriod(in.from, in.to); err != nil {
		return err
	}
	return in.withExports(cmd, paths, func(exports *export.Gathered) error {
		if in.inCase != "" {
			id, err := export.FindCase(exports.Dirs, in.inCase)
			if err != nil {
				return fmt.Errorf("--case: %w", err)
			}
			selection.Case = id.Key()
		}
		return in.audit(cmd, exports, code, func(out io.Writer, whole *audit.Report) error {
			if err := whole.AddDisclosedBodies(exports.Dirs, in.disclosed.files); err != nil {
				return err
			}
			r, err := whole.Selected(selection)
			switch {
			case err != nil:
				return err
			case in.terms:
				return render.WriteTerms(r, out, language)
			case in.html == "":
				return render.WriteConclusion(r, out, language)
			}
			return writeOutput(out, in.html, func(w io.Writer) error { return render.WriteHTMLReport(r, w, language) })
		})
	})
}

// languageList lists the languages in which the HTML report can be written.
func languageList() string { return strings.Join(hotline.Strings(codebook.Languages), ", ") }

// writeOutput writes to stdout if name is "-", and otherwise to a file with access for its owner
// only. The file appears under its name only when it is complete.
func writeOutput(stdout io.Writer, name string, write func(io.Writer) error) error {
	if name == "-" {
		return write(stdout)
	}

	// A shared folder may refuse the sync, and a report that a power cut takes can be made again.
	err := keys.ReplaceStream(name, 0o600, write)
	if err != nil && !errors.Is(err, keys.ErrFolderNotSynced) {
		return fmt.Errorf("report: %w", err)
	}
	return nil
}
