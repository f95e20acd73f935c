package node

import (
	"context"
	"log/slog"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/ops/node/internal/group"
)

// relayedEnvelope describes one envelope that we forwarded for another party.
type relayedEnvelope struct {
	from hotline.Party // sender of the envelope
	body hotline.PassedOn
}

// relayRecorder confirms to the sender of each envelope that we have forwarded the envelope. The
// confirmation is a statement of our group (SPEC §4.39), made in the background so that forwarding
// never waits for a commit. Because it is an ordinary statement, logs and auditors need no new type
// of entry for it.
type relayRecorder struct {
	log      *slog.Logger
	composer *Composer
	group    *group.Group

	rate  peerLimiter // limits how many forwarded envelopes are recorded per sender
	queue chan relayedEnvelope
}

// confirmationQueueSize limits the relayed envelopes whose confirmation waits to be committed. Any
// more go unconfirmed.
const confirmationQueueSize = 256

// enqueueRelayReport queues the report that we relayed an envelope, unless the queue is full
// or the envelope's sender exceeds the rate limit.
func (p *relayRecorder) enqueueRelayReport(x relayedEnvelope) {
	if !p.rate.allow(x.from) {
		return
	}
	select {
	case p.queue <- x:
	default:
	}
}

// run submits a statement that confirms each queued envelope, until ctx ends. It does not retry, so
// nothing is recorded while the group has no leader.
func (p *relayRecorder) run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case x := <-p.queue:
			h := p.composer.DefaultHeader(hotline.KindPassedOn)
			h.To = []hotline.Party{x.from}
			raw, err := p.composer.Sign(h, &x.body)
			if err == nil {
				err = p.group.Commit(ctx, &ledger.Command{Type: ledger.Submit, Statement: raw}).Err()
			}
			if err != nil {
				p.log.Info("an envelope was passed on without a record", "from", x.from, "to", x.body.To, "why", err)
			}
		}
	}
}
