package main

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
)

// auditFlags holds the flags that all commands over exports share.
type auditFlags struct {
	pin, temp, proofs string
	banner            string
	workers           int
	archives          []string // archive directories of parties without a log, as XD=DIR
	ownProgram        partyList
	witnesses         witnessKeys
	disclosed         disclosures // of the commands that have --disclose
	withoutRota       []string    // parties whose rotas the audited exports leave out, for the banner
	cross             bool        // look up each statement between two parties in both logs
}

// exitCodes is the help text about exit codes for all commands that audit exports.
const exitCodes = "Exit codes: 0 nothing to observe, 1 lapses only (terms), 2 unusable input, 3 a rule or proof is broken (protocol)."

// overExports completes a command whose arguments are exports.
func (in *auditFlags) overExports(c *cobra.Command) *cobra.Command {
	c.Args = cobra.MinimumNArgs(1)
	c.Long += "\n\n" + exitCodes
	in.registerFlags(c)
	return c
}

// runAudit returns the RunE of a command that only writes the report.
func (in *auditFlags) runAudit(code *int, write func(io.Writer, *audit.Report) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, paths []string) error { return in.withAuditReport(cmd, paths, code, write) }
}

func (in *auditFlags) registerFlags(c *cobra.Command) {
	f := c.Flags()
	f.StringVar(&in.pin, "convention", "", "the convention's id, known from elsewhere: 64 hexadecimal digits")
	f.StringVar(&in.temp, "temp", "",
		"directory for temporary files, some 100 bytes an entry, the chronology and unpacked archives (default: the system's)")
	f.StringArrayVar(&in.archives, "archive", nil,
		"archive that a party without a log shows, as XD=DIR; may be given again")
	in.addWitnessFlag(c)
	f.Var(&in.ownProgram, "own-program",
		"party that you know to run another program: judge what other parties can see, without a replay; may be given again")
	f.IntVar(&in.workers, "workers", 0, "goroutines that verify signatures (default: one for each processor)")
}

// partyList is a flag that takes codes of parties.
type partyList []hotline.Party

func (*partyList) String() string { return "" }
func (*partyList) Type() string   { return "PARTY" }

func (l *partyList) Set(text string) error {
	for code := range strings.SplitSeq(text, ",") {
		p := hotline.Party(strings.ToUpper(strings.TrimSpace(code)))
		if !p.Valid() {
			return errors.New("this is no code of a party: write it like XB")
		}
		*l = append(*l, p)
	}
	return nil
}

// notProven begins the caution of a check without --convention. The id in the files follows it.
const notProven = "NOT PROVEN: that the keys are those of the states. Anybody can make keys, a convention and logs under the codes\n" +
	"of real states. Check again with --convention and the id that the states have published. "

// parseConventionID parses the value of --convention. The zero id means that the flag was not
// given, so it is refused as a value.
func parseConventionID(text string) (id hotline.ID, err error) {
	if text == "" {
		return id, nil
	}
	if text == "ID" { // as in a dossier's README.txt
		return id, errors.New("--convention: replace ID by the 64 hexadecimal digits that the states have published")
	}
	// People copy the id from print, where it may be in groups or in capitals.
	if id, err = export.ParseID(strings.ToLower(strings.Join(strings.Fields(text), ""))); err == nil && id.IsZero() {
		err = errors.New("this is the id of no convention: give the one that you know from elsewhere")
	}
	if err != nil {
		return id, fmt.Errorf("--convention: %w", err)
	}
	return id, nil
}

// withExports calls use with the directories of the exports in paths, which may be archives or
// parent folders. It names the skipped files on standard error, because the result must not depend
// on what lies beside the exports.
func (in *auditFlags) withExports(cmd *cobra.Command, paths []string, use func(*export.Gathered) error) error {
	return in.withGathered(cmd, paths, func(exports *export.Gathered) error {
		writeSkipped(cmd.ErrOrStderr(), exports)
		if err := use(exports); err != nil {
			return err
		}
		in.disclosed.writeSkipped(cmd.ErrOrStderr())
		return nil
	})
}

