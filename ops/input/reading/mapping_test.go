package reading

import (
	"strings"
	"testing"

	"example.org/hotline/ops/input/reading/assign"
)

const askedFields = "line 1 asked: fields"

// Promise: a record of a known format gives its row without a caution, whatever other addresses,
// numbers and times it has.
func TestKnownFormats(t *testing.T) {
	const (
		pf    = "9,,,1000000200,em1,match,block,in,"
		pan   = ",x,1,2026/03/14 09:26:53,$A,$B,0.0.0.0,0.0.0.0,\"a,b\",,,ssh,v,in,out,e1,e2,log,2026/03/14 09:27:00,7,1,40112,22,0,0,0x0,tcp,deny"
		tuple = `"1773480413,$A,$B,40112,22,T,I,D"`
		eve   = `{"timestamp":"2026-03-14T09:26:53Z","event_type":"alert","src_ip":"$A","src_port":40112,"dest_ip":"$B","dest_port":22,"proto":"TCP"`
	)
	for _, text := range []string{
		at + "gw filterlog: " + pf + "4,0x0,,50,7,0,DF,6,tcp,60,$A,$B,40112,22,0,S,1,,512,,mss",
		"CEF:0|V|P|3.1.0.7000.0|1|from $D|5|rt=1773480413000 origin=$C msg=a b src\\=$D src=$A spt=40112 dst=$B dpt=22 proto=6",
		"LEEF:2.0|V|P|1.2.3.4|7|^|devTime=Mar 14 2026 09:26:53 UTC^identSrc=$C^src=$A^srcPort=40112^dst=$B^dstPort=22^proto=TCP",
		at + `gw [origin:"$C"; ifdir:"inbound"; src:"$A"; s_port:"40112"; dst:"$B"; service:"22"; proto:"6"]`,
		"timestamp=1773484013 eventtime=1773480413 logid=1 srcip=$A srcport=40112 dstip=$B dstport=22 proto=6",
		"1,2026/03/14 09:27:00,1,TRAFFIC" + pan + "\n#! zone UTC",
		"2 1 eni-1 $A $B 40112 22 6 1 40 1773480413 1773480413 REJECT OK",
		`{"records":[{"time":"2026-03-14T10:00:00Z","properties":{"flows":[{"flows":[{"flowTuples":[` + tuple + `]}]}]}}]}`,
		`{"jsonPayload":{"connection":{"src_ip":"$A","src_port":40112,"dest_ip":"$B","dest_port":22,"protocol":6},` +
			`"start_time":"` + at + `"},"timestamp":"2026-03-14T10:00:00Z"}`,
		`{"timestamp":"` + at + `","agent":{"ip":"$C"},"rule":{"level":5,"count":9},` +
			`"data":{"srcip":"$A","srcport":"40112","dstip":"$B","dstport":"22","protocol":"TCP"}}`,
		"Mar 14 11:00:00 $C suricata[7]: " + eve + `,"dns":{"answers":[{"rdata":"$C"},{"rdata":"$D"}]}}`,
		"timestamp,source,message\n" + at + ",$C,IN=eth0 OUT= SRC=$A DST=$B PROTO=TCP SPT=40112 DPT=22",
	} {
		check(t, desk, [][2]string{{text, ssh}})
		if read, err := Read(desk, expand.Replace(text)); err == nil && len(read.Fields)+len(read.Skipped) > 0 {
			t.Errorf("%s: cautions about %v and %v", text, read.Fields, read.Skipped)
		}
	}
	check(t, desk, [][2]string{
		{pf + "6,0x00,0x0,60,UDP,17,40,2001:db8:a::7,2001:db8:b::9,40112,53,40", undated + "UDP [2001:db8:a::7]:40112>[2001:db8:b::9]:53 ?t"},
		{pf + "4,0x0,,50,7,0,DF,1,icmp,60,$A,$B,reply,1,2", "line 1 asked: direction"},
		{"1,2026/03/14 09:27:00,1,THREAT" + pan + `,"",x(1),any,high,server-to-client`, "line 1 asked: direction"},
		{"2 1 eni-1 $A $B 22 40112 6 1 40 1773480413 1773480413 ACCEPT OK", "line 1 asked: direction"},
		{"date,time,sIp,sPort,cIp,csMethod\n2026-03-14,09:26:53,$B,443,$A,GET", "03-14T09:26:53 A>B:443 ?z"},
		{at + "sshd[7]: Invalid user IN= OUT= SRC=$C DST=$D from $A port 40112", "03-14T09:26:53 A:40112>*"},
	})
}

