package node

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/group"
)

// A peer that lost its log starts a new generation and has forgotten what it receipted. We deliver
// again whatever none of its officers acknowledged (CORE §6.6 rule 10). Delivery is idempotent, so
// each new leader simply does this once and the ledger need not track it.

const (
	redeliverPause = 2 * time.Second
	// lossWindow is how long the readiness check reports that a peer lost its log. It does not
	// limit redelivery, because it runs from the date of the peer's directory, which may be wrong.
	lossWindow = 7 * 24 * time.Hour
)

// redelivery is the progress of delivering statements again to one peer in this term.
type redelivery struct {
	wake chan struct{}
	// lateReceipt is set when a receipt from the peer's lost log arrives after the peer's new
	// directory, as it can by envelope. The receipted statement must then be redelivered too.
	lateReceipt atomic.Bool

	mu                sync.Mutex
	firstOfGeneration *hotline.SignedDirectory // first directory of the peer's new generation
	waiting           int
	refused           []hotline.ID
}

// setProgress counts the statements that the loss may have taken. Later ones are delivered again
// too, in case the directory's date is wrong, but are no reason for an alarm.
func (r *redelivery) setProgress(firstOfGeneration *hotline.SignedDirectory, left []ledger.Sent, refused []hotline.ID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.firstOfGeneration, r.waiting, r.refused = firstOfGeneration, 0, refused
	for i := range left {
		if left[i].Time <= firstOfGeneration.Issued {
			r.waiting++
		}
	}
}

func (x *sender) redeliver() {
	done := uint64(1) // the last generation handled; the first one follows no lost log
	for {
		select {
		case <-x.redelivery.wake:
		case <-x.pool.ctx.Done():
			return
		}
		var firstOfGeneration *hotline.SignedDirectory
		var list []ledger.Sent
		late := x.redelivery.lateReceipt.Swap(false)
		x.store.View(func(s *ledger.State) {
			if d := s.Directory(x.peer); d != nil && (d.Generation > done || late) {
				firstOfGeneration, list = statementsToRedeliver(s, d)
			}
		})
		if firstOfGeneration != nil {
			x.redeliverAll(firstOfGeneration, list)
			done = firstOfGeneration.Generation
		}
	}
}

// statementsToRedeliver returns the first directory of the peer's current generation, and all
// unacknowledged statements, most urgent first. The ledger does not record which generation
// receipted them.
func statementsToRedeliver(s *ledger.State,
	peerDirectory *hotline.SignedDirectory) (firstOfGeneration *hotline.SignedDirectory, unacknowledged []ledger.Sent) {
	all := s.Directories(peerDirectory.Party)
	firstOfGeneration = all[slices.IndexFunc(all,
		func(d *hotline.SignedDirectory) bool { return d.Generation == peerDirectory.Generation })]
	if pair := s.Pair(peerDirectory.Party); pair != nil {
		for _, o := range pair.Sent {
			if o.Receipted && !o.Acknowledged {
				unacknowledged = append(unacknowledged, *o)
			}
		}
	}
	slices.SortFunc(unacknowledged, func(a, b ledger.Sent) int {
		return cmp.Or(a.Urgency().Compare(b.Urgency()), cmp.Compare(a.Sequence, b.Sequence))
	})
	return firstOfGeneration, unacknowledged
}

// redeliverAll retries until the peer has receipted or refused every statement, or our term ends.
func (x *sender) redeliverAll(firstOfGeneration *hotline.SignedDirectory, list []ledger.Sent) {
	if len(list) > 0 {
		x.log.Info("a peer's log is of a later generation; unacknowledged statements are delivered again",
			"peer", x.peer,
			"generation", firstOfGeneration.Generation, "closed_at", firstOfGeneration.Closed.Size,
			"statements", len(list))
	}
	var refused []hotline.ID
	for {
		x.redelivery.setProgress(firstOfGeneration, list, refused)
		reachable := true
		list = slices.DeleteFunc(list, func(o ledger.Sent) bool {
			if !reachable {
				return false
			}
			out := x.redeliverStatement(&o, firstOfGeneration.Generation)
			if out == link.Refused {
				refused = append(refused, o.ID)
			}
			reachable = out != link.Failed
			return out == link.Receipted || out == link.Refused
		})
		x.redelivery.setProgress(firstOfGeneration, list, refused)
		if len(list) == 0 || !timing.Sleep(x.pool.ctx, redeliverPause) {
			return
		}
	}
}

