package query

import (
	"context"
	"io"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/glean"
)

// maxSearchedFile limits the bytes of an attached file that the check before signing reads.
const maxSearchedFile = 64 << 20

// ReadAttachment returns what the file of some evidence names. It reads path on this machine, or
// else fetches the file from our group. It never fails: the review says what was not read.
func (s *Log) ReadAttachment(ctx context.Context, f *hotline.File, path string) *glean.Content {
	var content []byte
	var err error
	switch {
	case path != "":
		content, err = readBeginning(path)
	case f.Size <= maxSearchedFile:
		content, err = s.fetchFile(ctx, f)
	}
	found := glean.File(ctx, content, maxSearchedFile)
	found.Partial = found.Partial || err != nil || f.Size > maxSearchedFile
	return &found
}

func readBeginning(path string) ([]byte, error) {
	file, err := form.OpenRegularFile(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return io.ReadAll(io.LimitReader(file, maxSearchedFile))
}
