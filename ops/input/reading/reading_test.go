package reading

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading/correction"
	"example.org/hotline/ops/input/reading/values"
)

func isOurs(a netip.Addr) bool {
	return netip.MustParsePrefix("198.51.100.0/24").Contains(a) || netip.MustParsePrefix("2001:db8:a::/48").Contains(a)
}

var desk = Context{Now: time.Date(2026, 3, 20, 12, 0, 0, 5e8, time.UTC), IsSource: isOurs}

// In the tables below, $A and $C are ours, and $B and $D another party's.
var (
	expand   = strings.NewReplacer("$A", "198.51.100.7", "$C", "198.51.100.8", "$B", "203.0.113.9", "$D", "203.0.113.10")
	contract = strings.NewReplacer("198.51.100.7", "A", "198.51.100.8", "C", "203.0.113.9", "B", "203.0.113.10", "D",
		"observed ", "", "2026-", "", ".000Z", "", " -> ", ">")
	causes = []string{"unreadable", "day or month", "direction", "zone", "period", "end", "cells", "mail", "parts", "rows", "date",
		"time elsewhere", "mapping", "port", "in mail", "called", "count"}
)

// summary returns the rows of a text in short. A letter after "?" stands for each guess.
func summary(c Context, text string) string {
	read, err := Read(c, expand.Replace(text))
	if wrong, ok := errors.AsType[*values.Problem](err); ok {
		return fmt.Sprintf("line %d refused: %s", wrong.Line, causes[wrong.Cause])
	} else if q := read.Unassigned; q != nil {
		return fmt.Sprintf("line %d asked: fields", q.Line)
	} else if row := read.FirstOpen(); row != nil {
		return fmt.Sprintf("line %d asked: %s", row.Line, causes[row.Open.Cause])
	}
	var parts []string
	for _, row := range read.Rows {
		marks := ""
		for i, letter := range "rpzdt a" {
			if row.Guessed&(1<<i) != 0 && letter != ' ' {
				marks += string(letter)
			}
		}
		parts = append(parts, strings.TrimSuffix(row.TrafficRow.String()+" ?"+marks, " ?"))
	}
	for _, p := range Unread(read) {
		parts = append(parts, "unread "+p.Text)
	}
	if read.Label != 0 || read.Status != "" {
		parts = append(parts, strings.TrimSpace(strings.Repeat(read.Label.String(), min(int(read.Label), 1))+" "+read.Status))
	}
	if len(read.Unused) > 0 {
		parts = append(parts, "unused "+strings.Join(read.Unused, ", "))
	}
	return contract.Replace(strings.Join(parts, " | "))
}

func check(t *testing.T, c Context, cases [][2]string) {
	t.Helper()
	for _, x := range cases {
		if got := summary(c, x[0]); withoutOtherAddresses(got, x[1]) != x[1] {
			t.Errorf("%s\n got %s\nwant %s", x[0], got, x[1])
		}
	}
}

// withoutOtherAddresses removes from a summary the unused addresses that want does not name. Most
// formats have a device's own, and TestNoAddressIsDroppedSilently defends that all are named.
func withoutOtherAddresses(got, want string) string {
	rows, unused, _ := strings.Cut(got, "unused ")
	_, wanted, _ := strings.Cut(want, "unused ")
	rest := slices.DeleteFunc(strings.Split(unused, ", "), func(text string) bool {
		_, err := netip.ParseAddr(expand.Replace("$" + text))
		if err != nil {
			_, err = netip.ParseAddr(text)
		}
		return text == "" || err == nil && !slices.Contains(strings.Split(wanted, ", "), text)
	})
	if len(rest) == 0 {
		return strings.TrimSuffix(rows, " | ")
	}
	return rows + "unused " + strings.Join(rest, ", ")
}

const (
	at      = "2026-03-14 09:26:53Z "
	ssh     = "03-14T09:26:53 TCP A:40112>B:22"
	undated = "03-20T12:00:00 "
)

