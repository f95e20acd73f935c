package wan

import (
	"net"
	"net/netip"
)

// ProxyUDP returns a loopback address through which this process reaches a UDP address at a site,
// without crossing a line.
func (n *Net) ProxyUDP(siteIndex int, targetAddr string) (loopbackAddr string, err error) {
	front, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		return "", err
	}
	n.open = append(n.open, front)
	ns := n.Sites[siteIndex]
	n.wg.Go(func() { n.forwardDatagrams(front, ns, targetAddr) })
	return front.LocalAddr().String(), nil
}

// forwardDatagrams passes datagrams on until front is closed. Each client gets its own socket at
// the site.
func (n *Net) forwardDatagrams(front *net.UDPConn, ns *Namespace, addr string) {
	backs := map[netip.AddrPort]net.Conn{}
	for buf := make([]byte, maxPacket); ; {
		size, client, err := front.ReadFromUDPAddrPort(buf)
		if err != nil {
			break
		}
		back := backs[client]
		if back == nil {
			if ns.Do(func() (err error) { back, err = net.Dial("udp", addr); return err }) != nil {
				continue // the client reports that it gets no answer
			}
			backs[client] = back
			n.wg.Go(func() { forwardReplies(back, front, client) })
		}
		_, _ = back.Write(buf[:size]) // a datagram may be lost
	}
	for _, back := range backs {
		_ = back.Close()
	}
}

func forwardReplies(back net.Conn, front *net.UDPConn, client netip.AddrPort) {
	for buf := make([]byte, maxPacket); ; {
		size, err := back.Read(buf)
		if err != nil {
			return
		}
		_, _ = front.WriteToUDPAddrPort(buf[:size], client) // a datagram may be lost
	}
}
