package technician

import (
	"context"
	"errors"
	"os"
	"path/filepath"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
	"example.org/hotline/hotline/audit/export"
	"example.org/hotline/hotline/audit/tally"
)

// AuditDutyHistory returns the duties of a party in a period, by an audit of our log.
func AuditDutyHistory(ctx context.Context, s *cli.Session, party hotline.Party,
	from, until hotline.Time) (history *hotline.Record, err error) {
	tmp, err := os.MkdirTemp("", "hotline-record-")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(tmp)) }()
	dir := filepath.Join(tmp, "export")
	write := func(full, dir string) error { return export.WritePairExport(full, dir, party) }
	if party == s.Party() {
		// Audit the whole log, which also holds the reasons that we gave for being late.
		write = nil
	}
	if _, err := exportLog(ctx, s, dir, new(previousLog), write); err != nil {
		return nil, err
	}
	report, err := audit.Replay(ctx, []string{dir}, audit.Options{Convention: s.Convention().ID, TempDir: tmp})
	if err != nil {
		return nil, err
	}
	history, err = tally.NewRecord(report, party, from, until)
	return history, errors.Join(err, report.Close())
}