// Promise: in an unknown format, a second candidate for a role is asked about.
func TestOnlyOneReadingIsTaken(t *testing.T) {
	for _, text := range []string{
		"source=$C src_ip=$A dst_ip=$B", "src=$A dst=$B real_client=$C", "origin=$A dst=$B", `source=$C msg="login from $A"`, "host=$A n=1", "source: $C\nsrc_ip: $A",
		"Gateway: $C", "local_ip=$A n=1", "src=$A local_ip=$B",
		"login of src=$C dst=$B from $A", `{"client_ip":"$A, $C"}`, `{"a":{"ip":"$A"},"b":{"ip":"$B"}}`,
		`{"src":"$A","time":1773480413,"timestamp":1773484013}`, `{"src":"$A","expires":"2026-03-01T00:00:00Z"}`,
		at + "mail: greeting from $A: HELLO $B", at + "relay $B:25 $A:40112", at + "ban $A 600", "7,1000000103,drop,in,$A,x",
		`{"date":"2026-03-14","hms":"09:26:53","src":"$A"}`, at + "$A GET dst=$B",
		`$C - - [14/Mar/2026:09:26:53 +0000] "GET /" 200 5 "-" "curl" "$A"`,
		at + "ban from $A ends 2026-03-15 10:00:00Z",
	} {
		check(t, desk, [][2]string{{text, askedFields}})
	}
	check(t, desk, [][2]string{
		{`{"list":[{"src":"$A","dst":"$B"},{"src":"$C","dst":"$B"}],"time":1773480413,"file":{"time":1000000000}}`,
			"03-14T09:26:53 A>B | 03-14T09:26:53 C>B"},
		{`[x@2636.1.1.1 src="$A" protocol="HTTP/1.1"]`, undated + "A>* ?t"},
		{"See https://a.example/2019/08/21/\n$A -> ::ffff:$B:21", undated + "A>B:21 ?t"},
		{"Seen " + at + "\n$A -> $B", "line 2 asked: time elsewhere"},
		{"Seen " + at + "\n$A -> $B\n#! use 2026-03-14 09:26:53 Z", "03-14T09:26:53 A>B"},
		{"Seen " + at + "\n$A -> $B\n#! ignore 2026-03-14 09:26:53 Z", undated + "A>B ?t"},
		{"14 Mar 26 09:26 UTC $A -> $B", undated + "A>B ?t | unread 14 Mar 26"},
		{"26/03/14 09:26:53 login from $A", undated + "A>* ?t | unread 26/03/14"},
		{at + "app: sent an error to $A", "line 1 asked: direction"},
		{at + "login from $A, retry count 3", "03-14T09:26:53 A>*"},
		{"260314 09:26:53 login from $A", undated + "A>* ?t | unread 260314"},
	})
}

// Promise: a mapping serves all records like its own and no others, and one that does not fit is
// refused.
func TestMappings(t *testing.T) {
	const table = "when_x,a,b,p\n" + at + ",$B,$A,22\n" + at + ",$D,$C,22\n#! map "
	check(t, desk, [][2]string{
		{table + "source=b,target=a,target-port=p,time=when_x", "03-14T09:26:53 A>B:22 | 03-14T09:26:53 C>D:22"},
		{table + "source=b,target=typo,time=when_x", "line 0 refused: mapping"},
		{table + "source=b,target=a", "line 2 refused: mapping"},
		{table + "source=b,target=b", "line 4 refused: mapping"},
		{table + "sauce=b", "line 4 refused: mapping"},
		{table + "source=b,target=p", "line 2 refused: unreadable"},
		{at + "source=$C src_ip=$A src_port=40112 dst=$B dpt=22 proto=6\n#! map source=src_ip,target=dst", ssh},
		{"Far: $A\nNear: $B\nFar: $C\nNear: $B\n#! map source=Far,target=Near", undated + "A>B ?t | " + undated + "C>B ?t"},
		{at + "src=$B spt=22 dst=$A\n#! map source=dst,target=src", "03-14T09:26:53 A>B"},
		{at + "accept $B $A\n" + at + "dial $A $B\n#! map source=4,target=3,time=1", "line 2 asked: fields"},
		{`{"note":"relay $B $A"}` + "\n#! map source=note.3,target=note.2", undated + "A>B ?t"},
	})
}

