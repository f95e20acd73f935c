package audit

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

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// Names and bounds of the files of an export.
const (
	FileHead       = "export.json"
	FileCheckpoint = "checkpoint"
	FileCosigned   = "cosigned"    // only if witnesses have cosigned a checkpoint
	FilePair       = "pair.bundle" // of a pair export
	FileCase       = "case.bundle" // of a case export
	dirTiles       = "tile"        // of a full export

	// FormatVersion is the only version of the export directory.
	FormatVersion = 1
	maxHead       = 4 << 10
)

// ErrUnusable is wrapped by every error about an export that cannot be judged: a file is missing,
// damaged, or not proven by the checkpoint. The text names the file.
var ErrUnusable = errors.New("unusable export")

// unusable returns an error that wraps ErrUnusable. Its text may quote untrusted names and appears
// on terminals, so it has one line and no control characters.
func unusable(dir, file, format string, args ...any) error {
	text := hotline.Printable(filepath.Join(dir, file) + ": " + fmt.Sprintf(format, args...))
	return fmt.Errorf("%w: %s", ErrUnusable, strings.ReplaceAll(text, "\n", "⟨U+000A⟩"))
}

// Kind is the shown part of a log.
type Kind string

// The kinds of export (SPEC §7.6).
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
	Convention string        `json:"convention"` // id, 64 hexadecimal digits
	Size       uint64        `json:"size"`
	// the other party of a pair export, or of a case export made from one
	With hotline.Party `json:"with,omitempty"`
	// of a case export: PARTY/ID, 64 hexadecimal digits
	Case string `json:"case,omitempty"`
}

// leaves returns the name of the file or directory with the leaves.
func (h *Head) leaves() string {
	switch h.Kind {
	case Pair:
		return FilePair
	case Case:
		return FileCase
	}
	return dirTiles
}

// part returns the shown part of the log, nil for the whole log.
func (h *Head) part() *ledger.Part {
	if h.Kind == Full {
		return nil
	}
	part := &ledger.Part{}
	if h.With != "" {
		part.Parties = map[hotline.Party]bool{h.Party: true, h.With: true}
	}
	if h.Kind == Case {
		id, _ := parseCase(h.Case) // ParseHead has checked it
		part.Case = &id
	}
	return part
}

// mustShow reports whether the export must show an entry between its party and another one in a
// case; "" is an entry without a case.
func (h *Head) mustShow(with hotline.Party, inCase string) bool {
	return (h.With == "" || h.With == with) && (h.Case == "" || h.Case == inCase)
}

// Encode returns the bytes of export.json; each Head has one form.
func (h Head) Encode() []byte { return indented(h) }

