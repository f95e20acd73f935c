package reading

import (
	"slices"
	"testing"
)

// Promise: whoever answers a packet is not named as the attacker unless a person says so.
func TestAnswers(t *testing.T) {
	const (
		synAck = at + "IP $A.22 > $B.40112: Flags [S.], length 0\n"
		eve    = `{"timestamp":"2026-03-14T09:26:53Z","src_ip":"$A","src_port":22,"dest_ip":"$B","dest_port":40112,` +
			`"proto":"TCP","direction":"to_client"`
		inbound = "03-14T09:26:53 TCP B:40112>A:22"
	)
	check(t, desk, [][2]string{
		{synAck, "line 1 asked: direction"},
		{synAck + "#! direction $B -> $A", inbound},
		{at + "IP $B.40112 > $A.22: Flags [S], length 0\n" + synAck + at + "IP $A.22 > $B.40112: Flags [P.], length 9", inbound + " ?a"},
		{at + "IP $A.22 > $B.40112: Flags [R.], length 0", "line 1 asked: direction"},
		{at + "SRC=$A DST=$B PROTO=TCP SPT=22 DPT=40112 ACK SYN URGP=0", "line 1 asked: direction"},
		{eve + "}", "line 1 asked: direction"},
		{eve + `,"alert":{"source":{"ip":"$B","port":40112},"target":{"ip":"$A","port":22}}}`, inbound + " ?a"},
	})
}

// Promise: a row has the address and the port that the other state saw.
func TestTranslatedAddresses(t *testing.T) {
	const public = ssh + " | unused 10.0.0.5"
	check(t, desk, [][2]string{
		{at + "%ASA-6-302013: Built outbound TCP connection 7 for outside:$B/22 ($B/22) to inside:10.0.0.5/5000 ($A/40112)", public},
		{at + "%ASA-6-302013: Built inbound TCP connection 7 for outside:$A/40112 ($A/40112) to dmz:10.0.0.5/2222 ($B/22)", public},
		{at + "srcip=10.0.0.5 srcport=5000 dstip=$B dstport=22 transip=$A transport=40112 proto=6", public},
		{at + "srcip=10.0.0.5 srcport=5000 dstip=$B transip=$A", "03-14T09:26:53 A>B | unused 10.0.0.5"},
		{at + "proto TCP (SYN), 10.0.0.5:5000->$B:22, NAT (10.0.0.5:5000->$A:40112)->$B:22, len 52", public},
		{`{"@timestamp":"2026-03-14T09:26:53Z","source":{"ip":"10.0.0.5","port":5000,"nat":{"ip":"$A","port":40112}},` +
			`"destination":{"ip":"$B","port":22},"network":{"transport":"tcp"}}`, public},
		{"time,proto,src,sport,dst,dport,NAT Source IP,NAT Source Port\n" + at + ",tcp,10.0.0.5,5000,$B,22,$A,40112", public},
		{at + "%ASA-6-302020: Built outbound ICMP connection for faddr $B/0 gaddr $A/1 laddr 10.0.0.5/1 type 8 code 0",
			"03-14T09:26:53 ICMP A>B"},
	})
	read, err := Read(desk, expand.Replace("100.64.0.5 -> $B\n240.0.0.1 -> $B\n$A -> 10.0.0.5"))
	if err != nil || !slices.Equal(read.PrivateSources(), []string{"100.64.0.5", "240.0.0.1"}) {
		t.Errorf("the private source is not named: %+v, %v", read, err)
	}
}

// Promise: what surrounds the fields of a log neither hides a row nor adds one.
func TestWholeLogs(t *testing.T) {
	const wrapped = at + "kernel: IN=eth0 OUT= SRC=$A\nDST=$B LEN=40 ID=7\nDF PROTO=TCP SPT=40112 DPT=22\n"
	check(t, desk, [][2]string{
		{wrapped + wrapped, ssh + " | " + ssh},
		{"src=$A dst=$B\nsrc=$C dst=$D", undated + "A>B ?t | " + undated + "C>D ?t"},
		{"#path\tconn\n#fields\tts\tid.orig_h\tid.orig_p\tid.resp_h\tid.resp_p\tproto\n#types\ttime\taddr\tport\taddr\tport\tenum\n" +
			"1773480413.0\t$A\t40112\t$B\t22\ttcp\n#close\t2026-03-14-10-00-00", ssh},
		{`{"timestamp":"2026-03-14T09:26:53Z","source_identifier":"$A","source_port":40112,"destination_ip":"$B",` +
			`"destination_port":22,"protocol":"tcp","attempt_count":40}`, ssh + " x40"},
		{`$A - - [14/Mar/2026:09:26:53 +0000] "GET / HTTP/1.1" 404 9 "-" "Chrome/120.0.0.0"`, "03-14T09:26:53 A>*"},
	})
}

