package bench

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/wan"
)

// lineCase is one row of the benchmark's section "lines": a line, the size of the groups at its
// ends, and the goals. A goal of zero is not checked.
type lineCase struct {
	wan.Profile
	nodes   int
	route   lineRoute
	flashes int // number of FLASH texts; a narrow line gets as many again during a file transfer
	// upWithin is the goal for the time until the line is up. ratio is the goal for the median time
	// of a FLASH, or the slowest on a narrow line, as a multiple of the least possible time.
	upWithin time.Duration
	ratio    float64
}

// lineRoute says how XA reaches XB.
type lineRoute string

const (
	direct     lineRoute = ""
	overTCP    lineRoute = "UDP blocked"
	overProxy  lineRoute = "only a proxy"
	thirdParty lineRoute = "through a third party"
)

func (c lineCase) String() string {
	name := fmt.Sprintf("%d+%[1]d, %v", c.nodes, c.Profile)
	if c.route != direct {
		name += ", " + string(c.route)
	}
	return name
}

const (
	cable     = 75 * time.Millisecond
	satellite = 300 * time.Millisecond
	// lossAllowance is how much loss may add to the p95 of a line, and relayAllowance how much a
	// third party may add to the delay of both legs.
	lossAllowance  = 15 * time.Millisecond
	relayAllowance = time.Second
)

// lineBenchmarkCases returns the simulated lines to measure. Each lossy line is listed right after
// the same line without loss.
func lineBenchmarkCases() (list []lineCase) {
	for _, nodes := range []int{1, 3} {
		list = append(list,
			lineCase{Profile: wan.Profile{Delay: cable}, nodes: nodes, flashes: 300, ratio: 1.1},
			lineCase{Profile: wan.Profile{Delay: cable, Loss: 0.05}, nodes: nodes, flashes: 300},
			lineCase{Profile: wan.Profile{Delay: satellite}, nodes: nodes, flashes: 300},
			lineCase{Profile: wan.Profile{Delay: satellite, Loss: 0.02}, nodes: nodes, flashes: 300})
	}
	narrow := func(bits, flashes int, upWithin time.Duration) lineCase {
		return lineCase{Profile: wan.Profile{Delay: satellite, Bits: bits}, nodes: 1, flashes: flashes,
			upWithin: upWithin, ratio: 1.3}
	}
	blocked := func(route lineRoute, onlyHost string) lineCase {
		return lineCase{Profile: wan.Profile{Delay: cable, TCPOnly: true, OnlyHost: onlyHost}, nodes: 1, route: route,
			flashes: 300, upWithin: 5 * time.Second, ratio: 1.2}
	}
	return append(list, narrow(19200, 12, 0), narrow(9600, 6, 30*time.Second), narrow(2400, 2, 2*time.Minute),
		blocked(overTCP, ""), blocked(overProxy, proxyHost),
		lineCase{Profile: wan.Profile{Delay: cable}, nodes: 1, route: thirdParty, flashes: 30})
}

// selectLineCases returns the rows that [Options.Only] names. A lossy line brings along the
// same line without loss, with which it is compared.
func selectLineCases(only []string) (list []lineCase) {
	named := func(c lineCase) bool {
		return slices.ContainsFunc(only, func(name string) bool {
			text, ok := strings.CutPrefix(name, "lines:")
			return name == "lines" || ok && strings.Contains(c.String(), text)
		})
	}
	all := lineBenchmarkCases()
	for i, c := range all {
		if named(c) || i+1 < len(all) && all[i+1].Loss > 0 && named(all[i+1]) {
			list = append(list, c)
		}
	}
	return list
}

const linesNote = "lines: each party is a network namespace, and the benchmark carries the IP packets between them with " +
	"the named delay, loss and rate in each direction; rows run in batches, each row with one FLASH outstanding; " +
	"the limit is the delay plus the time for the padded frame with its packet headers"

// startingAtOnce limits the benchmark cases that start their processes concurrently.
const startingAtOnce = 4

// lineBatch is a set of rows that are measured at the same time. The processes of all rows together
// would saturate a small machine, and the figures would show its run queue instead of the lines.
type lineBatch int

const (
	satelliteLines lineBatch = iota
	cableLines
	cableLinesOfGroups
	narrowLines // nearly idle, so they run alongside the other batches
)

func (c lineCase) batch() lineBatch {
	switch {
	case c.Bits > 0:
		return narrowLines
	case c.Delay == satellite:
		return satelliteLines
	case c.nodes > 1:
		return cableLinesOfGroups
	}
	return cableLines
}

