package reading

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"
)

// In these lines, {client} has connected to us. {other} is a server that we called, or an address
// that the client has only named.
type program struct{ attacks, calls []string }

var programs = []program{
	{attacks: []string{
		"{time} mx postfix/smtpd[811]: warning: unknown[{client}]: SASL LOGIN authentication failed: {word}",
		"{time} mx postfix/smtpd[811]: lost connection after AUTH from {word}.example[{client}]",
		"{time} mx postfix/smtpd[811]: warning: hostname x.example does not resolve to address {client}",
		"{time} mx postfix/smtpd[811]: NOQUEUE: reject: RCPT from unknown[{client}]: 554 5.7.1 denied; " +
			"from=<a@[{other}]> to=<b@example.org> proto=ESMTP helo=<[{other}]>"},
		calls: []string{
			"{time} mx postfix/smtp[902]: 4F1A2B: to=<{word}@x.example>, relay=mx.x.example[{other}]:25, status=sent (250 Ok)",
			"{time} mx postfix/smtp[902]: 4F1A2B: host mx.x.example[{other}] said: 451 try later",
			"{time} mx postfix/smtp[902]: connect to {word}.example[{other}]:25: Connection timed out"}},
	{attacks: []string{
		"{time} H=([{other}]) [{client}] F=<{word}@x.example> rejected RCPT <b@example.org>: relay not permitted",
		"{time} SMTP connection from ({other}) [{client}] lost",
		"{time} login authenticator failed for ({other}) [{client}]: 535 Incorrect authentication data"},
		calls: []string{
			`{time} 1abc-000-00 => {word}@x.example R=dnslookup T=remote_smtp H=mx.x.example [{other}] C="250 OK"`,
			"{time} 1abc-000-00 H=mx.x.example [{other}] Connection refused"}},
	{attacks: []string{"{time} mx sm-mta[7]: x12: from=<{word}@[{other}]>, size=0, proto=ESMTP, relay=[{client}]"},
		calls: []string{"{time} mx sm-mta[7]: x13: to=<{word}@x.example>, size=9, mailer=esmtp, relay=[{other}]"}},
	{attacks: []string{
		"{time} ns named[7]: client @0x7f10 {client}#40001 ({other}.in-addr.arpa): query '{other}.in-addr.arpa/PTR/IN' denied",
		"{time} ns dnsmasq[7]: query[A] {other} from {client}"},
		calls: []string{
			"{time} ns named[7]: connection refused resolving '{word}.example/A/IN': {other}#53",
			"{time} ns dnsmasq[7]: forwarded {word}.example to {other}",
			"{time} ns dnsmasq[7]: reply {word}.example is {other}"}},
	{attacks: []string{
		"{time} gw sshd[4]: Failed password for invalid user {other} from {client} port 40112 ssh2",
		"{time} gw sshd[4]: pam_unix(sshd:auth): authentication failure; uid=0 tty=ssh rhost={client} user={other}"},
		calls: []string{
			"{time} gw sshd[4]: input_userauth_request: invalid user {other} [preauth]",
			"{time} gw sshd[4]: error: connect_to {other} port 8080: failed.",
			"{time} gw chronyd[5]: Selected source {other}"}},
	{attacks: []string{"{time} mx sm-mta[7]: STARTTLS=server, relay=[{client}], verify=NO"},
		calls: []string{"{time} mx sm-mta[7]: STARTTLS=client, relay=[{other}], verify=OK"}},
	{attacks: []string{`{client} - - [20/Mar/2026:10:00:00 +0000] "GET http://{other}/ HTTP/1.1" 200 2 "-" "curl"`},
		calls: []string{
			`- - - [20/Mar/2026:10:00:00 +0000] "GET http://{other}/{word} HTTP/1.1" 200 2 "-" "curl"`,
			`x.example - - [20/Mar/2026:10:00:00 +0000] "GET / HTTP/1.1" 200 2 "http://{other}/" "curl"`,
			`x.example - - [20/Mar/2026:10:00:00 +0000] "GET / HTTP/1.0" 200 2 "-" "WordPress; pingback from {other}"`,
			`unix: - - [20/Mar/2026:10:00:00 +0000] "GET / HTTP/1.1" 200 2 "-" "curl" "{other}"`,
			`{time} [error] 1#0: *8 failed, client: unix:, request: "GET / HTTP/1.1", upstream: "http://{other}:3000/"`}},
	{attacks: []string{"{time} gw radiusd[6]: Login incorrect: [{word}] (from client {other} port 0 cli {client})"},
		calls: []string{"{time} gw radiusd[6]: Login incorrect: [{word}] (from client {other} port 0)"}},
	{attacks: []string{`{"time":"{time}","msg":"login failed for {word}","ip":"{client}","user":"{other}"}`},
		calls: []string{`{"time":"{time}","msg":"webhook sent","ip":"{other}"}`}},
	{attacks: []string{`{"time":"{time}","properties":{"clientIP":"{other}","socketIP":"{client}","action":"Block"}}`,
		`{time} web app[3]: client_ip={other} peer={client}:40112 path=/{word}`}},
}

