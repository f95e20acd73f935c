package indicators

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"github.com/go-json-experiment/json/jsontext"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
)

// MaxDocument limits a report in bytes, both packed and unpacked.
const MaxDocument = 64 << 20

// maxNesting limits the lists and wrappers around a bundle or an event.
const maxNesting = 8

// Finding is a source address, and possibly its target, taken from one part of a report.
type Finding struct {
	At       time.Time // time of the activity; zero if the report gives none
	From, To netip.Addr
	Port     uint16 // the destination port
	Protocol string
	Title    string
	Label    string // the strictest TLP label that applies, such as "TLP:AMBER"
	Author   string
	Traffic  bool // the report describes traffic from From to To, not just an address
	Answer   bool // the traffic answers a request of To, so From may be the victim

	// Seen is set if At is the time of the activity, rather than of the report's last edit.
	Seen           bool
	Until          time.Time // end of the indicator's validity; zero if it has none
	UnknownMarking bool      // a marking or a TLP colour is unknown, so Label may be too wide
	FromPort       uint16    // the port that the report names with From; 0 if none

	Count    uint32        // how many events the report counts for this pair and port; 0 if unknown
	Duration time.Duration // from At to the last of the activity; 0 if unknown
}

// Omission is an address or network that a report mentions but that did not become a Finding.
type Omission struct {
	Network netip.Prefix // a single address is stored as a full-length prefix
	Reason  string
	Title   string
	Label   string
}

// Content is what Read extracted: the findings, and an account of everything else in the input.
type Content struct {
	Findings []Finding
	// number of duplicates and of parts without an address, such as domains and hashes
	Other    int
	Problems []string // parts that cannot be read

	Omitted    []Omission
	Incomplete bool // the file is one page of an answer, and the server has more
}

// A formatReader collects the JSON values of a file before it interprets them, because a later
// value can revoke or mark an earlier one.
type formatReader interface {
	// collectFromJSON decodes raw and keeps its objects for buildTrafficRecords. It returns false
	// if raw is not in this format (MISP or STIX).
	collectFromJSON(raw rawJSON, depth int) (formatMatches bool)
	buildTrafficRecords()
}

// Read returns the content of reports in a format: JSON values one after the other, plain or in
// gzip, ZIP or tar. An error means that in holds no such report, or exceeds a limit.
func Read(format string, in io.Reader) (*Content, error) {
	files, err := unpack(in)
	if err == nil {
		err = checkJSONSize(files)
	}
	if err != nil {
		return nil, err
	}
	c := new(trafficCollector)
	var r formatReader = &stixReader{trafficCollector: c, texts: map[looseString]looseString{}}
	errNone := errors.New("the file holds no STIX bundle")
	if format == MISP {
		r, errNone = newMISPReader(c), errors.New("the file holds no MISP event")
	}
	some, cause := false, error(nil)
	for _, f := range files {
		c.input += len(f.data)
	}
	c.hold(c.input)
	for _, f := range files {
		values, err := splitJSONValues(f.data)
		if err != nil {
			if f.name != "" {
				err = fmt.Errorf("%q: %w", f.name, err)
			}
			c.noteUnreadablePart("%v", err)
			cause = errors.Join(cause, err)
		}
		for i, raw := range values {
			if c.excess != nil {
				return nil, c.excess
			} else if r.collectFromJSON(raw, 0) {
				some = true
			} else {
				c.noteUnreadablePart("%s is no report of this format",
					strings.TrimSpace(fmt.Sprintf("%s JSON value %d", f.name, i+1)))
			}
		}
	}
	switch {
	case c.excess != nil:
		return nil, c.excess
	case !some && cause != nil:
		return nil, cause
	case !some:
		return nil, errNone
	}
	r.buildTrafficRecords()
	return c.buildFindingsAndOmissions()
}

// splitJSONValues splits a file into its JSON values. It refuses a name that occurs twice in an
// object: a second "Tag" would hide the first.
func splitJSONValues(data []byte) ([]rawJSON, error) {
	if start := bytes.TrimLeft(data, "\xef\xbb\xbf\xff\xfe\x00 \t\r\n"); bytes.HasPrefix(start, []byte("<")) {
		if bytes.Contains(start, []byte("STIX_Package")) {
			return nil, errors.New("the file is STIX 1 in XML: ask for STIX 2 in JSON")
		}
		return nil, errors.New("the file is XML or HTML: export the report as JSON")
	}
	data, err := strict.Text(data)
	if err != nil {
		return nil, err
	}
	var values []rawJSON
	dec := jsontext.NewDecoder(bytes.NewBuffer(data), jsontext.AllowInvalidUTF8(true))
	for {
		raw, err := dec.ReadValue()
		if err == io.EOF { //nolint:errorlint // a wrapped EOF would be a truncated value
			return values, nil
		}
		if fault, ok := errors.AsType[*jsontext.SyntacticError](err); ok {
			return nil, explainJSONSyntaxError(data, fault)
		}
		if err != nil {
			return nil, err
		}
		end := int(dec.InputOffset())
		values = append(values, data[end-len(raw):end])
	}
}

