package courier

import (
	"bytes"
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
	"example.org/hotline/hotline/schema"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/officer/compose"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/history"
	"example.org/hotline/ops/officer/prose"
	"example.org/hotline/ops/officer/query"
	"example.org/hotline/ops/officer/words"
)

// A file attached to evidence travels separately, encrypted (CORE §9.9 and SPEC §9.9). The
// officer's machine encrypts and decrypts it; the group sees only ciphertext.

// SendFile seals the file of a message and gives it to the group, and puts the key into the body. A
// message without a file stays as it is.
func (s *Courier) SendFile(ctx context.Context, m *compose.Message) error {
	if m.File == "" {
		return nil
	}
	if err := m.Body.Validate(); err != nil {
		return fault.InvalidBody(err)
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
		err = s.Conn.UploadFile(ctx, sealed, name)
	}
	if err == nil {
		f.Sealed = name
	}
	return err
}

// SendList seals a list of sources, gives it to the group, and returns what a statement says of it.
// The list is never on this machine's disk.
func SendList(ctx context.Context, conn *query.Connection, text []byte) (*hotline.File, error) {
	key, err := seal.NewFileKey()
	if err != nil {
		return nil, err
	}
	var sealed bytes.Buffer
	if err := seal.SealFile(&sealed, bytes.NewReader(text), key); err != nil {
		return nil, err
	}
	f := &hotline.File{Name: history.ListFileName, Hash: sha256.Sum256(text), Size: uint64(len(text)),
		Sealed: &hotline.SealedFile{Hash: sha256.Sum256(sealed.Bytes()), Size: uint64(sealed.Len()), Key: key}}
	return f, conn.UploadFile(ctx, bytes.NewReader(sealed.Bytes()), f.Sealed)
}

// sealFile writes the sealed form of a file. It refuses a file that has changed since the message
// named it.
func sealFile(to *os.File, path string, f *hotline.File) (*hotline.SealedFile, error) {
	src, err := form.OpenRegularFile(path)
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
		return nil, fault.SayWrong(schema.Attached, "file-changed", "file", path)
	}
	size, err := to.Seek(0, io.SeekCurrent)
	return &hotline.SealedFile{Hash: hotline.ID(outer.Sum(nil)), Size: uint64(size), Key: key}, err
}

// SavedFile is a file that was stored on this machine, with its author.
type SavedFile struct {
	*hotline.File `json:"file"`
	Statement     hotline.ID    `json:"statement"`
	From          hotline.Party `json:"from"`
	Path          string        `json:"path"`
	// Retracted is set if the author has taken the statement back, so that the file may be wrong.
	Retracted bool `json:"retracted,omitempty"`
	// Marked is set for a list of sources with our own last column. Size and Hash are those of the
	// list without it.
	Marked bool `json:"marked,omitempty"`
}

// SaveFile is like [Courier.SaveExactFile], but another party's list of sources gets a last column
// that marks our spared addresses.
func (s *Courier) SaveFile(ctx context.Context, id, path string) (*SavedFile, error) {
	return s.saveFile(ctx, id, path, true)
}

// SaveExactFile stores the file of a statement at path, or under a harmless form of its name if
// path is a directory or "". An existing file stays. The bytes are those that the signed statement
// names, or nothing is stored.
func (s *Courier) SaveExactFile(ctx context.Context, id, path string) (*SavedFile, error) {
	return s.saveFile(ctx, id, path, false)
}

