//go:build !linux

package paths

import "net"

// limitUnsent leaves the size of the kernel's send queue as it is.
func limitUnsent(net.Conn) {}
