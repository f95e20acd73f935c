package sensor

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

const (
	// digestSpan is how many bytes are hashed at the start of a file and before a position, to
	// recognise the file later.
	digestSpan = 4096
	// maxRotatedFiles limits the files that a tailer examines when it looks for a rotated log.
	maxRotatedFiles = 1000
)

// Position is an offset in a log file, with the inode and content hash that find the file again
// after a rotation or a restart.
type Position struct {
	Device uint64 `json:"device"`
	Inode  uint64 `json:"inode"`
	Offset int64  `json:"offset"`
	// Digest is the hexadecimal SHA-256 of up to 4096 bytes at the beginning of the file and up to
	// 4096 before Offset.
	Digest string `json:"digest"`
	// Long is true if Offset is within a line longer than MaxLine. The tailer skips the rest of
	// the line.
	Long bool `json:"long,omitempty"`
	// Since is the time of the last change of the last finished file. Rotated files with a later
	// time are still unread. Only unread files are found by time, so a clock that goes back can
	// hide such a file.
	Since time.Time `json:"since"`
}

// fileTailer tails one file, across rotation by rename or by copy and truncate. It starts no
// goroutine: the caller polls read.
type fileTailer struct {
	path    string
	file    *os.File
	info    fs.FileInfo
	at      int64
	head    []byte // the first bytes of the file, at most digestSpan, as read
	tail    []byte // the last bytes before the read offset, for the digest
	digest  string // digest of the file's first and last bytes read
	tooLong bool
	buf     []byte
	since   time.Time // rotated files modified after this time are unread; see Position.Since
	// left is set once the sensor seems to have moved on: path names another non-empty file, and
	// the last read of the open file found nothing.
	left  bool
	gaps  int  // possible losses of lines since the last call of takeLineLossCount
	alone bool // the file was matched by a glob, so rotation neither renames nor copies it
}

func newFileTailer(path string) *fileTailer {
	return &fileTailer{path: path, buf: make([]byte, MaxLine)}
}

// hashHeadAndTail returns the hash of both ends of the part that was read.
func hashHeadAndTail(head, tail []byte) string {
	h := sha256.New()
	h.Write(head)
	h.Write(tail)
	return hex.EncodeToString(h.Sum(nil))
}

// readHeadAndTail returns the first and the last bytes of a file before a position. An error means
// that the file is shorter, or cannot be read.
func readHeadAndTail(f *os.File, at int64) (head, tail []byte, err error) {
	span := min(at, digestSpan)
	head, tail = make([]byte, span), make([]byte, span)
	if _, err = f.ReadAt(head, 0); err == nil {
		_, err = f.ReadAt(tail, at-span)
	}
	return head, tail, err
}

// resume reopens the file of a saved position, under its own name or a rotated one. If the original
// inode is gone, a copy with the same bytes is used. If there is none, the unread lines are lost
// and the tailer starts at the beginning of the current file.
func (t *fileTailer) resume(old tailState) error {
	p := &old.Position
	t.since = p.Since
	if p.Offset == 0 {
		_, err := t.openNextRotatedFile()
		return err
	}
	files, err := t.newestRotatedFiles()
	if err != nil {
		return err
	}
	copied := ""
	for _, f := range append([]fileWithModTime{{name: t.path}}, files...) {
		sameInode, sameBytes := compareFileWithPosition(f.name, p)
		if sameBytes && sameInode {
			return t.openFile(f.name, p)
		}
		if sameBytes && copied == "" {
			copied = f.name
		}
	}
	if copied != "" {
		return t.openFile(copied, p)
	}
	t.countGapUnlessAllWasRead(p.Offset)
	return nil
}

