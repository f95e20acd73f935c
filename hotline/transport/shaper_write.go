package transport

import (
	"context"
	"slices"
	"time"

	"example.org/hotline/hotline/timing"
)

// Class is the rank of a frame on a narrow line. A lower class is sent first, and frames of one
// class are sent one after another.
type Class uint8

// The classes of frames, most urgent first.
const (
	FlashClass      Class = iota // a FLASH, or the answer to one
	HelloClass                   // a hello, or the answer to one
	OrdinaryClass                // any other statement or document
	BackgroundClass              // checkpoints and pieces of files
)

const (
	// Chunks have minChunk bytes or more, to limit the share of headers. A FLASH's chunk may fill a
	// packet. Other chunks are smaller, because a FLASH must wait for the one that is being sent.
	minChunk      = 256
	maxChunk      = 512
	maxFlashChunk = 1140
	// The next chunk of a FLASH is given to QUIC at least flashLead before the line is free, so
	// that the line never idles between chunks.
	flashLead = 200 * time.Millisecond
	// To measure a new line's delay, the first probeChunk bytes of a frame are written probePause
	// before the rest, so that QUIC sends them in a small packet.
	probeChunk = 8
	probePause = time.Millisecond
)

// writer is the queue entry of a frame that waits for its turn to be sent on a narrow line.
type writer struct {
	conn  *ShapedConn
	class Class
	wake  chan struct{}
}

// Write passes a frame to write, which hands it to a stream of the connection. On a wide line that
// is one call. On a narrow line the frame waits for its turn, and is passed in chunks.
func (c *ShapedConn) Write(ctx context.Context, class Class, frame []byte, write func([]byte) error) error {
	if c == nil {
		return write(frame)
	}
	if class != FlashClass {
		write = c.line.wrapWriteWithDelayProbe(write)
	}
	w := c.line.enqueueFrame(c, class, len(frame))
	if w == nil {
		return write(frame)
	}
	defer c.line.dequeueFrame(w)
	for len(frame) > 0 {
		n, err := c.awaitTurnToWrite(ctx, w, len(frame))
		if err == nil {
			err = write(frame[:n])
		}
		if err != nil {
			return err
		}
		frame = frame[n:]
	}
	return nil
}

// wrapWriteWithDelayProbe wraps write so that a frame's first bytes go in a small packet of their
// own if the meter needs one. Frames are padded, so a busy line would otherwise carry only large
// packets.
func (l *line) wrapWriteWithDelayProbe(write func([]byte) error) func([]byte) error {
	first := true
	return func(chunk []byte) error {
		l.mu.Lock()
		probe := first && len(chunk) > probeChunk && l.reserveRoundTripProbe()
		l.mu.Unlock()
		first = false
		if probe {
			if err := write(chunk[:probeChunk]); err != nil {
				return err
			}
			chunk = chunk[probeChunk:]
			time.Sleep(probePause)
		}
		return write(chunk)
	}
}

// enqueueFrame adds a frame to the queue of a narrow line, ordered by class. On a wide line it
// returns nil, and the frame need not wait.
func (l *line) enqueueFrame(c *ShapedConn, class Class, size int) *writer {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.shaped = true
	if !l.isNarrow() {
		if class == FlashClass {
			l.urgent = min(l.urgent+size+size/8+urgentSlack, maxUrgent)
		}
		return nil
	}
	w := &writer{c, class, make(chan struct{}, 1)}
	at := len(l.writers)
	for at > 0 && l.writers[at-1].class > class {
		at--
	}
	l.writers = slices.Insert(l.writers, at, w)
	return w
}

func (l *line) dequeueFrame(w *writer) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.writers = slices.DeleteFunc(l.writers, func(x *writer) bool { return x == w })
	l.wakeNextWriter()
}

// otherConnSendsFlash reports whether a connection other than c is writing a FLASH to the narrow
// line.
func (l *line) otherConnSendsFlash(c *ShapedConn) bool {
	return len(l.writers) > 0 && l.writers[0].class == FlashClass && l.writers[0].conn != c
}

func (l *line) wakeNextWriter() {
	if len(l.writers) == 0 {
		return
	}
	timing.Wake(l.writers[0].wake)
}

// awaitTurnToWrite waits for a frame's turn on the line, and returns the size of the next chunk to
// write.
func (c *ShapedConn) awaitTurnToWrite(ctx context.Context, w *writer, remaining int) (int, error) {
	for {
		n, wait := c.reserveChunk(w, remaining)
		if n > 0 {
			return n, nil
		}
		var due <-chan time.Time
		if wait > 0 {
			due = time.After(wait)
		}
		select {
		case <-due:
		case <-w.wake:
		case <-ctx.Done():
			return 0, context.Cause(ctx)
		}
	}
}

// reserveChunk returns the number of bytes that w may write now. If that is 0, wait is the time
// until the line is free, or 0 while another frame is ahead.
func (c *ShapedConn) reserveChunk(w *writer, remaining int) (n int, wait time.Duration) {
	l := c.line
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.isNarrow() {
		return remaining, 0
	}
	if l.writers[0] != w {
		return 0, 0
	}
	now := time.Now()
	idleAt, most, lead := l.idleAt, maxChunk, time.Duration(0)
	if w.class == FlashClass {
		// Acknowledgements wait behind the peer's chunks, so the line may be idle that much earlier
		// than they suggest. A FLASH must not leave it unused.
		idleAt, most, lead = idleAt.Add(-l.transmissionTime(maxChunk+allHeaders)), maxFlashChunk, flashLead
	}
	free := laterTime(now, laterTime(idleAt, l.reserved))
	wait = free.Sub(now) - lead
	if w.class == FlashClass && !l.hasEnoughDelaySamples() {
		wait -= l.transmissionTime(maxFlashChunk) // the line may be faster than it looks so far
	}
	if wait > 0 {
		return 0, wait
	}
	// Keep the chunk small enough to be acknowledged before the timeout, or QUIC would send it
	// again.
	inTime := int((c.timeout-l.base.rtt-lead)/l.perByte) - allHeaders
	size := min(max(inTime, minChunk), most)
	chunks := (remaining + size - 1) / size
	n = (remaining + chunks - 1) / chunks
	needed := l.transmissionTime(n + allHeaders)
	if w.class != FlashClass && !l.hasEnoughDelaySamples() {
		// The line may also be slower than it looks so far, and a queue would grow in the modem.
		// The margin does not hold up a FLASH, which is written flashLead early.
		needed += min(needed/2, flashLead)
	}
	l.reserved = free.Add(needed)
	return n, 0
}
