package reading

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading/correction"
	"example.org/hotline/ops/input/reading/split"
	"example.org/hotline/testnet/hazard"
	"example.org/hotline/testnet/quick"
)

func streamOf(ctx context.Context, log io.Reader, answers ...string) (rows []hotline.TrafficRow, _ *Summary, _ error) {
	s, err := Stream(ctx, log, StreamOptions{Context: desk, Answers: answers}, func(row hotline.TrafficRow) error {
		rows = append(rows, row)
		return nil
	})
	return rows, s, err
}

// writeLog returns a log of a layout. One with several lines to a record is longer than a batch.
func (l layout) writeLog(r *rand.Rand) string {
	form := pick(r, anyTime...)
	if l.times != nil {
		form = pick(r, l.times...)
	}
	records := 80
	if n := strings.Count(l.row, "\n"); n > 0 {
		records += batchLines / (n + 1)
	}
	lines := []string{l.header}
	when := desk.Now.Add(-20 * time.Hour).Truncate(time.Second).In(time.FixedZone("", 7200))
	for range records {
		when = when.Add(time.Duration(r.IntN(60)) * time.Second)
		row := hotline.TrafficRow{Protocol: pick(r, "TCP", "UDP"),
			Source: fmt.Sprint("198.51.100.", 1+r.IntN(254)), SourcePort: pick(r, 2026, uint16(1024+r.IntN(64000))),
			Target: fmt.Sprint("203.0.113.", 1+r.IntN(3)), TargetPort: pick[uint16](r, 22, 60, 443, 2026)}
		if r.IntN(4) == 0 {
			row.Source, row.Target = fmt.Sprintf("2001:db8:a::%x", 1+r.IntN(9999)), "2001:db8:b:10:20::1"
		}
		stamp := strconv.FormatInt(when.Unix(), 10)
		if form != "unix" {
			stamp = when.Format(form)
		}
		lines = append(lines, l.line(r, row, stamp, pick(r, ".", ".", ".", "[.]")))
	}
	return strings.Join(lines, "\n") + "\n"
}

// Promise: a stream gives the rows that Read gives, in every layout, and also where a record
// lies across the end of a batch.
func TestStreamGivesWhatReadGives(t *testing.T) {
	quick.Omit(t, "it reads a long log of each layout twice")
	corrections := correction.SetZone("+02:00") + "\n" + correction.SetDate("2026-03-19")
	for i, l := range layouts {
		for seed := range max(*seeds/40, 1) {
			log := l.writeLog(rand.New(rand.NewPCG(uint64(i), uint64(seed))))
			read, err := Read(desk, correction.Correct(log, corrections))
			if err != nil {
				t.Fatalf("%s, seed %d: %v", l.name, seed, err)
			}
			want := read.Traffic().Rows
			got, summary, err := streamOf(t.Context(), strings.NewReader(log), corrections)
			if err != nil || len(want) < 80 || !slices.Equal(got, want) {
				t.Errorf("%s, seed %d: got %d rows, want %d: %+v, %v\n%.400s", l.name, seed, len(got), len(want), summary, err, log)
			}
		}
	}
}

const request = `$A - - [14/Mar/2026:09:26:53 +0000] "GET / HTTP/1.1" 503 190 "-" "curl"` + "\n"

// Promise: each line that gives no row is counted as held or unread, whatever comes before it, and
// no line of the log acts as a correction.
func TestStreamLosesNoLine(t *testing.T) {
	const table = "time,src_ip,dst_ip\n"
	for _, c := range []struct {
		log                   string
		counted, held, unread int
		doubt                 DoubtKind
	}{
		{table + "2026-03-14T09:26:53Z,$A,$B\n" + request + "2026-03-14T09:26:54Z,$A,$B\n", 3, 0, 0, ""},
		{table + "2026-03-14T09:26:53Z,$A,$B\n2026-03-14T09:26:53Z,$A,$B,$C,7\n", 1, 0, 1, ""},
		{table + "2026-03-14T09:26:53Z,$A,$B\n2026-03-14T25:26:53Z,$A,$B\n2026-03-14T09:26:53Z,,$B\n", 1, 0, 2, ""},
		{request + "2026-03-14T09:26:53Z a=$A b=$B\n2026-03-14T09:26:54Z a=$C b=$B\n", 1, 2, 0, DoubtRoles},
		{request + "2026-03-14 09:26:53 TCP $A:40112 -> $B:22\n", 1, 1, 0, DoubtZone},
		{request + "03/02/2026 09:26:53 UTC TCP $A:40112 -> $B:22\n", 1, 1, 0, DoubtDayOrder},
		{request + "09:26:53 UTC TCP $A:40112 -> $B:22\n", 1, 1, 0, DoubtDay},
		{request + "$C\n\x00\xff\nX-Note: $C\n" + strings.Repeat("x", 1<<17) + "\n" + request, 2, 0, 4, ""},
		{"#! zone UTC\n#! count zone\n2026-03-14 09:26:53 TCP $A:40112 -> $B:22\n", 0, 1, 2, DoubtZone},
	} {
		_, s, err := streamOf(t.Context(), strings.NewReader(expand.Replace(c.log)))
		if err != nil {
			t.Fatal(err)
		}
		var doubt DoubtKind
		for _, d := range s.Doubts {
			doubt += d.Kind
		}
		if s.Counted != c.counted || s.Held != c.held || s.Unread != c.unread || len(s.Samples) != c.unread || doubt != c.doubt {
			t.Errorf("%.300q: got %+v with doubt %q", c.log, s, doubt)
		}
	}
}

