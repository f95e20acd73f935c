package desks

import (
	"maps"
	"sync"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/ready"
)

// Progress notices desks that cannot take an amendment to a later suite. No desk says which suites
// it speaks. But each begins by asking for the documents that it lacks, and one that refuses a
// version asks for it again. The zero value is ready for use, and is safe for concurrent use.
type Progress struct {
	mu    sync.Mutex
	desks map[string]ready.Desk // by officer; only those of the directory in force
}

// note records an officer's request for documents.
func (p *Progress) note(s *ledger.State, officer string, r *desk.DocumentsRequest, now hotline.Time) {
	versions, d := s.Conventions(), s.Directory(s.Self())
	// A request without a version is for a full copy, and says nothing about the desk.
	if r.Convention == 0 || r.Convention > uint64(len(versions)) || d == nil {
		return
	}
	suite := versions[len(versions)-1].Suite
	if suite == versions[0].Suite {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	seen := ready.Desk{At: now}
	if versions[r.Convention-1].Suite < suite {
		if seen.Lacks = suite; p.desks[officer].Lacks == suite {
			seen.Again = true
		}
	}
	if p.desks == nil {
		p.desks = map[string]ready.Desk{}
	}
	p.desks[officer] = seen
	maps.DeleteFunc(p.desks, func(name string, _ ready.Desk) bool { return d.OfficerByName(name) == nil })
}

// Report returns the value of ready.Node.Desks.
func (p *Progress) Report() map[string]ready.Desk {
	p.mu.Lock()
	defer p.mu.Unlock()
	return maps.Clone(p.desks)
}
