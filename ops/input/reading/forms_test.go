package reading

import "testing"

// Promise: the flags of an answer are seen in every layout, and those of a request ask nothing.
func TestFlagsInEveryLayout(t *testing.T) {
	const (
		asked   = "line 1 asked: direction"
		askedIn = "line 2 asked: direction"
		nfdump  = "Date first seen  Duration Proto  Src IP Addr:Port  Dst IP Addr:Port  Flags Packets\n" + at + " 0.000 TCP  "
		windows = "#Fields: date time action protocol src-ip dst-ip src-port dst-port size tcpflags icmptype\n2026-03-14 09:26:53 DROP "
		json    = `{"time":"2026-03-14T09:26:53Z","proto":6,"src":"$A","sport":22,"dst":"$B","dport":40112,"tcp_flags":`
	)
	check(t, desk, [][2]string{
		{nfdump + "$A:22 ->  $B:40112  ...A..S.  1", askedIn},
		{nfdump + "$A:22 ->  $B:40112  .AP.SF  9", askedIn},
		{nfdump + "$A:40112 ->  $B:22  ...A..S.  2", ssh},
		{at + "ICMP $A:0 -> $B:3.3 ........ 1", asked},
		{windows + "TCP $A $B 22 40112 52 SA -", askedIn},
		{windows + "TCP $A $B 40112 22 52 S 0", ssh + " ?z"},
		{windows + "ICMP $A $B - - 52 - 11", askedIn},
		{at + "DROP TCP $A $B 22 40112 52 AR 1 1 8192 - - - RECEIVE", asked},
		{at + "gw filterlog[7]: 5,,,1,em0,match,block,in,4,0x0,,64,1,0,none,6,tcp,40,$A,$B,22,40112,0,SA,7", asked},
		{at + "SRC=$A DST=$B PROTO=TCP SPT=22 DPT=40112 RES=0x00 ACK RST URGP=0", asked},
		{at + "SRC=$A DST=$B PROTO=TCP SPT=40112 DPT=22 RES=0x00 ACK RST URGP=0", ssh},
		{at + "SRC=$A DST=$B PROTO=TCP SPT=40112 DPT=22 SEQ=7 ACK=0 RES=0x00 SYN URGP=0", ssh},
		{at + "%ASA-6-106015: Deny TCP (no connection) from $A/22 to $B/40112 flags RST ACK  on interface outside", asked},
		{at + "IP $A.22 > $B.40112: Flags [R], length 0", asked},
		{at + "IP $A.22 > $B.40112: Flags [.], ack 1", asked},
		{at + "TCP $A:22 -> $B:40112 syn-ack", asked},
		{json + `18}`, asked},
		{json + `"0x14"}`, asked},
		{json + `2}`, "03-14T09:26:53 TCP A:22>B:40112"},
		{"Time: " + at + "\nSource: $A:22\nTarget: $B:40112\nTCP flags: SA", asked},
		{"time,src,sport,dst,dport,bytes,country\n" + at + ",$A,40112,$B,22,40,SA", "03-14T09:26:53 A:40112>B:22"},
		{at + "SRC=$A DST=$B PROTO=ICMP TYPE=3 CODE=3 [SRC=$B DST=$A PROTO=UDP SPT=40112 DPT=53 ]", asked},
		{at + "SRC=$A DST=$B PROTO=ICMP TYPE=8 CODE=0", "03-14T09:26:53 ICMP A>B"},
		{at + "SRC=2001:db8:a::7 DST=2001:db8:b::9 PROTO=ICMPv6 TYPE=129 CODE=0", asked},
		{at + "IP $A > $B: ICMP time exceeded in-transit, length 36", asked},
		{at + "list 101 denied icmp $A -> $B (3/13), 1 packet", asked},
		{at + "UDP $A:40112 -> $B:53\n" + at + "IP $B > $A: ICMP host unreachable", "03-14T09:26:53 UDP A:40112>B:53"},
		{at + "IP $A.1025 > $B.8080: Flags [S]\n" + at + "IP $B.8080 > $A.1025: Flags [S.]\n" + at + "IP $A.1025 > $B.8080: Flags [.]",
			"03-14T09:26:53 TCP A:1025>B:8080 | 03-14T09:26:53 TCP A:1025>B:8080"},
	})
}

