package query

import (
	"context"
	"crypto/sha256"
	"io"
	"os"

	"example.org/hotline/crypto/seal"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/history"
)

// maxList limits the bytes of a list of sources that a desk reads into memory.
const maxList = 128 << 20

// ReadList fetches the file of a list of sources from our group, and parses it strictly.
func ReadList(ctx context.Context, s *Log, list hotline.Body) ([]hotline.TrafficRow, error) {
	text, err := s.fetchFile(ctx, list.(*hotline.Evidence).File)
	if err != nil {
		return nil, err
	}
	parsed, err := reading.ParseList(text)
	if err != nil {
		return nil, err
	}
	return parsed.Sources.Rows(), nil
}

// fetchFile returns the content of a file that our group has. Only its sealed form touches the disk.
func (s *Log) fetchFile(ctx context.Context, f *hotline.File) ([]byte, error) {
	sealed, err := os.CreateTemp(s.Settings.Home, "sealed-*")
	if err != nil {
		return nil, err
	}
	defer os.Remove(sealed.Name())
	defer sealed.Close()
	if err := s.Conn.DownloadFile(ctx, sealed, f.Sealed); err != nil {
		return nil, err
	}
	plain, err := seal.OpenFile(sealed, f.Sealed.Key)
	if err != nil {
		return nil, err
	}
	text, err := io.ReadAll(io.LimitReader(plain, maxList))
	if err != nil {
		return nil, err
	}
	if uint64(len(text)) != f.Size || sha256.Sum256(text) != f.Hash {
		return nil, fault.Say(hotline.CodeMalformed, "", "file-differs")
	}
	return text, nil
}

// AddLists fills in [history.Entry.Listed] for our statements in a case. A list that cannot be read
// makes the case partial, which the review then says.
func AddLists(ctx context.Context, s *Log, c *history.Case) {
	for _, e := range c.Standing() {
		e.Listed = nil
		for _, list := range c.ListsOf(e.ID) {
			rows, err := ReadList(ctx, s, list.Body)
			s.Warn(err)
			c.Partial = c.Partial || err != nil
			e.Listed = append(e.Listed, rows...)
		}
	}
}
