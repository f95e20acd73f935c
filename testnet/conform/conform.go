// Package conform tests an implementation of hotline/CORE.md from outside, by playing another party
// against it. The list of checks is in checks.go, and testnet/CONFORM.md maps CORE to them. A check
// demands only what its section of CORE says, and depends on no other check except the essential
// ones. A check of a level makes no request that a released driver lacks.
package conform

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/testnet/light"
)

// Level is a level of conformance.
type Level string

// The levels, from the lowest.
const (
	None   Level = "none"
	Line   Level = "line"
	Record Level = "record"
)

// Optional stands in the place of a level for the checks that count towards none.
const Optional Level = "optional"

// Outcome is how a check ended.
type Outcome string

// The outcomes of a check.
const (
	Passed  Outcome = "passed"
	Failed  Outcome = "failed"
	Skipped Outcome = "skipped"
)

// Tester holds the settings of a run.
type Tester struct {
	Peer     netip.AddrPort // the node under test; nothing else is dialled
	Listen   netip.AddrPort // the tester's node
	Level    Level
	Optional bool          // run the optional checks too
	Only     []string      // if not empty, the checks to run besides the essential ones
	Wait     time.Duration // limits each command, answer and awaited question
	Dir      string        // a new or empty folder for the files of the run
	Command  string        // the program that fulfils requests; if empty, the person at In does
	In       io.Reader
	Out      io.Writer // for results and requests, as they come
}

// Report is the result of a run.
type Report struct {
	Party    hotline.Party `json:"party,omitempty"`
	Asked    Level         `json:"asked"`
	Reached  Level         `json:"reached"`
	Optional Outcome       `json:"optional,omitempty"` // of the whole optional part, if it was asked for
	Dir      string        `json:"dir"`
	Checks   []Result      `json:"checks"`
}

// Result is the result of one check.
type Result struct {
	Name     string  `json:"name"`
	Level    Level   `json:"level"`
	Section  string  `json:"section"`
	Rule     string  `json:"rule"`
	Outcome  Outcome `json:"outcome"`
	Expected string  `json:"expected,omitempty"`
	Got      string  `json:"got,omitempty"`
}

// Validate returns an error if the settings allow no run.
func (t *Tester) Validate() error {
	for _, a := range []netip.AddrPort{t.Peer, t.Listen} {
		if !a.IsValid() || a.Port() == 0 || a.Addr().IsUnspecified() || a.Addr().IsMulticast() || a.Addr().Is4In6() {
			return fmt.Errorf("a directory cannot list %s: give the IP:port that the other side dials", a)
		}
	}
	switch {
	case t.Peer == t.Listen || t.Peer.Addr().Is4() != t.Listen.Addr().Is4():
		return fmt.Errorf("%s cannot dial %s: give two different addresses of one IP version", t.Listen, t.Peer)
	case t.Level != Line && t.Level != Record:
		return fmt.Errorf("there is no level %q: choose %s or %s", t.Level, Line, Record)
	case t.Wait <= 0:
		return fmt.Errorf("cannot wait for %v: give a time such as 30s", t.Wait)
	}
	var names []string
	for _, c := range plan(t) {
		names = append(names, c.name)
	}
	for _, name := range t.Only {
		if !slices.Contains(names, name) {
			return fmt.Errorf("the level %s has no check %q: choose from %s", t.Level, name, strings.Join(names, ", "))
		}
	}
	if files, _ := os.ReadDir(t.Dir); len(files) > 0 { // Run reports a folder that it cannot make
		return fmt.Errorf("%s is not empty: name a new folder", t.Dir)
	}
	return nil
}

// session is the state of a run. Only the inbox is shared between goroutines.
type session struct {
	Tester
	operator  *operator
	transport *quic.Transport
	inbox     *inbox
	hangups   chan error // why a connection that was dialled to us has ended

	peer      hotline.Party
	root      keys.Public
	directory []byte
	node      hotline.Node
	documents ceremony.Documents // those of the joining

	members  []*light.Party // all that the tester plays
	us       *light.Party
	serving  bool
	cosigned uint64 // the size of our log that the peer cosigned last

	receipts []*hotline.Receipt                 // all that deliver has returned
	alerted  func() (*hotline.Statement, error) // the result of the request for an alert

	// The amendment sets these.
	amended         func() error // its result
	third, observer *light.Party
	thirdInbox      *inbox // the questions to both
}

