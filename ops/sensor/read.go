// Package sensor turns the logs of network sensors into hits for the operator's triage queue. A hit
// summarises related events: what was seen, in which direction it crossed the party's border, and
// any caveats. A hit "rings" if the options select it for the queue. The package makes no decisions
// about duties.
//
// [Read] processes a file once; a [Feed] tails one.
//
// # Direction
//
// The party's own prefixes determine which side of the border each address is on
// (hotline.Hit.Direction). Only the sensor can say which one is the attacker
// (hotline.Hit.RolesConfirmed). In Suricata's EVE format src_ip is the sender of the matching
// packet, which may be the victim replying; only rules with the keyword "target" add alert.source
// and alert.target. Without those, a hit can be outbound but unconfirmed, and its first note says
// so.
//
// # Nature
//
// Not every event is an attack (hotline.Hit.Nature). A name server that answers a forged query was
// abused, a host that contacts a sinkhole is not attacking it, and an open service has done nothing
// yet. Such hits ring only if the options list their nature.
//
// # Hits
//
// If two rules disagree about the attacker in one packet, each direction gets its own hit, with a
// note. There is only one hit if the second rule names no attacker and would not ring. Lists show
// eight rules of a hit. The rows of a wide scan include one target of each party whose networks are
// known: from the node's configuration, or for hotline detect from the lists that the parties sent.
//
// A hit has the strictest label of its events. In STIX and MISP, a marking, tag, title or
// description labels a source, also on the surrounding event, report, sighting or relationship. A
// case takes a stricter label that another waiting or just adopted report gives the source. A file
// whose label or status appears only below the last row is refused.
//
// # Followed files
//
// If eve.json is missing, a feed follows the files of Suricata's threads, such as eve.1.json. One
// of several files counts as missing only until another changes. After a rotation Zeek has no
// notice.log until its next notice. That raises no alarm while the rotation, or another log in the
// directory, is less than an hour old. A new file without a header keeps the header, label and zone
// of the rotated one.
//
// # Formats
//
//   - nfdump: src4_xlt_ip replaces a private source. Firewall events are only counted.
//   - Shadowserver: all 170 report types are known, and the three without addresses are refused. A
//     spreadsheet's copy may have any separator. A date such as 03/04/2026 needs a date in the
//     file's name.
//   - Zeek: scans, password guessing and SQL injection name the attacker; signatures and Heartbleed
//     do not. Each server in a notice of password guessing is one event. A notice without an
//     address is skipped.
//   - XARF: attempt_count is the number of events, like IntelMQ's extra.count. The field timestamp
//     replaces a missing first_seen or last_seen.
//   - STIX and MISP: the count is number_observed, count or failures, unless it covers several
//     addresses or ports. A destination without a source is an attacker's server. Victims, targets,
//     networks and values without to_ids give no hit. Nor do revoked, deleted or older versions, or
//     indicators that expired over 30 days ago.
//
// Other programs use [example.org/hotline/ops/client].
package sensor

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"time"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/indicators"
)

// The sources of hits.
const (
	// SourceSuricata is EVE JSON (Suricata user guide, "EVE JSON Format"), one object a line.
	SourceSuricata = "suricata"
	// SourceIntelMQ is IntelMQ's data harmonisation, one event a line.
	SourceIntelMQ = "intelmq"
	// SourceNfdump is the output of nfdump -o json: flow records, in an array or one after the
	// other.
	SourceNfdump = "nfdump"
	// SourceZeek is Zeek's notice.log, tab-separated or in JSON.
	SourceZeek = "zeek"
	// SourceShadowserver is a CSV report of the Shadowserver Foundation.
	SourceShadowserver = "shadowserver"
	// SourceXARF is one or more abuse reports in XARF 4.
	SourceXARF = indicators.XARF
	// SourceSTIX is a STIX bundle, and SourceMISP a MISP event: reports of other teams.
	SourceSTIX = indicators.STIX
	SourceMISP = indicators.MISP
)

// Sources lists the feeds that Read knows.
func Sources() []string {
	return []string{SourceSuricata, SourceIntelMQ, SourceNfdump, SourceSTIX, SourceMISP,
		SourceZeek, SourceShadowserver, SourceXARF}
}

const (
	// MaxLine limits one line or record in bytes. A longer one is skipped as broken. EVE lines grow
	// with logged payloads, but a hit needs only about a kilobyte.
	MaxLine = 1 << 20
	// MaxProblems limits Report.Problems; the counters are not capped.
	MaxProblems = 64
)

// Problem is one unusable line.
type Problem struct {
	Line int    `json:"line"`
	Text string `json:"text"`
}

