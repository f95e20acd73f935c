package logqueue

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// Promise: a log that nobody reads holds up no caller. When it is read again, it has the first
// lines as they were logged, and the number of those that were dropped.
func TestUnreadLogDropsAndCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, w := io.Pipe()
		log, q := New(slog.New(slog.NewJSONHandler(w, nil)))
		names := []string{"first"}
		log.Info("blocks")
		synctest.Wait()
		for range size + 7 {
			log.With("node", "XA-1").Info("waits", "names", names)
		}
		names[0] = "changed"
		time.Sleep(patience)
		if !q.Stalled() || q.Dropped() != 7 {
			t.Errorf("stalled: %t, dropped: %d", q.Stalled(), q.Dropped())
		}
		lines := bufio.NewScanner(r)
		for i := 0; i <= size+1 && lines.Scan(); i++ {
			var got struct {
				Node  string
				Names []string
				Lines int
			}
			if err := json.Unmarshal(lines.Bytes(), &got); err != nil {
				t.Fatal(err)
			}
			if i == size+1 && got.Lines != 7 || 0 < i && i <= size && (got.Node != "XA-1" || got.Names[0] != "first") {
				t.Fatalf("line %d is %s", i, lines.Text())
			}
		}
		log.Info("blocks again")
		q.Close()
		if !q.Stalled() {
			t.Error("Close has not waited for the last line")
		}
		r.Close()
	})
}

// Promise: a log that refuses lines counts as unread until it takes one again. It then learns how
// many it has missed.
func TestRefusedLinesAreCounted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, w := io.Pipe()
		r.Close()
		out := &struct{ io.Writer }{w}
		log, q := New(slog.New(slog.NewTextHandler(out, nil)))
		for range 3 {
			log.Info("refused")
			synctest.Wait()
		}
		if !q.Stalled() || q.Dropped() != 3 {
			t.Errorf("stalled: %t, dropped: %d", q.Stalled(), q.Dropped())
		}
		var taken bytes.Buffer
		out.Writer = &taken
		log.Info("taken")
		q.Close()
		if q.Stalled() || !strings.Contains(taken.String(), "lines=3") {
			t.Errorf("stalled: %t, log: %s", q.Stalled(), &taken)
		}
	})
}
