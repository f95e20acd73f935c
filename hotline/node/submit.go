package node

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
)

// Steps 1 to 4 and 9 of a notification: requests from officers. Each node takes them and passes
// changes to the leader. The officer's key never comes here.

// officer returns the officer of a connection with the end of the key's validity, or nil if the key
// is not in force.
func (n *Node) officer(o *hotline.Officer) (*desk.Officer, hotline.Time) {
	if t := n.now(); o == nil || t < o.From || t >= o.Until {
		return nil, 0
	}
	return &desk.Officer{Name: o.Name, Roles: o.Roles, Key: o.Key.ID()}, o.Until
}

// Handle answers an officer's request. It implements desk.Host. An officer finds each statement
// that any node of the group has confirmed before.
func (n *Node) Handle(ctx context.Context, who desk.Officer, r *desk.Request, send func(*desk.Reply) error) error {
	if r.Changes() {
		return n.handle(ctx, who, r, send)
	}
	wait, cancel := context.WithTimeout(ctx, ownReadWait)
	behind := n.member.CatchUp(wait)
	cancel()
	err := n.handle(ctx, who, r, send)
	if behind != nil && hotline.CodeOf(err) == hotline.CodeNotFound {
		return outcome(behind) // another node may have it
	}
	return err
}

func (n *Node) handle(ctx context.Context, who desk.Officer, r *desk.Request, send func(*desk.Reply) error) error {
	switch {
	case r.Status != nil:
		return send(&desk.Reply{Status: n.status()})
	case r.Duties != nil:
		return n.dutyRows(r.Duties, send)
	case r.Ready != nil:
		report := n.Ready()
		return send(&desk.Reply{Ready: &report})
	case r.Documents != nil:
		return n.sendViews(r.Documents, send)
	case r.Publish != nil:
		if err := n.Import(ctx, r.Publish.Document, r.Publish.LockOut); err != nil {
			return err
		}
		return send(&desk.Reply{})
	case r.Suspend != nil:
		return n.suspend(ctx, &who, r.Suspend.Officer, send)
	case r.Submit != nil:
		return n.submit(ctx, r.Submit, send)
	case r.Draft != nil:
		return n.command(ctx, &ledger.Command{Type: ledger.Draft, Statement: r.Draft.Statement}, send)
	case r.Drafts != nil:
		return n.drafts(&who, send)
	case r.Withdraw != nil:
		return n.withdraw(ctx, &who, r.Withdraw.ID, send)
	case r.Hits != nil:
		return n.hits(ctx, &who, r.Hits, send)
	case r.Triage != nil:
		return n.triage(send)
	case r.Dismiss != nil:
		return n.command(ctx, &ledger.Command{Type: ledger.Dismiss, Key: r.Dismiss.Key}, send)
	case r.Inbox != nil:
		return n.inbox(ctx, r.Inbox, send)
	case r.Show != nil:
		return n.show(&who, r.Show, send)
	case r.Watch != nil:
		return n.watch(ctx, &who, send)
	case r.Export != nil:
		return n.export(ctx, r.Export, send)
	case r.Backup != nil:
		return n.backup(r.Backup, send)
	case r.Proof != nil:
		return n.prove(r.Proof, send)
	case r.Outgoing != nil:
		return n.envelopes.export(ctx, &who, r.Outgoing, send)
	case r.Incoming != nil:
		v, err := n.envelopes.Import(ctx, who.Name, r.Incoming.Envelope)
		if err != nil {
			return err
		}
		return send(&desk.Reply{Incoming: v})
	case r.Keep != nil:
		return n.files.Upload(ctx, r.Keep, send)
	case r.Piece != nil:
		return n.files.Read(ctx, r.Piece, send)
	case r.Files != nil:
		return n.files.List(send)
	case r.Build != nil:
		b := hotline.ThisBuild()
		return send(&desk.Reply{Build: &b})
	case r.Ladder != nil:
		var l *hotline.Ladder
		n.store.View(func(s *ledger.State) { l = s.LadderOf(r.Ladder.Seat) })
		return send(&desk.Reply{Ladder: l})
	}
	return hotline.Refuse(hotline.CodeMalformed, "an empty request")
}

// command passes a command to the leader and sends the outcome.
func (n *Node) command(ctx context.Context, c *ledger.Command, send func(*desk.Reply) error) error {
	if err := n.askLeader(ctx, &groupRequest{Command: c}).Err(); err != nil {
		return err
	}
	return send(&desk.Reply{})
}

