// Package ed25519fast verifies Ed25519 signatures with the same result as crypto/ed25519.Verify,
// but four times as fast for keys that are seen often, by precomputing a table of their multiples.
//
// The results are equal because:
//
//  1. The standard library checks every signature that no table accepts, so only an acceptance by a
//     table could differ.
//  2. A table accepts (R, s) if s is reduced and the encoding of [s]B - [k]A is R to the byte. The
//     library does the same (RFC 8032 section 5.1.7 without the cofactor). Both decode points and
//     scalars with the same code, which filippo.io/edwards25519 republishes.
//  3. The table computes [s]B - [k]A exactly: the digits in addScalarMult add up to the scalar, and
//     the formula in add holds for every pair of points, including those of small order (RFC 8032
//     section 5.1.4).
//
// In FIPS 140 mode no table is built, and the standard library checks every signature.
package ed25519fast

// Batch verification would be faster still, but it accepts signatures that the standard library
// rejects, so two parties could disagree on a proof.

import (
	"crypto/ed25519"
	"crypto/fips140"
	"sync"
)

// Limits of the cache. A table takes 491,520 bytes.
const (
	// maxTables limits the finished tables. Beyond it, a new table evicts another.
	maxTables   = 32
	maxBuilders = 8    // tables under construction; further keys wait for a slot
	maxCounted  = 1024 // keys whose uses are counted; at the limit all counts are reset
	// enoughUses is the number of valid signatures after which a key gets a table. Building one
	// costs as much as 26 verifications.
	enoughUses = 32
	// An unfinished table loses its slot if its key stays unused while the keys waiting for a slot
	// are used idleUses times.
	idleUses = 512
)

// cache holds this process's precomputed tables. It affects speed only, never a result.
var cache = struct {
	sync.RWMutex
	tables   map[string]*table
	counts   map[string]*keyUsage // usage counts of keys without a finished table
	building map[string]*keyUsage // keys whose precomputed table is still being built
	waited   int                  // total uses by keys that were waiting for a builder slot
}{tables: map[string]*table{}, counts: map[string]*keyUsage{}, building: map[string]*keyUsage{}}

// keyUsage tracks how often one key is used, and its table while that is being built.
type keyUsage struct {
	uses    int
	builder *tableBuilder // nil until the key has been used often enough to earn a table
	last    int           // value of cache.waited when this key's table last grew
}

// Verify reports whether sig is a valid signature of msg by the public key.
func Verify(key string, msg, sig []byte) bool {
	if len(key) != ed25519.PublicKeySize || len(sig) != ed25519.SignatureSize {
		return false
	}
	cache.RLock()
	t := cache.tables[key]
	cache.RUnlock()
	if t != nil && t.verifySignature(key, msg, sig) {
		return true
	}
	// The standard library rechecks a table's rejection: a flipped bit in a table must not make
	// every later signature look forged.
	ok := ed25519.Verify(ed25519.PublicKey(key), msg, sig)
	if ok && t == nil && !fips140.Enabled() {
		// count only valid signatures, so that strangers cannot trigger table building
		recordKeyUse(key)
	}
	return ok
}

// recordKeyUse begins a table after enough uses of a key, and adds one row at each further use, so
// that no verification waits for a whole table.
func recordKeyUse(key string) {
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
		c = new(keyUsage)
		cache.counts[key] = c
	}
	if c.uses++; c.uses < enoughUses {
		return
	}
	if c.builder == nil {
		if cache.waited++; len(cache.building) == maxBuilders && !evictIdleTable() {
			return
		}
		b, err := newTableForKey(key)
		if err != nil {
			// This cannot happen: a key that has verified a signature is a valid curve point.
			return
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

// evictIdleTable removes one long-idle unfinished table and reports whether there was one.
// Otherwise keys that are no longer used would hold all slots.
func evictIdleTable() bool {
	for key, c := range cache.building {
		if cache.waited-c.last > idleUses {
			delete(cache.building, key)
			delete(cache.counts, key)
			return true
		}
	}
	return false
}
