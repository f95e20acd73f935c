// Package bench measures networks of real processes, and the floor of each figure on the same
// machine. bench.go runs the [Sections]; most have a file of their name. nats*.go run the server
// with which it compares.
package bench

import (
	"context"
	"errors"
	"fmt"
	"math"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/network"
)

// Sections names the parts of the benchmark in the order in which they run. The floor (the
// machine's baseline costs) is measured for all but "commands".
var Sections = []string{"idle", "load", "failover", "audit", "single", "restart", "age", "lines", "desk",
	"everyone", "commands"}

// Options choose the measurements. A zero number means the default.
type Options struct {
	// Dir holds the networks; it must be empty or not exist. Measurements of the disk concern the
	// disk under Dir.
	Dir string
	// Repeats is how often each measurement is repeated, default 3. The report has the median,
	// minimum and maximum.
	Repeats int
	// Only names the sections to run, of Sections; empty: all but age, lines, desk, everyone and
	// commands. "lines:TEXT" and "commands:TEXT" run those rows whose names contain TEXT.
	Only []string
	// Entries lists the log lengths for the section "age"; empty: 600,000 and 6,000,000.
	Entries []uint64
	// Programs is the directory that holds the programs for the sections "age", "desk", "everyone"
	// and "commands". If it is empty, they are built from source.
	Programs string
	// Shape names the kind of history for the section "commands"; empty: "usual".
	Shape string
	// Histories is a directory that keeps those histories for later runs; empty: none is kept.
	Histories string
	// Quick shrinks every count so that the benchmark takes seconds. The results are meaningless.
	Quick bool
	// Program is the command that runs a node, as in Options. It must also call RunEcho or RunBare
	// if its last argument is EchoRole or BareRole.
	Program []string
	// Tell, if not nil, receives a line of progress for each step.
	Tell func(string)
}

// Report is the result of one run of the bench on one machine.
type Report struct {
	Began   time.Time `json:"began"`
	Seconds float64   `json:"seconds"` // length of the run
	Go      string    `json:"go"`      // the Go version
	System  string    `json:"system"`  // operating system and architecture
	Cores   int       `json:"cores"`   // CPU cores available to the programs
	// Load is the system's load average in the minute before the run, or -1 if it is unknown.
	Load    float64 `json:"load"`
	Repeats int     `json:"repeats"`
	Quick   bool    `json:"quick"`
	// Statement is the size in bytes of one signed and sealed statement, or 0 if none was sent.
	Statement int `json:"statement_bytes"`
	// Figures are the results in order of measurement, starting with the machine's baseline costs.
	Figures []Figure `json:"figures"`
	// Commands are the results of the section "commands".
	Commands []CommandCost `json:"commands,omitempty"`
	// Notes are caveats about the results.
	Notes []string `json:"notes"`
}

// Figure is one benchmark result. Median, Min and Max are taken over the repeats, except for
// failover, where they are over single measurements.
type Figure struct {
	Name    string  `json:"name"`
	Unit    string  `json:"unit"` // us, ms, MiB, bytes, entries, 1/s, or % of one core
	Median  float64 `json:"median"`
	Min     float64 `json:"min"`
	Max     float64 `json:"max"`
	Samples int     `json:"samples"` // single measurements behind one value of the figure
	// Floor is the best value possible on this machine, measured in the same run and unit; On says
	// what it consists of. Ratio is median over floor, or the inverse if higher is better. All are
	// absent if there is no floor.
	Floor float64 `json:"floor,omitempty"`
	On    string  `json:"on,omitempty"`
	Ratio float64 `json:"ratio,omitempty"`
	// Promise is a limit that an earlier release set for this result, or nil. The project no longer
	// works towards these limits, so the table leaves them out. They stay for scripts.
	Promise *Promise `json:"promise,omitempty"`
}

// Promise is a performance target for a result. Kept reports whether it was met.
type Promise struct {
	Of   string  `json:"of"` // what is compared: "ratio" or "median"
	Most float64 `json:"at_most,omitempty"`
	// Least is the lower limit, which is used instead of Most for results where higher is better.
	Least float64 `json:"at_least,omitempty"`
	Kept  bool    `json:"kept"`
}

// counts holds the sizes of one run.
type counts struct {
	syncs, signatures, trips int           // samples for the baseline measurements
	idle                     time.Duration // how long idle nodes are observed
	// how many statements the load test sends one at a time, and maxOutstanding at a time
	alone, crowd int
	small, large uint64 // sizes, in entries, of the logs used to measure restarts
	failovers    int
	atDesk       int      // statements that a desk sends to each node of its group
	receivers    int      // of a warning to everyone
	aged         []uint64 // sizes, in entries, of the logs used to measure ageing
}

