package rootkey

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/technician"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/recovery"
	"example.org/hotline/ops/setup"
)

func newRecoverCmd(a *cli.App) *cobra.Command {
	cmd := cli.NewParentCmd("recover", "Do the steps of a recovery from total loss that need the root key or an officer",
		newRecoverSignCmd(a), newRecoverFinishCmd(a), newRecoverExportCmd(a))
	cmd.Long = "A recovery from a reverted snapshot or the loss of all disks begins on a node, with hotlined recover.\n" +
		"That command writes a file, and says when each of these commands is needed."
	return cmd
}

func newRecoverSignCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use: "sign FILE", Short: "Close the lost log with the root key, and open the next generation",
		Args: cobra.ExactArgs(1),
		Long: "Verifies the heads in the file of hotlined recover, and signs a directory that closes the log at\n" +
			"the largest. Each party that has not answered must be confirmed with --absent. An old copy of the\n" +
			"party's folder is first brought up to date from the file. The directory's number advances by 100.",
	}
	names := cmd.Flags().StringSlice("absent", nil,
		"a party that has not answered, and for which we do not wait (repeat)")
	return configureSetupJobCmd(a, cmd, func(c *setup.Ceremony, args []string) (*setup.Changed, error) {
		var absent []hotline.Party
		for _, name := range *names {
			absent = append(absent, hotline.Party(strict.Party(name)))
		}
		return c.CloseLog(args[0], absent)
	})
}

func newRecoverFinishCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use: "finish FILE", Short: "Set the ladder again, and tell the other parties what was lost",
		Args: cobra.ExactArgs(1),
		Long: "For an authority, once the new generation runs. Shows and signs the saved ladders, and\n" +
			"sends each other party a text that names the lost entries. A party is told when it has receipted\n" +
			"the text. FILE keeps the progress: after a failure, run the same command again.",
	}
	p := &prompter{App: a}
	cmd.Flags().BoolVar(&p.yes, "yes", false, "ask nothing")
	cmd.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, args []string) error {
		r, err := recovery.Read(args[0])
		if err != nil {
			return err
		}
		if !s.Self.Has(hotline.Authority) {
			return fault.Refuse(hotline.CodeDenied, "an authority runs hotline recover finish FILE",
				"only an authority finishes a recovery, and %s is none", s.Self.Name)
		}
		own := s.Directory()
		if r.Party != own.Party || own.Generation != max(r.Opened, r.Generation+1) && own.Generation != r.Opened {
			return fault.Refuse(hotline.CodeNeed, "run hotlined recover on the node: it prints the next step",
				"the file is about generation %d of %s, but generation %d of %s runs", r.Generation,
				r.Party, own.Generation, own.Party)
		}
		warnOfReturnedKeys(s, r)
		fmt.Fprint(s.Err, r.DescribeUnsent())
		// An outdated ladder must not prevent telling the other parties about the loss.
		if err := errors.Join(restoreLadders(ctx, s, p, r), reportLostEntries(ctx, s, p, r, args[0])); err != nil {
			return err
		}
		waiting, err := awaitReceiptsOfReport(ctx, s, r)
		if err = errors.Join(err, r.Write(args[0])); err != nil {
			return err
		}
		text := fmt.Sprintf("Generation %d of %s runs. Told: %s. Next: hotline ready\n", own.Generation, own.Party,
			cmp.Or(strings.Join(hotline.Strings(r.Told), " "), "nobody"))
		for _, party := range waiting {
			text += fmt.Sprintf("%s has not confirmed the text: telephone them. hotline show %.12s tells when it arrives.\n",
				party, r.Sent[party])
		}
		return s.PrintJSONOrTextf(map[string]any{"generation": own.Generation, "told": hotline.Strings(r.Told),
			"waiting": hotline.Strings(waiting)}, "%s", text)
	})
	return cmd
}

