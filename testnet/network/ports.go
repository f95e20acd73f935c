package network

import (
	"fmt"
	"net"
	"os"
	"sync"
	"sync/atomic"
)

// Nodes use ports below the range that systems give to other sockets (32768 and up on Linux, 49152
// and up elsewhere), because a restarted node must find its port free. Each process takes ports
// from a block of its own, so simultaneous networks do not compete for the same ports.
//
// Setup puts a node's metrics 4600 ports higher. So the blocks span fewer ports than that, and
// their metrics end below 20000, from where the check of stored data takes its ports at random.
const (
	portsFrom  = 10000
	portBlocks = 15
	portBlock  = 300
)

var portsTaken atomic.Uint32

// ownPortBlock returns the first port of this process's block. A socket on that port, open until
// the process ends, keeps other processes from the block, where they could take the port of a node
// that is down. If all blocks are held, one is shared.
var ownPortBlock = sync.OnceValues(func() (first int, held *net.UDPConn) {
	for i := range portBlocks {
		first = portsFrom + (os.Getpid()+i)%portBlocks*portBlock
		if c, err := net.ListenUDP("udp", &net.UDPAddr{IP: Loopback.IP, Port: first}); err == nil {
			return first, c
		}
	}
	return first, nil
})

// FreePorts returns n unused UDP ports on loopback. If another program takes a port before the node
// starts, the node reports the port and the network does not start.
func FreePorts(n int) ([]string, error) {
	var list []string
	var last error
	first, _ := ownPortBlock()
	for range portBlock {
		if len(list) == n {
			return list, nil
		}
		port := first + int(portsTaken.Add(1)%portBlock)
		// Listen on all addresses, so that a port in use on any of them counts as taken.
		c, err := net.ListenUDP("udp", &net.UDPAddr{Port: port})
		if err != nil {
			last = err
			continue
		}
		// Keep the socket open until the function returns, so that no port is chosen twice.
		defer c.Close()
		list = append(list, fmt.Sprintf("127.0.0.1:%d", port))
	}
	return nil, fmt.Errorf("no free udp port on loopback: %w", last)
}
