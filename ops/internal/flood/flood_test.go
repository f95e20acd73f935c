package flood

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"example.org/hotline/hotline"
	"example.org/hotline/ops/internal/reading"
	"example.org/hotline/ops/networks"
)

var (
	start  = time.Date(2026, 3, 20, 10, 0, 0, 0, time.UTC)
	victim = netip.MustParseAddr("203.0.113.60")
	attack = Targets{Chosen: []netip.Prefix{netip.PrefixFrom(victim, 32)}, Unnamed: victim}
)

// owners has XB as the victim. XD lists a part of XC's network.
func owners() Owners {
	var lists networks.Table
	for network, party := range map[string]hotline.Party{"198.51.100.0/24": "XA", "2001:db8:a::/48": "XA",
		"203.0.113.0/24": "XB", "192.0.2.0/24": "XC", "192.0.2.240/28": "XD", "10.0.0.0/8": "XD"} {
		lists.Add(netip.MustParsePrefix(network), party)
	}
	return Owners{Self: "XB", Of: lists.Parties, IsSpared: func(a netip.Addr) bool { return a.String() == "192.0.2.53" }}
}

func options(answers ...string) (o Options) {
	ours := netip.MustParsePrefix("203.0.113.0/24")
	o.Context = reading.Context{Now: start.Add(24 * time.Hour), Inbound: true,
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

func read(t testing.TB, log string, o Options) *Log {
	t.Helper()
	l, err := Read(t.Context(), strings.NewReader(log), o)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func splitOf(t testing.TB, l *Log, least uint64, o Owners) *Split {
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
func sent(s *Split) string {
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

	_, err := l.Tally(Targets{})
	expect(t, "without a target", err, ErrNoTarget)
	_, err = new(Tally).Split(0, o)
	expect(t, "without a least count", err, ErrNoLeastCount)
}

// way returns the answer to the only doubt of a log that has an action, and gives a source.
func way(t *testing.T, l *Log, kind reading.DoubtKind, action reading.Action, source string) string {
	t.Helper()
	if len(l.Doubts) != 1 || l.Doubts[0].Kind != kind {
		t.Fatalf("got %d doubts, want one about %s: %+v", len(l.Doubts), kind, l.Summary)
	}
	ways := l.Doubts[0].Ways
	i := slices.IndexFunc(ways, func(w reading.Way) bool { return w.Action == action && w.Source == source && w.Target == "" })
	if i < 0 {
		t.Fatalf("no way %s %s among %v", action, source, ways)
	}
	return ways[i].Answer
}

// Promise: if X-Forwarded-For first appears late in a log, neither the proxy nor the address that
// it names is counted until the officer has said which is the source.
func TestLateForwardedForIsAskedAbout(t *testing.T) {
	log := requests("198.51.100.1", 0, 5000, ` "-"`) + requests("192.0.2.80", 5000, 30, ` "198.51.100.201"`) +
		requests("192.0.2.81", 5030, 20, ` "2001:db8:a::7"`) + requests("198.51.100.1", 6000, 10, ` "-"`)
	l := read(t, log, options())
	expect(t, "unasked", sent(splitOf(t, l, 1, owners())), "XA: 198.51.100.1*5010")
	expect(t, "held", l.Held, 50)
	for answer, want := range map[string]string{
		way(t, l, reading.DoubtRoles, reading.UseRoles, "198.51.100.201"): "XA: 198.51.100.1*5010 198.51.100.201*30 2001:db8:a::7*20",
		way(t, l, reading.DoubtRoles, reading.UseRoles, "192.0.2.80"):     "XC: 192.0.2.80*30 192.0.2.81*20; XA: 198.51.100.1*5010",
		way(t, l, reading.DoubtRoles, reading.LeaveOut, ""):               "XA: 198.51.100.1*5010",
	} {
		again := read(t, log, options(answer))
		expect(t, answer, sent(splitOf(t, again, 1, owners())), want)
		expect(t, "lines with an answer", again.Counted+again.LeftOut, 5060)
	}
}
