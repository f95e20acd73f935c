package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/guide"
	"example.org/hotline/ops/officer/review"
	"example.org/hotline/testnet/long"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/quick"
)

// Promise: under every suite, one command leads from a hit, an inquiry or pasted rows to a draft
// for each victim, and stops below the threshold.
func TestWarn(t *testing.T) { runVictimScenes(t, "warn") }

// Promise: bytes that no statement can hold, and more of them than a command reads, stop a script's
// warning only after its detection.
func TestUnreadableContentLogsADetection(t *testing.T) {
	quick.Omit(t, "it starts two parties")
	home := startParties(t, 2).Party("XA").Officer("O1").Home
	const row = "2026-01-31 03:31:07 TCP 198.51.100.77:51877 -> 203.0.113.60:443\n"
	for _, x := range []struct{ option, input string }{
		{"--text", "A sensor says \x1b[31mred."},
		{"--text", "A sensor says \xff."},
		{"--text", strings.Repeat("x", 2*hotline.MaxStatement)},
		{"--observations", strings.Repeat(row, 2*guide.MaxRowsText/len(row))},
	} {
		args := strings.Fields("warn --yes --json --to XB --answer yes,yes,yes,yes --nature attack --category other " +
			"--relation origin --state ongoing " + x.option + " -")
		var out, errOut strings.Builder
		a := cli.NewApp(strings.NewReader(x.input), &out, &errOut)
		code, stderr := execute(a, newRootCmdOf(a), append(args, "--home", home)), errOut.String()
		var result struct{ Error fault.Failure }
		if err := json.Unmarshal([]byte(stderr), &result); err != nil || code != 1 || result.Error.Case == "" {
			t.Errorf("%s %.20q: exit code %d, %.300s", x.option, x.input, code, stderr)
		}
	}
}

