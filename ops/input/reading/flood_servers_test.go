package reading

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/reading/values"
)

const (
	nginx = `$PEER - - [20/Mar/2026:10:00:00 +0000] "GET / HTTP/1.1" 503 190 "-" "Mozilla/5.0 Chrome/131.0.0.0"`
	iis   = "#Software: Microsoft Internet Information Services 10.0\n#Version: 1.0\n#Date: 2026-03-20 10:00:00\n" +
		"#Fields: date time s-ip cs-method cs-uri-stem s-port c-ip cs(User-Agent) sc-status "
	iisLine = "2026-03-20 10:00:00 203.0.113.60 GET / 443 $PEER Mozilla/5.0 503 "
	haproxy = `Mar 20 10:00:00 lb haproxy[7]: $PEER:5940 [20/Mar/2026:10:00:00.120] web app/a 0/0/1/2/3 503 190 - - ---- 1/1/0/0/0 0/0 `
)

// behindProxy holds the header and a line of some servers. $CHAIN is what the proxy has forwarded.
var behindProxy = map[string][2]string{
	"nginx, quoted":   {"", nginx + ` "$CHAIN"`},
	"nginx, bare":     {"", nginx + ` $CHAIN`},
	"nginx, named":    {"", nginx + ` rt=0.003 xff="$CHAIN"`},
	"IIS":             {iis + "X-Forwarded-For\n", iisLine + "$PLUS"},
	"IIS, Cloudflare": {iis + "CF-Connecting-IP\n", iisLine + "$PLUS"},
	"HAProxy":         {"", haproxy + `{$CHAIN} "GET / HTTP/1.1"`},
	"JSON": {"", `{"time":"2026-03-20T10:00:00Z","src_ip":"$PEER","dst_ip":"203.0.113.60","uri":"/",` +
		`"http_x_forwarded_for":"$CHAIN"}`},
}

func linesOf(line string, n int, peer, chain string) string {
	filled := strings.NewReplacer("$PEER", peer, "$CHAIN", chain, "$PLUS", strings.ReplaceAll(chain, " ", "+")).Replace(line)
	return strings.Repeat(filled+"\n", n)
}

// Promise: behind a proxy nobody is reported until the officer has chosen the address, and one
// answer serves chains of any length.
func TestForwardedAddressIsAskedAbout(t *testing.T) {
	const proxy, forged, client = "192.0.2.80", "192.0.2.9", "198.51.100.7"
	for name, format := range behindProxy {
		t.Run(name, func(t *testing.T) {
			log := format[0] + linesOf(format[1], 3, proxy, client) + linesOf(format[1], 2, proxy, forged+", "+client) +
				linesOf(format[1], 1, proxy, forged+", 2001:db8:f::1, "+client)
			l := read(t, log, options("zone UTC"))
			if l.Held != 6 || l.Unread != 0 {
				t.Fatalf("got %+v", l.Summary)
			}
			for answer, want := range map[string]string{
				way(t, l, DoubtRoles, UseLast, client):  "XA: 198.51.100.7*6",
				way(t, l, DoubtRoles, UseFirst, forged): "XA: 198.51.100.7*3; XC: 192.0.2.9*3",
				way(t, l, DoubtRoles, CountThem, proxy): "XC: 192.0.2.80*6",
			} {
				expect(t, answer, sent(splitOf(t, read(t, log, options("zone UTC", answer)), 1, owners())), want)
			}
		})
	}
}

