package node

import (
	"context"
	"crypto/sha256"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/store"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/node/internal/endpoint"
	"example.org/hotline/ops/node/internal/group"
)

// relay routes around a broken line (SPEC §9.8). It sends overdue statements in envelopes through a
// third party that both sides can reach, and the receipt returns the same way. It also forwards
// such envelopes for other parties.
type relay struct {
	party     hotline.Party
	forwards  bool // whether we forward envelopes between other parties
	store     *store.Store
	envelopes *envelopes
	line      *link.Line
	recorder  *relayRecorder
	log       *slog.Logger
	now       func() hotline.Time
	roster    *endpoint.RosterTracker
	pulse     *group.PulseMonitor
	refused   *prometheus.CounterVec
	wake      <-chan struct{} // signals a FLASH for a peer whose line is down
	// awaitHellos returns once signatures are no longer held back.
	awaitHellos func(context.Context) error

	rate       peerLimiter   // limits the envelopes forwarded for each sender
	flashSlots chan struct{} // semaphore that limits concurrently forwarded FLASH envelopes
	offered    offeredDirectories
}

// addressedID identifies a statement on its way to one of its addressees.
type addressedID struct {
	to hotline.Party
	id hotline.ID
}

// maxConcurrentRelays limits how many of our statements are being relayed at once.
const maxConcurrentRelays = 8

// relayBackoff counts the attempts to relay one statement, and schedules the next.
type relayBackoff struct {
	attempts int
	next     hotline.Time
}

// run relays overdue statements until ctx ends. It runs on the leader, concurrently with the
// attempts over the direct line.
func (rl *relay) run(ctx context.Context) {
	var wg sync.WaitGroup
	defer wg.Wait()
	slots := make(chan struct{}, maxConcurrentRelays)
	backoffs := map[addressedID]relayBackoff{}
	loop := rl.pulse.Watch("deliveries through other parties")
	defer loop.End()
	// Attempts that began during the wait for hellos would all leave at its end.
	for rl.awaitTickOrFlash(ctx) && rl.awaitHellos(ctx) == nil {
		loop.Turn()
		late := rl.statementsDueForRelay()
		// the map is rebuilt to drop statements that have a receipt
		waiting := map[addressedID]relayBackoff{}
		for _, o := range late {
			d := backoffs[o.addressedID]
			waiting[o.addressedID] = d
			if rl.now() < d.next || len(slots) == cap(slots) {
				continue
			}
			slots <- struct{}{}
			wg.Go(func() {
				defer func() { <-slots }()
				rl.sendInOrder(ctx, o, d.attempts)
			})
			wait := min(o.wait<<min(d.attempts, 10), group.Millis(link.RetryMax))
			waiting[o.addressedID] = relayBackoff{d.attempts + 1, rl.now() + wait}
		}
		backoffs = waiting
	}
}

