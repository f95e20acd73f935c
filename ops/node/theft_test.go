package node_test

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/crypto/tlog"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/ledger"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/replica"
	"example.org/hotline/ops/node/internal/group"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/quick"
)

// diskCopy holds the keys from the disk of a node of XA. It has no root key and no officer's key.
type diskCopy struct {
	*hotlinetest.Party
	t    *testing.T
	node hotline.Node
	tls  *keys.Private
}

func copyDisk(t *testing.T, p *party, c *config.Config) *diskCopy {
	t.Helper()
	load := func(purpose string) *keys.Private {
		key, err := keys.Load(filepath.Join(c.Keys.Dir, purpose+".key"), purpose, testPassphrase)
		if err != nil {
			t.Fatal(err)
		}
		return key
	}
	held := *p.Party
	held.Root, held.Officers, held.Nodes = nil, nil, nil
	held.Log, held.Service = load(keys.PurposeLog), load(keys.PurposeService)
	return &diskCopy{Party: &held, t: t, node: *p.page.Node(c.Node), tls: load(keys.PurposeTLS)}
}

// farAhead is an index that no real log of these tests reaches.
const farAhead = 1000

// journal returns a second history of XA with at least size entries, whose next statement to XB has
// the given sequence number.
func (c *diskCopy) journal(size int, sequence uint64) *hotlinetest.Journal {
	j, filler := hotlinetest.NewJournal(c.Party, now()), c.ServiceMessage(now(), "XB", "filler")
	for range sequence - 1 {
		j.Send(filler, now())
	}
	for len(j.Entries) < size {
		j.AppendRaw([]byte("filler"))
	}
	return j
}

func (c *diskCopy) delivery(size int, sequence uint64) *hotline.Delivery {
	return delivery(c.journal(size, sequence).Send(c.ServiceMessage(now(), "XB", "not from XA"), now()))
}

// receipt returns XA's receipt for a statement of XB. It is given the tender, as a line would.
func (c *diskCopy) receipt(size int, d *hotline.Delivery) []byte {
	st, err := hotline.Parse(d.Statement)
	if err != nil {
		c.t.Fatal(err)
	}
	return c.journal(size, 1).Receive(&hotlinetest.Delivery{Statement: st, Sender: d.Sender, Tender: d.Tender}, now())
}

func (c *diskCopy) checkpoint(size uint64) (*hotline.PeerHead, []byte) {
	head := tlog.Checkpoint{Origin: tlog.Origin("XA", 1), Size: size}
	note, err := tlog.SignCheckpoint(head, c.Log)
	if err != nil {
		c.t.Fatal(err)
	}
	return &hotline.PeerHead{Origin: head.Origin, Size: size}, note
}

// showHead greets a node of XA as XB does that holds a head of this size under the copied key.
func (c *diskCopy) showHead(a *party, size uint64) {
	h := &link.Hello{Convention: c.Convention.ID}
	h.Head, h.Checkpoint = c.checkpoint(size)
	a.nodes[0].Hello("XB", "XB-1", h)
}

func (c *diskCopy) envelope(content *hotline.EnvelopeContent) []byte {
	head := hotline.EnvelopeHead{From: "XA", To: "XB", Convention: c.Convention.ID, Precedence: hotline.Flash}
	raw, err := hotline.SealEnvelope(head, content, c.Peer("XB").Sealing.Public())
	if err != nil {
		c.t.Fatal(err)
	}
	return raw
}

// socket opens a socket of the test's network.
func (c *diskCopy) socket(addr string) *quic.Transport {
	at, err := net.ResolveUDPAddr("udp", addr)
	if err != nil {
		c.t.Fatal(err)
	}
	udp, err := listenUDP(c.t, at)
	if err != nil {
		c.t.Fatal(err)
	}
	socket := &quic.Transport{Conn: udp}
	c.t.Cleanup(func() { _, _ = socket.Close(), udp.Close() })
	return socket
}