// Promise: behind two proxies of ours the client is counted, and neither the outer proxy nor an
// address that the client has made up.
func TestTwoProxiesAreSkipped(t *testing.T) {
	const inner, outer, forged, client = "203.0.113.2", "192.0.2.80", "192.0.2.9", "198.51.100.7"
	for name, format := range behindProxy {
		log := format[0] + linesOf(format[1], 1, inner, client) + linesOf(format[1], 3, inner, client+", "+outer) +
			linesOf(format[1], 2, inner, forged+", "+client+", "+outer+", 10.0.0.3")
		answer := way(t, read(t, log, options("zone UTC")), DoubtRoles, UseSecondLast, client)
		expect(t, name, sent(splitOf(t, read(t, log, options("zone UTC", answer)), 1, owners())), "XA: 198.51.100.7*6")
	}

	// The question about an unknown format does not call the outer proxy the source.
	log := linesOf(`2026-03-20T10:00:00Z "GET / HTTP/1.1" 503 "curl" "$CHAIN"`, 2, "", client+", "+outer)
	field := read(t, log, options()).Doubts[0].Ways[0]
	expect(t, "chain", strings.Join(field.Chain, " "), client+" "+outer)
	answer := way(t, read(t, log, options(field.Answer)), DoubtRoles, UseSecondLast, client)
	expect(t, "unknown", sent(splitOf(t, read(t, log, options(field.Answer, answer)), 1, owners())), "XA: 198.51.100.7*2")
}

// Promise: an attacker cannot stop a script with an address as Referer or User-Agent, and hides no
// forwarded address with one.
func TestRefererIsNoForwardedAddress(t *testing.T) {
	const start = `$PEER - - [20/Mar/2026:10:00:00 +0000] "GET / HTTP/1.1" 503 190 `
	for _, fields := range []string{`"192.0.2.9" "curl"`, `"-" "192.0.2.9"`, `"192.0.2.9" "192.0.2.8, 192.0.2.7"`} {
		l := read(t, linesOf(start+fields, 4, "198.51.100.7", ""), options())
		expect(t, fields, len(l.Doubts), 0)
		expect(t, fields, sent(splitOf(t, l, 1, owners())), "XA: 198.51.100.7*4")

		log := linesOf(start+fields+` "$CHAIN"`, 4, "192.0.2.80", "198.51.100.7")
		answer := way(t, read(t, log, options()), DoubtRoles, UseLast, "198.51.100.7")
		expect(t, fields, sent(splitOf(t, read(t, log, options(answer)), 1, owners())), "XA: 198.51.100.7*4")
	}
}

// Promise: one forged header holds back only its own line, and blames nobody else.
func TestForgedHeaderHoldsBackOneLine(t *testing.T) {
	for name, format := range behindProxy {
		log := format[0] + linesOf(format[1], 5, "198.51.100.7", "-") + linesOf(format[1], 1, "198.51.100.7", "192.0.2.9")
		l := read(t, log, options("zone UTC"))
		expect(t, name, l.Held, 1)
		expect(t, name, sent(splitOf(t, l, 1, owners())), "XA: 198.51.100.7*5")
	}
}

// Promise: a proxy's own requests, such as its health checks, count only if the officer says that
// it is no proxy.
func TestProxyIsNotAccusedOfItsOwnRequests(t *testing.T) {
	const proxy, outer, client = "192.0.2.80", "192.0.2.81", "198.51.100.7"
	for name, format := range behindProxy {
		log := format[0] + linesOf(format[1], 9, proxy, "-") + linesOf(format[1], 2, proxy, client+", "+outer) +
			linesOf(format[1], 1, proxy, outer) + linesOf(format[1], 1, "198.51.100.8", "-")
		for answer, want := range map[string]string{
			"":                      "XA: 198.51.100.8*1",
			"leave-out forwarded":   "XA: 198.51.100.8*1",
			"second-last forwarded": "XA: 198.51.100.7*2 198.51.100.8*1",
			"count forwarded":       "XA: 198.51.100.8*1; XC: 192.0.2.80*12",
		} {
			expect(t, name+": "+answer, sent(splitOf(t, read(t, log, options("zone UTC", answer)), 1, owners())), want)
		}
	}
}

