package confine

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"testing"
)

// Promise: the largest frame is awaited, and a larger one is refused before it is read.
func TestFramesEndAtTheirLimit(t *testing.T) {
	for size, awaited := range map[uint32]bool{maxFrame: true, maxFrame + 1: false} {
		_, err := readFrame(bytes.NewReader(binary.BigEndian.AppendUint32(nil, size)), nil)
		if errors.Is(err, io.EOF) != awaited {
			t.Errorf("the head of a frame of %d bytes: %v", size, err)
		}
	}
}
