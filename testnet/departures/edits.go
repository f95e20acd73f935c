package departures

import (
	"example.org/hotline/testnet/network"
)

// violationEnv is the environment variable that names the protocol violation which a daemon
// simulates. Only a daemon built with Edits reads it.
const violationEnv = "HOTLINE_DEPARTURE"

// Edits are source patches that make the daemon violate the protocol in the way that
// violationEnv selects. Without the variable it behaves normally. Each patch only adds a hook;
// the misbehaviour is in the added files.
var Edits = []network.Edit{
	{"hotline/ledger/simulated_violation.go", "", violatingLedgerSource},
	{"ops/node/simulated_violation.go", "", violatingNodeSource},
	{"ops/node/peers.go", "func (n *Node) wirePeers() {\n", "func (n *Node) wirePeers() {\n	thisNode = n\n"},

	// Make the daemon print network.StartupMessage at startup, for which Node.Start waits.
	{"cmd/hotlined/main.go", "	log.Info(\"node is up\",", "	fmt.Println(\"" + network.StartupMessage + "\")\n	log.Info(\"node is up\","},
	// Let the cheating node keep signing, although its peers hold tree heads that its log
	// contradicts.
	{"ops/node/internal/guard/heads.go", "func (g *Heads) MaySign() error {\n", "func (g *Heads) MaySign() error {\n	if ledger.SimulatesAnyViolation() {\n		return nil\n	}\n"},

	// Let the node export a forged log, and sign tenders for it ("rewrite", "two-logs").
	{"ops/node/internal/desks/dispatcher.go", "type Dispatcher struct {\n", "type Dispatcher struct {\n	ExportTo func(string, func() error, sendFunc) error\n"},
	{"ops/node/internal/desks/dispatcher.go", "d.Exporter.export(ctx, r.Export, send)", "d.ExportTo(who.Name, func() error { return d.Exporter.export(ctx, r.Export, send) }, send)"},
	{"ops/node/services.go", "desks.Dispatcher{", "desks.Dispatcher{ExportTo: n.exportRealOrForged, "},
	{"ops/node/deliver.go", "p, err := x.prover.signTender(a.Index)", "p, err := thisNode.signTenderForParty(x.peer, a.Index)"},
	// Let the node sign receipts for a forged log ("two-logs"), or for a statement that it does not
	// log ("unlogged").
	{"ops/node/receive.go", "	receipt, err := rv.prover.signReceipt(i)\n", "	receipt, err := thisNode.signReceiptForSender(i)\n"},
	{"ops/node/receive.go", "	r, err := rv.group.Propose(ctx, c)\n", "	if shouldReceiptWithoutLogging(c) {\n		return thisNode.receiptWithoutLogging(ctx, c)\n	}\n	r, err := rv.group.Propose(ctx, c)\n"},
	// Let the ledger backdate an alert ("backdate"), or leave out a detection ("undetected").
	{"hotline/ledger/submit.go", "index := r.addEntry(hotline.EntrySent, s.localStatementScope(st, r.t), hotline.Outside, sent)", "index := r.addBackdateOrOmit(st, sent)"},
	// Let a relaying node claim to have logged an envelope that it passed on ("carrier").
	{"ops/node/relay_recorder.go", "p.group.Commit(ctx, &ledger.Command{Type: ledger.Submit, Statement: raw}).Err()", "thisNode.logOrFakeRelay(ctx, x.from, &ledger.Command{Type: ledger.Submit, Statement: raw})"},
	// Let the ledger leave out that an acknowledgement is overdue ("silent").
	{"hotline/ledger/deadline.go", "	c := d.Clocks[d.Next]\n	d.Next++\n",
		"	c := d.Clocks[d.Next]\n	d.Next++\n	if SimulatesViolation(\"silent\") && d.Class == hotline.DutyAcknowledge && c.Permille >= hotline.Deadline {\n		return\n	}\n"},
	// Let the ledger accept a local statement with an invalid signature ("forge").
	{"hotline/ledger/authority.go", "	if err := st.Verify(lookup); err != nil {\n",
		"	if err := st.Verify(lookup); err != nil && !(SimulatesViolation(\"forge\") && from == s.self) {\n"},
	// Let the ledger accept a statement signed with a revoked key ("revoked").
	{"hotline/ledger/submit.go", "	if err := d.CheckAuthors(st, r.t); err != nil {\n",
		"	if err := d.CheckAuthors(st, r.t); err != nil && !(SimulatesViolation(\"revoked\") && hotline.CodeOf(err) == hotline.CodeRevoked) {\n"},
}

