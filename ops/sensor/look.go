package sensor

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"time"

	"example.org/hotline/hotline"
)

// lookAt is the number of bytes at the end of a file that Look reads.
const lookAt = 8 << 20

// Look reads the newest lines of a feed without following the feed, and returns a summary for
// people, such as "412 alerts since 2026-11-20 09:15 UTC, 3 hits left your territory".
func Look(feed FeedConfig) (feedSummary string, err error) {
	if err := feed.Options.Settle(); err != nil {
		return "", err
	}
	newest, err := NewestFile(feed.Path)
	if err != nil {
		return "", err
	}
	if newest == "" && feed.Source == SourceZeek && zeekAwaitsNotice(feed.Path, false, time.Now()) {
		return "Zeek runs, and has written no notice since its last rotation", nil
	}
	if newest == "" {
		return "", fmt.Errorf("no file is there: start the sensor, or correct file = %q", feed.Path)
	}
	r, err := readNewestLines(newest, &feed)
	if err != nil {
		return "", err
	}
	return r.summary(&feed.Options), nil
}

// NewestFile returns the file of a feed's path or pattern that was written last, or "".
func NewestFile(path string) (string, error) {
	files := newGlobTailer(path)
	if threads := newThreadFilesTailer(path); threads != nil {
		files = threads
	}
	found, err := files.filesChangedSince(time.Time{})
	if len(found) == 0 {
		return "", err
	}
	return found[len(found)-1].name, nil
}

// readNewestLines uses the parser of a Feed, which unlike Read neither unpacks nor converts a file.
func readNewestLines(name string, c *FeedConfig) (r Report, err error) {
	p, err := newLineParser(c)
	if err != nil {
		return r, err
	}
	p.g.follow = false // so that no hit is evicted before it is counted
	f, info, err := openRegularFile(name)
	if err != nil {
		return r, err
	}
	defer f.Close()
	var start [2]byte
	if _, err := f.ReadAt(start[:], 0); err == nil && (start == [2]byte{0xff, 0xfe} || start == [2]byte{0xfe, 0xff}) {
		return r, fmt.Errorf("%s is in UTF-16, which the node cannot follow: have the sensor write UTF-8", name)
	}
	var lines lineBatch
	from := max(0, info.Size()-lookAt)
	if err := lines.recall(name, f, from); err != nil {
		return r, err
	}
	lines.add(fileContinues, []byte(name))
	in := bufio.NewReaderSize(io.NewSectionReader(f, from, lookAt), MaxLine)
	if from > 0 {
		_, _, err = nextLine(in) // The offset is usually inside a line.
	}
	for err == nil {
		var line []byte
		var tooLong bool
		if line, tooLong, err = nextLine(in); tooLong {
			lines.add(longLine, nil)
		} else if err == nil || len(line) > 0 {
			lines.add(wholeLine, line)
		}
	}
	if !errors.Is(err, io.EOF) {
		return r, err
	}
	lines.add(fileEnds, []byte(name))
	p.addLines(lines, &r)
	r.setHitsAndCounts(p.g)
	return r, nil
}

// summary returns the content of the newest lines of a feed, for people.
func (r *Report) summary(opt *Options) string {
	if r.Lines == 0 {
		return "the file is empty"
	}
	outbound, unsure, first := 0, 0, int64(0)
	for i := range r.Hits {
		switch h := &r.Hits[i]; {
		case !opt.Rings(h):
		case h.Direction == hotline.HitUnconfirmed:
			unsure++
		case h.Direction == hotline.HitOutbound:
			outbound++
		}
		if at := r.Hits[i].First; first == 0 || at < first {
			first = at
		}
	}
	text := fmt.Sprintf("%d lines, no alert among them", r.Lines)
	if first != 0 {
		text = fmt.Sprintf("%d alerts since %s UTC, %d hits left your territory", r.Events,
			time.UnixMilli(first).UTC().Format("2006-01-02 15:04"), outbound)
		if unsure > 0 {
			text += fmt.Sprintf(", %d may have left it", unsure)
		}
	}
	if r.Broken > 0 {
		text += fmt.Sprintf("; %d of %d lines cannot be read, such as: %s", r.Broken, r.Lines, r.Problems[0].Text)
	}
	return text
}
