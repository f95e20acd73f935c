package desks

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"log/slog"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/store"
	"example.org/hotline/ops/node/internal/attention"
	"example.org/hotline/ops/node/internal/board"
	"example.org/hotline/ops/node/internal/group"
)

// ReadTimeout limits how long an answer waits for this node to apply the newest entries. A healthy
// follower needs one round trip to its leader.
const ReadTimeout = 2 * time.Second

// Submitter handles requests that add statements, drafts and hits. Officers sign on their own
// machines: their keys never reach a node.
type Submitter struct {
	Party      hotline.Party
	Node       string
	Store      *store.Store
	Now        func() hotline.Time
	Group      *group.Group
	Board      *board.Board
	MaySign    func() error
	ServiceKey func() keys.Signer
	Refused    *prometheus.CounterVec
	Log        *slog.Logger
}

// commitAndReply sends a command to the leader, and replies once it is committed.
func (sb *Submitter) commitAndReply(ctx context.Context, c *ledger.Command, send sendFunc) error {
	if err := sb.Group.Commit(ctx, c).Err(); err != nil {
		return err
	}
	return send(&desk.Reply{})
}

// dismissHit takes a hit out of triage. Hits are not in the Merkle log, so the daemon's log is the
// only record of who dismissed it.
func (sb *Submitter) dismissHit(ctx context.Context, who *desk.Officer, key string, send sendFunc) error {
	if err := sb.Group.Commit(ctx, &ledger.Command{Type: ledger.Dismiss, Key: key}).Err(); err != nil {
		return err
	}
	sb.Log.Info("a hit was dismissed", "officer", who.Name, "key", key)
	return send(&desk.Reply{})
}

// withdrawDraft deletes a waiting draft, if the officer is one of its authors or is paged for it
// in their place.
func (sb *Submitter) withdrawDraft(ctx context.Context, who *desk.Officer, id hotline.ID, send sendFunc) error {
	var drafts []ledger.DraftItem
	sb.Store.View(func(s *ledger.State) { drafts = s.Drafts() })
	i := slices.IndexFunc(drafts, func(d ledger.DraftItem) bool { return d.ID == id })
	if i < 0 {
		return hotline.Refuse(hotline.CodeNotFound,
			"draft %s does not wait here: it was released or withdrawn, or has expired", id.Short())
	}
	pages := func(it attention.Item) bool {
		return it.Cause == desk.CauseDraft && it.Duty.Subject == id && slices.Contains(it.Who, who.Name)
	}
	if st, err := hotline.Parse(drafts[i].Raw); err != nil ||
		!slices.Contains(st.Header.Authors, who.Key) && !slices.ContainsFunc(sb.Board.Items(nil), pages) {
		return hotline.Refuse(hotline.CodeDenied, "%s is no author of draft %s: ask one of its two officers",
			who.Name, id.Short())
	}
	return sb.commitAndReply(ctx, &ledger.Command{Type: ledger.Dismiss, Key: id.String(), By: who.Name}, send)
}

func (sb *Submitter) submitStatement(ctx context.Context, r *desk.SubmitRequest, send sendFunc) error {
	c := &ledger.Command{Type: ledger.Submit, Statement: r.Statement, Key: r.Adopts}
	st, err := c.ParseStatement()
	if err == nil && r.Adopts != "" && st.Header.Kind != hotline.KindDetection {
		// Adopting a hit removes it from triage. Only a detection may do so, since an officer who
		// may submit statements may lack the right to dismiss hits (SPEC §12 rule 11).
		err = hotline.Refuse(hotline.CodeMalformed, "kind %s adopts no hit: only a detection does", st.Header.Kind)
	}
	if err == nil && st.Header.Status != hotline.Actual {
		c.Key = "" // practice leaves the real hit in triage, also from an older desk
	}
	if err == nil && len(st.Header.To) > 0 {
		// After we have left the convention, we may send only some kinds of statement.
		sb.Store.View(func(s *ledger.State) { err = s.StillGives(&st.Header, sb.Now(), sb.Now()) })
	}
	if err != nil {
		return err
	}
	t := sb.Group.AskLeader(ctx, &group.Request{Command: c, Once: r.Once})
	if t.Code != "" {
		sb.Refused.WithLabelValues("desk", string(t.Code)).Inc()
		return t.Err()
	}
	v := &desk.SubmitView{Index: t.Index, Existing: t.Existing, Time: t.Time, Sequences: t.Sequences}
	// Wait briefly until this node has applied the statement, so that the officer can read it back
	// here at once.
	wctx, cancel := context.WithTimeout(ctx, ReadTimeout)
	defer cancel()
	if !sb.Group.IsLeader() {
		_ = sb.Group.CatchUp(wctx) // faster than waiting for the leader's next heartbeat
	}
	sb.Store.Await(wctx, v.Index+1)
	if r.Once && v.Existing {
		var e *hotline.Entry
		if st, e, _, err = sb.Store.Statement(v.Index); err != nil {
			return hotline.Refuse(hotline.CodeUnknown, "the ticket is at entry %d, which this node lacks so far",
				v.Index)
		}
		v.Time = e.Time
	}
	v.ID = st.ID
	return send(&desk.Reply{Submit: v})
}

// submitHits adds sensor hits to the triage queue, stopping at the first refusal. The reply holds
// the number accepted and a signed receipt for them.
func (sb *Submitter) submitHits(ctx context.Context, who *desk.Officer, r *desk.HitsRequest, send sendFunc) error {
	if err := sb.MaySign(); err != nil {
		return err
	}
	view := &desk.HitsView{}
	reply := &desk.Reply{Hits: view}
	var taken []string
	for i := range r.Hits {
		h := addReporterToHit(who, r.Hits[i])
		if t := sb.Group.Commit(ctx, &ledger.Command{Type: ledger.Hit, Hit: h.Portable()}); t.Code != "" {
			reply.Code, reply.Text = t.Code, t.Text
			break
		}
		taken = append(taken, h.Key)
	}
	view.Taken = uint64(len(taken))
	if len(taken) == 0 {
		return send(reply)
	}
	receipt := &hotline.HitReceipt{Party: sb.Party, Node: sb.Node, From: who.Name, Keys: taken,
		Digest: hotline.HitsDigest(r.Hits[:len(taken)]), Time: sb.Now()}
	sb.Store.View(func(s *ledger.State) { receipt.Convention = s.ConventionID() })
	var err error
	if view.Receipt, err = hotline.SignHitReceipt(receipt, sb.ServiceKey()); err != nil {
		return err
	}
	return send(reply)
}

// addReporterToHit marks a hit with the name of the officer who reported it, unless that is an
// operator or technician. It then also mixes the name into the hit's key, so that one reporter's
// hits cannot collide with another's (SPEC §12).
func addReporterToHit(who *desk.Officer, h hotline.Hit) hotline.Hit {
	h.Reporter = ""
	if who.Has(hotline.Operator, hotline.Technician) {
		return h
	}
	h.Reporter = who.Name
	sum := sha256.Sum256([]byte("hotline/reported/1\x00" + who.Name + "\x00" + h.Key + "\x00"))
	h.Key = hex.EncodeToString(sum[:])
	return h
}