// warnOfReturnedKeys names the keys that work now, but not by this desk's last directory of the lost
// log. A desk may hold one that the backup, the kit and the folder all lacked.
func warnOfReturnedKeys(s *cli.Session, r *recovery.Record) {
	own := s.Directory()
	var recovered []*hotline.SignedDirectory
	for _, raw := range r.Documents {
		if d, err := hotline.ProveDirectory(raw, s.Documents.Conventions); err == nil && d.Party == own.Party {
			recovered = append(recovered, d)
		}
	}
	if last, holders := ReturnedKeys(own, s.Documents.Of(own.Party), recovered); len(holders) > 0 {
		fmt.Fprintf(s.Err, "WARNING: by directory %d at this desk these keys did not work, and now they do: %s.\n"+
			"If the recovery has undone their removal, run hotline officer suspend NAME now, and remove them again.\n",
			last.Number, strings.Join(holders, ", "))
	}
}

// ReturnedKeys compares own with the desk's last directory of an earlier generation. If the
// recovery knew that directory or a later one, the desk is merely behind, and keys that it lacks
// are new.
func ReturnedKeys(own *hotline.SignedDirectory, atDesk, recovered []*hotline.SignedDirectory) (
	last *hotline.SignedDirectory, holders []string) {
	for _, d := range atDesk {
		if d.Generation < own.Generation {
			last = d
		}
	}
	if last == nil || slices.ContainsFunc(recovered, func(d *hotline.SignedDirectory) bool {
		return d.Generation < own.Generation && (d.Number > last.Number || bytes.Equal(d.Raw, last.Raw))
	}) {
		return nil, nil
	}
	// A desk skips directories, so it may never have seen the keys in use. Assume that they were.
	assumed := *own
	assumed.Number = 0
	return last, ceremony.ReturningKeys([]*hotline.SignedDirectory{&assumed, last}, &own.Directory)
}

// awaitReceiptsOfReport adds to r.Told the parties that receipt the report of the loss, and returns
// the others. It waits only for those whose line is up.
func awaitReceiptsOfReport(ctx context.Context, s *cli.Session, r *recovery.Record) (waiting []hotline.Party, err error) {
	patience, cancel := context.WithTimeout(ctx, technician.TestLineWait)
	defer cancel()
	for {
		status, err := s.Connection().Status(ctx)
		if err != nil {
			return nil, err
		}
		waiting = nil
		for _, party := range slices.Sorted(maps.Keys(r.Sent)) {
			if slices.Contains(r.Told, party) {
				continue
			}
			v, _, err := s.Connection().Find(ctx, r.Sent[party])
			if hotline.CodeOf(err) == hotline.CodeNotFound {
				delete(r.Sent, party) // it was in a log that is lost too, so the next run sends it again
			}
			if err != nil {
				return nil, fmt.Errorf("the text to %s: %w", party, err)
			}
			if len(v.Receipts) > 0 {
				r.Told = append(r.Told, party)
			} else {
				waiting = append(waiting, party)
			}
		}
		mayCome := func(p desk.PeerView) bool { return p.Link == desk.LinkUp && slices.Contains(waiting, p.Party) }
		if !slices.ContainsFunc(status.Peers, mayCome) || !timing.Sleep(patience, hotline.DeskRetry) {
			slices.Sort(r.Told)
			return waiting, ctx.Err()
		}
	}
}

func restoreLadders(ctx context.Context, s *cli.Session, p *prompter, r *recovery.Record) error {
	// Restore the seats' ladders before the party's. Once the party has a ladder, a seat without
	// one would appear to have it too.
	for _, old := range slices.Backward(r.Ladders) {
		l := new(hotline.Ladder)
		if err := hotline.Unmarshal(old.Body, l, len(old.Body)); err != nil {
			return err
		}
		if err := l.Validate(); err != nil {
			return err
		}
		now, err := s.Connection().LadderOf(ctx, old.Seat)
		if err != nil {
			return err
		}
		if now.Number > 0 {
			continue
		}
		var text strings.Builder
		technician.WriteLadder(&text, l, false)
		p.Tell("%s", text.String())
		p.Tell("If a cover or a watch is missing here, enter it again at the desk, under Shift.")
		if err := p.requireConsent("This is the newest ladder that the recovery has found. Do you put it in force again?"); err != nil {
			return err
		}
		m := &compose.Message{Kind: hotline.KindLadder, Status: hotline.Actual, Precedence: hotline.Routine,
			Seats: old.Seat, Body: l}
		if _, err := s.Signer().Deliver(ctx, m); err != nil {
			return fault.Refuse(hotline.CodeOf(err), "an authority submits a current one: hotline ladder submit FILE",
				"the saved ladder is not in force: %v", err)
		}
	}
	return nil
}