// measureLines measures the selected rows, and adds their figures to the report.
func (b *runner) measureLines(ctx context.Context) error {
	cases := selectLineCases(b.opt.Only)
	if len(cases) == 0 {
		return nil
	}
	if err := wan.NamespacesAvailable(); err != nil {
		return err
	}
	if _, err := exec.LookPath("tinyproxy"); err != nil {
		return fmt.Errorf("the section lines needs an HTTP proxy: %w; install tinyproxy", err)
	}
	version, natsErr := natsVersion(ctx)
	natsNote := "lines: " + version + " has lines of its own with the same profile: a stream in files at each " +
		"site, the second sourced from the first over a leaf node connection with TLS; messages as large as the statement"
	if natsErr != nil {
		natsNote = fmt.Sprintf("lines: NATS was NOT measured: %v; install nats-server", natsErr)
	}
	b.report.Notes = append(b.report.Notes, linesNote, natsNote)
	var runs []*lineRun
	for i, c := range cases {
		if b.opt.Quick {
			c.flashes = 1
		}
		runs = append(runs, &lineRun{lineCase: c, dir: filepath.Join(b.opt.Dir, fmt.Sprint("line", i)),
			program: b.opt.Program, withNATS: natsErr == nil && (c.route == direct || c.route == overTCP)})
	}
	b.logf("sending over %d lines; all rows take about twelve minutes", len(runs))
	batches := map[lineBatch][]*lineRun{}
	for _, r := range runs {
		batches[r.batch()] = append(batches[r.batch()], r)
	}
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error { return measureLineBatch(ctx, batches[narrowLines]) })
	g.Go(func() error {
		for batch := range narrowLines {
			if err := measureLineBatch(ctx, batches[batch]); err != nil {
				return err
			}
		}
		return nil
	})
	if err := g.Wait(); err != nil {
		return err
	}
	for i, r := range runs {
		b.addLineResults(r, runs[max(i-1, 0)])
	}
	return nil
}

// measureLineBatch starts the rows, measures them concurrently, and stops them.
func measureLineBatch(ctx context.Context, runs []*lineRun) error {
	each := func(atOnce int, step func(*lineRun, context.Context) error) error {
		return network.ForEachConcurrently(ctx, len(runs), atOnce, func(ctx context.Context, i int) error {
			if err := step(runs[i], ctx); err != nil {
				return fmt.Errorf("%v: %w", runs[i].lineCase, err)
			}
			return nil
		})
	}
	err := each(startingAtOnce, (*lineRun).start)
	if err == nil {
		err = each(len(runs), (*lineRun).measure)
	}
	return errors.Join(err, each(len(runs), (*lineRun).close))
}

// addLineResults adds the figures of one row to the report. previousRow is the row above it.
func (b *runner) addLineResults(r, previousRow *lineRun) {
	b.report.Statement = r.statementSize
	add := func(name string, values []float64, q float64) *Figure {
		return b.add(fmt.Sprintf("%v: %s", r.lineCase, name), "ms", len(values), []float64{quantile(values, q)})
	}
	note := func(text string) {
		b.report.Notes = append(b.report.Notes, fmt.Sprintf("%v: %s", r.lineCase, text))
	}
	if r.failure != nil {
		note("NOT completed: " + r.failure.Error())
	}
	if len(r.quiet.entries) == 0 {
		return
	}
	if r.upWithin > 0 || r.Bits > 0 {
		if up := add("until the line is up", []float64{ToMilliseconds(r.up)}, 1); r.upWithin > 0 {
			up.setUpperLimit(ToMilliseconds(r.upWithin))
		}
	}
	limit := ToMilliseconds(r.theoreticalFlashLatency())
	p50 := add("entry to entry, p50", r.quiet.entries, 0.5).setBaseline("the limit", limit)
	switch {
	case r.route == thirdParty:
		add("entry to entry, slowest", r.quiet.entries, 1).setUpperLimit(limit + ToMilliseconds(relayAllowance))
	case r.Bits > 0:
		add("entry to entry, slowest", r.quiet.entries, 1).setBaseline("the limit", limit).limitRatioToBaseline(r.ratio)
		if len(r.busy.entries) == 0 {
			break
		}
		add("the same beside a file", r.busy.entries, 1).setBaseline("the limit", limit).limitRatioToBaseline(r.ratio)
		b.add(fmt.Sprintf("%v: of the file meanwhile", r.lineCase), "bytes", 1, []float64{float64(r.fileBytes)})
	case r.Loss > 0 && len(previousRow.quiet.entries) > 0:
		clean := quantile(previousRow.quiet.entries, 0.95)
		add("entry to entry, p95", r.quiet.entries, 0.95).setBaseline("the same without loss",
			clean).setUpperLimit(clean + ToMilliseconds(lossAllowance))
	default:
		if r.ratio > 0 {
			p50.limitRatioToBaseline(r.ratio)
		}
		add("entry to entry, p95", r.quiet.entries, 0.95).setBaseline("the limit", limit)
	}
	if r.missed > 0 {
		note(fmt.Sprintf("an officer lost the connection %d times, "+
			"probably because the machine stalled; the times of those texts may be left out", r.missed))
	}
	if r.natsErr != nil {
		note("NATS was NOT measured: " + r.natsErr.Error())
	}
	if len(r.nats) == 0 {
		return
	}
	for _, percent := range []int{50, 95, 99} {
		q := float64(percent) / 100
		f := add(fmt.Sprint("submit to delivered, p", percent), r.quiet.heard, q).setBaseline("NATS",
			quantile(r.nats, q))
		if r.Bits > 0 {
			break // too few samples for more than the median
		}
		if r.Loss > 0 && percent > 50 {
			f.limitRatioToBaseline(1)
		}
	}
}