// indented returns strings, numbers and bytes as JSON for people.
func indented(v any) []byte {
	b, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		panic("audit: " + err.Error()) // they always encode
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
	_, badCase := parseCase(h.Case)
	switch {
	case h.Format != FormatVersion:
		return h, fmt.Errorf("format %d; known is %d: use the program that belongs to it", h.Format, FormatVersion)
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

// WriteFull writes a full export of the log to the new directory dir: the tiles up to the
// checkpoint's size, the unchanged checkpoint, and export.json. The directory appears only when it
// is complete, and only its owner can read the files.
//
// The caller must make sure that checkpoint and cosigned belong to src. cosigned is the same or an
// earlier checkpoint with cosignatures, or nil.
func WriteFull(dir string, src Source, checkpoint, cosigned []byte) error {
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
	return whole("export", dir, func(tmp string) error {
		first := true
		err := src.Export(func(name string, data []byte) error {
			if first && strings.HasPrefix(name, "tile/entries/000") {
				first = false
				g, err := genesisOf(data)
				if err != nil {
					return err
				}
				h.Convention = g.Convention.String()
			}
			return writeFile(tmp, name, data)
		}, c.Size)
		if err != nil {
			return err
		}
		return writeEnds(tmp, h, checkpoint, cosigned)
	})
}

// genesisOf returns the first entry in the first bundle of tiles.
func genesisOf(bundle []byte) (*hotline.Genesis, error) {
	if len(bundle) < 2 || len(bundle)-2 < int(binary.BigEndian.Uint16(bundle)) {
		return nil, errors.New("the first bundle holds no entry")
	}
	return decodeGenesis(bundle[2 : 2+int(binary.BigEndian.Uint16(bundle))])
}

func decodeGenesis(raw []byte) (*hotline.Genesis, error) {
	_, content, err := hotline.DecodeEntry(raw)
	if err != nil {
		return nil, fmt.Errorf("entry 0: %w", err)
	}
	g, ok := content.(*hotline.Genesis)
	if !ok {
		return nil, errors.New("entry 0 is no genesis")
	}
	return g, nil
}

func writeEnds(dir string, h Head, checkpoint, cosigned []byte) error {
	if err := writeFile(dir, FileCheckpoint, checkpoint); err != nil {
		return err
	}
	if len(cosigned) > 0 {
		if err := writeFile(dir, FileCosigned, cosigned); err != nil {
			return err
		}
	}
	return writeFile(dir, FileHead, h.Encode())
}

func writeFile(dir, name string, data []byte) error {
	full := filepath.Join(dir, filepath.FromSlash(name))
	if err := os.MkdirAll(filepath.Dir(full), 0o700); err != nil {
		return err
	}
	return os.WriteFile(full, data, 0o600)
}

// whole creates dir by filling a temporary directory beside it and renaming the result. product is
// its name in errors.
func whole(product, dir string, fill func(tmp string) error) (err error) {
	dir = filepath.Clean(dir)
	if _, err := os.Lstat(dir); err == nil {
		return fmt.Errorf("%s: %s exists already; name a directory that does not", product, dir)
	}
	tmp, err := os.MkdirTemp(filepath.Dir(dir), "."+filepath.Base(dir)+"-")
	if err != nil {
		return fmt.Errorf("%s: %w", product, err)
	}
	defer func() {
		if err != nil {
			os.RemoveAll(tmp)
		}
	}()
	tmp = filepath.Clean(tmp) // the form that filepath.Join gives to paths below it
	if err := fill(tmp); err != nil {
		return fmt.Errorf("%s: %w", product, err)
	}
	if err := os.Rename(tmp, dir); err != nil {
		return fmt.Errorf("%s: %w", product, err)
	}
	return nil
}

// export is an opened export directory.
type export struct {
	dir        string
	root       *os.Root
	head       Head
	convention hotline.ID
	checkpoint []byte
	claimed    tlog.Checkpoint // content of checkpoint; its signatures are not verified
	cosigned   []byte          // nil: no cosigned checkpoint
	src        source
}

// openExport opens an export and checks that its files and their claims fit together. The replay
// checks the entries and the checkpoint's signature.
func openExport(dir string) (*export, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, unusable(dir, "", "%v", err)
	}
	x := &export{dir: dir, root: root}
	if err := x.open(); err != nil {
		x.close()
		return nil, err
	}
	return x, nil
}

// exports are the exports of one audit.
type exports []*export

func openAll(dirs []string) (all exports, err error) {
	if len(dirs) == 0 || len(dirs) > MaxLogs {
		return nil, fmt.Errorf("%w: %d directories given, 1 to %d are possible", ErrUnusable, len(dirs), MaxLogs)
	}
	for _, dir := range dirs {
		x, err := openExport(dir)
		if err != nil {
			all.close()
			return nil, err
		}
		all = append(all, x)
	}
	return all, nil
}

func (all exports) close() {
	for _, x := range all {
		x.close()
	}
}

// show reports whether one of the exports reaches the entry and must show it, as a teller asks
// (shown).
func (all exports) show(p hotline.Party, generation, index uint64, with hotline.Party, inCase string) bool {
	return slices.ContainsFunc(all, func(x *export) bool {
		return x.head.Party == p && x.head.Generation == generation && index < x.head.Size &&
			x.head.mustShow(with, inCase)
	})
}

// counter returns a function that counts one leaf of all exports for Options.Progress.
func (all exports) counter(opt *Options) func() {
	total, done := uint64(0), uint64(0)
	for _, x := range all {
		total += x.head.Size
	}
	return func() {
		if done++; opt.Progress != nil && (done%ProgressEvery == 0 || done == total) {
			opt.Progress(done, total)
		}
	}
}

func (x *export) open() error {
	b, err := x.read(FileHead, maxHead)
	if err != nil {
		return err
	}
	if x.head, err = ParseHead(b); err != nil {
		return unusable(x.dir, FileHead, "%v", err)
	}
	x.convention, _ = ParseID(x.head.Convention)
	if x.checkpoint, err = x.read(FileCheckpoint, tlog.MaxCheckpoint); err != nil {
		return err
	}
	if x.claimed, err = tlog.ClaimedCheckpoint(x.checkpoint); err != nil {
		return unusable(x.dir, FileCheckpoint, "%v", err)
	}
	if want := tlog.Origin(string(x.head.Party), x.head.Generation); x.claimed.Origin != want ||
		x.claimed.Size != x.head.Size {
		return unusable(x.dir, FileCheckpoint, "is of %s at size %d, but %s says %s at size %d",
			x.claimed.Origin, x.claimed.Size, FileHead, want, x.head.Size)
	}
	if err := x.checkNames(); err != nil {
		return err
	}
	if _, err := x.root.Lstat(FileCosigned); err == nil {
		if x.cosigned, err = x.read(FileCosigned, tlog.MaxCheckpoint); err != nil {
			return err
		}
	}
	if x.head.Kind == Full {
		x.src, err = openTiles(x)
	} else {
		x.src, err = openBundle(x)
	}
	return err
}

// checkNames returns an error if the directory holds an unexpected file.
func (x *export) checkNames() error {
	list, err := fs.ReadDir(x.root.FS(), ".")
	if err != nil {
		return unusable(x.dir, "", "%v", err)
	}
	data := x.head.leaves()
	for _, e := range list {
		if n := e.Name(); n != FileHead && n != FileCheckpoint && n != FileCosigned && n != data {
			return unusable(x.dir, n, "does not belong to a %s export; remove it", x.head.Kind)
		}
	}
	return nil
}

// read returns the content of a regular file of at most limit bytes.
func (x *export) read(name string, limit int) ([]byte, error) {
	f, err := x.openFile(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	b, err := io.ReadAll(io.LimitReader(f, int64(limit)+1))
	if err != nil {
		return nil, unusable(x.dir, name, "%v", err)
	}
	if len(b) > limit {
		return nil, unusable(x.dir, name, "is longer than %d bytes", limit)
	}
	return b, nil
}

// openFile opens a regular file of the directory. It refuses links and devices.
func (x *export) openFile(name string) (*os.File, error) {
	info, err := x.root.Lstat(path.Clean(name))
	if err != nil {
		return nil, unusable(x.dir, name, "%v", err)
	}
	if !info.Mode().IsRegular() {
		return nil, unusable(x.dir, name, "is not a regular file")
	}
	f, err := x.root.Open(name)
	if err != nil {
		return nil, unusable(x.dir, name, "%v", err)
	}
	return f, nil
}

func (x *export) close() {
	if x.src != nil {
		x.src.close()
	}
	x.root.Close()
}
