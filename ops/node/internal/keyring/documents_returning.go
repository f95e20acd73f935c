package keyring

import (
	"os"
	"path/filepath"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/ceremony"
)

// CheckReturningKeys refuses a directory of ours that brings back a key which the group has taken
// out of use. Like the check for a lock-out, it cannot be a rule of the ledger. It ignores all
// other faults of a document.
func (v *Documents) CheckReturningKeys(raw []byte) error {
	if st, err := hotline.Parse(raw); err != nil || st.Header.Kind != hotline.KindDirectory || st.Header.From != v.Party {
		return nil
	}
	next, err := hotline.ProveDirectory(raw, v.ConventionsInLedger())
	accepted := v.OwnDirectoriesInLedger()
	if err != nil || len(accepted) == 0 ||
		slices.ContainsFunc(accepted, func(d *hotline.SignedDirectory) bool { return d.Number == next.Number }) {
		return nil
	}
	// The ledger forgets old directories, and those of earlier generations. The folder has them.
	forgotten := slices.DeleteFunc(slices.Clone(v.Folder.Of(v.Party)),
		func(d *hotline.SignedDirectory) bool { return d.Number >= accepted[0].Number })
	return ceremony.CheckReturningKeys(append(forgotten, accepted...), &next.Directory)
}

// MergeWithCache returns the documents with which a node starts: those of its folder, and those in
// the cache of its data directory. It leaves out a directory of ours that the group would refuse
// for bringing back a key, because the node would admit that key until its ledger has caught up.
func MergeWithCache(folder *ceremony.Documents, self hotline.Party, data string) *ceremony.Documents {
	all := folder.MergedWithNodeCache(filepath.Join(data, CacheDir))
	accepted := slices.DeleteFunc(slices.Clone(all.Of(self)), func(d *hotline.SignedDirectory) bool {
		return !IsCached(data, d)
	})
	return all.WithoutDirectories(self, func(d *hotline.SignedDirectory) error {
		if slices.Contains(accepted, d) {
			return nil
		}
		return ceremony.CheckReturningKeys(accepted, &d.Directory)
	})
}

// IsCached reports whether the cache in a data directory has a directory of this party and number.
func IsCached(data string, d *hotline.SignedDirectory) bool {
	name, _ := ceremony.DocumentName(d.Raw) // a verified directory has a name
	_, err := os.Stat(filepath.Join(data, CacheDir, name))
	return err == nil
}
