// Package recovery defines the file that tracks recovery from the total loss of a group's log. A
// node writes it, and people carry a copy to the root key ceremony and to an authority. Start with
// [Record].
//
// It is not internal only because nodes, setup and both commands share it.
package recovery

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/ops/party/ceremony"
)

// File is the name of the record in a node's data directory. Until the record says that a
// generation was opened, the node signs nothing.
const File = "recovery.json"

// RestoredFile marks a data directory that was restored from a backup. The node signs nothing
// until each peer has said which head it holds.
const RestoredFile = "restored"

const maxRecord = 8 << 20

// Record is what is known about a lost log.
type Record struct {
	Party      hotline.Party `json:"party"`
	Generation uint64        `json:"generation"` // the generation of the log that was lost
	// Sources lists the copies of the log that the recovery has read.
	Sources []Source `json:"sources,omitempty"`
	// Backup is the head of the longest source of that generation, or nil without one.
	Backup *Head `json:"backup,omitempty"`
	// Others holds further signed heads that Backup does not extend: those of the other sources,
	// and those that parties had shown to a source's node.
	Others []*Head `json:"others,omitempty"`
	// BackupTime is the log's time in the backup; 0 without one, or from an older release.
	BackupTime hotline.Time `json:"backup_time,omitempty"`
	// Heads maps each party that has answered to the head of the lost log that it holds, or to nil
	// if it holds none.
	Heads  map[hotline.Party]*Head `json:"heads"`
	Absent []hotline.Party         `json:"absent,omitempty"`
	// NoHead names the parties that are in service, and whose program names no heads. Each is also
	// in Absent until its answer has come as a file.
	NoHead []hotline.Party `json:"no_head,omitempty"`
	// Diverges is set if the sources and the parties' heads are of more than one history.
	Diverges bool `json:"diverges,omitempty"`
	// TimeAhead is set if BackupTime is ahead of the node's clock. The log's time never goes back,
	// so such a log would record each deadline too late.
	TimeAhead bool `json:"time_ahead,omitempty"`
	// MustClose is set if a new generation is wanted, or if the root key may have signed one. Once
	// it has, the old log would refuse every later directory.
	MustClose bool `json:"must_close,omitempty"`

	// The fields from Ladders to Unsent describe the state of the sources.
	Ladders []Ladder `json:"ladders,omitempty"`
	Open    []string `json:"open,omitempty"` // human-readable descriptions of the open duties
	// Suspended names the officers with a suspended key.
	Suspended []string `json:"suspended,omitempty"`
	// Unsent holds what a new generation will not send, the most urgent first. MoreUnsent counts
	// the statements that did not fit.
	Unsent     []Unsent `json:"unsent,omitempty"`
	MoreUnsent int      `json:"more_unsent,omitempty"`

	// Opened is the generation of the log in which the party continues, or 0 while the recovery is
	// unfinished.
	Opened uint64 `json:"opened,omitempty"`

	// The remaining fields are set only in the copy that people carry.

	// Documents holds the convention and the party's directories as the node knows them, from the
	// backup and the kit. The folder at the root key may be older.
	Documents [][]byte `json:"documents,omitempty"`
	// Sent holds the id of the text that reports the loss to each party.
	Sent map[hotline.Party]string `json:"sent,omitempty"`
	Told []hotline.Party          `json:"told,omitempty"` // the parties that have receipted it
}

// Ladder is a ladder that an authority had set.
type Ladder struct {
	Seat hotline.Seats `json:"seat,omitempty"`
	Body []byte        `json:"body"` // the body, encoded as CBOR
}

// Order holds the technician's options for one recovery run on a node.
type Order struct {
	// Sources names backups, folders of backups, and data directories. The node's own data
	// directory is a source too.
	Sources []string
	// UsualBackups is the folder with the node's backups, if it has one. A recovery that begins
	// without Sources reads it.
	UsualBackups string
	// NoBackup lets a recovery begin without any source. It never lets the log go on.
	NoBackup      bool
	NewGeneration bool // close the log, even if it could go on
	NotSigned     bool // the root key has not signed the record, so the log may go on

	Join      bool     // join another node of the group that has already recovered
	Documents []string // files or directories with newer documents
	// Held maps a party whose program names no heads to its full exports, and to the checkpoints of
	// our log that it has cosigned.
	Held   map[hotline.Party][]string
	Wait   time.Duration // how long to wait for the other parties to answer
	Asking func()        // if set, called when the wait for the other parties begins
}

