package reading

import (
	"slices"
	"strings"
	"testing"

	"example.org/hotline/ops/input/reading/assign"
	"example.org/hotline/ops/input/reading/correction"
)

// Promise: a further address makes no doubt unless its name claims a role, and a lone address is
// the source.
func TestOneCandidateForEachRoleIsTaken(t *testing.T) {
	const a = "03-14T09:26:53 A>*"
	check(t, desk, [][2]string{
		{"time,src_ip,dst_ip,dst_port,sensor_ip\n" + at + ",$A,$B,22,$C", "03-14T09:26:53 A>B:22 | unused C"},
		{at + "src=$A dst=$B via $C", "03-14T09:26:53 A>B | unused C"},
		{"Time: " + at + "\nSource: $A\nGateway: $C", a + " | unused C"},
		{at + "user=guest remoteip=$A", a + " ?r"},
		{at + "who=$A sensor=$C", a + " ?r | unused C"},
		{`{"type":"ip-dst","value":"$A"}`, askedFields},
		{`{"n":1,"ends":[{"side":"x","ip":"$A"},{"side":"y","ip":"$C"}]}`, askedFields},
		{at + "who=$B", "line 1 asked: direction"},
		{`{"logged_at":"` + at + `","who":"$A"}`, a + " ?r"},
		{"seen first, who, why\n" + at + ", $A, logins", a + " ?r"},
		{"time,ip,url\n" + at + ",$A,http://$A/x", a + " ?r"},
		{at + "server_ip=$A server_port=53", "03-14T09:26:53 A:53>* ?r"},
		{at + "server_ip=$B server_port=53", "03-14T09:26:53 *>B:53 ?r"},
		{"Rogue server IP address: $A answers falsely", undated + "A>* ?rt"},
		{"1773480413.0 gw flows src=$A dst=$B proto=TCP. count=1200.0", "03-14T09:26:53 TCP A>B x1200"},
		{at + "$A -> $B x1200.0", "03-14T09:26:53 A>B x1200"},
	})
}

// Promise: today, this year and UTC are filled in only if the text has nothing that could be the
// day, the year or the zone. What is left out for that stops no script, and a person can give it.
func TestUnreadIsNotAbsent(t *testing.T) {
	const (
		ends, none = " $A -> $B", undated + "A>B ?t | unread "
		ab         = "03-14T09:26:53 A>B"
		between    = "Time,Source,Port,Target\n" + at + ",$A,22,$B\n"
	)
	check(t, desk, [][2]string{
		{"21. April 2025, um etwa 06:40:19" + ends, "2025-04-21T06:40:19 A>B ?z"},
		{"May 07,2021 06:40:19" + ends, "2021-05-07T06:40:19 A>B ?z"},
		{"Sat Mar 14 10:26:53 2026 +0100" + ends, ab},
		{"[14032026 09:26:53Z]" + ends, none + "14032026"},
		{"[14032026 09:26:53Z]" + ends + "\n#! date 2026-03-14", ab},
		{"[14032026 09:26:53Z]" + ends + "\n#! no time", undated + "A>B ?t"},
		{"Seen on 14032026:\n09:26:53Z" + ends, none + "14032026"},
		{"Mar 14 09:26:53Z, Friday 2025" + ends, none + "2025"},
		{"Mar 14 09:26:53Z, Friday 2025" + ends + "\n#! date 2025-03-14", "2025-" + ab},
		{"Mar 14 09:26:53Z gw sshd[2025]: Invalid user x from $A port 2022", "03-14T09:26:53 A:2022>*"},
		{"This is the log of 14 March 2024.\nMar 14 09:26:53Z" + ends, "2024-" + ab},
		{"We wrote to you on 2 May 2019.\nMar 14 09:26:53Z" + ends, none + "2 May 2019"},
		{"Every time is in the Warsaw timezone.\n2026-03-14 10:26:53" + ends, ab},
		{"Log (time is CE(S)T):\n2025-07-14 11:26:53" + ends, "2025-07-14T09:26:53 A>B"},
		{"Our time zone is Atlantis.\n2026-03-14 10:26:53" + ends, none + "Atlantis"},
		{"Our time zone is Atlantis.\n2026-03-14 10:26:53" + ends + "\n#! zone +01:00", ab},
		{"Our time zone is Atlantis.\n" + at + ends, ab},
		{"2026-03-14T10:26:00+01:00" + ends + "\nMar 14 10:26:53" + ends, "03-14T09:26:00 A>B | 03-14T09:26:00 A>B ?t | unread +01:00"},
		{`Mar 14 09:26:53 h app: {"timestamp":"2021-03-14T004","src":"$A","dst":"$B"}`, none + "2021-03-14T004"},
		{"All times are local.\n2026-03-14 10:26:53" + ends, none + "local"},
		{"$A hit $B at 2026-03-14 11:26:53 (timezone is UTC+0200)\n#! map source=1,target=3,time=5", ab},
		{"TimeGenerated,src,dst,AttemptTime\n2026-03-15T10:00:00Z,$A,$B," + at, none + "AttemptTime=03-14 09:26:53Z"},
		{between, ab + " | unread 22"},
		{between + correction.PortOfTarget, ab + ":22"},
		{between + correction.PortOfSource, "03-14T09:26:53 A:22>B"},
		{between + correction.WithoutPort, ab},
		{"IP address: $A\nPort: 8443\nTime: " + at, "03-14T09:26:53 A>* ?r | unread 8443"},
		{at + "scan from $A port 23", "03-14T09:26:53 A>* | unread 23"},
		{at + "from $A port 123", "03-14T09:26:53 A:123>*"},
		{at + "src=$A dst=$B s_port=443", ab + " | unread 443"},
		{"Source-Type: ipv4\nSource: $A\nPort: 22\nDate: " + at, "03-14T09:26:53 A>*:22"},
		{"time,src,dst,proto\n" + at + ",$A,$B,t c p", ab + " | unused proto=t c p"},
	})
}

