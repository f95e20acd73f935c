package audit

import (
	"fmt"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
)

// maxClosings limits how many final heads of closed generations are collected from one log.
const maxClosings = 1 << 12

// generationEnd is the head at which a party's root key closed a generation of its log, by a
// directory of the next generation (CORE §7.5).
type generationEnd struct {
	size      uint64
	root      tlog.Hash
	directory uint64 // number of the directory
	holder    hotline.Party
	doubt     uint64 // about the directory's root key; see replaced_keys.go
}

// recordGenerationEnd stores the final head that a directory declares for the previous generation:
// the first one seen, and the first that differs from it.
func (c *documents) recordGenerationEnd(d *hotline.SignedDirectory, doubt uint64) {
	if d.Closed == nil {
		return
	}
	log := logID{d.Party, d.Generation - 1}
	list, x := c.closings[log], generationEnd{d.Closed.Size, tlog.Hash(d.Closed.Root), d.Number, c.self, doubt}
	switch {
	case len(list) == 0 && len(c.closings) >= maxClosings:
		c.moreClosings++
	case len(list) == 0, len(list) == 1 && !list[0].equal(&x):
		c.closings[log] = append(list, x)
	}
}

func (x *generationEnd) equal(y *generationEnd) bool { return x.size == y.size && x.root == y.root }

// describe says where the closing head was found.
func (x *generationEnd) describe() string {
	return fmt.Sprintf("directory %d, in the log of %s", x.directory, x.holder)
}

// closedGeneration holds the evidence about one closed generation.
type closedGeneration struct {
	generationEnd
	shown bool   // whether an export or a proof reaches the closing head
	at    uint64 // lowest index that contradicts the head
	text  string // describes the contradiction in English; empty if there is none
	count uint64
	// leastDoubt is the doubt (see replaced_keys.go) of the contradiction that text describes. A
	// contradiction with less doubt replaces that one.
	leastDoubt uint64
}

// compareDeclaredFinalHeads gathers the final head that directories declare for each closed log
// generation, and records a contradiction if two declarations differ.
func (c *crossCheck) compareDeclaredFinalHeads() {
	for _, j := range c.logs {
		for log, list := range j.docs.closings {
			for i := range list {
				x := &list[i]
				if f := c.closed[log]; f == nil {
					c.closed[log] = &closedGeneration{generationEnd: *x}
				} else if !f.equal(x) {
					f.recordContradiction(x.size-1, x.doubt,
						fmt.Sprintf("%s names another head of size %d", x.describe(), x.size))
				}
			}
		}
		if n := j.docs.moreClosings; n > 0 {
			j.addCaveat(unjudgedSignatures,
				"%d directories in the log of %s that close a generation: they are too many",
				n, j.Party)
		}
	}
}

func (f *closedGeneration) recordContradiction(index, doubt uint64, description string) {
	f.count++
	doubt = max(doubt, f.doubt)
	if f.text == "" || doubt < f.leastDoubt || doubt == f.leastDoubt && index < f.at {
		f.at, f.text, f.leastDoubt = index, description, doubt
	}
}

// checkAgainstGenerationEnd checks that a signature over a closed generation of a log is consistent
// with the final head that the party declared for that generation.
func (c *crossCheck) checkAgainstGenerationEnd(holderExport int, p *proof) {
	f := c.closed[p.signerLogID()]
	if f == nil || p.Kind == headProof || p.Index+1 < f.size {
		return
	}
	f.shown = true
	if at := p.Index + 1; at > f.size || p.Root != f.root {
		found := &proofInExport{uint64(holderExport), *p}
		f.recordContradiction(p.Index, c.doubtOfProof(found),
			fmt.Sprintf("it signed another head of size %d (%s)", at, c.describeProofLocation(found)))
	}
}

// reportGenerationEndConflicts compares the final heads of closed generations with the exports, and
// adds an observation for each contradiction.
func (c *crossCheck) reportGenerationEndConflicts() error {
	for _, j := range c.logs {
		f := c.closed[j.logID]
		if f == nil || j.leaves.Size < f.size {
			continue
		}
		f.shown = true
		k, err := j.leaves.At(f.size - 1)
		switch {
		case err != nil:
			return err
		case k.root != f.root:
			f.recordContradiction(f.size-1, c.doubtOfEntry(j, f.size-1), "the log that it shows has another root there")
		case j.leaves.Size > f.size:
			f.recordContradiction(f.size, c.doubtOfEntry(j, f.size),
				fmt.Sprintf("the log that it shows goes on to size %d", j.leaves.Size))
		}
	}
	for log, f := range c.closed {
		if f.count > 0 {
			c.addObservation(withDoubt(NewObservation(ClosedOtherwise, log.Party, f.at,
				"the root key of %s closed generation %d of its log at size %d (%s), but %s (%d such in all)",
				log.Party, log.Generation, f.size, f.describe(), f.text, f.count), f.leastDoubt))
			continue
		}
		if !f.shown {
			c.report.addCaveat(endsEarly, log.Party,
				"the last head of the log of %s (generation %d), which its root key closed at size %d: it lies beyond the end of everything that was given of that log",
				log.Party, log.Generation, f.size)
		}
		if given := c.longestExportSize(log); given < f.size {
			c.report.addCaveat(endsEarly, log.Party,
				"entries %d to %d of the log of %s (generation %d) are lost, or were not given: its root key closed it at size %d",
				given, f.size-1, log.Party, log.Generation, f.size)
		}
	}
	return nil
}

// longestExportSize returns the size of the longest export of a log.
func (c *crossCheck) longestExportSize(log logID) (size uint64) {
	for _, j := range c.exportsOfLog(log) {
		size = max(size, j.leaves.Size)
	}
	return size
}

// HasBegunAnew reports whether any export shows that the log of p has a second generation.
func HasBegunAnew(r *Report, p hotline.Party) bool {
	d := r.directories[p]
	return d != nil && d.Generation > 1
}
