// Command hotline is the command-line tool for officers and technicians. It makes keys and signs
// documents offline, and connects an officer to their party's nodes (see package officer).
//
// Every command takes --json. The exit codes are 0 for success, 1 for a refusal (standard error
// gives the rule and a hint), 2 for a usage error, 3 if no node was reached, 4 if the outcome is
// unknown, and 130 after an interrupt at a prompt.
package main

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/terminal"
)

// app holds the global flags, the clock and the standard streams. Commands use no others, so that
// tests can replace them.
type app struct {
	allowed addressList // see allowFlag

	brought [][]byte // documents being imported, for officer.Options.Brought
	// staleAnswer returns the oldest stale answer to the running command. It is nil without a
	// session.
	staleAnswer func() *desk.Stale
	// act keeps the group's answers for the running command; nil if it keeps none.
	act    *desk.Act
	dialer desk.Dialer
	book   *codebook.Book // see readerCodebook

	in         io.Reader
	lines      *bufio.Reader // buffered standard input, created at the first prompt
	out        io.Writer
	err        io.Writer
	now        func() time.Time
	secret     func(label string) ([]byte, error) // prompts for a passphrase with echo off
	json       bool
	verbose    bool
	home       string
	lang       string
	passphrase string
}

func main() {
	a := newApp(os.Stdin, os.Stdout, os.Stderr)
	os.Exit(a.execute(newRootCmdOf(a), os.Args[1:]))
}

func newApp(in io.Reader, out, err io.Writer) *app {
	return &app{in: in, out: out, err: err, now: time.Now, secret: promptPassphrase}
}

// execute runs a command line and returns the exit code.
func (a *app) execute(root *cobra.Command, args []string) int {
	root.SetArgs(args)
	cmd, err := root.ExecuteC()
	if err == nil {
		return exitOK
	}
	asJSON, flagErr := cmd.Flags().GetBool("json")
	f, code := classifyFailure(cmd, err)
	f.Write(a.err, asJSON && flagErr == nil)
	return code
}

// newRootCmd returns the command tree, connected to the standard streams.
func newRootCmd() *cobra.Command { return newRootCmdOf(newApp(os.Stdin, os.Stdout, os.Stderr)) }

func newRootCmdOf(a *app) *cobra.Command {
	root := newParentCmd("hotline", "Warn another party, be warned, and keep a record that both can prove")
	root.Long, root.SilenceErrors, root.SilenceUsage = introduction, true, true
	root.Version = fmt.Sprintf("hotline %s, protocol %d, %s", hotline.ThisBuild(), hotline.Protocol,
		hotline.FormatSuiteList(hotline.MaxSuite))
	root.SetVersionTemplate("{{.Version}}\n")
	flags := root.PersistentFlags()
	flags.BoolVar(&a.json, "json", false, "print one JSON value instead of text")
	flags.BoolVar(&a.verbose, "verbose", false, "also print the protocol's own terms and numbers, for a technician")
	flags.StringVar(&a.home, "home", defaultHome(), "directory of this officer's settings and documents")
	// keep the help text the same on every machine
	flags.Lookup("home").DefValue = "$HOTLINE_HOME, or hotline in the user's configuration directory"
	flags.StringVar(&a.lang, "lang", cmp.Or(os.Getenv(languageVariable), string(codebook.English)),
		"language in which codes are shown: "+languageList()+
			"; hotline codebook says whether a native legal reader has confirmed it")
	// the help names the environment variable instead of its value
	flags.Lookup("lang").DefValue = "$" + languageVariable + ", or en"
	root.PersistentPreRunE = func(*cobra.Command, []string) error { return a.checkLanguage() }
	flags.StringVar(&a.passphrase, "passphrase", "prompt",
		"where the passphrase comes from: prompt, file:PATH or credential:NAME")
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error { return newUsageError("%v", err) })
	root.AddCommand(newSetupCmd(a), newPartyCmd(a), newOfficerCmd(a), newNodeCmd(a), newConventionCmd(a),
		newDirectoryCmd(a), newKeyCmd(a), newRecoverCmd(a), newCodebookCmd(a), newManCmd(a))
	root.AddCommand(newFormCmds(a)...)
	root.AddCommand(newDetectCmd(a), newTriageCmd(a), newReleaseCmd(a), newWithdrawCmd(a), newInboxCmd(a),
		newShowCmd(a), newAckCmd(a), newWatchCmd(a), newConsoleCmd(a), newStatusCmd(a), newReadyCmd(a),
		newLineCmd(a), newCardCmd(a), newContactsCmd(a), newPictureCmd(a), newNetworksCmd(a), newLadderCmd(a),
		newExportCmd(a), newBackupCmd(a), newProofCmd(a), newEnvelopeCmd(a), newFileCmd(a), newDrillCmd(a),
		newDocumentsCmd(a), newResendCmd(a), newRetryCmd(a), newLockCmd(a), newAgentCmd(a),
		newSearchCmd(a), newWarnCmd(a), newEventsCmd(a), newBridgeCmd(a))
	root.AddCommand(newNoteCmd(a))
	a.installArgumentChecks(root)
	addHelp(root)
	return root
}

