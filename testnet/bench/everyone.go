package bench

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/testnet/network"
)

const everyoneNote = "everyone: the sender is the real hotline program, with keys that open at once, and one node; the " +
	"receivers verify and receipt in the process of the bench, without ledger or disk, on the sender's cores; a " +
	"receipt counts when the sender has committed it; half of the dead parties are silent, and half have hung up"

// everyoneBench times a FLASH of one real party to all others.
type everyoneBench struct {
	*runner
	sender    *network.Party
	receivers *receivers
	program   string
	warnings  int
}

// shares is the cost of one command and of the deliveries that it causes, in milliseconds.
type shares struct {
	elapsed                  float64
	command, node, receivers float64 // processor time
}

// warningCost is the cost of the two officers' acts.
type warningCost struct {
	draft, release shares
	spread         float64 // from the first arrival to the last receipt
}

// measureEveryone runs only when it is named, because it builds the officers' program.
func (b *runner) measureEveryone(ctx context.Context) error {
	if !slices.Contains(b.opt.Only, "everyone") {
		return nil
	}
	b.report.Notes = append(b.report.Notes, everyoneNote)
	programs, err := b.buildPrograms(ctx)
	if err != nil {
		return err
	}
	b.logf("a convention of %d parties", b.count.receivers+1)
	others, err := newReceivers(b.count.receivers)
	if err != nil {
		return err
	}
	defer others.close()
	w, err := network.New(network.WithGuests(others.guests(),
		network.Options{Dir: filepath.Join(b.opt.Dir, "everyone"), Parties: 1, Nodes: 1, Suite: hotline.MaxSuite,
			Terms: TermsWithoutAutomaticTraffic(), Program: b.opt.Program, Tune: useProductionSettings}))
	if err != nil {
		return err
	}
	e := &everyoneBench{runner: b, sender: w.Parties[0], receivers: others, program: filepath.Join(programs, "hotline")}
	if err = errors.Join(others.serve(w.Documents), w.Start(ctx)); err == nil {
		err = w.RunWhileNodesUp(ctx, e.run)
	}
	return w.CloseAndAttachLogTails(err)
}

func (e *everyoneBench) run(ctx context.Context) (err error) {
	e.logf("the sender offers its documents to everyone")
	if err := e.receivers.awaitDocuments(ctx); err != nil {
		return err
	}
	floor, err := e.openWarningFloor(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, floor.close()) }()
	// The first round only warms the caches. Warnings and floors take turns, so that both meet the
	// machine at the same speed.
	all, floors := make([]warningCost, 1+e.opt.Repeats), make([]floorCost, 1+e.opt.Repeats)
	for i := range all {
		if all[i], err = e.warn(ctx, e.count.receivers); err != nil {
			return err
		}
		if floors[i], err = floor.measure(ctx, e.receivers.delivery.Load()); err != nil {
			return fmt.Errorf("floor: %w", err)
		}
	}
	dead, some := e.count.receivers/10, make([]warningCost, e.opt.Repeats)
	e.receivers.kill(dead)
	for i := range some {
		if some[i], err = e.warn(ctx, e.count.receivers-dead); err != nil {
			return fmt.Errorf("with %d dead parties: %w", dead, err)
		}
	}
	e.addResults(all[1:], some, floors[1:])
	return nil
}

// warn has an operator draft a FLASH to all, and a releaser send it, with one command each.
func (e *everyoneBench) warn(ctx context.Context, alive int) (c warningCost, err error) {
	e.warnings++
	e.logf("warning %d, to %d living parties", e.warnings, alive)
	line := fmt.Sprintf("%s --to all --text Worm-%d", flashWarning, e.warnings)
	var out []byte
	if out, c.draft, err = e.timeCommand(ctx, "O1", line, func() error { return nil }); err != nil {
		return c, err
	}
	auditor := e.sender.Officer("U1")
	size, err := awaitLogSize(ctx, auditor, 0)
	if err != nil {
		return c, err
	}
	e.receivers.arrived.Store(nil)
	_, c.release, err = e.timeCommand(ctx, "R1", "release --yes "+draftedAlert(out), func() error {
		if err := e.receivers.awaitAlert(ctx, e.warnings, alive); err != nil {
			return err
		}
		_, err := awaitLogSize(ctx, auditor, size+uint64(statementsFor(e.count.receivers)+alive))
		c.spread = ToMilliseconds(time.Since(*e.receivers.arrived.Load()))
		return err
	})
	return c, err
}

