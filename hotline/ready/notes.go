package ready

import "fmt"

// Notes is what a node knows about the room for its officers' notes (SPEC §12.6).
type Notes struct {
	Count, Limit int
	// FirstFormLimit is the number of notes beyond which every node must be newer than 0.13.
	FirstFormLimit int
	// KeepsAll is set once the group has gone beyond that number. HeldUp says which nodes keep it
	// from doing so, or is "".
	KeepsAll bool
	HeldUp   string
}

// checkNotes warns before notes are refused. A call for the duty director is a note too.
func (c *readinessChecker) checkNotes() {
	n := c.Notes
	if n.Count == 0 {
		return
	}
	reaches := func(percent, limit int) bool { return 100*n.Count >= percent*limit }
	holds := func(limit int) string { return fmt.Sprintf("the nodes hold %d notes, and take %d", n.Count, limit) }
	const update = "start every node, and install the same version on each (UPGRADING.md, Update the nodes)"

	switch {
	case n.HeldUp != "" && reaches(100, n.FirstFormLimit):
		c.addFinding(notesFull, nil, "officers cannot write notes, name owners or call the duty director: "+
			"%s until all have version 0.14 or later, but %s", holds(n.FirstFormLimit), n.HeldUp).Fix = update
	case n.HeldUp != "" && reaches(90, n.FirstFormLimit):
		c.addFinding(notesFill, nil, "%s until all have version 0.14 or later, but %s",
			holds(n.FirstFormLimit), n.HeldUp).Fix = update
	case reaches(100, n.Limit):
		c.addFinding(notesFull, nil, "officers cannot write notes, and soon cannot call the duty director: %s",
			holds(n.Limit))
	case reaches(95, n.Limit):
		c.addFinding(notesFill, nil, "%s", holds(n.Limit))
	case reaches(75, n.Limit):
		c.advice = append(c.advice, holds(n.Limit)+": "+fewerNotes)
	}
}
