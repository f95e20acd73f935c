package hotline

import (
	"slices"

	"example.org/hotline/crypto/keys"
)

// destructionPrefix begins every destruction mark. It is half as long as an ID, so no salted hash
// begins with it by chance.
const destructionPrefix = "hotline/destroy:"

// DestructionMark returns the marker in [Directory.Prefixes] with which a root key orders the
// destruction of a retired sealing key (SPEC §5.3 rule 16). Ledgers do not interpret that list, so
// the order can be recorded under any suite.
func DestructionMark(sealing keys.ID) (mark ID) {
	n := copy(mark[:], destructionPrefix)
	copy(mark[n:], sealing[:])
	return mark
}

// Destroys reports whether d orders a sealing key destroyed.
func (d *Directory) Destroys(sealing keys.ID) bool {
	return slices.Contains(d.Prefixes, DestructionMark(sealing))
}

// SplitPrefixes separates d.Prefixes into the salted hashes of networks and the marks that order a
// sealing key destroyed; see DestructionMark.
func (d *Directory) SplitPrefixes() (networkHashes, keyDestructionMarks []ID) {
	for _, id := range d.Prefixes {
		if string(id[:len(destructionPrefix)]) == destructionPrefix {
			keyDestructionMarks = append(keyDestructionMarks, id)
		} else {
			networkHashes = append(networkHashes, id)
		}
	}
	return networkHashes, keyDestructionMarks
}
