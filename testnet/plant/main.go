// Plant measures what a plain go test would catch. It plants small faults, one at a time, and
// reports those with which the tests still pass. It changes no file, and needs a Unix shell.
//
//	go run ./testnet/plant -seed 7 -faults 40 ./crypto/tlog ./hotline/store
//	go run ./testnet/plant -match 'call .*Sync' ./crypto/keys
//	go run ./testnet/plant -since HEAD~3 ./ops/node/page
//
// There are four kinds of fault:
//
//	negate  a condition of an if, a case or a return is negated
//	bound   a bound moves by one: < and <= change places, or > and >=
//	call    a call is dropped, if it is a statement or returns only an error
//	check   one reason for returning an error is dropped, such as err != nil
//
// All drawn faults are compiled in at once, through go test -overlay, each behind a switch (package
// planted). So each fault compiles, and each package is built only once. A first run of each test
// notes which faults would change it. Only those tests then run with the fault, the quickest first.
// A test that hangs has caught the fault.
//
// The tests of all named packages count, in the order given. Gremlins, the usual tool for this,
// changes operators but drops no call, so it cannot remove a sync.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/signal"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"example.org/hotline/testnet/plant/planted"
)

type options struct {
	packages []string
	tests    string
	match    string
	since    string
	seed     uint64
	faults   int
	effort   time.Duration
	list     bool
}

func main() {
	var o options
	flag.StringVar(&o.match, "match", "", "draw only from the faults whose line in the report matches this `regexp`")
	flag.StringVar(&o.since, "since", "", "draw only from the lines that changed after this `commit`")
	flag.Uint64Var(&o.seed, "seed", 1, "seed of the draw")
	flag.IntVar(&o.faults, "faults", planted.MaxFaults-1, "draw at most this `number` of faults")
	flag.StringVar(&o.tests, "tests", "", "the `packages` whose tests count, if not those with the faults")
	flag.DurationVar(&o.effort, "effort", time.Hour, "a fault survives after this much processor time in tests")
	flag.BoolVar(&o.list, "list", false, "list the drawn faults, and run nothing")
	flag.Parse()
	o.packages = flag.Args()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, o, os.Stdout)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "plant:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, o options, out io.Writer) error {
	match, err := regexp.Compile(o.match)
	if err != nil {
		return err
	}
	all, err := loadFaults(ctx, o.packages)
	if err != nil {
		return err
	}
	all = slices.DeleteFunc(all, func(f *fault) bool { return !match.MatchString(f.name) })
	if o.since != "" {
		changed, err := linesChangedSince(ctx, o.since)
		if err != nil {
			return err
		}
		all = slices.DeleteFunc(all, func(f *fault) bool { return !changed[sourceLine{f.source.path, f.line}] })
	}
	faults := draw(all, o.seed, min(o.faults, planted.MaxFaults-1))
	if len(faults) == 0 {
		return errors.New("no fault was drawn: name packages, and check -match, -since and -faults")
	}
	fmt.Fprintf(out, "drew %d of %d faults with seed %d\n", len(faults), len(all), o.seed)
	if o.list {
		for _, f := range faults {
			fmt.Fprintln(out, f.name)
		}
		return nil
	}
	t := trial{options: o, out: out, open: faults, verdicts: make([]verdict, len(faults)+1)}
	if err := t.tryPackages(ctx); err != nil {
		return err
	}
	for _, f := range t.open {
		t.report(f)
	}
	fmt.Fprintf(out, "caught %d of %d faults\n", len(faults)-len(t.open), len(faults))
	return nil
}

// draw picks n faults with equal chances, keeps their order, and numbers them.
func draw(all []*fault, seed uint64, n int) []*fault {
	picked := rand.New(rand.NewPCG(seed, 0)).Perm(len(all))[:max(0, min(n, len(all)))]
	slices.Sort(picked)
	var faults []*fault
	for i, index := range picked {
		all[index].number = i + 1
		faults = append(faults, all[index])
	}
	return faults
}

// A trial takes the drawn faults through the tests of one package after another.
type trial struct {
	options
	out      io.Writer
	open     []*fault  // not caught yet
	verdicts []verdict // by the number of the fault
}

func (t *trial) report(f *fault) { fmt.Fprintf(t.out, "%s\t%s\n", f.name, &t.verdicts[f.number]) }

func (t *trial) tryPackages(ctx context.Context) error {
	patterns := t.packages
	if t.tests != "" {
		patterns = strings.Fields(t.tests)
	}
	packages, err := listPackages(ctx, patterns...)
	if err != nil {
		return err
	}
	scratch, err := os.MkdirTemp("", "plant")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	overlay, err := writeOverlay(scratch, packages[0].Module.Path, packages[0].Module.Dir, t.open)
	if err != nil {
		return err
	}
	for _, p := range packages {
		if len(p.TestGoFiles)+len(p.XTestGoFiles) == 0 {
			continue
		}
		imported, err := runTool(ctx, "go", "list", "-test", "-deps", p.ImportPath)
		if err != nil {
			return err
		}
		names := strings.Fields(string(imported))
		if !slices.ContainsFunc(t.open, func(f *fault) bool { return slices.Contains(names, f.source.pkg) }) {
			continue
		}
		built, err := buildProgram(ctx, p, overlay, scratch)
		if err != nil {
			return err
		}
		tests, err := t.traceTests(ctx, built, strings.TrimPrefix(p.ImportPath, p.Module.Path+"/"))
		if err != nil {
			return err
		}
		if err := t.tryTests(ctx, tests); err != nil {
			return err
		}
	}
	return nil
}

// traceTests returns the tests that pass without a fault, the quickest first.
func (t *trial) traceTests(ctx context.Context, p *program, pkg string) ([]*test, error) {
	var tests []*test
	var total time.Duration
	for _, name := range p.names {
		clean, reaches, err := p.trace(ctx, name)
		if err != nil {
			return nil, err
		}
		total += clean.processor
		if !clean.passed {
			fmt.Fprintf(t.out, "%s.%s fails without a fault, and does not count\n", pkg, name)
			continue
		}
		run := func(ctx context.Context, fault int, limit time.Duration) (outcome, error) {
			return p.run(ctx, name, fault, limit)
		}
		tests = append(tests, &test{name: pkg + "." + name, clean: clean, reaches: reaches, run: run})
	}
	fmt.Fprintf(t.out, "%s: %d tests take %.1f processor seconds\n", pkg, len(p.names), total.Seconds())
	slices.SortStableFunc(tests, func(a, b *test) int { return cmp.Compare(a.clean.wall, b.clean.wall) })
	return tests, nil
}

func (t *trial) tryTests(ctx context.Context, tests []*test) error {
	var open []*fault
	for _, f := range t.open {
		v := &t.verdicts[f.number]
		if err := v.judge(ctx, f.number, tests, t.effort); err != nil {
			return err
		}
		if v.caughtBy == "" {
			open = append(open, f)
		} else {
			t.report(f)
		}
	}
	t.open = open
	return nil
}