// Run runs the checks. A failed check is no error. With an error the report may be nil.
func (t Tester) Run(ctx context.Context) (report *Report, err error) {
	if err := t.Validate(); err != nil {
		return nil, err
	}
	if t.Dir, err = filepath.Abs(t.Dir); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(t.Dir, 0o755); err != nil {
		return nil, err
	}
	socket, err := net.ListenUDP("udp", net.UDPAddrFromAddrPort(t.Listen))
	if err != nil {
		return nil, fmt.Errorf("%w: give the tester a free port on an address of this machine", err)
	}
	defer socket.Close()
	ctx, abort := context.WithCancelCause(ctx)
	defer abort(nil)
	s := &session{Tester: t, operator: newOperator(&t), inbox: newInbox(abort), hangups: make(chan error, 1)}
	s.transport = &quic.Transport{Conn: socket, ConnContext: s.watchCaller}
	defer s.transport.Close()
	report = s.runChecks(ctx)
	for _, p := range s.members {
		p.Close()
	}
	err = errors.Join(context.Cause(ctx), s.operator.finish(ctx))
	report.printSummary(t.Out)
	return report, err
}

func (s *session) runChecks(ctx context.Context) *Report {
	report := &Report{Asked: s.Level, Dir: s.Dir}
	stuck := false
	for _, c := range plan(&s.Tester) {
		r := Result{Name: c.name, Level: c.level, Section: c.section, Rule: c.rule, Outcome: Skipped}
		if !stuck && ctx.Err() == nil && (c.essential() || len(s.Only) == 0 || slices.Contains(s.Only, c.name)) {
			err := c.run(s, ctx)
			if ctx.Err() == nil {
				r.conclude(err)
				r.print(s.Out)
				stuck = err != nil && (c.essential() || s.hasLostNode(ctx))
			}
		}
		report.Checks = append(report.Checks, r)
	}
	report.Party, report.Reached = s.peer, levelReached(report.Checks)
	if s.Optional {
		report.Optional = outcomeOf(report.Checks, Optional)
	}
	return report
}

// hasLostNode keeps each later check from waiting in vain for a node that a failure has ended.
func (s *session) hasLostNode(ctx context.Context) bool {
	if !s.serving {
		return false
	}
	_, err := s.connect(ctx)
	if err != nil {
		fmt.Fprintf(s.Out, "The node does not answer, so the run ends: %s\n", oneLine(err.Error()))
	}
	return err != nil
}

// levelReached returns the highest level whose checks, and those of the level below, all passed.
func levelReached(results []Result) Level {
	reached := None
	for _, level := range []Level{Line, Record} {
		if outcomeOf(results, level) != Passed {
			break
		}
		reached = level
	}
	return reached
}

// outcomeOf sums up the checks of a level. It has passed only if each of them has.
func outcomeOf(results []Result, level Level) Outcome {
	has := func(o Outcome) bool {
		return slices.ContainsFunc(results, func(r Result) bool { return r.Level == level && r.Outcome == o })
	}
	switch {
	case has(Failed):
		return Failed
	case has(Skipped) || !has(Passed):
		return Skipped
	}
	return Passed
}

// mismatch is a failure that names the step of its check at which it happened.
type mismatch struct {
	expected string
	got      error
}

func (m *mismatch) Error() string { return fmt.Sprintf("expected %s, got %v", m.expected, m.got) }

// expected returns nil if got is nil, and a mismatch otherwise.
func expected(what string, got error) error {
	if got == nil {
		return nil
	}
	return &mismatch{what, got}
}

// within adds to a mismatch which of several cases a check was at.
func within(what string, err error) error {
	if m, ok := errors.AsType[*mismatch](err); ok {
		return &mismatch{m.expected + " (" + what + ")", m.got}
	}
	return err
}

// same returns a mismatch unless a field has the value that it must have.
func same[T comparable](field string, want, got T) error {
	if want == got {
		return nil
	}
	return &mismatch{fmt.Sprintf("%s %v", field, want), fmt.Errorf("%v", got)}
}

func (r *Result) conclude(err error) {
	if r.Outcome = Passed; err == nil {
		return
	}
	m := &mismatch{r.Rule, err}
	errors.As(err, &m)
	r.Outcome, r.Expected, r.Got = Failed, m.expected, m.got.Error()
}

func (r *Result) print(out io.Writer) {
	const line = "%-4s  %-14s  §%-4s  %s\n"
	if r.Outcome == Passed {
		fmt.Fprintf(out, line, "ok", r.Name, r.Section, r.Rule)
		return
	}
	fmt.Fprintf(out, line, "FAIL", r.Name, r.Section, r.Rule)
	fmt.Fprintf(out, "      expected: %s\n      got:      %s\n", oneLine(r.Expected), oneLine(r.Got))
}

// oneLine keeps a peer's words from posing as results.
func oneLine(text string) string { return hotline.Printable(strings.Join(strings.Fields(text), " ")) }

func (r *Report) printSummary(out io.Writer) {
	count := map[Outcome]int{}
	for _, c := range r.Checks {
		count[c.Outcome]++
	}
	fmt.Fprintf(out, "\n%d passed, %d failed, %d skipped. The files of this run are in %s\n",
		count[Passed], count[Failed], count[Skipped], r.Dir)
	if r.Optional != "" {
		fmt.Fprintf(out, "Optional part: %s\n", r.Optional)
	}
	fmt.Fprintf(out, "Level reached: %s\n", r.Reached)
}