// Promise: what surrounds records makes no row and stops nothing, and its addresses are listed.
func TestProseAroundRecords(t *testing.T) {
	const record, row = "Mar 14 09:26:53Z h sshd[7]: Invalid user x from $A port 40112", "03-14T09:26:53 A:40112>*"
	for text, unused := range map[string]string{
		"inetnum: $C - $D\ncreated: 2012-03-14T10:00:00Z\nphone: +1.20.555.0100\n": "C, D, 1.20.555.0100",
		"% Information related to '$C - $D'":                                       "C, D",
		"route: 198.51.100.0/24\nsource: RIPE":                                     "198.51.100.0/24",
		"IPv4 Address : 198.51.100.0 - 198.51.100.255 (/24)":                       "198.51.100.0, 198.51.100.255",
		"Received: from a ($C) by\n b ($D) id\n 15.20.7001.11;":                    "C, D, 15.20.7001.11",
		"Your host $C attacked our server $B on port 22 at " + at:                  "C, B",
		"We also see logins from $C to $D.":                                        "C, D",
		"Please filter traffic from 198.51.100.0/24 to us.":                        "198.51.100.0/24",
		"GET / HTTP/1.1\nHost: $C\n":                                               "C",
	} {
		check(t, desk, [][2]string{{text + "\n" + record, row + " | unused " + unused}})
	}
	check(t, desk, [][2]string{
		{"IP: $A\n" + record, row},
		{"We saw a scan from 198.51.100 to $B.", "line 1 refused: unreadable"},
		{"inetnum: $C - $D\nTLP:RED\n" + record, row + " | TLP:RED | unused C, D"},
	})
}

// Promise: XML is split like JSON, on one line or on many.
func TestXML(t *testing.T) {
	logon := func(address string) string {
		return `<Event xmlns="x"><System><TimeCreated SystemTime="2026-03-14T09:26:53Z"/></System>` + "\n" +
			`<EventData><Data Name="IpAddress">` + address + `</Data><Data Name='IpPort'>40112</Data></EventData></Event>`
	}
	const a, c = "03-14T09:26:53 A:40112>*", "03-14T09:26:53 C:40112>*"
	check(t, desk, [][2]string{
		{"- " + logon("$A"), a},
		{logon("$A") + "\n" + logon("$C"), a + " | " + c},
		{logon("$A") + logon("$C"), a + " | " + c},
		{`<?xml version="1.0" encoding="UTF-16"?>` + "\n<Events>" + logon("$A") + logon("-") + logon("$C") + "</Events>", a + " | " + c},
		{at + `h app: <flow dst="$B" src="$A"><dport>22</dport><tlp>red</tlp></flow>`, "03-14T09:26:53 A>B:22 | TLP:RED"},
		{"<a><x>$A</x><y>$B</y></a>", askedFields},
		{"<a><x>$A</x>", askedFields},
		{"<desk@cert.example> says:\n" + at + "$A -> $B", "03-14T09:26:53 A>B"},
	})
}

