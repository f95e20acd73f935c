package main

import (
	"regexp"
	"strings"
	"testing"

	"example.org/hotline/ops/config"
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
