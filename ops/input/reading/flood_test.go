package reading

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/input/ipaddr"
	"example.org/hotline/testnet/hazard"
)

var (
	start  = time.Date(2026, 3, 20, 10, 0, 0, 0, time.UTC)
	victim = netip.MustParseAddr("203.0.113.60")
	attack = TargetChoice{Chosen: []netip.Prefix{netip.PrefixFrom(victim, 32)}, Server: victim}
)

// owners has XB as the victim. XD lists a part of XC's network.
func owners() AddressOwners {
	var lists ipaddr.Networks
	for network, party := range map[string]hotline.Party{"198.51.100.0/24": "XA", "2001:db8:a::/48": "XA",
		"203.0.113.0/24": "XB", "192.0.2.0/24": "XC", "192.0.2.240/28": "XD", "10.0.0.0/8": "XD"} {
		lists.Add(netip.MustParsePrefix(network), party)
	}
	return AddressOwners{Self: "XB", Of: lists.Parties, IsSpared: func(a netip.Addr) bool { return a.String() == "192.0.2.53" }}
}

func options(answers ...string) (o FloodOptions) {
	ours := netip.MustParsePrefix("203.0.113.0/24")
	o.Context = Context{Now: start.Add(24 * time.Hour), Inbound: true,
		IsSource: func(a netip.Addr) bool { return !ours.Contains(a) }}
	o.Answers = answers
	return o
}

func second(n int) hotline.Time {
	return hotline.Time(start.Add(time.Duration(n) * time.Second).UnixMilli())
}

// requests returns n lines of nginx, one a second from some second on.
func requests(source string, from, n int, tail string) string {
	var b strings.Builder
	for i := range n {
		fmt.Fprintf(&b, `%s - - [%s] "GET /?q=%x HTTP/1.1" 503 190 "-" "Mozilla/5.0 (X11; Linux x86_64)"%s`+"\n",
			source, start.Add(time.Duration(from+i)*time.Second).Format("02/Jan/2006:15:04:05 -0700"), i*7919, tail)
	}
	return b.String()
}