// compareFileWithPosition reports whether the file holds the bytes before a position, and whether
// it is the same file by identity.
func compareFileWithPosition(name string, p *Position) (sameInode, sameBytes bool) {
	f, info, err := openRegularFile(name)
	if err != nil {
		return false, false
	}
	defer f.Close()
	if info.Size() < p.Offset {
		return false, false
	}
	device, inode := deviceAndInode(info)
	head, tail, err := readHeadAndTail(f, p.Offset)
	return device == p.Device && inode == p.Inode, err == nil && hashHeadAndTail(head, tail) == p.Digest
}

// isRotatedName reports whether name is a rotated version of base: base followed by a number, a
// date or ".old", or with a number or date before its extension (logrotate's "extension").
// Compressed files and the sensor's other logs do not match.
func isRotatedName(name, base string) bool {
	ext := filepath.Ext(base)
	stem := strings.TrimSuffix(base, ext)
	mark, ok := strings.CutPrefix(name, base)
	if !ok && ext != "" && strings.HasPrefix(name, stem) && strings.HasSuffix(name, ext) && len(name) > len(base) {
		mark, ok = name[len(stem):len(name)-len(ext)], true
	}
	return ok && (mark == ".old" ||
		(len(mark) > 1 && strings.ContainsAny(mark[:1], ".-_") && strings.Trim(mark, "0123456789.-_:TZ") == ""))
}

// rotatedFiles returns the rotated files of path that changed after a time, oldest first. suffix is
// what compression has added to their names, or "".
func (t *fileTailer) rotatedFiles(suffix string, after time.Time) (found []fileWithModTime, err error) {
	if t.alone {
		return nil, nil
	}
	list, err := os.ReadDir(filepath.Dir(t.path))
	if err != nil {
		return nil, fmt.Errorf("sensor feed: %w", err)
	}
	base := filepath.Base(t.path)
	for _, entry := range list {
		name := entry.Name()
		if plain, ok := strings.CutSuffix(name, suffix); !ok || !isRotatedName(plain, base) {
			continue
		}
		info, err := entry.Info()
		if err == nil && info.Mode().IsRegular() && info.ModTime().After(after) {
			found = append(found, fileWithModTime{filepath.Join(filepath.Dir(t.path), name), info.ModTime()})
		}
	}
	slices.SortStableFunc(found, func(a, b fileWithModTime) int { return a.changed.Compare(b.changed) })
	return found, nil
}

// newestRotatedFiles returns the newest rotated versions of the log, at most maxRotatedFiles,
// oldest first.
func (t *fileTailer) newestRotatedFiles() ([]fileWithModTime, error) {
	files, err := t.rotatedFiles("", time.Time{})
	return files[max(0, len(files)-maxRotatedFiles):], err
}

// startWithoutSavedPosition opens the file for the first time, and sets the time after which
// rotated files count as unread: just before the last change of this file, or now if the file does
// not exist yet.
func (t *fileTailer) startWithoutSavedPosition(now time.Time) error {
	since := now
	switch err := t.openFile(t.path, nil); {
	case err == nil:
		since = t.info.ModTime().Add(-1)
	case !errors.Is(err, fs.ErrNotExist):
		return err
	}
	if t.since.IsZero() {
		t.since = since
	}
	return nil
}

// openRegularFile opens a regular file. It checks the type first, because opening a pipe waits for
// a writer.
func openRegularFile(name string) (*os.File, fs.FileInfo, error) {
	info, err := os.Stat(name)
	if err != nil {
		return nil, nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, nil, fmt.Errorf("%s is not a regular file", name)
	}
	f, err := os.Open(name)
	if err != nil {
		return nil, nil, err
	}
	if info, err = f.Stat(); err != nil {
		return nil, nil, errors.Join(err, f.Close())
	}
	return f, info, nil
}

// openFile switches the tailer to the named file, at a saved position or, if p is nil, at its
// beginning.
func (t *fileTailer) openFile(name string, p *Position) error {
	f, info, err := openRegularFile(name)
	if err != nil {
		return fmt.Errorf("sensor feed: %w", err)
	}
	t.close()
	t.file, t.info, t.at, t.digest, t.tooLong, t.left = f, info, 0, "", false, false
	t.head, t.tail = nil, nil
	if p != nil {
		t.at, t.digest, t.tooLong = p.Offset, p.Digest, p.Long
	}
	return nil
}

