package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/ops/officer"
)

// runUnattended runs a command line that must ask for no secret.
func runUnattended(t *testing.T, args ...string) (exit int, out, errOut string) {
	t.Helper()
	var stdout, stderr strings.Builder
	a := cli.NewApp(strings.NewReader(""), &stdout, &stderr)
	a.AskSecret = func(label string) ([]byte, error) {
		t.Errorf("%v asks for the %s", args, label)
		return nil, os.ErrClosed
	}
	root := newRootCmdOf(a)
	root.SetOut(&stdout)
	root.SetErr(&stderr)
	return execute(a, root, args), stdout.String(), stderr.String()
}

// Promise: the verb version prints what the flag does.
func TestVersionIsAVerbToo(t *testing.T) {
	exit, out, _ := runUnattended(t, "version")
	if want := printedBy(t, "--version"); exit != exitOK || out != want {
		t.Errorf("exit code %d, %q; want %q", exit, out, want)
	}
}

// Promise: a mistyped verb is a usage error on one line, which names the verb that is meant.
func TestMistypedVerbs(t *testing.T) {
	for line, meant := range map[string]string{"stauts": "status", "--home x wran": "warn", "inbx --party XB": "inbox",
		"officer ad XA-L2=liaison": "officer add", "send txt": "send text", "triage dismis": "triage dismiss",
		"xyzzy": "", "status now": "", "--bogus": ""} {
		exit, _, said := runUnattended(t, strings.Fields(line)...)
		_, suggested, _ := strings.Cut(said, `did you mean "hotline `)
		if exit != exitUsage || strings.Count(said, "\n") != 1 || strings.TrimSuffix(suggested, "\"?\n") != meant {
			t.Errorf("%s: exit code %d, %q; want %q", line, exit, said, meant)
		}
	}
}

func wordsOf(completions string) (words []string) {
	for line := range strings.Lines(completions) {
		if word, _, _ := strings.Cut(strings.TrimSpace(line), "\t"); !strings.HasPrefix(word, ":") {
			words = append(words, word)
		}
	}
	return words
}

// Promise: fixed values, parties and officers complete from public files, without the key.
func TestCompletionOfValues(t *testing.T) {
	home := startParties(t, 2).Party("XA").Officer("O1").Home
	settings, _, err := officer.Load(home)
	must(t, err)
	must(t, os.Remove(settings.Key))
	nowhere := filepath.Join(t.TempDir(), "none")
	for _, c := range []struct{ home, line, has, lacks string }{
		{nowhere, "warn --precedence ", "ROUTINE", ""},
		{nowhere, "warn --sector health,", "health,energy", ""},
		{nowhere, "send text --tlp ", "AMBER+STRICT", ""},
		{nowhere, "detect --tlp ", "AMBER", "GREEN"},
		{nowhere, "detect --nature ", "reflector", "accident"},
		{nowhere, "status --lang ", "fr", ""},
		{nowhere, "show --format ", "stix", ""},
		{nowhere, "inbox --kind ", "alert", ""},
		{home, "reply --ground ", "law-forbids", ""},
		{home, "warn --to ", "XB", "XA"},
		{home, "ack --from ", "XB", ""},
		{home, "line ", "XB", ""},
		{home, "warn --releaser ", "XA-R1", "XA-L1"},
		{home, "note --owner ", "XA-L1", "XB-L1"},
		{home, "officer suspend ", "XA-L1", ""},
		{home, "officer remove XA-L1 ", "XA-O1", "XA-L1"},
	} {
		_, out, _ := runUnattended(t, append([]string{"--home", c.home, "__complete"}, strings.Split(c.line, " ")...)...)
		if words := wordsOf(out); !slices.Contains(words, c.has) || slices.Contains(words, c.lacks) {
			t.Errorf("%q completes with %v", c.line, words)
		}
	}
}

// Promise: no text of another party reaches the shell as code, or as a completion of its own.
func TestCompletionsStayText(t *testing.T) {
	a := cli.NewApp(nil, nil, nil)
	a.Home = startParties(t, 2).Party("XA").Officer("O1").Home
	cmd := &cobra.Command{}
	cmd.Flags().String("item", "", "")
	a.RegisterFlagCompletion(cmd, "item", func(*officer.Session) []cobra.Completion {
		return []cobra.Completion{"$(id)", "a;b", "a b", "1\t`id` $(id)\nreboot", "2"}
	})
	complete, _ := cmd.GetFlagCompletionFunc("item")
	list, _ := complete(cmd, nil, "")
	printed := strings.Join(list, "\n")
	if !slices.Equal(wordsOf(printed), []string{"1", "2"}) || strings.ContainsAny(printed, "$`") {
		t.Errorf("%q", printed)
	}
}