// Promise: a victim never becomes the attacker. Where the text leaves the roles open, the row says
// that they were guessed, or a person is asked.
func TestRoles(t *testing.T) {
	check(t, desk, [][2]string{
		{at + "on $B port 22 from $A port 40112", "03-14T09:26:53 A:40112>B:22"},
		{at + "$B, $D", "03-14T09:26:53 *>B ?r | 03-14T09:26:53 *>D ?r"},
		{at + "TCP $B:443 $D:80", "03-14T09:26:53 TCP *>B:443 ?r | 03-14T09:26:53 TCP *>D:80 ?r"},
		{at + "TCP $B:40112 $D:80", "line 1 asked: direction"},
		{at + "$B $A", "line 1 asked: direction"},
		{at + "TCP $B:22 $A:40112", ssh + " ?r"},
		{at + "$A <-> $B", "line 1 asked: direction"},
		{at + "$A -> $C -> $B", "line 1 asked: direction"},
		{at + "$B -> $A", "03-14T09:26:53 B>A ?a"},
		{at + "$B was attacked by $A", "line 1 asked: fields"},
		{at + "$A was attacked by $B", "line 1 asked: fields"},
		{at + "$A attacked $B and $D", "03-14T09:26:53 A>B ?r | 03-14T09:26:53 A>D ?r"},
		{at + "$B (victim), $A (attacker)", "03-14T09:26:53 A>B"},
		{at + "sshd[7]: Invalid user $D from $A port 40112", "03-14T09:26:53 A:40112>*"},
		{at + "login failed, peer $B", "line 1 asked: direction"},
		{"> $A\n>> $B", undated + "A>* ?rt | " + undated + "*>B ?rt"},
		{"Targets:\n$C\n\nSources:\n- $A", undated + "*>C ?ta | " + undated + "A>* ?t"},
		{at + "tcp src=$A dst=$B sport=40112 dport=22 src=$B dst=$A sport=22 dport=40112", ssh},
		{"#1 $A -> $B\n#2 $C -> $B\n# not $D", undated + "A>B ?t | " + undated + "C>B ?t | unused D"},
		{at + "TCP $B:22 > $A:40112\n" + at + "TCP $A:40112 > $B:22", ssh},
		{at + "$A -> 203.0.113.x:22", "03-14T09:26:53 A>*:22"},
		{"$A, $C -> $B, $D", "line 1 refused: unreadable"},
		{"198.51.100.7-198.51.100.20", "line 1 refused: unreadable"},
		{"$A -> 203.0.113", "line 1 refused: unreadable"},
		{"scan from 198.51.100 to $B", "line 1 refused: unreadable"},
		{"$A\n198.51.100", "line 2 refused: unreadable"},
	})
	check(t, Context{Now: desk.Now}, [][2]string{
		{at + "TCP $A 40112 $B 22", ssh + " ?r"},
		{at + "$B, $D", "line 1 asked: direction"},
	})
}

// Promise: a number is a port, a count or a year only where the text shows it.
func TestNumbers(t *testing.T) {
	check(t, desk, [][2]string{
		{"Time\tSource IP\tPort\tDestination IP\tPort\n" + at + "\t$A\t40112\t$B\t22", "03-14T09:26:53 A:40112>B:22"},
		{at + " $A 40112 ->  $B  22 1400 TCP", ssh + " | unused 1400"},
		{"$A -> $B Fri Mar 14 09:26:53 2025", "2025-03-14T09:26:53 A>B ?z"},
		{at + "$A -> $B 1400 bytes", "03-14T09:26:53 A>B"},
		{at + "$A -> $B 1400", "03-14T09:26:53 A>B:1400 ?p"},
		{at + "$A -> $B 17 times", "03-14T09:26:53 A>B x17"},
		{at + "$A -> $B:22 12,345 attempts", "03-14T09:26:53 A>B:22 x12345"},
		{at + "$A -> $B ports 22, 23, 80", "03-14T09:26:53 A>B:22 | unused 23, 80"},
		{at + "$A -> $B port 20-25", "03-14T09:26:53 A>B | unused 20-25"},
		{"Time,Source,Target,Port,Port\n" + at + ",$A,$B,40112,22", "03-14T09:26:53 A:40112>B:22"},
		{at + "from $A on port 22", "03-14T09:26:53 A>*:22"},
		{at + "ICMP $A:8 -> $B:0", "03-14T09:26:53 ICMP A>B"},
		{at + "2001:0db8:000a:0000:0000:0000:0000:0007:40112 -> 2001:0db8:000b:0000:0000:0000:0000:0009:22",
			"03-14T09:26:53 [2001:db8:a::7]:40112>[2001:db8:b::9]:22"},
		{at + "2001:db8:a::7:40112 -> 2001:db8:b::9:22", "line 1 refused: unreadable"},
		{at + "TCP 2001:db..:a::7.40112 -> $B:22", "line 1 refused: unreadable"},
	})
}

