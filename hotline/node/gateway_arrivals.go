package node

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
	"example.org/hotline/ops/enclosed"
)

// dropBox is a place where others put files with envelopes: the directory "in", or a Maildir.
type dropBox interface {
	// list returns the files that may hold envelopes which are not taken yet.
	list() ([]droppedFile, error)
	// putAway keeps a file off the list after the log has its envelopes.
	putAway(f droppedFile) error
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

func (d inDir) putAway(f droppedFile) error { return os.Remove(filepath.Join(string(d), f.name)) }
func (inDir) dismiss(*arrival) bool         { return false }
func (inDir) flush() error                  { return nil }

// arrivals tracks the files of a drop box. A file that cannot be taken stays there and blocks no
// other. It is read again when it changes, or after as long as it has already waited.
type arrivals struct {
	dropBox
	dir    string
	stay   string              // begins the alarm about files that stay
	advice string              // ends this alarm, before the directory
	left   map[string]*arrival // files that stay, by key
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
func final(err error) bool { return !transient(err) && hotline.CodeOf(err) != hotline.CodeInternal }

// read returns the next files, and reports whether more are due. New files come first.
func (d *arrivals) read(now time.Time) (list []*arrival, more bool, err error) {
	due, err := d.due(now)
	envelopes := 0
	for i, a := range due {
		if envelopes >= gatewayAtOnce || i == gatewayFiles {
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

// due returns the files to read now, and forgets files that are gone.
func (d *arrivals) due(now time.Time) (list []*arrival, err error) {
	files, err := d.list()
	there := make(map[string]*arrival, len(d.left))
	for _, f := range files {
		a := d.left[f.key]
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
	d.left = there
	if errors.Is(err, fs.ErrNotExist) {
		err = fmt.Errorf("%w: make the directory, or correct hotlined.toml", err)
	}
	slices.SortStableFunc(list, func(a, b *arrival) int { return a.next.Compare(b.next) })
	return list, err
}

// settle puts a taken file away, and keeps any other one for a later attempt. news reports whether
// the log must name a file that stays.
func (d *arrivals) settle(a *arrival, now time.Time) (news bool) {
	defer func() { a.content = enclosed.Content{} }()
	if a.err == nil {
		a.err = d.putAway(a.droppedFile)
	}
	if a.err == nil || final(a.err) && d.dismiss(a) {
		delete(d.left, a.key)
		return a.err != nil && a.content.None == nil && !a.logged
	}
	waited := now.Sub(a.since)
	wait := max(waited, gatewayPause)
	if transient(a.err) { // the group takes the envelope as soon as it can
		wait = min(wait, gatewayArrival)
	}
	a.next = now.Add(wait)
	d.left[a.key] = a
	news = !a.logged && waited >= gatewayArrival
	a.logged = a.logged || news
	return news
}

// maxReasons bounds the files that an alarm names.
const maxReasons = 3

// fault returns an error about the files that have waited for longer than an arrival takes. It
// names the oldest ones.
func (d *arrivals) fault(now time.Time) error {
	stay := slices.DeleteFunc(slices.Collect(maps.Values(d.left)),
		func(a *arrival) bool { return now.Sub(a.since) < gatewayArrival })
	if len(stay) == 0 {
		return nil
	}
	slices.SortFunc(stay, func(a, b *arrival) int {
		return cmp.Or(a.since.Compare(b.since), cmp.Compare(a.name, b.name))
	})
	for _, a := range stay {
		a.alarmed = final(a.err)
	}
	var reasons []string
	for _, a := range stay[:min(len(stay), maxReasons)] {
		reasons = append(reasons, a.name+": "+a.err.Error())
	}
	return fmt.Errorf("%d %s: %s; %s %s", len(stay), d.stay, strings.Join(reasons, "; "), d.advice, d.dir)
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
