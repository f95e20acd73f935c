package rootkey

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/crypto/keys"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/setup"
)

const setupHelp = `Leads two people through the ceremony of a party, step by step: the root key and the keys of the group, officers, nodes, the
convention with other parties, the signed directory, how people are woken, the settings of every machine, a checklist to sign, the first
start of a node with a test page to each officer, a test of the line, and the sending of your telephone number and networks.

DIR is the folder of the party, by default named like its code. It holds the whole state: leave at any question, and run the same command again to go on. The root key is
made there, so begin on a machine without a network. Each run ends with the file to send, and the next command.

All files go through one party, the drafter: the one that runs setup with the keys of the others. --from takes a ZIP file, a folder, or
a folder of these. A party of a complete convention gives it the keys of a newcomer, and so drafts the amendment that admits it.

For scripts, --yes asks nothing: it takes the flags, the usual answer of each question that has no flag, and says yes to every signature.
The checklist then says that no key was compared. Setup refuses a script whatever it refuses people. It also stops if a key comes after
its signed draft, and before it signs an amendment with a distant date that --valid-from does not name.
At a terminal, setup proposes the first passphrases and ntfy's topics. Answers that come through a pipe get a question for each.

Before the root key signs a convention, setup sums up its terms; scripts get that on standard error. Only a drafter at a terminal is asked
to choose them. For other terms in a script, write DIR/public/convention.toml with hotline convention new.

--wake-set answers the questions that follow --wake. Its keys are SERVICE.url, .user, .from, .password, .secret and .ca (the last three
name files); phone.server and phone.transport; mail.server, mail.to and mail.maildir; heartbeat.url and heartbeat.ca (files);
OFFICER.language; and OFFICER.SERVICE for an address.

Setup does not overwrite what an earlier run has settled. It refuses an option that differs from that, and names the file to edit.`

func newSetupCmd(a *cli.App) *cobra.Command {
	var given setup.Answers
	var yes bool
	cmd := &cobra.Command{
		Use:   "setup [DIR]",
		Short: "Set up a party: keys, convention, directory, nodes, and a test of the line",
		Long:  setupHelp,
		Example: "  hotline setup\n" +
			"  hotline setup XA --from /media/stick/XB-keys.zip\n" +
			"  hotline setup --yes --party XA --node 192.0.2.1:4870 --passphrase file:pass\n" +
			"  hotline setup XA --wake ntfy --wake-set ntfy.url=https://ntfy.example.org --wake-set XA-O1.ntfy=TOPIC",
		Args: cobra.MaximumNArgs(1),
	}
	flags := cmd.Flags()
	flags.StringVar(&given.Party, "party", "", "code of the party")
	flags.StringArrayVar(&given.Nodes, "node", nil, "IP:port of a node, as other parties reach it (repeat)")
	flags.StringVar(&given.Post, "post", "", "address for envelopes, of a party with officers and without nodes")
	flags.StringSliceVar(&given.Networks, "network", nil, "network of the party, like 198.51.100.0/24 (repeat)")
	flags.StringVar(&given.Telephone, "telephone", "",
		"number of the duty desk; setup sends it to the other parties, with the networks")
	flags.StringArrayVar(&given.Officers, "officer", nil, "NAME=ROLE,ROLE: an officer with their roles (repeat)")
	flags.StringArrayVar(&given.From, "from", nil, "file or folder that another party has sent (repeat)")
	flags.StringArrayVar(&given.Admit, "admit", nil, "CODE: draft the amendment that admits this party (repeat)")
	flags.StringVar(&given.ValidFrom, "valid-from", "",
		"first day of an admitted party; without it, in 14 days. A signer agrees to a distant day with it")
	flags.StringVar(&given.Name, "name", "", "name of a new convention")
	flags.StringVar(&given.Instrument, "instrument", "",
		"for a second convention: its short name in your own pages and commands, like nuclear")
	flags.StringVar(&given.Profile, "profile", "",
		"deadlines of a new convention: crisis (minutes) or standard (hours)")
	flags.Uint64Var(&given.Suite, "suite", 0,
		"forms of a new convention: 1, 2 or 3; without it, the newest that all parties' programs speak")
	flags.StringArrayVar(&given.Advisers, "adviser", nil,
		"CODE: a member of a new convention that only advises on cases to which a party admits it (repeat)")
	flags.StringVar(&given.RootKey, "root-key", "", "file of the root key, where it is not DIR/root.key any more")
	flags.StringVar(&given.Spare, "spare", "",
		"folder on a second medium: make a spare copy of the root key there, or test the one that is there")
	flags.StringArrayVar(&given.SendTo, "send-to", nil,
		"PARTY=ADDRESS: where a party without nodes sends its envelopes (repeat)")
	flags.StringSliceVar(&given.Wake, "wake", nil,
		"how officers are woken, in order: phone, ntfy, pushover, kannel, opsgenie, pagerduty, "+
			"mattermost, slack, matrix, mail, or none; also heartbeat")
	flags.StringArrayVar(&given.WakeSet, "wake-set", nil,
		"KEY=VALUE: a setting of a service, or of an officer (repeat)")
	flags.BoolVar(&given.LockOut, "lock-out", false, lockOutHelp)
	flags.BoolVar(&given.NoStart, "no-start", false, "start no node on this machine")
	flags.BoolVar(&yes, "yes", false, "ask nothing")
	cost := addKDFFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) (err error) {
		if given.Source, err = passphraseFlagValue(a, cmd); err != nil {
			return err
		}
		ctx, stop := cli.InterruptibleContext(cmd)
		defer stop()
		people := &prompter{App: a, yes: yes}
		s := setup.Ceremony{Given: given, People: people, Now: a.Clock, Cost: *cost}
		if len(args) == 1 {
			s.Dir = args[0]
		}
		result, err := s.Run(ctx)
		if err != nil {
			return err
		}
		return a.PrintJSONOrText(result, func(w io.Writer) {
			text := cmp.Or(result.Waits, result.Party+" is set up.")
			if result.Next != "" {
				text += " Next:\n\n" + result.Next
			}
			fmt.Fprintf(w, "\n%s\n", people.wrapToTerminal(text))
		})
	}
	return cmd
}

