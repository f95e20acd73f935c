package node

import (
	"cmp"
	"path/filepath"
	"sync"

	"golang.org/x/time/rate"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/files"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/ops/node/internal/endpoint"
	"example.org/hotline/ops/node/internal/filestore"
	"example.org/hotline/ops/node/internal/gateway"
	"example.org/hotline/ops/node/internal/guard"
	"example.org/hotline/ops/node/internal/membership"
	"example.org/hotline/ops/party/config"
)

// peerServices are the components that talk to other parties.
type peerServices struct {
	endpoint *endpoint.Endpoint
	line     *link.Line
	lines    *lineStats
	rosterMu sync.Mutex // held while endpoint, line and lines switch to a new roster

	prover    prover
	receiver  receiver
	deliverer deliverer
	carrier   membership.Carrier
	envelopes envelopes
	relay     relay
	recorder  relayRecorder
	bodies    bodyChecker
	gateway   *gateway.Gateway // nil if the envelope gateway is disabled
	files     *filestore.Store
}

// openGatewayAndSocket opens the gateway and the socket, and starts accepting connections.
func (n *Node) openGatewayAndSocket() (err error) {
	p := &n.peers
	if p.gateway, err = n.openGateway(n.cfg.Envelopes); err != nil {
		return err
	}
	proxy, err := n.cfg.Proxy.Open()
	if err != nil {
		return err
	}
	if p.endpoint, err = endpoint.Open(endpoint.Config{Addr: n.cfg.Listen, TCPAddr: n.cfg.ListenTCP, Proxy: proxy,
		OpenSocket: n.opt.Listen, Key: n.keys.TLS,
		Roster: n.roster, Log: n.log, Count: func(event string) { n.Count(event, "") }, Fatal: n.fatal}); err != nil {
		return err
	}
	p.line = link.New(link.Config{Party: n.docs.Party, Node: n.cfg.Node, Host: n, Witness: n,
		Carrier: n, Keeper: n, Dialer: p.endpoint, Logger: n.log, Rate: n.cfg.Limits.PeerRate,
		Burst: n.cfg.Limits.PeerBurst, Changed: p.deliverer.notifyPathChange, Greeted: p.lines.recordHello,
		Taking: n.canAcceptStatements, Detours: p.carrier.Detours,
		OlderHead: n.helloWithOlderHead, AllLost: n.hold.NoteLostLines, MayLeave: n.checkMayLeave})
	n.wirePeers()
	return p.endpoint.Start(n.serveConn)
}

// wirePeers builds the components that talk to other parties. The store, the keys and the endpoint
// must be open; the group need not be.
func (n *Node) wirePeers() {
	p := &n.peers
	party, m := n.docs.Party, n.metrics
	p.prover = prover{store: n.store, maySign: n.awaitMaySign, keys: n.keys, fatal: n.fatal}
	p.receiver = receiver{party: party, store: n.store, docs: n.docs, prover: &p.prover, log: n.log, now: n.now,
		refused: m.refused, group: n.group, maySign: n.heads.MaySign,
		documentRate: peerLimiter{pace: hotline.DocumentRate, burst: hotline.DocumentBurst}}
	p.carrier = membership.Carrier{Group: n.group, Line: p.line, Roster: n.roster, Log: n.log, MaySign: n.heads.MaySign,
		CanCarry: n.local.poller.CanCarry}
	relayNow := make(chan struct{}, 1)
	p.deliverer = deliverer{store: n.store, prover: &p.prover, line: p.line, lines: p.lines, log: n.log, now: n.now,
		docs: n.docs, roster: n.roster, group: n.group, testPaths: p.endpoint.RequestPathTest, relayNow: relayNow,
		pulse: &n.pulse, attempts: m.attempts, refused: m.refused, lineTests: m.lineTests}
	p.envelopes = envelopes{store: n.store, prover: &p.prover, receiver: &p.receiver, log: n.log, now: n.now,
		early: earlyRetractions{deferred: map[hotline.ID]bool{}},
		group: n.group, retired: guard.RetiredKeys{Party: party, Store: n.store, Group: n.group},
		unseal: func(use func(*keys.SealingPrivate) error) error {
			return n.keys.Group.Unseal(n.docs.OwnDirectory().Sealing.ID(), use)
		}}
	p.recorder = relayRecorder{log: n.log, composer: n.composer, group: n.group,
		rate:  peerLimiter{pace: rate.Every(hotline.PassedOnPause), burst: hotline.PassedOnBurst},
		queue: make(chan relayedEnvelope, confirmationQueueSize)}
	p.relay = relay{party: party, forwards: n.cfg.Envelopes.PassOn, store: n.store, envelopes: &p.envelopes,
		line: p.line, recorder: &p.recorder, log: n.log, now: n.now, roster: n.roster, refused: m.refused,
		rate:       peerLimiter{pace: hotline.DocumentRate, burst: hotline.DocumentBurst},
		flashSlots: make(chan struct{}, maxForwardedFlash), wake: relayNow, pulse: &n.pulse,
		awaitHellos: n.hold.Await}
	p.bodies = bodyChecker{store: n.store, log: n.log, docs: n.docs, keys: n.keys, composer: n.composer}
	p.files = filestore.New(filestore.Config{Dir: fileDir(n.cfg), Rate: cmp.Or(n.opt.fileRate, hotline.FileRate),
		Party: party, Ledger: n.store, Log: n.log, Now: n.now, Group: n.group, Keys: n.keys, Roster: n.roster,
		Line: p.line, PeersContradictClock: n.peersContradictClock,
		Enabled: func() bool { return conventionSupportsKind(n.store, n.now(), hotline.KindEvidence) }})
	p.files.SetLimit(n.cfg.DeleteFilesAfter.Duration)
}

// peersContradictClock reports whether peers state their time, and none agrees with this node.
func (n *Node) peersContradictClock() bool {
	offsets := n.peers.lines.clockOffsets(n.peers.line.Status(), 0)
	for _, ahead := range offsets {
		if ahead.Abs() <= hotline.SkewMark {
			return false
		}
	}
	return len(offsets) > 0
}

func (n *Node) openGateway(c config.Envelopes) (*gateway.Gateway, error) {
	return gateway.Open(gateway.Config{Settings: c, Channels: n.cfg.Pages, Pager: n.local.channels,
		Party: n.docs.Party, Node: n.cfg.Node, Envelopes: &n.peers.envelopes, Store: n.store, Log: n.log,
		Now: n.opt.Now, Confine: n.confinement()})
}

// lineMetricsSnapshot returns the state of the line to each peer, and the time when our contact
// data were last confirmed.
func (n *Node) lineMetricsSnapshot() (peers []desk.PeerView, contactsConfirmedAt hotline.Time) {
	lines := n.peerLineStatuses()
	n.store.View(func(s *ledger.State) {
		for _, p := range lines {
			peers = append(peers, n.peers.lines.peerView(s, p))
		}
		if d := s.Directory(s.Self()); d != nil {
			contactsConfirmedAt = d.Confirmed
		}
	})
	return peers, contactsConfirmedAt
}

// CountFiles counts the sealed files in a node's data directory, and their bytes.
func CountFiles(cfg *config.Config) (files.Count, error) { return files.Open(fileDir(cfg)).Count() }

func fileDir(cfg *config.Config) string { return filepath.Join(cfg.Data, "files") }
