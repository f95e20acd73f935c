package files

import (
	"errors"
	"io/fs"
	"os"
	"slices"

	"example.org/hotline/hotline"
)

// Gone says why a file is not there. A folder records it as a tombstone: an empty file with the
// name of the sealed one, a dot, and this word.
type Gone string

// The reasons for which a file is gone.
const (
	Removed      Gone = "removed"       // by a technician, who made the tombstone
	Expired      Gone = "expired"       // it was older than the party's limit
	Yielded      Gone = "yielded"       // a new file needed its room
	NeverArrived Gone = "never-arrived" // it was not whole after hotline.FileMemory
	// Missing means that no reason is on record, as for a file that release 0.13 has deleted.
	Missing Gone = "missing"
)

// reasons lists the values of Gone, the most telling first.
var reasons = []Gone{Removed, Expired, Yielded, NeverArrived, Missing}

// IsKnown reports whether g is one of the reasons above.
func (g Gone) IsKnown() bool { return slices.Contains(reasons, g) }

// IsDeliberate reports whether the file was given up, so that it must not be fetched again.
func (g Gone) IsDeliberate() bool { return g == Removed || g == Expired || g == Yielded }

// Or returns the more telling of two reasons, or "" if neither is known.
func (g Gone) Or(other Gone) Gone {
	for _, why := range reasons {
		if why == g || why == other {
			return why
		}
	}
	return ""
}

func (f *Folder) tombstonePath(name hotline.ID, why Gone) string {
	return f.filePath(name) + "." + string(why)
}

func (f *Folder) hasTombstone(name hotline.ID, why Gone) bool {
	_, err := os.Stat(f.tombstonePath(name, why))
	return err == nil
}

// Removed reports whether a technician has removed the file for good.
func (f *Folder) Removed(name hotline.ID) bool { return f.hasTombstone(name, Removed) }

// WhyGone returns the reason in a file's tombstone, or "" if it has none.
func (f *Folder) WhyGone(name hotline.ID) Gone {
	for _, why := range reasons {
		if f.hasTombstone(name, why) {
			return why
		}
	}
	return ""
}

// MarkGone writes a tombstone.
func (f *Folder) MarkGone(name hotline.ID, why Gone) error {
	if err := os.MkdirAll(f.dir, 0o700); err != nil {
		return err
	}
	return os.WriteFile(f.tombstonePath(name, why), nil, 0o600)
}

// Discard deletes a file, and leaves a tombstone with the reason.
func (f *Folder) Discard(i *Info, why Gone) error {
	// The tombstone comes first, so that a crash leaves no file gone without a reason. A full disk
	// may take it only afterwards.
	unmarked := f.MarkGone(i.Name, why) != nil
	if err := f.Remove(i); err != nil || !unmarked {
		return err
	}
	return f.MarkGone(i.Name, why)
}

// clearTombstones removes the tombstones of a file that is whole again, except a technician's.
func (f *Folder) clearTombstones(name hotline.ID) (failed error) {
	for _, why := range reasons {
		if why == Removed {
			continue
		}
		if err := os.Remove(f.tombstonePath(name, why)); !errors.Is(err, fs.ErrNotExist) {
			failed = errors.Join(failed, err)
		}
	}
	return failed
}
