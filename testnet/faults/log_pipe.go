package faults

import (
	"bytes"
	"errors"
	"os"
	"sync"
)

// filler fills a stalled pipe. It is no part of any log, so the reader drops it.
var filler = []byte{0}

// fillerSize is more than a pipe holds, in bytes.
const fillerSize = 2 << 20

// logPipe stands between a node and the file of its log, as a journal does.
type logPipe struct {
	in, out, file *os.File
	stalled       chan struct{} // closed when the reader has stopped at the first filler
	resumed       chan struct{}
	resume        func() // lets the reader go on for good
	wg            sync.WaitGroup
}

// newLogPipe returns a pipe whose content is appended to the named file. The caller must close it.
func newLogPipe(name string) (*logPipe, error) {
	file, err := os.OpenFile(name, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, err
	}
	out, in, err := os.Pipe()
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	p := &logPipe{in: in, out: out, file: file, stalled: make(chan struct{}), resumed: make(chan struct{})}
	p.resume = sync.OnceFunc(func() { close(p.resumed) })
	p.wg.Go(p.copyToFile)
	return p, nil
}

func (p *logPipe) copyToFile() {
	stop := sync.OnceFunc(func() {
		close(p.stalled)
		<-p.resumed
	})
	for b := make([]byte, 4096); ; {
		n, err := p.out.Read(b)
		if err != nil {
			return
		}
		_, _ = p.file.Write(bytes.ReplaceAll(b[:n], filler, nil)) // The log only explains a failure.
		if bytes.Contains(b[:n], filler) {
			stop()
		}
	}
}

// stall stops the reader and fills the pipe, as the lines of some hours would. The node's next
// write then waits until resume.
func (p *logPipe) stall() error {
	written := make(chan error, 1)
	p.wg.Go(func() {
		_, err := p.in.Write(bytes.Repeat(filler, fillerSize))
		written <- err
	})
	select {
	case <-p.stalled:
		return nil
	case err := <-written:
		return err
	}
}

// close waits until all is in the file. The node must have ended.
func (p *logPipe) close() error {
	p.resume()
	err := p.in.Close()
	p.wg.Wait()
	return errors.Join(err, p.out.Close(), p.file.Close())
}
