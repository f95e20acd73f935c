package node

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
)

// A statement is checked against the directory that its sender had then, but only the newest
// directories spread by themselves (CORE §5.4). On a line, the addressee asks the sender for an
// earlier one. Without a line it cannot, so the directory takes the envelope's way: the sender
// offers it to the third party, and that party to the addressee.

// offerReplacedDirectory offers a third party the directory that our statement at entryIndex names,
// if a later one has replaced it.
func (rl *relay) offerReplacedDirectory(ctx context.Context, to hotline.Party, entryIndex uint64) {
	_, _, content, err := rl.store.Statement(entryIndex)
	sent, ok := content.(*hotline.Sent)
	if err != nil || !ok {
		return // the envelope may pass without it
	}
	for _, d := range rl.replacedDirectories(rl.party) {
		if d.Number == sent.Directory && rl.offered.isDue(to, d) {
			rl.offerDirectory(ctx, to, d)
		}
	}
}

// forwardWithDirectories is forwardEnvelope for an addressee that may lack an earlier directory of
// the sender. The addressee then only says busy, and we cannot read which directory the envelope
// needs. So it gets them one by one, newest first, until it takes the envelope.
func (rl *relay) forwardWithDirectories(ctx context.Context, h *hotline.EnvelopeHead,
	raw []byte) (*link.Answer, error) {
	a, err := rl.forwardEnvelope(ctx, h, raw)
	for _, d := range slices.Backward(rl.replacedDirectories(h.From)) {
		if err != nil || a.Code != hotline.CodeBusy && a.Code != hotline.CodeNeed {
			break
		}
		if !rl.offered.isDue(h.To, d) {
			continue
		}
		if !rl.offerDirectory(ctx, h.To, d) {
			break
		}
		a, err = rl.forwardEnvelope(ctx, h, raw)
	}
	return a, err
}

// replacedDirectories returns a party's directories in our ledger, except the newest, oldest first.
func (rl *relay) replacedDirectories(p hotline.Party) (list []*hotline.SignedDirectory) {
	rl.store.View(func(s *ledger.State) { list = s.Directories(p) })
	return list[:max(len(list)-1, 0)]
}

// offerDirectory sends a directory, and reports whether the peer has accepted or refused it for
// good.
func (rl *relay) offerDirectory(ctx context.Context, to hotline.Party, d *hotline.SignedDirectory) (decided bool) {
	a, _, err := rl.line.AskAny(ctx, to, 0, false, &link.Question{Document: d.Raw})
	switch link.OutcomeOf(a, err) {
	case link.Failed, link.Busy, link.Needed:
		return false
	}
	rl.offered.add(to, d)
	return true
}

// offeredDirectories remembers for link.RetryMax which directories a peer has been offered. A peer
// can be busy for other reasons, and must not get all of them again with each envelope.
type offeredDirectories struct {
	mu sync.Mutex
	at map[directoryOffer]time.Time
}

type directoryOffer struct {
	to, of hotline.Party
	number uint64
}

// maxOfferedDirectories limits the offers that are remembered. Further ones may be repeated.
const maxOfferedDirectories = 4096

func (o *offeredDirectories) isDue(to hotline.Party, d *hotline.SignedDirectory) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return time.Since(o.at[directoryOffer{to, d.Party, d.Number}]) >= link.RetryMax
}

func (o *offeredDirectories) add(to hotline.Party, d *hotline.SignedDirectory) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.at == nil {
		o.at = map[directoryOffer]time.Time{}
	}
	maps.DeleteFunc(o.at, func(_ directoryOffer, at time.Time) bool { return time.Since(at) >= link.RetryMax })
	if len(o.at) < maxOfferedDirectories {
		o.at[directoryOffer{to, d.Party, d.Number}] = time.Now()
	}
}