// Promise: the records that response teams meet most need no question, whoever has the addresses.
func TestFormatsOfResponseTeams(t *testing.T) {
	const a, withPort, ab = "03-14T09:26:53 A>*", "03-14T09:26:53 A:40112>*", "03-14T09:26:53 A>B"
	const when = `"2026-03-14T09:26:53Z"`
	cases := [][2]string{
		{"1773480413.000 18 $A TCP_MISS/200 411 GET http://a.example/ - HIER_DIRECT/$B text/html", ab},
		{"1773480413.000 0 $A TCP_DENIED/403 39 CONNECT a.example:443 - HIER_NONE/- text/html", a},
		{`lb haproxy[7]: $A:40112 [14/Mar/2026:09:26:53.000] in web/one 1/0/3/6/9 200 27 - - ---- 1/1/1/1/0 0/0 "GET /$C"`, withPort},
		{"2026-03-14T09:26:53Z lb $A:40112 $B:22 0.001 0.002 0.001 200 200 0 29", "03-14T09:26:53 A:40112>B:22"},
		{"2026-03-14\t09:26:53\tFRA2-C1\t70\t$A\tGET\ta.example\t/\t200", a},
		{"#Fields: date time c-ip s-action cs-method cs-uri-port s-ip r-ip\n2026-03-14 09:26:53 $A TCP_HIT GET 22 $C $B", ab + ":22"},
		{`"2026-03-14 09:26:53","pc","pc","$A","$A","Blocked","1 (A)","NOERROR","a.example."`, a},
		{`{"datetime":` + when + `,"ClientIP":"10.0.0.5","clientpublicIP":"$A","serverip":"$B","urlcategory":"x"}`, ab},
		{`{"ts":1773480413,"request":{"remote_ip":"$A","remote_port":"40112","method":"GET","host":"$C"}}`, withPort + " | unused C"},
		{`{"ClientHost":"$A","ClientPort":"40112","RequestMethod":"GET","StartUTC":` + when + `,"time":"2026-03-14T09:28:00Z"}`, withPort},
		{`{"ClientIP":"$A","RayID":"1","EdgeEndTimestamp":1773480499,"EdgeStartTimestamp":1773480413}`, a},
		{`{"timestamp":1773480413000,"webaclId":"x","httpRequest":{"clientIp":"$A"}}`, a},
		{at + "gw openvpn[7]: $A:40112 TLS Error: TLS handshake failed", withPort},
		{at + "%ASA-6-113005: AAA user authentication Rejected : reason = x : server = $C : user = x : user IP = $A", a + " | unused C"},
		{at + "%ASA-4-722051: Group <g> User <u> IP <$A> IPv4 Address <$C> assigned to session", a + " | unused C"},
		{"2026-03-14 09:26:53 - ive - [$A] bob(Users)[] - Login failed using auth server $C", a},
		{at + "ns : default AAA LOGIN_FAILED 7 0 : User x - Client_ip $A - Failure_reason \"no\"", a},
		{"1,2026/03/14 09:27:00,1,GLOBALPROTECT,0,1,2026/03/14 09:26:53,v,portal-auth,login,,,bob,XA,pc,$A,0.0.0.0,$C,0.0.0.0", a},
		{"eventtime=1773480413 logid=1 remip=$A remport=40112 tunnelip=$C", withPort + " | unused C"},
		{at + "RT_FLOW_SESSION_DENY: session denied $A/40112->$B/22 0x0 junos-ssh 6(0) deny", ssh},
		{at + "Block: FWD|TCP|eth0|$A|40112|00:00:00:00:00:00|$B|22|ssh||BLOCKALL|0|$C", ssh},
		{"1773480413 - 03/14/2026 10:26:53 Host: a.example/$A Port: 22 TCP Blocked", "03-14T09:26:53 TCP A>*:22"},
		{at + "[ssh] New connection: $A:40112 ($B:22) [session: 1]", "03-14T09:26:53 A:40112>B:22"},
		{`{"eventid":"x","src_ip":"$A","session":"1","sensor":"$C","timestamp":` + when + `}`, a + " | unused C"},
		{at + "fail2ban.actions [7]: NOTICE [sshd] Ban $A", a},
		{`{"time_flow_start_ns":1773480413000000000,"time_received_ns":1773480499000000000,"sampler_address":"$C","src_addr":"$A","dst_addr":"$B"}`, ab},
		{`{"ip_src":"$A","ip_dst":"$B","peer_ip_src":"$C","port_src":40112,"port_dst":22,"ip_proto":"tcp","timestamp_start":` + when + `}`, ssh},
		{`{"first":` + when + `,"received":"2026-03-14T10:00:00Z","src4_addr":"$A","dst4_addr":"$B","ip4_router":"$C"}`, ab},
		{`{"createdDateTime":` + when + `,"userPrincipalName":"x","ipAddress":"$A"}`, a},
		{`{"time":` + when + `,"operationName":"Sign-in activity","callerIpAddress":"$A"}`, a},
		{`{"CreationTime":` + when + `,"Operation":"UserLoginFailed","ClientIP":"$A"}`, a},
		{"TimeGenerated,SourceIP,DestinationIP,ReceiptTime\n2026-03-15T10:00:00Z,$A,$B,1773480413000", ab},
		{`{"eventTime":` + when + `,"sourceIPAddress":"$A","requestParameters":{"creationDate":"2020-01-01T00:00:00Z"}}`, a},
		{`{"protoPayload":{"requestMetadata":{"callerIp":"$A"}},"timestamp":` + when + `,"receiveTimestamp":"2026-03-14T10:00:00Z"}`, a},
		{`{"id":{"time":` + when + `},"ipAddress":"$A"}`, a},
		{`{"published":` + when + `,"client":{"ipAddress":"$A"}}`, a},
		{`{"access_device":{"ip":"$A"},"auth_device":{"ip":"$C"},"factor":"push","timestamp":1773480413}`, a + " | unused C"},
		{`{"win":{"system":{"systemTime":` + when + `},"eventdata":{"ipAddress":"$A","ipPort":"40112"}}}`, withPort},
		{`{"UtcTime":"2026-03-14 09:26:53","EventTime":"2026-03-14 11:00:00","SourceIp":"$A","DestinationIp":"$B"}`, ab},
		{"asn,ip,timestamp,malware,src_port,dst_ip,dst_port,proto\n1,$A,2026-03-14 09:26:53,x,40112,$B,22,tcp", ssh},
		{`{"DetectTime":` + when + `,"CreateTime":"2026-03-14T10:00:00Z","Source":[{"IP4":["$A"]}],"Target":[{"IP4":["$B"]}]}`, ab},
		{`{"time":` + when + `,"category":"scanning","confidence":"high","address":[{"ip":"$A"}],"dip":"$B","dport":22}`, ab + ":22"},
	}
	for _, x := range cases {
		if got := strings.Replace(summary(Context{Now: desk.Now}, x[0]), " ?z", "", 1); withoutOtherAddresses(got, x[1]) != x[1] {
			t.Errorf("%s\n got %s\nwant %s", x[0], got, x[1])
		}
	}
}

