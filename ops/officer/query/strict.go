package query

import (
	"context"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/glean"
	"example.org/hotline/ops/officer/history"
)

// mostStrictPerParty limits the strict statements of one party that a check reads. The limit is for
// each party, so that one that sends very many hides nothing of the others.
const mostStrictPerParty = 200

// StrictStatements holds the recent statements under RED or AMBER+STRICT, of all parties.
type StrictStatements struct {
	List    []history.Quoted
	Partial bool // there may be more
}

// ReadStrict returns the strict statements of the last 30 days, or what it could read of them.
func (s *Log) ReadStrict(ctx context.Context) StrictStatements {
	if x := snapshotOf(ctx); x != nil {
		return x.strict(ctx, s)
	}
	return s.readStrict(ctx)
}

func (s *Log) readStrict(ctx context.Context) StrictStatements {
	ctx, reads := desk.BeginAct(ctx)
	defer reads.End()
	r := strictRequest(s.Time())
	entries, isCut, err := s.openNewestOfEachParty(ctx, r, mostStrictPerParty)
	if err != nil && fault.Explain(err).Code == string(hotline.CodeVersion) {
		r.Gather.Inbox.Strict = false // a node of 0.13 cannot choose by the label
		entries, isCut, err = s.openNewestOfEachParty(ctx, r, mostStrictPerParty)
	}

	entries = slices.DeleteFunc(entries, func(e *history.Entry) bool { return e.Label() == 0 || e.Label().MayPassOn() })
	list := history.Quote(entries)
	hasAllFiles := s.readStrictFiles(ctx, list)
	return StrictStatements{list, isCut || !hasAllFiles || err != nil || ctx.Err() != nil}
}

// mostStrictBytesPerParty limits the files of one party that a check reads, the newest first. A
// packed file counts with what it holds.
const mostStrictBytesPerParty = 8 << 20

// readStrictFiles adds the words of the statements' files, such as the list of a flood, and reports
// whether it could read them all. A file that has not arrived cannot have been quoted.
func (s *Log) readStrictFiles(ctx context.Context, list []history.Quoted) (hasAll bool) {
	hasAll = true
	read := map[hotline.Party]int{}
	for i, q := range list {
		e, _ := q.Body.(*hotline.Evidence)
		if e == nil || e.File == nil || e.File.Sealed == nil {
			continue
		}
		left := max(0, mostStrictBytesPerParty-read[q.From])
		if e.File.Size > uint64(left) {
			hasAll = false
			continue
		}

		content, err := s.fetchFile(ctx, e.File)
		found := glean.File(ctx, content, left)
		list[i].InFile = found.Words
		read[q.From] += max(found.Size, int(e.File.Size))
		hasAll = hasAll && !found.Partial && (err == nil || IsNotOnOurNodes(err))
	}
	return hasAll
}

func (s *Log) openNewestOfEachParty(ctx context.Context, r *desk.Request,
	most int) (entries []*history.Entry, isCut bool, err error) {
	s.Conn.Client.Expect(ctx, r)
	list, counts := r.Gather.Inbox, map[hotline.Party]int{}
	err = s.Conn.ScanLog(ctx, *list, func(it *desk.InboxItem) (bool, error) {
		if it.Time < list.Since {
			return false, nil
		}
		if !slices.Contains(list.Kinds, it.Kind) {
			return true, nil
		}
		counts[it.From]++
		if counts[it.From] > most {
			isCut = true
		} else {
			entries = append(entries, &history.Entry{InboxItem: *it})
		}
		return true, nil
	})
	if err != nil {
		return nil, false, err
	}
	return entries, isCut, s.Conn.OpenEntries(ctx, entries)
}
