// Package desktest gives a test an officer's session at a node whose answers the test writes
// itself. For real groups see package far. Start at [Session] and [Host].
package desktest

import (
	"context"
	"crypto/tls"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/quic-go/quic-go"

	"example.org/hotline/crypto/keys"
	"example.org/hotline/hotline"
	"example.org/hotline/hotline/codebook"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/ops/officer"
	"example.org/hotline/ops/officer/home"
	"example.org/hotline/ops/party/ceremony"
	"example.org/hotline/testnet/virtual"
)

// Host is a node that only answers requests.
type Host func(ctx context.Context, req *desk.Request, send func(*desk.Reply) error) error

// Handle implements desk.Host.
func (f Host) Handle(ctx context.Context, _ desk.Officer, req *desk.Request, send func(*desk.Reply) error) error {
	return f(ctx, req, send)
}

// Convene returns the convention of a session.
func Convene(suite uint64, parties ...*hotlinetest.Party) *hotline.SignedConvention {
	c := hotlinetest.Draft(hotlinetest.Terms("crisis"), parties...)
	c.Suite = suite
	return hotlinetest.Amend(nil, c, parties...)
}

// Session returns a session of XA-O1 at a host, under a convention of suite 2 with XB and further
// parties. Its clock stands still.
func Session(t *testing.T, host desk.Host, further ...hotline.Party) *officer.Session {
	t.Helper()
	return SessionInSuite(t, host, hotline.Suite2, further...)
}

// SessionInSuite is Session with any suite. A test may not change a parsed convention, because the
// process caches and shares it.
func SessionInSuite(t *testing.T, host desk.Host, suite uint64, further ...hotline.Party) *officer.Session {
	t.Helper()
	var list []*hotlinetest.Party
	for _, code := range append([]hotline.Party{"XA", "XB"}, further...) {
		list = append(list, hotlinetest.NewParty(code, "seat"))
	}
	a, docs := list[0], new(ceremony.Documents)
	if err := docs.Add(Convene(suite, list...).Raw); err != nil {
		t.Fatal(err)
	}
	for _, p := range list {
		if err := docs.Add(p.Directory(1).Raw); err != nil {
			t.Fatal(err)
		}
	}
	cert, err := a.Nodes["XA-1"].Certificate()
	if err != nil {
		t.Fatal(err)
	}
	// The packets stay in memory. Through a UDP socket the race detector would not see that a
	// request comes before its answer, and would report each variable of the test that host uses.
	packets := virtual.NewPackets(func(_, _ *net.UDPAddr) (time.Duration, bool) { return 0, true })
	t.Cleanup(packets.Close)
	socket, err := packets.Listen(&net.UDPAddr{IP: net.IPv4(10, 0, 1, 1), Port: 4870})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = socket.Close() })
	l, err := quic.Listen(socket,
		keys.ServerTLS(cert, []string{desk.ALPN}, func(tls.ConnectionState, keys.Public) error { return nil }), desk.QUICConfig())
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	wg.Go(func() {
		for {
			conn, err := l.Accept(ctx)
			if err != nil {
				return
			}
			wg.Go(func() { desk.Serve(ctx, conn, desk.Officer{Name: "XA-O1", Roles: hotline.Roles}, host) })
		}
	})
	key := a.Officer("O1")
	nodes := []desk.Node{{Name: "XA-1", Addr: l.Addr().String(), Key: a.Nodes["XA-1"].Public()}}
	client, err := desk.Dialer{Network: packets}.Connect(t.Context(), key, nodes)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		client.Close()
		cancel()
		wg.Wait()
		_ = l.Close()
	})
	homeDir := t.TempDir()
	now := func() time.Time { return time.UnixMilli(int64(hotlinetest.Epoch) + 1000) }
	s := &officer.Session{Settings: &home.Settings{Party: "XA", Officer: "XA-O1", Documents: homeDir, Home: homeDir},
		Documents: docs, Key: key, Client: client, Now: now}
	if err := s.Identify(); err != nil {
		t.Fatal(err)
	}
	return s
}

// Offline returns a session of XB-L1 that has documents and no group, and the parties XA and XB.
func Offline(t *testing.T) (s *officer.Session, a, b *hotlinetest.Party) {
	t.Helper()
	a, b = hotlinetest.NewParty("XA", "render"), hotlinetest.NewParty("XB", "render")
	docs := new(ceremony.Documents)
	for _, raw := range [][]byte{hotlinetest.Convention(hotlinetest.Terms("crisis"), a, b).Raw, a.Directory(1).Raw, b.Directory(1).Raw} {
		if err := docs.Add(raw); err != nil {
			t.Fatal(err)
		}
	}
	now := func() time.Time { return hotlinetest.Epoch.Std() }
	return &officer.Session{Settings: &home.Settings{Party: "XB", Officer: "XB-L1"}, Documents: docs, Now: now}, a, b
}

// Statuses lists every status of a statement.
var Statuses = []hotline.Status{hotline.Actual, hotline.Exercise, hotline.Test}

// CheckStatus fails unless a text has the word, sign and colour of a status, and none of another.
func CheckStatus(t *testing.T, where, text string, b *codebook.Book, status hotline.Status, colour bool) {
	t.Helper()
	for _, other := range Statuses {
		m, word := codebook.MarkOf(other), b.Status(other)
		painted := strings.TrimSuffix(m.Paint(m.Sign), "\x1b[0m")
		if other == status {
			if !strings.Contains(text, m.Sign) || !strings.Contains(text, word) || colour != strings.Contains(text, painted) {
				t.Errorf("%s of %s lacks %q, %q or its colour: %q", where, status, m.Sign, word, text)
			}
			continue
		}
		if strings.Contains(text, m.Sign) || strings.Contains(text, word) {
			t.Errorf("%s of %s carries the mark of %s: %q", where, status, other, text)
		}
	}
	if !colour && strings.Contains(text, "\x1b") {
		t.Errorf("%s is coloured: %q", where, text)
	}
}