// Promise: each refusal comes with corrections that work as they are, and with the rows that they
// give. A single one is offered only if names or networks speak for it.
func TestOffers(t *testing.T) {
	for text, want := range map[string]string{
		"time,source,src_ip,sport,dst_ip\n" + at + ",$C,$A,40112,$B":                                      "03-14T09:26:53 A:40112>B",
		at + "deny tcp $B $A 22 40112 wan":                                                                ssh,
		at + "relay $B 22 $A 40112":                                                                       "03-14T09:26:53 A:40112>B:22",
		`{"at":"` + at + `","e":{"remoteHost":"$D","remotePort":7,"localHost":"$B","localPort":22}}`:      "03-14T09:26:53 D:7>B:22",
		"Your server $A has attacked our host $B on port 22 at " + at:                                     "03-14T09:26:53 A>B:22",
		at + "accept $B $A\n" + at + "dial $C $D":                                                         "03-14T09:26:53 A>B, 03-14T09:26:53 C>D",
		"Mar 14 08:00:07 gw pri=6 time=\"" + at + "\" ts=1 source=$C src=$A:40112 dst=$B:22 proto=tcp/22": ssh,
		at + "accept $B $D":                   "03-14T09:26:53 B>D or 03-14T09:26:53 D>B",
		at + "$A <-> $B":                      "03-14T09:26:53 A>B or 03-14T09:26:53 B>A",
		"03/02/2026 09:26:53Z $A -> $B":       "02-03T09:26:53 A>B or 03-02T09:26:53 A>B",
		"Seen " + at + "\n$A -> $B":           "03-14T09:26:53 A>B or A>B",
		"2026-03-14 10:26:53 BST $A -> $B":    "03-14T09:26:53 A>B or 03-14T04:26:53 A>B or A>B",
		"$A -> 203.0.113\n" + at + "$C -> $B": "03-14T09:26:53 C>B",
		at + "$A -> $B":                       "",
	} {
		text = expand.Replace(text)
		var got []string
		for _, offer := range Offers(desk, text) {
			correction := offer.Correction
			if list := offer.Mappings(desk, text); list != nil {
				correction = "#! map " + strings.Join(list, "\n"+"#! map ")
			}
			read, err := Read(desk, text+"\n"+correction)
			if err != nil || read.Unassigned != nil || read.FirstOpen() != nil {
				t.Fatalf("%s\nis not settled by %s: %v", text, correction, err)
			}
			var rows []string
			for i, row := range offer.Rows {
				if rows = append(rows, row.Summary()); read.Rows[i].TrafficRow != row.TrafficRow {
					t.Errorf("%s gives %s, not %s", correction, read.Rows[i].Summary(), row.Summary())
				}
			}
			got = append(got, strings.Join(rows, ", "))
		}
		if got := contract.Replace(strings.Join(got, " or ")); got != want {
			t.Errorf("%s\n got %s\nwant %s", text, got, want)
		}
	}
}

