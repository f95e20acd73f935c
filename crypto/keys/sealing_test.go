package keys

import (
	"encoding/hex"
	"errors"
	"strings"
	"testing"
)

// Promise: HasLowOrder names exactly the keys to which nothing can be sealed.
func TestLowOrderIsWhereSealingFails(t *testing.T) {
	ones := strings.Repeat("ff", 30)
	for point, low := range map[string]bool{
		"00": true, "01": true, "02": false, "09": false,
		"e0eb7a7c3b41b8ae1656e3faf19fc46ada098deb9c32b1fd866205165f49b800": true,
		"5f9c95bca3508c24b1d0b1559c83ef5b04445cc4581c8e86d8224eddd09f1157": true,
		"5f9c95bca3508c24b1d0b1559c83ef5b04445cc4581c8e86d8224eddd09f11d7": true, // the highest bit is ignored
		"ec" + ones + "7f": true, "ed" + ones + "7f": true, "ee" + ones + "7f": true, "ef" + ones + "7f": false,
	} {
		raw := mustSealing(t).Public().Raw()
		half := raw[len(raw)-32:]
		clear(half)
		if _, err := hex.Decode(half, []byte(point)); err != nil {
			t.Fatal(err)
		}
		key, err := NewSealingPublic(raw)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := key.Seal(nil, []byte("words")); key.HasLowOrder() != low || (err != nil) != low {
			t.Errorf("%s has low order: %v; sealing: %v", point, key.HasLowOrder(), err)
		}
	}
}

// Promise: a sealing key has one encoding, which names its mechanism.
func TestSealingKeyOfAnotherMechanismIsRefused(t *testing.T) {
	key, err := SealingFromSeed([SeedSize]byte{1})
	if err != nil {
		t.Fatal(err)
	}
	b := key.Public().Bytes()
	b[2] ^= 1
	if _, err := ParseSealingPublic(b); !errors.Is(err, ErrKey) {
		t.Error(err)
	}
}
