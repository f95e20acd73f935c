package desks

import (
	"cmp"
	"slices"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/casefile"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/ready"
	"example.org/hotline/hotline/replica"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/board"
	"example.org/hotline/ops/node/internal/endpoint"
)

// Status handles requests for the state of the node, its group, its lines and its duties.
type Status struct {
	Party    hotline.Party
	Node     string
	Store    *store.Store
	Now      func() hotline.Time
	Member   *replica.Member
	Ready    func() ready.Report
	Listing  func() *ready.NodeDetails
	Cosigned func() *desk.CosignedView
	Lines    func() []link.PeerStatus
	PeerView func(*ledger.State, link.PeerStatus) desk.PeerView
	Roster   *endpoint.RosterTracker
	Endpoint *endpoint.Endpoint
	Board    *board.Board
}

// sendStatus answers with the status and, if the desk asks for it, the list of what needs a person.
func (st *Status) sendStatus(who *desk.Officer, r *desk.StatusRequest, send sendFunc) error {
	findings := st.Ready().Findings
	reply := &desk.Reply{Status: st.buildView(findings)}
	if !r.Attention {
		TrimStatus(reply.Status, 0)
		return send(reply)
	}
	var all []desk.Item
	readsAll := who.MayRead() && who.Ceiling() == 0
	for _, it := range st.Board.Items(findings) {
		if it.Sealed && !readsAll {
			continue
		}
		if it.Cause == desk.Cause(casefile.RelayEnd) && !r.Attacks {
			it.Cause = desk.Cause(casefile.Confirm) // the nearest step that an older desk can name
		}
		if _, step := casefile.Action(it.Cause).Form(); r.Steps || !step || it.Duty.Class != 0 {
			all = append(all, it.Item)
		}
	}
	TrimStatus(reply.Status, attentionReserve)
	room := hotline.MaxDeskMessage - statusReserve - len(hotline.MustMarshal(reply.Status))
	var live desk.AttentionView
	if r.Attacks && readsAll { // that a case is live can give away a sealed word
		live.HasLive = true
		live.Live, live.MoreLive = st.Board.LiveCases()
	}
	listed := desk.NewAttentionView(all, room-len(hotline.MustMarshal(&live)))
	live.Items, live.More = listed.Items, listed.More
	reply.Attention = &live
	return send(reply)
}

// attentionReserve is the room in a message, in bytes, for which the list displaces details of
// lines.
const attentionReserve = 64 << 10

func (st *Status) takeItems(who *desk.Officer, r *desk.TakeRequest, send sendFunc) error {
	v, err := st.Board.Take(who.Name, r)
	if err != nil {
		return err
	}
	return send(&desk.Reply{Take: v})
}

func (st *Status) buildView(findings []ready.Finding) *desk.StatusView {
	v := &desk.StatusView{Party: st.Party, Node: st.Node, Clock: st.Now(), Role: "follower"}
	for _, f := range findings {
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
	shared := st.Board.Shared()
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
		open = shared.OpenDuties(s, st.Now())
		v.Posts = officersOnDuty(s)
	})
	v.SetDuties(open)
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
// message with room to spare.
func TrimStatus(v *desk.StatusView, room int) {
	over := len(hotline.MustMarshal(v)) + room - (hotline.MaxDeskMessage - statusReserve)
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

func (st *Status) listDuties(r *desk.DutiesRequest, send sendFunc) error {
	var open []desk.DutyView
	shared := st.Board.Shared()
	st.Store.View(func(s *ledger.State) { open = shared.OpenDuties(s, st.Now()) })
	return r.Answer(open, send)
}

// listNetworkPaths sends the state of the paths to each node of the peers.
func (st *Status) listNetworkPaths(r *desk.PathsRequest, send sendFunc) error {
	keyExchange := map[string]string{}
	for _, p := range st.Lines() {
		for _, n := range p.Nodes {
			if n.KeyExchange != 0 {
				keyExchange[n.Node] = "TLS " + n.KeyExchange.String()
			}
		}
	}
	for _, p := range st.Roster.Get().Peers {
		if r.Party != "" && r.Party != p.Party {
			continue
		}
		for _, n := range p.Nodes {
			if r.Test {
				st.Endpoint.RequestPathTest(n)
			}
			v := st.Endpoint.Paths(n)
			for i, path := range v.Paths {
				if path.State == desk.PathInUse {
					v.Paths[i].Detail = keyExchange[n.Name]
				}
			}
			if err := send(&desk.Reply{Paths: v}); err != nil {
				return err
			}
		}
	}
	return nil
}

// sendReadiness sends the readiness report. It adds the desks and the listing only on request,
// because released desks refuse a field that they do not know.
func (st *Status) sendReadiness(r *desk.ReadyRequest, send sendFunc) error {
	report := st.Ready()
	if !r.Desks {
		report.Desks = nil
	}
	if r.Listing {
		report.Listing = st.Listing()
	}
	return send(&desk.Reply{Ready: &report})
}
