// Package ed25519fast has one function, Verify. It gives the verdict of crypto/ed25519.Verify, four
// times as fast for a key that signs often. Such a key gets a table of its multiples. Proof that
// the verdicts are equal:
//
//  1. The library decides each signature that no table accepts. So only an acceptance by a table
//     could differ.
//  2. A table accepts (R, s) if s is reduced and the encoding of [s]B - [k]A is R to the byte. The
//     library does the same (RFC 8032 section 5.1.7 without the cofactor). Both decode points and
//     scalars with the same code, which filippo.io/edwards25519 republishes.
//  3. The table computes [s]B - [k]A exactly: the digits in addTo add up to the scalar, and the
//     formula in add holds for every pair of points, also those of small order (RFC 8032 section
//     5.1.4).
package ed25519fast

// A batch equation would be faster still. It accepts signatures that the library refuses, so two
// parties could disagree on a proof.

import (
	"crypto/ed25519"
	"sync"
)

// Bounds of the cache. A table takes 491,520 bytes.
const (
	maxTables   = 32   // a further table replaces another
	maxBuilders = 8    // unfinished tables; further keys wait for a place
	maxCounted  = 1024 // keys with a count of uses; at the bound all counts begin anew
	// good signatures before a table is begun; building it takes as long as 26 verifications
	enoughUses = 32
	idleUses   = 512 // uses by waiting keys after which an idle unfinished table loses its place
)

// cache holds the tables of this process. No verdict depends on its content.
var cache = struct {
	sync.RWMutex
	tables   map[string]*table
	counts   map[string]*count // of keys without a finished table
	building map[string]*count // the counts with an unfinished table
	waited   int               // uses so far by keys that wanted a place for a table
}{tables: map[string]*table{}, counts: map[string]*count{}, building: map[string]*count{}}

// count holds the uses of one key.
type count struct {
	uses    int
	builder *builder // nil before enoughUses
	last    int      // cache.waited at the last use of builder
}

// Verify reports whether sig is a valid signature of msg by the public key.
func Verify(key string, msg, sig []byte) bool {
	if len(key) != ed25519.PublicKeySize || len(sig) != ed25519.SignatureSize {
		return false
	}
	cache.RLock()
	t := cache.tables[key]
	cache.RUnlock()
	if t != nil && t.verify(key, msg, sig) {
		return true
	}
	// The library also decides after a refusal: a flipped bit in a table must not make every later
	// signature look forged.
	ok := ed25519.Verify(ed25519.PublicKey(key), msg, sig)
	if ok && t == nil { // a bad signature does not count: strangers must not cause tables
		countUse(key)
	}
	return ok
}

// countUse begins a table after enough uses of a key, and adds one row at each further use, so that
// no verification waits for a whole table.
func countUse(key string) {
	cache.Lock()
	defer cache.Unlock()
	if cache.tables[key] != nil {
		return
	}
	c := cache.counts[key]
	if c == nil {
		if len(cache.counts) >= maxCounted {
			clear(cache.counts)
			clear(cache.building)
		}
		c = new(count)
		cache.counts[key] = c
	}
	if c.uses++; c.uses < enoughUses {
		return
	}
	if c.builder == nil {
		if cache.waited++; len(cache.building) == maxBuilders && !dropIdle() {
			return
		}
		b, err := newBuilder(key)
		if err != nil {
			return // unreachable: a key that verified a signature is a point
		}
		c.builder = b
		cache.building[key] = c
	}
	c.last = cache.waited
	if !c.builder.addRow() {
		return
	}
	delete(cache.counts, key)
	delete(cache.building, key)
	for other := range cache.tables {
		if len(cache.tables) < maxTables {
			break
		}
		delete(cache.tables, other)
	}
	cache.tables[key] = c.builder.table
}

// dropIdle removes one unfinished table that was idle for long, and reports whether there was one.
// Otherwise keys that are no longer used would keep all places.
func dropIdle() bool {
	for key, c := range cache.building {
		if cache.waited-c.last > idleUses {
			delete(cache.building, key)
			delete(cache.counts, key)
			return true
		}
	}
	return false
}
