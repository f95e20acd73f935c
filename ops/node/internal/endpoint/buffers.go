package endpoint

import (
	"log/slog"
	"net"
	"syscall"
)

// wantedBuffer is the size of socket buffers that QUIC asks the kernel for.
const wantedBuffer = 7 << 20

// warnOfSmallBuffers logs a warning if the kernel gave the socket less than wantedBuffer.
func warnOfSmallBuffers(log *slog.Logger, socket net.PacketConn) {
	s, ok := socket.(syscall.Conn)
	if !ok {
		return
	}
	raw, err := s.SyscallConn()
	if err != nil {
		return
	}
	receive, send := wantedBuffer, wantedBuffer
	size := func(fd uintptr, option int) int {
		n, err := syscall.GetsockoptInt(int(fd), syscall.SOL_SOCKET, option)
		if err != nil {
			return wantedBuffer // don't warn if the size is unknown
		}
		return n
	}
	err = raw.Control(func(fd uintptr) { receive, send = size(fd, syscall.SO_RCVBUF), size(fd, syscall.SO_SNDBUF) })
	if err == nil && min(receive, send) < wantedBuffer {
		log.Warn("the kernel gives the UDP socket small buffers, and a burst of packets may be lost: set net.core.rmem_max and net.core.wmem_max",
			"receive", receive, "send", send, "wanted", wantedBuffer)
	}
}