// Promise: a time is read with the day and the zone that the text gives anywhere.
func TestTimes(t *testing.T) {
	const ends = " $A -> $B"
	check(t, desk, [][2]string{
		{"2026-03-14 16:00-17:00" + ends, "03-14T16:00:00/03-14T17:00:00 A>B ?z"},
		{"2026-03-14 09:10 - 09:42 +0300" + ends, "03-14T06:10:00/03-14T06:42:00 A>B"},
		{"2026-03-14 23:50 to 00:10 UTC" + ends, "03-14T23:50:00/03-15T00:10:00 A>B"},
		{"2026-03-14 04:00-05:00" + ends, "line 1 refused: period"},
		{"2026-03-14 09:40 - 09:10" + ends, "line 1 refused: end"},
		{"2026-03-14 09:40 - 2026-03-13 09:50" + ends, "line 1 refused: end"},
		{"2026-03-14 09:26:53 +1500" + ends, "line 1 refused: zone"},
		{"2026-03-14 09:26:53 IST" + ends, "line 1 asked: zone"},
		{"2026-03-14 17:26:53 CST (UTC+8)" + ends, "03-14T09:26:53 A>B"},
		{"2026-03-14" + ends, "03-14T00:00:00/03-14T23:59:59 A>B ?z"},
		{"03/04/2026 09:26:53Z" + ends, "line 1 asked: day or month"},
		{"03/04/2026 09:26:53Z" + ends + "\n03/14/2026 09:26:53Z" + ends, "03-04T09:26:53 A>B | 03-14T09:26:53 A>B"},
		{"Date,Start,End,Source,Target\n2026-03-14,09:10,09:40,$A,$B", "03-14T09:10:00/03-14T09:40:00 A>B ?z"},
		{"Time (UTC+8),Source,Target\n2026-03-14 17:26:53,$A,$B", "03-14T09:26:53 A>B"},
		{"time_jst,src,dst\n2026-03-14 18:26:53,$A,$B", "03-14T09:26:53 A>B"},
		{"Day,Hour,Source,Target\n2026-03-14,09:26:53,$A,$B", "03-14T09:26:53 A>B ?z"},
		{"14.03.2026 10:26 Uhr MEZ" + ends, "03-14T09:26:00 A>B"},
		{"date,time,tz,srcip,dstip\n2026-03-14,12:26:53,+0300,$A,$B", "03-14T09:26:53 A>B"},
		{"Log date,Time,Source,Target\n2026-03-14,09:26:53,$A,$B", "03-14T09:26:53 A>B ?z"},
		{"Logged,Time,Source,Target\n2026-03-14,09:26:53,$A,$B", "03-14T09:26:53 A>B ?z"},
		{"2026-03-14 10:26:53" + ends + "\nAll times are Europe/Berlin.", "03-14T09:26:53 A>B"},
		{"Times are in Pacific Time.\n2026-03-14 10:26:53" + ends, "line 2 asked: zone"},
		{"This is what we saw on 14 March 2026:\n09:26:53Z" + ends, "line 2 asked: time elsewhere"},
		{"From: desk@cert.example\nDate: Sat, 14 Mar 2026 12:00:00 +0100\n\n09:26:53" + ends, "03-14T09:26:53 A>B ?zd"},
		{at + "gw: SRC=$A DST=$B\n$C -> $B", "03-14T09:26:53 A>B | 03-14T09:26:53 C>B ?t"},
		{"$C -> $B\n" + at + ends, "03-14T09:26:53 C>B ?t | 03-14T09:26:53 A>B"},
	})
}

// Promise: a label or a status anywhere in the text is never lost.
func TestMarks(t *testing.T) {
	check(t, desk, [][2]string{
		{"TLP:RED\nTime,Source,Target\n" + at + ",$A,$B", "03-14T09:26:53 A>B | TLP:RED"},
		{"\ufefftype,first,source,target,value,status,tlp,from\nobservation," + at + ",$A,$B,,EXERCISE,TLP:RED,XB\n" +
			"indicator,,,,$C,EXERCISE,TLP:RED,XB", "03-14T09:26:53 A>B | TLP:RED EXERCISE | unused C"},
		{"Subject: [TLP:AMBER+STRICT] EXERCISE\n\n" + at + "$A -> $B", "03-14T09:26:53 A>B | TLP:AMBER+STRICT EXERCISE"},
		{"Time,Source,Target,Note\n" + at + ",$A,$B,EXERCISE", "03-14T09:26:53 A>B | EXERCISE"},
		{"time,src,status\n" + at + ",$A,404", "03-14T09:26:53 A>*"},
		{at + "sshd[7]: Invalid user TEST from $A port 40112", "03-14T09:26:53 A:40112>*"},
	})
}