// Stage is the progress of a recovery.
type Stage string

const (
	// Waiting means that other parties have yet to answer, or the root key has yet to confirm their
	// absence.
	Waiting   Stage = "waiting"
	NeedsRoot Stage = "needs-root" // the root key must sign to close the lost generation
	Resumed   Stage = "resumed"    // no proven entry was lost, so the log continues
	Opened    Stage = "opened"     // a new generation begins with an empty log
	Joining   Stage = "joining"
)

// Read reads the recovery record from the file at path.
func Read(path string) (*Record, error) {
	b, err := chain.ReadFile(path, maxRecord)
	if err != nil {
		return nil, err
	}
	r := new(Record)
	if err = json.Unmarshal(b, r); err == nil && (!r.Party.Valid() || r.Generation == 0 || r.Heads == nil ||
		slices.Contains(r.Others, nil)) {
		err = errors.New("party, generation or heads are missing")
	}
	if err != nil {
		return nil, hotline.Refuse(hotline.CodeMalformed, "%s is not a file that hotlined recover wrote: %v", path, err)
	}
	return r, nil
}

// ReadFromDataDir returns the record in a data directory, or nil if there is none.
func ReadFromDataDir(dataDir string) (*Record, error) {
	r, err := Read(filepath.Join(dataDir, File))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return r, err
}

// IsRecoveredOrRestored reports whether a data directory comes from a recovery or a restore, and so
// must not be replaced by an empty one.
func IsRecoveredOrRestored(dataDir string) bool {
	for _, name := range []string{File, RestoredFile} {
		if _, err := os.Stat(filepath.Join(dataDir, name)); err == nil {
			return true
		}
	}
	return IsMarkedToJoin(dataDir)
}

// IsMarkedToJoin reports whether a data directory holds nothing but an empty "raft" directory. That
// tells the node to wait until an existing group adds it, instead of founding a group.
func IsMarkedToJoin(dataDir string) bool {
	top, _ := os.ReadDir(dataDir)
	below, err := os.ReadDir(filepath.Join(dataDir, "raft"))
	return err == nil && len(below) == 0 && len(top) == 1
}

// Write replaces the file at path.
func (r *Record) Write(path string) error {
	b, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return err
	}
	return ceremony.ReplaceDraft(path, append(b, '\n'))
}

// InProgress reports whether a recovery is still in progress, during which the node must not sign.
// r may be nil.
func (r *Record) InProgress() bool { return r != nil && r.Opened == 0 }

// SignedHeads returns all known signed heads of the lost log. Those that other parties hold come
// first.
func (r *Record) SignedHeads() []*Head {
	list := slices.Concat(r.heldHeads(), r.Others)
	if r.Backup != nil {
		list = append(list, r.Backup)
	}
	return list
}

func (r *Record) heldHeads() (list []*Head) {
	for _, p := range slices.Sorted(maps.Keys(r.Heads)) {
		if h := r.Heads[p]; h != nil {
			list = append(list, h)
		}
	}
	return list
}

// LargestHead returns the signed head with the most entries in the lost generation, or nil. If a
// source is as long as a party's head but of another history, it returns the party's head, because
// that party would refuse a log that is closed at the other.
func (r *Record) LargestHead() (last *Head) {
	for _, h := range r.SignedHeads() {
		if h.Generation == r.Generation && (last == nil || last.Older(h)) {
			last = h
		}
	}
	return last
}

// EntriesInBackup returns the number of entries of the lost generation that the backup holds.
func (r *Record) EntriesInBackup() uint64 {
	if r.Backup == nil || r.Backup.Generation != r.Generation {
		return 0
	}
	return r.Backup.Size
}

// SupersededBy reports whether the directory d names a later generation of the log that does not
// come from this recovery. That generation may already have entries, so it is the one to recover.
func (r *Record) SupersededBy(d *hotline.Directory) bool {
	last := r.LargestHead()
	return d.Generation > r.Generation+1 || d.Generation > r.Generation && (last == nil || d.Closed.Size > last.Size)
}