// maxOutstanding is the number of statements in flight in the throughput test.
const maxOutstanding = 256

// Statements without an acknowledgement stay in the sender's outbox, so the counts stay below
// hotline.MaxOutbox less hotline.FlashReserve.
var (
	fullCounts = counts{syncs: 1500, signatures: 4000, trips: 4000, idle: 10 * time.Second,
		alone: 200, crowd: 1536, small: 1000, large: 100_000, failovers: 30, atDesk: 30,
		receivers: 192, aged: []uint64{600_000, 6_000_000}}
	quickCounts = counts{syncs: 20, signatures: 20, trips: 20, idle: 300 * time.Millisecond,
		alone: 4, crowd: 24, small: 60, large: 200, failovers: 1, atDesk: 2,
		receivers: hotline.MaxAddressees + 2, aged: []uint64{minAged}}
)

// runner is the state of one call of Run.
type runner struct {
	opt    Options
	count  counts
	report *Report
	floor  map[string]float64 // medians of the baseline measurements, by name
	// bare is the median latency in µs of one message over Raft and QUIC alone, and bareRate their
	// messages a second under load. Both are 0 if they were not measured.
	bare, bareRate float64

	exported exportedLog // set by exportForAudit
}

// Run measures this machine's baseline costs, then networks of real processes. An error means
// that a measurement failed; a slow result is not an error.
func Run(ctx context.Context, opt Options) (*Report, error) {
	if opt.Repeats <= 0 {
		opt.Repeats = 3
	}
	for _, name := range opt.Only {
		namesRows := len(selectLineCases([]string{name}))+len(selectCommands([]string{name})) > 0
		if !slices.Contains(Sections, name) && !namesRows {
			return nil, fmt.Errorf("%q is no section of the bench: choose of %v", name, Sections)
		}
	}
	if i := slices.IndexFunc(opt.Entries, func(n uint64) bool { return n < minAged || n > maxAged }); i >= 0 {
		return nil, fmt.Errorf("a log of %d entries: choose %d to %d", opt.Entries[i], minAged, maxAged)
	}
	dir, err := network.EnsureEmptyDir(opt.Dir)
	if err != nil {
		return nil, err
	}
	opt.Dir = dir
	if opt.Tell == nil {
		opt.Tell = func(string) {}
	}
	if opt.Program, err = network.NodeProgram(opt.Program); err != nil {
		return nil, err
	}
	b := &runner{opt: opt, count: fullCounts, floor: map[string]float64{},
		report: &Report{Began: time.Now(), Go: runtime.Version(),
			System: runtime.GOOS + "/" + runtime.GOARCH, Cores: runtime.GOMAXPROCS(0), Load: loadAverage(),
			Repeats: opt.Repeats, Quick: opt.Quick, Notes: slices.Clone(commonNotes)}}
	if opt.Quick {
		b.count = quickCounts
	}
	steps := []func(context.Context) error{b.measureUnavoidableCosts, b.measureBaselineGroups,
		b.measureThreeNodeGroups,
		b.measureSingleNodeGroups, b.measureRestart, b.measureAgedLogs, b.measureLines, b.measureDesks,
		b.measureEveryone, b.measureCommands}
	needsFloor := func(section string) bool { return !strings.HasPrefix(section, "commands") }
	if len(opt.Only) > 0 && !slices.ContainsFunc(opt.Only, needsFloor) {
		steps = steps[len(steps)-1:]
		b.report.Notes = nil
	}
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return nil, err
		}
	}
	b.report.Seconds = time.Since(b.report.Began).Seconds()
	return b.report, nil
}

// commonNotes are the caveats that apply to every run.
var commonNotes = []string{
	"all nodes and the officers' machines share the cores, the disk and the loopback of one machine",
	"load: texts of changing precedence from officers of XA to XB, signed and sealed beforehand, handed to XA's leader; XB's liaison officers acknowledge them between the measurements",
	"load: limits.peer_rate and peer_burst stand at their highest, since the shipped limit of 200 frames a second would be what is measured",
	"a statement is accepted when the officer hears of its index in XA's log, and settled when the officer hears that XB's receipt is verified and committed there",
	"wire: everything that crossed the loopback of this machine, requests of officers and traffic inside the groups included",
	"disk: wchar is what the nodes wrote to files, write_bytes the pages that this dirtied; the latter is 0 where files are in memory",
	"submit to settled: the floor counts round trips as one busy process makes them with itself; the figure below it counts those of two processes that sleep in between, as nodes and officers' machines do",
	"Raft and QUIC alone: the same way between six processes with this project's replica, in messages as large, without signatures, decisions, and files but Raft's; the floor beside it is that of \"submit to settled\", signatures included",
	"restart: a group of one whose log was made in this process: ladders of its authority, 3 minutes apart, with the clock entries that this needs; the last commands are in the Raft log, as many as a node keeps; a group of one leads only after an election time-out, of 400 to 800 ms by chance",
	"failover: groups with the shipped heartbeat and election of 400 ms; requests go to a node that lives on",
}

