package reading

import (
	"context"
	"io"
	"maps"
	"net/netip"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading/assign"
	"example.org/hotline/ops/input/reading/split"
	"example.org/hotline/ops/input/reading/values"
)

// StreamOptions say how to read a log.
type StreamOptions struct {
	Context Context
	// Answers settle the doubts of an earlier reading. Each is the Answer of a [Way], or a
	// correction such as [correction.SetZone], [correction.SetDate] or [assign.Question.Answer].
	Answers []string
	// Progress, unless it is nil, is called after every few thousand lines. bytes counts those of
	// the file as it is, so it can be compared with the file's size.
	Progress func(lines int, bytes int64)
}

// Summary says what became of the lines of a log. A record of several lines counts as one. Empty
// lines, rules and the headers of tables are only in Lines.
type Summary struct {
	Lines   int
	Counted int // gave an observation
	Held    int // wait for the answers to Doubts
	LeftOut int // by an answer, or as the answers of our own servers
	Unread  int // gave no observation with a source and a time

	Doubts  []*Doubt     // one for each kind of line that is held, in the order of the log
	Samples []UnreadLine // the first few of the unread lines, and a last line that may be cut off
	Marks   values.Marks // the label and the status that the log states
	// Places has the zones that were given as places, with their offsets. HourTwice has the hours
	// among the times that came twice there.
	Places, HourTwice []string
	// Proxies has the addresses that pass on requests of others. Their own requests, such as health
	// checks, have been yielded before that was known, and must not count.
	Proxies map[netip.Addr]bool

	kinds []*heldKind // their lines are in Held; only a count of the others tells which to ask about
}

// UnreadLine is a line that gave no observation.
type UnreadLine struct {
	Line int
	Text string // shortened; an attacker may have written it
	Cut  bool   // it is the last line, and may be incomplete
}

// The limits of a stream.
const (
	batchLines     = 2048
	batchBytes     = 2 << 20
	maxUnreadShown = 5
)

// stream takes the batches of a log through the reader's steps.
type stream struct {
	Summary
	forwarding
	held    heldKinds
	records *assign.Stream
	judge   *streamJudge
	context Context
	yield   func(hotline.TrafficRow) error
	decided map[string]Action // by the key of a doubt
}

// Stream is [Read] for a log of up to [split.MaxLogLines] lines and [split.MaxLogBytes] bytes,
// which may be packed with gzip. It keeps only a few thousand lines at a time, and calls yield for
// each observation that has a source and a time, and leaves no doubt. An error of yield ends it.
//
// A line that cannot be read is counted, and stops nothing. To settle a doubt, read the log again
// with the answer. The error is a *Problem if an answer is malformed.
//
// Stream returns as soon as ctx ends, unless the log's own Read is blocked.
func Stream(ctx context.Context, log io.Reader, o StreamOptions, yield func(hotline.TrafficRow) error) (*Summary, error) {
	decided, corrections := parseAnswers(o.Answers)
	records, wrong := assign.NewStream(corrections)
	if wrong != nil {
		return nil, wrong
	}
	lines, err := split.NewLines(contextReader{ctx, log})
	if err != nil {
		return nil, err
	}
	s := &stream{records: records, judge: newStreamJudge(o.Context), context: o.Context, yield: yield, decided: decided}
	s.linesOf = map[netip.Addr]int{}
	s.held.byName = map[string]*heldKind{}
	var batch []string
	var cut *UnreadLine
	for ended := false; !ended; {
		batch, ended, err = fill(batch, lines)
		if err != nil {
			return nil, err
		}
		n := len(batch)
		if !ended {
			n -= max(n/4, 1) // A record that begins before these lines may end among them.
		}
		if ended && lines.Cut && !split.EndsWhole(batch) {
			n--
			cut = &UnreadLine{Line: lines.Count, Text: values.Shorten(batch[n]), Cut: true}
			batch = batch[:n]
		}
		taken := records.Read(ctx, batch, n)
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		s.Lines += taken
		if err := s.judgeBatch(); err != nil {
			return nil, err
		}
		batch = slices.Delete(batch, 0, taken)
		if o.Progress != nil {
			o.Progress(s.Lines, lines.Bytes())
		}
	}
	if cut != nil {
		s.Lines++
		s.Unread++
		s.Samples = append(s.Samples, *cut)
	}
	s.Marks = records.Marks
	s.Proxies = s.proxies()
	s.kinds = slices.Collect(maps.Values(s.held.byName))
	return &s.Summary, nil
}

// contextReader fails once its context has ended.
type contextReader struct {
	ctx  context.Context
	from io.Reader
}

func (r contextReader) Read(p []byte) (int, error) {
	if err := r.ctx.Err(); err != nil {
		return 0, err
	}
	return r.from.Read(p)
}

// fill adds lines to a batch until that is full, or the log has ended.
func fill(batch []string, lines *split.Lines) (_ []string, ended bool, _ error) {
	size := 0
	for _, line := range batch {
		size += len(line)
	}
	for len(batch) < batchLines && size < batchBytes {
		line, err := lines.Next()
		if err != nil {
			if err == io.EOF {
				return batch, true, nil
			}
			return nil, false, err
		}
		batch = append(batch, line)
		size += len(line)
	}
	return batch, false, nil
}

// judgeBatch counts the lines of a batch, and yields their observations.
func (s *stream) judgeBatch() error {
	records, skipped := s.judge.Begin(s.records.Document)
	unread := slices.Concat(skipped, s.records.Skipped)
	for _, p := range s.records.Problems {
		unread = append(unread, p.Line)
	}
	for _, r := range records {
		read, err := s.judgeRecord(r)
		if err != nil {
			return err
		}
		if !read {
			unread = append(unread, r.Line)
		}
	}
	zones := s.judge.Remarks.After(values.Remarks{Places: s.Places, HourTwice: s.HourTwice})
	s.Places, s.HourTwice = zones.Places, zones.HourTwice
	slices.Sort(unread)
	for _, line := range slices.Compact(unread) {
		s.Unread++
		if len(s.Samples) < maxUnreadShown {
			s.Samples = append(s.Samples, UnreadLine{Line: line, Text: values.Shorten(s.records.TextOf(line))})
		}
	}
	return nil
}

// judgeRecord yields the observations of a record, or holds them back. read is false if it has
// none.
func (s *stream) judgeRecord(r *assign.Record) (read bool, _ error) {
	if r.Unassigned {
		return s.holdForRoles(r), nil
	}
	if !s.settleForwarded(r) {
		return true, nil
	}
	rows, wrong := s.judge.RowsOf(r)
	if wrong != nil {
		return false, nil
	}
	var counted, held, leftOut bool
	for i := range rows {
		row := &rows[i]
		action, hasRoom := s.settle(row, r, held)
		if !hasRoom {
			continue
		}
		switch {
		case action == LeaveOut:
			leftOut = true
		case action == "":
			held = true
		case row.Source != "" && row.Guessed&values.NoTime == 0:
			counted = true
			if err := s.yield(row.TrafficRow); err != nil {
				return false, err
			}
		}
	}
	switch {
	case held:
		s.Held++
	case counted:
		s.Counted++
	case leftOut:
		s.LeftOut++
	}
	return held || counted || leftOut, nil
}