func (p *prompter) requireConsent(text string) error {
	yes, err := p.Agree(text)
	if err == nil && !yes {
		return fault.Refuse(fault.CodeStopped, "run the same command again to go on from here", "not confirmed")
	}
	return err
}

// reportLostEntries sends the range of lost log entries to each party that accepts texts and has
// not been sent it yet.
func reportLostEntries(ctx context.Context, s *cli.Session, p *prompter, r *recovery.Record, file string) error {
	own, c := s.Directory(), s.Convention()
	loss := r.String()
	if own.Generation > r.Generation {
		loss = r.DescribeLostEntries(own.Closed.Size)
	}
	text := fmt.Sprintf("%s had to restore its log: %s. Generation %d is in force, and knows none of the earlier "+
		"cases. Please send again what we have not acknowledged, or still have to answer, and each warning "+
		"of an attack that goes on. Do so outside our old cases.",
		own.Party, loss, own.Generation)
	var to []hotline.Party
	for _, m := range c.Parties {
		h := &hotline.Header{Kind: hotline.KindText, Status: hotline.Actual, From: own.Party,
			To: []hotline.Party{m.Party}}
		if m.Party != own.Party && c.Excludes(m.Party, h) == "" && c.Excludes(own.Party, h) == "" &&
			!slices.Contains(r.Told, m.Party) && r.Sent[m.Party] == "" {
			to = append(to, m.Party)
		}
	}
	if len(to) == 0 {
		return nil
	}
	p.Tell("%s", text)
	if err := p.requireConsent("Do you send this text to " + strings.Join(hotline.Strings(to), ", ") + "?"); err != nil {
		return err
	}
	if r.Sent == nil {
		r.Sent = map[hotline.Party]string{}
	}
	var failed error
	for _, party := range to {
		sent, err := s.Signer().Deliver(ctx,
			&compose.Message{Kind: hotline.KindText, Status: hotline.Actual, Precedence: hotline.Priority,
				To: []hotline.Party{party}, Body: &hotline.Note{Language: "en", Text: text}})
		if err != nil {
			failed = errors.Join(failed, fmt.Errorf("%s is not told: %w", party, err))
			continue
		}
		r.Sent[party] = sent.Statement.ID.String()
		if err := r.Write(file); err != nil {
			return err
		}
	}
	return failed
}

func newRecoverExportCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use: "export BACKUP DIR", Short: "Write the log in a backup for auditors", Args: cobra.ExactArgs(2),
		Long: "Writes the entries of a backup to DIR, which must not exist, as hotline export does. It needs no\n" +
			"node and no key, so a closed generation stays open to audits. hotline-audit verifies the signatures.",
		RunE: func(_ *cobra.Command, args []string) error {
			note, err := chain.ReadFile(filepath.Join(args[0], hotline.BackupCheckpoint), tlog.MaxCheckpoint)
			if err != nil {
				return err
			}
			c, err := export.WriteExportFromBackup(args[1], args[0], note)
			if err != nil {
				return err
			}
			told := map[string]any{"dir": args[1], "size": c.Size, "root": words.JSONValue(c.Root)}
			shown, err := technician.DescribeWhatExportShows(args[1], told)
			if err != nil {
				return err
			}
			return a.PrintJSONOrTextf(told, "%s holds %d entries of %s, root %s\n%s", args[1], c.Size, c.Origin,
				hotline.ID(c.Root).Short(), shown)
		},
	}
}