// shouldRun reports whether one of the named sections must run.
func (b *runner) shouldRun(names ...string) bool {
	return len(b.opt.Only) == 0 ||
		slices.ContainsFunc(names, func(n string) bool { return slices.Contains(b.opt.Only, n) })
}

func (b *runner) logf(format string, args ...any) { b.opt.Tell(fmt.Sprintf(format, args...)) }

// add adds a figure to the report and returns it.
func (b *runner) add(name, unit string, samplesPerValue int, values []float64) *Figure {
	f := Figure{Name: name, Unit: unit, Samples: samplesPerValue, Median: quantile(values, 0.5),
		Min: slices.Min(values), Max: slices.Max(values)}
	b.report.Figures = append(b.report.Figures, f)
	return &b.report.Figures[len(b.report.Figures)-1]
}

const memoryAtStart = "this program before it does anything"

// addMemoryFigure adds a figure in MiB, whose baseline is the memory of a program that has just
// started.
func (b *runner) addMemoryFigure(name string, mebibytes []float64) *Figure {
	return b.add(name, "MiB", 1, mebibytes).setBaseline(memoryAtStart, b.floor["memory"])
}

// setBaseline sets the baseline with which a result is compared.
func (f *Figure) setBaseline(description string, baseline float64) *Figure {
	f.On, f.Floor, f.Ratio = description, baseline, f.Median/baseline
	return f
}

// compareWithMaximum sets the machine's maximum as the baseline of a result for which higher is
// better.
func (f *Figure) compareWithMaximum(description string, bestPossible float64) *Figure {
	f.On, f.Floor, f.Ratio = description, bestPossible, bestPossible/f.Median
	return f
}

func (f *Figure) limitRatioToBaseline(maxRatio float64) {
	f.Promise = &Promise{Of: "ratio", Most: maxRatio, Kept: f.Ratio <= maxRatio}
}

// setUpperLimit is for results that timers decide, or whose floor is zero.
func (f *Figure) setUpperLimit(most float64) {
	f.Promise = &Promise{Of: "median", Most: most, Kept: f.Median <= most}
}

// quantile returns the q-quantile of values by the nearest-rank method.
func quantile(values []float64, q float64) float64 {
	s := slices.Sorted(slices.Values(values))
	return s[max(0, min(len(s)-1, int(math.Ceil(q*float64(len(s))))-1))]
}

func toMicroseconds(d time.Duration) float64 { return float64(d.Nanoseconds()) / 1e3 }
func ToMilliseconds(d time.Duration) float64 { return float64(d.Nanoseconds()) / 1e6 }

// withNetwork starts two parties with the settings of useProductionSettings, calls measure, and
// closes the network.
func (b *runner) withNetwork(ctx context.Context, name string, nodes int,
	measure func(context.Context, *network.Network) error) error {
	w, err := network.New(network.Options{Dir: filepath.Join(b.opt.Dir, name), Parties: 2, Nodes: nodes,
		Terms: TermsWithoutAutomaticTraffic(), Program: b.opt.Program, Tune: useProductionSettings})
	if err != nil {
		return err
	}
	if err = w.StartAndAwaitReady(ctx); err == nil {
		err = w.RunWhileNodesUp(ctx, func(ctx context.Context) error { return measure(ctx, w) })
	}
	return w.CloseAndAttachLogTails(err)
}

// useProductionSettings gives a node the default group settings of hotlined, and the highest rate
// limit for peers.
func useProductionSettings(c *config.Config) {
	c.Group = config.Default().Group
	c.Limits = config.Limits{PeerRate: config.MaxPeerRate, PeerBurst: config.MaxPeerBurst}
}

// measureThreeNodeGroups measures two groups of three nodes.
func (b *runner) measureThreeNodeGroups(ctx context.Context) error {
	if !b.shouldRun("idle", "load", "failover", "audit") {
		return nil
	}
	b.logf("two parties of three nodes")
	if err := b.withNetwork(ctx, "groups", 3, b.runSelectedSections); err != nil || !b.shouldRun("audit") {
		return err
	}
	if err := b.measureAudit(ctx); err != nil {
		return fmt.Errorf("audit: %w", err)
	}
	return nil
}