// NextStage returns the stage that follows from the record and the party's newest directory.
func (r *Record) NextStage(d *hotline.Directory) Stage {
	last := r.LargestHead()
	switch {
	case d.Generation > r.Generation && last != nil && r.fits(d):
		// The root key has signed the new generation, which also confirms the absence of any party
		// that did not answer.
		return Opened
	case len(r.Absent) > 0:
		return Waiting
	case last == nil:
		return Opened // an empty log cannot contradict any head that a party holds
	case r.CouldResume(d) && !r.MustClose:
		return Resumed
	}
	return NeedsRoot
}

// CouldResume reports whether the log can go on under the party's newest directory, unless the root
// key has closed it meanwhile.
func (r *Record) CouldResume(d *hotline.Directory) bool {
	last := r.LargestHead()
	isWhole := len(r.Absent) == 0 && last != nil && last.Size == r.EntriesInBackup() && !r.Diverges
	isAccepted := d.Generation == r.Generation && r.fits(d) && len(r.partiesLeftBehind()) == 0
	return isWhole && isAccepted && !r.TimeAhead
}

// fits reports whether d closes the previous generation so that all known heads survive.
func (r *Record) fits(d *hotline.Directory) bool {
	last, held := r.LargestHead(), r.heldHeads()
	return !slices.ContainsFunc(r.SignedHeads(), func(h *Head) bool {
		isOverruled := !slices.Contains(held, h) && last != nil && h.contradicts(last) // see LargestHead
		return !isOverruled && !h.SurvivesGenerationChange(d)
	})
}

// partiesLeftBehind returns the parties that hold only a head of an earlier generation. They may
// refuse the directory that opened this one, and then only a new generation reaches them.
func (r *Record) partiesLeftBehind() (list []hotline.Party) {
	for _, p := range slices.Sorted(maps.Keys(r.Heads)) {
		if h := r.Heads[p]; h != nil && h.Generation < r.Generation {
			list = append(list, p)
		}
	}
	return list
}

// DescribeLostEntries describes which entries were lost from a generation that had
// entriesBeforeLoss entries. If the backup is of another history, its size says nothing about that.
func (r *Record) DescribeLostEntries(entriesBeforeLoss uint64) string {
	if r.Diverges {
		return fmt.Sprintf("generation %d has two histories, so it cannot go on", r.Generation)
	}
	if entriesBeforeLoss <= r.EntriesInBackup() {
		return fmt.Sprintf("our copy holds all %d entries of generation %d that are proven",
			r.EntriesInBackup(), r.Generation)
	}
	return fmt.Sprintf("entries %d to %d of generation %d are lost",
		r.EntriesInBackup(), entriesBeforeLoss-1, r.Generation)
}

// String summarises which entries were lost, and which parties have not answered.
func (r *Record) String() string {
	text := fmt.Sprintf("no entry of generation %d is proven", r.Generation)
	if last := r.LargestHead(); last != nil {
		text = r.DescribeLostEntries(last.Size)
	}
	if behind := r.partiesLeftBehind(); len(behind) > 0 {
		text += "; nothing of it has reached " + strings.Join(hotline.Strings(behind), ", ")
	}
	if r.TimeAhead {
		text += "; the log's time is ahead of the clock"
	}
	var silent []string
	for _, p := range r.Absent {
		if slices.Contains(r.NoHead, p) {
			text += fmt.Sprintf("; %s answers, but its program does not say what it holds", p)
		} else {
			silent = append(silent, string(p))
		}
	}
	if len(silent) > 0 {
		text += "; no answer from " + strings.Join(silent, ", ")
	}
	return text
}

// DescribeProgress describes an unfinished recovery and what it waits for, as the text of a
// readiness finding.
func (r *Record) DescribeProgress() string {
	waits := "the root key must close the generation"
	if len(r.Absent) > 0 {
		waits = "it waits for them, or for the root key to confirm their absence"
	}
	return fmt.Sprintf("%s recovers from total loss and takes no statements: %v; %s", r.Party, r, waits)
}
