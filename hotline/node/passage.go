package node

import (
	"context"

	"golang.org/x/time/rate"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
)

// A party that passes an envelope on tells the sender by a statement of its group (SPEC §4.39). The
// answer to the sender never waits for this record.

// passage is one envelope that this party passed on.
type passage struct {
	from hotline.Party // sender of the envelope
	body hotline.PassedOn
}

// passages holds the passages that wait for their record.
type passages struct {
	rate  intake // bounds the records for each sender
	queue chan passage
	flash chan struct{} // places for FLASH that envelopes of others take
}

// passageQueue bounds the passages that wait for the group. Further ones stay without a record.
const passageQueue = 256

func newPassages() passages {
	return passages{intake{pace: rate.Every(hotline.PassedOnPause), burst: hotline.PassedOnBurst},
		make(chan passage, passageQueue), make(chan struct{}, flashOfOthers)}
}

// add queues a passage for its record, within the bound for its sender.
func (p *passages) add(x passage) {
	if !p.rate.admit(x.from) {
		return
	}
	select {
	case p.queue <- x:
	default:
	}
}

// keepRecordingPassages gives the group a statement for each passage. A group without a leader
// records none.
func (n *Node) keepRecordingPassages(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case x := <-n.passages.queue:
			h := n.groupHeader(hotline.KindPassedOn)
			h.To = []hotline.Party{x.from}
			raw, err := n.signOwn(h, &x.body)
			if err == nil {
				err = n.askLeader(ctx, &groupRequest{Command: &ledger.Command{Type: ledger.Submit, Statement: raw}}).Err()
			}
			if err != nil {
				n.log.Info("an envelope was passed on without a record", "from", x.from, "to", x.body.To, "why", err)
			}
		}
	}
}

// passagesOf returns the claims of other parties that they passed on the own statement at entry i,
// as far as they follow soon.
func (n *Node) passagesOf(i uint64, id hotline.ID) (list []desk.PassedOnView) {
	for _, content := range n.after(i) {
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