// runSelectedSections runs the measurements in two groups of three nodes.
func (b *runner) runSelectedSections(ctx context.Context, w *network.Network) error {
	if b.shouldRun("idle") {
		if err := b.measureIdle(ctx, w); err != nil {
			return fmt.Errorf("idle: %w", err)
		}
	}
	if b.shouldRun("load", "audit") {
		if err := b.measureLatencyAndThroughput(ctx, w, "3+3", floorOfGroups); err != nil {
			return fmt.Errorf("load: %w", err)
		}
	}
	if b.shouldRun("audit") {
		if err := b.exportForAudit(ctx, w.Parties[1]); err != nil {
			return fmt.Errorf("audit: %w", err)
		}
	}
	if b.shouldRun("failover") {
		if err := b.measureFailover(ctx, w); err != nil {
			return fmt.Errorf("failover: %w", err)
		}
	}
	return nil
}

// measureSingleNodeGroups measures two groups of one node.
func (b *runner) measureSingleNodeGroups(ctx context.Context) error {
	if !b.shouldRun("single") {
		return nil
	}
	b.logf("two parties of one node")
	return b.withNetwork(ctx, "singles", 1, func(ctx context.Context, w *network.Network) error {
		if err := b.measureLatencyAndThroughput(ctx, w, "1+1", floorOfSingles); err != nil {
			return fmt.Errorf("load of single nodes: %w", err)
		}
		return nil
	})
}

// measureIdle adds the memory and processor time of nodes without work to the report.
func (b *runner) measureIdle(ctx context.Context, w *network.Network) error {
	b.logf("idle nodes")
	var memory, processor []float64
	for range b.opt.Repeats {
		before, err := resourceUsageByNode(w)
		if err != nil {
			return err
		}
		if !timing.Sleep(ctx, b.count.idle) {
			return context.Cause(ctx)
		}
		after, err := resourceUsageByNode(w)
		if err != nil {
			return err
		}
		most, spent := 0.0, 0.0
		for name, u := range after {
			most = max(most, toMebibytes(u.resident))
			spent = max(spent, 100*(u.processor-before[name].processor).Seconds()/b.count.idle.Seconds())
		}
		memory, processor = append(memory, most), append(processor, spent)
	}
	b.addMemoryFigure("memory of an idle node", memory).limitRatioToBaseline(1.2)
	b.add("processor time of an idle node", "% of a core", 1, processor).setUpperLimit(1)
	return nil
}

func toMebibytes(n int64) float64 { return float64(n) / (1 << 20) }

// usage is the resource usage of one process since it started, from proc(5).
type usage struct {
	processor time.Duration // CPU time of all threads, in user and kernel mode
	resident  int64         // current resident memory, in bytes
	peak      int64         // highest memory so far, in bytes
	read      int64         // bytes read from files and pipes
	wrote     int64         // bytes written to files, pipes and terminals
	dirtied   int64         // bytes of dirtied pages that the disk must write
}

// resourceUsageByNode returns the resource usage of every running node, by name.
func resourceUsageByNode(w *network.Network) (map[string]usage, error) {
	all := map[string]usage{}
	for _, n := range w.Nodes() {
		if pid := n.PID(); pid != 0 {
			u, err := readProcessUsage(pid)
			if err != nil {
				return nil, fmt.Errorf("node %s: %w", n.Name, err)
			}
			all[n.Name] = u
		}
	}
	return all, nil
}

// processorTimes returns the processor time that each process spends while work runs, in
// milliseconds. After an error the values mean nothing.
func processorTimes(work func() error, pids ...int) ([]float64, error) {
	spent := make([]float64, len(pids))
	add := func(sign float64) error {
		for i, pid := range pids {
			u, err := readProcessUsage(pid)
			if err != nil {
				return err
			}
			spent[i] += sign * ToMilliseconds(u.processor)
		}
		return nil
	}
	return spent, errors.Join(add(-1), work(), add(1))
}

// runCommand runs the program hotline as this officer, and returns its output and processor time.
func runCommand(ctx context.Context, o *network.Officer, program string,
	args ...string) (out []byte, millis float64, err error) {
	cmd := exec.CommandContext(ctx, program, append([]string{"--home", o.Home}, args...)...)
	var complaints strings.Builder
	cmd.Stderr = &complaints
	if out, err = cmd.Output(); err != nil {
		return nil, 0, fmt.Errorf("hotline %s: %w: %s", strings.Join(args, " "), err, &complaints)
	}
	return out, ToMilliseconds(cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()), nil
}
