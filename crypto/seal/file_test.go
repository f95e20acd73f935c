package seal

import (
	"bytes"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

// fullDisk is a writer that takes nothing.
type fullDisk struct{}

func (fullDisk) Write([]byte) (int, error) { return 0, io.ErrShortWrite }

// Promise: a file opens only whole and with its own key. Sealing reports a source or destination
// that fails, so that a part is never sent as the file.
func TestFileRefusals(t *testing.T) {
	const content = "a capture"
	key, keyErr := NewFileKey()
	other, otherErr := NewFileKey()
	var file bytes.Buffer
	if err := errors.Join(keyErr, otherErr, SealFile(&file, strings.NewReader(content), key)); err != nil {
		t.Fatal(err)
	}
	sealed := file.Bytes()
	open := func(b []byte, key string) error {
		_, err := OpenFile(bytes.NewReader(b), key)
		return err
	}
	read := func(b []byte) error {
		r, err := OpenFile(bytes.NewReader(b), key)
		if err != nil {
			t.Fatal(err)
		}
		got, err := io.ReadAll(r)
		if err == nil && string(got) != content {
			t.Errorf("the file holds %q", got)
		}
		return err
	}
	expectErrors(t, refusals{
		"the whole file":   {read(sealed), nil},
		"another key":      {open(sealed, other), ErrUnreadable},
		"no key":           {open(sealed, "key"), ErrUnreadable},
		"not sealed":       {open([]byte(content), key), ErrUnreadable},
		"half of a header": {open(sealed[:100], key), ErrUnreadable},
		"a failing source": {SealFile(io.Discard, iotest.ErrReader(io.ErrNoProgress), key), io.ErrNoProgress},
		"a full disk":      {SealFile(fullDisk{}, strings.NewReader(content), key), io.ErrShortWrite},
	})
	for name, err := range map[string]error{
		"a byte too few":        read(sealed[:len(sealed)-1]),
		"a byte too many":       read(append(bytes.Clone(sealed), 0)),
		"sealing without a key": SealFile(io.Discard, strings.NewReader(content), "key"),
	} {
		if err == nil {
			t.Errorf("%s is accepted", name)
		}
	}
}
