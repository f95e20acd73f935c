package technician

import (
	"context"
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/ops/party/instrument"
)

const previousHelp = "With --previous only new entries are fetched. The others come from an earlier backup or full\n" +
	"export, and are verified again. DIR is complete by itself, and the earlier directory is unchanged."

// previousLog is an earlier backup or full export, whose entries need not be fetched again.
type previousLog struct {
	dir    string // the earlier export given with --previous, if any
	reused uint64 // number of entries reused from the earlier export
}

func addPreviousFlag(cmd *cobra.Command) *previousLog {
	p := new(previousLog)
	cmd.Flags().StringVar(&p.dir, "previous", "", "an earlier backup or full export: fetch only what is new")
	return p
}

// copyEntries copies the undamaged entries of the earlier directory to w.
func (p *previousLog) copyEntries(ctx context.Context, s *cli.Session, w *tlog.ArchiveWriter) error {
	if p.dir == "" {
		return nil
	}
	if instrument.IsBackupOfAnotherConvention(p.dir, s.Documents.Convention().ID) {
		return fmt.Errorf("--previous: %s is a backup of another convention: name one of this convention, "+
			"or leave out the option", p.dir)
	}
	own := s.Directory()
	damage, err := w.Reuse(ctx, p.dir, tlog.Origin(string(own.Party), own.Generation))
	if err != nil {
		return fmt.Errorf("--previous: %w; without the option the whole log is fetched", err)
	}
	p.reused = w.Size()
	if damage != nil {
		s.Warn(fmt.Errorf("%w; entries from %d on are fetched again. Check that disk: "+
			"older directories may share the file", damage, p.reused))
	}
	return nil
}

// printReusedEntryCount prints how many of the log's entries came from the earlier export instead
// of a node.
func (p *previousLog) printReusedEntryCount(w io.Writer, logSize uint64) {
	if p.dir != "" {
		fmt.Fprintf(w, "%d entries are from %s (only full blocks of 256 are reused), %d were fetched; all are verified\n",
			p.reused, p.dir, logSize-p.reused)
	}
}