// Promise: the less usual lines of the supported logs give the right ends, ports and roles.
func TestRarerLines(t *testing.T) {
	const fast = "03/14/2026-09:26:53.000000  [**] [1:2100498:7] GPL ATTACK_RESPONSE id check returned root [**] [Priority: 2] {TCP} "
	check(t, desk, [][2]string{
		{fast + "$A:80 -> $B:40112", "line 1 asked: direction"},
		{at + `%ASA-4-106023: Deny tcp src inside:$A/40112 dst outside:$B/ssh by access-group "out"`, ssh},
		{at + "%ASA-2-106001: Inbound TCP connection denied from $A/40112 to $B/ssh flags SYN on interface outside", ssh},
		{at + "%ASA-6-106100: access-list out denied tcp inside/$A(40112) -> outside/$B(ssh) hit-cnt 1", ssh + " x1"},
		{at + "%ASA-6-302013: Built outbound TCP connection 7 for outside:$B/ssh ($B/ssh) to inside:10.0.0.5/5000 ($A/40112)",
			ssh + " | unused 10.0.0.5"},
		{at + "%ASA-4-313005: No matching connection for ICMP error message: icmp src inside:$A dst outside:$B (type 3, code 3) " +
			"on inside interface.  Original IP payload: udp src $B/53 dst $A/40112.\n#! direction $A -> $B",
			"03-14T09:26:53 ICMP A>B"},
		{at + "%ASA-6-302014: Teardown TCP connection 7 for outside:$B/22 to inside:$A/40112 duration 0:00:30 bytes 9 TCP FINs from inside", ssh + " ?r"},
		{at + "%ASA-6-302014: Teardown TCP connection 7 for outside:$B/ssh to inside:$A/40112 duration 1:02:30 bytes 9 TCP Reset-O", ssh + " ?r"},
		{at + "%ASA-6-302016: Teardown UDP connection 7 for outside:$B/53 to inside:$A/40112 duration 0:02:01 bytes 90",
			"03-14T09:26:53 UDP A:40112>B:53 ?r"},
		{at + "%ASA-6-302014: Teardown TCP connection 7 for outside:$B/40112 to inside:$A/22 duration 0:00:30 bytes 9", "line 1 asked: direction"},
		{at + "IP (tos 0x0, ttl 64, id 4711, offset 0, flags [DF], proto TCP (6), length 60)\n" +
			"    $A.40112 > $B.22: Flags [S], cksum 0x1c2d (correct), seq 1, win 64240, length 0\n" +
			"2026-03-14 09:26:54Z IP (tos 0x0, ttl 64, id 4712, offset 0, flags [none], proto UDP (17), length 60)\n" +
			"    $A.40112 > $B.53: 4711+ A? a.example. (27)", ssh + " | 03-14T09:26:54 UDP A:40112>B:53"},
		{"Mar 14 09:26:53 $B sshd[7]: Failed password for root from $A port 40112 ssh2", "03-14T09:26:53 A:40112>* ?z"},
		{"Mar 14 09:26:53 $C sshd[7]: Failed password for root from $A port 40112 ssh2", "03-14T09:26:53 A:40112>* ?z"},
		{"Mar 14 09:26:53 $C sshd[7]: Connection closed by authenticating user git $A port 40112", "03-14T09:26:53 A:40112>* ?z"},
		{"Mar 14 09:26:53 $A sshd[7]: Disconnected from invalid user git $B port 40112", "03-14T09:26:53 B:40112>* ?za"},
		{"Mar 14 09:26:53 $A sshd[7]: Received signal 15; terminating.", "unused A"},
		{"Mar 14 09:26:53 h sshd[7]: Server listening on $A port 22.", ""},
		{at + "10.0.0.1 firewall,info: input: proto TCP (SYN), $A:40112->$B:22", ssh + " | unused 10.0.0.1"},
		{"Mar 14 09:26:53 $B sshd[7]: Connection closed by authenticating user git $A port 40112", "03-14T09:26:53 A:40112>* ?z"},
		{"Mar 14 09:26:53 $A kernel: blocked a connection to $B", "03-14T09:26:53 *>B ?z | unused A"},
		{"Mar 14 09:26:53 $C fw: TCP $A:40112 $B:22", "line 1 asked: fields"},
		{at + "$A:40112 -> $B GET http://$D/ssh", "03-14T09:26:53 A:40112>B | unused D"},
		{"#fields\tts\tnote\tsub\tsrc\tdst\n1773480413.0\tSSH::Password_Guessing\tSampled servers:  $B, $D, $B\t$A\t-",
			"03-14T09:26:53 A>B | 03-14T09:26:53 A>D"},
	})
}