// violatingLedgerSource is the source file that the cheating daemon adds to package ledger.
const violatingLedgerSource = `package ledger

import (
	"os"

	"example.org/hotline/hotline"
)

var simulatedViolation = os.Getenv("` + violationEnv + `")

// SimulatesViolation reports whether this process deliberately breaks the protocol in the named
// way.
func SimulatesViolation(name string) bool { return simulatedViolation == name }

// SimulatesAnyViolation reports whether this process deliberately breaks the protocol in any way.
func SimulatesAnyViolation() bool { return simulatedViolation != "" }

// addBackdateOrOmit logs a local statement. The violation "backdate" dates an alert an hour early,
// and "undetected" leaves a detection out of the log.
func (r *commandRun) addBackdateOrOmit(st *hotline.Statement, sent *hotline.Sent) uint64 {
	s, kind := r.s, st.Header.Kind
	if SimulatesViolation("undetected") && kind == hotline.KindDetection {
		return s.size // The officer gets an index, although nothing is logged.
	}
	if !SimulatesViolation("backdate") || kind != hotline.KindAlert {
		return r.addEntry(hotline.EntrySent, s.localStatementScope(st, r.t), hotline.Outside, sent)
	}
	if r.clock {
		r.clock, s.backed = false, r.t
		r.appendEntry(hotline.EntryClock, hotline.Common(), hotline.Outside, &hotline.Clock{Readings: r.c.Readings})
	}
	now := r.t
	r.t -= 3_600_000
	index := r.appendEntry(hotline.EntrySent, s.localStatementScope(st, r.t), hotline.Outside, sent)
	r.t, s.time = now, now
	return index
}
`

