package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit"
)

// auditDutyRecord returns the duties of a party in a period, by an audit of our log.
func (s *session) auditDutyRecord(ctx context.Context, of hotline.Party,
	from, until hotline.Time) (list *hotline.Record, err error) {
	tmp, err := os.MkdirTemp("", "hotline-record-")
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(tmp)) }()
	dir := filepath.Join(tmp, "export")
	write := func(full, dir string) error { return audit.WritePair(full, dir, of) }
	if of == s.Party() {
		// Audit the whole log, which also holds the reasons that we gave for being late.
		write = nil
	}
	if _, _, err := s.exportLog(ctx, dir, new(previousLog), write); err != nil {
		return nil, err
	}
	report, err := audit.Replay(ctx, []string{dir}, audit.Options{Convention: s.Convention().ID, TempDir: tmp})
	if err != nil {
		return nil, err
	}
	list, err = report.Record(of, from, until)
	return list, errors.Join(err, report.Close())
}