// mixedLog is a log with what the test knows about it.
type mixedLog struct {
	text     string
	clients  map[string]bool
	clientOf map[int]string // by the number of a line; "" if it is about a call
}

func newMixedLog(r *rand.Rand, lines int) mixedLog {
	l := mixedLog{clients: map[string]bool{}, clientOf: map[int]string{}}
	used := []program{pick(r, programs...), pick(r, programs...)}
	for n := 1; n <= lines; n++ {
		p, client := pick(r, used...), fmt.Sprint("198.51.100.", 1+r.IntN(9))
		line := pick(r, p.attacks...)
		if p.calls != nil && r.IntN(2) == 0 {
			line = pick(r, p.calls...)
		} else {
			l.clients[client], l.clientOf[n] = true, client
		}
		l.text += strings.NewReplacer("{client}", client, "{other}", fmt.Sprint("192.0.2.", 1+r.IntN(9)),
			"{time}", start.Add(time.Duration(n)*time.Second).Format(time.RFC3339),
			"{word}", pick(r, "root", "admin", "mail", "to", "from")).Replace(line) + "\n"
	}
	return l
}

// answer returns what an officer chooses who understands the example of a doubt.
func (l mixedLog) answer(d *Doubt) string {
	client := l.clientOf[d.Line]
	for _, way := range d.Ways {
		isPlain := way.Action == CountThem && way.Source == "" && d.Row.Source == client
		if client != "" && (isPlain || way.Source == client && way.Target == "") {
			return way.Answer
		}
	}
	return d.Ways[len(d.Ways)-1].Answer
}

func sourcesIn(l *Flood) map[string]bool {
	found := map[string]bool{}
	for _, p := range l.pairs {
		found[p.source.String()] = true
	}
	return found
}

// Promise: in a flood, no address counts unless it has connected: neither before the officer has
// answered, nor after answers that are right for the examples. With those, each attacker counts.
func TestFloodAccusesOnlyWhoConnected(t *testing.T) {
	for seed := range uint64(*seeds) {
		log := newMixedLog(rand.New(rand.NewPCG(1, seed)), 60)
		var answers []string
		for round := 0; ; round++ {
			l := read(t, log.text, options(answers...))
			found := sourcesIn(l)
			for source := range found {
				if !log.clients[source] {
					t.Fatalf("seed %d: %s counts after the answers %q:\n%s", seed, source, answers, log.text)
				}
			}
			if len(l.Doubts) == 0 && maps.Equal(found, log.clients) {
				break
			} else if len(l.Doubts) == 0 || round == 4 {
				t.Fatalf("seed %d: only %v count after the answers %q:\n%s", seed, found, answers, log.text)
			}
			for _, d := range l.Doubts {
				answers = append(answers, log.answer(d))
			}
		}
	}
}

// Promise: a pasted text that leaves no question has only sources that have connected.
func TestPasteAccusesOnlyWhoConnected(t *testing.T) {
	unasked := 0
	for seed := range uint64(10 * *seeds) {
		r := rand.New(rand.NewPCG(2, seed))
		log := newMixedLog(r, 1+r.IntN(5))
		result, err := Read(options().Context, log.text)
		if err != nil {
			t.Fatalf("seed %d: %v:\n%s", seed, err, log.text)
		}
		if result.Unassigned != nil || result.FirstOpen() != nil || result.Rows == nil {
			continue
		}
		unasked++
		if slices.ContainsFunc(result.Rows, func(row Row) bool { return !log.clients[row.Source] || row.Target != "" }) {
			t.Errorf("seed %d: got %v from\n%s", seed, result.Traffic().Rows, log.text)
		}
	}
	if unasked < *seeds {
		t.Errorf("only %d texts were read without a question", unasked)
	}
}

func repeated(n int, lines ...string) string {
	text := strings.Repeat(strings.Join(lines, "\n")+"\n", n)
	return strings.NewReplacer("$T", start.Format(time.RFC3339), "$A", "198.51.100.7", "$B", victim.String(),
		"$C", "192.0.2.9").Replace(text)
}

// Promise: an ordinary log of a web server, of sshd or of a firewall needs no question.
func TestOrdinaryLogsNeedNoQuestion(t *testing.T) {
	for _, line := range []string{
		`$A [20/Mar/2026:10:00:00 +0000] "GET / HTTP/1.1" 503`,
		`{"time":"$T","remote_addr":"$A","request":"GET / HTTP/1.1","status":503}`,
		`{"time":"$T","ip":"$A","path":"/","status":503}`,
		"$T gw sshd[4]: Connection closed by $A [preauth]",
		"$T gw sshd-session[4]: Timeout before authentication for $A",
		"$T gw sshd[4]: pam_unix(sshd:auth): authentication failure; uid=0 rhost=$A user=root",
		"$T gw pf: rule 3/(match) block in on em0: $A.40112 > $B.22: S",
		"$T gw %ASA-2-106001: Inbound TCP connection denied from $A/40112 to $B/22 flags SYN on interface outside",
		"$T 203.0.113.1 firewall,info drop input: in:ether1 out:(unknown 0), proto TCP (SYN), $A:40112->$B:22, len 52",
		"203.0.113.1 $T drop input: proto TCP (SYN), $A:40112->$B:22, len 52",
	} {
		l := read(t, repeated(3, line, "$T gw dhclient[4]: bound to 10.0.0.7 -- renewal soon"), options("leave-out outgoing"))
		expect(t, line, fmt.Sprint(len(l.Doubts), " ", sent(splitOf(t, l, 1, owners()))), "0 XA: 198.51.100.7*3")
	}
}

