package officer

import (
	"context"
	"fmt"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/schema"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/officer/fault"
	"example.org/hotline/ops/officer/form"
	"example.org/hotline/ops/officer/prose"
)

// Trial is the result of testing the line: we sent a TEST text, and the other party receipted it.
type Trial struct {
	Party   hotline.Party `json:"party"`
	ID      hotline.ID    `json:"id"`
	Receipt uint64        `json:"receipt"` // index of the test statement in the other party's log
	Took    time.Duration `json:"took"`    // time from signing the test to getting its receipt
}

// trialPause is the longest time between two requests for the line or the receipt.
const trialPause = 200 * time.Millisecond

// TryLine sends a TEST text to a party and waits for the receipt, which tests the whole path
// through both logs. It first waits for the line to be up. ctx limits both waits.
func (s *Signer) TryLine(ctx context.Context, to hotline.Party) (*Trial, error) {
	if d := s.Documents.Directory(to); d != nil && !d.KeepsLog() {
		return nil, fault.Refuse(hotline.CodeWrongAddressee,
			fmt.Sprintf("hotline envelope write %s DIR writes what waits for it", to),
			"%s has no nodes, and so no line", to)
	}
	for {
		v, err := s.Conn.Status(ctx)
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(v.Peers, func(p desk.PeerView) bool { return p.Party == to && p.Link == desk.LinkUp }) {
			break
		}
		if !timing.Sleep(ctx, trialPause) {
			return nil, fault.Refuse(fault.CodeUnreachable,
				"hotline line shows why each path fails: check its nodes, both firewalls, and the proxy if you use one",
				"the line to %s is down, and no test was sent", to)
		}
	}
	m, err := s.session.Composer().Fill(ctx, form.Of(hotline.KindText), "",
		form.Answers{schema.To: {string(to)}, schema.Status: {"TEST"}, schema.Precedence: {"ROUTINE"},
			schema.Text: {prose.English(prose.LineTest)}})
	if err != nil {
		return nil, err
	}
	begin := s.session.Now()
	sent, err := s.Deliver(ctx, m)
	if err != nil {
		return nil, err
	}
	t := &Trial{Party: to, ID: sent.Statement.ID}
	for {
		v, _, err := s.Conn.Find(ctx, t.ID.String())
		if err != nil {
			return nil, err
		}
		for i := range v.Receipts {
			if v.Receipts[i].Party == to {
				t.Receipt, t.Took = v.Receipts[i].Index, s.session.Now().Sub(begin)
				return t, nil
			}
		}
		// The pause inflates the measured time, so keep it a small fraction of the time so far.
		// Waiting for an event would be less exact: a follower emits it only after the leader's
		// next heartbeat.
		if !timing.Sleep(ctx, min(max(s.session.Now().Sub(begin)/20, time.Millisecond), trialPause)) {
			return nil, fault.Refuse(fault.CodeUnreachable, "hotline show "+t.ID.Short()+" tells when it arrives",
				"%s has not confirmed the test yet", to)
		}
	}
}
