package gateway

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/enclosed"
	"example.org/hotline/ops/node/internal/group"
)

// dropBox is a location where other programs put files with envelopes: the directory "in", or a
// Maildir.
type dropBox interface {
	// list returns the files that may hold envelopes not yet imported.
	list(now time.Time) ([]inboundFile, error)
	// markImported removes a file from future lists once its envelopes are in the log.
	markImported(f inboundFile) error
	// stopTrackingIfRead reports whether a file that failed to import needs neither a retry nor
	// an alarm. If so, it removes the file from future lists.
	stopTrackingIfRead(a *fileImport) bool
	// saveProcessedFileKeys persists the changes made by markImported and stopTrackingIfRead.
	saveProcessedFileKeys() error
}

// inboundFile is a file found in a dropBox.
type inboundFile struct {
	key      string // stays the same when a mail program renames the file
	name     string // file name relative to the drop box directory
	info     fs.FileInfo
	misnamed error // if set, the file is reported instead of read
}

// inboundDir is the dropBox for the directory "in", which an external program fills.
type inboundDir string

func (d inboundDir) list(time.Time) (list []inboundFile, err error) {
	files, err := os.ReadDir(string(d))
	for _, f := range files {
		name := f.Name()
		if strings.HasPrefix(name, ".") || !strings.Contains(strings.ToLower(name), hotline.EnvelopeSuffix) {
			continue
		}
		info, err := f.Info()
		if err != nil { // the file was just removed
			continue
		}
		file := inboundFile{key: name, name: name, info: info}
		if !strings.EqualFold(filepath.Ext(name), hotline.EnvelopeSuffix) {
			// Not an alarm yet: the external program may be about to rename the file.
			file.misnamed = fmt.Errorf("the name does not end with %s: rename the file", hotline.EnvelopeSuffix)
		}
		list = append(list, file)
	}
	return list, err
}

func (d inboundDir) markImported(f inboundFile) error {
	return os.Remove(filepath.Join(string(d), f.name))
}
func (inboundDir) stopTrackingIfRead(*fileImport) bool { return false }
func (inboundDir) saveProcessedFileKeys() error        { return nil }

// fileTracker schedules the import of the files in a dropBox. A file that fails stays there without
// blocking the others, and is retried when it changes or with exponential backoff.
type fileTracker struct {
	dropBox
	dir         string
	alarmPrefix string // opening words of the alarm about stuck files
	// closing words of the alarm about stuck files, before the directory name
	advice string
	parser *fileParser
	stuck  map[string]*fileImport // files that failed to import, by key
}

// fileImport is the import state of one file.
type fileImport struct {
	inboundFile // the file as it was listed before being read
	content     enclosed.Content
	second      *secondTry // nil for an ordinary file
	err         error      // nil if the file was imported
	since, next time.Time
	logged      bool
	alarmed     bool // an alarm has reported a permanent failure
}

// isPermanentFailure reports whether err is the file's fault, as opposed to a failure of this node
// or group.
func isPermanentFailure(err error) bool {
	return !group.IsTransient(err) && hotline.CodeOf(err) != hotline.CodeInternal
}

// readNextImportBatch reads the next files that are due, new ones first, and reports whether more
// are due.
func (d *fileTracker) readNextImportBatch(ctx context.Context, now time.Time) (list []*fileImport, more bool, err error) {
	defer d.parser.rest()
	due, err := d.filesDueForImport(now)
	envelopes := 0
	for i, a := range due {
		if envelopes >= batchSize || i == maxFiles {
			return list, true, err
		}
		ordinary := a.second == nil
		if a.content = (enclosed.Content{None: a.misnamed}); a.misnamed == nil {
			a.content = d.parser.read(ctx, filepath.Join(d.dir, a.name), a)
		}
		envelopes += len(a.content.Envelopes)
		if list = due[:i+1]; ordinary && a.second != nil {
			return list, true, err // what has been read must not wait for further hard files
		}
	}
	return list, false, err
}

// filesDueForImport returns the files to read now, and forgets files that are gone.
func (d *fileTracker) filesDueForImport(now time.Time) (list []*fileImport, err error) {
	files, err := d.list(now)
	there := make(map[string]*fileImport, len(d.stuck))
	for _, f := range files {
		a := d.stuck[f.key]
		if a == nil || a.info.Size() != f.info.Size() || !a.info.ModTime().Equal(f.info.ModTime()) {
			list = append(list, &fileImport{inboundFile: f, since: now})
			continue
		}
		there[f.key] = a
		if a.name != f.name || !now.Before(a.next) {
			a.inboundFile = f
			if now.Before(a.next) {
				a.next = now
			}
			list = append(list, a)
		}
	}
	d.stuck = there
	if errors.Is(err, fs.ErrNotExist) {
		err = fmt.Errorf("%w: make the directory, or correct hotlined.toml", err)
	}
	slices.SortStableFunc(list, func(a, b *fileImport) int { return a.next.Compare(b.next) })
	return list, err
}

// recordResult marks a file as imported, or schedules its retry. It reports whether the caller
// should log the failure, which happens once per file.
func (d *fileTracker) recordResult(a *fileImport, now time.Time) (shouldLog bool) {
	defer func() { a.content = enclosed.Content{} }()
	if a.err == nil {
		a.err = d.markImported(a.inboundFile)
	}
	if a.err == nil || isPermanentFailure(a.err) && d.stopTrackingIfRead(a) {
		delete(d.stuck, a.key)
		return a.err != nil && a.content.None == nil && !a.logged
	}
	waited := now.Sub(a.since)
	wait := max(waited, pollInterval)
	if group.IsTransient(a.err) {
		// retry often, so the import follows soon after the group recovers
		wait = min(wait, gracePeriod)
	}
	if errors.Is(a.err, errSecondTry) {
		wait = pollInterval
	}
	a.next = now.Add(wait)
	d.stuck[a.key] = a
	shouldLog = !a.logged && waited >= gracePeriod
	a.logged = a.logged || shouldLog
	return shouldLog
}

// maxReasons limits how many files an alarm names.
const maxReasons = 3

// stuckFilesError returns an error that names the oldest files still failing after gracePeriod, or
// nil if there are none.
func (d *fileTracker) stuckFilesError(now time.Time) error {
	stuck := slices.DeleteFunc(slices.Collect(maps.Values(d.stuck)),
		func(a *fileImport) bool { return now.Sub(a.since) < gracePeriod })
	if len(stuck) == 0 {
		return nil
	}
	slices.SortFunc(stuck, func(a, b *fileImport) int {
		return cmp.Or(a.since.Compare(b.since), cmp.Compare(a.name, b.name))
	})
	for _, a := range stuck {
		a.alarmed = isPermanentFailure(a.err)
	}
	var reasons []string
	for _, a := range stuck[:min(len(stuck), maxReasons)] {
		reasons = append(reasons, a.name+": "+a.err.Error())
	}
	return fmt.Errorf("%d %s: %s; %s %s", len(stuck), d.alarmPrefix, strings.Join(reasons, "; "), d.advice, d.dir)
}

// mostUrgentPrecedence returns the most urgent precedence among the file's envelopes.
func (a *fileImport) mostUrgentPrecedence() hotline.Precedence {
	highest := hotline.Routine + 1
	for _, raw := range a.content.Envelopes {
		if e, err := hotline.ParseEnvelope(raw); err == nil {
			highest = min(highest, e.Head.Precedence)
		}
	}
	return highest
}
