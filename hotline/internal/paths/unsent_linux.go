package paths

import (
	"net"

	"golang.org/x/sys/unix"
)

// maxUnsent limits the bytes that the kernel holds before it sends them. Its default is megabytes,
// which a FLASH could not overtake.
const maxUnsent = 16 << 10

// limitUnsent applies maxUnsent. Errors are ignored, since the connection works without it.
func limitUnsent(conn net.Conn) {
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