func (t *fileTailer) readOffsets() tailState { return tailState{Position: t.position()} }

func (t *fileTailer) lostFiles() []string { return nil }

func (t *fileTailer) followed() map[string]*fileTailer { return map[string]*fileTailer{t.path: t} }

func (t *fileTailer) takeLineLossCount() int {
	n := t.gaps
	t.gaps = 0
	return n
}

func (t *fileTailer) hasCurrentFile() bool {
	info, err := os.Stat(t.path)
	return t.file != nil && err == nil && info.Mode().IsRegular()
}

func (t *fileTailer) close() {
	if t.file != nil {
		_ = t.file.Close() // the file was only read, so a close error does not matter
		t.file = nil
	}
}

// position returns where the next line starts. A position without an offset means the start of the
// first file modified after Since.
func (t *fileTailer) position() Position {
	if t.file == nil || t.at == 0 {
		return Position{Since: t.since}
	}
	p := Position{Offset: t.at, Digest: t.digest, Long: t.tooLong, Since: t.since}
	p.Device, p.Inode = deviceAndInode(t.info)
	return p
}

// read calls take for each new line, reading about maxBytes, and moves on to the next file at the
// end of a rotated one. more reports whether more lines may be ready. A missing file is not an
// error, because the sensor may not have started yet.
func (t *fileTailer) read(maxBytes int64, take lineSink) (more bool, err error) {
	if t.file == nil {
		if err := t.openFile(t.path, nil); errors.Is(err, fs.ErrNotExist) {
			return false, nil
		} else if err != nil {
			return false, err
		}
	}
	if t.at == 0 {
		if found, err := t.openNextRotatedFile(); found || err != nil {
			return found, err
		}
	}
	if t.at > 0 {
		head, tail, err := readHeadAndTail(t.file, t.at)
		if err != nil || hashHeadAndTail(head, tail) != t.digest {
			return true, t.resumeAfterTruncate()
		}
		t.head, t.tail = head, tail
	}
	began := t.at
	for t.at-began < maxBytes {
		n, err := t.file.ReadAt(t.buf, t.at)
		if err != nil && !errors.Is(err, io.EOF) {
			return false, fmt.Errorf("sensor feed: %w", err)
		}
		if !t.emitLines(t.buf[:n], take) {
			break
		}
	}
	if t.at > began {
		return t.at-began >= maxBytes, nil
	}
	return t.switchToNextFile(take)
}

// emitLines calls take for each complete line in b, and advances the read position past them. It
// reports whether the position moved.
func (t *fileTailer) emitLines(b []byte, take lineSink) (advanced bool) {
	last := bytes.LastIndexByte(b, '\n')
	if last < 0 {
		if len(b) < len(t.buf) {
			return false
		}
		t.markFile(take)
		t.tooLong = true
		t.advancePosition(b)
		return true
	}
	t.markFile(take)
	t.advancePosition(b[:last+1])
	for rest := b[:last+1]; len(rest) > 0; {
		line, after, _ := bytes.Cut(rest, []byte{'\n'})
		take(t.lineKind(), bytes.TrimRight(line, "\r"))
		t.tooLong, rest = false, after
	}
	return true
}

// markFile tells take whose lines come next. A rotated file keeps the name that is followed.
func (t *fileTailer) markFile(take lineSink) {
	if t.at == 0 {
		take(fileBegins, []byte(t.path))
	} else {
		take(fileContinues, []byte(t.path))
	}
}

func (t *fileTailer) lineKind() entryKind {
	if t.tooLong {
		return longLine
	}
	return wholeLine
}

