package audit

import (
	"context"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/audit/export"
)

// Head is the content of an export's export.json: whose log it is, and which part of it.
type Head = export.Head

// Kind says which part of a log an export shows.
type Kind = export.Kind

// Source is a log that can copy its tile files into an export, such as *tlog.Store.
type Source = export.Source

// Disclosure is the file that reveals one sealed body to a third person (SPEC §3.6).
type Disclosure = export.Disclosure

// The kinds of export (SPEC §7.6).
const (
	Full = export.Full
	Pair = export.Pair
	Case = export.Case
)

// The files of an export, and the version of its format.
const (
	FileHead       = export.FileHead
	FileCheckpoint = export.FileCheckpoint
	FileCosigned   = export.FileCosigned
	FilePair       = export.FilePair
	FileCase       = export.FileCase
	FormatVersion  = export.FormatVersion
)

// MaxDisclosure limits the size of a disclosure file, in bytes.
const MaxDisclosure = export.MaxDisclosure

// ErrUnusable is wrapped by every error about input that cannot be judged: a file is missing,
// damaged, or not proven by the checkpoint. The error text names the file.
var ErrUnusable = export.ErrUnusable

// Gathered is the exports that Gather found. Its Dirs are for Replay, and exist until its Close.
type Gathered = export.Gathered

// Gather finds the exports in paths, as they arrive: each path is an export, a folder with exports
// somewhere in it, or a zip, tar or tar.gz archive of either. Exact copies count once. Archives are
// unpacked below tempDir, or the system's default, within limits on their entries, depth and size.
// Proofs of forks among them are verified, and listed for Options.Forks.
func Gather(ctx context.Context, paths []string, tempDir string) (*Gathered, error) {
	return export.Gather(ctx, paths, tempDir)
}

// WriteFull writes a full export of src to the new directory dir. The caller must make sure that
// both checkpoints belong to src. cosigned is the same or an earlier checkpoint with cosignatures,
// or nil.
func WriteFull(dir string, src Source, checkpoint, cosigned []byte) error {
	return export.WriteFullExport(dir, src, checkpoint, cosigned)
}

// WriteFromBackup writes a full export of the log in backupDir to the new directory dir. The
// entries must match the root hash of the backup's signedCheckpoint; its signature is verified only
// by an audit.
func WriteFromBackup(dir, backupDir string, signedCheckpoint []byte) (tlog.Checkpoint, error) {
	return export.WriteExportFromBackup(dir, backupDir, signedCheckpoint)
}

// WritePair copies the full export in fullDir to the new directory outDir, as a pair export for one
// other party. Every entry that does not concern that party is replaced by its hash (SPEC §7.6).
func WritePair(fullDir, outDir string, with hotline.Party) error {
	return export.WritePairExport(fullDir, outDir, with)
}

// WriteCase copies the export in dir to the new directory outDir, replacing every entry that does
// not concern the case by its hash (SPEC §7.6). It refuses an export without any entry of the case.
func WriteCase(dir, outDir string, id hotline.CaseID) error {
	return export.WriteCaseExport(dir, outDir, id)
}

// RotaUntil returns until when the export in dir shows the watches and leave of its party's
// officers, or 0 if it holds no rota.
func RotaUntil(dir string) (hotline.Time, error) {
	x, err := export.Open(dir)
	if err != nil {
		return 0, err
	}
	defer x.Close()
	return x.RotaUntil()
}

// FindCase returns the one case in the exports whose ID or PARTY/ID begins with name. At least
// hotline.MinIDDigits digits of the ID are needed. If no case begins so, name may be the ID of a
// statement in the case.
func FindCase(dirs []string, name string) (hotline.CaseID, error) { return export.FindCase(dirs, name) }

// ParseHead is the strict inverse of Head.Encode.
func ParseHead(b []byte) (Head, error) { return export.ParseHead(b) }

// ParseID parses an ID of 64 lower-case hexadecimal digits.
func ParseID(s string) (hotline.ID, error) { return export.ParseID(s) }

// Disclose returns the disclosure of a statement. The caller must have checked blind and body
// against the statement's commitment.
func Disclose(statement, blind, body []byte) *Disclosure {
	return export.Disclose(statement, blind, body)
}

// ParseDisclosure parses a disclosure file. It checks the body against the commitment, but not the
// statement's signatures. Fields of the parts that Disclosure.Withheld lists are zero.
// The errors have the codes of SPEC §10.1.
func ParseDisclosure(b []byte) (*Disclosure, *hotline.Statement, hotline.Body, error) {
	return export.ParseDisclosure(b)
}

// JoinParts returns the names of parts of a body for a sentence, as in "observations and text".
func JoinParts(parts []hotline.BodyPart) string { return export.JoinParts(parts) }
