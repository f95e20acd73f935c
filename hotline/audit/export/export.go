package export

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/packed"
)

// MaxLogs limits the exports of one audit.
const MaxLogs = 512

// Names and limits of the files of an export.
const (
	FileHead       = "export.json"
	FileCheckpoint = "checkpoint"
	FileCosigned   = "cosigned"    // this file exists only if witnesses have cosigned a checkpoint
	FilePair       = "pair.bundle" // holds the entries of a pair export
	FileCase       = "case.bundle" // holds the entries of a case export
	dirTiles       = "tile"        // holds the tiles of a full export

	// FormatVersion is the version of the export directory.
	FormatVersion = 1
	// formatWithoutRota marks a case export without the rota. It is a format of its own, so that
	// earlier programs refuse it: they would blame the party for the rungs that it hides.
	formatWithoutRota = 2

	MaxHead = 4 << 10
)

// ErrUnusable is wrapped by every error about an export that cannot be judged: a file is missing,
// damaged, or not proven by the checkpoint. The text names the file.
var ErrUnusable = errors.New("unusable export")

// UnusableErrorf returns an error that wraps ErrUnusable. Its text may quote untrusted names and
// appears on terminals, so it has one line and no control characters.
func UnusableErrorf(dir, file, format string, args ...any) error {
	text := hotline.Printable(filepath.Join(dir, file) + ": " + fmt.Sprintf(format, args...))
	return fmt.Errorf("%w: %s", ErrUnusable, strings.ReplaceAll(text, "\n", "⟨U+000A⟩"))
}

// Foreign gives an error the code hotline.CodeConvention, and keeps its text.
func Foreign(err error) error {
	return &renamedError{errors.Join(err, hotline.Refuse(hotline.CodeConvention, "")), err.Error()}
}

// Kind is the type of an export: a whole log, the entries between two parties, or one case.
type Kind string

// The kinds of export (CORE §7.6 and SPEC §7.6).
const (
	Full Kind = "full"
	Pair Kind = "pair"
	Case Kind = "case"
)

// Head is the content of export.json, the directory's claims about itself. The audit compares every
// claim with the entries and the checkpoint.
type Head struct {
	Format     int           `json:"format"`
	Kind       Kind          `json:"kind"`
	Party      hotline.Party `json:"party"`
	Generation uint64        `json:"generation"`
	Convention string        `json:"convention"` // the convention's id, in hexadecimal
	Size       uint64        `json:"size"`
	// the other party of a pair export, or of a case export made from one
	With hotline.Party `json:"with,omitempty"`
	// the exported case as PARTY/ID; case exports only
	Case string `json:"case,omitempty"`
}

// LeavesFileName returns the name of the file or directory with the leaves.
func LeavesFileName(exportHead *Head) string {
	switch exportHead.Kind {
	case Pair:
		return FilePair
	case Case:
		return FileCase
	}
	return dirTiles
}

// ScopeCovers reports whether an export with head h has to show the entries exchanged with the
// given party in the given case. caseKey is "" for entries outside any case.
func ScopeCovers(h *Head, peer hotline.Party, caseKey string) bool {
	return (h.With == "" || h.With == peer) && (h.Case == "" || h.Case == caseKey)
}

// Encode returns the canonical bytes of export.json.
func (h Head) Encode() []byte { return IndentedJSON(h) }

// IndentedJSON returns v as indented JSON. It panics unless v consists of strings, numbers and
// bytes.
func IndentedJSON(v any) []byte {
	b, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		// Strings, numbers and bytes always encode, so an error is a bug in the caller.
		panic("audit: " + err.Error())
	}
	return append(b, '\n')
}

// ParseHead is the strict inverse of Encode.
func ParseHead(b []byte) (Head, error) {
	var h Head
	d := json.NewDecoder(bytes.NewReader(b))
	d.DisallowUnknownFields()
	if err := d.Decode(&h); err != nil {
		return h, fmt.Errorf("not the form of an export's head: %w", err)
	}
	id, err := ParseID(h.Convention)
	_, badCase := ParseCase(h.Case)
	switch {
	case h.Format != FormatVersion && !(h.WithoutRota() && h.Kind == Case):
		return h, fmt.Errorf("format %d; known is %d, and %d for a case: use the program that belongs to it",
			h.Format, FormatVersion, formatWithoutRota)
	case h.Kind != Full && h.Kind != Pair && h.Kind != Case:
		return h, fmt.Errorf("kind %q is neither full nor pair nor case", h.Kind)
	case !h.Party.Valid() || h.Generation == 0 || h.Size == 0 || h.Size >= tlog.MaxSize:
		return h, errors.New("party, generation or size is out of range")
	case err != nil || id.IsZero():
		return h, errors.New("convention is not 64 lower-case hexadecimal digits")
	case h.Kind == Pair && h.With == "" || h.Kind == Full && h.With != "" ||
		h.With != "" && (!h.With.Valid() || h.With == h.Party):
		return h, errors.New("with names the other party of a pair export, or of a case export made of one, and nothing else")
	case (h.Kind == Case) != (h.Case != "") || h.Case != "" && badCase != nil:
		return h, errors.New("case names the case of a case export, PARTY/ID with 64 lower-case hexadecimal digits, and nothing else")
	case !bytes.Equal(h.Encode(), b):
		return h, errors.New("not the one form of its content")
	}
	return h, nil
}

