//go:build unix

package reading

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"strings"
	"time"
)

// benchLog is a kind of log for the benchmarks.
type benchLog struct {
	name   string
	header string
	line   func(r *rand.Rand, source string, at time.Time) string
	// format, date and clock tell GoAccess how to read it. It needs a request, so in a log without
	// one it gets another field in that place.
	format, date, clock string
}

var benchLogs = []benchLog{
	{name: "nginx", line: nginxLine, format: "COMBINED"},
	{name: "Caddy", line: caddyLine, format: "CADDY"},
	{name: "nginx-JSON", line: nginxJSONLine, date: "%Y-%m-%d", clock: "%T",
		format: `{"time":"%dT%t+%^","remote_addr":"%h","request":"%r","status":"%s","body_bytes_sent":"%b","http_user_agent":"%u"}`},
	{name: "Traefik", line: traefikLine, date: "%Y-%m-%d", clock: "%T",
		format: `{"ClientHost":"%h","DownstreamContentSize":"%b","DownstreamStatus":"%s","RequestMethod":"%m","RequestPath":"%U","time":"%dT%tZ"}`},
	{name: "Suricata", line: suricataLine, date: "%Y-%m-%d", clock: "%T",
		format: `{"timestamp":"%dT%t.%^","src_ip":"%h","dest_ip":"%U"}`},
	{name: "Zeek", line: zeekLine, date: "%s", clock: "%s", format: `%^:%x.%^:%^:"%h"%^:%^:"%U"%^`},
	{name: "sshd", line: sshdLine, date: "%Y-%m-%d", clock: "%T", format: `%dT%t.%^ %^ %^ %^ %^ %^ %^ %^ %U %^ %h %^`},
	{name: "sshd-without-year", line: oldSyslogLine, date: "%b %d", clock: "%T", format: `%d %t %^ %^ %^ %^ %^ %^ %^ %U %^ %h %^`},
	{name: "iptables", line: iptablesLine, date: "%Y-%m-%d", clock: "%T", format: `%dT%t.%^=%^=%^=%^=%h %^=%U %^`},
	{name: "FortiGate", line: fortiGateLine, date: "%Y-%m-%d", clock: "%T", format: `%^=%d %^=%t %^=%^=%^=%^=%^=%^=%h %^=%^=%^=%U %^`},
	{name: "CSV", header: "time,src_ip,src_port,dst_ip,dst_port,protocol,action,session\n", line: csvLine,
		date: "%Y-%m-%d", clock: "%T", format: `%dT%tZ,%h,%^,%U,%^`},
	{name: "nfdump", header: flowHeader, line: nfdumpLine, date: "%Y-%m-%d", clock: "%T", format: `%d %t,%^,%^,%h,%U,%^`},
}

func anyPort(r *rand.Rand) int { return 1024 + r.IntN(64000) }

func anyAgent(r *rand.Rand) string {
	return fmt.Sprintf("Mozilla/5.0 (X11; Linux x86_64) Chrome/%d.0.0.0", 100+r.IntN(30))
}

// anyWord returns a word that hardly comes twice, such as a guessed user or an identifier.
func anyWord(r *rand.Rand, letters string, length int) string {
	word := make([]byte, length)
	for i := range word {
		word[i] = letters[r.IntN(len(letters))]
	}
	return string(word)
}

const (
	lowerLetters = "abcdefghijklmnopqrstuvwxyz"
	microseconds = "2006-01-02T15:04:05.000000"
)

func nginxLine(r *rand.Rand, source string, at time.Time) string {
	return fmt.Sprintf(`%s - - [%s] "GET /search?q=%x HTTP/1.1" 503 %d "-" %q`+"\n",
		source, at.Format("02/Jan/2006:15:04:05 -0700"), r.Uint32(), r.IntN(2000), anyAgent(r))
}

func caddyLine(r *rand.Rand, source string, at time.Time) string {
	return fmt.Sprintf(`{"level":"info","ts":%d.%06d,"logger":"http.log.access","msg":"handled request","request":{"remote_ip":%q,`+
		`"remote_port":"%d","client_ip":%[3]q,"proto":"HTTP/1.1","method":"GET","host":"www.example.org","uri":"/%[5]x/page?q=%x",`+
		`"headers":{"User-Agent":[%q]}},"duration":0.00%d,"size":%d,"status":503}`+"\n",
		at.Unix(), r.IntN(1e6), source, anyPort(r), r.Uint32(), r.Uint32(), anyAgent(r), r.IntN(9999), r.IntN(2000))
}

func nginxJSONLine(r *rand.Rand, source string, at time.Time) string {
	return fmt.Sprintf(`{"time":"%s+00:00","remote_addr":%q,"request_id":"%016x%016x","request":"GET /%x HTTP/1.1","status":"503",`+
		`"body_bytes_sent":"%d","request_time":"0.%03d","http_referer":"","http_user_agent":%q}`+"\n",
		at.Format("2006-01-02T15:04:05"), source, r.Uint64(), r.Uint64(), r.Uint32(), r.IntN(2000), r.IntN(999), anyAgent(r))
}

