package sensor

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"io"
	"strings"
)

// countGapUnlessAllWasRead is called when a file that was read up to offset has vanished, and no
// copy can be read on. That is ordinary if rotation has compressed the copy at once, or if we read
// further lines between copying and truncating.
func (t *fileTailer) countGapUnlessAllWasRead(offset int64) {
	for _, suffix := range []string{"", ".gz"} {
		files, _ := t.rotatedFiles(suffix, t.since) // an error leaves no file, and so is a gap
		if len(files) == 0 {
			continue
		}
		newest := files[len(files)-1]
		head, size := readHeadAndSize(newest.name)
		ahead := int32(uint32(offset) - size)
		// After a restart t.head is empty, and only the size identifies a compressed copy.
		sameFile := bytes.HasPrefix(t.head, head) || len(t.head) == 0 && suffix != "" && ahead == 0
		if len(head) > 0 && sameFile && ahead >= 0 {
			t.since = newest.changed
			return
		}
	}
	t.gaps++
}

// readHeadAndSize returns the first bytes of a rotated file, or none after an error, and its size
// modulo 2³², as gzip's trailer has it (RFC 1952).
func readHeadAndSize(name string) (head []byte, size uint32) {
	f, info, err := openRegularFile(name)
	if err != nil {
		return nil, 0
	}
	defer f.Close()
	in, size := io.Reader(f), uint32(info.Size())
	if strings.HasSuffix(name, ".gz") {
		var trailer [4]byte
		if _, err := f.ReadAt(trailer[:], info.Size()-4); err != nil {
			return nil, 0
		}
		if in, err = gzip.NewReader(io.LimitReader(f, MaxLine)); err != nil {
			return nil, 0
		}
		size = binary.LittleEndian.Uint32(trailer[:])
	}
	if head, err = io.ReadAll(io.LimitReader(in, digestSpan)); err != nil {
		return nil, 0
	}
	return head, size
}