// ParseID reads an id of 64 lower-case hexadecimal digits.
func ParseID(s string) (id hotline.ID, err error) {
	b, err := hex.DecodeString(s)
	if err != nil || len(b) != len(id) || strings.ToLower(s) != s {
		return id, errors.New("an id is 64 lower-case hexadecimal digits")
	}
	return hotline.ID(b), nil
}

// Source is a log that can write its tiles, such as *tlog.Store.
type Source interface {
	Export(w func(path string, data []byte) error, size uint64) error
}

// WriteFullExport writes a full export of the log to the new directory dir: the tiles up to the
// checkpoint's size, the unchanged checkpoint, and export.json. The directory appears only when it
// is complete, and only its owner can read the files.
//
// The caller must make sure that checkpoint and cosigned belong to src. cosigned is the same or an
// earlier checkpoint with cosignatures, or nil.
func WriteFullExport(dir string, src Source, checkpoint, cosigned []byte) error {
	c, err := tlog.ClaimedCheckpoint(checkpoint)
	if err != nil {
		return fmt.Errorf("export: checkpoint: %w", err)
	}
	party, generation, ok := hotline.SplitOrigin(c.Origin)
	if !ok || c.Size == 0 {
		return fmt.Errorf("export: checkpoint of %q and size %d is not that of a party's log with entries",
			c.Origin, c.Size)
	}
	h := Head{Format: FormatVersion, Kind: Full, Party: party, Generation: generation, Size: c.Size}
	return CreateDir("export", dir, func(tmp string) error {
		first := true
		err := src.Export(func(name string, data []byte) error {
			if first && strings.HasPrefix(name, "tile/entries/000") {
				first = false
				g, err := readGenesis(data)
				if err != nil {
					return err
				}
				h.Convention = g.Convention.String()
			}
			return WriteFile(tmp, name, data)
		}, c.Size)
		if err != nil {
			return err
		}
		return writeMetadata(tmp, h, checkpoint, cosigned)
	})
}

// readGenesis decodes the genesis entry at the start of a log's first entry bundle.
func readGenesis(bundle []byte) (*hotline.Genesis, error) {
	if len(bundle) < 2 || len(bundle)-2 < int(binary.BigEndian.Uint16(bundle)) {
		return nil, errors.New("the first bundle holds no entry")
	}
	_, content, err := hotline.DecodeEntry(bundle[2 : 2+int(binary.BigEndian.Uint16(bundle))])
	if err != nil {
		return nil, fmt.Errorf("entry 0: %w", err)
	}
	g, ok := content.(*hotline.Genesis)
	if !ok {
		return nil, errors.New("entry 0 is no genesis")
	}
	return g, nil
}

func writeMetadata(dir string, h Head, checkpoint, cosigned []byte) error {
	if err := WriteFile(dir, FileCheckpoint, checkpoint); err != nil {
		return err
	}
	if len(cosigned) > 0 {
		if err := WriteFile(dir, FileCosigned, cosigned); err != nil {
			return err
		}
	}
	return WriteFile(dir, FileHead, h.Encode())
}

func WriteFile(dir, name string, data []byte) error {
	full := filepath.Join(dir, filepath.FromSlash(name))
	if err := os.MkdirAll(filepath.Dir(full), 0o700); err != nil {
		return err
	}
	return os.WriteFile(full, data, 0o600)
}

// CreateDir creates dir atomically: it fills a temporary sibling directory and renames it. Its
// errors begin with errorPrefix, such as "export" or "dossier".
func CreateDir(errorPrefix, dir string, fill func(tmp string) error) (err error) {
	dir = filepath.Clean(dir)
	if _, err := os.Lstat(dir); err == nil {
		return fmt.Errorf("%s: %s exists already; name a directory that does not", errorPrefix, dir)
	}
	tmp, err := keys.MkdirPrivateTemp(filepath.Dir(dir), "."+filepath.Base(dir)+"-")
	if err != nil {
		return fmt.Errorf("%s: %w", errorPrefix, err)
	}
	defer func() {
		if err != nil {
			os.RemoveAll(tmp)
		}
	}()
	// Clean the path, so that it is a prefix of the paths that filepath.Join builds from it.
	tmp = filepath.Clean(tmp)
	if err := fill(tmp); err != nil {
		return fmt.Errorf("%s: %w", errorPrefix, err)
	}
	if err := keys.Rename(tmp, dir); err != nil {
		return fmt.Errorf("%s: %w", errorPrefix, err)
	}
	return nil
}

// Dir is an opened export directory.
type Dir struct {
	Path       string
	Root       *os.Root
	Head       Head
	Convention hotline.ID
	Checkpoint []byte
	Claimed    tlog.Checkpoint // the checkpoint as parsed, before its signatures are verified
	Cosigned   []byte          // the cosigned checkpoint, or nil if the export has none
	Reader     LeafReader
}