// installArgumentChecks makes wrong arguments and unknown subcommands exit as usage errors, for cmd
// and all commands below it.
func (a *app) installArgumentChecks(cmd *cobra.Command) {
	rejectRepeatedFlags(cmd)
	if check := cmd.Args; check != nil {
		cmd.Args = func(cmd *cobra.Command, args []string) error {
			if err := check(cmd, args); err != nil {
				return newUsageError("%v", err)
			}
			return normalizeFlagValues(cmd, a.in, a.err)
		}
	}
	for _, child := range cmd.Commands() {
		a.installArgumentChecks(child)
	}
}

// newParentCmd returns a command that only groups subcommands.
func newParentCmd(use, short string, verbs ...*cobra.Command) *cobra.Command {
	cmd := &cobra.Command{
		Use: use, Short: short, Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(verbs...)
	return cmd
}

// defaultHome returns $HOTLINE_HOME, or hotline in the user's configuration directory, or else
// .hotline in the working directory.
func defaultHome() string {
	if dir := os.Getenv("HOTLINE_HOME"); dir != "" {
		return dir
	}
	if dir, err := os.UserConfigDir(); err == nil {
		return filepath.Join(dir, "hotline")
	}
	return ".hotline"
}

// printJSONOrText prints v as JSON, or calls text.
func (a *app) printJSONOrText(v any, text func(w io.Writer)) error {
	if !a.json {
		text(a.out)
		return nil
	}
	e := json.NewEncoder(a.out)
	e.SetIndent("", "  ")
	if err := e.Encode(a.withStaleField(v)); err != nil {
		return fmt.Errorf("print: %w", err)
	}
	return nil
}

// withStaleField adds the field "stale" to a JSON object that rests on a stale answer. Any other
// value keeps its form, and has only the warning on standard error.
func (a *app) withStaleField(v any) any {
	if a.staleAnswer == nil || a.staleAnswer() == nil {
		return v
	}
	var object map[string]json.RawMessage
	raw, err := json.Marshal(v)
	if err != nil || json.Unmarshal(raw, &object) != nil || object == nil {
		return v
	}
	object["stale"], _ = json.Marshal(a.staleAnswer()) // a struct of strings and numbers
	return object
}

// printJSONOrSheet prints v as JSON, or calls text with a printer for the standard output.
func (a *app) printJSONOrSheet(v any, text func(p *terminal.Sheet)) error {
	return a.printJSONOrText(v, func(w io.Writer) { text(a.newPrinter(w)) })
}

// printJSONOrTextf prints v as JSON, or else the formatted text.
func (a *app) printJSONOrTextf(v any, format string, args ...any) error {
	return a.printJSONOrText(v, func(w io.Writer) { fmt.Fprintf(w, format, args...) })
}

// nowMillis returns the current time as statements and documents hold it.
func (a *app) nowMillis() hotline.Time { return hotline.Time(a.now().UnixMilli()) }

// readExistingPassphrase returns the passphrase that unlocks existing keys.
func (a *app) readExistingPassphrase() ([]byte, error) {
	return keys.Passphrase(a.passphrase, a.secret)
}

var (
	errDiffer = errors.New("the two differ")
	errEmpty  = errors.New("the passphrase is empty")
)

// readNewPassphrase returns the passphrase for new keys. At a terminal it prompts twice, with
// label.
func (a *app) readNewPassphrase(source, label string) ([]byte, error) {
	return keys.Passphrase(source, func(string) ([]byte, error) {
		first, err := a.secret("new " + label)
		if err != nil {
			return nil, err
		}
		if len(first) == 0 {
			return nil, errEmpty
		}
		again, err := a.secret("the same again")
		if err != nil {
			return nil, err
		}
		if !bytes.Equal(first, again) {
			return nil, errDiffer
		}
		return first, nil
	})
}