func (s *Courier) saveFile(ctx context.Context, id, path string, marksLists bool) (*SavedFile, error) {
	st, f, err := s.findAttachedFile(ctx, id)
	if err != nil {
		return nil, err
	}
	if s.Self.IsReader() { // to whom a forbidden file would look like one that has not arrived
		if _, err := s.hasArrived(ctx, st, f); err != nil {
			return nil, err
		}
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
	if err := s.Conn.DownloadFile(ctx, sealed, f.Sealed); err != nil {
		return nil, err
	}
	saved := &SavedFile{File: f, Statement: st.ID, From: st.Header.From, Path: path}
	if saved.Retracted, err = s.IsFileRetracted(ctx, st); err != nil {
		s.Warn(err)
	}
	if saved.Retracted {
		s.Warn(fault.Say(hotline.CodeStale, "hotline show "+st.ID.Short()+" says why", "file-retracted", "party", saved.From))
	}

	// Scripts find a list by its name alone.
	saved.Marked = marksLists && f.Name == history.ListFileName && saved.From != s.Party()
	return saved, writeNewFile(path, func(to io.Writer) error {
		if saved.Marked {
			return s.writeMarkedList(ctx, to, sealed, st, f)
		}
		return decryptSealedFile(to, sealed, f)
	})
}

func (s *Courier) writeMarkedList(ctx context.Context, to io.Writer, sealed io.Reader, st *hotline.Statement,
	f *hotline.File) error {
	var list bytes.Buffer
	if err := decryptSealedFile(&list, sealed, f); err != nil {
		return err
	}
	marked, err := s.MarkSpared(ctx, st, list.Bytes())
	if err == nil {
		_, err = to.Write(marked)
	}
	return err
}

// writeNewFile makes a file, and removes it again if write fails.
func writeNewFile(path string, write func(io.Writer) error) error {
	to, err := keys.CreatePrivate(path)
	if err != nil {
		return err
	}
	if err = errors.Join(write(to), to.Close()); err != nil {
		return errors.Join(err, os.Remove(path))
	}
	return nil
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
func (s *Courier) findAttachedFile(ctx context.Context, id string) (*hotline.Statement, *hotline.File, error) {
	v, st, body, err := s.Read(ctx, id)
	if err == nil && body == nil && st.Header.Kind == hotline.KindEvidence {
		return nil, nil, fault.Say(hotline.CodeUnreadable, "hotline send text --to PARTY asks another party for the file",
			"unread-file", "id", st.ID.Short(), "why", prose.OneLine(v.Unreadable))
	}
	if hotline.CodeOf(err) == hotline.CodeNotFound {
		list, other := s.Drafts(ctx)
		if i := slices.IndexFunc(list, func(d history.Draft) bool {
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
		return nil, nil, fault.Say(hotline.CodeReference, "hotline file list lists the files", "names-no-file",
			"id", st.ID.Short())
	case e.File.Sealed == nil:
		return nil, nil, fault.Say(hotline.CodeNotFound,
			"hotline send text --to "+string(st.Header.From)+" asks for the file",
			"file-stays", "id", st.ID.Short(), "party", st.Header.From)
	}
	return st, e.File, nil
}

// AttachmentDownloadProgress returns how much of the file attached to a body has reached our group,
// or nil if none is attached.
func (s *Courier) AttachmentDownloadProgress(ctx context.Context, body hotline.Body) *desk.FileView {
	e, ok := body.(*hotline.Evidence)
	if !ok || e.File == nil || e.File.Sealed == nil {
		return nil
	}
	v, _ := s.Conn.File(ctx, e.File.Sealed.Hash) // without an answer, the statement is shown all the same
	if v == nil {
		v = new(desk.FileView)
	}
	if v.Total == 0 { // a node does not read an old statement for this
		v.Name = e.File.Name
		v.Size = e.File.Size
		v.Total = e.File.Sealed.Size
	}
	return v
}

// hasArrived reports whether our group holds all of a statement's file. It returns an error only
// for a refusal or a file that is gone, which no waiting would cure.
func (s *Courier) hasArrived(ctx context.Context, st *hotline.Statement, f *hotline.File) (bool, error) {
	ctx = desk.TrackStale(ctx)
	v, err := s.Conn.File(ctx, f.Sealed.Hash)
	switch code := hotline.CodeOf(err); {
	case v != nil && v.Gone != "":
		return false, query.FileGone(v.Gone)
	case v != nil:
		return v.Whole, nil
	case code == hotline.CodeDenied, code == hotline.CodeMalformed:
		return false, err
	case err == nil && s.Self.IsReader() && desk.StaleAnswer(ctx) == nil:
		// A current node lists a file for a reader as soon as its statement is logged.
		return false, fault.Say(hotline.CodeDenied, "ask an officer, who can run hotline file save "+st.ID.Short(),
			"file-withheld", "id", st.ID.Short(), "tlp", s.Self.Roles[0].Ceiling().String())
	}
	return false, nil
}

// AwaitFile waits until the file of a statement has arrived, or our group refuses it.
func (s *Courier) AwaitFile(ctx context.Context, id string) error {
	ctx = desk.TrackStale(ctx) // an old answer during the wait does not make the file old
	st, f, err := s.findAttachedFile(ctx, id)
	for whole := false; err == nil; {
		whole, err = s.hasArrived(ctx, st, f)
		if whole || err != nil || !timing.Sleep(ctx, time.Second) {
			break
		}
	}
	return errors.Join(err, ctx.Err())
}

// decryptSealedFile decrypts a sealed file. It fails if size or hash differ from those signed.
func decryptSealedFile(to io.Writer, sealed io.Reader, f *hotline.File) error {
	plain, err := seal.OpenFile(sealed, f.Sealed.Key)
	if err != nil {
		return err
	}
	h := sha256.New()
	size, err := io.Copy(io.MultiWriter(to, h), io.LimitReader(plain, int64(f.Size)+1))
	if err == nil && (uint64(size) != f.Size || hotline.ID(h.Sum(nil)) != f.Hash) {
		err = fault.Say(hotline.CodeMalformed, "hotline send text tells the author", "file-differs")
	}
	return err
}

// The limits of the part of a saved file's name that comes from its author. File systems allow 255
// bytes in all.
const (
	longestName      = 60 // characters
	longestNameBytes = 200
)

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
	for len(clean) > longestName || len(string(clean)) > longestNameBytes {
		clean = clean[1:]
	}
	return st.ID.Short() + "-" + string(clean)
}

// When evidence travels in an envelope, its encrypted attachment travels with it as a separate file
// (SPEC §9.9).

// sealedSuffix is the extension of a sealed file that travels with envelopes.
const sealedSuffix = ".sealed"

// writeSealedFile writes the encrypted attachment of one of our statements to dir, and returns its
// path. The path is "" if the statement has no attachment, or the officer's role may not read
// bodies.
func (s *Courier) writeSealedFile(ctx context.Context, id hotline.ID, dir string) (string, error) {
	_, _, body, err := s.Read(ctx, id.String())
	e, ok := body.(*hotline.Evidence)
	if err != nil || !ok || e.File == nil || e.File.Sealed == nil {
		return "", err
	}
	return s.downloadSealedFile(ctx, e.File.Sealed, dir)
}

// BackUpFiles copies the group's sealed files into dir, from which hotline envelope read can
// restore them. notCopied lists those that the group holds only in part. If copyFiles is false
// nothing is written, and notCopied lists all.
func (s *Courier) BackUpFiles(ctx context.Context, dir string,
	copyFiles bool) (copied, notCopied []desk.FileView, err error) {
	return s.BackUpNewFiles(ctx, dir, "", copyFiles)
}

// BackUpNewFiles is BackUpFiles, but fetches no file that previousDir holds undamaged.
func (s *Courier) BackUpNewFiles(ctx context.Context, dir, previousDir string,
	copyFiles bool) (copied, notCopied []desk.FileView, err error) {
	list, err := s.Conn.AllFiles(ctx)
	list = slices.DeleteFunc(list, func(f desk.FileView) bool { return f.Gone != "" })
	if err != nil || !copyFiles {
		return nil, list, err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, nil, err
	}
	for _, f := range list {
		if !f.Whole {
			notCopied = append(notCopied, f)
			continue
		}
		if previousDir == "" || !linkOrCopySealedFile(f.Sealed, previousDir, dir) {
			if _, err := s.downloadSealedFile(ctx, &hotline.SealedFile{Hash: f.Sealed, Size: f.Total}, dir); err != nil {
				return copied, notCopied, err
			}
		}
		copied = append(copied, f)
	}
	return copied, notCopied, nil
}

// linkOrCopySealedFile links or copies a sealed file from one directory to another if it has the
// hash, and reports whether it did.
func linkOrCopySealedFile(hash hotline.ID, srcDir, dstDir string) (copied bool) {
	srcDir, dstDir = filepath.Join(srcDir, hash.String()+sealedSuffix), filepath.Join(dstDir, hash.String()+sealedSuffix)
	if info, err := os.Lstat(srcDir); err != nil || !info.Mode().IsRegular() {
		return false
	}
	in, err := os.Open(srcDir)
	if err != nil {
		return false
	}
	defer in.Close()
	h := sha256.New()
	if _, err := io.Copy(h, in); err != nil || hotline.ID(h.Sum(nil)) != hash {
		return false
	}
	if os.Link(srcDir, dstDir) == nil {
		return true
	}
	out, err := os.OpenFile(dstDir, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return false
	}
	if _, err = in.Seek(0, io.SeekStart); err == nil {
		_, err = io.Copy(out, in)
	}
	return errors.Join(err, out.Close()) == nil
}

// downloadSealedFile writes a sealed file of the group to a directory, and returns its path.
func (s *Courier) downloadSealedFile(ctx context.Context, f *hotline.SealedFile, dir string) (string, error) {
	path := filepath.Join(dir, f.Hash.String()+sealedSuffix)
	to, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o644)
	if err != nil {
		return "", err
	}
	if err := errors.Join(s.Conn.DownloadFile(ctx, to, f), to.Close()); err != nil {
		return "", errors.Join(err, os.Remove(path))
	}
	return path, nil
}

func isSealedFileName(name string) bool { return strings.EqualFold(filepath.Ext(name), sealedSuffix) }

// findSealedFiles returns the sealed files at the paths, and in the directories among them.
func findSealedFiles(paths []string) (names []string) {
	for _, path := range paths {
		if isSealedFileName(path) {
			names = append(names, path)
			continue
		}
		found, _ := os.ReadDir(path) // fails for a plain file, which is then not a sealed one
		for _, f := range found {
			if isSealedFileName(f.Name()) && !strings.HasPrefix(f.Name(), ".") {
				names = append(names, filepath.Join(path, f.Name()))
			}
		}
	}
	return names
}

// uploadSealedFile uploads a sealed file that came with the envelopes.
func (s *Courier) uploadSealedFile(ctx context.Context, path string) words.EnvelopeOutcome {
	o := words.EnvelopeOutcome{File: path, Result: words.EnvelopeFile}
	f, err := os.Open(path)
	if err == nil {
		defer f.Close()
		h := sha256.New()
		var size int64
		if size, err = io.Copy(h, io.LimitReader(f, hotline.MaxSealedFile+1)); err == nil {
			err = s.Conn.UploadFile(ctx, f, &hotline.SealedFile{Hash: hotline.ID(h.Sum(nil)), Size: uint64(size)})
		}
	}
	if err != nil {
		why := fault.Explain(err)
		o.Result, o.Code, o.Text = words.EnvelopeRefused, hotline.Code(why.Code), why.Text
	}
	return o
}
