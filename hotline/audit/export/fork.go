package export

import (
	"bytes"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"example.org/hotline/hotline"
)

// maxForkFiles limits the proofs of forks that one audit verifies.
const maxForkFiles = 4096

// ReadFork verifies the proof of a fork in a file (SPEC §7.11). With a zero convention, the file's
// own id counts. The error names the file and the reason why it proves nothing.
func ReadFork(path string, convention hotline.ID) (*hotline.Fork, error) {
	raw, err := ReadLimited(path, hotline.MaxForkProof)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	p, err := hotline.ParseForkProof(raw)
	if err != nil {
		return nil, fmt.Errorf("%s proves nothing: %w", path, err)
	}
	f, err := p.Check(convention)
	if err != nil {
		return nil, fmt.Errorf("%s proves nothing: %w", path, err)
	}
	return f, nil
}

// mayProveFork reports whether a file is named like the proof of a fork, or begins like one.
func mayProveFork(name string, f io.ReaderAt) bool {
	head := make([]byte, 32)
	n, _ := f.ReadAt(head, 0) // a short file is no error, and ReadFork reports any other
	return strings.EqualFold(filepath.Ext(name), ".proof") || bytes.Contains(head[:n], []byte("hotline fork proof/"))
}

// forkFile is a file that may prove a fork.
type forkFile struct {
	name   string
	needed bool // the path that led to it holds no export
}

// verifyForks sorts the files that may prove a fork into Forks and Skipped. One that proves nothing
// stops no audit of the exports beside it, or anybody could stop one.
func (s *search) verifyForks() error {
	for i, f := range s.forks {
		err := fmt.Errorf("%s comes after %d other proofs: audit it apart", f.name, maxForkFiles)
		if i < maxForkFiles {
			_, err = ReadFork(f.name, s.convention)
		}
		switch {
		case s.ctx.Err() != nil:
			return s.ctx.Err()
		case err == nil:
			s.Forks = append(s.Forks, f.name)
		case f.needed:
			return fmt.Errorf("%w: %w", ErrUnusable, err)
		default:
			s.Skipped, s.Refused = append(s.Skipped, f.name), append(s.Refused, err)
		}
	}
	return nil
}
