package filestore

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/files"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/group"
)

const (
	// pollTimeout limits a question to our other nodes about a file. An officer may be waiting.
	pollTimeout = time.Second
	// absentFor is how long a node does not ask again for an old file that no other node had.
	absentFor = 30 * 24 * time.Hour
)

// poll asks the other nodes of our group what they have of files. It leaves out a node after its
// first failure, such as the refusal of a node of 0.13.
type poll struct {
	group   Group
	nodes   []string
	hasLost bool // a node is left out
}

// holdings is what our other nodes have of a file.
type holdings struct {
	nodes []string // those that have it whole
	size  uint64
	gone  files.Gone // why others lack it
}

func (s *Store) newPoll() *poll { return &poll{group: s.Group, nodes: s.Group.OtherNodes()} }

func (p *poll) ask(ctx context.Context, name hotline.ID) (h holdings) {
	ctx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	replies := make([]*group.Reply, len(p.nodes))
	var wg sync.WaitGroup
	for i, node := range p.nodes {
		wg.Go(func() {
			replies[i] = p.group.AskNode(ctx, node, &group.Request{Piece: &group.FilePiece{Name: name, About: true}})
		})
	}
	wg.Wait()

	var answering []string
	for i, r := range replies {
		if r.Code != "" {
			p.hasLost = true
			continue
		}
		answering = append(answering, p.nodes[i])
		h.gone = h.gone.Or(r.Gone)
		if r.Index > 0 {
			h.nodes = append(h.nodes, p.nodes[i])
			h.size = r.Index
		}
	}
	p.nodes = answering
	return h
}

// isGivenUp reports whether no other node has a file, because they have deleted it on purpose.
func (p *poll) isGivenUp(h holdings) bool {
	return len(h.nodes) == 0 && !p.hasLost && h.gone.IsDeliberate()
}

// copier remembers the old files that no other node had, so that they are not asked for again and
// again. It has at most one entry for each file in the catalog.
type copier struct {
	absent map[hotline.ID]bool
	since  time.Time
	asked  []string // the nodes that have answered for all of them
}

// copyOldFiles copies the old files that this node lacks from the rest of our group, never from a
// peer. They take only the room that is free, and those of open cases come first if that is short.
func (s *Store) copyOldFiles(ctx context.Context, a *ages, held []files.Info, gone map[hotline.ID]files.Gone,
	until time.Time) {
	missing := s.missingOldFiles(a, held, gone)
	if len(missing) == 0 {
		return
	}
	p, c := s.newPoll(), &s.sweeper.copier
	p.ask(ctx, missing[0].Name) // finds out who answers
	isNew := func(node string) bool { return !slices.Contains(c.asked, node) }
	if time.Since(c.since) >= absentFor || slices.ContainsFunc(p.nodes, isNew) {
		*c = copier{absent: map[hotline.ID]bool{}, since: time.Now()}
	}
	defer func() { c.asked = p.nodes }()
	missing = slices.DeleteFunc(missing, func(f oldFile) bool { return c.absent[f.Name] })
	if len(p.nodes) == 0 {
		return
	}

	var total uint64
	for _, f := range missing {
		total += f.mentions[0].Size
	}
	if s.folder.Lacks(total) > 0 {
		s.judgeCases(ctx, missing)
	}
	slices.SortFunc(missing, func(a, b oldFile) int { return cmp.Or(byRank(b, a), cmp.Compare(b.since, a.since)) })

	for _, f := range missing {
		if ctx.Err() != nil || time.Now().After(until) {
			return
		}
		h := p.ask(ctx, f.Name)
		switch {
		case p.isGivenUp(h):
			s.markGone(f.Name, h.gone)
		case len(h.nodes) == 0:
			c.absent[f.Name] = true
		case s.folder.Lacks(h.size) == 0:
			s.copyFile(ctx, f.Name, h, until)
		}
	}
}

// missingOldFiles returns the old files that this node lacks, and has not given up. A recent one
// that the index had no room for, or could not open, is offered to the index again.
func (s *Store) missingOldFiles(a *ages, held []files.Info, gone map[hotline.ID]files.Gone) (missing []oldFile) {
	named := s.catalog.all()
	s.indexSkippedFiles(named, gone)
	for _, f := range held {
		if f.IsWhole() {
			delete(named, f.Name)
		}
	}
	for name, mentions := range named {
		_, recent := a.recent[name]
		switch {
		case recent || gone[name].IsDeliberate() || !a.isOld(mentions):
		case a.isExpired(mentions):
			s.markGone(name, files.Expired)
		default:
			missing = append(missing, oldFile{Name: name, since: a.since(mentions), mentions: mentions})
		}
	}
	return missing
}

// indexSkippedFiles adds to the index of recent files those that it lacks, as far as it has room.
func (s *Store) indexSkippedFiles(named map[hotline.ID][]mention, gone map[hotline.ID]files.Gone) {
	indexed, counts := s.index.census()
	skipped := map[uint64]hotline.Party{}
	since := s.recentSince()
	for name, mentions := range named {
		for _, m := range mentions {
			if m.At >= since && !indexed[name] && gone[name] != files.Removed {
				skipped[m.Entry] = m.From
			}
		}
	}

	log := &store.Cursor{Store: s.Ledger}
	for _, entry := range slices.Sorted(maps.Keys(skipped)) {
		if counts[skipped[entry]] >= hotline.MaxFileTags {
			continue
		}
		if t, _ := s.fileRefInEntry(log, entry); t != nil { // or else the next sweep tries again
			s.index.add(t)
			counts[t.by]++
		}
	}
}

// copyFile fetches an old file from the nodes that have it.
func (s *Store) copyFile(ctx context.Context, name hotline.ID, from holdings, until time.Time) {
	for _, node := range from.nodes {
		for ctx.Err() == nil && time.Now().Before(until) {
			held, whole := s.folder.Held(name)
			if whole || s.folder.Lacks(from.size-min(held, from.size)) > 0 {
				return
			}
			piece := s.fetchFromGroupNode(ctx, node, name, held)
			if piece == nil && held < from.size {
				break
			}
			if _, err := s.folder.Add(name, from.size, held, piece); err != nil {
				s.Log.Warn("an old sealed file cannot be copied", "file", name, "from", node, "why", err)
				break
			}
		}
	}
}
