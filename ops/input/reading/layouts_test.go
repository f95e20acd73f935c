package reading

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"strconv"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading/values"
)

var seeds = flag.Int("layouts.seeds", 40, "texts to write for each layout")

// layout is one way to write rows.
type layout struct {
	name, header, row string
	times             []string // Go's layouts of {time}; none means any of anyTime
	sourceOnly        bool     // it shows neither protocol nor target
}

var anyTime = []string{time.RFC3339, "2006-01-02 15:04:05 -0700", "02.01.2006 15:04:05 UTC-07:00", time.RFC1123Z,
	"Jan 2, 2006 3:04:05 PM -07:00", "2006/01/02 15:04:05", "2 January 2006 15:04:05", time.ANSIC,
	"02/Jan/2006:15:04:05 -0700", "01/02/2006 15:04:05", "02/01/2006 15:04:05", "unix"}

var syslogTime = []string{time.Stamp, "2006-01-02T15:04:05.000000-07:00"}

// {src} and {dst} are addresses, {from} and {to} have their ports too.
var layouts = []layout{
	{name: "typed", row: "{time} {PROTO} {from} {arrow} {to}"},
	{name: "typed backwards", row: "{to} <- {from} {proto} {time}"},
	{name: "sentence", row: "At {time} we saw {PROTO} traffic from {src} port {sport} to {dst} port {dport}."},
	{name: "form", row: "Time: {time}\nSource IP: {src}\nSource port: {sport}\nDestination IP: {dst}\n" +
		"Destination port: {dport}\nProtocol: {proto}\n"},
	{name: "Excel", header: "Victim\tPort\tComment\tAttacker\tPort\tProtocol\tFirst seen",
		row: "{dst}\t{dport}\t\"two\nlines\"\t{src}\t{sport}\t{number}\t{time}"},
	{name: "CSV", header: "timestamp;proto;src_ip;src_port;dst_ip;dst_port;note",
		row: `"{time}";{proto};{src};{sport};{dst};{dport};"to; from"`},
	{name: "Markdown", header: "| When | Target | Source | Protocol |\n|---|---|---|---|", row: "| {time} | {to} | {from} | {PROTO} |"},
	{name: "abuse desk", header: "time                 protocol src_ip src_port    dest_ip dest_port\n------------------",
		row: "{time} {PROTO} {src} {sport} =>  {dst} {dport}"},
	{name: "aligned", header: "Date and time    Destination    Dst port    Source    Src port    Proto    Bytes",
		row: "{time}    {dst}    {dport}    {src}    {sport}    {PROTO}    1400"},
	{name: "netfilter", times: syslogTime, row: "{time} gw kernel: [81234.567890] [UFW BLOCK] IN=eth1 OUT= " +
		"MAC=02:00:00:11:22:33:02:00:00:44:55:66:08:00 SRC={src} DST={dst} LEN=60 TOS=0x00 TTL=52 ID=4711 DF PROTO={PROTO} " +
		"SPT={sport} DPT={dport} WINDOW=1024 RES=0x00 SYN URGP=0"},
	{name: "FortiGate", times: []string{`date=2006-01-02 time=15:04:05 tz="-0700"`, "date=2006-01-02 time=15:04:05"},
		row: `<189>{time} devname="gw" logid="0000000013" type="traffic" srcip={src} srcport={sport} srcintf="port1" ` +
			`dstip={dst} dstport={dport} srccountry="Reserved" sessionid=1773480001 proto={number} action="deny" ` +
			`service="SSH" transip=192.0.2.1 transport=1025 duration=0 msg="from here to there"`},
	{name: "ASA deny", times: []string{"Jan 02 2006 15:04:05", time.RFC3339}, row: "{time}: %ASA-4-106023: Deny {proto} " +
		`src inside:{src}/{sport} dst outside:{dst}/{dport} by access-group "to_outside" [0x0, 0x0]`},
	{name: "ASA built", times: syslogTime, row: "{time} gw %ASA-6-302013: Built outbound {PROTO} connection 1773480001 for " +
		"outside:{dst}/{dport} ({dst}/{dport}) to inside:{src}/{sport} (192.0.2.1/1025)"},
	{name: "MikroTik", times: []string{"Jan/02/2006 15:04:05", "Jan/02 15:04:05", "2006-01-02 15:04:05"},
		row: "{time} firewall,info forward: in:bridge out:ether1, connection-state:new src-mac 02:00:00:11:22:33, " +
			"proto {PROTO} (SYN), {from}->{to}, NAT ({from}->192.0.2.1:1025)->{to}, len 60"},
	{name: "sshd", times: syslogTime, sourceOnly: true,
		row: "{time} gw sshd[4711]: Failed password for invalid user to from {src} port {sport} ssh2"},
	{name: "fast.log", times: []string{"01/02/2006-15:04:05.000000"}, row: "{time}  [**] [1:2000001:12] SCAN x86 ICMP to 192.0.2.1 " +
		"port 1433 [**] [Classification: Attempted Information Leak] [Priority: 2] {{PROTO}} {long}:{sport} -> {longdst}:{dport}"},
	{name: "tcpdump", times: []string{"15:04:05.000000", "2006-01-02 15:04:05.000000"},
		row: "{time} IP {src}.{sport} > {dst}.{dport}: {packet}"},
	{name: "Windows", times: []string{"2006-01-02 15:04:05"}, header: "#Version: 1.5\n#Software: Microsoft Windows Firewall\n" +
		"#Time Format: Local\n#Fields: date time action protocol src-ip dst-ip src-port dst-port size tcpflags tcpsyn tcpack " +
		"tcpwin icmptype icmpcode info path\n", row: "{time} DROP {PROTO} {src} {dst} {sport} {dport} 52 S 1773480001 0 64240 - - - SEND"},
	{name: "Windows without header", times: []string{"2006-01-02 15:04:05"},
		row: "{time} ALLOW {PROTO} {src} {dst} {sport} {dport} 0 - - - - - - - SEND"},
	{name: "nfdump", times: []string{"2006-01-02 15:04:05.000"}, header: "Date first seen          Duration Proto      " +
		"Src IP Addr:Port          Dst IP Addr:Port   Packets    Bytes",
		row: "{time}     {duration} {PROTO}     {src}{:}{sport} ->    {dst}{:}{dport}       12    1.2 M"},
	{name: "Kibana", times: []string{"Jan 2, 2006 @ 15:04:05.000"},
		header: `"@timestamp","source.ip","source.port","destination.ip","destination.port","network.transport"`,
		row:    `"{time}",{src},"{sport,}",{dst},{dport},{proto}`},
	{name: "Kibana's JSON", times: []string{time.RFC3339}, row: "{\n \"_source\": {\n  \"@timestamp\": \"{time}\",\n" +
		`  "source": {"ip": "{src}", "port": {sport}}, "destination.ip": ["{dst}"], "destination.port": {dport},` + "\n" +
		`  "network": {"transport": "{proto}"}, "host": {"ip": "192.0.2.1"}` + "\n }\n}"},
}