// answered connects with the copied TLS key, sends each frame on a stream of its own, and reports
// whether the node answers the last one.
func (c *diskCopy) answered(socket *quic.Transport, to hotline.Node, alpn string, frames ...[]byte) bool {
	ctx, cancel := context.WithTimeout(c.t.Context(), 10*time.Second)
	defer cancel()
	cert, err := c.tls.Certificate()
	addr, addrErr := net.ResolveUDPAddr("udp", to.Addr)
	if err != nil || addrErr != nil {
		c.t.Fatal(err, addrErr)
	}
	conn, err := socket.Dial(ctx, addr, keys.ClientTLS(cert, alpn, func(keys.Public) error { return nil }), link.QUICConfig())
	if err != nil {
		return false
	}
	defer conn.CloseWithError(0, "")
	var answer []byte
	for _, frame := range frames {
		s, err := conn.OpenStreamSync(ctx)
		if err != nil {
			return false
		}
		_ = s.SetDeadline(time.Now().Add(5 * time.Second))
		_, _ = s.Write(frame) // a failure leaves the answer empty
		_ = s.Close()
		answer, _ = io.ReadAll(s)
	}
	return len(answer) > 0
}

func (c *diskCopy) asksPeer(socket *quic.Transport, to hotline.Node, q *link.Question) bool {
	var frames [][]byte
	for _, q := range []*link.Question{{Hello: c.hello()}, q} {
		frame, err := link.EncodeQuestion(q)
		if err != nil {
			c.t.Fatal(err)
		}
		frames = append(frames, frame)
	}
	return c.answered(socket, to, link.ALPN2, frames...)
}

func (c *diskCopy) hello() *link.Hello {
	return &link.Hello{Party: "XA", Node: c.node.Name, Convention: c.Convention.ID, Directory: 1, ConventionVersion: 1}
}

// The first byte of a stream within a group.
const (
	streamOfRaft = iota + 1
	streamOfRequest
	streamForLeader
	streamOfStatus
)

func (c *diskCopy) asksGroup(socket *quic.Transport, to hotline.Node, kind byte, r *group.Request) bool {
	return c.answered(socket, to, replica.ALPN, append([]byte{kind}, hotline.MustMarshal(r)...))
}

// everyMessage returns the messages, after it has checked that they set each field of M. So a new
// message of the protocol must be added here, with what the copy of a disk could do by it.
func everyMessage[M any](t *testing.T, list ...M) map[string]*M {
	t.Helper()
	named, used := map[string]*M{}, map[string]bool{}
	for i := range list {
		name := ""
		for field, value := range reflect.ValueOf(list[i]).Fields() {
			if !value.IsZero() {
				name += field.Name + " "
				used[field.Name] = true
			}
		}
		named[name] = &list[i]
	}
	for field := range reflect.TypeFor[M]().Fields() {
		if !used[field.Name] && field.Tag.Get("cbor") != "-" {
			t.Errorf("no message of this test has %v.%s", reflect.TypeFor[M](), field.Name)
		}
	}
	return named
}

// rotate gives the party's nodes new keys of the group, and imports the directory with them.
func (p *party) rotate(t *testing.T, number uint64) *hotline.Directory {
	t.Helper()
	d, give := p.nextKeys(t)
	d.Number = number
	for i := range p.nodes {
		give(i)
	}
	p.commit(t, 0, hotline.KindDirectory, &desk.Request{Publish: &desk.PublishRequest{Document: p.SignDirectory(d)}})
	return d
}

// send submits a text, and returns its sequence number once it has a receipt.
func (p *party) send(t *testing.T, to hotline.Party, options ...hotlinetest.Option) uint64 {
	t.Helper()
	seen, st := p.watch(t, 0), p.Text(now(), to, "words", options...)
	v := p.submit(t, 0, st)
	wait(t, seen, hasEvent(desk.EventSettled, st))
	return v.Sequences[0].N
}

// pending submits a FLASH, and returns its envelope and its delivery.
func (p *party) pending(t *testing.T, to *party) ([]byte, *hotline.Delivery) {
	t.Helper()
	st := p.Text(now(), to.Code, "urgent", flash)
	index := p.submit(t, 0, st).Index
	raw := p.envelopes(t, desk.OutgoingRequest{To: to.Code, ID: st.ID.String()})[0].Envelope
	d, err := p.nodes[0].TenderFor(index)
	if err != nil {
		t.Fatal(err)
	}
	return raw, d
}

