package export

import (
	"errors"
	"fmt"

	"example.org/hotline/hotline/packed"
)

// What an archive may cost, together with the archives in it, follows from its size. A log is
// mostly signatures and hashes, which hardly shrink, so an honest archive stays far below these
// limits (SPEC §10.10).
const (
	maxEntries   = 100_000 // a log of a million entries has about 8,000 files
	maxExpansion = 20

	// Even a small archive may unpack to minBytes, because a scanned letter can shrink much more
	// than a log. All archives of one search share spareBytes for that.
	minBytes   = 64 << 20
	spareBytes = 4 * minBytes

	// An empty file or folder packs to almost nothing, but takes a block of the disk. Each file of
	// a dossier brings two hashes that cannot shrink, and so bytesPerFile.
	minFiles     = 2000
	bytesPerFile = 64

	headerBytesPerFile = 4 << 10 // a tar of macOS has two entries for a file, each with a long header

	// An inner zip or gzip file takes long to read even if it unpacks to nothing. Being packed
	// already, an honest one shrinks little, so it needs less than minBytes.
	minInnerBytes = 4 << 20
)

var (
	errTooManyEntries = fmt.Errorf("holds more than %d files: unpack it yourself, if you trust it", maxEntries)
	errTooManyFiles   = errors.New("holds more files and folders than any export of its size: ask for it again")
	errTooManyHeaders = errors.New("holds more headers than any export of its size: ask for it again")
)

// allowance is what an archive may still cost.
type allowance struct {
	entries     int64 // that are read, even if they are not written
	files       int64 // and folders, that are written
	bytes       int64
	headerBytes int64 // of tar archives
	innerBytes  int64 // of the zip and gzip files in it

	packedSize, byteLimit, innerLimit int64
}

// newAllowance returns that of an archive. spare is what earlier ones have left of spareBytes.
func newAllowance(packedSize, spare int64) *allowance {
	a := &allowance{packedSize: packedSize, entries: maxEntries}
	a.files = min(maxEntries, minFiles+packedSize/bytesPerFile)
	a.headerBytes = a.files * headerBytesPerFile
	a.byteLimit = max(min(minBytes, spare), maxExpansion*packedSize)
	a.innerLimit = max(minInnerBytes, maxExpansion*packedSize)
	a.bytes, a.innerBytes = a.byteLimit, a.innerLimit
	return a
}

// spareUsed returns how many bytes the archive has unpacked to beyond what its size allows.
func (a *allowance) spareUsed() int64 {
	return max(0, a.byteLimit-a.bytes-maxExpansion*a.packedSize)
}

// takeEntry counts one entry with the size that the archive declares for it. Both readers refuse an
// entry that is longer, and the size of a sparse file includes its holes.
func (a *allowance) takeEntry(size int64) error {
	switch a.entries--; {
	case a.entries < 0:
		return errTooManyEntries
	case size < 0 || size > a.bytes:
		return fmt.Errorf("unpacks to more than %d MiB, which no export of its size does: ask for it again",
			a.byteLimit>>20)
	}
	a.bytes -= size
	return nil
}

// takeFiles counts files or folders before they are made.
func (a *allowance) takeFiles(n int64) error {
	a.files -= n
	if a.files < 0 {
		return errTooManyFiles
	}
	return nil
}

// takeInner counts an archive in the archive, and the folder into which it is unpacked.
func (a *allowance) takeInner(format packed.Format, size int64) error {
	if format != packed.Tar {
		a.innerBytes -= size
	}
	if a.innerBytes < 0 {
		return fmt.Errorf("lies in an archive that holds archives of more than %d MiB, which no export "+
			"of its size does: ask for it again", a.innerLimit>>20)
	}
	return a.takeFiles(1)
}
