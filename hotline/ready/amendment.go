package ready

import (
	"fmt"
	"strings"

	"example.org/hotline/hotline"
)

// Amendment is a version of the convention that has arrived lately, or is not in force yet. It
// leads to advice and not to a finding, because monitors treat every finding as a fault.
type Amendment struct {
	Version   uint64
	ValidFrom hotline.Time
	Arrived   hotline.Time // when our log took it; 0 if that is long ago, or the log began with it
	Changes   []string     // in English
	// ReplacesOurRoot is set if it names a root key for us that our former key has not signed for.
	ReplacesOurRoot bool
	// Urgent is set if we have not signed it, and it changes our rights or leaves us little time.
	Urgent bool
	// RaisesSuiteTo is its suite, if that is later than the one before; otherwise 0.
	RaisesSuiteTo uint64
}

// Desk is what a node has learnt from an officer's last request for documents.
type Desk struct {
	At hotline.Time `json:"at"`
	// Lacks is the suite of the newest convention, if the desk held no version with it.
	Lacks uint64 `json:"lacks,omitempty"`
	// Again is set if the node had sent that version before, so the desk has refused it.
	Again bool `json:"again,omitempty"`
}

// lastRequestOf returns the newest request of an officer that any node has seen.
func (c *readinessChecker) lastRequestOf(officer string) (last Desk) {
	for _, n := range c.Nodes {
		if d := n.Desks[officer]; d.At > last.At {
			last = d
		}
	}
	return last
}

// checkDesks reports the officers whose programs refuse the convention's newest suite.
func (c *readinessChecker) checkDesks() {
	var stopped []string
	var suite uint64
	var working []hotline.Officer
	for _, o := range c.Directory.Officers {
		if d := c.lastRequestOf(o.Name); d.Again && isOfficerActive(&o, c.Now) {
			stopped, suite = append(stopped, o.Name), max(suite, d.Lacks)
		} else {
			working = append(working, o)
		}
	}
	if len(stopped) == 0 {
		return
	}
	f := c.addFinding(DeskOutdated, stopped, "the desks of %s have stopped: they do not take the amendment to suite %d",
		joinNames(stopped), suite)
	if lost := c.urgentTasksLostWithOnly(working); len(lost) > 0 {
		f.Severity, f.Text = Broken, f.Text+", so nobody can "+lost[0].what
	}
}

// describeUntriedDesks returns advice about the desks that are not known to work under a suite.
func (c *readinessChecker) describeUntriedDesks(a Amendment) (advice []string) {
	if a.RaisesSuiteTo == 0 || c.Directory == nil {
		return nil
	}
	var untried []string
	for _, o := range c.Directory.Officers {
		// A reporter gets no documents.
		if d := c.lastRequestOf(o.Name); (d.At == 0 || d.Lacks != 0) && !d.Again && isOfficerActive(&o, c.Now) &&
			!o.Has(hotline.Reporter) {
			untried = append(untried, o.Name)
		}
	}
	if len(untried) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("a desk whose program lacks suite %d has stopped already, and those of %s have not "+
		"been seen to work: have each run hotline status twice", a.RaisesSuiteTo, joinNames(untried))}
}

// maxAmendments and maxChangeText limit the amendments in a report and the bytes of each, so that
// the report fits one desk message.
const (
	maxAmendments = 8
	maxChangeText = 2000
)

// checkTakesPart reports that our party has yet to join, has left, or will leave soon.
func (c *readinessChecker) checkTakesPart() {
	switch {
	case c.JoinsAt != 0:
		c.addFinding(notJoined, nil, "we take part only from %s: until then we cannot warn, and cannot be warned",
			formatDate(c.JoinsAt))
	case c.hasLeft():
		c.addFinding(partyLeft, nil, "the convention has not listed us since %s: we cannot warn, and cannot be warned",
			formatDate(c.LeftAt))
	case c.LeftAt != 0 && c.LeftAt <= c.Now+horizon:
		f := c.addFinding(partyLeaving, nil, "an amendment removes us from the convention on %s: "+
			"after that we cannot warn, and cannot be warned", formatDate(c.LeftAt))
		f.Date = c.LeftAt
	}
}

func (c *readinessChecker) hasLeft() bool { return c.LeftAt != 0 && c.LeftAt <= c.Now }

// checkRootKey reports an amendment that has replaced our root key, until we sign with the new one.
func (c *readinessChecker) checkRootKey() {
	if c.RootReplacedBy != 0 {
		c.addFinding(RootKeyReplaced, nil, "version %d of the convention names a new root key for us without our former "+
			"key, as after a loss, and we have published no directory with it; whoever holds that key speaks for us",
			c.RootReplacedBy)
	}
}

// describeAmendments returns advice to read each amendment. An amendment is no fault, so it is no
// finding.
func (c *readinessChecker) describeAmendments() (list []string) {
	const read = "the authority should read it with hotline documents"
	earlier := max(0, len(c.Amendments)-maxAmendments)
	if earlier > 0 {
		list = append(list, fmt.Sprintf("%d more amendments came before those below; %s", earlier, read))
	}
	for _, a := range c.Amendments[earlier:] {
		text := strings.Join(a.Changes, " ")
		if len(text) > maxChangeText {
			text = strings.ToValidUTF8(text[:maxChangeText], "") + "…"
		}
		list = append(list, fmt.Sprintf("version %d of the convention is in force from %s; %s. %s", a.Version,
			formatDate(a.ValidFrom), read, text))
		list = append(list, c.describeUntriedDesks(a)...)
	}
	return list
}
