package assign

import (
	"context"
	"strings"

	"example.org/hotline/hotline/lazy"
	"example.org/hotline/ops/input/reading/correction"
	"example.org/hotline/ops/input/reading/split"
	"example.org/hotline/ops/input/reading/values"
)

// Stream is [Read] for a log that comes in batches of lines. Its document has the records of the
// latest batch, with what the text before them has said about zones and days.
type Stream struct {
	*reader
	// Problems has the lines of the batch that cannot be read. They do not stop a stream.
	Problems []*values.Problem

	decoded int // the number of the last line that was decoded

	layouts   map[string]*layout      // by their skeletons
	omissions [split.OmitAll + 1]bool // those that any of the skeletons has had
	skeleton  split.Skeleton          // of the current line
	scratch   split.Record            // its fields
	stamps    values.StampCache
}

// NewStream returns a stream to which a person's corrections apply. Corrections within the log do
// not, because an attacker may have written them.
func NewStream(corrections []string) (*Stream, *values.Problem) {
	text := new(split.Text)
	var set correction.Set
	for _, line := range corrections {
		if mapping, ok := strings.CutPrefix(line, correction.MapPrefix); ok {
			text.Mappings = append(text.Mappings, split.MappingLine{Text: mapping})
		} else if wrong := set.Read(line); wrong != nil {
			return nil, wrong
		}
	}
	d, wrong := newReader(text)
	if wrong != nil {
		return nil, wrong
	}
	d.Corrections, d.filled = set, new(filling)
	d.isStream, d.splitter.WithoutClientText = true, true

	// A log numbers its fields otherwise than a pasted text, so the numbers would name other fields.
	for _, m := range d.mappings {
		if !isLogLayout(m.layout) && (m.chosen || m.hasPositions()) {
			return nil, values.NewProblem(values.WrongMapping, m.text)
		}
	}
	return &Stream{reader: d, layouts: map[string]*layout{}}, nil
}

// Read reads the parts that begin in the first n lines, and returns how many lines they have. The
// other lines let it see the end of a long record; they must begin the next batch. If there are
// none, the log has ended. Read decodes the lines in place.
func (s *Stream) Read(ctx context.Context, lines []string, n int) (taken int) {
	s.forgetBatch()
	s.Lines = lines
	for taken < n && ctx.Err() == nil {
		s.line = s.offset + taken + 1
		if s.readByLayout(taken) {
			taken++
		} else {
			taken = s.readPart(taken)
		}
	}
	const mostFields = 1024 // A list of addresses would otherwise be one form.
	if r := s.form.record; r != nil && (n == len(lines) || len(r.fields.Fields) > mostFields) {
		s.endForm()
		s.noteProblem(nil)
	}
	s.Lines = lines[:taken]
	return taken
}

// forgetBatch drops all that would grow with the log.
func (s *Stream) forgetBatch() {
	const mostNames = 10_000
	s.offset += len(s.Lines)
	s.Records, s.Problems, s.Skipped, s.Undated, s.places = s.Records[:0], nil, nil, nil, 0
	s.Prose.Zones = s.Prose.Zones[max(len(s.Prose.Zones)-1, 0):]
	s.Prose.Stamps = s.Prose.Stamps[max(len(s.Prose.Stamps)-1, 0):]
	s.splitter.BeginBatch()
	clear(s.Asides)
	if len(s.Names) > mostNames {
		clear(s.Names)
	}
}

// logDirective matches the lines above the header of a log of IIS, CloudFront or Windows' firewall.
var logDirective = lazy.Regexp(`^#(?:Version|Software|Date|Start-Date|End-Date|Remark|Time Format): `)

// readPart reads the part at index i, and returns the index after it.
func (s *Stream) readPart(i int) (next int) {
	const ahead = 64 // lines at which the splitter looks, except in JSON and XML
	for s.decoded = max(s.decoded, s.offset+i); s.decoded < s.offset+min(i+ahead, len(s.Lines)); s.decoded++ {
		line := &s.Lines[s.decoded-s.offset]
		*line = split.DecodeLine(*line)
	}
	p := s.splitter.PartAt(s.Lines, i)
	next = p.Last
	p.Line, p.Last = p.Line+s.offset, p.Last+s.offset
	if p.Shape == split.Correction || p.Shape == split.MailHeader {
		p.Shape = split.Aside
	}
	if p.Shape == split.Prose && logDirective().MatchString(p.Text) {
		defer func(skipped []int) { s.Skipped = skipped }(s.Skipped) // It is a header, and not unread.
	}
	before, inForm := len(s.Records), s.form.record != nil
	wrong := s.read(p)
	s.noteProblem(wrong)
	if p.Shape == split.Header {
		clear(s.layouts) // The same cells may now mean other things.
	} else if wrong == nil && !inForm && p.Line == p.Last && len(s.Records) == before+1 && len(p.Records) < 2 &&
		p.Leading.Number == 0 {
		s.learn(s.Records[before], s.Lines[i], p.Shape)
	}
	return next
}

// noteProblem keeps the problem of the current line, and that of a form which it has ended.
func (s *Stream) noteProblem(wrong *values.Problem) {
	for _, p := range []*values.Problem{s.form.wrong, wrong} {
		if p != nil {
			p.Line = s.line
			s.Problems = append(s.Problems, p)
		}
	}
	s.form.wrong = nil
}

// TextOf returns a line of the batch by its number in the log.
func (s *Stream) TextOf(line int) string { return s.textOf(line) }
