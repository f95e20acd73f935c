package main

import (
	"bytes"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
)

// Promise: an option takes a value as people type and paste it, and as a file takes it. A note
// names the zone of a time without one.
func TestOptionsReadValuesAsPeopleTypeThem(t *testing.T) {
	for _, c := range []struct{ option, given, want, note string }{
		{"to", "xb", "XB", ""},
		{"releaser", "xa-r1 ", "XA-R1", ""},
		{"closes", "2026-12-18 14:00", "2026-12-18T14:00:00Z", "names no zone: taken as UTC"},
		{"case", " xa/AB12 CD34…", "XA/ab12cd34", ""},
		{"detected", "2026-12-18 14:00", "2026-12-18T14:00:00Z", "names no zone: taken as UTC"},
		{"detected", "2026-12-18T09:00+03:00", "2026-12-18T06:00:00Z", ""},
		{"detected", "now", "now", ""},
		{"network", "2001:DB8::/32", "2001:db8::/32", ""},
		{"text", "A worm leaves our networks.\r\nWe isolate the hosts.\r\n", "A worm leaves our networks.\nWe isolate the hosts.", ""},
		{"text", "-", "from the pipe", ""},
		{"key", "A b\r", "A b\r", ""},
	} {
		cmd := &cobra.Command{Use: "verb"}
		cmd.Flags().String(c.option, "", "")
		if err := cmd.Flags().Set(c.option, c.given); err != nil {
			t.Fatal(err)
		}
		var notes bytes.Buffer
		if err := normalizeFlagValues(cmd, strings.NewReader("from the pipe\r\n"), &notes); err != nil {
			t.Errorf("--%s %q: %v", c.option, c.given, err)
		}
		if got := cmd.Flags().Lookup(c.option).Value.String(); got != c.want {
			t.Errorf("--%s %q is read as %q, want %q", c.option, c.given, got, c.want)
		}
		if !strings.Contains(notes.String(), c.note) || c.note == "" && notes.Len() > 0 {
			t.Errorf("--%s %q: %q is told", c.option, c.given, notes.String())
		}
	}
	list := &cobra.Command{Use: "verb"}
	to := list.Flags().StringSlice("to", nil, "")
	if err := list.Flags().Set("to", "xb, xc"); err != nil {
		t.Fatal(err)
	}
	if err := normalizeFlagValues(list, nil, nil); err != nil || strings.Join(*to, " ") != "XB XC" {
		t.Errorf("--to is %q, %v", *to, err)
	}
}

// Promise: the name of a file is not sent as the words of a statement.
func TestFileNameIsNotSentAsWords(t *testing.T) {
	cmd := &cobra.Command{Use: "verb"}
	cmd.Flags().String("text", "", "")
	if err := cmd.Flags().Set("text", "@options.go"); err != nil {
		t.Fatal(err)
	}
	if err := normalizeFlagValues(cmd, nil, nil); err == nil ||
		!strings.Contains(err.Error(), "write --text - and give the file as standard input") {
		t.Error(err)
	}
}

// Promise: --despite takes known codes, however they are listed. Any other word, also "all", is a
// usage error that names the known codes.
func TestDespiteTakesOnlyKnownCodes(t *testing.T) {
	run := func(args ...string) (a *cli.App, exitCode int, stderr string) {
		var complaints strings.Builder
		a = cli.NewApp(nil, io.Discard, &complaints)
		exitCode = execute(a, newRootCmdOf(a), append([]string{"--home", t.TempDir(), "version"}, args...))
		return a, exitCode, complaints.String()
	}
	for _, args := range [][]string{
		{"--despite", "old-answer"},
		{"--despite", "old-answer", "--despite=old-answer"},
		{"--despite", "Old-Answer, old-answer,"},
	} {
		if a, code, stderr := run(args...); code != exitOK || !slices.Equal(a.Despite, []string{cli.OldAnswer}) {
			t.Errorf("%q: exit code %d, codes %q: %s", args, code, a.Despite, stderr)
		}
	}
	for _, given := range []string{"all", "*", "old", "old-answer,all"} {
		_, code, stderr := run("--despite", given, "--json")
		if code != exitUsage || !strings.HasPrefix(stderr, `{"error":{"code":"usage"`) {
			t.Errorf("%q: exit code %d: %s", given, code, stderr)
		}
		for _, known := range cli.DespiteCodes {
			if !strings.Contains(stderr, known) {
				t.Errorf("%q: the error does not name %s: %s", given, known, stderr)
			}
		}
	}
}