func explainJSONSyntaxError(data []byte, fault *jsontext.SyntacticError) error {
	at := min(int(fault.ByteOffset), len(data))
	line := func(before []byte) int { return bytes.Count(before, []byte("\n")) + 1 }
	before := bytes.TrimSpace(data[:at])
	if at < len(data) && (data[at] == ']' || data[at] == '}') && bytes.HasSuffix(before, []byte(",")) {
		return fmt.Errorf("line %d ends a list with a comma, before the bracket in line %d: remove the comma",
			line(before), line(data[:at]))
	}
	return fmt.Errorf("line %d is not valid JSON (%w): correct it, or export the report again",
		line(data[:at]), fault.Err)
}

// looseString is a JSON string that also accepts a number or a boolean, as some producers write.
type looseString string

func (l *looseString) UnmarshalJSON(raw []byte) error {
	text := ""
	switch {
	case len(raw) > maxJSONText:
		return fmt.Errorf("a text is longer than %d MiB", maxJSONText>>20)
	case raw[0] == '"' && bytes.IndexByte(raw, '\\') < 0:
		text = string(raw[1 : len(raw)-1])
	case raw[0] == '"':
		var unquoted string
		if err := json.Unmarshal(raw, &unquoted); err != nil {
			return err
		}
		text = unquoted
	case string(raw) != "null":
		text = string(raw)
	}
	*l = looseString(strings.TrimSpace(text))
	return nil
}

func (l looseString) lower() string { return strings.ToLower(string(l)) }

func (l looseString) isTrue() bool { return l == "1" || l == "1.0" || l.lower() == "true" }

// oneOrMany is a JSON array that also accepts a single bare element.
type oneOrMany[T any] []T

func (m *oneOrMany[T]) UnmarshalJSON(raw []byte) error {
	if raw[0] == '[' || raw[0] == 'n' {
		return json.Unmarshal(raw, (*[]T)(m))
	}
	*m = make([]T, 1)
	return json.Unmarshal(raw, &(*m)[0])
}

// firstValidTime returns the first of the texts that is a time, or the zero time. A time without an
// offset is UTC, and a number counts seconds, milliseconds or microseconds since 1970.
func firstValidTime(texts ...looseString) time.Time {
	for _, text := range texts {
		if text == "" {
			continue
		}
		if n, err := strconv.ParseFloat(string(text), 64); err == nil && n >= 1e8 && n < 1e17 {
			for n >= 1e11 {
				n /= 1000
			}
			return time.UnixMilli(int64(n * 1000)).UTC()
		}
		if at, _, err := strict.Time(string(text)); err == nil && at.Unix() > 0 {
			return at
		}
	}
	return time.Time{}
}

// latestTime returns the latest of the texts that are times, or 0.
func latestTime(texts ...looseString) (last hotline.Time) {
	for _, text := range texts {
		if at := firstValidTime(text); !at.IsZero() {
			last = max(last, hotline.TimeOf(at))
		}
	}
	return last
}

// count returns the number of events in a text, or 0.
func (l looseString) count() uint32 {
	if n, err := strconv.ParseFloat(string(l), 64); err == nil && n >= 1 {
		return uint32(min(n, math.MaxUint32))
	}
	return 0
}

// collectListElements calls accept on every element of a JSON list and reports whether it accepted
// any. If so, each rejected element is recorded as a problem.
func (c *trafficCollector) collectListElements(list []rawJSON, elementNameForError string,
	accept func(rawJSON) bool) (anyAccepted bool) {
	var refused []int
	c.hold(cap(list) * sizeOfText)
	defer c.hold(-cap(list) * sizeOfText)
	for i, raw := range list {
		if c.excess != nil {
			return false
		} else if !accept(raw) {
			refused = append(refused, i)
		}
	}
	if len(refused) == len(list) {
		return false
	}
	for _, i := range refused {
		if c.excess != nil {
			break
		}
		c.noteUnreadablePart("element %d of a list is no %s%s", i+1, elementNameForError,
			formatMentionedAddresses(list[i]))
	}
	return true
}
