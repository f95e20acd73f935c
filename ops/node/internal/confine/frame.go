package confine

import (
	"encoding/binary"
	"fmt"
	"io"
	"slices"
)

// maxFrame limits a request or a reply, in bytes. The largest is a mail of 32 MiB.
const maxFrame = 64 << 20

// writeFrame writes the total length of the parts, and then the parts.
func writeFrame(w io.Writer, parts ...[]byte) error {
	size := 0
	for _, part := range parts {
		size += len(part)
	}
	for _, part := range slices.Insert(slices.Clone(parts), 0, binary.BigEndian.AppendUint32(nil, uint32(size))) {
		if _, err := w.Write(part); err != nil {
			return err
		}
	}
	return nil
}

// readFrame reads a frame, into buf if that has room.
func readFrame(r io.Reader, buf []byte) ([]byte, error) {
	var head [4]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return nil, err
	}
	size := binary.BigEndian.Uint32(head[:])
	if size > maxFrame {
		return nil, fmt.Errorf("a message of %d bytes is too large", size)
	}
	buf = slices.Grow(buf[:0], int(size))[:size]
	_, err := io.ReadFull(r, buf)
	return buf, err
}
