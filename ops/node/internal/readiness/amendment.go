package readiness

import (
	"fmt"
	"strings"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
)

// unreportedSuite is the suite assumed for a node whose release is too old to send a readiness
// report.
const unreportedSuite = hotline.Suite2

// CheckNodesSupportSuite refuses an amendment to a suite that some node of our group is not known
// to support. That node would refuse an entry that the others accept, and its log would diverge.
// The check runs outside the ledger (SPEC §5.1 rule 7).
func (ch *Checker) CheckNodesSupportSuite(raw []byte) error {
	if st, err := hotline.Parse(raw); err != nil || st.Header.Kind != hotline.KindConvention {
		return nil
	}
	var before *hotline.SignedConvention
	ch.Store.View(func(s *ledger.State) {
		// Skip the check while the log lacks our directory: the group is being founded, and all its
		// nodes have already read the documents.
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
	nodes := ch.Poller.describeNodesLackingSuite(next.Suite)
	if len(nodes) == 0 {
		return nil
	}
	ch.heldBack.Store(next)
	return hotline.Refuse(hotline.CodeVersion, "version %d of the convention has suite %d, but %s: "+
		"update every node of %s, or replace one that is lost, and import the version again",
		next.Version, next.Suite, strings.Join(nodes, ", "), ch.Docs.Party)
}

// BlockedAmendmentAlarm returns an alarm text while the log lacks an amendment that
// CheckNodesSupportSuite has refused.
func (ch *Checker) BlockedAmendmentAlarm() string {
	c := ch.heldBack.Load()
	if c == nil || c.Version <= uint64(len(ch.Docs.ConventionsInLedger())) {
		return ""
	}
	why := "every node speaks that suite now"
	if nodes := ch.Poller.describeNodesLackingSuite(c.Suite); len(nodes) > 0 {
		why = strings.Join(nodes, ", ")
	}
	return fmt.Sprintf("our group has not taken %s: %s", DescribeAmendment(c), why)
}

// DescribeAmendment describes a version of the convention for an alarm text: its number, suite and
// start.
func DescribeAmendment(c *hotline.SignedConvention) string {
	return fmt.Sprintf("version %d of the convention (suite %d, in force from %s)", c.Version, c.Suite,
		c.ValidFrom.Std().Format("2006-01-02 15:04Z"))
}

// describeNodesLackingSuite returns a sentence for each other node of the group that is not known
// to support a suite. For an unreachable node, its last answer counts.
func (p *Poller) describeNodesLackingSuite(suite uint64) (list []string) {
	names := p.Group.OtherNodes()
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
