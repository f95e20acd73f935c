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
	// MaxFiles bounds the files of one pattern that are followed at a time.
	MaxFiles = 64
	// freshFor is the greatest age of a file that a new pattern reads.
	freshFor = time.Hour
)

// directives matches the directives of strftime(3). Sensors name files by time with them.
var directives = regexp.MustCompile(`%[a-zA-Z]`)

// isPattern reports whether a path names many files: with the wildcards of a shell, or with
// directives of strftime.
func isPattern(path string) bool {
	return strings.ContainsAny(path, "*?[") || directives.MatchString(path)
}

// tail is a place in one growing file, or in several.
type tail interface {
	begin(now time.Time) error
	read(most int64, take func(line []byte, long bool)) (more bool, err error)
	places() places
	resume(p places) error
	missed() int // number of gaps since the last call
	living() bool
	close()
}

// places is the state of a tail: the position in a single file, or the positions in the files of a
// pattern.
type places struct {
	Position Position            `json:"position"`
	Files    map[string]Position `json:"files,omitempty"`
}

func (p places) equal(q places) bool { return p.Position == q.Position && maps.Equal(p.Files, q.Files) }

// pattern follows all files with names of a pattern: files of several threads, or files that a
// sensor names by time. No rotation renames them.
type pattern struct {
	globs []string
	files map[string]*follower
	since time.Time // a file with a later change is new, unless files has it
}

func newPattern(paths ...string) *pattern {
	p := &pattern{files: map[string]*follower{}}
	for _, path := range paths {
		p.globs = append(p.globs, directives.ReplaceAllString(path, "*"))
	}
	return p
}

// threadsOf returns the pattern for the files that Suricata's threads write in place of path, such
// as eve.1.json and eve.2.json for eve.json. It returns nil if path itself exists, or if there is
// no such file.
func threadsOf(path string) *pattern {
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	ext := filepath.Ext(path)
	p := newPattern(path, strings.TrimSuffix(path, ext)+".[0-9]*"+ext)
	if found, err := p.changed(time.Time{}); err != nil || len(found) == 0 {
		return nil
	}
	return p
}

// begin starts with the files that have changed in the last hour, or with the newest one.
func (p *pattern) begin(now time.Time) error {
	if !p.since.IsZero() {
		return nil
	}
	p.since = now.Add(-freshFor)
	found, err := p.changed(time.Time{})
	if n := len(found); n > 0 && !found[n-1].changed.After(p.since) {
		p.since = found[n-1].changed.Add(-1)
	}
	return err
}

// matching is a file that the pattern names.
type matching struct {
	name    string
	changed time.Time
}

// changed returns the files that changed after a time, the oldest first.
func (p *pattern) changed(after time.Time) (found []matching, err error) {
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
			found = append(found, matching{name, info.ModTime()})
		}
	}
	slices.SortFunc(found, func(a, b matching) int { return a.changed.Compare(b.changed) })
	return found, nil
}

// read passes the added lines of every file to take, also of new files. Beyond MaxFiles it stops
// following the file with the oldest change.
func (p *pattern) read(most int64, take func(line []byte, long bool)) (more bool, err error) {
	found, err := p.changed(p.since)
	if err != nil {
		return false, err
	}
	for _, m := range found {
		if p.files[m.name] == nil {
			p.files[m.name] = newFollower(m.name)
			p.files[m.name].alone = true
		}
	}
	for _, name := range slices.Sorted(maps.Keys(p.files)) {
		again, failed := p.files[name].read(most/int64(len(p.files))+1, take)
		more, err = more || again, errors.Join(err, failed)
		if _, gone := os.Stat(name); !again && errors.Is(gone, fs.ErrNotExist) {
			p.files[name].close() // the sensor removed the finished file
			delete(p.files, name)
		}
	}
	for len(p.files) > MaxFiles && !more {
		p.leaveOldest()
	}
	return more, err
}

// leaveOldest stops following the file with the oldest change. Only files with a later change are
// new from then on.
func (p *pattern) leaveOldest() {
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
	if at.After(p.since) {
		p.since = at
	}
}

func (p *pattern) places() places {
	list := places{Position: Position{Since: p.since}, Files: map[string]Position{}}
	for name, f := range p.files {
		list.Files[name] = f.position()
	}
	return list
}

// resume continues in the files of a stopped feed. A file that has vanished since is no gap:
// sensors remove old files.
func (p *pattern) resume(old places) error {
	p.since = old.Position.Since
	for name, place := range old.Files {
		f := newFollower(name)
		f.alone = true
		if _, err := os.Stat(name); errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err := f.resume(places{Position: place}); err != nil {
			return err
		}
		p.files[name] = f
	}
	return nil
}

func (p *pattern) missed() (n int) {
	for _, f := range p.files {
		n += f.missed()
	}
	return n
}

// living reports whether a file is open.
func (p *pattern) living() bool {
	for _, f := range p.files {
		if f.living() {
			return true
		}
	}
	return false
}

func (p *pattern) close() {
	for _, f := range p.files {
		f.close()
	}
}
