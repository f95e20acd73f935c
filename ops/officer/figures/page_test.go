package figures

import (
	"bytes"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
)

var pages = flag.String("pages", "", "a directory for the pages of a crowded month, to print")

// crowdedMonth returns the fullest page that a month can have: six weeks, all urgencies, 26 states,
// 12 officers, long times, and every sentence of the summary.
func crowdedMonth(t *testing.T) *Figures {
	now := hotline.TimeOf(time.Date(2026, 9, 3, 9, 0, 0, 0, time.UTC))
	month, err := ParsePeriod("2026-08", "", "", now)
	if err != nil {
		t.Fatal(err)
	}
	f := &Figures{Party: "XA", Officer: "XA-A1", Made: now, Status: hotline.Actual, Period: month,
		PeriodBefore: month.before(), zone: time.FixedZone("", 3*3600)}
	random, measures := rand.New(rand.NewPCG(1, 2)), slices.Concat(ours, theirs)
	var waits []wait
	for range 6000 {
		w := wait{measure: measures[random.IntN(len(measures))], peer: hotline.Party(fmt.Sprintf("X%c", 'A'+random.IntN(26))),
			precedence: hotline.Precedence(1 + random.IntN(4)), officer: fmt.Sprint("XA-O", 1+random.IntN(12)),
			began: f.PeriodBefore.From + hotline.Time(random.Int64N(int64(62*day))),
			took:  hotline.Time(random.ExpFloat64() * 25 * 60_000), isOpen: random.IntN(60) == 0}
		if w.isOpen {
			w.took *= 30
		}
		w.isLate = w.measure.hasDeadline() && w.took > 3*3_600_000
		waits = append(waits, w)
	}
	f.countPeriod(waits, true)
	return f
}

// Promise: however many states and officers a month has, its tables take the same lines in print,
// and the line that stands for the others leaves out none of their waits. Each language has all
// texts.
func TestCrowdedMonthKeepsToItsSheet(t *testing.T) {
	f := crowdedMonth(t)
	printed, acknowledgements := 0, 0
	for _, table := range NewPage(f, codebook.Open(codebook.English)).Tables {
		for _, line := range table.Lines {
			if line.OnlyOnScreen || table.ID != "by-state" && table.ID != "by-officer" {
				continue
			}
			printed++
			if _, number, ok := strings.Cut(line.Cells[1].Text, "("); ok && table.ID == "by-state" {
				var n int
				if _, err := fmt.Sscanf(number, "%d", &n); err != nil {
					t.Fatal(err)
				}
				acknowledgements += n
			}
		}
	}
	if want := f.Times[OurAcknowledgement].Count; printed != sheetLines || acknowledgements != want {
		t.Errorf("%d lines with %d acknowledgements, want %d with %d", printed, acknowledgements, sheetLines, want)
	}

	for _, l := range codebook.Languages {
		var page bytes.Buffer
		if err := WriteHTML(&page, f, codebook.Open(l), nil); err != nil {
			t.Fatal(err)
		}
		if key := regexp.MustCompile(`figures\.[a-z]|\{[a-z]+\}`).Find(page.Bytes()); key != nil {
			t.Errorf("the page in %s shows %q", l, key)
		}
		if *pages != "" {
			if err := os.WriteFile(filepath.Join(*pages, "crowded-"+string(l)+".html"), page.Bytes(), 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
}
