package reading

import (
	"strings"
	"testing"

	"example.org/hotline/ops/input/reading/correction"
)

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

// Promise: where another field changes the roles of a known format, a person is asked, and what is
// proposed follows that field.
func TestFormatsWhoseRolesAFieldChanges(t *testing.T) {
	const (
		when    = `"2026-03-14T09:26:53Z"`
		caddy   = `{"ts":1773480413,"request":{"method":"GET","remote_port":"40112","remote_ip":`
		traefik = `{"RequestMethod":"GET","StartUTC":` + when + `,"ClientHost":"$A","ClientPort":"40112","ClientAddr":`
		logon   = `<Event><TimeCreated SystemTime=` + when + `/><IpAddress>$A</IpAddress><IpPort>445</IpPort>`
		sysmon  = `{"UtcTime":` + when + `,"SourceIp":"$A","DestinationIp":"$B","SourcePort":49667,`
		n6      = `{"time":` + when + `,"confidence":"high","address":[{"ip":"$B"}],"category":`
		idea    = `{"DetectTime":` + when + `,"Target":[{"IP4":["$B"]}],"Source":[{"IP4":["$A"],"Spoofed":`
	)
	for text, want := range map[string]string{
		caddy + `"$D","client_ip":"$A"}}`:                            "A>*",
		traefik + `"$D:40112"}`:                                      "A>*",
		logon + `<TargetServerName>files</TargetServerName></Event>`: "*>A:445",
		logon + `<EventID>4648</EventID></Event>`:                    "*>A:445",
		sysmon + `"DestinationPort":50112,"Initiated":false}`:        "A:49667>B:50112 or B:50112>A:49667",
		sysmon + `"DestinationPort":50112,"Initiated":"false"}`:      "A:49667>B:50112 or B:50112>A:49667",
		n6 + `"dos-victim"}`:                                         "*>B",
		idea + `true}]}`:                                             "*>B",
		"Initiated: false\nUtcTime: " + at + "\nSourceIp: $A\nSourcePort: 49667\nDestinationIp: $B\nDestinationPort: 50112": "A:49667>B:50112 or B:50112>A:49667",
	} {
		var got []string
		for _, offer := range Offers(desk, expand.Replace(text)) {
			got = append(got, strings.TrimPrefix(contract.Replace(offer.Rows[0].Summary()), "03-14T09:26:53 "))
		}
		if strings.Join(got, " or ") != want {
			t.Errorf("%s\n got %q\nwant %s", text, got, want)
		}
	}
	check(t, desk, [][2]string{
		{caddy + `"$A","client_ip":"$A"}}`, "03-14T09:26:53 A:40112>*"},
		{traefik + `"$A:40112"}`, "03-14T09:26:53 A:40112>*"},
		{logon + `<EventID>4648</EventID><TargetServerName>localhost</TargetServerName></Event>`, "03-14T09:26:53 A:445>*"},
		{sysmon + `"DestinationPort":50112,"Initiated":true}`, "03-14T09:26:53 A:49667>B:50112"},
		{sysmon + `"DestinationPort":445,"Initiated":false}`, "03-14T09:26:53 A:49667>B:445"},
		{n6 + `"dos-attacker"}`, "03-14T09:26:53 B>* ?a"},
		{idea + `false}]}`, "03-14T09:26:53 A>B"},
	})
	// The answer is for the doubted records alone.
	mixed := expand.Replace(n6 + `"dos-victim"}` + "\n" + n6 + `"dos-attacker"}`)
	check(t, desk, [][2]string{{correction.Correct(mixed, Offers(desk, mixed)[0].Correction), "03-14T09:26:53 *>B | 03-14T09:26:53 B>* ?a"}})
}

// Promise: the rarer forms of a known format give their row.
func TestRarerFormsOfFormats(t *testing.T) {
	const created = at + "RT_FLOW_SESSION_CREATE: session created $A/40112->$B/22 "
	check(t, desk, [][2]string{
		{created + "junos-ssh $A/40112->$B/22 None None 6 out trust untrust 7", ssh},
		{created + "0x0 junos-ssh $A/40112->$B/22 0x0 source rule 1 N/A N/A 6 out trust untrust 7", ssh},
		{created + "0x0 icmp $A/40112->$B/22 0x0 N/A N/A N/A N/A 1 out trust untrust 7", "03-14T09:26:53 ICMP A>B"},
		{created + "0x0 icmp $A/40112->$B/22 0x0", "03-14T09:26:53 ICMP A>B"},
		{"1,2026/03/14 09:27:00,1,GLOBALPROTECT,0,1,2026/03/14 09:26:53,v,portal-auth,login,,,bob,XA,pc,0.0.0.0,2001:db8:a::7,$C,0.0.0.0",
			"03-14T09:26:53 2001:db8:a::7>* ?z"},
		{`{"DetectTime":"` + at + `","Source":[{"IP4":["$A"]}],"Target":[{"IP4":["203.0.113.0/24"]}]}`,
			"03-14T09:26:53 A>* | unused 203.0.113.0/24"},
		{`{"DetectTime":"` + at + `","Source":[{"IP4":["$A"]}],"Target":[{"IP4":["192.0.2.0/24","$B"]}]}`,
			"03-14T09:26:53 A>B | unused 192.0.2.0/24"},
	})
}
