package officer_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer/kept"
	"example.org/hotline/testnet/desktest"
	"example.org/hotline/testnet/quick"
)

// Promise: a full store drops neither an alarm nor the newest record, and says what it drops. A
// damaged file hides no other.
func TestKeptStoreHasALimit(t *testing.T) {
	quick.Omit(t, "a thousand signatures")
	_, xa, _ := desktest.Offline(t)
	home := t.TempDir()
	store := kept.In(home)
	add := func(n int, lost hotline.Time) (hotline.ID, error) {
		st := xa.Text(hotlinetest.Epoch+hotline.Time(n), "XB", "Noted.")
		return st.ID, store.Add(&kept.Record{Raw: st.Raw, Statement: st, Index: 1, Lost: lost})
	}
	alarm, err := add(0, hotlinetest.Epoch)
	for n := 1; n < kept.MaxRecords && err == nil; n++ {
		_, err = add(n, 0)
	}
	if err != nil {
		t.Fatal(err)
	}
	newest, err := add(kept.MaxRecords, 0)
	if err == nil {
		t.Error("a record is dropped without a word")
	}

	if err := os.WriteFile(filepath.Join(home, "submitted", "damaged"), []byte("x"), 0o600); err != nil {
		t.Fatal(err)
	}
	list, err := store.List()
	has := func(id hotline.ID) bool {
		return slices.ContainsFunc(list, func(r *kept.Record) bool { return r.Statement.ID == id })
	}
	if err == nil || len(list) != kept.MaxRecords || !has(alarm) || !has(newest) {
		t.Errorf("%d records, the alarm %v, the newest %v, %v", len(list), has(alarm), has(newest), err)
	}
}
