package console

import (
	"context"
	"crypto/tls"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/node"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/config"
)

// fakeGroup is XA's group: one real node on loopback, with the bed's clock. XB has a log but no
// running node, so that a test decides what arrives and what is receipted.
type fakeGroup struct {
	b         *bed
	node      *node.Node
	directory *hotline.Directory // of XA
	documents [][]byte
	keysDir   string               // of the node
	peer      *hotlinetest.Journal // XB's log
	further   map[hotline.Party]*hotlinetest.Journal
	taken     map[hotline.ID]bool
	*relay    // only in a bed from newFaultyBed; other desks talk to the node itself
}

func (b *bed) must(err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

// socket opens a port on loopback until the test ends.
func (b *bed) socket() net.PacketConn {
	conn, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	b.must(err)
	b.Cleanup(func() { _ = conn.Close() })
	return conn
}

// oneNode returns the first directory of a party whose only node is at a socket.
func oneNode(p *hotlinetest.Party, at net.PacketConn) *hotline.Directory {
	d := p.Page(1)
	if p.OfficersOnly {
		return d
	}
	d.Nodes = d.Nodes[:1]
	d.Nodes[0].Addr = at.LocalAddr().String()
	return d
}

// writeDocuments returns a new folder with the documents.
func (b *bed) writeDocuments(list [][]byte) string {
	folder := b.TempDir()
	for _, raw := range list {
		_, err := ceremony.StoreDocument(folder, raw)
		b.must(err)
	}
	return folder
}

type encryptable interface {
	Encrypt(purpose string, passphrase []byte, cost keys.Cost) ([]byte, error)
}

func (b *bed) writeKey(dir, purpose string, key encryptable) {
	sealed, err := key.Encrypt(purpose, []byte(passphrase), keys.Cost{MemoryKiB: 8, Passes: 1, Lanes: 1})
	b.must(err)
	b.must(keys.Write(filepath.Join(dir, purpose+".key"), sealed))
}

// startGroup runs a group until the test ends, and waits until it has logged its documents.
func (b *bed) startGroup() *fakeGroup {
	socket := b.socket()
	g := &fakeGroup{b: b, directory: oneNode(b.XA, socket), peer: hotlinetest.NewJournal(b.XB, hotlinetest.Epoch),
		further: map[hotline.Party]*hotlinetest.Journal{}, taken: map[hotline.ID]bool{}}
	g.peer.Voters = 1
	g.documents = [][]byte{b.XA.Convention.Raw, b.XA.SignDirectory(g.directory), b.XB.SignDirectory(oneNode(b.XB, b.socket()))}
	for _, p := range b.further {
		g.documents = append(g.documents, p.SignDirectory(oneNode(p, b.socket())))
	}

	c := config.Default()
	c.Party, c.Node, c.Listen = "XA", "XA-1", socket.LocalAddr().String()
	c.Data, c.Documents, c.Keys.Dir = filepath.Join(b.TempDir(), "data"), b.writeDocuments(g.documents), b.TempDir()
	g.keysDir = c.Keys.Dir
	c.Backups = config.BackupsElsewhere // tests let days pass, and take none
	c.Group.Heartbeat.Duration, c.Group.Election.Duration = config.MinHeartbeat, config.MinHeartbeat
	for purpose, key := range map[string]encryptable{"tls": b.XA.Nodes[c.Node], "log": b.XA.Log, "service": b.XA.Service,
		"sealing": b.XA.Sealing} {
		b.writeKey(c.Keys.Dir, purpose, key)
	}
	if b.configure != nil {
		b.configure(c)
	}
	log := slog.DiscardHandler
	if os.Getenv("HOTLINE_TEST_LOG") != "" {
		log = slog.NewTextHandler(b.Output(), nil)
	}
	var err error
	g.node, err = node.Open(c, node.Options{Passphrase: []byte(passphrase), Logger: slog.New(log), Now: b.clock.now,
		Listen: func(*net.UDPAddr) (net.PacketConn, error) { return socket, nil },
		Fatal:  func(err error) { b.Errorf("the node must stop: %v", err) }})
	b.must(err)
	b.Cleanup(func() {
		if err := g.node.Close(); err != nil {
			b.Error(err)
		}
	})
	g.Await("a log with all directories", func() bool {
		v := g.Status()
		return v.Role == "leader" && v.Directory == 1 && len(v.Peers) == 1+len(b.further)
	})
	return g
}

// Await waits until the group has done something by itself.
func (g *fakeGroup) Await(what string, done func() bool) {
	g.b.Helper()
	for limit := time.Now().Add(patience); !done(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(limit) {
			g.b.Fatalf("the group never gets to %s", what)
		}
	}
}

// Ask returns the replies to a request of a colleague who has every role.
func (g *fakeGroup) Ask(r *desk.Request) (list []*desk.Reply) {
	g.b.Helper()
	who := desk.Officer{Name: "XA-O2", Roles: hotline.Roles}
	g.b.must(g.node.Handle(g.b.Context(), who, r, func(reply *desk.Reply) error {
		list = append(list, reply)
		if reply.Code != "" {
			return &hotline.Refusal{Code: reply.Code, Text: reply.Text}
		}
		return nil
	}))
	return list
}

// party returns another party of the convention, and its log.
func (g *fakeGroup) party(code hotline.Party) (*hotlinetest.Party, *hotlinetest.Journal) {
	if code == "XB" {
		return g.b.XB, g.peer
	}
	p := g.b.XA.Peer(code)
	if g.further[code] == nil {
		g.further[code] = hotlinetest.NewJournal(p, hotlinetest.Epoch)
		g.further[code].Voters = 1
	}
	return p, g.further[code]
}

// Take logs statements: those of XA as a desk submits them, and others as their node delivers them.
func (g *fakeGroup) Take(list ...*hotline.Statement) {
	g.b.Helper()
	for _, st := range list {
		g.taken[st.ID] = true
		if st.Header.From == "XA" {
			g.Ask(&desk.Request{Submit: &desk.SubmitRequest{Statement: st.Raw}})
			continue
		}
		from, log := g.party(st.Header.From)
		d := log.Send(st, g.b.Time())
		a := g.node.Deliver(g.b.Context(), from.Code, from.Name("1"),
			&hotline.Delivery{Statement: st.Raw, Sender: d.Sender, Tender: d.Tender})
		if a.Code != "" {
			g.b.Fatalf("the group does not accept the %s: %s: %s", st.Header.Kind, a.Code, a.Text)
		}
	}
}

// Receipt lets XB log a statement of XA, and brings its receipt back. It returns the index of the
// entry in XB's log.
func (g *fakeGroup) Receipt(id hotline.ID) uint64 { return g.ReceiptOf("XB", id) }

// ReceiptOf is Receipt for any party.
func (g *fakeGroup) ReceiptOf(code hotline.Party, id hotline.ID) uint64 {
	b := g.b
	b.Helper()
	to, log := g.party(code)
	out := g.Ask(&desk.Request{Outgoing: &desk.OutgoingRequest{To: code, ID: id.String()}})
	envelope, err := hotline.ParseEnvelope(out[0].Outgoing.Envelope)
	b.must(err)
	content, err := envelope.Open(to.Sealing)
	b.must(err)
	st, err := hotline.Parse(content.Delivery.Statement)
	b.must(err)
	receipt := log.Receive(&hotlinetest.Delivery{Statement: st, Sender: content.Delivery.Sender,
		Tender: content.Delivery.Tender}, b.Time())
	head := envelope.Head
	head.From, head.To = head.To, head.From
	back, err := hotline.SealEnvelope(head, &hotline.EnvelopeContent{Receipts: [][]byte{receipt}}, b.XA.Sealing.Public())
	b.must(err)
	if got := g.Ask(&desk.Request{Incoming: &desk.IncomingRequest{Envelope: back}})[0].Incoming.Receipted[0]; got.Code != "" {
		b.Fatalf("the group refuses the receipt: %s", got.Text)
	}
	return uint64(len(log.Entries) - 1)
}

// Report puts hits into triage.
func (g *fakeGroup) Report(hits ...hotline.Hit) {
	g.b.Helper()
	g.Ask(&desk.Request{Hits: &desk.HitsRequest{Hits: hits}})
}

func (g *fakeGroup) Status() *desk.StatusView {
	g.b.Helper()
	return g.Ask(&desk.Request{Status: &desk.StatusRequest{}})[0].Status
}

func (g *fakeGroup) Show(id hotline.ID) *desk.ShowView {
	g.b.Helper()
	return g.Ask(&desk.Request{Show: &desk.ShowRequest{ID: id.String()}})[0].Show
}

// Drafts returns the drafts that wait.
func (g *fakeGroup) Drafts() (list []*desk.DraftView) {
	g.b.Helper()
	for _, r := range g.Ask(&desk.Request{Drafts: &desk.DraftsRequest{}}) {
		list = append(list, r.Draft)
	}
	return list
}

// Statements returns the newest statements in the log, the newest first.
func (g *fakeGroup) Statements() []desk.InboxItem {
	g.b.Helper()
	return g.Ask(&desk.Request{Inbox: &desk.InboxRequest{Limit: hotline.MaxDeskInbox}})[0].Inbox.Items
}

// Signed returns the statements that officers have sent from their consoles, the newest first.
func (g *fakeGroup) Signed() []desk.InboxItem {
	g.b.Helper()
	return slices.DeleteFunc(g.Statements(), func(it desk.InboxItem) bool {
		return g.taken[it.ID] || it.Kind.Rules().Class != hotline.ByOfficers
	})
}

// relay stands between the desks and the node, for what a healthy group of one node never says.
// The node still answers every request.
type relay struct {
	node desk.Host
	addr string

	mu     sync.Mutex
	refuse func(*desk.Request) error
	alter  func(*desk.Request, *desk.Reply)
}

// startRelay answers desks with the key of one of XA's nodes until the test ends.
func (g *fakeGroup) startRelay(name string) *relay {
	b := g.b
	cert, err := b.XA.Nodes[name].Certificate()
	b.must(err)
	l, err := quic.Listen(b.socket(),
		keys.ServerTLS(cert, []string{desk.ALPN}, func(tls.ConnectionState, keys.Public) error { return nil }), desk.QUICConfig())
	b.must(err)
	r := &relay{node: g.node, addr: l.Addr().String()}
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	wg.Go(func() {
		for {
			conn, err := l.Accept(ctx)
			if err != nil {
				return
			}
			key, err := keys.PeerKey(conn.ConnectionState().TLS)
			if err != nil {
				b.Error(err)
				return
			}
			o := g.directory.Officer(key.ID())
			wg.Go(func() { desk.Serve(ctx, conn, desk.Officer{Name: o.Name, Roles: o.Roles, Key: key.ID()}, r) })
		}
	})
	b.Cleanup(func() {
		cancel()
		wg.Wait()
		_ = l.Close()
	})
	return r
}

func (r *relay) Handle(ctx context.Context, who desk.Officer, q *desk.Request, send func(*desk.Reply) error) error {
	r.mu.Lock()
	refuse := r.refuse
	r.mu.Unlock()
	if refuse != nil {
		if err := refuse(q); err != nil {
			return err
		}
	}
	return r.node.Handle(ctx, who, q, func(reply *desk.Reply) error {
		r.mu.Lock()
		if r.alter != nil {
			r.alter(q, reply)
		}
		r.mu.Unlock()
		return send(reply)
	})
}

// Refuse keeps from the node each request for which refuse returns an error; nil ends that.
func (r *relay) Refuse(refuse func(*desk.Request) error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.refuse = refuse
}

// Alter changes each reply of the node from now on; nil ends that.
func (r *relay) Alter(alter func(*desk.Request, *desk.Reply)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.alter = alter
}

// AlterStatus is Alter for the status alone. The console fetches it anew.
func (g *fakeGroup) AlterStatus(alter func(*desk.StatusView)) {
	g.Alter(func(_ *desk.Request, r *desk.Reply) {
		if r.Status != nil {
			alter(r.Status)
		}
	})
	g.b.Refresh()
}
