package courier

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/fault"
)

// FetchedFile is a file on this machine's disk that is still sealed, and is known to hold the bytes
// that its statement names.
type FetchedFile struct {
	signed *hotline.File
	path   string
}

// FetchFile downloads a sealed file into dir, and checks it. The caller removes dir.
func (s *Courier) FetchFile(ctx context.Context, f *hotline.File, dir string) (*FetchedFile, error) {
	sealed, err := os.CreateTemp(dir, "sealed-*")
	if err != nil {
		return nil, err
	}
	defer sealed.Close()
	if err := s.Conn.DownloadFile(ctx, sealed, f.Sealed); err != nil {
		return nil, err
	}

	err = decryptSealedFile(io.Discard, sealed, f)
	if _, isOurDisk := errors.AsType[*fs.PathError](err); isOurDisk {
		return nil, err
	}
	if err != nil { // its author may also have named a wrong key
		return nil, fault.Say(hotline.CodeMalformed, "hotline send text tells the author", "file-differs")
	}
	return &FetchedFile{signed: f, path: sealed.Name()}, nil
}

// Unseal writes the file's content, and removes the sealed copy to make room for the next.
func (f *FetchedFile) Unseal(to io.Writer) error {
	sealed, err := os.Open(f.path)
	if err != nil {
		return err
	}
	return errors.Join(decryptSealedFile(to, sealed, f.signed), sealed.Close(), os.Remove(f.path))
}
