package network

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/testnet/invariants"
)

// Export writes a full export of the party's log to the new directory outDir and returns its
// entries. The node of the party's auditor gives the log.
func (p *Party) Export(ctx context.Context, outDir string) ([][]byte, error) {
	return ExportLogAs(ctx, p, p.Officer("U1"), outDir)
}

// ExportLogAs is Party.Export with the log that this officer's node gives.
func ExportLogAs(ctx context.Context, p *Party, auditor *Officer, outDir string) (entries [][]byte, err error) {
	var checkpoint, cosigned []byte
	err = auditor.Stream(ctx, &desk.Request{Export: &desk.ExportRequest{}}, func(r *desk.Reply) error {
		if r.Export == nil || r.Export.From != uint64(len(entries)) {
			return fmt.Errorf("%w: an export that does not follow on", desk.ErrAnswer)
		}
		entries, checkpoint, cosigned = append(entries, r.Export.Entries...), r.Export.Checkpoint, r.Export.Cosigned
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("export of %s: %w", p.Code, err)
	}
	tmp, err := os.MkdirTemp(p.dir, "export-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(tmp)
	store, err := tlog.Open(filepath.Join(tmp, "log"))
	if err != nil {
		return nil, err
	}
	defer store.Close()
	if err := store.Append(entries...); err != nil {
		return nil, fmt.Errorf("export of %s: %w", p.Code, err)
	}
	if err := os.MkdirAll(filepath.Dir(outDir), 0o700); err != nil {
		return nil, err
	}
	return entries, export.WriteFullExport(outDir, store, checkpoint, cosigned)
}

// ExportAndAudit exports the log of every node into dir, checks that the nodes of a party agree,
// audits all logs, and returns the longest log of each party. All exports must be of one moment:
// otherwise a statement sent after the peer's export would seem lost.
func (w *Network) ExportAndAudit(ctx context.Context, dir string) (invariants.Logs, error) {
	defer os.RemoveAll(dir)
	ctx, cancel := context.WithTimeoutCause(ctx, WaitLimit, errors.New("the logs grow without an end"))
	defer cancel()
	for {
		all, dirs, err := w.exportAll(ctx, dir)
		if err != nil {
			return nil, err
		}
		grown := false
		err = w.AwaitEachStatus(ctx, "%s says how long its log is", func(p *Party, s *desk.StatusView) error {
			grown = grown || s.Size > uint64(len(all[p.Code]))
			return nil
		})
		if err != nil {
			return nil, err
		}
		if !grown {
			return all, w.AuditExports(ctx, dirs)
		}
		if err := os.RemoveAll(dir); err != nil {
			return nil, err
		}
	}
}

// exportAll returns the longest log of each party, and the directories of these exports.
func (w *Network) exportAll(ctx context.Context, dir string) (all invariants.Logs, dirs []string, err error) {
	all, longest := invariants.Logs{}, map[hotline.Party]string{}
	for _, p := range w.Parties {
		for _, n := range p.Nodes {
			at := filepath.Join(dir, n.Name)
			var entries [][]byte
			err := PollUntil(ctx, "the log of "+n.Name+" is exported", func() (err error) {
				// The export is retried, because a node on a busy machine may not answer in time.
				entries, err = ExportLog(ctx, n, at)
				return err
			})
			if err != nil {
				return nil, nil, err
			}
			log, err := invariants.ReadLog(entries)
			if err == nil {
				err = invariants.CheckAgreement(all[p.Code], log)
			}
			if err != nil {
				return nil, nil, fmt.Errorf("log of %s: %w", n.Name, err)
			}
			if len(log) > len(all[p.Code]) {
				all[p.Code], longest[p.Code] = log, at
			}
		}
	}
	return all, slices.Sorted(maps.Values(longest)), nil
}

// ExportLog writes a full export of the log from this node alone.
func ExportLog(ctx context.Context, n *Node, dir string) ([][]byte, error) {
	auditor := CloneConnectedTo(n.party.Officer("U1"), n)
	defer Disconnect(auditor)
	return ExportLogAs(ctx, n.party, auditor, dir)
}

// AuditExports audits exports. A broken rule or proof is an error; a lapse is not, since officers
// may stay silent.
func (w *Network) AuditExports(ctx context.Context, dirs []string) error {
	found, err := audit.Replay(ctx, dirs, audit.Options{Convention: w.Documents.Convention().ID, TempDir: w.Dir})
	if err != nil {
		return fmt.Errorf("audit: %w", err)
	}
	defer found.Close()
	var broken []error
	for _, o := range found.Observations {
		if o.Class == audit.Protocol {
			broken = append(broken, fmt.Errorf("the auditor observes %s in entry %d of %s: %s", o.Code,
				o.Entry, o.Party, o.Text))
		}
	}
	return errors.Join(broken...)
}
