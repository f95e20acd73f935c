package testnet

import (
	"context"

	"example.org/hotline/testnet/bench"
	"example.org/hotline/testnet/conform"
	"example.org/hotline/testnet/departures"
	"example.org/hotline/testnet/faults"
	"example.org/hotline/testnet/lifetime"
	"example.org/hotline/testnet/partner"
)

// The runs that make their own parties, for the verbs of cmd/testnet.
type (
	BenchOptions = bench.Options // choose the measurements of Bench
	BenchReport  = bench.Report  // the result of Bench
	BenchFigure  = bench.Figure  // one measurement
	BenchPromise = bench.Promise // the target for a measurement

	Fault    = faults.Fault // a guarantee, and the faults under which it must hold
	FaultRun = faults.Run   // the settings of one trial of a Fault

	Departure    = departures.Departure // a violation of the protocol, and what the auditor must see
	DepartureRun = departures.Run       // the settings of one trial of a Departure

	Lifetime    = lifetime.Lifetime // plays the technician's jobs
	Partner     = partner.Partner   // a party with which the people of a new party practise
	Conformance = conform.Tester    // tests another implementation of the protocol
)

var (
	BenchSections = bench.Sections     // the parts of the benchmark, in their order
	Faults        = faults.All         // all fault-injection tests
	Departures    = departures.All     // all simulated violations of the protocol
	Control       = departures.Control // the scenario of the Departures without a violation
)

// The arguments that tell BenchOptions.Program to call RunEcho or RunBare instead of RunNode.
const (
	EchoRole = bench.EchoRole
	BareRole = bench.BareRole
)

// Bench measures this machine's baseline costs, then networks of real processes. An error means
// that a measurement failed; a missed target is not an error.
func Bench(ctx context.Context, opt BenchOptions) (*BenchReport, error) { return bench.Run(ctx, opt) }

// RunEcho runs the answering side of the benchmark's round trips until its standard input ends.
func RunEcho(addr string) error { return bench.RunEcho(addr) }

// RunBare runs one process of the benchmark's bare group until its standard input ends.
func RunBare(addr string) error { return bench.RunBare(addr) }

// BuildDeparting builds the daemon with all violations into daemonOutputDir and returns its path.
// It needs the go command and the sources of this module, and does not change them.
func BuildDeparting(ctx context.Context, daemonOutputDir string) (string, error) {
	return departures.Build(ctx, daemonOutputDir)
}