// Promise: nobody is asked about a kind of line that adds no source, and the summary counts it. An
// answer may name a whole program.
func TestOnlyKindsThatAddASourceAreAsked(t *testing.T) {
	const known, unknown = "$T gw sshd[4]: Invalid user x from $A port 40112", "$T gw guard[5]: blocking $A for 60 s"
	l := read(t, repeated(5, known)+repeated(2, unknown), options())
	expect(t, "doubts, held and repeating", [3]int{len(l.Doubts), l.Held, l.Repeating}, [3]int{0, 0, 2})

	log := repeated(2, known) + repeated(5, unknown, "$T gw guard[5]: reporting abuse by $A")
	expect(t, "doubts about more lines than count", len(read(t, log, options()).Doubts), 2)
	expect(t, "a whole program", sent(splitOf(t, read(t, log, options("count like:guard")), 1, owners())), "XA: 198.51.100.7*12")
}

// Promise: a count is used however a tool has written it, or else it is named.
func TestFloodKeepsCounts(t *testing.T) {
	for _, log := range []string{
		"   1200 $T $A -> $B:443",
		"    600 $A - - [20/Mar/2026:10:00:00 +0000] \"GET / HTTP/1.1\" 503 1\n    600 $A - - [20/Mar/2026:10:00:01 +0000] \"GET / HTTP/1.1\" 503 1",
		`{"time":"$T","src_ip":"$A","count":200}` + "\n" + `{"time":"$T","src_ip":"$A","count":1e+03}`,
		"time;source;count\n$T;$A;1,200E+03",
		"time,source,count\n$T,$A,1.2k",
		"$T $A -> $B 1.2e+03 requests",
	} {
		expect(t, log, sent(splitOf(t, read(t, repeated(1, log), options()), 1, owners())), "XA: 198.51.100.7*1200")
	}

	unaligned := repeated(1, "1200 $T $A -> $B:443")
	answer := way(t, read(t, unaligned, options()), DoubtNumbers, Multiply, "")
	expect(t, answer, sent(splitOf(t, read(t, unaligned, options(answer)), 1, owners())), "XA: 198.51.100.7*1200")
	l := read(t, repeated(1, `{"time":"$T","src_ip":"$A","count":"1200+"}`), options())
	expect(t, "counted and named", [2]int{l.Counted, len(l.Samples)}, [2]int{0, 1})
}

// Promise: where a line has two readings, a paste takes the one that people mean, or asks.
func TestLinesWithTwoReadings(t *testing.T) {
	const ends = " UTC $A -> $B"
	check(t, desk, [][2]string{
		{"2026-03-14 2:00-2:30 PM" + ends, "03-14T14:00:00/03-14T14:30:00 A>B"},
		{"2026-03-14 11:30 to 1:15 p.m." + ends, "03-14T11:30:00/03-14T13:15:00 A>B"},
		{"2026-03-14 11:30 - 12:15 AM" + ends, "03-14T23:30:00/03-15T00:15:00 A>B"},
		{"2026-03-14 2:00 PM-2:30" + ends, "03-14T14:00:00/03-14T14:30:00 A>B"},
		{"2026-03-14 3:04:05 PM -07:00 $A -> $B", "03-14T22:04:05 A>B"},
		{"الهجوم $A ← $B", "line 1 asked: direction"},
		{"$B → $A התקפה", "line 1 asked: direction"},
		{"الهجوم $A -> $B", undated + "A>B ?t"},
		{"4812 $A\n    977 $C", undated + "A>* x4812 ?rt | " + undated + "C>* x977 ?rt"},
		{"4812 $A\n977 $C", undated + "A>* ?rt | " + undated + "C>* ?rt | unused 4812, 977"},
		{"14 Mar 2026 09:26:53Z $A -> $B", "03-14T09:26:53 A>B"},
		{"time,source,count\n" + at + ",$A,12.5", "line 2 refused: count"},
		{at + "src=$A spt=443 cpt=51877", "line 1 asked: fields"},
		{at + "src=$A socket_ip=$C", "line 1 asked: fields"},
		{at + "mx smtp[9]: connect to mx.example[$A]:25: timed out", "line 1 asked: called"},
		{at + "mx smtpd[9]: lost [$C]\n" + at + "mx smtp[9]: connect to mx.example[$A]:25: timed out\n#! leave-out like:smtp",
			"03-14T09:26:53 C>* ?r | unused A"},
	})

	offers := Offers(desk, expand.Replace("CEF:0|x|x|1|1|x|8| start=1773480413000 sip=$B spt=443 cpt=51877 src=$A"))
	expect(t, "offer", contract.Replace(offers[0].Rows[0].Summary()), "03-14T09:26:53 A:51877>B:443")
}