func boxOf(t *testing.T, text string) *Box {
	t.Helper()
	read, err := Read(desk, text)
	if err != nil {
		t.Fatal(err)
	}
	return NewBox(read, text)
}

// Promise: the box marks what was read, in known formats too, and each choice keeps the ones before.
func TestBox(t *testing.T) {
	choose := func(text, value string, role assign.Role) string {
		for _, p := range boxOf(t, text).Samples[0].Pieces {
			if i := slices.IndexFunc(p.Choices, func(c assign.Choice) bool { return c.Role == role }); i >= 0 && p.Text == expand.Replace(value) {
				return correction.Correct(text, p.Choices[i].Correction)
			}
		}
		t.Fatalf("%s cannot become %q in %s", value, role, text)
		return ""
	}
	text := expand.Replace(at + "h sshd[22]: Invalid user $C from $A port 22 ssh2")
	var marked string
	for _, p := range boxOf(t, text).Samples[0].Pieces {
		if marked += p.Text; p.Role != "" {
			marked += "<" + string(p.Role) + ">"
		}
	}
	if want := "03-14 09:26:53Z<time> h sshd[22]: Invalid user C from A<source> port 22<source-port> ssh2"; contract.Replace(marked) != want {
		t.Errorf("marked: %s", marked)
	}
	check(t, desk, [][2]string{{choose(text, "$C", "source"), "03-14T09:26:53 C:22>*"}})

	text = expand.Replace(at + "drop 7 $B 40112 x $D 22")
	if boxOf(t, text).Likely != nil {
		t.Error("a reading is proposed although nothing speaks for it")
	}
	for _, step := range []struct {
		value string
		role  assign.Role
		want  string
	}{
		{"$B", "source", "B>* ?a"}, {"$D", "target", "B:40112>D:22"}, {"40112", "", "B>D:22"},
		{"$D", "source", "D:22>B"}, {"22", "", "D>B"},
	} {
		text = choose(text, step.value, step.role)
		check(t, desk, [][2]string{{text, "03-14T09:26:53 " + step.want}})
	}

	const hash = "0123456789abcdef0123456789abcdef"
	text = expand.Replace("From: desk@cert.example\n\nWe run shop.example. It got hxxp://bad[.]example/a.bin, " + hash + ".\n" +
		`{"source.ip":"$A","user.name":"x"}`)
	if got := boxOf(t, text).Names; !slices.Equal(got, []string{"http://bad.example/a.bin", "bad.example", "shop.example", hash}) {
		t.Errorf("names: %q", got)
	}
}
