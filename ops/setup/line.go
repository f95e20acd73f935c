package setup

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/strict"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/fault"
)

// testLines sends a TEST from an operator to each other party.
func (l *launch) testLines(ctx context.Context, r *Result) error {
	if l.directoryFile.Post != "" {
		l.People.Tell("    %s has no nodes, and so no line.", l.party)
		l.advise("Carry the folders of the officers to their machine, side by side: together they release alerts. An envelope is opened there with:",
			"hotline --home HOME envelope read FILE")
		return nil
	}
	if l.docs.Convention().IsAdviser(l.party) {
		l.People.Tell("    %s is an adviser: its lines are not tested.", l.party)
		l.advise("When a party admits you to a case, an officer finds the admission with:",
			"hotline --home HOME inbox")
		return nil
	}
	lines := officer.LinesToTest(l.docs, l.party)
	if missing := strings.Join(l.partiesWithoutDirectory(), ", "); missing != "" {
		l.People.Tell("    No signed directory of %s is here yet, so no line to them is tested.", missing)
		if len(lines) == 0 {
			return nil
		}
	}
	if len(lines) == 0 {
		l.People.Tell("    No other party has nodes, and so there is no line.")
		l.advise("Statements travel as files. An officer writes those for another party with:",
			"hotline --home HOME envelope write PARTY DIR")
		return nil
	}
	if len(r.Started) == 0 {
		l.People.Tell("    No node was started here.")
		l.adviseFirstDesks()
		return nil
	}
	home, err := l.homeOf(hotline.Operator) // who may send a TEST, and begin a case
	if err != nil {
		return err
	}
	if home == "" {
		l.People.Tell("    No operator's key is here. Any officer tests the line: hotline --home HOME line PARTY --test")
		return nil
	}
	testCommand := func(p hotline.Party) string {
		return fmt.Sprintf("hotline --home %s line %s --test", strict.Shell(home), p)
	}
	var aware, unaware []hotline.Party
	for _, p := range lines {
		if slices.Contains(l.unaware, p) {
			unaware = append(unaware, p)
			l.advise(fmt.Sprintf("When %s runs, test the line:", p), testCommand(p))
		} else {
			aware = append(aware, p)
		}
	}
	if unaware != nil {
		r.Waits = "No line to " + listParties(unaware) + " can work before your file has arrived."
		l.People.Tell("    The test of the line to %s must wait.", listParties(unaware))
	}
	if aware == nil {
		return nil
	}

	s, err := l.openDesk(ctx, home)
	if err != nil {
		return err
	}
	defer s.Close()
	for _, p := range aware {
		command := testCommand(p)
		err := l.testLine(ctx, s, p, r)
		if hotline.CodeOf(err) == hotline.CodeConvention { // we do not take part yet
			l.People.Tell("    No line is tested: %s.", fault.Explain(err).Text)
			l.advise("From that day on, test the line:", command)
			return nil
		}
		if err != nil {
			r.Waits = fault.Explain(err).Text + "."
			l.advise(fmt.Sprintf("When %s runs, test the line:", p), command)
		}
	}
	if r.Waits == "" && len(r.Tested) > 0 {
		desk := "hotline --home " + strict.Shell(home)
		l.advise("Open the desk in a browser, and try a warning there as an EXERCISE:", desk+" console")
		l.advise("Or try one in this terminal:", desk+" warn --status EXERCISE --to "+r.Tested[0]+" --text 'This is an exercise.'")
	}
	return nil
}

// partiesWithoutDirectory returns the other members whose signed directory has not arrived.
func (l *launch) partiesWithoutDirectory() []string {
	return memberCodes(officer.AwaitedParties(l.docs, l.party))
}

func (l *launch) testLine(ctx context.Context, s *officer.Session, p hotline.Party, r *Result) error {
	l.People.Tell("    waiting for %s, %v at most", p, officer.LineTimeout)
	t, err := officer.TestLine(ctx, s, p)
	if err != nil {
		return err
	}
	r.Tested = append(r.Tested, string(p))
	l.People.Tell("    The line to %s works: a TEST became entry %d of its log, and the receipt was here after %v.",
		p, t.Receipt, t.Took.Round(time.Millisecond))
	return nil
}

func (l *launch) openDesk(ctx context.Context, home string) (*officer.Session, error) {
	var last string
	return officer.Open(ctx, officer.Options{Home: home, Now: l.Now, Ask: func(label string) ([]byte, error) {
		if label += " of officer " + roleNameFromPath(home); label == last {
			l.forgetSecret(label) // it was wrong
		}
		last = label
		return l.askSecret(label, false)
	}})
}

// homeOf returns the home of the first officer with this role whose key is here, or "".
func (l *launch) homeOf(role hotline.Role) (string, error) {
	for _, o := range l.directoryFile.Officers {
		if !slices.Contains(o.Roles, string(role)) || l.away[roleNameFromPath(o.Key)] {
			continue
		}
		home := l.pathInFolder(roleNameFromPath(o.Key))
		if held, err := homeHasKey(home); err != nil || held {
			return home, err
		}
	}
	return "", nil
}
