package setup

import (
	"crypto/sha256"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/party/ceremony"
)

// paperLog is the log of a party that setup has made, without a node.
type paperLog struct {
	t       *testing.T
	dir     string
	state   *ledger.State
	entries [][]byte
}

func (l *paperLog) check(err error) {
	l.t.Helper()
	if err != nil {
		l.t.Fatal(err)
	}
}

func (l *paperLog) apply(c *ledger.Command) {
	l.t.Helper()
	c.Time = hotline.TimeOf(time.Now())
	r := l.state.Apply(c)
	if r.Code != "" {
		l.t.Fatal(r.Text)
	}
	l.entries = append(l.entries, r.Entries...)
}

// unchecked stands for an officer's key, which Apply does not verify.
type unchecked struct{ key keys.Public }

func (u unchecked) Public() keys.Public       { return u.key }
func (unchecked) Sign([]byte) ([]byte, error) { return []byte("signature"), nil }

// note writes a note on a case that has no statement under the key in force.
func (l *paperLog) note(caseNumber byte) {
	d := l.state.Directory("XA")
	in := hotline.CaseID{Party: "XB", ID: hotline.ID{caseNumber}}
	n := hotline.CaseNote{Convention: l.state.ConventionID(), Case: in,
		Status: hotline.Actual, Issued: hotline.TimeOf(time.Now()), Act: hotline.NoteWrites}
	raw, err := hotline.SignCaseNote(n, "words", &d.Directory, unchecked{d.OfficerByName("XA-O1").Key})
	l.check(err)
	l.apply(&ledger.Command{Type: ledger.Note, Note: raw})
}

func (l *paperLog) backUp() (dir string) {
	dir, d := l.t.TempDir(), l.state.Directory("XA")
	state, err := l.state.Backup(func(b []byte) ([]byte, error) { return d.Sealing.Seal(ledger.BackupSealingInfo, b) })
	l.check(err)
	pass, err := newFolder(&Ceremony{Dir: l.dir}).groupPassphrase()
	l.check(err)
	log, err := ceremony.OpenKeyring(filepath.Join(l.dir, ceremony.GroupDir), pass).Key(keys.PurposeLog, d.Log.ID())
	l.check(err)
	manifest, err := hotline.SignBackup(&hotline.Backup{Party: "XA", Generation: 1, Convention: l.state.ConventionID(),
		Size: l.state.Size(), Root: l.state.Root(), State: sha256.Sum256(state)}, log.Signing)
	l.check(err)
	tiles := tlog.NewArchiveWriter(dir)
	l.check(errors.Join(tiles.Append(l.entries...), tiles.Finish(),
		os.WriteFile(filepath.Join(dir, hotline.BackupState), state, 0o600),
		os.WriteFile(filepath.Join(dir, hotline.BackupManifest), manifest, 0o600)))
	return dir
}

// Promise: before it asks, key destroy says how many cases of a backup it makes unreadable, also
// those that have only notes under the key. Without a fitting backup it claims no number.
func TestDestructionCountsItsCasesFirst(t *testing.T) {
	a, _ := setUp(t, false)
	doJob(t, a, time.Now(), (*Ceremony).RotateKeys)
	docs := opened(t, a).docs
	l := &paperLog{t: t, dir: a, state: ledger.New()}
	l.apply(&ledger.Command{Type: ledger.Genesis, Genesis: &hotline.Genesis{Party: "XA", Generation: 1,
		Convention: docs.Convention().ID, Rules: ledger.RulesVersion}})
	l.apply(&ledger.Command{Type: ledger.Document, Document: docs.Convention().Raw})
	l.apply(&ledger.Command{Type: ledger.Document, Document: docs.Of("XA")[0].Raw})
	l.note(1)
	early := l.backUp()
	l.note(1)
	l.note(2)
	l.apply(&ledger.Command{Type: ledger.Document, Document: docs.Of("XA")[1].Raw})
	l.note(2)
	l.note(3)
	backup, changed := l.backUp(), l.backUp()
	l.check(os.WriteFile(filepath.Join(changed, hotline.BackupState), []byte("other"), 0o600))

	for _, unfit := range []string{early, changed, t.TempDir()} {
		_, err := staying(t, a, Answers{Backup: unfit}).OrderSealingKeyDestroyed(1)
		if err == nil || fault.Explain(err).Code != string(hotline.CodeDocument) || newestOf(t, a).Number != 2 {
			t.Fatalf("with an unfit backup: %v", err)
		}
	}
	c, refusing := heard(t, a, Answers{Backup: backup})
	_, err := c.OrderSealingKeyDestroyed(1)
	isCount := func(line string) bool { return strings.HasSuffix(line, "unreadable: 2.") }
	if err == nil || !slices.ContainsFunc(refusing.told, isCount) {
		t.Errorf("%v after %q", err, refusing.told)
	}
	r, err := staying(t, a, Answers{Backup: backup}).OrderSealingKeyDestroyed(1)
	if err != nil || r.Unreadable == nil || r.Unreadable.Cases != 2 {
		t.Fatalf("%+v, %v", r, err)
	}
	r, err = staying(t, a, Answers{}).OrderSealingKeyDestroyed(1)
	if err != nil || r.Unreadable != nil || !strings.Contains(r.Next[0].Command, "import --dry-run") {
		t.Errorf("without a backup: %+v, %v", r, err)
	}
}