// Promise: the rule on answers holds for Zeek's connections and Suricata's alerts in every layout.
func TestAnswersInRecordsOfSensors(t *testing.T) {
	const (
		conn  = `{"ts":1773480413.0,"id.orig_h":"$A","id.resp_h":"$B",`
		back  = conn + `"id.orig_p":443,"id.resp_p":40112,"proto":"tcp",`
		forth = conn + `"id.orig_p":40112,"id.resp_p":22,"proto":"tcp",`
		eve   = `{"timestamp":"2026-03-14T09:26:53Z","src_ip":"$A","dest_ip":"$B","proto":"TCP","event_type":"alert","alert":{"signature":"x"},`
		asked = "line 1 asked: direction"
	)
	check(t, desk, [][2]string{
		{back + `"conn_state":"RSTOS0","history":"R"}`, asked},
		{back + `"conn_state":"OTH"}`, asked},
		{forth + `"conn_state":"SHR","history":"^h"}`, asked},
		{forth + `"history":"HR"}`, asked},
		{forth + `"conn_state":"SF","history":"ShADadFf"}`, ssh},
		{forth + `"conn_state":"OTH","history":"DdA"}`, ssh},
		{back + `"conn_state":"S0","history":"S"}`, "03-14T09:26:53 TCP A:443>B:40112"},
		{conn + `"id.orig_p":0,"id.resp_p":8,"proto":"icmp"}`, asked},
		{conn + `"id.orig_p":8,"id.resp_p":0,"proto":"icmp","conn_state":"OTH"}`, "03-14T09:26:53 ICMP A>B"},
		{"#fields\tts\tid.orig_h\tid.orig_p\tid.resp_h\tid.resp_p\tproto\thistory\n1773480413.0\t$A\t443\t$B\t40112\ttcp\tH",
			"line 2 asked: direction"},
		{at + "src=$A spt=443 dst=$B dpt=40112 proto=tcp history=H", asked},
		{"1773480413.0\tC1\t$A\t40112\t$B\t22\ttcp\t-\t-\t-\t-\tOTH\t-\t-\t0\tH\t1\t44", asked},
		{eve + `"src_port":8080,"dest_port":1063,"flow":{"src_ip":"$B","dest_ip":"$A"}}`, asked},
		{eve + `"src_port":80,"dest_port":40112}`, asked},
		{eve + `"src_port":80,"dest_port":40112,"flow":{"src_ip":"$A"}}`, "03-14T09:26:53 TCP A:80>B:40112"},
	})
}

// Promise: without flags, the border alone never makes an attack of a server's answer.
func TestAnswersWithoutFlags(t *testing.T) {
	const (
		request, answer = at + "TCP $B:40112 > $A:22\n", at + "TCP $A:22 > $B:40112\n"
		query, reply    = at + "UDP $B:4000 -> $A:123\n", at + "UDP $A:123 -> $B:4000 x90\n"
		inbound         = "03-14T09:26:53 TCP B:40112>A:22"
		reflected       = "03-14T09:26:53 UDP A:123>B:4000 x90"
	)
	check(t, desk, [][2]string{
		{request + answer, inbound + " ?a"},
		{answer + request, inbound + " ?a"},
		{request + answer + "#! direction $B -> $A", inbound},
		{answer, "line 1 asked: direction"},
		{"proto,src,sport,dst,dport\ntcp,$A,3389,$B,50000", "line 2 asked: direction"},
		{at + "TCP $A:8000 -> $B:10001", "03-14T09:26:53 TCP A:8000>B:10001"},
		{"observed 2026-03-14T09:26:53.000Z TCP $A:22 -> $B:40112", "03-14T09:26:53 TCP A:22>B:40112"},
		{at + "TCP $A:22 -> $B:40112", "03-14T09:26:53 TCP A:22>B:40112"},
		{at + "TCP $B:40112 -> $A:22\n" + at + "TCP $A:22 -> $B:40112", "line 2 asked: direction"},
		{reply, reflected},
		{query + reply, "line 2 asked: direction"},
		{reply + query, "line 1 asked: direction"},
		{query + reply + "#! direction $A -> $B", reflected},
		{"UDP $B:5060 -> $A:5060\nUDP $A:5060 -> $B:5060", "line 2 asked: direction"},
		{"UDP $A:5060 -> $B:5060\nUDP $B:5060 -> $A:5060", undated + "UDP A:5060>B:5060 ?t"},
	})
}