// awaitTickOrFlash waits for the next full second or for a FLASH that cannot wait. It returns false
// if ctx ends first.
func (rl *relay) awaitTickOrFlash(ctx context.Context) bool {
	select {
	case <-time.After(timing.ToSecond()):
	case <-rl.wake:
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}

// unreceiptedStatement is a statement whose receipt is overdue by the convention's NextPath
// timeout, or a FLASH whose line is down.
type unreceiptedStatement struct {
	addressedID
	hotline.Urgency
	index uint64
	wait  hotline.Time // the NextPath timeout, at least a second
}

// statementsDueForRelay returns the statements that are due for relaying, most urgent first. A
// relaying party learns who writes to whom, so only a FLASH is relayed early, and only if its line
// is known to be down.
func (rl *relay) statementsDueForRelay() (list []unreceiptedStatement) {
	now := rl.now()
	rl.store.View(func(s *ledger.State) {
		c := s.Convention(now)
		if c == nil {
			return
		}
		for _, p := range slices.DeleteFunc(s.Peers(), func(p hotline.Party) bool { return !s.KeepsLog(p) }) {
			for _, o := range s.Outbox(p) {
				wait := hotline.Time(c.Terms.NextPath[o.Precedence-1])
				if !o.Kind.ByLineAlone() && (now >= o.Time+wait || o.Precedence == hotline.Flash && rl.line.Down(p)) {
					list = append(list, unreceiptedStatement{addressedID{p, o.ID}, o.Urgency(), o.Index,
						max(wait, 1000)})
				}
			}
		}
	})
	slices.SortStableFunc(list, func(a, b unreceiptedStatement) int { return a.Urgency.Compare(b.Urgency) })
	return list
}

// One attempt asks at most partiesPerAttempt parties and waits relayTimeout for each, so
// unresponsive parties cannot hold a slot for long.
const (
	partiesPerAttempt = 3
	relayTimeout      = 3 * time.Second
)

// sendViaThirdParties asks third parties in turn to forward a statement, until one returns the
// receipt. Each attempt starts after the parties that the previous one asked, and skips those that
// we are not connected to. It reports whether another attempt could help.
func (rl *relay) sendViaThirdParties(ctx context.Context, o unreceiptedStatement, attempt int) (retry bool) {
	raw, err := rl.envelopes.Seal(o.to, o.index, false)
	if err != nil || len(raw) > link.MaxEnvelope { // too large to relay; wait for the direct line
		return false
	}
	q := &link.Question{Envelope: raw}
	if conventionSupportsKind(rl.store, rl.now(), hotline.KindPassedOn) && !rl.isAdviserInConvention(rl.party) {
		q.Statement = &o.id
	}
	var others []hotline.Party
	for _, p := range rl.roster.Get().Peers {
		if p.Party != o.to && !rl.isAdviserInConvention(p.Party) {
			others = append(others, p.Party)
		}
	}
	asked := 0
	for i := range others {
		by := others[(attempt*partiesPerAttempt+i)%len(others)]
		wait, cancel := context.WithTimeout(ctx, rl.forwardingTimeout(by, o.to))
		rl.offerReplacedDirectory(wait, by, o.index)
		a, _, err := rl.line.AskAny(wait, by, 0, o.Precedence == hotline.Flash, q)
		cancel()
		if errors.Is(err, link.ErrDown) {
			continue
		}
		if err == nil && a.Code == "" && rl.acceptReceipt(ctx, o, by, a.Envelope) {
			return false
		}
		if err != nil || a.Code != "" {
			rl.log.Info("relaying returned no receipt", "peer", o.to, "by", by, "id", o.id.Short(),
				"why", describeFailedAnswer(a, err))
		}
		if asked++; asked == partiesPerAttempt || ctx.Err() != nil {
			break
		}
	}
	return true
}

// forwardingTimeout returns how long to wait for a third party to relay a statement. Envelopes are
// large, so the time to transfer them over a narrow line is added only if the direct line is down.
func (rl *relay) forwardingTimeout(relayingParty, to hotline.Party) time.Duration {
	if !rl.line.Down(to) {
		return relayTimeout
	}
	needs, _ := rl.line.TransferTime(relayingParty, 2*link.MaxEnvelope)
	return relayTimeout + needs
}

// isAdviserInConvention reports whether the convention lists p as an adviser. An adviser must not
// learn who writes to whom, so we never ask it to relay, and never tell it that we relayed an
// envelope.
func (rl *relay) isAdviserInConvention(p hotline.Party) (is bool) {
	rl.store.View(func(s *ledger.State) {
		c := s.Convention(rl.now())
		is = c != nil && c.IsAdviser(p)
	})
	return is
}

// conventionSupportsKind reports whether the convention in force at time t has statements of kind
// k.
func conventionSupportsKind(st *store.Store, t hotline.Time, k hotline.Kind) (has bool) {
	st.View(func(s *ledger.State) {
		c := s.Convention(t)
		has = c != nil && c.Suite >= k.Rules().Suite
	})
	return has
}

// acceptReceipt imports the envelope that a third party returned, and reports whether it held a
// valid receipt for the statement.
func (rl *relay) acceptReceipt(ctx context.Context, o unreceiptedStatement, relayingParty hotline.Party,
	envelope []byte) (valid bool) {
	from, c, err := rl.envelopes.decrypt(envelope)
	if err == nil {
		err = hotline.Refuse(hotline.CodeReceipt, "the envelope holds no receipt of %s for this statement", o.to)
		if from == o.to && len(c.Receipts) == 1 {
			if item := rl.envelopes.importReceipt(ctx, c.Receipts[0]); item.ID == o.id && item.Code == "" {
				err = nil
			}
		}
	}
	if err != nil {
		rl.log.Warn("the relayed answer is not a valid receipt", "peer", o.to, "by", relayingParty, "id",
			o.id.Short(), "why", err)
		return false
	}
	rl.log.Info("a receipt came through another party", "peer", o.to, "by", relayingParty, "id", o.id.Short())
	return true
}

// Carry accepts an envelope addressed to us, or forwards it from its sender to its addressee. It
// implements link.Carrier.
func (rl *relay) Carry(ctx context.Context, from hotline.Party, q *link.Question) *link.Answer {
	answer := func(err error) *link.Answer {
		t := redactInternalErrors(group.Refusal(err))
		rl.refused.WithLabelValues(string(from), string(t.Code)).Inc()
		return &link.Answer{Code: t.Code, Text: t.Text}
	}
	e, err := hotline.ParseEnvelope(q.Envelope)
	if err != nil {
		return answer(err)
	}
	h := &e.Head
	switch {
	case h.To == rl.party:
		receipt, err := rl.receiveRelayed(ctx, q.Envelope)
		if err != nil {
			return answer(err)
		}
		return &link.Answer{Envelope: receipt}
	case h.From != from:
		return answer(hotline.Refuse(hotline.CodeWrongSender, "an envelope passes through one party alone"))
	case !rl.forwards:
		return answer(hotline.Refuse(hotline.CodeDenied, "%s passes no envelopes on", rl.party))
	case !rl.rate.allow(from):
		return answer(hotline.Refuse(hotline.CodeBusy, "too many envelopes to pass on: send this one again later"))
	}
	a, err := rl.forwardWithDirectories(ctx, h, q.Envelope)
	code := hotline.CodeNoReceipt
	if err == nil {
		code = a.Code
	}
	rl.log.Info("an envelope was passed on", "from", from, "to", h.To, "code", code)
	if q.Statement != nil && conventionSupportsKind(rl.store, rl.now(), hotline.KindPassedOn) {
		rl.recorder.enqueueRelayReport(relayedEnvelope{from,
			hotline.PassedOn{To: h.To, Statement: *q.Statement, Envelope: sha256.Sum256(q.Envelope), Code: code}})
	}
	if err != nil || a.Code == hotline.CodeNeed {
		return answer(hotline.Refuse(hotline.CodeBusy, "%s takes nothing here either at present", h.To))
	}
	return &link.Answer{Code: a.Code, Text: a.Text, Envelope: a.Envelope}
}

// maxForwardedFlash limits the FLASH slots that forwarded envelopes may occupy. We cannot verify
// the precedence that an envelope claims, and our own warnings need the same slots.
const maxForwardedFlash = hotline.FlashInFlight / 2

// forwardEnvelope sends another party's envelope to its addressee and returns the answer.
func (rl *relay) forwardEnvelope(ctx context.Context, h *hotline.EnvelopeHead, raw []byte) (*link.Answer, error) {
	flash := false
	if h.Precedence == hotline.Flash {
		select {
		case rl.flashSlots <- struct{}{}:
			flash = true
			defer func() { <-rl.flashSlots }()
		default:
		}
	}
	a, _, err := rl.line.AskAny(ctx, h.To, 0, flash, &link.Question{Envelope: raw})
	return a, err
}

// receiveRelayed imports the statement in a relayed envelope, and returns the receipt in an
// envelope for the sender. It ignores documents, which would bypass their rate limit, and refuses
// receipts, each of which would cost a commit.
func (rl *relay) receiveRelayed(ctx context.Context, raw []byte) ([]byte, error) {
	from, c, err := rl.envelopes.decrypt(raw)
	if err == nil && c.Delivery == nil {
		err = hotline.Refuse(hotline.CodeMalformed, "only statements pass through another party")
	}
	if err != nil {
		return nil, err
	}
	item, receipt, err := rl.envelopes.importDelivery(ctx, from, c.Delivery)
	switch {
	case hotline.CodeOf(err) == hotline.CodeNeed:
		return nil, hotline.Refuse(hotline.CodeBusy, "a document of the sender is still to come: send this again later")
	case err != nil:
		return nil, err
	case item.Code != "":
		return nil, hotline.Refuse(item.Code, "rejected: the signed reject follows")
	}
	h := hotline.EnvelopeHead{From: rl.party, To: from, Precedence: item.Precedence}
	var directory *hotline.SignedDirectory
	rl.store.View(func(s *ledger.State) { h.Convention, directory = s.ConventionID(), s.Directory(from) })
	return hotline.SealEnvelope(h, &hotline.EnvelopeContent{Receipts: [][]byte{receipt}}, directory.Sealing)
}
