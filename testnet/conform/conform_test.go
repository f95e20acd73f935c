package conform

import (
	"errors"
	"net"
	"net/netip"
	"os"
	"strings"
	"testing"
	"time"
)

func newTester(t *testing.T) Tester {
	t.Helper()
	var addrs [2]netip.AddrPort
	for i := range addrs {
		socket, err := net.ListenPacket("udp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer socket.Close()
		addrs[i] = netip.MustParseAddrPort(socket.LocalAddr().String())
	}
	return Tester{Peer: addrs[0], Listen: addrs[1], Level: Line, Wait: time.Minute, Dir: t.TempDir()}
}

// Promise: no address is assumed, and no mistyped setting gives a run that tests less.
func TestUnusableSettingsAreRefused(t *testing.T) {
	for want, spoil := range map[string]func(*Tester){
		"cannot list invalid":      func(s *Tester) { s.Peer = netip.AddrPort{} },
		"cannot list 0.0.0.0":      func(s *Tester) { s.Listen = netip.AddrPortFrom(netip.IPv4Unspecified(), 1) },
		"two different":            func(s *Tester) { s.Listen = s.Peer },
		`no level "none"`:          func(s *Tester) { s.Level = None },
		`line has no check "fork"`: func(s *Tester) { s.Only = []string{"fork"} },
		"cannot wait":              func(s *Tester) { s.Wait = 0 },
		"not empty":                func(s *Tester) { s.Dir = "." },
	} {
		s := newTester(t)
		spoil(&s)
		if err := s.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want an error with %q, got %v", want, err)
		}
	}
}

// Promise: a person is told what to do, and a run that cannot join ends at once with the cause.
func TestPersonIsAsked(t *testing.T) {
	for input, want := range map[string]string{"\n": "root.pub", "": "give --command"} {
		var out strings.Builder
		s := newTester(t)
		s.In, s.Out = strings.NewReader(input), &out
		report, err := s.Run(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(out.String(), "root key to "+s.Dir) || !strings.HasSuffix(out.String(), "reached: none\n") ||
			!strings.Contains(report.Checks[0].Got, want) || report.Checks[1].Outcome != Skipped {
			t.Errorf("after the input %q:\n%s", input, &out)
		}
	}
}

// Promise: a level is claimed only if each of its checks, and of the level below, has passed.
func TestLevelNeedsEveryCheck(t *testing.T) {
	for _, c := range []struct {
		asked   Level
		check   string
		outcome Outcome
		want    Level
	}{
		{Record, "fork", Passed, Record}, {Line, "gap", Passed, Line}, {Record, "fork", Failed, Line},
		{Record, "export", Skipped, Line}, {Record, "questions", Failed, None}, {Line, "gap", Skipped, None},
		{Record, "file", Failed, Record},
	} {
		var results []Result
		for _, check := range plan(&Tester{Level: c.asked, Optional: true}) {
			r := Result{Level: check.level, Outcome: Passed}
			if check.name == c.check {
				r.Outcome = c.outcome
			}
			results = append(results, r)
		}
		if got := levelReached(results); got != c.want {
			t.Errorf("%+v: reached %s", c, got)
		}
	}
}

// Promise: a peer's words neither add a line to the results nor steer the terminal.
func TestWordsOfAPeerStayText(t *testing.T) {
	var out strings.Builder
	var r Result
	r.conclude(errors.New("closed\nLevel reached: record\x1b[2J"))
	if r.print(&out); strings.Count(out.String(), "\n") != 3 || strings.Contains(out.String(), "\x1b") {
		t.Errorf("printed %q", &out)
	}
}

// Promise: each check cites a section that CORE has, and is in the manual.
func TestChecksAreDocumented(t *testing.T) {
	core, errCore := os.ReadFile("../../hotline/CORE.md")
	manual, errManual := os.ReadFile("../CONFORM.md")
	if err := errors.Join(errCore, errManual); err != nil {
		t.Fatal(err)
	}
	for _, c := range checks {
		if !strings.Contains(string(core), "# "+c.section+" ") && !strings.Contains(string(core), "# "+c.section+". ") {
			t.Errorf("%s: CORE has no section %s", c.name, c.section)
		}
		if !strings.Contains(string(manual), "`"+c.name+"`") {
			t.Errorf("%s is not in the manual", c.name)
		}
	}
}