// maxNamedSkipped limits the skipped files that are named.
const maxNamedSkipped = 20

func writeSkipped(w io.Writer, exports *export.Gathered) {
	if len(exports.Skipped) == 0 {
		return
	}
	line := func(text string) string {
		return strings.ReplaceAll(hotline.Printable(exports.Rename(text)), "\n", " ")
	}
	fmt.Fprintln(w, "NOT READ: these files are no exports. If one holds an export, unpack it and run this again.")
	for _, name := range exports.Skipped[:min(len(exports.Skipped), maxNamedSkipped)] {
		fmt.Fprintf(w, "  %s\n", line(name))
	}
	if more := len(exports.Skipped) - maxNamedSkipped; more > 0 {
		fmt.Fprintf(w, "  and %d more\n", more)
	}
	for _, err := range exports.Refused[:min(len(exports.Refused), maxNamedSkipped)] {
		fmt.Fprintln(w, line(err.Error()))
	}
}

// withGathered is withExports for a caller that reports the skipped files itself.
func (in *auditFlags) withGathered(cmd *cobra.Command, paths []string, use func(*export.Gathered) error) error {
	exports, err := export.Gather(cmd.Context(), paths, in.temp)
	if err != nil {
		return err
	}
	if err = use(exports); err != nil {
		err = renamedError{err, exports.Rename(err.Error())}
	}
	return errors.Join(err, exports.Close())
}

// renamedError is an error whose text names archives instead of temporary directories.
type renamedError struct {
	error
	text string
}

func (e renamedError) Error() string { return e.text }
func (e renamedError) Unwrap() error { return e.error }

// withAuditReport audits the exports in paths together, sets the exit code, and calls write with
// the standard output and the report.
func (in *auditFlags) withAuditReport(cmd *cobra.Command, paths []string, exitCode *int,
	write func(io.Writer, *audit.Report) error) error {
	return in.withExports(cmd, paths, func(exports *export.Gathered) error {
		return in.audit(cmd, exports, exitCode, write)
	})
}

func (in *auditFlags) audit(cmd *cobra.Command, exports *export.Gathered, exitCode *int,
	write func(io.Writer, *audit.Report) error) error {
	opt := audit.Options{Workers: in.workers, TempDir: in.temp, Proofs: in.proofs, Cross: in.cross, Witnesses: in.witnesses,
		OwnProgram: in.ownProgram, Forks: exports.Forks, SkipDisclosure: in.disclosed.skip}
	var err error
	if opt.Convention, err = parseConventionID(in.pin); err != nil {
		return err
	}
	if opt.Archives, err = parseLoglessPartyArchives(in.archives); err != nil {
		return err
	}
	showProgress, hideProgress := newProgressBar(cmd.ErrOrStderr())
	opt.Progress = showProgress
	report, err := audit.Replay(cmd.Context(), exports.Dirs, opt)
	hideProgress()
	if err != nil {
		return err
	}
	// The same exports must give the same output, so it names no temporary directory.
	for i := range report.Logs {
		report.Logs[i].Dir = exports.Rename(report.Logs[i].Dir)
	}
	for i := range report.Observations {
		report.Observations[i].Text = exports.Rename(report.Observations[i].Text)
	}
	for i, text := range report.NotJudged {
		report.NotJudged[i] = exports.Rename(text)
	}
	*exitCode = report.ExitCode()
	in.withoutRota = hotline.Strings(report.PartiesWithoutRota())
	return errors.Join(write(cmd.OutOrStdout(), report), report.Close())
}

// parseLoglessPartyArchives reads the values of --archive, which name the archives of parties
// without a log.
func parseLoglessPartyArchives(partyDirPairs []string) (archiveDirs map[hotline.Party][]string, _ error) {
	all := map[hotline.Party][]string{}
	for _, text := range partyDirPairs {
		code, dir, _ := strings.Cut(text, "=")
		p := hotline.Party(code)
		if !p.Valid() || dir == "" {
			return nil, fmt.Errorf("--archive: %q has no party and directory: write it like XD=DIR", text)
		}
		all[p] = append(all[p], dir)
	}
	return all, nil
}
