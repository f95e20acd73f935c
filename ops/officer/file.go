package officer

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
	"unicode"

	"example.org/hotline/crypto/seal"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/sleep"
)

// A file that evidence names follows in sealed form (SPEC §9.9). The officer's machine seals the
// file and opens it; the group sees the sealed bytes alone.

// attach takes the file that follows the evidence, or names the file that stays.
func (m *Message) attach(a Answers) (err error) {
	e, ok := m.Body.(*hotline.Evidence)
	if !ok {
		return nil
	}
	m.File = a.Text("attached")
	if stays := a.Text("named"); stays != "" {
		if e.File != nil {
			return SayWrong("named", "one-file")
		}
		e.File, err = nameFile("named", stays)
	}
	return err
}

// SendFile seals the file of a message and gives it to the group, and puts the key into the body. A
// message without a file stays as it is.
func (s *Session) SendFile(ctx context.Context, m *Message) error {
	if m.File == "" {
		return nil
	}
	if err := m.Body.Validate(); err != nil {
		return wrongInput(err)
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
		err = s.upload(ctx, sealed, name)
	}
	if err == nil {
		f.Sealed = name
	}
	return err
}

// sealFile writes the sealed form of a file. It refuses a file that has changed since the message
// named it.
func sealFile(to *os.File, path string, f *hotline.File) (*hotline.SealedFile, error) {
	src, err := openRegular(path)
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

// uploadTries bounds the answers in a row after which the group holds no more than before.
const uploadTries = 10

// upload gives a sealed file to the group. After a failure of a node it goes on where a majority of
// the nodes stands.
func (s *Session) upload(ctx context.Context, src io.ReaderAt, f *hotline.SealedFile) error {
	piece := make([]byte, hotline.DeskPiece)
	for held, tries := uint64(0), 0; held < f.Size; {
		part := piece[:min(uint64(len(piece)), f.Size-held)]
		if _, err := src.ReadAt(part, int64(held)); err != nil {
			return err
		}
		r, err := s.Client.Do(ctx,
			&desk.Request{Keep: &desk.KeepRequest{Name: f.Hash, Size: f.Size, From: held, Piece: part}})
		if err != nil {
			return err
		}
		if r.Keep == nil {
			return fmt.Errorf("%w: no number of bytes", desk.ErrAnswer)
		}
		if r.Keep.Held > held {
			tries = 0
		} else if tries++; tries == uploadTries || !sleep.For(ctx, hotline.DeskRetry) {
			return Say(hotline.CodeBusy, "hotline status shows the nodes", "file-refused")
		}
		held = min(r.Keep.Held, f.Size)
	}
	return nil
}

// Files returns the files that statements name, newest first.
func (s *Session) Files(ctx context.Context) (list []desk.FileView, err error) {
	err = s.Client.Stream(ctx, &desk.Request{Files: &desk.FilesRequest{}}, func(r *desk.Reply) error {
		if r.File == nil || len(list) >= hotline.MaxFileTags*hotline.MaxParties {
			return fmt.Errorf("%w: no file", desk.ErrAnswer)
		}
		list = append(list, *r.File)
		return nil
	})
	return list, err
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
func (s *Session) SaveFile(ctx context.Context, id, path string) (*SavedFile, error) {
	st, f, err := s.fileOf(ctx, id)
	if err != nil {
		return nil, err
	}
	if about, err := os.Stat(path); path == "" || err == nil && about.IsDir() {
		path = filepath.Join(path, SafeName(st, f))
	}
	if err := isFree(path); err != nil { // before a long download
		return nil, err
	}
	sealed, err := os.CreateTemp(s.Settings.Home, "sealed-*")
	if err != nil {
		return nil, err
	}
	defer os.Remove(sealed.Name())
	defer sealed.Close()
	if err := s.download(ctx, sealed, f.Sealed); err != nil {
		return nil, err
	}
	return &SavedFile{File: f, Statement: st.ID, From: st.Header.From, Path: path}, openSealed(sealed, f, path)
}

// isFree returns an error if a new file cannot stand at path.
func isFree(path string) error {
	if _, err := os.Lstat(path); err == nil {
		return &fs.PathError{Op: "save", Path: path, Err: fs.ErrExist}
	}
	_, err := os.Stat(filepath.Dir(path))
	return err
}

// fileOf returns the file that a statement or a draft names: a releaser looks at the file before
// the second signature.
func (s *Session) fileOf(ctx context.Context, id string) (*hotline.Statement, *hotline.File, error) {
	v, st, body, err := s.Read(ctx, id)
	if err == nil && body == nil && st.Header.Kind == hotline.KindEvidence {
		return nil, nil, Say(hotline.CodeUnreadable, "hotline send text --to PARTY asks another party for the file",
			"unread-file", "id", st.ID.Short(), "why", OneLine(v.Unreadable))
	}
	if hotline.CodeOf(err) == hotline.CodeNotFound {
		list, other := s.Drafts(ctx)
		if i := slices.IndexFunc(list, func(d Draft) bool {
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

// Arrived returns the state of the file that a body names, or nil if no file follows the statement.
// Of a file that the group does not list, no byte is here.
func (s *Session) Arrived(ctx context.Context, body hotline.Body) *desk.FileView {
	e, ok := body.(*hotline.Evidence)
	if !ok || e.File == nil || e.File.Sealed == nil {
		return nil
	}
	return s.arrivedOf(ctx, e.File)
}

func (s *Session) arrivedOf(ctx context.Context, f *hotline.File) *desk.FileView {
	// a node of an earlier version knows no files, and the statement is shown without them
	list, _ := s.Files(ctx)
	for i := range list {
		if list[i].Sealed == f.Sealed.Hash {
			return &list[i]
		}
	}
	return &desk.FileView{Name: f.Name, Size: f.Size, Total: f.Sealed.Size}
}

// AwaitFile waits until the file of a statement has arrived.
func (s *Session) AwaitFile(ctx context.Context, id string) error {
	_, f, err := s.fileOf(ctx, id)
	for err == nil && !s.arrivedOf(ctx, f).Whole && sleep.For(ctx, time.Second) {
	}
	return errors.Join(err, ctx.Err())
}

// download takes a sealed file from the group. If the file has decayed on the disk of one node,
// another node gives it.
func (s *Session) download(ctx context.Context, to *os.File, f *hotline.SealedFile) error {
	same, err := s.takePieces(ctx, to, f, false)
	if err == nil && !same {
		same, err = s.takePieces(ctx, to, f, true)
	}
	if err == nil && !same {
		err = Say(hotline.CodeMalformed, "hotline file list shows the progress", "file-differs")
	}
	return err
}

// takePieces writes the pieces of a sealed file, and reports whether they have its hash. With
// verify the node first reads its file again.
func (s *Session) takePieces(ctx context.Context, to *os.File, f *hotline.SealedFile,
	verify bool) (same bool, err error) {
	h := sha256.New()
	for held := uint64(0); held < f.Size; {
		r, err := s.Client.Do(ctx,
			&desk.Request{Piece: &desk.PieceRequest{Name: f.Hash, From: held, Verify: verify && held == 0}})
		if err != nil {
			return false, err
		}
		if r.Piece == nil || held+uint64(len(r.Piece.Bytes)) > f.Size {
			return false, fmt.Errorf("%w: no piece of the file", desk.ErrAnswer)
		}
		if len(r.Piece.Bytes) == 0 {
			return false, Say(hotline.CodeBusy, "hotline file list shows the progress", "file-waits",
				"held", Bytes(held), "size", Bytes(f.Size))
		}
		h.Write(r.Piece.Bytes)
		if _, err := to.Write(r.Piece.Bytes); err != nil {
			return false, err
		}
		held += uint64(len(r.Piece.Bytes))
	}
	_, err = to.Seek(0, io.SeekStart)
	return hotline.ID(h.Sum(nil)) == f.Hash, err
}

// openSealed writes the file in a sealed file to a new path. A file that differs from its signed
// name is removed.
func openSealed(sealed io.Reader, f *hotline.File, path string) (err error) {
	plain, err := seal.OpenFile(sealed, f.Sealed.Key)
	if err != nil {
		return err
	}
	to, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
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

// longestName bounds a name that a saved file takes from its author, in characters.
const longestName = 60

// SafeName returns the name under which a file from another state is stored: the beginning of the
// statement's id, then the author's name without any character that could name another place, hide
// the rest, or mean something to a shell.
func SafeName(st *hotline.Statement, f *hotline.File) string {
	clean := []rune(strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) || r == '.' || r == '-' {
			return r
		}
		return '_'
	}, f.Name))
	// the end has the type
	return st.ID.Short() + "-" + string(clean[max(0, len(clean)-longestName):])
}

// Bytes returns a number of bytes for people, as 3.2 MiB.
func Bytes(n uint64) string {
	unit, units := float64(n), []string{"B", "KiB", "MiB", "GiB"}
	i := 0
	for ; unit >= 1024 && i < len(units)-1; i++ {
		unit /= 1024
	}
	if i == 0 {
		return fmt.Sprintf("%d B", n)
	}
	return fmt.Sprintf("%.1f %s", unit, units[i])
}

// Part returns the size of a whole file, else the arrived part.
func (p *Sheet) Part(f *desk.FileView) string {
	if f.Whole {
		return Bytes(f.Size)
	}
	return p.Say("arrived", "part", Bytes(f.Held), "whole", Bytes(f.Total))
}

// FileLine returns a line for a file: statement, author, arrived part, label and name.
func (p *Sheet) FileLine(f *desk.FileView) string {
	return p.Short(strings.Join([]string{f.Statement.Short(), p.Isolate(string(f.From)), p.Part(f),
		p.Isolate(f.TLP.String()), p.Isolate(OneLine(f.Name))}, "  "), 0)
}