// Promise: an offset or a half of the day counts however it is written, and midnight is passed.
func TestLooseTimes(t *testing.T) {
	const ends, want = " $A -> $B", "03-14T09:26:53 A>B"
	check(t, desk, [][2]string{
		{"Times are UTC + 2\n2026-03-14 11:26:53" + ends, want},
		{"Time zone: UTC + 02:00\n2026-03-14 11:26:53" + ends, want},
		{"Times are UTC–5\n2026-03-14 04:26:53" + ends, want},
		{"All times are GMT - 5 Hours\n2026-03-14 04:26:53" + ends, want},
		{"Times are UTC plus 2\n2026-03-14 11:26:53" + ends, want},
		{"Times are UTC+5.5\n2026-03-14 14:56:53" + ends, want},
		{"Times are GMT+5h30\n2026-03-14 14:56:53" + ends, want},
		{"Time (UTC + 8),Source,Target\n2026-03-14 17:26:53,$A,$B", want},
		{"2026-03-14 11:26:53 UTC + 2" + ends, want},
		{"2026-03-14 04:26:53 UTC–5" + ends, want},
		{"2026-03-14 04:26:53 UTC - 05:00" + ends, want},
		{"2026-03-14 04:26:53 –0500" + ends, want},
		{"2026-03-14 11:26:53 + 02:00" + ends, want},
		{"2026-03-14 04:26:53 UTC - 5" + ends, "line 1 refused: zone"},
		{"2026-03-14 09:26:53 UTC - 5 attempts" + ends, want + " x5"},
		{"2026-03-14 09:26:53 UTC -" + ends, want},
		{"2026-03-14 09:10 UTC – 09:45 UTC" + ends, "03-14T09:10:00/03-14T09:45:00 A>B"},
		{"2026-03-14 09:26:53 ET" + ends, "line 1 asked: zone"},
		{"2026-03-14 09:26:53 ET SCAN" + ends, want + " ?z"},
		{"03/14/2026 09:26:53 p. m." + ends, "03-14T21:26:53 A>B ?z"},
		{"2026-03-14 下午 09:26:53" + ends, "03-14T21:26:53 A>B ?z"},
		{"Time,Source,Target\n2026/3/14 上午12:26:53,$A,$B", "03-14T00:26:53 A>B ?z"},
		{"#! use 2026-03-14\n2026-03-14\n23:59:58Z" + ends + "\n00:00:03Z" + ends + "\n23:59:59Z" + ends,
			"03-14T23:59:58 A>B | 03-15T00:00:03 A>B | 03-14T23:59:59 A>B"},
		{"#! use 2026-03-14\n2026-03-14\n22:00:00Z" + ends + "\n08:00:00Z" + ends, "03-14T22:00:00 A>B | 03-14T08:00:00 A>B"},
		{`{"timestamp":"2026-03-14T11:00:00Z","source_identifier":"$A","first_seen":"2026-03-14T09:10:00Z",` +
			`"last_seen":"2026-03-14T09:45:00Z"}`, "03-14T09:10:00/03-14T09:45:00 A>*"},
	})
}

// Promise: the numbers and lines of a log that describe no traffic become none.
func TestOtherPartsOfLogs(t *testing.T) {
	check(t, desk, [][2]string{
		{at + "sshd[7]: Received disconnect from $A: 11: Bye Bye [preauth]", "03-14T09:26:53 A>*"},
		{"bot|$A|64496|" + at + "|dest_addr: $B; dest_port: 22;port: 40112;protocol: 6;", ssh},
		{at + "%SEC-6-IPACCESSLOGP: list 101 denied tcp $A(40112) -> $B(22), 15 packets", ssh + " x15"},
		{"Mar 14 10:26:53 fw CEF:0|F|G|7|13|close|3|FTNTFGTtz=+0100 src=$A spt=40112 dst=$B dpt=22 proto=6", ssh},
		{at + "%ASA-6-305011: Built dynamic TCP translation from inside:10.0.0.5/5000 to outside:$A/40112", ""},
		{"Last 10 attempts recorded from this IP:\n- " + at + "user root, peer $A", "03-14T09:26:53 A>* ?r"},
		{`{"Version":"3","Report":{"Date":"2026-03-14T09:26:53Z","SourceIp":"$A","DestinationIp":"$B"}}`, "03-14T09:26:53 A>B"},
		{"TLP:RED " + at + "$A -> $B", "03-14T09:26:53 A>B | TLP:RED"},
		{"TLP:ROT\n" + at + "$A -> $B", "03-14T09:26:53 A>B | TLP:RED"},
	})
}
