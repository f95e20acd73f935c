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
	lost         string // a missing file of a pattern
}

// notePresence looks for the feed's file after a read.
func (f *Feed) notePresence(now time.Time) {
	p := &f.presence
	wasThere := p.seen || f.saved.Position.Offset > 0
	isZeek := f.cfg.Source == SourceZeek
	p.lost = ""
	for _, name := range f.tail.lostFiles() {
		if !isZeek || !zeekAwaitsNotice(name, true, now) {
			p.lost = name
		}
	}

	if p.lost == "" && (f.tail.hasCurrentFile() || isZeek && zeekAwaitsNotice(f.cfg.Path, wasThere, now)) {
		*p = presence{seen: true}
		return
	}
	if p.missingSince.IsZero() {
		p.missingSince = now
	}
	p.gone = !p.seen || now.Sub(p.missingSince) >= rotationGrace
}

// zeekLogs names logs that only Zeek has, and that it writes often.
var zeekLogs = []string{"conn", "capture_loss", "loaded_scripts", "stats", "telemetry", "weird"}

// zeekAwaitsNotice reports whether Zeek runs although its log of notices is missing. After a
// rotation, Zeek creates each log only with its next line. Unless the file was there before, its
// path may be mistyped, so only Zeek's own names count.
func zeekAwaitsNotice(path string, wasThere bool, now time.Time) bool {
	dir, ext := filepath.Dir(path), filepath.Ext(path)
	isFresh := func(name string) bool {
		info, err := os.Stat(name)
		return err == nil && now.Sub(info.ModTime()).Abs() < zeekQuiet
	}
	if !wasThere {
		isWritten := func(log string) bool { return isFresh(filepath.Join(dir, log+ext)) }
		return filepath.Base(path) == "notice"+ext && slices.ContainsFunc(zeekLogs, isWritten)
	}
	// A rotation changes the directory, and may leave it empty.
	files, _ := os.ReadDir(dir) // an unreadable directory shows no life
	return isFresh(dir) || slices.ContainsFunc(files, func(f os.DirEntry) bool {
		return filepath.Ext(f.Name()) == ext && isFresh(filepath.Join(dir, f.Name()))
	})
}
