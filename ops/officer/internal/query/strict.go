package query

import (
	"context"
	"net/netip"
	"slices"
	"strings"
	"unicode"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/internal/failure"
	"example.org/hotline/ops/officer/internal/history"
	"example.org/hotline/ops/officer/internal/needs"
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
	r := needs.Strict(s.Time())
	entries, isCut, err := s.openNewestOfEachParty(ctx, r)
	if err != nil && failure.Explain(err).Code == string(hotline.CodeVersion) {
		r.Gather.Inbox.Strict = false // a node of 0.13 cannot choose by the label
		entries, isCut, err = s.openNewestOfEachParty(ctx, r)
	}

	entries = slices.DeleteFunc(entries, func(e *history.Entry) bool { return e.Label() == 0 || e.Label().MayPassOn() })
	list := history.Quote(entries)
	s.readStrictFiles(ctx, list)
	return StrictStatements{list, isCut || err != nil || ctx.Err() != nil}
}

// mostStrictBytesPerParty limits the files of one party that a check reads, the newest first.
const mostStrictBytesPerParty = 8 << 20

// readStrictFiles adds the words of the files that other parties have sent, such as the list of a
// flood. A file that has not arrived cannot have been quoted.
func (s *Log) readStrictFiles(ctx context.Context, list []history.Quoted) {
	read := map[hotline.Party]uint64{}
	for i, q := range list {
		e, _ := q.Body.(*hotline.Evidence)
		if e == nil || e.File == nil || e.File.Sealed == nil || q.From == s.Party() ||
			e.File.Size > mostStrictBytesPerParty-read[q.From] {
			continue
		}
		read[q.From] += e.File.Size
		if content, err := s.fetchFile(ctx, e.File); err == nil {
			list[i].InFile = plainWords(content)
		}
	}
}

// plainWords returns the words of a file that may be values. Every act that names a value reads
// these files, so it is quicker than [history.Words], and knows no disguised spelling.
func plainWords(content []byte) map[string]bool {
	words := map[string]bool{}
	endsValue := func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune(".:-_", r)
	}
	for word := range strings.FieldsFuncSeq(strings.ToLower(string(content)), endsValue) {
		if addr, err := netip.ParseAddr(word); err == nil {
			words[addr.Unmap().String()] = true
			continue
		}
		for part := range strings.SplitSeq(word, ":") { // as in host:port
			words[strings.Trim(part, ".-")] = true
		}
	}
	return words
}

func (s *Log) openNewestOfEachParty(ctx context.Context, r *desk.Request) (entries []*history.Entry, isCut bool, err error) {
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
		if counts[it.From] > mostStrictPerParty {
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
