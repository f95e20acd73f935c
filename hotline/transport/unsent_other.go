//go:build !linux

package transport

import "net"

// limitSendQueue leaves the size of the kernel's send queue as it is.
func limitSendQueue(net.Conn) {}
