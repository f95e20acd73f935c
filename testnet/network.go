package testnet

import (
	"context"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/story"
)

// The parts of a network.
type (
	Options = network.Options // the settings of a new network
	Party   = network.Party   // one party: its nodes and its officers
	Node    = network.Node    // a process that can be started, stopped, killed and frozen
	Officer = network.Officer // one officer with key and documents, as on their own machine
	Letter  = network.Letter  // a statement that an officer is about to sign
	Watch   = network.Watch   // the events that one officer has received
)

// The demonstration that [Network.Run] plays, and its report.
type (
	Story           = story.Story
	Step            = story.Step
	Report          = story.Report
	PartyLine       = story.PartyLine
	NodeLine        = story.NodeLine
	HitLine         = story.HitLine
	StatementLine   = story.StatementLine
	RungLine        = story.RungLine
	ObservationLine = story.ObservationLine
)

const (
	MaxParties  = network.MaxParties  // limits the size of a network
	Passphrase  = network.Passphrase  // opens every key file of a network
	DemoProfile = network.DemoProfile // the name of DemoTerms
	ProfileEnv  = network.ProfileEnv  // the variable that names a directory for the nodes' CPU profiles
)

// Lists of networks for the parties of a demonstration.
var (
	SampleTerritory = network.SampleTerritory // the first party's in the bundled sample feed
	FeedTerritory   = network.FeedTerritory   // the first party's in the feeds of the sensor's tests
	VictimTerritory = network.VictimTerritory // the second party's, if it has a sensor
)

// DemoTerms returns time limits of seconds instead of hours.
func DemoTerms() hotline.Terms { return network.DemoTerms() }

// DemoQuestions returns the decision questions in the demonstration's convention.
func DemoQuestions() []string { return network.DemoQuestions() }

// RunNode runs the node with the configuration file at path until a signal, or until the end of
// standard input.
func RunNode(path string) error { return network.RunNode(path) }

// Network is a set of parties under one convention. The caller must call Close.
//
// It is no alias, so that it has the methods of the story, and none but the released ones.
type Network network.Network

// New returns a network with keys, a convention signed by every party, a directory for each, and
// the configuration of every node. It starts no process.
func New(opt Options) (*Network, error) {
	w, err := network.New(opt)
	return (*Network)(w), err
}

func (w *Network) inner() *network.Network { return (*network.Network)(w) }

// Start runs every node and waits until each accepts connections.
func (w *Network) Start(ctx context.Context) error { return w.inner().Start(ctx) }

// Ready waits until every party has a leader, all its voters, and lines to all others.
func (w *Network) Ready(ctx context.Context) error { return w.inner().Ready(ctx) }

// Close ends all connections and processes and waits for them. It keeps the directory.
func (w *Network) Close() error { return w.inner().Close() }

// Failed returns a channel that receives the error of the first process to exit unexpectedly.
func (w *Network) Failed() <-chan error { return w.inner().Failed() }

// Tails returns the last lines of the log of every running node.
func (w *Network) Tails() string { return w.inner().Tails() }

// Party returns the party with this code, or nil.
func (w *Network) Party(code hotline.Party) *Party { return w.inner().Party(code) }

// Feed is the file that the second party's sensor writes, in Suricata's EVE format.
func (w *Network) Feed() string { return w.inner().Feed() }

// Cut drops all datagrams from one node to another until Mend. The network needs Options.Relay.
func (w *Network) Cut(from, to *Node) { w.inner().Cut(from, to) }

// Mend restores every connection dropped by Cut.
func (w *Network) Mend() { w.inner().Mend() }

// Run plays the story on a ready network. It fails if any fact differs from the story, or if a
// process ends.
func (w *Network) Run(ctx context.Context, s Story) (*Report, error) {
	return story.Run(ctx, w.inner(), s)
}

// Attack adds an attack from the first party's networks to the feed of the second party's sensor.
func (w *Network) Attack() error { return story.Attack(w.inner()) }

// PrepareOfficerTraining leaves a network on which a newcomer can try every task of an officer. It
// writes the log of a flood on the second party to flood.log in the network's directory. It needs
// Options.Sensor and suite 3. onStep is called after each step.
func (w *Network) PrepareOfficerTraining(ctx context.Context, demoStart time.Time, onStep func(Step)) error {
	return story.PrepareOfficerTraining(ctx, w.inner(), demoStart, onStep)
}
