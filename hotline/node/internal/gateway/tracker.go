package gateway

import (
	"cmp"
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
	"example.org/hotline/hotline/node/internal/group"
	"example.org/hotline/ops/enclosed"
)

// dropBox is a place where others put files with envelopes: the directory "in", or a Maildir.
type dropBox interface {
	// list returns the files that may hold envelopes which are not taken yet.
	list() ([]droppedFile, error)
	// putAway keeps a file off the list after the log has its envelopes.
	markImported(f droppedFile) error
	// dismiss reports whether a file that cannot be taken needs neither a retry nor an alarm, and
	// then keeps it off the list.
	dismiss(a *arrival) bool
	// flush saves what putAway and dismiss have changed.
	flush() error
}

// droppedFile is a file of a drop box.
type droppedFile struct {
	key      string // stays the same when a mail program renames the file
	name     string // relative to the directory of the drop box
	info     fs.FileInfo
	misnamed error // not nil: the file is reported instead of read
}

// inDir is the directory that a gateway's program fills.
type inDir string

func (d inDir) list() (list []droppedFile, err error) {
	files, err := os.ReadDir(string(d))
	for _, f := range files {
		name := f.Name()
		if strings.HasPrefix(name, ".") || !strings.Contains(strings.ToLower(name), hotline.EnvelopeSuffix) {
			continue
		}
		info, err := f.Info()
		if err != nil { // just removed
			continue
		}
		file := droppedFile{key: name, name: name, info: info}
		if !strings.EqualFold(filepath.Ext(name), hotline.EnvelopeSuffix) {
			// the program may be about to rename it
			file.misnamed = fmt.Errorf("the name does not end with %s: rename the file", hotline.EnvelopeSuffix)
		}
		list = append(list, file)
	}
	return list, err
}

func (d inDir) markImported(f droppedFile) error { return os.Remove(filepath.Join(string(d), f.name)) }
func (inDir) dismiss(*arrival) bool              { return false }
func (inDir) flush() error                       { return nil }

// arrivals tracks the files of a drop box. A file that cannot be taken stays there and blocks no
// other. It is read again when it changes, or after as long as it has already waited.
type fileTracker struct {
	dropBox
	dir         string
	alarmPrefix string              // begins the alarm about files that stay
	advice      string              // ends this alarm, before the directory
	stuck       map[string]*arrival // files that stay, by key
}

// arrival is a file with envelopes.
type arrival struct {
	droppedFile // as listed before the file was read
	content     enclosed.Content
	err         error // nil: taken
	since, next time.Time
	logged      bool
	alarmed     bool // an alarm has reported a final failure
}

// final reports whether err is a verdict on a file, as opposed to a failure of this node or group.
func isPermanent(err error) bool {
	return !group.Transient(err) && hotline.CodeOf(err) != hotline.CodeInternal
}

// readBatch returns the next files, and reports whether more are due. New files come first.
func (d *fileTracker) readBatch(now time.Time) (list []*arrival, more bool, err error) {
	due, err := d.dueFiles(now)
	envelopes := 0
	for i, a := range due {
		if envelopes >= batchSize || i == maxFiles {
			return list, true, err
		}
		if a.content = (enclosed.Content{None: a.misnamed}); a.misnamed == nil {
			a.content = enclosed.Read(filepath.Join(d.dir, a.name))
		}
		envelopes += len(a.content.Envelopes)
		list = due[:i+1]
	}
	return list, false, err
}

// dueFiles returns the files to read now, and forgets files that are gone.
func (d *fileTracker) dueFiles(now time.Time) (list []*arrival, err error) {
	files, err := d.list()
	there := make(map[string]*arrival, len(d.stuck))
	for _, f := range files {
		a := d.stuck[f.key]
		if a == nil || a.info.Size() != f.info.Size() || !a.info.ModTime().Equal(f.info.ModTime()) {
			list = append(list, &arrival{droppedFile: f, since: now})
			continue
		}
		there[f.key] = a
		if a.name != f.name || !now.Before(a.next) {
			a.droppedFile = f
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
	slices.SortStableFunc(list, func(a, b *arrival) int { return a.next.Compare(b.next) })
	return list, err
}

// recordResult puts a taken file away, and keeps any other one for a later attempt. report reports whether
// the log must name a file that stays.
func (d *fileTracker) recordResult(a *arrival, now time.Time) (report bool) {
	defer func() { a.content = enclosed.Content{} }()
	if a.err == nil {
		a.err = d.markImported(a.droppedFile)
	}
	if a.err == nil || isPermanent(a.err) && d.dismiss(a) {
		delete(d.stuck, a.key)
		return a.err != nil && a.content.None == nil && !a.logged
	}
	waited := now.Sub(a.since)
	wait := max(waited, pollInterval)
	if group.Transient(a.err) { // the group takes the envelope as soon as it can
		wait = min(wait, gracePeriod)
	}
	a.next = now.Add(wait)
	d.stuck[a.key] = a
	report = !a.logged && waited >= gracePeriod
	a.logged = a.logged || report
	return report
}

// maxReasons bounds the files that an alarm names.
const maxReasons = 3

// stuckFilesError returns an error about the files that have waited for longer than an arrival takes. It
// mailNames the oldest ones.
func (d *fileTracker) stuckFilesError(now time.Time) error {
	stuck := slices.DeleteFunc(slices.Collect(maps.Values(d.stuck)),
		func(a *arrival) bool { return now.Sub(a.since) < gracePeriod })
	if len(stuck) == 0 {
		return nil
	}
	slices.SortFunc(stuck, func(a, b *arrival) int {
		return cmp.Or(a.since.Compare(b.since), cmp.Compare(a.name, b.name))
	})
	for _, a := range stuck {
		a.alarmed = isPermanent(a.err)
	}
	var reasons []string
	for _, a := range stuck[:min(len(stuck), maxReasons)] {
		reasons = append(reasons, a.name+": "+a.err.Error())
	}
	return fmt.Errorf("%d %s: %s; %s %s", len(stuck), d.alarmPrefix, strings.Join(reasons, "; "), d.advice, d.dir)
}

// precedence returns the highest of the envelopes in a file.
func (a *arrival) precedence() hotline.Precedence {
	highest := hotline.Routine + 1
	for _, raw := range a.content.Envelopes {
		if e, err := hotline.ParseEnvelope(raw); err == nil {
			highest = min(highest, e.Head.Precedence)
		}
	}
	return highest
}