func statementsFor(parties int) int {
	return (parties + hotline.MaxAddressees - 1) / hotline.MaxAddressees
}

// awaitLogSize returns the size of the officer's log once it has at least so many entries. The
// first event of a watch tells it at almost no cost to the node, unlike a status with hundreds of
// lines.
func awaitLogSize(ctx context.Context, o *network.Officer, least uint64) (size uint64, err error) {
	err = network.PollEvery(ctx, answerPause, fmt.Sprintf("the log has %d entries", least), func() error {
		err := o.Stream(ctx, &desk.Request{Watch: &desk.WatchRequest{}}, func(r *desk.Reply) error {
			if r.Event != nil {
				size = r.Event.Index
			}
			return fmt.Errorf("it has %d", size) // ends the watch
		})
		if size < max(least, 1) {
			return err
		}
		return nil
	})
	return size, err
}

// flashWarning is the command that drafts a FLASH alert, without addressees and text.
const flashWarning = "warn --yes --json --precedence FLASH --answer yes,yes,yes,yes " +
	"--nature attack --category other --relation origin --state ongoing"

// draftedAlert returns the id of the alert in the output of flashWarning, or "".
func draftedAlert(out []byte) string {
	var warned struct{ Statements []struct{ ID string } }
	if json.Unmarshal(out, &warned) != nil || len(warned.Statements) == 0 {
		return ""
	}
	return warned.Statements[len(warned.Statements)-1].ID
}

// timeCommand runs an officer's command, and then await.
func (e *everyoneBench) timeCommand(ctx context.Context, post, line string, await func() error) (out []byte, s shares, err error) {
	defer timing.Sleep(ctx, e.count.idle/10) // so that the next measurement finds the node at rest
	spent, err := processorTimes(func() (err error) {
		began := time.Now()
		if out, s.command, err = runCommand(ctx, e.sender.Officer(post), e.program,
			strings.Fields(line)...); err != nil {
			return err
		}
		err = await()
		s.elapsed = ToMilliseconds(time.Since(began))
		return err
	}, e.sender.Nodes[0].PID(), os.Getpid())
	s.node, s.receivers = spent[0], spent[1]
	return out, s, err
}

func column[T any](rows []T, value func(T) float64) (values []float64) {
	for _, row := range rows {
		values = append(values, value(row))
	}
	return values
}

func (e *everyoneBench) addResults(all, withDead []warningCost, floors []floorCost) {
	e.report.Statement = len(e.receivers.delivery.Load().Deliver.Statement)
	add := func(name string, values []float64) *Figure { return e.add("everyone: "+name, "ms", 1, values) }
	const on = "its signatures, sealing, syncs and packets alone"
	addAct := func(name string, costs []shares, floors []float64) *Figure {
		add(name+", processor time of the command", column(costs, func(s shares) float64 { return s.command }))
		add(name+", processor time of the node", column(costs, func(s shares) float64 { return s.node }))
		return add(name+", processor time of the sender", column(costs, func(s shares) float64 { return s.command + s.node })).
			setBaseline(on, quantile(floors, 0.5))
	}
	var drafts, releases []shares
	for _, c := range all {
		drafts, releases = append(drafts, c.draft), append(releases, c.release)
	}
	addAct("draft", drafts, column(floors, func(f floorCost) float64 { return f.draft })).limitRatioToBaseline(2)
	addAct("release", releases, column(floors, func(f floorCost) float64 { return f.release })).limitRatioToBaseline(2)
	add("release, processor time of all receivers", column(releases, func(s shares) float64 { return s.receivers }))
	elapsed := func(c warningCost) float64 { return c.release.elapsed }
	add("release to the last receipt", column(all, elapsed))
	add("release to the last receipt, a tenth dead", column(withDead, elapsed))
	// A later release first compares its alert with more earlier ones, so only the rest is
	// comparable.
	spread := func(c warningCost) float64 { return c.spread }
	alive := add("first arrival to the last receipt", column(all, spread)).Median
	add("first arrival to the last receipt, a tenth dead", column(withDead, spread)).
		setBaseline("the same with all alive", alive).limitRatioToBaseline(1.2)
}
