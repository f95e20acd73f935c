package board

import (
	"bytes"
	"cmp"
	"maps"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/attention"
	"example.org/hotline/ops/node/internal/keyring"
	"example.org/hotline/ops/party/ceremony"
)

// maxEntriesPerRead limits the entries that one call of amendments.read looks at.
const maxEntriesPerRead = 1 << 15

// amendments follows the log for new versions of the convention, and for the recoveries of peers.
// It goes by the time of their entries: the dates in a document are its signers' word, and may lie
// years back.
type amendments struct {
	store *store.Store

	known    int                         // number of both at the last complete read; 0 before the first
	next     uint64                      // the entries before it have been read
	founding bool                        // the entries read so far lack our first directory
	recent   map[uint64]*ready.Amendment // by version

	recoveries map[hotline.Party]hotline.Time // see attention.Facts
}

// read returns the versions that have arrived lately or are not in force yet. It reads entries only
// at first, and when the ledger has a further version or recovery.
func (x *amendments) read(now hotline.Time) (list []ready.Amendment, err error) {
	var versions []*hotline.SignedConvention
	var self hotline.Party
	var size uint64
	var count int
	recoveries := map[hotline.Party][]byte{}
	x.store.View(func(s *ledger.State) {
		versions, self, size = s.Conventions(), s.Self(), s.Size()
		count = len(versions)
		for _, p := range s.Peers() {
			if d := attention.Recovery(s, p); d != nil {
				recoveries[p] = d.Raw
				count += int(d.Generation)
			}
		}
	})
	maps.DeleteFunc(x.recoveries, func(_ hotline.Party, at hotline.Time) bool { return now-at >= attention.SetbacksKeptFor })
	if count == x.known && !x.founding {
		x.next = size
	} else if x.store.Complete() == nil {
		if err = x.readEntries(self, recoveries, min(size, x.store.Size()), now); x.next == size {
			x.known = count
		}
	}
	for _, c := range versions[min(1, len(versions)):] {
		a := x.recent[c.Version]
		if c.ValidFrom <= now && (a == nil || now-a.Arrived >= attention.AmendmentsKeptFor) {
			delete(x.recent, c.Version)
			continue
		}
		if a = x.entry(c.Version); a.Changes == nil {
			signed := ceremony.SignedAmendment(versions, c.Version)
			a.ValidFrom, a.ReplacesOurRoot = c.ValidFrom, signed.ReplacesRootOf(self)
			if c.Suite > versions[c.Version-2].Suite {
				a.RaisesSuiteTo = c.Suite
			}
			a.Urgent = !x.isSignedByUs(c, versions[c.Version-2]) &&
				needsAttentionNow(&versions[c.Version-2].Convention, &c.Convention, self, a.Arrived)
			a.Changes = signed.Changes(codebook.Open(codebook.English))
		}
		list = append(list, *a)
	}
	return list, err
}

// isSignedByUs reports whether the root key that we held before an amendment has signed it. A key
// that others have named for us is not ours until our people have imported a directory under it.
func (x *amendments) isSignedByUs(c, before *hotline.SignedConvention) bool {
	var us *hotline.Member
	var replacedBy uint64
	x.store.View(func(s *ledger.State) {
		us = cmp.Or(before.Member(s.Self()), c.Member(s.Self()))
		replacedBy = keyring.RootReplacedBy(s)
	})
	st, err := hotline.Parse(c.Raw)
	if err != nil || us == nil || replacedBy != 0 && replacedBy <= c.Version {
		return false
	}
	return slices.Contains(st.Header.Authors, us.Root.ID())
}

func (x *amendments) entry(version uint64) *ready.Amendment {
	if x.recent[version] == nil {
		x.recent[version] = &ready.Amendment{Version: version}
	}
	return x.recent[version]
}

// readEntries notes when each version, and each directory in recoveries, arrived. Versions that a
// log begins with are no news: our own people have put them there.
func (x *amendments) readEntries(self hotline.Party, recoveries map[hotline.Party][]byte, size uint64,
	now hotline.Time) error {
	if x.next == 0 {
		x.next = store.FirstIndexSince(x.store, now-attention.AmendmentsKeptFor)
		x.founding = x.next == 0
	}
	if x.next >= size {
		return nil
	}
	for raw, err := range x.store.Entries(x.next, min(size, x.next+maxEntriesPerRead)) {
		if err != nil {
			return err
		}
		e, content, err := hotline.DecodeEntry(raw)
		if err != nil {
			return err
		}
		if d, ok := content.(*hotline.Document); ok {
			st, err := hotline.Parse(d.Raw)
			switch {
			case err != nil:
				return err
			case st.Header.Kind == hotline.KindConvention && !x.founding:
				// Discard any earlier entry. The method read may have decided whether the amendment
				// is urgent before its time of arrival was known.
				x.recent[st.Header.ConventionVersion] = &ready.Amendment{Version: st.Header.ConventionVersion, Arrived: e.Time}
			case st.Header.Kind == hotline.KindDirectory && st.Header.From == self:
				x.founding = false
			case bytes.Equal(d.Raw, recoveries[st.Header.From]):
				x.recoveries[st.Header.From] = e.Time
			}
		}
		x.next++
	}
	return nil
}
