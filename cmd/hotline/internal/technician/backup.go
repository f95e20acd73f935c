package technician

import (
	"context"
	"fmt"
	"io"
	"path/filepath"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/words"
	"example.org/hotline/ops/party/ceremony"
)

// newBackupCmd returns the command that fetches a backup, from which a party that has lost its
// disks can be restored.
func newBackupCmd(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "backup DIR",
		Short: "Fetch a backup of the group's log and state while it runs",
		Long: "Fetches every entry and the open state from a running node, checks that the log key signed both, and writes them with the\n" +
			"documents to DIR, which must not exist. No key is in it: keep the key directories of the nodes apart from it. hotlined restore\n" +
			"makes a data directory from it.\n\n" +
			"A node that cannot sign, or has no leader, gives a backup too. The command then writes it, says so, and fails.\n\n" +
			previousHelp + "\n\n" +
			"The files that follow evidence are left out. With --files, for an authority, they go to DIR/files: after a restore,\n" +
			"hotline envelope read DIR/files gives them to the group.",
		Args: cobra.ExactArgs(1),
	}
	files := cmd.Flags().Bool("files", false, "the files that follow evidence too, also the old ones")
	previous := addPreviousFlag(cmd)
	cmd.RunE = a.WithSession(func(ctx context.Context, s *cli.Session, args []string) error {
		b, err := fetchBackup(ctx, s, args[0], previous)
		if err != nil {
			return err
		}
		previousFiles := ""
		if previous.dir != "" {
			previousFiles = filepath.Join(previous.dir, "files")
		}
		kept, left, err := s.Courier().BackUpNewFiles(ctx, filepath.Join(args[0], "files"), previousFiles, *files)
		if err != nil && *files {
			return fmt.Errorf("%s is whole, but without files: %w", args[0], err)
		}
		if stale := desk.StaleAnswer(ctx); stale != nil && stale.AsOf == 0 {
			return fault.Refuse(hotline.CodeBehind, "keep it, and run hotline ready",
				"%s is written, and hotlined recover can read it, but it is the log of a node that cannot sign (%s)",
				args[0], prose.OneLine(stale.Node))
		}
		if err := checkCopyIsCurrent(ctx, args[0]); err != nil {
			return err
		}
		told := map[string]any{"dir": args[0], "size": b.Size, "root": words.JSONValue(b.Root), "files": len(kept),
			"reused": previous.reused}
		return s.PrintJSONOrText(told, func(w io.Writer) {
			fmt.Fprintf(w, "%s holds %d entries of %s and the state behind them, root %s\n", args[0],
				b.Size, b.Party, hotline.ID(b.Root).Short())
			previous.printReusedEntryCount(w, b.Size)
			if len(kept) > 0 {
				fmt.Fprintf(w, "files that follow evidence: %d in %s\n", len(kept), filepath.Join(args[0], "files"))
			}
			if err != nil {
				// Listing files fails for technicians, who may not do so.
				fmt.Fprintln(w, "files that follow evidence are not in it: an authority can add them with --files")
			} else if len(left) > 0 {
				fmt.Fprintf(w, "files that follow evidence and are not in it: %d; --files adds each that has arrived in full\n",
					len(left))
			}
		})
	})
	return cmd
}

func fetchBackup(ctx context.Context, s *cli.Session, dir string, previous *previousLog) (*hotline.Backup, error) {
	// This desk may hold a document that the group has refused.
	accepted, err := s.Connection().FetchGroupDocuments(ctx)
	if err != nil {
		return nil, err
	}
	documents := map[string][]byte{}
	for _, raw := range accepted {
		name, err := ceremony.DocumentName(raw)
		if err != nil {
			return nil, err
		}
		documents[name] = raw
	}
	return s.Client.IncrementalBackup(ctx, dir, s.Directory().Log, documents, func(w *tlog.ArchiveWriter) error {
		return previous.copyEntries(ctx, s, w)
	})
}
