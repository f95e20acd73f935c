package readiness

import (
	"fmt"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// unreportedSuite is the newest suite of the programs that report nothing about themselves.
const unreportedSuite = hotline.Suite2

// CheckSuite refuses an amendment to a suite that a node of our group is not known to speak. That
// node would refuse the entry that the others accept, and its log would part from theirs. Like
// CheckLockOut, this is no rule of the ledger (SPEC §5.1 rule 7).
func (ch *Checker) CheckSuite(raw []byte) error {
	if st, err := hotline.Parse(raw); err != nil || st.Header.Kind != hotline.KindConvention {
		return nil
	}
	var before *hotline.SignedConvention
	ch.Store.View(func(s *ledger.State) {
		// A log without our directory is being founded, by nodes that have all read these documents.
		if versions := s.Conventions(); s.Directory(s.Self()) != nil {
			before = versions[len(versions)-1]
		}
	})
	if before == nil {
		return nil
	}
	next, err := hotline.ParseConvention(raw, before)
	if err != nil || next.Suite <= max(before.Suite, unreportedSuite) {
		return nil // the caller's own check reports a bad document
	}
	nodes := ch.Poller.without(next.Suite)
	if len(nodes) == 0 {
		return nil
	}
	ch.heldBack.Store(next)
	return hotline.Refuse(hotline.CodeVersion, "version %d of the convention has suite %d, but %s: "+
		"update every node of %s, or replace one that is lost, and import the version again",
		next.Version, next.Suite, strings.Join(nodes, ", "), ch.Party)
}

// HeldBack returns an alarm text while the log lacks an amendment that CheckSuite has refused.
func (ch *Checker) HeldBack() string {
	c, held := ch.heldBack.Load(), 0
	ch.Store.View(func(s *ledger.State) { held = len(s.Conventions()) })
	if c == nil || c.Version <= uint64(held) {
		return ""
	}
	why := "every node speaks that suite now"
	if nodes := ch.Poller.without(c.Suite); len(nodes) > 0 {
		why = strings.Join(nodes, ", ")
	}
	return fmt.Sprintf("our group has not taken %s: %s", Amendment(c), why)
}

// Amendment names a version of the convention in an alarm.
func Amendment(c *hotline.SignedConvention) string {
	return fmt.Sprintf("version %d of the convention (suite %d, in force from %s)", c.Version, c.Suite,
		time.UnixMilli(int64(c.ValidFrom)).UTC().Format("2006-01-02 15:04Z"))
}

// without describes each other node of the group that is not known to speak a suite. For a silent
// node its last answer counts.
func (p *Poller) without(suite uint64) (list []string) {
	names := p.Others()
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, name := range names {
		switch x := p.nodes[name]; {
		case x == nil || !x.answered:
			list = append(list, "node "+name+" has not said which suites it speaks")
		case x.suite < suite:
			list = append(list, "node "+name+" runs an older program")
		}
	}
	return list
}
