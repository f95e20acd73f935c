package node

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"strings"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/ops/node/internal/keyring"
	"example.org/hotline/ops/node/internal/readiness"
)

// documentsInterval is the minimum time between two batches of documents that a peer has asked for.
const documentsInterval = 2 * time.Second

// sendNeededDocuments sends the documents that the peer says it lacks. It sends nothing and returns
// false while another call is running and for documentsInterval afterwards, so a peer cannot demand
// all documents with every statement.
func (x *sender) sendNeededDocuments(nodeIndex int, need *link.Need) (attempted bool) {
	x.mu.Lock()
	due := !x.sendingDocuments && time.Since(x.documentsSent) >= documentsInterval
	x.sendingDocuments = x.sendingDocuments || due
	x.mu.Unlock()
	if !due {
		return false
	}
	defer func() {
		x.mu.Lock()
		x.sendingDocuments, x.documentsSent = false, time.Now()
		x.mu.Unlock()
	}()
	for _, raw := range keyring.EncodedNewerThan(x.store, need.Convention, need.Directory) {
		a, by, err := x.line.AskAny(x.pool.ctx, x.peer, nodeIndex, false, &link.Question{Document: raw})
		nodeIndex = by
		if err != nil || a.Code != "" {
			x.log.Warn("peer did not accept a document that it needs", "peer", x.peer, "why",
				describeFailedAnswer(a, err))
			return true
		}
	}
	return true
}

func describeFailedAnswer(a *link.Answer, err error) string {
	if err != nil {
		return err.Error()
	}
	return fmt.Sprintf("%s: %s", a.Code, a.Text)
}

// offerRetry is the delay before a refused document is offered again.
const offerRetry = 30 * time.Second

// A new leader of the largest convention has 37,000 offers to make. At full speed they take the
// memory and the processor that warnings need. The limit is a rate, and not a number of offers at a
// time, so that silent peers cannot hold up the others. Documents that a peer needs to check a
// statement do not wait for it.
const (
	offerRate  = 500 // a second
	offerBurst = 16
)

// offerWeight returns how many offers a document of size bytes counts for against offerRate. An
// ordinary directory counts for one. The convention can be several times as large, and goes to
// every peer first: at the same rate, its packets would pile up in QUIC's send buffers.
func offerWeight(size int) int {
	const bytesPerOffer = 8 << 10
	return 1 + size/bytesPerOffer
}

// offerDocuments keeps offering our current documents until the peer has accepted them in this
// term, and in the present generation of its log: a recovery may have lost what it had accepted. A
// new document or connection triggers an attempt at once.
func (x *sender) offerDocuments() {
	acceptedIn := map[[32]byte]uint64{} // the peer's generation, by the hash of the document
	retry := time.NewTicker(offerRetry)
	defer retry.Stop()
	for {
		select {
		case <-x.documentsChanged:
		case <-retry.C:
		case <-x.pool.ctx.Done():
			return
		}
		generation := x.peerGeneration()
		for _, raw := range x.documentsToOffer(x.peer) {
			id := sha256.Sum256(raw)
			if acceptedIn[id] == generation {
				continue
			}
			if err := x.pool.offerLimiter.WaitN(x.pool.ctx, offerWeight(len(raw))); err != nil {
				return // the term has ended
			}
			taken, err := x.offerDocument(raw)
			if err != nil {
				break // the peer is unreachable, so skip the other documents too
			}
			if taken {
				acceptedIn[id] = generation
			}
			if len(x.documentsChanged) > 0 {
				break // start again, so that a new document does not wait for the rest of this list
			}
		}
		x.showUnusedDirectory()
	}
}

// peerGeneration returns the generation of the peer's log by its newest directory, at least 1.
func (x *sender) peerGeneration() uint64 {
	generation := uint64(1)
	x.store.View(func(s *ledger.State) {
		if d := s.Directory(x.peer); d != nil {
			generation = max(generation, d.Generation)
		}
	})
	return generation
}

// documentsToOffer returns the documents to offer a peer (CORE §5.4): the newest convention, our
// newest directory, and the newest directory of each third party.
func (dl *deliverer) documentsToOffer(peer hotline.Party) (list [][]byte) {
	dl.store.View(func(s *ledger.State) {
		versions := s.Conventions()
		if len(versions) == 0 {
			return
		}
		newest, now := versions[len(versions)-1], s.Convention(dl.now())
		list = append(list, newest.Raw)
		for _, p := range append([]hotline.Party{s.Self()}, s.Peers()...) {
			if d := s.Directory(p); d != nil && p != peer && (newest.Member(p) != nil || now.Member(p) != nil) {
				list = append(list, d.Raw)
			}
		}
	})
	return list
}

// offerDocument sends a document and reports whether the peer accepted it. If the peer lacks
// earlier documents, it sends those. An error means that the peer did not answer.
func (x *sender) offerDocument(raw []byte) (taken bool, err error) {
	a, path, err := x.line.AskAny(x.pool.ctx, x.peer, 0, false, &link.Question{Document: raw})
	if err != nil {
		return false, err
	}
	if a.Need != nil {
		x.sendNeededDocuments(path, a.Need)
	}
	x.trackAmendmentRefusal(raw, a)
	return a.Code == "", nil
}