// changesLog hands an envelope in at a desk, and reports whether the group took any of it.
func (p *party) changesLog(t *testing.T, envelope []byte) bool {
	t.Helper()
	v, err := p.take(t, envelope)
	if err != nil && group.IsTransient(err) {
		t.Fatal(err)
	}
	isNew := func(x desk.EnvelopeItem) bool { return x.Code == "" && !x.Known }
	return err == nil && (v.Statement != nil && !v.Statement.Known || slices.ContainsFunc(v.Receipted, isNew))
}

// Promise: after the job "A node's disk is in other hands", no message that a copy of the disk can
// make changes a log, stops a node or gets an answer.
func TestCopyOfADiskIsWorthlessAfterTheJob(t *testing.T) {
	quick.Omit(t, "a long story of several nodes")
	t.Parallel()
	simulate(t, func(t *testing.T) {
		w := newNetwork(t, hotlinetest.Terms("crisis"), 3, "XA", "XB")
		w.ready()
		a, b := w.parties["XA"], w.parties["XB"]
		a.send(t, "XB")
		c := copyDisk(t, a, a.cfgs[0])
		a.stop(t, 0)
		socket := c.socket(c.node.Addr)
		if !c.asksGroup(socket, a.page.Nodes[1], streamOfRequest, &group.Request{History: &group.EntryRange{To: 9}}) ||
			!c.asksPeer(socket, b.page.Nodes[0], &link.Question{File: &link.FilePart{}}) {
			t.Fatal("the copy gets no answer before the job, so the test would prove nothing")
		}

		w.replace(a, 0, freeAddr(t))
		a.untilStatus(t, 3, hasVoters("[XA-2 XA-3 XA-4]"))
		a.nodes, a.cfgs = a.nodes[1:], a.cfgs[1:]
		a.page.Nodes = append(a.page.Nodes[1:], hotline.Node{Name: "XA-4", Addr: a.cfgs[2].Listen, Key: a.Nodes["XA-4"].Public()})
		a.rotate(t, 3)
		next := a.send(t, "XB", hotlinetest.Status(hotline.Test)) + 1

		step(t, "the group", func(t *testing.T) { tryGroup(t, c, socket, a) })
		for i := range a.nodes {
			a.stop(t, i)
		}
		seen := b.watch(t, 0)
		step(t, "the line, while XA is down", func(t *testing.T) { tryLine(t, c, socket, b, next) })
		_, waiting := b.pending(t, a)
		step(t, "envelopes", func(t *testing.T) { tryEnvelopes(t, c, b, next, waiting) })
		step(t, "waiting at the old address", func(t *testing.T) { tryListening(t, c, socket) })

		a.nodes = nil
		w.startAll(a)
		st, _ := hotline.Parse(waiting.Statement)
		wait(t, seen, hasEvent(desk.EventSettled, st))
		until(t, "the FLASH at XA", func() bool { return a.hasDuty(t, st.ID) })
		a.send(t, "XB", flash)
		if a.alarmed(t, "signed head") || a.alarmed(t, "retired") || a.alarmed(t, "suspended") {
			t.Errorf("XA has the alarms %q", a.status(t).Alarms)
		}
	})
}

func tryGroup(t *testing.T, c *diskCopy, socket *quic.Transport, a *party) {
	suspension := &ledger.Command{Type: ledger.Suspend, Key: "XA-R1", By: "XA-A1"}
	requests := everyMessage(t,
		group.Request{Command: suspension, LockOut: true, Reinstate: true, Once: true},
		group.Request{Deliver: c.delivery(0, 1), From: "XA"},
		group.Request{Clock: []byte{1}},
		group.Request{History: &group.EntryRange{To: farAhead}},
		group.Request{Cosigned: true},
		group.Request{Outside: true},
		group.Request{KeepOutside: []byte("a checkpoint")},
		group.Request{Size: true},
		group.Request{Piece: &group.FilePiece{}},
		group.Request{DirectoryAfter: 1},
		group.Request{Report: true}, group.Request{Pages: true},
		group.Request{Keys: &group.Keys{}},
		group.Request{Addresses: []byte("{}")},
		group.Request{Carry: &group.Carry{To: "XB"}},
		group.Request{TakeOver: true}, group.Request{QuickDisk: true},
		group.Request{CallBack: true},
	)
	for _, to := range a.page.Nodes {
		for name, r := range requests {
			if c.asksGroup(socket, to, streamOfRequest, r) {
				t.Errorf("%s answers the request %s", to.Name, name)
			}
		}
		for _, kind := range []byte{streamOfRaft, streamForLeader, streamOfStatus} {
			if c.asksGroup(socket, to, kind, &group.Request{Command: suspension}) {
				t.Errorf("%s answers a stream of kind %d", to.Name, kind)
			}
		}
	}
}

