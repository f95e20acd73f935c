package node

import (
	"cmp"
	"context"
	"path/filepath"

	"golang.org/x/time/rate"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/files"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/node/internal/filestore"
	"example.org/hotline/hotline/node/internal/gateway"
	"example.org/hotline/ops/config"
)

// wirePeers builds the components that talk to other parties. The store, the keys and the endpoint
// must be open; the group need not be.
func (n *Node) wirePeers() {
	party, m := hotline.Party(n.cfg.Party), n.metrics
	peers := func() []link.Peer { return n.roster.Get().Peers }
	nodesOf := func(p hotline.Party) []hotline.Node { return n.roster.Get().NodesOf(p) }
	n.prover = prover{store: n.store, maySign: n.heads.MaySign, logKey: n.keys.LogKey, tenderKey: n.keys.TenderKey,
		fatal: n.fatal}
	n.receiver = receiver{party: party, store: n.store, prover: &n.prover, log: n.log, now: n.now,
		refused: m.refused, group: n.group}
	n.deliverer = deliverer{store: n.store, prover: &n.prover, line: n.line, lines: n.lines, log: n.log, now: n.now,
		peers: peers, nodesOf: nodesOf, group: n.group,
		attempts: m.attempts, refused: m.refused, lineTests: m.lineTests}
	n.envelopes = envelopes{store: n.store, prover: &n.prover, receiver: &n.receiver, log: n.log, now: n.now,
		group: n.group,
		unseal: func(use func(*keys.SealingPrivate) error) error {
			return n.keys.Group.Unseal(n.docs.Own().Sealing.ID(), use)
		}}
	n.passages = passageRecorder{log: n.log, header: n.composer.Header, sign: n.composer.Sign, group: n.group,
		rate:  intake{pace: rate.Every(hotline.PassedOnPause), burst: hotline.PassedOnBurst},
		queue: make(chan passage, passageQueueSize)}
	n.relay = relay{party: party, forwards: n.cfg.Envelopes.PassOn, store: n.store, envelopes: &n.envelopes,
		line: n.line, passages: &n.passages, log: n.log, now: n.now, peers: peers, refused: m.refused,
		rate:       intake{pace: hotline.DocumentRate, burst: hotline.DocumentBurst},
		flashSlots: make(chan struct{}, maxForwardedFlash)}
	n.bodies = bodyChecker{store: n.store, log: n.log, open: n.keys.OpenStatement,
		header: n.composer.Header, submit: n.composer.Submit,
		sealingKeys: func() []keys.ID { return n.keys.Group.IDs(keys.PurposeSealing, false) }}
	n.files = filestore.New(filestore.Config{Dir: fileDir(n.cfg), Rate: cmp.Or(n.opt.fileRate, hotline.FileRate),
		Party: party, Ledger: n.store, Log: n.log, Now: n.now,
		OpenSealed: n.keys.Group.OpenSealed, Group: n.group, NodesOf: nodesOf, AskPeer: n.line.Ask,
		Enabled: func() bool { return supportsKind(n.store, n.now(), hotline.KindEvidence) }})
}

func (n *Node) openGateway(c config.Envelopes) (*gateway.Gateway, error) {
	return gateway.Open(gateway.Config{Settings: c, Channels: n.cfg.Pages, Party: hotline.Party(n.cfg.Party),
		Node: n.cfg.Node, Envelopes: &n.envelopes, Store: n.store, Log: n.log, Now: n.opt.Now})
}

// lineSnapshot returns the input of the line metrics.
func (n *Node) lineSnapshot() (peers []desk.PeerView, confirmed hotline.Time) {
	lines := n.lineStatus()
	n.store.View(func(s *ledger.State) {
		for _, p := range lines {
			peers = append(peers, n.peerView(s, p))
		}
		if d := s.Directory(s.Self()); d != nil {
			confirmed = d.Confirmed
		}
	})
	return peers, confirmed
}

// Deliver commits a peer's statement and answers with the receipt. It implements link.Host.
func (n *Node) Deliver(ctx context.Context, from hotline.Party, _ string, d *link.Delivery) *link.Answer {
	return n.receiver.deliver(ctx, from, string(from), d)
}

// Carry accepts an envelope addressed to us, or forwards it to its addressee. It implements
// link.Carrier.
func (n *Node) Carry(ctx context.Context, from hotline.Party, q *link.Question) *link.Answer {
	return n.relay.Carry(ctx, from, q)
}

// Piece returns part of a sealed file to a peer. It implements link.Keeper.
func (n *Node) Piece(ctx context.Context, from hotline.Party, f *link.FilePart) *link.Answer {
	return n.files.Piece(ctx, from, f)
}

// CountFiles returns the numbers of the sealed files in a node's data directory.
func CountFiles(cfg *config.Config) (files.Count, error) { return files.Open(fileDir(cfg)).Count() }

func fileDir(cfg *config.Config) string { return filepath.Join(cfg.Data, "files") }
