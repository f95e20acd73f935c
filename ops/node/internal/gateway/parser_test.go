package gateway

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"example.org/hotline/ops/node/internal/confine"
)

func TestMain(m *testing.M) {
	confine.Serve(map[string]confine.Parser{Parser: func(file []byte) []byte {
		if bytes.Equal(file, []byte("poison")) {
			panic("a broken parser")
		}
		if bytes.Equal(file, []byte("slow")) {
			time.Sleep(quickLimit + time.Second/2)
		}
		return Parse(file)
	}})
	os.Exit(m.Run())
}

// Promise: a file that crashes the parser is tried twice and then named in an alarm. One that only
// takes long is read to its end.
func TestFileThatCrashesTheParserIsNamed(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"poison", "slow"} {
		if err := os.WriteFile(filepath.Join(dir, name+".envelope"), []byte(name), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	d := &fileTracker{dropBox: inboundDir(dir), dir: dir, parser: newFileParser(func(parser string) *confine.Child {
		return &confine.Child{Parser: parser, Limit: time.Minute, Log: slog.Default()}
	})}
	now := time.Now()
	for range 4 {
		list, _, err := d.readNextImportBatch(t.Context(), now)
		if err != nil {
			t.Fatal(err)
		}
		for _, a := range list {
			a.err = preferRetryableError(a.content.Faults, a.content.None)
			d.recordResult(a, now)
		}
		d.parser.wait()
		now = now.Add(gracePeriod)
	}
	text := d.stuckFilesError(now).Error()
	for _, want := range []string{`poison.envelope: malformed: it is set aside, because the parser was stopped: "panic: a broken parser"`,
		"slow.envelope: malformed: no envelope in"} {
		if !strings.Contains(text, want) {
			t.Errorf("the alarm %q lacks %q", text, want)
		}
	}
}
