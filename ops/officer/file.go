package officer

import (
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unicode"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/seal"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/sleep"
	"example.org/hotline/ops/officer/view"
)

// A file attached to evidence travels separately, encrypted (SPEC §9.9). The officer's machine
// encrypts and decrypts it; the group sees only ciphertext.

// attachFile reads the answers that attach a file to evidence, or name one that is not sent.
func (m *Message) attachFile(a Answers) (err error) {
	e, ok := m.Body.(*hotline.Evidence)
	if !ok {
		return nil
	}
	m.File = a.Text("attached")
	if stays := a.Text("named"); stays != "" {
		if e.File != nil {
			return SayWrong("named", "one-file")
		}
		e.File, err = hashLocalFile("named", stays)
	}
	return err
}

// SendFile seals the file of a message and gives it to the group, and puts the key into the body. A
// message without a file stays as it is.
func (s *Courier) SendFile(ctx context.Context, m *Message) error {
	if m.File == "" {
		return nil
	}
	if err := m.Body.Validate(); err != nil {
		return invalidBodyFailure(err)
	}
	sealed, err := os.CreateTemp(s.Settings.Home, "sealed-*")
	if err != nil {
		return err
	}
	defer os.Remove(sealed.Name())
	defer sealed.Close()
	f := m.Body.(*hotline.Evidence).File
	name, err := sealFile(sealed, m.File, f)
	if err == nil {
		err = s.conn.uploadFile(ctx, sealed, name)
	}
	if err == nil {
		f.Sealed = name
	}
	return err
}

// sealFile writes the sealed form of a file. It refuses a file that has changed since the message
// named it.
func sealFile(to *os.File, path string, f *hotline.File) (*hotline.SealedFile, error) {
	src, err := openRegularFile(path)
	if err != nil {
		return nil, err
	}
	defer src.Close()
	key, err := seal.NewFileKey()
	if err != nil {
		return nil, err
	}
	plain, outer := sha256.New(), sha256.New()
	if err := seal.SealFile(io.MultiWriter(to, outer), io.TeeReader(io.LimitReader(src, int64(f.Size)+1), plain),
		key); err != nil {
		return nil, err
	}
	if hotline.ID(plain.Sum(nil)) != f.Hash {
		return nil, SayWrong("attached", "file-changed", "file", path)
	}
	size, err := to.Seek(0, io.SeekCurrent)
	return &hotline.SealedFile{Hash: hotline.ID(outer.Sum(nil)), Size: uint64(size), Key: key}, err
}

// SavedFile is a file that was stored on this machine, with its author.
type SavedFile struct {
	*hotline.File
	Statement hotline.ID    `json:"statement"`
	From      hotline.Party `json:"from"`
	Path      string        `json:"path"`
}

// SaveFile stores the file of a statement at path, or under a harmless form of its name if path is
// a directory or "". An existing file stays. The bytes are those that the signed statement names,
// or nothing is stored.
func (s *Courier) SaveFile(ctx context.Context, id, path string) (*SavedFile, error) {
	st, f, err := s.reader.findAttachedFile(ctx, id)
	if err != nil {
		return nil, err
	}
	if about, err := os.Stat(path); path == "" || err == nil && about.IsDir() {
		path = filepath.Join(path, SafeName(st, f))
	}
	if err := checkPathFree(path); err != nil { // fail before a long download
		return nil, err
	}
	sealed, err := os.CreateTemp(s.Settings.Home, "sealed-*")
	if err != nil {
		return nil, err
	}
	defer os.Remove(sealed.Name())
	defer sealed.Close()
	if err := s.conn.downloadFile(ctx, sealed, f.Sealed); err != nil {
		return nil, err
	}
	return &SavedFile{File: f, Statement: st.ID, From: st.Header.From, Path: path}, decryptSealedFile(sealed, f, path)
}

// checkPathFree returns an error unless a new file can be created at path.
func checkPathFree(path string) error {
	if _, err := os.Lstat(path); err == nil {
		return &fs.PathError{Op: "save", Path: path, Err: fs.ErrExist}
	}
	_, err := os.Stat(filepath.Dir(path))
	return err
}

