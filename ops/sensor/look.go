package sensor

import (
	"bufio"
	"bytes"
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

func readNewestLines(name string, c *FeedConfig) (r Report, err error) {
	f, info, err := openRegularFile(name)
	if err != nil {
		return r, err
	}
	defer f.Close()
	in := bufio.NewReader(f)
	var header []byte
	if from := info.Size() - lookAt; from > 0 {
		for first, _ := in.Peek(1); string(first) == "#" && len(header) < MaxLine; first, _ = in.Peek(1) {
			// Keep the leading comment lines, in which Zeek names its columns.
			line, _ := in.ReadSlice('\n')
			header = append(header, line...)
		}
		in.Reset(f)
		if _, err := f.Seek(from, io.SeekStart); err != nil {
			return r, err
		}
		if _, err := in.ReadSlice('\n'); err != nil && !errors.Is(err, bufio.ErrBufferFull) {
			// The seek usually lands inside a line, and the rest of that line could not be skipped.
			return r, err
		}
	}
	return Read(c.Source, io.MultiReader(bytes.NewReader(header), in), c.Territory, c.Options)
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
