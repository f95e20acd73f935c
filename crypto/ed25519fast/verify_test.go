package ed25519fast

import (
	"bytes"
	"crypto/ed25519"
	"crypto/fips140"
	"crypto/rand"
	"crypto/sha512"
	"encoding/hex"
	mathrand "math/rand/v2"
	"os"
	"os/exec"
	"testing"

	"filippo.io/edwards25519"
)

// smallOrder lists the canonical encodings of the eight points of order 1, 2, 4 and 8, then
// non-canonical encodings of some of them.
var smallOrder = []string{
	"0100000000000000000000000000000000000000000000000000000000000000",
	"ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
	"0000000000000000000000000000000000000000000000000000000000000000",
	"0000000000000000000000000000000000000000000000000000000000000080",
	"26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05",
	"26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc85",
	"c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a",
	"c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac03fa",
	"0100000000000000000000000000000000000000000000000000000000000080",
	"edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
	"eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff",
}

// last is the table that agree made last. The tests try one key many times.
var last struct {
	key   string
	table *table
}

// agree fails if the table and the library differ, and returns their verdict.
func agree(t *testing.T, raw, msg, sig []byte) bool {
	t.Helper()
	if last.key != string(raw) {
		last.key, last.table = string(raw), tableOf(raw)
	}
	table := last.table
	if table == nil {
		return false // not a point: crypto/ed25519 refuses the key, and no table is made
	}
	want := ed25519.Verify(raw, msg, sig)
	if got := table.verifySignature(string(raw), msg, sig); got != want {
		t.Fatalf("key %x, message %x, signature %x: the table says %t, crypto/ed25519 %t", raw, msg, sig, got, want)
	}
	return want
}

// tableOf returns the table of a key; nil if the key is no point.
func tableOf(raw []byte) *table {
	b, err := newTableForKey(string(raw))
	if err != nil {
		return nil
	}
	return b.addRemainingRows()
}

// Promise: a table gives the verdict of crypto/ed25519 for good and damaged signatures. A hostile
// signer can add a point of small order to the key; an equation with the cofactor would accept all
// of these signatures.
func TestTableAgreesWithTheLibrary(t *testing.T) {
	chance := mathrand.New(mathrand.NewPCG(1, 2))
	good, torsion := 0, 0
	for range 40 {
		public, private, err := ed25519.GenerateKey(rand.Reader)
		if err != nil {
			t.Fatal(err)
		}
		msg := make([]byte, chance.IntN(300))
		sig := ed25519.Sign(private, msg)
		if agree(t, public, msg, sig) {
			good++
		}
		for range 10 {
			bad := append([]byte{}, sig...)
			bad[chance.IntN(len(bad))] ^= 1 << chance.IntN(8)
			agree(t, public, msg, bad)
		}
		agree(t, public, append(msg, 0), sig)
		for _, text := range smallOrder[:8] {
			if raw, sig := withTorsion(t, private, msg, text); agree(t, raw, msg, sig) {
				torsion++
			}
		}
	}
	if good != 40 || torsion == 0 || torsion == 320 {
		t.Errorf("%d of 40 good signatures verified, and %d of 320 with a point of small order: want all, and some", good, torsion)
	}
}

// withTorsion adds a point of small order to a public key, and signs for that key.
func withTorsion(t *testing.T, private ed25519.PrivateKey, msg []byte, text string) (raw, sig []byte) {
	t.Helper()
	small, err := hex.DecodeString(text)
	if err != nil {
		t.Fatal(err)
	}
	point, err := new(edwards25519.Point).SetBytes(small)
	if err != nil {
		t.Fatal(err)
	}
	h := sha512.Sum512(private.Seed())
	a, err := new(edwards25519.Scalar).SetBytesWithClamping(h[:32])
	if err != nil {
		t.Fatal(err)
	}
	key := new(edwards25519.Point).ScalarBaseMult(a)
	raw = key.Add(key, point).Bytes()
	nonce := sha512.Sum512(append(h[32:], small...))
	r, err := new(edwards25519.Scalar).SetUniformBytes(nonce[:])
	if err != nil {
		t.Fatal(err)
	}
	R := new(edwards25519.Point).ScalarBaseMult(r).Bytes()
	d := sha512.Sum512(append(append(append([]byte{}, R...), raw...), msg...))
	k, err := new(edwards25519.Scalar).SetUniformBytes(d[:])
	if err != nil {
		t.Fatal(err)
	}
	return raw, append(R, new(edwards25519.Scalar).MultiplyAdd(k, a, r).Bytes()...)
}

// Promise: a table gives the verdict of crypto/ed25519 for keys and R of small order, in any
// encoding, and for an s that is not reduced.
func TestTableOfSmallOrder(t *testing.T) {
	order, err := hex.DecodeString("edd3f55c1a631258d69cf7a2def9de1400000000000000000000000000000010")
	if err != nil {
		t.Fatal(err)
	}
	verified := 0
	for _, key := range smallOrder {
		for _, r := range smallOrder {
			for _, s := range [][]byte{make([]byte, 32), order} {
				raw, _ := hex.DecodeString(key)
				R, _ := hex.DecodeString(r)
				if agree(t, raw, []byte("any"), append(R, s...)) {
					verified++
				}
			}
		}
	}
	if verified == 0 {
		t.Error("none verified: a key of small order verifies some messages, so package keys refuses such keys")
	}
}

