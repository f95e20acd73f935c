package endpoint

import (
	"crypto/tls"
	"log/slog"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/quic-go/quic-go"
	"github.com/quic-go/quic-go/testutils/simnet"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/hotlinetest"
	"example.org/hotline/hotline/link"
)

// Promise: a peer on a narrow line gets in while strangers crowd the node, although it then needs
// many seconds to return the token of a Retry.
func TestRetryTokenOutlastsANarrowLine(t *testing.T) {
	const eachWay = 6 * time.Second
	key := hotlinetest.NewParty("XA", "endpoint").Officer("O1")
	cert, err := key.Certificate()
	if err != nil {
		t.Fatal(err)
	}

	synctest.Test(t, func(t *testing.T) {
		network := &simnet.Simnet{Router: &simnet.PerfectRouter{}}
		defer network.Close()
		ours := network.NewEndpoint(&net.UDPAddr{IP: net.IPv4(192, 0, 2, 1), Port: 1}, simnet.NodeBiDiLinkSettings{Latency: eachWay})
		theirs := network.NewEndpoint(&net.UDPAddr{IP: net.IPv4(192, 0, 2, 2), Port: 2}, simnet.NodeBiDiLinkSettings{Latency: eachWay})
		defer theirs.Close()

		peer := hotline.Node{Name: "XB-1", Addr: "192.0.2.2:1", Key: key.Public()}
		e, err := Open(Config{Addr: ours.LocalAddr().String(), Key: key, Roster: oneNode{peer}, Log: slog.New(slog.DiscardHandler),
			Count: func(string) {}, Fatal: func(err error) { t.Error(err) },
			OpenSocket: func(*net.UDPAddr) (net.PacketConn, error) { return ours, nil }})
		if err != nil {
			t.Fatal(err)
		}
		defer e.Close()
		served := make(chan Caller, 1)
		if err := e.Start(func(_ string, _ *quic.Conn, who Caller) { served <- who }); err != nil {
			t.Fatal(err)
		}
		_, leave := e.handshakes.fillSlots(net.IPv4(198, 51, 100, 1), true)
		defer leave()

		dialer := &quic.Transport{Conn: theirs}
		defer dialer.Close()
		security := &tls.Config{Certificates: []tls.Certificate{cert}, NextProtos: []string{link.ALPN},
			InsecureSkipVerify: true} //nolint:gosec // The test is about the node's side.
		if _, err := dialer.Dial(t.Context(), ours.LocalAddr(), security, link.QUICConfig()); err != nil {
			t.Fatalf("the peer is locked out: %v", err)
		}
		if who := <-served; who.Name != peer.Name {
			t.Errorf("the caller is %q", who.Name)
		}
	})
}