// withdraw drops a draft for one of its authors.
func (n *Node) withdraw(ctx context.Context, who *desk.Officer, id hotline.ID, send func(*desk.Reply) error) error {
	var drafts []ledger.DraftItem
	n.store.View(func(s *ledger.State) { drafts = s.Drafts() })
	i := slices.IndexFunc(drafts, func(d ledger.DraftItem) bool { return d.ID == id })
	if i < 0 {
		return hotline.Refuse(hotline.CodeNotFound,
			"draft %s does not wait here: it was released or withdrawn, or has expired", id.Short())
	}
	if st, err := hotline.Parse(drafts[i].Raw); err != nil || !slices.Contains(st.Header.Authors, who.Key) {
		return hotline.Refuse(hotline.CodeDenied, "%s is no author of draft %s: ask one of its two officers",
			who.Name, id.Short())
	}
	return n.command(ctx, &ledger.Command{Type: ledger.Dismiss, Key: id.String(), By: who.Name}, send)
}

// ownReadWait bounds the wait of an officer's answer until this node has applied the newest
// entries. A healthy follower needs one question to its leader.
const ownReadWait = 2 * time.Second

func (n *Node) submit(ctx context.Context, r *desk.SubmitRequest, send func(*desk.Reply) error) error {
	c := &ledger.Command{Type: ledger.Submit, Statement: r.Statement, Key: r.Adopts}
	st, err := c.ParseStatement()
	if err == nil && r.Adopts != "" && st.Header.Kind != hotline.KindDetection {
		// the right to submit includes no right to dismiss hits (SPEC §12 rule 11)
		err = hotline.Refuse(hotline.CodeMalformed, "kind %s adopts no hit: only a detection does", st.Header.Kind)
	}
	if err == nil && len(st.Header.To) > 0 { // a party that has left may still send some kinds
		n.store.View(func(s *ledger.State) { err = s.StillGives(&st.Header, n.now(), n.now()) })
	}
	if err != nil {
		return err
	}
	t := n.askLeader(ctx, &groupRequest{Command: c})
	if err := t.Err(); err != nil {
		n.metrics.refused.WithLabelValues("desk", string(t.Code)).Inc()
		return err
	}
	// The officer can read the confirmed statement at this node at once. If the node is far behind,
	// the answer does not wait longer.
	wctx, cancel := context.WithTimeout(ctx, ownReadWait)
	defer cancel()
	if !n.member.IsLeader() {
		_ = n.member.CatchUp(wctx) // sooner than the leader's next report
	}
	n.store.Await(wctx, t.Index+1)
	v := &desk.SubmitView{ID: st.ID, Index: t.Index, Existing: t.Existing, Time: t.Time, Sequences: t.Sequences}
	return send(&desk.Reply{Submit: v})
}

// hits puts sensor hits into the triage queue one by one. The answer holds the number taken before
// a refusal, and a signed receipt for them.
func (n *Node) hits(ctx context.Context, who *desk.Officer, r *desk.HitsRequest, send func(*desk.Reply) error) error {
	if err := n.maySign(); err != nil {
		return err
	}
	reply, view := &desk.Reply{}, &desk.HitsView{}
	reply.Hits = view
	var taken []string
	for i := range r.Hits {
		h := handedIn(who, r.Hits[i])
		if t := n.askLeader(ctx, &groupRequest{Command: &ledger.Command{Type: ledger.Hit, Hit: &h}}); t.Code != "" {
			reply.Code, reply.Text = t.Code, t.Text
			break
		}
		taken = append(taken, h.Key)
	}
	view.Taken = uint64(len(taken))
	if len(taken) == 0 {
		return send(reply)
	}
	receipt := &hotline.HitReceipt{Party: hotline.Party(n.cfg.Party), Node: n.cfg.Node, From: who.Name, Keys: taken,
		Digest: hotline.HitsDigest(r.Hits[:len(taken)]), Time: n.now()}
	n.store.View(func(s *ledger.State) { receipt.Convention = s.ConventionID() })
	var err error
	if view.Receipt, err = hotline.SignHitReceipt(receipt, n.serviceKey()); err != nil {
		return err
	}
	return send(reply)
}

// handedIn returns a hit as it waits in triage. A hit from an officer without the right to operate
// gets the officer's name, and a key that no other hit has (SPEC §12).
func handedIn(who *desk.Officer, h hotline.Hit) hotline.Hit {
	h.Reporter = ""
	if who.Has(hotline.Operator, hotline.Technician) {
		return h
	}
	h.Reporter = who.Name
	sum := sha256.Sum256([]byte("hotline/reported/1\x00" + who.Name + "\x00" + h.Key + "\x00"))
	h.Key = hex.EncodeToString(sum[:])
	return h
}