func read(t testing.TB, log string, o FloodOptions) *Flood {
	t.Helper()
	l, err := ReadFlood(t.Context(), strings.NewReader(log), o)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func splitOf(t testing.TB, l *Flood, least uint64, o AddressOwners) *SplitByState {
	t.Helper()
	tally, err := l.Tally(attack)
	if err != nil {
		t.Fatal(err)
	}
	split, err := tally.Split(least, o)
	if err != nil {
		t.Fatal(err)
	}
	return split
}

func names(list Sources) string {
	var words []string
	for _, s := range list {
		words = append(words, fmt.Sprintf("%s*%d", s.Addr, s.Count))
	}
	return strings.Join(words, " ")
}

// sent returns what each state would get.
func sent(s *SplitByState) string {
	var states []string
	for _, state := range s.States {
		states = append(states, string(state.Party)+": "+names(state.Sources))
	}
	return strings.Join(states, "; ")
}

func expect[T comparable](t testing.TB, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

// Promise: each state gets exactly its own sources that reach the least count. Ours, spared ones,
// unlisted ones and those that two states list go to nobody.
func TestEachStateGetsItsOwnSources(t *testing.T) {
	var log string
	for source, n := range map[string]int{"198.51.100.1": 5, "198.51.100.2": 9, "2001:db8:a::1": 6, "198.51.100.201": 4,
		"192.0.2.1": 5, "192.0.2.53": 7, "192.0.2.241": 8, "203.0.113.9": 5, "2001:db8:f::1": 6, "10.1.1.1": 5} {
		log += requests(source, 0, n, "")
	}
	l, o := read(t, log, options()), owners()
	s := splitOf(t, l, 5, o)
	expect(t, "sent", sent(s), "XA: 198.51.100.2*9 2001:db8:a::1*6 198.51.100.1*5; XC: 192.0.2.1*5")
	expect(t, "own", names(s.Own), "203.0.113.9*5")
	expect(t, "spared", names(s.Spared), "192.0.2.53*7")
	expect(t, "unlisted", names(s.Unlisted), "2001:db8:f::1*6 10.1.1.1*5")
	expect(t, "shared", names(s.Shared), "192.0.2.241*8")
	expect(t, "below", s.Below, 1)
	expect(t, "row", s.States[1].Sources.Rows()[0],
		hotline.TrafficRow{First: second(0), Last: second(4), Source: "192.0.2.1", Target: victim.String(), Count: 5})

	o.Ignored = []hotline.Party{"XA", "XB", "XD"}
	s = splitOf(t, l, 5, o)
	expect(t, "with ignored lists", sent(s), "XC: 192.0.2.241*8 192.0.2.1*5")
	expect(t, "own", names(s.Own), "203.0.113.9*5")

	_, err := l.Tally(TargetChoice{})
	expect(t, "without a target", err, ErrNoTarget)
	_, err = new(Tally).Split(0, o)
	expect(t, "without a least count", err, ErrNoLeastCount)
}

// way returns the answer to the only doubt of a log that has an action, and gives a source.
func way(t *testing.T, l *Flood, kind DoubtKind, action Action, source string) string {
	t.Helper()
	if len(l.Doubts) != 1 || l.Doubts[0].Kind != kind {
		t.Fatalf("got %d doubts, want one about %s: %+v", len(l.Doubts), kind, l.Summary)
	}
	ways := l.Doubts[0].Ways
	i := slices.IndexFunc(ways, func(w Way) bool { return w.Action == action && w.Source == source && w.Target == "" })
	if i < 0 {
		t.Fatalf("no way %s %s among %v", action, source, ways)
	}
	return ways[i].Answer
}

// Promise: if X-Forwarded-For first appears late in a log, neither the proxy nor the address that
// it names is counted until the officer has said which is the source.
func TestLateForwardedForIsAskedAbout(t *testing.T) {
	log := requests("198.51.100.1", 0, 5000, ` "unknown"`) + requests("192.0.2.80", 5000, 30, ` "198.51.100.201"`) +
		requests("192.0.2.81", 5030, 20, ` "2001:db8:a::7"`) + requests("198.51.100.1", 6000, 10, ` "-"`)
	l := read(t, log, options())
	expect(t, "unasked", sent(splitOf(t, l, 1, owners())), "XA: 198.51.100.1*5010")
	expect(t, "held", l.Held, 50)
	for answer, want := range map[string]string{
		way(t, l, DoubtRoles, UseLast, "198.51.100.201"): "XA: 198.51.100.1*5010 198.51.100.201*30 2001:db8:a::7*20",
		way(t, l, DoubtRoles, CountThem, "192.0.2.80"):   "XC: 192.0.2.80*30 192.0.2.81*20; XA: 198.51.100.1*5010",
		way(t, l, DoubtRoles, LeaveOut, ""):              "XA: 198.51.100.1*5010",
	} {
		again := read(t, log, options(answer))
		expect(t, answer, sent(splitOf(t, again, 1, owners())), want)
		expect(t, "lines with an answer", again.Counted+again.LeftOut, 5060)
	}
}

// flowHeader and flow are the 48 columns of nfdump -o csv.
const flowHeader = "ts,te,td,sa,da,sp,dp,pr,flg,fwd,stos,ipkt,ibyt,opkt,obyt,in,out,sas,das,smk,dmk,dtos,dir,nh,nhb," +
	"svln,dvln,ismc,odmc,idmc,osmc,mpls1,mpls2,mpls3,mpls4,mpls5,mpls6,mpls7,mpls8,mpls9,mpls10,cl,sl,al,ra,eng,exid,tr\n"

func flow(at time.Time, from, to netip.AddrPort, protocol, flags string) string {
	lasts := time.Duration(from.Port()%3) * time.Second
	return fmt.Sprintf("%s,%s,%.3f,%s,%s,%d,%d,%s,%s,0,0,%d,%d,0,0,1,2,0,0,0,0,0,0,0.0.0.0,0.0.0.0,0,0,%s%s"+
		"    0.000,    0.000,    0.000,203.0.113.1,0/0,1,%s\n",
		at.Format(time.DateTime), at.Add(lasts).Format(time.DateTime), lasts.Seconds(), from.Addr(), to.Addr(), from.Port(), to.Port(),
		protocol, flags, 1+from.Port()%9, 60+from.Port()%999, strings.Repeat("00:00:00:00:00:00,", 4), strings.Repeat("0-0-0,", 10),
		at.Add(lasts).Format("2006-01-02 15:04:05.000"))
}

// Promise: the servers that have answered our own users are not counted unless the officer says
// that the attack is reflected, wherever their requests are in the log. Our own answers never
// count.
func TestAnswersToOurUsersAreAskedAbout(t *testing.T) {
	end := netip.MustParseAddrPort
	user, web := netip.AddrPortFrom(victim, 51000), netip.AddrPortFrom(victim, 443)
	log := flowHeader + flow(start, user, end("192.0.2.5:53"), "UDP", "........")
	for i := range 3000 {
		bot := netip.AddrPortFrom(netip.MustParseAddr("198.51.100.1"), uint16(1024+20*i))
		log += flow(start, bot, web, "TCP", "......S.")
		if i%100 == 0 {
			log += flow(start, web, bot, "TCP", "...A..S.") + flow(start, end("192.0.2.5:53"), user, "UDP", "........") +
				flow(start, end("192.0.2.6:443"), user, "TCP", "...AP.SF")
		}
	}
	unzoned := read(t, log, options())
	expect(t, "counted without a zone", unzoned.Counted, 0)
	zone := unzoned.Doubts[0].Ways[0].Answer

	l := read(t, log, options(zone))
	expect(t, "unasked", sent(splitOf(t, l, 1, owners())), "XA: 198.51.100.1*3000")
	expect(t, "held and left out", [2]int{l.Held, l.LeftOut}, [2]int{60, 30})
	left := read(t, log, options(zone, way(t, l, DoubtAnswers, LeaveOut, "")))
	expect(t, "left out", sent(splitOf(t, left, 1, owners())), "XA: 198.51.100.1*3000")
	reflected := read(t, log, options(zone, way(t, l, DoubtAnswers, CountThem, "")))
	expect(t, "reflected", sent(splitOf(t, reflected, 1, owners())), "XC: 192.0.2.5*30 192.0.2.6*30; XA: 198.51.100.1*3000")
}

// Promise: in a log that has grown since the first round, a source must reach the least count after
// its own state's last answer. A visitor's lines from both rounds are not added up.
func TestGrownLogCountsAfterEachAnswer(t *testing.T) {
	first := requests("198.51.100.1", 0, 20, "") + requests("192.0.2.1", 0, 20, "") + requests("198.51.100.201", 0, 9, "")
	grown := first + requests("198.51.100.1", 95, 20, "") + requests("192.0.2.1", 100, 20, "") + requests("198.51.100.201", 110, 9, "")
	o := options()
	o.After = owners().After(map[hotline.Party]hotline.Time{"XA": second(100), "XC": second(200)})
	s := splitOf(t, read(t, grown, o), 10, owners())
	expect(t, "second round", sent(s), "XA: 198.51.100.1*14")
	expect(t, "its observation", s.States[0].Sources.Rows()[0].First, second(101))

	o = options()
	o.From, o.To = second(10), second(99)
	l := read(t, grown, o)
	expect(t, "a period", sent(splitOf(t, l, 1, owners())), "XA: 198.51.100.1*15; XC: 192.0.2.1*10")
	expect(t, "the whole log's times", [2]hotline.Time{l.First, l.Last}, [2]hotline.Time{second(0), second(119)})
}

// Promise: only the chosen targets count, and a source has one row for each.
func TestOnlyChosenTargetsCount(t *testing.T) {
	l := read(t, "time,src_ip,dst_ip,dst_port,count\n"+
		"2026-03-20T10:00:05Z,192.0.2.1,203.0.113.60,80,3\n2026-03-20T10:00:01Z,192.0.2.1,203.0.113.60,443,4\n"+
		"2026-03-20T10:00:02Z,192.0.2.1,203.0.113.61,443,9\n2026-03-20T10:00:02Z,192.0.2.2,203.0.113.200,25,50\n"+
		requests("192.0.2.1", 7, 1, ""), options())
	expect(t, "targets", fmt.Sprint(l.Targets, l.Untargeted), "[{203.0.113.200 50 1} {203.0.113.61 9 1} {203.0.113.60 7 1}] 1")
	tally, err := l.Tally(TargetChoice{Chosen: []netip.Prefix{netip.MustParsePrefix("203.0.113.0/25")}, Server: victim})
	expect(t, "error", err, nil)
	expect(t, "list", string(FormatList(tally.Sources.Rows())), ListHeader+"\n"+
		"2026-03-20T10:00:02Z,,192.0.2.1,,203.0.113.61,443,9\n2026-03-20T10:00:01Z,,192.0.2.1,,203.0.113.60,443,8\n")
}

// Promise: a file gives the same lists however people bring it.
func TestUntidyFilesGiveTheSameLists(t *testing.T) {
	log := requests("198.51.100.1", 0, 30, "") + requests("2001:db8:a::1", 0, 20, "") + requests("::ffff:192.0.2.1", 0, 10, "")
	inUTF16 := "\xff\xfe" + strings.Join(strings.Split(log, ""), "\x00") + "\x00"
	for name, file := range map[string]string{
		"plain":           log,
		"gzip":            string(hazard.Gzip([]byte(log))),
		"CR LF":           strings.ReplaceAll(log, "\n", "\r\n"),
		"CR":              strings.ReplaceAll(log, "\n", "\r"),
		"byte order mark": "\ufeff" + log,
		"UTF-16":          inUTF16,
		"a title":         "Access log of the portal, 20 March 2026\n\n" + log,
		"a cut last line": log + log[:50],
		"no last newline": strings.TrimSpace(log),
		"foreign bytes":   strings.ReplaceAll(log, "Linux", "L\xefnux"),
	} {
		l := read(t, file, options())
		expect(t, name, sent(splitOf(t, l, 1, owners())), "XA: 198.51.100.1*30 2001:db8:a::1*20; XC: 192.0.2.1*10")
	}
}

// Promise: there are at most ten ranges, they hold each source once, and a gap between visitors and
// attackers shows.
func TestRanges(t *testing.T) {
	tally := &Tally{Sources: Sources{{Count: 260}, {Count: 250}, {Count: 240}, {Count: 3}, {Count: 1}, {Count: 1}}}
	expect(t, "ranges", fmt.Sprint(tally.Ranges()), "[{1 1 2 6} {3 3 1 4} {240 260 3 3}]")
	tally.Sources = nil
	for count := uint64(maxCount); count > 0; count = count * 2 / 3 {
		tally.Sources = append(tally.Sources, Source{Count: count})
	}
	ranges, n := tally.Ranges(), 0
	for _, r := range ranges {
		n += r.Sources
	}
	expect(t, "ranges, sources, busiest", [3]int{max(len(ranges), 10), n, len(tally.Busiest())}, [3]int{10, len(tally.Sources), 10})
}

// Promise: the review can name a state that lists the whole internet, and those that it overlaps.
func TestClaims(t *testing.T) {
	claim := func(networks ...string) *NetworkClaim {
		c := new(NetworkClaim)
		for _, text := range networks {
			c.Networks = append(c.Networks, netip.MustParsePrefix(text))
		}
		return c
	}
	claims := map[hotline.Party]*NetworkClaim{"XA": claim("198.51.100.128/25", "198.51.100.0/24"), "XB": claim("2001:db8::/32"),
		"XC": claim("192.0.2.0/24"), "XD": claim("203.0.113.0/24", "0.0.0.0/0")}
	CompareClaims(claims)
	for party, want := range map[hotline.Party]string{"XA": "198.51.100.0/24 [XD]", "XB": "invalid Prefix []", "XD": "0.0.0.0/0 [XA XC]"} {
		expect(t, string(party), fmt.Sprint(claims[party].Widest4, claims[party].Overlaps), want)
	}
	expect(t, "IPv6", claims["XB"].Widest6.String(), "2001:db8::/32")
}

// Promise: a log with too many sources is refused at the first that passes the limit.
func TestTooManySources(t *testing.T) {
	c := newCounter(FloodOptions{})
	addr := netip.MustParseAddr("2001:db8::")
	for range MaxSources {
		addr = addr.Next()
		c.after[addr] = 0
	}
	expect(t, "a known source", c.count(hotline.TrafficRow{First: 1, Source: addr.String()}), nil)
	expect(t, "one more", c.count(hotline.TrafficRow{First: 1, Source: addr.Next().String()}), ErrTooManySources)
}
