package transport

import (
	"net"

	"golang.org/x/sys/unix"
)

// maxUnsent limits the unsent bytes that the kernel queues for a TCP connection. The default is
// megabytes, and a FLASH would have to wait behind them.
const maxUnsent = 16 << 10

// limitSendQueue limits the kernel's queue of unsent bytes to maxUnsent. Errors are ignored, since
// the connection works without the limit.
func limitSendQueue(conn net.Conn) {
	tcp, ok := conn.(*net.TCPConn)
	if !ok {
		return
	}
	if raw, err := tcp.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) {
			_ = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_NOTSENT_LOWAT, maxUnsent)
		})
	}
}