// Promise: a connection that a firewall logs at its start and at its end is one row.
func TestStartAndEndOfConnection(t *testing.T) {
	const (
		built = at + "%ASA-6-302013: Built outbound TCP connection 7 for outside:$B/22 ($B/22) to inside:10.0.0.5/5000 ($A/40112)\n"
		ended = at + "%ASA-6-302014: Teardown TCP connection "
		ends  = " for outside:$B/22 to inside:10.0.0.5/5000 duration 0:00:30 bytes 9\n"
	)
	check(t, desk, [][2]string{
		{built + ended + "7" + ends, ssh + " | unused 10.0.0.5"},
		{ended + "7" + ends + built, ssh + " | unused 10.0.0.5"},
		{built + ended + "8" + ends, "line 2 asked: direction"},
		{built + ended + "7 for outside:$D/22 to inside:10.0.0.5/5000", "line 2 asked: direction"},
	})
}

// Promise: what a line says about its ends and its count is used or named.
func TestNothingIsLostSilently(t *testing.T) {
	const repeated = ": message repeated 4 times: [ "
	check(t, desk, [][2]string{
		{`{"timestamp":"` + at + `","agent":{"ip":"$B"},"rule":{"level":5},"data":{"srcip":"$A"}}`, "03-14T09:26:53 A>* | unused B"},
		{at + "IP $A.40112 > gate.ssh: Flags [S]\n" + at + "IP gate.ssh > $A.40112: Flags [S.]", "03-14T09:26:53 TCP A:40112>*:22 | unused gate"},
		{at + "from $A to mx.example:25", "03-14T09:26:53 A>*:25 | unused mx.example"},
		{at + "$A -> build.24", "03-14T09:26:53 A>* | unused build.24"},
		{at + "h sshd[7]" + repeated + "Failed password for git from $A port 40112 ssh2]", "03-14T09:26:53 A:40112>* x4"},
		{at + "h sshd[7]: Invalid user x" + repeated + " from $A", "03-14T09:26:53 A>*"},
		{at + "IN= OUT=eth0 SRC=$A DST=$B\nPROTO=ICMP TYPE=3 CODE=1 [SRC=$B DST=$A\nPROTO=UDP SPT=7 DPT=9 ]", "line 1 asked: direction"},
	})
}

// Promise: one choice of fields serves a proxy's log, whatever its clients have written.
func TestForwardedRequests(t *testing.T) {
	const start = `10.0.0.5 - - [14/Mar/2026:09:26:53 +0000] "GET /`
	check(t, desk, [][2]string{
		{start + `" 200 5 "-" "curl" "$A"` + "\n" + start + `a/b" 404 5 "-" "X Chrome/99.0.0.0" "$C"` + "\n#! map source=3,time=2",
			"03-14T09:26:53 A>* | 03-14T09:26:53 C>*"},
		{start + `" 200 5 "-" "curl" "$C, $A"` + "\n#! map source=4,time=2", "03-14T09:26:53 A>*"},
	})
}

// Promise: what a report says around its record neither adds a row nor hides one.
func TestReportsAroundARecord(t *testing.T) {
	check(t, desk, [][2]string{
		{"2026 Mar 14 09:26:53 (web) $B->/var/log/secure\nMar 14 09:26:53Z web sshd[7]: Invalid user x from $A port 40112",
			"03-14T09:26:53 A:40112>* | unused B"},
		{"IP: $A\n\n" + at + "\nup to\n2026-03-14 09:40:00Z\n#! use 2026-03-14 09:26:53 Z", "03-14T09:26:53/03-14T09:40:00 A>* ?r"},
		{"IP: $A\n\n" + at + "\nup to\n2026-03-14 09:40:00Z", "line 1 asked: time elsewhere"},
		{"MIME-Version: 1.0\n\n" + sshLine + "It sent:\n\nContent-Transfer-Encoding: base64\n\nYour parcel waits, look here!", ssh},
		{"MIME-Version: 1.0\n\n" + sshLine + "It sent:\n\nContent-Transfer-Encoding: base64\n\nMjAy\nN!!!", "line 1 refused: mail"},
	})
	const dump = `['{"data": {"oids": "1.3.6.1"}, "src_ip": "$A", "dest_port": "161"}\n']`
	if list := Offers(desk, expand.Replace(dump)); len(list) != 1 || list[0].Rows[0].Target != "" {
		t.Errorf("%+v, want no object of SNMP as the target", list)
	}
}
