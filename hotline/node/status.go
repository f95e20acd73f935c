package node

import (
	"cmp"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
)

func (n *Node) status() *desk.StatusView {
	v := &desk.StatusView{Party: hotline.Party(n.cfg.Party), Node: n.cfg.Node, Clock: n.now(), Role: "follower"}
	for _, f := range n.Ready().Findings {
		v.Alarms = append(v.Alarms, f.String())
	}
	v.Cosigned = n.cosignedView()
	stats := n.member.Stats()
	v.Leader = stats.Leader
	if stats.IsLeader {
		v.Role = "leader"
	}
	for _, m := range stats.Members {
		if !m.Voter {
			v.Learners = append(v.Learners, m.ID)
			if m.ID == n.cfg.Node {
				v.Role = "learner"
			}
		}
	}
	if v.Leader == "" && v.Role == "follower" {
		v.Role = "candidate"
	}
	lines := n.lineStatus()
	var open []desk.DutyView
	n.store.View(func(s *ledger.State) {
		v.Generation, v.Size, v.Root, v.Time = s.Generation(), s.Size(), hotline.ID(s.Root()), s.Time()
		v.Convention, v.Voters = s.ConventionID(), s.Voters()
		if c := s.Convention(n.now()); c != nil {
			v.ConventionVersion, v.Observer, v.Parties = c.Version, c.Observes(s.Self()), uint64(len(c.Parties))
		}
		if d := s.Directory(s.Self()); d != nil {
			v.Directory = d.Number
		}
		v.Triage, v.Ladder = uint64(len(s.Triage())), s.LadderNumber()
		v.Drafts = uint64(len(slices.DeleteFunc(s.Drafts(),
			func(d ledger.DraftItem) bool { return d.Expired(n.now()) })))
		for _, p := range lines {
			v.Peers = append(v.Peers, n.peerView(s, p))
		}
		v.Peers = append(v.Peers, n.withoutLine(s)...)
		slices.SortFunc(v.Peers, func(a, b desk.PeerView) int { return cmp.Compare(a.Party, b.Party) })
		open = duties(s)
		v.Posts = posts(s)
	})
	v.SetDuties(open)
	shorten(v)
	return v
}

// withoutLine returns the parties without a log.
func (n *Node) withoutLine(s *ledger.State) (list []desk.PeerView) {
	for _, p := range s.Peers() {
		if !s.KeepsLog(p) {
			v := n.peerView(s, link.PeerStatus{Party: p})
			v.Link = desk.LinkNone
			list = append(list, v)
		}
	}
	return list
}

// shorten leaves out the paths of the last parties where all of them would not fit one message: an
// officer must get the rest.
func shorten(v *desk.StatusView) {
	over := len(hotline.MustMarshal(v)) - (hotline.MaxDeskMessage - statusReserve)
	for i := len(v.Peers) - 1; i >= 0 && over > 0; i-- {
		over -= len(hotline.MustMarshal(v.Peers[i].Nodes))
		v.Peers[i].Nodes = nil
	}
}

// statusReserve is the part of a message around a status, in bytes.
const statusReserve = 1 << 10

// posts names the officer at the desk of each role, if the own directory in force lists the
// officer.
func posts(s *ledger.State) (views []desk.PostView) {
	d := s.Directory(s.Self())
	if d == nil {
		return nil
	}
	for _, p := range s.Posts() {
		if o := d.Officer(p.Officer); o != nil {
			views = append(views, desk.PostView{Role: p.Role, Officer: o.Name, Since: p.Since})
		}
	}
	return views
}

// lineStatus returns the paths to the peers. None is up while this end takes no statements.
func (n *Node) lineStatus() []link.PeerStatus {
	lines := n.line.Status()
	if n.takesStatements() {
		return lines
	}
	for _, p := range lines {
		for i := range p.Nodes {
			if x := &p.Nodes[i]; x.State == link.StateUp {
				x.State, x.LastError = link.StateSilent, "our own group takes no statements: run hotline ready"
			}
		}
	}
	return lines
}

// stallLimit is how long statements may wait without any receipt on a line that counts as up.
const stallLimit = 15 * time.Second

// linkOf returns the state of the line to a peer. Answered hellos are not enough: a peer may answer
// them and still refuse every statement.
func (n *Node) linkOf(s *ledger.State, p link.PeerStatus) desk.LinkState {
	state := bestPath(p)
	if waiting := s.Outbox(p.Party); state == desk.LinkUp && len(waiting) > 0 &&
		n.now()-max(waiting[0].Time, n.lines.lastReceipt(p.Party)) > millis(stallLimit) {
		return desk.LinkSilent
	}
	return state
}

func bestPath(p link.PeerStatus) desk.LinkState {
	best := desk.LinkDown
	for _, node := range p.Nodes {
		switch node.State {
		case link.StateUp:
			return desk.LinkUp
		case link.StateSilent:
			best = desk.LinkSilent
		}
	}
	return best
}

func (n *Node) peerView(s *ledger.State, p link.PeerStatus) desk.PeerView {
	v := desk.PeerView{Party: p.Party, Link: n.linkOf(s, p), Outbox: uint64(len(s.Outbox(p.Party))),
		Nodes: n.lines.nodeViews(p)}
	if pair := s.Pair(p.Party); pair != nil {
		v.Tested, v.Missed = pair.Tested, pair.Missed
	}
	if d := s.Directory(p.Party); d != nil {
		v.Directory = d.Number
	}
	v.Head = cosignedHead(s, p.Party)
	if c := s.Convention(n.now()); c != nil {
		v.Observer = c.Observes(p.Party)
	}
	linePart(s, &v)
	return v
}

// duties lists the open duties. It leaves out those that are always open: clocks of a line before
// an alarm, and of contact data before a reminder.
func duties(s *ledger.State) (list []desk.DutyView) {
	for _, d := range s.OpenDuties() {
		quiet := d.Class == hotline.DutyLineReply || d.Class == hotline.DutyContacts && d.Next == 0 ||
			(d.Class == hotline.DutyLineAnswered || d.Class == hotline.DutyLineHeard) && !d.Overdue
		if d.Class.Recurs() || quiet {
			continue
		}
		v := desk.DutyView{Class: d.Class, Subject: d.Subject, Case: d.Case, Peer: d.Peer,
			Precedence: d.Precedence, Status: d.Status, Seat: d.Seat,
			Opened: d.Opened, Deadline: d.Deadline, Overdue: d.Overdue}
		if d.Next < len(d.Clocks) {
			c := d.Clocks[d.Next]
			v.Next = &desk.RungView{Due: c.Due, Office: c.Office, Targets: c.Targets}
		}
		list = append(list, v)
	}
	return list
}

func (n *Node) dutyRows(r *desk.DutiesRequest, send func(*desk.Reply) error) error {
	var open []desk.DutyView
	n.store.View(func(s *ledger.State) { open = duties(s) })
	return r.Answer(open, send)
}

// unacknowledged counts the statements that wait for our acknowledgement, by sender.
func unacknowledged(s *ledger.State) map[hotline.Party]int {
	counts, seen := map[hotline.Party]int{}, map[hotline.ID]bool{} // each seat has its own duty
	for _, d := range s.OpenDuties() {
		if d.Class == hotline.DutyAcknowledge && !seen[d.Subject] {
			seen[d.Subject] = true
			counts[d.Peer]++
		}
	}
	return counts
}
