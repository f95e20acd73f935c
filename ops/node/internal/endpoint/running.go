package endpoint

import (
	"context"
	"fmt"
	"net"
	"sync"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/hotline/desk"
	"example.org/hotline/hotline/replica"
	"example.org/hotline/hotline/transport"
)

// runningTimeout is how long RunningNodes waits for a silent node.
const runningTimeout = 5 * time.Second

// RunningNodes returns the names of those nodes of our group that answer at their addresses. It is
// for a stopped node with the address listen. A node has only to prove its key, so one of any
// version counts, and one that no longer admits the caller.
func RunningNodes(ctx context.Context, listen string, nodes []hotline.Node) (names []string, err error) {
	if len(nodes) == 0 {
		return nil, nil
	}
	socket, err := net.ListenPacket("udp", listen) // a firewall may pass only this address
	if err != nil {
		if socket, err = net.ListenPacket("udp", ":0"); err != nil {
			return nil, fmt.Errorf("the group's other nodes cannot be asked: %w", err)
		}
	}
	defer socket.Close()
	tr := desk.Transport(socket)
	defer tr.Close()
	dialer := transport.NewDialer(tr, nil)
	defer dialer.Close()

	asking, cancel := context.WithTimeout(ctx, runningTimeout)
	defer cancel()
	answers := make([]bool, len(nodes))
	var wg sync.WaitGroup
	for i, n := range nodes {
		conf := replica.QUICConfig()
		conf.HandshakeIdleTimeout = runningTimeout
		wg.Go(func() {
			answers[i] = dialer.Answers(asking,
				transport.Target{Addr: n.Addr, Key: n.Key, ALPN: []string{replica.ALPN}, QUIC: conf})
		})
	}
	wg.Wait()
	if err := ctx.Err(); err != nil {
		return nil, fmt.Errorf("interrupted while the group's other nodes were asked: run the same command again: %w", err)
	}
	for i, n := range nodes {
		if answers[i] {
			names = append(names, n.Name)
		}
	}
	return names, nil
}
