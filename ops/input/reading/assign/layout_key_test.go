package assign

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

// Promise: lines that differ in an identifier or a guessed user share a layout, and give the
// records that they would give without one. So do lines with a meaningful word in that place.
func TestNewWordsShareALayout(t *testing.T) {
	const lines, at = 40, "2026-03-14T09:26:53Z"
	meaningful := []string{"from", "SYN", "tcp", "root", "198.51.100.9", "1773480413000", "20260314T092653Z", "sourceIPv4Address",
		"14-Mar-2026", "a=198.51.100.9", "server-to-client", "-"}

	for _, c := range []struct {
		header, line string
		isShared     bool
	}{
		{"", at + " gw sshd[7]: Failed password for invalid user $USER from 198.51.100.7 port 40112 ssh2", true},
		{"", at + " gw sshd[7]: Failed password for $USER from 198.51.100.7 port 40112 ssh2", true},
		{"", at + " gw sshd[7]: Connection closed by authenticating user $USER 198.51.100.7 port 40112 [preauth]", true},
		{"time,src_ip,dst_ip,session", at + ",198.51.100.7,203.0.113.9,$ID", true},
		{"", at + " fw srcip=198.51.100.7 dstip=203.0.113.9 logid=13 poluuid=\"$UUID\"", true},
		{"", `{"time":"` + at + `","src_ip":"198.51.100.7","dst_ip":"203.0.113.9","event":"$UUID"}`, true},
		{"", `{"time":"` + at + `","a":"198.51.100.7","b":"203.0.113.9","event":"$ID"}`, true},
		{"", `{"ts":1773480413.5,"uid":"$ID","id.orig_h":"198.51.100.7","id.orig_p":3,"id.resp_h":"203.0.113.9",` +
			`"id.resp_p":443,"proto":"tcp"}`, true},
		{"", `{"ts":1773480413.5,"id.orig_h":"198.51.100.7","id.orig_p":$TYPE,"id.resp_h":"203.0.113.9","id.resp_p":0,"proto":"icmp"}`, false},
		{"time,src_ip,dst_ip,protocol", at + ",198.51.100.7,203.0.113.9,$ID", false},
		{"", at + " src_ip=198.51.100.7 $ID=203.0.113.9", false},
	} {
		r, log := rand.New(rand.NewPCG(1, 2)), []string{c.header}
		for i := range lines {
			user, id := fmt.Sprintf("%c.user%d", 'a'+r.IntN(26), i), fmt.Sprintf("a%015x", r.Uint64()>>4)
			uuid := fmt.Sprintf("%08x-%04x-4000-8000-%012x", r.Uint32(), r.IntN(1<<16), r.Uint64()>>16)
			if i%3 == 2 {
				user = meaningful[i/3%len(meaningful)]
				id, uuid = user, user
			}
			log = append(log, strings.NewReplacer("$USER", user, "$ID", id, "$UUID", uuid, "$TYPE", fmt.Sprint(i%9)).Replace(c.line))
		}

		got, _ := stated(t, log, true)
		want, _ := stated(t, log, false)
		for i := range log {
			if got[i] != want[i] {
				t.Errorf("%s\n got %s\nwant %s", log[i], got[i], want[i])
			}
		}

		s, _ := NewStream(nil)
		s.Read(t.Context(), log, len(log))
		shared := 0
		for _, r := range s.Records {
			if r.Stamps != nil {
				shared++
			}
		}
		if (shared > lines/2) != c.isShared {
			t.Errorf("layouts have read %d of %d lines like %s", shared, lines, c.line)
		}
	}
}
