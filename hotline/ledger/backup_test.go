package ledger_test

import (
	"bytes"
	"errors"
	"testing"

	"example.org/hotline/hotline/ledger"
)

// Promise: the state of a backup that an earlier program wrote opens unchanged, and a sealed one
// restores only once it was opened.
func TestStateOfABackupOpens(t *testing.T) {
	w, a := anchorWorld(t)
	w.must(a, &ledger.Command{Type: ledger.Hit, Hit: hit("1")})
	plain, err := a.state.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	open := func(b []byte) ([]byte, error) { return reversed(b), nil }
	if b, err := ledger.OpenBackup(plain, open); err != nil || !bytes.Equal(b, plain) {
		t.Fatalf("the state of an earlier program's backup changed: %v", err)
	}
	sealed, err := a.state.Backup(open)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := ledger.RestoreState(sealed); err == nil {
		t.Error("a state whose triage queue is sealed was restored without it")
	}
	if b, err := ledger.OpenBackup(sealed, open); err != nil || !bytes.Equal(b, plain) {
		t.Errorf("an opened backup is not the snapshot of its moment: %v", err)
	}
	b, err := ledger.OpenBackup(sealed, func([]byte) ([]byte, error) { return nil, nil })
	if err != nil {
		t.Fatal(err)
	}
	if s, err := ledger.RestoreState(b); err != nil || len(s.Triage()) != 0 || s.Root() != a.state.Root() {
		t.Errorf("a backup whose queue cannot be opened does not restore without the queue: %v", err)
	}
}

// Promise: the state of a backup that is cut short is refused.
func TestDamagedStateOfABackupIsRefused(t *testing.T) {
	_, a := anchorWorld(t)
	state := snapshot(t, a.state)
	open := func(b []byte) ([]byte, error) { return b, nil }
	if _, err := ledger.OpenBackup(state[:len(state)-1], open); err == nil {
		t.Error("it was opened")
	}
}

// Promise: no backup silently loses the triage queue because its key fails, or because the sealed
// part is damaged.
func TestBackupFailsWithItsSealedPart(t *testing.T) {
	s, noKey := ledger.New(), errors.New("no key")
	fail := func([]byte) ([]byte, error) { return nil, noKey }
	if _, err := s.Backup(fail); !errors.Is(err, noKey) {
		t.Errorf("sealing fails: %v", err)
	}
	sealed, err := s.Backup(func(b []byte) ([]byte, error) { return b, nil })
	if err != nil {
		t.Fatal(err)
	}
	if _, err := ledger.OpenBackup(sealed, fail); !errors.Is(err, noKey) {
		t.Errorf("opening fails: %v", err)
	}
	if _, err := ledger.OpenBackup(sealed, func(b []byte) ([]byte, error) { return b[:len(b)-1], nil }); err == nil {
		t.Error("a sealed part that is cut short was opened")
	}
}

func reversed(b []byte) []byte {
	r := make([]byte, len(b))
	for i := range b {
		r[len(b)-1-i] = b[i]
	}
	return r
}