// Report is the result of Read. Lines = Events + Skipped + Broken, and Events = len(Hits) + Merged
// + Refused + Below.
type Report struct {
	// Hits are in the order of their first event.
	Hits []hotline.Hit
	// Lines counts all lines of the file, or all records of a format without lines. A line
	// that lists several targets counts once for each.
	Lines int
	// Events counts usable lines with an event that may be a hit.
	Events int
	// Skipped counts valid lines without such an event: other event types, filtered rules, ordinary
	// flows, empty lines.
	Skipped int
	// Broken counts unusable lines.
	Broken int
	// Merged counts events that joined the hit of an earlier event.
	Merged int
	// Refused counts events without a hit because there were MaxHits hits already.
	Refused int
	// Below counts events in groups that did not reach the threshold of a hit.
	Below int
	// Problems describes the first MaxProblems broken lines, refused events, and other caveats
	// about the feed.
	Problems []Problem
	// NoOffset counts events with a time without an offset from UTC. Such a time was read in
	// Options.Zone.
	NoOffset int
	// NoSeconds counts events with a time without seconds, as a spreadsheet saves it.
	NoSeconds int
	// Omitted names the addresses in a report of another team that gave no hit, those in the
	// territory first. They count as Skipped.
	Omitted []Omission

	file   string                // name of the archive's file that is being read, or empty
	unread [len(unreadTexts)]int // number of records, by reason
}

// decoder makes an observation of one line or record. The error errNothing means a correct record
// without an event for a hit; any other error means a broken record. The observation is valid until
// the next call.
type decoder interface {
	decode(raw []byte) (*observation, error)
}

var errNothing = errors.New("nothing of interest")

// unreadReason is an errNothing for a record that may describe an attack, so the reader is told.
type unreadReason int

const (
	errNoFlags unreadReason = iota
	errFirewallEvent
	errNoSource
)

var unreadTexts = [...]string{
	errNoFlags:       "TCP records have no flags: sweeps cannot be seen in them; have the exporter send TCP flags",
	errFirewallEvent: "records are a firewall's events (NSEL, NEL) and no flows: they are not read; have it export flows",
	errNoSource:      "events name a destination and no source: they give no hit; look at them in the file",
}

func (r unreadReason) Error() string { return unreadTexts[r] }

func (unreadReason) Unwrap() error { return errNothing }

// newDecoder returns the decoder for one file of a source, and the splitter that finds its records.
// Options.Settle must have been called.
func newDecoder(g *aggregator, fileName string) (decoder, recordSplitter, error) {
	switch g.source {
	case SourceSuricata:
		return newEVEDecoder(g.opt), recordSplitter{}, nil
	case SourceIntelMQ:
		return newIntelMQDecoder(g.opt), recordSplitter{}, nil
	case SourceNfdump:
		return &flowDecoder{g: g}, recordSplitter{}, nil
	case SourceXARF:
		return newXARFDecoder(g.opt), recordSplitter{}, nil
	case SourceZeek:
		d := newZeekDecoder(g.opt)
		return d, recordSplitter{table: d.tableReader}, nil
	case SourceShadowserver:
		d := newShadowserverDecoder(g.opt, fileName)
		return d, recordSplitter{table: d.tableReader}, nil
	}
	return nil, recordSplitter{}, fmt.Errorf("sensor: no feed is called %q: known are %v", g.source, Sources())
}

// Read turns all of r, in the format of one of Sources, into hits. r may be packed with gzip, ZIP
// or tar. If r is an *os.File, its name tells the type of a Shadowserver report.
//
// Unusable lines are counted, reported and skipped. Read fails on an unknown source, an invalid
// option, a read error, or a label below the rows of a table; then the Report covers the lines
// before it. Memory use is limited for any input. Reading the same lines again gives hits with the
// same keys.
func Read(source string, r io.Reader, territory *Prefixes, opt Options) (Report, error) {
	var report Report
	err := opt.Settle()
	if err != nil {
		return report, err
	}
	g := newAggregator(source, territory, &opt)
	if source == SourceSTIX || source == SourceMISP {
		err = report.readIndicatorReports(r, g, time.Now())
	} else {
		lines := bufio.NewReaderSize(nil, MaxLine) // one for all files, of which there may be thousands
		u := unpacker{records: &report.Lines, take: func(name string, inArchive bool, in *bufio.Reader) error {
			if inArchive {
				report.file = sanitizeForDisplay(name, maxShownName)
			}
			lines.Reset(asUTF8(in))
			return report.readFile(name, lines, g)
		}}
		err = u.forEachFile(r)
	}
	report.setHitsAndCounts(g)
	return report, err
}

// readFile adds the records of one plain file in UTF-8. The buffer of in must hold MaxLine bytes.
func (r *Report) readFile(name string, in *bufio.Reader, g *aggregator) error {
	d, records, err := newDecoder(g, name)
	if err != nil {
		return err
	}
	err = records.forEachRecord(in, func(raw []byte, tooLong bool) {
		r.addRecord(records.first, raw, tooLong, d, g)
	})
	if err != nil {
		return fmt.Errorf("sensor feed: line %d: %w", records.line+1, err)
	}
	t := records.table
	if t == nil {
		return nil
	}
	if t.preamble > 0 {
		// The file has no header, so the lines that were skipped as titles count as broken.
		r.Skipped, r.Broken = r.Skipped-t.preamble, r.Broken+t.preamble
		r.addProblem(1, t.noHeaderError().Error())
	}
	return t.checkFooter()
}