// handOverTimeout limits how long a line stays open for handOverRemoval.
const handOverTimeout = 5 * time.Second

// handOverRemoval tries once to send a peer the amendment that removes it, or us, from the
// convention. If that applies at once, the peer would otherwise not know why the connection ended.
func (dl *deliverer) handOverRemoval(ctx context.Context, peer hotline.Party) {
	var versions []*hotline.SignedConvention
	dl.store.View(func(s *ledger.State) {
		if c := cmp.Or(s.Left(peer, dl.now()), s.Left(s.Self(), dl.now())); c != nil {
			versions = s.Conventions()[1:c.Version]
		}
	})
	if len(versions) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, handOverTimeout)
	defer cancel()
	offer := func(c *hotline.SignedConvention) (*link.Answer, error) {
		a, _, err := dl.line.AskAny(ctx, peer, 0, false, &link.Question{Document: c.Raw})
		return a, err
	}
	a, err := offer(versions[len(versions)-1])
	if err == nil && a.Code == hotline.CodeNeed { // the peer lacks earlier amendments too
		for _, c := range versions {
			if a, err = offer(c); err != nil {
				break
			}
		}
	}
	if err != nil || a.Code != "" {
		dl.log.Warn("a line closes, and the peer may not have the amendment: tell it by telephone", "peer", peer,
			"why", describeFailedAnswer(a, err))
	}
}

// amendmentRefusal records that a peer refused a version of the convention, and why. The zero value
// means no refusal.
type amendmentRefusal struct {
	version uint64
	text    string
}

// newestConvention returns the newest version of the convention in the ledger, or nil.
func (dl *deliverer) newestConvention() *hotline.SignedConvention {
	if versions := dl.docs.ConventionsInLedger(); len(versions) > 0 {
		return versions[len(versions)-1]
	}
	return nil
}

// trackAmendmentRefusal remembers whether the peer refused our newest amendment to the convention,
// as it does if its software lacks the amendment's suite. Answers about other documents are
// ignored.
func (x *sender) trackAmendmentRefusal(raw []byte, a *link.Answer) {
	c := x.newestConvention()
	if c == nil || c.Version == 1 || !bytes.Equal(c.Raw, raw) {
		return
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	switch a.Code {
	case "":
		x.refusal = amendmentRefusal{}
	case hotline.CodeDocument, hotline.CodeMalformed, hotline.CodeVersion:
		x.refusal = amendmentRefusal{c.Version, truncateUTF8(a.Text, maxLinkError)}
	}
}

// peersRefuseAmendmentAlarm returns an alarm text that names the peers that refuse the newest
// version of the convention, or "". Only the leader offers documents, so followers always return
// "".
func (dl *deliverer) peersRefuseAmendmentAlarm() (alarmText string) {
	c := dl.newestConvention()
	if c == nil {
		return ""
	}
	var parties, reasons []string
	for _, x := range dl.currentSenders() {
		x.mu.Lock()
		if p := x.peer; x.refusal.version == c.Version && c.Member(p) != nil {
			parties, reasons = append(parties, string(p)), append(reasons, fmt.Sprintf("%s says %q", p, x.refusal.text))
		}
		x.mu.Unlock()
	}
	if len(parties) == 0 {
		return ""
	}
	return fmt.Sprintf("%s is refused by %s; %s", readiness.DescribeAmendment(c), strings.Join(parties, ", "),
		reasons[0])
}

// trackUnverified remembers an answer which shows that the peer checks our statements against
// another directory than ours. Nothing else does: a peer answers the offer of a directory whose
// number it has as if it had taken it.
func (x *sender) trackUnverified(a *link.Answer) {
	x.mu.Lock()
	defer x.mu.Unlock()
	switch a.Code {
	case "":
		x.unverified = ""
	case hotline.CodeTender, hotline.CodeUnknownKey, hotline.CodeBadSignature, hotline.CodeOldNumber:
		x.unverified = fmt.Sprintf("%s, %q", a.Code, truncateUTF8(a.Text, maxLinkError))
	}
}

// directoryDiffersAlarms returns a text for each peer that cannot verify our statements. Only the
// leader delivers, so followers return none.
func (dl *deliverer) directoryDiffersAlarms() map[string]hotline.Party {
	partyByText := map[string]hotline.Party{}
	for _, x := range dl.currentSenders() {
		x.mu.Lock()
		why := x.unverified
		x.mu.Unlock()
		if why != "" {
			d := dl.docs.OwnDirectory()
			text := fmt.Sprintf("%s refuses our statements (%s): it probably holds another directory %d "+
				"of %s, or a later one", x.peer, why, d.Number, d.Party)
			partyByText[text] = x.peer
		}
	}
	return partyByText
}
