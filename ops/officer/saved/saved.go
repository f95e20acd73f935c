// Package saved makes the copy of one case that opens in a browser without Hotline, as a folder or
// as a ZIP file. Start at [ToFolder] or [Fetch].
//
//	index.html  the report, with every statement and note, and with what is missing
//	files/      the files of the statements
//	SHA256SUMS  the hash of each of those
//
// All files are fetched and checked before anything is written, since the label and the list of
// what is missing depend on them. Until then they stay sealed on the disk.
//
// Other programs use [example.org/hotline/ops/client].
package saved

import (
	"archive/zip"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/board"
	"example.org/hotline/ops/officer/courier"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/report"
)

// IndexFile is the page to open.
const IndexFile = "index.html"

// Case is a case whose files are fetched. It can be written once.
type Case struct {
	*board.WholeCase
	fetched []fetchedFile
	spool   string // the folder of the sealed files
}

type fetchedFile struct {
	*courier.FetchedFile
	path string
}

// Fetch reads a case, and keeps its sealed files below dir until Close.
func Fetch(ctx context.Context, s *officer.Session, id hotline.CaseID, dir string) (*Case, error) {
	whole, err := s.Reader().WholeCase(ctx, id)
	if err != nil {
		return nil, err
	}
	c := &Case{WholeCase: whole}
	if c.spool, err = keys.MkdirPrivateTemp(dir, "sealed-"); err != nil {
		return nil, err
	}
	if err := c.fetchFiles(ctx, s); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	if query.CheckCurrent(ctx) != nil {
		c.Gaps = append(c.Gaps, board.Gap{What: board.GapStatements, Cause: board.CauseStale})
	}
	return c, nil
}

// Close removes the sealed files.
func (c *Case) Close() error { return os.RemoveAll(c.spool) }

func (c *Case) fetchFiles(ctx context.Context, s *officer.Session) error {
	type content struct {
		hash hotline.ID
		size uint64
	}
	paths := map[content]string{} // or else a state could fill our disk by naming one file often

	for i := range c.Files {
		f := &c.Files[i]
		key := content{f.Hash, f.Size}
		switch {
		case f.Sealed == nil:
			continue
		case s.Self.IsReader() && f.TLP < s.Self.Roles[0].Ceiling():
			f.Missing = board.CauseCeiling
		case paths[key] != "":
			f.Path = paths[key]
		default:
			if err := c.fetchFile(ctx, s, f); err != nil {
				return err
			}
			paths[key] = f.Path
		}

		if f.Missing != "" {
			c.Gaps = append(c.Gaps, board.GapIn(f.NamedBy, board.GapFile, f.Missing))
		} else {
			c.TLP = hotline.StrictestTLP(c.TLP, f.TLP)
		}
	}
	return nil
}

// fetchFile sets the path of a file, or why it is missing. It fails only if the line or our disk
// does, so that no other state can keep us from saving a case.
func (c *Case) fetchFile(ctx context.Context, s *officer.Session, f *board.CaseFile) error {
	fetched, err := s.Courier().FetchFile(ctx, f.File, c.spool)
	switch {
	case err == nil:
		f.Path = pathOf(len(c.fetched)+1, f)
		c.fetched = append(c.fetched, fetchedFile{fetched, f.Path})
	case !fault.IsSingleStatementError(err):
		return err
	case fault.Explain(err).Code == string(hotline.CodeMalformed):
		f.Missing = board.CauseDamaged
	default:
		f.Missing = board.CauseNotHeld
	}
	return nil
}

// pathOf names the nth file. The number keeps names apart on every file system, also if a state
// has found two statements with the same short id. The ending makes a browser or a file manager
// show the file as text, whatever it holds.
func pathOf(n int, f *board.CaseFile) string {
	name := strings.TrimSuffix(courier.SafeName(f.NamedBy.Statement, f.File), report.FileEnding)
	return fmt.Sprintf("files/%d-%s-%s%s", n, f.NamedBy.Header.From, name, report.FileEnding)
}

// addFunc adds a file to a folder or an archive. path has slashes.
type addFunc func(path string, write func(io.Writer) error) error

func (c *Case) write(ctx context.Context, b *codebook.Book, add addFunc) error {
	var sums strings.Builder
	addListed := func(path string, write func(io.Writer) error) error {
		hash := sha256.New()
		err := add(path, func(to io.Writer) error { return write(io.MultiWriter(untilDone{ctx}, to, hash)) })
		fmt.Fprintf(&sums, "%x  %s\n", hash.Sum(nil), path)
		return err
	}

	for _, f := range c.fetched {
		if err := addListed(f.path, f.Unseal); err != nil {
			return err
		}
	}
	if err := addListed(IndexFile, func(to io.Writer) error { return report.WriteWhole(to, c.WholeCase, b) }); err != nil {
		return err
	}
	return add(report.SumsFile, func(to io.Writer) error {
		_, err := io.WriteString(to, sums.String())
		return err
	})
}

// untilDone discards what is written, and fails once its context has ended.
type untilDone struct{ context.Context }

func (u untilDone) Write(p []byte) (int, error) { return len(p), u.Err() }

// WriteZip writes the case as a ZIP file. After an error, that lacks its table of contents.
func (c *Case) WriteZip(ctx context.Context, to io.Writer, b *codebook.Book) error {
	archive := zip.NewWriter(to)
	err := c.write(ctx, b, func(path string, write func(io.Writer) error) error {
		header := &zip.FileHeader{Name: path, Method: zip.Deflate, Modified: c.Made.Std()}
		header.SetMode(0o600)
		file, err := archive.CreateHeader(header)
		if err != nil {
			return err
		}
		return write(file)
	})
	if err != nil {
		return err
	}
	return archive.Close()
}

// ToFolder saves a case in a folder that is new or empty.
func ToFolder(ctx context.Context, s *officer.Session, id hotline.CaseID, dir string,
	b *codebook.Book) (whole *board.WholeCase, err error) {
	err = FillFolder(dir, func(f *Folder) error {
		c, err := Fetch(ctx, s, id, f.unfinished)
		if err != nil {
			return err
		}
		whole = c.WholeCase
		err = c.write(ctx, b, f.Add)
		return cmp.Or(err, c.Close())
	})
	return whole, err
}
