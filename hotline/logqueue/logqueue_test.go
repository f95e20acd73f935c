package logqueue

import (
	"bufio"
	"encoding/json"
	"io"
	"log/slog"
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
