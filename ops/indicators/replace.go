package indicators

import (
	"net/netip"

	"example.org/hotline/ops/input/ipaddr"
)

// ReplaceAddresses returns text with each IP address for which hide is true replaced by with. It
// also finds addresses that are defanged or have a port.
func ReplaceAddresses(text, with string, hide func(netip.Addr) bool) string {
	return ipaddr.Replace(text, with, hide)
}
