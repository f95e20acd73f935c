package node

import (
	"context"
	"log/slog"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/node/internal/group"
)

// passage is one envelope that this party passed on.
type passage struct {
	from hotline.Party // sender of the envelope
	body hotline.PassedOn
}

// passageRecorder tells the sender of each envelope that we forwarded it, with a statement of our
// group (SPEC §4.39). It works in the background so that forwarding never waits for a commit.
type passageRecorder struct {
	log    *slog.Logger
	header func(hotline.Kind) hotline.Header
	sign   func(hotline.Header, hotline.Body) ([]byte, error)
	group  *group.Group

	rate  intake // limits the records for each sender
	queue chan passage
}

// passageQueueSize bounds the passages that wait for the group. Further ones stay without a record.
const passageQueueSize = 256

// add queues a passage for its record, within the bound for its sender.
func (p *passageRecorder) add(x passage) {
	if !p.rate.admit(x.from) {
		return
	}
	select {
	case p.queue <- x:
	default:
	}
}

// run gives the group a statement for each passage. A group without a leader
// records none.
func (p *passageRecorder) run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case x := <-p.queue:
			h := p.header(hotline.KindPassedOn)
			h.To = []hotline.Party{x.from}
			raw, err := p.sign(h, &x.body)
			if err == nil {
				err = p.group.Commit(ctx, &ledger.Command{Type: ledger.Submit, Statement: raw}).Err()
			}
			if err != nil {
				p.log.Info("an envelope was passed on without a record", "from", x.from, "to", x.body.To, "why", err)
			}
		}
	}
}