// startParties starts parties of one node each.
func startParties(t *testing.T, parties int) *network.Network {
	t.Helper()
	terms, _ := hotline.Profile("crisis")
	s, dir := new(scene), t.TempDir() // The folder must outlive the nodes.
	t.Cleanup(func() { must(t, s.close()) })
	must(t, s.start(t, network.Options{Dir: filepath.Join(dir, "net"), Parties: parties, Nodes: 1,
		Terms: terms, Suite: hotline.Suite3}))
	return s.net
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func openSession(t *testing.T, o *network.Officer) *officer.Session {
	t.Helper()
	s, err := officer.Open(t.Context(), officer.Options{Home: o.Home})
	must(t, err)
	t.Cleanup(s.Close)
	return s
}

// breakAt returns a session whose line to the real node breaks at a submission, counted from 1.
// If taken is set, the node has taken that statement and only its answer is lost.
func breakAt(s *officer.Session, submission int, taken bool) *officer.Session {
	broken := *s
	broken.Client = desk.Local(desk.Officer{Name: s.Self.Name, Roles: s.Self.Roles, Key: s.Self.Key.ID()},
		hostFunc(func(ctx context.Context, req *desk.Request, send func(*desk.Reply) error) error {
			if req.Submit != nil || req.Draft != nil {
				submission--
			}
			if submission > 0 {
				return s.Client.Stream(ctx, req, send)
			}
			if !taken {
				return hotline.Refuse(hotline.CodeBusy, "the line is down")
			}
			if taken = false; submission == 0 {
				_, _ = s.Client.Do(ctx, req)
			}
			return hotline.Refuse(hotline.CodeUnknown, "the answer is lost")
		}))
	return &broken
}

func runWarning(ctx context.Context, s *officer.Session, given form.Answers) (*officer.Warning, error) {
	if err := s.Signer().ResubmitPendingWarnings(ctx); err != nil {
		return nil, err
	}
	w, err := s.Composer().PlanWarning(ctx, "", given)
	if err == nil {
		err = w.Sign(ctx, review.Consent{})
	}
	return w, err
}

// Promise: a warning that is interrupted at any statement, before or after the node took it, ends
// with one case, and one assessment and one draft for each victim, when it is run again.
func TestWarningResumesAfterEachStep(t *testing.T) {
	quick.Omit(t, "repeats a warning for each step")
	t.Parallel()
	net, ctx := startParties(t, 3), t.Context()
	xa := net.Party("XA")
	watch, err := xa.Officer("L2").Watch(ctx)
	must(t, err)
	defer watch.Close()
	for party, network := range map[hotline.Party]string{"XB": "203.0.113.0/24", "XC": "192.0.2.0/24"} {
		sent, err := openSession(t, net.Party(party).Officer("O1")).Signer().SendNetworks(ctx,
			[]netip.Prefix{netip.MustParsePrefix(network)}, []hotline.Party{"XA"})
		must(t, err)
		_, err = watch.Wait(ctx, "a list", func(e *desk.Event) bool { return e.ID == sent.Statement.ID })
		must(t, err)
	}
	s, cases := openSession(t, xa.Officer("O1")), 0
	answers := func() form.Answers {
		cases++
		return form.Answers{"observation": {"198.51.100.7 -> 203.0.113.60\n198.51.100.7 -> 192.0.2.90"},
			"text": {fmt.Sprint("attack ", cases)}, "answer": {"yes", "yes", "yes", "yes"}, "nature": {"attack"},
			"category": {"other"}, "relation": {"origin"}, "state": {"ongoing"}}
	}
	check := func(name string, given form.Answers) {
		w, err := s.Composer().PlanWarning(ctx, "", given)
		must(t, err)
		var got []string
		for _, step := range w.Done {
			h := &step.Statement.Header
			got = append(got, fmt.Sprint(h.Kind, h.Notify, h.To))
		}
		slices.Sort(got)
		want := []string{"alert [] [XB]", "alert [] [XC]", "assessment [XB] []", "assessment [XC] []", "detection [] []"}
		if !slices.Equal(got, want) || len(w.Steps) > 0 {
			t.Errorf("%s: the case has %q, and %d steps remain; want %q", name, got, len(w.Steps), want)
		}
		r, err := s.Client.Do(ctx, &desk.Request{Inbox: &desk.InboxRequest{Limit: 100,
			Kinds: []hotline.Kind{hotline.KindDetection}}})
		must(t, err)
		drafts, err := s.Reader().Drafts(ctx)
		must(t, err)
		if len(r.Inbox.Items) != cases || len(drafts) != 2*cases {
			t.Fatalf("%s: %d cases and %d drafts after %d warnings", name, len(r.Inbox.Items), len(drafts), cases)
		}
	}
	for submission := 1; submission <= 5; submission++ {
		for _, taken := range []bool{false, true} {
			if !long.Asked() && taken != (submission%2 == 1) {
				continue // only a long run interrupts each statement in both ways
			}
			name, given := fmt.Sprint("statement ", submission, ", taken ", taken), answers()
			if _, err := runWarning(ctx, breakAt(s, submission, taken), given); err == nil {
				t.Fatalf("%s: the broken line went unnoticed", name)
			}
			_, err := runWarning(ctx, s, given)
			must(t, err)
			check(name, given)
		}
	}

	// A plan that waited at its review while the same warning was signed elsewhere signs nothing.
	given := answers()
	stale, err := s.Composer().PlanWarning(ctx, "", given)
	must(t, err)
	_, err = runWarning(ctx, s, given)
	must(t, err)
	if err := stale.Sign(ctx, review.Consent{}); err == nil {
		t.Error("an overtaken plan was signed")
	}
	check("overtaken", given)

	// Answers under the convention's threshold end the warning with its assessment.
	w, err := runWarning(ctx, s, form.Answers{"text": {"a scan"}, "answer": {"no", "no", "no", "no"}})
	must(t, err)
	if !w.Below || len(w.Steps) != 2 {
		t.Errorf("below the threshold: %t, with %d statements", w.Below, len(w.Steps))
	}
}
