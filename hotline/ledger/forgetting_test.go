package ledger_test

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/testnet/quick"
)

// TestPartsForgetAsTheLog checks SPEC §7.3 rule 4 around the expiry times of one day and 30 days.
// Three parties exchange statements in each other's cases, nearly all are settled, and then enough
// time passes for some to expire. The projection of each pair and each case must agree with the
// whole log.
func TestPartsForgetAsTheLog(t *testing.T) {
	quick.Omit(t, "replays every part of a log")
	play(t, "20", func(g *game) {
		g.w.observe, g.w.twins = nil, 40 // a reopened case restarts its clock numbers
		for range rapid.IntRange(20, 80).Draw(g.T, "steps") {
			g.pass()
			m := g.party()
			steps := []func(*member){g.text, g.text, g.text, g.ask, g.acknowledge, g.acknowledge,
				g.settle, g.settle, g.settle, g.settle, g.answer, g.answer,
				g.report, g.stand, g.stand, g.anything, g.anything, g.compose, g.detect, g.assess, g.alert, g.explain}
			steps[g.pick(len(steps), "step")](m)
		}
	})
}

// pass advances time so that some state expires and some does not.
func (g *game) pass() {
	const day = 24 * 3600_000
	pauses := []hotline.Time{0, 1, 20_000, 3600_000, day / 2, day + 3600_000, 10 * day, 10 * day, 16 * day, 16 * day, 31 * day}
	if g.chance(50, "pause") {
		g.w.now += rapid.SampledFrom(pauses).Draw(g.T, "for")
	}
}

// settle delivers everything, and acknowledges nearly all of it.
func (g *game) settle(*member) {
	for _, st := range g.said {
		from := g.w.members[st.Header.From]
		for _, to := range st.Header.To {
			p, tendered := g.w.members[to], from.tenders[st.ID]
			if p.receipts[st.ID] == nil {
				g.propose(p, &ledger.Command{Type: ledger.Receive, Statement: st.Raw, Sender: tendered.sender, Tender: tendered.tender})
			}
			if raw := p.receipts[st.ID]; raw != nil {
				g.propose(from, &ledger.Command{Type: ledger.Receipt, Receipt: raw, Tender: tendered.tender})
			}
			if st.Header.Kind.Rules().OpensAck && !g.acknowledged(st, to) && g.chance(90, "acknowledged") {
				g.submit(p, p.Acknowledgement(g.w.now, st))
			}
		}
	}
}

func (g *game) acknowledged(st *hotline.Statement, by hotline.Party) bool {
	return slices.ContainsFunc(g.said, func(x *hotline.Statement) bool {
		return x.Header.From == by && x.Header.Kind == hotline.KindAcknowledgement && *x.Header.Re == st.ID
	})
}