func pick[T any](r *rand.Rand, list ...T) T { return list[r.IntN(len(list))] }

// write returns a text with some rows, the rows, and whether its dates can be read in two ways.
func (l layout) write(r *rand.Rand) (text string, want []hotline.TrafficRow, ambiguous bool) {
	form := pick(r, anyTime...)
	if l.times != nil {
		form = pick(r, l.times...)
	}
	place := time.FixedZone("", pick(r, 0, 60, 180, 330, 345, 840, -210, -300, -720)*60)
	var lines []string
	defang := pick(r, ".", ".", "[.]", "(.)")
	ambiguous = strings.HasPrefix(form, "0") && strings.Contains(form, "/2006 ")
	swappable := false
	for i := range 1 + r.IntN(4) {
		when := desk.Now.Add(-time.Duration(r.Int64N(int64(300 * 24 * time.Hour)))).Truncate(time.Second).In(place)
		if strings.HasPrefix(form, "15") {
			when = desk.Now.Add(-time.Duration(r.Int64N(int64(23 * time.Hour)))).Truncate(time.Second).In(place)
		}
		ambiguous, swappable = ambiguous && when.Day() <= 12, swappable || when.Day() != int(when.Month())
		row := hotline.TrafficRow{First: hotline.Time(when.UnixMilli()), Protocol: pick(r, "TCP", "UDP"),
			Source: fmt.Sprint("198.51.100.", 1+r.IntN(254)), SourcePort: pick(r, 53, uint16(1024+r.IntN(64000))),
			Target: fmt.Sprint("203.0.113.", 1+r.IntN(254)), TargetPort: pick(r, 22, 24, 443, 2026, uint16(1+r.IntN(65535)))}
		if r.IntN(4) == 0 {
			row.Source, row.Target = fmt.Sprintf("2001:db8:a::%x", 1+r.IntN(9999)), fmt.Sprintf("2001:db8:b:10:20::%x", i+1)
		}
		stamp := strconv.FormatInt(when.Unix(), 10)
		if form != "unix" {
			stamp = when.Format(form)
		}
		lines = append(lines, l.line(r, row, stamp, defang))
		if l.sourceOnly {
			row.Protocol, row.Target, row.TargetPort = "", "", 0
		}
		want = append(want, row)
	}
	if l.header != "" {
		lines = append([]string{l.header}, lines...)
	}
	zoneNote := ""
	if !strings.Contains(form, "07") && form != "unix" {
		zoneNote = fmt.Sprintf(pick(r, "All times are UTC%s.", "Time zone: %s", "(timestamps in GMT%s)"), desk.Now.In(place).Format("-07:00"))
	}
	return withNoise(r, strings.Join(lines, "\n"), zoneNote, strings.ReplaceAll(want[0].Source, ".", defang)), want, ambiguous && swappable
}