// findAttachedFile returns the file that a statement or a draft names: a releaser looks at the file
// before the second signature.
func (s *Reader) findAttachedFile(ctx context.Context, id string) (*hotline.Statement, *hotline.File, error) {
	v, st, body, err := s.Read(ctx, id)
	if err == nil && body == nil && st.Header.Kind == hotline.KindEvidence {
		return nil, nil, Say(hotline.CodeUnreadable, "hotline send text --to PARTY asks another party for the file",
			"unread-file", "id", st.ID.Short(), "why", view.OneLine(v.Unreadable))
	}
	if hotline.CodeOf(err) == hotline.CodeNotFound {
		list, other := s.Drafts(ctx)
		if i := slices.IndexFunc(list, func(d view.Draft) bool {
			return strings.HasPrefix(d.Statement.ID.String(), id)
		}); other == nil && i >= 0 {
			st, body, err = list[i].Statement, list[i].Body, nil
		}
	}
	if err != nil {
		return nil, nil, err
	}
	e, ok := body.(*hotline.Evidence)
	switch {
	case !ok || e.File == nil:
		return nil, nil, Say(hotline.CodeReference, "hotline file list lists the files", "names-no-file",
			"id", st.ID.Short())
	case e.File.Sealed == nil:
		return nil, nil, Say(hotline.CodeNotFound,
			"hotline send text --to "+string(st.Header.From)+" asks for the file",
			"file-stays", "id", st.ID.Short(), "party", st.Header.From)
	}
	return st, e.File, nil
}

// AttachmentDownloadProgress returns how much of the file attached to a body has reached our group,
// or nil if none is attached.
func (s *Reader) AttachmentDownloadProgress(ctx context.Context, body hotline.Body) *desk.FileView {
	e, ok := body.(*hotline.Evidence)
	if !ok || e.File == nil || e.File.Sealed == nil {
		return nil
	}
	return s.fileDownloadProgress(ctx, e.File)
}

func (s *Reader) fileDownloadProgress(ctx context.Context, f *hotline.File) *desk.FileView {
	// a node of an earlier version knows no files, and the statement is shown without them
	list, _ := s.conn.Files(ctx)
	for i := range list {
		if list[i].Sealed == f.Sealed.Hash {
			return &list[i]
		}
	}
	return &desk.FileView{Name: f.Name, Size: f.Size, Total: f.Sealed.Size}
}

// AwaitFile waits until the file of a statement has arrived.
func (s *Reader) AwaitFile(ctx context.Context, id string) error {
	_, f, err := s.findAttachedFile(ctx, id)
	for err == nil && !s.fileDownloadProgress(ctx, f).Whole && sleep.For(ctx, time.Second) {
	}
	return errors.Join(err, ctx.Err())
}

// decryptSealedFile decrypts a sealed file to a new path. It removes the result if size or hash
// differ from those signed.
func decryptSealedFile(sealed io.Reader, f *hotline.File, path string) (err error) {
	plain, err := seal.OpenFile(sealed, f.Sealed.Key)
	if err != nil {
		return err
	}
	to, err := keys.CreatePrivate(path)
	if err != nil {
		return err
	}
	h := sha256.New()
	size, err := io.Copy(io.MultiWriter(to, h), io.LimitReader(plain, int64(f.Size)+1))
	if err == nil && (uint64(size) != f.Size || hotline.ID(h.Sum(nil)) != f.Hash) {
		err = Say(hotline.CodeMalformed, "hotline send text tells the author", "file-differs")
	}
	if err = errors.Join(err, to.Close()); err != nil {
		return errors.Join(err, os.Remove(path))
	}
	return nil
}

// longestName limits, in characters, the part of a saved file's name that comes from its author.
const longestName = 60

// SafeName returns a safe local name for a file from another party: the statement's short id, then
// the author's name with everything but letters, digits, dots and hyphens replaced.
func SafeName(st *hotline.Statement, f *hotline.File) string {
	clean := []rune(strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) || r == '.' || r == '-' {
			return r
		}
		return '_'
	}, f.Name))
	// Truncate at the front, to keep the extension.
	return st.ID.Short() + "-" + string(clean[max(0, len(clean)-longestName):])
}
