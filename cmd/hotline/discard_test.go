package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/signing"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer/form"
)

// Promise: no option of any verb drops its first value for a second one.
func TestSecondValueIsKeptOrRefused(t *testing.T) {
	var check func(cmd *cobra.Command)
	check = func(cmd *cobra.Command) {
		for _, verb := range cmd.Commands() {
			verb.LocalFlags().VisitAll(func(f *pflag.Flag) {
				first, second := "11", "22"
				if f.Value.Type() == "duration" {
					first, second = "11s", "22s"
				}
				if f.Name == cli.AllowFlag {
					first, second = "192.0.2.11", "192.0.2.22"
				}
				if f.Value.Type() == "bool" {
					return
				}
				if err := f.Value.Set(first); err != nil {
					t.Errorf("%s --%s: %v", verb.CommandPath(), f.Name, err)
				}
				if f.Value.Set(second) == nil && !strings.Contains(f.Value.String(), first) {
					t.Errorf("%s --%s drops its first value", verb.CommandPath(), f.Name)
				}
			})
			check(verb)
		}
	}
	check(newRootCmd())
}

// Promise: an option that does not apply to the chosen use of a verb is refused.
func TestOptionWithoutEffectIsRefused(t *testing.T) {
	for line, want := range map[string]string{
		"detect --from misp x --status EXERCISE":  "--status does not apply to a feed",
		"detect --from misp x --precedence FLASH": "--precedence does not apply to a feed",
		"detect --text x --nature reflector":      "--nature applies only to a feed",
		"detect --text x --zone UTC":              "--zone applies only to a feed",
		"show 01234567 --documents x":             "--documents applies only to --disclosed",
		"send text --to XB --to XC --text x":      "takes one value",
	} {
		root := newRootCmd()
		root.SetArgs(append(strings.Fields(line), "--home", t.TempDir()))
		err := root.Execute()
		if err == nil {
			t.Errorf("%s: accepted", line)
		} else if f, code := classifyFailure(root, err); code != exitUsage || !strings.Contains(f.Text, want) {
			t.Errorf("%s: exit %d, %q; want %q", line, code, f.Text, want)
		}
	}
}

// Promise: an option arrives also where the terminal asks for other answers.
func TestOptionSurvivesTheQuestions(t *testing.T) {
	s := sessionAt(t, hostFunc(func(_ context.Context, _ *desk.Request, send func(*desk.Reply) error) error {
		return send(&desk.Reply{Status: &desk.StatusView{Party: "XA"}})
	}))
	s.In = strings.NewReader("First?\n")
	given := form.Answers{"text": {"Second?"}, "to": {"XB"}, "status": {"TEST"}, "precedence": {"ROUTINE"}}
	p := s.NewPrinter(s.Err)
	act, err := signing.PromptAnswers(t.Context(), s, p, form.Of(hotline.KindInquiry), "", given, given, false)
	if err != nil {
		t.Fatal(err)
	}
	if got := act.Parts[0].Unsigned.Body.(*hotline.Inquiry).Questions; !slices.Contains(got, "Second?") {
		t.Errorf("questions %q", got)
	}
}

// Promise: a long list says how much is not shown, and shows the rest on request.
func TestLongListSaysSo(t *testing.T) {
	var out strings.Builder
	s := &cli.Session{App: &cli.App{In: strings.NewReader("+\n17\n"), Err: &out}}
	var lines []string
	for i := range cli.MaxMenuItems + 5 {
		lines = append(lines, fmt.Sprintf("alert-%d", i+1))
	}
	i, _, err := s.PickFromMenu(s.NewPrinter(&out), "Which?", "", lines)
	shown := out.String()
	if err != nil || i != 16 || !strings.Contains(shown, "Not shown yet: 5.") || !strings.Contains(shown, "alert-20") {
		t.Errorf("chose %d, error %v, after %s", i, err, shown)
	}
}

// Promise: an overlong line is asked for again. No part of it becomes an answer.
func TestOverlongAnswerIsNotCut(t *testing.T) {
	var out strings.Builder
	a := &cli.App{In: strings.NewReader(strings.Repeat("x", cli.MaxAnswer+9) + "\nshort\n"), Err: &out}
	if got, err := a.ReadLine("> "); got != "short" || err != nil || !strings.Contains(out.String(), "too long") {
		t.Errorf("%d bytes, error %v, after %q", len(got), err, out.String())
	}
}

// Promise: the list of questions says that there are older ones.
func TestQuestionListSaysThatItIsCut(t *testing.T) {
	v := new(desk.InboxView)
	for i := range uint64(31) {
		v.Items = append(v.Items, desk.InboxItem{Index: 100 - i, Kind: hotline.KindQuestion})
	}
	var asked atomic.Bool
	s := sessionAt(t, hostFunc(func(_ context.Context, _ *desk.Request, send func(*desk.Reply) error) error {
		if !asked.Swap(true) {
			return send(&desk.Reply{Inbox: new(desk.InboxView)}) // the questions that are read in full
		}
		return send(&desk.Reply{Inbox: v})
	}))
	err := runAt(t.Context(), s, "question", "list")
	if got := fmt.Sprint(s.Err); err != nil || !strings.Contains(got, "--kind question --before 71") {
		t.Errorf("%q, %v", got, err)
	}
}