// Promise: whole lines of logs and whole mails are read as they are.
func TestLogs(t *testing.T) {
	check(t, desk, [][2]string{
		{"<134>Mar 14 10:26:59 192.0.2.1 Mar 14 2026 09:26:53 UTC: %ASA-6-302013: Built outbound TCP connection 77 for " +
			"outside:$B/22 ($B/22) to inside:$A/40112 (192.0.2.5/1025)", ssh + " | unused 192.0.2.5"},
		{at + "%ASA-6-302014: Teardown TCP connection 77 for outside:$B/22 to inside:$A/40112 duration 0:00:30 bytes 0",
			ssh + " ?r"},
		{at + "%ASA-6-106100: access-list out denied tcp inside/$A(40112) -> outside/$B(22) hit-cnt 1 first hit", ssh + " x1"},
		{at + "%ASA-2-106001: Inbound TCP connection denied from $A/40112 to $B/22 flags SYN on interface outside", ssh},
		{at + "kernel: SRC=$A DST=$B PROTO=ICMP TYPE=3 CODE=3 [SRC=$B DST=$A PROTO=UDP SPT=53 DPT=40112 ]\n#! direction $A -> $B",
			"03-14T09:26:53 ICMP A>B"},
		{at + "sshd[7]: Connection from $A port 40112 on $B port 22 rdomain \"\"", "03-14T09:26:53 A:40112>B:22"},
		{at + "sshd[7]: Connection closed by authenticating user git $A port 40112 [preauth]", "03-14T09:26:53 A:40112>*"},
		{at + "sshd[7]: pam_unix(sshd:auth): authentication failure; logname= uid=0 ruser= rhost=$A  user=root",
			"03-14T09:26:53 A>*"},
		{`$A - - [14/Mar/2026:10:26:53 +0100] "GET /?src=$D HTTP/1.1" 404 153 "-" "Chrome/120.0.0.0"`,
			"03-14T09:26:53 A>*"},
		{"time                     protocol src_ip src_port     dest_ip dest_port\n----------\n" +
			"Sat Mar 14 09:26:53 2026 TCP $A 40112 =>  $B 22", ssh + " ?z"},
		{"proto dst_port dst_ip src_ip first_seen\nTCP 22 $B $A 1773480413", "03-14T09:26:53 TCP A>B:22"},
		{"Source   Target   Port   Note\n$A            22", "line 2 refused: cells"},
		{"Dear colleagues,\n\nyour host $A attacked us. Our relay $D is fine.\n\nSource IP: $A\nSource port: 40112\n" +
			"Target: $B\nPort: 22\nProtocol: tcp\nTime: " + at + "\n\nRegards,\nthe desk, +1 555 0100", ssh + " | unused D"},
		{"<134>" + at + "gw filterlog[7]: 5,,,1,em0,match,block,in,4,0x0,,64,1,0,none,6,tcp,40,$A,$B,40112,22,0,S", ssh},
		{at + "gw scan[7]: Connect from host: $A/$A to TCP port: 22", "03-14T09:26:53 TCP A>*:22"},
		{"Rough time (UTC), IP, Why\n2026-03-14 09:10 ~ 2026-03-14 09:40 (UTC), $A, logins", "03-14T09:10:00/03-14T09:40:00 A>* ?r"},
		{"dateTime      srcIp:srcPort    dstIp:dstPort   protocol flags  bytes\n" +
			"2026.03.14 10:26:53 CET   $A:40112    $B:22   TCP   ---    42", ssh},
		{"#Fields: date time s-ip cs-method cs-uri-stem cs-uri-query s-port cs-username c-ip sc-status sc-bytes time-taken\n" +
			"2026-03-14 09:26:53 $B GET / - 443 - $A 404 0 15", "03-14T09:26:53 A>B:443"},
		{"1,2026/03/14 09:26:53,0001,TRAFFIC,drop,$A,$B,0.0.0.0,0.0.0.0,rule,tcp", "line 1 asked: fields"},
		{at + "id=firewall src=$A:40112:X0 dst=$B:22:X1 proto=tcp/ssh", ssh},
		{"\x1b[31mMar 14 09:26:53\x1b[0m $A -> $B", "03-14T09:26:53 A>B ?z"},
		{"Time,Source,Count\n" + at + ",$A,12\nTotal,,12", "03-14T09:26:53 A>* x12"},
		{`{"source": {"ip": "$A", "port": 40112}, "destination": {"ip": "$B"},}`, "line 1 refused: unreadable"},
		{"Hello,\nwe see attacks from $A against $B.\nThanks", undated + "A>B ?t"},
	})
}