func (x *sender) redeliverStatement(o *ledger.Sent, generation uint64) link.Outcome {
	p, err := x.prover.signTender(o.Index)
	if err != nil {
		return link.Failed
	}
	q := &link.Question{Deliver: p}
	a, path, err := x.line.AskAny(x.pool.ctx, x.peer, 0, o.Precedence == hotline.Flash, q)
	out := link.OutcomeOf(a, err)
	switch {
	case out == link.Receipted:
		// A receipt from the lost generation does not count. An old node of the peer may still
		// answer if a third party brought us the new directory before the new nodes came up.
		if rc, err := hotline.ParseReceipt(a.Receipt); err != nil || rc.Generation < generation {
			return link.Busy
		}
	case out == link.Needed:
		x.sendNeededDocuments(path, a.Need)
	case out == link.Refused && a.Code == hotline.CodeInternal:
		return link.Busy
	case out == link.Refused:
		x.log.Warn("a peer that lost its log refuses a statement that it had receipted", "peer", x.peer,
			"id", o.ID.Short(), "code", a.Code, "why", a.Text)
	}
	return out
}

// forEachRedelivery calls f for each peer that has lost its log. It does nothing unless this node
// leads.
func (dl *deliverer) forEachRedelivery(f func(firstOfGeneration *hotline.SignedDirectory, waiting int,
	refused []hotline.ID)) {
	for _, x := range dl.currentSenders() {
		r := &x.redelivery
		r.mu.Lock()
		firstOfGeneration, waiting, refused := r.firstOfGeneration, r.waiting, slices.Clone(r.refused)
		r.mu.Unlock()
		if firstOfGeneration != nil {
			f(firstOfGeneration, waiting, refused)
		}
	}
}

func describeLogLoss(firstOfGeneration *hotline.SignedDirectory) string {
	return fmt.Sprintf("%s lost its log, and closed generation %d at %d entries",
		firstOfGeneration.Party, firstOfGeneration.Generation-1, firstOfGeneration.Closed.Size)
}

func (dl *deliverer) pendingRedeliveryAlarms() map[string]hotline.Party {
	partyByText := map[string]hotline.Party{}
	dl.forEachRedelivery(func(firstOfGeneration *hotline.SignedDirectory, waiting int, _ []hotline.ID) {
		if waiting > 0 && dl.now() < firstOfGeneration.Issued+group.Millis(lossWindow) {
			text := fmt.Sprintf("%s; unacknowledged statements that are being delivered again: %d",
				describeLogLoss(firstOfGeneration), waiting)
			partyByText[text] = firstOfGeneration.Party
		}
	})
	return partyByText
}

// maxSendAgain limits how many statements one readiness finding lists.
const maxSendAgain = 16

func (dl *deliverer) refusedRedeliveryAlarms() (list []string) {
	dl.forEachRedelivery(func(firstOfGeneration *hotline.SignedDirectory, _ int, refused []hotline.ID) {
		var ids []string
		dl.store.View(func(s *ledger.State) {
			for _, id := range refused {
				// The peer refused the statement and so can never acknowledge it. The finding
				// therefore expires after lossWindow.
				o := s.Pair(firstOfGeneration.Party).Sent[id]
				if o != nil && !o.Acknowledged && dl.now() < max(firstOfGeneration.Issued,
					o.Time)+group.Millis(lossWindow) {
					ids = append(ids, id.Short())
				}
			}
		})
		if more := len(ids) - maxSendAgain; more > 0 {
			ids = append(ids[:maxSendAgain], fmt.Sprintf("and %d more", more))
		}
		if len(ids) > 0 {
			list = append(list, fmt.Sprintf("%s; it no longer has, and does not take again: %s",
				describeLogLoss(firstOfGeneration), strings.Join(ids, ", ")))
		}
	})
	return list
}