// Promise: addScalarMult multiplies correctly, also with the greatest digits and with carries.
func TestTableMultipliesEveryScalar(t *testing.T) {
	p := new(edwards25519.Point).Set(edwards25519.NewGeneratorPoint())
	table := newTableForPoint(p).addRemainingRows()
	chance := mathrand.New(mathrand.NewPCG(3, 4))
	for i := range 300 {
		var wide [64]byte
		for j := range wide {
			wide[j] = []byte{0, 127, 128, 129, 255, byte(chance.Uint32())}[chance.IntN(6)]
		}
		k, err := new(edwards25519.Scalar).SetUniformBytes(wide[:])
		if i%2 == 0 { // reduce below the group order, keeping the digit pattern
			wide[31] &= 0x0f
			k, err = new(edwards25519.Scalar).SetCanonicalBytes(wide[:32])
		}
		if err != nil {
			t.Fatal(err)
		}
		got := identityPoint()
		table.addScalarMult(got, k.Bytes())
		if want := new(edwards25519.Point).ScalarBaseMult(k); !bytes.Equal(got.encode(), want.Bytes()) {
			t.Fatalf("%x·B is wrong", k.Bytes())
		}
	}
}

// Promise: a key gets a table after enough valid signatures, and invalid ones do not count. The
// cache stays within its limits. A corrupted table never rejects a valid signature.
func TestCacheIsBounded(t *testing.T) {
	var key string
	for range maxTables + 3 {
		public, private, err := ed25519.GenerateKey(rand.Reader)
		if err != nil {
			t.Fatal(err)
		}
		key = string(public)
		msg := []byte("line")
		sig := ed25519.Sign(private, msg)
		for range enoughUses {
			if Verify(key, []byte("other"), sig) {
				t.Fatal("a bad signature verifies")
			}
		}
		if cache.tables[key] != nil {
			t.Fatal("bad signatures made a table")
		}
		for i := range enoughUses + len(table{}) - 1 {
			if cache.tables[key] != nil {
				t.Fatalf("after %d uses there is a table", i)
			}
			if !Verify(key, msg, sig) {
				t.Fatal("a good signature does not verify")
			}
		}
		if newest := cache.tables[key]; newest == nil || len(cache.tables) > maxTables {
			t.Fatalf("%d tables, one of the newest key: %t", len(cache.tables), newest != nil)
		}
		for i := range cache.tables[key] {
			for j := range cache.tables[key][i] {
				cache.tables[key][i][j].twist.Zero()
			}
		}
		if !Verify(key, msg, sig) || Verify(key, []byte("other"), sig) {
			t.Fatal("the verdict follows a damaged table, not the library")
		}
	}
	for range maxBuilders + 3 { // begin more tables than allowed, finish none
		public, _, err := ed25519.GenerateKey(rand.Reader)
		if err != nil {
			t.Fatal(err)
		}
		for range enoughUses + 1 {
			recordKeyUse(string(public))
		}
	}
	begun := 0
	for _, u := range cache.counts {
		if u.builder != nil {
			begun++
		}
	}
	if begun != maxBuilders || len(cache.building) != begun {
		t.Errorf("%d unfinished tables, %d listed, want %d", begun, len(cache.building), maxBuilders)
	}
	public, _, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	for range idleUses + 2*enoughUses + len(table{}) {
		recordKeyUse(string(public))
	}
	if cache.tables[string(public)] == nil {
		t.Error("idle keys keep their places, and a key in use gets none")
	}
	for i := range maxCounted + 2 {
		recordKeyUse(string(rune(i)))
	}
	if len(cache.building) != 0 {
		t.Errorf("%d unfinished tables of keys without a count", len(cache.building))
	}
	if len(cache.counts) > maxCounted {
		t.Errorf("%d keys have a count", len(cache.counts))
	}
}

// FuzzVerify compares the table with crypto/ed25519 for any key and signature.
func FuzzVerify(f *testing.F) {
	public, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		f.Fatal(err)
	}
	f.Add([]byte(public), []byte("line"), ed25519.Sign(private, []byte("line")))
	f.Fuzz(func(t *testing.T, raw, msg, sig []byte) {
		if len(raw) == ed25519.PublicKeySize && len(sig) == ed25519.SignatureSize {
			agree(t, raw, msg, sig)
		}
	})
}

// BenchmarkVerify measures one verification by the library and by a table, and the making of a
// table.
func BenchmarkVerify(b *testing.B) {
	public, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		b.Fatal(err)
	}
	msg := make([]byte, 600)
	sig := ed25519.Sign(private, msg)
	made := tableOf(public)
	b.Run("library", func(b *testing.B) {
		for b.Loop() {
			if !ed25519.Verify(public, msg, sig) {
				b.Fatal("does not verify")
			}
		}
	})
	b.Run("making a table", func(b *testing.B) {
		for b.Loop() {
			if tableOf(public) == nil {
				b.Fatal("no table")
			}
		}
	})
	b.Run("table", func(b *testing.B) {
		for b.Loop() {
			if !made.verifySignature(string(public), msg, sig) {
				b.Fatal("does not verify")
			}
		}
	})
}

// Promise: in FIPS 140 mode no key gets a table, so the standard library verifies alone.
func TestFIPSModeBuildsNoTable(t *testing.T) {
	if !fips140.Enabled() { // the mode is chosen when a process starts
		again := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
		again.Env = append(os.Environ(), "GODEBUG=fips140=on")
		if out, err := again.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return
	}
	public, private, _ := ed25519.GenerateKey(nil)
	sig := ed25519.Sign(private, nil)
	for range 4 * enoughUses {
		if !Verify(string(public), nil, sig) {
			t.Fatal("a valid signature is refused")
		}
	}
	if len(cache.tables)+len(cache.building) > 0 {
		t.Error("the key has got a table")
	}
}
