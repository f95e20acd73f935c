package reading

import "testing"

// Promise: a sensor's record has the roles and ports that its format means, and a table that only
// resembles one keeps its own.
func TestFormatsOfSensors(t *testing.T) {
	const (
		notice  = "ts,id.orig_h,id.orig_p,id.resp_h,id.resp_p,proto,note,src,dst,p\n" + at + ",$B,22,$A,40112,tcp,FTP::Site_Exec_Success,"
		flood   = "timestamp,protocol,src_ip,src_port,dst_ip,dst_port,tag\n" + at + ",udp,$A,80,$B,123,ntp"
		victim  = "03-14T09:26:53 UDP *>A ?a | unused B"
		event   = `{"time.source":"` + at + `","source.ip":"$A","classification.type":"DDoS","classification.identifier":"victim"`
		refused = "line 2 asked: direction"
	)
	check(t, desk, [][2]string{
		{notice + "$A,$B,40112", ssh},
		{notice + "$A:40112,$B,40112", refused},
		{"ts,proto,src,sport,dst,dport,note\n" + at + ",tcp,$A,40112,$B,22,blocked", ssh},
		{"ts,proto,src,sport,dst,dport,note\n" + at + ",tcp,$A,40112,$B,22,Scan::Port_Scan", ssh},
		{"<13>host intelmq: @cee: " + event + "}", "03-14T09:26:53 *>A ?a"},
		{event + ",}", "line 1 refused: unreadable"},
		{flood, refused},
		{flood + "\n#! direction $A -> $B", "03-14T09:26:53 UDP A:80>B:123"},
		{flood + "\n#! file 2026-03-14-event4_honeypot_ddos_amp-xa-geo.csv", victim},
		{flood + "\n#! file 2026-03-14-event4_ddos_participant-xa-geo.csv", "03-14T09:26:53 UDP A:80>B:123"},
	})
}

// Promise: a row of nfdump keeps its number of flows, whatever the columns before it hold.
func TestNfdumpCountsFlows(t *testing.T) {
	const (
		header = "Date first seen          Duration Proto      Src IP Addr:Port          Dst IP Addr:Port   Flags Tos  Packets    Bytes Flows\n"
		newer  = "Date first seen             Duration     Proto      Src IP Addr:Port          Dst IP Addr:Port     Flags Tos  Packets    Bytes Flows\n"
		ends   = " TCP      $A:40112 ->      $B:22    "
	)
	check(t, desk, [][2]string{
		{header + "2026-03-14 09:26:53.000     0.000" + ends + "....S.   0        3      180     3", ssh + " x3 ?z"},
		{header + "2026-03-14 09:26:53.000     0.000" + ends + "....S.   0    1.2 M   72.0 M    40", ssh + " x40 ?z"},
		{newer + "2026-03-14 09:26:53.000     00:00:00.000" + ends + "......S.   0        3      180     3", ssh + " x3 ?z"},
	})
}

// Promise: nfdump's sums by source (-A srcip, -s srcip) give each source with its flows.
func TestNfdumpSumsBySource(t *testing.T) {
	const (
		sums = "Date first seen         Duration               Src IP Addr   Packets    Bytes      bps    Bpp Flows\n"
		top  = "Top 10 Src IP Addr ordered by flows:\nDate first seen             Duration     Proto       Src IP Addr    " +
			"Flows(%)     Packets(%)       Bytes(%)         pps      bps   bpp\n"
		start = "2026-03-14 09:26:53.000     00:01:48.000"
		want  = "03-14T09:26:53 A>* x510 ?z"
	)
	check(t, desk, [][2]string{
		{sums + start + "     $A     2.9 M    3.7 G  273.8 M   1272   510", want},
		{top + start + " any       $A      510( 7.0)    4.1 M(34.2)    6.0 G(54.2)     2658   31.4 M  1477", want},
		{top + start + " any       $A      510(100.0)      494( 0.0)    27603( 0.0)        0       61    55", want},
		{top + "2026-03-14 09:26:53.000   108.000 any  $A   510(17.0)   494( 0.0)  27603( 0.0)   0   61   55", want},
		{top + start + " any  $A   1.2 M(98.0)   1.2 M(98.0)  1.2 G(98.0)   0   61   55", "03-14T09:26:53 A>* x1200000 ?z"},
		{top + start + " any  $A   510(17.0)   494( 0.0)  27603( 0.0)   0   61   55\n\nTop 10 Dst Port ordered by flows:\n" +
			"Date first seen   Duration Proto   Dst Port    Flows(%)\n" + start + " any   502   120(100.0)", want},
		{"ts,sa,pr\n2026-03-14 09:26:53,$A,any\nSummary\nflows,bytes,packets\n120,14400,360", "03-14T09:26:53 A>* ?z"},
	})
}

// Promise: the addresses in a pasted command are no traffic. Its filter may even exclude them.
func TestCommandIsNoRow(t *testing.T) {
	for _, command := range []string{"$ nfdump -s srcip 'not src ip $D'", "sudo tcpdump -n not src $D",
		"cert@probe:~/logs$ grep -v $D auth.log", "[root@probe log]# show flows from $D"} {
		check(t, desk, [][2]string{{command + "\n" + at + "TCP $A:40112 -> $B:22", ssh + " | unused D"}})
	}
}

// Promise: a firewall's flows in nfdump's text are read, with the public end if they have one.
func TestNfdumpOfFirewalls(t *testing.T) {
	const start = "Date first seen          Event  XEvent Proto      Src IP Addr:Port          Dst IP Addr:Port     " +
		"X-Src IP Addr:Port        X-Dst IP Addr:Port   In Byte Out Byte\n2026-03-14 09:26:53.000 CREATE  Ignore TCP      "
	check(t, desk, [][2]string{
		{start + "$A:40112 ->     $B:22       0.0.0.0:0     ->      0.0.0.0:0      120        0", ssh + " ?z"},
		{start + "10.0.0.5:5000 ->     $B:22       $A:40112     ->      $B:22      120        0", ssh + " ?z | unused 10.0.0.5"},
	})
}

// Promise: stars for emphasis do not hide an address.
func TestEmphasisedAddresses(t *testing.T) {
	check(t, desk, [][2]string{
		{at + "from *$A* to **$B**.", "03-14T09:26:53 A>B"},
		{at + "$A -> 203.0.113.*", "03-14T09:26:53 A>*"},
	})
}