func traefikLine(r *rand.Rand, source string, at time.Time) string {
	client := netip.AddrPortFrom(netip.MustParseAddr(source), uint16(anyPort(r)))
	return fmt.Sprintf(`{"ClientAddr":"%s","ClientHost":%q,"ClientPort":"%d","ClientUsername":"-","DownstreamContentSize":%d,`+
		`"DownstreamStatus":503,"Duration":%d,"RequestAddr":"www.example.org","RequestCount":%d,"RequestHost":"www.example.org",`+
		`"RequestMethod":"GET","RequestPath":"/%x","RequestPort":"-","RequestProtocol":"HTTP/1.1","RouterName":"web@file",`+
		`"StartUTC":%q,"entryPointName":"web","level":"info","msg":"","time":%q}`+"\n",
		client, source, client.Port(), r.IntN(2000), r.IntN(1e7), r.IntN(1e6), r.Uint32(), at.Format(time.RFC3339Nano), at.Format(time.RFC3339))
}

func suricataLine(r *rand.Rand, source string, at time.Time) string {
	return fmt.Sprintf(`{"timestamp":"%s+0000","flow_id":%d,"in_iface":"eth0","event_type":"alert","src_ip":%q,"src_port":%d,`+
		`"dest_ip":"%s","dest_port":443,"proto":"TCP","direction":"to_server","alert":{"action":"allowed","gid":1,`+
		`"signature_id":1000001,"rev":1,"signature":"Too many connections","category":"Attempted Denial of Service","severity":2}}`+"\n",
		at.Format(microseconds), r.Int64N(1<<51), source, anyPort(r), victim)
}

func zeekLine(r *rand.Rand, source string, at time.Time) string {
	return fmt.Sprintf(`{"ts":%d.%06d,"uid":"C%s","id.orig_h":%q,"id.orig_p":%d,"id.resp_h":"%s","id.resp_p":443,"proto":"tcp",`+
		`"conn_state":"S0","missed_bytes":0,"history":"S","orig_pkts":1,"orig_ip_bytes":60,"resp_pkts":0,"resp_ip_bytes":0}`+"\n",
		at.Unix(), r.IntN(1e6), anyWord(r, lowerLetters+"ABCDEFGH0123456789", 17), source, anyPort(r), victim)
}

func sshdLine(r *rand.Rand, source string, at time.Time) string {
	return fmt.Sprintf("%s+00:00 gate sshd[%d]: Failed password for invalid user %s from %s port %d ssh2\n",
		at.Format(microseconds), r.IntN(1e6), anyWord(r, lowerLetters, 3+r.IntN(6)), source, anyPort(r))
}

// oldSyslogLine has the time as RFC 3164 writes it.
func oldSyslogLine(r *rand.Rand, source string, at time.Time) string {
	_, message, _ := strings.Cut(sshdLine(r, source, at), " ")
	return at.Format(time.Stamp) + " " + message
}

func iptablesLine(r *rand.Rand, source string, at time.Time) string {
	return fmt.Sprintf("%s+00:00 fw kernel: [%d.%06d] DROP IN=eth0 OUT= MAC=00:00:5e:00:53:01:00:00:5e:00:53:02:08:00 SRC=%s DST=%s LEN=60 "+
		"TOS=0x00 PREC=0x00 TTL=%d ID=%d DF PROTO=TCP SPT=%d DPT=443 WINDOW=%d RES=0x00 SYN URGP=0\n",
		at.Format(microseconds), at.Unix()%1e6, r.IntN(1e6), source, victim, 40+r.IntN(80), r.IntN(65536), anyPort(r), r.IntN(65536))
}

func fortiGateLine(r *rand.Rand, source string, at time.Time) string {
	return fmt.Sprintf(`date=%s time=%s devname="fw" eventtime=%d tz="+0000" logid="0000000013" type="traffic" srcip=%s srcport=%d `+
		`srcintf="wan1" dstip=%s dstport=443 dstintf="dmz" sessionid=%d proto=6 action="deny" policyid=0 service="HTTPS" sentbyte=0`+"\n",
		at.Format(time.DateOnly), at.Format(time.TimeOnly), at.UnixNano(), source, anyPort(r), victim, r.IntN(1e9))
}

func csvLine(r *rand.Rand, source string, at time.Time) string {
	return fmt.Sprintf("%s,%s,%d,%s,443,tcp,deny,%016x\n", at.Format(time.RFC3339), source, anyPort(r), victim, r.Uint64())
}

func nfdumpLine(r *rand.Rand, source string, at time.Time) string {
	from := netip.AddrPortFrom(netip.MustParseAddr(source), uint16(anyPort(r)))
	return flow(at, from, netip.AddrPortFrom(victim, 443), "TCP", "......S.")
}