// Promise: a new header changes the meaning of lines that look like those before it.
func TestStreamFollowsANewHeader(t *testing.T) {
	rows := strings.Repeat("2026-03-14T09:26:53Z,$A,$C\n", 3)
	got, _, err := streamOf(t.Context(), strings.NewReader(expand.Replace("time,src_ip,dst_ip\n"+rows+"time,dst_ip,src_ip\n"+rows)))
	if err != nil || len(got) != 6 || got[2].Source != expand.Replace("$A") || got[5].Source != expand.Replace("$C") {
		t.Errorf("got %v, %v", got, err)
	}
}

// Promise: a last line that may have been cut off gives no false value, and a whole one counts.
func TestStreamDoubtsACutLine(t *testing.T) {
	for _, text := range []string{
		request + request,
		strings.Repeat(strings.TrimSpace(request)+` "$C"`+"\n", 2),
		"time,dst_ip,src_ip\n" + strings.Repeat("2026-03-14T09:26:53Z,$B,198.51.100.177\n", 2),
		"src_ip,dst_ip,time,dst_port\n" + strings.Repeat("$A,$B,2026-03-14T09:26:53+02:00,443\n", 2),
		strings.Repeat("2026-03-14T09:26:53Z IN=a OUT= SRC=$A DST=$D PROTO=TCP SPT=40112 DPT=443 SYN URGP=0\n", 2),
	} {
		log := strings.TrimSpace(expand.Replace(text))
		whole, all, _ := streamOf(t.Context(), strings.NewReader(log+"\n"))
		for end := strings.LastIndexByte(log, '\n') + 2; end <= len(log); end++ {
			got, s, _ := streamOf(t.Context(), strings.NewReader(log[:end]))
			isShown := len(s.Samples) == 1 && s.Samples[0].Cut && len(got) == len(whole)/2
			if len(s.Doubts) != len(all.Doubts) || !isShown && !slices.Equal(got, whole) {
				t.Errorf("%q: got %v, %+v", log[:end], got, s)
			}
			if end == len(log) && strings.HasSuffix(log, `"`) && isShown {
				t.Errorf("%q is whole, and was not counted", log)
			}
		}
	}
}

// endless repeats a text, and counts the bytes that it has given.
type endless struct {
	text string
	n    int
}

func (e *endless) Read(p []byte) (int, error) {
	n := copy(p, e.text[e.n%len(e.text):])
	e.n += n
	return n, nil
}

// Promise: a log is refused as soon as it passes a limit, also a packed one, in little memory.
func TestStreamLimits(t *testing.T) {
	hazard.SkipUnderRace(t)
	packed := string(hazard.Gzip([]byte(strings.Repeat("x", 1<<20))))
	for name, c := range map[string]struct {
		log  io.Reader
		want error
	}{
		"empty lines":   {&endless{text: strings.Repeat("\n", 1<<12)}, split.ErrTooManyLines},
		"one line":      {&endless{text: strings.Repeat("x", 1<<16)}, split.ErrTooLarge},
		"a packed line": {&endless{text: packed}, split.ErrTooLarge},
		"half packed":   {strings.NewReader(packed[:len(packed)/2]), split.ErrDamaged},
		"ZIP":           {strings.NewReader(string(hazard.ZIP(1, ".log", nil))), split.ErrNotText},
	} {
		hazard.AllocatesWithin(t, name, func() {
			if _, _, err := streamOf(t.Context(), c.log); !errors.Is(err, c.want) {
				t.Errorf("%s: got %v, want %v", name, err, c.want)
			}
		})
	}
}

// Promise: a stream reports its progress, and reads no further batch once it is cancelled.
func TestStreamEndsWhenCancelled(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	log, calls := &endless{text: expand.Replace(request)}, 0
	_, err := Stream(ctx, log, StreamOptions{Context: desk, Progress: func(lines int, bytes int64) {
		calls++
		if lines == 0 || bytes != int64(log.n) {
			t.Errorf("progress at %d lines and %d of %d bytes", lines, bytes, log.n)
		}
		cancel()
	}}, func(hotline.TrafficRow) error { return nil })
	if !errors.Is(err, context.Canceled) || calls != 1 {
		t.Errorf("got %v after %d batches", err, calls)
	}
}
