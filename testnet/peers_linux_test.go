package testnet_test

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/pelletier/go-toml/v2"
	"github.com/quic-go/quic-go"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/link"
	"example.org/hotline/hotline/timing"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/ops/party/config"
	"example.org/hotline/testnet/long"
)

// mostMemory limits the resident memory of a node with an open line to every other party, in KiB.
const mostMemory = 128 << 10

// manyOffers is the number of documents that the node offers to others before the test reads its
// memory. The offers leave most of the garbage.
const manyOffers = 5_000

// Promise: a node of the largest convention holds open lines to all 192 other parties in at most
// 128 MiB. The node is a real process; the other nodes answer only hellos.
func TestNodeHoldsEveryLineInItsMemory(t *testing.T) {
	long.Test(t, "opens 384 connections to one node")
	h := startHub(t)
	for range manyOffers {
		h.nextOffer(t)
	}
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", h.pid))
	if err != nil {
		t.Fatal(err)
	}
	memory, err := strconv.Atoi(string(regexp.MustCompile(`VmHWM:\s+(\d+) kB`).FindSubmatch(text)[1]))
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%d open lines, at most %d MiB", hotline.MaxParties-1, memory>>10)
	if memory > mostMemory {
		t.Errorf("the node held %d MiB, at most %d are promised", memory>>10, mostMemory>>10)
	}
}

// Promise: a new directory, which may revoke a key, does not wait behind the 37,000 documents that
// a new leader of the largest convention has to offer.
func TestNewDirectoryOvertakesOlderOffers(t *testing.T) {
	long.Test(t, "opens 384 connections to one node")
	h := startHub(t)
	for range 5 * hotline.MaxParties { // by then the node is busy with third parties' directories
		h.nextOffer(t)
	}
	page := h.party.Page(2)
	page.Nodes = []hotline.Node{h.node}
	raw := h.party.SignDirectory(page)
	client := connectDesk(t, h.party.Officer("T1"), h.node)
	if _, err := client.Do(t.Context(), &desk.Request{Publish: &desk.PublishRequest{Document: raw}}); err != nil {
		t.Fatal(err)
	}
	hash, reached := sha256.Sum256(raw), map[hotline.Party]bool{}
	for range len(h.offers) + manyOffers {
		if o := h.nextOffer(t); o.hash == hash {
			reached[o.to] = true
		}
		if len(reached) == hotline.MaxParties-1 {
			return
		}
	}
	t.Errorf("after %d more offers the new directory has reached only %d parties", manyOffers, len(reached))
}

// hub is a running node of the largest convention, with an open line to every other party.
type hub struct {
	party  *hotlinetest.Party
	node   hotline.Node
	pid    int
	offers <-chan offer
}

// offer is a document that the hub has sent to a party.
type offer struct {
	to   hotline.Party
	hash [sha256.Size]byte
}

func startHub(t *testing.T) *hub {
	t.Helper()
	dir := t.TempDir()
	parties, nodes, sockets, documents := largestConvention(t, dir)
	offers := make(chan offer, len(parties)*len(parties))
	for i := range parties[1:] {
		serveHellos(t, parties[i+1], nodes[i+1], sockets[i+1], parties[0], nodes[0], offers)
	}
	pid := runNode(t, dir, documents, parties[0], nodes[0], sockets[0])
	awaitLines(t, parties[0], nodes[0], len(parties)-1)
	return &hub{party: parties[0], node: nodes[0], pid: pid, offers: offers}
}

func (h *hub) nextOffer(t *testing.T) (o offer) {
	t.Helper()
	select {
	case o = <-h.offers:
	case <-time.After(time.Minute):
		t.Fatal("the node offers no more documents")
	}
	return o
}

// connectDesk returns an officer's client of one node, which is closed when the test ends.
func connectDesk(t *testing.T, officer *keys.Private, n hotline.Node) *desk.Client {
	t.Helper()
	client, err := desk.Dialer{}.NewClient(officer, []desk.Node{{Name: n.Name, Addr: n.Addr, Key: n.Key}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() })
	return client
}

