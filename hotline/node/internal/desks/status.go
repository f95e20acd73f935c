package desks

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/node/internal/endpoint"
	"example.org/hotline/hotline/node/internal/roster"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/hotline/replica"
	"example.org/hotline/hotline/store"
)

// Status handles requests for the state of the node, its group, its lines and its duties.
type Status struct {
	Party    hotline.Party
	Node     string
	Store    *store.Store
	Now      func() hotline.Time
	Member   *replica.Member
	Ready    func() ready.Report
	Cosigned func() *desk.CosignedView
	Lines    func() []link.PeerStatus
	PeerView func(*ledger.State, link.PeerStatus) desk.PeerView
	Roster   *roster.Tracker
	Endpoint *endpoint.Endpoint
}

func (st *Status) buildView() *desk.StatusView {
	v := &desk.StatusView{Party: st.Party, Node: st.Node, Clock: st.Now(), Role: "follower"}
	for _, f := range st.Ready().Findings {
		v.Alarms = append(v.Alarms, f.String())
	}
	v.Cosigned = st.Cosigned()
	stats := st.Member.Stats()
	v.Leader = stats.Leader
	if stats.IsLeader {
		v.Role = "leader"
	}
	for _, m := range stats.Members {
		if !m.Voter {
			v.Learners = append(v.Learners, m.ID)
			if m.ID == st.Node {
				v.Role = "learner"
			}
		}
	}
	if v.Leader == "" && v.Role == "follower" {
		v.Role = "candidate"
	}
	lines := st.Lines()
	var open []desk.DutyView
	st.Store.View(func(s *ledger.State) {
		v.Generation, v.Size, v.Root, v.Time = s.Generation(), s.Size(), hotline.ID(s.Root()), s.Time()
		v.Convention, v.Voters = s.ConventionID(), s.Voters()
		if c := s.Convention(st.Now()); c != nil {
			v.ConventionVersion, v.Observer, v.Parties = c.Version, c.Observes(s.Self()), uint64(len(c.Parties))
		}
		if d := s.Directory(s.Self()); d != nil {
			v.Directory = d.Number
		}
		v.Triage, v.Ladder = uint64(len(s.Triage())), s.LadderNumber()
		v.Drafts = uint64(len(slices.DeleteFunc(s.Drafts(),
			func(d ledger.DraftItem) bool { return d.Expired(st.Now()) })))
		for _, p := range lines {
			v.Peers = append(v.Peers, st.PeerView(s, p))
		}
		v.Peers = append(v.Peers, st.peersWithoutLog(s)...)
		slices.SortFunc(v.Peers, func(a, b desk.PeerView) int { return cmp.Compare(a.Party, b.Party) })
		open = OpenDuties(s)
		v.Posts = officersOnDuty(s)
	})
	v.SetDuties(open)
	TrimStatus(v)
	return v
}

// peersWithoutLog returns the status of the parties that keep no log, and so have no line to us.
func (st *Status) peersWithoutLog(s *ledger.State) (list []desk.PeerView) {
	for _, p := range s.Peers() {
		if !s.KeepsLog(p) {
			v := st.PeerView(s, link.PeerStatus{Party: p})
			v.Link = desk.LinkNone
			list = append(list, v)
		}
	}
	return list
}

// TrimStatus drops the per-node details of peers, starting with the last, until the status fits one
// message.
func TrimStatus(v *desk.StatusView) {
	over := len(hotline.MustMarshal(v)) - (hotline.MaxDeskMessage - statusReserve)
	for i := len(v.Peers) - 1; i >= 0 && over > 0; i-- {
		over -= len(hotline.MustMarshal(v.Peers[i].Nodes))
		v.Peers[i].Nodes = nil
	}
}

// statusReserve is the number of bytes in a message that are reserved for the reply around a
// status.
const statusReserve = 1 << 10

// officersOnDuty returns the officer on duty for each role, skipping those not in our current
// directory.
func officersOnDuty(s *ledger.State) (views []desk.PostView) {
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

// OpenDuties lists the open duties for display. It omits routine ones that are always open: line
// tests that are not overdue, and confirming contact data before the first reminder.
func OpenDuties(s *ledger.State) (list []desk.DutyView) {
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

func (st *Status) listDuties(r *desk.DutiesRequest, send sendFunc) error {
	var open []desk.DutyView
	st.Store.View(func(s *ledger.State) { open = OpenDuties(s) })
	return r.Answer(open, send)
}

// listNetworkPaths sends the state of the paths to each node of the peers.
func (st *Status) listNetworkPaths(r *desk.PathsRequest, send sendFunc) error {
	for _, p := range st.Roster.Get().Peers {
		if r.Party != "" && r.Party != p.Party {
			continue
		}
		for _, n := range p.Nodes {
			if r.Test {
				st.Endpoint.RequestPathTest(n)
			}
			if err := send(&desk.Reply{Paths: st.Endpoint.Paths(n)}); err != nil {
				return err
			}
		}
	}
	return nil
}
