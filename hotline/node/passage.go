package node

import (
	"context"
	"iter"
	"log/slog"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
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

// passagesIn returns the claims of other parties that they passed on the own statement at entry i,
// as far as they follow soon.
func passagesIn(entries iter.Seq2[*hotline.Entry, any], id hotline.ID) (list []desk.PassedOnView) {
	for _, content := range entries {
		c, ok := content.(*hotline.Received)
		if !ok || c.Code != "" {
			continue
		}
		st, err := hotline.Parse(c.Statement)
		if err != nil || st.Header.Kind != hotline.KindPassedOn {
			continue
		}
		body, err := st.OpenBody()
		if err != nil {
			continue
		}
		if p := body.(*hotline.PassedOn); p.Statement == id && len(list) < hotline.MaxDeskDuties {
			list = append(list, desk.PassedOnView{By: st.Header.From, To: p.To, Time: st.Header.Issued,
				Answer: p.Code, ID: st.ID})
		}
	}
	return list
}