// Promise: a desk remembers the roles of named fields for the same names, and never of positions.
func TestMemory(t *testing.T) {
	memory := Memory(t.TempDir())
	for text, roles := range map[string]assign.Assignment{
		"near=$B far=$A rule=x": {"source": "far", "target": "near"}, "x,y,$B,$A,7": {"source": "4", "target": "3"},
	} {
		read, err := Read(desk, expand.Replace(text))
		if err != nil || read.Unassigned == nil {
			t.Fatalf("%s: no question, %v", text, err)
		}
		check(t, desk, [][2]string{{memory.Correct(desk, expand.Replace(text), read.Unassigned.Answer(roles)), undated + "A>B ?t"}})
	}
	for text, want := range map[string]string{
		"far=$C near=$D rule=y": undated + "C>D ?t", "far=$C near=$D product=y": askedFields, "x,y,$B,$A,7": askedFields,
	} {
		check(t, desk, [][2]string{{memory.Complete(desk, expand.Replace(text)), want}})
	}
}

// BenchmarkMebibyte reads the largest texts that a desk takes, as short lines and as long ones.
func BenchmarkMebibyte(b *testing.B) {
	for _, part := range []string{"a ", "a,", "$A ", "1:11 ", "a=1 ", "Mar 1 ", `"a" `, "src ", "UTC+1 ", "::1 ", "[.] ", "tlp: ", "a: ", "/a 1 ",
		at + "IN=a OUT= SRC=$A DST=$B PROTO=TCP SPT=40112 DPT=22 SYN ", at + "login from $A port 40112 ", `{"src":"$A","a":[1]} `} {
		part = expand.Replace(part)
		for name, line := range map[string]string{"short": strings.Repeat(part, 1+12/len(part)),
			"long": expand.Replace("$A -> $B ") + strings.Repeat(part, 60_000/len(part))} {
			text := strings.Repeat(line+"\n", 1<<20/(len(line)+1))
			b.Run(name+"/"+part[max(len(part)-12, 0):], func(b *testing.B) {
				for b.Loop() {
					_, _ = Read(desk, text)
				}
			})
		}
	}
}

// Promise: a question offers each field for what it can be, and a refusal names what is missing.
func TestQuestionsLeadToAnAnswer(t *testing.T) {
	const epoch = "1773480413: client from $A on port 8883"
	if _, err := Read(desk, expand.Replace(epoch+"\n#! map source=4")); err == nil || !strings.Contains(err.Error(), "time=? [1 = 1773480413]") {
		t.Errorf("%v, want the field that may be the time", err)
	}
	read, err := Read(desk, expand.Replace(strings.Repeat("size=500 ", 30)+"gateway=$A"))
	if err != nil {
		t.Fatal(err)
	}
	if list := read.Unassigned.String(); len(list) > 200 || !strings.HasPrefix(list, "gateway = ") || !strings.HasSuffix(list, " = 500, …") {
		t.Errorf("%s, want the address, whole fields and an ellipsis", list)
	}
}

// Promise: no second time, port or server of a line is dropped without a word.
func TestNothingIsDroppedSilently(t *testing.T) {
	const line = "Mar 14 09:26:53 gw src=$A dst=$B date=2026-03-14 time="
	check(t, desk, [][2]string{
		{line + "12:26:53", askedFields},
		{line + "12:26:53\n#! map source=src,target=dst", "line 1 refused: mapping"},
		{line + "12:26:53\n#! map source=src,target=dst,time=header", "03-14T09:26:53 A>B ?z"},
		{line + "12:26:53\n#! map source=src,target=dst,time=time", "03-14T12:26:53 A>B ?z"},
		{line + "12:26:53 tz=+0300", "03-14T09:26:53 A>B"},
		{line + "09:26:52", "03-14T09:26:52 A>B ?z"},
		{at + "psad: scan detected: $A -> $B udp: [53] udp pkts: 4", "03-14T09:26:53 UDP A>B:53"},
		{at + "psad: scan detected: $A -> $B udp: [53-69] udp pkts: 4", "03-14T09:26:53 UDP A>B | unused 53-69"},
		{at + "probe $A -> $B tcp (23)", "03-14T09:26:53 TCP A>B | unused 23"},
		{at + "[error] 7#7: *5 NAXSI_FMT: ip=$A&server=$B&uri=/, client: $A, server: www", "03-14T09:26:53 A>* | unused B"},
	})
}

// Promise: the fields of XML go by their names, and a mapping with numbers gives no row.
func TestMappingOfXML(t *testing.T) {
	const line = "<a><t>2026-03-14T09:26:53Z</t><x>$A</x><y>$B</y></a>\n#! map "
	check(t, desk, [][2]string{
		{line + "source=10,target=15,time=5", askedFields},
		{line + "source=x,target=y,time=t", "03-14T09:26:53 A>B"},
	})
}
