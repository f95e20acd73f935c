package main

import (
	"context"
	"time"
)

// An outcome is how one run of one test ended.
type outcome struct {
	passed, hung    bool
	wall, processor time.Duration
}

// A test is one test that passes without a fault.
type test struct {
	name    string
	clean   outcome      // of its last run without a fault
	reaches map[int]bool // the faults that would change its run
	// run runs the test with one fault, or with none if fault is 0.
	run func(ctx context.Context, fault int, limit time.Duration) (outcome, error)
}

// hangLimit is the time after which a run counts as hung.
func (t *test) hangLimit() time.Duration { return 5*time.Second + 4*t.clean.wall }

// A verdict is what the tests have shown about one fault so far.
type verdict struct {
	caughtBy string // the test that caught it
	hung     bool
	reached  bool          // it would change the run of some test
	gaveUp   bool          // such a test was left out, for the limit of effort
	spent    time.Duration // processor time of the tests that passed with it
}

// judge tries the tests that reach a fault, in their order, until one catches it. It starts no test
// that would take the fault beyond effort. That is processor time, so that a busy machine leaves
// out no more tests than an idle one.
func (v *verdict) judge(ctx context.Context, fault int, tests []*test, effort time.Duration) error {
	for _, t := range tests {
		if !t.reaches[fault] {
			continue
		}
		v.reached = true
		if v.spent+t.clean.processor > effort {
			v.gaveUp = true
			continue
		}
		if err := v.try(ctx, fault, t); err != nil || v.caughtBy != "" {
			return err
		}
	}
	return nil
}

// try believes a failure only if the test then passes without the fault, and fails with it again.
// A busy machine or an unsteady test could cause a single failure.
func (v *verdict) try(ctx context.Context, fault int, t *test) error {
	first, err := t.run(ctx, fault, t.hangLimit())
	if err != nil || first.passed {
		v.spent += first.processor
		return err
	}
	control, err := t.run(ctx, 0, traceLimit)
	if err != nil || !control.passed {
		return err
	}
	t.clean = control
	second, err := t.run(ctx, fault, t.hangLimit())
	if err != nil || second.passed {
		return err
	}
	v.caughtBy = t.name
	v.hung = second.hung
	return nil
}

func (v *verdict) String() string {
	switch {
	case v.hung:
		return "caught (" + v.caughtBy + " hangs)"
	case v.caughtBy != "":
		return "caught (" + v.caughtBy + ")"
	case v.gaveUp:
		return "SURVIVED (not all tests tried)"
	case v.reached:
		return "SURVIVED (tests pass)"
	}
	return "SURVIVED (changes no test's run)"
}
