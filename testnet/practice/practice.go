// Package practice leads a new officer through five tasks at one desk. Start at [Open].
//
// The officer keeps the watch of XA in a test network of two parties. Programs play everybody else
// (robots.go). How far the officer has come is read from XA's log alone (progress.go), so a reload,
// a wrong step or another order cannot confuse it. From that follow the hints (hints.go), which
// a script shows above each page of the desk (coach.go).
package practice

import (
	"context"
	"fmt"
	"sync/atomic"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/ops/officer"
	"example.org/hotline/testnet/network"
	"example.org/hotline/testnet/story"
)

// Practice is the course of one officer. The caller must call Close.
type Practice struct {
	xa, xb    *network.Party
	observer  *officer.Session // reads XA's log and drafts
	neighbour *officer.Session // XB's liaison
	successor string           // to whom the desk proposes to hand over

	// begunIn is the officer's language when they chose to begin, or nil until then.
	begunIn atomic.Pointer[codebook.Language]
}

// NetworkOptions returns the options of a network for practice, without a directory.
func NetworkOptions() network.Options {
	return network.WithWatchOfficer(network.Options{Parties: 2, Nodes: 1, Terms: story.PracticeTerms(),
		Suite: hotline.MaxSuite, Territory: network.SampleTerritory, Sensor: true})
}

// Open prepares a running network that was made with [NetworkOptions].
func Open(ctx context.Context, w *network.Network) (*Practice, error) {
	if err := story.IntroduceParties(ctx, w); err != nil {
		return nil, err
	}
	p := &Practice{xa: w.Parties[0], xb: w.Parties[1]}
	var err error
	if p.successor, err = firstSuccessor(ctx, p.Officer()); err != nil {
		return nil, err
	}
	if p.observer, err = network.OpenSession(ctx, p.xa.Officer("R1")); err != nil {
		return nil, err
	}
	if p.neighbour, err = network.OpenSession(ctx, p.xb.Officer("L1")); err != nil {
		p.observer.Close()
		return nil, err
	}
	return p, nil
}

func firstSuccessor(ctx context.Context, o *network.Officer) (string, error) {
	s, err := network.OpenSession(ctx, o)
	if err != nil {
		return "", err
	}
	defer s.Close()

	successors := s.Profile().Successors()
	if len(successors) == 0 {
		return "", fmt.Errorf("nobody can take over from %s", o.Name)
	}
	return successors[0].Answer, nil
}

// Officer returns the post of whoever practises.
func (p *Practice) Officer() *network.Officer { return p.xa.Officer("O1") }

// Close ends the programs' sessions.
func (p *Practice) Close() {
	p.observer.Close()
	p.neighbour.Close()
}
