package console

import "syscall"

// allowNonlocalBind lets an IPv6 socket bind an address that no interface has yet.
func allowNonlocalBind(network, _ string, c syscall.RawConn) error {
	if network != "tcp6" {
		return nil
	}
	return c.Control(func(fd uintptr) {
		// A failure to set IP_FREEBIND is ignored: bind still succeeds wherever ::1 exists.
		_ = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_IP, syscall.IP_FREEBIND, 1)
	})
}
