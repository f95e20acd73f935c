package ledger

import (
	"testing"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
)

// Promise: a key is taken exactly as long as a remembered directory lists it. A node that starts
// from a snapshot knows no other keys, and must decide like one that kept running.
func TestKeyIsForgottenWithItsDirectory(t *testing.T) {
	key, err := keys.FromSeed(keys.Ed25519, [keys.SeedSize]byte{1})
	if err != nil {
		t.Fatal(err)
	}
	s := New()
	s.addDirectory(&hotline.SignedDirectory{Directory: hotline.Directory{Party: "XB", Number: 1, Generation: 1, Log: key.Public()}})
	reuse := &hotline.Directory{Party: "XC", Generation: 1, Log: key.Public()}
	for n := uint64(2); n <= hotline.DirectoryMemory+1; n++ {
		s.addDirectory(&hotline.SignedDirectory{Directory: hotline.Directory{Party: "XB", Number: n}})
		if err := s.checkNoKeyReuse(reuse); (err != nil) != (n <= hotline.DirectoryMemory) {
			t.Errorf("after directory %d: %v", n, err)
		}
	}
}
