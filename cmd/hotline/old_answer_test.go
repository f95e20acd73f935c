package main

import (
	"context"
	"encoding/json"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"example.org/hotline/cmd/hotline/internal/cli"
	"example.org/hotline/cmd/hotline/internal/signing"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/ops/client"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/testnet/far"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/quick"
)

// errorCodeIn returns the code of the failure in the standard error of a command with --json.
func errorCodeIn(stderr string) string {
	lines := strings.Split(strings.TrimSpace(stderr), "\n")
	var last struct{ Error struct{ Code string } }
	_ = json.Unmarshal([]byte(lines[len(lines)-1]), &last) // a warning has no code
	return last.Error.Code
}

// Promise: without a leader, each command that only reads prints its answer and fails, unless
// --despite accepts the old answer. A Go program gets the statement together with that error.
func TestReadingFailsOnAnOldAnswer(t *testing.T) {
	quick.Omit(t, "two real groups")
	// The first use of signals starts goroutines that must not belong to a bubble.
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt)
	signal.Stop(signals)
	far.TestNear(t, network.Options{Parties: 2, Nodes: 3}, func(t *testing.T, w *far.Network) {
		run := func(name, line string) (exitCode int, stdout, stderr string) {
			var out, complaints strings.Builder
			a := &cli.App{In: strings.NewReader(""), Out: &out, Err: &complaints, Clock: time.Now, Dialer: w.Dialer}
			home := w.Party(hotline.Party(name[:2])).Officer(name[3:]).Home
			exitCode = execute(a, newRootCmdOf(a), append([]string{"--home", home, "--json"}, strings.Fields(line)...))
			return exitCode, out.String(), complaints.String()
		}
		prepare := func(name, line string) (id string) {
			t.Helper()
			code, stdout, stderr := run(name, line)
			if code != exitOK {
				t.Fatalf("hotline %s: %s", line, stderr)
			}
			time.Sleep(time.Second) // until the other party has it
			var sent struct{ ID, Draft string }
			_ = json.Unmarshal([]byte(stdout), &sent)
			return sent.ID + sent.Draft
		}
		networks := filepath.Join(t.TempDir(), "networks")
		must(t, os.WriteFile(networks, []byte("203.0.113.0/24\n"), 0o600))
		prepare("XB-L1", "networks send "+networks)
		id := prepare("XB-O1", "inquire --to XA --question Yours? --releaser XB-R1")[:64]
		prepare("XB-R1", "release --yes "+id)

		lines := [][2]string{
			{"XA-L1", "status"}, {"XA-L1", "status --situations"}, {"XA-L1", "inbox"},
			{"XA-L1", "show " + id}, {"XA-L1", "show --format stix " + id}, {"XA-L1", "search Yours"},
			{"XA-L1", "note"}, {"XA-L1", "note " + id}, {"XA-L1", "file list"}, {"XA-L1", "line"},
			{"XA-L1", "documents"}, {"XA-L1", "officer list"}, {"XA-L1", "node list"},
			{"XA-L1", "ladder show"}, {"XA-L1", "envelope status"}, {"XA-L1", "question list"},
			{"XA-L1", "networks fetch " + t.TempDir()}, {"XA-L1", "contacts fetch"}, {"XA-L1", "picture show"},
			{"XA-O1", "triage"}, {"XA-R1", "release"},
		}
		for _, l := range lines {
			if code, _, stderr := run(l[0], l[1]); code != exitOK {
				t.Errorf("with a leader, hotline %s exits with %d: %s", l[1], code, stderr)
			}
		}

		xa := w.Party("XA")
		w.StopNode(t, xa.Nodes[1])
		w.StopNode(t, xa.Nodes[2])
		time.Sleep(10 * time.Second)
		for _, l := range lines {
			code, stdout, stderr := run(l[0], l[1])
			if code != exitRefused || errorCodeIn(stderr) != cli.OldAnswer || !json.Valid([]byte(stdout)) {
				t.Errorf("hotline %s exits with %d:\n%s%s", l[1], code, stdout, stderr)
			}
			code, stdout, stderr = run(l[0], l[1]+" --despite old-answer")
			if code != exitOK || !json.Valid([]byte(stdout)) || !strings.Contains(stderr, cli.OldAnswer) {
				t.Errorf("hotline %s --despite old-answer exits with %d:\n%s%s", l[1], code, stdout, stderr)
			}
		}
		for _, option := range []string{" --save ", " --case --disclose "} {
			code, stdout, stderr := run("XA-L1", "show "+id+option+t.TempDir())
			if code != exitRefused || errorCodeIn(stderr) != cli.OldAnswer || !strings.Contains(stdout, `"cause": "stale"`) {
				t.Errorf("hotline show%sexits with %d:\n%s%s", option, code, stdout, stderr)
			}
		}
		lists := t.TempDir()
		run("XA-L1", "networks fetch "+lists)
		if written, _ := os.ReadDir(lists); len(written) > 0 {
			t.Error("an old answer may replace the sensors' newer lists")
		}
		for _, line := range []string{"ready", "ready --despite old-answer"} {
			code, stdout, stderr := run("XA-L1", line)
			if code != exitRefused || errorCodeIn(stderr) != "not-ready" || !strings.Contains(stdout, `"no-leader"`) {
				t.Errorf("hotline %s exits with %d:\n%s%s", line, code, stdout, stderr)
			}
		}

		s, err := officer.Open(t.Context(), officer.Options{Home: xa.Officer("L1").Home, Dialer: w.Dialer})
		must(t, err)
		defer s.Close()
		st, err := client.New(s).Read(t.Context(), id)
		if err == nil || fault.Explain(err).Code != cli.OldAnswer || st == nil || st.Stale == nil {
			t.Errorf("Read returns %+v, %v", st, err)
		}
	})
}