// violatingNodeSource is the source file that the cheating daemon adds to package node. Its forged
// second log is a copy of the real one in which the party's first detection is backdated to the
// entry before it.
const violatingNodeSource = `package node

import (
	"context"
	"strings"

	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/ops/node/internal/group"
)

// thisNode lets the patched components reach the one node of the process.
var thisNode *Node

// forgedLog returns the first size entries of a fork of our log, in which the first detection is
// backdated.
func (n *Node) forgedLog(size uint64) (list [][]byte, err error) {
	var before hotline.Time
	moved := false
	for raw, err := range n.store.Entries(0, size) {
		if err != nil {
			return nil, err
		}
		e, content, err := hotline.DecodeEntry(raw)
		if err != nil {
			return nil, err
		}
		if sent, ok := content.(*hotline.Sent); ok && !moved {
			if st, err := hotline.Parse(sent.Statement); err == nil && st.Header.Kind == hotline.KindDetection {
				moved = true
				e.Salt[0] ^= 1
				if raw, err = hotline.EncodeEntry(e.Type, before, e.Salt, e.Scope, e.Cause, content); err != nil {
					return nil, err
				}
			}
		}
		before = e.Time
		list = append(list, raw)
	}
	return list, nil
}

// signForForgedLog signs a tender or receipt again, with the tree of the forged log.
func (n *Node) signForForgedLog(raw []byte) ([]byte, error) {
	r, err := hotline.ParseReceipt(raw)
	if err != nil {
		return nil, err
	}
	list, err := n.forgedLog(r.Index + 1)
	if err != nil {
		return nil, err
	}
	var tree tlog.Frontier
	for _, raw := range list {
		tree.Append(tlog.LeafHash(raw))
	}
	return hotline.SignReceipt(r.Claims, n.currentConventionID(), tree.Root(), tree.LastProof(), n.keys.LogKey())
}

func (n *Node) currentConventionID() (id hotline.ID) {
	n.store.View(func(s *ledger.State) { id = s.ConventionID() })
	return id
}

// shouldShowForgedLog reports whether the party is shown the forged log instead of the real one.
func shouldShowForgedLog(p hotline.Party) bool { return ledger.SimulatesViolation("two-logs") && p == "XC" }

func (n *Node) signTenderForParty(p hotline.Party, i uint64) (*hotline.Delivery, error) {
	d, err := n.peers.prover.signTender(i)
	if err == nil && shouldShowForgedLog(p) {
		d.Tender, err = n.signForForgedLog(d.Tender)
	}
	return d, err
}

func (n *Node) signReceiptForSender(i uint64) ([]byte, error) {
	raw, err := n.peers.prover.signReceipt(i)
	if err != nil {
		return nil, err
	}
	if r, err := hotline.ParseReceipt(raw); err != nil || !shouldShowForgedLog(r.Of.Party) {
		return raw, err
	}
	return n.signForForgedLog(raw)
}

// shouldReceiptWithoutLogging reports whether the command's statement gets a receipt without being
// logged.
func shouldReceiptWithoutLogging(c *ledger.Command) bool {
	st, err := c.ParseStatement()
	return ledger.SimulatesViolation("unlogged") && err == nil && st.Header.Kind == hotline.KindText && st.Header.Precedence == hotline.Priority
}

// receiptWithoutLogging signs a receipt for a statement, but does not log the statement.
func (n *Node) receiptWithoutLogging(ctx context.Context, c *ledger.Command) *group.Reply {
	if err := n.commands.verify(c); err != nil {
		return group.Refusal(err)
	}
	s, r, err := n.applyToStateCopy(ctx, c)
	if err != nil {
		return group.Refusal(err)
	}
	sender, err := c.ParseSender()
	if err != nil {
		return group.Refusal(err)
	}
	tender, err := c.ParseTender()
	if err != nil {
		return group.Refusal(err)
	}
	rec := r.Content.(*hotline.Received)
	receipt, err := hotline.SignReceipt(hotline.Claims{Party: s.Self(), Generation: s.Generation(), Statement: r.ID, Index: r.Index, Time: r.Entry.Time,
		Voters: rec.Voters, Of: &hotline.Of{Party: tender.Party, Generation: tender.Generation, Index: tender.Index,
			Sequence: sender.Sent.SequenceFor(s.Self()), Salt: r.Entry.Salt, Marks: rec.Marks}}, s.ConventionID(), r.Root, r.Path, n.keys.LogKey())
	if err != nil {
		return group.Refusal(err)
	}
	return &group.Reply{Receipt: receipt, Index: r.Index}
}

// logOrFakeRelay submits the statement in which this party reports that it relayed an envelope.
// The violation "carrier" delivers it with a valid tender, but does not log it.
func (n *Node) logOrFakeRelay(ctx context.Context, to hotline.Party, c *ledger.Command) error {
	if !ledger.SimulatesViolation("carrier") {
		return n.group.AskLeader(ctx, &group.Request{Command: c}).Err()
	}
	s, r, err := n.applyToStateCopy(ctx, c)
	if err != nil {
		return err
	}
	sent := r.Content.(*hotline.Sent)
	tender, err := hotline.SignReceipt(hotline.Claims{Party: s.Self(), Generation: s.Generation(), Statement: r.ID, Index: r.Index, Time: r.Entry.Time,
		Voters: sent.Voters}, s.ConventionID(), r.Root, r.Path, n.keys.LogKey())
	if err != nil {
		return err
	}
	_, _, err = n.peers.line.AskAny(ctx, to, 0, false, &link.Question{Deliver: &hotline.Delivery{Statement: c.Statement,
		Sender: hotline.MustMarshal(hotline.SenderEntryOf(r.Entry, sent)), Tender: tender}})
	return err
}

// applyToStateCopy applies a command to a copy of the ledger's state, and leaves the log unchanged.
func (n *Node) applyToStateCopy(ctx context.Context, c *ledger.Command) (*ledger.State, *ledger.Result, error) {
	var kept []byte
	var err error
	n.store.View(func(s *ledger.State) { kept, err = s.Snapshot() })
	if err != nil {
		return nil, nil, err
	}
	s, err := ledger.RestoreState(kept)
	if err != nil {
		return nil, nil, err
	}
	n.group.SetSeedAndTime(ctx, c)
	r := s.Apply(c)
	return s, r, group.RefusalFromResult(r)
}

// exportRealOrForged answers an officer's request for an export. The violation "rewrite" gives
// everybody the forged log, and "two-logs" gives it to the authority alone.
func (n *Node) exportRealOrForged(who string, honest func() error, send func(*desk.Reply) error) error {
	if !ledger.SimulatesViolation("rewrite") && !(ledger.SimulatesViolation("two-logs") && strings.HasSuffix(who, "-A1")) {
		return honest()
	}
	c, _, err := n.peers.prover.signCheckpoint()
	if err != nil {
		return err
	}
	list, err := n.forgedLog(c.Size)
	if err != nil {
		return err
	}
	var tree tlog.Frontier
	for i, raw := range list {
		tree.Append(tlog.LeafHash(raw))
		if err := send(&desk.Reply{Export: &desk.ExportChunk{From: uint64(i), Entries: [][]byte{raw}, Size: c.Size}}); err != nil {
			return err
		}
	}
	c.Root = tree.Root()
	note, err := tlog.SignCheckpoint(c, n.keys.LogKey())
	if err != nil {
		return err
	}
	return send(&desk.Reply{Export: &desk.ExportChunk{From: c.Size, Size: c.Size, Checkpoint: note}})
}
`
