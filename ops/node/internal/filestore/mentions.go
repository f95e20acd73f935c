package filestore

import (
	"context"
	"maps"
	"slices"
	"sync"

	"example.org/hotline/hotline"
)

const (
	// maxMentions limits the statements that a mentionIndex remembers.
	maxMentions = 1 << 18
	// maxMentionsOfFile limits those of one file, which are all read for each piece that a reader
	// gets. It allows two for each party.
	maxMentionsOfFile = 2 * hotline.MaxParties
)

// mention is a logged statement that names a file.
type mention struct {
	entry      uint64
	recordedAt hotline.Time
	label      hotline.TLP // that the statement gives the file
}

// mentionIndex lists the statements that name each file. Unlike fileRefIndex, it knows no quota and
// merges nothing, because each statement may keep the file from a reader.
type mentionIndex struct {
	mu     sync.Mutex
	byFile map[hotline.ID][]mention
	count  int
	// overflowAt is the time of the newest statement that found no room, or 0. That statement may
	// have named any file.
	overflowAt hotline.Time
}

func (x *mentionIndex) add(file hotline.ID, m mention) {
	x.mu.Lock()
	defer x.mu.Unlock()
	switch list := x.byFile[file]; {
	case len(list) == maxMentionsOfFile:
		// The last one stands for all that do not fit, with the strictest label.
		m.label = hotline.TLPRed
		list[len(list)-1] = m
	case x.count == maxMentions:
		x.overflowAt = m.recordedAt
	default:
		x.byFile[file] = append(list, m)
		x.count++
	}
}

// dropBefore forgets the statements that were logged before oldest.
func (x *mentionIndex) dropBefore(oldest hotline.Time) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.count = 0
	for file, list := range x.byFile {
		x.byFile[file] = slices.DeleteFunc(list, func(m mention) bool { return m.recordedAt < oldest })
		x.count += len(x.byFile[file])
	}
	maps.DeleteFunc(x.byFile, func(_ hotline.ID, list []mention) bool { return len(list) == 0 })
	if x.overflowAt < oldest {
		x.overflowAt = 0
	}
}

// Mentions returns the log entries of the statements that name a file, and the strictest label that
// they give it. That is TLP:RED if there were too many to remember. Call CatchUp first.
func (s *Store) Mentions(file hotline.ID) (entries []uint64, label hotline.TLP) {
	x := &s.mentions
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.overflowAt != 0 {
		label = hotline.TLPRed
	}
	for _, m := range x.byFile[file] {
		entries = append(entries, m.entry)
		label = hotline.StrictestTLP(label, m.label)
	}
	return entries, label
}

// CatchUp indexes the files of all statements that the log holds now. Run does that only once a
// second.
func (s *Store) CatchUp(ctx context.Context) error {
	if s.Ledger.Complete() != nil || !s.indexFilesInLog(ctx, s.Ledger.Size()) {
		return hotline.Refuse(hotline.CodeBusy, "this node has not read all of its log: ask again, or another node")
	}
	return nil
}
