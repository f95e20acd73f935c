package sensor

import (
	"os"
	"path/filepath"
	"slices"
	"time"
)

const (
	// rotationGrace is how long a rotation may leave a sensor without a file.
	rotationGrace = 30 * time.Second
	// zeekQuiet is how long a running Zeek may write to none of its logs.
	zeekQuiet = time.Hour
)

// presence tells a file that is gone from one that is being rotated. An open file proves nothing:
// it stays readable after it was removed or renamed.
type presence struct {
	seen         bool      // the file was there at some poll
	missingSince time.Time // zero while it is there
	gone         bool
}

// notePresence looks for the feed's file after a read.
func (f *Feed) notePresence(now time.Time) {
	p := &f.presence
	if f.tail.hasCurrentFile() || p.seen && f.cfg.Source == SourceZeek && zeekWritesOtherLogs(f.cfg.Path, now) {
		*p = presence{seen: true}
		return
	}
	if p.missingSince.IsZero() {
		p.missingSince = now
	}
	p.gone = !p.seen || now.Sub(p.missingSince) >= rotationGrace
}

// zeekWritesOtherLogs reports whether a log beside path has changed lately. After a rotation, Zeek
// creates notice.log only with its next notice.
func zeekWritesOtherLogs(path string, now time.Time) bool {
	files, _ := os.ReadDir(filepath.Dir(path)) // an unreadable directory shows no life
	return slices.ContainsFunc(files, func(f os.DirEntry) bool {
		info, err := f.Info()
		return err == nil && filepath.Ext(f.Name()) == filepath.Ext(path) && now.Sub(info.ModTime()).Abs() < zeekQuiet
	})
}
