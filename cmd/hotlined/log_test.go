package main

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"example.org/hotline/ops/party/config"
)

// Promise: the journal learns the priority of each line, and other readers of the log see no
// prefix.
func TestJournalGetsPriorities(t *testing.T) {
	for _, c := range []struct {
		format  string
		journal bool
		want    string
	}{
		{"text", true, `^<7>time.*\n<6>time.*\n<4>time.*part=x\n<3>time.*\n$`},
		{"json", true, `^<7>{.*\n<6>{.*\n<4>{.*\n<3>{.*\n$`},
		{"text", false, `^(time.*\n){4}$`},
	} {
		var out strings.Builder
		log := newLoggerTo(config.Log{Level: "debug", Format: c.format}, &out, c.journal)
		log.Debug("a")
		log.Info("b\n<0>c")
		log.With("part", "x").Warn("d")
		log.WithGroup("g").Error("e")
		if !regexp.MustCompile(c.want).MatchString(out.String()) {
			t.Errorf("%+v:\n%s", c, &out)
		}
	}
}

// Promise: a node outlives the program that reads its log, and reports that nobody reads it.
func TestNodeOutlivesTheReaderOfItsLog(t *testing.T) {
	path := prepared(t)
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	r.Close()
	defer w.Close()
	cmd := daemonCommand("run", "--config", path)
	cmd.Stderr = w
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		_ = cmd.Wait()
	}()
	defer func() {
		_ = cmd.Process.Kill()
		<-ended
	}()
	limit := time.After(3 * time.Minute)
	for {
		out, _ := daemonCommand("ready", "--json", "--config", path).Output()
		if strings.Contains(string(out), `"code": "log-unread"`) {
			return
		}
		select {
		case <-ended:
			t.Fatalf("the node has ended: %v", cmd.ProcessState)
		case <-limit:
			t.Fatalf("ready lacks log-unread:\n%s", out)
		case <-time.After(200 * time.Millisecond):
		}
	}
}