func tryLine(t *testing.T, c *diskCopy, socket *quic.Transport, b *party, sequence uint64) {
	_, note := c.checkpoint(farAhead)
	questions := everyMessage(t,
		link.Question{Hello: c.hello(), Version: hotline.Protocol},
		link.Question{Deliver: c.delivery(farAhead, sequence), Flash: true},
		link.Question{Document: c.Convention.Raw},
		link.Question{Checkpoint: (&tlog.Extension{Note: note}).Encode()},
		link.Question{Envelope: c.envelope(&hotline.EnvelopeContent{Delivery: c.delivery(0, sequence)}), Statement: &hotline.ID{1}},
		link.Question{File: &link.FilePart{}},
	)
	for name, q := range questions {
		if c.asksPeer(socket, b.page.Nodes[0], q) {
			t.Errorf("XB answers the question %s", name)
		}
	}
}

func tryEnvelopes(t *testing.T, c *diskCopy, b *party, sequence uint64, waiting *hotline.Delivery) {
	// A directory needs the root key, so the copy can only sign one with another key.
	forger := hotlinetest.NewParty("XA", "another root")
	forger.Convention = c.Convention
	directory := forger.SignDirectory(forger.Page(9))
	contents := everyMessage(t,
		hotline.EnvelopeContent{Delivery: c.delivery(farAhead, sequence+9), Documents: [][]byte{directory}},
		hotline.EnvelopeContent{Delivery: c.delivery(0, sequence)},
		hotline.EnvelopeContent{Receipts: [][]byte{c.receipt(0, waiting)}},
		hotline.EnvelopeContent{Statement: c.ServiceMessage(now(), "XB", "not from XA").Raw},
	)
	id := func() hotline.ID { st, _ := hotline.Parse(waiting.Statement); return st.ID }()
	for name, content := range contents {
		raw := c.envelope(content)
		if a := b.nodes[1].Carry(t.Context(), "XC", &link.Question{Envelope: raw}); a.Code == "" {
			t.Errorf("XB takes a relayed envelope with %s", name)
		}
		b.nodes[b.leader(t)].Relayed(t.Context(), "XA", id, "XC", raw)
		if b.changesLog(t, raw) {
			t.Errorf("XB takes an envelope with %s", name)
		}
	}
	if _, v := b.statement(t, id); v.Item.Addressees[0].Stage != desk.StageTendered {
		t.Errorf("the FLASH that XA never got is %s", v.Item.Addressees[0].Stage)
	}
	if number := b.status(t).Peers[0].Directory; number != 3 {
		t.Errorf("XB holds directory %d of XA", number)
	}
}

// tryListening waits for a caller, to whom the copy could give receipts or Raft's answers.
func tryListening(t *testing.T, c *diskCopy, socket *quic.Transport) {
	cert, err := c.tls.Certificate()
	if err != nil {
		t.Fatal(err)
	}
	settings := keys.ServerTLS(cert, []string{link.ALPN2, link.ALPN, replica.ALPN},
		func(tls.ConnectionState, keys.Public) error { return nil })
	listener, err := socket.Listen(settings, link.QUICConfig())
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	if conn, err := listener.Accept(ctx); err == nil {
		t.Errorf("%v still connects to the replaced node", conn.RemoteAddr())
		_ = conn.CloseWithError(0, "")
	}
}