// Open opens an export and checks that its files and their claims fit together. The replay
// checks the entries and the checkpoint's signature.
func Open(dir string) (*Dir, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, UnusableErrorf(dir, "", "%v", err)
	}
	x := &Dir{Path: dir, Root: root}
	if err := x.loadMetadata(); err != nil {
		x.Close()
		return nil, err
	}
	return x, nil
}

// Set is the list of exports in one audit.
type Set []*Dir

func OpenAll(dirs []string) (all Set, err error) {
	if len(dirs) == 0 || len(dirs) > MaxLogs {
		return nil, fmt.Errorf("%w: %d directories given, 1 to %d are possible", ErrUnusable, len(dirs), MaxLogs)
	}
	for _, dir := range dirs {
		x, err := Open(dir)
		if err != nil {
			all.Close()
			return nil, err
		}
		all = append(all, x)
	}
	return all, nil
}

func (all Set) Close() {
	for _, x := range all {
		x.Close()
	}
}

// CoversEntry reports whether some export of logOwner's log reaches the given index and must show
// the entries exchanged with the given party in the given case.
func (all Set) CoversEntry(logOwner hotline.Party, generation, index uint64, peer hotline.Party, caseKey string) bool {
	return slices.ContainsFunc(all, func(x *Dir) bool {
		return x.Head.Party == logOwner && x.Head.Generation == generation && index < x.Head.Size &&
			ScopeCovers(&x.Head, peer, caseKey)
	})
}

func (x *Dir) loadMetadata() error {
	b, err := x.ReadFile(FileHead, MaxHead)
	if err != nil {
		return err
	}
	if x.Head, err = ParseHead(b); err != nil {
		return UnusableErrorf(x.Path, FileHead, "%v", err)
	}
	x.Convention, _ = ParseID(x.Head.Convention)
	if x.Checkpoint, err = x.ReadFile(FileCheckpoint, tlog.MaxCheckpoint); err != nil {
		return err
	}
	if x.Claimed, err = tlog.ClaimedCheckpoint(x.Checkpoint); err != nil {
		return UnusableErrorf(x.Path, FileCheckpoint, "%v", err)
	}
	if want := tlog.Origin(string(x.Head.Party), x.Head.Generation); x.Claimed.Origin != want ||
		x.Claimed.Size != x.Head.Size {
		return UnusableErrorf(x.Path, FileCheckpoint, "is of %s at size %d, but %s says %s at size %d",
			x.Claimed.Origin, x.Claimed.Size, FileHead, want, x.Head.Size)
	}
	if err := x.checkFileNames(); err != nil {
		return err
	}
	if _, err := x.Root.Lstat(FileCosigned); err == nil {
		if x.Cosigned, err = x.ReadFile(FileCosigned, tlog.MaxCheckpoint); err != nil {
			return err
		}
	}
	if x.Head.Kind == Full {
		x.Reader, err = openTiles(x)
	} else {
		x.Reader, err = openBundle(x)
	}
	if err != nil {
		return err
	}
	return x.checkSizeOfLeaves()
}

// checkFileNames returns an error if the directory holds an unexpected file.
func (x *Dir) checkFileNames() error {
	list, err := fs.ReadDir(x.Root.FS(), ".")
	if err != nil {
		return UnusableErrorf(x.Path, "", "%v", err)
	}
	data := LeavesFileName(&x.Head)
	for _, e := range list {
		if n := e.Name(); n != FileHead && n != FileCheckpoint && n != FileCosigned && n != data &&
			!packed.IsLitter(n) {
			if path.Ext(n) == ".proof" {
				return UnusableErrorf(x.Path, n, "does not belong to a %s export; move it beside the folder", x.Head.Kind)
			}
			return UnusableErrorf(x.Path, n, "does not belong to a %s export; remove it", x.Head.Kind)
		}
	}
	return nil
}

// ReadFile returns the content of a regular file of at most limit bytes.
func (x *Dir) ReadFile(name string, limit int) ([]byte, error) {
	f, err := x.openFile(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	b, err := io.ReadAll(io.LimitReader(f, int64(limit)+1))
	if err != nil {
		return nil, UnusableErrorf(x.Path, name, "%v", err)
	}
	if len(b) > limit {
		return nil, UnusableErrorf(x.Path, name, "is longer than %d bytes", limit)
	}
	return b, nil
}

// openFile opens a regular file of the directory. It refuses links and devices.
func (x *Dir) openFile(name string) (*os.File, error) {
	info, err := x.Root.Lstat(path.Clean(name))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, UnusableErrorf(x.Path, name, "is missing: ask for the whole folder again")
	}
	if err != nil {
		return nil, UnusableErrorf(x.Path, name, "%v", err)
	}
	if !info.Mode().IsRegular() {
		return nil, UnusableErrorf(x.Path, name, "is not a regular file")
	}
	f, err := x.Root.Open(name)
	if err != nil {
		return nil, UnusableErrorf(x.Path, name, "%v", err)
	}
	return f, nil
}

func (x *Dir) Close() {
	if x.Reader != nil {
		x.Reader.close()
	}
	x.Root.Close()
}
