package assign

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"example.org/hotline/ops/input/reading/values"
)

// numberOrAddress also matches a zone and the version of a format, which stay as they are.
var numberOrAddress = regexp.MustCompile(`\+\d+|^\d |\d+\.\d+\.\d+\.\d+|\d+`)

// varied returns a line with other values in some places. It draws on few, so that they often
// coincide, and some are out of range.
func varied(r *rand.Rand, line string) string {
	return numberOrAddress.ReplaceAllStringFunc(line, func(old string) string {
		list := []string{"0", "1", "6", "17", "53", "443", "4648", "40112", "70000"}
		switch {
		case r.IntN(4) > 0, strings.ContainsAny(old, "+ "):
			return old
		case strings.Contains(old, "."):
			list = []string{"198.51.100.7", "198.51.100.8", "203.0.113.9", "10.0.0.1", "0.0.0.0", "2001:db8::7"}
		case len(old) == 2:
			list = []string{"00", "01", "06", "11", "17", "22", "59"}
		case len(old) >= 4 && (strings.HasPrefix(old, "202") || len(old) >= 10):
			return old[:len(old)-1] + fmt.Sprint(r.IntN(7))
		}
		return list[r.IntN(len(list))]
	})
}

// stated returns what a stream finds in each line, and how many lines a layout has read.
func stated(t *testing.T, lines []string, withLayouts bool) (found []string, quick int) {
	s, _ := NewStream(nil)
	found = make([]string, len(lines))
	for i, line := range lines {
		if !withLayouts {
			clear(s.layouts)
		}
		s.Read(t.Context(), []string{line}, 1)
		for _, r := range s.Records {
			if r.Stamps != nil {
				quick++
			}
			r.Stamps = nil
			for _, stamp := range []*values.Stamp{&r.First, &r.Last} {
				stamp.From, stamp.To, stamp.Zone.At = 0, 0, nil
			}
			r.Zone.At = nil
			found[i] += fmt.Sprintf("%v %v %+v", r.Unassigned, r.Guessed, r.Facts)
		}
	}
	return found, quick
}

// compareLayouts reads many variants of the last line of a text with layouts and without.
func compareLayouts(t *testing.T, text string, seed uint64) (quick int) {
	lines := strings.Split(text, "\n")
	r, line := rand.New(rand.NewPCG(seed, 0)), lines[len(lines)-1]
	lines = lines[:len(lines)-1]
	for range 60 {
		lines = append(lines, varied(r, line))
	}
	got, quick := stated(t, lines, true)
	want, _ := stated(t, lines, false)
	for i := range lines {
		if got[i] != want[i] {
			t.Errorf("seed %d, %s\n got %s\nwant %s", seed, lines[i], got[i], want[i])
			break
		}
	}
	return quick
}

// Promise: a layout changes how fast a line is read, and nothing else. The logs of floods get one.
func TestLayoutsChangeNoRecord(t *testing.T) {
	for _, text := range []string{
		`198.51.100.7 - - [14/Mar/2026:09:26:53 +0100] "GET /?a=1 HTTP/1.1" 200 443 "-" "Chrome/120.0.0.0" "-"`,
		`198.51.100.7 - - [14/Mar/2026:09:26:53 +0100] "GET / HTTP/1.1" 200 443 "-" "curl" "198.51.100.7"`,
		"ts,te,td,sa,da,sp,dp,pr,flg,ipkt,dir,ra\n" +
			"2026-03-14 09:26:53,2026-03-14 09:26:53,0.000,198.51.100.7,203.0.113.9,443,443,TCP,......S.,443,0,203.0.113.9",
		"time;proto;source;port;target;dport;count\n2026-03-14T09:26:53.120Z;6;198.51.100.7;1;203.0.113.9;1;1",
		"Mar 14 09:26:53 gw kernel: [81234.5] IN=eth1 OUT= SRC=198.51.100.7 DST=203.0.113.9 LEN=53 PROTO=TCP SPT=53 DPT=53 ACK SYN",
		"Mar 14 09:26:53 gw haproxy[17]: 198.51.100.7:40112 [14/Mar/2026:09:26:53.120] web web/a 0/0/1/1/6 503 17 - - ----",
		`{"timestamp":"2026-03-14T09:26:53.120000+0100","event_type":"flow","src_ip":"198.51.100.7","src_port":40112,` +
			`"dest_ip":"203.0.113.9","dest_port":443,"proto":"TCP"}`,
		"2 1 eni-a 198.51.100.7 203.0.113.9 40112 443 6 1 6 1773480413 1773480413 ACCEPT OK",
	} {
		quick := 0
		for seed := range uint64(4) {
			quick += compareLayouts(t, text, seed)
		}
		if quick == 0 {
			t.Errorf("no layout has read a line like %s", text)
		}
	}
}
