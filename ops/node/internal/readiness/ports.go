package readiness

import "net"

// PortsDiffer reports whether both addresses are set, and have different ports.
func PortsDiffer(udp, tcp string) bool {
	_, udpPort, udpErr := net.SplitHostPort(udp)
	_, tcpPort, tcpErr := net.SplitHostPort(tcp)
	return udpErr == nil && tcpErr == nil && udpPort != tcpPort
}