// largestConvention makes as many parties as a convention can have, each with one node at a socket
// on loopback, and writes their documents.
func largestConvention(t *testing.T,
	dir string) (parties []*hotlinetest.Party, nodes []hotline.Node, sockets []net.PacketConn, documents string) {
	t.Helper()
	for i := range hotline.MaxParties {
		parties = append(parties, hotlinetest.NewParty(hotline.Party(fmt.Sprintf("X%03d", i)), "lines"))
	}
	convention := hotlinetest.Convention(hotlinetest.Terms("crisis"), parties...)
	docs := [][]byte{convention.Raw}
	for _, p := range parties {
		socket, err := net.ListenPacket("udp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		page := p.Page(1)
		page.Nodes = page.Nodes[:1]
		page.Nodes[0].Addr = socket.LocalAddr().String()
		nodes, sockets, docs = append(nodes, page.Nodes[0]), append(sockets, socket), append(docs, p.SignDirectory(page))
	}
	documents = filepath.Join(dir, "documents")
	if err := os.Mkdir(documents, 0o700); err != nil {
		t.Fatal(err)
	}
	for _, raw := range docs {
		name, err := ceremony.DocumentName(raw)
		if err == nil {
			err = ceremony.WriteDocument(filepath.Join(documents, name), raw)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return parties, nodes, sockets, documents
}

// awaitLines waits until the one node of a party shows so many open lines.
func awaitLines(t *testing.T, p *hotlinetest.Party, n hotline.Node, lines int) {
	t.Helper()
	client := connectDesk(t, p.Officer("U1"), n)
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	for up := 0; up < lines; {
		if !timing.Sleep(ctx, time.Second) {
			t.Fatalf("%d lines are open", up)
		}
		if r, err := client.Do(ctx, &desk.Request{Status: &desk.StatusRequest{}}); err == nil && r.Status != nil {
			up = 0
			for _, p := range r.Status.Peers {
				if p.Link == desk.LinkUp {
					up++
				}
			}
		}
	}
}

// runNode starts the one node of a party as a process at the address of a socket, and returns its
// number.
func runNode(t *testing.T, dir, documents string, p *hotlinetest.Party, n hotline.Node, socket net.PacketConn) int {
	t.Helper()
	put := func(name string, b []byte, err error) {
		if err == nil {
			err = keys.Write(filepath.Join(dir, name), b)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	pass := []byte("only for tests")
	for purpose, k := range map[string]*keys.Private{"tls": p.Nodes[n.Name], "log": p.Log,
		"service": p.Service, keys.PurposeWitness: p.Witness, keys.PurposeWitnessPQ: p.WitnessPQ} {
		b, err := k.Encrypt(purpose, pass, keys.TestnetCost())
		put(purpose+".key", b, err)
	}
	b, err := p.Sealing.Encrypt("sealing", pass, keys.TestnetCost())
	put("sealing.key", b, err)
	put("passphrase", pass, nil)
	c := config.Default()
	c.Party, c.Node, c.Data, c.Listen, c.Documents = string(p.Code), n.Name, filepath.Join(dir, "data"), n.Addr, documents
	c.Keys = config.Keys{Dir: dir, Passphrase: "file:" + filepath.Join(dir, "passphrase")}
	text, err := toml.Marshal(c)
	put("hotlined.toml", text, err)
	if err := socket.Close(); err != nil {
		t.Fatal(err)
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(self, "node", filepath.Join(dir, "hotlined.toml"))
	stdin, err := cmd.StdinPipe() // the node ends with it
	if err != nil {
		t.Fatal(err)
	}
	log, err := os.Create(filepath.Join(dir, "log.txt"))
	if err != nil {
		t.Fatal(err)
	}
	cmd.Stdout, cmd.Stderr = log, log
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = stdin.Close()
		_ = cmd.Wait()
		_ = log.Close()
		if text, err := os.ReadFile(log.Name()); err == nil && t.Failed() {
			t.Logf("the node's log ends: %s", text[max(0, len(text)-4000):])
		}
	})
	return cmd.Process.Pid
}

// greeter is the node of a party that answers hellos, and nothing else.
type greeter struct {
	party      hotline.Party
	transport  *quic.Transport
	cert       tls.Certificate
	convention hotline.ID
	offers     chan<- offer // gets each document, while it has room
}

// serveHellos opens the line of a party to one other, and keeps it until the test ends.
func serveHellos(t *testing.T, p *hotlinetest.Party, n hotline.Node, socket net.PacketConn,
	to *hotlinetest.Party, at hotline.Node, offers chan<- offer) {
	t.Helper()
	cert, err := p.Nodes[n.Name].Certificate()
	if err != nil {
		t.Fatal(err)
	}
	g := &greeter{party: p.Code, transport: &quic.Transport{Conn: socket}, cert: cert,
		convention: p.Convention.ID, offers: offers}
	listener, err := g.transport.Listen(keys.ServerTLS(cert, []string{link.ALPN},
		func(_ tls.ConnectionState, k keys.Public) error { return same(k, at.Key) }), link.QUICConfig())
	if err != nil {
		t.Fatal(err)
	}
	line := link.New(link.Config{Party: p.Code, Node: n.Name, Host: g, Dialer: g})
	line.SetPeers([]link.Peer{{Party: to.Code, Nodes: []hotline.Node{at}}})
	var wg sync.WaitGroup
	wg.Go(func() {
		for {
			conn, err := listener.Accept(context.Background())
			if err != nil {
				return
			}
			wg.Go(func() { line.Serve(conn, to.Code, at.Name) })
		}
	})
	t.Cleanup(func() {
		line.Close()
		_ = listener.Close()
		_ = g.transport.Close()
		_ = socket.Close()
		wg.Wait()
	})
}

func same(a, b keys.Public) error {
	if a != b {
		return errors.New("another key")
	}
	return nil
}

func (g *greeter) Dial(ctx context.Context, n hotline.Node) (*quic.Conn, error) {
	addr, err := net.ResolveUDPAddr("udp", n.Addr)
	if err != nil {
		return nil, err
	}
	return g.transport.Dial(ctx, addr, keys.ClientTLS(g.cert, link.ALPN, func(k keys.Public) error { return same(k, n.Key) }),
		link.QUICConfig())
}

func (g *greeter) Deliver(context.Context, hotline.Party, string, *hotline.Delivery) *link.Answer {
	return &link.Answer{Code: hotline.CodeBusy}
}

func (g *greeter) Document(_ context.Context, _ hotline.Party, raw []byte) *link.Answer {
	select {
	case g.offers <- offer{g.party, sha256.Sum256(raw)}:
	default:
	}
	return new(link.Answer)
}

func (g *greeter) Hello(hotline.Party, string, *link.Hello) *link.Answer { return new(link.Answer) }

func (g *greeter) Greeting(context.Context, hotline.Party) *link.Hello {
	return &link.Hello{Convention: g.convention, Directory: 1, ConventionVersion: 1}
}

func (g *greeter) Count(string, hotline.Party) {}