// stickyReader repeats its first error, which bufio.Reader.Peek would otherwise consume.
type stickyReader struct {
	in  io.Reader
	err error
}

func (s *stickyReader) Read(p []byte) (n int, err error) {
	if s.err == nil {
		n, s.err = s.in.Read(p)
	}
	return n, s.err
}

// asUTF8 converts a feed to UTF-8 with line feeds. Windows shells save UTF-16, and spreadsheets
// on macOS can end lines with a carriage return alone.
func asUTF8(in io.Reader) io.Reader {
	// Peek's errors are ignored here: they recur when the first line is read.
	b := bufio.NewReaderSize(in, 64<<10)
	if mark, _ := b.Peek(2); string(mark) == "\xff\xfe" || string(mark) == "\xfe\xff" || string(mark) == "\xef\xbb" {
		b = bufio.NewReaderSize(&stickyReader{in: transform.NewReader(b, unicode.BOMOverride(transform.Nop))}, b.Size())
	}
	if head, _ := b.Peek(b.Size()); bytes.Count(head, []byte{'\r'}) < 2 || bytes.Contains(head, []byte("\r\n")) ||
		bytes.Count(head, []byte{'\n'}) > bytes.Count(head, []byte{'\r'}) {
		return b
	}
	return readerFunc(func(p []byte) (int, error) {
		n, err := b.Read(p)
		copy(p, bytes.ReplaceAll(p[:n], []byte{'\r'}, []byte{'\n'}))
		return n, err
	})
}

// ReadSuricata calls Read with SourceSuricata.
func ReadSuricata(r io.Reader, territory *Prefixes, opt Options) (Report, error) {
	return Read(SourceSuricata, r, territory, opt)
}

// addRecord counts one record that begins in this line, and passes its observation on.
func (r *Report) addRecord(line int, raw []byte, tooLong bool, d decoder, g *aggregator) {
	r.Lines++
	if tooLong {
		r.addBrokenLine(line, fmt.Sprintf("longer than %d bytes", MaxLine))
		return
	}
	if len(bytes.Trim(raw, " \t\u00a0\u200b\u3000\ufeff")) == 0 {
		r.Skipped++
		return
	}
	o, err := d.decode(raw)
	if err == nil {
		err = o.judge(raw, g.opt)
	}
	switch {
	case err == nil:
		r.Events++
		if o.notes&(noteNoOffset|noteZone) != 0 {
			r.NoOffset++
		}
		if o.notes&noteNoSeconds != 0 {
			r.NoSeconds++
		}
		g.addObservation(o)
		for _, o.to = range o.moreTargets {
			r.Lines, r.Events = r.Lines+1, r.Events+1
			g.addObservation(o)
		}
	case errors.Is(err, errNothing):
		r.Skipped++
		if reason, ok := errors.AsType[unreadReason](err); ok {
			r.unread[reason]++
		}
	default:
		r.addBrokenLine(line, err.Error())
	}
}

// reservedCaveats is the number of slots in Report.Problems reserved for caveats about the whole
// feed.
const reservedCaveats = 4

// addFeedWideProblem adds a problem that concerns the whole feed.
func (r *Report) addFeedWideProblem(text string) {
	r.Problems = append(r.Problems, Problem{Line: r.Lines, Text: text})
}

func (r *Report) addBrokenLine(line int, text string) {
	r.Broken++
	r.addProblem(line, text)
}

func (r *Report) addProblem(line int, text string) {
	if len(r.Problems) < MaxProblems-reservedCaveats {
		if r.file != "" {
			text = r.file + ": " + text
		}
		r.Problems = append(r.Problems, Problem{Line: line, Text: sanitizeForDisplay(text, hotline.MaxHitText)})
	}
}

// setHitsAndCounts sets the hits and the counts that follow from them.
func (r *Report) setHitsAndCounts(g *aggregator) {
	r.Hits, r.Below = g.buildAllHits()
	r.Refused = g.refused
	r.Merged = r.Events - r.Refused - r.Below - len(r.Hits)
	if noise := r.Refused - g.lost; noise > 0 {
		r.addFeedWideProblem(fmt.Sprintf("%d events that ring nowhere are left out: there are more than %d such hits",
			noise, g.opt.MaxHits))
	}
	if g.lost > 0 {
		r.addFeedWideProblem(fmt.Sprintf("%d events that would ring are left out: there are more than %d such hits: read the feed in parts",
			g.lost, g.opt.MaxHits))
	}
	for reason, n := range r.unread {
		if n > 0 {
			r.addFeedWideProblem(fmt.Sprintf("%d %s", n, unreadTexts[reason]))
		}
	}
}