// passphraseFlagValue returns the value of --passphrase, or "" if the flag was not given. It
// makes a path absolute, because the settings are later read from another working directory.
func passphraseFlagValue(a *cli.App, cmd *cobra.Command) (sourceSpec string, err error) {
	if !cmd.Flags().Changed("passphrase") {
		return "", nil
	}
	file, ok := strings.CutPrefix(a.Passphrase, "file:")
	if !ok {
		return a.Passphrase, nil
	}
	path, err := filepath.Abs(file)
	return "file:" + path, err
}

// prompter answers the questions of a setup ceremony by prompting at the terminal, or from flags if
// yes is set.
type prompter struct {
	*cli.App
	yes bool
}

// AtTerminal reports whether people read the questions, so that the ceremony may ask fewer.
func (p *prompter) AtTerminal() bool { return !p.yes && p.IsInteractive() }

// AgreesToAll reports whether nobody sees the questions.
func (p *prompter) AgreesToAll() bool { return p.yes }

// Tell prints progress. With --json the standard output holds the result alone. The text may
// quote an error, or what hotlined has printed.
func (p *prompter) Tell(format string, args ...any) {
	w := p.Out
	if p.JSON {
		w = p.Err
	}
	fmt.Fprintln(w, p.wrapToTerminal(p.CompleteHint(fmt.Sprintf(format, args...))))
}

// UseInstrument puts the short name of the folder's convention into the commands that are printed
// from now on, also those of an error.
func (p *prompter) UseInstrument(name string) { p.Instrument = name }

// TellAside prints on standard error.
func (p *prompter) TellAside(text string) { fmt.Fprintln(p.Err, text) }

// wrapToTerminal wraps text to the terminal's width, keeping each line's indentation. Commands are
// not wrapped, so that they can be copied.
func (p *prompter) wrapToTerminal(text string) string {
	columns := p.NewPrinter(p.Out).Columns
	if columns == 0 {
		return text
	}
	var fitting []string
	for line := range strings.SplitSeq(text, "\n") {
		words := strings.TrimLeft(line, " ")
		indent := line[:len(line)-len(words)]
		if strings.HasPrefix(words, "hotline") || columns < 2*len(indent) {
			fitting = append(fitting, line)
			continue
		}
		for _, part := range terminal.Wrap(words, columns-len(indent)-1) {
			fitting = append(fitting, indent+part)
		}
	}
	return strings.Join(fitting, "\n")
}

// Answer prompts until the answer is valid. An empty line selects the default.
func (p *prompter) Answer(q setup.Question) (string, error) {
	if p.yes {
		if q.Usual == "" {
			return "", cli.NewUsageError("--yes needs --%s: %s", q.Flag, q.Text)
		}
		return q.Usual, nil
	}
	text := "    " + q.Text
	if q.Usual != "" {
		text += "\n    [" + q.Usual + "]"
	}
	for {
		answer, err := p.ReadLineOrFail(p.wrapToTerminal(text+": "), errLeft)
		if q.Optional && errors.Is(err, errLeft) {
			return q.Usual, nil
		}
		if err != nil {
			return "", err
		}
		answer = cmp.Or(answer, q.Usual)
		if answer == "" {
			continue
		}
		if q.Check == nil {
			return answer, nil
		}
		if err = q.Check(answer); err == nil {
			return answer, nil
		}
		p.Tell("    %v", err)
	}
}

// Agree asks a yes-or-no question, and repeats it until the answer is one of the two.
func (p *prompter) Agree(yesNoQuestion string) (userAgreed bool, _ error) {
	if p.yes {
		return true, nil
	}
	for {
		answer, err := p.ReadLineOrFail(p.wrapToTerminal("    "+yesNoQuestion+" (yes or no): "), errLeft)
		if err != nil {
			return false, err
		}
		switch strings.ToLower(answer) {
		case "y", "yes":
			return true, nil
		case "n", "no":
			return false, nil
		}
	}
}

// Secret returns the passphrase from --passphrase, or prompts for it. A new one must be typed
// twice.
func (p *prompter) Secret(label string, chooseNew bool) ([]byte, error) {
	if !chooseNew {
		return keys.Passphrase(p.Passphrase, func(string) ([]byte, error) { return p.AskSecret(label) })
	}
	for {
		pass, err := p.ReadNewPassphrase(p.Passphrase, label)
		switch {
		case errors.Is(err, cli.ErrDiffer):
			p.Tell("    %v: type it again", cli.ErrDiffer)
		case errors.Is(err, cli.ErrEmpty):
			p.Tell("    %v: type one", cli.ErrEmpty)
		default:
			return pass, err
		}
	}
}

// errLeft means that the user quit the ceremony at a prompt.
var errLeft = fault.Refuse(fault.CodeStopped, "run the same command again to go on from here",
	"the input has ended at a question")
