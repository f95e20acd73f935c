package reading

import (
	"net/netip"
	"testing"
)

// Promise: a stated direction is never ignored. It confirms the roles, or a person is asked.
func TestStatedDirection(t *testing.T) {
	const (
		ips   = at + `type="utm" subtype="ips" srcip=$A srcport=40112 dstip=$B dstport=22 proto=6 `
		table = "Time,Source,Destination,Direction\n" + at
		form  = "Time: " + at + "\nSource: $A\nTarget: $B\n"
		ab    = "03-14T09:26:53 A>B"
	)
	asked := func(line string) string { return "line " + line + " asked: direction" }
	check(t, desk, [][2]string{
		{ips + `direction="incoming"`, asked("1")},
		{ips + `direction="incoming"` + "\n#! direction $B -> $A", "03-14T09:26:53 TCP B:22>A:40112"},
		{ips + `direction="outgoing"`, ssh},
		{ips + `direction="N/A"`, ssh},
		{ips + `dir=/tmp redirection=1`, ssh},
		{ips + `direction=outgoing attack_direction=1`, asked("1")},
		{ips + "msg=\"a\nb\" direction=\"incoming\"", asked("1")},
		{at + "CEF:0|x|y|src=$A dst=$B deviceDirection=0", asked("1")},
		{at + "src=$A dst=$B flexString2Label=Direction flexString2=server-to-client", asked("1")},
		{at + "$A -> $B, direction: incoming", asked("1")},
		{table + ",$A,$B,outbound", ab},
		{table + ",$A,$B,client to server", ab},
		{table + ",$A,$B,inbound", asked("2")},
		{table + ",$B,$A,inbound", "03-14T09:26:53 B>A ?a"},
		{table + ",$B,$A,outbound", asked("2")},
		{table + ",$A,$B,<->", asked("2")},
		{"Time,Local IP,Remote IP,Direction\n" + at + ",$A,$B,in\n#! map source=Local IP,target=Remote IP", asked("2")},
		{"Time,Local IP,Remote IP,Direction\n" + at + ",$A,$B,out", "line 2 asked: fields"},
		{"Time Source Target Attack direction\n" + at + "$A $B server to client", "line 2 asked: fields"},
		{"Source Target Direction Rule\nfrom $A to $B incoming", asked("2")},
		{form + "Direction: Inbound", asked("1")},
		{form + "\nDirection: Inbound", asked("1")},
		{"Direction: Outbound\n" + form + "Direction: Inbound\n" + form, asked("5")},
		{"Time: " + at + "\nDirection: $A -> $B", "line 2 asked: time elsewhere"},
		{`{"time":"` + at + `","srcip":"$A","dstip":"$B","fortinet":{"direction":"incoming"}}`, asked("1")},
		{`{"time":"` + at + `","src_ip":"$A","dest_ip":"$B","direction":"to_server"}`, ab},
	})
	inquiry := desk
	inquiry.IsSource, inquiry.Inbound = func(a netip.Addr) bool { return !isOurs(a) }, true
	check(t, inquiry, [][2]string{
		{table + ",$B,$A,inbound", "03-14T09:26:53 B>A"},
		{at + "srcip=$B dstip=$A direction=outgoing", "03-14T09:26:53 B>A"},
		{at + "srcip=$B dstip=$A direction=incoming", asked("1")},
	})
}