func (l layout) line(r *rand.Rand, row hotline.TrafficRow, stamp, defang string) string {
	source, target := netip.MustParseAddr(row.Source), netip.MustParseAddr(row.Target)
	spell := func(text string) string { return strings.ReplaceAll(text, ".", defang) }
	sport, joint := strconv.Itoa(int(row.SourcePort)), ":"
	grouped := sport
	if len(sport) > 3 {
		grouped = sport[:len(sport)-3] + "," + sport[len(sport)-3:]
	}
	if source.Is6() {
		joint = "."
	}
	return strings.NewReplacer("{time}", stamp, "{src}", spell(row.Source), "{dst}", spell(row.Target),
		"{from}", spell(netip.AddrPortFrom(source, row.SourcePort).String()),
		"{to}", spell(netip.AddrPortFrom(target, row.TargetPort).String()),
		"{long}", source.StringExpanded(), "{longdst}", target.StringExpanded(), "{:}", joint,
		"{sport}", sport, "{sport,}", grouped, "{dport}", strconv.Itoa(int(row.TargetPort)),
		"{PROTO}", row.Protocol, "{proto}", strings.ToLower(row.Protocol),
		"{number}", map[string]string{"TCP": "6", "UDP": "17"}[row.Protocol],
		"{arrow}", pick(r, "->", "-->", "=>", "→", ">", "to"), "{duration}", pick(r, "0.000", "00:00:12.345", "00:45:00.000"),
		"{packet}", map[string]string{"UDP": "UDP, length 512",
			"TCP": "Flags [S], seq 1:21, win 502, options [nop,nop,TS val 1773480001 ecr 0], length 20"}[row.Protocol],
	).Replace(l.row)
}

// withNoise puts rows into a mail, and has that forwarded and saved in some way.
func withNoise(r *rand.Rand, rows, zoneNote, source string) string {
	before := pick(r, "", "Dear colleagues,\n\n", "Hello,\n\nplease stop the traffic from "+source+" to our network.\n\n",
		"From: Desk <desk@cert.example>\nDate: Fri, 20 Mar 2026 13:00:00 +0100\nSubject: Ticket 4711\n\nSee below.\n")
	after := pick(r, "", "\n", "\n\nKind regards,\nthe abuse desk\nPhone +1 555 0100, 24/7", "\n-- \nSent from the night shift")
	text := pick(r, before+zoneNote+"\n"+rows+after, before+rows+"\n\n"+zoneNote+after)
	if quote := pick(r, "", "", "> ", ">> ", "> > "); quote != "" {
		text = "On Fri, 20 Mar 2026 at 12:00, the desk wrote:\n" + quote + strings.ReplaceAll(text, "\n", "\n"+quote)
	}
	return pick(r, "", "\ufeff") + strings.ReplaceAll(strings.ReplaceAll(text, "\n", pick(r, "\n", "\r\n")), " ", pick(r, " ", " ", "\u00a0"))
}

// Promise: known rows come back exactly from every layout, spelling and zone, whatever surrounds
// them. Only a date that can be read in two ways, TCP from a server's port, and a mail's sentence
// are asked about.
func TestLayoutsAreReadBack(t *testing.T) {
	for i, l := range layouts {
		for seed := range *seeds {
			text, want, ambiguous := l.write(rand.New(rand.NewPCG(uint64(i), uint64(seed))))
			// Half of the texts are read without a territory, which these layouts must not need.
			c := desk
			if seed%2 == 1 {
				c.IsSource = nil
			}
			read, err := Read(c, text)
			if err != nil {
				t.Errorf("%s, seed %d: %v\n%s", l.name, seed, err, text)
				break
			}
			open, got := read.FirstOpen(), read.Traffic().String()
			isSentenceOfMail := l.name == "sentence" && open != nil && open.Open.Cause == values.InMail
			if isSentenceOfMail || ambiguous && open != nil && open.Open.Cause == values.DayOrMonth {
				continue
			}
			if open != nil && open.Open.Cause == values.Direction && open.Protocol == "TCP" && !strings.Contains(text, "[S]") &&
				open.SourcePort < values.FirstClientPort && open.TargetPort >= values.FirstClientPort {
				if open = nil; ambiguous {
					continue
				}
			}
			if ambiguous || open != nil || got != (hotline.Traffic{Rows: want}).String() {
				t.Errorf("%s, seed %d:\n%s\ngot (open: %v)\n%s\nwant\n%s", l.name, seed, text, open, got, hotline.Traffic{Rows: want})
				break
			}
		}
	}
}