// Promise: a correction changes only the rows that it names, and settles what was asked.
func TestCorrections(t *testing.T) {
	text := expand.Replace("03/04/2026 09:26:53 IST $B $A\n" + at + "$C -> $D\n" + at + "$C -> $D")
	read, err := Read(desk, text)
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range [][2]string{
		{read.Rows[0].Swap(), "line 1 asked: day or month"},
		{correction.MonthFirst, "line 1 asked: zone"},
		{correction.SetZone("+05:30"), "03-04T03:56:53 A>B | 03-14T09:26:53 C>D | 03-14T09:26:53 C>D"},
		{read.Rows[1].Drop(), "03-04T03:56:53 A>B | 03-14T09:26:53 C>D"},
		{read.Rows[0].Confirm(), "03-04T03:56:53 B>A | 03-14T09:26:53 C>D"},
		{"#! swop", "line 9 refused: unreadable"},
	} {
		text = correction.Correct(text, step[0])
		check(t, desk, [][2]string{{text, step[1]}})
	}
}

// Promise: the columns, fields and lines that gave nothing are named.
func TestUnusedPartsAreNamed(t *testing.T) {
	read, err := Read(desk, expand.Replace("Hello\nsrc,rule\n$A,7\nIN=eth1 SRC=$A LEN=40\nBye"))
	if got := fmt.Sprint(read.Fields, read.Skipped); err != nil || got != "[rule] [1 5]" {
		t.Errorf("%s, %v", got, err)
	}
}

// Promise: whichever reading a person confirms, each address of the text is in a row or is named.
func TestNoAddressIsDroppedSilently(t *testing.T) {
	for _, text := range []string{"$B is flooded by $A and $C", "$A and $C attack $B and $D", "host=$B peer=$A other=$C",
		"Mar 14 09:26:53 $B sshd[7]: Invalid user $D from $A port 40112"} {
		text = expand.Replace(text)
		readings := []string{text}
		for _, offer := range Offers(desk, text) {
			readings = append(readings, text+"\n"+offer.Correction)
		}
		if read, err := Read(desk, text); err == nil && NewBox(read, text).Likely != nil {
			readings = append(readings, text+"\n"+NewBox(read, text).Likely.Correction)
		}
		for _, corrected := range readings {
			read, err := Read(desk, corrected)
			if err != nil || read.Unassigned != nil {
				continue
			}
			told := fmt.Sprint(read.Traffic().Rows, read.Unused)
			for _, address := range strings.Fields(expand.Replace("$A $B $C $D")) {
				if strings.Contains(text, address) && !strings.Contains(told, address) {
					t.Errorf("%q drops %s: %s", corrected, address, told)
				}
			}
		}
	}
}

func FuzzRead(f *testing.F) {
	for _, seed := range []string{"time,src,dst\n" + at + ",$A:5,$B", "Mar 14 09:26:53 - 09:40 TCP $A -> [2001:db8::1]:443 x2",
		"Source: $A\nPort: 22\n#! zone +03:00", `{"source":{"ip":"$A"},"@timestamp":1773480413}`,
		"src  dst  date time\n$A $B 14.03.2026 09:26", "a=1,src=$A,dpt=5 for outside:$B/22 (x) on port 5"} {
		f.Add(expand.Replace(seed))
	}
	f.Fuzz(func(t *testing.T, text string) {
		read, err := Read(desk, text)
		if err != nil {
			return
		}
		for _, row := range read.Rows {
			if err := (&hotline.Traffic{Rows: []hotline.TrafficRow{row.TrafficRow}}).Validate(); err != nil {
				t.Error(err)
			}
		}
	})
}
