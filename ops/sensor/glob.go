package sensor

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

const (
	// MaxFiles limits the files of one pattern that are followed at a time.
	MaxFiles = 64
	// freshFor is the maximum age of the files that are read when a pattern is first followed.
	freshFor = time.Hour
)

// directives matches the directives of strftime(3). Sensors name files by time with them.
var directives = regexp.MustCompile(`%[a-zA-Z]`)

// isGlobPattern reports whether a path names many files: with the wildcards of a shell, or with
// directives of strftime.
func isGlobPattern(path string) bool {
	return strings.ContainsAny(path, "*?[") || directives.MatchString(path)
}

// tailer reads the lines appended to one file (fileTailer) or to all files that match a pattern
// (globTailer).
type tailer interface {
	startWithoutSavedPosition(now time.Time) error
	read(maxBytes int64, take lineSink) (more bool, err error)
	readOffsets() tailState
	resume(p tailState) error
	takeLineLossCount() int           // times that lines may have been lost since the last call
	hasCurrentFile() bool             // whether a file is open, and the sensor's path names one
	lostFiles() []string              // of several files, those that left while the sensor wrote them
	followed() map[string]*fileTailer // by the name that marks their lines
	close()
}

// tailState is the saved state of a tailer: its position in a single file, or in each file of a
// pattern.
type tailState struct {
	Position Position            `json:"position"`
	Files    map[string]Position `json:"files,omitempty"`
	// Begun and Written are those of [writtenFiles].
	Begun   time.Time `json:"begun,omitzero"`
	Written []string  `json:"written,omitempty"`
}

func (p tailState) equal(q tailState) bool {
	return p.Position == q.Position && maps.Equal(p.Files, q.Files) && slices.Equal(p.Written, q.Written)
}

// globTailer tails all files that match a glob, such as per-thread or timestamped logs. It
// assumes that rotation never renames them.
type globTailer struct {
	globs []string
	files map[string]*fileTailer
	since time.Time // a file modified after this is new, unless it is already in files
	// removed is the last change of the newest file that has vanished. If no other has changed
	// since, it was the one that the sensor writes.
	removed time.Time
	written writtenFiles
}

func newGlobTailer(paths ...string) *globTailer {
	p := &globTailer{files: map[string]*fileTailer{}}
	for _, path := range paths {
		p.globs = append(p.globs, directives.ReplaceAllString(path, "*"))
	}
	return p
}

// newThreadFilesTailer returns a tailer for the files that Suricata's threads write in place of
// path, such as eve.1.json and eve.2.json for eve.json. It returns nil if path itself exists, or if
// there is no such file.
func newThreadFilesTailer(path string) *globTailer {
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	ext := filepath.Ext(path)
	p := newGlobTailer(path, strings.TrimSuffix(path, ext)+".[0-9]*"+ext)
	if found, err := p.filesChangedSince(time.Time{}); err != nil || len(found) == 0 {
		return nil
	}
	return p
}

// startWithoutSavedPosition selects the files that a new feed reads: those modified within
// freshFor, or else the newest one.
func (p *globTailer) startWithoutSavedPosition(now time.Time) error {
	if !p.since.IsZero() {
		return nil
	}
	p.since = now.Add(-freshFor)
	found, err := p.filesChangedSince(time.Time{})
	if n := len(found); n > 0 && !found[n-1].changed.After(p.since) {
		p.since = found[n-1].changed.Add(-1)
	}
	return err
}

// fileWithModTime is a file with the time of its last change.
type fileWithModTime struct {
	name    string
	changed time.Time
}

// filesChangedSince returns the files that changed after a time, the oldest first.
func (p *globTailer) filesChangedSince(after time.Time) (found []fileWithModTime, err error) {
	var names []string
	for _, glob := range p.globs {
		list, err := filepath.Glob(glob)
		if err != nil {
			return nil, fmt.Errorf("sensor feed: %w", err)
		}
		names = append(names, list...)
	}
	for _, name := range names {
		if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() && info.ModTime().After(after) {
			found = append(found, fileWithModTime{name, info.ModTime()})
		}
	}
	slices.SortFunc(found, func(a, b fileWithModTime) int { return a.changed.Compare(b.changed) })
	return found, nil
}

// read calls take for each new line of every matching file, including files that have just
// appeared. Beyond MaxFiles files it stops following the least recently modified one.
func (p *globTailer) read(maxBytes int64, take lineSink) (more bool, err error) {
	found, err := p.filesChangedSince(time.Time{})
	if err != nil {
		return false, err
	}
	p.written.note(found, p.since)
	for _, m := range found {
		if p.files[m.name] == nil && m.changed.After(p.since) {
			p.files[m.name] = newFileTailer(m.name)
			p.files[m.name].alone = true
		}
	}
	for _, name := range slices.Sorted(maps.Keys(p.files)) {
		again, failed := p.files[name].read(maxBytes/int64(len(p.files))+1, take)
		more, err = more || again, errors.Join(err, failed)
		if _, gone := os.Stat(name); !again && errors.Is(gone, fs.ErrNotExist) {
			if info, err := p.files[name].file.Stat(); err == nil && info.ModTime().After(p.removed) {
				p.removed = info.ModTime()
			}
			p.files[name].close()
			delete(p.files, name)
			take(fileEnds, []byte(name))
		}
	}
	for len(p.files) > MaxFiles && !more {
		p.dropOldestFile(take)
	}
	return more, err
}

// dropOldestFile stops following the file with the oldest change. Only files with a later change
// are new from then on.
func (p *globTailer) dropOldestFile(take lineSink) {
	oldest, at := "", time.Time{}
	for name := range p.files {
		changed := time.Time{}
		if info, err := os.Stat(name); err == nil {
			changed = info.ModTime()
		}
		if oldest == "" || changed.Before(at) {
			oldest, at = name, changed
		}
	}
	p.files[oldest].close()
	delete(p.files, oldest)
	delete(p.written.names, oldest)
	take(fileEnds, []byte(oldest))
	if at.After(p.since) {
		p.since = at
	}
}

func (p *globTailer) readOffsets() tailState {
	list := tailState{Position: Position{Since: p.since}, Files: map[string]Position{},
		Begun: p.written.begun, Written: slices.Sorted(maps.Keys(p.written.names))}
	for name, f := range p.files {
		list.Files[name] = f.position()
	}
	return list
}

// resume restores saved positions. A file that has vanished does not count as a gap, since sensors
// remove old files.
func (p *globTailer) resume(old tailState) error {
	p.since = old.Position.Since
	p.written.resume(old)
	for name, place := range old.Files {
		f := newFileTailer(name)
		f.alone = true
		if _, err := os.Stat(name); errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err := f.resume(tailState{Position: place}); err != nil {
			return err
		}
		p.files[name] = f
	}
	return nil
}

func (p *globTailer) lostFiles() []string { return p.written.lost() }

func (p *globTailer) followed() map[string]*fileTailer { return p.files }

func (p *globTailer) takeLineLossCount() (n int) {
	for _, f := range p.files {
		n += f.takeLineLossCount()
	}
	return n
}

// hasCurrentFile reports whether a matching file is open that is no older than those that vanished.
func (p *globTailer) hasCurrentFile() bool {
	for name, f := range p.files {
		if info, err := os.Stat(name); err == nil && f.file != nil && !info.ModTime().Before(p.removed) {
			return true
		}
	}
	return false
}

func (p *globTailer) close() {
	for _, f := range p.files {
		f.close()
	}
}
