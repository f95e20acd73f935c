package sensor

import (
	"maps"
	"regexp"
	"slices"
	"time"
)

// dateInName matches a date, or a time in Unix seconds.
var dateInName = regexp.MustCompile(`20\d\d[-_./]?[01]\d[-_./]?[0-3]\d|\b1\d{9}\b`)

// writtenFiles tells which files of a pattern the sensor still writes. Those must stay, whereas a
// sensor removes the files that it has finished. A file counts as finished once a new one has begun,
// until it changes again.
type writtenFiles struct {
	names  map[string]bool
	begun  time.Time       // the change with which the newest file was first seen, or zero
	listed map[string]bool // the files at the last look
}

func (w *writtenFiles) resume(old tailState) {
	*w = writtenFiles{names: map[string]bool{}, begun: old.Begun, listed: map[string]bool{}}
	for _, name := range old.Written {
		w.names[name] = true
	}
	for name := range old.Files {
		w.listed[name] = true
	}
}

// note takes all files that match, the oldest first. Those changed after since are followed.
func (w *writtenFiles) note(found []fileWithModTime, since time.Time) {
	listed := map[string]bool{}
	var followed, begun []fileWithModTime
	for _, f := range found {
		listed[f.name] = true
		if !f.changed.After(since) {
			continue
		}
		followed = append(followed, f)
		if !w.listed[f.name] && !w.names[f.name] {
			begun = append(begun, f)
		}
	}
	w.listed = listed

	if len(begun) > 0 {
		newest := begun[len(begun)-1]
		w.names, w.begun = map[string]bool{newest.name: true}, newest.changed
		// Files that appear together are those of threads, unless they are named by time.
		for _, f := range begun {
			if !dateInName.MatchString(f.name) {
				w.names[f.name] = true
			}
		}
	}
	for _, f := range followed {
		// A state without begun does not say which of the files named by time are finished.
		isInDoubt := w.begun.IsZero() && dateInName.MatchString(f.name)
		if f.changed.After(w.begun) && !isInDoubt {
			w.names[f.name] = true
		}
	}
}

// lost returns the written files that were missing at the last look.
func (w *writtenFiles) lost() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(w.names)), func(name string) bool { return w.listed[name] })
}