// hostWithOldAnswers accepts each submission, finds no fault, and marks every answer to a question
// as old.
func hostWithOldAnswers(_ context.Context, req *desk.Request, send func(*desk.Reply) error) error {
	if req.Submit == nil {
		return send(&desk.Reply{Status: &desk.StatusView{Party: "XA"}, Ready: &ready.Report{Party: "XA", Ready: true},
			Stale: desk.NewStale("XA-1", 0, 0)})
	}
	st, err := hotline.Parse(req.Submit.Statement)
	if err != nil {
		return err
	}
	return send(&desk.Reply{Submit: &desk.SubmitView{ID: st.ID, Index: 9}})
}

// Promise: a command that has signed does not fail for an old answer, not even one that it gets
// afterwards. A script would run it again, and sign twice.
func TestSigningDoesNotFailOnAnOldAnswer(t *testing.T) {
	s := sessionAt(t, hostFunc(hostWithOldAnswers))
	s.Opened = s.Session
	cmd := newRootCmd()
	cmd.SetContext(t.Context())
	err := s.WithSession(func(ctx context.Context, s *cli.Session, _ []string) error {
		// Some commands track the age of a part of their answers by themselves.
		if err := signing.SendForm(desk.TrackStale(ctx), s, detection, "", seen); err != nil {
			return err
		}
		_, err := s.Connection().Status(ctx)
		return err
	})(cmd, nil)
	if warning := s.Err.(*strings.Builder).String(); err != nil || !strings.Contains(warning, cli.OldAnswer) {
		t.Errorf("the command ends with %v, and warns: %q", err, warning)
	}
}

// Promise: an old answer does not prove that the party is ready, even if it names no fault.
func TestOldAnswerIsNotReady(t *testing.T) {
	s := sessionAt(t, hostFunc(hostWithOldAnswers))
	err := runAt(t.Context(), s, "ready", "--json")
	var report ready.Report
	must(t, json.Unmarshal([]byte(s.Out.(*strings.Builder).String()), &report))
	if err == nil || report.Ready || len(report.Findings) != 1 || report.Findings[0].Code != ready.NoLeader {
		t.Errorf("%v: %+v", err, report)
	}
}