// Promise: a format brings at most three questions, whatever its clients send, and then each line
// counts for its client.
func TestUnknownFormatBringsFewQuestions(t *testing.T) {
	agents := []string{"curl/8.5.0", "Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/131.0.0.0 Safari/537.36",
		"-", "Mozilla/5.0 (compatible; bot/2.1; +http://192.0.2.77/bot.html)", "a, b; c | d", "from 192.0.2.78 to 192.0.2.79"}
	paths := []string{"/", "/a/b/c?x=1&y=2", "/go?to=192.0.2.66", "/a,b,c,d,e,f", "/2026/03/19/news", "/a;b;c;d;e|f"}
	for _, format := range []string{
		`2026-03-20T10:00:00+00:00 "$METHOD $PATH HTTP/1.1" 503 190 "$AGENT" $CLIENT 0.003`,
		`www.example.org 2026-03-20 10:00:00 "$AGENT" "$METHOD $PATH HTTP/1.1" $CLIENT 203.0.113.60 503`,
		`[20/Mar/2026:10:00:00 +0000] $METHOD $PATH 503 "$AGENT" $CLIENT upstream 10.0.0.4:8080`,
		`2026-03-20T10:00:00Z|$CLIENT|203.0.113.60|"$METHOD $PATH HTTP/1.1"|503|"$AGENT"`,
		`time="2026-03-20T10:00:00Z" peer=$CLIENT req="$METHOD $PATH" ua="$AGENT" self=203.0.113.60`,
		`{"ts":"2026-03-20T10:00:00Z","remote_addr":"$CLIENT","request":"$METHOD $PATH HTTP/1.1","http_user_agent":"$AGENT"}`,
	} {
		r := rand.New(rand.NewPCG(1, 2))
		pick := func(list ...string) string { return list[r.IntN(len(list))] }
		var log strings.Builder
		for i := range 300 {
			client := []string{"198.51.100.7", "2001:db8:a::7"}[i%2]
			log.WriteString(strings.NewReplacer("$METHOD", pick("GET", "POST", "HEAD"), "$PATH", pick(paths...)+strings.Repeat("/x", r.IntN(9)),
				"$AGENT", pick(agents...), "$CLIENT", client).Replace(format) + "\n")
		}
		var answers []string
		l := read(t, log.String(), options())
		for len(l.Doubts) > 0 {
			d := l.Doubts[0]
			i := slices.IndexFunc(d.Ways, func(w Way) bool {
				return w.Action == UseUTC || strings.HasSuffix(w.Source, "7") && w.Source != "192.0.2.77"
			})
			if i < 0 || len(answers)+len(l.Doubts) > 3 {
				t.Fatalf("%s: after %q, %d questions such as %+v", format, answers, len(l.Doubts), d)
			}
			answers = append(answers, d.Ways[i].Answer)
			l = read(t, log.String(), options(answers...))
		}
		all := TargetChoice{Chosen: []netip.Prefix{netip.MustParsePrefix("0.0.0.0/0")}, Server: victim}
		tally, _ := l.Tally(all)
		expect(t, fmt.Sprint(format, answers), names(tally.Sources), "198.51.100.7*150 2001:db8:a::7*150")
	}
}

// Promise: a line that has only one reading needs no answer, and gives its true source and count.
func TestServersThatNeedNoAnswer(t *testing.T) {
	const balancer = "https 2026-03-20T10:00:00.000000Z app/portal/0123456789abcdef 2001:db8:a::7:%d 203.0.113.60:80 " +
		`-1 -1 -1 503 - 29 805 "GET https://www.example.org:443/ HTTP/1.1" "curl" - -` + "\n"
	for name, c := range map[string]struct{ log, zone, want string }{
		"HAProxy's ports": {linesOf(haproxy, 1, "2001:db8:a::7", "") + linesOf(strings.Replace(haproxy, "5940", "59402", 1), 1, "2001:db8:a::7", ""),
			"zone UTC", "2001:db8:a::7*2"},
		"a balancer's ports": {fmt.Sprintf(balancer+balancer, 5940, 59402), "", "2001:db8:a::7*2"},
		"IIS, in UTC":        {iis + "time-taken\n" + linesOf(iisLine+"12", 2, "198.51.100.7", ""), "", "198.51.100.7*2"},
		"nfdump's sums": {"ts,te,td,pr,val,fl,flP,ipkt,ipktP,ibyt,ibytP,ipps,ibps,ibpp\n" +
			"2026-03-20 10:00:00,2026-03-20 10:05:00,300.000,any,198.51.100.7,4100,90.0,9000,90.0,540000,90.0,30,14400,60\n",
			"zone UTC", "198.51.100.7*4100"},
	} {
		l := read(t, c.log, options(c.zone))
		if l.Doubts != nil || l.Unread > 0 {
			t.Errorf("%s: got %+v", name, l.Summary)
		}
		expect(t, name, sent(splitOf(t, l, 1, owners())), "XA: "+c.want)
	}
}

