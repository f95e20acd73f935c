package officer

import (
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/view"
)

// When evidence travels in an envelope, its encrypted attachment travels with it as a separate file
// (SPEC §9.9).

// sealedSuffix is the extension of a sealed file that travels with envelopes.
const sealedSuffix = ".sealed"

// writeSealedFile writes the encrypted attachment of one of our statements to dir, and returns its
// path. The path is "" if the statement has no attachment, or the officer's role may not read
// bodies.
func (s *Courier) writeSealedFile(ctx context.Context, id hotline.ID, dir string) (string, error) {
	_, _, body, err := s.reader.Read(ctx, id.String())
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
	list, err := s.conn.Files(ctx)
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
	if err := errors.Join(s.conn.downloadFile(ctx, to, f), to.Close()); err != nil {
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
func (s *Courier) uploadSealedFile(ctx context.Context, path string) view.EnvelopeOutcome {
	o := view.EnvelopeOutcome{File: path, Result: view.EnvelopeFile}
	f, err := os.Open(path)
	if err == nil {
		defer f.Close()
		h := sha256.New()
		var size int64
		if size, err = io.Copy(h, io.LimitReader(f, hotline.MaxSealedFile+1)); err == nil {
			err = s.conn.uploadFile(ctx, f, &hotline.SealedFile{Hash: hotline.ID(h.Sum(nil)), Size: uint64(size)})
		}
	}
	if err != nil {
		why := Explain(err)
		o.Result, o.Code, o.Text = view.EnvelopeRefused, hotline.Code(why.Code), why.Text
	}
	return o
}
