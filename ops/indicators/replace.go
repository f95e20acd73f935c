package indicators

import (
	"net/netip"

	"example.org/hotline/ops/input/ipvalue"
)

// ReplaceAddresses returns text with each IP address for which hide is true replaced by with. It
// also finds addresses that are defanged or have a port.
func ReplaceAddresses(text, with string, hide func(netip.Addr) bool) string {
	return ipvalue.Replace(text, with, hide)
}