// Promise: a public address renames the chosen private targets, and brings in no other target.
func TestPublicAddressOnlyRenames(t *testing.T) {
	line := "2026-03-20T10:00:00Z,198.51.100.7,$PEER"
	l := read(t, "time,src_ip,dst_ip\n"+linesOf(line, 2, "10.0.0.4", "")+linesOf(line, 3, "10.0.0.5", "")+
		linesOf(line, 7, "10.9.0.1", "")+linesOf(line, 1, "203.0.113.61", ""), options())
	chosen := []netip.Prefix{netip.MustParsePrefix("10.0.0.0/24"), netip.MustParsePrefix("203.0.113.61/32")}
	tally, err := l.Tally(TargetChoice{Chosen: chosen, Server: victim})
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, row := range tally.Sources.Rows() {
		got = append(got, fmt.Sprint(row.Target, "*", row.Count))
	}
	expect(t, "rows", strings.Join(got, " "), "203.0.113.60*5 203.0.113.61*1")
	expect(t, "left out", fmt.Sprint(tally.Others), "[{10.9.0.1 7 1}]")
}

// Promise: the course of a long log loses no event, and takes limited memory.
func TestCourseCountsEachEvent(t *testing.T) {
	const events = 3 * maxSlots
	l := new(Flood)
	for i := range events {
		l.course.add(second(i), 1)
	}
	c := l.Course(second(0), second(events-1), 24)
	var total uint64
	for _, n := range c.Counts {
		total += n
	}
	expect(t, "events", total, events)
	expect(t, "the first slot", hotline.Time(c.Counts[0])*1000, c.Step)
	if len(l.course.slots) > maxSlots || len(c.Counts) > 24 {
		t.Errorf("%d slots give %d bars", len(l.course.slots), len(c.Counts))
	}
}

// Promise: the numbers of a pasted text's fields, which are others in a log, choose no source.
func TestMappingOfPastedTextIsRefused(t *testing.T) {
	log := linesOf(`2026-03-20T10:00:00Z "GET /a/b HTTP/1.1" 503 $PEER 203.0.113.60`, 2, "198.51.100.7", "")
	for _, answer := range []string{"map source=8,target=9,time=1,layout=188dc39f8d", "map source=5,time=1"} {
		_, err := ReadFlood(t.Context(), strings.NewReader(log), options(answer))
		if p, ok := errors.AsType[*values.Problem](err); !ok || p.Cause != values.WrongMapping {
			t.Errorf("%s: got %v", answer, err)
		}
	}
	named := linesOf(`{"when":"2026-03-20T10:00:00Z","near":"203.0.113.60","far":"$PEER"}`, 2, "198.51.100.7", "")
	l := read(t, named, options("map source=far,target=near,time=when"))
	expect(t, "by names", sent(splitOf(t, l, 1, owners())), "XA: 198.51.100.7*2")
}

// Promise: the officer is told of an hour that came twice.
func TestRepeatedHourIsNamed(t *testing.T) {
	for clock, want := range map[string]int{"01:30": 0, "02:30": 1, "03:30": 0} {
		l := read(t, "time,src_ip\n2025-10-26 "+clock+":00,198.51.100.7\n", options("zone Europe/Berlin"))
		expect(t, clock, len(l.HourTwice), want)
	}
}