// advancePosition advances the position over read bytes, and updates head, tail and digest from
// these bytes. The file may be truncated meanwhile, so reading the bytes again could give a digest
// that no copy has.
func (t *fileTailer) advancePosition(b []byte) {
	t.at += int64(len(b))
	t.head = append(t.head, b[:min(len(b), digestSpan-len(t.head))]...)
	t.tail = append(t.tail, b[max(0, len(b)-digestSpan):]...)
	t.tail = t.tail[max(0, len(t.tail)-digestSpan):]
	t.digest, t.left = hashHeadAndTail(t.head, t.tail), false
}

// switchToNextFile switches to the next file once this one is exhausted and the sensor writes
// elsewhere: the current path has content, or a newer rotated file exists. Another thread may still
// be writing here, so it reads once more and only then takes the modification time; an older time
// would make the finished file look unread.
func (t *fileTailer) switchToNextFile(take lineSink) (more bool, err error) {
	live, err := os.Stat(t.path)
	if err == nil && os.SameFile(live, t.info) {
		return false, nil
	}
	n, readErr := t.file.ReadAt(t.buf, t.at)
	if readErr != nil && !errors.Is(readErr, io.EOF) {
		return false, fmt.Errorf("sensor feed: %w", readErr)
	}
	info, statErr := t.file.Stat()
	if statErr != nil {
		return false, fmt.Errorf("sensor feed: %w", statErr)
	}
	if info.Size() != t.at+int64(n) || bytes.IndexByte(t.buf[:n], '\n') >= 0 {
		return true, nil // The sensor has appended more to the old file, so read on there.
	}
	if err != nil || live.Size() == 0 {
		if name, err := t.oldestRotatedFile(info.ModTime()); err != nil || name == "" {
			return false, err
		}
	}
	if !t.left {
		t.left = true
		return false, nil
	}
	if n > 0 {
		t.markFile(take)
		take(t.lineKind(), bytes.TrimSpace(t.buf[:n])) // a final line without a newline
	}
	t.since = info.ModTime()
	if found, err := t.openNextRotatedFile(); found || err != nil {
		return true, err
	}
	if live == nil {
		return false, nil
	}
	return true, t.openFile(t.path, nil)
}

// oldestRotatedFile returns the name of the oldest rotated version of the log that changed after a
// time, or "".
func (t *fileTailer) oldestRotatedFile(after time.Time) (string, error) {
	files, err := t.rotatedFiles("", after)
	if err != nil || len(files) == 0 {
		return "", err
	}
	return files[0].name, nil
}

// openNextRotatedFile opens the oldest unread rotated file, unless it is already open, and reports
// whether it did. This is also needed before the first line of a file, which may have been copied
// and truncated. The directory is listed each time, because rotation may rename the files.
func (t *fileTailer) openNextRotatedFile() (bool, error) {
	if t.since.IsZero() {
		return false, nil
	}
	name, err := t.oldestRotatedFile(t.since)
	if err != nil || name == "" {
		return false, err
	}
	info, err := os.Stat(name)
	if err != nil || (t.file != nil && os.SameFile(info, t.info)) {
		// The rotated file is open already, or was renamed meanwhile and will be found by the next
		// read.
		return false, nil
	}
	err = t.openFile(name, nil)
	if errors.Is(err, fs.ErrPermission) { // an unreadable file must not block later ones
		t.gaps++
		t.since = info.ModTime()
	}
	return true, err
}

// resumeAfterTruncate continues in the copy of a truncated file, which holds the unread lines.
// Without a copy these lines are lost.
func (t *fileTailer) resumeAfterTruncate() error {
	p := t.position()
	files, err := t.newestRotatedFiles()
	if err != nil {
		return err
	}
	for _, f := range slices.Backward(files) {
		if _, sameBytes := compareFileWithPosition(f.name, &p); sameBytes {
			return t.openFile(f.name, &p)
		}
	}
	t.countGapUnlessAllWasRead(p.Offset)
	return t.openFile(t.path, nil)
}
