package world

import (
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/testnet/invariants"
)

func init() { nightChecks = append(nightChecks, func() nightCheck { return oneLineIsEnough{} }) }

// carryWait is how long a FLASH may take over another node's line.
const carryWait = 3 * time.Second

// cutUplink cuts one node, mostly the leader, off from one peer or from all. It stays in its group.
// A FLASH leaves at once, and perhaps another when the node's connections have ended.
func (n *night) cutUplink(*Party) {
	p := n.Parties[0]
	leader, peer := p.Leader(), n.peerOf(p)
	if len(p.Seats) == 1 || leader == nil || n.uplinkLost {
		return
	}
	s, until := pick(n.World, leader, leader, pick(n.World, p.Seats...)), n.faultEnd()
	peers := pick(n.World, []*Party{peer}, n.Parties[1:])
	set := func(cut bool) {
		n.uplinkLost = cut
		for _, q := range peers {
			n.Net.SeverNode(s, q, cut)
		}
	}
	set(true)
	n.note("%s is cut off from %d parties, %s among them, until %s", s.Config.Node, len(peers), peer.Code, clockTime(until))
	n.At(until, func() {
		set(false)
		time.Sleep(Wary)
	})
	n.flashOverOtherLine(p, peer)
	if n.Chance(50) {
		time.Sleep(Wary)
		n.flashOverOtherLine(p, peer)
	}
}

func (n *night) flashOverOtherLine(p, peer *Party) {
	delete(n.asleep, p)
	before := len(n.sent)
	n.write(p, hotline.KindText, "", form.Answers{"to": {string(peer.Code)}, "precedence": {"FLASH"}, "status": {"ACTUAL"}})
	if len(n.sent) > before && !p.Failing.Load() && !peer.Failing.Load() && !n.Net.Severed(p.Subnet, peer.Subnet) {
		n.carried = append(n.carried, n.sent[before].ID)
	}
	time.Sleep(carryWait)
}

// oneLineIsEnough checks that two states need no third while any node of each reaches the other.
type oneLineIsEnough struct{}

func (oneLineIsEnough) step(*night) {}

func (oneLineIsEnough) judge(n *night) (list []breach) {
	p := n.Parties[0]
	r := n.recordOf(p)
	for _, id := range n.carried {
		st, sent := r.find(id)
		limit := sent + hotline.Time(carryWait.Milliseconds())
		if !slices.ContainsFunc(n.logs[p.Code], func(e invariants.Logged) bool {
			receipted, ok := e.Content.(*hotline.Receipted)
			return ok && receipted.Statement == id && e.Entry.Time <= limit
		}) {
			list = append(list, breach{"a leader without a line stops its state", p, limit, "no receipt for " + describe(st)})
		}
	}
	return list
}
