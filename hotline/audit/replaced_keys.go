package audit

import (
	"fmt"
	"math"
	"strings"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
)

// Other parties can amend the convention to name a new root key for a party, and then sign in its
// name. If the evidence for a broken rule depends on such a key, either the party or the key's
// holder may be at fault (SPEC §10.2 rule 14). The "doubt" of a signature is the version of the
// convention that named that key, or 0 if the signature depends on no such key.

// partyKey is a log key of a party.
type partyKey struct {
	party hotline.Party
	key   keys.Public
}

// keyDoubts records the doubt of each log key that the directories in one log list.
type keyDoubts struct {
	// logKeys holds the doubt of the first directory that lists each key. So a party that gets a
	// new root key, but keeps its log key, still answers for all that the log key signs.
	logKeys map[partyKey]uint64
	// since holds, in the log's order, the entries that bring a party a key with a doubt.
	since map[hotline.Party][]doubtSince
}

type doubtSince struct{ entry, doubt uint64 }

// add notes the directory in an entry.
func (k *keyDoubts) add(entry uint64, d *hotline.SignedDirectory, doubt uint64) {
	if _, listed := k.logKeys[partyKey{d.Party, d.Log}]; listed && d.KeepsLog() {
		return
	}
	k.logKeys[partyKey{d.Party, d.Log}] = doubt
	if doubt != 0 {
		k.since[d.Party] = append(k.since[d.Party], doubtSince{entry, doubt})
	}
}

// at returns the doubt about a signature of p in an entry. A log verifies signatures only with the
// keys that it holds by then.
func (k *keyDoubts) at(p hotline.Party, entry uint64) (doubt uint64) {
	for _, x := range k.since[p] {
		if x.entry <= entry {
			doubt = x.doubt
		}
	}
	return doubt
}

// latest returns the doubt about a signature of p in the entry that was read last.
func (k *keyDoubts) latest(p hotline.Party) uint64 { return k.at(p, math.MaxUint64) }

// withDoubt returns o, noting that it needs signatures with these doubts.
func withDoubt(o Observation, doubts ...uint64) Observation {
	for _, doubt := range doubts {
		o.KeyNamedIn = max(o.KeyNamedIn, doubt)
	}
	return o
}

// doubtOfProof returns the doubt about a signature that an export holds.
func (c *crossCheck) doubtOfProof(p *proofInExport) uint64 {
	if p.Kind == shownEntry {
		return c.doubtOfEntry(c.logs[p.Holder], p.Index)
	}
	return c.logs[p.Holder].docs.doubts.at(p.Party, p.Own)
}

// doubtOfEntry returns the doubt about who wrote an entry of an export. It is 0 if a key that is
// not in doubt has signed the export's checkpoint, or a tree that contains the entry.
func (c *crossCheck) doubtOfEntry(j *logAudit, index uint64) uint64 {
	if index < j.signedByEarlierKeys {
		return 0
	}
	doubt, _ := c.doubtOfLogKey(j.Party, j.docs.newestDirectory(j.Party).Log)
	return doubt
}

// doubtOfLogKey returns the least doubt that any log has about a key, so that a party gains nothing
// by leaving an earlier directory out of its own.
func (c *crossCheck) doubtOfLogKey(p hotline.Party, key keys.Public) (least uint64, listed bool) {
	for _, j := range c.logs {
		if doubt, ok := j.docs.doubts.logKeys[partyKey{p, key}]; ok && (!listed || doubt < least) {
			least, listed = doubt, true
		}
	}
	return least, listed
}

// doubtOfForkProof returns the doubt about the signatures in a proof of a fork, under the given
// versions of the convention.
func (c *crossCheck) doubtOfForkProof(f *hotline.Fork, versions []*hotline.SignedConvention) (most uint64) {
	for _, key := range []keys.Public{f.Older.Key, f.Newer.Key} {
		doubt, listed := c.doubtOfLogKey(f.Party, key)
		if !listed {
			doubt = chain.LastReplacement(versions, f.Party).Version
		}
		most = max(most, doubt)
	}
	return most
}

// markDoubtfulEntries adds a doubt to the observations against a party that come from its own
// export, if somebody else could have written that export.
func (c *crossCheck) markDoubtfulEntries() {
	for _, j := range c.logs {
		for i, o := range j.observations {
			if o.Party == j.Party {
				j.observations[i] = withDoubt(o, c.doubtOfEntry(j, o.Entry))
			}
		}
	}
}

// explainDoubts prefixes the text of each observation that has a doubt. The prefix says that either
// the party or the key's holder is at fault.
func (c *crossCheck) explainDoubts() {
	for i := range c.report.Observations {
		o := &c.report.Observations[i]
		if o.KeyNamedIn == 0 {
			continue
		}
		o.Text = fmt.Sprintf("either %[1]s broke the rule, or the holder of the key that %[2]s named for it in "+
			"version %[3]d of the convention; the logs cannot tell. If that key counts as %[1]s's: %[4]s",
			o.Party, strings.Join(hotline.Strings(c.report.KeyNamers(o)), " and "), o.KeyNamedIn, o.Text)
	}
}

// KeyNamers returns the parties that named a replaced root key, if the observation needs a
// signature under that key.
func (r *Report) KeyNamers(o *Observation) []hotline.Party {
	if o.KeyNamedIn == 0 {
		return nil
	}
	for _, versions := range r.chains {
		x := chain.LastReplacement(versions[:min(o.KeyNamedIn, uint64(len(versions)))], o.Party)
		if x.Version == o.KeyNamedIn {
			return x.By
		}
	}
	return nil
}
