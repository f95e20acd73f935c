package technician

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/terminal"
	"example.org/hotline/ops/officer/words"
)

// newEnvelopeCmd returns the commands that carry statements and receipts as files while a line is
// down.
func newEnvelopeCmd(a *cli.App) *cobra.Command {
	cmd := cli.NewParentCmd("envelope", "Carry statements and receipts by hand while a line is down",
		newEnvelopeWriteCmd(a), newEnvelopeReadCmd(a), newEnvelopeStatusCmd(a))
	cmd.Long = "An envelope is a file that holds one statement, or receipts, sealed to the group of another party. Any way will do: a courier, mail,\n" +
		"a memory stick, a one-way gateway. Its carrier learns who writes to whom, the precedence and about the size.\n\n" +
		"  here    hotline envelope write XB DIR    all that waits for XB\n" +
		"  there   hotline envelope read DIR        takes it, and puts the receipts beside it\n" +
		"  here    hotline envelope read DIR        takes the receipts: the statements count as delivered\n\n" +
		"Read all envelopes of a correction together. Others may be read in any order, and twice: the log takes each statement once,\n" +
		"also if the line is back meanwhile."
	return cmd
}

func newEnvelopeWriteCmd(a *cli.App) *cobra.Command {
	var id string
	cmd := &cobra.Command{
		Use:   "write PARTY DIR",
		Short: "Write an envelope for each statement that waits for a party's receipt",
		Long: "Writes to DIR an envelope for each own statement that PARTY has not receipted, acknowledgements and answers included. Tests of the\n" +
			"line stay out: only the line can pass them. --id writes one statement, receipted or not.",
		Args: cobra.ExactArgs(2),
	}
	cmd.Flags().StringVar(&id, "id", "", "only this statement: its id, or at least 8 of its first digits")
	cmd.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, args []string) error {
		to := hotline.Party(strict.Party(args[0]))
		if id = form.PlainID(id); id != "" && form.CheckID(id) != nil {
			return fault.Wrong("id", "%q is no id", id)
		}
		list, err := s.Courier().WriteEnvelopes(ctx, to, id, args[1])
		if err != nil {
			return err
		}
		return s.PrintJSONOrSheet(words.JSONValue(list), func(p *terminal.Sheet) { p.WriteOutgoing(to, list, s.Time()) })
	})
	return cmd
}

func newEnvelopeReadCmd(a *cli.App) *cobra.Command {
	var answers string
	cmd := &cobra.Command{
		Use:   "read FILE|DIR...",
		Short: "Take statements and receipts out of envelopes, and write the receipts for their senders",
		Long: "Hands each envelope to the group, the most urgent first. The group judges its content as if a line had brought it. The receipts for the\n" +
			"senders are written beside the first envelope, or to --answers: bring them back. What a person must answer is in hotline inbox; the\n" +
			"acknowledgement travels with the next hotline envelope write. An envelope that cannot be taken is named, and keeps no other back. FILE may\n" +
			"also be a saved mail, an mbox, a winmail.dat, or a ZIP, tar, gzip or bzip2 archive. Of DIR every file is read, whatever its name.",
		Args: cobra.MinimumNArgs(1),
	}
	cmd.Flags().StringVar(&answers, "answers", "", "directory for the receipts")
	cmd.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, args []string) error {
		list, files, err := s.Courier().ReadEnvelopes(ctx, args, cmp.Or(answers, dirOrParent(args[0])))
		tried := slices.DeleteFunc(slices.Clone(list),
			func(o words.EnvelopeOutcome) bool { return o.Result == words.EnvelopeSkipped })
		if len(tried) == 0 && err == nil {
			err = fault.Refuse(hotline.CodeNotFound, "name the directory, mail or archive that holds them",
				"no envelope is in %s", strings.Join(args, ", "))
		}
		if len(list) == 0 {
			return err
		}
		view := map[string]any{"envelopes": words.JSONValue(list), "answers": append([]string{}, files...)}
		return errors.Join(s.PrintJSONOrSheet(view, func(p *terminal.Sheet) {
			p.WriteIncoming(list, files)
			if s.Profile().Offline() {
				p.Line(p.Say("envelope-next"))
			}
		}), err, refusedEnvelopesError(tried))
	})
	return cmd
}

// dirOrParent returns path if it is a directory, or else its parent.
func dirOrParent(path string) string {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return path
	}
	return filepath.Dir(path)
}

// refusedEnvelopesError returns an error that names the refused envelopes, or nil if there are
// none.
func refusedEnvelopesError(list []words.EnvelopeOutcome) error {
	var names []string
	refused := slices.DeleteFunc(slices.Clone(list), func(o words.EnvelopeOutcome) bool {
		return o.Result != words.EnvelopeRefused && o.Result != words.EnvelopeUnknown
	})
	for _, o := range refused {
		names = append(names, filepath.Base(o.File))
	}
	if len(names) == 0 {
		return nil
	}
	first := refused[0]
	next := "ask the sender to write it again"
	switch {
	case first.Code == hotline.CodeBusy || first.Result == words.EnvelopeUnknown:
		next = "read the same envelopes again in a minute: the log takes each statement once"
	case first.Code == hotline.CodeMalformed || first.Code == hotline.CodeTooLarge:
		next = "do what the line of each file says, or ask the sender to write it again"
	case first.Code == hotline.CodeNotOwed:
		next = "nothing more is to be done: the log has another answer already"
	case first.Code == hotline.CodeStale:
		next = "ask the sender to sign it again"
	}
	if len(names) < len(list) {
		next += "; the others are done"
	}
	return fault.Refuse(first.Code, next, "%d of %d not taken: %s", len(names), len(list),
		prose.Cut(strings.Join(names, ", "), 200))
}

func newEnvelopeStatusCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "status [PARTY]",
		Short: "Show the statements that wait for a receipt and could travel in an envelope",
		Args:  cobra.MaximumNArgs(1),
		RunE: a.WithSession(func(ctx context.Context, s *cli.Session, args []string) error {
			v, err := s.Connection().Status(ctx)
			if err != nil {
				return err
			}
			peers, err := selectLines(v.Peers, args, "see hotline line")
			if err != nil {
				return err
			}
			all := []any{}
			var text strings.Builder
			p := s.NewPrinter(&text)
			for i := range peers {
				if peers[i].Observer {
					continue
				}
				list, err := s.Courier().WaitingFor(ctx, peers[i].Party)
				if err != nil {
					return err
				}
				all = append(all, map[string]any{"party": peers[i].Party, "link": peers[i].Link,
					"waiting": words.JSONValue(list)})
				p.WriteOutgoing(peers[i].Party, list, s.Time())
			}
			return s.PrintJSONOrTextf(all, "%s", text.String())
		}),
	}
}
