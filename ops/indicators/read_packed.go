package indicators

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"path"

	"example.org/hotline/hotline/packed"
)

const (
	maxPackedFiles = 10_000
	maxPackings    = 3 // deepest nesting of archives inside archives
)

var (
	errTooLarge     = fmt.Errorf("the report is larger than %d MiB: split it", MaxDocument>>20)
	errTooManyFiles = fmt.Errorf("the archive has more than %d files: split it", maxPackedFiles)
)

// reportFile is the input, or one file of an archive.
type reportFile struct {
	name string // file name within the archive; empty outside one
	data []byte
}

// unpacker opens archives. All their files together are limited to MaxDocument bytes.
type unpacker struct {
	files   []reportFile
	entries int
	left    int64
	// keepsAll is set for a search, which skips no file, and wants the beginning of one that is
	// too large or damaged.
	keepsAll bool
}

// File is the input of [Unpack], or one file of an archive.
type File struct {
	Name string // all names that the archives give it
	Data []byte
}

// Unpack returns the files in gzip, ZIP or tar, or else the input as the only file. It reads limit
// bytes at most. With an error it returns what it could read.
func Unpack(in io.Reader, limit int64) (files []File, err error) {
	u := unpacker{left: limit, keepsAll: true}
	err = u.readOrUnpack("", in, 0)
	for _, f := range u.files {
		files = append(files, File{f.name, f.data})
	}
	return files, err
}

func unpack(in io.Reader) ([]reportFile, error) {
	u := unpacker{left: MaxDocument}
	err := u.readOrUnpack("", in, 0)
	return u.files, err
}

func (u *unpacker) readOrUnpack(name string, in io.Reader, depth int) error {
	data, err := u.readAll(in)
	if u.keepsAll && (err != nil || int64(len(data)) > u.left) {
		u.files = append(u.files, reportFile{name, data})
	}
	switch {
	case err != nil && depth > 0:
		return damagedArchiveError(err)
	case err != nil:
		return err
	case int64(len(data)) > u.left:
		return errTooLarge
	}
	format := packed.FormatOf(data)
	if !format.CanWalk() {
		u.left -= int64(len(data))
		if !u.keepsAll {
			data = blankCarriageReturns(data)
		}
		u.files = append(u.files, reportFile{name, data})
		return nil
	}
	if depth == maxPackings {
		return errors.New("the file is packed too many times: unpack it first")
	}
	if u.entries > 0 {
		// Inner archives count towards the limit too. Otherwise many of them could each unpack to
		// the limit and yield nothing.
		u.left -= int64(len(data))
	}
	return u.readArchive(name, data, format, depth+1)
}

// readAll reads one byte more than is left, at most. io.ReadAll needs more than twice the size of
// its result, so a large report goes into one buffer, of which only the used part takes memory.
func (u *unpacker) readAll(in io.Reader) ([]byte, error) {
	const large = 8 << 20
	in = io.LimitReader(in, u.left+1)
	if u.entries > 0 { // each of many files would allocate such a buffer
		return io.ReadAll(in)
	}
	head, err := io.ReadAll(io.LimitReader(in, large))
	if err != nil || len(head) < large {
		return head, err
	}
	all := bytes.NewBuffer(append(make([]byte, 0, u.left+1+bytes.MinRead), head...))
	if _, err = all.ReadFrom(in); all.Len() < MaxDocument/2 {
		return bytes.Clone(all.Bytes()), err // the garbage collector counts the unused part too
	}
	return all.Bytes(), err
}

// blankCarriageReturns changes the line ends of Windows in place, for which strict.Text would make
// two copies of the report at each call. It leaves UTF-16 alone.
func blankCarriageReturns(data []byte) []byte {
	for rest := data; bytes.IndexByte(data[:min(len(data), 4)], 0) < 0; {
		i := bytes.Index(rest, []byte("\r\n"))
		if i < 0 {
			break
		}
		rest[i], rest = ' ', rest[i+2:]
	}
	return data
}

func damagedArchiveError(err error) error {
	return fmt.Errorf("the packed file cannot be opened (%w): unpack it first, or ask for it again", err)
}

// readArchive reads the files in one layer of packing.
func (u *unpacker) readArchive(name string, data []byte, format packed.Format, depth int) error {
	for e, err := range packed.Walk(bytes.NewReader(data), format, packed.Limits{ZIPEntries: maxPackedFiles - u.entries}) {
		switch {
		case errors.Is(err, packed.ErrTooManyEntries):
			err = errTooManyFiles
		case err != nil:
			err = damagedArchiveError(err)
		case format == packed.Gzip:
			if u.keepsAll {
				name += " " + e.Name
			}
			err = u.readOrUnpack(name, e.Content, depth)
		case e.IsSparse && e.Size > u.left:
			err = errTooLarge
		case !e.IsFile:
		case errors.Is(e.Err, packed.ErrPassword):
			err = errors.New("the ZIP archive has a password: unpack it first")
		case e.Err != nil:
			err = damagedArchiveError(e.Err)
		default:
			err = u.readEntry(e.Name, e.Content, depth)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// readEntry reads a file of an archive, unless it is an index of a MISP feed or litter.
func (u *unpacker) readEntry(name string, in io.Reader, depth int) error {
	if u.entries++; u.entries > maxPackedFiles {
		return errTooManyFiles
	}
	base := path.Base(name)
	if !u.keepsAll && (base == "manifest.json" || base == "hashes.csv" || packed.IsLitter(name)) {
		return nil
	}
	return u.readOrUnpack(name, in, depth)
}
