package board

import (
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/chain"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
)

// replacedKeyShownFor is how long desks point out that a party's root key was replaced. The time
// starts when we log the first directory signed with the new key (SPEC §5.1 rule 16).
const replacedKeyShownFor = hotline.Time(90 * 24 * time.Hour / time.Millisecond)

// rootKeys records when directories entered our log, once an amendment has replaced a root key. It
// ignores the date in a directory, because the holder of the key can write any date there.
type rootKeys struct {
	store *store.Store

	versions int    // number of versions of the convention at the last read
	replaced bool   // one of them replaces a root key
	next     uint64 // the entries before it have been read, or are older than replacedKeyShownFor
	// arrived holds the entry's time for each directory that was read. The others are older.
	arrived map[directoryName]hotline.Time
}

type directoryName struct {
	party  hotline.Party
	number uint64
}

// read notes when each new directory entered the log. One call reads at most maxEntriesPerRead
// entries, and none until a root key has been replaced.
func (x *rootKeys) read(now hotline.Time) error {
	var versions []*hotline.SignedConvention
	x.store.View(func(s *ledger.State) { versions = s.Conventions() })
	if len(versions) != x.versions {
		x.versions = len(versions)
		x.replaced = chain.HasReplacement(versions)
	}
	if !x.replaced || x.store.Complete() != nil {
		return nil
	}
	if x.arrived == nil {
		x.arrived = map[directoryName]hotline.Time{}
		x.next = store.FirstIndexSince(x.store, now-replacedKeyShownFor)
	}
	for raw, err := range x.store.Entries(x.next, min(x.store.Size(), x.next+maxEntriesPerRead)) {
		if err != nil {
			return err
		}
		e, content, err := hotline.DecodeEntry(raw)
		if err != nil {
			return err
		}
		if d, ok := content.(*hotline.Document); ok {
			st, err := hotline.Parse(d.Raw)
			if err != nil {
				return err
			}
			if st.Header.Kind == hotline.KindDirectory {
				x.arrived[directoryName{st.Header.From, st.Header.Directory}] = e.Time
			}
		}
		x.next++
	}
	return nil
}

// longKnown returns, for each party, the newest replacement of its root key under which our log has
// held a directory for replacedKeyShownFor. It returns none while entries are unread.
func (x *rootKeys) longKnown(now hotline.Time) map[hotline.Party]uint64 {
	var versions []*hotline.SignedConvention
	var directories []*hotline.SignedDirectory
	x.store.View(func(s *ledger.State) {
		if x.arrived == nil || x.next < s.Size() {
			return
		}
		versions = s.Conventions()
		for _, p := range append([]hotline.Party{s.Self()}, s.Peers()...) {
			directories = append(directories, s.Directories(p)...)
		}
	})
	known := map[hotline.Party]uint64{}
	for _, d := range directories {
		if now-x.arrived[directoryName{d.Party, d.Number}] < replacedKeyShownFor {
			continue
		}
		if version := chain.ReplacementOfDirectory(versions, d).Version; version > known[d.Party] {
			known[d.Party] = version
		}
	}
	return known
}

// LongKnownKeys returns the value of desk.DocumentsView.LongKnown.
func (b *Board) LongKnownKeys() map[hotline.Party]uint64 {
	b.reading.Lock()
	defer b.reading.Unlock()
	if b.rootKeys.read(b.Now()) != nil {
		return nil // readLog meets the same error, and raises the alarm
	}
	return b.rootKeys.longKnown(b.Now())
}
